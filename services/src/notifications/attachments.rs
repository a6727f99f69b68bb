//! The attachments of an email: an image of each QR code, the PDFs of tickets and receipts, and the calendar file.

use std::collections::BTreeMap;

use holdfast_events::order_number::order_number;
use holdfast_ledger::id::{ShowId, TicketId};
use holdfast_model::amounts::price;
use holdfast_model::days::DayView;
use holdfast_model::display::ShowNotes;
use holdfast_model::passes::CalendarKey;
use holdfast_model::season_wording::{by_card, period};
use holdfast_model::times::ms;
use holdfast_printing::{Code, calendar, pdf, receipt};

use super::brand::Brand;
use super::content::{CancelledEntry, EmailContent};
use super::format::Details;
use super::passes::Pass;

/// The notes of an email's shows, which are worded once for all their tickets.
type Notes = BTreeMap<ShowId, ShowNotes>;

#[derive(Default)]
pub(super) struct Attachments {
    /// The PNG of each code.
    pub(super) pictures: Vec<(TicketId, Vec<u8>)>,
    pub(super) pdf: Option<Vec<u8>>,
    /// The file of the tickets, and then one for each cancelled entry.
    pub(super) calendars: Vec<calendar::File>,
    /// The name and the PDF of the receipts and credit notes.
    pub(super) receipts: Option<(String, Vec<u8>)>,
}

impl Attachments {
    /// Renders an email's attachments, which takes milliseconds of CPU time. A file that fails to render is logged and
    /// omitted: the email still links to the tickets. `sender` is the address that it comes from.
    pub(super) fn of(content: &EmailContent, brand: &Brand, sender: &str) -> Attachments {
        let (mut files, mut pages) = (Attachments::default(), Vec::new());
        let (passes, has_cards) = (content.passes.as_deref().unwrap_or_default(), content.has_cards());
        let notes = content.shows.iter().map(|(id, show)| (*id, super::shows::notes(show, content.time_ms)));
        let notes = &Notes::from_iter(notes);
        for opened in by_card(passes, |pass| pass.card.as_ref().filter(|_| has_cards)) {
            let (pass, card) = (opened[0], opened[0].card.as_ref().filter(|_| has_cards));
            match card.map_or_else(|| Code::of_ticket(&content.site, &pass.code), |card| Code::new(&card.number)) {
                Ok(code) => {
                    files.pictures.push((pass.ticket_id, code.png()));
                    let page = page(content, notes, pass, code);
                    pages.push(match card {
                        Some(card) => card.printed(page, period(opened.iter().map(|pass| &pass.seat))),
                        None => page,
                    });
                }
                Err(error) => tracing::warn!("email {} lacks a code: {error}", content.name),
            }
        }
        if !pages.is_empty() {
            let logo = brand.logo.as_ref().map(|(view, jpeg)| pdf::Logo {
                jpeg: jpeg.clone(),
                width: view.width,
                height: view.height,
            });
            let file =
                pdf::tickets(pdf::Shop { name: &brand.name, colour: &brand.colour, logo: logo.as_ref() }, &pages);
            files.pdf = file.inspect_err(|error| tracing::warn!("email {} lacks its PDF: {error}", content.name)).ok();
        }
        let request = content.payment_request.iter().map(|request| request.printed());
        let receipts: Vec<_> = content.receipts.iter().map(|receipt| receipt.printed()).chain(request).collect();
        if let Some(first) = receipts.first() {
            match receipt::pdf(&receipts) {
                Ok(file) => files.receipts = Some((first.file_name(), file)),
                Err(error) => tracing::warn!("email {} lacks its receipt: {error}", content.name),
            }
        }
        let publisher = calendar::Publisher { name: &brand.name, site: &content.site, email: Some(sender) };
        let entries = entries(content, notes);
        let cancelled = content.cancelled_entries.iter().filter_map(|it| cancellation(content, notes, it));
        let all = (!entries.is_empty()).then_some(entries).into_iter().chain(cancelled.map(|entry| vec![entry]));
        files.calendars = all.map(|entries| calendar::file(publisher, content.time_ms, &entries)).collect();
        files
    }
}

