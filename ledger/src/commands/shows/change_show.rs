//! `ChangeShow` and `ChangeTaggedShow`: replace the details of a show, or of all coming dates of its production. By its
//! organiser. Since version 7 of the cluster.
//!
//! - Tickets read name, venue and times from their show, so the change of a date is one write.
//! - A new start, venue or city moves a published show, and the new start must be in the future. Live orders are
//!   rejected once with the change, and a job tells each payer and holder. Codes stay valid.
//! - A new name is a correction, which the audit records. It is a move if the organiser says so, and always below
//!   version 7.
//! - Until a move's deadline, earlier payers are refunded on request. A later move never shortens the deadline.
//! - Doors and an end of the sale that were before the start stay before it, unless they are changed too.
//! - A start that is six hours or more later clears the admissions. Listings end when the new details end the show's
//!   resale.
//! - A lower limit for each buyer takes nothing from those who have more.
//! - Since version 8, a new address is a move too, and the organiser can declare a new place a correction.
//! - Since version 8, the periods of prices follow a new start or zone, and categories follow a new tax rate.
//! - Since version 9, it can replace the show's questions. A published show hides those that are left out.
//! - Since version 11, it can set the capacity that standing categories share. `days.rs` has the rules.
//! - Since version 11, it can set the terms of bank transfers. Orders that await one keep their deadlines.
//! - Since version 12, the job of a move shortens those deadlines that are after the new start.
//! - Since version 12, slots keep their times or follow the start. `slots.rs` has the rules.
//! - `other_dates.rs` has what the other dates get.
//!
//! Stories: "a new name is a correction", "a new city is a move", "all coming dates change or none",
//! "a place is corrected or left", "prices follow their show".

use super::category_prices::check_tax_rate;
use super::create_show::own_show;
use super::days;
use super::other_dates::{OtherDate, copied_details};
use super::publish_show::check_unique;
use super::put_category::{self, CategoryPut};
use super::slots;
use crate::command::{ChangeFields, DateDetails, ShowChange};
use crate::entities::{AuditAction, Category, JobKind, Move, Question, Shift, Show, ShowDetails, ShowStatus, TaxRate};
use crate::entry::questions::lists::changed_questions;
use crate::entry::shows::productions::on_date;
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::event::EventType;
use crate::id::{JobId, ShowId};
use crate::identity::{self, are_in_other_cities, key_of_show, normalised, sale_end_after_move};
use crate::limits::{MOVES_PER_SHOW_MAX, NAMES_PER_SHOW_MAX, TIME_MS_MAX};
use crate::outcome::{Bound, Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::{check_extras, check_message, check_show};
use crate::version::Feature;

/// The change of one date, which has passed all checks.
struct Checked {
    id: ShowId,
    is_published: bool,
    date: DateDetails,
    /// Whether tickets may have been locked under a name that the show no longer has.
    is_renamed: bool,
    /// Whether the organiser has declared a new place a correction.
    is_corrected: bool,
    tagged: ChangeFields,
    /// What the show stores, with the hidden ones.
    questions: Option<Vec<Question>>,
    days: days::Renumbered,
    retimed: slots::Retimed,
    /// The deadline for refunds, if the change is a move.
    refunds_end_ms: Option<u64>,
}

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    (id, version): (ShowId, Option<u64>),
    (change, tagged): (&ShowChange, &ChangeFields),
    all_dates: bool,
) -> Decided {
    let show = own_show(entry, caller, id)?;
    if version.is_some_and(|version| version != show.version) {
        return Err(Refusal::VersionMismatch { version: show.version }.into());
    }
    entry.check_not_cancelled(Some(id))?;
    if let Some(production) = change.date.production.filter(|wanted| Some(*wanted) != show.production()) {
        entry.check_production(production, show.organiser)?;
    }
    let own = check(entry, id, &show, change, tagged.clone())?;
    let (mut others, mut kept) = (Vec::new(), Vec::new());
    let mut for_all = own.date.clone();
    if tagged.sale_has_followed.is_some() {
        for_all.details.sale_starts_ms = show.details.sale_starts_ms;
    }
    for (other_id, other) in entry.other_dates(id, &show, all_dates)? {
        let mut target = OtherDate::new(&show, &other, entry.state.meta.version);
        let mut date = match entry.has(Feature::DateChanges) && tagged.overwrites.is_none() {
            true => target.details(&for_all),
            false => copied_details(&show, &for_all, &other),
        };
        let tax_rate = tagged.tax_rate.map(|rate| target.value(&show.tax_rate(), &rate, &other.tax_rate()));
        let tax_rate = tax_rate.filter(|rate| *rate != other.tax_rate());
        let questions = tagged.questions.as_ref().map(|new| target.value(&show.questions(), new, &other.questions()));
        let questions = questions.filter(|questions| *questions != other.questions());
        // The flag follows the date's own questions, so a date that keeps those keeps the flag too.
        if tagged.questions.is_some() {
            date.extras.asks_name = other.extras.asks_name;
        }
        let capacity = tagged.capacity.map(|new| target.value(&show.capacity(), &new, &other.capacity()));
        let capacity = capacity.filter(|capacity| *capacity != other.capacity());
        let bank_transfer = tagged.bank_transfer.map(|new| target.value(&show.bank_terms(), &new, &other.bank_terms()));
        let bank_transfer = bank_transfer.filter(|terms| *terms != other.bank_terms());
        let tagged = ChangeFields {
            tax_rate,
            questions,
            capacity,
            bank_transfer,
            is_correction: tagged.is_correction,
            ..ChangeFields::default()
        };
        kept.extend(target.has_kept.then_some(other_id));
        let is_same = (&date.details, &date.extras) == (&other.details, &other.extras)
            && tax_rate.is_none()
            && capacity.is_none()
            && bank_transfer.is_none()
            && tagged.questions.is_none();
        if is_same && date.production.is_none_or(|wanted| Some(wanted) == other.production()) {
            continue;
        }
        let change = ShowChange { date, is_other_event: change.is_other_event, terms: None };
        let checked = check(entry, other_id, &other, &change, tagged).and_then(|it| check_apart(it, &own, &others));
        others.push(on_date(other_id, &other, checked)?);
    }
    let message = change.terms.as_ref().map_or("", |terms| terms.message.as_str());
    let reply = write(entry, caller, own, message)?;
    for other in others {
        if let Reply::ShowJob { show, .. } = write(entry, caller, other, message)? {
            entry.audit_show(caller, AuditAction::MoveShow, show)?;
        }
    }
    Ok(reply.with_kept(kept))
}

