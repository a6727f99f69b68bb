//! "My tickets": the shows for which the visitor holds tickets, bought or received.

use askama::Template;
use axum::response::Response;
use holdfast_model::users::GuestOrdersView;

use super::wallet::Wallet;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::held::Group;
use crate::ui::views::{Order, Show};
use crate::ui::visit::Visit;

/// The newest orders, among which those for a cancelled show are named.
const ORDERS: &str = "/api/orders?limit=50";

#[derive(Template)]
#[template(path = "my_tickets.html")]
struct ListPage {
    chrome: Chrome,
    upcoming: Vec<Group>,
    /// The latest show first.
    past: Vec<Group>,
    /// Each with the id of the visitor's order.
    cancelled: Vec<(Show, String)>,
    is_whole: bool,
    /// Guests have ordered with the account's confirmed address since it last signed in.
    has_guest_orders: bool,
}

/// `GET /my/tickets`. The service worker shows its copy of this page for any page that cannot be loaded.
pub async fn show(visit: Visit) -> Result<Response, PageError> {
    let Wallet { groups, is_whole } = Wallet::read(&visit).await?;
    let cancelled = cancelled(&visit, &groups).await;
    let (mut past, upcoming): (Vec<Group>, _) = groups.into_iter().partition(|it| it.has_passed(visit.now_ms()));
    past.reverse();
    let (chrome, has_guest_orders) = (Chrome::new(&visit, "tickets"), has_guest_orders(&visit).await);
    ok(&ListPage { chrome, upcoming, past, cancelled, is_whole, has_guest_orders })
}

async fn has_guest_orders(visit: &Visit) -> bool {
    let request = visit.api.get("/api/users/me/guest-orders").uncounted();
    visit.account().is_some() && request.json::<GuestOrdersView>().await.is_ok_and(|orders| orders.found)
}

/// Returns the coming shows that the visitor has paid for and that are cancelled. Their tickets are not held any more.
async fn cancelled(visit: &Visit, held: &[Group]) -> Vec<(Show, String)> {
    let orders: Vec<Order> = visit.api.get(ORDERS).uncounted().json().await.unwrap_or_default();
    let (mut seen, mut cancelled): (Vec<_>, _) = (held.iter().map(|it| it.first().key()).collect(), Vec::new());
    for order in &orders {
        let is_paid = order.is_complete() || order.is_refunded();
        let coming = order.tickets.first().filter(|line| is_paid && line.seat.starts_ms() > Some(visit.now_ms()));
        let Some(id) = coming.and_then(|line| line.seat.show_id).filter(|id| !seen.contains(&id.0)) else {
            continue;
        };
        seen.push(id.0);
        let show = visit.api.show_uncounted(id).await.ok().filter(Show::is_cancelled);
        cancelled.extend(show.map(|show| (show, order.id.to_string())));
    }
    cancelled
}
