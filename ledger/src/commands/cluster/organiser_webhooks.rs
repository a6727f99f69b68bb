//! `PutOrganiserWebhook` and `RemoveOrganiserWebhook`: an organiser's addresses for the events of their own sales. By
//! staff who may change shows. Since version 7 of the cluster.
//!
//! - URL and secret follow the rules of an operator's webhook. A change enables a disabled webhook.
//! - Only events about tickets, orders, refunds, shows and categories can be chosen.
//! - All organisers share a limit, so since version 9 a guest adds none.
//! - Another organiser's webhook, or an operator's, counts as not found. Operators see and remove all webhooks.
//!
//! Stories: "organisers have webhooks of their own", "a guest adds no webhook".

use super::put_webhook::{Put, check, write};
use super::remove_webhook::remove_rows;
use crate::entities::{Permission, Webhook};
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::id::{UserId, WebhookId};
use crate::limits::{ORGANISER_WEBHOOKS_MAX, WEBHOOKS_PER_ORGANISER_MAX};
use crate::outcome::{Bound, Field, Refusal, Reply};
use crate::query;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn put<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: Option<WebhookId>, put: &Put) -> Decided {
    let organiser = entry.workplace(caller, Permission::Shows)?;
    entry.check_may_sell(organiser)?;
    check(put)?;
    if !put.event_types.iter().all(|kind| kind.is_for_organisers()) {
        return Err(Refusal::Invalid { field: Field::EventTypes }.into());
    }
    if let Some(id) = id {
        let before = Webhook { disabled: None, ..own(entry, organiser, id)? };
        return write(entry, Some((id, before)), Some(organiser), put);
    }
    if entry.has(Feature::NoGuestWebhooks) && entry.user_required(organiser)?.guest.is_some() {
        return Err(Refusal::Forbidden.into());
    }
    let owners: Vec<_> = query::webhooks(entry.state)?.into_iter().filter_map(|(_, it)| it.organiser).collect();
    let own = owners.iter().filter(|owner| **owner == organiser).count();
    for (count, max) in [(own, WEBHOOKS_PER_ORGANISER_MAX), (owners.len(), ORGANISER_WEBHOOKS_MAX)] {
        if count >= max {
            return Err(Refusal::TooMany { what: Bound::Webhooks, max: max as u32 }.into());
        }
    }
    write(entry, None, Some(organiser), put)
}

pub(crate) fn remove<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: WebhookId) -> Decided {
    let organiser = entry.workplace(caller, Permission::Shows)?;
    own(entry, organiser, id)?;
    remove_rows(entry, id)?;
    Ok(Reply::Done)
}

/// Removes the webhooks of an erased organiser.
pub(crate) fn erase<S: Write>(entry: &mut Entry<S>, organiser: UserId) -> Result<(), StoreError> {
    let mut own = query::webhooks(entry.state)?.into_iter().filter(|(_, it)| it.organiser == Some(organiser));
    own.try_for_each(|(id, _)| remove_rows(entry, id))
}

fn own<S: Write>(entry: &Entry<S>, organiser: UserId, id: WebhookId) -> Result<Webhook, Stop> {
    let webhook: Option<Webhook> = entry.state.row(Table::Webhooks, id.as_bytes())?;
    Ok(webhook.filter(|webhook| webhook.organiser == Some(organiser)).ok_or(Refusal::WebhookNotFound)?)
}
