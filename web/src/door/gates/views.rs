//! A door, its guests and its conflicts as the API returns them, and the texts for a rejected ticket.

use holdfast_language::t;
use holdfast_model::days::{DayView, days_are_over, named_days_label};
use holdfast_model::entry::{EntryView, without_clock};
use holdfast_model::gates::{DayAdmission, HeldAddOn};
use holdfast_model::questions::{AnswerValue, GuestAnswer};
use holdfast_model::times::VenueTime;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::client::api::{Api, encoded, query};
use crate::client::error::PageError;
use crate::ui::form::Form;
use crate::ui::markdown::label_text;
use crate::ui::money::Count;
use crate::ui::views::Seat;
use crate::ui::when::{Moment, MomentExt};

/// The heading and the explanation of each rejection reason. The gate's script reads them from the page.
pub fn reasons() -> [(&'static str, &'static str, &'static str); 19] {
    [
        ("admitted", t!("already-in"), t!("door-a-ticket-counts-once")),
        ("refunded", t!("refunded"), t!("door-money-ticket-went-back")),
        ("transferred", t!("transferred"), t!("door-code-replaced-by-transfer")),
        ("listed", t!("door-listed-for-resale"), t!("door-code-valid-again-if")),
        ("exchanged", t!("exchanged"), t!("door-buyer-got-another-ticket")),
        ("resold", t!("resold"), t!("door-buyer-valid-code")),
        ("cancelled", t!("event-cancelled"), t!("door-no-ticket-event-valid")),
        ("other_show", t!("door-for-another-event"), t!("door-not-used-up")),
        ("other_seller", t!("door-not-one-tickets"), t!("door-another-seller-sold-not")),
        ("other_gate", t!("door-for-another-gate"), t!("door-gate-does-not-admit")),
        ("other_day", t!("door-for-another-day"), t!("door-not-used-up-if")),
        ("other_time", t!("door-for-another-time"), t!("door-not-used-up")),
        ("undone", t!("door-this-scan-was-undone"), t!("door-scan-the-ticket-again")),
        ("gate_replaced", t!("door-link-was-replaced"), t!("door-not-used-up")),
        ("malformed", t!("door-not-a-ticket"), t!("door-no-ticket-ours-make")),
        ("forged", t!("door-not-a-valid-ticket"), t!("door-code-changed-or-made")),
        ("unknown_key", t!("door-cannot-be-checked"), t!("door-key-unknown-ask-guest")),
        ("unknown_order", t!("door-not-a-valid-ticket"), t!("door-no-paid-order-belongs")),
        ("not_complete", t!("not-paid"), t!("door-no-paid-order-belongs")),
    ]
}

/// Returns the heading and the explanation of a reason, also of one that a newer node has sent.
pub fn message(reason: &str) -> (&'static str, &'static str) {
    let known = reasons().into_iter().find(|(name, ..)| *name == reason);
    known.map_or((t!("not-valid"), ""), |(_, heading, explanation)| (heading, explanation))
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Door {
    pub show_id: String,
    pub name: String,
    pub venue: String,
    starts_at: Moment,
    /// The ledger's time.
    now: Moment,
    time_zone: String,
    #[serde(default)]
    pub day_times: Vec<DayView>,
    pub cancelled: bool,
    pub gate: Option<String>,
    pub admitted: Count,
    pub expected: Count,
    pub conflicts: Count,
}

impl Door {
    pub async fn read(api: &Api, show: &str) -> Result<Door, PageError> {
        api.get(format!("/api/shows/{}/door", encoded(show))).json().await
    }

    /// Returns the URL of one of the door's routes.
    pub fn route(&self, rest: &str) -> String {
        format!("/api/shows/{}/{rest}", self.show_id)
    }

    pub fn at_venue(&self, moment: &Moment) -> VenueTime {
        moment.at_venue(Some(&self.time_zone))
    }

    pub fn starts(&self) -> VenueTime {
        self.at_venue(&self.starts_at)
    }

    /// `3 of 10 in`. In a show of several days, it says that it counts all of them.
    pub fn count(&self) -> String {
        let (admitted, expected) = (self.admitted, self.expected);
        match self.day_times.is_empty() {
            true => t!("door-admitted-of-expected-in", admitted, expected),
            false => t!("door-admitted-on-any-day", admitted, expected),
        }
    }

    /// Names the admissions of a ticket before today: `Came on Fri 4 Jul 2031, 19:49, Door 1`. `None` if it has none.
    pub fn earlier_entries(&self, ticket: &DoorTicket) -> Option<String> {
        let earlier = &ticket.admissions[..ticket.admissions.len().saturating_sub(ticket.admitted_at.is_some().into())];
        let entry = |it: &DayAdmission| {
            let day = self.at_venue(&it.admitted_at).day;
            format!("{day}, {}", self.time_and_gate(&it.admitted_at, it.gate.as_deref()))
        };
        (!earlier.is_empty())
            .then(|| t!("door-came-on-entries", entries = Vec::from_iter(earlier.iter().map(entry)).join("; ")))
    }

    /// `19:49, Door 1`
    pub fn time_and_gate(&self, moment: &Moment, gate: Option<&str>) -> String {
        let clock = self.at_venue(moment).clock;
        gate.filter(|gate| !gate.is_empty()).map_or_else(|| clock.clone(), |gate| format!("{clock}, {gate}"))
    }

    /// Returns when and where a ticket's holder came in, if they did.
    pub fn entry_of(&self, ticket: &DoorTicket) -> Option<String> {
        Some(self.time_and_gate(ticket.admitted_at.as_ref()?, ticket.gate.as_deref()))
    }

    /// Returns the days that a ticket names; empty if it names none.
    pub fn days_of(&self, ticket: &DoorTicket) -> String {
        named_days_label(&self.day_times, ticket.seat.admits.days.as_deref().unwrap_or_default())
    }

    /// Returns whether a ticket names days, and all have ended.
    fn is_after_days_of(&self, ticket: &DoorTicket) -> bool {
        let numbers = ticket.seat.admits.days.as_deref().unwrap_or_default();
        let days = self.day_times.iter().filter(|day| numbers.contains(&day.number));
        days_are_over(days, self.now.ms().unwrap_or_default())
    }

    /// Returns whether a ticket admits on several days.
    fn admits_daily(&self, ticket: &DoorTicket) -> bool {
        ticket.seat.admits.days.as_ref().map_or(self.day_times.len(), Vec::len) > 1
    }

    /// Returns one page of one of the door's lists, and the cursor of the next.
    pub async fn page<T: for<'de> Deserialize<'de>>(
        &self,
        api: &Api,
        list: &str,
        pairs: &[(&str, &str)],
    ) -> Result<(Vec<T>, Option<String>), PageError> {
        let response = api.get(format!("{}{}", self.route(list), query(pairs))).send().await?;
        Ok((response.json()?, response.next_cursor()))
    }
}

/// A row of the guest list, or the ticket of a scan.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct DoorTicket {
    pub ticket_id: String,
    pub order_id: String,
    pub order_number: String,
    pub issue: u32,
    pub title: String,
    category: Option<String>,
    price_name: Option<String>,
    /// The ticket's own name, or else the one in its order.
    pub name: Option<String>,
    #[serde(default)]
    pub answers: Vec<GuestAnswer>,
    #[serde(default)]
    add_ons: Vec<HeldAddOn>,
    /// Those of all days, if its show has several.
    #[serde(default)]
    pub admissions: Vec<DayAdmission>,
    #[serde(flatten)]
    pub seat: Seat,
    pub admitted_at: Option<Moment>,
    pub gate: Option<String>,
    pub email: Option<String>,
    pub discount_code: Option<String>,
    reason: Option<String>,
}

impl DoorTicket {
    /// Returns its category, or the title of a ticket without one.
    fn kind(&self) -> &str {
        let kind = self.category.as_deref().unwrap_or(&self.title);
        if self.seat.admits.entry.is_some() { without_clock(kind) } else { kind }
    }

    pub fn place(&self) -> String {
        self.seat.admits.entry.as_ref().map_or_else(|| place_or_title(&self.seat, self.kind()), EntryView::sentence)
    }

    /// Returns the name of its price, for which staff may ask for proof. Empty if it adds nothing.
    pub fn price(&self) -> &str {
        self.price_name.as_deref().filter(|name| *name != self.kind()).unwrap_or_default()
    }

    /// Returns what the place and the price do not say: `Ada Lovelace · Premium · Order 00001A`.
    pub fn details(&self) -> String {
        let kind = Some(self.kind()).filter(|kind| !self.place().to_lowercase().contains(&kind.to_lowercase()));
        let order = t!("order-number", number = self.order_number).replace(' ', "\u{a0}");
        let answers = self.answers_label();
        let answers = Some(answers.as_str()).filter(|answers| !answers.is_empty());
        [self.name.as_deref(), answers, kind, Some(order.as_str())]
            .into_iter()
            .flatten()
            .collect::<Vec<_>>()
            .join(" · ")
    }

    /// Returns the answers that its name does not repeat: `Meal: Fish · Wheelchair`.
    pub fn answers_label(&self) -> String {
        self.labels_of(&self.answers).join(" · ")
    }

    /// Names the add-ons of its holder: `Add-ons: 2 × Shirt (Size: XXL) · Parking (used)`. Empty without any.
    pub fn add_ons_label(&self) -> String {
        let label = |add_on: &HeldAddOn| {
            let quantity = if add_on.quantity > 1 { format!("{} × ", add_on.quantity) } else { String::new() };
            let mut notes = self.labels_of(&add_on.answers);
            notes.extend(add_on.used.then(|| t!("door-add-on-used").to_string()));
            let notes = if notes.is_empty() { String::new() } else { format!(" ({})", notes.join(", ")) };
            format!("{quantity}{}{notes}", add_on.category)
        };
        let list = Vec::from_iter(self.add_ons.iter().map(label)).join(" · ");
        if list.is_empty() { list } else { t!("door-add-ons-list", list) }
    }

    fn labels_of(&self, answers: &[GuestAnswer]) -> Vec<String> {
        let label = |answer: &GuestAnswer| match &answer.value {
            AnswerValue::Tick(_) => Some(label_text(&answer.label)),
            AnswerValue::Text(text) if Some(text) == self.name.as_ref() => None,
            AnswerValue::Text(text) if answer.label.is_empty() => Some(text.clone()),
            AnswerValue::Text(text) => Some(format!("{}: {text}", label_text(&answer.label))),
        };
        answers.iter().filter_map(label).collect()
    }

    /// Returns the holder's name, or else their address.
    pub fn holder(&self) -> &str {
        match (&self.name, self.email.as_deref()) {
            (Some(name), _) => name,
            (None, Some("")) => t!("no-name"),
            (None, Some(email)) => email,
            (None, None) => t!("erased-account"),
        }
    }

    /// Returns why the ticket admits nobody, apart from an earlier admission.
    pub fn void(&self) -> Option<&'static str> {
        self.reason.as_deref().map(|reason| message(reason).0)
    }
}

