//! Tickets that were sold elsewhere, kept seats and organisers' logos in stories.
//!
//! | line | meaning |
//! |---|---|
//! | `ann: import_orders s1 "17: 0001=t1@40 0002=c2" [void="0003"] [email=…] [notify=true] [file=monday] [late="_1=0001"] [prices="0001@40"]` | each argument is an order with its number; a ticket is a barcode or `_` and another key, a seat or a category, and perhaps a price |
//! | `ann: undo_import s1 "0001 _1" file=monday`, `of_file s1 "monday"` | takes tickets of a file back; prints those that it has |
//! | `ann: keep t1` | keeps a seat back, also a sold one |
//! | `ann: own_logo [bytes=N]` | sets the organiser's logo, or removes it |
//! | `barcode s1 "0001"`, `files s1`, `kept_sold s1`, `at_seat s1 "A 1"`, `own_logo_of ann` | prints the state |

use holdfast_ledger::command::{
    Command, Import, ImportFields, ImportStock, ImportedOrder, ImportedTicket, LateBarcode, LatePrice, NewLogo,
};
use holdfast_ledger::entities::{ImportFile, ImportKey, Picture};
use holdfast_ledger::id::{CategoryId, Id, ShowId, TicketId, UserId};
use holdfast_ledger::identity::import_key;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, number, subject};
use super::seasons::despite;
use super::shows::text;
use super::{Fallible, Story};

pub const COMMANDS: &[&str] = &["import_orders", "undo_import", "keep", "own_logo"];

pub fn parse<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let tagged = Default::default();
    if name == "own_logo" {
        let logo = |bytes: u64| NewLogo { picture: Picture(vec![1; bytes as usize]), width: 96, height: 48 };
        return Ok(Command::PutOrganiserLogo { logo: number(arguments, "bytes")?.map(logo), tagged });
    }
    let id = subject(arguments, story)?;
    if name == "keep" {
        return Ok(Command::KeepSeat { ticket: TicketId(id), tagged });
    }
    let show = ShowId(id);
    let file = arguments.take_key("file").map(file_called);
    if name == "undo_import" {
        let keys = text(arguments)?.split_whitespace().map(|word| key(show, word)).collect();
        return Ok(Command::UndoImport { show, file: file.ok_or("which file?")?, keys, tagged });
    }
    let late = |pair: &str| {
        pair.split_once('=')
            .map(|(known, barcode)| LateBarcode { known: key(show, known), barcode: key(show, barcode) })
    };
    let barcodes = arguments.take_key("late").map(|pairs| pairs.split_whitespace().filter_map(late).collect());
    let price = |pair: &str| {
        let (known, price) = pair.split_once('@')?;
        Some(LatePrice { known: key(show, known), price_minor: price.parse::<u64>().ok()? * 100 })
    };
    let prices = arguments.take_key("prices").map(|pairs| pairs.split_whitespace().filter_map(price).collect());
    let voided = arguments.take_key("void").unwrap_or_default().split_whitespace();
    let voided = voided.map(|barcode| ImportKey::of_barcode(show, barcode)).collect();
    let email = arguments.take_key("email").map(String::from);
    let mut import = Import { voided, orders: Vec::new(), notify: arguments.take_key("notify").is_some() };
    while let Some(order) = arguments.next_pos() {
        let (number, tickets) = order.split_once(':').ok_or("which order?")?;
        let tickets = tickets.split_whitespace().map(|words| ticket(show, words, story)).collect::<Fallible<_>>()?;
        let name = format!("Buyer {number}");
        import.orders.push(ImportedOrder { external_id: Some(number.into()), name, email: email.clone(), tickets });
    }
    Ok(Command::ImportOrders {
        show,
        import: Box::new(import),
        tagged: ImportFields { file, barcodes, prices, despite_renewal: despite(arguments, story)? },
    })
}

fn file_called(name: &str) -> ImportFile {
    ImportFile::of(&[name.as_bytes()])
}

fn key(show: ShowId, word: &str) -> ImportKey {
    if word.starts_with('_') { import_key(&[word]) } else { ImportKey::of_barcode(show, word) }
}

fn ticket<S: Write>(show: ShowId, words: &str, story: &Story<S>) -> Fallible<ImportedTicket> {
    let (barcode, rest) = words.split_once('=').ok_or("which place?")?;
    let (place, price) = rest.split_once('@').unwrap_or((rest, "0"));
    let id = story.names.id(place)?;
    let stock =
        if place.starts_with('c') { ImportStock::Category(CategoryId(id)) } else { ImportStock::Seat(TicketId(id)) };
    Ok(ImportedTicket { key: key(show, barcode), stock, price_minor: price.parse::<u64>()? * 100 })
}

impl<S: Write> Story<S> {
    pub(super) fn printed_import(&self, name: &str, arguments: &mut Arguments) -> Fallible<String> {
        let (state, id) = (self.state(), subject(arguments, self)?);
        let show = ShowId(id);
        let ids: Vec<Id> = match name {
            "own_logo_of" => {
                let file = query::organiser_logo_file(state, UserId(id))?;
                return Ok(file.map_or("none".into(), |file| format!("{} bytes", file.0.len())));
            }
            "barcode" => {
                let key = ImportKey::of_barcode(show, &text(arguments)?);
                let Some(known) = query::imported_ticket(state, show, key)? else { return Ok("unknown".into()) };
                let validity = query::validity(state, known.code)?.map_or_else(|void| void.name(), |_| "valid");
                return Ok(format!("{} {validity}", self.names.of(known.code.ticket.0)));
            }
            "of_file" => {
                let mut tickets = query::tickets_of_file(state, show, file_called(&text(arguments)?), None, 100)?.rows;
                tickets.sort_by_key(|it| it.code.ticket);
                let words = tickets.iter().map(|it| format!("{} {:?}", self.names.of(it.code.ticket.0), it.used));
                return Ok(format!("[{}]", words.collect::<Vec<_>>().join(", ")));
            }
            "files" => {
                let files = query::files_of_show(state, show, None)?.rows.into_iter();
                let counts = files.map(|file| query::count_of_file(state, show, file, None).map(|(count, _)| count));
                return Ok(format!("{:?} tickets", counts.collect::<Result<Vec<_>, _>>()?));
            }
            "kept_sold" => query::kept_sold_seats(state, show, None, 100)?.rows.iter().map(|row| row.0.0).collect(),
            _ => query::orders_at_seat(state, show, &text(arguments)?)?.iter().map(|order| order.0).collect(),
        };
        let names: Vec<String> = ids.into_iter().map(|id| self.names.of(id)).collect();
        Ok(if names.is_empty() { "none".into() } else { names.join(" ") })
    }
}
