//! How often each option of a show's choices was chosen, and each box ticked, among its valid tickets and add-ons.

use std::collections::BTreeSet;

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_model::questions::{AnswerCountView, AnswerValue, KindName, QuestionView, ScopeName};

use super::views::{Door, DoorTicket};
use crate::client::error::{PageError, if_indexed};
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
    counts: Vec<(String, u32)>,
}

impl Tally {
    fn new(question: &QuestionView, all: &[AnswerCountView]) -> Tally {
        let is_tick = question.kind == KindName::Tick;
        let options = if is_tick { vec![TICKED.into()] } else { question.options.clone() };
        let mut counts: Vec<(String, u32)> = options.into_iter().map(|option| (option, 0)).collect();
        for answer in all.iter().filter(|answer| answer.question_id == question.id) {
            match counts.iter_mut().find(|(option, _)| is_tick || *option == answer.value) {
                Some((_, count)) => *count += answer.count,
                None => counts.push((answer.value.clone(), answer.count)),
            }
        }
        let unit = if question.per == ScopeName::Order { "Orders" } else { "Tickets" };
        Tally { label: without_links(&question.label), unit, counts }
    }
}

/// Returns the answers of the guest list, each with a count of 1, and whether those are all. It serves until the ledger
/// has its counts.
async fn count_guests(visit: &Visit, door: &Door, show: &Show) -> Result<(Vec<AnswerCountView>, bool), PageError> {
    let route = door.route("guests");
    let mut is_cut = false;
    let mut guests = visit.api.rows::<DoorTicket>(&route, &[], "", TICKETS_MAX).await?.noting(&mut is_cut);
    if show.has_add_ons() {
        guests.extend(visit.api.rows(&route, &[("addOns", "true")], "", TICKETS_MAX).await?.noting(&mut is_cut));
    }
    let (mut counts, mut of_orders) = (Vec::new(), BTreeSet::new());
    for guest in guests.iter().filter(|guest| guest.void().is_none()) {
        for answer in &guest.answers {
            let is_per_order =
                show.questions.iter().any(|it| it.id == answer.question_id && it.per == ScopeName::Order);
            if !is_per_order || of_orders.insert((&guest.order_id, &answer.question_id)) {
                let value = if let AnswerValue::Text(text) = &answer.value { text } else { TICKED };
                counts.push(AnswerCountView {
                    question_id: answer.question_id.to_string(),
                    value: value.into(),
                    count: 1,
                });
            }
        }
    }
    Ok((counts, !is_cut))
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
    let counted =
        Vec::from_iter(show.questions.iter().filter(|it| matches!(it.kind, KindName::Choice | KindName::Tick)));
    let (counts, is_whole) = if counted.is_empty() {
        (Vec::new(), true)
    } else if let Some(counts) = if_indexed(visit.api.get(door.route("answer-counts")).json().await)? {
        (counts, true)
    } else {
        count_guests(&visit, &door, &show).await?
    };
    let tallies = counted.into_iter().map(|question| Tally::new(question, &counts)).collect();
    ok(&CountsPage { chrome: Chrome::new(&visit, "sell"), show, tallies, is_whole })
}
