//! Receipts, credit notes and payment requests: their wording, which pages and emails share, and their PDF.
//!
//! Each document begins an A4 page. All content is in the upper 792 points, so a page also prints on US Letter.

use std::sync::Arc;

use holdfast_language::Locale;
use holdfast_language::t;

use crate::Code;
use crate::bank_transfer::{Instructions, in_groups};
use crate::document::{BLACK, Document, GREY, MARGIN, PdfError, Rgb, WIDTH};
use crate::fonts::Fonts;
use crate::runs::MISSING;
use crate::text::{Align, Paragraph, Style};

/// Lengths are in points.
const BOTTOM: f32 = 792.0 - MARGIN;
/// The width of a column of amounts.
const COLUMN: f32 = 92.0;
/// The side of the payment code, with its quiet zone.
const CODE_SIDE: f32 = 124.0;

/// One receipt, credit note or payment request, with formatted amounts and times.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Receipt {
    /// The organiser's language when it was issued.
    pub locale: Locale,
    pub is_credit_note: bool,
    /// Present in a payment request, which has no label and no method.
    pub instructions: Option<Instructions>,
    /// `A-000042`
    pub label: String,
    /// The public name, the legal name and the address, as far as they are known.
    pub seller: [String; 3],
    pub tax_number: String,
    /// The seller's own line, such as the reason for an exemption.
    pub tax_note: String,
    /// Whether any rate is above 0.
    pub has_tax: bool,
    /// Empty unless the order is on invoice, or has an answer for the receipt.
    pub customer: String,
    /// The answers in `customer`. If there are any, they are printed in its place.
    pub customer_lines: Vec<CustomerLine>,
    /// The date of the latest correction, and its customer.
    pub correction: Option<(String, Vec<CustomerLine>)>,
    pub date: String,
    pub order_number: String,
    /// The API's name, such as `card`, or else `online` or `bank_transfer`.
    pub method: String,
    /// The API's name, such as `chargeback`. Empty for a sale.
    pub cause: String,
    /// The label of the sale's receipt. Empty for a sale.
    pub corrects: String,
    /// The label of the credit note that a reversal cancels.
    pub cancels: String,
    pub lines: Vec<Line>,
    /// The rate, and its net amount, tax and gross amount.
    pub rates: Vec<[String; 4]>,
    /// The net amount, tax and gross amount of all rates.
    pub total: [String; 3],
}

/// An answer with the label of its question, or a name without one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CustomerLine {
    pub label: Option<String>,
    pub value: String,
}

impl CustomerLine {
    /// Returns the words before the value, such as `VAT number: `.
    pub fn lead(&self) -> String {
        match self.label.as_deref() {
            None => String::new(),
            Some(label) if label.ends_with([':', '?']) => format!("{label} "),
            Some(label) => format!("{label}: "),
        }
    }
}

/// One ticket.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    pub title: String,
    /// Date, venue and seat.
    pub details: String,
    /// `7.7 %`
    pub rate: String,
    pub gross: String,
}

impl Receipt {
    pub fn file_name(&self) -> String {
        let order_number = if self.instructions.is_some() { self.order_number.as_str() } else { "" };
        let title = format!("{} {order_number}", self.title());
        let words: Vec<&str> =
            title.split(|it: char| !it.is_ascii_alphanumeric()).filter(|it| !it.is_empty()).collect();
        words.join("-") + ".pdf"
    }

    pub fn tax_headings(&self) -> [&'static str; 4] {
        self.locale.with(|| [t!("tax-rate"), t!("net"), t!("tax"), t!("gross")])
    }

