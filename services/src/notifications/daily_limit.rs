//! The daily limit of emails to an address that nobody has confirmed.
//!
//! Anybody can sign up with a stranger's address, and trigger emails with text of their choice at no cost. Emails about
//! money are never limited. The others are counted per address, across accounts, as entries in the [`SentLog`].
//! The tickets of free orders are counted for each seller, so that one seller's shows do not use up another's.
//! Emails that an approved seller owes to a buyer are not counted.

use super::content::{EmailContent, Limit};
use super::sent_log::{SendState, Sending, SentLog};

const DAY_S: u64 = 86_400;
/// The number of sellers' allowances that one address has in all. Anybody can become a seller.
const SELLERS_MAX: u32 = 4;

/// The maximum number of emails per group and day. 0: no limit.
#[derive(Debug, Clone, Copy)]
pub(super) struct DailyLimit(pub(super) u32);

/// Whether an email may be sent.
pub(super) enum Allowance {
    Unlimited,
    /// It takes these slots, which are free again unless they are marked as done.
    Slots(Vec<Sending>),
    UsedUp,
}

impl DailyLimit {
    /// Returns whether an email counts, if its address is not confirmed and its seller is not approved.
    pub(super) fn counts(self, content: &EmailContent) -> bool {
        self.0 > 0 && group(content).is_some()
    }

    pub(super) fn reserve(
        self,
        sent: &SentLog,
        content: &EmailContent,
        address: &str,
        is_exempt: bool,
        now_s: u64,
    ) -> Allowance {
        let Some(group) = group(content).filter(|_| !is_exempt && self.0 > 0) else { return Allowance::Unlimited };
        let (mailbox, day) = (mailbox(address), now_s / DAY_S);
        let take = |group: &str, slots: u32| {
            (0..slots).find_map(|slot| match sent.begin(&format!("limit.{group}.{day}.{slot}.{mailbox}")) {
                SendState::New(sending) => Some(sending),
                SendState::Sent | SendState::Busy => None,
            })
        };
        let slots = match content.counted_for {
            Some(seller) => {
                vec![take(&format!("{group}-{seller}"), self.0), take(group, self.0.saturating_mul(SELLERS_MAX))]
            }
            None => vec![take(group, self.0)],
        };
        slots.into_iter().collect::<Option<_>>().map_or(Allowance::UsedUp, Allowance::Slots)
    }
}

/// Returns the group that an email counts in. Reminders must not use up the allowance of free tickets or of warnings.
fn group(content: &EmailContent) -> Option<&'static str> {
    match content.template.limit {
        Limit::Never => None,
        Limit::Always(group) => Some(group),
        Limit::IfFree(group) => content.is_free.then_some(group),
    }
}

/// Returns an address without its case and its `+tag` (RFC 5233), which lead to the same mailbox.
fn mailbox(address: &str) -> String {
    let (user, domain) = address.rsplit_once('@').unwrap_or((address, ""));
    format!("{}@{domain}", user.split('+').next().unwrap_or(user)).to_lowercase()
}
