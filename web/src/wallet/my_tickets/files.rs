//! The files of a visitor's tickets: the PDF and the calendar file.

use std::collections::BTreeMap;

use axum::extract::Path;
use axum::response::{IntoResponse, Response};
use holdfast_language::Locale;
use holdfast_model::days::DayView;
use holdfast_model::display::ShowNotes;
use holdfast_model::passes::CalendarKey;
use holdfast_model::season_wording::{by_card, period};
use holdfast_printing::{Code, calendar, pdf};
use http::header;

use super::shows::Shows;
use super::wallet::Wallet;
use crate::client::api::{encoded, read_or_stale};
use crate::client::error::PageError;
use crate::shop::calendar::calendar_file;
use crate::ui::downloads::{PRINTING, attachment};
use crate::ui::held::{Held, qr_code};
use crate::ui::money::AmountExt;
use crate::ui::views::{Show, Ticket};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

/// A PDF with more pages is made among the large files, so that no buyer waits behind it.
const SMALL_PAGES_MAX: usize = 20;

/// Returns the visitor's tickets that `id` names and that have a code. There is at least one.
async fn named(visit: &Visit, id: &str) -> Result<Vec<Held>, PageError> {
    let mut tickets = Wallet::read(visit).await?.named(visit, id).await;
    tickets.retain(|ticket| ticket.token.is_some());
    if tickets.is_empty() { Err(PageError::no_page()) } else { Ok(tickets) }
}

async fn of_order(visit: &Visit, id: &str) -> Result<Vec<Held>, PageError> {
    visit.buyer()?;
    read_or_stale(&visit.api, &format!("/api/orders/{}/tickets", encoded(id)), &[]).await?.json()
}

/// `GET /my/tickets/{id}/tickets.pdf`
pub async fn pdf(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let mut tickets = named(&visit, &id).await?;
    // The file of one date may go to a friend, so only that of the whole order has the cards.
    for ticket in tickets.iter_mut().filter(|ticket| id.parse() != Ok(ticket.order_id)) {
        ticket.card = None;
    }
    pdf_of(&visit, tickets).await
}

/// Returns the PDF of tickets that have a code. Those that a card opens share its page.
pub async fn pdf_of(visit: &Visit, tickets: Vec<Held>) -> Result<Response, PageError> {
    let name = format!("tickets-{}.pdf", tickets.first().ok_or_else(PageError::no_page)?.order_number);
    // The visitor's locale belongs to this task, so times and prices are formatted here.
    let shown = |opened: Vec<&Held>| {
        let ticket = opened[0].clone();
        let starts = match ticket.card {
            Some(_) => period(opened.iter().map(|ticket| &ticket.seat)),
            None => ticket.seat.when().map(|starts| starts.text).unwrap_or_default(),
        };
        let paid = ticket.price.as_ref().filter(|price| price.minor(ticket.currency) != Some(0));
        let price = paid.map(|price| price.shown(ticket.currency.code())).unwrap_or_default();
        (ticket, starts, price)
    };
    let shows = Shows::of(visit, &tickets).await?;
    let (site, brand) = (visit.pages.app.shop().public_url.clone(), visit.brand.clone());
    // A file has one logo: that of its tickets' organiser, or else the shop's.
    let own = |ticket: &Held| {
        shows.get(ticket)?.seller.as_ref()?.logo.as_ref().map(|it| (it.url.clone(), it.width, it.height))
    };
    let logo = own(&tickets[0]).filter(|first| tickets.iter().all(|ticket| own(ticket).as_ref() == Some(first)));
    let logo = logo.or_else(|| brand.logo.as_ref().map(|it| (it.url.clone(), it.width, it.height)));
    let tickets: Vec<_> = by_card(&tickets, |ticket| ticket.card.as_ref()).into_iter().map(shown).collect();
    let logo = match logo {
        // The codes do not wait for a logo.
        Some((url, width, height)) => {
            let file = visit.api.get(url).uncounted().send().await.ok();
            file.map(|file| pdf::Logo { jpeg: file.bytes()[..].into(), width, height })
        }
        None => None,
    };
    let workers = if tickets.len() <= SMALL_PAGES_MAX { &*PRINTING } else { &visit.pages.app.file_workers };
    let print = move || {
        let mut pages = Vec::with_capacity(tickets.len());
        for (ticket, starts, price) in tickets {
            match ticket.card.clone() {
                Some(card) => {
                    let code = Code::new(&card.number).map_err(|_| PageError::ours())?;
                    pages.push(card.printed(pdf_page(ticket, &shows, String::new(), price, code), starts));
                }
                None => {
                    pages.extend(qr_code(&ticket, &site)?.map(|code| pdf_page(ticket, &shows, starts, price, code)))
                }
            }
        }
        let colour = brand.accent.as_ref().map_or("", |accent| &accent.light);
        pdf::tickets(pdf::Shop { name: &brand.name, colour, logo: logo.as_ref() }, &pages).map_err(|error| {
            tracing::error!(%error, "a ticket could not be printed");
            PageError::ours()
        })
    };
    let file = workers
        .run(visit.buyer()?.id.parse().ok(), Locale::current().bind(print))
        .await
        .map_err(|error| PageError::from(&error))??;
    attachment(([(header::CONTENT_TYPE, pdf::CONTENT_TYPE)], file).into_response(), &name)
}

