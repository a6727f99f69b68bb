//! Detects and decodes the character encoding of a text file.

use std::borrow::Cow;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_16BE, UTF_16LE, WINDOWS_1252};

use crate::ParseError;

/// Encodings that can be chosen for a file that does not name its own, with what they are for.
pub const ENCODINGS: [(&str, &str); 14] = [
    ("utf-8", "Unicode (UTF-8)"),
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

/// Returns the text of a file, and a note if its encoding was guessed from its letters.
pub(crate) fn decode(bytes: &[u8], chosen: Option<&str>) -> Result<(String, Option<String>), ParseError> {
    if let Some((encoding, mark)) = Encoding::for_bom(bytes) {
        return Ok((strict(encoding, &bytes[mark..])?, None));
    }
    if let Some(encoding) = unmarked_utf16(bytes) {
        return Ok((strict(encoding, bytes)?, None));
    }
    if let Some(name) = chosen.filter(|name| !name.is_empty()) {
        let encoding = Encoding::for_label(name.as_bytes());
        let encoding =
            encoding.ok_or_else(|| ParseError::invalid(format!("“{name}” is no encoding. Use one such as utf-8")))?;
        return Ok((strict(encoding, bytes)?, None));
    }
    if let Ok(text) = std::str::from_utf8(bytes) {
        return Ok((without_nul(text.to_string())?, None));
    }
    if let Some(line) = stray_line(bytes) {
        let message = format!(
            "The file is in UTF-8, but line {line} has a character that is not. Type it again, and save the file"
        );
        return Err(ParseError { code: "encoding", message });
    }
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    let guess = detector.guess(None, Utf8Detection::Deny);
    let western = strict(WINDOWS_1252, bytes)?;
    // The Latin alphabets of Windows share letters such as ä, é, ö and ü. A text of these alone is the same in all of
    // them.
    let is_same = |text: Cow<'_, str>| text == western.as_str();
    if guess != WINDOWS_1252 && !guess.decode_without_bom_handling_and_without_replacement(bytes).is_some_and(is_same) {
        let name = guess.name().to_lowercase();
        let message = format!(
            "The file is not in UTF-8, and seems to be in {name}. Choose its encoding, or save it as “CSV UTF-8”"
        );
        return Err(ParseError { code: "encoding", message });
    }
    if has_foreign_accents(&western) {
        let message = "The file is not in UTF-8, and its accents are those of an old Mac or of DOS. Choose its encoding, \
             or save it as “CSV UTF-8”";
        return Err(ParseError { code: "encoding", message: message.into() });
    }
    if has_turkish_letters(&western) {
        let message = "The file is not in UTF-8, and seems to be in windows-1254 (Turkish). Choose its encoding, or save \
             it as “CSV UTF-8”";
        return Err(ParseError { code: "encoding", message: message.into() });
    }
    let note = "The file is not in UTF-8. It was read as windows-1252 (Western Europe): look whether accents are right";
    Ok((western, Some(note.to_string())))
}

/// Returns the first line with a byte that is not UTF-8, in a file whose other accents are in UTF-8.
fn stray_line(bytes: &[u8]) -> Option<usize> {
    let accents =
        bytes.utf8_chunks().flat_map(|chunk| chunk.valid().chars()).filter(|letter| !letter.is_ascii()).count();
    let strays = bytes.utf8_chunks().filter(|chunk| !chunk.invalid().is_empty()).count();
    let valid = bytes.utf8_chunks().next()?.valid().len();
    (accents >= strays).then(|| 1 + bytes[..valid].iter().filter(|byte| **byte == b'\n').count())
}

/// Returns whether words contain symbols where other encodings have accents. Björk is `Bjšrk` from an old Mac, and
/// `Bj”rk` from DOS.
fn has_foreign_accents(text: &str) -> bool {
    let (mut before, mut letters) = (' ', text.chars().peekable());
    while let Some(letter) = letters.next() {
        let after = letters.peek().copied().unwrap_or(' ');
        let is_foreign = match letter {
            '\u{80}'..='\u{9f}' => true,
            'Š' | 'Ž' | 'Ÿ' | 'š' | 'ž' | 'ƒ' => before.is_alphabetic(),
            'ˆ' | '‰' | '†' | '‡' | '‚' | '„' | '“' | '”' | '¡' | '¢' | '£' | '¤' | '§' => {
                before.is_alphabetic() && after.is_alphabetic()
            }
            // These also occur between two names: `Köln–Bonn`.
            '–' | '—' | '•' | '…' | '™' => before.is_alphabetic() && after.is_lowercase(),
            _ => false,
        };
        if is_foreign {
            return true;
        }
        before = letter;
    }
    false
}

/// Returns whether a text has letters that only Icelandic shares with Turkish in windows-1254, and none of the accents
/// that Icelandic has besides them. There, `ş` is `þ`, `ğ` is `ð` and `İ` is `Ý`.
fn has_turkish_letters(text: &str) -> bool {
    text.contains(['þ', 'Þ', 'ð', 'Ð', 'Ý']) && !text.to_lowercase().contains(['á', 'é', 'í', 'ó', 'ú', 'æ'])
}

fn strict(encoding: &'static Encoding, bytes: &[u8]) -> Result<String, ParseError> {
    let text = encoding.decode_without_bom_handling_and_without_replacement(bytes);
    let broken = || {
        let name = encoding.name().to_lowercase();
        ParseError { code: "encoding", message: format!("The file has bytes that are no text in {name}") }
    };
    without_nul(text.ok_or_else(broken)?.into_owned())
}

/// Rejects input with NUL characters, which is a binary, an image, or text in a rare encoding.
fn without_nul(text: String) -> Result<String, ParseError> {
    match text.contains('\0') {
        true => {
            Err(ParseError { code: "encoding", message: "This is no text file. Use CSV or an Excel workbook".into() })
        }
        false => Ok(text),
    }
}

/// Recognises UTF-16 without a byte order mark: most of the first characters have a zero in the same half.
fn unmarked_utf16(bytes: &[u8]) -> Option<&'static Encoding> {
    let sample = &bytes[..bytes.len().min(512) & !1];
    let zeros = |half: usize| sample.iter().skip(half).step_by(2).filter(|byte| **byte == 0).count();
    let (high, low, most) = (zeros(0), zeros(1), sample.len() / 4);
    match bytes.len().is_multiple_of(2) && !sample.is_empty() {
        true if low > most && high == 0 => Some(UTF_16LE),
        true if high > most && low == 0 => Some(UTF_16BE),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn utf16(text: &str, big: bool) -> Vec<u8> {
        text.encode_utf16().flat_map(|unit| if big { unit.to_be_bytes() } else { unit.to_le_bytes() }).collect()
    }

    #[test]
    fn text_in_the_encodings_of_spreadsheets() {
        let text = "title,price\nBjörk,20\n";
        let marked = |mark: &[u8], rest: Vec<u8>| [mark, &rest].concat();
        for bytes in [
            text.as_bytes().to_vec(),
            marked(b"\xef\xbb\xbf", text.as_bytes().to_vec()),
            marked(b"\xff\xfe", utf16(text, false)),
            marked(b"\xfe\xff", utf16(text, true)),
            utf16(text, false),
            utf16(text, true),
        ] {
            assert_eq!(decode(&bytes, None), Ok((text.to_string(), None)));
        }
        let (read, note) = decode(b"title,price\nBj\xf6rk,20\n", None).unwrap();
        assert!(read == text && note.unwrap().contains("windows-1252"));
    }

    #[test]
    fn accents_of_old_macs_and_dos_are_asked_for() {
        for bytes in [b"title,price\nBj\x9ark,20\n".as_slice(), b"title,price\nBj\x94rk,20\n", b"title\nM\x81nchen\n"] {
            assert_eq!(decode(bytes, None).unwrap_err().code, "encoding");
        }
        assert_eq!(decode(b"Bj\x9ark", Some("macintosh")).unwrap().0, "Björk");
        for text in ["Köln–Bonn", "L’amour… „Große Oper“", "Škoda, 20 €", "cœur"] {
            assert!(!has_foreign_accents(text), "{text}");
        }
    }

    #[test]
    fn turkish_is_no_icelandic() {
        let (turkish, _, _) = encoding_rs::WINDOWS_1254.encode("başlık,fiyat\nİstanbul şarkıları,20\n");
        assert_eq!(decode(&turkish, None).unwrap_err().code, "encoding");
        assert!(decode(&turkish, Some("windows-1254")).unwrap().0.contains("İstanbul şarkıları"));
        assert!(!has_turkish_letters("Björk Guðmundsdóttir, Þórður") && !has_turkish_letters("Große Oper, Café"));
    }

    #[test]
    fn other_encodings_are_asked_for() {
        let (russian, _, _) = encoding_rs::WINDOWS_1251.encode("название,цена\nКонцерт в Москве,20\n");
        let unread = decode(&russian, None).unwrap_err();
        assert!(unread.message.contains("windows-1251"), "{unread}");
        assert!(decode(&russian, Some("windows-1251")).unwrap().0.contains("Концерт"));
        let stray = [b"title,price\nBj\xc3\xb6rk,5\n".as_slice(), b"M\xf6tley,5\n"].concat();
        assert!(decode(&stray, None).unwrap_err().message.contains("line 3"));
        assert!(decode(b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR", None).is_err());
        assert!(decode(b"title\xff\n", Some("utf-8")).is_err() && decode(b"x", Some("klingon")).is_err());
        assert!(ENCODINGS.iter().all(|(name, _)| Encoding::for_label(name.as_bytes()).is_some()));
    }
}
