//! The counter: one page on which staff choose tickets, take the money, and then print, email or admit.

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use holdfast_api::for_pages::IDEMPOTENCY_REPLAYED;
use holdfast_intake::moment;
use holdfast_language::sentence;
use holdfast_model::prices::PriceClosed;
use http::Uri;
use serde::Deserialize;
use serde_json::json;

use super::bank_transfers;
use super::choice::{self, Offer};
use super::proposal::{self, Proposed};
use super::renewable::Renewable;
use super::shows::read_show;

use crate::client::api::{encoded, parameter, query};
use crate::client::error::PageError;
use crate::seller::organiser::bank_account;
use crate::shop::shows::map::SeatMap;
use crate::shop::shows::month::Month;
use crate::shop::shows::staff_seats::{self, StaffSeats};
use crate::shop::shows::times::{TIME, Times};
use crate::shop::shows::view::View;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::held::{Group, Held};
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Category, Closed, Order, Show, Ticket};
use crate::ui::visit::{Visit, go};
use crate::ui::{back_office, money};

/// The order that was just issued.
struct Sale {
    order: Order,
    /// It has tickets that are unused, and for today.
    can_admit: bool,
    /// Some of those are for an earlier or a later time of entry.
    is_other_time: bool,
}

impl Sale {
    async fn read(visit: &Visit, show: &Show, id: &str) -> Result<Sale, PageError> {
        let order = visit.api.get(format!("/api{}/orders/{}", show.path(), encoded(id))).json().await?;
        let tickets = unused(visit, &show.id.to_string(), id).await.unwrap_or_default();
        let mut entries = tickets.iter().filter_map(|ticket| ticket.seat.admits.entry.as_ref());
        let is_other_time = entries.any(|entry| !entry.admits(visit.now_ms()));
        let day_ms = if tickets.is_empty() { None } else { Group { tickets }.day_ms() };
        Ok(Sale {
            order,
            is_other_time,
            can_admit: day_ms.is_some_and(|(from_ms, until_ms)| (from_ms..until_ms).contains(&visit.now_ms())),
        })
    }

    fn is_admitted(&self) -> bool {
        self.order.tickets.iter().all(|line| line.admitted_at.is_some())
    }
}

/// Returns the tickets of an issued order that have admitted nobody.
async fn unused(visit: &Visit, show: &str, order: &str) -> Result<Vec<Held>, PageError> {
    let path = format!("/api/shows/{}/orders/{}/tickets", encoded(show), encoded(order));
    let tickets: Vec<Held> = visit.api.get(path).uncounted().json().await?;
    Ok(tickets.into_iter().filter(|ticket| ticket.admitted_at.is_none()).collect())
}

#[derive(Template)]
#[template(path = "box_counter.html")]
struct CounterPage {
    chrome: Chrome,
    show: Show,
    /// Present if staff choose seats, and not a number of tickets.
    map: Option<SeatMap>,
    offers: Vec<Offer>,
    /// The other days, with timed entry.
    month: Option<Month>,
    times: Times,
    /// The seats for the numbers that were sent. With them, the page only asks for the method.
    proposed: Option<Vec<Proposed>>,
    sale: Option<Sale>,
    /// The code whose discount the total has. May be empty.
    applied: String,
    /// The organiser has an account to which customers can transfer, and the show has not begun.
    takes_transfers: bool,
    renewable: Renewable,
    form_state: FormState,
    key: String,
    notice: &'static str,
    alert: String,
}

impl CounterPage {
    async fn read(visit: &Visit, id: &str, view: Option<View>, issued: &str) -> Result<CounterPage, PageError> {
        let show = read_show(visit, id).await?;
        // The totals have the same readers as this page, and those from now on cost nothing.
        let now = moment::rfc3339(visit.now_ms()).unwrap_or_default();
        visit.api.get(format!("/api{}/box-office{}", show.path(), query(&[("from", &now)]))).uncounted().send().await?;
        let map = match view {
            Some(view) => {
                let staff = StaffSeats::read(visit, &show, Vec::new()).await?;
                Some(SeatMap::for_staff(visit, &show, format!("/sell{}/box-office", show.path()), view, staff).await?)
            }
            None => None,
        };
        let sale = if issued.is_empty() { None } else { Some(Sale::read(visit, &show, issued).await?) };
        let is_beside =
            |map: &SeatMap, it: &Category| map.has_category(&it.id.to_string()) || (!it.seated && visit.is_raised);
        let categories = show.categories().iter().filter(|it| map.as_ref().is_none_or(|map| is_beside(map, it)));
        let times = Times::for_counter(&show, &chosen_time(visit), visit.now_ms());
        let offers = Offer::all(&show, categories.filter(|it| times.offers(&show, it)), visit.now_ms());
        let here = format!("/sell{}/box-office", show.path());
        let has_days = show.is_timed() && show.other_dates != Some(false);
        let month = if has_days { Month::read(visit, &show, &here, ["/sell", "/box-office"]).await.ok() } else { None };
        let account = bank_account::of_workplace(visit).await;
        let takes_transfers =
            account.permitted && account.iban.is_some() && bank_transfers::has_time_to_pay(visit, &show);
        let (chrome, form_state, key) =
            (Chrome::new(visit, back_office::BOX_OFFICE), FormState::default(), fresh_key());
        Ok(CounterPage {
            chrome,
            show,
            map,
            offers,
            month,
            times,
            sale,
            proposed: None,
            applied: String::new(),
            takes_transfers,
            renewable: Renewable::default(),
            form_state,
            key,
            notice: "",
            alert: String::new(),
        })
    }

