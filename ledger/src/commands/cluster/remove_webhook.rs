//! `RemoveWebhook`: ends the events to an address. By an operator, the cluster, or the notifications service if the
//! receiver reports that it is gone.
//!
//! Story: "webhooks are registered changed and removed".

use crate::entry::{Caller, Decided, Entry};
use crate::id::WebhookId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: WebhookId) -> Decided {
    caller.operator_or_notifications()?;
    if entry.state.store.get(Table::Webhooks, id.as_bytes())?.is_none() {
        return Err(Refusal::WebhookNotFound.into());
    }
    remove_rows(entry, id)?;
    Ok(Reply::Done)
}

pub(super) fn remove_rows<S: Write>(entry: &mut Entry<S>, id: WebhookId) -> Result<(), StoreError> {
    if entry.state.store.get(Table::Progress, id.as_bytes())?.is_some() {
        entry.state.remove(Table::Progress, id.as_bytes())?;
    }
    entry.state.remove(Table::Webhooks, id.as_bytes())
}
