//! The arguments of `holdfast import`.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use holdfast_intake::ParseError;
use holdfast_intake::file::columns::Column;
use holdfast_intake::plan::Front;
use holdfast_intake::price::DecimalMark;
use holdfast_intake::sales::{Field, Status, Topic};
use holdfast_intake::seats::Numbering;
use holdfast_intake::text::printable;
use holdfast_ledger::id::ShowId;

use crate::addresses::ListenAddress;
use crate::failure::Failure;

/// Put the tickets of a CSV file or an Excel workbook on sale, or add a seating plan or sold tickets to a show
#[derive(Debug, Args)]
pub struct ImportArgs {
    /// CSV file or Excel workbook (.xlsx) with a line that names the columns, at least title and price; with --show, seats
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
    /// How buyers get the tickets: the seller sends those that somebody else has issued, or they get a code from this
    /// shop [default: code, and known tickets keep theirs]
    #[arg(long, value_name = "HOW", value_parser = ["seller", "code"], conflicts_with = "show")]
    pub delivery: Option<String>,
    #[command(flatten)]
    pub plan: PlanArgs,
    #[command(flatten)]
    pub sales: SalesArgs,
    #[command(flatten)]
    pub names: Names,
    #[command(flatten)]
    pub reading: Reading,
}

/// Settings for a file that is a seating plan.
#[derive(Debug, Args)]
#[command(next_help_heading = "Seating plans")]
pub struct PlanArgs {
    /// Add the file's seats to this show of yours; the file can also be a pretix plan (.json)
    #[arg(long, value_name = "ID", conflicts_with = "update")]
    pub show: Option<ShowId>,
    /// Numbering of the rows that name none: consecutive, odd-even, centre or listed [default: as their labels suggest]
    #[arg(long, value_name = "KIND", requires = "show")]
    pub numbering: Option<Numbering>,
    /// Side of a plan with coordinates on which the stage is: top, bottom, left, right or middle
    #[arg(long, value_name = "SIDE", requires = "show")]
    pub front: Option<Front>,
    /// Whether a row's only number in the column "seats" is their count (true) or the label of one seat (false)
    #[arg(long, value_name = "BOOL", requires = "show")]
    pub seat_counts: Option<bool>,
    /// Accept the reading that --check shows for ambiguous numbering, and for all other questions
    #[arg(long, requires = "show")]
    pub confirm_numbering: bool,
    /// Add categories that the show lacks, at their price in the file
    #[arg(long, requires = "show")]
    pub create_categories: bool,
}

/// Settings for a file that is a list of sales.
#[derive(Debug, Args)]
#[command(next_help_heading = "Tickets that were sold elsewhere")]
pub struct SalesArgs {
    /// With --show: the file lists sold tickets, which are issued with their barcodes
    #[arg(long, requires = "show")]
    #[arg(conflicts_with_all = ["numbering", "front", "seat_counts", "confirm_numbering", "create_categories"])]
    pub sold: bool,
    /// Email the new tickets to their buyers
    #[arg(long, requires = "sold")]
    pub notify: bool,
    /// Give the best free seats to tickets of a seated category that name none
    #[arg(long, requires = "sold")]
    pub assign_seats: bool,
    /// Origin of the list, such as an agency, if it numbers its orders by itself and has no barcodes
    #[arg(long, value_name = "NAME", requires = "sold")]
    pub source: Option<String>,
    /// Void the unused tickets that this file has created, so that they can be imported again
    #[arg(long, requires = "sold", conflicts_with = "notify")]
    pub undo: bool,
    /// Header of a column, such as barcode=Code; an empty header leaves the column out
    #[arg(long, value_name = "NAME=COL", value_parser = sales_column, requires = "sold")]
    pub column: Vec<(Field, String)>,
    /// Number of valid tickets that the former system shows for this file; with another, nothing is imported
    #[arg(long, value_name = "N", requires = "sold", conflicts_with = "undo")]
    pub expected_tickets: Option<u32>,
    /// Barcode of one valid ticket; its column is read as the barcodes, and without one nothing is imported
    #[arg(long, value_name = "CODE", requires = "sold", conflicts_with = "undo")]
    pub sample_barcode: Option<String>,
    /// Meaning of a word in the column of states: paid, unpaid, waiting, cancelled or order
    #[arg(long, value_name = "WORD=STATE", value_parser = state, requires = "sold")]
    pub state: Vec<(String, Status)>,
    /// Category that a word in the column of categories means
    #[arg(long, value_name = "WORD=NAME", value_parser = pair, requires = "sold")]
    pub map_category: Vec<(String, String)>,
    /// Date that a word in the column of dates means: its start, or the id of its show
    #[arg(long, value_name = "WORD=DATE", value_parser = pair, requires = "sold")]
    pub map_date: Vec<(String, String)>,
    /// Beginning of the values that is no part of their barcodes, such as that of a link
    #[arg(long, value_name = "TEXT", requires = "sold")]
    pub barcode_prefix: Option<String>,
    /// The amounts are in cents
    #[arg(long, requires = "sold")]
    pub cents: bool,
    /// Doubt that you have checked: barcode, name, date, seat, category, price, free, unit, columns or new
    #[arg(long, value_name = "TOPIC", value_parser = topic, requires = "sold")]
    pub confirm: Vec<Topic>,
    /// Leave out the lines that have a word in a column, such as Product=Parking
    #[arg(long, value_name = "COL=WORD", value_parser = pair, requires = "sold")]
    pub leave_out: Vec<(String, String)>,
    /// Leave out a line that is no ticket, such as a sum
    #[arg(long, value_name = "N", requires = "sold")]
    pub leave_out_line: Vec<u32>,
    /// Sheet of the workbook to read
    #[arg(long, value_name = "NAME", requires = "sold")]
    pub sheet: Option<String>,
    /// Line that names the columns, or 0 if none does; then #3 names the third column
    #[arg(long, value_name = "N", requires = "sold")]
    pub header_line: Option<u32>,
}

