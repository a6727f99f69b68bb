//! Questions which column of amounts is the price, whether it is for a ticket, a line or an order, and whether it is in
//! cents.

use super::money::{Money, Prices, Reading};
use super::values::{Listed, titles};
use crate::file::columns::Column;
use crate::price::Price;
use crate::sales::amounts::{PRICED, cents_in_unit, priced_by};
use crate::sales::doubt::{Doubt, Proposal, Topic};
use crate::sales::fields::Field;
use crate::sales::sale::SalesList;

/// The most columns of amounts that are compared, and the most that one doubt offers as the price or as a discount.
const COMPARED_MAX: usize = 16;
const OFFERED_MAX: usize = 8;
const DEDUCTIONS_MAX: usize = 3;
/// Prices are in cents if they are this many times the dearest category's, or this high where none has a price.
const CENTS_FACTOR: u64 = 10;
const CENTS_MIN: u64 = 500;
const EACH: Field = Field::Shared(Column::Price);

impl<'a> Prices<'a> {
    fn shown(&self, minor: u64) -> String {
        let currency = self.listed.run.currency;
        format!("{} {currency}", Price { minor, currency }.plain())
    }

    fn answer(&self, reading: &Reading, deduction: Option<&Money>) -> Proposal {
        let name = |field: Field| (field == reading.field).then(|| self.listed.header.reference(reading.column.at));
        let mut columns = PRICED.map(|field| (field, name(field).unwrap_or_default())).to_vec();
        columns.extend(deduction.map(|it| self.listed.choice(Field::Deduction, &it.column)));
        let order_column = self.order_column.filter(|_| reading.field == Field::OrderTotal);
        columns.extend(order_column.map(|it| self.listed.choice(Field::Order, &it)));
        let what = match reading.field {
            Field::Total => "all tickets of its line",
            Field::OrderTotal => "the whole order",
            _ => "one ticket",
        };
        let less = deduction.map_or(String::new(), |it| format!(" less {}", it.column.title()));
        let deducted = deduction.iter().flat_map(|it| &it.minor).fold(0, |sum: u64, minor| sum.saturating_add(*minor));
        let sum = self.shown(self.sum(reading).saturating_sub(deducted));
        Proposal::reading(
            format!("{}{less} is the price of {what}: about {sum} in all.", reading.column.title()),
            columns,
        )
    }

