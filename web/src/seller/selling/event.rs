//! A seller's tickets for one event. Those that are ticked change together: their price, or whether they are on sale.
//!
//! The seller reviews each change before it is made. The confirming form carries the new price of each ticket, so a
//! resubmission never applies a percentage twice.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use futures_util::future::join_all;
use http::Uri;
use serde::Deserialize;
use serde_json::json;

use super::change::{Change, Preview};
use crate::client::api::{Api, encoded};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::money;
use crate::ui::money::AmountExt;
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Listing, Seat, ShowList, Ticket, merged_into};
use crate::ui::visit::{Visit, go, sign_in_to};

/// Tickets on one page, which change together.
const TICKETS_MAX: usize = 500;
/// Tickets that change at the same time.
const AT_ONCE: usize = 16;
/// Sections that can be ticked with one press.
const SECTIONS_MAX: usize = 20;
/// Fields that are there again after a sign-in.
const FIELDS: [&str; 3] = ["price", "ticket", "from"];

#[derive(Template)]
#[template(path = "listings_event.html")]
struct EventPage {
    chrome: Chrome,
    /// The page's own path.
    path: String,
    /// The event as its tickets name it.
    event: Seat,
    /// Those that are not sold.
    tickets: Vec<Ticket>,
    sold: Vec<Ticket>,
    /// Whether a merge has left those on sale behind.
    is_left_behind: bool,
    sections: BTreeSet<String>,
    /// The number of tickets before those of this page.
    from: usize,
    /// The same for the next page, if there is one.
    next: Option<usize>,
    form_state: FormState,
    /// The ids of the ticked tickets: at first, all.
    ticked: BTreeSet<String>,
    alert: String,
    preview: Option<Preview>,
    done: ChangeResult,
}

/// The result of a change.
#[derive(Default)]
struct ChangeResult {
    /// The ids of the tickets that have changed.
    changed: BTreeSet<String>,
    /// Tickets that have not, each with the reason.
    failed: Vec<(String, String)>,
}

impl ChangeResult {
    fn all(&self) -> usize {
        self.changed.len() + self.failed.len()
    }
}

impl EventPage {
    /// Returns the page with what the seller has typed and ticked.
    fn filled_in(mut self, form_state: FormState) -> EventPage {
        self.ticked = form_state.all("ticket").map(str::to_string).collect();
        self.form_state = form_state;
        self
    }

    fn is_ticked(&self, ticket: &Ticket) -> bool {
        self.ticked.contains(&ticket.id)
    }

    /// Returns whether the list of tickets is unfolded, because the seller is choosing among them.
    fn is_choosing(&self) -> bool {
        self.ticked.len() < self.tickets.len() || !self.form_state.is("all", "")
    }

    fn has_changed(&self, ticket: &Ticket) -> bool {
        self.done.changed.contains(&ticket.id)
    }

    /// Returns the prices of today: `$20.00 to $62.00`.
    fn prices(&self) -> String {
        let minor = |ticket: &Ticket| ticket.price.minor_in(&ticket.currency);
        let prices = self.tickets.iter().filter_map(|ticket| Some((ticket.currency.as_str(), minor(ticket)?)));
        money::ranges(prices)
    }

    /// Ticks the tickets of the button that was pressed, if it is one of those.
    fn tick(&mut self, form: &Form) -> bool {
        let (all, none, section) = (form.get("all"), form.get("none"), form.get("section"));
        if all.is_empty() && none.is_empty() && section.is_empty() {
            return false;
        }
        let is_meant = |ticket: &&Ticket| {
            !all.is_empty() || !section.is_empty() && ticket.seat.section.as_deref() == Some(section)
        };
        self.ticked = self.tickets.iter().filter(is_meant).map(|ticket| ticket.id.clone()).collect();
        true
    }

    /// Returns the page with the reason why nothing was done.
    fn refused(mut self, error: &PageError) -> Result<Response, PageError> {
        self.form_state.add_error(error);
        if !self.form_state.errors_beside(&["price"]).is_empty() {
            self.alert = refusal_message(error);
        }
        page(error.status, &self)
    }
}

