//! Checks texts and numbers from people and providers: titles, descriptions, prices, codes.

use crate::entities::{Remarks, ShowDetails, Ticket, TicketDetails, TicketFields, Timing};
use crate::id::TicketId;
use crate::limits::{
    CAPACITY_MAX, DESCRIPTION_CHARS_MAX, EXTERNAL_ID_BYTES_MAX, EXTERNAL_ID_CHARS_MAX, PASSWORD_HASH_BYTES_MAX,
    PROVIDER_TEXT_BYTES_MAX, REFUND_RULE_CHARS_MAX, TEXT_BYTES_MAX, TEXT_CHARS_MAX, TIME_MS_MAX, TITLE_BYTES_MAX,
    TITLE_CHARS_MAX, ZONE_BYTES_MAX,
};
use crate::money::{Currency, Decimal, PRICE_MINOR_MAX};
use crate::outcome::{Field, ListingField, ListingRefusal, PayoutRefusal, Refusal};
use crate::unicode;
use crate::version::{Feature, Version};

/// Checks that a title is not empty or too long. Since version 2 of the cluster its characters are counted, and invisible
/// characters are rejected.
pub(crate) fn check_title(title: &str, version: Version) -> Result<(), Refusal> {
    let fits = match !Feature::TextInCharacters.enabled(version) {
        true => title.len() <= TITLE_BYTES_MAX,
        false => is_text(title, TITLE_CHARS_MAX),
    };
    (fits && !unicode::is_blank(title)).ok_or(Refusal::Invalid { field: Field::Title })
}

/// Checks that a seller's own id of a ticket is not empty or too long. Since version 4 of the cluster its characters are
/// counted.
pub(crate) fn check_external_id(id: &str, version: Version) -> Result<(), Refusal> {
    let fits = match !Feature::ExternalIdInCharacters.enabled(version) {
        true => id.len() <= EXTERNAL_ID_BYTES_MAX,
        false => id.chars().count() <= EXTERNAL_ID_CHARS_MAX,
    };
    (fits && !id.is_empty()).ok_or(Refusal::Invalid { field: Field::ExternalId })
}

/// Returns whether a text has at most `chars_max` characters, and nothing that hides or reverses text. Control
/// characters do that, and marks that override the direction of writing.
pub(crate) fn is_text(text: &str, chars_max: usize) -> bool {
    let hides = |c: char| unicode::is_control(c) || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    text.chars().count() <= chars_max && !text.chars().any(hides)
}

/// Returns whether a short list has an item twice.
pub(crate) fn has_duplicates<T: PartialEq>(items: &[T]) -> bool {
    items.iter().enumerate().any(|(at, item)| items[..at].contains(item))
}

/// Returns whether a text is not blank, and passes [`is_text`].
pub(crate) fn is_name(text: &str, chars_max: usize) -> bool {
    !unicode::is_blank(text) && is_text(text, chars_max)
}

/// Returns whether a text of several lines passes [`is_text`].
pub(crate) fn is_prose(text: &str, chars_max: usize) -> bool {
    text.chars().count() <= chars_max && text.lines().all(|line| is_text(line, chars_max))
}

/// Checks a message to the buyers of a show. It may be empty.
pub(crate) fn check_message(message: &str) -> Result<(), Refusal> {
    is_prose(message, crate::limits::MESSAGE_CHARS_MAX).ok_or(Refusal::Invalid { field: Field::Message })
}

/// Checks the texts of a show, and that its times are in order.
pub(crate) fn check_show(show: &ShowDetails) -> Result<(), Refusal> {
    let sale_ends_ms = show.sale_ends_ms.unwrap_or(show.starts_ms);
    let checks = [
        (is_name(&show.name, TEXT_CHARS_MAX), Field::Name),
        (is_name(&show.venue, TEXT_CHARS_MAX), Field::Venue),
        (is_text(&show.city, TEXT_CHARS_MAX), Field::Venue),
        (is_text(&show.organiser_name, TEXT_CHARS_MAX), Field::Details),
        (show.starts_ms <= TIME_MS_MAX, Field::Starts),
        (show.refunds_end_ms.max(show.transfers_end_ms).is_none_or(|ms| ms <= TIME_MS_MAX), Field::Details),
        (show.doors_ms.is_none_or(|doors_ms| doors_ms <= show.starts_ms), Field::Doors),
        (sale_ends_ms <= TIME_MS_MAX, Field::SaleEnds),
        (show.sale_starts_ms.is_none_or(|starts_ms| starts_ms < sale_ends_ms), Field::SaleStarts),
        (is_prose(&show.description, DESCRIPTION_CHARS_MAX), Field::Description),
        (is_prose(&show.refund_rule, REFUND_RULE_CHARS_MAX), Field::RefundRule),
        (show.tickets_per_buyer_max.is_none_or(|max| (1..=CAPACITY_MAX).contains(&max)), Field::TicketsPerBuyer),
    ];
    match checks.into_iter().find(|(holds, _)| !holds) {
        Some((_, field)) => Err(Refusal::Invalid { field }),
        None => check_timing(&Timing { zone: show.zone.clone(), sells_after_start: false }),
    }
}

