//! The tickets of a new show as its form has them: kinds of standing tickets, and blocks of seats that become a plan.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_intake::file::Limits;
use holdfast_intake::plan::{self, Options, Plan};
use holdfast_intake::price::{DecimalMark, Price};
use holdfast_ledger::entities::{TaxRate, TaxRateError};
use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::CATEGORY_NAME_CHARS_MAX;
use holdfast_ledger::money::Currency;
use serde_json::{Value, json};

use super::lines::{BLOCKS, KINDS};
use crate::client::error::PageError;
use crate::seller::selling::category::{price_in, quantity_in};
use crate::seller::selling::days::{self, DAYS};
use crate::seller::selling::default_names::DefaultNames;
use crate::seller::selling::details::TAX_RATE;
use crate::ui::form::Form;

/// The tickets of each date.
#[derive(Default)]
pub struct Stock {
    /// Bodies of `POST /api/shows/{id}/categories`, the seated ones first.
    pub categories: Vec<Value>,
    pub plan: Plan,
}

/// One line of seats.
struct Block<'a> {
    /// The names of its fields for the section, the rows, the seats and the price.
    fields: &'a [String; 4],
    section: &'a str,
    rows: &'a str,
    /// The name of its category if it has no section.
    unnamed: &'a str,
    price: Price,
}

impl Block<'_> {
    /// Returns the name of its category: the section, with the rows if the section has several prices.
    fn category(&self, all: &[Block]) -> String {
        let in_section = || all.iter().filter(|other| normalised(other.section) == normalised(self.section));
        let section = if self.section.is_empty() { self.unnamed } else { self.section };
        if in_section().all(|other| other.price == self.price) {
            return section.to_string();
        }
        let rows: Vec<&str> = in_section().filter(|other| other.price == self.price).map(|other| other.rows).collect();
        let shares_rows = in_section().any(|other| other.price != self.price && rows.contains(&other.rows));
        let by_rows = format!("{section} {}", rows.join(", "));
        match shares_rows || by_rows.chars().count() > CATEGORY_NAME_CHARS_MAX {
            true => format!("{section} at {}", self.price.plain()),
            false => by_rows,
        }
    }
}

impl Stock {
    /// Reads the form. A plan can take a second of CPU time.
    pub fn read(form: &Form, currency: Currency, defaults: DefaultNames) -> Result<Stock, PageError> {
        let (lines, mut blocks) = (BLOCKS.filled(form), Vec::new());
        for fields @ [section, rows, seats, price] in &lines {
            if form.get(seats).is_empty() {
                return Err(PageError::field(seats, "required", "Enter the seats of each row, such as 1–25"));
            }
            let price = price_in(form, price, currency)?;
            blocks.push(Block {
                fields,
                section: form.get(section),
                rows: form.get(rows),
                unnamed: defaults.seats,
                price,
            });
        }
        let (mut names, mut categories) = (BTreeMap::new(), Vec::new());
        for block in &blocks {
            let name = block.category(&blocks);
            match names.insert(normalised(&name), &block.price) {
                None => categories.push(category(form, &name, &block.price)?),
                Some(price) if *price == block.price => {}
                Some(_) => {
                    let message = "Seats at another price have this name. Give these another section";
                    return Err(PageError::field(&block.fields[0], "invalid", message));
                }
            }
        }
        let plan = plan_of(form, &blocks, currency)?;
        let mut names: BTreeSet<String> = names.into_keys().collect();
        for [name_field, price, quantity] in KINDS.filled(form) {
            let name = Some(form.get(&name_field)).filter(|name| !name.is_empty()).unwrap_or(defaults.standing);
            if !names.insert(normalised(name)) {
                return Err(PageError::field(&name_field, "invalid", "Other tickets have this name. Choose another"));
            }
            let mut category = category(form, name, &price_in(form, &price, currency)?)?;
            category["capacity"] = json!(quantity_in(form, &quantity)?);
            category[DAYS] = days::of_choice(form.get(&format!("{name_field}Days")));
            categories.push(category);
        }
        Ok(Stock { categories, plan })
    }
}

/// Returns the body of `POST /api/shows/{id}/categories` for a seated category.
fn category(form: &Form, name: &str, price: &Price) -> Result<Value, PageError> {
    let by_name_only = holdfast_model::display::names_wheelchair_spaces(name);
    let mut body = json!({ "name": name, "price": price.plain(), "byNameOnly": by_name_only });
    if !form.get(TAX_RATE).is_empty() {
        let invalid = |error: TaxRateError| PageError::field(TAX_RATE, "invalid", &error.to_string());
        body[TAX_RATE] = json!(form.get(TAX_RATE).parse::<TaxRate>().map_err(invalid)?.to_string());
    }
    Ok(body)
}

/// Reads the blocks as the lines of a plan file, so that both accept the same ranges.
fn plan_of(form: &Form, blocks: &[Block], currency: Currency) -> Result<Plan, PageError> {
    let Some(first) = blocks.first() else { return Ok(Plan::default()) };
    let mut table = csv::WriterBuilder::new().quote_style(csv::QuoteStyle::Always).from_writer(Vec::new());
    table.write_record(["section", "rows", "seats", "category", "price"]).map_err(|_| PageError::ours())?;
    for block in blocks {
        let (category, price) = (block.category(blocks), block.price.plain());
        let cells = [block.section, block.rows, form.get(&block.fields[2]), &category, &price];
        table.write_record(cells).map_err(|_| PageError::ours())?;
    }
    let table = table.into_inner().map_err(|_| PageError::ours())?;
    let options = Options { mark: Some(DecimalMark::Point), is_typed: true, ..Options::default() };
    let plan = plan::read(&table, currency, &options, Limits::PLAN_UPLOAD);
    let plan = plan.map_err(|error| PageError::field(&first.fields[2], error.code, &error.message))?;
    let Some(fault) = plan.faults.first() else { return Ok(plan) };
    // The first block is in line 2.
    let [section, rows, seats, price] = blocks.get((fault.line as usize).saturating_sub(2)).unwrap_or(first).fields;
    let field = match fault.field.as_str() {
        "section" | "category" => section,
        "row" | "rows" => rows,
        "price" => price,
        _ => seats,
    };
    let message = match fault.code.as_str() {
        "seat_twice" => "Some of these seats are listed twice. Check the section, the rows and the seats",
        _ => &fault.message,
    };
    Err(PageError::field(field, &fault.code, message))
}
