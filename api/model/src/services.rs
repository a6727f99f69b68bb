//! The bodies that only the notifications service reads.

use std::borrow::Cow;

use holdfast_events::wire::Price;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::entities::{ConsumerId, Progress, SummaryLine};
use holdfast_ledger::id::{ShowId, UserId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::organisers::RoleName;
use crate::seasons::SeasonNoticeView;
use crate::seat::SeatView;
use crate::seen_ticket::SeenTicket;

/// The email address of a user.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Contact)]
#[serde(rename_all = "camelCase")]
pub struct ContactView {
    #[schema(value_type = EntityId)]
    pub id: UserId,
    /// `null` for an erased account.
    #[serialize_always]
    pub email: Option<String>,
    #[serde(default)]
    #[schema(required = true)]
    pub verified: bool,
    pub banned: bool,
    pub erased: bool,
    /// Whether an operator has approved the account as a seller, so that no daily limit applies to its buyers' emails.
    #[serde(default)]
    #[schema(required = true)]
    pub approved: bool,
    /// The URL that opens the orders which the email is about. Present for a guest who has given an address.
    pub guest_link: Option<String>,
    /// `true`: for an hour, that link proves the address and opens all its orders.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub guest_link_proves: bool,
    /// The language that the user has used last.
    pub language: Option<String>,
    /// Present if the user gets one summary a day of the sales after this time, in place of an email for each.
    pub sales_summary_since: Option<Rfc3339>,
}

/// A link to put in an email. Opening it confirms the recipient's request.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Link)]
#[serde(rename_all = "camelCase")]
pub struct LinkView {
    /// `reset` or `verify`.
    pub purpose: Cow<'static, str>,
    pub url: String,
    pub expires_at: Rfc3339,
}

/// A job's message, and its show as it is now.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Announcement)]
#[serde(rename_all = "camelCase")]
pub struct AnnouncementView<'a> {
    /// A later move or the cancellation has made the job's notices obsolete.
    pub superseded: bool,
    /// May be empty.
    pub message: Cow<'a, str>,
    pub name: Cow<'a, str>,
    /// May be empty.
    pub venue: Cow<'a, str>,
    pub time_zone: Option<Cow<'a, str>>,
    pub starts_at: Rfc3339,
    pub doors_at: Option<Rfc3339>,
    /// Until then, payers who bought before the last move are refunded on request.
    pub refunds_end_at: Option<Rfc3339>,
    /// Present if it is a message to the holders of a season.
    pub season: Option<SeasonNoticeView>,
}

impl AnnouncementView<'_> {
    fn seat(&self) -> SeatView<'static> {
        let venue = Some(self.venue.to_string()).filter(|venue| !venue.is_empty());
        SeatView::starting(Some(self.starts_at), venue, self.time_zone.as_deref().map(String::from))
    }

    /// Returns the show as a ticket without a seat.
    pub fn details(&self, id: ShowId) -> SeenTicket<'static> {
        SeenTicket { title: self.name.to_string().into(), seat: SeatView { show_id: Some(id), ..self.seat() } }
    }

    /// Formats a time in the venue's time zone.
    pub fn time(&self, time: Rfc3339) -> String {
        self.seat().at_venue(&time).text
    }
}

/// A seller's sales of one day, before refunds.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = SalesSummary)]
pub struct SummaryView<'a> {
    /// The time of the first sale.
    pub from: Rfc3339,
    pub lines: Vec<SummaryLineView<'a>>,
}

/// The sales of one show in one currency.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = SalesSummaryLine)]
#[serde(rename_all = "camelCase")]
pub struct SummaryLineView<'a> {
    /// The show. Absent in the line of all shows beyond the first 20.
    pub name: Option<Cow<'a, str>>,
    pub starts_at: Option<Rfc3339>,
    pub time_zone: Option<Cow<'a, str>>,
    pub tickets: u64,
    pub amount: Price,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
}

impl<'a> SummaryLineView<'a> {
    pub fn new(line: &'a SummaryLine) -> SummaryLineView<'a> {
        let show = line.show.as_ref();
        SummaryLineView {
            name: show.map(|show| Cow::from(&show.name)),
            starts_at: show.and_then(|show| show.starts_ms).map(rfc3339),
            time_zone: show.and_then(|show| show.zone.as_deref()).map(Cow::from),
            tickets: line.tickets,
            amount: Price::new(line.amount_minor, line.currency),
            currency: line.currency,
        }
    }
}

/// The data for the email about an open transfer.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct TransferInvitation {
    pub email: String,
    pub link: String,
    /// The sender's email address, if it is verified.
    pub sender_email: Option<String>,
    /// The address that the sender has given, if it is not verified.
    pub unverified_sender_email: Option<String>,
}

/// The URL for `List-Unsubscribe`. A `POST` to it ends the watch.
#[derive(Serialize, Deserialize, ToSchema)]
pub struct UnsubscribeLink {
    pub url: String,
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct EventLineage {
    /// `null` if the ledger has stored no event from that number on.
    pub lineage: Option<u16>,
}

/// The data for the email with an invitation, or with the link that confirms a contact address.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct OrganiserLink {
    pub email: String,
    pub url: String,
    pub organiser_name: String,
    /// Present in an invitation.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "crate::unknown::option")]
    pub role: Option<RoleName>,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = ConsumersProgress)]
pub struct ProgressView {
    /// With the lineage, it begins the id of each event that the progress is about.
    pub cluster: String,
    pub lineage: u16,
    #[schema(value_type = Vec<Vec<serde_json::Value>>)]
    pub consumers: Vec<(ConsumerId, Progress)>,
    /// The progress from before a restore, of consumers that have not reported since. Their next report replaces it.
    #[schema(value_type = Vec<Vec<serde_json::Value>>)]
    // `None` from a node of 0.7.0, which cannot tell.
    pub earlier: Option<Vec<(ConsumerId, Progress)>>,
}

/// Something that is wrong with the shop.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = ShopProblem)]
#[serde(rename_all = "camelCase")]
pub struct ProblemView {
    /// The node that has it, or has found it.
    pub node_id: u64,
    /// As in the metric `holdfast_problems`. Later releases may add kinds.
    pub kind: String,
    /// What buyers notice, and what to do.
    pub message: String,
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct ProblemsToEmail {
    pub problems: Vec<ProblemView>,
    /// The email addresses of the operators who may act.
    pub recipients: Vec<String>,
}

/// A URL that events are delivered to, with the secret that signs them.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ServiceWebhook {
    #[schema(value_type = EntityId)]
    pub id: String,
    pub url: String,
    pub secret: String,
    /// All secrets that sign a delivery, the current one first. For a day after a rotation there are two.
    pub secrets: Vec<String>,
    /// The organiser to whose own sales the events have to be limited.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<EntityId>)]
    pub organiser_id: Option<UserId>,
    /// Nothing is delivered until the webhook is enabled again, or its organiser's ban ends.
    pub disabled: bool,
    /// The event types to deliver. Empty means all.
    pub event_types: Vec<Cow<'static, str>>,
    pub created_at: Rfc3339,
    pub updated_at: Rfc3339,
}