    pub fn total_heading(&self) -> &'static str {
        self.locale.with(|| t!("total"))
    }

    pub fn rate_label(&self, line: &Line) -> String {
        self.locale.with(|| t!("receipt-tax-rate-rate", rate = line.rate))
    }

    /// `Credit note A-000042`
    pub fn title(&self) -> String {
        if self.instructions.is_some() {
            return self.locale.with(|| t!("bank-payment-request")).into();
        }
        self.locale
            .with(|| format!("{} {}", if self.is_credit_note { t!("credit-note") } else { t!("receipt") }, self.label))
    }

    /// Returns the lines that name the seller.
    pub fn seller_lines(&self) -> Vec<&str> {
        self.locale.with(|| {
            let [name, legal_name, address] = &self.seller;
            let names = [name.as_str(), if legal_name == name { "" } else { legal_name.as_str() }];
            let lines = names.into_iter().chain(address.lines()).filter(|line| !line.trim().is_empty());
            let lines: Vec<&str> = lines.collect();
            let is_erased = lines.is_empty() && self.instructions.is_none();
            if is_erased { vec![t!("receipt-seller-erased-their-account")] } else { lines }
        })
    }

    /// Returns the labels and values below the seller.
    pub fn facts(&self) -> Vec<(&'static str, &str)> {
        self.locale.with(|| {
            let method = match self.method.as_str() {
                "card" => t!("card"),
                "online" => t!("card-online"),
                "cash" => t!("cash"),
                "terminal" => t!("card-terminal"),
                "external" => t!("paid-to-the-organiser"),
                "bank_transfer" => t!("bank-transfer"),
                "invoice" => t!("invoice"),
                "manual" => t!("order-paid-in-another-way"),
                other => other,
            };
            let facts = [
                (t!("tax-number"), self.tax_number.as_str()),
                (t!("customer"), if self.customer_lines.is_empty() { self.customer.as_str() } else { "" }),
                (t!("date"), self.date.as_str()),
                (t!("order"), self.order_number.as_str()),
                (t!("method"), method),
                (t!("corrects-receipt"), self.corrects.as_str()),
                (t!("receipt-cancels-credit-note"), self.cancels.as_str()),
            ];
            facts.into_iter().filter(|(_, value)| !value.is_empty()).collect()
        })
    }

    /// Returns the labels and values that the buyer gives their bank. Empty unless they are asked to pay.
    pub fn transfer_facts(&self) -> Vec<(&'static str, String)> {
        let Some(Instructions { pay_by, reference, account: Some(account), .. }) = &self.instructions else {
            return Vec::new();
        };
        let facts = self.locale.with(|| {
            [
                (t!("amount"), self.total[2].clone()),
                (t!("bank-holder"), account.holder.clone()),
                (t!("bank-iban"), in_groups(&account.iban)),
                (t!("bank-reference"), in_groups(reference)),
                (t!("bank-pay-by"), pay_by.clone()),
                (t!("note"), account.note.clone()),
            ]
        });
        facts.into_iter().filter(|(_, value)| !value.is_empty()).collect()
    }

    /// Returns the code for banking apps, if it is a payment request that can have one.
    pub fn payment_code(&self) -> Option<Code> {
        self.instructions.as_ref()?.code()
    }

    /// Returns the headings and lines below the facts: the customer's answers as issued, and the correction.
    pub fn customer_blocks(&self) -> Vec<(String, &[CustomerLine])> {
        self.locale.with(|| {
            let issued = Some(&self.customer_lines[..]).filter(|lines| !lines.is_empty());
            let issued = issued.map(|lines| (t!("customer").to_string(), lines));
            let corrected =
                self.correction.as_ref().map(|(date, lines)| (t!("receipt-corrected-on", date), &lines[..]));
            issued.into_iter().chain(corrected).collect()
        })
    }

    /// Returns the sentences that explain the document.
    pub fn note(&self) -> String {
        self.locale.with(|| {
            let cause = match self.cause.as_str() {
                "" if self.has_tax => t!("receipt-all-prices-include-tax"),
                "" => t!("receipt-no-tax-is-charged"),
                "chargeback" => t!("receipt-buyer-bank-taken-amount"),
                "not_captured" if self.method == "bank_transfer" => t!("bank-voided"),
                "not_captured" => t!("receipt-payment-never-collected-sale"),
                "resale" => t!("receipt-ticket-resold-amount-refunded"),
                "reversal" => t!("receipt-refund-amount-did-not"),
                _ => t!("receipt-this-amount-is-refunded"),
            };
            let kind = if self.instructions.is_some() { t!("bank-no-invoice") } else { "" };
            format!("{kind} {cause} {}", self.tax_note).trim().to_string()
        })
    }
}

