//! The representation of a ticket in all door responses.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use holdfast_events::order_number::order_number;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::entities::{Admission, Category, Door, ImportKey, Question, QuestionScope, Ticket};
use holdfast_ledger::id::{CategoryId, OrderId, TicketId, UserId};
use holdfast_ledger::query::{self, DoorGuest};
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::validity::Code;
use holdfast_model::days::DaysView;
use holdfast_model::entry::EntryView;
use holdfast_model::gates::HeldAddOn;
use holdfast_model::questions::{AnswerValue, GuestAnswer};
use serde::Serialize;
use utoipa::ToSchema;

use crate::app::Ledger;
use crate::routes::admission;
use crate::wire::shapes::EntityId;

/// A ticket at the door.
#[serde_with::skip_serializing_none]
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DoorTicket {
    #[schema(value_type = EntityId)]
    ticket_id: TicketId,
    #[schema(value_type = EntityId)]
    order_id: OrderId,
    order_number: String,
    /// Increases with each transfer. Only the code with the current issue is valid.
    issue: u32,
    /// For a ticket with an imported barcode or a season's card: the first 32 hex digits of the SHA-256 of the show's id,
    /// a colon and the barcode.
    barcode_hash: Option<String>,
    title: String,
    /// The name of its category, in an organised show.
    category: Option<String>,
    /// The numbers of the show's days on which it admits. Absent for all days, and empty for an add-on.
    days: Option<Vec<u32>>,
    /// Present if it admits at one time of the day.
    entry: Option<EntryView>,
    /// The name of its price, such as "Reduced", for which staff may ask for proof.
    price_name: Option<String>,
    /// The ticket's own name, or else the name in its order while the buyer holds it.
    name: Option<String>,
    /// Its holder's answers to the questions with `atDoor`. On the guest list, staff who may find orders get all.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    answers: Vec<GuestAnswer>,
    /// The valid add-ons among the first 200 tickets that its holder has for the show. Absent for an add-on.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    add_ons: Vec<HeldAddOn>,
    section: Option<String>,
    row: Option<String>,
    seat: Option<String>,
    /// When the holder was admitted, if they were.
    admitted_at: Option<Rfc3339>,
    /// The gate that admitted the holder, if it has a name.
    gate: Option<String>,
}

/// Describes the tickets of one read. It reads each category once.
pub struct DoorTickets<'a> {
    state: &'a Ledger,
    categories: BTreeMap<CategoryId, Option<Category>>,
    /// The questions of the one show that the tickets are for, once they are read.
    questions: Option<Vec<Question>>,
    /// Whether that show sells add-ons. It is read with its questions.
    has_add_ons: bool,
    has_seasons: bool,
    /// The add-ons of the last holder. A list has the tickets of one holder together.
    last_add_ons: Option<(UserId, Vec<HeldAddOn>)>,
    has_all_answers: bool,
}

impl<'a> DoorTickets<'a> {
    pub fn new(state: &'a Ledger) -> DoorTickets<'a> {
        DoorTickets {
            state,
            categories: BTreeMap::new(),
            questions: None,
            has_add_ons: false,
            has_seasons: false,
            last_add_ons: None,
            has_all_answers: false,
        }
    }

    pub fn with_all_answers(self, has_all_answers: bool) -> DoorTickets<'a> {
        DoorTickets { has_all_answers, ..self }
    }

    fn read_show(&mut self, ticket: &Ticket) -> Result<(), StoreError> {
        if self.questions.is_none() {
            let show = ticket.show.map_or(Ok(None), |show| query::show(self.state, show))?;
            if let Some(show) = &show {
                self.has_seasons = !show.seasons().is_empty();
                self.has_add_ons = query::categories(self.state, show)?.iter().any(|(_, it)| it.is_add_on());
            }
            let show = show.filter(|show| show.tagged.questions.is_some());
            self.questions = Some(show.map(|show| show.all_questions().into_owned()).unwrap_or_default());
        }
        Ok(())
    }

    /// Returns a guest's answers to the questions that `is_wanted`.
    fn answers(&self, guest: &DoorGuest, is_wanted: fn(&Question) -> bool) -> Vec<GuestAnswer> {
        let questions = self.questions.as_deref().unwrap_or_default();
        let buyer_name = questions.iter().find(|question| question.asks_buyer_name());
        let is_shown = |it: &&Question| self.has_all_answers || (it.is_at_door && !it.is_hidden);
        let answer = |question: &Question| {
            let value = match buyer_name == Some(question) {
                true => guest.name.clone()?,
                false => guest.answers.iter().find(|answer| answer.question == question.id)?.value.clone(),
            };
            let value = AnswerValue::new(question, value);
            Some(GuestAnswer { question_id: question.id.clone(), label: question.label.clone(), value })
        };
        questions.iter().filter(|it| is_wanted(it)).filter(is_shown).filter_map(answer).collect()
    }