/// Checks the further details of a show that starts at `starts_ms`.
pub(crate) fn check_extras(extras: &crate::entities::ShowExtras, starts_ms: u64) -> Result<(), Refusal> {
    match extras.ends_ms {
        _ if !is_text(&extras.address, TEXT_CHARS_MAX) => Err(Refusal::Invalid { field: Field::Street }),
        Some(ends_ms) if ends_ms <= starts_ms || ends_ms > TIME_MS_MAX => Err(Refusal::Invalid { field: Field::Ends }),
        _ => Ok(()),
    }
}

/// Rejects a seller's change of a listing, which belongs to its reseller, and of a resold ticket, which has no seat.
pub(crate) fn check_in_stock(id: TicketId, ticket: &Ticket) -> Result<(), Refusal> {
    match ticket.is_resold() {
        true => Err(Refusal::of_ticket(id, crate::outcome::Obstacle::Resold)),
        false if ticket.is_listing() => Err(Refusal::of_ticket(id, crate::outcome::Obstacle::IsListing)),
        false => Ok(()),
    }
}

/// Rejects a ticket of an organised show, whose show and category decide about it.
pub(crate) fn check_loose(id: TicketId, ticket: &Ticket) -> Result<(), Refusal> {
    match ticket.show.filter(|_| ticket.allocation.is_some()) {
        Some(show) => Err(Refusal::ManagedByShow { ticket: id, show }),
        None => Ok(()),
    }
}

/// Returns a text that people type, such as a reason, in one line. It may be empty.
pub(crate) fn in_one_line(text: &str, chars_max: usize) -> Result<String, Refusal> {
    let line = text.split_ascii_whitespace().collect::<Vec<_>>().join(" ");
    if is_text(&line, chars_max) { Ok(line) } else { Err(Refusal::Invalid { field: Field::Details }) }
}

/// Checks that a time zone has the shape of an IANA name, such as `America/Argentina/Ushuaia`. The ledger has no list
/// of zones, so the caller has checked that the zone exists.
pub(crate) fn check_timing(timing: &Timing) -> Result<(), Refusal> {
    let is_part = |part: &str| {
        !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-' | b'+'))
    };
    let is_name = |zone: &String| zone.len() <= ZONE_BYTES_MAX && zone.split('/').all(is_part);
    timing.zone.as_ref().is_none_or(is_name).ok_or(Refusal::Invalid { field: Field::TimeZone })
}

/// Returns a price in minor units. It must be above 0 and at most [`PRICE_MINOR_MAX`], with no more decimals than the
/// currency.
pub(crate) fn price_minor(price: Decimal, currency: Currency) -> Result<u64, Refusal> {
    let minor = price.to_minor(currency).ok().filter(|minor| (1..=PRICE_MINOR_MAX).contains(minor));
    minor.ok_or(Refusal::Invalid { field: Field::Price })
}

/// Checks that texts are not too long, and times are before the end of the calendar.
pub(crate) fn check_details(details: &TicketDetails, version: Version) -> Result<(), Refusal> {
    let TicketDetails { event_name, venue, section, row, seat, starts_ms, sale_ends_ms } = details;
    let fits = |text: &String| match !Feature::TextInCharacters.enabled(version) {
        true => text.len() <= TEXT_BYTES_MAX,
        false => is_text(text, TEXT_CHARS_MAX),
    };
    let texts_fit = [event_name, venue, section, row, seat].into_iter().flatten().all(fits);
    if !texts_fit || starts_ms.is_some_and(|ms| ms > TIME_MS_MAX) {
        return Err(Refusal::Invalid { field: Field::Details });
    }
    if sale_ends_ms.is_some_and(|ms| ms > TIME_MS_MAX) {
        return Err(Refusal::Invalid { field: Field::SaleEnds });
    }
    Ok(())
}

/// Checks that a password's hash is not empty or too long.
pub(crate) fn check_password_hash(hash: &str) -> Result<(), Refusal> {
    let ok = !hash.is_empty() && hash.len() <= PASSWORD_HASH_BYTES_MAX;
    ok.ok_or(Refusal::Invalid { field: Field::Password })
}

