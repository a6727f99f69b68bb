//! The ZIP archive of a workbook, and the XML of its parts. It is measured before the workbook library opens it,
//! because that library keeps shared strings, styles and sheet names in memory without a limit.

use std::io::{self, BufReader, Cursor, Read};

use calamine::Style;
use quick_xml::events::{BytesStart, Event};
use zip::ZipArchive;

use super::budget::Budget;
use crate::ParseError;

/// The maximum number of parts in an archive. A workbook has a few for each sheet.
const PARTS_MAX: usize = 2_000;
/// The maximum length of a number format in characters, as in Excel.
const FORMAT_CHARS_MAX: usize = 255;
/// Memory for one entry of a list that the library keeps. Lists grow by doubling.
const ENTRY_BYTES: usize = 2 * size_of::<Style>();

pub(super) struct Archive<'a>(ZipArchive<Cursor<&'a [u8]>>);

/// What the workbook library keeps of one part. The library finds parts through links, so a part's name says nothing.
#[derive(Default)]
struct Retained {
    /// Shared strings.
    strings: usize,
    /// Fonts, fills, borders, number formats, defined names and links.
    entries: usize,
    /// Cell styles. Each has a copy of its number format and of its font's names.
    styles: usize,
    /// Sheets. Each has a copy of two links.
    sheets: usize,
    longest_tag: usize,
    longest_link: usize,
    has_long_format: bool,
}

impl Retained {
    fn add(&mut self, tag: &BytesStart<'_>) {
        let name = tag.local_name();
        match name.as_ref() {
            "si" => self.strings += 1,
            "xf" => self.styles += 1,
            "sheet" => self.sheets += 1,
            "font" | "fill" | "border" | "definedName" => self.entries += 1,
            "numFmt" => {
                self.entries += 1;
                let code = attribute(tag, "formatCode");
                self.has_long_format |= code.is_some_and(|code| code.chars().count() > FORMAT_CHARS_MAX);
            }
            "Relationship" => {
                self.entries += 1;
                self.longest_link = self.longest_link.max(tag.len());
            }
            // The root has the long list of namespaces, which nothing copies.
            "styleSheet" => return,
            _ => {}
        }
        self.longest_tag = self.longest_tag.max(tag.len());
    }

    fn bytes(&self, part_bytes: usize) -> usize {
        let texts = if self.strings + self.entries + self.sheets > 0 { part_bytes } else { 0 };
        let lists = self.strings * 2 * size_of::<String>() + (self.entries + self.styles + self.sheets) * ENTRY_BYTES;
        self.styles.saturating_mul(3 * self.longest_tag).saturating_add(texts + lists)
    }
}

