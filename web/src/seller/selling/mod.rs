//! The seller's side: putting tickets on sale, changing them, and what has been sold.

mod add_on;
pub mod all_dates;
mod all_times;
mod bank_terms;
mod category;
mod change;
mod chart;
pub mod date_list;
mod days;
mod deadline;
mod default_names;
pub mod details;
mod discount;
mod discount_form;
mod discounts;
mod edit_show;
mod event;
mod kept;
mod kept_seats;
mod known_events;
pub mod listed;
mod listing;
mod moved_seats;
mod new_show;
mod price_rows;
mod prices;
mod production;
mod questions;
pub mod remarks;
pub mod sale_actions;
mod sales;
mod sales_totals;
mod seller_name;
pub mod show;
mod similar_events;
mod snippets;
mod stats;
mod tasks;
pub mod ticket_form;
mod time_plan;
mod times;
mod venue_map;

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use http::Uri;
use serde::Deserialize;
use serde_json::{Value, json};

pub use self::event::{confirm as confirm_change, look_over as look_over_change, show as event_tickets};
use self::listed::Listed;
pub use self::sales::{file as sales_file, show as sales};
use self::tasks::Tasks;
pub use self::ticket_form::{create, edit, new, save};
use crate::client::api::{cursor_of, encoded, query, read_or_stale};
use crate::client::error::PageError;
use crate::shop::tickets::{asked_price, refused_price, settled};
use crate::ui::chrome::{Chrome, ok};
use crate::ui::form::{Form, fresh_key};
use crate::ui::price::{self, PriceText};
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::views::Ticket;
use crate::ui::visit::{Visit, go};
use crate::ui::when::MomentExt;

/// Rows of one page.
const ROWS: &str = "100";

/// Returns the routes of an organiser's shows.
pub fn show_routes() -> PageRoutes {
    PageRoutes::default()
        .page("/sell/shows/new", Load::Exempt, new_show::new)
        .form("/sell/shows/new", "", Load::Exempt, new_show::create)
        .page("/sell/shows/{id}", Load::Exempt, show::overview)
        .page("/sell/shows/{id}/dates", Load::Exempt, production::show)
        .form("/sell/shows/{id}/dates", "/delete", Load::Exempt, show::delete_ticked)
        .page("/sell/shows/{id}/weekdays", Load::Exempt, new_show::weekdays::show)
        .form("/sell/shows/{id}/weekdays", "", Load::Exempt, new_show::weekdays::preview)
        .form("/sell/shows/{id}/weekdays", "/add", Load::Exempt, new_show::weekdays::add)
        .page("/sell/shows/{id}/embed", Load::Exempt, snippets::show)
        .page("/sell/shows/{id}/stock", Load::Exempt, new_show::stock_step::show)
        .form("/sell/shows/{id}/stock", "", Load::Exempt, new_show::stock_step::save)
        .page("/sell/shows/{id}/edit", Load::Exempt, edit_show::edit)
        .form("/sell/shows/{id}/edit", "", Load::Exempt, edit_show::save)
        .form("/sell/shows/{id}", "/publish", Load::Exempt, show::publish)
        .form("/sell/shows/{id}", "/delete", Load::Exempt, show::delete)
        .form("/sell/shows/{id}", "/picture", Load::Exempt, show::set_picture)
        .form("/sell/shows/{id}", "/remove-picture", Load::Exempt, show::remove_picture)
        .page("/sell/shows/{id}/categories/new", Load::Exempt, category::new)
        .form("/sell/shows/{id}/categories/new", "", Load::Exempt, category::create)
        .page("/sell/shows/{id}/categories/{category}/edit", Load::Exempt, category::edit)
        .form("/sell/shows/{id}/categories/{category}/edit", "", Load::Exempt, category::save)
        .page("/sell/shows/{id}/prices", Load::Exempt, prices::show)
        .form("/sell/shows/{id}/prices", "/save", Load::Exempt, prices::save)
        .page("/sell/shows/{id}/questions", Load::Exempt, questions::show)
        .form("/sell/shows/{id}/questions", "", Load::Exempt, questions::save)
        .page("/sell/shows/{id}/move-seats", Load::Exempt, moved_seats::show)
        .form("/sell/shows/{id}/move-seats", "", Load::Exempt, moved_seats::save)
        .page("/sell/shows/{id}/kept", Load::Exempt, kept::show)
        .form("/sell/shows/{id}/kept", "/change", Load::Exempt, kept::change)
        .merge(discounts::routes())
        .merge(listing::routes())
        .merge(times::routes())
        .merge(venue_map::routes())
}

