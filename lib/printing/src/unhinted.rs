//! Reduces a TrueType font to what a PDF needs: outlines and metrics. Hinting and the text of the licence are two thirds
//! of a compressed subset of DejaVu Sans.
//!
//! The formats are those of OpenType's table directory, and of its tables `glyf`, `loca`, `head` and `name`.

use skrifa::string::StringId;
use skrifa::{FontRef, MetadataProvider, Tag};

/// The flags of a component of a composite glyph.
const ARGUMENTS_ARE_WORDS: u16 = 0x0001;
const MORE_COMPONENTS: u16 = 0x0020;
const HAS_INSTRUCTIONS: u16 = 0x0100;
/// The flags of its transformations, each with its length.
const TRANSFORMS: [(u16, usize); 3] = [(0x0008, 2), (0x0040, 4), (0x0080, 8)];
const GLYPH_HEADER_BYTES: usize = 10;
/// Positions in `head`.
const ADJUSTMENT_AT: usize = 8;
const LOCA_FORMAT_AT: usize = 50;
/// The checksum of a whole file.
const FILE_CHECKSUM: u32 = 0xb1b0_afba;

/// Returns the font without its instructions, and with no name but its copyright notice. `None` if it is malformed.
pub(crate) fn unhinted(file: &[u8]) -> Option<Vec<u8>> {
    let font = FontRef::new(file).ok()?;
    let table = |tag: &[u8; 4]| Some(font.table_data(Tag::new(tag))?.as_bytes());
    let (hinted, mut head) = (table(b"glyf")?, table(b"head")?.to_vec());
    let starts: Vec<usize> = match word(&head, LOCA_FORMAT_AT)? {
        0 => table(b"loca")?.as_chunks().0.iter().map(|half| 2 * usize::from(u16::from_be_bytes(*half))).collect(),
        _ => table(b"loca")?.as_chunks().0.iter().map(|start| u32::from_be_bytes(*start) as usize).collect(),
    };
    let (mut glyphs, mut locations) = (Vec::new(), vec![0; 4]);
    for bounds in starts.windows(2) {
        glyphs.extend(outline(hinted.get(bounds[0]..bounds[1])?)?);
        glyphs.resize(glyphs.len().next_multiple_of(2), 0);
        locations.extend((glyphs.len() as u32).to_be_bytes());
    }
    head[ADJUSTMENT_AT..][..4].fill(0);
    head[LOCA_FORMAT_AT..][..2].copy_from_slice(&1_u16.to_be_bytes());
    let notice = font.localized_strings(StringId::COPYRIGHT_NOTICE).english_or_first()?.to_string();
    Some(assembled([
        (b"glyf", &glyphs[..]),
        (b"head", &head[..]),
        (b"hhea", table(b"hhea")?),
        (b"hmtx", table(b"hmtx")?),
        (b"loca", &locations[..]),
        (b"maxp", table(b"maxp")?),
        (b"name", &name_table(&notice)[..]),
    ]))
}

fn word(bytes: &[u8], at: usize) -> Option<u16> {
    bytes.get(at..)?.first_chunk().map(|word| u16::from_be_bytes(*word))
}

/// Returns a glyph without its instructions.
fn outline(glyph: &[u8]) -> Option<Vec<u8>> {
    let Some(contours) = word(glyph, 0) else { return Some(Vec::new()) };
    if contours.cast_signed() >= 0 {
        let at = GLYPH_HEADER_BYTES + 2 * usize::from(contours);
        let points = glyph.get(at + 2 + usize::from(word(glyph, at)?)..)?;
        return Some([&glyph[..at], &[0, 0], points].concat());
    }
    let mut outline = glyph.get(..GLYPH_HEADER_BYTES)?.to_vec();
    loop {
        let (at, flags) = (outline.len(), word(glyph, outline.len())?);
        let arguments = if flags & ARGUMENTS_ARE_WORDS == 0 { 2 } else { 4 };
        let transform = TRANSFORMS.iter().find(|(flag, _)| flags & flag != 0).map_or(0, |(_, bytes)| *bytes);
        outline.extend((flags & !HAS_INSTRUCTIONS).to_be_bytes());
        outline.extend(glyph.get(at + 2..at + 4 + arguments + transform)?);
        if flags & MORE_COMPONENTS == 0 {
            return Some(outline);
        }
    }
}

/// Returns a table with one record: the copyright notice for Windows, in UTF-16 and American English.
fn name_table(notice: &str) -> Vec<u8> {
    let text: Vec<u16> = notice.encode_utf16().collect();
    let (header, record) = ([0, 1, 18], [3, 1, 0x409, 0, 2 * text.len() as u16, 0]);
    header.into_iter().chain(record).chain(text).flat_map(u16::to_be_bytes).collect()
}

/// Returns the file of these tables, which are in the order of their tags.
fn assembled(tables: [(&[u8; 4], &[u8]); 7]) -> Vec<u8> {
    // The version, the number of tables, and the three numbers for a binary search among them.
    let mut file: Vec<u8> = [1, 0, 7, 64, 2, 48].into_iter().flat_map(u16::to_be_bytes).collect();
    let (first, mut contents, mut head_at) = (file.len() + 16 * tables.len(), Vec::new(), 0);
    for (tag, table) in tables {
        let at = contents.len();
        contents.extend_from_slice(table);
        contents.resize(contents.len().next_multiple_of(4), 0);
        let record = [checksum(&contents[at..]), (first + at) as u32, table.len() as u32];
        file.extend(tag.iter().copied().chain(record.into_iter().flat_map(u32::to_be_bytes)));
        if tag == b"head" {
            head_at = first + at;
        }
    }
    file.extend(contents);
    let adjustment = FILE_CHECKSUM.wrapping_sub(checksum(&file));
    file[head_at + ADJUSTMENT_AT..][..4].copy_from_slice(&adjustment.to_be_bytes());
    file
}

fn checksum(bytes: &[u8]) -> u32 {
    bytes.as_chunks().0.iter().fold(0, |sum: u32, long| sum.wrapping_add(u32::from_be_bytes(*long)))
}

#[cfg(test)]
mod tests {
    use skrifa::instance::{LocationRef, Size};
    use skrifa::outline::DrawSettings;
    use skrifa::outline::pen::PathElement;
    use subsetter::GlyphRemapper;

    use super::*;

    fn paths(file: &[u8]) -> Vec<Vec<PathElement>> {
        let glyphs = FontRef::new(file).unwrap().outline_glyphs();
        let paths = glyphs.iter().map(|(_, glyph)| {
            let mut path = Vec::new();
            glyph.draw(DrawSettings::unhinted(Size::unscaled(), LocationRef::default()), &mut path).unwrap();
            path
        });
        paths.collect()
    }

    #[test]
    fn every_built_in_glyph_keeps_its_outline() {
        let some = GlyphRemapper::new_from_glyphs(&Vec::from_iter(0..200));
        let subset = subsetter::subset(dejavu::sans::regular(), 0, &some).unwrap();
        for hinted in [dejavu::sans::regular(), dejavu::sans::bold(), &subset[..]] {
            let file = unhinted(hinted).unwrap();
            let paths_before = paths(hinted);
            assert!(paths_before.len() >= 200 && paths(&file) == paths_before);
            assert_eq!(checksum(&file), FILE_CHECKSUM);
            let notice = FontRef::new(&file).unwrap().localized_strings(StringId::COPYRIGHT_NOTICE).english_or_first();
            assert!(notice.unwrap().to_string().contains("Bitstream"));
        }
    }
}
