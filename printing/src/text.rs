//! Lays out users' text for a PDF: shapes it, wraps it, and puts right-to-left runs in their order.
//!
//! The font is DejaVu Sans, which has Latin, Greek, Cyrillic, Armenian, Georgian, Hebrew and Arabic, among others. A
//! character that it lacks becomes [`MISSING`], and the paragraph reports that.

use std::ops::Range;
use std::sync::LazyLock;

use krilla::geom::Point;
use krilla::surface::Surface;
use krilla::text::{Font, GlyphId, KrillaGlyph};
use rustybuzz::{Direction, Face, ShapePlan, UnicodeBuffer, script};
use unicode_bidi::ParagraphBidiInfo;

/// Printed in place of a character that the font lacks.
pub(crate) const MISSING: char = '□';
/// The distance between baselines, in ems.
const LEADING: f32 = 1.25;
/// The factor by which text that does not fit its box shrinks in each step.
const SHRINK: f32 = 0.9;

/// A font, parsed once for the process.
struct Typeface {
    font: Font,
    face: Face<'static>,
    /// Planning costs more than shaping a line, and most lines are Latin.
    latin: ShapePlan,
}

static REGULAR: LazyLock<Typeface> = LazyLock::new(|| Typeface::new(dejavu::sans::regular()));
static BOLD: LazyLock<Typeface> = LazyLock::new(|| Typeface::new(dejavu::sans::bold()));

impl Typeface {
    fn new(file: &'static [u8]) -> Typeface {
        let face = Face::from_slice(file, 0).expect("the built-in font is valid");
        let latin = ShapePlan::new(&face, Direction::LeftToRight, Some(script::LATIN), None, &[]);
        Typeface { font: Font::new(file.into(), 0).expect("the built-in font is valid"), face, latin }
    }

    fn has(&self, character: char) -> bool {
        character == ' ' || character.is_ascii_graphic() || self.face.glyph_index(character).is_some()
    }

    /// Shapes a right-to-left run word by word, because Hebrew and Arabic in one run need different shapers.
    fn shape_rtl(&self, text: &str, run: Range<usize>) -> Vec<KrillaGlyph> {
        let (mut glyphs, mut end) = (Vec::new(), run.end);
        for word in text[run].split_inclusive(' ').rev() {
            glyphs.extend(self.shape(text, end - word.len()..end, true));
            end -= word.len();
        }
        glyphs
    }

    /// Returns the glyphs of `text[run]` from left to right, with sizes in ems.
    fn shape(&self, text: &str, run: Range<usize>, is_rtl: bool) -> Vec<KrillaGlyph> {
        let mut buffer = UnicodeBuffer::new();
        buffer.push_str(&text[run.clone()]);
        buffer.set_direction(if is_rtl { Direction::RightToLeft } else { Direction::LeftToRight });
        buffer.guess_segment_properties();
        let shaped = if !is_rtl && [script::LATIN, script::UNKNOWN].contains(&buffer.script()) {
            buffer.set_script(script::LATIN);
            rustybuzz::shape_with_plan(&self.face, &self.latin, buffer)
        } else {
            rustybuzz::shape(&self.face, &[], buffer)
        };
        let mut starts: Vec<usize> = shaped.glyph_infos().iter().map(|info| info.cluster as usize).collect();
        starts.sort_unstable();
        let ems = |units: i32| units as f32 / self.font.units_per_em();
        let glyphs = shaped.glyph_infos().iter().zip(shaped.glyph_positions()).map(|(info, at)| {
            let start = info.cluster as usize;
            let end = starts.get(starts.partition_point(|other| *other <= start)).copied().unwrap_or(run.len());
            let (id, cluster) = (GlyphId::new(info.glyph_id), run.start + start..run.start + end);
            KrillaGlyph::new(id, ems(at.x_advance), ems(at.x_offset), ems(at.y_offset), 0.0, cluster, None)
        });
        glyphs.collect()
    }
}

/// How a paragraph is set, in points.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Style {
    /// The size of text that fits its box.
    pub size: f32,
    pub is_bold: bool,
    pub width_max: f32,
    pub height_max: f32,
}

/// Text that is ready to be drawn.
pub(crate) struct Paragraph {
    typeface: &'static Typeface,
    text: String,
    size: f32,
    /// The glyphs of each line, from left to right.
    lines: Vec<Vec<KrillaGlyph>>,
    /// A character was replaced by [`MISSING`].
    pub lacks_glyphs: bool,
}

impl Paragraph {
    /// Wraps `text`, and shrinks it until it fits its box. Nothing is cut off.
    pub fn new(text: &str, style: Style) -> Paragraph {
        let visible: String = text.chars().filter(|character| !is_variation_selector(*character)).collect();
        let words = visible.split(|character: char| character.is_control() || character == ' ');
        let text = words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ");
        // The bold font has fewer characters.
        let needs_regular = || text.chars().any(|character| !BOLD.has(character) && REGULAR.has(character));
        let typeface: &Typeface = if style.is_bold && !needs_regular() { &BOLD } else { &REGULAR };
        let lacks_glyphs = !text.chars().all(|character| typeface.has(character));
        let text: String = text.chars().map(|own| if typeface.has(own) { own } else { MISSING }).collect();

        let bidi = ParagraphBidiInfo::new(&text, None);
        let shape_line = |line: Range<usize>| -> Vec<KrillaGlyph> {
            let (levels, runs) = bidi.visual_runs(line);
            let shape_run = |run: Range<usize>| match levels[run.start].is_rtl() {
                true => typeface.shape_rtl(&text, run),
                false => typeface.shape(&text, run, false),
            };
            runs.into_iter().flat_map(shape_run).collect()
        };
        let whole = if text.is_empty() { Vec::new() } else { shape_line(0..text.len()) };
        let (mut size, clusters) = (style.size, clusters(&whole));
        let ranges = loop {
            let ranges = wrap(&text, &clusters, style.width_max / size);
            if ranges.len() as f32 * size * LEADING <= style.height_max {
                break ranges;
            }
            size *= SHRINK;
        };
        let lines = if ranges.len() == 1 { vec![whole] } else { ranges.into_iter().map(shape_line).collect() };
        Paragraph { typeface, text, size, lines, lacks_glyphs }
    }

