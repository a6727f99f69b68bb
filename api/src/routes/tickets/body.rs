//! The request body of a ticket.

use holdfast_intake::text::tidy;
use holdfast_ledger::command::{DetailsEdit, NewTicket, TicketEdit, TimingEdit};
use holdfast_ledger::entities::{Remarks, TicketDetails, TicketFields};
use holdfast_ledger::limits::{EXTERNAL_ID_CHARS_MAX, TEXT_CHARS_MAX, TITLE_CHARS_MAX};
use holdfast_ledger::money::{Currency, Decimal};
use holdfast_model::payouts::DeliveryName;

use super::price::{self, BAD_PRICE, BAD_PRICE_EDIT};
use super::remarks;
use super::timing::TimeMembers;
use crate::extract::change::change_schema;
use crate::wire::fields::{self, FieldErrors, Raw, changed, request};
use crate::wire::shapes::{Amount, CurrencyCode, Time};

const BAD_TITLE: &str = "Title is required";

request! {
    /// A ticket to create or update.
    #[derive(Default)]
    #[schema(as = NewTicket, example = json!({"title": "Concert", "price": 19.99}))]
    #[serde(rename_all = "camelCase")]
    pub struct TicketBody<'a> {
        #[serde(default, deserialize_with = "fields::given")]
        #[schema(required = true)]
        title: Required<String>,
        #[serde(default, deserialize_with = "fields::given")]
        #[schema(required = true)]
        pub price: Required<Amount>,
        currency: Option<CurrencyCode>,
        /// The seller's own id of the ticket, up to 100 characters.
        external_id: Option<String>,
        pub event_name: Change<String>,
        pub venue: Change<String>,
        pub section: Change<String>,
        pub row: Change<String>,
        seat: Change<String>,
        pub starts_at: Change<Time>,
        /// If omitted, the sale ends when the event begins.
        sale_ends_at: Change<Time>,
        /// The time zone of the venue, such as `America/Los_Angeles`. Times without an offset are in this zone. Default for
        /// a new ticket: the zone of the city in `venue`, or of the offset in `startsAt`.
        pub time_zone: Change<String>,
        /// `true`: the ticket stays on sale after its event has begun.
        sells_after_start: Change<bool>,
        /// Default: `code`. It is fixed while a buyer has the ticket.
        delivery: Option<DeliveryName>,
        /// Up to 200 characters that buyers see with the offer, such as `Restricted view`. It is final once the ticket
        /// is sold, like `faceValue`.
        note: Change<String>,
        /// The price that its issuer has asked. `GET /api/listing-policy` says whether the shop requires it.
        face_value: Change<Amount>,
    }
    READ_ONLY = [
        "id", "userId", "version", "orderId", "status", "lineLength", "resaleOf", "resoldAs", "reservedUntil",
        "reservedForSeconds", "priceVersion", "detailsVersion", "nextPrice", "saleEnded", "refunded", "showId",
        "categoryId", "days", "dayTimes", "entry", "sellerGone", "createdAt", "listing", "withdrawnByOperator",
        "withdrawalReason",
    ];
}

change_schema!(TicketChange of TicketBody);

/// A ticket to be created.
#[derive(Clone)]
pub struct NewListing {
    pub new: NewTicket,
    pub timing: TimingEdit,
    pub delivery: Option<DeliveryName>,
    /// The fields that the request names.
    pub remarks: Remarks,
}

impl NewListing {
    pub fn tagged(&self) -> TicketFields {
        self.delivery.map(DeliveryName::fields).unwrap_or_default().with_remarks(self.remarks.clone())
    }
}