    /// Returns the page with what was typed, and with the discount of its code.
    async fn with_typed(mut self, visit: &Visit, mut form_state: FormState) -> Result<Self, PageError> {
        let code = form_state.value("code").trim().to_string();
        if !code.is_empty() {
            let show: Show =
                visit.api.get(format!("/api{}{}", self.show.path(), query(&[("code", code.as_str())]))).json().await?;
            let problem = match show.discount.as_ref().map(|discount| discount.closed) {
                Some(None) => None,
                Some(Some(PriceClosed::Limit)) => Some("This code is used up"),
                Some(Some(_)) => Some("This discount has ended"),
                None => Some("No discount for this event has this code"),
            };
            match problem {
                Some(problem) => form_state.add_error(&PageError::field("code", "invalid", problem)),
                None => (self.show, self.applied) = (show, code),
            }
        }
        Ok(CounterPage { form_state, ..self })
    }

    /// Returns why nothing can be issued. The period of the sale is no such reason.
    fn closed(&self) -> Option<&'static str> {
        match self.show.closed? {
            Closed::NotStarted | Closed::Ended => None,
            Closed::Draft => Some("Publish the event before you issue tickets."),
            Closed::Cancelled => Some("This event is cancelled."),
            Closed::SellerGone | Closed::Suspended => Some("The sale of this event is suspended."),
        }
    }

    /// Returns whether the seats are still to be seen.
    fn continues(&self) -> bool {
        self.show.seats() > 0 && self.map.is_none() && self.proposed.is_none()
    }

    fn money_pattern(&self) -> String {
        money::pattern(self.show.currency.code())
    }

    /// Returns whether the page has only the sections of a large plan.
    fn is_overview(&self) -> bool {
        self.map.as_ref().is_some_and(|map| !map.has_choice())
    }

    /// Returns whether an offer's tickets are ticked on the map.
    fn is_on_map(&self, offer: &Offer) -> bool {
        self.map.is_some() && offer.is_seated
    }

    fn typed_query(&self) -> String {
        self.map.as_ref().map(|map| View::default().query_with(&choice::typed(&map.view.choice))).unwrap_or_default()
    }

    fn count_of(&self, offer: &Offer) -> &str {
        self.form_state.value(&offer.count_field())
    }
}

/// Returns the time of entry in the form that was sent, or in the URL.
fn chosen_time(visit: &Visit) -> String {
    let sent = visit.sent.get().and_then(|fields| fields.iter().find(|(name, _)| name == TIME));
    sent.map_or_else(|| parameter(&visit.path.parse::<Uri>().unwrap_or_default(), TIME), |(_, id)| id.clone())
}

/// Returns the part of the map that a query or a form asks for. Its links keep what was typed.
fn view_of(fields: &[(String, String)]) -> Option<View> {
    let mut view = staff_seats::view_of(fields)?;
    view.choice.extend(choice::typed(fields));
    Some(view)
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Position {
    issued: String,
    /// The form was sent twice.
    again: bool,
}

/// `GET /sell/shows/{id}/box-office`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let Query(at) = Query::<Position>::try_from_uri(&uri).unwrap_or_default();
    let notice = if at.again { "This form was sent twice. Its tickets were issued once." } else { "" };
    let Query(pairs) = Query::<Vec<(String, String)>>::try_from_uri(&uri).unwrap_or_default();
    let shown = CounterPage::read(&visit, &id, view_of(&pairs), &at.issued).await?;
    ok(&CounterPage { notice, ..shown.with_typed(&visit, FormState::of_owned(choice::typed(&pairs))).await? })
}

/// Returns the reason of a rejection, with the seat that it is about.
async fn reason(visit: &Visit, error: &PageError) -> String {
    let fate = match error.code() {
        "ticket_reserved" => "is held by a buyer in the shop",
        "ticket_sold" => "has just been sold",
        "counter_price_changed" => return "A price has changed. Nothing was issued: check the new total.".into(),
        _ => return refusal_message(error),
    };
    let path = format!("/api/tickets/{}", encoded(&error.member("ticketId").unwrap_or_default()));
    let ticket = visit.api.get(path).uncounted().json::<Ticket>().await;
    let seat = ticket.map_or_else(|_| "A seat".into(), |ticket| ticket.seat.place());
    format!("{seat} {fate}. Nothing was issued: choose another seat.")
}

