//! Decodes a text file.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8};
use holdfast_ledger::money::Currency;

use crate::ParseError;

/// Encodings that can be chosen for a file that does not name its own, with what they are for.
pub const ENCODINGS: [(&str, &str); 15] = [
    ("utf-8", "Unicode (UTF-8)"),
    ("utf-16le", "Unicode (UTF-16)"),
    ("windows-1252", "Western Europe"),
    ("windows-1250", "Central Europe"),
    ("windows-1251", "Cyrillic"),
    ("windows-1253", "Greek"),
    ("windows-1254", "Turkish"),
    ("windows-1255", "Hebrew"),
    ("windows-1256", "Arabic"),
    ("windows-1257", "Baltic"),
    ("macintosh", "Western Europe, older Macs"),
    ("shift_jis", "Japanese"),
    ("gb18030", "Chinese"),
    ("big5", "Chinese, traditional"),
    ("euc-kr", "Korean"),
];

/// Returns the text of a file, and a note that names its encoding unless that is UTF-8. A byte order mark overrides the
/// chosen encoding.
pub(crate) fn decode(
    bytes: &[u8],
    chosen: Option<&str>,
    currency: Currency,
) -> Result<(String, Option<String>), ParseError> {
    let encoding = match chosen.filter(|name| !name.is_empty()) {
        Some(name) => Encoding::for_label(name.as_bytes())
            .ok_or_else(|| ParseError::invalid(format!("“{name}” is no encoding. Use one such as utf-8")))?,
        None if str::from_utf8(bytes).is_ok() => UTF_8,
        None => guess(bytes, currency),
    };
    let (text, encoding, has_errors) = encoding.decode(bytes);
    let name = encoding.name().to_lowercase();
    if has_errors || text.contains('\0') {
        let message = format!("The file is no text in {name}. Choose its encoding, or save it as “CSV UTF-8”");
        return Err(ParseError { code: "encoding", message });
    }
    let note = format!("The file was read as {name}. If accents are wrong, choose another encoding");
    Ok((text.into_owned(), (encoding != UTF_8).then_some(note)))
}

/// Returns the likeliest encoding in the country whose code begins the currency's. Without a country, the detector takes
/// the `£` of Western Europe for the `Ł` of Poland.
fn guess(bytes: &[u8], currency: Currency) -> &'static Encoding {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    detector.guess(Some(currency.code()[..2].to_ascii_lowercase().as_bytes()), Utf8Detection::Deny)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_from_windows_needs_no_choice_and_its_encoding_is_named() {
        for (currency, name, line) in [
            ("EUR", "windows-1252", "Jürgen Muñoz,20 €"),
            ("GBP", "windows-1252", "Gala,£20.00"),
            ("CZK", "windows-1250", "Tomáš Dvořák,20"),
            ("TRY", "windows-1254", "İbrahim Doğan,20"),
            ("USD", "windows-1251", "Концерт в Москве,20"),
        ] {
            let text = format!("title,price\r\n{line}\r\n");
            let bytes = Encoding::for_label(name.as_bytes()).unwrap().encode(&text).0;
            let (read, note) = decode(&bytes, None, currency.parse().unwrap()).unwrap();
            assert_eq!(read, text);
            assert!(note.unwrap().contains(name), "{name}");
        }
    }

    #[test]
    fn a_choice_counts_unless_the_file_has_a_byte_order_mark() {
        let utf16 = |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>();
        for (bytes, chosen, has_note) in [
            ("Björk".into(), None, false),
            ("\u{feff}Björk".into(), Some("macintosh"), false),
            (utf16("\u{feff}Björk"), None, true),
            (utf16("Björk"), Some("utf-16le"), true),
            (b"Bj\x9ark".to_vec(), Some("macintosh"), true),
        ] {
            let (read, note) = decode(&bytes, chosen, Currency::USD).unwrap();
            assert_eq!((read.as_str(), note.is_some()), ("Björk", has_note), "{bytes:?}");
        }
        assert!(ENCODINGS.iter().all(|(name, _)| Encoding::for_label(name.as_bytes()).is_some()));
    }

    #[test]
    fn bytes_that_are_no_text_are_rejected() {
        let is_rejected = |bytes: &[u8], chosen| decode(bytes, chosen, Currency::USD).is_err();
        assert!(is_rejected(b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR", None));
        assert!(is_rejected(b"title\xff\n", Some("utf-8")));
        assert!(is_rejected(b"title\n", Some("klingon")));
    }
}
