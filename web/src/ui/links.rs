//! Finds the web addresses in a text that a user wrote, so that pages can link them. Everything stays text.

/// A part of a text.
#[derive(Debug, PartialEq, Eq)]
pub struct Piece<'a> {
    pub text: &'a str,
    /// The `http` or `https` URL that the text names.
    pub url: Option<String>,
}

/// Splits a text into web addresses and the words between them.
pub fn pieces(text: &str) -> Vec<Piece<'_>> {
    let (mut pieces, mut done, mut at) = (Vec::new(), 0, 0);
    for word in text.split_inclusive(char::is_whitespace) {
        let bare = word.trim_start_matches(['(', '[', '<', '"', '\'', '“', '‘']);
        let (start, address) = (at + word.len() - bare.len(), without_punctuation(bare.trim_end()));
        if let Some(url) = url_of(address) {
            pieces.extend([Piece { text: &text[done..start], url: None }, Piece { text: address, url: Some(url) }]);
            done = start + address.len();
        }
        at += word.len();
    }
    pieces.push(Piece { text: &text[done..], url: None });
    pieces
}

/// Removes the marks of the sentence from the end of an address. A bracket that it opens itself stays closed.
fn without_punctuation(word: &str) -> &str {
    let closes_itself = word.contains('(');
    word.trim_end_matches(|mark: char| ".,;:!?]>\"'”’".contains(mark) || (mark == ')' && !closes_itself))
}

/// Returns the URL of an address whose host is plain to see: without a user name, and with a dot.
pub(super) fn url_of(address: &str) -> Option<String> {
    let url = if address.starts_with("www.") { format!("https://{address}") } else { address.to_string() };
    let (scheme, rest) = url.split_once("://")?;
    let host = rest.split(['/', '?', '#']).next()?;
    let is_host =
        host.trim_matches('.').contains('.') && host.chars().all(|it| it.is_alphanumeric() || ".-:".contains(it));
    (is_host && ["http", "https"].contains(&scheme.to_ascii_lowercase().as_str())).then_some(url)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_web_addresses_become_links_and_no_text_is_lost() {
        for (text, wanted) in [
            (
                "See https://a.example/x?y=1.\nOr (www.b.example).",
                &["https://a.example/x?y=1", "https://www.b.example"][..],
            ),
            ("“https://a.example/Köln_(Stadt)”, then", &["https://a.example/Köln_(Stadt)"][..]),
            ("javascript://a.example/%0aalert(1) https://bank.example@evil.example https:// www. 1.5", &[][..]),
        ] {
            let pieces = pieces(text);
            assert_eq!(pieces.iter().filter_map(|piece| piece.url.as_deref()).collect::<Vec<_>>(), wanted);
            assert_eq!(pieces.iter().map(|piece| piece.text).collect::<String>(), text);
        }
    }
}
