//! Lists of orders: those of a show, those that its box office has to repay, or what a search finds on all shows.

use std::collections::BTreeSet;

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use futures_util::future::try_join_all;
use http::Uri;
use serde::Deserialize;

use super::shows::{DateChoice, SHOWS_AT_ONCE, published, read_show};
use crate::client::api::query;
use crate::client::error::{PageError, if_indexed};
use crate::ui::chrome::{Chrome, ok};
use crate::ui::views::{Order, Show};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;
use crate::ui::{back_office, money};

const ROWS: &str = "50";
/// A search of each date ends once it has found this many orders.
const FOUND_MAX: usize = 100;

#[derive(Template)]
#[template(path = "box_orders.html")]
struct OrdersPage {
    chrome: Chrome,
    /// `None` on the pages for all shows. Without a search, they list the coming `dates`.
    show: Option<Show>,
    dates: DateChoice,
    /// A search has not reached all orders.
    is_cut: bool,
    /// It has left some dates out.
    lacks_dates: bool,
    /// The page of the matching bank transfers, if they are more than this one lists.
    more_transfers: Option<String>,
    search: String,
    only_due: bool,
    orders: Vec<Order>,
    next: Option<String>,
    notice: &'static str,
}

impl OrdersPage {
    fn of_dates(visit: &Visit, section: &'static str, dates: DateChoice) -> OrdersPage {
        let (show, is_cut, search, only_due, orders, next, notice) = Default::default();
        OrdersPage {
            chrome: Chrome::new(visit, section),
            show,
            dates,
            is_cut,
            lacks_dates: false,
            more_transfers: None,
            search,
            only_due,
            orders,
            next,
            notice,
        }
    }

    fn is_counter(&self) -> bool {
        self.chrome.is_here(back_office::BOX_OFFICE)
    }

    /// Adds the matching bank transfers, because a show's orders lack those that are not confirmed.
    async fn add_bank_transfers(&mut self, visit: &Visit) -> Result<(), PageError> {
        let asked = query(&[("q", &self.search), ("limit", ROWS)]);
        let response = visit.api.get(format!("/api/organisers/me/bank-transfers{asked}")).uncounted().send().await?;
        let all = format!("/sell/bank-transfers{}", query(&[("q", &self.search)]));
        self.more_transfers = response.next_cursor().map(|_| visit.named(&all));
        self.add(response.json::<Vec<Order>>()?);
        Ok(())
    }

    /// Adds the orders that the page does not have. An order is listed once for each of its dates.
    fn add(&mut self, orders: Vec<Order>) {
        let key = |order: &Order| (order.id, order.tickets.first().map(|line| line.seat.show_id));
        for order in orders {
            if self.orders.iter().all(|other| key(other) != key(&order)) {
                self.orders.push(order);
            }
        }
    }

    /// Adds a page of the matches on all dates, and before the first one those among the bank transfers.
    async fn search_all(&mut self, visit: &Visit, cursor: &str) -> Result<(), PageError> {
        if cursor.is_empty() {
            self.add_bank_transfers(visit).await?;
        }
        let asked = query(&[("q", &self.search), ("cursor", cursor), ("limit", ROWS)]);
        let response = visit.api.get(format!("/api/organisers/me/orders{asked}")).uncounted().send().await;
        let Some(response) = if_indexed(response)? else { return self.search_each_date(visit).await };
        for order in response.json::<Vec<Order>>()? {
            let shows = BTreeSet::from_iter(order.tickets.iter().filter_map(|line| line.seat.show_id));
            let of_show = |show| visit.api.get(format!("/api/shows/{show}/orders/{}", order.id)).uncounted().json();
            let parts = if shows.len() > 1 { try_join_all(shows.into_iter().map(of_show)).await? } else { vec![order] };
            self.add(parts);
        }
        let next = |cursor: String| format!("/sell/orders{}", query(&[("q", &self.search), ("cursor", &cursor)]));
        self.next = response.next_cursor().map(|cursor| visit.named(&next(cursor)));
        Ok(())
    }

    /// Adds the matches on the other shows, the coming ones first, until the ledger has an index of all.
    async fn search_each_date(&mut self, visit: &Visit) -> Result<(), PageError> {
        let (mut shows, is_whole) = published(visit).await?;
        self.lacks_dates = !is_whole;
        shows.retain(|other| self.show.as_ref().is_none_or(|show| show.id != other.id));
        let asked = query(&[("q", &self.search), ("limit", ROWS)]);
        for shows in shows.chunks(SHOWS_AT_ONCE) {
            let requests =
                shows.iter().map(|show| visit.api.get(format!("/api{}/orders{asked}", show.path())).uncounted().send());
            for response in try_join_all(requests).await? {
                self.add(response.json()?);
                self.is_cut |= response.next_cursor().is_some() || self.orders.len() >= FOUND_MAX;
                if self.orders.len() >= FOUND_MAX {
                    return Ok(());
                }
            }
        }
        Ok(())
    }

    fn shown_due(&self, order: &Order) -> String {
        crate::ui::shown::amount(order.due_minor(), order.currency)
    }

    /// Returns what the orders on this page are owed.
    fn due(&self) -> String {
        let currency = self.show.as_ref().map_or("", |show| show.currency.code());
        money::of_minor(self.orders.iter().map(Order::due_minor).sum(), currency)
    }
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Position {
    q: String,
    repayment: String,
    cursor: String,
    done: String,
}

/// `GET /sell/shows/{id}/orders`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let show = read_show(&visit, &id).await?;
    let Query(at) = Query::<Position>::try_from_uri(&uri).unwrap_or_default();
    let only_due = at.repayment == "due";
    let filter = if only_due { ("repayment", "due") } else { ("q", at.q.trim()) };
    let path = format!("{}/orders", show.path());
    let asked = query(&[filter, ("cursor", &at.cursor), ("limit", ROWS)]);
    let response = visit.api.get(format!("/api{path}{asked}")).send().await?;
    let mut shown = OrdersPage {
        show: Some(show),
        search: at.q.trim().into(),
        only_due,
        orders: response.json()?,
        next: response.next_cursor().map(|cursor| format!("/sell{path}{}", query(&[filter, ("cursor", &cursor)]))),
        notice: if at.done == "repaid" { "The repayment is recorded." } else { "" },
        ..OrdersPage::of_dates(&visit, back_office::ORDERS, DateChoice::default())
    };
    if !shown.search.is_empty() && !only_due && shown.next.is_none() {
        shown.search_all(&visit, "").await?;
    }
    ok(&shown)
}

/// `GET /sell/orders`
pub async fn of_all_shows(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let Query(at) = Query::<Position>::try_from_uri(&uri).unwrap_or_default();
    if at.q.trim().is_empty() {
        return ok(&OrdersPage::of_dates(&visit, back_office::ORDERS, DateChoice::read(&visit, &uri).await?));
    }
    let mut shown = OrdersPage {
        search: at.q.trim().into(),
        ..OrdersPage::of_dates(&visit, back_office::ORDERS, DateChoice::default())
    };
    visit.signed_in()?;
    shown.search_all(&visit, &at.cursor).await?;
    ok(&shown)
}

/// `GET /sell/box-office`
pub async fn choose_date(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    ok(&OrdersPage::of_dates(&visit, back_office::BOX_OFFICE, DateChoice::read(&visit, &uri).await?))
}
