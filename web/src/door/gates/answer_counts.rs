//! How often each option of a show's choices was chosen, and each box ticked, among its valid tickets and add-ons.

use std::collections::BTreeSet;

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_model::questions::{AnswerValue, KindName, QuestionView, ScopeName};

use super::views::{Door, DoorTicket};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::markdown::without_links;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

const TICKETS_MAX: usize = 10_000;
const TICKED: &str = "Ticked";

struct Tally {
    label: String,
    /// What is counted.
    unit: &'static str,
    /// The options in their order, and then those that the organiser has removed since.
    counts: Vec<(String, usize)>,
}

impl Tally {
    fn new(question: &QuestionView, guests: &[DoorTicket]) -> Tally {
        let options = if question.kind == KindName::Tick { vec![TICKED.into()] } else { question.options.clone() };
        let mut counts: Vec<(String, usize)> = options.into_iter().map(|option| (option, 0)).collect();
        let (is_per_order, mut orders) = (question.per == ScopeName::Order, BTreeSet::new());
        for guest in guests.iter().filter(|guest| guest.void().is_none()) {
            let Some(answer) = guest.answers.iter().find(|answer| answer.question_id == question.id) else { continue };
            if is_per_order && !orders.insert(&guest.order_id) {
                continue;
            }
            let value = if let AnswerValue::Text(text) = &answer.value { text.as_str() } else { TICKED };
            match counts.iter_mut().find(|(option, _)| option == value) {
                Some((_, count)) => *count += 1,
                None => counts.push((value.into(), 1)),
            }
        }
        Tally { label: without_links(&question.label), unit: if is_per_order { "Orders" } else { "Tickets" }, counts }
    }
}

#[derive(Template)]
#[template(path = "sell_answers.html")]
struct CountsPage {
    chrome: Chrome,
    show: Show,
    tallies: Vec<Tally>,
    is_whole: bool,
}

/// `GET /sell/shows/{id}/answers`
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    visit.signed_in()?;
    let (door, show) = (Door::read(&visit.api, &id).await?, visit.api.show(&id).await?);
    let route = door.route("guests");
    let mut is_cut = false;
    let mut guests = visit.api.rows::<DoorTicket>(&route, &[], "", TICKETS_MAX).await?.noting(&mut is_cut);
    if show.has_add_ons() {
        guests.extend(visit.api.rows(&route, &[("addOns", "true")], "", TICKETS_MAX).await?.noting(&mut is_cut));
    }
    let counted = show.questions.iter().filter(|it| matches!(it.kind, KindName::Choice | KindName::Tick));
    let tallies = counted.map(|question| Tally::new(question, &guests)).collect();
    ok(&CountsPage { chrome: Chrome::new(&visit, "sell"), show, tallies, is_whole: !is_cut })
}
