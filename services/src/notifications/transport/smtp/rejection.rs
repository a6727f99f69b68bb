//! Classifies SMTP failures.
//!
//! Only a rejection of `RCPT TO` is final, and only if it is about the recipient. Servers report a wrong sender,
//! account or relay there too. A failure of TLS, a permanent failure before the recipient is named, and a reply that
//! names such a cause wait for an operator. Any other permanent failure may concern one email alone, and is retried.
//! The codes of a provider's limits count before the words, which may be the same.

use mail_send::Error;

use crate::notifications::transport::DeliveryError;

/// Reply codes that concern the recipient's mailbox, if the server sends no enhanced code. 554 is excluded: Amazon SES
/// returns it for an unverified sender.
const ABOUT_THE_READER: [u16; 4] = [550, 551, 552, 553];
/// Enhanced address and mailbox codes (RFC 3463) that concern the sender. 5.1.0 does not say whose address it concerns,
/// and Postfix sends it for a sender without a mailbox. The last three are Microsoft 365's, for an account that has
/// exceeded its quota or may not use its sender address.
const ABOUT_THE_SENDER: [&str; 6] = ["5.1.0", "5.1.7", "5.1.8", "5.1.90", "5.2.0", "5.2.252"];
/// Words that attribute a rejection to the sender, as in Exim's "relay not permitted" and "Sender verify failed".
const WORDS_ABOUT_THE_SENDER: [&str; 5] = ["relay", "sender", "authenticat", "from address", "helo command"];
/// Postfix names this table when it rejects an unknown recipient of a domain for which it relays.
const TABLE_OF_RECIPIENTS: &str = "relay recipient table";
/// The enhanced code of a server whose own configuration is wrong (RFC 3463).
const MISCONFIGURED: &str = "4.3.5";
/// The replies to too many connections: the usual one, and that of Exchange Online.
const BUSY: [u16; 2] = [421, 432];
/// After the login, the reply of Amazon SES beyond an account's rate or quota.
const THROTTLED: u16 = 454;
/// With this enhanced code, it is Postfix's reply to a client for which it does not relay.
const NOT_AUTHORISED: &str = "4.7.1";
/// The length limit of a reply in the log.
const REPLY_CHARACTERS_MAX: usize = 200;

/// The steps of a conversation, in their order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Step {
    /// The greeting, encryption and the login.
    Login,
    Sender,
    Recipient,
    Content,
}

/// Classifies a failure.
pub(super) fn of(error: &Error, step: Step) -> DeliveryError {
    let of_setup =
        |cause| DeliveryError::Refused(format!("the SMTP server: {cause}; check `tls=` and the login in --smtp"));
    match error {
        Error::UnexpectedReply(reply) | Error::AuthenticationFailed(reply) => {
            let text = match reply.esc {
                [0, ..] => reply.message.clone(),
                [class, subject, detail] => format!("{class}.{subject}.{detail} {}", reply.message),
            };
            of_reply(reply.code, &text, step)
        }
        Error::Tls(cause) => of_tls(cause),
        Error::Io(cause) => match cause.get_ref().and_then(|inner| inner.downcast_ref()) {
            Some(cause) => of_tls(cause),
            None => DeliveryError::Later(format!("the SMTP server: {cause}")),
        },
        Error::Timeout => DeliveryError::Later("the SMTP server did not respond in time".into()),
        Error::UnparseableReply => DeliveryError::Later("the SMTP server: its reply is missing or malformed".into()),
        Error::MissingStartTls => of_setup("it does not offer STARTTLS".to_string()),
        Error::UnsupportedAuthMechanism => of_setup("it offers no login by PLAIN or LOGIN".to_string()),
        _ => of_setup(error.to_string()),
    }
}

fn of_tls(cause: &rustls::Error) -> DeliveryError {
    DeliveryError::Refused(match cause {
        rustls::Error::InvalidCertificate(_) => format!(
            "the SMTP server: {cause}; it must be valid for the host in --smtp, and SSL_CERT_FILE names a CA of your own"
        ),
        _ => format!("the SMTP server: TLS has failed: {cause}; a port with STARTTLS needs smtp:// and ?tls=required"),
    })
}