/// Returns a ticket's venue with its city, and the notes of its show.
fn described(content: &EmailContent, notes: &Notes, details: &Details) -> (String, ShowNotes) {
    let venue = details.seat.venue.as_deref().unwrap_or_default().to_string();
    match details.seat.show_id.and_then(|id| content.shows.get(&id).zip(notes.get(&id))) {
        Some((show, notes)) => {
            let notes = notes.clone();
            (show.address_of(&venue), if details.seat.admits.is_partial() { notes.of_day_ticket() } else { notes })
        }
        None => (venue, ShowNotes::default()),
    }
}

fn page(content: &EmailContent, notes: &Notes, pass: &Pass, code: Code) -> pdf::Ticket {
    let details = &pass.details();
    let text = |text: Option<&str>| text.unwrap_or_default().to_string();
    let (venue, ShowNotes { doors, seller, refund_rule, is_daily }) = described(content, notes, details);
    let refund_rule =
        if details.seat.delivery.is_some() { holdfast_model::display::sellers_code().into() } else { refund_rule };
    pdf::Ticket {
        show: details.event().into(),
        starts: details.seat.when().map(|when| when.text).unwrap_or_default(),
        doors,
        venue,
        kind: details.seat.admits.kind_alone(details.kind()),
        holder_name: text(pass.holder_name.as_deref()),
        section: text(details.seat.section.as_deref()),
        row: text(details.seat.row.as_deref()),
        seat: text(details.seat.seat.as_deref()),
        order_number: order_number(&pass.order_id.to_string()),
        price: pass.price.map(|paid| price(paid, pass.currency)).unwrap_or_default(),
        seller,
        refund_rule,
        is_daily: is_daily && details.seat.admits.days.as_ref().is_none_or(|days| days.len() > 1),
        code,
    }
}

fn cancellation(
    content: &EmailContent,
    notes: &Notes,
    CancelledEntry { key, details }: &CancelledEntry,
) -> Option<calendar::Entry> {
    let page = details.seat.show_id.map(|show| format!("/shows/{show}")).unwrap_or_default();
    let cancelled = |entry| calendar::Entry { is_cancelled: true, notes: Vec::new(), ..entry };
    entry(content, notes, key, details, page).map(cancelled)
}

fn entries(content: &EmailContent, notes: &Notes) -> Vec<calendar::Entry> {
    let own = content.passes.as_deref().unwrap_or_default();
    let others = content.other_passes.iter().filter(|other| own.iter().any(|pass| pass.calendar == other.calendar));
    let of_pass =
        |pass: &Pass| entry(content, notes, &pass.calendar, &pass.details(), format!("/my/tickets/{}", pass.ticket_id));
    own.iter().chain(others).filter_map(of_pass).collect()
}

fn entry(
    content: &EmailContent,
    notes: &Notes,
    key: &CalendarKey,
    details: &Details,
    page: String,
) -> Option<calendar::Entry> {
    let (venue, notes) = described(content, notes, details);
    let day = |day: &DayView| calendar::Day {
        number: day.number,
        starts_ms: ms(day.starts_at),
        ends_ms: day.ends_at.map(ms),
    };
    Some(calendar::Entry {
        identity: key.id.clone(),
        sequence: key.sequence,
        name: details.event().into(),
        starts_ms: ms(details.seat.starts_at?),
        ends_ms: details.seat.show_id.and_then(|id| content.shows.get(&id)?.ends_at).map(ms),
        days: details.seat.admits.days.as_ref().map(|_| details.seat.admits.day_times.iter().map(day).collect()),
        slot: details.seat.admits.entry.as_ref().map(|entry| entry.span()),
        venue,
        seat: match details.seat.place() {
            place if place.is_empty() && details.seat.show_id.is_some() && details.seat.delivery.is_none() => {
                details.short_name()
            }
            place => place,
        },
        notes: notes.lines(),
        page,
        is_cancelled: false,
    })
}
