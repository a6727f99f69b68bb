//! Listings, the notes and face values of loose tickets, and merges of open shows.

use std::borrow::Cow;

use holdfast_events::wire::Price;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::Rfc3339;
use holdfast_language::t;
use holdfast_ledger::entities::{FaceValues, Remarks, Split};
use holdfast_ledger::id::{OrderId, TicketId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::amounts::money;
use crate::labels::in_one_line;
use crate::orders::{LineView, OrderView};
use crate::seat::SeatView;
use crate::shows::ShowView;
use crate::tickets::TicketView;

/// The quantities in which a listing sells.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = Split)]
#[serde(rename_all = "snake_case")]
pub enum SplitName {
    #[default]
    Any,
    /// An order leaves no single ticket behind.
    NoSingle,
    /// All free tickets, or none.
    Whole,
}

impl From<Split> for SplitName {
    fn from(split: Split) -> SplitName {
        match split {
            Split::Any => SplitName::Any,
            Split::NoSingle => SplitName::NoSingle,
            Split::Whole => SplitName::Whole,
        }
    }
}

impl From<SplitName> for Split {
    fn from(name: SplitName) -> Split {
        match name {
            SplitName::Any => Split::Any,
            SplitName::NoSingle => Split::NoSingle,
            SplitName::Whole => Split::Whole,
        }
    }
}

/// The listing that a ticket is in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ListedWith {
    #[serde(deserialize_with = "crate::unknown::value")]
    pub split: SplitName,
    /// All its tickets, whatever their status.
    #[schema(value_type = Vec<EntityId>)]
    pub ticket_ids: Vec<TicketId>,
}

/// Tickets that were listed together, or one that was listed alone. The price, the note and the face value are those of
/// the tickets on sale or locked, or without any, of the withdrawn ones, or else of all. So are the event and the place.
/// Each is absent if these tickets differ in it.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Listing)]
#[serde(rename_all = "camelCase")]
pub struct ListingView<'a> {
    /// A locked ticket counts with its next price.
    pub price: Option<Price>,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub note: Option<Cow<'a, str>>,
    pub face_value: Option<Price>,
    pub event_name: Option<Cow<'a, str>>,
    pub venue: Option<Cow<'a, str>>,
    pub starts_at: Option<Rfc3339>,
    pub time_zone: Option<Cow<'a, str>>,
    pub section: Option<Cow<'a, str>>,
    pub row: Option<Cow<'a, str>>,
    /// Absent for a ticket that was listed alone.
    #[serde(default, deserialize_with = "crate::unknown::option")]
    pub split: Option<SplitName>,
    /// The numbers of its available tickets that one order can take now.
    pub quantities: Vec<u32>,
    pub tickets: Vec<TicketView<'a>>,
}

/// The note and the face value of a ticket.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
#[schema(as = Remarks)]
#[serde(rename_all = "camelCase")]
pub struct RemarksView<'a> {
    pub note: Option<Cow<'a, str>>,
    pub face_value: Option<Price>,
}

impl RemarksView<'_> {
    pub fn of(remarks: &Remarks, currency: Currency) -> RemarksView<'_> {
        let face_value = remarks.face_value_minor.map(|minor| Price::new(minor, currency));
        RemarksView { note: remarks.note.as_deref().map(Cow::from), face_value }
    }
}

/// `Restricted view · Face value $45.00`. Empty without both.
pub fn remarks_label(note: Option<&str>, face_value: Option<Price>, currency: Currency) -> String {
    let face_value = face_value.map(|amount| t!("listing-face-value", amount = money(amount, currency)));
    in_one_line(&[note.unwrap_or_default().into(), face_value.unwrap_or_default()])
}

impl<'a> OrderView<'a> {
    /// Returns the note and the face value of one of its tickets in one line.
    pub fn line_remarks(&self, line: &LineView<'a>) -> String {
        remarks_label(line.note.as_deref(), line.face_value, self.currency)
    }

