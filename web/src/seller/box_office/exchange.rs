//! The page on which staff exchange tickets of an order. They choose the date first, and then a category or seats.

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use holdfast_ledger::id::TicketId;
use http::Uri;

use serde_json::json;

use super::choice::chosen_seats;
use super::order_path::{Ids, path};
use super::renewable::{self, Renewable};
use super::shows::read_show;
use crate::client::error::PageError;
use crate::seller::selling::date_list::DateList;
use crate::shop::shows::map::SeatMap;
use crate::shop::shows::month::selling_from_ms;
use crate::shop::shows::staff_seats::{self, StaffSeats};
use crate::shop::shows::times::in_order;
use crate::shop::shows::view::View;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Category, Line, Order, Show};
use crate::ui::visit::{Visit, go};
use crate::ui::when::MomentExt;

/// The other dates of one page.
const DATES: usize = 20;

struct Target {
    /// The id of the new date. Empty for the order's own.
    to: String,
    /// Without it, the page offers the best seats of each category.
    view: Option<View>,
    /// The fields of the tickets that are given back.
    old: Vec<(String, String)>,
}

impl Target {
    /// Reads a query or a form.
    fn of(fields: &[(String, String)]) -> Target {
        let to = fields.iter().find(|(name, _)| name == "to").map(|(_, to)| to.clone()).unwrap_or_default();
        let old = fields.iter().filter(|(name, _)| name == "old").cloned().collect();
        Target { to, view: staff_seats::view_of(fields), old }
    }
}

#[derive(Template)]
#[template(path = "box_exchange.html")]
struct ExchangePage {
    chrome: Chrome,
    show: Show,
    order: Order,
    /// The other dates that can be chosen.
    list: DateList,
    target: Show,
    map: Option<SeatMap>,
    renewable: Renewable,
    form_state: FormState,
    key: String,
    alert: String,
}

impl ExchangePage {
    async fn read(visit: &Visit, ids: &Ids, Target { to, view, old }: Target) -> Result<ExchangePage, PageError> {
        let show = read_show(visit, &ids.0).await?;
        let order: Order = visit.api.get(format!("/api{}", path(ids))).json().await?;
        // A day with timed entry has times left after its start.
        let from_ms = if show.is_timed() { selling_from_ms(&show, visit.now_ms()) } else { visit.now_ms() };
        let is_other = |date: &Show| {
            date.id != show.id && date.production_id == show.production_id && !date.is_draft() && !date.is_cancelled()
        };
        let mut list = DateList::read(visit, &show, (from_ms, None), DATES).await?;
        let is_coming = |date: &Show| date.last_entry_ends_at.unwrap_or(date.starts_at).ms() >= Some(visit.now_ms());
        list.dates.retain(|date| is_other(date) && is_coming(date));
        let other = if to.is_empty() { None } else { read_show(visit, &to).await.ok().filter(is_other) };
        let target = other.unwrap_or_else(|| show.clone());
        let map = match view {
            Some(mut view) => {
                view.choice.push(("to".into(), target.id.to_string()));
                view.choice.extend(old.clone());
                let own = order.unrefunded_tickets().iter().map(|line| line.id.to_string()).collect();
                let staff = StaffSeats::read(visit, &target, own).await?;
                Some(SeatMap::for_staff(visit, &target, format!("/sell{}/exchange", path(ids)), view, staff).await?)
            }
            None => None,
        };
        let (chrome, form_state, key) =
            (Chrome::new(visit, back_office::ORDERS), FormState::of_owned(old), fresh_key());
        let (renewable, alert) = Default::default();
        Ok(ExchangePage { chrome, show, order, list, target, map, renewable, form_state, key, alert })
    }

    /// A new form has all tickets ticked.
    fn is_ticked(&self, line: &Line) -> bool {
        self.alert.is_empty() && self.form_state.is("old", "") || self.form_state.has("old", &line.id.to_string())
    }

