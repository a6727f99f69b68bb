//! Emails about a live lock. Most buyers pay at once, so this email is delayed by a few minutes, and skipped if they
//! have paid.
//!
//! The delay uses a consumer of its own, which reads only `order:created`. It sleeps until its oldest event is due, so
//! the backlog stays in the broker: it takes no memory here, and delays no other email.

use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::consumer::Handler;
use holdfast_model::orders::OrderView;
use tokio::sync::watch;

use super::prelude::*;

const LOCKED: Template = Template::limited("locked", "reminders");
const TURN: Template = Template::limited("turn", "offers");
pub(super) const TEMPLATES: &[Template] = &[LOCKED, TURN];

/// Returns the expiry time of the lock that an event creates, unless that has passed. The service may start long after
/// the nodes. The customer of a hold pays elsewhere, and gets no email about it.
fn lock_end_ms(mailer: &Mailer, received: &Received) -> Option<u64> {
    let (EventType::OrderCreated, Body::Order(order)) = received.kind() else { return None };
    Some(order.expires_at.ms).filter(|end_ms| order.hold.is_none() && *end_ms > mailer.api.now_s() * 1_000)
}

/// Notifies a party from a waiting list immediately: the ledger has placed their order, and they may not be at the
/// page.
pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let Some(end_ms) = lock_end_ms(mailer, received) else { return Ok(()) };
    if !is_from_waiting_list(mailer, received).await? {
        return Ok(());
    }
    let Some(order) = Order::read_live(&mailer.api, OrderId(about.entity)).await? else { return Ok(()) };
    mailer.locale(&order.language).await?.scope(tell_turn(mailer, about, order, end_ms)).await
}

/// Reads the order if its event is older than version 12 of the cluster.
async fn is_from_waiting_list(mailer: &Mailer, received: &Received) -> Result<bool, HandlerError> {
    let Body::Order(order) = &received.message.body else { return Ok(false) };
    if let Some(known) = order.from_waiting_list {
        return Ok(known);
    }
    // The origin never changes, so any state that has the order will do.
    let view = match mailer.api.get::<OrderView>(&format!("/api/services/orders/{}?consistency=stale", order.id)).await
    {
        Ok(view) => Some(view),
        Err(_) => read_order(&mailer.api, order.id).await?,
    };
    Ok(view.is_some_and(|view| view.from_waiting_list))
}

async fn tell_turn(mailer: &Mailer, about: About<'_>, order: Order, end_ms: u64) -> Result<(), HandlerError> {
    let (purchase, span) = (order.purchase(), duration(end_ms.saturating_sub(about.time_ms)));
    let label = if purchase.is_free { t!("confirm-now") } else { t!("pay-now") };
    let reason = t!("email-joined-waiting-list-event");
    let content = EmailContent::new(TURN, about, t!("email-turn-event", event = purchase.event), reason)
        .says(t!("email-tickets-become-free-held", duration = span))
        .says(t!("email-after-they-go-next"))
        .about_order(about, label, purchase);
    mailer.send(order.user_id, &content).await
}

/// The handler of the delaying consumer.
pub struct Unpaid {
    pub(in crate::notifications) mailer: Arc<Mailer>,
    /// The delay for a long lock. It is never more than a third of the lock.
    pub(in crate::notifications) delay: Duration,
    pub(in crate::notifications) stop: watch::Receiver<bool>,
}

impl Unpaid {
    async fn remind(&self, received: &Received) -> Result<(), HandlerError> {
        let site = self.mailer.site().await?;
        let (mailer, about) = (&*self.mailer, self.mailer.about(received, &site));
        let Some(end_ms) = lock_end_ms(mailer, received) else { return Ok(()) };
        let lock_ms = end_ms.saturating_sub(about.time_ms);
        let delay_ms = (self.delay.as_millis() as u64).min(lock_ms / 3);
        // This machine's clock may be behind the ledger's.
        let age_ms = (mailer.api.now_s() * 1_000).saturating_sub(about.time_ms);
        self.sleep(delay_ms.saturating_sub(age_ms)).await?;
        let order = Order::read_live(&mailer.api, OrderId(about.entity)).await?;
        let Some(order) = order.filter(|order| !order.from_waiting_list) else { return Ok(()) };
        let locale = mailer.locale(&order.language).await?;
        mailer
            .send(order.user_id, &locale.with(|| locked(about, order.purchase(), &duration(lock_ms - delay_ms))))
            .await
    }

    /// Waits, or gives the event back to the broker when the service stops.
    async fn sleep(&self, ms: u64) -> Result<(), HandlerError> {
        if ms == 0 {
            return Ok(());
        }
        let mut stop = self.stop.clone();
        tokio::select! {
            biased;
            () = tokio::time::sleep(Duration::from_millis(ms)) => Ok(()),
            _ = stop.wait_for(|raised| *raised) => Err(HandlerError::Later(Duration::ZERO, "the service stops".into())),
        }
    }
}

impl Handler for Unpaid {
    fn handle<'a>(&'a self, received: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>> {
        self.remind(received).boxed()
    }
}

fn locked(about: About<'_>, purchase: Purchase, span: &str) -> EmailContent {
    let content = EmailContent::new(
        LOCKED,
        about,
        t!("email-held-for-duration-event", duration = span, event = purchase.event),
        t!(BUYER),
    );
    if purchase.is_free {
        return content
            .says(t!("email-free-tickets-held-another", duration = span))
            .says(t!("email-if-do-not-confirm"))
            .about_order(about, t!("confirm-now"), purchase);
    }
    content.says(t!("email-tickets-held-another-their", duration = span)).says(t!("email-if-do-not-pay")).about_order(
        about,
        t!("pay-now"),
        purchase,
    )
}
