//! Searches for readings of a list that give the number of tickets which the user expects.
//!
//! A reading combines a way to count the tickets of a line with a way to leave lines out. In a short list, a number can
//! fit by chance. So each proposal says what it assumes, and only the user applies it.

use std::collections::{BTreeMap, HashSet};

use super::doubt::{Explanations, Proposal};
use super::doubts::{quantity, quoted};
use super::fields::Field;
use super::header::Header;
use super::sale::Options;
use super::selection::{Line, OTHER_WORDS, value, word};
use super::status::{self, Status};
use crate::file::columns::Column;
use crate::seats::LINE_SEATS_MAX;
use crate::yes_no;

/// A column with more different values only divides the lines into those with a value and those without.
const WORDS_MAX: usize = 8;
/// The most columns that are tried as numbers of tickets.
const QUANTITIES_MAX: usize = 6;
/// The most proposals, and the most for one column with one way to count.
const PROPOSALS_MAX: usize = 5;
const PER_COLUMN_MAX: usize = 2;
/// Proposals that cost more than this above the likeliest are not made.
const COST_SPREAD_MAX: usize = 2;
const QUANTITY: Field = Field::Shared(Column::Quantity);

/// A line that may count, with its number of tickets.
pub(super) type Counted<'a> = (&'a Line<'a>, usize);

impl Proposal {
    fn new(cost: usize, text: String) -> Proposal {
        Proposal { cost, text, ..Proposal::default() }
    }

    fn and(mut self, other: &Proposal) -> Proposal {
        self.text = [self.text.as_str(), &other.text].join(" ").trim().to_string();
        self.columns.extend(other.columns.iter().cloned());
        self.states.extend(other.states.iter().cloned());
        self.leave_out.extend(other.leave_out.iter().cloned());
        self.left_out_lines.extend(&other.left_out_lines);
        Proposal { cost: self.cost + other.cost, ..self }
    }
}

/// A way to count: the number of tickets of each line.
struct Counting {
    proposal: Proposal,
    columns: Vec<usize>,
    tickets: Vec<usize>,
}

/// Returns the numbers of a column, if it can count tickets.
fn numbers(lines: &[Counted], at: usize) -> Option<Vec<Option<usize>>> {
    let read = |(line, _): &Counted| match value(line.row, at) {
        "" => Some(None),
        text => quantity(text).filter(|count| *count <= LINE_SEATS_MAX).map(Some),
    };
    let numbers: Vec<Option<usize>> = lines.iter().map(read).collect::<Option<_>>()?;
    let counts_lines = numbers.len() > 3 && numbers.is_sorted_by(|number, next| number < next);
    (!counts_lines && numbers.iter().any(|number| *number > Some(0))).then_some(numbers)
}