impl<'a> Archive<'a> {
    pub fn open(bytes: &'a [u8]) -> Result<Archive<'a>, ParseError> {
        let archive = ZipArchive::new(Cursor::new(bytes)).map_err(|_| incomplete())?;
        if archive.len() > PARTS_MAX {
            let message = format!("The workbook has more than {PARTS_MAX} parts. Save the one sheet as CSV");
            return Err(ParseError::too_large(message));
        }
        Ok(Archive(archive))
    }

    /// Charges the memory that opening the workbook takes, and returns the unpacked size of its largest part. The sizes
    /// in the archive's directory can reject it, but they may be too low.
    pub fn measure(&mut self, budget: &mut Budget) -> Result<usize, ParseError> {
        let unpacked_max = budget.limits.memory_bytes / 2;
        let stated = (0..self.0.len()).filter_map(|at| self.0.by_index_raw(at).ok().map(|part| part.size()));
        if stated.fold(0, u64::saturating_add) > unpacked_max as u64 {
            return Err(too_large(unpacked_max));
        }
        let (mut left, mut largest, mut sheets, mut longest_link) = (unpacked_max, 0, 0, 0);
        for at in 0..self.0.len() {
            let mut part = self.0.by_index(at).map_err(|_| incomplete())?.take(left as u64 + 1);
            let mut retained = Retained::default();
            each_tag(&mut part, |tag| retained.add(tag));
            io::copy(&mut part, &mut io::sink()).map_err(|_| incomplete())?;
            let size = left + 1 - usize::try_from(part.limit()).expect("the limit only shrinks");
            left = left.checked_sub(size).ok_or_else(|| too_large(unpacked_max))?;
            if retained.has_long_format {
                let message = format!("The workbook has a number format of more than {FORMAT_CHARS_MAX} characters");
                return Err(ParseError::too_large(message));
            }
            budget.charge_memory(retained.bytes(size))?;
            largest = largest.max(size);
            sheets += retained.sheets;
            longest_link = longest_link.max(retained.longest_link);
        }
        budget.charge_memory(sheets.saturating_mul(2 * longest_link))?;
        Ok(largest)
    }

    /// Visits the start tags of a part, if it exists. The archive must have been measured.
    pub fn visit(&mut self, part: &str, visit: impl FnMut(&BytesStart<'_>)) {
        if let Ok(part) = self.0.by_name(part.trim_start_matches('/')) {
            each_tag(part, visit);
        }
    }

    /// Returns the part with the sheet at a position of the workbook's list. The package links to the workbook's part,
    /// and that part to the sheet's.
    pub fn sheet_part(&mut self, position: usize) -> Option<String> {
        let book = self.link("_rels/.rels", "Type", |kind| kind.ends_with("/officeDocument"))?;
        let (directory, name) = book.rsplit_once('/').unwrap_or(("", &book));
        let mut ids = Vec::new();
        self.visit(&book, |tag| {
            if tag.local_name().as_ref() == "sheet" {
                ids.push(attribute(tag, "id"));
            }
        });
        let id = ids.into_iter().nth(position)??;
        let target = self.link(&format!("{directory}/_rels/{name}.rels"), "Id", |other| other == id)?;
        Some(if target.starts_with('/') { target } else { format!("{directory}/{target}") })
    }

    /// Returns the target of the first link in `part` whose attribute `key` is the wanted one.
    fn link(&mut self, part: &str, key: &str, is_wanted: impl Fn(&str) -> bool) -> Option<String> {
        let mut target = None;
        self.visit(part, |tag| {
            if target.is_none() && attribute(tag, key).is_some_and(|value| is_wanted(&value)) {
                target = attribute(tag, "Target");
            }
        });
        target
    }
}

/// Visits start tags until the XML ends or is malformed. The reader is as lenient as the workbook library's.
pub(super) fn each_tag(xml: impl Read, mut visit: impl FnMut(&BytesStart<'_>)) {
    let mut reader = quick_xml::Reader::from_reader(BufReader::new(xml));
    reader.config_mut().check_end_names = false;
    let mut buffer = Vec::new();
    loop {
        buffer.clear();
        match reader.read_event_into(&mut buffer) {
            Ok(Event::Start(tag) | Event::Empty(tag)) => visit(&tag),
            Ok(Event::Eof) | Err(_) => return,
            Ok(_) => {}
        }
    }
}

/// Returns the value of an attribute, whatever its prefix.
pub(super) fn attribute(tag: &BytesStart<'_>, name: &str) -> Option<String> {
    let mut attributes = tag.attributes();
    // The check for duplicates takes quadratic time.
    let found =
        attributes.with_checks(false).map_while(Result::ok).find(|found| found.key.local_name().as_ref() == name)?;
    Some(quick_xml::escape::unescape(&found.value).ok()?.into_owned())
}

fn incomplete() -> ParseError {
    ParseError::invalid("This file begins like a workbook and is none. It may be incomplete")
}

pub(super) fn too_large(bytes_max: usize) -> ParseError {
    ParseError::too_large(format!("The workbook holds more than {} MB. Save the one sheet as CSV", bytes_max >> 20))
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use super::super::budget::Limits;
    use super::*;

    #[test]
    fn the_stated_and_the_measured_size_must_both_fit() {
        let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
        archive.start_file("xl/sharedStrings.xml", zip::write::SimpleFileOptions::default()).expect("a part begins");
        archive.write_all(&[b' '; 100_000]).expect("in memory");
        let packed = archive.finish().expect("in memory").into_inner();
        assert!(packed.len() < 1_000);
        let measure = |stated: u32, memory_bytes| {
            // The unpacked size is at byte 24 of the part's entry in the directory.
            let mut packed = packed.clone();
            let entry = packed.windows(4).rposition(|magic| magic == b"PK\x01\x02").unwrap();
            packed[entry + 24..entry + 28].copy_from_slice(&stated.to_le_bytes());
            Archive::open(&packed).unwrap().measure(&mut Budget::new(Limits { memory_bytes, ..Limits::LOCAL }))
        };
        assert_eq!(measure(100_000, 200_000), Ok(100_000));
        assert_eq!(measure(100_001, 200_000).unwrap_err().code, "too_large");
        assert!(measure(1, 199_998).is_err());
    }
}