/// Returns a PDF with all documents.
pub fn pdf(receipts: &[Receipt]) -> Result<Vec<u8>, PdfError> {
    write(receipts, Fonts::of_process()).or_else(|error| {
        tracing::warn!("{error}; trying the built-in font alone");
        write(receipts, &Fonts::built_in())
    })
}

fn write(receipts: &[Receipt], fonts: &Fonts) -> Result<Vec<u8>, PdfError> {
    let mut document = Document::default();
    for marks in receipts.iter().flat_map(|receipt| receipt.locale.with(|| Layout::of(receipt, fonts)).pages) {
        document.add_page();
        marks.iter().for_each(|mark| mark.draw(&mut document));
    }
    document.finish(&receipts.first().map_or(t!("receipts").into(), Receipt::title))
}

/// A paragraph in a row.
struct Cell {
    paragraph: Arc<Paragraph>,
    align: Align,
    colour: Rgb,
    /// The distance from the top of its row.
    below: f32,
}

/// Something on a page, with the position of its top.
enum Mark {
    Text(Cell, f32),
    Rule(f32),
    /// At the right margin.
    Code(Code, f32),
}

impl Mark {
    fn draw(&self, document: &mut Document) {
        document.paint_with(match self {
            Mark::Text(cell, _) => cell.colour,
            Mark::Rule(_) => GREY,
            Mark::Code(..) => BLACK,
        });
        match self {
            Mark::Text(cell, top) => cell.paragraph.draw(document, cell.align, top + cell.below),
            Mark::Rule(top) => document.rule(*top, 0.5),
            Mark::Code(code, top) => document.code(code, MARGIN + WIDTH - CODE_SIDE, *top, CODE_SIDE),
        }
    }
}

/// The pages of one document, which are filled from the top.
struct Layout<'a> {
    fonts: &'a Fonts,
    /// It is repeated on further pages.
    title: String,
    pages: Vec<Vec<Mark>>,
    /// The top of the free space.
    y: f32,
    lacks_glyphs: bool,
}

const fn style(size: f32, is_bold: bool, width_max: f32, lines_max: f32) -> Style {
    Style { size, is_bold, width_max, height_max: size * 1.3 * lines_max }
}

