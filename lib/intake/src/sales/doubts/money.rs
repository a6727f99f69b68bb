//! The columns of amounts in a list, and the prices that each gives if it is for a ticket, a line or an order.

use std::cmp::Reverse;
use std::collections::HashMap;

use super::values::{Listed, Values, distinct};
use crate::file::columns::Column;
use crate::sales::amounts::{Amounts, PRICED};
use crate::sales::fields::Field;
use crate::sales::selection::value;

/// Whole numbers below the first count things, and those above the second name things.
const WHOLE: std::ops::RangeInclusive<u64> = 5..=1_000_000;
/// On average, an order has at most this many lines.
const ORDER_LINES_MAX: usize = 6;

/// A column of amounts, with that of each line in minor units.
pub(super) struct Money<'a> {
    pub column: Values<'a>,
    pub minor: Vec<u64>,
    /// No value has decimals or a currency.
    pub is_bare: bool,
}

/// The price of one ticket of each line, if a column is read as `field`.
pub(super) struct Reading<'a> {
    pub column: Values<'a>,
    pub field: Field,
    pub each: Vec<u64>,
    /// The number of different pairs of a category and a price. The right reading has few.
    pub spread: usize,
}

pub(super) struct Prices<'a> {
    pub listed: &'a Listed<'a>,
    /// The positions of the lines of each order.
    pub orders: Vec<Vec<usize>>,
    /// The unread column that they are from, if no column is read as the order.
    pub order_column: Option<Values<'a>>,
}

impl<'a> Money<'a> {
    pub fn of(listed: &Listed, column: Values<'a>) -> Option<Money<'a>> {
        let amounts = Amounts::of(listed.header, column.at, &[], listed.run.currency, listed.options).ok()?;
        let read = || column.filled().take(20).map(|((row, _), _)| amounts.unsigned_minor(row).is_ok());
        // `1.250` needs the other lines, and `Free` is no amount.
        if column.field.is_none() && 4 * read().filter(|is_read| *is_read).count() < 3 * read().count() {
            return None;
        }
        let mut known = HashMap::new();
        let minor = column
            .all()
            .map(|((row, _), text)| *known.entry(text).or_insert_with(|| amounts.unsigned_minor(row).unwrap_or(0)));
        let minor: Vec<u64> = minor.collect();
        let is_bare = known.keys().all(|text| text.bytes().all(|byte| byte.is_ascii_digit()));
        minor.iter().any(|minor| *minor > 0).then_some(Money { column, minor, is_bare })
    }

    /// Returns whether the values can be money. Whole numbers must be round or repeated, unlike ages and ids.
    pub fn is_money(&self) -> bool {
        let tried = self.column.tried();
        let numbers: Vec<u64> = tried.iter().filter_map(|text| text.parse::<u64>().ok()).filter(|it| *it > 0).collect();
        let is_id = ["id", "number", "no", "nr"].contains(&self.column.last_word().as_str())
            || tried.iter().any(|text| text.len() > 1 && text.starts_with('0'));
        let is_usual = numbers.iter().all(|it| it.is_multiple_of(5)) || distinct(&numbers) < numbers.len();
        !self.is_bare || (!is_id && is_usual && numbers.iter().max().is_some_and(|most| WHOLE.contains(most)))
    }
}

impl Reading<'_> {
    pub fn median(&self) -> u64 {
        let mut paid: Vec<u64> = self.each.iter().copied().filter(|minor| *minor > 0).collect();
        paid.sort_unstable();
        paid.get(paid.len() / 2).copied().unwrap_or(0)
    }

    /// Returns whether it has other prices than `read`, but similar ones, as with a fee or after a discount.
    pub fn rivals(&self, read: &Reading) -> bool {
        let pairs = || read.each.iter().zip(&self.each).filter(|(own, _)| **own > 0);
        let near = pairs().filter(|(own, other)| 2 * own.abs_diff(**other) <= **own).count();
        // A rate of tax is the same for all prices.
        let is_constant = distinct(pairs().map(|it| it.1)) == 1 && distinct(pairs().map(|it| it.0)) > 1;
        3 * near >= 2 * pairs().count() && !is_constant
    }
}

/// Returns the number of orders, if the values can be theirs: short runs of the same code.
fn orders_in(column: &Values) -> Option<usize> {
    let is_code = |text: &&str| text.contains(char::is_numeric) && !text.contains([' ', '.', ',', ':', '@']);
    let texts: Vec<&str> = column.all().map(|(_, text)| text).take_while(is_code).collect();
    let runs = texts.chunk_by(|text, next| text == next).count();
    let is_short = runs > 1 && runs < texts.len() && ORDER_LINES_MAX * runs >= texts.len();
    (texts.len() == column.lines.len() && is_short && distinct(&texts) == runs).then_some(runs)
}

