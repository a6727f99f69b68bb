//! When two tickets are for the same show, or for the same seat. Case, accents, spacing and leading zeros do not count.
//!
//! Keys contain digests of the texts, so that they have a fixed width.

use sha2::{Digest as _, Sha256};

use crate::entities::{Category, ImportKey, Listing, NewClock, Show, ShowDetails, ShowStatus, TicketDetails};
pub use crate::folding::{normalised, words};
use crate::id::{Id, ProductionId, UserId};
use crate::unicode;
use crate::version::{Feature, Version};

const DIGEST_BYTES: usize = 16;
pub(crate) const MINUTE_MS: u64 = 60_000;

/// The first half of the SHA-256 of normalised texts.
pub type Digest = [u8; DIGEST_BYTES];

/// The name, the start minute and the venue of a show.
pub type ShowKey = [u8; 2 * DIGEST_BYTES + 8];

pub(crate) fn digest(texts: &[&str]) -> Digest {
    let mut hash = Sha256::new();
    for text in texts.iter().map(|text| normalised(text)) {
        hash.update((text.len() as u64).to_be_bytes());
        hash.update(text);
    }
    *hash.finalize().first_chunk().expect("SHA-256 has 32 bytes")
}

/// Returns the beginning of the keys of all shows with this name and start.
pub(crate) fn name_and_start(name: &str, starts_ms: u64) -> Vec<u8> {
    [&digest(&[name])[..], &(starts_ms / MINUTE_MS).to_be_bytes()].concat()
}

pub(crate) fn key(name: &str, venue: &str, starts_ms: u64) -> ShowKey {
    let key = [&name_and_start(name, starts_ms)[..], &digest(&[venue])].concat();
    key.try_into().expect("two digests and a minute")
}

/// Returns whether these details would move a show: it is published, and they have another venue, city, address or
/// start. A first city or address is no move. Below version 8 the address does not count, and below version 7 the name
/// counts in place of the city.
pub fn is_move(show: &Show, details: &ShowDetails, address: &str, version: Version) -> bool {
    let (was, has_productions) = (&show.details, Feature::Productions.enabled(version));
    let name = if has_productions { &was.name } else { &details.name };
    let leaves = |was: &str, new: &str| !was.is_empty() && normalised(was) != normalised(new);
    let leaves_city = has_productions && leaves(&was.city, &details.city);
    let leaves_address =
        Feature::DateChanges.enabled(version) && !address.is_empty() && leaves(&show.extras.address, address);
    show.status == ShowStatus::Published
        && (leaves_city || leaves_address || key_of_show(was) != key(name, &details.venue, details.starts_ms))
}

/// Returns whether a show with slots only gets another start on its day, and sells no ticket for the whole day. That
/// is no move, because every ticket keeps its time.
pub fn keeps_tickets<'a>(
    show: &Show,
    mut categories: impl Iterator<Item = &'a Category>,
    (details, address): (&ShowDetails, &str),
    clock: NewClock,
    version: Version,
) -> bool {
    let starts_ms = show.details.starts_ms;
    show.is_timed()
        && details.zone == show.details.zone
        && clock.later_on_same_day(starts_ms, details.starts_ms).is_some_and(|minutes| minutes != 0)
        && !is_move(show, &ShowDetails { starts_ms, ..details.clone() }, address, version)
        && categories.all(|category| category.slot.is_some() || category.is_add_on())
}

/// Returns whether both shows name a city, and not the same one.
pub(crate) fn are_in_other_cities(one: &ShowDetails, other: &ShowDetails) -> bool {
    let [one, other] = [one, other].map(|show| normalised(&show.city));
    !one.is_empty() && !other.is_empty() && one != other
}

pub(crate) fn key_of_show(details: &ShowDetails) -> ShowKey {
    key(&details.name, &details.venue, details.starts_ms)
}

/// Returns the production of a show from before version 7 of the cluster. Shows with the same organiser, name and venue
/// share it, so the migration needs no memory of the shows that it has passed.
pub fn inherited_production(organiser: UserId, details: &ShowDetails) -> ProductionId {
    let digest = digest(&[&format!("organiser {organiser}"), &details.name, &details.venue]);
    ProductionId(Id::from_bytes(*digest.first_chunk().expect("a digest is longer than an id")))
}