fn countings(header: &Header, lines: &[Counted]) -> Vec<Counting> {
    let counted: Vec<usize> = lines.iter().map(|(_, tickets)| *tickets).collect();
    let mut all = vec![Counting { proposal: Proposal::default(), columns: Vec::new(), tickets: counted.clone() }];
    let mut add = |cost, text, chosen: &[(Field, Option<usize>)], tickets: Vec<usize>| {
        let named = chosen.iter().map(|(field, at)| (*field, at.map(|at| header.reference(at)).unwrap_or_default()));
        let proposal = Proposal { columns: named.collect(), ..Proposal::new(cost, text) };
        let columns = chosen.iter().filter_map(|(_, at)| *at).collect();
        all.extend((tickets != counted).then_some(Counting { proposal, columns, tickets }));
    };
    let title = |at: usize| quoted(&header.reference(at));
    if let Some(at) = header.at(QUANTITY) {
        add(
            2,
            format!("Each line is one ticket, whatever {} says.", title(at)),
            &[(QUANTITY, None)],
            vec![1; counted.len()],
        );
    }
    // “Nombre”, “Amount” and “Item” have two meanings.
    let can_count = |at: &usize| {
        matches!(header.0[*at].1, None | Some(Field::Name | Field::Total | Field::Shared(Column::Category)))
    };
    let columns = (0..header.0.len()).filter(can_count).filter_map(|at| Some((at, numbers(lines, at)?)));
    let mut columns: Vec<_> = columns.collect();
    columns
        .sort_by_cached_key(|(_, numbers)| numbers.iter().flatten().max().is_none_or(|most| *most < 2 || *most > 20));
    columns.truncate(QUANTITIES_MAX);
    let has_gaps = |numbers: &[Option<usize>]| numbers.iter().any(|number| *number < Some(1));
    for (index, (at, numbers)) in columns.iter().enumerate() {
        let tickets = numbers.iter().map(|number| number.unwrap_or(1)).collect();
        let cost = if has_gaps(numbers) { 3 } else { 1 };
        add(cost, format!("{} is the number of tickets.", title(*at)), &[(QUANTITY, Some(*at))], tickets);
        if !has_gaps(numbers) || header.at(Field::MoreTickets).is_some() {
            continue;
        }
        let tickets = numbers.iter().zip(&counted).map(|(more, counted)| counted + more.unwrap_or(0)).collect();
        add(3, format!("{} is a number of further tickets.", title(*at)), &[(Field::MoreTickets, Some(*at))], tickets);
        for (first, others) in columns.iter().enumerate().filter(|(other, _)| other.abs_diff(index) == 1).map(|it| it.1)
        {
            if first < at {
                let tickets = numbers.iter().zip(others).map(|(one, other)| one.unwrap_or(0) + other.unwrap_or(0));
                let text = format!("{} and {} add up to the number of tickets.", title(*first), title(*at));
                add(3, text, &[(QUANTITY, Some(*first)), (Field::MoreTickets, Some(*at))], tickets.collect());
            }
        }
    }
    all
}

/// A column that divides the lines into a few groups.
struct Groups {
    at: usize,
    /// The word of each group, with its usual meaning as a state.
    words: Vec<(String, Option<Status>)>,
    of_line: Vec<usize>,
    /// It is read as the status, or would be.
    is_status: bool,
    /// The groups that are cancelled if it is read as [`Field::Cancelled`], if it can be read so.
    cancelled: Option<Vec<usize>>,
    is_yes_or_no: bool,
}

/// Returns the groups that a column of cancellations ends, unless a value cannot be read so or a group is divided.
fn cancelled_groups(lines: &[Counted], at: usize, of_line: &[usize]) -> Option<Vec<usize>> {
    let (mut seen, mut groups) = (HashSet::new(), BTreeMap::new());
    let texts = lines.iter().map(|(line, _)| value(line.row, at)).zip(of_line);
    for (text, group) in texts.filter(|(text, _)| seen.insert(*text)) {
        let status = Status::of_value(&word(text), Field::Cancelled, "").filter(|it| *it != Status::Waiting)?;
        if *groups.entry(*group).or_insert(status.has_ticket()) != status.has_ticket() {
            return None;
        }
    }
    Some(groups.into_iter().filter(|(_, has_ticket)| !has_ticket).map(|(group, _)| group).collect())
}