fn check<S: Write>(
    entry: &mut Entry<S>,
    id: ShowId,
    show: &Show,
    change: &ShowChange,
    tagged: ChangeFields,
) -> Result<Checked, Stop> {
    let (was, mut date, now_ms) = (&show.details, change.date.clone(), entry.now_ms());
    let (questions, asks_name) = changed_questions(show, tagged.questions.as_deref(), date.extras.asks_name)?;
    date.extras.asks_name = asks_name;
    let (details, starts_ms) = (&mut date.details, change.date.details.starts_ms);
    details.sale_ends_ms = sale_end_after_move([was.sale_ends_ms, details.sale_ends_ms], was.starts_ms, starts_ms);
    details.doors_ms = sale_end_after_move([was.doors_ms, details.doors_ms], was.starts_ms, starts_ms);
    let (details, is_published) = (&date.details, show.status == ShowStatus::Published);
    if entry.has_productions() && is_published && starts_ms != was.starts_ms && starts_ms <= now_ms {
        return Err(Refusal::StartInPast.into());
    }
    check_show(details)?;
    check_extras(&date.extras, starts_ms)?;
    let days = days::check_show(entry, (id, show), &date, tagged.capacity.flatten())?;
    let retimed = slots::check_show(entry, show, &date, tagged.clock)?;
    let bank_terms = tagged.bank_transfer.flatten().filter(|terms| Some(*terms) != show.bank_terms());
    entry.check_bank_terms(show.organiser.unwrap_or_default(), bank_terms)?;
    let has_other_name = is_published && normalised(&was.name) != normalised(&details.name);
    check_tax_rate(tagged.tax_rate.unwrap_or_default())?;
    let is_elsewhere = identity::is_move(show, details, &date.extras.address, entry.state.meta.version);
    let keeps_start = starts_ms / identity::MINUTE_MS == was.starts_ms / identity::MINUTE_MS;
    let is_corrected = is_elsewhere && keeps_start && tagged.is_correction.is_some();
    let is_move = is_elsewhere && !is_corrected && !retimed.keeps_tickets || has_other_name && change.is_other_event;
    match &change.terms {
        Some(_) if !is_move && retimed.keeps_tickets => return Err(Refusal::Invalid { field: Field::SlotMove }.into()),
        Some(_) if !is_move => return Err(Refusal::Invalid { field: Field::Move }.into()),
        Some(terms) => check_message(&terms.message)?,
        None => {}
    }
    if is_elsewhere || has_other_name {
        check_unique(entry, id, details)?;
    }
    let is_renamed = entry.has_productions() && is_published && was.name != details.name;
    if is_renamed && !show.past.names.contains(&was.name) && show.past.names.len() >= NAMES_PER_SHOW_MAX {
        return Err(Refusal::TooMany { what: Bound::Names, max: NAMES_PER_SHOW_MAX as u32 }.into());
    }
    let mut refunds_end_ms = None;
    if is_move {
        entry.check_job_limit(id, JobKind::Move, Bound::Moves, MOVES_PER_SHOW_MAX)?;
        let wanted_ms = change.terms.as_ref().and_then(|terms| terms.refunds_end_ms);
        let end_ms = show.move_refunds_end_ms(starts_ms, wanted_ms, now_ms);
        refunds_end_ms = Some(end_ms.ok_or(Refusal::Invalid { field: Field::RefundsUntil })?);
    }
    Ok(Checked { id, is_published, date, is_renamed, is_corrected, tagged, questions, days, retimed, refunds_end_ms })
}