#[derive(Template)]
#[template(path = "listings.html")]
struct ListingsPage {
    chrome: Chrome,
    tickets: Vec<Ticket>,
    /// Empty on later pages of tickets.
    listed: Listed,
    next: Option<String>,
    further: bool,
    tasks: Tasks,
    notice: String,
    key: String,
}

/// The result of a form that leads here: an import, or a ticket that is on sale again.
#[derive(Default, Deserialize)]
#[serde(default)]
struct FormResult {
    imported: Option<u32>,
    changed: u32,
    known: u32,
    ended: u32,
    relisted: bool,
}

impl FormResult {
    fn label(&self) -> String {
        let Some(imported) = self.imported else {
            return if self.relisted { "The ticket is on sale again.".into() } else { String::new() };
        };
        let mut words = format!("Tickets put on sale: {imported}.");
        let further = [
            (self.changed, "Changed"),
            (self.known, "Known already and left as they are"),
            (self.ended, "Off sale, because their event has begun or their sale has ended"),
        ];
        for (count, what) in further.into_iter().filter(|(count, _)| *count > 0) {
            words.push_str(&format!(" {what}: {count}."));
        }
        words
    }
}

/// `GET /sell`: returns what waits for the visitor, their shows, and their tickets that belong to none.
pub async fn listings(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    visit.signed_in()?;
    let cursor = cursor_of(&uri);
    let further = !cursor.is_empty();
    let listed = if further { Listed::default() } else { Listed::read(&visit, &uri).await? };
    let (mut tickets, mut next) = (Vec::new(), None);
    if !listed.is_further {
        let asked = [("seller", "me"), ("show", "none"), ("limit", ROWS), ("cursor", &cursor)];
        let response = read_or_stale(&visit.api, "/api/tickets", &asked).await?;
        next = response.next_cursor().map(|cursor| visit.named(&format!("/sell{}", query(&[("cursor", &cursor)]))));
        tickets = response.json()?;
    }
    let notice = Query::<FormResult>::try_from_uri(&uri).map(|Query(done)| done.label()).unwrap_or_default();
    let chrome = Chrome::new(&visit, "sell");
    let tasks = Tasks::read(&visit).await;
    ok(&ListingsPage { chrome, tickets, listed, next, further, tasks, notice, key: fresh_key() })
}

/// Reads the price of a form on a ticket's page: `null` if its field is empty. The inner error is the page with the
/// error, or with the question whether the price is right.
async fn price_of(visit: &Visit, id: &str, form: &Form) -> Result<Result<Value, Response>, PageError> {
    if form.get("price").is_empty() {
        return Ok(Ok(Value::Null));
    }
    let ticket: Ticket = visit.api.get(format!("/api/tickets/{}", encoded(id))).json().await?;
    let price = match price::typed(form, &ticket.currency) {
        Ok(price) => price,
        Err(error) => return refused_price(visit, id, form, &error).await.map(Err),
    };
    let usual = crate::ui::money::AmountExt::exact(&ticket.price, &ticket.currency);
    match PriceText::question(form, price, usual.as_slice()).filter(|_| !visit.api.is_barred()) {
        Some(price_text) => asked_price(visit, id, form, price_text).await.map(Err),
        None => Ok(Ok(json!(price.plain()))),
    }
}

/// `POST /tickets/{id}/price`: a price from the next release on; an empty field takes it back.
pub async fn schedule(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let price = match price_of(&visit, &id, &form).await? {
        Ok(price) => price,
        Err(response) => return Ok(response),
    };
    let body = json!({ "price": price });
    match visit.api.put(format!("/api/tickets/{}/next-price", encoded(&id)), body).send().await {
        Err(error) if error.is_correctable() => refused_price(&visit, &id, &form, &error).await,
        done => settled(&visit, &id, done.map(|_| "price")).await,
    }
}

/// `POST /tickets/{id}/relist`: puts the ticket on sale again. An empty field keeps its price.
pub async fn relist(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let price = match price_of(&visit, &id, &form).await? {
        Ok(price) => price,
        Err(response) => return Ok(response),
    };
    let body = json!({ "price": price });
    let path = format!("/api/tickets/{}/relist", encoded(&id));
    match visit.api.post(path, body).once(form.get("key")).send().await {
        Ok(_) if form.get("from") == "listings" => Ok(go(&visit.named("/sell?relisted=true"))),
        done => settled(&visit, &id, done.map(|_| "relisted")).await,
    }
}

/// `POST /tickets/{id}/withdraw`
pub async fn withdraw(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let done = visit.api.delete(format!("/api/tickets/{}", encoded(&id))).send().await;
    settled(&visit, &id, done.map(|_| "withdrawn")).await
}
