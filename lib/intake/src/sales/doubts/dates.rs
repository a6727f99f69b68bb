//! Finds columns that may name the dates of a production, and are not read as that.

use std::collections::{HashMap, HashSet};

use super::values::{Listed, Values, distinct, quoted, titles};
use crate::file::columns::Column;
use crate::moment::Mention;
use crate::sales::dates::{Calendar, Named};
use crate::sales::doubt::{Doubt, Proposal, Topic};
use crate::sales::fields::Field;
use crate::sales::sale::Sale;
use crate::sales::status;
use crate::{price, yes_no};

/// A column with more different values has the times of the purchases, or no dates.
const TEXTS_MAX: usize = 400;
/// The most columns that one doubt offers.
const OFFERED_MAX: usize = 4;
const STARTS_AT: Field = Field::Shared(Column::StartsAt);

/// With `has_faults`, the column that is read may be the wrong one.
pub(super) fn doubt(listed: &Listed, sales: &[Sale], has_faults: bool) -> Option<Doubt> {
    let (run, is_read) = (listed.run, listed.header.at(STARTS_AT).is_some());
    let has_other_dates = run.dates.len() > 1;
    let is_divided = distinct(sales.iter().filter(|sale| sale.is_valid()).map(|sale| sale.date)) > 1;
    if listed.is_named(STARTS_AT) || (is_read && is_divided && !has_faults) {
        return None;
    }
    let calendar = Calendar::of(&run.dates);
    let own = sales.iter().find(|sale| sale.is_valid()).map_or(run.own, |sale| sale.date);
    // The categories of a festival have the names of its days.
    let can_have_date = |it: &Values| match it.field {
        Some(Field::Shared(Column::Category)) => has_other_dates,
        field => matches!(field, Some(Field::Shared(Column::EventName | Column::StartsTime))),
    };
    let columns: Vec<Values> = listed.unread().chain(listed.columns().filter(can_have_date)).collect();
    let dated = |column: &Values| other_date(column, &calendar, own, is_read && !has_faults);
    let found: Vec<(Values, (u64, String))> = columns.iter().filter_map(|it| Some((*it, dated(it)?))).collect();
    let (text, offered): (String, Vec<Values>) = match found.first() {
        Some((column, (line, text))) => (
            format!(
                "The column {} may name the date of the event, and is not read as that. Line {line} has {} there",
                column.title(),
                quoted(text)
            ),
            found.iter().map(|(column, _)| *column).take(OFFERED_MAX).collect(),
        ),
        None if is_read => return None,
        None => {
            let few = columns.iter().copied().filter(|column| has_few_texts(column, run.dates.len()));
            let few: Vec<Values> = few.take(OFFERED_MAX).collect();
            let titles = titles(few.iter().copied());
            (
                format!(
                    "No column is read as the date, so all tickets are for this one. The texts under {titles} may name other dates"
                ),
                few,
            )
        }
    };
    let answer = |column: &Values| {
        let is_category = column.field == Some(Field::Shared(Column::Category));
        let choice = listed.choice(if is_category { Field::DatedCategory } else { STARTS_AT }, column);
        let example = column.filled().next().map_or(String::new(), |(_, text)| quoted(text));
        Proposal::reading(format!("{} names the dates, as in {example}.", column.title()), vec![choice])
    };
    (!offered.is_empty()).then(|| Doubt::new(Topic::Date, text, offered.iter().map(answer).collect()))
}

/// Returns a line and its text that name another date than `own`, if the column names dates of the production at all.
/// With `needs_several`, it must name more than one, because the end of an event can be on the next day.
fn other_date(column: &Values, calendar: &Calendar, own: usize, needs_several: bool) -> Option<(u64, String)> {
    let mut texts: HashMap<&str, Named> = HashMap::new();
    let (mut lines, mut naming, mut other) = (0, 0, None::<(u64, String, bool)>);
    for ((row, _), text) in column.filled() {
        if texts.len() > TEXTS_MAX {
            return None;
        }
        let named =
            texts.entry(text).or_insert_with(|| if is_amount(text) { Named::default() } else { calendar.named(text) });
        lines += 1;
        naming += usize::from(!named.dates.is_empty());
        // A text that cannot be `own` is the better example.
        let is_better = other.as_ref().is_none_or(|(_, _, is_vague)| *is_vague && !named.dates.contains(&own));
        if is_better && (named.has_day || !named.dates.is_empty()) && named.dates != [own] {
            other = Some((row.line, text.to_string(), named.dates.contains(&own)));
        }
    }
    // A purchase can happen on the day of a date, but hardly at its start, or for most lines.
    let is_telling = 2 * naming >= lines
        || texts.values().any(|named| named.is_start)
        || (naming > 0 && 2 * texts.len() <= lines && texts.values().all(|named| named.has_day));
    let dates: HashSet<&[usize]> = texts.values().map(|named| &named.dates[..]).filter(|it| !it.is_empty()).collect();
    // The same value on each line, such as a day with two dates, tells nothing if it fits.
    let is_constant = texts.len() == 1 && dates.iter().all(|dates| dates.contains(&own));
    other
        .map(|(line, text, _)| (line, text))
        .filter(|_| is_telling && !is_constant && (!needs_several || (dates.len() > 1 && naming == lines)))
}

fn is_amount(text: &str) -> bool {
    price::mark_of(text).is_some() && text.matches(['.', ',']).count() == 1 && !text.contains([' ', ':', '/'])
}

/// Returns whether each line has one of a few repeated texts, of which there are no more than dates.
fn has_few_texts(column: &Values, dates: usize) -> bool {
    let is_other = |text: &str| {
        let is_number = is_amount(text) || (text.len() < 3 && text.bytes().all(|byte| byte.is_ascii_digit()));
        // A day that the event does not have is that of a purchase.
        let is_known =
            yes_no::read(text).is_ok() || status::usual(text, "").is_some() || Mention::of(text, None).has_day();
        is_number || is_known || text.contains('@')
    };
    let mut texts = HashSet::new();
    column.field != Some(Field::Shared(Column::Category))
        && column.all().all(|(_, text)| !texts.insert(text) || (texts.len() <= dates && !is_other(text)))
        && (2..column.lines.len()).contains(&texts.len())
}
