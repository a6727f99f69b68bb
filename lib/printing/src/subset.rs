//! The part of a font that a PDF contains (ISO 32000-1, section 9.7).
//!
//! Cutting and compressing a font costs ten times as much as the rest of a PDF. So a subset always has the ASCII
//! characters of seats, names and addresses, which makes it the same for all tickets of a show, and its objects are
//! cached.

use std::io::Write as _;
use std::num::NonZero;
use std::sync::{Arc, Mutex, MutexGuard};

use flate2::Compression;
use flate2::write::ZlibEncoder;
use lru::LruCache;
use pdf_writer::types::{CidFontType, FontFlags, SystemInfo};
use pdf_writer::{Chunk, Filter, Finish, Name, Rect, Ref, Settings, Str};
use skrifa::charmap::Charmap;
use skrifa::string::StringId;
use skrifa::{FontRef, MetadataProvider, Tag};
use subsetter::GlyphRemapper;
use xxhash_rust::xxh3::xxh3_64;

use crate::document::PdfError;
use crate::fonts::Typeface;
use crate::unhinted::unhinted;

/// The number of objects of an embedded font.
pub(crate) const OBJECTS: i32 = 5;
/// The subsets of one font that are cached.
const CACHED_MAX: NonZero<usize> = NonZero::new(64).unwrap();
/// The length limit of a glyph's text, in bytes. The format allows 512 bytes of UTF-16.
const MEANING_BYTES_MAX: usize = 64;
/// The characters besides letters and digits that all subsets have.
const COMMON_SIGNS: &str = " '(),-./:@_";
const IDENTITY: SystemInfo<'static> = SystemInfo { registry: Str(b"Adobe"), ordering: Str(b"Identity"), supplement: 0 };

/// Glyphs by their ids in the font, each with the text that it stands for.
type Glyphs = Vec<(u16, String)>;

/// What all subsets of a font share.
pub(crate) struct Subsets {
    /// The missing glyph and the common characters, in ascending order.
    common: Glyphs,
    /// By the number of their first object, and their further glyphs.
    cached: Mutex<LruCache<(Ref, Glyphs), Arc<Chunk>>>,
}

impl Subsets {
    pub fn new(charmap: &Charmap<'_>) -> Subsets {
        let ascii = (' '..='~').filter(|letter| letter.is_ascii_alphanumeric() || COMMON_SIGNS.contains(*letter));
        let ascii = ascii.filter_map(|letter| Some((charmap.map(letter)?.to_u32() as u16, letter.to_string())));
        let mut common: Glyphs = ascii.chain([(0, String::new())]).collect();
        common.sort();
        common.dedup_by_key(|(id, _)| *id);
        Subsets { common, cached: Mutex::new(LruCache::new(CACHED_MAX)) }
    }

    fn cached(&self) -> MutexGuard<'_, LruCache<(Ref, Glyphs), Arc<Chunk>>> {
        self.cached.lock().expect("nothing panics while it holds the subsets")
    }
}

/// A glyph beyond the common ones that was added to a subset, with what [`Subset::add`] has returned.
pub(crate) struct Addition {
    pub id: u16,
    pub meaning: String,
    pub result: (u16, bool),
}

/// The glyphs of a font in one document. A glyph's code is its position among them.
pub(crate) struct Subset {
    typeface: &'static Typeface,
    /// They follow the common ones, in the order of their first use.
    further: Glyphs,
}

impl Subset {
    pub fn new(typeface: &'static Typeface) -> Subset {
        Subset { typeface, further: Vec::new() }
    }

    pub fn is_of(&self, typeface: &Typeface) -> bool {
        std::ptr::eq(self.typeface, typeface)
    }

    /// Returns the code of a glyph, and whether it stands for `meaning`. A glyph keeps the meaning of its first use.
    pub fn add(&mut self, id: u16, meaning: &str) -> (u16, bool) {
        let common = &self.typeface.subsets.common;
        if let Ok(at) = common.binary_search_by_key(&id, |(id, _)| *id) {
            return (at as u16, common[at].1 == meaning);
        }
        let at = self.further.iter().position(|(known, _)| *known == id).unwrap_or_else(|| {
            self.further.push((id, if meaning.len() <= MEANING_BYTES_MAX { meaning.into() } else { String::new() }));
            self.further.len() - 1
        });
        ((common.len() + at) as u16, self.further[at].1 == meaning)
    }