/// An event in a path: an open show, or a name and a start.
#[derive(Deserialize)]
pub struct Address {
    id: Option<String>,
    #[serde(default)]
    name: String,
    #[serde(default)]
    start: String,
}

impl Address {
    /// Returns the visitor's tickets for the event, the oldest first.
    async fn tickets(&self, api: &Api) -> Result<Vec<Ticket>, PageError> {
        let shows = match &self.id {
            Some(id) => vec![api.show(id).await?],
            None => ShowList::read(api, &[("name", &self.name), ("startsAt", &self.start)]).await?.shows,
        };
        let mut tickets: Vec<Ticket> = Vec::new();
        for show in shows.iter().filter(|show| !show.is_organised()) {
            let path = format!("/api/shows/{}/tickets", show.id);
            for status in ["available", "locked", "sold", "withdrawn"] {
                tickets.extend(api.all_rows::<Ticket>(&path, &[("seller", "me"), ("status", status)]).await?);
            }
        }
        tickets.sort_by(|one, other| one.id.cmp(&other.id));
        // A ticket may change its status between two reads.
        tickets.dedup_by(|one, other| one.id == other.id);
        Ok(tickets)
    }
}

async fn found(visit: &Visit, address: &Address, from: usize) -> Result<EventPage, PageError> {
    visit.signed_in()?;
    let all = address.tickets(&visit.api).await?;
    let event = all.first().map(|ticket| ticket.seat.clone()).ok_or_else(PageError::no_page)?;
    let path = visit.page().split('?').next().unwrap_or_default().to_string();
    let (sold, left): (Vec<Ticket>, Vec<Ticket>) = all.into_iter().partition(Ticket::is_sold);
    let end = from.saturating_add(TICKETS_MAX);
    let next = (left.len() > end).then_some(end);
    let tickets: Vec<Ticket> = left.into_iter().skip(from).take(TICKETS_MAX).collect();
    let sections: BTreeSet<String> =
        tickets.iter().filter_map(|ticket| ticket.seat.section.as_deref().map(str::to_string)).collect();
    let is_left_behind = match tickets.iter().find(|ticket| ticket.is_on_sale()) {
        Some(ticket) => merged_into(&visit.api, ticket).await.is_some(),
        None => false,
    };
    Ok(EventPage {
        chrome: Chrome::new(visit, "sell"),
        path,
        event,
        ticked: tickets.iter().map(|ticket| ticket.id.clone()).collect(),
        tickets,
        sold,
        is_left_behind,
        sections: sections.into_iter().take(SECTIONS_MAX).collect(),
        from,
        next,
        form_state: FormState::default(),
        alert: String::new(),
        preview: None,
        done: ChangeResult::default(),
    })
}

