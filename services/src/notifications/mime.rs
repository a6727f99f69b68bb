//! MIME encoding of an email: headers, a plain part, an HTML part with the images of its codes, and attachments.
//!
//! The `Message-ID`, the date and the boundary are derived from the email's name and its event. So the recipient's
//! server sees a resent email as a duplicate. The only remote content is the picture of a show, which the shop serves.

use std::fmt::Write as _;
use std::time::{Duration, UNIX_EPOCH};

use askama::Template as _;
use base64::Engine as _;
use bytes::Bytes;
use holdfast_language::t;
use holdfast_ledger::id::TicketId;
use holdfast_printing::pdf;
use lettre::address::Envelope;
use lettre::message::header::{ContentTransferEncoding, ContentType, HeaderName, HeaderValue};
use lettre::message::{Attachment, Body, Mailbox, Message, MultiPart, SinglePart};
use tokio::sync::Semaphore;
use xxhash_rust::xxh3::xxh3_128;

use super::attachments::Attachments;
use super::brand::Brand;
use super::content::{EmailContent, EmailLine, Unsubscribe};

/// The bytes of text in one encoded word, so that its line stays within 76 characters (RFC 2047, section 2).
const ENCODED_WORD_BYTES: usize = 39;
/// The length of a line of base64 (RFC 2045, section 6.8).
const BASE64_LINE_BYTES: usize = 76;
/// The lines that are encoded at once. lettre would encode each by itself, which is too short for vector instructions.
const BASE64_LINES_AT_ONCE: usize = 16;
/// The longest line of a text that is sent without an encoding. RFC 5322, section 2.1.1, allows 998 characters.
const PLAIN_LINE_BYTES_MAX: usize = 900;

/// The maximum number of emails whose attachments are rendered concurrently. Each occupies a core, and the service may
/// share a node's process.
static PRINTING: Semaphore = Semaphore::const_new(2);

/// The sender of all emails.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sender {
    mailbox: Mailbox,
}

/// An invalid sender address.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{text}: not an address such as tickets@example.org or Tickets <tickets@example.org>: {why}")]
pub struct SenderError {
    text: String,
    why: String,
}

impl Sender {
    pub(super) fn envelope_to_itself(&self) -> Envelope {
        let address = &self.mailbox.email;
        Envelope::new(Some(address.clone()), vec![address.clone()]).expect("it has a recipient")
    }
}

impl std::str::FromStr for Sender {
    type Err = SenderError;

    fn from_str(text: &str) -> Result<Sender, SenderError> {
        let error = |why: lettre::address::AddressError| SenderError { text: text.into(), why: why.to_string() };
        Ok(Sender { mailbox: text.parse().map_err(error)? })
    }
}

/// An encoded email, ready to be sent. Clones share its bytes.
#[derive(Clone, PartialEq, Eq)]
pub struct Email {
    name: String,
    envelope: Envelope,
    bytes: Bytes,
    /// Other emails go first, because nobody waits for this one.
    pub(super) can_wait: bool,
}

/// The recipient's address is not valid.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the reader's address is not valid")]
pub(super) struct NoAddress;

/// What both parts of an email are rendered from.
struct Rendering<'a> {
    content: &'a EmailContent,
    brand: &'a Brand,
    files: &'a Attachments,
    domain: &'a str,
}

#[derive(askama::Template)]
#[template(path = "mail.txt", escape = "none")]
struct Plain<'a> {
    view: &'a Rendering<'a>,
}

#[derive(askama::Template)]
#[template(path = "mail.html")]
struct Html<'a> {
    view: &'a Rendering<'a>,
}

