//! `holdfast import`: the lines of a CSV file or an Excel workbook become tickets, in bulk.
//!
//! Every ticket has the seller's own id, or one that follows from its event and place. A line whose id is known already
//! creates nothing, so an import that was cut off, or whose answers were lost, is simply run again. The import page
//! reads files by the same code.

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, ValueEnum};
use comfy_table::{Table, presets};
use holdfast_intake::ParseError;
use holdfast_intake::file::columns::Column;
use holdfast_intake::file::report::{Report, shared};
use holdfast_intake::file::tickets::{Columns, Header};
use holdfast_intake::file::{self, Listing, Options};
use holdfast_intake::moment::{DateOrder, Zone};
use holdfast_intake::price::DecimalMark;
use indicatif::{ProgressBar, ProgressStyle};
use serde_json::{Value, json};

use crate::addresses::ListenAddress;
use crate::client::{Account, Ask, Client};
use crate::failure::Failure;

/// Lines that travel in one request.
const PAGE_LINES: usize = 500;
/// A file, in bytes. It is read into memory.
const FILE_BYTES_MAX: usize = 256 << 20;
/// Lines of one file.
const LINES_MAX: usize = 1_000_000;
/// How long one page may keep being refused with 503 before the import gives up.
const PATIENCE: Duration = Duration::from_secs(20);
/// The account that is used by default, and created if it is missing.
const DEFAULT_EMAIL: &str = "seller@holdfast.example";
const DEFAULT_PASSWORD: &str = "holdfast-development";

/// Put the tickets of a CSV file or an Excel workbook on sale; lines that are known already create nothing
#[derive(Debug, Args)]
pub struct ImportArgs {
    /// CSV file or Excel workbook (.xlsx) with a line that names the columns, at least title and price
    pub file: PathBuf,
    /// URL of a node; several, comma-separated, are tried in turn
    #[arg(long, env = "HOLDFAST_URL", value_name = "URL", value_parser = node_url)]
    #[arg(value_delimiter = ',', required = true)]
    pub url: Vec<String>,
    /// Seller's account; created if missing [default: a development account]
    #[arg(long, env = "HOLDFAST_EMAIL", requires = "password")]
    pub email: Option<String>,
    /// Seller's password
    #[arg(long, env = "HOLDFAST_PASSWORD", requires = "email", hide_env_values = true)]
    pub password: Option<String>,
    /// Only show the result that each line would have
    #[arg(long)]
    pub check: bool,
    /// Change tickets that are known already to what the file has
    #[arg(long, conflicts_with = "check")]
    pub update: bool,
    #[command(flatten)]
    pub names: Names,
    #[command(flatten)]
    pub reading: Reading,
}

/// Names of columns. Those that are not given are found by their usual names, in English, German, Spanish, French or
/// Turkish.
#[derive(Debug, Args)]
#[command(next_help_heading = "Columns, where they do not have their usual names")]
pub struct Names {
    /// Column of your own id of the ticket; without one, a repeated import knows tickets by their event, start and
    /// place
    #[arg(long, value_name = "COL")]
    pub external_id: Option<String>,
    /// Column of the title
    #[arg(long, value_name = "COL")]
    pub title: Option<String>,
    /// Column of the price
    #[arg(long, value_name = "COL")]
    pub price: Option<String>,
    /// Column of the currency
    #[arg(long, value_name = "COL")]
    pub currency: Option<String>,
    /// Column of the event's name
    #[arg(long, value_name = "COL")]
    pub event_name: Option<String>,
    /// Column of the venue
    #[arg(long, value_name = "COL")]
    pub venue: Option<String>,
    /// Column of the section
    #[arg(long, value_name = "COL")]
    pub section: Option<String>,
    /// Column of the row
    #[arg(long, value_name = "COL")]
    pub row: Option<String>,
    /// Column of the seat
    #[arg(long, value_name = "COL")]
    pub seat: Option<String>,
    /// Column of the start
    #[arg(long, value_name = "COL")]
    pub starts_at: Option<String>,
    /// Column of the time of day, if the date has a separate column
    #[arg(long, value_name = "COL")]
    pub starts_time: Option<String>,
    /// Column of the end of sale
    #[arg(long, value_name = "COL")]
    pub sale_ends_at: Option<String>,
    /// Column of the venue's time zone
    #[arg(long, value_name = "COL")]
    pub time_zone_column: Option<String>,
    /// Column that determines whether a ticket stays on sale after its event has begun
    #[arg(long, value_name = "COL")]
    pub sells_after_start: Option<String>,
}

