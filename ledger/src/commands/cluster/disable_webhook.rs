//! `DisableWebhook`: stops the events to an address until it is enabled again. Since version 2 of the cluster.
//!
//! By an operator, the cluster, or the notifications service if the receiver reports that it is gone.
//!
//! Story: "a webhook is disabled and enabled again".

use crate::entities::{Disabled, Webhook};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::WebhookId;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::validate::check_provider_text;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: WebhookId, reason: &str) -> Decided {
    caller.operator_or_notifications()?;
    check_provider_text(reason, Field::Failure)?;
    let webhook: Option<Webhook> = entry.state.row(Table::Webhooks, id.as_bytes())?;
    let webhook = webhook.ok_or(Refusal::WebhookNotFound)?;
    if webhook.disabled.is_some() {
        return unchanged();
    }
    let disabled = Some(Disabled { reason: reason.to_string(), at_ms: entry.now_ms() });
    entry.state.put(Table::Webhooks, id.as_bytes(), &Webhook { disabled, ..webhook })?;
    Ok(Reply::Webhook { webhook: id })
}
