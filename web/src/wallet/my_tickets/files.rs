//! The files of a visitor's tickets: the PDF, the calendar file, and one HTML file that needs no network.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use askama::Template;
use axum::extract::Path;
use axum::response::{IntoResponse, Response};
use holdfast_api::app::worker_pool::{PoolLimits, WorkerPool};
use holdfast_api::for_pages::CalendarKey;
use holdfast_printing::{calendar, pdf};
use http::{HeaderValue, header};

use super::wallet::Wallet;
use crate::client::api::{encoded, read_or_stale};
use crate::client::error::PageError;
use crate::shop::calendar::calendar_file;
use crate::ui::chrome::ok;
use crate::ui::held::{Held, HeldExt, ShowFacts};
use crate::ui::money::AmountExt;
use crate::ui::views::{SeatExt, Ticket, order_number};
use crate::ui::visit::Visit;

/// A PDF takes milliseconds, so it does not wait behind an import. One runs at a time, which leaves buyers a core.
static PRINTING: LazyLock<WorkerPool> = LazyLock::new(|| {
    let full = "64 PDFs are being made or waiting, which is this node's limit";
    WorkerPool::new(PoolLimits { running_max: 1, queued_max: 64, queued_per_user_max: 2, full })
});

/// Returns the visitor's tickets that `id` names and that have a code. There is at least one.
async fn named(visit: &Visit, id: &str) -> Result<Vec<Held>, PageError> {
    let mut tickets = Wallet::read(visit).await?.named(visit, id).await;
    tickets.retain(|ticket| ticket.token.is_some());
    if tickets.is_empty() { Err(PageError::no_page()) } else { Ok(tickets) }
}

async fn of_order(visit: &Visit, id: &str) -> Result<Vec<Held>, PageError> {
    visit.buyer()?;
    read_or_stale(&visit.api, &format!("/api/orders/{}/tickets", encoded(id)), &[]).await.0?.json()
}

fn attachment(mut response: Response, name: &str) -> Result<Response, PageError> {
    let name = HeaderValue::try_from(format!("attachment; filename=\"{name}\"")).map_err(|_| PageError::no_page())?;
    response.headers_mut().insert(header::CONTENT_DISPOSITION, name);
    Ok(response)
}

/// `GET /my/tickets/{id}/tickets.pdf`
pub async fn pdf(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let tickets = named(&visit, &id).await?;
    let name = format!("tickets-{}.pdf", tickets[0].order_number);
    // The visitor's locale belongs to this task, so times and prices are formatted here.
    let shown = |ticket: Held| {
        let starts = ticket.seat.starts().map(|starts| starts.text).unwrap_or_default();
        let paid = ticket.price.as_ref().filter(|price| price.minor(ticket.currency) != Some(0));
        let price = paid.map(|price| price.shown(ticket.currency.code())).unwrap_or_default();
        (ticket, starts, price)
    };
    let tickets: Vec<_> = tickets.into_iter().map(shown).collect();
    let (site, brand) = (visit.pages.app.settings.public_url.clone(), visit.brand.clone());
    let print = move || {
        let mut pages = Vec::with_capacity(tickets.len());
        for (ticket, starts, price) in tickets {
            pages.extend(ticket.qr_code(&site)?.map(|code| pdf_page(ticket, starts, price, code)));
        }
        let colour = brand.accent.as_ref().map_or("", |accent| &accent.light);
        pdf::tickets(pdf::Shop { name: &brand.name, colour }, &pages).map_err(|error| {
            tracing::error!(%error, "a ticket could not be printed");
            PageError::ours()
        })
    };
    let file = PRINTING.run(visit.buyer()?.id.parse().ok(), print).await.map_err(|error| PageError::from(&error))??;
    attachment(([(header::CONTENT_TYPE, pdf::CONTENT_TYPE)], file).into_response(), &name)
}

fn pdf_page(ticket: Held, starts: String, price: String, code: holdfast_printing::Code) -> pdf::Ticket {
    pdf::Ticket {
        show: ticket.name().into(),
        kind: ticket.kind().into(),
        starts,
        venue: ticket.seat.venue.unwrap_or_default().into_owned(),
        section: ticket.seat.section.unwrap_or_default().into_owned(),
        row: ticket.seat.row.unwrap_or_default().into_owned(),
        seat: ticket.seat.seat.unwrap_or_default().into_owned(),
        order_number: ticket.order_number,
        price,
        code,
    }
}

/// `GET /my/tickets/{id}/calendar.ics`
pub async fn calendar(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    calendar_of(&visit, &named(&visit, &id).await?).await
}

/// `GET /orders/{id}/calendar.ics`
pub async fn calendar_of_order(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    match of_order(&visit, &id).await {
        Err(error) if error.status == http::StatusCode::CONFLICT => Err(PageError::no_page()),
        tickets => calendar_of(&visit, &tickets?).await,
    }
}

async fn calendar_of(visit: &Visit, tickets: &[Held]) -> Result<Response, PageError> {
    let (mut entries, mut keys) = (Vec::new(), BTreeMap::<(u64, &str), CalendarKey>::new());
    for ticket in tickets {
        let Some(starts_ms) = ticket.seat.starts_ms() else { continue };
        // The first ticket of an event identifies its entry.
        let key = match keys.get(&(starts_ms, ticket.name())) {
            Some(key) => key.clone(),
            None => calendar_key(visit, ticket).await?,
        };
        keys.insert((starts_ms, ticket.name()), key.clone());
        entries.push(calendar::Entry {
            identity: key.id,
            sequence: key.sequence,
            name: ticket.name().into(),
            starts_ms,
            venue: ticket.seat.venue.as_deref().unwrap_or_default().to_string(),
            seat: ticket.seat.place(),
            page: format!("/my/tickets/{}", ticket.ticket_id),
            is_cancelled: false,
        });
    }
    calendar_file(visit, &entries)
}

async fn calendar_key(visit: &Visit, ticket: &Held) -> Result<CalendarKey, PageError> {
    if let Some(show) = &ticket.seat.show_id {
        let show = ShowFacts::read(&visit.api, &show.to_string()).await?;
        if show.organiser_id.is_some() {
            return Ok(CalendarKey::of_show(&show.id, show.version));
        }
    }
    let path = format!("/api/tickets/{}?consistency=stale", ticket.ticket_id);
    let Ticket { version, .. } = visit.api.get(path).uncounted().json().await?;
    Ok(CalendarKey::of_ticket(&ticket.order_id.to_string(), &ticket.ticket_id.to_string(), version))
}

#[derive(Template)]
#[template(path = "door.html")]
struct DoorFile {
    number: String,
    /// Each ticket with its code as SVG.
    passes: Vec<(Held, String)>,
}

/// `GET /orders/{id}/door.html`: returns the file that earlier releases offered in place of the PDF.
pub async fn door(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let mut passes = Vec::new();
    for ticket in of_order(&visit, &id).await? {
        let code = ticket.qr_code(&visit.pages.app.settings.public_url)?;
        passes.extend(code.map(|code| (ticket, code.svg())));
    }
    let number = order_number(&id);
    let name = format!("tickets-{number}.html");
    attachment(ok(&DoorFile { number, passes })?, &name)
}
