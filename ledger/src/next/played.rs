//! A version that is not shipped. Tests use it for rolling upgrades within one build.
//!
//! Only tests turn on the feature `next-version`, which compiles it in. A node plays it only if it is started that way,
//! and otherwise behaves like the shipped build. The version contains one example of each possible change. A ticket's
//! row counts its locks, a command resets that count, and the greeting between nodes contains the caller's last applied
//! entry. Use this file as the pattern for a real version, and then make this the version after it.

use super::Next;
use crate::command::Command;
use crate::entities::{Ticket, TicketFields};
use crate::entry::{Caller, Decided, Entry};
use crate::id::TicketId;
use crate::outcome::{Refusal, Reply};
use crate::storage::codec::CodecError;
use crate::storage::forms::Versioned;
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::storage::tagged;
use crate::version::{Version, Versions};

/// The version that is played.
pub const VERSION: Version = Versions::SHIPPED.max + 1;

/// The properties of a node that plays a build of this version.
pub const NEXT: Option<Next> = Some(Next {
    versions: Versions { min: Versions::SHIPPED.min, max: VERSION },
    command: |ticket| Command::ForgetLocks { ticket },
});

crate::tagged_fields! {
    struct NextTicketFields {
        1 => sent_by_seller: (), since crate::version::Feature::Payouts.since();
        4 => discount: crate::entities::CodeId, since crate::version::Feature::Discounts.since();
        5 => days: crate::entities::Days, since crate::version::Feature::DayTickets.since();
        6 => awaits_transfer: (), since crate::version::Feature::BankTransfers.since();
        7 => limited_add_on: (), since crate::version::Feature::AddOnRules.since();
        8 => note: String, since crate::version::Feature::Listings.since();
        9 => face_value_minor: u64, since crate::version::Feature::Listings.since();
        10 => group: Box<crate::entities::TicketGroup>, since crate::version::Feature::Listings.since();
        11 => barred: String, since crate::version::Feature::Listings.since();
        12 => merged_from: crate::id::ShowId, since crate::version::Feature::Listings.since();
        65_535 => locks: u32, since VERSION;
    }
}

impl Ticket {
    /// Counts a lock, from this version on.
    pub(crate) fn count_lock(&mut self, version: Version) {
        if version >= VERSION {
            self.locks = self.locks.saturating_add(1);
        }
    }
}

/// Implements the row's forms, for the names of all shipped fields.
macro_rules! with_locks {
    ($($field:ident),+) => {
        impl Versioned for Ticket {
            fn write(&self, version: Version, bytes: &mut Vec<u8>) {
                let TicketFields { $($field),+ } = self.tagged.clone();
                let fields = NextTicketFields { $($field,)+ locks: (version >= VERSION).then_some(self.locks) };
                tagged::write_row(bytes, &fields, |bytes| self.write_shipped(version, bytes));
            }

            fn read(bytes: &[u8]) -> Result<Ticket, CodecError> {
                let (ticket, NextTicketFields { $($field,)+ locks }) = tagged::read_row(bytes, Ticket::read_shipped)?;
                Ok(Ticket { locks: locks.unwrap_or(0), tagged: TicketFields { $($field),+ }, ..ticket })
            }
        }
    };
}

with_locks!(
    sent_by_seller,
    discount,
    days,
    awaits_transfer,
    limited_add_on,
    note,
    face_value_minor,
    group,
    barred,
    merged_from
);

/// `ForgetLocks`: resets the count of a ticket's locks.
pub(crate) fn forget_locks<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: TicketId) -> Decided {
    caller.operator()?;
    let row: Option<Ticket> = entry.state.row(Table::Tickets, id.as_bytes())?;
    let mut ticket = row.ok_or(Refusal::TicketNotFound { ticket: id })?;
    ticket.locks = 0;
    entry.state.put(Table::Tickets, id.as_bytes(), &ticket)?;
    Ok(Reply::Done)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::Actor;
    use crate::market::Market;

    fn row(market: &Market) -> Vec<u8> {
        use crate::storage::store::Read;
        let row = market.state.store().get(Table::Tickets, market.free.as_bytes());
        row.expect("a store in memory").expect("a ticket").to_vec()
    }

    #[test]
    fn rows_follow_the_clusters_version_and_both_forms_are_read() {
        let mut market = Market::open();
        let before = row(&market);
        assert_eq!(before[0], 1, "a newer build writes the form of the cluster's version");
        let forget = || Command::ForgetLocks { ticket: market.free };
        let forgotten = forget();
        market.ask(&Actor::System, Command::RaiseVersion { to: VERSION, certificate: None });
        assert_eq!(row(&market), before, "a row is rewritten when it changes");
        market.ask(&Actor::System, forgotten);
        let after = row(&market);
        assert_eq!(after[0], VERSION);
        let plain = |bytes: &[u8]| Ticket::read(bytes).expect("both forms are read");
        assert_eq!(plain(&after), plain(&before));
    }
}
