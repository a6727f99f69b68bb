//! Tickets as a PDF: an A4 page for each, with a vector code.
//!
//! All content is in the upper 792 points, so the page also prints on US Letter. Lines are centred, which suits both
//! directions of writing.

use holdfast_language::t;

use crate::Code;
pub use crate::document::Logo;
use crate::document::{BLACK, Document, GREY, MARGIN, PAGE_WIDTH, PdfError, Rgb, WIDTH};
use crate::fonts::Fonts;
use crate::runs::MISSING;
use crate::text::{Align, Paragraph, Style};

pub const CONTENT_TYPE: &str = "application/pdf";

/// Lengths are in points.
const CODE_SIDE: f32 = 220.0;

/// The shop that issues the tickets.
#[derive(Debug, Clone, Copy)]
pub struct Shop<'a> {
    pub name: &'a str,
    /// `#rrggbb`, dark enough for text on white. Anything else is black.
    pub colour: &'a str,
    /// It stands in place of the name.
    pub logo: Option<&'a Logo>,
}

/// The content of one page. Empty strings are left out.
#[derive(Debug, Clone)]
pub struct Ticket {
    pub show: String,
    /// The start, in the venue's time zone.
    pub starts: String,
    /// `Doors open 19:00`
    pub doors: String,
    /// With its city.
    pub venue: String,
    /// What the title adds to show and seat, such as `Reduced`.
    pub kind: String,
    /// The name that was given for this ticket.
    pub holder_name: String,
    pub section: String,
    pub row: String,
    pub seat: String,
    pub order_number: String,
    pub price: String,
    /// `Presented by Riverside Players`
    pub seller: String,
    pub refund_rule: String,
    /// Whether it admits once on each day.
    pub is_daily: bool,
    pub code: Code,
}

/// Returns a PDF with a page for each ticket.
pub fn tickets(shop: Shop<'_>, tickets: &[Ticket]) -> Result<Vec<u8>, PdfError> {
    write(shop, tickets, Fonts::of_process()).or_else(|error| {
        // A corrupt font must not cost a buyer their codes.
        tracing::warn!("{error}; trying the built-in font alone");
        write(shop, tickets, &Fonts::built_in())
    })
}

fn write(shop: Shop<'_>, tickets: &[Ticket], fonts: &Fonts) -> Result<Vec<u8>, PdfError> {
    let mut document = Document::default();
    for (at, ticket) in tickets.iter().enumerate() {
        let mut sheet = PageWriter::new(&mut document, fonts);
        sheet.head(shop);
        sheet.ticket(ticket);
        sheet.foot(
            ticket,
            (tickets.len() > 1).then(|| t!("pdf-ticket-number-of-count", number = at + 1, count = tickets.len())),
        );
    }
    document.finish(&tickets.first().map_or(t!("tickets").into(), |ticket| t!("tickets-show", show = ticket.show)))
}

/// A page that is filled from the top.
struct PageWriter<'a> {
    document: &'a mut Document,
    fonts: &'a Fonts,
    /// The top of the free space.
    y: f32,
    lacks_glyphs: bool,
}

const fn regular(size: f32, height_max: f32) -> Style {
    Style { size, is_bold: false, width_max: WIDTH, height_max }
}

const fn bold(size: f32, height_max: f32) -> Style {
    Style { is_bold: true, ..regular(size, height_max) }
}

