//! Yes and no, as forms and files have them.

use crate::text::tidy;
use crate::{ParseError, digits};

/// Words in English, German, Spanish, French and Turkish, and those that spreadsheets have in these languages. In lower
/// case, the Turkish `HAYIR` has another i.
const YES: &str = "yes y true t 1 on x ✓ ✔ ☑ ja j wahr sí si verdadero oui vrai evet doğru";
const NO: &str = "no n false f 0 off - ✗ ☐ nein falsch falso non faux hayır hayir yanlış yanliş";

pub fn read(text: &str) -> Result<bool, ParseError> {
    let word = digits::ascii(&tidy(text)).to_lowercase();
    let is_in = |words: &str| words.split(' ').any(|known| known == word);
    match (is_in(YES), is_in(NO)) {
        (true, _) => Ok(true),
        (_, true) => Ok(false),
        _ => Err(ParseError::invalid(format!("“{word}” is neither yes nor no"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answers() {
        assert_eq!(["Yes", " JA ", "sí", "TRUE", "x"].map(|text| read(text).unwrap()), [true; 5]);
        assert_eq!(["No", "nein", "FALSCH", "0"].map(|text| read(text).unwrap()), [false; 4]);
        assert_eq!(["Oui", "EVET", "DOĞRU", "１"].map(|text| read(text).unwrap()), [true; 4]);
        assert_eq!(["non", "FAUX", "HAYIR", "YANLIŞ", "０"].map(|text| read(text).unwrap()), [false; 5]);
        assert!(read("maybe").is_err() && read("").is_err());
    }
}
