//! The check digits of an IBAN (ISO 13616) and of a creditor reference (ISO 11649). Both begin with two letters and two
//! digits, and use MOD 97-10 of ISO 7064.

/// Returns the two digits that stand between `prefix` and `rest`. `None` unless both have only capitals and digits.
pub fn check_digits(prefix: &str, rest: &str) -> Option<String> {
    let remainder = rest.chars().chain(prefix.chars()).chain("00".chars()).try_fold(0, |remainder, symbol| {
        let value = symbol.to_digit(36).filter(|_| !symbol.is_ascii_lowercase())?;
        Some((remainder * if value < 10 { 10 } else { 100 } + value) % 97)
    })?;
    Some(format!("{:02}", 98 - remainder))
}

/// Returns whether a text is an IBAN in capitals and without spaces. The length of each country is not checked.
pub fn is_iban(text: &str) -> bool {
    if !text.is_ascii() || !(15..=34).contains(&text.len()) {
        return false;
    }
    let (country, digits, account) = (&text[..2], &text[2..4], &text[4..]);
    country.bytes().all(|byte| byte.is_ascii_uppercase()) && check_digits(country, account).as_deref() == Some(digits)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `RF18 5390 0754 7034` is the example of ISO 11649. The IBANs are those of the registry for Germany, the United
    /// Kingdom, Norway and Malta.
    #[test]
    fn the_examples_of_the_standards_have_their_digits() {
        assert_eq!(check_digits("RF", "539007547034").as_deref(), Some("18"));
        for iban in
            ["DE89370400440532013000", "GB29NWBK60161331926819", "NO9386011117947", "MT84MALT011000012345MTLCAST001S"]
        {
            assert!(is_iban(iban), "{iban}");
        }
    }

    #[test]
    fn a_typo_is_no_iban() {
        for typo in
            ["DE89370400440532013001", "DE89370400440532031000", "DE8937040044053201300", "de89370400440532013000"]
        {
            assert!(!is_iban(typo), "{typo}");
        }
        assert!(!is_iban("") && !is_iban("DÉ89370400440532013000") && !is_iban("DE89 3704 0044 0532 0130 00"));
    }
}