impl<'a> Layout<'a> {
    fn of(receipt: &Receipt, fonts: &'a Fonts) -> Layout<'a> {
        let mut layout =
            Layout { fonts, title: receipt.title(), pages: vec![Vec::new()], y: MARGIN, lacks_glyphs: false };
        layout.head(receipt);
        if receipt.instructions.is_some() {
            layout.instructions(receipt);
        }
        layout.columns(t!("tickets"), &[t!("tax-rate"), t!("amount")], true);
        for line in &receipt.lines {
            layout.ticket(line);
        }
        layout.y += 18.0;
        let [rate, amounts @ ..] = receipt.tax_headings();
        layout.columns(rate, &amounts, true);
        for [rate, amounts @ ..] in &receipt.rates {
            layout.columns(rate, &amounts.each_ref().map(String::as_str), false);
        }
        layout.columns(receipt.total_heading(), &receipt.total.each_ref().map(String::as_str), true);
        layout.y += 14.0;
        layout.line(&receipt.note(), style(10.0, false, WIDTH, 6.0), GREY, 2.0);
        if layout.lacks_glyphs {
            let note = t!("receipt-marks-character-shop-fonts", mark = MISSING);
            layout.line(&note, style(10.0, false, WIDTH, 1.0), GREY, 0.0);
        }
        layout
    }

    fn head(&mut self, receipt: &Receipt) {
        self.line(&receipt.title(), style(22.0, true, WIDTH, 1.0), BLACK, 14.0);
        for (at, line) in receipt.seller_lines().into_iter().enumerate() {
            self.line(line, style(11.0, at == 0, WIDTH, 3.0), BLACK, 1.0);
        }
        self.y += 12.0;
        for (label, value) in receipt.facts() {
            let label = self.cell(label, style(10.0, false, 100.0, 1.0), Align::Left(MARGIN), GREY);
            let value = self.cell(value, style(10.0, false, WIDTH - 110.0, 8.0), Align::Left(MARGIN + 110.0), BLACK);
            self.row(vec![label, value], 3.0);
        }
        for (heading, lines) in receipt.customer_blocks() {
            self.y += 9.0;
            self.line(&heading, style(10.0, true, WIDTH, 2.0), BLACK, 3.0);
            for line in lines {
                self.line(&(line.lead() + &line.value), style(10.0, false, WIDTH, 10.0), BLACK, 3.0);
            }
        }
        self.y += 18.0;
    }

    /// Adds the account, with the payment code at its right.
    fn instructions(&mut self, request: &Receipt) {
        let facts = request.transfer_facts();
        let lead = if facts.is_empty() { t!("bank-do-not-pay-now") } else { t!("bank-please-transfer") };
        self.line(lead, style(10.0, true, WIDTH, 4.0), BLACK, 8.0);
        let (mut rows, mut below) = (Vec::new(), 0.0);
        for (label, value) in facts {
            let label = self.cell(label, style(10.0, false, 104.0, 2.0), Align::Left(MARGIN), GREY);
            let width = WIDTH - 110.0 - CODE_SIDE;
            let value = self.cell(&value, style(10.0, true, width, 6.0), Align::Left(MARGIN + 110.0), BLACK);
            let height = label.paragraph.height().max(value.paragraph.height());
            rows.extend([Cell { below, ..label }, Cell { below, ..value }]);
            below += height + 5.0;
        }
        let code = request.payment_code();
        if code.is_some() {
            let centre = Align::Centre(MARGIN + WIDTH - CODE_SIDE / 2.0);
            let hint = self.cell(t!("bank-scan-code"), style(8.5, false, CODE_SIDE, 3.0), centre, GREY);
            rows.push(Cell { below: CODE_SIDE, ..hint });
        }
        // In one row, the account and its code stay on one page.
        let top = self.row(rows, 8.0);
        code.into_iter().for_each(|code| self.mark(Mark::Code(code, top)));
        self.line(t!("bank-guarantee"), style(10.0, false, WIDTH, 4.0), GREY, 18.0);
    }

    fn ticket(&mut self, line: &Line) {
        let (left, width) = (Align::Left(MARGIN), WIDTH - 2.0 * COLUMN);
        let title = self.cell(&line.title, style(10.0, false, width, 3.0), left, BLACK);
        let below = title.paragraph.height();
        let details = Cell { below, ..self.cell(&line.details, style(8.5, false, width, 4.0), left, GREY) };
        let mut cells = vec![title, details];
        cells.extend(self.amounts(&[line.rate.as_str(), line.gross.as_str()], false));
        self.ruled(cells);
    }

    /// Adds a row with a label at the left, and columns that end at the right margin.
    fn columns(&mut self, label: &str, amounts: &[&str], is_bold: bool) {
        let mut cells = vec![self.cell(label, style(10.0, is_bold, 2.0 * COLUMN, 1.0), Align::Left(MARGIN), BLACK)];
        cells.extend(self.amounts(amounts, is_bold));
        self.ruled(cells);
    }

    fn amounts(&self, amounts: &[&str], is_bold: bool) -> Vec<Cell> {
        let cell = |(at, amount): (usize, &&str)| {
            let right = MARGIN + WIDTH - (amounts.len() - 1 - at) as f32 * COLUMN;
            self.cell(amount, style(10.0, is_bold, COLUMN - 6.0, 1.0), Align::Right(right), BLACK)
        };
        amounts.iter().enumerate().map(cell).collect()
    }

    fn cell(&self, text: &str, style: Style, align: Align, colour: Rgb) -> Cell {
        Cell { paragraph: Paragraph::new(text, style, self.fonts), align, colour, below: 0.0 }
    }

    fn line(&mut self, text: &str, style: Style, colour: Rgb, gap: f32) {
        let cell = self.cell(text, style, Align::Left(MARGIN), colour);
        self.row(vec![cell], gap);
    }

    /// Adds a row with a rule below it.
    fn ruled(&mut self, cells: Vec<Cell>) {
        self.row(cells, 5.0);
        self.mark(Mark::Rule(self.y));
        self.y += 5.0;
    }

    /// Adds cells side by side, on a new page if they do not fit. Returns their top.
    fn row(&mut self, cells: Vec<Cell>, gap: f32) -> f32 {
        let height = cells.iter().map(|cell| cell.below + cell.paragraph.height()).fold(0.0, f32::max);
        if self.y + height > BOTTOM {
            self.pages.push(Vec::new());
            self.y = MARGIN;
            let heading = t!("receipt-title-page-page", title = self.title, page = self.pages.len());
            self.line(&heading, style(10.0, false, WIDTH, 1.0), GREY, 14.0);
        }
        for cell in cells {
            self.lacks_glyphs |= cell.paragraph.lacks_glyphs;
            self.mark(Mark::Text(cell, self.y));
        }
        let top = self.y;
        self.y += height + gap;
        top
    }

    fn mark(&mut self, mark: Mark) {
        self.pages.last_mut().expect("a layout has a page").push(mark);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bank_transfer::Account;

    #[test]
    fn a_long_receipt_continues_on_further_pages_and_is_always_the_same_bytes() {
        let text = || "Wide 東 שלום ".repeat(20);
        let line = Line { title: text(), details: text(), rate: "7.7 %".into(), gross: "€1,000,000.00".into() };
        let answers = vec![CustomerLine { label: Some(text()), value: text() }; 10];
        let receipt = Receipt {
            locale: holdfast_language::Locale::english(),
            is_credit_note: false,
            instructions: Some(Instructions {
                pay_by: text(),
                reference: "RF18539007547034".into(),
                euro_cents: Some(300),
                account: Some(Account { holder: "Club".into(), iban: "DE71110220330123456789".into(), note: text() }),
            }),
            label: "A-000001".into(),
            seller: [text(), text(), text()],
            tax_number: text(),
            tax_note: text(),
            has_tax: true,
            customer: text(),
            customer_lines: answers.clone(),
            correction: Some(("Mon 28 Dec 2026".into(), answers)),
            cancels: String::new(),
            date: "Sun 27 Dec 2026".into(),
            order_number: "000019".into(),
            method: "card".into(),
            cause: String::new(),
            corrects: String::new(),
            lines: vec![line; 20],
            rates: vec![["7.7 %", "1", "2", "3"].map(String::from)],
            total: ["1", "2", "3"].map(String::from),
        };
        let fonts = Fonts::built_in();
        let layout = Layout::of(&receipt, &fonts);
        let fits = |mark: &Mark| match mark {
            Mark::Text(cell, top) => top + cell.below + cell.paragraph.height() <= BOTTOM + 0.01,
            Mark::Code(_, top) => top + CODE_SIDE <= BOTTOM,
            Mark::Rule(top) => *top < 792.0 - 36.0,
        };
        assert!(layout.pages.len() > 1 && layout.pages.iter().flatten().all(fits));
        let receipts = [receipt];
        let file = pdf(&receipts).unwrap();
        assert!(file.starts_with(b"%PDF-") && pdf(&receipts).unwrap() == file);
    }
}
