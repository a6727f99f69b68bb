//! The page of an open show. It offers groups of the wanted size, cheapest first, and one button locks the chosen group
//! as one order. Once all tickets are sold or held, it shows the lines of the held ones.

use std::sync::Arc;

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_intake::price::{self, Expected, Price};
use holdfast_language::t;
use holdfast_model::seat_maps::VenuePictureView;
use http::request::Parts;
use serde::Deserialize;
use xxhash_rust::xxh3::xxh3_64;

use super::groups::{Group, has_lines, kind_of, lines_of, order_of, price_minor};
use super::heading::{Heading, quantities};
use super::held::{self, HeldTickets};
use super::plan_cache::PlanCache;
use super::stock::{GROUPS_MAX, Stock, TOGETHER_MAX};
use super::stock_cache::StockCache;
use crate::client::api::{encoded, query};
use crate::client::error::PageError;
use crate::shop::listing_link::form_for;
use crate::shop::{guest, placing};
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::money::{AmountExt, Count};
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Seat, Show, Ticket, quantities_label};
use crate::ui::visit::{Visit, go, sign_in_to};
use crate::ui::when::MomentExt;

/// Additional groups of the same kind that are tried if other buyers were faster.
const RETRIES_MAX: usize = 8;
/// Rejections because a ticket is no longer on sale as it was shown.
const LOST: [&str; 4] = ["ticket_reserved", "ticket_sold", "ticket_withdrawn", "price_changed"];

/// An open show with its tickets.
pub struct OpenShow {
    pub heading: Heading,
    /// The show as its tickets name it.
    pub seat: Seat,
    pub currency: String,
    pub stock: Arc<Stock>,
    /// The number of tickets on sale, which may be newer than `stock`.
    pub free: u64,
    /// Read only if the visitor can buy nothing.
    pub held: HeldTickets,
    pub venue: Option<VenuePictureView>,
}

impl OpenShow {
    pub async fn of_show(visit: &Visit, show: &Show) -> Result<OpenShow, PageError> {
        let mut listing = OpenShow {
            heading: Heading::of(visit, show, "").await,
            seat: show.as_seat(),
            currency: show.currency.to_string(),
            stock: visit.pages.cache::<StockCache>().get(visit, show).await?,
            free: show.free.into(),
            held: HeldTickets::default(),
            venue: visit.pages.cache::<PlanCache>().open_venue(visit, show.id).await.picture.clone(),
        };
        if listing.free <= listing.own(visit) && show.locked > 0 && show.closed.is_none() {
            let path = format!("/api/shows/{}/tickets?status=locked&limit={}", show.id, held::SHOWN_MAX);
            let tickets = visit.api.get(path).uncounted().json().await.unwrap_or_default();
            listing.held = HeldTickets::of(visit, tickets, show.counts().locked).await;
        }
        Ok(listing)
    }

    /// Returns the number of tickets on sale that belong to the visitor, who cannot buy them.
    pub fn own(&self, visit: &Visit) -> u64 {
        visit.viewer.as_ref().map_or(0, |viewer| self.stock.sold_by(&viewer.id))
    }
}

/// The visitor's choice, in the page's URL.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PageQuery {
    /// 0 until they have chosen.
    pub tickets: usize,
    section: String,
    /// The highest price of one ticket, as it was typed.
    max_price: String,
    /// They came by the URL of a show whose tickets have moved here.
    moved: bool,
}

impl PageQuery {
    /// Reads the choice from the form of the groups.
    pub fn of(form: &Form) -> PageQuery {
        PageQuery {
            tickets: form.get("tickets").parse().unwrap_or_default(),

            section: form.get("section").to_string(),
            max_price: form.get("maxPrice").to_string(),
            moved: false,
        }
    }

    pub fn query(&self) -> String {
        let tickets = self.tickets.to_string();
        query(&[("tickets", &tickets), ("section", &self.section), ("maxPrice", &self.max_price)])
    }

    /// Returns the highest price, if one is given.
    fn highest(&self, currency: &str) -> Result<Option<Price>, PageError> {
        let Some(currency) = currency.parse().ok().filter(|_| !self.max_price.trim().is_empty()) else {
            return Ok(None);
        };
        let read = price::read(&self.max_price, Expected::chosen(currency));
        read.map(Some).map_err(|error| PageError::unread("maxPrice", error.code, &error.message))
    }
}

#[derive(Template)]
#[template(path = "show_open.html")]
pub struct OpenPage {
    chrome: Chrome,
    heading: Heading,
    /// Tickets that this visitor can buy.
    left: Count,
    /// Tickets on sale that belong to the visitor.
    own: Count,
    held: HeldTickets,
    venue: Option<VenuePictureView>,
    /// The form by which visitors sell their own tickets for the show.
    sell: String,
    stock: Arc<Stock>,
    wanted: usize,
    /// The filters, as they were typed.
    form_state: FormState,
    groups: Vec<Group>,
    notice: &'static str,
    /// The reason why a group was not locked.
    alert: String,
    /// The page of a ticket that another buyer has just locked, which has its line.
    lost: Option<String>,
    key: String,
}

impl OpenPage {
    fn quantities(&self) -> Vec<(usize, bool)> {
        let mut all = quantities(self.wanted, TOGETHER_MAX);
        all.retain(|(size, _)| self.stock.sizes.as_ref().is_none_or(|sizes| sizes.contains(size)));
        all
    }

    /// Says what to try if there is no group of the wanted size.
    fn advice(&self) -> String {
        match &self.stock.sizes {
            Some(sizes) => t!("listing-try-quantities", quantities = quantities_label(sizes)),
            None => t!("event-try-fewer-hold-second").into(),
        }
    }