impl Groups {
    fn of(header: &Header, lines: &[Counted], at: usize, options: &Options) -> Option<Groups> {
        let (name, field) = &header.0[at];
        let is_filter = options.leave_out.iter().any(|(column, _)| header.position(column) == Some(at));
        let is_status = match field {
            None => header.at(Field::Status).is_none() && !is_filter,
            Some(Field::Status) => true,
            Some(Field::Shared(Column::Category | Column::EventName)) => false,
            Some(_) => return None,
        };
        let (mut texts, mut of_line) = (Vec::new(), Vec::with_capacity(lines.len()));
        for text in lines.iter().map(|(line, _)| value(line.row, at)) {
            of_line.push(texts.iter().position(|known| *known == text).unwrap_or(texts.len()));
            texts.extend((of_line.last() == Some(&texts.len())).then_some(text));
            if texts.len() > WORDS_MAX {
                break;
            }
        }
        // Names differ on most lines, and days, prices and numbers are no states.
        let has_number = |text: &&str| text.bytes().filter(u8::is_ascii_digit).count() > 1;
        let is_other = 2 * texts.len() > lines.len() + 1 || texts.iter().any(has_number);
        let is_telling =
            field.is_some() || status::is_header(name) || texts.iter().any(|it| status::usual(it, "").is_some());
        if texts.len() > WORDS_MAX || (is_other && !is_telling) {
            of_line = lines.iter().map(|(line, _)| usize::from(!value(line.row, at).is_empty())).collect();
            texts = if of_line.contains(&0) { vec!["", OTHER_WORDS] } else { return None };
        }
        let is_yes_or_no = texts.iter().all(|text| text.is_empty() || yes_no::read(text).is_ok());
        let can_cancel = field.is_none() && !is_status && !is_filter && header.at(Field::Cancelled).is_none();
        let cancelled = can_cancel.then(|| cancelled_groups(lines, at, &of_line)).flatten();
        let words = texts.into_iter().map(|text| (word(text), status::usual(text, name))).collect();
        Some(Groups { at, words, of_line, is_status, cancelled, is_yes_or_no })
    }

    /// Returns the ways to leave out groups with `surplus` tickets in all.
    fn proposals(&self, header: &Header, tickets: &[usize], surplus: usize, has_unknown: bool) -> Vec<Proposal> {
        let mut sums = vec![0; self.words.len()];
        self.of_line.iter().zip(tickets).for_each(|(group, tickets)| sums[*group] += tickets);
        let groups = |set: u32| (0..sums.len()).filter(move |group| set & (1 << group) != 0);
        let is_read = header.0[self.at].1 == Some(Field::Status);
        let contradicts = |set: &u32| {
            self.words.iter().enumerate().any(|(group, (_, usual))| match (set & (1 << group) != 0, usual) {
                (true, Some(Status::Valid)) => true,
                (false, Some(Status::Cancelled | Status::Waiting)) => !is_read,
                _ => false,
            })
        };
        // Without a surplus, the only thing left to say is that unknown states are valid.
        let sets = u32::from(!(is_read && has_unknown))..(1 << sums.len()) - 1;
        let fits = |set: &u32| {
            groups(*set).all(|it| sums[it] > 0) && groups(*set).map(|it| sums[it]).sum::<usize>() == surplus
        };
        let mut sets: Vec<u32> = sets.filter(fits).filter(|set| !contradicts(set)).collect();
        sets.sort_by_key(|set| set.count_ones());
        sets.into_iter().take(PER_COLUMN_MAX).map(|set| self.proposal(header, &Vec::from_iter(groups(set)))).collect()
    }

    fn proposal(&self, header: &Header, ended: &[usize]) -> Proposal {
        let (column, is_read) = (header.reference(self.at), header.0[self.at].1 == Some(Field::Status));
        let named = |is_ended: bool| {
            let words = self.words.iter().enumerate().filter(|(group, _)| ended.contains(group) == is_ended);
            let words = words.map(|(_, (word, _))| match word.as_str() {
                "" => "nothing".to_string(),
                OTHER_WORDS => "any value".to_string(),
                word => quoted(word),
            });
            words.collect::<Vec<_>>().join(" or ")
        };
        let (title, kept) = (quoted(&column), named(false));
        let cancels = self.cancelled.as_deref() == Some(ended);
        let effect = if cancels { "are cancelled" } else { "give no ticket" };
        let text = match ended {
            [] => format!("Lines with {kept} under {title} are valid."),
            _ => format!("Lines with {} under {title} {effect}, and those with {kept} are valid.", named(true)),
        };
        let is_telling = is_read || status::is_header(&column) || self.words.iter().any(|(_, usual)| usual.is_some());
        let cost = match (is_telling, self.is_yes_or_no || cancels) {
            (true, _) => 1,
            (false, true) => 2,
            (false, false) => 3,
        };
        let mut proposal = Proposal::new(cost + ended.len().saturating_sub(2), text);
        if cancels {
            // Some headers of states are only recognised while no column of cancellations is chosen.
            proposal.columns.extend(header.at(Field::Status).map(|at| (Field::Status, header.reference(at))));
            proposal.columns.push((Field::Cancelled, column));
            return proposal;
        }
        if !self.is_status {
            proposal.leave_out.push((column, ended.iter().map(|group| self.words[*group].0.clone()).collect()));
            return proposal;
        }
        proposal.columns.extend((!is_read).then_some((Field::Status, column)));
        for (group, (word, usual)) in self.words.iter().enumerate() {
            let status = match (ended.contains(&group), usual) {
                (true, None) => Status::Cancelled,
                (true, Some(usual)) if usual.has_ticket() => Status::Waiting,
                (false, None) if !word.is_empty() => Status::Valid,
                _ => continue,
            };
            proposal.states.push((word.clone(), status));
        }
        proposal
    }
}

