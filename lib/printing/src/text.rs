//! Lays out users' text for a PDF: wraps it, and puts right-to-left runs in their order.

use std::num::NonZero;
use std::ops::Range;
use std::sync::{Arc, Mutex};

use lru::LruCache;
use unicode_bidi::ParagraphBidiInfo;

use crate::document::Document;
use crate::fonts::Fonts;
use crate::runs::Runs;
use crate::shaping::Shaped;

/// The distance between baselines, in ems.
const LEADING: f32 = 1.25;
/// The factor by which text that does not fit its box shrinks in each step.
const SHRINK: f32 = 0.9;
/// The number of paragraphs that are cached. A ticket and its receipt have about fifty.
const CACHED_MAX: NonZero<usize> = NonZero::new(1_024).unwrap();
/// The length limit of a cached text, in bytes. Each of its glyphs takes 40 bytes.
const CACHED_BYTES_MAX: usize = 400;

/// How a paragraph is set, in points.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Style {
    /// The size of text that fits its box.
    pub size: f32,
    pub is_bold: bool,
    pub width_max: f32,
    pub height_max: f32,
}

/// The edge or the centre of each line, and its distance from the left of the page.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Align {
    Left(f32),
    Centre(f32),
    Right(f32),
}

/// Text that is ready to be drawn.
pub(crate) struct Paragraph {
    text: String,
    size: f32,
    /// The parts of each line, from left to right.
    lines: Vec<Vec<Shaped>>,
    /// The text had a character that no font has.
    pub lacks_glyphs: bool,
}

/// A text, whether it is bold, and the bits of the lengths of its style.
type Key = (String, bool, [u32; 3]);

/// The paragraphs that were used last. Most are the same on all tickets of a show.
pub(crate) struct Paragraphs(Mutex<LruCache<Key, Arc<Paragraph>>>);

impl Default for Paragraphs {
    fn default() -> Paragraphs {
        Paragraphs(Mutex::new(LruCache::new(CACHED_MAX)))
    }
}

impl Paragraph {
    /// Wraps `text`, and shrinks it until it fits its box. Nothing is cut off.
    pub fn new(text: &str, style: Style, fonts: &Fonts) -> Arc<Paragraph> {
        let key = (text.into(), style.is_bold, [style.size, style.width_max, style.height_max].map(f32::to_bits));
        let cached = || fonts.paragraphs.0.lock().expect("nothing panics while it holds the paragraphs");
        if let Some(paragraph) = cached().get(&key) {
            return paragraph.clone();
        }
        let paragraph = Arc::new(Paragraph::set(text, style, fonts));
        if text.len() <= CACHED_BYTES_MAX {
            cached().put(key, paragraph.clone());
        }
        paragraph
    }

    fn set(text: &str, style: Style, fonts: &Fonts) -> Paragraph {
        let words = text.split(|character: char| character.is_control() || character == ' ');
        let text = words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ");
        let runs = Runs::new(&text, fonts, style.is_bold);
        let text = &runs.text;

        let bidi = ParagraphBidiInfo::new(text, None);
        let shape_line = |line: Range<usize>| -> Vec<Shaped> {
            let (levels, ranges) = bidi.visual_runs(line);
            ranges.into_iter().flat_map(|range| runs.shape(range.clone(), levels[range.start].is_rtl())).collect()
        };
        let whole = if text.is_empty() { Vec::new() } else { shape_line(0..text.len()) };
        let (mut size, clusters) = (style.size, clusters(&whole));
        let ranges = loop {
            let ranges = wrap(text, &clusters, style.width_max / size);
            if ranges.len() as f32 * size * LEADING <= style.height_max {
                break ranges;
            }
            size *= SHRINK;
        };
        let lines = if ranges.len() == 1 { vec![whole] } else { ranges.into_iter().map(shape_line).collect() };
        Paragraph { text: runs.text, size, lines, lacks_glyphs: runs.lacks_glyphs }
    }

    pub fn height(&self) -> f32 {
        self.lines.len() as f32 * self.size * LEADING
    }

    /// Draws the lines below `top`.
    pub fn draw(&self, document: &mut Document, align: Align, top: f32) {
        for (number, line) in self.lines.iter().enumerate() {
            let baseline = top + self.size * (1.0 + number as f32 * LEADING);
            let mut left = match align {
                Align::Left(left) => left,
                Align::Centre(centre) => centre - width(line) * self.size / 2.0,
                Align::Right(right) => right - width(line) * self.size,
            };
            for part in line.iter().filter(|part| !part.glyphs.is_empty()) {
                document.glyphs(part, &self.text, self.size, left, baseline);
                left += part.width() * self.size;
            }
        }
    }
}

fn width(line: &[Shaped]) -> f32 {
    line.iter().map(Shaped::width).sum()
}

/// Returns the start and the width of each cluster, in reading order.
fn clusters(line: &[Shaped]) -> Vec<(usize, f32)> {
    let glyphs = line.iter().flat_map(|part| &part.glyphs);
    let mut glyphs: Vec<(usize, f32)> = glyphs.map(|glyph| (glyph.text.start, glyph.x_advance)).collect();
    glyphs.sort_by_key(|(start, _)| *start);
    let clusters = glyphs.chunk_by(|a, b| a.0 == b.0);
    clusters.map(|cluster| (cluster[0].0, cluster.iter().map(|(_, advance)| advance).sum())).collect()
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

    fn set(text: &str, style: Style) -> Paragraph {
        Paragraph::set(text, style, &Fonts::built_in())
    }

    /// Returns each line's characters as they stand from left to right.
    fn seen(paragraph: &Paragraph) -> Vec<String> {
        let line = |line: &Vec<Shaped>| {
            line.iter().flat_map(|part| &part.glyphs).map(|at| &paragraph.text[at.text.clone()]).collect()
        };
        paragraph.lines.iter().map(line).collect()
    }

    #[test]
    fn right_to_left_text_keeps_its_order_around_numbers_and_across_lines() {
        assert_eq!(seen(&set("אבג 12 דה!", STYLE)), ["!הד 12 גבא"]);
        assert_eq!(seen(&set("Live: אבג", STYLE)), ["Live: גבא"]);
        assert_eq!(seen(&set("אבג דהו", Style { width_max: 50.0, ..STYLE })), ["גבא", "והד"]);
    }

    #[test]
    fn arabic_letters_are_joined() {
        let glyph = |text: &str| set(text, STYLE).lines[0][0].glyphs[0].id;
        assert_ne!(glyph("ب"), glyph("بب"));
        assert_eq!(glyph("אב بب"), glyph("بب"), "also after a Hebrew word");
    }

    #[test]
    fn long_text_wraps_and_shrinks_into_its_box_whole() {
        assert_eq!(seen(&set("Chicago Cubs at\nthe  Dodgers", STYLE)), ["Chicago Cubs at", "the Dodgers"]);
        for text in ["W".repeat(300), "Symphony number nine ".repeat(14), format!("a {} b", "m".repeat(40))] {
            let paragraph = set(&text, STYLE);
            assert!(paragraph.height() <= STYLE.height_max, "{text}");
            assert!(paragraph.lines.iter().all(|line| width(line) * paragraph.size <= STYLE.width_max + 1.0), "{text}");
            assert_eq!(seen(&paragraph).concat().replace(' ', ""), text.replace(' ', ""));
        }
        assert_eq!(set(" ", STYLE).height(), 0.0);
    }
}