/// Returns the field `from` of a form; 0 if it is none.
fn from_of(form: &Form) -> usize {
    form.get("from").parse().unwrap_or_default()
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct PageQuery {
    from: usize,
}

/// `GET /sell/shows/{id}/tickets`, and `GET /sell/events/{name}/{start}` with the same forms below it
pub async fn show(visit: Visit, Path(address): Path<Address>, uri: Uri) -> Result<Response, PageError> {
    let Query(asked) = Query::<PageQuery>::try_from_uri(&uri).unwrap_or_default();
    let shown = found(&visit, &address, asked.from).await?;
    match FormState::carried(&uri) {
        Some(form_state) => ok(&shown.filled_in(form_state)),
        None => ok(&shown),
    }
}

/// `POST /sell/shows/{id}/tickets/change`: ticks tickets, or shows the effect of a change. Changes nothing.
pub async fn look_over(visit: Visit, Path(address): Path<Address>, form: Form) -> Result<Response, PageError> {
    if visit.is_signed_out() {
        return Ok(go(&sign_in_to(&form.carried_to(visit.page(), &FIELDS))));
    }
    let mut shown = found(&visit, &address, from_of(&form)).await?.filled_in(form.form_state());
    if visit.api.is_barred() {
        return shown.refused(&PageError::out_of_date());
    }
    if shown.tick(&form) {
        return ok(&shown);
    }
    if shown.ticked.is_empty() {
        return shown.refused(&PageError::bad("nothing_ticked", "Tick the tickets that you want to change first"));
    }
    let currency = shown.tickets.first().map(|ticket| ticket.currency.clone()).unwrap_or_default();
    let change = match Change::read(form.get("do"), form.get("price"), &currency) {
        Ok(change) => change,
        Err(error) => return shown.refused(&error),
    };
    let rule = super::remarks::face_values(&visit).await.unwrap_or_default();
    let preview = Preview::of(change, rule.into(), shown.tickets.iter().filter(|ticket| shown.is_ticked(ticket)));
    ok(&EventPage { preview: Some(preview), ..shown })
}

/// `POST /sell/shows/{id}/tickets/confirm`: makes the change that the seller has reviewed. Each ticket has its own
/// result.
pub async fn confirm(visit: Visit, Path(address): Path<Address>, form: Form) -> Result<Response, PageError> {
    if visit.is_signed_out() {
        return Ok(go(&sign_in_to(visit.page())));
    }
    let before = found(&visit, &address, from_of(&form)).await?;
    if visit.api.is_barred() {
        return before.refused(&PageError::out_of_date());
    }
    let steps = form.get("steps").split_whitespace().filter_map(|step| step.split_once('='));
    let steps: Vec<(String, String)> =
        steps.take(TICKETS_MAX).map(|(ticket, price)| (ticket.to_string(), price.to_string())).collect();
    let whole = whole_listings(&before, &steps);
    let mut results = Vec::with_capacity(steps.len());
    for part in steps.chunks(AT_ONCE) {
        let asked: Vec<_> = part
            .iter()
            .map(|(ticket, price)| {
                make(visit.api.clone(), form.get("do").into(), ticket.clone(), price.clone(), whole.contains(ticket))
            })
            .collect();
        results.extend(join_all(asked).await);
    }
    // If the cluster is unavailable, the error page offers to resubmit the form.
    if results.iter().all(Result::is_err)
        && let Some(Err(error)) = results.iter().find(|result| result.as_ref().is_err_and(PageError::is_transient))
    {
        return Err(error.clone());
    }
    let names: BTreeMap<&str, String> =
        before.tickets.iter().chain(&before.sold).map(|ticket| (ticket.id.as_str(), ticket.short_name())).collect();
    let mut done = ChangeResult::default();
    for ((ticket, _), result) in steps.into_iter().zip(results) {
        match result {
            Ok(()) => {
                done.changed.insert(ticket);
            }
            Err(error) => {
                let name = names.get(ticket.as_str()).cloned().unwrap_or(ticket);
                done.failed.push((name, refusal_message(&error)));
            }
        }
    }
    let after = found(&visit, &address, before.from).await?;
    ok(&EventPage { done, ..after })
}

/// Returns the tickets whose whole listing gets the same change.
fn whole_listings(page: &EventPage, steps: &[(String, String)]) -> BTreeSet<String> {
    let prices: BTreeMap<&String, &String> = steps.iter().map(|(ticket, price)| (ticket, price)).collect();
    let sold: BTreeSet<&String> = page.sold.iter().map(|ticket| &ticket.id).collect();
    let is_whole = |ticket: &&Ticket| {
        let is_alike = |other: String| sold.contains(&other) || prices.get(&other) == prices.get(&ticket.id);
        let others = ticket.listing.as_ref().filter(|_| ticket.can_be_priced() && !ticket.withdrawn_by_operator);
        others.is_some_and(|listing| listing.ticket_ids.iter().map(ToString::to_string).all(is_alike))
    };
    page.tickets.iter().filter(is_whole).map(|ticket| ticket.id.clone()).collect()
}

/// Changes one ticket, or in one step its `whole` listing, so that no buyer meets half a change.
async fn make(api: Api, change: String, ticket: String, price: String, whole: bool) -> Result<(), PageError> {
    let path = format!("/api/tickets/{}", encoded(&ticket));
    let asked = match change.as_str() {
        "off" if whole => api.delete(Listing::api_path(&ticket)),
        "off" => api.delete(path),
        "on" => api.post(format!("{path}/relist"), json!({ "price": null })),
        _ if whole => api.put(Listing::api_path(&ticket), json!({ "price": price })),
        _ => api.put(format!("{path}/next-price"), json!({ "price": price })),
    };
    asked.uncounted().send().await.map(|_| ())
}
