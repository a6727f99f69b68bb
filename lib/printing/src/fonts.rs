//! The fonts of PDFs: the built-in DejaVu Sans, then those that the operator names, then those of the system.
//!
//! The directories are searched when a text first has a character that DejaVu Sans lacks. That search records which
//! characters each font has. A font's file is read when a text first needs it, and stays in memory. So both happen once
//! in a process, and never for a shop that writes only Latin.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::sync::{LazyLock, Mutex, OnceLock};

use fontdb::{Database, FaceInfo, Source};
use skrifa::charmap::Charmap;
use skrifa::instance::{LocationRef, Size};
use skrifa::metrics::{GlyphMetrics, Metrics};
use skrifa::raw::TableProvider;
use skrifa::raw::tables::os2::Os2;
use skrifa::{FontRef, GlyphId, MetadataProvider};

use crate::shaping::Shaper;
use crate::subset::Subsets;
use crate::text::Paragraphs;

const REGULAR_WEIGHT: u16 = 400;
const BOLD_WEIGHT: u16 = 700;

static REGULAR: LazyLock<Typeface> = LazyLock::new(|| Typeface::built_in(dejavu::sans::regular()));
static BOLD: LazyLock<Typeface> = LazyLock::new(|| Typeface::built_in(dejavu::sans::bold()));
static OF_PROCESS: OnceLock<Fonts> = OnceLock::new();

/// A parsed font.
pub(crate) struct Typeface {
    pub file: &'static [u8],
    /// The position in a collection of fonts.
    pub index: u32,
    pub font: FontRef<'static>,
    pub is_built_in: bool,
    /// In the font's units.
    pub metrics: Metrics,
    glyph_metrics: GlyphMetrics<'static>,
    charmap: Charmap<'static>,
    /// Which characters of ASCII it has.
    ascii: [bool; 128],
    pub shaper: Shaper,
    pub subsets: Subsets,
}

impl Typeface {
    fn new(file: &'static [u8], index: u32) -> Option<Typeface> {
        let font = parse(file, index)?;
        let charmap = font.charmap();
        Some(Typeface {
            file,
            index,
            is_built_in: false,
            metrics: font.metrics(Size::unscaled(), LocationRef::default()),
            glyph_metrics: font.glyph_metrics(Size::unscaled(), LocationRef::default()),
            ascii: std::array::from_fn(|code| charmap.map(code as u8).is_some()),
            shaper: Shaper::new(file, index)?,
            subsets: Subsets::new(&charmap),
            charmap,
            font,
        })
    }

    pub fn built_in(file: &'static [u8]) -> Typeface {
        Typeface { is_built_in: true, ..Typeface::new(file, 0).expect("the built-in font is valid") }
    }

    pub fn has(&self, character: char) -> bool {
        self.ascii.get(character as usize).copied().unwrap_or_else(|| self.charmap.map(character).is_some())
    }

    /// Returns a glyph's advance without kerning, in the font's units.
    pub fn advance(&self, id: u16) -> f32 {
        self.glyph_metrics.advance_width(id.into()).unwrap_or(0.0)
    }

    /// Returns the built-in font of this weight.
    pub fn standard(is_bold: bool) -> &'static Typeface {
        if is_bold { &BOLD } else { &REGULAR }
    }
}

/// The kind of font that suits a text best.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Preference {
    pub is_bold: bool,
    /// `JP`, `KR` or `SC`. Han characters have regional forms, and their fonts' names end with the region.
    pub region: &'static str,
}

/// A font in a file.
struct Candidate {
    path: PathBuf,
    /// The position in a collection of fonts.
    index: u32,
    family: String,
    weight: u16,
    /// The position of its path among those that the operator has named. The system's fonts come last.
    precedence: usize,
    /// It is neither italic, condensed nor monospaced.
    is_plain: bool,
    /// In ascending order.
    characters: Vec<RangeInclusive<u32>>,
    /// `None` if the file could not be read.
    loaded: OnceLock<Option<&'static Typeface>>,
}

impl Candidate {
    /// Returns `None` for a font that a PDF cannot or may not contain, such as one that has only bitmaps.
    fn new(database: &Database, info: &FaceInfo, precedence: usize) -> Option<Candidate> {
        let Source::File(path) = &info.source else { return None };
        // The hidden fonts of macOS include one with a placeholder for every character.
        let family = info.families.first().map(|(name, _)| name.clone()).filter(|name| !name.starts_with('.'))?;
        let characters = database.with_face_data(info.id, characters).flatten()?;
        Some(Candidate {
            path: path.clone(),
            index: info.index,
            family,
            weight: info.weight.0,
            precedence,
            is_plain: info.style == fontdb::Style::Normal
                && info.stretch == fontdb::Stretch::Normal
                && !info.monospaced,
            characters,
            loaded: OnceLock::new(),
        })
    }