fn place_or_title(seat: &Seat, title: &str) -> String {
    Some(seat.place()).filter(|place| !place.is_empty()).unwrap_or_else(|| title.into())
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Conflict {
    pub order_number: String,
    #[serde(default)]
    title: String,
    #[serde(flatten)]
    seat: Seat,
    reason: String,
    gate: String,
    scanned_at: Moment,
    admitted_at: Option<Moment>,
    admitted_gate: Option<String>,
}

impl Conflict {
    pub fn place(&self) -> String {
        place_or_title(&self.seat, &self.title)
    }

    pub fn heading(&self) -> &'static str {
        if self.admitted_at.is_some() { t!("double-entry") } else { message(&self.reason).0 }
    }

    /// `Let in offline at 19:52, Door 2; also in at 19:49, Door 1`
    pub fn story(&self, door: &Door) -> String {
        let entry = door.time_and_gate(&self.scanned_at, Some(&self.gate));
        match &self.admitted_at {
            Some(at) => {
                t!("door-let-in-offline-at", entry, other = door.time_and_gate(at, self.admitted_gate.as_deref()))
            }
            None => t!("door-let-in-offline-at-entry", entry),
        }
    }
}

/// The result of a scan.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Scanned {
    pub admitted: bool,
    #[serde(default)]
    pub reason: String,
    pub ticket: Option<DoorTicket>,
    event_name: Option<String>,
    starts_at: Option<Moment>,
    /// The id that the scan was sent with.
    #[serde(skip)]
    pub id: String,
}

