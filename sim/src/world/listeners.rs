//! The results of the programs that follow events: the copy of all tickets, the sent emails, and the received events.
//! They survive the programs.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_services::notifications::Email;
use holdfast_services::notifications::transport::{DeliveryError, EmailTransport};
use parking_lot::Mutex;
use rand::RngExt;
use rand::rngs::SmallRng;
use tokio::time::sleep;

use crate::checks::evidence::{CopiedTicket, HeardEvent, SentEmail};
use crate::random::stream;
use crate::trace::Trace;

/// The longest time for sending an email.
const POST_MS_MAX: u64 = 40;
/// The percentages of emails that are deferred, and of those that are accepted without a response.
const LATER_PERCENT: u32 = 3;
const LOST_RESPONSES_PERCENT: u32 = 3;

/// A copy of all tickets. The highest version of a ticket wins. It starts again with every lineage.
#[derive(Default)]
pub struct TicketCopy(Mutex<Copying>);

#[derive(Default)]
struct Copying {
    lineage: u16,
    tickets: BTreeMap<String, CopiedTicket>,
}

impl TicketCopy {
    pub fn tickets(&self) -> BTreeMap<String, CopiedTicket> {
        self.0.lock().tickets.clone()
    }

    /// Returns the lineage of the copy.
    pub fn lineage(&self) -> u16 {
        self.0.lock().lineage
    }

    pub(super) fn take_in(&self, lineage: u16, id: String, copied: CopiedTicket) {
        let mut copying = self.0.lock();
        if lineage > copying.lineage {
            *copying = Copying { lineage, tickets: BTreeMap::new() };
        }
        let is_news = copying.tickets.get(&id).is_none_or(|known| known.version < copied.version);
        if lineage == copying.lineage && is_news {
            copying.tickets.insert(id, copied);
        }
    }
}

/// The mail server. It is slow, and sometimes defers an email, or accepts one without a response.
pub struct RecordedEmail {
    trace: Arc<Trace>,
    inside: Mutex<Inside>,
}

struct Inside {
    rng: SmallRng,
    mails: Vec<SentEmail>,
}

impl RecordedEmail {
    pub fn new(seed: u64, trace: Arc<Trace>) -> RecordedEmail {
        RecordedEmail { trace, inside: Mutex::new(Inside { rng: stream(seed, "post"), mails: Vec::new() }) }
    }

    /// Returns all emails, in the order in which they were accepted.
    pub fn mails(&self) -> Vec<SentEmail> {
        self.inside.lock().mails.clone()
    }
}

/// Removes the token of a guest's link, which is signed anew for each attempt to send an email.
fn without_guest_link(text: &str) -> String {
    text.split_inclusive(char::is_whitespace).filter(|word| !word.contains("/auth/guest?token=")).collect()
}

impl EmailTransport for RecordedEmail {
    fn deliver<'a>(&'a self, email: &'a Email) -> BoxFuture<'a, Result<(), DeliveryError>> {
        async move {
            let (delay_ms, draw) = {
                let rng = &mut self.inside.lock().rng;
                (rng.random_range(0..POST_MS_MAX), rng.random_range(0..100))
            };
            sleep(Duration::from_millis(delay_ms)).await;
            if draw < LATER_PERCENT {
                return Err(DeliveryError::Later("the server is busy".into()));
            }
            self.trace.note(format_args!("mail {} to {}", email.name(), email.reader()));
            let (name, reader, text) = (email.name().into(), email.reader().into(), without_guest_link(email.text()));
            self.inside.lock().mails.push(SentEmail { name, reader, text });
            if draw < LATER_PERCENT + LOST_RESPONSES_PERCENT {
                return Err(DeliveryError::Later("the connection broke after the mail".into()));
            }
            Ok(())
        }
        .boxed()
    }
}

/// All received events, by event id. A repeated event with another content is stored next to the first.
#[derive(Default)]
pub struct HeardEvents(Mutex<BTreeMap<String, Vec<HeardEvent>>>);

impl HeardEvents {
    pub fn note(&self, heard: HeardEvent) {
        let mut book = self.0.lock();
        let known = book.entry(heard.id.clone()).or_default();
        if !known.contains(&heard) {
            known.push(heard);
        }
    }

    pub fn events(&self) -> Vec<HeardEvent> {
        self.0.lock().values().flatten().cloned().collect()
    }
}