    fn has(&self, character: char) -> bool {
        let at = self.characters.partition_point(|range| *range.end() < u32::from(character));
        self.characters.get(at).is_some_and(|range| range.contains(&character.into()))
    }

    /// Returns a key that is lowest for the best font. The order does not depend on that of a directory's entries.
    fn rank(&self, Preference { is_bold, region }: Preference) -> impl Ord {
        let looks = (!self.is_plain, !self.family.contains("Sans"), self.family.contains("Mono"));
        let weight = self.weight.abs_diff(if is_bold { BOLD_WEIGHT } else { REGULAR_WEIGHT });
        (self.precedence, looks, !self.family.ends_with(region), weight, &self.family, &self.path, self.index)
    }
}

/// Returns `None` for a font that cannot be measured.
fn parse(file: &[u8], index: u32) -> Option<FontRef<'_>> {
    let font = FontRef::from_index(file, index).ok()?;
    (font.head().ok()?.units_per_em() > 0 && font.hmtx().is_ok()).then_some(font)
}

/// Returns whether a font's licence allows a subset in a document (OpenType, `fsType` in the table OS/2).
fn allows_subset(table: &Os2<'_>) -> bool {
    const RESTRICTED: u16 = 0x2;
    const PRINTABLE_OR_EDITABLE: u16 = 0x4 | 0x8;
    /// It exists from version 2 of the table.
    const NO_SUBSETTING: u16 = 0x100;
    let has = |flags: u16| table.fs_type() & flags != 0;
    (!has(RESTRICTED) || has(PRINTABLE_OR_EDITABLE)) && (table.version() < 2 || !has(NO_SUBSETTING))
}

/// Returns the characters of a font with outlines, whose licence allows a subset in a document.
fn characters(file: &[u8], index: u32) -> Option<Vec<RangeInclusive<u32>>> {
    let font = parse(file, index)?;
    let charmap = font.charmap();
    let has_outlines = font.glyf().is_ok() || font.cff().is_ok() || font.cff2().is_ok();
    if !has_outlines || !charmap.has_map() || charmap.is_symbol() || !allows_subset(&font.os2().ok()?) {
        return None;
    }
    // Colours are not drawn, and a coloured glyph may have no outline of its own.
    let coloured = font.color_glyphs();
    let metrics = font.glyph_metrics(Size::unscaled(), LocationRef::default());
    let has_outline = |glyph: GlyphId| metrics.bounds(glyph).is_some_and(|bounds| bounds.x_min < bounds.x_max);
    let drawn = charmap.mappings().filter(|(_, glyph)| coloured.get(*glyph).is_none() || has_outline(*glyph));
    let mut codes: Vec<u32> = drawn.map(|(code, _)| code).collect();
    codes.sort();
    Some(codes.chunk_by(|a, b| b - a <= 1).map(|run| run[0]..=run[run.len() - 1]).collect())
}

fn candidates(database: &Database, precedence: usize) -> Vec<Candidate> {
    database.faces().filter_map(|info| Candidate::new(database, info, precedence)).collect()
}

/// A path that the operator has named has no usable font.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}: {reason}", path.display())]
pub struct FontError {
    path: PathBuf,
    reason: String,
}

/// The fonts in which characters are looked up.
pub struct Fonts {
    named: Vec<Candidate>,
    system: OnceLock<Vec<Candidate>>,
    /// The fonts of a collection share its file.
    files: Mutex<BTreeMap<PathBuf, &'static [u8]>>,
    pub(crate) paragraphs: Paragraphs,
}

impl Fonts {
    /// Returns the built-in font, those in these files and directories, and the system's.
    ///
    /// # Errors
    /// One of the paths has no usable font.
    pub fn new(paths: &[PathBuf]) -> Result<Fonts, FontError> {
        let mut named = Vec::new();
        for (precedence, path) in paths.iter().enumerate() {
            named.extend(named_at(path, precedence).map_err(|reason| FontError { path: path.clone(), reason })?);
        }
        Ok(Fonts { named, system: OnceLock::new(), files: Mutex::default(), paragraphs: Paragraphs::default() })
    }

    /// Returns the built-in font alone.
    pub(crate) fn built_in() -> Fonts {
        Fonts {
            named: Vec::new(),
            system: OnceLock::from(Vec::new()),
            files: Mutex::default(),
            paragraphs: Paragraphs::default(),
        }
    }

    /// Makes these the fonts of the process. It has no effect after the first call, or after the first PDF.
    pub fn install(self) {
        OF_PROCESS.get_or_init(|| self);
    }

