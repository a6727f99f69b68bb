//! Webhooks and their last deliveries.

use std::borrow::Cow;

use holdfast_events::wire::Time as Moment;
use holdfast_events::wire::shapes::{EntityId, Time};
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::id::{UserId, WebhookId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A URL that events are delivered to.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Webhook)]
#[serde(rename_all = "camelCase")]
pub struct WebhookView<'a> {
    #[schema(value_type = EntityId)]
    pub id: WebhookId,
    /// A password in it is shown as `***`.
    #[schema(value_type = String)]
    pub url: Cow<'a, str>,
    /// The organiser to whose own sales the events are limited. Absent for an operator's webhook.
    #[schema(value_type = Option<EntityId>)]
    pub organiser_id: Option<UserId>,
    /// The event types to deliver. Empty means all.
    pub event_types: Vec<Cow<'static, str>>,
    /// The secret that deliveries are signed with (Standard Webhooks). Shown once, when it is new.
    pub secret: Option<Cow<'a, str>>,
    pub created_at: Rfc3339,
    pub updated_at: Rfc3339,
    /// When the webhook was disabled. Absent while it is enabled.
    pub disabled_at: Option<Rfc3339>,
    /// Why the webhook was disabled.
    pub disabled_reason: Option<Cow<'a, str>>,
    /// The time until which deliveries are also signed with the previous secret. Absent if there is no such secret.
    pub former_secret_until: Option<Rfc3339>,
    /// The receiver's last response. Only the list has it, and the two numbers below.
    pub last_answer: Option<LastAnswer>,
    /// The number of events that the receiver has not accepted yet.
    pub waiting: Option<u64>,
    /// The number of events that the receiver did not accept within three days. They can be redelivered.
    pub missed: Option<u64>,
}

/// The last response of a webhook's receiver.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = WebhookAnswer)]
pub struct LastAnswer {
    #[schema(value_type = Time)]
    pub at: Moment,
    /// The HTTP status; absent if the receiver did not respond.
    pub status: Option<u16>,
    /// Why there was no response.
    pub error: Option<String>,
}

impl LastAnswer {
    pub fn time(&self) -> Rfc3339 {
        rfc3339(self.at.ms)
    }

    pub fn is_good(&self) -> bool {
        self.status.is_some_and(|status| (200..300).contains(&status))
    }

    /// Returns the response in words.
    pub fn label(&self) -> String {
        match (self.status, &self.error) {
            (Some(status), _) if self.is_good() => format!("Accepted ({status})"),
            (Some(status), _) => format!("Rejected ({status})"),
            (None, Some(error)) => format!("No response: {error}"),
            (None, None) => "No response".into(),
        }
    }
}

impl WebhookView<'_> {
    pub fn events(&self) -> String {
        if self.event_types.is_empty() { "All events".into() } else { self.event_types.join(", ") }
    }

    pub fn missed(&self) -> u64 {
        self.missed.unwrap_or_default()
    }
}
