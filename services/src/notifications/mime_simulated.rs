//! An email in the simulator: the email's name, its recipient and its text, without MIME encoding.

use super::brand::Brand;
use super::content::EmailContent;

/// The sender of all emails.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sender(String);

/// An invalid sender address.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}: not an address")]
pub struct SenderError(String);

impl std::str::FromStr for Sender {
    type Err = SenderError;

    fn from_str(text: &str) -> Result<Sender, SenderError> {
        if text.contains('@') { Ok(Sender(text.into())) } else { Err(SenderError(text.into())) }
    }
}

/// An email, ready to be sent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Email {
    name: String,
    reader: String,
    text: String,
}

/// The recipient's address is not valid.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the reader's address is not valid")]
pub(super) struct NoAddress;

impl Email {
    /// Writes `content` to the recipient at `address`. The brand, the notes and the codes are left out: they may change
    /// between two attempts, and the simulator compares those.
    pub(super) async fn write(
        content: &EmailContent,
        _: Brand,
        sender: &Sender,
        address: &str,
    ) -> Result<Email, NoAddress> {
        if !address.contains('@') {
            return Err(NoAddress);
        }
        let shows = content.groups.iter().map(|group| format!("{}, {}, {}", group.name, group.starts, group.venue));
        let lines = content.groups.iter().flat_map(|group| &group.lines).chain(&content.lines);
        let lines = shows.chain(lines.map(|line| format!("{}: {}", line.title, line.price)));
        let paragraphs = content.paragraphs.iter().map(|paragraph| paragraph.text.clone());
        let link = content.link.iter().map(|link| format!("{}: {}", link.label, link.url));
        let head = [format!("from {} at {}", sender.0, content.time_ms), content.subject.clone()];
        let parts = head.into_iter().chain(paragraphs).chain(lines).chain(link);
        let text = parts.chain([content.reason.to_string()]).collect::<Vec<_>>().join("\n");
        Ok(Email { name: content.name.clone(), reader: address.into(), text })
    }

    /// Returns the name of the email.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the recipient's address.
    pub fn reader(&self) -> &str {
        &self.reader
    }

    /// Returns the whole text.
    pub fn text(&self) -> &str {
        &self.text
    }
}
