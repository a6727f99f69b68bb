//! `CreateShow`, `CreateDate` and `CreateTaggedDate`: create an organised show as a draft. By a seller. Since version 6
//! of the cluster.
//!
//! Since version 7, the show joins one of the organiser's productions, or begins one that has its own id.
//!
//! The policy decides whether an organiser needs an operator's approval, and how many shows one account may create.
//!
//! Story: "a show is drafted and published".

use super::category_prices::check_tax_rate;
use crate::command::DateDetails;
use crate::entities::{Organiser, Permission, Question, Show, ShowExtras, ShowFields, ShowStatus, Stock};
use crate::entry::questions::lists::check_questions;
use crate::entry::{Caller, Decided, Entry};
use crate::id::{ProductionId, ShowId};
use crate::money::Currency;
use crate::outcome::{Bound, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::validate::{check_extras, check_show};

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    DateDetails { details, extras, production }: &DateDetails,
    currency: Currency,
    tagged: &ShowFields,
) -> Decided {
    caller.seller()?;
    // A further date is its production's, for whichever organiser the caller works at the moment.
    let user = match production.map(|production| entry.first_date(production)).transpose()?.flatten() {
        Some(date) => entry.seller_in(caller, date)?,
        None => entry.workplace(caller, Permission::Shows)?,
    };
    entry.permit(caller, user, Permission::Shows)?;
    entry.check_may_sell(user)?;
    check_show(details)?;
    check_tax_rate(tagged.tax_rate.unwrap_or_default())?;
    super::days::check_capacity(tagged.capacity)?;
    entry.check_bank_terms(user, tagged.bank_transfer)?;
    check_extras(extras, details.starts_ms)?;
    let questions = tagged.questions.clone().filter(|questions| !questions.is_empty());
    check_questions(questions.as_deref().unwrap_or_default())?;
    let asks_name = extras.asks_name || questions.iter().flatten().any(Question::asks_buyer_name);
    if let Some(production) = production {
        entry.check_production(*production, Some(user))?;
    }
    let mut organiser: Organiser = entry.state.row(Table::Organisers, user.as_bytes())?.unwrap_or_default();
    let policy = entry.state.meta.shows.policy;
    if policy.approval_required && !organiser.approved {
        return Err(Refusal::OrganiserNotApproved.into());
    }
    let max = organiser.shows_max.unwrap_or(policy.shows_per_organiser_max);
    if organiser.shows >= max {
        return Err(Refusal::TooMany { what: Bound::Shows, max }.into());
    }
    organiser.shows += 1;
    entry.state.put(Table::Organisers, user.as_bytes(), &organiser)?;
    let id = ShowId(entry.mint());
    let show = Show {
        version: 0,
        organiser: Some(user),
        status: ShowStatus::Draft,
        details: details.clone(),
        currency,
        categories: Vec::new(),
        segments: 0,
        seats: 0,
        stock: Stock::default(),
        picture_version: None,
        moved: None,
        reminder_ms: None,
        successor: None,
        room_active: false,
        suspended: false,
        stored_production: entry.has_productions().then(|| production.unwrap_or(ProductionId(id.0))),
        extras: ShowExtras { asks_name, ..extras.clone() },
        past: Default::default(),
        tagged: ShowFields { questions, merged_into: None, seasons: None, slots: None, ..tagged.clone() },
        created_ms: entry.now_ms(),
    };
    entry.create_show(id, show)?;
    Ok(Reply::Show { show: id, version: 0 })
}

/// Returns a show that the caller may change.
pub(crate) fn own_show<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: ShowId,
) -> Result<Show, crate::entry::Stop> {
    caller.seller()?;
    entry.permitted_show(caller, id, Permission::Shows)
}