fn pdf_page(ticket: Held, shows: &Shows, starts: String, price: String, code: Code) -> pdf::Ticket {
    let ShowNotes { doors, seller, refund_rule, is_daily } = shows.notes(&ticket);
    let refund_rule =
        if ticket.seat.delivery.is_some() { holdfast_model::display::sellers_code().into() } else { refund_rule };
    pdf::Ticket {
        show: ticket.name().into(),
        kind: ticket.kind(),
        holder_name: ticket.holder_name.as_deref().unwrap_or_default().into(),
        starts,
        doors,
        venue: shows.venue(&ticket),
        section: ticket.seat.section.unwrap_or_default().into_owned(),
        row: ticket.seat.row.unwrap_or_default().into_owned(),
        seat: ticket.seat.seat.unwrap_or_default().into_owned(),
        order_number: ticket.order_number,
        price,
        seller,
        refund_rule,
        is_daily: is_daily && ticket.seat.admits.days.is_none_or(|days| days.len() > 1),
        code,
    }
}

/// `GET /my/tickets/{id}/calendar.ics`
pub async fn calendar(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    calendar_of(&visit, named(&visit, &id).await?).await
}

/// `GET /orders/{id}/calendar.ics`
pub async fn calendar_of_order(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    match of_order(&visit, &id).await {
        Err(error) if error.status == http::StatusCode::CONFLICT => Err(PageError::no_page()),
        tickets => calendar_of(&visit, tickets?).await,
    }
}

async fn calendar_of(visit: &Visit, mut tickets: Vec<Held>) -> Result<Response, PageError> {
    let shows = Shows::of(visit, &tickets).await?;
    if tickets.iter().any(|ticket| shows.get(ticket).is_some()) {
        // A calendar has one entry for an organised show, so it lists the seats of all orders.
        let held = Wallet::read(visit).await?.groups.into_iter().flat_map(|group| group.tickets);
        let is_new = |other: &Held| tickets.iter().all(|ticket| ticket.ticket_id != other.ticket_id);
        let others: Vec<Held> = held.filter(|it| shows.get(it).is_some() && it.token.is_some() && is_new(it)).collect();
        tickets.extend(others);
    }
    let (mut entries, mut keys) = (Vec::new(), BTreeMap::<_, CalendarKey>::new());
    for ticket in &tickets {
        let Some(starts_ms) = ticket.seat.starts_ms() else { continue };
        // The first ticket of an event identifies its entry.
        let event = (starts_ms, ticket.name(), shows.venue(ticket));
        let key = match (shows.get(ticket), keys.get(&event)) {
            (Some(show), _) => CalendarKey::of_show(&show.id.to_string(), show.version),
            (None, Some(key)) => key.clone(),
            (None, None) => key_of_loose(visit, ticket).await?,
        };
        keys.insert(event, key.clone());
        entries.push(calendar::Entry {
            identity: key.id,
            sequence: key.sequence,
            name: ticket.name().into(),
            starts_ms,
            ends_ms: shows.get(ticket).and_then(Show::ends_ms),
            days: ticket
                .seat
                .admits
                .days
                .as_ref()
                .map(|_| ticket.seat.admits.day_times.iter().filter_map(calendar_day).collect()),
            slot: ticket.seat.admits.entry.as_ref().map(|entry| entry.span()),
            venue: shows.venue(ticket),
            seat: match ticket.seat.place() {
                place if place.is_empty() && shows.get(ticket).is_some() => {
                    ticket.seat.kind_in(&ticket.title, &ticket.category)
                }
                place => place,
            },
            notes: shows.notes(ticket).lines(),
            page: format!("/my/tickets/{}", ticket.ticket_id),
            is_cancelled: false,
        });
    }
    calendar_file(visit, &entries)
}

fn calendar_day(day: &DayView) -> Option<calendar::Day> {
    let ends_ms = day.ends_at.and_then(|end| end.ms());
    Some(calendar::Day { number: day.number, starts_ms: day.starts_at.ms()?, ends_ms })
}

async fn key_of_loose(visit: &Visit, ticket: &Held) -> Result<CalendarKey, PageError> {
    let path = format!("/api/tickets/{}", ticket.ticket_id);
    let Ticket { version, .. } = visit.api.get(path).uncounted().json().await?;
    Ok(CalendarKey::of_ticket(&ticket.order_id.to_string(), &ticket.ticket_id.to_string(), version))
}