impl TicketBody<'_> {
    pub fn title(&self, errors: &mut FieldErrors) -> Option<String> {
        let title = fields::text(self.title).map(|title| tidy(&title)).filter(|title| !title.is_empty());
        let title = errors.require(title, "title", BAD_TITLE)?;
        if title.chars().count() > TITLE_CHARS_MAX {
            errors.add("title", "too_long", format!("Title may have at most {TITLE_CHARS_MAX} characters"));
            return None;
        }
        Some(title)
    }

    /// Reads a price above zero. If the currency is known here, the price must fit it.
    pub fn price(&self, currency: Option<Currency>, words: &'static str, errors: &mut FieldErrors) -> Option<Decimal> {
        price::read(self.price, currency, words, errors)
    }

    pub fn currency(&self, errors: &mut FieldErrors) -> Option<Currency> {
        if self.currency.is_none() {
            return Some(Currency::USD);
        }
        let currency = fields::text(self.currency).and_then(|code| code.parse().ok());
        errors.require(currency, "currency", "Currency must be an ISO 4217 code such as USD")
    }

    pub fn details(&self, errors: &mut FieldErrors) -> DetailsEdit {
        let times = self.time_members();
        DetailsEdit {
            event_name: changed(self.event_name, |raw| short_text(errors, raw, "eventName")),
            venue: changed(self.venue, |raw| short_text(errors, raw, "venue")),
            section: changed(self.section, |raw| short_text(errors, raw, "section")),
            row: changed(self.row, |raw| short_text(errors, raw, "row")),
            seat: changed(self.seat, |raw| short_text(errors, raw, "seat")),
            starts_ms: changed(self.starts_at, |raw| times.time_ms(raw, "startsAt", errors)),
            sale_ends_ms: changed(self.sale_ends_at, |raw| times.time_ms(raw, "saleEndsAt", errors)),
        }
    }

    /// Reads an edit, without its ticket and version. `currency` is that of the ticket.
    pub fn edit(&self, currency: Option<Currency>, errors: &mut FieldErrors) -> TicketEdit {
        TicketEdit {
            title: self.title.and_then(|_| self.title(errors)),
            price: self.price.and_then(|_| self.price(currency, BAD_PRICE_EDIT, errors)),
            details: self.details(errors),
            timing: self.timing(errors),
            tagged: self.delivery(errors).map(DeliveryName::fields),
            note: remarks::note(self.note, errors),
            face_value_minor: remarks::face_value_minor(self.face_value, currency, errors),
            ..TicketEdit::default()
        }
    }

    pub fn timing(&self, errors: &mut FieldErrors) -> TimingEdit {
        self.time_members().timing(errors)
    }

    pub fn delivery(&self, errors: &mut FieldErrors) -> Option<DeliveryName> {
        errors.optional(
            self.delivery,
            |raw| serde_json::from_str(raw?.get()).ok(),
            "delivery",
            "Must be code or seller",
        )
    }

    fn time_members(&self) -> TimeMembers<'_> {
        let TicketBody { venue, time_zone, starts_at, sells_after_start, .. } = *self;
        TimeMembers { venue, time_zone, starts_at, sells_after_start }
    }

    pub fn new_listing(&self) -> Result<NewListing, FieldErrors> {
        let mut errors = FieldErrors::default();
        let title = self.title(&mut errors);
        let currency = self.currency(&mut errors);
        let price = self.price(currency, BAD_PRICE, &mut errors);
        let external_id = external_id(&mut errors, self.external_id);
        let details = self.details(&mut errors).applied(&TicketDetails::default());
        let timing = self.timing(&mut errors);
        let delivery = self.delivery(&mut errors);
        let remarks = Remarks {
            note: remarks::note(self.note, &mut errors).flatten(),
            face_value_minor: remarks::face_value_minor(self.face_value, currency, &mut errors).flatten(),
        };
        match (title, price, currency) {
            (Some(title), Some(price), Some(currency)) if errors.is_empty() => Ok(NewListing {
                new: NewTicket { title, price, currency, external_id, details },
                timing,
                delivery,
                remarks,
            }),
            _ => Err(errors),
        }
    }
}

const BAD_TEXT: &str = "Must be a string, neither empty nor too long";

/// Reads an optional human-readable string.
fn short_text(errors: &mut FieldErrors, raw: Raw, field: &'static str) -> Option<String> {
    let fits = |text: &String| (1..=TEXT_CHARS_MAX).contains(&text.chars().count());
    errors.optional(raw, |raw| fields::text(raw).map(|text| tidy(&text)).filter(fits), field, BAD_TEXT)
}

/// Reads the seller's own id. It is compared byte by byte, so it is not normalised.
fn external_id(errors: &mut FieldErrors, raw: Raw) -> Option<String> {
    let read = |raw| fields::text(raw).map(|text| text.into_owned()).filter(|text| !text.is_empty());
    let id = errors.optional(raw, read, "externalId", BAD_TEXT)?;
    if id.chars().count() > EXTERNAL_ID_CHARS_MAX {
        errors.add("externalId", "invalid", format!("Use at most {EXTERNAL_ID_CHARS_MAX} characters"));
        return None;
    }
    Some(id)
}

#[cfg(test)]
mod tests {
    use utoipa::PartialSchema;

    use super::*;
    use holdfast_model::tickets::TicketView;

    fn members<T: PartialSchema>() -> Vec<String> {
        let schema = serde_json::to_value(T::schema()).expect("a schema is JSON");
        schema["properties"].as_object().expect("a ticket is an object").keys().cloned().collect()
    }

    #[test]
    fn every_described_member_is_known() {
        let described = [members::<TicketBody>(), members::<TicketView>()].concat();
        assert!(described.iter().any(|name| name == "timeZone"), "{described:?}");
        let known = crate::wire::fields::known_members::<TicketBody>();
        let unknown: Vec<_> = described.iter().filter(|name| !known.contains(&name.as_str())).collect();
        assert!(unknown.is_empty(), "{unknown:?}");
    }
}