impl Scanned {
    /// Sends the scan of a form: a `code`, or the `ticketId`, `orderId` and `issue` of a guest.
    pub async fn send(api: &Api, show: &str, form: &Form) -> Result<Scanned, PageError> {
        let id = form.key_for(&["code", "ticketId"]);
        let mut body = json!({ "scanId": id, "anyDay": !form.get("anyDay").is_empty() });
        if form.get("ticketId").is_empty() {
            body["code"] = form.get("code").into();
        } else {
            (body["ticketId"], body["orderId"]) = (form.get("ticketId").into(), form.get("orderId").into());
            body["issue"] = form.get("issue").parse::<u32>().unwrap_or(0).into();
        }
        let scanned = api.post(format!("/api/shows/{}/scans", encoded(show)), body).json().await?;
        Ok(Scanned { id, ..scanned })
    }

    /// Returns the days of a ticket that is rejected because it names others.
    fn other_days(&self, door: &Door) -> Option<String> {
        Some(door.days_of(self.ticket.as_ref()?)).filter(|days| self.reason == "other_day" && !days.is_empty())
    }

    pub fn heading(&self, door: &Door) -> String {
        let entry = self.ticket.as_ref().and_then(|ticket| door.entry_of(ticket));
        match (self.reason.as_str(), entry, &self.starts_at) {
            _ if self.admitted => t!("come-in").into(),
            ("admitted", Some(entry), _) => t!("door-already-in-at-entry", entry),
            ("other_day", _, Some(start)) => {
                t!("door-for-another-day-day", day = self.other_days(door).unwrap_or(door.at_venue(start).day))
            }
            (reason, ..) => message(reason).0.into(),
        }
    }

