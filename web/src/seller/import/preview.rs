//! What the import page shows of a file: the result of each line, and the sums.

use holdfast_intake::file::report::Report;
use holdfast_intake::file::{Listing, Ticket};
use holdfast_intake::moment::Zone;
use holdfast_intake::price::Price;
use holdfast_ledger::money::Currency;
use holdfast_model::labels::seat_label;
use serde_json::Value;

use crate::ui::money;

/// Valid lines that the preview shows.
const LINES_SHOWN: usize = 50;
/// Events that the preview sums up. With more, the lines themselves are clearer.
const EVENTS_SHOWN: usize = 20;

/// A valid line, as the preview shows it.
pub struct LineShown {
    pub number: u64,
    pub title: String,
    pub detail: String,
    pub price: String,
    pub becomes: &'static str,
}

#[derive(Default)]
pub struct Preview {
    pub report: Report,
    pub all: usize,
    /// What `all` counts: lines, or tickets if a line is for several.
    pub unit: &'static str,
    pub lines: Vec<LineShown>,
    pub hidden: usize,
    /// The sum of all prices, by currency.
    pub sums: Vec<String>,
    /// Events, each with its tickets and their prices in all. Empty if there is only one, or one for each line.
    pub events: Vec<(String, String)>,
}

/// The prices of several tickets.
#[derive(Default)]
struct Sum {
    tickets: usize,
    amounts: Vec<(Currency, u64)>,
}

impl Sum {
    fn add(&mut self, price: Price) {
        self.tickets += 1;
        match self.amounts.iter_mut().find(|(currency, _)| *currency == price.currency) {
            Some((_, amount)) => *amount = amount.saturating_add(price.minor),
            None => self.amounts.push((price.currency, price.minor)),
        }
    }

    fn shown(&self) -> Vec<String> {
        self.amounts.iter().map(|(currency, amount)| money::of_minor(*amount, currency.code())).collect()
    }
}

fn report(listing: &Listing, responses: &[Value]) -> Report {
    let mut report = Report { wrong: listing.wrong().collect(), ..Report::default() };
    for ((line, _), response) in listing.tickets().zip(responses) {
        report.add(line, response);
    }
    report
}

pub fn preview_of(listing: &Listing, responses: &[Value]) -> Preview {
    let has_ranges = listing.lines.windows(2).any(|pair| pair[0].number == pair[1].number);
    let unit = if has_ranges { "tickets" } else { "lines" };
    let mut preview =
        Preview { all: listing.lines.len(), unit, report: report(listing, responses), ..Preview::default() };
    let (mut all, mut events) = (Sum::default(), Vec::<(String, Sum)>::new());
    for ((number, ticket), response) in listing.tickets().zip(responses) {
        let mut alone = Report::default();
        alone.add(number, response);
        let becomes = match (alone.created, alone.unchanged, alone.differing) {
            (1, ..) => "New",
            (_, 1, _) if alone.off_sale == 1 => "Known, and stays off sale",
            (_, 1, _) => "Known, unchanged",
            (.., 1) if alone.replaced == 1 => "Becomes another ticket",
            (.., 1) => "Changed",
            _ => continue,
        };
        let is_off = alone.ended > 0 && becomes != "Known, unchanged";
        let becomes = if is_off { "Off sale: the event has begun or the sale has ended" } else { becomes };
        all.add(ticket.price);
        let event = event_shown(ticket);
        match events.iter().position(|(known, _)| *known == event) {
            Some(at) => events[at].1.add(ticket.price),
            None if events.len() > EVENTS_SHOWN => {}
            None => {
                let mut sum = Sum::default();
                sum.add(ticket.price);
                events.push((event, sum));
            }
        }
        if preview.lines.len() < LINES_SHOWN {
            preview.lines.push(line_shown(number, ticket, becomes));
        } else {
            preview.hidden += 1;
        }
    }
    preview.sums = all.shown();
    if (2..=EVENTS_SHOWN).contains(&events.len()) && events.len() < all.tickets {
        let words = |sum: Sum| format!("{} for {}", sum.tickets, sum.shown().join(" and "));
        preview.events = events.into_iter().map(|(event, sum)| (event, words(sum))).collect();
    }
    preview
}

/// Returns the event of a ticket with its start.
fn event_shown(ticket: &Ticket) -> String {
    let event = ticket.event_name.as_ref().unwrap_or(&ticket.title);
    starts_shown(ticket).map_or_else(|| event.clone(), |starts| format!("{event}, {starts}"))
}

fn starts_shown(ticket: &Ticket) -> Option<String> {
    let zone = ticket.zone.clone().unwrap_or_else(Zone::utc);
    Some(zone.show(ticket.starts_ms?)?.to_string())
}

fn line_shown(number: u64, ticket: &Ticket, becomes: &'static str) -> LineShown {
    let place = seat_label(ticket.section.as_deref(), ticket.row.as_deref(), ticket.seat.as_deref());
    let event = ticket.event_name.clone().filter(|event| *event != ticket.title);
    let face_value =
        ticket.face_value.map(|it| format!("Face value {}", money::of_minor(it.minor, it.currency.code())));
    let details = [event, ticket.venue.clone(), starts_shown(ticket), Some(place), ticket.note.clone(), face_value];
    let details: Vec<String> = details.into_iter().flatten().filter(|text| !text.is_empty()).collect();
    let price = money::shown(&ticket.price.plain(), ticket.price.currency.code());
    LineShown { number, title: ticket.title.clone(), detail: details.join(" · "), price, becomes }
}