    pub fn height(&self) -> f32 {
        self.lines.len() as f32 * self.size * LEADING
    }

    /// Draws the lines below `top`, each centred on `centre`.
    pub fn draw(&self, surface: &mut Surface<'_>, centre: f32, top: f32) {
        for (number, glyphs) in self.lines.iter().enumerate() {
            let baseline = top + self.size * (1.0 + number as f32 * LEADING);
            let start = Point::from_xy(centre - width(glyphs) * self.size / 2.0, baseline);
            surface.draw_glyphs(start, glyphs, self.typeface.font.clone(), &self.text, self.size, false);
        }
    }
}

/// Returns whether the character only chooses a variant of the one before it, as after an emoji.
fn is_variation_selector(character: char) -> bool {
    matches!(character, '\u{fe00}'..='\u{fe0f}' | '\u{e0100}'..='\u{e01ef}')
}

fn width(glyphs: &[KrillaGlyph]) -> f32 {
    glyphs.iter().map(|glyph| glyph.x_advance).sum()
}

/// Returns the start and the width of each cluster, in reading order.
fn clusters(glyphs: &[KrillaGlyph]) -> Vec<(usize, f32)> {
    let mut glyphs = glyphs.to_vec();
    glyphs.sort_by_key(|glyph| glyph.text_range.start);
    let clusters = glyphs.chunk_by(|a, b| a.text_range.start == b.text_range.start);
    clusters.map(|cluster| (cluster[0].text_range.start, width(cluster))).collect()
}

/// Breaks a text into lines of at most `width_max` ems: at spaces, or inside a word that is longer than a line.
fn wrap(text: &str, clusters: &[(usize, f32)], width_max: f32) -> Vec<Range<usize>> {
    let (mut lines, mut start, mut used) = (Vec::new(), 0, 0.0);
    // The last space of the line, and the line's width up to its end.
    let mut space: Option<(usize, f32)> = None;
    for &(at, advance) in clusters {
        if text[at..].starts_with(' ') {
            used += advance;
            space = Some((at, used));
            continue;
        }
        while used + advance > width_max && at > start {
            let (end, next, taken) = space.take().map_or((at, at, used), |(end, taken)| (end, end + 1, taken));
            lines.push(start..end);
            (start, used) = (next, used - taken);
        }
        used += advance;
    }
    lines.push(start..text.len());
    lines.retain(|line| !line.is_empty());
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    const STYLE: Style = Style { size: 20.0, is_bold: true, width_max: 200.0, height_max: 100.0 };

    /// Returns each line's characters as they stand from left to right.
    fn seen(paragraph: &Paragraph) -> Vec<String> {
        let line = |line: &Vec<KrillaGlyph>| line.iter().map(|at| &paragraph.text[at.text_range.clone()]).collect();
        paragraph.lines.iter().map(line).collect()
    }

    #[test]
    fn right_to_left_text_keeps_its_order_around_numbers_and_across_lines() {
        assert_eq!(seen(&Paragraph::new("אבג 12 דה!", STYLE)), ["!הד 12 גבא"]);
        assert_eq!(seen(&Paragraph::new("Live: אבג", STYLE)), ["Live: גבא"]);
        assert_eq!(seen(&Paragraph::new("אבג דהו", Style { width_max: 50.0, ..STYLE })), ["גבא", "והד"]);
    }

    #[test]
    fn arabic_letters_are_joined() {
        let glyph = |text: &str| Paragraph::new(text, STYLE).lines[0][0].glyph_id;
        assert_ne!(glyph("ب"), glyph("بب"));
        assert_eq!(glyph("אב بب"), glyph("بب"), "also after a Hebrew word");
    }

    #[test]
    fn long_text_wraps_and_shrinks_into_its_box_whole() {
        assert_eq!(seen(&Paragraph::new("Chicago Cubs at\nthe  Dodgers", STYLE)), ["Chicago Cubs at", "the Dodgers"]);
        for text in ["W".repeat(300), "Symphony number nine ".repeat(14), format!("a {} b", "m".repeat(40))] {
            let paragraph = Paragraph::new(&text, STYLE);
            assert!(paragraph.height() <= STYLE.height_max, "{text}");
            assert!(paragraph.lines.iter().all(|line| width(line) * paragraph.size <= STYLE.width_max + 1.0), "{text}");
            assert_eq!(seen(&paragraph).concat().replace(' ', ""), text.replace(' ', ""));
        }
        assert_eq!(Paragraph::new(" ", STYLE).height(), 0.0);
    }

    #[test]
    fn characters_that_the_font_lacks_are_marked_and_reported() {
        let paragraph = Paragraph::new("東京 Live", STYLE);
        assert_eq!((seen(&paragraph), paragraph.lacks_glyphs), (vec!["□□ Live".to_string()], true));
        assert!(!Paragraph::new("Dvořák Чайка Ωδή ♥\u{fe0f}", STYLE).lacks_glyphs);
    }
}