impl<'a> PageWriter<'a> {
    fn new(document: &'a mut Document, fonts: &'a Fonts) -> PageWriter<'a> {
        document.add_page();
        PageWriter { document, fonts, y: 40.0, lacks_glyphs: false }
    }

    fn head(&mut self, shop: Shop<'_>) {
        let colour = colour(shop.colour).unwrap_or(BLACK);
        match shop.logo {
            Some(logo) => {
                self.document.logo(logo, self.y - 12.0, 32.0);
                self.y += 28.0;
            }
            None => self.line(shop.name, bold(14.0, 20.0), colour, 8.0),
        }
        self.rule(colour, 3.0);
        self.y += 22.0;
    }

    fn ticket(&mut self, ticket: &Ticket) {
        self.line(&ticket.show, bold(26.0, 66.0), BLACK, 8.0);
        self.line(&ticket.starts, regular(15.0, 20.0), BLACK, 2.0);
        self.line(&ticket.doors, regular(15.0, 20.0), BLACK, 2.0);
        self.line(&ticket.venue, regular(15.0, 40.0), BLACK, 2.0);
        self.y += 8.0;
        self.document.code(&ticket.code, (PAGE_WIDTH - CODE_SIDE) / 2.0, self.y, CODE_SIDE);
        self.y += CODE_SIDE + 8.0;
        let [section, row, seat] = [t!("section"), t!("row"), t!("seat")].map(str::to_uppercase);
        self.place(&[(&section, &ticket.section), (&row, &ticket.row), (&seat, &ticket.seat)]);
        let holder: Vec<&str> = [&*ticket.holder_name, &ticket.kind].into_iter().filter(|it| !it.is_empty()).collect();
        self.line(&holder.join(" · "), bold(16.0, 30.0), BLACK, 12.0);
    }

    fn foot(&mut self, ticket: &Ticket, position: Option<String>) {
        self.rule(GREY, 0.5);
        self.y += 12.0;
        let facts =
            [position.unwrap_or_default(), t!("order-number", number = ticket.order_number), ticket.price.clone()];
        let facts: Vec<String> = facts.into_iter().filter(|fact| !fact.is_empty()).collect();
        self.line(&facts.join(" · "), regular(12.0, 16.0), BLACK, 6.0);
        self.line(&ticket.seller, regular(12.0, 16.0), BLACK, 6.0);
        let times = if ticket.is_daily { t!("pdf-admits-once-day-do") } else { t!("pdf-admits-once-do-not") };
        let advice = [t!("pdf-show-code-at-door"), times].join(" ");
        self.line(&advice, regular(10.0, 27.0), GREY, 2.0);
        self.line(&ticket.refund_rule, regular(10.0, 56.0), GREY, 2.0);
        if self.lacks_glyphs {
            let note = t!("pdf-marks-character-shop-fonts", mark = MISSING);
            self.line(&note, regular(10.0, 14.0), GREY, 0.0);
        }
    }

    /// Draws the given parts of a place side by side, each under its label.
    fn place(&mut self, parts: &[(&str, &str)]) {
        let parts: Vec<_> = parts.iter().filter(|(_, value)| !value.is_empty()).collect();
        // The name of a section needs more room than a number.
        let share = |value: &str| value.chars().count().clamp(5, 12) as f32;
        let total: f32 = parts.iter().map(|(_, value)| share(value)).sum();
        let (top, mut left) = (self.y, MARGIN);
        for (label, value) in parts {
            let width = WIDTH * share(value) / total;
            let (centre, width_max) = (left + width / 2.0, width - 12.0);
            let label = self.text(label, Style { width_max, ..regular(10.0, 14.0) }, GREY, centre, top);
            let value = self.text(value, Style { width_max, ..bold(36.0, 62.0) }, BLACK, centre, top + label);
            self.y = self.y.max(top + label + value + 12.0);
            left += width;
        }
    }

    /// Draws a paragraph in the middle of the page, with `gap` below it.
    fn line(&mut self, text: &str, style: Style, colour: Rgb, gap: f32) {
        if !text.is_empty() {
            self.y += self.text(text, style, colour, PAGE_WIDTH / 2.0, self.y) + gap;
        }
    }

    /// Draws a paragraph, and returns its height.
    fn text(&mut self, text: &str, style: Style, colour: Rgb, centre: f32, top: f32) -> f32 {
        let paragraph = Paragraph::new(text, style, self.fonts);
        self.lacks_glyphs |= paragraph.lacks_glyphs;
        self.document.paint_with(colour);
        paragraph.draw(self.document, Align::Centre(centre), top);
        paragraph.height()
    }

    /// Draws a horizontal rule across the page.
    fn rule(&mut self, colour: Rgb, height: f32) {
        self.document.paint_with(colour);
        self.document.rule(self.y, height);
    }
}

fn colour(text: &str) -> Option<Rgb> {
    let digits = text.strip_prefix('#').filter(|digits| digits.len() == 6)?;
    let [_, red, green, blue] = u32::from_str_radix(digits, 16).ok()?.to_be_bytes();
    Some([red, green, blue])
}

#[cfg(test)]
mod tests {
    use super::*;

    const SHOP: Shop<'_> = Shop { name: "Riverside Theatre", colour: "#8a1c3c", logo: None };

    fn ticket(text: &str) -> Ticket {
        let text = || text.to_string();
        Ticket {
            show: text(),
            starts: text(),
            doors: text(),
            venue: text(),
            kind: text(),
            holder_name: text(),
            section: text(),
            row: text(),
            seat: text(),
            order_number: "000019".into(),
            price: "€58.00".into(),
            seller: text(),
            refund_rule: text().repeat(4),
            is_daily: true,
            code: Code::of_ticket("https://tickets.example", &"A".repeat(125)).unwrap(),
        }
    }

    #[test]
    fn each_ticket_has_a_page_and_the_same_tickets_are_the_same_bytes() {
        let three = ["Hamlet", "שלום, مرحبا", ""].map(ticket);
        let file = tickets(SHOP, &three).unwrap();
        assert!(file.starts_with(b"%PDF-") && file.len() < 35_000, "fonts are cut, and pages compact: {}", file.len());
        assert!(String::from_utf8_lossy(&file).contains("/Count 3"));
        assert_eq!(tickets(SHOP, &three).unwrap(), file);
    }

    #[test]
    fn the_longest_texts_fit_on_a_letter_page() {
        let (ticket, fonts, mut document) = (ticket(&"Wide 東 ".repeat(40)), Fonts::built_in(), Document::default());
        let mut sheet = PageWriter::new(&mut document, &fonts);
        sheet.head(Shop { name: &ticket.show, colour: "", logo: None });
        sheet.ticket(&ticket);
        sheet.foot(&ticket, Some("Ticket 100 of 100".into()));
        assert!(sheet.lacks_glyphs && sheet.y < 792.0 - 36.0, "{}", sheet.y);
    }
}