impl<'a> Prices<'a> {
    pub fn new(listed: &'a Listed<'a>) -> Prices<'a> {
        let unread = listed.unread().filter(|_| listed.lacks(Field::Order));
        let order_column =
            unread.filter_map(|it| Some((it, orders_in(&it)?))).max_by_key(|(it, orders)| (*orders, Reverse(it.at)));
        let order_column = order_column.map(|(column, _)| column);
        let (mut orders, mut positions) = (Vec::<Vec<usize>>::new(), HashMap::new());
        for (at, (row, _)) in listed.lines.iter().enumerate() {
            let number = order_column.map_or_else(|| listed.value(row, Field::Order), |it| value(row, it.at));
            let order = *positions.entry((number, number.is_empty().then_some(at))).or_insert(orders.len());
            orders.resize_with(orders.len().max(order + 1), Vec::new);
            orders[order].push(at);
        }
        Prices { listed, orders, order_column }
    }

    pub fn tickets(&self, line: usize) -> u64 {
        self.listed.lines[line].1.max(1) as u64
    }

    /// Returns whether the lines of each order have one amount, or none.
    pub fn can_be_of_orders(&self, money: &Money) -> bool {
        self.orders.iter().all(|lines| distinct(lines.iter().map(|at| money.minor[*at]).filter(|it| *it > 0)) < 2)
    }

    /// Returns whether only the first line of each order has a value, and some order has more.
    pub fn is_on_first_lines(&self, money: &Money) -> bool {
        let mut later = self.orders.iter().flat_map(|lines| &lines[1..]).peekable();
        later.peek().is_some() && later.all(|at| self.listed.lines[*at].0.cell(money.column.at).is_empty())
    }

    pub fn reading(&self, money: &Money<'a>, field: Field) -> Reading<'a> {
        let mut each = money.minor.clone();
        for lines in &self.orders {
            let total = lines.iter().map(|at| money.minor[*at]).max().unwrap_or(0);
            let tickets: u64 = lines.iter().map(|at| self.tickets(*at)).sum();
            for at in lines {
                match field {
                    Field::Total => each[*at] /= self.tickets(*at),
                    Field::OrderTotal => each[*at] = total / tickets,
                    _ => {}
                }
            }
        }
        let places = self.listed.lines.iter().map(|(row, _)| {
            [Column::Category, Column::Section].map(|column| self.listed.value(row, Field::Shared(column)))
        });
        Reading { column: money.column, field, spread: distinct(places.zip(&each)), each }
    }

    /// Returns the readings of a column that give different prices, the likeliest first.
    pub fn readings(&self, money: &Money<'a>) -> Vec<Reading<'a>> {
        if self.is_on_first_lines(money) {
            return vec![self.reading(money, Field::OrderTotal)];
        }
        let mut readings: Vec<Reading> = Vec::new();
        for field in PRICED.into_iter().filter(|field| *field != Field::OrderTotal || self.can_be_of_orders(money)) {
            let reading = self.reading(money, field);
            if readings.iter().all(|other| other.each != reading.each) {
                readings.push(reading);
            }
        }
        readings.sort_by_key(|reading| reading.spread);
        readings
    }

    /// Returns another reading of the column that is read, if the values speak for it.
    pub fn other_reading(&self, money: &Money<'a>, read: &Reading) -> Option<Reading<'a>> {
        // A total is that of a line if it differs within an order, or is the same in orders of different sizes.
        let sizes = self.orders.iter().map(|lines| (money.minor[lines[0]], lines.len()));
        let is_of_lines = distinct(sizes.clone()) > distinct(sizes.map(|(minor, _)| minor));
        let is_likely = |other: &Reading| match (read.field, other.field) {
            (Field::OrderTotal, _) => !self.can_be_of_orders(money),
            (_, Field::OrderTotal) if self.is_on_first_lines(money) => true,
            (Field::Total, Field::OrderTotal) => !is_of_lines,
            // Two tickets can cost twice as much as one by chance.
            (_, Field::OrderTotal) => other.spread + 1 < read.spread,
            _ => other.spread < read.spread,
        };
        self.readings(money).into_iter().find(|other| other.each != read.each && is_likely(other))
    }

    pub fn sum(&self, reading: &Reading) -> u64 {
        reading
            .each
            .iter()
            .enumerate()
            .fold(0, |sum: u64, (at, minor)| sum.saturating_add(minor.saturating_mul(self.tickets(at))))
    }

    /// Returns whether two readings have the same sum for each order, apart from what a division has lost.
    pub fn agree(&self, one: &Reading, other: &Reading) -> bool {
        self.orders.iter().all(|lines| {
            let sum = |it: &Reading| {
                lines.iter().map(|at| u128::from(it.each[*at]) * u128::from(self.tickets(*at))).sum::<u128>()
            };
            sum(one).abs_diff(sum(other)) < lines.iter().map(|at| u128::from(self.tickets(*at))).sum::<u128>()
        })
    }
}
