//! A PDF of A4 pages with text, rules and codes. Positions are in points from the top left corner of a page.

use std::fmt::Write as _;

use pdf_writer::{Content, Filter, Finish, Name, Pdf, Rect, Ref, Settings, TextStr};

use crate::Code;
use crate::shaping::{Drawing, Shaped};
use crate::subset::{self, Addition, Subset};

pub(crate) const PAGE_WIDTH: f32 = 595.0;
const PAGE_HEIGHT: f32 = 842.0;
pub(crate) const MARGIN: f32 = 56.0;
pub(crate) const WIDTH: f32 = PAGE_WIDTH - 2.0 * MARGIN;

const CATALOG: Ref = Ref::new(1);
const PAGE_TREE: Ref = Ref::new(2);
const INFO: Ref = Ref::new(3);
const RESOURCES: Ref = Ref::new(4);
/// The fonts' objects come next, and then those of the pages.
const FIRST_FONT: i32 = 5;

pub(crate) type Rgb = [u8; 3];
pub(crate) const BLACK: Rgb = [0, 0, 0];
pub(crate) const GREY: Rgb = [0x55, 0x58, 0x4f];

/// A font cannot be embedded.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the PDF could not be written: {0}")]
pub struct PdfError(pub(crate) String);

#[derive(Default)]
pub(crate) struct Document {
    /// The last one is being drawn.
    pages: Vec<Content>,
    /// In the order of their first use.
    subsets: Vec<Subset>,
    /// The colour of text and rules on the last page.
    colour: Rgb,
    /// The subset and the size of the last text on that page.
    font: Option<(usize, f32)>,
    logo: Option<Logo>,
}

/// A JPEG file in colour, with its size in pixels.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Logo {
    pub jpeg: std::sync::Arc<[u8]>,
    pub width: u32,
    pub height: u32,
}

const LOGO: Name<'_> = Name(b"Logo");

impl Document {
    /// Draws the document's one logo in the middle of the page.
    pub fn logo(&mut self, logo: &Logo, top: f32, height_max: f32) {
        let scale = (height_max / logo.height as f32).min(WIDTH / logo.width as f32);
        let (width, height) = (logo.width as f32 * scale, logo.height as f32 * scale);
        let place = [width, 0.0, 0.0, height, (PAGE_WIDTH - width) / 2.0, PAGE_HEIGHT - top - height];
        self.page().save_state().transform(place).x_object(LOGO).restore_state();
        self.logo = Some(logo.clone());
    }

    pub fn add_page(&mut self) {
        self.pages.push(Content::with_capacity(16 * 1_024));
        self.colour = BLACK;
        self.font = None;
    }

    fn page(&mut self) -> &mut Content {
        self.pages.last_mut().expect("a page is added before it is drawn")
    }

    /// Sets the colour of the following text and rules.
    pub fn paint_with(&mut self, colour: Rgb) {
        if std::mem::replace(&mut self.colour, colour) != colour {
            let [red, green, blue] = colour.map(|part| f32::from(part) / 255.0);
            self.page().set_fill_rgb(red, green, blue);
        }
    }

    /// Draws a horizontal rule between the margins.
    pub fn rule(&mut self, top: f32, height: f32) {
        self.page().rect(MARGIN, PAGE_HEIGHT - top - height, WIDTH, height).fill_nonzero();
    }

    /// Draws a code in black, as a square of `side`.
    pub fn code(&mut self, code: &Code, left: f32, top: f32, side: f32) {
        let (scale, page) = (side / code.side() as f32, self.page());
        page.save_state().set_fill_gray(0.0).transform([scale, 0.0, 0.0, -scale, left, PAGE_HEIGHT - top]);
        // In one path, adjacent rectangles have no seams.
        let mut path = Vec::with_capacity(code.bars().len() * 16);
        code.rectangles().into_iter().for_each(|rectangle| add_rectangle(&mut path, rectangle));
        page.op(str::from_utf8(&path).expect("digits and letters are ASCII").trim_ascii_end());
        page.fill_nonzero().restore_state();
    }

    /// Draws glyphs that were shaped from a part of `text`. They must have the same size each time.
    pub fn glyphs(&mut self, shaped: &Shaped, text: &str, size: f32, left: f32, baseline: f32) {
        let known = self.subsets.iter().position(|subset| subset.is_of(shaped.typeface));
        let slot = known.unwrap_or_else(|| {
            self.subsets.push(Subset::new(shaped.typeface));
            self.subsets.len() - 1
        });
        let (subset, page) = (&mut self.subsets[slot], self.pages.last_mut().expect("a page is added first"));
        let [x, y] = [left, PAGE_HEIGHT - baseline].map(|points| (points * 100.0).round() / 100.0);
        page.begin_text();
        if self.font.replace((slot, size)) != Some((slot, size)) {
            page.set_font(Name(font_name(slot).as_bytes()), size);
        }
        page.next_line(x, y);
        match shaped.drawing.get().filter(|drawing| subset.repeat(&drawing.additions)) {
            Some(drawing) => drop(page.op(&drawing.operations)),
            None => {
                let drawing = drawing(shaped, text, size, subset);
                page.op(&drawing.operations);
                shaped.drawing.get_or_init(|| drawing);
            }
        }
        page.end_text();
    }

