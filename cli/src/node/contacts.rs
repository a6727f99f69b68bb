//! Parses a site's contact settings: where buyers get help, and the terms of sale.

use holdfast_intake::email;

/// The maximum length of a URL, in bytes. All browsers accept this much.
const URL_BYTES_MAX: usize = 2_000;

/// Reads an email address, also one with `mailto:` before it, or the address of a page.
pub fn help_address(text: &str) -> Result<String, String> {
    let text = text.trim();
    if text.contains("://") || !text.contains('@') {
        return page(text).map_err(|_| "neither an e-mail address nor an https:// page".to_string());
    }
    let address = after(text, "mailto:").unwrap_or(text);
    email::read(address).map_err(|unread| unread.to_string())
}

/// Parses the URL of a page. It must use HTTPS, so that the page cannot be altered in transit.
pub fn page(text: &str) -> Result<String, String> {
    let text = text.trim();
    let rest = after(text, "https://").unwrap_or_default();
    let host = rest.split(['/', '?', '#']).next().unwrap_or_default();
    let is_of_host = |character: char| character.is_alphanumeric() || ".-:[]".contains(character);
    let is_of_none =
        |character: char| character.is_whitespace() || character.is_control() || "\"<>\\".contains(character);
    if host.is_empty() || !host.chars().all(is_of_host) || rest.contains(is_of_none) || text.len() > URL_BYTES_MAX {
        return Err("not the address of an https:// page".into());
    }
    Ok(format!("https://{rest}"))
}

/// Returns the rest of `text` after `start`, which may be written in any case.
fn after<'a>(text: &'a str, start: &str) -> Option<&'a str> {
    let (head, rest) = text.split_at_checked(start.len())?;
    head.eq_ignore_ascii_case(start).then_some(rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_read_as_people_type_them() {
        for (typed, read) in [
            (" help@tickets.example ", "help@tickets.example"),
            ("mailto:help@tickets.example", "help@tickets.example"),
            ("HTTPS://tickets.example/help?in=en", "https://tickets.example/help?in=en"),
            ("https://tickets.example/@help", "https://tickets.example/@help"),
        ] {
            assert_eq!(help_address(typed).as_deref(), Ok(read), "{typed}");
        }
        let no_addresses =
            ["", "help", "help@", "tickets.example/help", "http://tickets.example", "https://", "https:///help"];
        for typed in no_addresses.into_iter().chain(["https://a b/", "https://a/\"onclick=", "javascript://a@b"]) {
            assert!(help_address(typed).is_err(), "{typed}");
        }
        assert!(page("help@tickets.example").is_err());
    }
}