    /// Returns the path of the seat map, if there is one.
    fn map(&self) -> Option<String> {
        self.stock.has_numbered_seats().then(|| format!("{}/seats", self.heading.card.path))
    }

    /// Returns whether there may be more groups than the page shows.
    fn is_full(&self) -> bool {
        self.groups.len() == GROUPS_MAX
    }

    /// Returns a value that changes with the offers, so that an open page replaces their form.
    fn state(&self) -> u64 {
        let offer = |group: &Group| format!("{} {}{}\n", group.place(), group.total(), group.remarks());
        let offers: String = self.groups.iter().map(offer).collect();
        xxh3_64(offers.as_bytes())
    }

    /// Returns the filters in use, for the other forms of the page.
    fn filters(&self) -> Vec<(&'static str, &str)> {
        let filters = ["section", "maxPrice"].map(|name| (name, self.form_state.value(name)));
        filters.into_iter().filter(|(_, value)| !value.is_empty()).collect()
    }

    /// Responds with the page and the reason why the group in a form's `field` was not locked.
    pub fn rejected(mut self, field: &str, error: &PageError) -> Result<Response, PageError> {
        let locked = error.member("ticketId").filter(|_| error.code() == "ticket_reserved" && has_lines(field));
        self.lost = locked.map(|ticket| format!("/tickets/{}", encoded(&ticket)));
        self.alert = match error.code() {
            "price_changed" => t!("event-price-changed-meanwhile-nothing-held").into(),
            "ticket_reserved" | "ticket_sold" if self.left == Count(0) => {
                t!("event-another-buyer-moment-faster").into()
            }
            "ticket_reserved" | "ticket_sold" => t!("event-another-buyer-moment-faster-nothing").into(),
            _ => refusal_message(error),
        };
        page(error.status, &self)
    }
}

pub fn page_of(visit: &Visit, listing: OpenShow, asked: &PageQuery) -> OpenPage {
    let own = listing.own(visit);
    let OpenShow { heading, seat, currency, stock, free, held, venue } = listing;
    let section = asked.section.trim();
    let mut form_state = FormState::of(&[("section", section), ("maxPrice", asked.max_price.trim())]);
    let highest = asked.highest(&currency).map_err(|error| form_state.add_error(&error)).unwrap_or_default();
    let is_wanted = |ticket: &Ticket| {
        let is_within = |highest: Price| ticket.currency == currency && price_minor(ticket) <= highest.minor;
        let is_in = section.is_empty() || ticket.seat.section.as_deref() == Some(section);
        is_in && !visit.is(&ticket.user_id) && highest.is_none_or(is_within)
    };
    let mut wanted = if asked.tickets == 0 { 2 } else { asked.tickets.min(TOGETHER_MAX) };
    let mut groups = stock.groups(wanted, is_wanted);
    for &size in stock.sizes.as_deref().unwrap_or(&[1]) {
        if groups.is_empty() && asked.tickets == 0 {
            (wanted, groups) = (size, stock.groups(size, is_wanted));
        }
    }
    OpenPage {
        chrome: Chrome::new(visit, "home"),
        heading,
        left: Count(free.saturating_sub(own)),
        own: Count(own),
        held,
        venue,
        sell: form_for(&seat, &currency),
        stock,
        wanted,
        form_state,
        groups,
        notice: if asked.moved { t!("event-changed-since-link") } else { "" },
        alert: String::new(),
        lost: None,
        key: fresh_key(),
    }
}

/// Locks the tickets in a group's form field as one order, at the prices that were shown. Returns the order's page.
async fn lock(visit: &Visit, field: &str, key: &str) -> Result<Response, PageError> {
    Ok(placing::replacing(visit, "/api/orders", order_of(field), key).await?.lead_on(|_| ""))
}

/// `POST /shows/{id}/hold`: locks the chosen group. Tickets without seat numbers that another buyer has just taken are
/// replaced by others of their kind.
pub async fn hold(parts: Parts, visit: Visit, Path(id): Path<String>, form: Form) -> Response {
    guest::if_needed(parts, visit, form, |visit, form| hold_group(visit, id, form)).await
}

async fn hold_group(visit: Visit, id: String, form: Form) -> Result<Response, PageError> {
    let asked = PageQuery::of(&form);
    if visit.is_anonymous() {
        return Ok(go(&sign_in_to(&format!("{}{}", visit.page(), asked.query()))));
    }
    // A lost race is not stored under the key, so all attempts share it and at most one succeeds.
    let (key, mut field, mut retries) = (form.key_for(&["seats"]), form.get("seats").to_string(), 0);
    loop {
        let locked = lock(&visit, &field, &key).await;
        let error = match locked {
            Ok(response) => {
                if let Some(stock) = visit.pages.cache::<StockCache>().peek(&id) {
                    lines_of(&field).iter().for_each(|(ticket, _)| stock.mark_taken(ticket));
                }
                return Ok(response);
            }
            Err(error) if error.is_correctable() => error,
            Err(error) => return Err(error),
        };
        let show = visit.api.show(&id).await?;
        let listing = OpenShow::of_show(&visit, &show).await?;
        let is_lost = LOST.contains(&error.code());
        // Only a cached stock still has the ticket as it was shown.
        let cached = visit.pages.cache::<StockCache>().peek(&id).filter(|_| is_lost);
        if let Some((stock, ticket)) = cached.zip(error.member("ticketId")) {
            stock.mark_taken(&ticket);
        }
        let kind = kind_of(&field).filter(|_| is_lost && retries < RETRIES_MAX);
        match kind.and_then(|kind| listing.stock.group_of_kind(kind, lines_of(&field).len())) {
            Some(group) => (field, retries) = (group.field(), retries + 1),
            None => return page_of(&visit, listing, &asked).rejected(&field, &error),
        }
    }
}