    /// Says what becomes of add-ons. Empty if the show has none.
    fn add_on_hint(&self) -> &'static str {
        let has_own = self.order.unrefunded_tickets().iter().any(|line| line.seat.admits.is_add_on());
        let sells_some = self.show.categories().iter().any(Category::is_add_on);
        match (has_own && self.chrome.visit.is_raised, self.target.id != self.show.id) {
            (true, false) => "Add-ons stay as they are. To exchange one for another add-on, tick only that one.",
            (true, true) => {
                "A ticked add-on goes along with the tickets, and becomes the new date’s add-on of the same name. \
                 The others stay on the old date, also those in the buyer’s other orders."
            }
            (false, true) if sells_some => "Add-ons in the buyer’s other orders stay on the old date.",
            (false, _) => "",
        }
    }

    /// Returns why the exchange was rejected. An add-on that cannot go along is named.
    fn refusal(&self, error: &PageError) -> String {
        let add_on = error.member_as::<TicketId>("ticketId").filter(|_| error.code() == "add_on_unavailable");
        let line = self.order.tickets.iter().find(|line| Some(line.id) == add_on);
        match line.and_then(|line| line.category.category_name.as_deref()) {
            Some(name) => {
                format!("The new date has no free add-on “{name}”. Untick it to leave it on its date, or refund it.")
            }
            None => refusal_message(error),
        }
    }

    /// Returns the categories of the new date, without times that are closed or over.
    fn categories(&self) -> Vec<&Category> {
        let mut categories = in_order(&self.target);
        categories.retain(|it| it.entry.is_none() || !it.has_ended());
        categories
    }

    fn is_chosen(&self, category: &Category) -> bool {
        self.target.categories().len() == 1 || self.form_state.is("category", &category.id.to_string())
    }

    /// Returns whether the page has only the sections of a large plan.
    fn is_overview(&self) -> bool {
        self.map.as_ref().is_some_and(|map| !map.has_choice())
    }
}

/// `GET /sell/shows/{id}/orders/{order}/exchange`
pub async fn show(visit: Visit, Path(ids): Path<Ids>, uri: Uri) -> Result<Response, PageError> {
    let Query(pairs) = Query::<Vec<(String, String)>>::try_from_uri(&uri).unwrap_or_default();
    ok(&ExchangePage::read(&visit, &ids, Target::of(&pairs)).await?)
}

/// `POST /sell/shows/{id}/orders/{order}/exchange`: leads to the order's page under the new date.
pub async fn save(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    let sent = form.form_state();
    let target = Target::of(form.fields());
    if let Some(mut view) = staff_seats::destination(&form) {
        view.choice.extend(target.old.into_iter().chain([("to".into(), target.to)]));
        return Ok(go(&format!("/sell{}/exchange{}", path(&ids), view.query_with(&view.choice))));
    }
    let seats: Vec<String> = chosen_seats(&form).map(|(ticket, _)| ticket.into()).collect();
    let to = match target.view {
        Some(_) => json!({ "showId": target.to, "ticketIds": seats }),
        None => json!({ "showId": target.to, "categoryId": sent.all("category").next() }),
    };
    // The form has asked about each add-on.
    let body = json!({ "ticketIds": Vec::from_iter(sent.all("old")), "to": to, "leaveAddOns": visit.is_raised });
    let body = renewable::confirmed(&form, body);
    let key = form.key_for(&["old", "seat", "ticket", "category"]);
    match visit.api.post(format!("/api{}/exchange", path(&ids)), body).once(&key).send().await {
        Ok(_) => Ok(go(&format!("/sell{}?done=exchange", path(&(target.to, ids.1))))),
        Err(error) if error.is_correctable() => {
            let shown = ExchangePage::read(&visit, &ids, target).await?;
            let (alert, renewable) = (shown.refusal(&error), Renewable::of(&error));
            page(error.status, &ExchangePage { form_state: sent, alert, renewable, ..shown })
        }
        Err(error) => Err(error),
    }
}