    /// Returns whether this code is the same glyph in all subsets of the font.
    pub fn is_common(&self, code: u16) -> bool {
        usize::from(code) < self.typeface.subsets.common.len()
    }

    /// Repeats what was added to another subset, and returns whether all results are the same.
    pub fn repeat(&mut self, additions: &[Addition]) -> bool {
        additions.iter().all(|addition| self.add(addition.id, &addition.meaning) == addition.result)
    }

    /// Returns the font's objects, which are numbered from `first`.
    pub fn embedded(self, first: Ref) -> Result<Arc<Chunk>, PdfError> {
        let (subsets, key) = (&self.typeface.subsets, (first, self.further));
        if let Some(objects) = subsets.cached().get(&key) {
            return Ok(objects.clone());
        }
        let glyphs: Vec<&(u16, String)> = subsets.common.iter().chain(&key.1).collect();
        let objects = Arc::new(objects(self.typeface, &glyphs, first)?);
        subsets.cached().put(key, objects.clone());
        Ok(objects)
    }
}

fn objects(typeface: &Typeface, glyphs: &[&(u16, String)], first: Ref) -> Result<Chunk, PdfError> {
    let [descendant, descriptor, meanings, program] = [1, 2, 3, 4].map(|number| Ref::new(first.get() + number));
    let ids: Vec<u16> = glyphs.iter().map(|(id, _)| *id).collect();
    let kept = GlyphRemapper::new_from_glyphs(&ids);
    let file = subsetter::subset_with_variations(typeface.file, typeface.index, &[], &kept);
    let mut file = file.map_err(|error| PdfError(error.to_string()))?;
    // Other fonts stay whole, because some Chinese ones assemble their glyphs by instructions.
    if typeface.is_built_in {
        file = unhinted(&file).ok_or_else(|| PdfError("the built-in font is malformed".into()))?;
    }
    let compact = FontRef::new(&file).ok().and_then(|font| Some(font.table_data(Tag::new(b"CFF "))?.as_bytes()));
    let metrics = &typeface.metrics;
    let name = subset_name(&typeface.font, &file);
    let (name, mut chunk) = (Name(name.as_bytes()), Chunk::with_settings(Settings { pretty: false }));
    let thousandths = |units: f32| units * 1_000.0 / f32::from(metrics.units_per_em);

    let mut font = chunk.type0_font(first);
    font.base_font(name).encoding_predefined(Name(b"Identity-H")).descendant_font(descendant).to_unicode(meanings);
    font.finish();

    let mut font = chunk.cid_font(descendant);
    font.base_font(name).system_info(IDENTITY).font_descriptor(descriptor);
    let width = |id: &u16| thousandths(typeface.advance(*id)).round();
    font.widths().consecutive(0, ids.iter().map(width));
    match compact {
        Some(_) => font.subtype(CidFontType::Type0),
        None => font.subtype(CidFontType::Type2).cid_to_gid_map_predefined(Name(b"Identity")),
    };
    font.finish();

    let bounds = metrics.bounds.unwrap_or_default();
    let [left, bottom, right, top, ascent, descent] =
        [bounds.x_min, bounds.y_min, bounds.x_max, bounds.y_max, metrics.ascent, metrics.descent].map(thousandths);
    let mut font = chunk.font_descriptor(descriptor);
    font.name(name)
        .flags(FontFlags::SYMBOLIC)
        .bbox(Rect::new(left, bottom, right, top))
        .ascent(ascent)
        .descent(descent);
    // Readers need these only to imitate a font that is not embedded.
    font.italic_angle(metrics.italic_angle).cap_height(ascent).stem_v(0.0);
    match compact {
        Some(_) => font.font_file3(program),
        None => font.font_file2(program),
    };
    font.finish();

    let table = table_of(glyphs.iter().map(|(_, meaning)| meaning.as_str()));
    chunk.cmap(meanings, &deflated(table.as_bytes())).filter(Filter::FlateDecode);

    let compressed = deflated(compact.unwrap_or(&file));
    let mut stream = chunk.stream(program, &compressed);
    match compact {
        Some(_) => stream.filter(Filter::FlateDecode).pair(Name(b"Subtype"), Name(b"CIDFontType0C")),
        None => stream.filter(Filter::FlateDecode).pair(Name(b"Length1"), file.len() as i32),
    };
    stream.finish();
    Ok(chunk)
}