    fn add_ons(&mut self, guest: &DoorGuest) -> Result<Vec<HeldAddOn>, StoreError> {
        let show = guest.ticket.show.filter(|_| self.has_add_ons && !guest.ticket.is_add_on());
        let Some(show) = show else { return Ok(Vec::new()) };
        if let Some((_, known)) = self.last_add_ons.as_ref().filter(|(holder, _)| *holder == guest.holder) {
            return Ok(known.clone());
        }
        let mut all = Vec::<HeldAddOn>::new();
        for add_on in query::add_ons_at_door(self.state, Door { show, seller: guest.ticket.seller }, guest.holder)? {
            let answers = self.answers(&add_on, |question| question.scope != QuestionScope::Order);
            let used = add_on.admission.is_some();
            let DoorTicket { category, title, .. } = self.of(add_on.code, add_on.ticket, None)?;
            let category = category.unwrap_or(title);
            match all.iter_mut().find(|it| it.category == category && it.used == used && it.answers == answers) {
                Some(alike) => alike.quantity += 1,
                None => all.push(HeldAddOn { category, quantity: 1, used, answers }),
            }
        }
        self.last_add_ons = Some((guest.holder, all.clone()));
        Ok(all)
    }

    pub fn of_guest(&mut self, guest: DoorGuest) -> Result<DoorTicket, StoreError> {
        self.read_show(&guest.ticket)?;
        let answers = self.answers(&guest, |_| true);
        let add_ons = self.add_ons(&guest)?;
        let mut barcode = query::barcode_of(self.state, guest.code)?;
        if let Some(show) = guest.ticket.show.filter(|_| self.has_seasons && barcode.is_none()) {
            barcode = query::card_of(self.state, guest.code)?.map(|card| ImportKey::barcode_digest(show, &card.text()));
        }
        let mut ticket = self.of(guest.code, guest.ticket, guest.admission.as_ref())?;
        ticket.barcode_hash = barcode.map(|digest| format!("{:032x}", u128::from_be_bytes(digest)));
        Ok(DoorTicket { name: guest.ticket_name.or(guest.name), answers, add_ons, ..ticket })
    }

    /// Returns a ticket without a name.
    pub fn of(&mut self, code: Code, ticket: Ticket, admission: Option<&Admission>) -> Result<DoorTicket, StoreError> {
        let category = match ticket.allocation.map(|allocation| self.categories.entry(allocation.category)) {
            Some(Entry::Occupied(known)) => known.into_mut().as_ref(),
            Some(Entry::Vacant(unknown)) => {
                let category = query::category(self.state, *unknown.key())?;
                unknown.insert(category).as_ref()
            }
            None => None,
        };
        let price_name = category.and_then(|category| price_name(&ticket, category));
        let category = category.map(|category| category.name.clone());
        Ok(DoorTicket { category, price_name, ..DoorTicket::new(code, ticket, admission) })
    }
}

/// Returns the name of a ticket's price. A removed price, a resold ticket and a sale from before cluster version 7 have
/// it only at the end of the title.
fn price_name(ticket: &Ticket, category: &Category) -> Option<String> {
    let current = ticket.price_id.and_then(|id| category.price_with_id(id)).map(|price| price.name.as_str());
    let title = ticket.title.strip_suffix(')').filter(|_| !ticket.title.ends_with(&format!(", {}", category.name)));
    current.or_else(|| Some(title?.rsplit_once(" (")?.1)).map(String::from)
}

impl DoorTicket {
    fn new(code: Code, ticket: Ticket, admission: Option<&Admission>) -> DoorTicket {
        // After a refund, the same ticket may belong to another order.
        let admission = admission.filter(|admission| admission.order == code.order);
        let entry = ticket.slot.as_ref().and_then(|_| DaysView::of(&ticket).entry);
        DoorTicket {
            ticket_id: code.ticket,
            order_id: code.order,
            order_number: order_number(&code.order.to_string()),
            issue: code.issue,
            barcode_hash: None,
            title: ticket.title,
            category: None,
            days: ticket.tagged.days.map(|days| days.numbers().collect()),
            entry,
            price_name: None,
            name: None,
            answers: Vec::new(),
            add_ons: Vec::new(),
            section: ticket.details.section,
            row: ticket.details.row,
            seat: ticket.details.seat,
            admitted_at: admission.map(|admission| rfc3339(admission.admitted_ms)),
            gate: admission.and_then(admission::gate).map(String::from),
        }
    }
}