    /// Returns the likeliest readings of the columns. Fees and the like come last.
    fn offered(&self, columns: &[&Money<'a>]) -> Vec<Reading<'a>> {
        let all: Vec<Vec<Reading>> = columns.iter().map(|money| self.readings(money)).collect();
        // A column that adds up another for each order is the total, and that one the price.
        let is_sum = |one: &Reading, other: &Reading| {
            one.field == Field::OrderTotal
                && other.field != Field::OrderTotal
                && one.column.at != other.column.at
                && self.agree(one, other)
        };
        let (dearest, unit) = (self.listed.run.dearest_minor, cents_in_unit(self.listed.run.currency));
        let is_near = |minor: u64| (dearest / 8..=dearest.saturating_mul(3)).contains(&minor);
        let rank = |it: &Reading, best: usize| {
            let is_sparse = 2 * it.each.iter().filter(|minor| **minor > 0).count() <= it.each.len();
            let is_far = !is_near(it.median()) && !is_near(it.median() / unit);
            let is_summed = all.iter().flatten().any(|total| is_sum(total, it));
            (is_sparse, is_far, !is_summed, it.spread > best, it.field == Field::OrderTotal, it.spread)
        };
        let ranks: Vec<_> = all.iter().flat_map(|some| some.iter().map(|it| rank(it, some[0].spread))).collect();
        let mut offered: Vec<_> = ranks.into_iter().zip(all.into_iter().flatten()).collect();
        offered.sort_by_key(|(rank, _)| *rank);
        offered.into_iter().take(OFFERED_MAX).map(|(_, reading)| reading).collect()
    }

    /// Returns the columns that lower some prices of a reading, and not all.
    fn discounts<'m>(&self, of: &Reading, columns: &'m [Money<'a>]) -> Vec<&'m Money<'a>> {
        let is_discount = |money: &&Money| {
            let lines = || money.minor.iter().enumerate();
            let is_sparse = lines().any(|(at, minor)| *minor == 0 && of.each[at] > 0) && !self.is_on_first_lines(money);
            let has_free_orders = self.orders.iter().any(|lines| money.minor[lines[0]] == 0 && of.each[lines[0]] > 0);
            let is_negative = money.column.filled().any(|(_, text)| text.starts_with('-'));
            (is_sparse || has_free_orders || is_negative)
                && lines().all(|(at, minor)| *minor <= of.each[at].saturating_mul(self.tickets(at)))
                && money.column.at != of.column.at
        };
        columns.iter().filter(is_discount).take(DEDUCTIONS_MAX).collect()
    }

    /// Returns a doubt that offers other readings, and the discounts of the one that is `read` and of the likeliest.
    fn doubt(&self, text: String, read: Option<&Reading>, offered: &[Reading], all: &[Money<'a>]) -> Doubt {
        let lowered = |of: Option<&Reading>| -> Vec<Proposal> {
            let Some(of) = of.filter(|it| it.field == EACH) else { return Vec::new() };
            self.discounts(of, all).into_iter().map(|it| self.answer(of, Some(it))).collect()
        };
        let mut answers: Vec<Proposal> = offered.iter().map(|reading| self.answer(reading, None)).collect();
        let at = answers.len().min(1);
        answers.splice(at..at, [lowered(read), lowered(offered.first())].concat());
        let mut doubt = Doubt::new(Topic::Price, text, answers);
        if let Some(unchanged) = doubt.answers.last_mut() {
            unchanged.text = read.map_or("All tickets were free.".into(), |read| self.answer(read, None).text);
        }
        doubt
    }

    fn cents(&self, money: &Money, read: &Reading) -> Option<Doubt> {
        let (run, median) = (self.listed.run, read.median());
        let unit = cents_in_unit(run.currency);
        let least =
            if run.dearest_minor > 0 { run.dearest_minor.saturating_mul(CENTS_FACTOR) } else { CENTS_MIN * unit };
        let (title, whole, in_cents) = (money.column.title(), self.shown(median), self.shown(median / unit));
        let answer =
            Proposal { is_in_cents: true, ..Proposal::reading(format!("They are in cents: {in_cents}."), Vec::new()) };
        let text = format!("The amounts under {title} may be in cents. As they are read, a ticket costs {whole}");
        (money.is_bare && unit > 1 && median >= least && !self.listed.options.is_in_cents)
            .then(|| Doubt::new(Topic::Unit, text, vec![answer]))
    }
}

pub(super) fn add<'a>(listed: &'a Listed<'a>, list: &mut SalesList) {
    let (prices, field) = (Prices::new(listed), priced_by(listed.header, listed.options));
    let overruled = listed.columns().filter(|it| it.field != field && it.field.is_some_and(|it| PRICED.contains(&it)));
    let others = overruled.chain(listed.unread()).filter_map(|column| Money::of(listed, column));
    let others: Vec<Money> = others.filter(Money::is_money).take(COMPARED_MAX).collect();
    let own = listed.columns().find(|it| field.is_some() && it.field == field).and_then(|it| Money::of(listed, it));
    let is_named = listed.is_named(EACH);
    let Some((own, field)) = own.zip(field) else {
        let offered = prices.offered(&Vec::from_iter(&others));
        let titles = titles(others.iter().map(|money| money.column));
        let text = format!("All tickets are read as free, although there are amounts under {titles}");
        list.doubts.extend((!offered.is_empty() && !is_named).then(|| prices.doubt(text, None, &offered, &others)));
        return;
    };
    let read = prices.reading(&own, field);
    list.doubts.extend(prices.cents(&own, &read));
    let other_reading = prices.other_reading(&own, &read);
    let title = own.column.title();
    let misread = other_reading.as_ref().map(|other| {
        format!(
            "The column {title} is read as “{}”, but its amounts look like “{}”",
            field.label(),
            other.field.label()
        )
    });
    if is_named {
        list.warnings.extend(misread);
        return;
    }
    let of_orders = prices.can_be_of_orders(&own).then(|| prices.reading(&own, Field::OrderTotal));
    let is_rival = |money: &&Money<'a>| {
        let readings = prices.readings(money);
        let is_tied = |it: &Reading| !money.is_bare || it.each.iter().zip(&read.each).any(|(one, other)| one == other);
        // A total hides what each ticket has cost.
        let is_finer = !prices.can_be_of_orders(money)
            && of_orders.as_ref().is_some_and(|total| {
                readings.iter().any(|it| prices.agree(it, total) || (field == Field::OrderTotal && it.rivals(total)))
            });
        let differs = !readings.iter().any(|it| prices.agree(it, &read));
        // It has an amount on every line where a total is only on some.
        let is_fuller =
            field != EACH && own.column.filled().count() < own.minor.len() && !money.minor.contains(&0) && differs;
        is_finer || is_fuller || (differs && readings.iter().any(|it| it.rivals(&read) && is_tied(it)))
    };
    let rivals: Vec<&Money> = others.iter().filter(|money| misread.is_some() || is_rival(money)).collect();
    // A total has its discounts subtracted.
    let is_net = field != EACH || listed.header.at(Field::Deduction).is_some();
    let discounts = if is_net { Vec::new() } else { prices.discounts(&read, &others) };
    let competing =
        titles(rivals.iter().chain(discounts.iter().filter(|_| rivals.is_empty())).map(|money| money.column));
    let text = match misread {
        Some(text) => text,
        None if competing.is_empty() => return,
        None => format!("The prices are read from {title}, but the amounts under {competing} may change what was paid"),
    };
    let mut offered = prices.offered(&rivals);
    if let Some(other) = other_reading {
        offered.insert(usize::from(offered.first().is_some_and(|it| it.rivals(&other))), other);
    }
    list.doubts.push(prices.doubt(text, Some(&read), &offered, &others));
}
