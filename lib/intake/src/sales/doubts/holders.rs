//! Finds columns that may name the holders of the tickets, where another names their buyers, or none is read.

use std::collections::{HashMap, HashSet};

use super::values::{Listed, TRIED_LINES, Values, distinct, quoted, titles};
use crate::sales::doubt::{Doubt, Proposal, Topic};
use crate::sales::fields::{Edition, Field};
use crate::sales::sale::Sale;
use crate::sales::selection::value;
use crate::sales::status;
use crate::yes_no;

/// The longest name, in words.
const WORDS_MAX: usize = 5;
/// The most columns that one doubt offers.
const OFFERED_MAX: usize = 4;
/// The number of lines whose names are compared.
const COMPARED_LINES: usize = 10 * TRIED_LINES;
/// The fields of the holder, each with that of the buyer.
const PARTS: [(Field, Field); 3] = [
    (Field::Name, Field::BuyerName),
    (Field::FirstName, Field::BuyerFirstName),
    (Field::LastName, Field::BuyerLastName),
];

fn is_name(text: &str) -> bool {
    text.starts_with(|first: char| first.is_alphabetic() && !first.is_lowercase())
        && text.chars().all(|it| !it.is_numeric() && (!it.is_ascii() || it.is_alphabetic() || " .,'-".contains(it)))
        && text.split(' ').count() <= WORDS_MAX
        && yes_no::read(text).is_err()
        && status::usual(text, "").is_none()
}

/// Returns whether most values can be names, and few are the same.
fn has_names(column: &Values) -> bool {
    let tried = column.tried();
    3 * distinct(&tried) > tried.len() && 4 * tried.iter().filter(|text| is_name(text)).count() >= 3 * tried.len()
}

fn has_full_names(column: &Values) -> bool {
    let tried = column.tried();
    2 * tried.iter().filter(|text| text.contains(' ') || !text.contains(char::is_uppercase)).count() > tried.len()
}

/// Returns whether one first value goes with two second ones.
fn divides<'a>(mut pairs: impl Iterator<Item = (&'a str, &'a str)>) -> bool {
    let mut seen = HashMap::new();
    pairs.any(|(key, text)| !key.is_empty() && !text.is_empty() && *seen.entry(key).or_insert(text) != text)
}

/// Returns whether a column may have the holders, where the names that are read are those of the buyers.
fn is_rival(column: &Values, names: &HashMap<u64, &str>) -> bool {
    let named = column.filled().filter_map(|((row, _), text)| Some((*names.get(&row.line)?, text)));
    let pairs: Vec<(&str, &str)> = named.take(COMPARED_LINES).collect();
    let is_part = |(name, text): &&(&str, &str)| {
        let name = name.to_lowercase();
        text.to_lowercase()
            .split([' ', ','])
            .all(|word| name.split([' ', ',']).any(|own| own == word) || word.is_empty())
    };
    let (same, is_finer) = (pairs.iter().filter(is_part).count(), divides(pairs.iter().copied()));
    let is_coarser = !is_finer && has_full_names(column) && divides(pairs.iter().map(|(name, text)| (*text, *name)));
    let are_others = has_full_names(column) && 3 * distinct(pairs.iter().map(|it| it.1)) > 2 * pairs.len().max(3);
    same < pairs.len() && !is_coarser && (same > 0 || (is_finer && are_others))
}

pub(super) fn doubt(listed: &Listed, sales: &[Sale]) -> Option<Doubt> {
    let header = listed.header;
    if listed.options.columns.iter().any(|(field, name)| PARTS.iter().any(|it| it.0 == *field) && !name.is_empty()) {
        return half_names(listed);
    }
    if let Some(doubt) = numbers_as_names(listed).or_else(|| half_names(listed)) {
        return Some(doubt);
    }
    let valid = || sales.iter().filter(|sale| sale.is_valid());
    if divides(valid().map(|sale| (sale.order.as_deref().unwrap_or_default(), sale.name.as_str()))) {
        return None;
    }
    let names: HashMap<u64, &str> = valid().map(|sale| (sale.line, sale.name.as_str())).collect();
    let is_read = !listed.lacks(Field::Name);
    // A first and a last name overrule a whole one.
    let is_overruled = header.at(Field::FirstName).and(header.at(Field::LastName)).is_some();
    let overruled = listed.columns().filter(|it| is_overruled && it.field == Some(Field::Name));
    let columns: Vec<Values> = listed.unread().chain(overruled).filter(has_names).collect();
    let is_offered = |it: &Values| if is_read { is_rival(it, &names) } else { distinct(it.tried()) > 1 };
    let offered: Vec<Values> = columns.iter().copied().filter(is_offered).take(OFFERED_MAX).collect();
    let (mut answers, mut pairs) = (Vec::new(), HashSet::new());
    for column in &offered {
        let is_beside = |it: &&Values| it.at.abs_diff(column.at) == 1 && !has_full_names(it) && !has_full_names(column);
        match columns.iter().rfind(is_beside) {
            Some(other) if pairs.insert(other.at.min(column.at)) => answers.extend(
                [[column, other], [other, column]]
                    .map(|[first, last]| answer(listed, &[(Field::FirstName, first), (Field::LastName, last)])),
            ),
            Some(_) => {}
            None => answers.push(answer(listed, &[(Field::Name, column)])),
        }
    }
    let titles = titles(offered.iter().copied());
    let text = match is_read {
        true => format!("The names that are read may be those of the buyers, because there are others under {titles}"),
        false => format!("No column is read as a name, although there may be names under {titles}"),
    };
    (!offered.is_empty()).then(|| Doubt::new(Topic::Name, text, answers))
}

