//! The bytes of a mail: headers, a plain part and an HTML part.
//!
//! The `Message-ID`, the date and the boundary follow from the letter's name and its event. So a mail that is sent
//! again is the same mail for its reader's server. A mail loads nothing from elsewhere when it is read.

use std::time::{Duration, UNIX_EPOCH};

use askama::Template as _;
use base64::Engine as _;
use lettre::address::Envelope;
use lettre::message::header::{HeaderName, HeaderValue};
use lettre::message::{Mailbox, Message, MultiPart, SinglePart};
use xxhash_rust::xxh3::xxh3_128;

use super::content::Letter;

/// The bytes of text in one encoded word, so that its line stays within 76 characters (RFC 2047, section 2).
const ENCODED_WORD_BYTES: usize = 39;

/// The sender of all mails.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sender {
    mailbox: Mailbox,
}

/// The text is no address of a sender.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{text}: not an address such as tickets@example.org or Tickets <tickets@example.org>: {why}")]
pub struct SenderError {
    text: String,
    why: String,
}

impl std::str::FromStr for Sender {
    type Err = SenderError;

    fn from_str(text: &str) -> Result<Sender, SenderError> {
        let error = |why: lettre::address::AddressError| SenderError { text: text.into(), why: why.to_string() };
        Ok(Sender { mailbox: text.parse().map_err(error)? })
    }
}

/// One mail, ready to be posted.
#[derive(Clone, PartialEq, Eq)]
pub struct Mail {
    name: String,
    envelope: Envelope,
    bytes: Vec<u8>,
}

/// The reader's address is not valid.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the reader's address is not valid")]
pub(super) struct NoAddress;

#[derive(askama::Template)]
#[template(path = "mail.txt", escape = "none")]
struct Plain<'a> {
    letter: &'a Letter,
}

#[derive(askama::Template)]
#[template(path = "mail.html")]
struct Html<'a> {
    letter: &'a Letter,
}

impl Mail {
    /// Writes `letter` to the reader at `address`.
    pub(super) fn write(letter: &Letter, sender: &Sender, address: &str) -> Result<Mail, NoAddress> {
        let to = Mailbox::new(None, in_ascii(address).parse().map_err(|_| NoAddress)?);
        let domain = sender.mailbox.email.domain();
        let plain = Plain { letter }.render().expect("a letter has a plain form");
        let html = Html { letter }.render().expect("a letter has an HTML form");
        let body = MultiPart::alternative()
            .boundary(format!("{:032x}", xxh3_128(letter.name.as_bytes())))
            .singlepart(SinglePart::plain(plain))
            .singlepart(SinglePart::html(html));
        // RFC 3834: automatic repliers do not answer this.
        let automatic = HeaderName::new_from_ascii_str("Auto-Submitted");
        let mut builder = Message::builder();
        if let Some(url) = &letter.unsubscribe {
            // RFC 2369: mail programs show a button that leads there.
            let unsubscribe = HeaderName::new_from_ascii_str("List-Unsubscribe");
            builder = builder.raw_header(HeaderValue::new(unsubscribe, format!("<{url}>")));
        }
        let message = builder
            .message_id(Some(format!("<{}@{domain}>", letter.name)))
            .date(UNIX_EPOCH + Duration::from_millis(letter.time_ms))
            .from(sender.mailbox.clone())
            .to(to)
            .raw_header(subject(&letter.subject))
            .raw_header(HeaderValue::new(automatic, "auto-generated".into()))
            .multipart(body)
            .map_err(|_| NoAddress)?;
        Ok(Mail { name: letter.name.clone(), envelope: message.envelope().clone(), bytes: message.formatted() })
    }

    /// Returns the name of the mail, of letters, digits, `.` and `-`.
    pub fn name(&self) -> &str {
        &self.name
    }

    pub fn envelope(&self) -> &Envelope {
        &self.envelope
    }

    pub fn bytes(&self) -> &[u8] {
        &self.bytes
    }
}

/// Returns an address whose domain every server takes: letters beyond ASCII are written as Punycode
/// (`xn--mller-kva.de`).
fn in_ascii(address: &str) -> String {
    let Some((reader, domain)) = address.rsplit_once('@').filter(|(_, domain)| !domain.is_ascii()) else {
        return address.to_string();
    };
    let url = reqwest::Url::parse(&format!("http://{domain}")).ok();
    let domain = url.as_ref().and_then(|url| url.host_str()).unwrap_or(domain);
    format!("{reader}@{domain}")
}

/// Returns the subject header, in one line of text. Email clients decode whatever looks like an encoded word, so such a
/// subject is encoded as a whole.
fn subject(text: &str) -> HeaderValue {
    let name = HeaderName::new_from_ascii_str("Subject");
    let text: String = text.chars().map(|c| if c.is_control() { ' ' } else { c }).collect();
    if !text.contains("=?") {
        return HeaderValue::new(name, text);
    }
    let (mut words, mut rest) = (Vec::new(), text.as_str());
    while !rest.is_empty() {
        let end = (1..=ENCODED_WORD_BYTES).rfind(|end| rest.is_char_boundary(*end)).expect("a character fits");
        words.push(format!("=?utf-8?b?{}?=", base64::engine::general_purpose::STANDARD.encode(&rest[..end])));
        rest = &rest[end..];
    }
    let encoded = words.join("\r\n ");
    HeaderValue::dangerous_new_pre_encoded(name, text, encoded)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn domains_are_written_in_ascii() {
        assert_eq!(in_ascii("info@müller.de"), "info@xn--mller-kva.de");
        assert_eq!(in_ascii("büro@example.org"), "büro@example.org");
        assert_eq!(in_ascii("Info@Example.org"), "Info@Example.org");
    }
}