    pub fn finish(self, title: &str) -> Result<Vec<u8>, PdfError> {
        let mut pdf = Pdf::with_settings_and_capacity(Settings { pretty: false }, (16 + 8 * self.pages.len()) * 1_024);
        pdf.catalog(CATALOG).pages(PAGE_TREE);
        pdf.document_info(INFO).title(TextStr(title));
        let font = |slot: usize| Ref::new(FIRST_FONT + subset::OBJECTS * slot as i32);
        let (font_count, page_count) = (self.subsets.len(), self.pages.len());
        for (slot, subset) in self.subsets.into_iter().enumerate() {
            pdf.extend(&*subset.embedded(font(slot))?);
        }
        let names: Vec<String> = (0..font_count).map(font_name).collect();
        let fonts = names.iter().enumerate().map(|(slot, name)| (Name(name.as_bytes()), font(slot)));

        let page = |number: usize| Ref::new(font(font_count).get() + 2 * number as i32);
        let mut resources = pdf.indirect(RESOURCES).dict();
        resources.insert(Name(b"Font")).dict().pairs(fonts);
        resources.insert(Name(b"XObject")).dict().pairs(self.logo.as_ref().map(|_| (LOGO, page(page_count))));
        resources.finish();
        if let Some(logo) = &self.logo {
            let mut image = pdf.image_xobject(page(page_count), &logo.jpeg);
            image.width(logo.width as i32).height(logo.height as i32).bits_per_component(8).filter(Filter::DctDecode);
            image.color_space().device_rgb();
        }
        pdf.pages(PAGE_TREE).kids((0..page_count).map(page)).count(page_count as i32);
        for (number, content) in self.pages.into_iter().enumerate() {
            let stream = Ref::new(page(number).get() + 1);
            let mut page = pdf.page(page(number));
            page.parent(PAGE_TREE).media_box(Rect::new(0.0, 0.0, PAGE_WIDTH, PAGE_HEIGHT)).contents(stream);
            page.pair(Name(b"Resources"), RESOURCES);
            page.finish();
            // Compressing a page would cost more than drawing and sending it.
            pdf.stream(stream, &content.finish());
        }
        Ok(pdf.finish())
    }
}

/// Adds the operation for a rectangle of a code. A code has hundreds of them, for which the general writer is too slow.
fn add_rectangle(path: &mut Vec<u8>, rectangle: [usize; 4]) {
    for number in rectangle {
        let number = u8::try_from(number).expect("a code has at most 185 modules a side");
        match number {
            0..10 => path.extend_from_slice(&[b'0' + number, b' ']),
            10..100 => path.extend_from_slice(&[b'0' + number / 10, b'0' + number % 10, b' ']),
            _ => path.extend_from_slice(&[b'0' + number / 100, b'0' + number / 10 % 10, b'0' + number % 10, b' ']),
        }
    }
    path.extend_from_slice(b"re\n");
}

/// Adds glyphs to their subset, and returns the operations that draw them.
fn drawing(shaped: &Shaped, text: &str, size: f32, subset: &mut Subset) -> Drawing {
    let (mut operations, mut additions) = (Content::new(), Vec::new());
    let mut add = |id: u16, meaning: &str| {
        let result = subset.add(id, meaning);
        if !subset.is_common(result.0) {
            additions.push(Addition { id, meaning: meaning.into(), result });
        }
        result
    };
    let mut pen = Pen { page: &mut operations, queued: Vec::with_capacity(shaped.glyphs.len()), gap: 0.0, rise: 0.0 };
    for cluster in shaped.glyphs.chunk_by(|left, right| left.text == right.text) {
        let meaning = &text[cluster[0].text.clone()];
        let (first, is_spelled) = add(cluster[0].id, meaning);
        // Where the font's table does not give the text, the page names it (ISO 32000-1, section 14.9.4).
        let is_named = !is_spelled || cluster.len() > 1;
        if is_named {
            pen.flush().begin_marked_content_with_properties(Name(b"Span")).properties().actual_text(TextStr(meaning));
        }
        for (at, glyph) in cluster.iter().enumerate() {
            pen.raise(glyph.y_offset * size);
            pen.gap += glyph.x_offset;
            pen.queue(if at == 0 { first } else { add(glyph.id, "").0 });
            pen.gap += glyph.x_advance - glyph.x_offset - glyph.width;
        }
        if is_named {
            pen.flush().end_marked_content();
        }
    }
    pen.raise(0.0);
    pen.flush();
    let operations = String::from_utf8(operations.finish().into_vec()).expect("bytes beyond ASCII are escaped");
    Drawing { operations, additions }
}