    /// Returns a sentence with what its changed tickets were sold as. It has their seats only if these have changed.
    pub fn bought_as_label(&self) -> Option<String> {
        let event = |seat: &SeatView<'_>| {
            in_one_line(&[seat.event_beside(""), seat.starts().map(|starts| starts.text).unwrap_or_default()])
        };
        let mut labels = Vec::new();
        for line in &self.tickets {
            let label = match &line.bought_as {
                Some(was) if was.seat.place() != line.seat.place() => was.seat.in_full(&was.title),
                Some(was) if event(&was.seat) != event(&line.seat) => event(&was.seat),
                _ => continue,
            };
            if !label.is_empty() && !labels.contains(&label) {
                labels.push(label);
            }
        }
        (!labels.is_empty()).then(|| t!("listing-bought-as", tickets = labels.join("; ")))
    }

    /// Returns `None` unless its payer can ask for a refund because a loose ticket has changed since the sale, and else
    /// whether such a ticket was sent. That one is not refunded at once.
    pub fn changed_ticket_is_sent(&self) -> Option<bool> {
        let lines = self.tickets.iter().filter(|line| line.changed_after_sale && line.refundable_until.is_none());
        lines.map(|line| line.sent_at.is_some()).max().filter(|_| !self.is_free())
    }
}

/// Whether the seller of a loose ticket has to state its face value.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = FaceValues)]
#[serde(rename_all = "snake_case")]
pub enum FaceValuesName {
    #[default]
    Optional,
    Required,
    /// It is required, and no price is above it.
    HighestPrice,
}

impl From<FaceValues> for FaceValuesName {
    fn from(rule: FaceValues) -> FaceValuesName {
        match rule {
            FaceValues::Optional => FaceValuesName::Optional,
            FaceValues::Required => FaceValuesName::Required,
            FaceValues::HighestPrice => FaceValuesName::HighestPrice,
        }
    }
}

impl From<FaceValuesName> for FaceValues {
    fn from(name: FaceValuesName) -> FaceValues {
        match name {
            FaceValuesName::Optional => FaceValues::Optional,
            FaceValuesName::Required => FaceValues::Required,
            FaceValuesName::HighestPrice => FaceValues::HighestPrice,
        }
    }
}

/// The operator's rules for loose tickets.
#[derive(Default, Serialize, Deserialize, ToSchema)]
#[schema(as = ListingPolicy)]
#[serde(rename_all = "camelCase")]
pub struct ListingPolicyView {
    pub face_values: FaceValuesName,
}

/// What the merge of one open show into another would do now.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = MergePreview)]
#[serde(rename_all = "camelCase")]
pub struct MergePreviewView<'a> {
    pub show: ShowView<'a>,
    /// The number of people with a ticket for it.
    pub buyers: u32,
    pub into: ShowView<'a>,
    pub into_buyers: u32,
    /// The unsent tickets whose deadline would pass within a day. If it has passed, the buyer is refunded at once.
    pub deadlines: Vec<CloseDeadline<'a>>,
    /// The tickets that stay behind, because the other show has their seats.
    pub staying: Vec<StayingTicket<'a>>,
    /// `true`: the numbers and lists may lack some, because a show has sold over 2,000 tickets, both list over 2,000 seats,
    /// or a list has over 100 rows.
    pub partial: bool,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct CloseDeadline<'a> {
    pub ticket: TicketView<'a>,
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    /// The deadline after the merge.
    pub send_by: Rfc3339,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct StayingTicket<'a> {
    pub ticket: TicketView<'a>,
    /// The other show's ticket for the same seat. Absent if this one only stays with the rest of its order or listing.
    #[schema(value_type = Option<EntityId>)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub other_ticket_id: Option<TicketId>,
}

/// What is left of a merge.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = MergeProgress)]
#[serde(rename_all = "camelCase")]
pub struct MergeProgressView {
    /// `false`: repeat the request.
    pub done: bool,
    /// The tickets of the old show that are on sale, locked or sold.
    pub tickets_left: u32,
}
