//! The attachments of an email: an image of each QR code, the PDFs of tickets and receipts, and the calendar file.

use holdfast_events::order_number::order_number;
use holdfast_intake::display::{ShowNotes, kind_with_days};
use holdfast_ledger::id::TicketId;
use holdfast_printing::{Code, calendar, pdf, receipt};

use super::brand::Brand;
use super::content::{CancelledEntry, EmailContent};
use super::format::{Day, Details, price};
use super::passes::{CalendarKey, Pass};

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
        for pass in content.passes.iter().flatten() {
            match Code::of_ticket(&content.site, &pass.code) {
                Ok(code) => {
                    files.pictures.push((pass.ticket_id, code.png()));
                    pages.push(page(content, pass, code));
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
        let receipts: Vec<_> = content.receipts.iter().map(|receipt| receipt.printed()).collect();
        if let Some(first) = receipts.first() {
            match receipt::pdf(&receipts) {
                Ok(file) => files.receipts = Some((first.file_name(), file)),
                Err(error) => tracing::warn!("email {} lacks its receipt: {error}", content.name),
            }
        }
        let publisher = calendar::Publisher { name: &brand.name, site: &content.site, email: Some(sender) };
        let entries = entries(content);
        let cancelled = content.cancelled_entries.iter().filter_map(|it| cancellation(content, it));
        let all = (!entries.is_empty()).then_some(entries).into_iter().chain(cancelled.map(|entry| vec![entry]));
        files.calendars = all.map(|entries| calendar::file(publisher, content.time_ms, &entries)).collect();
        files
    }
}

/// Returns a ticket's venue with its city, and the notes of its show.
fn described(content: &EmailContent, details: &Details) -> (String, ShowNotes) {
    let venue = details.venue.clone().unwrap_or_default();
    match details.show_id.and_then(|id| content.shows.get(&id)) {
        Some(show) => {
            let notes = show.notes(content.time_ms);
            (show.with_city(&venue), if details.named_days().is_some() { notes.of_day_ticket() } else { notes })
        }
        None => (venue, ShowNotes::default()),
    }
}

fn page(content: &EmailContent, pass: &Pass, code: Code) -> pdf::Ticket {
    let details = &pass.details;
    let text = |text: &Option<String>| text.clone().unwrap_or_default();
    let (venue, ShowNotes { doors, seller, refund_rule, is_daily }) = described(content, details);
    let refund_rule =
        if details.delivery.is_some() { holdfast_intake::display::sellers_code().into() } else { refund_rule };
    pdf::Ticket {
        show: details.event().into(),
        starts: text(&details.when()),
        doors,
        venue,
        kind: kind_with_days(details.kind(), "", details.is_add_on()),
        holder_name: text(&pass.holder_name),
        section: text(&details.section),
        row: text(&details.row),
        seat: text(&details.seat),
        order_number: order_number(&pass.order_id.to_string()),
        price: pass.price.map(|paid| price(paid, pass.currency)).unwrap_or_default(),
        seller,
        refund_rule,
        is_daily: is_daily && details.days.as_ref().is_none_or(|days| days.len() > 1),
        code,
    }
}

fn cancellation(content: &EmailContent, CancelledEntry { key, details }: &CancelledEntry) -> Option<calendar::Entry> {
    let page = details.show_id.map(|show| format!("/shows/{show}")).unwrap_or_default();
    let cancelled = |entry| calendar::Entry { is_cancelled: true, notes: Vec::new(), ..entry };
    entry(content, key, details, page).map(cancelled)
}

fn entries(content: &EmailContent) -> Vec<calendar::Entry> {
    let own = content.passes.as_deref().unwrap_or_default();
    let others = content.other_passes.iter().filter(|other| own.iter().any(|pass| pass.calendar == other.calendar));
    let of_pass =
        |pass: &Pass| entry(content, &pass.calendar, &pass.details, format!("/my/tickets/{}", pass.ticket_id));
    own.iter().chain(others).filter_map(of_pass).collect()
}

fn entry(content: &EmailContent, key: &CalendarKey, details: &Details, page: String) -> Option<calendar::Entry> {
    let (venue, notes) = described(content, details);
    let day = |day: &Day| calendar::Day {
        number: day.number,
        starts_ms: day.starts_at.ms,
        ends_ms: day.ends_at.map(|end| end.ms),
    };
    Some(calendar::Entry {
        identity: key.id.clone(),
        sequence: key.sequence,
        name: details.event().into(),
        starts_ms: details.starts_at?.ms,
        ends_ms: details.show_id.and_then(|id| content.shows.get(&id)?.ends_at).map(|end| end.ms),
        days: details.days.as_ref().map(|_| details.day_times.iter().map(day).collect()),
        venue,
        seat: match details.place() {
            place if place.is_empty() && details.show_id.is_some() && details.delivery.is_none() => {
                details.short_name()
            }
            place => place,
        },
        notes: notes.lines(),
        page,
        is_cancelled: false,
    })
}
