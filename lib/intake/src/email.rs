//! Parses email addresses, and accepts only those that every mail server does.

use holdfast_ledger::limits::EMAIL_BYTES_MAX;
use idna::uts46::{AsciiDenyList, DnsLength, Hyphens, Uts46};

use crate::ParseError;
use crate::digits;
use crate::text::nfc;

/// The maximum length of the local part, in bytes (RFC 5321, 4.5.3.1.1).
const LOCAL_BYTES_MAX: usize = 64;
/// The characters besides letters and digits that an unquoted local part may contain (RFC 5322, 3.2.3).
const ATOM_MARKS: &str = "!#$%&'*+-/=?^_`{|}~.";

/// Reads an address for a new account. The domain is in its ASCII form: `anna@müller.example` is
/// `anna@xn--mller-kva.example`.
pub fn read(text: &str) -> Result<String, ParseError> {
    let (local, domain) = split(text).ok_or_else(|| ParseError::invalid("An address looks like anna@example.com"))?;
    if !local.is_ascii() {
        let reason = "Before the @, only letters a to z, digits and marks work: many mail servers refuse others";
        return Err(ParseError { code: "not_ascii", message: reason.into() });
    }
    if local.starts_with('.') || local.ends_with('.') || local.contains("..") {
        let reason = "No mail reaches an address with two dots in a row, or with a dot beside the @ or at the start";
        return Err(ParseError { code: "misplaced_dot", message: reason.into() });
    }
    let is_atom = |character: char| character.is_ascii_alphanumeric() || ATOM_MARKS.contains(character);
    if local.is_empty() || local.len() > LOCAL_BYTES_MAX || !local.chars().all(is_atom) {
        return Err(ParseError::invalid("The part before the @ is no address"));
    }
    let ascii = ascii_domain(&domain).ok_or_else(|| ParseError::invalid("The part after the @ is no domain"))?;
    // Case is not significant, and is preserved.
    let domain = if domain.eq_ignore_ascii_case(&ascii) { domain } else { ascii };
    let address = format!("{local}@{domain}");
    if address.len() > EMAIL_BYTES_MAX {
        return Err(ParseError::invalid(format!("An address has at most {EMAIL_BYTES_MAX} characters")));
    }
    Ok(address)
}

/// Returns the forms in which the account of an address may be stored, the current one first. Older accounts keep their
/// address as it was typed, even one that [`read`] rejects.
pub fn stored(text: &str) -> Vec<String> {
    let Some((local, domain)) = split(text) else { return Vec::new() };
    let mut forms: Vec<String> = ascii_domain(&domain).map(|ascii| format!("{local}@{ascii}")).into_iter().collect();
    for older in [text.trim().to_string(), format!("{local}@{domain}"), format!("{local}@{}", shown_domain(&domain))] {
        if forms.iter().all(|form| form.to_lowercase() != older.to_lowercase()) {
            forms.push(older);
        }
    }
    forms
}

/// Formats an address for display: `anna@müller.example`.
pub fn shown(address: &str) -> String {
    match address.rsplit_once('@') {
        Some((local, domain)) if domain.contains("xn--") => format!("{local}@{}", shown_domain(domain)),
        _ => address.to_string(),
    }
}

/// Returns the local part and the domain, without surrounding whitespace and invisible characters.
fn split(text: &str) -> Option<(String, String)> {
    let is_around =
        |character: char| character.is_whitespace() || "\u{200b}\u{200e}\u{200f}\u{feff}".contains(character);
    let (local, domain) = text.trim_matches(is_around).rsplit_once(['@', '＠'])?;
    (!local.contains('@')).then(|| (digits::ascii(&nfc(local)), nfc(domain)))
}

fn ascii_domain(domain: &str) -> Option<String> {
    let ascii =
        Uts46::new().to_ascii(domain.as_bytes(), AsciiDenyList::STD3, Hyphens::CheckFirstLast, DnsLength::Verify);
    // A top-level domain is not numeric. `ann@192.0.2.1` names an IP address, and mail servers reject it.
    let is_domain =
        |domain: &str| domain.rsplit_once('.').is_some_and(|(_, last)| !last.bytes().all(|byte| byte.is_ascii_digit()));
    ascii.ok().filter(|domain| is_domain(domain)).map(|domain| domain.into_owned())
}

fn shown_domain(domain: &str) -> String {
    let (shown, valid) = Uts46::new().to_unicode(domain.as_bytes(), AsciiDenyList::STD3, Hyphens::CheckFirstLast);
    if valid.is_ok() { shown.into_owned() } else { domain.to_string() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_in_one_form() {
        for (typed, address) in [
            ("test@test.com", "test@test.com"),
            (" ann@example.com\u{a0}", "ann@example.com"),
            ("a.b+c@X-Y.co.uk", "a.b+c@X-Y.co.uk"),
            ("o'hara@example.org", "o'hara@example.org"),
            ("anna@müller.example", "anna@xn--mller-kva.example"),
            ("anna@MU\u{308}LLER.example", "anna@xn--mller-kva.example"),
            ("anna@xn--mller-kva.example", "anna@xn--mller-kva.example"),
            ("ａｎｎａ＠例え。テスト", "anna@xn--r8jz45g.xn--zckzah"),
        ] {
            assert_eq!(read(typed).as_deref(), Ok(address), "{typed}");
        }
        assert_eq!(shown("anna@xn--mller-kva.example"), "anna@müller.example");
    }

    #[test]
    fn rejected_addresses_say_why() {
        assert_eq!(read("taro..yamada@example.com").unwrap_err().code, "misplaced_dot");
        assert_eq!(read("taro.@example.com").unwrap_err().code, "misplaced_dot");
        assert_eq!(read("jörg@example.com").unwrap_err().code, "not_ascii");
        let long = format!("a@{}.com", "b.".repeat(130));
        for bad in [
            "",
            "test",
            "test@",
            "@test.com",
            "a@b",
            "a b@c.de",
            "a@b@c.de",
            "a@-b.de",
            "a@b..de",
            "a@b_c.de",
            "a@192.0.2.1",
            &long,
        ] {
            assert_eq!(read(bad).unwrap_err().code, "invalid", "{bad}");
        }
    }

    #[test]
    fn older_accounts_are_found() {
        assert_eq!(stored("Ann@Example.com").len(), 1);
        assert!(stored("anna@xn--mller-kva.example ").contains(&"anna@müller.example".to_string()));
        assert!(stored("jörg@müller.example").contains(&"jörg@müller.example".to_string()));
        assert!(stored("taro..y@example.com").contains(&"taro..y@example.com".to_string()));
        assert!(stored("nobody").is_empty());
    }
}
