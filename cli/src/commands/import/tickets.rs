//! `holdfast import` of a list: its lines become tickets, in bulk.
//!
//! Every ticket has the seller's own id, or one that follows from its event and place. A line whose id is known already
//! creates nothing, so an import that was interrupted, or whose responses were lost, is run again.

use holdfast_intake::ParseError;
use holdfast_intake::file::columns::Column;
use holdfast_intake::file::report::Report;
use holdfast_intake::file::tickets::{Columns, Header};
use holdfast_intake::file::{self, Limits, Listing, Options};
use holdfast_intake::moment::{DateOrder, Zone};
use serde_json::Value;

use super::args::{First, ImportArgs, Reading};
use super::output::{note, print_faults, print_table, progress_bar};
use crate::client::{Account, ApiRequest, Client};
use crate::failure::Failure;

/// Tickets in one request.
const PAGE_LINES: usize = 500;

/// Imports the tickets; fails if a line was rejected.
pub async fn import(args: &ImportArgs, listing: &Listing, client: &Client, account: &Account) -> Result<(), Failure> {
    let report = send(client, account, listing, args).await?;
    if args.delivery.is_none() && report.created > 0 {
        note("buyers get a code from this shop; if somebody else has issued the tickets, add --delivery seller");
    }
    listing.recognised(&report).into_iter().chain(report.warning().as_deref()).for_each(note);
    conclude(args, account, &report)
}

impl ImportArgs {
    fn query(&self) -> &'static str {
        match (self.check, self.update) {
            (true, _) => "?check=true",
            (_, true) => "?update=true",
            _ => "",
        }
    }

    /// Reads the file, and reports the parts that were not read.
    pub(super) fn read_tickets(&self, bytes: &[u8]) -> Result<Listing, Failure> {
        let to_failure = |error: ParseError| self.unreadable(&error);
        let options = self.options()?;
        let sheet =
            file::read(bytes, self.reading.encoding.as_deref(), options.currency, Limits::LOCAL).map_err(to_failure)?;
        let listing = Listing::of(sheet, &options).map_err(to_failure)?;
        listing.notes.iter().for_each(|text| note(text));
        self.check_columns(&listing)?;
        let unread = listing.unread_columns();
        if !unread.is_empty() {
            note(&format!("columns that are not read: {}", unread.join(", ")));
        }
        if let Some(first) = listing.first_in_words() {
            note(&first);
        }
        Ok(listing)
    }

    fn options(&self) -> Result<Options, Failure> {
        let Reading { default_currency, time_zone, date_order, .. } = &self.reading;
        let flag = |name: &str| {
            let name = name.to_string();
            move |unread: ParseError| Failure::usage(format!("--{name}: {unread}"))
        };
        Ok(Options {
            columns: Columns::Named(self.names.columns()),
            currency: holdfast_intake::currency::read(default_currency).map_err(flag("default-currency"))?,
            zone: time_zone.as_deref().map(Zone::read).transpose().map_err(flag("time-zone"))?,
            order: date_order.map(|first| match first {
                First::Day => DateOrder::DayFirst,
                First::Month => DateOrder::MonthFirst,
            }),
            mark: self.reading.mark(),
        })
    }

    /// Checks that every named column exists, and that a title and a price were found.
    fn check_columns(&self, listing: &Listing) -> Result<(), Failure> {
        let names: Vec<&str> = listing.columns.iter().map(|header| header.name.as_str()).collect();
        let is_nameless = listing.header == 0;
        let there = || {
            let with_value =
                |header: &Header| format!("{} ({})", header.name, header.values.first().map_or("", String::as_str));
            let numbered = || listing.columns.iter().map(with_value).collect::<Vec<_>>().join(", ");
            let columns = if is_nameless { numbered() } else { names.join(", ") };
            format!("{} has the columns {columns}", self.file.display())
        };
        if let Some((flag, _, name)) = self.names.given().find(|(_, _, name)| !names.contains(&name.trim())) {
            return Err(Failure::usage(format!("{flag} {name}: no such column; {}", there())));
        }
        let Some(missing) = listing.missing.first().copied() else { return Ok(()) };
        if is_nameless {
            let how = "no line names the columns: give their numbers, such as --title 1 --price 2";
            return Err(Failure::usage(format!("{how}; {}", there())));
        }
        let is_usual = |name: &str| Column::of_header(name).is_some_and(|(column, _)| column == missing);
        let taken = self.names.given().find(|(_, column, name)| *column != missing && is_usual(name));
        let why = match taken {
            Some((flag, _, name)) => format!("{flag} {name} leaves no column for “{missing}”"),
            None => format!("no column “{missing}”"),
        };
        let flag = missing.name().replace('_', "-");
        Err(Failure::usage(format!("{why}: name one with --{flag}; {}", there())))
    }
}

/// Sends the valid lines in batches, and collects the results of all lines.
async fn send(client: &Client, account: &Account, listing: &Listing, args: &ImportArgs) -> Result<Report, Failure> {
    let query = args.query();
    let mut report = Report { wrong: listing.wrong().collect(), ..Report::default() };
    let bar = progress_bar(listing.tickets().count());
    let mut good = listing.bodies_with(args.delivery.as_deref());
    loop {
        let (lines, bodies): (Vec<u64>, Vec<Value>) = good.by_ref().take(PAGE_LINES).unzip();
        if lines.is_empty() {
            break;
        }
        let request = ApiRequest::post(format!("/api/tickets/bulk{query}"), Value::Array(bodies)).by(account);
        let Value::Array(responses) = client.send(request).await?.expect(200, "bulk")? else {
            return Err(Failure::failed("bulk: the response is not a list"));
        };
        if responses.len() != lines.len() {
            return Err(Failure::failed(format!("bulk: {} results for {} lines", responses.len(), lines.len())));
        }
        lines.iter().zip(&responses).for_each(|(line, response)| report.add(*line, response));
        bar.inc(lines.len() as u64);
    }
    bar.finish_and_clear();
    Ok(report)
}

fn conclude(args: &ImportArgs, account: &Account, report: &Report) -> Result<(), Failure> {
    print_faults(&report.wrong);
    let created = if args.check { "to be created" } else { "created" };
    let always = [(created, report.created), ("known already", report.unchanged + report.differing)];
    let further = [
        ("changed", report.changed),
        ("with other details, kept (--update changes them)", report.differing),
        ("off sale, kept", report.off_sale),
        ("event begun or sale over", report.ended),
    ];
    let counts = always.into_iter().chain(further.into_iter().filter(|(_, count)| *count > 0));
    let counts =
        counts.chain([("refused", report.refused())]).map(|(name, count)| (name.to_string(), count.to_string()));
    print_table([("seller".to_string(), account.email.clone())].into_iter().chain(counts));
    match report.refused() {
        0 => Ok(()),
        1 => Err(Failure::failed("1 line was rejected")),
        count => Err(Failure::failed(format!("{count} lines were rejected"))),
    }
}