fn font_name(slot: usize) -> String {
    format!("F{slot}")
}

/// Writes the glyphs of one font in as few operations as their positions allow.
struct Pen<'a> {
    page: &'a mut Content,
    /// The glyphs that are not written yet, each after a gap in thousandths of an em.
    queued: Vec<(i32, u16)>,
    /// The distance from the end of the last glyph to the start of the next, in ems.
    gap: f32,
    /// The height above the baseline, in points.
    rise: f32,
}

impl Pen<'_> {
    fn queue(&mut self, code: u16) {
        let thousandths = (self.gap * 1_000.0).round();
        self.gap -= thousandths / 1_000.0;
        self.queued.push((thousandths as i32, code));
    }

    fn raise(&mut self, rise: f32) {
        if std::mem::replace(&mut self.rise, rise) != rise {
            self.flush().set_rise(rise);
        }
    }

    /// Writes the queued glyphs, and returns the page. The general writer would escape the first byte of each code,
    /// which is mostly 0, as four.
    fn flush(&mut self) -> &mut Content {
        if !self.queued.is_empty() {
            let mut shown = String::with_capacity(3 * self.queued.len() + 16);
            shown.push_str("[(");
            for (gap, code) in self.queued.drain(..) {
                if gap != 0 {
                    write!(shown, "){}(", -gap).expect("a string takes all text");
                }
                for byte in code.to_be_bytes() {
                    match byte {
                        b'\n' => shown.push_str("\\n"),
                        b'\r' => shown.push_str("\\r"),
                        b'\\' | b'(' | b')' => shown.extend(['\\', byte.into()]),
                        0x80.. => write!(shown, "\\{byte:03o}").expect("a string takes all text"),
                        _ => shown.push(byte.into()),
                    }
                }
            }
            self.page.op(&(shown + ")] TJ"));
        }
        self.page
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Fonts;
    use crate::text::{Align, Paragraph, Style};

    /// Returns the operations that draw a text.
    fn page(text: &str) -> String {
        let style = Style { size: 10.0, is_bold: false, width_max: WIDTH, height_max: 100.0 };
        let mut document = Document::default();
        document.add_page();
        Paragraph::new(text, style, &Fonts::built_in()).draw(&mut document, Align::Left(MARGIN), MARGIN);
        String::from_utf8_lossy(&document.pages.remove(0).finish()).into()
    }

    #[test]
    fn only_text_that_its_glyphs_do_not_spell_is_named() {
        assert!(!page("Office café, 5 €").contains("/ActualText"));
        assert_eq!(page("q\u{323}\u{301} and q").matches("/ActualText").count(), 1);
    }

    #[test]
    fn kerning_moves_a_glyph_to_the_left() {
        let page = page("AV");
        let shown = page.lines().find(|line| line.ends_with("] TJ")).expect("text");
        assert!(shown.contains(")64("), "{shown}");
    }

    #[test]
    fn a_paragraph_is_drawn_alike_whatever_an_earlier_document_had() {
        let style = Style { size: 10.0, is_bold: false, width_max: WIDTH, height_max: 100.0 };
        let file = |fonts: &Fonts, lines: &[&str]| {
            let mut document = Document::default();
            document.add_page();
            for line in lines {
                Paragraph::new(line, style, fonts).draw(&mut document, Align::Left(MARGIN), MARGIN);
            }
            document.finish("").unwrap()
        };
        let (used, line) = (Fonts::built_in(), "5 € for Zoë");
        for lines in [&[line][..], &[line, line], &["£", line], &["ë", line], &["€", line]] {
            assert!(file(&used, lines) == file(&Fonts::built_in(), lines), "{lines:?}");
        }
    }

    #[test]
    fn a_rectangles_numbers_have_up_to_three_digits() {
        let mut path = Vec::new();
        add_rectangle(&mut path, [9, 10, 100, 181]);
        assert_eq!(path, b"9 10 100 181 re\n");
    }

    #[test]
    fn only_the_bytes_that_a_reader_would_change_are_escaped() {
        let mut page = Content::new();
        let queued = vec![(0, 0x0128), (0, 0x5c29), (-3, 0x0d0a), (0, 0x0080)];
        Pen { page: &mut page, queued, gap: 0.0, rise: 0.0 }.flush();
        assert_eq!(page.finish().into_vec(), b"[(\x01\\(\\\\\\))3(\\r\\n\0\\200)] TJ");
    }
}