impl Rendering<'_> {
    /// Returns the `Content-ID` of the picture of a ticket's code, which is globally unique (RFC 2392).
    fn picture_id(&self, ticket: TicketId) -> String {
        format!("{ticket}.{:08x}@{}", xxh3_128(self.content.name.as_bytes()) as u32, self.domain)
    }

    /// Returns the `Content-ID` of a line's code, if the email has it.
    fn picture(&self, line: &EmailLine) -> Option<String> {
        let ticket = line.code_of.filter(|ticket| self.files.pictures.iter().any(|(id, _)| id == ticket))?;
        Some(self.picture_id(ticket))
    }

    /// Returns whether the email carries codes, and the recipient has none for this line.
    fn is_void(&self, line: &EmailLine) -> bool {
        let passes = self.content.passes.as_ref().filter(|_| line.code_of.is_some());
        passes.is_some_and(|passes| passes.iter().all(|pass| Some(pass.ticket_id) != line.code_of))
    }

    /// Returns the URL that unsubscribes the recipient without a sign-in.
    fn one_click(&self) -> Option<&str> {
        if let Some(Unsubscribe::OneClick(url)) = &self.content.unsubscribe { Some(url) } else { None }
    }

    /// Returns the note about the codes of loose tickets, if the email has one.
    fn sellers_code(&self) -> Option<&'static str> {
        let mut passes = self.content.passes.iter().flatten();
        passes.any(|pass| pass.seat.delivery.is_some()).then_some(holdfast_model::display::sellers_code())
    }

    /// Returns how often a code admits.
    fn admissions(&self) -> &'static str {
        if self.content.groups.iter().any(|group| group.notes.is_daily) {
            t!("pdf-admits-once-day-do")
        } else {
            t!("pdf-admits-once-do-not")
        }
    }

    /// Returns the sentence about the attachments.
    fn attached(&self) -> Option<&'static str> {
        self.files.pdf.as_ref().map(|_| match self.files.calendars.first() {
            Some(_) => t!("email-pdf-print-calendar-file"),
            None => t!("email-pdf-print-attached"),
        })
    }

    fn body(&self) -> MultiPart {
        let multipart = |kind: &str, level: &str| {
            let boundary = xxh3_128(self.content.name.as_bytes());
            let kind = ContentType::parse(&format!("multipart/{kind}; boundary=\"{level}-{boundary:032x}\""));
            MultiPart::builder().header(kind.expect("our own content type is valid"))
        };
        let plain = Plain { view: self }.render().expect("an email has a plain form");
        let html = with_references(Html { view: self }.render().expect("an email has an HTML form"));
        let (plain, html) = (text_part(plain, ContentType::TEXT_PLAIN), text_part(html, ContentType::TEXT_HTML));
        let text = multipart("alternative", "text").singlepart(plain);
        let Attachments { pictures, pdf, calendars, receipts } = self.files;
        let text = if pictures.is_empty() {
            text.singlepart(html)
        } else {
            // RFC 2387, section 3.1, requires the type of the root part.
            let related = multipart("related; type=\"text/html\"", "html").singlepart(html);
            text.multipart(pictures.iter().zip(1..).fold(related, |related, ((ticket, png), number)| {
                let picture = Attachment::new_inline_with_name(self.picture_id(*ticket), format!("code-{number}.png"));
                related.singlepart(file(picture, png, "image/png"))
            }))
        };
        let named = |name: &str| Attachment::new(name.into());
        let pdf = pdf.as_ref().map(|bytes| file(named("tickets.pdf"), bytes, pdf::CONTENT_TYPE));
        let calendar = calendars.iter().enumerate().map(|(index, it)| {
            let name = if index == 0 { "event.ics".into() } else { format!("cancelled-{index}.ics") };
            file(named(&name), it.text.as_bytes(), &it.content_type)
        });
        let receipts = receipts.as_ref().map(|(name, bytes)| file(named(name), bytes, pdf::CONTENT_TYPE));
        if pdf.is_none() && calendars.is_empty() && receipts.is_none() {
            return text;
        }
        let mixed = multipart("mixed", "all").multipart(text);
        pdf.into_iter().chain(calendar).chain(receipts).fold(mixed, MultiPart::singlepart)
    }
}

/// Returns HTML in ASCII, with a numeric reference for each other character.
fn with_references(html: String) -> String {
    if html.is_ascii() {
        return html;
    }
    let (mut ascii, mut rest) = (String::with_capacity(2 * html.len()), html.as_str());
    while !rest.is_empty() {
        // Most blocks are ASCII, which is checked for many bytes at once.
        let (block, later) = rest.split_at(rest.floor_char_boundary(64));
        rest = later;
        if block.is_ascii() {
            ascii.push_str(block);
            continue;
        }
        for character in block.chars() {
            match character.is_ascii() {
                true => ascii.push(character),
                false => write!(ascii, "&#{};", u32::from(character)).expect("a string takes all text"),
            }
        }
    }
    ascii
}

/// Returns a part with text, which is encoded only if it has to be. lettre would choose quoted-printable for any line of
/// more than 76 characters, and that costs several times as much as rendering the text.
fn text_part(text: String, content_type: ContentType) -> SinglePart {
    let lines: Vec<&str> = text.split('\n').collect();
    // Without an early exit, the compiler checks many bytes at once.
    let is_plain = |line: &&str| {
        line.len() <= PLAIN_LINE_BYTES_MAX && line.bytes().fold(true, |all, byte| all & matches!(byte, b' '..=b'~'))
    };
    let body = match lines.iter().all(is_plain) {
        true => Body::dangerous_pre_encoded(lines.join("\r\n").into(), ContentTransferEncoding::SevenBit),
        false => Body::new(text),
    };
    SinglePart::builder().header(content_type).body(body)
}

fn file(attachment: Attachment, bytes: &[u8], content_type: &str) -> SinglePart {
    #[cfg(any(target_arch = "x86_64", target_arch = "aarch64"))]
    let engine = base64::engine::Simd::standard(base64::engine::general_purpose::PAD);
    #[cfg(not(any(target_arch = "x86_64", target_arch = "aarch64")))]
    let engine = base64::engine::general_purpose::STANDARD;
    let mut encoded = [0; BASE64_LINES_AT_ONCE * BASE64_LINE_BYTES];
    let mut lines = Vec::with_capacity(bytes.len() * 3 / 2 + BASE64_LINE_BYTES);
    for block in bytes.chunks(encoded.len() / 4 * 3) {
        let length = engine.encode_slice(block, &mut encoded).expect("a block fits");
        for line in encoded[..length].chunks(BASE64_LINE_BYTES) {
            lines.extend_from_slice(line);
            lines.extend_from_slice(b"\r\n");
        }
    }
    lines.truncate(lines.len().saturating_sub(2));
    let body = Body::dangerous_pre_encoded(lines, ContentTransferEncoding::Base64);
    attachment.body(body, ContentType::parse(content_type).expect("our own content type is valid"))
}

