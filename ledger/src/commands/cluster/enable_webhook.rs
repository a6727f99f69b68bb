//! `EnableWebhook`: posts events to an address again. By an operator or the cluster. Since version 2 of the cluster.
//!
//! Story: "a webhook is disabled and enabled again".

use crate::entities::Webhook;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::WebhookId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: WebhookId) -> Decided {
    caller.operator()?;
    let webhook: Option<Webhook> = entry.state.row(Table::Webhooks, id.as_bytes())?;
    let webhook = webhook.ok_or(Refusal::WebhookNotFound)?;
    if webhook.disabled.is_none() {
        return unchanged();
    }
    entry.state.put(Table::Webhooks, id.as_bytes(), &Webhook { disabled: None, ..webhook })?;
    Ok(Reply::Webhook { webhook: id })
}