/// Settings for things that the file leaves open.
#[derive(Debug, Args)]
#[command(next_help_heading = "Where the file leaves it open")]
pub struct Reading {
    /// Currency of prices that name none
    #[arg(long, default_value = "USD", value_name = "CODE")]
    pub default_currency: String,
    /// Time zone of the venues, such as America/Los_Angeles, for times without one
    #[arg(long, value_name = "ZONE")]
    pub time_zone: Option<String>,
    /// Which number comes first in 01/02/2027 [default: as other dates of the file have it]
    #[arg(long, value_name = "ORDER")]
    pub date_order: Option<First>,
    /// Mark before the decimals in 1.250 or an unquoted 46,19 [default: as other prices of the file have it]
    #[arg(long, value_name = "MARK")]
    pub decimal_mark: Option<Mark>,
    /// Encoding of a text file, such as windows-1252; default: recognised from the file
    #[arg(long, value_name = "NAME")]
    pub encoding: Option<String>,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
pub enum First {
    Day,
    Month,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
pub enum Mark {
    Point,
    Comma,
}

/// Reads the URL of a node, also without its scheme: `127.0.0.1:3000`.
fn node_url(typed: &str) -> Result<String, String> {
    if typed.contains("://") {
        return Ok(typed.trim().to_string());
    }
    let address = typed.parse::<ListenAddress>();
    let address = address.map_err(|error| format!("{error}, and not a URL with http:// or https://"))?.to_string();
    // A password must not travel openly to a port that expects encryption.
    let scheme = if address.ends_with(":443") { "https" } else { "http" };
    Ok(format!("{scheme}://{address}"))
}

/// Imports the file; fails if a line was refused.
pub async fn run(args: ImportArgs) -> Result<(), Failure> {
    let client = Client::new(&args.url, PATIENCE)?;
    let listing = args.read()?;
    let email = args.email.as_deref().unwrap_or(DEFAULT_EMAIL);
    let password = args.password.as_deref().unwrap_or(DEFAULT_PASSWORD);
    let account = client.account(email, password, 0).await?;
    let report = send(&client, &account, &listing, args.query()).await;
    // An import that leaves its session behind would in time end the seller's own. The answer changes nothing.
    let _ = client.send(Ask::post("/api/users/signout", json!({})).by(&account)).await;
    let report = report?;
    if let Some(recognised) = listing.recognised(&report) {
        say_aside!("{recognised}");
    }
    if let Some(warning) = report.warning() {
        say_aside!("{warning}");
    }
    conclude(&args, &account, &report)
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
    fn read(&self) -> Result<Listing, Failure> {
        let complain = |unread: ParseError| Failure::usage(format!("{}: {unread}", self.file.display()));
        let bytes = bounded(&self.file)?;
        let sheet = file::read(&bytes, self.reading.encoding.as_deref(), FILE_BYTES_MAX).map_err(complain)?;
        let listing = Listing::of(sheet, &self.options()?).map_err(complain)?;
        for note in &listing.notes {
            say_aside!("{note}");
        }
        self.check_columns(&listing)?;
        let unread = listing.unread_columns();
        if !unread.is_empty() {
            say_aside!("columns that are not read: {}", unread.join(", "));
        }
        if let Some(first) = listing.first_in_words() {
            say_aside!("{first}");
        }
        Ok(listing)
    }

    fn options(&self) -> Result<Options, Failure> {
        let Reading { default_currency, time_zone, date_order, decimal_mark, .. } = &self.reading;
        let named = self.names.given().map(|(_, column, name)| (column, name.clone()));
        let flag = |name: &str| {
            let name = name.to_string();
            move |unread: ParseError| Failure::usage(format!("--{name}: {unread}"))
        };
        Ok(Options {
            columns: Columns::Named(named.collect()),
            currency: holdfast_intake::currency::read(default_currency).map_err(flag("default-currency"))?,
            zone: time_zone.as_deref().map(Zone::read).transpose().map_err(flag("time-zone"))?,
            order: date_order.map(|first| match first {
                First::Day => DateOrder::DayFirst,
                First::Month => DateOrder::MonthFirst,
            }),
            mark: decimal_mark.map(|mark| match mark {
                Mark::Point => DecimalMark::Point,
                Mark::Comma => DecimalMark::Comma,
            }),
            lines_max: LINES_MAX,
        })
    }

    /// Checks that every named column exists, and that a title and a price were found.
    fn check_columns(&self, listing: &Listing) -> Result<(), Failure> {
        let names: Vec<&str> = listing.columns.iter().map(|header| header.name.as_str()).collect();
        let is_nameless = listing.header == 0;
        let there = || {
            let with_value = |header: &Header| format!("{} ({})", header.name, header.sample);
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

impl Names {
    /// Returns the given column names, each with its flag.
    fn given(&self) -> impl Iterator<Item = (&'static str, Column, &String)> {
        let names = [
            ("--external-id", Column::ExternalId, &self.external_id),
            ("--title", Column::Title, &self.title),
            ("--price", Column::Price, &self.price),
            ("--currency", Column::Currency, &self.currency),
            ("--event-name", Column::EventName, &self.event_name),
            ("--venue", Column::Venue, &self.venue),
            ("--section", Column::Section, &self.section),
            ("--row", Column::Row, &self.row),
            ("--seat", Column::Seat, &self.seat),
            ("--starts-at", Column::StartsAt, &self.starts_at),
            ("--starts-time", Column::StartsTime, &self.starts_time),
            ("--sale-ends-at", Column::SaleEndsAt, &self.sale_ends_at),
            ("--time-zone-column", Column::TimeZone, &self.time_zone_column),
            ("--sells-after-start", Column::SellsAfterStart, &self.sells_after_start),
        ];
        names.into_iter().filter_map(|(flag, column, name)| Some((flag, column, name.as_ref()?)))
    }
}

/// Reads the file, unless it is too large.
fn bounded(path: &Path) -> Result<Vec<u8>, Failure> {
    let complain = |error: std::io::Error| Failure::usage(format!("{}: {error}", path.display()));
    let length = std::fs::metadata(path).map_err(complain)?.len();
    if length > FILE_BYTES_MAX as u64 {
        let (is, max) = (length >> 20, FILE_BYTES_MAX >> 20);
        return Err(Failure::usage(format!("{}: {is} MB, and at most {max} MB are read", path.display())));
    }
    std::fs::read(path).map_err(complain)
}

/// Sends the good lines in pages, and gathers what became of all.
async fn send(client: &Client, account: &Account, listing: &Listing, query: &str) -> Result<Report, Failure> {
    let mut report = Report { wrong: listing.wrong().collect(), ..Report::default() };
    let bar = progress_bar(listing.tickets().count());
    let mut good = listing.bodies();
    loop {
        let (lines, bodies): (Vec<u64>, Vec<Value>) = good.by_ref().take(PAGE_LINES).unzip();
        if lines.is_empty() {
            break;
        }
        let ask = Ask::post(format!("/api/tickets/bulk{query}"), Value::Array(bodies)).by(account);
        let Value::Array(answers) = client.send(ask).await?.expect(200, "bulk")? else {
            return Err(Failure::failed("bulk: the answer is no list"));
        };
        if answers.len() != lines.len() {
            return Err(Failure::failed(format!("bulk: {} results for {} lines", answers.len(), lines.len())));
        }
        lines.iter().zip(&answers).for_each(|(line, answer)| report.add(*line, answer));
        bar.inc(lines.len() as u64);
    }
    bar.finish_and_clear();
    Ok(report)
}

fn conclude(args: &ImportArgs, account: &Account, report: &Report) -> Result<(), Failure> {
    let mut wrong = report.wrong.clone();
    wrong.sort_by_key(|wrong| wrong.line);
    for fault in shared(&wrong) {
        say_aside!("{}: {}", fault.place(), fault.message);
    }
    let mut table = Table::new();
    table.load_style(presets::UTF8_FULL_CONDENSED);
    table.add_row(["seller".to_string(), account.email.clone()]);
    table.add_row([if args.check { "to be created" } else { "created" }.to_string(), report.created.to_string()]);
    table.add_row(["known already".to_string(), (report.unchanged + report.differing).to_string()]);
    let further = [
        ("changed", report.changed),
        ("with other details, kept (--update changes them)", report.differing),
        ("off sale, kept", report.off_sale),
        ("event begun or sale over", report.ended),
    ];
    for (name, count) in further.into_iter().filter(|(_, count)| *count > 0) {
        table.add_row([name.to_string(), count.to_string()]);
    }
    table.add_row(["refused".to_string(), report.refused().to_string()]);
    say!("{table}");
    match report.refused() {
        0 => Ok(()),
        1 => Err(Failure::failed("1 line was refused")),
        count => Err(Failure::failed(format!("{count} lines were refused"))),
    }
}

fn progress_bar(lines: usize) -> ProgressBar {
    let bar = ProgressBar::new(lines as u64);
    let style = ProgressStyle::with_template("{bar:40} {pos}/{len} {eta}").expect("the template is valid");
    bar.set_style(style);
    bar
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_are_named_as_people_type_them() {
        for (typed, url) in [
            ("127.0.0.1:5200", "http://127.0.0.1:5200"),
            (" localhost:5200/", "http://127.0.0.1:5200"),
            ("tickets.example:443", "https://tickets.example:443"),
            ("https://tickets.example", "https://tickets.example"),
        ] {
            assert_eq!(node_url(typed).as_deref(), Ok(url), "{typed}");
        }
        assert!(node_url("tickets.example").unwrap_err().contains("https://"), "a password is not sent openly");
    }
}