impl Email {
    /// Encodes `content` for the recipient at `address`. Attachments are rendered on a blocking thread.
    pub(super) async fn write(
        content: &EmailContent,
        brand: Brand,
        sender: &Sender,
        address: &str,
    ) -> Result<Email, NoAddress> {
        let to = Mailbox::new(None, in_ascii(address).parse().map_err(|_| NoAddress)?);
        let mut files = Attachments::default();
        let has_passes = content.passes.as_ref().is_some_and(|passes| !passes.is_empty());
        let has_documents = !content.receipts.is_empty() || content.payment_request.is_some();
        if !content.cancelled_entries.is_empty() || has_passes || has_documents {
            let _permit = PRINTING.acquire().await.expect("the semaphore is never closed");
            let (own_content, own_brand, from) = (content.clone(), brand.clone(), sender.mailbox.email.to_string());
            // After a panic of the PDF library, which is logged, the email still links to the tickets.
            let made = tokio::task::spawn_blocking(
                content.locale.bind(move || Attachments::of(&own_content, &own_brand, &from)),
            )
            .await;
            files = made.unwrap_or_default();
        }
        let domain = sender.mailbox.email.domain();
        let body = Rendering { content, brand: &brand, files: &files, domain }.body();
        // RFC 3834: suppresses automatic replies.
        let automatic = HeaderName::new_from_ascii_str("Auto-Submitted");
        let envelope = Envelope::new(Some(sender.mailbox.email.clone()), vec![to.email.clone()]);
        // Without an envelope, lettre would parse the headers for one.
        let mut builder = Message::builder().envelope(envelope.expect("it has a recipient"));
        if let Some(contact) = content.reply_to.as_ref().and_then(|contact| in_ascii(contact).parse().ok()) {
            builder = builder.reply_to(Mailbox::new(None, contact));
        }
        if let Some(Unsubscribe::Page(url) | Unsubscribe::OneClick(url)) = &content.unsubscribe {
            // RFC 2369: email clients show an unsubscribe button for it.
            let unsubscribe = HeaderName::new_from_ascii_str("List-Unsubscribe");
            builder = builder.raw_header(HeaderValue::new(unsubscribe, format!("<{url}>")));
        }
        if let Some(Unsubscribe::OneClick(_)) = content.unsubscribe {
            // RFC 8058: the recipient's provider posts this to the URL.
            let post = HeaderName::new_from_ascii_str("List-Unsubscribe-Post");
            builder = builder.raw_header(HeaderValue::new(post, "List-Unsubscribe=One-Click".into()));
        }
        let message = builder
            .message_id(Some(format!("<{}@{domain}>", content.name)))
            .date(UNIX_EPOCH + Duration::from_millis(content.time_ms))
            .from(sender.mailbox.clone())
            .to(to)
            .raw_header(subject(&content.subject))
            .raw_header(HeaderValue::new(automatic, "auto-generated".into()))
            .multipart(body)
            .map_err(|_| NoAddress)?;
        Ok(Email {
            name: content.name.clone(),
            envelope: message.envelope().clone(),
            bytes: message.formatted().into(),
            can_wait: content.is_in_summary,
        })
    }

    /// Returns the email's name, which consists of letters, digits, `.` and `-`.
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

/// Returns the address with its domain in Punycode (`xn--mller-kva.de`), which every server accepts.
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
        let end = rest.floor_char_boundary(ENCODED_WORD_BYTES);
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
    fn html_is_written_in_ascii() {
        assert_eq!(
            with_references("<p>Dvořák, 東京 🎵</p>€".into()),
            "<p>Dvo&#345;&#225;k, &#26481;&#20140; &#127925;</p>&#8364;"
        );
    }

    #[test]
    fn only_text_that_a_server_could_change_is_encoded() {
        let is_encoded = |text: &str| {
            let part = text_part(text.into(), ContentType::TEXT_PLAIN);
            part.headers().get::<ContentTransferEncoding>() != Some(ContentTransferEncoding::SevenBit)
        };
        let longest = "a=".repeat(PLAIN_LINE_BYTES_MAX / 2);
        assert!(!is_encoded(&longest) && is_encoded(&format!("{longest}a")));
        assert!(is_encoded("5 €") && is_encoded(&format!("{longest}\n\r")));
        let part = text_part(format!("{longest}\n\nb"), ContentType::TEXT_PLAIN);
        assert_eq!(part.raw_body(), format!("{longest}\r\n\r\nb").as_bytes());
    }

    #[test]
    fn domains_are_written_in_ascii() {
        assert_eq!(in_ascii("info@müller.de"), "info@xn--mller-kva.de");
        assert_eq!(in_ascii("büro@example.org"), "büro@example.org");
        assert_eq!(in_ascii("Info@Example.org"), "Info@Example.org");
    }
}
