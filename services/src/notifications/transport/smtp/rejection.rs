//! Classifies SMTP failures.
//!
//! Only a rejection of `RCPT TO` is final, and only if it is about the recipient. Servers report a wrong sender,
//! account or relay there too. Every other permanent failure waits for an operator.

use std::error::Error as _;

use lettre::transport::smtp::Error;

use crate::notifications::transport::DeliveryError;

/// Reply codes that concern the recipient's mailbox, if the server sends no enhanced code. 554 is excluded: Amazon SES
/// returns it for an unverified sender.
const ABOUT_THE_READER: [u16; 4] = [550, 551, 552, 553];
/// Enhanced address and mailbox codes (RFC 3463) that concern the sender; all others concern the recipient. The last
/// three are Microsoft 365's, for an account that has exceeded its quota or may not use its sender address.
const ABOUT_THE_SENDER: [&str; 5] = ["5.1.7", "5.1.8", "5.1.90", "5.2.0", "5.2.252"];
/// Phrases that attribute a rejection without an enhanced code to the sender, such as Exim's "relay not permitted" and
/// "Sender verify failed".
const WORDS_ABOUT_THE_SENDER: [&str; 3] = ["relay", "sender", "authenticat"];

/// Classifies a failure at any step but `RCPT TO`. The server's text is omitted, because it often repeats the
/// recipient's address.
pub(super) fn of_server(error: &Error) -> DeliveryError {
    let said = match (error.status(), enhanced_code(&reply_text(error))) {
        (Some(code), Some(enhanced)) => format!("the SMTP server replied {code} {enhanced}"),
        (Some(code), None) => format!("the SMTP server replied {code}"),
        (None, _) if is_timeout(error) => "the SMTP server did not respond in time".into(),
        (None, _) if error.is_client() => {
            format!("the SMTP server: {}; check `tls=` and the login in --smtp", crate::client::innermost(error))
        }
        (None, _) => format!("the SMTP server: {}", crate::client::innermost(error)),
    };
    match error.is_permanent() || error.is_client() || error.is_tls() {
        true => DeliveryError::Refused(said),
        false => DeliveryError::Later(said),
    }
}

/// Classifies a failure of `RCPT TO`.
pub(super) fn of_recipient(error: &Error) -> DeliveryError {
    match (of_server(error), error.status()) {
        (DeliveryError::Refused(said), Some(code)) if is_about_the_reader(code.into(), &reply_text(error)) => {
            DeliveryError::Never(said)
        }
        (meaning, _) => meaning,
    }
}

fn reply_text(error: &Error) -> String {
    error.source().map(ToString::to_string).unwrap_or_default()
}

/// Returns whether a reply concerns this recipient alone. Enhanced codes 5.1 and 5.2 are about addresses and mailboxes,
/// and 5.6 is about characters in them.
fn is_about_the_reader(code: u16, reply: &str) -> bool {
    // The address itself may contain any word.
    let mut words = reply.split_whitespace().filter(|word| !word.contains('@')).map(str::to_lowercase);
    match enhanced_code(reply) {
        Some(enhanced) if ABOUT_THE_SENDER.contains(&enhanced.as_str()) => false,
        Some(enhanced) => ["5.1.", "5.2.", "5.6."].iter().any(|subject| enhanced.starts_with(subject)),
        None if words.any(|word| WORDS_ABOUT_THE_SENDER.iter().any(|ours| word.contains(ours))) => false,
        None => ABOUT_THE_READER.contains(&code),
    }
}

/// Returns the enhanced code (`5.7.1`) at the beginning of a reply.
fn enhanced_code(response: &str) -> Option<String> {
    let is_code = |word: &&str| {
        let parts: Vec<&str> = word.split('.').collect();
        parts.len() == 3 && parts.iter().all(|part| part.len() <= 3 && part.parse::<u16>().is_ok())
    };
    response.split_whitespace().find(is_code).map(str::to_string)
}

/// Returns whether an error is a timeout. A socket read timeout surfaces as `WouldBlock`.
fn is_timeout(error: &Error) -> bool {
    let mut cause = error.source();
    while let Some(below) = cause {
        if below.downcast_ref::<std::io::Error>().is_some_and(|error| error.kind() == std::io::ErrorKind::WouldBlock) {
            return true;
        }
        cause = below.source();
    }
    error.is_timeout()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refusals_are_distinguished_by_their_codes() {
        for (code, response, expected) in [
            (550, "5.1.1 no such mailbox", true),
            (553, "5.6.7 non-ASCII addresses are not permitted", true),
            (550, "no such mailbox", true),
            (553, "5.7.1 not owned by this account", false),
            (550, "5.1.8 sender's domain not found", false),
            (504, "5.5.2 a fully qualified domain is needed", false),
            (535, "authentication failed", false),
            (554, "Message rejected: Email address is not verified.", false),
            (554, "5.2.252 SendAsDenied; a@example.org not allowed to send as tickets@example.org", false),
            (550, "5.1.90 the daily limit for message recipients is reached", false),
            (550, "relay not permitted", false),
            (550, "Sender verify failed", false),
            (550, "<relay@example.org> is unknown", true),
            (552, "5.2.2 mailbox full", true),
        ] {
            assert_eq!(is_about_the_reader(code, response), expected, "{code} {response}");
        }
        assert_eq!(enhanced_code("at 127.0.0.1 or 1.2"), None);
    }
}