fn topic(typed: &str) -> Result<Topic, String> {
    let names = || Topic::all().map(Topic::name).collect::<Vec<_>>().join(", ");
    Topic::of_name(typed).ok_or_else(|| format!("expected one of {}", names()))
}

fn pair(typed: &str) -> Result<(String, String), &'static str> {
    typed
        .split_once('=')
        .map(|(name, value)| (name.into(), value.into()))
        .ok_or("expected two texts with = between them")
}

fn state(typed: &str) -> Result<(String, Status), &'static str> {
    let known = typed.rsplit_once('=').and_then(|(word, name)| Some((word.to_string(), Status::of_name(name)?)));
    known.ok_or("expected WORD=STATE, where STATE is paid, unpaid, waiting, cancelled or order")
}

fn sales_column(typed: &str) -> Result<(Field, String), String> {
    let known = typed.split_once('=').and_then(|(name, header)| Some((Field::of_name(name)?, header.to_string())));
    known.ok_or_else(|| {
        format!("expected NAME=COL, where NAME is one of {}", Vec::from_iter(Field::all().map(Field::name)).join(", "))
    })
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
    /// Column of the first seat of a line for several
    #[arg(long, value_name = "COL")]
    pub seat_from: Option<String>,
    /// Column of the last seat of a line for several
    #[arg(long, value_name = "COL")]
    pub seat_thru: Option<String>,
    /// Column of the number of tickets
    #[arg(long, value_name = "COL")]
    pub quantity: Option<String>,
    /// Column of the category in a seating plan or a list of sales
    #[arg(long, value_name = "COL", requires = "show")]
    pub category: Option<String>,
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
    /// Column of the face value, which buyers see. It is read only with this flag
    #[arg(long, value_name = "COL")]
    pub face_value: Option<String>,
    /// Column of a note for buyers, such as "Restricted view". It is read only with this flag
    #[arg(long, value_name = "COL")]
    pub note: Option<String>,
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
    // A password must not be sent in cleartext to a port that expects TLS.
    let scheme = if address.ends_with(":443") { "https" } else { "http" };
    Ok(format!("{scheme}://{address}"))
}

impl ImportArgs {
    pub(super) fn unreadable(&self, error: &ParseError) -> Failure {
        Failure::usage(format!("{}: {}", self.file.display(), printable(&error.message)))
    }
}

impl Reading {
    pub(super) fn mark(&self) -> Option<DecimalMark> {
        self.decimal_mark.map(|mark| match mark {
            Mark::Point => DecimalMark::Point,
            Mark::Comma => DecimalMark::Comma,
        })
    }
}

impl Names {
    pub(super) fn columns(&self) -> Vec<(Column, String)> {
        self.given().map(|(_, column, name)| (column, name.clone())).collect()
    }

    /// Returns the given column names, each with its flag.
    pub(super) fn given(&self) -> impl Iterator<Item = (&'static str, Column, &String)> {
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
            ("--seat-from", Column::SeatFrom, &self.seat_from),
            ("--seat-thru", Column::SeatThru, &self.seat_thru),
            ("--quantity", Column::Quantity, &self.quantity),
            ("--category", Column::Category, &self.category),
            ("--starts-at", Column::StartsAt, &self.starts_at),
            ("--starts-time", Column::StartsTime, &self.starts_time),
            ("--sale-ends-at", Column::SaleEndsAt, &self.sale_ends_at),
            ("--time-zone-column", Column::TimeZone, &self.time_zone_column),
            ("--sells-after-start", Column::SellsAfterStart, &self.sells_after_start),
            ("--face-value", Column::FaceValue, &self.face_value),
            ("--note", Column::Note, &self.note),
        ];
        names.into_iter().filter_map(|(flag, column, name)| Some((flag, column, name.as_ref()?)))
    }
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
