//! Calendar files (RFC 5545) of events and of bought tickets.
//!
//! Times are in UTC, which every calendar shows by its own clock. No end is given, because nobody has said when an
//! event ends.

use std::collections::BTreeMap;

use axum::extract::Path;
use axum::response::{IntoResponse, Response};
use holdfast_intake::moment;
use http::header;
use xxhash_rust::xxh3::xxh3_64;

use super::api::{encoded, read_or_stale};
use super::derived::event;
use super::error::PageError;
use super::shows::old_links::shows_at;
use super::views::{Order, Seat, Show, Ticket};
use super::visit::Visit;

/// Length limit of a line without its end, in octets (RFC 5545, 3.1).
const LINE_OCTETS_MAX: usize = 75;

/// An evening in a calendar.
struct Entry {
    /// Stays the same when the event moves, so that a calendar replaces its entry (RFC 5545, 3.8.4.7).
    identity: String,
    /// Grows with each change (RFC 5545, 3.8.7.4).
    sequence: u64,
    name: String,
    /// UTC, as the interface writes it.
    starts: String,
    venue: String,
    seats: Vec<String>,
    /// The path of the page about it.
    page: String,
}

impl Entry {
    /// Returns the entry of the event that `seat` is for, without seats.
    fn of_event(seat: Seat, sequence: u64) -> Option<Entry> {
        let page = seat.event_page()?;
        let (name, starts, venue) =
            (seat.event_name?, seat.starts_at?.iso().to_string(), seat.venue.unwrap_or_default());
        Some(Entry { identity: page.clone(), sequence, name, starts, venue, seats: Vec::new(), page })
    }
}

/// `GET /shows/{id}/calendar.ics`
pub async fn of_show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let (show, _) = Show::read(&visit.api, &id).await?;
    Ok(answered(&visit, &[Entry::of_event(show.as_seat(), show.version).ok_or_else(PageError::no_page)?]))
}

/// `GET /events/{name}/{start}/calendar.ics`
pub async fn of_event(visit: Visit, Path((name, start)): Path<(String, String)>) -> Result<Response, PageError> {
    let entry = match shows_at(&visit, &name, &start).await? {
        Some(shows) => shows.first().and_then(|show| Entry::of_event(show.as_seat(), show.version)),
        None => {
            let first = event::on_sale(&visit.api, &name, &start).await?.tickets.into_iter().next();
            first.and_then(|ticket| Entry::of_event(ticket.seat, 0))
        }
    };
    Ok(answered(&visit, &[entry.ok_or_else(PageError::no_page)?]))
}

/// `GET /orders/{id}/calendar.ics`: the events of a paid order, with the seats.
pub async fn of_order(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    visit.buyer()?;
    let (answer, _) = read_or_stale(&visit.api, &format!("/api/orders/{}", encoded(&id)), &[]).await;
    let order: Order = answer?.json()?;
    if !order.is_complete() {
        return Err(PageError::no_page());
    }
    let sequence = revision(&visit, &order).await?;
    let mut entries: BTreeMap<(String, String), Entry> = BTreeMap::new();
    for line in &order.tickets {
        let Some(starts) = line.seat.starts_at.as_ref().map(|starts| starts.iso().to_string()) else { continue };
        let name = line.seat.event_name.clone().unwrap_or_else(|| line.title.clone());
        let entry = entries.entry((starts.clone(), name.clone())).or_insert_with(|| Entry {
            identity: format!("{} {}", order.id, line.id),
            sequence,
            name,
            starts,
            venue: line.seat.venue.clone().unwrap_or_default(),
            seats: Vec::new(),
            page: format!("/orders/{}", order.id),
        });
        entry.seats.extend(Some(line.seat.place()).filter(|place| !place.is_empty()));
    }
    if entries.is_empty() {
        return Err(PageError::no_page());
    }
    Ok(answered(&visit, &entries.into_values().collect::<Vec<_>>()))
}

/// Returns a number that grows whenever a ticket of the order changes.
async fn revision(visit: &Visit, order: &Order) -> Result<u64, PageError> {
    let mut revision = 0;
    for line in &order.tickets {
        let path = format!("/api/tickets/{}?consistency=stale", encoded(&line.id));
        let ticket: Ticket = visit.api.get(path).uncounted().json().await?;
        revision += ticket.version;
        // A ticket of an organised show has the show's date, and never moves to another show.
        if let Some(show) = ticket.seat.show_id.filter(|_| ticket.category_id.is_some()) {
            let path = format!("/api/shows/{show}?consistency=stale");
            revision += visit.api.get(path).uncounted().json::<Show>().await?.version;
        }
    }
    Ok(revision)
}