    pub fn explanation(&self, door: &Door) -> String {
        let explanation = message(&self.reason).1;
        match (self.reason.as_str(), &self.event_name, self.starts_at.as_ref().map(|start| door.at_venue(start))) {
            ("other_show", Some(name), Some(start)) => {
                t!("door-not-used-up-used-up", name, day = start.day, clock = start.clock)
            }
            ("admitted", ..) if self.ticket.as_ref().is_some_and(|it| door.admits_daily(it)) => {
                t!("door-counts-once-a-day").into()
            }
            ("other_day", ..) if self.ticket.as_ref().is_some_and(|it| door.is_after_days_of(it)) => {
                t!("door-its-last-day-is-over").into()
            }
            _ if self.other_days(door).is_some() => t!("door-stays-valid-on-its-days").into(),
            _ => explanation.into(),
        }
    }
}

/// Sends the undo of a form, which has a `ticketId` and perhaps a `scanId`.
pub async fn undo(api: &Api, show: &str, form: &Form) -> Result<(), PageError> {
    let scan = Some(form.get("scanId")).filter(|id| !id.is_empty());
    let body: Value = json!({ "ticketId": form.get("ticketId"), "scanId": scan });
    api.post(format!("/api/shows/{}/scans/undo", encoded(show)), body).send().await.map(drop)
}

/// The lookup in a page's URL.
#[derive(Default, Deserialize)]
#[serde(default)]
pub struct Lookup {
    pub q: String,
    pub cursor: String,
}

impl Lookup {
    pub fn of(uri: &http::Uri) -> Lookup {
        axum::extract::Query::try_from_uri(uri).map(|query| query.0).unwrap_or_default()
    }
}