/// Checks that a provider's id or code is not empty or too long.
pub(crate) fn check_provider_text(text: &str, field: Field) -> Result<(), Refusal> {
    let ok = !text.is_empty() && text.len() <= PROVIDER_TEXT_BYTES_MAX;
    ok.ok_or(Refusal::Invalid { field })
}

/// Checks that a note is one short line, and that a face value could be a price.
pub(crate) fn check_remarks(Remarks { note, face_value_minor }: &Remarks) -> Result<(), Refusal> {
    if note.as_ref().is_some_and(|note| !is_name(note, crate::limits::TICKET_NOTE_CHARS_MAX)) {
        return Err(ListingRefusal::Invalid(ListingField::Note).into());
    }
    let is_price = face_value_minor.is_none_or(|minor| (1..=PRICE_MINOR_MAX).contains(&minor));
    is_price.ok_or(ListingRefusal::Invalid(ListingField::FaceValue).into())
}

/// Checks the tagged fields that a seller gives a ticket. One that they send must be able to arrive before its event.
pub(crate) fn check_ticket_fields(tagged: &TicketFields, timing: &Timing) -> Result<(), Refusal> {
    let remarks = tagged.remarks();
    if *tagged
        != (TicketFields { sent_by_seller: tagged.sent_by_seller, ..Default::default() }).with_remarks(remarks.clone())
    {
        return Err(Refusal::Invalid { field: Field::Details });
    }
    check_remarks(&remarks)?;
    let is_late = tagged.sent_by_seller.is_some() && timing.sells_after_start;
    if is_late { Err(Refusal::Payout(PayoutRefusal::SellsAfterStart)) } else { Ok(()) }
}

/// Returns an operator's words in one line. They must not be empty.
pub(crate) fn required_line(text: &str) -> Result<String, Refusal> {
    let line = in_one_line(text, crate::limits::REASON_CHARS_MAX)?;
    if line.is_empty() { Err(Refusal::Invalid { field: Field::Details }) } else { Ok(line) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn titles_are_counted_in_letters_since_version_2() {
        let ok = |title: &str, version| check_title(title, version).is_ok();
        let long = "東".repeat(TITLE_CHARS_MAX);
        assert!(
            !ok(&long, 1)
                && ok(&long, Feature::TextInCharacters.since())
                && !ok(&format!("{long}京"), Feature::TextInCharacters.since())
        );
        for hidden in ["Row\0 1", "Row\n1", "Row \u{202e}1", "Row \u{2067}1"] {
            assert!(ok(hidden, 1) && !ok(hidden, Feature::TextInCharacters.since()), "{hidden:?}");
        }
        assert!(!ok("  ", 1) && !ok("  ", Feature::TextInCharacters.since()));
    }

    #[test]
    fn sellers_ids_are_counted_in_letters_since_version_4() {
        let ok = |id: &str, version| check_external_id(id, version).is_ok();
        for letter in ["x", "Ж", "東", "🎫"] {
            let long = letter.repeat(EXTERNAL_ID_CHARS_MAX);
            assert_eq!(ok(&long, 3), letter.len() == 1, "{letter}");
            assert!(
                ok(&long, Feature::ExternalIdInCharacters.since())
                    && !ok(&format!("{long}{letter}"), Feature::ExternalIdInCharacters.since()),
                "{letter}"
            );
        }
        assert!(!ok("", 3) && !ok("", Feature::ExternalIdInCharacters.since()));
    }

    #[test]
    fn typed_texts_are_put_in_one_line() {
        let line = |text: &str| in_one_line(text, 10);
        assert_eq!(line(" we\r\n\tare  ill "), Ok("we are ill".into()));
        assert_eq!(line(" \n"), Ok(String::new()));
        for bad in ["we are ill.", "Row\0 1", "Row \u{202e}1"] {
            assert_eq!(line(bad), Err(Refusal::Invalid { field: Field::Details }), "{bad:?}");
        }
    }

    #[test]
    fn time_zones_have_the_shape_of_iana_names() {
        let ok = |zone: &str| check_timing(&Timing { zone: Some(zone.into()), sells_after_start: false }).is_ok();
        for good in ["UTC", "Europe/Berlin", "America/Argentina/Ushuaia", "Etc/GMT+1", "America/Port-au-Prince"] {
            assert!(ok(good), "{good}");
        }
        for bad in ["", "/", "Europe/", "Europe Berlin", "Europe/Zürich", &"x".repeat(ZONE_BYTES_MAX + 1)] {
            assert!(!ok(bad), "{bad}");
        }
    }
}