/// Returns the choice of the holder's columns. Those that were read so far become the buyer's.
fn answer(listed: &Listed, chosen: &[(Field, &Values)]) -> Proposal {
    let header = listed.header;
    let mut columns = Vec::new();
    for (own, of_buyer) in PARTS {
        let new = chosen.iter().find(|(field, _)| *field == own).map(|(_, column)| listed.choice(own, column));
        let old = header.at(own).filter(|at| chosen.iter().all(|(_, column)| column.at != *at));
        columns.push(new.unwrap_or((own, String::new())));
        columns.extend(header.at(of_buyer).or(old).map(|at| (of_buyer, header.reference(at))));
    }
    let row = chosen[0].1.filled().next().map(|((row, _), _)| *row);
    let example = chosen.iter().filter_map(|(_, column)| Some(value(row?, column.at))).collect::<Vec<_>>().join(" ");
    let titles = titles(chosen.iter().map(|(_, column)| **column));
    Proposal::reading(format!("The holder is under {titles}, as in {}.", quoted(&example)), columns)
}

/// Returns a doubt if only a part of a name may be read, and a column beside it may have the other.
fn half_names(listed: &Listed) -> Option<Doubt> {
    let read: Vec<Values> = listed.columns().filter(|it| PARTS.iter().any(|(own, _)| it.field == Some(*own))).collect();
    let [half] = &read[..] else { return None };
    let is_part = |it: &Values| has_names(it) && 4 * it.filled().count() >= 3 * half.filled().count();
    let other = listed.unread().filter(|it| it.at.abs_diff(half.at) == 1).filter(is_part).last()?;
    let orders = match half.field? {
        Field::FirstName => vec![[half, &other]],
        Field::LastName => vec![[&other, half]],
        // “Nome” is a first name beside “Sobrenome”.
        _ if has_names(half) && !has_full_names(half) && distinct(other.tried()) > 1 => {
            vec![[half, &other], [&other, half]]
        }
        _ => return None,
    };
    let answers =
        orders.into_iter().map(|[first, last]| answer(listed, &[(Field::FirstName, first), (Field::LastName, last)]));
    let text = format!("Only {} is read as the name, and {} may have its other part", half.title(), other.title());
    Some(Doubt::new(Topic::Name, text, answers.collect()))
}

/// Returns a doubt if the names have no letters. Some shops call an order's number its name.
fn numbers_as_names(listed: &Listed) -> Option<Doubt> {
    let is_called_name =
        |it: &Values| Field::meanings(it.name, Edition::Current).iter().any(|it| it.field == Field::Name);
    let unread = listed.unread().filter(|it| listed.lacks(Field::Order) && is_called_name(it));
    // Small numbers count tickets.
    let is_number = |text: &&str| text.len() > 2 && (text.starts_with('#') || !text.contains(char::is_alphabetic));
    let mut columns = listed.columns().filter(|it| it.field == Some(Field::Name)).chain(unread);
    let column = columns.find(|it| it.tried().iter().all(is_number))?;
    let first = *column.tried().first()?;
    let buyers =
        PARTS.iter().filter_map(|(_, field)| Some((*field, listed.header.reference(listed.header.at(*field)?))));
    let order = listed.lacks(Field::Order).then(|| listed.choice(Field::Order, &column));
    let columns = order
        .into_iter()
        .chain(column.field.map(|field| (field, String::new())))
        .chain(buyers.filter(|_| column.field.is_some()))
        .collect();
    let (title, first) = (column.title(), quoted(first));
    let answer = Proposal::reading(format!("{title} is the number of the order."), columns);
    let mut doubt =
        Doubt::new(Topic::Name, format!("The column {title} is called a name, and has {first}"), vec![answer]);
    // The other names are questioned next.
    doubt.answers[0].confirmed.clear();
    Some(doubt)
}
