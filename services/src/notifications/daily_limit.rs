//! The daily limit of emails to an address that nobody has confirmed.
//!
//! Anybody can sign up with a stranger's address, and trigger emails with text of their choice at no cost. Emails about
//! money are never limited. The others are counted per address, across accounts, as entries in the [`SentLog`].

use super::content::{EmailContent, Limit};
use super::sent_log::{SendState, Sending, SentLog};

const DAY_S: u64 = 86_400;

/// The maximum number of emails per group and day. 0: no limit.
#[derive(Debug, Clone, Copy)]
pub(super) struct DailyLimit(pub(super) u32);

/// Whether an email may be sent.
pub(super) enum Allowance {
    Unlimited,
    /// It takes this slot, which is free again unless it is marked as done.
    Slot(Sending),
    UsedUp,
}

impl DailyLimit {
    pub(super) fn reserve(
        self,
        sent: &SentLog,
        content: &EmailContent,
        address: &str,
        is_confirmed: bool,
        now_s: u64,
    ) -> Allowance {
        let Some(group) = group(content).filter(|_| !is_confirmed && self.0 > 0) else { return Allowance::Unlimited };
        let (mailbox, day) = (mailbox(address), now_s / DAY_S);
        let free = (0..self.0).find_map(|slot| match sent.begin(&format!("limit.{group}.{day}.{slot}.{mailbox}")) {
            SendState::New(sending) => Some(sending),
            SendState::Sent | SendState::Busy => None,
        });
        free.map_or(Allowance::UsedUp, Allowance::Slot)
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
