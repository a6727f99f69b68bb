//! The attachments of an email that carries tickets: an image of each QR code, the PDF and the calendar file.

use holdfast_events::order_number::order_number;
use holdfast_ledger::id::TicketId;
use holdfast_printing::{Code, calendar, pdf};

use super::brand::Brand;
use super::content::EmailContent;
use super::format::price;
use super::passes::Pass;

#[derive(Default)]
pub(super) struct Attachments {
    /// The PNG of each code.
    pub(super) pictures: Vec<(TicketId, Vec<u8>)>,
    pub(super) pdf: Option<Vec<u8>>,
    pub(super) calendar: Option<String>,
}

impl Attachments {
    /// Renders the attachments for an email's passes, which takes milliseconds of CPU time. A file that fails to render
    /// is logged and omitted: the email still links to the tickets.
    pub(super) fn of(content: &EmailContent, brand: &Brand) -> Attachments {
        let (mut files, mut pages, mut entries) = (Attachments::default(), Vec::new(), Vec::new());
        for pass in content.passes.iter().flatten() {
            entries.extend(entry(pass));
            match Code::of_ticket(&content.site, &pass.code) {
                Ok(code) => {
                    files.pictures.push((pass.ticket_id, code.png()));
                    pages.push(page(pass, code));
                }
                Err(error) => tracing::warn!("email {} lacks a code: {error}", content.name),
            }
        }
        if !pages.is_empty() {
            let file = pdf::tickets(pdf::Shop { name: &brand.name, colour: &brand.colour }, &pages);
            files.pdf = file.inspect_err(|error| tracing::warn!("email {} lacks its PDF: {error}", content.name)).ok();
        }
        files.calendar = (!entries.is_empty()).then(|| calendar::file(&content.site, content.time_ms, &entries));
        files
    }
}

fn page(pass: &Pass, code: Code) -> pdf::Ticket {
    let details = &pass.details;
    let text = |text: &Option<String>| text.clone().unwrap_or_default();
    pdf::Ticket {
        show: details.event().into(),
        starts: text(&details.starts_in_full()),
        venue: text(&details.venue),
        kind: details.kind().into(),
        section: text(&details.section),
        row: text(&details.row),
        seat: text(&details.seat),
        order_number: order_number(&pass.order_id.to_string()),
        price: pass.price.map(|paid| price(paid, pass.currency)).unwrap_or_default(),
        code,
    }
}

fn entry(pass: &Pass) -> Option<calendar::Entry> {
    Some(calendar::Entry {
        identity: pass.calendar.id.clone(),
        sequence: pass.calendar.sequence,
        name: pass.details.event().into(),
        starts_ms: pass.details.starts_at?.ms,
        venue: pass.details.venue.clone().unwrap_or_default(),
        seat: pass.details.place(),
        page: format!("/my/tickets/{}", pass.ticket_id),
        is_cancelled: false,
    })
}