fn of_reply(code: u16, reply: &str, step: Step) -> DeliveryError {
    let enhanced = enhanced_code(reply).unwrap_or_default();
    let is_permanent = code >= 500;
    let is_limit = BUSY.contains(&code) || code == THROTTLED && step > Step::Login && enhanced != NOT_AUTHORISED;
    let is_about_the_shop =
        enhanced == MISCONFIGURED || ABOUT_THE_SENDER.contains(&enhanced.as_str()) || names_the_sender(reply);
    let in_words = || {
        let words: String = without_addresses(reply).chars().take(REPLY_CHARACTERS_MAX).collect();
        format!("the SMTP server replied {code} {words}")
    };
    if is_limit && enhanced != MISCONFIGURED {
        DeliveryError::Busy(if code == THROTTLED { in_words() } else { codes(code, reply) })
    } else if is_about_the_shop || is_permanent && step < Step::Recipient {
        DeliveryError::Refused(in_words())
    } else if !is_permanent {
        DeliveryError::Later(codes(code, reply))
    } else if step == Step::Recipient && is_about_the_reader(code, reply) {
        DeliveryError::Never(codes(code, reply))
    } else {
        DeliveryError::Rejected(in_words())
    }
}

/// Describes a reply without its text, which may be about the recipient.
fn codes(code: u16, reply: &str) -> String {
    format!("the SMTP server replied {code} {}", enhanced_code(reply).unwrap_or_default()).trim_end().into()
}

/// Removes the addresses from a reply. They are personal data, and may contain any word.
fn without_addresses(reply: &str) -> String {
    reply.split_whitespace().filter(|word| !word.contains('@')).collect::<Vec<_>>().join(" ")
}

fn names_the_sender(reply: &str) -> bool {
    let words = without_addresses(reply).to_lowercase().replace(TABLE_OF_RECIPIENTS, "");
    WORDS_ABOUT_THE_SENDER.iter().any(|ours| words.contains(ours))
}

/// Returns whether a reply concerns this recipient alone. Enhanced codes 5.1 and 5.2 are about addresses and mailboxes,
/// and 5.6 is about characters in them.
fn is_about_the_reader(code: u16, reply: &str) -> bool {
    match enhanced_code(reply) {
        _ if names_the_sender(reply) => false,
        Some(enhanced) if ABOUT_THE_SENDER.contains(&enhanced.as_str()) => false,
        Some(enhanced) => ["5.1.", "5.2.", "5.6."].iter().any(|subject| enhanced.starts_with(subject)),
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reply_is_classified_by_its_code_before_its_words() {
        use DeliveryError::{Busy, Later, Never, Refused, Rejected};
        type Class = fn(String) -> DeliveryError;
        let replies: [(Step, u16, &str, Class); 11] = [
            (Step::Login, 432, "4.3.2 sender thread limit exceeded", Busy),
            (Step::Login, 421, "4.7.0 relay.example Error: too many connections", Busy),
            (Step::Content, 454, "Throttling failure: Maximum sending rate exceeded", Busy),
            (Step::Sender, 454, "Throttling failure: too many emails from this sender", Busy),
            (Step::Login, 454, "4.7.0 Temporary authentication failure", Refused),
            (Step::Recipient, 454, "4.7.1 <a@example.org>: Relay access denied", Refused),
            (Step::Sender, 553, "5.7.1 not owned by this account", Refused),
            (Step::Content, 554, "5.2.252 SendAsDenied", Refused),
            (Step::Content, 554, "Transaction failed: Invalid domain name: 'example.c0m'.", Rejected),
            (Step::Recipient, 550, "5.1.1 no such mailbox", Never),
            (Step::Content, 451, "try later", Later),
        ];
        for (step, code, reply, class) in replies {
            let found = of_reply(code, reply, step);
            assert_eq!(found, class(found.to_string()), "{step:?}: {code} {reply}");
        }
    }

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
            (550, "5.1.0 <a@example.org>: Sender address rejected: User unknown in local recipient table", false),
            (550, "5.1.0 Address rejected", false),
            (550, "5.1.1 <a@example.org>: Sender address rejected: undeliverable address", false),
            (
                550,
                "5.1.1 <sender@example.org>: Recipient address rejected: User unknown in relay recipient table",
                true,
            ),
            (552, "5.2.2 mailbox full", true),
        ] {
            assert_eq!(is_about_the_reader(code, response), expected, "{code} {response}");
        }
        assert_eq!(enhanced_code("at 127.0.0.1 or 1.2"), None);
    }
}