/// Checks that a date does not become the same show as one that changes with it.
fn check_apart(date: Checked, own: &Checked, others: &[Checked]) -> Result<Checked, Stop> {
    let details = &date.date.details;
    let is_same = |other: &&Checked| {
        let theirs = &other.date.details;
        other.is_published
            && theirs.starts_ms.abs_diff(details.starts_ms) < identity::MINUTE_MS
            && key_of_show(theirs) == key_of_show(details)
            && !are_in_other_cities(theirs, details)
    };
    match others.iter().chain([own]).find(is_same).filter(|_| date.is_published) {
        Some(other) => Err(Refusal::ShowExists { show: other.id }.into()),
        None => Ok(date),
    }
}

/// Lets a show's categories follow its new start, zone and tax rate, before the show gets them.
fn adapt_categories<S: Write>(entry: &mut Entry<S>, checked: &Checked) -> Result<(), Stop> {
    let (show, tagged) = (entry.show_required(checked.id)?.clone(), &checked.tagged);
    let start = Shift { from_ms: show.details.starts_ms, to_ms: checked.date.details.starts_ms };
    let in_zone =
        |ms: u64| tagged.times_in_zone.as_ref().and_then(|it| it.get(&ms)).map_or(ms, |new| TIME_MS_MAX.min(*new));
    let now_ms = entry.now_ms();
    for id in &show.categories {
        let old = entry.category_required(*id)?;
        let mut new = old.clone();
        if let Some(days) = checked.days.get(id) {
            (new.days, new.days_changed_ms) = (Some(*days), Some(now_ms));
        }
        new.slot = checked.retimed.slots.get(id).copied().or(new.slot);
        new.tax_rate = tagged.tax_rate.filter(|_| old.tax_rate == show.tax_rate()).unwrap_or(old.tax_rate);
        for price in &mut new.prices {
            let follows = price.rules.follows_start(start.from_ms);
            price.rules = price.rules.moved(start, in_zone);
            // A fixed end stays fixed when the start comes near it.
            if price.rules.follows_start(start.to_ms) != follows {
                price.rules.tagged.follows_start = follows;
            }
        }
        if new != *old {
            put_category::write_row(entry, CategoryPut::Change(*id, new))?;
        }
    }
    Ok(())
}

fn write<S: Write>(entry: &mut Entry<S>, caller: &Caller, checked: Checked, message: &str) -> Decided {
    if entry.has(Feature::PriceMeanings) {
        adapt_categories(entry, &checked)?;
    }
    let Checked { id, date: DateDetails { details, extras, production }, is_renamed, refunds_end_ms, .. } = checked;
    let ShowDetails { name, venue, city, starts_ms, .. } = entry.show_required(id)?.details.clone();
    let (now_ms, city) = (entry.now_ms(), entry.has_productions().then_some(city));
    if refunds_end_ms.is_some() {
        entry.follow_show_start(id, starts_ms, details.starts_ms)?;
    }
    let job = refunds_end_ms.map(|end_ms| (JobId(entry.mint()), end_ms));
    let event_type = if job.is_some() { EventType::ShowMoved } else { EventType::ShowUpdated };
    let version = entry.update_show(id, event_type, |show| {
        (show.details, show.extras, show.stored_production) = (details, extras, production.or(show.stored_production));
        show.tagged.tax_rate = checked.tagged.tax_rate.or(show.tagged.tax_rate).filter(|rate| *rate != TaxRate::ZERO);
        show.tagged.questions = checked.questions;
        show.tagged.clock_change = checked.tagged.clock.map_or(show.tagged.clock_change, |clock| clock.change);
        checked.retimed.slots.iter().for_each(|(category, slot)| show.set_slot(*category, Some(*slot)));
        if checked.is_published && checked.retimed.keeps_tickets && job.is_none() {
            show.reschedule_reminder(now_ms);
        }
        show.tagged.capacity = checked.tagged.capacity.unwrap_or(show.tagged.capacity);
        show.tagged.bank_transfer = checked.tagged.bank_transfer.unwrap_or(show.tagged.bank_transfer);
        if is_renamed && !show.past.names.contains(&name) {
            show.past.names.push(name.clone());
        }
        if let Some((job, refunds_end_ms)) = job {
            (show.moved, show.past.city) = (Some(Move { id: job.0, name, venue, starts_ms, refunds_end_ms }), city);
            show.reschedule_reminder(now_ms);
        }
    })?;
    for (category, name) in checked.retimed.names {
        let renamed = Category { name, ..entry.category_required(category)?.clone() };
        put_category::write(entry, CategoryPut::Change(category, renamed))?;
    }
    if checked.tagged.capacity.is_some() {
        entry.share_capacity(id)?;
    }
    if is_renamed {
        entry.audit_show(caller, AuditAction::RenameShow, id)?;
    }
    if checked.is_corrected {
        entry.audit_show(caller, AuditAction::CorrectPlace, id)?;
    }
    let Some((job, _)) = job else { return Ok(Reply::Show { show: id, version }) };
    entry.begin_job(id, job, JobKind::Move, message)?;
    Ok(Reply::ShowJob { show: id, job, version })
}