/// Returns the key of a loose ticket's show, or `None` if the ticket has no event name or no start.
pub fn show_key(details: &TicketDetails) -> Option<ShowKey> {
    let name = details.event_name.as_deref().filter(|name| !unicode::is_blank(name))?;
    Some(key(name, text(&details.venue), details.starts_ms?))
}

/// Returns the seat that a loose ticket names. A label without a digit, `0`, or a label with neither section nor row
/// names none.
pub fn seat_key(details: &TicketDetails) -> Option<Digest> {
    let [section, row, seat] = labels(details);
    let label = normalised(seat);
    let is_seat = label.chars().any(unicode::is_numeric) && label != "0";
    let is_located = !unicode::is_blank(section) || !unicode::is_blank(row);
    (is_seat && is_located).then(|| digest(&[section, row, seat]))
}

pub(crate) fn labels(details: &TicketDetails) -> [&str; 3] {
    [&details.section, &details.row, &details.seat].map(text)
}

fn text(text: &Option<String>) -> &str {
    text.as_deref().unwrap_or_default()
}

/// Returns whether the show, the date or the seat differs.
pub(crate) fn is_other_place(before: &TicketDetails, after: &TicketDetails) -> bool {
    let place = |details: &TicketDetails| {
        let [section, row, seat] = labels(details);
        let texts = digest(&[text(&details.event_name), text(&details.venue), section, row, seat]);
        (texts, details.starts_ms.map(|starts_ms| starts_ms / MINUTE_MS))
    };
    place(before) != place(after)
}

/// Returns whether a buyer would get something other than what they saw. Without a seat, the title says what a ticket
/// is for.
pub(crate) fn is_other_ticket(before: &Listing, after: &Listing) -> bool {
    is_other_place(&before.details, &after.details)
        || (seat_key(&after.details).is_none() && normalised(&before.title) != normalised(&after.title))
}

/// Returns the end of a sale after its start has moved from `was_ms` to `starts_ms`. An end that was not after the
/// start stays so, by the same margin, unless the seller has changed it too.
pub(crate) fn sale_end_after_move(ends_ms: [Option<u64>; 2], was_ms: u64, starts_ms: u64) -> Option<u64> {
    match ends_ms {
        [Some(before), Some(after)] if before == after && before <= was_ms && after > starts_ms => {
            Some(starts_ms.saturating_sub(was_ms - before))
        }
        [_, after] => after,
    }
}

/// Returns the key of an imported ticket without a barcode. Case, accents and spacing of the parts do not count.
pub fn import_key(parts: &[&str]) -> ImportKey {
    ImportKey::Line(digest(parts))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seat(section: &str, row: &str, seat: &str) -> Option<Digest> {
        let [section, row, seat] = [section, row, seat].map(|text| Some(text.to_string()));
        seat_key(&TicketDetails { section, row, seat, ..TicketDetails::default() })
    }

    #[test]
    fn spellings_of_one_seat_have_one_key() {
        assert!(seat("Stalls", "4", "7").is_some());
        assert_eq!(seat("Stalls", "4", "7"), seat(" STÀLLS ", "04", "００７"));
        assert_ne!(seat("A", "11", "1"), seat("A", "1", "11"));
        assert_ne!(seat("A", "", "1"), seat("", "A", "1"));
    }

    #[test]
    fn some_labels_name_no_seat() {
        for (section, row, label) in [("Floor", "", "GA"), ("Floor", "1", "00"), ("", " ", "7"), ("Floor", "1", "")] {
            assert_eq!(seat(section, row, label), None, "{label}");
        }
    }

    #[test]
    fn a_sale_that_ended_before_the_start_still_does() {
        assert_eq!(sale_end_after_move([Some(90), Some(90)], 100, 50), Some(40));
        assert_eq!(sale_end_after_move([Some(90), Some(90)], 100, 200), Some(90), "postponed");
        assert_eq!(sale_end_after_move([Some(90), Some(80)], 100, 50), Some(80), "chosen by the seller");
        assert_eq!(sale_end_after_move([Some(120), Some(120)], 100, 50), Some(120), "it was after the start");
    }
}