/// `POST /sell/shows/{id}/box-office/issue`. The form's key does not depend on its content, so a second click on
/// another method issues nothing either.
pub async fn issue(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let path = format!("/shows/{}", encoded(&id));
    if !form.get("go").is_empty() {
        let mut view = staff_seats::destination(&form).unwrap_or_default();
        view.choice.extend(choice::typed(form.fields()));
        return Ok(go(&format!("/sell{path}/box-office{}", view.query_with(&view.choice))));
    }
    // Staff take the money that the page shows, so they see the total of another code first.
    if form.get("code") != form.get("applied") || !form.get("apply").is_empty() {
        let alert = if form.get("method").is_empty() { "" } else { "Nothing was issued yet: check the new total." };
        if !form.get("ticket").is_empty() {
            return with_proposal(&visit, &id, &form, alert).await;
        }
        let shown = CounterPage::read(&visit, &id, view_of(form.fields()), "").await?;
        return ok(&CounterPage { alert: alert.into(), ..shown.with_typed(&visit, form.form_state()).await? });
    }
    let issued = match choice::body(&form) {
        Ok(_) if form.get("method").is_empty() && form.get("seats").is_empty() => {
            return with_proposal(&visit, &id, &form, "").await;
        }
        Ok(body) if form.get("method") == bank_transfers::METHOD => {
            match bank_transfers::order_at_counter(&visit, &id, &form, body).await {
                Ok(response) => return Ok(response),
                Err(error) => Err(error),
            }
        }
        Ok(body) => visit.api.post(format!("/api{path}/issue"), body).once(form.get("key")).send().await,
        Err(error) => Err(error),
    };
    match issued {
        Ok(response) => {
            let order = response.json::<Order>()?.id.to_string();
            let again = if response.headers.contains_key(IDEMPOTENCY_REPLAYED) { "true" } else { "" };
            let asked = query(&[("issued", order.as_str()), ("again", again), (TIME, form.get(TIME))]);
            Ok(go(&format!("/sell{path}/box-office{asked}")))
        }
        Err(error) if error.code() == "no_adjacent_seats" => {
            with_proposal(&visit, &id, &form, "That many seats are not free side by side. Nothing was issued yet.")
                .await
        }
        Err(error) if error.is_correctable() => {
            let shown = CounterPage::read(&visit, &id, view_of(form.fields()), "").await?;
            let shown = shown.with_typed(&visit, form.refused(&error)).await?;
            let (alert, renewable) = (reason(&visit, &error).await, Renewable::of(&error));
            page(error.status, &CounterPage { alert, renewable, ..shown })
        }
        Err(error) => Err(error),
    }
}

#[derive(Deserialize)]
struct Scan {
    admitted: bool,
}

/// Scans the unused tickets of an issued order.
async fn scan_all(visit: &Visit, show: &str, form: &Form) -> Result<(), PageError> {
    let path = format!("/api/shows/{}/scans", encoded(show));
    for ticket in unused(visit, show, form.get("order")).await? {
        let body = json!({
            "scanId": format!("{}-{}", form.get("key"), ticket.ticket_id),
            "ticketId": ticket.ticket_id, "orderId": ticket.order_id, "issue": ticket.issue,
            // The button has said that the ticket is for another time.
            "anyDay": ticket.seat.admits.entry.is_some(),
        });
        if !visit.api.post(path.clone(), body).uncounted().json::<Scan>().await?.admitted {
            return Err(PageError::bad("not_admitted", "A ticket was not let in. The guest list shows why"));
        }
    }
    Ok(())
}

/// `POST /sell/shows/{id}/box-office/admit`
pub async fn admit(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let order = form.get("order");
    match scan_all(&visit, &id, &form).await {
        Ok(()) => Ok(go(&format!("/sell/shows/{}/box-office{}", encoded(&id), query(&[("issued", order)])))),
        Err(error) if error.is_correctable() => {
            let counter = CounterPage::read(&visit, &id, None, order).await?;
            page(error.status, &CounterPage { alert: refusal_message(&error), ..counter })
        }
        Err(error) => Err(error),
    }
}

/// Responds with the seats for the numbers of a form.
async fn with_proposal(visit: &Visit, id: &str, form: &Form, alert: &str) -> Result<Response, PageError> {
    let shown = CounterPage::read(visit, id, None, "").await?.with_typed(visit, form.form_state()).await?;
    match proposal::seats_for(visit, &shown.show, form).await {
        Ok(proposed) => ok(&CounterPage { proposed: Some(proposed), alert: alert.into(), ..shown }),
        Err(error) if error.is_correctable() => {
            page(error.status, &CounterPage { alert: sentence(error.message()), ..shown })
        }
        Err(error) => Err(error),
    }
}
