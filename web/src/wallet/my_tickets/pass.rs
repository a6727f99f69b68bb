//! The ticket on the phone: the visitor's tickets for one show, each with its code on top.

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use http::{StatusCode, Uri};
use serde::Deserialize;

use super::shows::Shows;
use super::wallet::Wallet;
use crate::client::api::{encoded, read_or_stale};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::held::{Group, Held, qr_code};
use crate::ui::money::AmountExt;
use crate::ui::views::{Order, Seat, Show};
use crate::ui::visit::{Visit, go};

/// Tickets of one page. Each code is about a kilobyte, compressed.
const PAGE_TICKETS_MAX: usize = 20;

/// A ticket with its number among those of its show, from 1.
struct Pass {
    number: usize,
    ticket: Held,
    /// The code as SVG, so that the page needs no other file. `None` while the ticket is listed.
    code: Option<String>,
    /// Its seller has not sent it, and their account is closed.
    is_stranded: bool,
}

async fn is_stranded(visit: &Visit, ticket: &Held) -> bool {
    if !ticket.seat.is_sent_by_seller() {
        return false;
    }
    let order = visit.api.get(format!("/api/orders/{}", ticket.order_id)).uncounted().json::<Order>().await;
    order.is_ok_and(|order| order.tickets.iter().any(|line| line.id == ticket.ticket_id && line.seller_gone))
}

#[derive(Template)]
#[template(path = "my_ticket.html")]
struct PassPage {
    chrome: Chrome,
    /// The id in the page's URL.
    key: String,
    name: String,
    passes: Vec<Pass>,
    total: usize,
    show: Option<Show>,
    shows: Shows,
}

impl PassPage {
    /// Returns the URL of the ticket with this number, which may be on another page.
    fn link(&self, number: usize) -> String {
        let is_here = self.passes.iter().any(|pass| pass.number == number);
        if is_here { format!("#ticket-{number}") } else { address(&self.key, number - 1) }
    }

    fn picture(&self) -> Option<&str> {
        Some(&self.show.as_ref()?.picture.as_ref()?.small)
    }
}

/// Returns the URL of the ticket at this position in its group.
fn address(key: &str, at: usize) -> String {
    match (at / PAGE_TICKETS_MAX, at) {
        (_, 0) => format!("/my/tickets/{key}"),
        (0, _) => format!("/my/tickets/{key}#ticket-{}", at + 1),
        (page, _) => format!("/my/tickets/{key}?page={}#ticket-{}", page + 1, at + 1),
    }
}

#[derive(Template)]
#[template(path = "my_ticket_gone.html")]
struct GonePage {
    chrome: Chrome,
    cancelled: Option<Show>,
}

/// `GET /my/tickets/{id}`. The id of an order or a ticket leads to the page of its show, so that each ticket has one
/// URL under which it is saved.
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    #[derive(Default, Deserialize)]
    struct PageQuery {
        page: usize,
    }
    let wallet = Wallet::read(&visit).await?;
    let named = wallet.named(&visit, &id).await;
    let key = id.parse().ok();
    let is_key = |ticket: &Held| Some(ticket.key()) == key;
    let Some(first) = named.iter().find(|ticket| is_key(ticket)).or(named.first()) else {
        return gone(&visit, &id).await;
    };
    let tickets = match wallet.groups.iter().find(|group| group.tickets.iter().any(|it| it.is_named_by(&id))) {
        Some(_) if !is_key(first) && named.iter().any(|other| other.key() != first.key()) => {
            return Ok(go("/my/tickets"));
        }
        Some(Group { tickets }) if !is_key(first) => {
            let at = tickets.iter().position(|ticket| ticket.ticket_id == first.ticket_id);
            return Ok(go(&address(&first.key().to_string(), at.unwrap_or_default())));
        }
        Some(_) => named.iter().filter(|ticket| is_key(ticket)).collect::<Vec<_>>(),
        None => named.iter().collect(),
    };
    let Query(PageQuery { page }) = Query::try_from_uri(&uri).unwrap_or_default();
    render(&visit, &id, &tickets, page).await
}

/// Responds with one page of `tickets`, of which there is at least one. `id` names them in the URLes of their files.
async fn render(visit: &Visit, id: &str, tickets: &[&Held], page: usize) -> Result<Response, PageError> {
    let first = tickets[0];
    let skipped = (page.clamp(1, tickets.len().div_ceil(PAGE_TICKETS_MAX)) - 1) * PAGE_TICKETS_MAX;
    let mut passes = Vec::new();
    for (ticket, number) in tickets.iter().zip(1..).skip(skipped).take(PAGE_TICKETS_MAX) {
        let code = qr_code(ticket, &visit.pages.app.shop().public_url)?.map(|code| code.svg());
        passes.push(Pass { number, ticket: (*ticket).clone(), code, is_stranded: is_stranded(visit, ticket).await });
    }
    let show = match &first.seat.show_id {
        Some(show) if tickets.iter().all(|it| it.key() == show.0) => visit.api.show_uncounted(show).await.ok(),
        _ => None,
    };
    let listed: Vec<Held> = passes.iter().map(|pass| pass.ticket.clone()).collect();
    // The codes admit without these facts.
    let shows = Shows::of(visit, &listed).await.unwrap_or_default();
    let chrome = Chrome::new(visit, "tickets");
    ok(&PassPage { chrome, name: first.name().into(), key: id.into(), passes, total: tickets.len(), show, shows })
}

/// Responds with 404, on which the service worker deletes its copy.
async fn gone(visit: &Visit, id: &str) -> Result<Response, PageError> {
    let ticket = visit.api.get(format!("/api/tickets/{}", encoded(id))).uncounted().json::<Seat>();
    let show = ticket.await.ok().and_then(|seat| seat.show_id).map(|id| id.to_string());
    let cancelled = visit.api.show_uncounted(show.as_deref().unwrap_or(id)).await.ok().filter(Show::is_cancelled);
    page(StatusCode::NOT_FOUND, &GonePage { chrome: Chrome::new(visit, "tickets"), cancelled })
}

/// `GET /orders/{id}/tickets/{ticket}`: returns one ticket of an order.
pub async fn of_order(visit: Visit, Path((order, id)): Path<(String, String)>) -> Result<Response, PageError> {
    visit.buyer()?;
    let response = read_or_stale(&visit.api, &format!("/api/orders/{}/tickets", encoded(&order)), &[]).await;
    let tickets: Vec<Held> = response?.json()?;
    let ticket = tickets.iter().find(|ticket| Ok(ticket.ticket_id) == id.parse()).ok_or_else(PageError::no_page)?;
    render(&visit, &id, &[ticket], 1).await
}
