//! The email with the tickets of an order, after staff have exchanged some.

use std::collections::BTreeSet;

use holdfast_events::order_number::order_number;
use holdfast_model::days::DayView;
use holdfast_model::display;
use holdfast_model::passes::CalendarKey;
use holdfast_model::times::ms;

use super::prelude::*;
use crate::notifications::content::CancelledEntry;
use crate::notifications::format::Details;
use crate::notifications::passes::Pass;
use crate::notifications::shows::read_show;

/// The most dates whose calendar entries one email cancels.
const CANCELLED_MAX: usize = 3;

const EXCHANGED: Template =
    Template::limited_if_free("tickets-exchanged", "free-exchanges").telling_buyer(ToBuyer::Change);
pub(super) const TEMPLATES: &[Template] = &[EXCHANGED];

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    if received.kind().0 != EventType::OrderExchanged {
        return Ok(());
    }
    let Some(order) = mailer.order(OrderId(about.entity)).await? else { return Ok(()) };
    mailer.locale(&order.language).await?.scope(send_tickets(mailer, about, order)).await
}

async fn send_tickets(mailer: &Mailer, about: About<'_>, order: Order) -> Result<(), HandlerError> {
    let held = mailer.held(order.user_id, &order.ticket_ids()).await?;
    let Some(tickets) = mailer.tickets(&held).await? else { return Ok(()) };
    let content =
        EmailContent::new(EXCHANGED, about, t!("email-your-new-tickets-event", event = tickets.event), t!(BUYER))
            .says(t!("email-box-office-exchanged-tickets"));
    let content = order.exchanged.iter().map(no_longer_valid).fold(content, EmailContent::says);
    let cancelled_entries = left_dates(mailer, about, &order).await?;
    let content = EmailContent { cancelled_entries, order: Some(order.id), ..content }
        .says(t!("email-tickets-order-now-nothing"))
        .lists(Purchase { is_free: order.purchase().is_free, ..tickets })
        .line(t!("order-number-order-number"), order_number(&order.id.to_string()))
        .leads_in(about, t!("email-show-your-tickets"), "/my/tickets", Opens::order(order.id));
    mailer.send_with_tickets(order.user_id, content, &held, None).await
}

fn no_longer_valid(old: &Details) -> String {
    t!("email-no-longer-valid", event = old.event_and_day(), ticket = old.short_name())
}

/// Returns the calendar entries that a buyer with these tickets of a show has: the numbers of days, or `None` for the
/// whole show.
fn entries_of(tickets: &[&Details]) -> BTreeSet<Option<u32>> {
    let days = tickets.iter().flat_map(|ticket| &ticket.seat.admits.day_times).map(|day| Some(day.number));
    let mut entries: BTreeSet<_> = days.collect();
    if tickets.iter().any(|ticket| ticket.seat.admits.days.is_none()) || (entries.is_empty() && !tickets.is_empty()) {
        entries.insert(None);
    }
    entries
}

/// Returns the calendar entries of the coming dates and days that the order has left, and for which its buyer has no
/// ticket.
async fn left_dates(mailer: &Mailer, about: About<'_>, order: &Order) -> Result<Vec<CancelledEntry>, HandlerError> {
    let path = format!("/api/services/users/{}/tickets?upcoming=true", order.user_id);
    let Some(held) = found(mailer.api.get::<Vec<Pass>>(&path).await)? else { return Ok(Vec::new()) };
    let held = Vec::from_iter(held.iter().map(Pass::details));
    let (mut seen, mut entries, mut dates) = (BTreeSet::new(), Vec::new(), 0);
    for id in order.exchanged.iter().rev().filter_map(|old| old.seat.show_id) {
        if dates == CANCELLED_MAX || !seen.insert(id) {
            continue;
        }
        let old: Vec<&Details> = order.exchanged.iter().filter(|it| it.seat.show_id == Some(id)).collect();
        let kept: Vec<&Details> = held.iter().filter(|it| it.seat.show_id == Some(id)).collect();
        let left = &entries_of(&old) - &entries_of(&kept);
        if left.is_empty() {
            continue;
        }
        let Some(show) = read_show(&mailer.api, id).await? else { continue };
        let whole = show.details();
        let is_coming = |day: &&DayView| left.contains(&Some(day.number)) && ms(day.starts_at) > about.time_ms;
        let mut coming: Vec<Details> = show.day_times.iter().filter(is_coming).map(|day| whole.on(day)).collect();
        if left.contains(&None) && old.iter().any(|it| it.seat.starts_at.is_some_and(|at| ms(at) > about.time_ms)) {
            coming.push(whole);
        }
        dates += usize::from(!coming.is_empty());
        // With the same sequence, the later file wins, so a ticket that they buy later restores the entry.
        let key = CalendarKey { id: display::calendar_id_of_show(id), sequence: show.version };
        entries.extend(coming.into_iter().map(|details| CancelledEntry { key: key.clone(), details }));
    }
    Ok(entries)
}
