//! Reads the amounts of a list of sales, and shares those for several tickets among them.

use std::collections::BTreeMap;

use holdfast_ledger::money::Currency;

use super::fields::Field;
use super::header::Header;
use super::sale::{Options, Sale};
use super::selection::value;
use crate::ParseError;
use crate::file::columns::Column;
use crate::file::header::Named;
use crate::file::{Row, cells};
use crate::price::{self, Expected};

/// The fields of a price, in the order in which they overrule each other.
pub(super) const PRICED: [Field; 3] = [Field::Shared(Column::Price), Field::Total, Field::OrderTotal];

/// Returns the field that gives the prices. One that the user has named overrules the others.
pub(super) fn priced_by(header: &Header, options: &Options) -> Option<Field> {
    let is_named = |field: &Field| options.columns.iter().any(|(other, name)| other == field && !name.is_empty());
    PRICED.into_iter().filter(|field| header.at(*field).is_some()).min_by_key(|field| !is_named(field))
}

/// A column of amounts.
pub(super) struct Amounts {
    at: usize,
    columns: Vec<Named>,
    expected: Expected,
    currency: Currency,
    /// The number of cents in a unit, if the amounts are in cents. Otherwise 1.
    divisor: u64,
}

pub(super) fn cents_in_unit(currency: Currency) -> u64 {
    10_u64.pow(currency.decimals().into())
}

impl Amounts {
    /// `rows` show the decimal mark.
    pub fn of(
        header: &Header,
        at: usize,
        rows: &[Row],
        currency: Currency,
        options: &Options,
    ) -> Result<Amounts, ParseError> {
        let mut columns = header.named();
        for (other, (_, column)) in columns.iter_mut().enumerate() {
            *column = if other == at { Some(Column::Price) } else { column.filter(|it| *it == Column::Currency) };
        }
        let expected = cells::expected_prices(&columns, rows, currency, options.mark)?;
        let divisor = if options.is_in_cents { cents_in_unit(currency) } else { 1 };
        Ok(Amounts { at, columns, expected, currency, divisor })
    }

    /// Returns the amount of a line in minor units, and 0 if it has none.
    pub fn minor(&self, row: &Row) -> Result<u64, ParseError> {
        cells::price(row, &self.columns, self.expected)?.map_or(Ok(0), |price| self.checked(price))
    }

    /// Like [`Amounts::minor`], without a minus sign, as discounts can have one.
    pub fn unsigned_minor(&self, row: &Row) -> Result<u64, ParseError> {
        match value(row, self.at).strip_prefix('-') {
            Some(text) => self.checked(price::read(text, self.expected)?),
            None => self.minor(row),
        }
    }

    fn checked(&self, price: price::Price) -> Result<u64, ParseError> {
        if price.currency != self.currency {
            let message = format!("The price is in {}, and the event sells in {}", price.currency, self.currency);
            return Err(ParseError { code: "currency", message });
        }
        if !price.minor.is_multiple_of(self.divisor) {
            return Err(ParseError::invalid(format!("“{}” is no whole number of cents", price.plain())));
        }
        Ok(price.minor / self.divisor)
    }
}

/// Returns the part of a total that the ticket at `at` of `count` has. The parts add up to the total.
pub(super) fn share(total_minor: u64, count: usize, at: usize) -> u64 {
    total_minor / count as u64 + u64::from((at as u64) < total_minor % count as u64)
}

/// Shares the total of each order, which its tickets have as their price so far, among them. Returns a warning if they
/// differ in their category.
pub(super) fn share_order_totals(sales: &mut [Sale]) -> Option<String> {
    let mut orders: BTreeMap<(Option<String>, u64), Vec<&mut Sale>> = BTreeMap::new();
    for sale in sales.iter_mut().filter(|sale| sale.is_valid()) {
        let line = if sale.order.is_some() { 0 } else { sale.line };
        orders.entry((sale.order.clone(), line)).or_default().push(sale);
    }
    let mut mixed = None;
    for tickets in orders.into_values() {
        mixed = mixed.or(tickets.iter().find(|it| it.category != tickets[0].category).map(|it| it.line));
        let (total_minor, count) = (tickets.iter().map(|it| it.price_minor).max().unwrap_or(0), tickets.len());
        tickets.into_iter().enumerate().for_each(|(at, sale)| sale.price_minor = share(total_minor, count, at));
    }
    mixed.map(|line| {
        format!("The tickets of an order get equal parts of its total, also in other categories, as on line {line}")
    })
}