    pub(crate) fn of_process() -> &'static Fonts {
        OF_PROCESS.get_or_init(|| Fonts::new(&[]).expect("no path is named"))
    }

    /// Returns the best font that has all these characters.
    pub(crate) fn with_all(&self, characters: &[char], preference: Preference) -> Option<&'static Typeface> {
        // The bold one has fewer characters.
        let mut built_in = [preference.is_bold, false].into_iter().map(Typeface::standard);
        let found = built_in.find(|typeface| characters.iter().all(|character| typeface.has(*character)));
        let best_of = |candidates: &[Candidate]| {
            let has_all = |candidate: &&Candidate| characters.iter().all(|character| candidate.has(*character));
            let mut fitting: Vec<&Candidate> = candidates.iter().filter(has_all).collect();
            fitting.sort_by_key(|candidate| candidate.rank(preference));
            fitting.into_iter().find_map(|candidate| *candidate.loaded.get_or_init(|| self.load(candidate)))
        };
        found.or_else(|| best_of(&self.named)).or_else(|| best_of(self.system.get_or_init(of_system)))
    }

    fn load(&self, Candidate { path, index, .. }: &Candidate) -> Option<&'static Typeface> {
        let mut files = self.files.lock().expect("nothing panics while it holds the files");
        if !files.contains_key(path) {
            let file = std::fs::read(path).inspect_err(|error| tracing::warn!("font {}: {error}", path.display()));
            files.insert(path.clone(), file.ok()?.leak());
        }
        let file = files[path];
        drop(files);
        Some(Box::leak(Box::new(Typeface::new(file, *index)?)))
    }
}

fn named_at(path: &Path, precedence: usize) -> Result<Vec<Candidate>, String> {
    let mut database = Database::new();
    if path.is_dir() {
        database.load_fonts_dir(path);
    } else {
        database.load_font_file(path).map_err(|error| error.to_string())?;
    }
    let found = candidates(&database, precedence);
    if found.is_empty() {
        return Err("found no TrueType or OpenType font that has outlines and may be embedded".into());
    }
    Ok(found)
}

fn of_system() -> Vec<Candidate> {
    let mut database = Database::new();
    database.load_system_fonts();
    candidates(&database, usize::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLAIN: Preference = Preference { is_bold: false, region: "SC" };

    #[test]
    fn a_named_font_supplies_what_the_built_in_one_lacks_and_is_read_once() {
        let serif = Typeface::built_in(dejavu::serif::regular());
        let rare = ('a'..='\u{1ffff}').find(|it| serif.has(*it) && !REGULAR.has(*it)).expect("a character");
        assert!(Fonts::built_in().with_all(&[rare], PLAIN).is_none());

        let directory = tempfile::tempdir().unwrap();
        std::fs::write(directory.path().join("serif.ttf"), dejavu::serif::regular()).unwrap();
        let fonts = Fonts::new(&[directory.path().into()]).unwrap();
        let found = fonts.with_all(&[rare], PLAIN).expect("the named font");
        assert!(found.file == serif.file);
        drop(directory);
        assert!(std::ptr::eq(found, fonts.with_all(&[rare], PLAIN).expect("it is in memory")));
        assert!(std::ptr::eq(&*REGULAR, fonts.with_all(&['a'], PLAIN).unwrap()));
        assert!(fonts.system.get().is_none(), "the system's directories were not needed");
    }

    #[test]
    fn a_font_is_used_only_if_its_licence_allows_a_subset() {
        let original = dejavu::serif::regular();
        let tables = parse(original, 0).unwrap().table_directory.table_records();
        let start = tables.iter().find(|table| table.tag() == skrifa::Tag::new(b"OS/2")).unwrap().offset() as usize;
        for (version, fs_type, is_allowed) in
            [(1, 0, true), (1, 0x2, false), (1, 0x6, true), (1, 0x100, true), (2, 0x100, false), (2, 0x8, true)]
        {
            let mut file = original.to_vec();
            file[start..][..2].copy_from_slice(&u16::to_be_bytes(version));
            file[start + 8..][..2].copy_from_slice(&u16::to_be_bytes(fs_type));
            assert_eq!(characters(&file, 0).is_some(), is_allowed, "version {version}, fsType {fs_type:#x}");
        }
    }

    #[test]
    fn a_path_without_a_font_is_rejected_by_its_name() {
        let directory = tempfile::tempdir().unwrap();
        let [text, missing] = ["text.ttf", "missing.ttf"].map(|name| directory.path().join(name));
        std::fs::write(&text, "no font").unwrap();
        for (path, reason) in [(text, "found no"), (directory.path().into(), "found no"), (missing, "No such file")] {
            let error = Fonts::new(std::slice::from_ref(&path)).err().expect("an error").to_string();
            assert!(error.starts_with(path.to_str().unwrap()) && error.contains(reason), "{error}");
        }
    }
}