/// Returns the table from codes to their text (section 9.10.3). The library's has no ranges, and over twice the size.
fn table_of<'a>(meanings: impl Iterator<Item = &'a str>) -> String {
    let meanings = meanings.map(|meaning| Vec::from_iter(meaning.encode_utf16()));
    let spelled: Vec<(u16, Vec<u16>)> = (0..=u16::MAX).zip(meanings).filter(|(_, text)| !text.is_empty()).collect();
    // Within a range, only the last byte may change.
    let follows = |one: u16, next: u16| !next.is_multiple_of(256) && next - 1 == one;
    let runs = spelled.chunk_by(|one, next| {
        follows(one.0, next.0) && matches!((&one.1[..], &next.1[..]), ([one], [next]) if follows(*one, *next))
    });
    let ranges = Vec::from_iter(runs.map(|run| {
        let text = Vec::from_iter(run[0].1.iter().map(|unit| format!("{unit:04X}"))).concat();
        format!("<{:04X}> <{:04X}> <{text}>\n", run[0].0, run[run.len() - 1].0)
    }));
    let blocks =
        ranges.chunks(100).map(|block| format!("{} beginbfrange\n{}endbfrange\n", block.len(), block.concat()));
    format!(
        "/CIDInit /ProcSet findresource begin\n12 dict begin\nbegincmap\n\
         /CIDSystemInfo << /Registry (Adobe) /Ordering (UCS) /Supplement 0 >> def\n\
         /CMapName /Adobe-Identity-UCS def\n/CMapType 2 def\n\
         1 begincodespacerange\n<0000> <FFFF>\nendcodespacerange\n{}\
         endcmap\nCMapName currentdict /CMap defineresource pop\nend\nend\n",
        String::from_iter(blocks)
    )
}

/// Returns the font's name after six capitals that tell its subsets apart (section 9.6.4).
fn subset_name(font: &FontRef<'_>, file: &[u8]) -> String {
    let tag: String = xxh3_64(file).to_le_bytes()[..6].iter().map(|byte| char::from(b'A' + byte % 26)).collect();
    let name = font.localized_strings(StringId::POSTSCRIPT_NAME).english_or_first();
    format!("{tag}+{}", name.map_or_else(|| "Font".into(), |name| name.to_string()))
}

fn deflated(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = ZlibEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(bytes).and_then(|()| encoder.finish()).expect("memory takes all bytes")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn documents_that_differ_only_in_common_characters_share_their_font() {
        let typeface: &'static Typeface = Box::leak(Box::new(Typeface::built_in(dejavu::sans::regular())));
        let embedded = |text: &str| {
            let mut subset = Subset::new(typeface);
            for letter in text.chars() {
                let id = typeface.font.charmap().map(letter).unwrap().to_u32() as u16;
                assert!(subset.add(id, &letter.to_string()).1);
            }
            subset.embedded(Ref::new(1)).unwrap()
        };
        assert!(Arc::ptr_eq(&embedded("Row 7, €20"), &embedded("Seat K, €35")));
        assert_ne!(embedded("€20").as_bytes(), embedded("£20").as_bytes());
    }

    #[test]
    fn only_consecutive_codes_of_consecutive_characters_share_a_range() {
        let table = table_of(["", "a", "b", "", "c", "ff", "fg", "\u{ff}", "\u{100}"].into_iter());
        let ranges = "6 beginbfrange\n<0001> <0002> <0061>\n<0004> <0004> <0063>\n<0005> <0005> <00660066>\n\
            <0006> <0006> <00660067>\n<0007> <0007> <00FF>\n<0008> <0008> <0100>\nendbfrange";
        assert!(table.contains(ranges), "{table}");
    }
}
