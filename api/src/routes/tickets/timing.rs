//! Parses the times of an event from a request: its start, its time zone, and whether tickets stay on sale after the
//! start.

use holdfast_intake::moment::{self, Zone};
use holdfast_intake::{ParseError, yes_no};
use holdfast_ledger::command::TimingEdit;
use holdfast_ledger::entities::{TicketDetails, Timing};

use crate::wire::error::FieldError;
use crate::wire::fields::{self, FieldErrors, Raw};

/// The members of a request that concern the time at a venue.
#[derive(Clone, Copy)]
pub struct TimeMembers<'a> {
    pub venue: Raw<'a>,
    pub time_zone: Raw<'a>,
    pub starts_at: Raw<'a>,
    pub sells_after_start: Raw<'a>,
}

impl TimeMembers<'_> {
    /// Reads a time: RFC 3339, or an everyday notation in the venue's time zone.
    pub fn time_ms(&self, raw: Raw<'_>, field: &'static str, errors: &mut FieldErrors) -> Option<u64> {
        // Looking up the zone costs more than all the rest of a ticket.
        if let Some(ms) = fields::time_ms(Some(raw?)) {
            return Some(ms);
        }
        let named = fields::text(self.time_zone).and_then(|name| Zone::read(&name).ok());
        errors.time_ms(raw, field, named.or_else(|| self.zone_of_venue()).as_ref())
    }

    pub fn timing(&self, errors: &mut FieldErrors) -> TimingEdit {
        let mut keep = |field, unread: ParseError| errors.add(field, unread.code, unread.message);
        let no_text = |what: &str| ParseError { code: "invalid", message: format!("Must be {what}") };
        let zone = self.time_zone.map(|raw| match (raw.get(), fields::text(Some(raw))) {
            ("null", _) => Ok(None),
            (_, Some(name)) => Zone::read(&name).map(|zone| Some(zone.name().to_string())),
            (_, None) => Err(no_text("the name of a time zone, such as Europe/Berlin")),
        });
        let zone = zone.transpose().map_err(|unread| keep("timeZone", unread)).ok().flatten();
        let sells_after_start = self.sells_after_start.map(|raw| match (raw.get(), fields::text(Some(raw))) {
            ("true", _) => Ok(true),
            ("false" | "null", _) => Ok(false),
            (_, Some(word)) => yes_no::read(&word),
            (_, None) => Err(no_text("true or false")),
        });
        let sells_after_start =
            sells_after_start.transpose().map_err(|unread| keep("sellsAfterStart", unread)).ok().flatten();
        TimingEdit { zone, sells_after_start, implied: self.implied_zone().map(|zone| zone.name().to_string()) }
    }

    /// Returns the time zone of an event whose request does not name one.
    fn implied_zone(&self) -> Option<Zone> {
        let starts = fields::text(self.starts_at).filter(|_| self.time_zone.is_none())?;
        self.zone_of_venue().or_else(|| moment::zone_of(&starts, None))
    }

    fn zone_of_venue(&self) -> Option<Zone> {
        Zone::of_venue(&fields::text(self.venue)?)
    }
}

/// Reports an error if the event is moved to before the unchanged end of its sale, which was no later than the old
/// start. Otherwise tickets would be sold for an event that is over.
pub fn outdated_sale_end(old: &TicketDetails, new: &TicketDetails, timing: &Timing) -> Option<FieldError> {
    let (old_start, old_end, start, end) = (old.starts_ms?, old.sale_ends_ms?, new.starts_ms?, new.sale_ends_ms?);
    // A form sends an untouched time back without its seconds.
    let is_kept = old_end.abs_diff(end) < 60_000;
    let message =
        "The sale would end after the new start. Move its end too, or keep the ticket on sale after the start";
    (old_end <= old_start && start < old_start && start < end && is_kept && !timing.sells_after_start)
        .then(|| FieldError::on("saleEndsAt", "sale_ends_after_start", message))
}