fn answered(visit: &Visit, entries: &[Entry]) -> Response {
    let site = visit.pages.app.settings.public_url.trim_end_matches('/');
    let now = moment::rfc3339(visit.now_ms()).unwrap_or_default();
    ([(header::CONTENT_TYPE, "text/calendar; charset=utf-8")], file(site, &now, entries)).into_response()
}

/// Returns the file of these entries. `site` is the address of this service, and `now` the present moment.
fn file(site: &str, now: &str, entries: &[Entry]) -> String {
    let host = site.rsplit('/').next().unwrap_or_default();
    let mut lines: Vec<String> =
        ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//Holdfast//Tickets//EN"].map(String::from).to_vec();
    for Entry { identity, sequence, name, starts, venue, seats, page } in entries {
        let id = xxh3_64(identity.as_bytes());
        lines.extend([
            "BEGIN:VEVENT".to_string(),
            format!("UID:{id:016x}@{host}"),
            format!("SEQUENCE:{sequence}"),
            format!("DTSTAMP:{}", compact(now)),
            format!("DTSTART:{}", compact(starts)),
            format!("SUMMARY:{}", escaped(name)),
        ]);
        let texts = [("LOCATION", venue.clone()), ("DESCRIPTION", seats.join("\n"))];
        let given = texts.iter().filter(|(_, text)| !text.is_empty());
        lines.extend(given.map(|(property, text)| format!("{property}:{}", escaped(text))));
        lines.extend([format!("URL:{site}{page}"), "END:VEVENT".to_string()]);
    }
    lines.push("END:VCALENDAR".into());
    lines.iter().map(|line| folded(line)).collect()
}

/// Writes a moment in UTC without marks: `20310726T021000Z`.
fn compact(iso: &str) -> String {
    format!("{}Z", iso.get(..19).unwrap_or_default().replace(['-', ':'], ""))
}

/// Escapes a text's own marks (RFC 5545, 3.3.11).
fn escaped(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        match character {
            '\n' => escaped.push_str("\\n"),
            '\\' | ';' | ',' => escaped.extend(['\\', character]),
            _ if character.is_control() => {}
            _ => escaped.push(character),
        }
    }
    escaped
}

/// Ends a line. The rest of a long one continues in the next line, after a blank.
fn folded(line: &str) -> String {
    let (mut folded, mut octets) = (String::with_capacity(line.len() + 2), 0);
    for character in line.chars() {
        if octets + character.len_utf8() > LINE_OCTETS_MAX {
            folded.push_str("\r\n ");
            octets = 1;
        }
        folded.push(character);
        octets += character.len_utf8();
    }
    folded + "\r\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_written_calendar_is_read_back() {
        let name = format!("Dvořák; \"Rusalka\", {}", "Akt eins\\zwei – ".repeat(8));
        let entry = Entry {
            identity: "7".into(),
            sequence: 3,
            name: name.clone(),
            starts: "2031-07-26T02:10:00.000Z".into(),
            venue: "Dodger Stadium, Los Angeles".into(),
            seats: vec!["Row 4, seat 7".into(), "Row 4, seat 8".into()],
            page: "/orders/7".into(),
        };
        let file = file("https://tickets.example", "2031-01-02T03:04:05Z", &[entry]);
        assert!(file.ends_with("END:VEVENT\r\nEND:VCALENDAR\r\n"), "{file}");
        assert!(file.split("\r\n").all(|line| line.len() <= LINE_OCTETS_MAX && !line.contains('\n')), "{file}");
        let whole = file.replace("\r\n ", "");
        for line in [
            "DTSTAMP:20310102T030405Z",
            "DTSTART:20310726T021000Z",
            "LOCATION:Dodger Stadium\\, Los Angeles",
            "DESCRIPTION:Row 4\\, seat 7\\nRow 4\\, seat 8",
            "URL:https://tickets.example/orders/7",
        ] {
            assert!(whole.lines().any(|other| other == line), "{line} in {whole}");
        }
        let summary = whole.lines().find_map(|line| line.strip_prefix("SUMMARY:")).expect("a summary");
        let read = summary.replace("\\\\", "\u{1}").replace('\\', "").replace('\u{1}', "\\");
        assert_eq!(read, name);
        assert!(whole.contains("@tickets.example\r\n"), "{whole}");
    }
}