fn search(header: &Header, lines: &[Counted], options: &Options, expected: usize) -> Explanations {
    let groups: Vec<Groups> = (0..header.0.len()).filter_map(|at| Groups::of(header, lines, at, options)).collect();
    let has_unknown = lines.iter().any(|(line, _)| line.status.is_err());
    let (countings, mut proposals) = (countings(header, lines), Vec::new());
    for Counting { proposal, columns, tickets } in &countings {
        let Some(surplus) = tickets.iter().sum::<usize>().checked_sub(expected) else { continue };
        let mut found = Vec::from_iter((surplus == 0 && !has_unknown).then(Proposal::default));
        let orphans = lines.iter().zip(tickets).filter(|((line, _), _)| line.is_of_cancelled_order);
        if surplus > 0 && orphans.map(|(_, tickets)| tickets).sum::<usize>() == surplus {
            let text = "A line without a status has that of its order.".to_string();
            found.push(Proposal { states: vec![(String::new(), Status::OfOrder)], ..Proposal::new(0, text) });
        }
        // Unknown states come first, because they may explain the difference alone.
        let is_tried = |it: &&Groups| !columns.contains(&it.at) && (it.is_status || !has_unknown);
        found.extend(groups.iter().filter(is_tried).flat_map(|it| it.proposals(header, tickets, surplus, has_unknown)));
        proposals.extend(found.iter().map(|other| proposal.clone().and(other)));
    }
    let dividing = groups.iter().filter(|it| it.words.len() > 1).map(|it| it.at);
    let mut columns: Vec<usize> = countings.iter().flat_map(|it| it.columns.clone()).chain(dividing).collect();
    columns.sort_unstable();
    columns.dedup();
    let columns = columns.into_iter().filter(|at| header.0[*at].1.is_none()).map(|at| header.reference(at));
    Explanations { proposals, columns: columns.collect() }
}

pub(super) fn explain(header: &Header, lines: &[Counted], options: &Options, expected: usize) -> Explanations {
    let mut found = search(header, lines, options, expected);
    let filled = |(line, _): &Counted| line.row.cells.iter().filter(|cell| !cell.is_empty()).count();
    if let [above @ .., last] = lines
        && !last.0.is_of_cancelled_order
        && above.iter().map(filled).min().is_some_and(|fewest| 3 * filled(last) <= 2 * fewest)
    {
        let line = last.0.row.line;
        let text = format!("Line {line} is a sum or a note, and no ticket.");
        let without = Proposal { left_out_lines: vec![line], ..Proposal::new(0, text) };
        let others = search(header, above, options, expected).proposals;
        found.proposals.splice(..0, others.into_iter().map(|proposal| proposal.and(&without)));
    }
    found.proposals.retain(|proposal| !proposal.text.is_empty());
    found.proposals.sort_by_key(|proposal| proposal.cost);
    let best = found.proposals.first().map_or(0, |proposal| proposal.cost);
    found.proposals.retain(|proposal| proposal.cost <= best + COST_SPREAD_MAX);
    found.proposals.truncate(PROPOSALS_MAX);
    found
}
