//! Calendar files (RFC 5545) of shows and of tickets.
//!
//! Times are in UTC, which every calendar converts to its own time zone. An entry has an end only if the
//! organiser has named one.
//!
//! A file is a message of RFC 5546. A calendar replaces or cancels the entry with its `UID` if the `SEQUENCE` is higher,
//! or if that is equal and the `DTSTAMP` is later.

use std::ops::Range;

use jiff::Timestamp;
use xxhash_rust::xxh3::xxh3_64;

/// Length limit of a line without its end, in octets (RFC 5545, 3.1).
const LINE_OCTETS_MAX: usize = 75;

/// A show in a calendar.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    /// Stays the same when the show moves, so that a calendar replaces its entry (RFC 5545, 3.8.4.7).
    pub identity: String,
    /// Grows with each change (RFC 5545, 3.8.7.4).
    pub sequence: u64,
    pub name: String,
    pub starts_ms: u64,
    pub ends_ms: Option<u64>,
    /// The start of the first day and the end of the last, for a ticket that names days. Empty for an add-on.
    pub days_ms: Option<Range<u64>>,
    /// With its city. Empty if it is not known.
    pub venue: String,
    /// Empty for a show without a ticket.
    pub seat: String,
    /// Lines that follow the seats, such as the time at which the doors open.
    pub notes: Vec<String>,
    /// The path of the page about it.
    pub page: String,
    pub is_cancelled: bool,
}

impl Entry {
    fn event(&self) -> (u64, &str, &str) {
        (self.starts_ms, &self.name, &self.venue)
    }
}

/// Returns the start and the end of an event: those of its show, or the days of its tickets if they all name days.
fn times_ms(event: &[&Entry]) -> (u64, Option<u64>) {
    let named: Option<Vec<&Range<u64>>> = event.iter().map(|entry| entry.days_ms.as_ref()).collect();
    let days = named.unwrap_or_default().into_iter().filter(|days| !days.is_empty()).cloned();
    let all = days.reduce(|one, other| one.start.min(other.start)..one.end.max(other.end));
    all.map_or((event[0].starts_ms, event[0].ends_ms), |all| (all.start, Some(all.end)))
}

/// The shop, which is the `ORGANIZER` of its entries: it alone may change them.
#[derive(Debug, Clone, Copy)]
pub struct Publisher<'a> {
    pub name: &'a str,
    /// The URL of the pages. It stands in for a missing email address.
    pub site: &'a str,
    pub email: Option<&'a str>,
}

/// A calendar file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct File {
    /// It repeats the file's method (RFC 6047, 2.4).
    pub content_type: String,
    pub text: String,
}

/// Returns the calendar file. Entries of one name, start and venue become one event, which is the first of them with
/// the seats of all.
pub fn file(publisher: Publisher<'_>, now_ms: u64, entries: &[Entry]) -> File {
    let site = publisher.site.trim_end_matches('/');
    let host = site.rsplit('/').next().unwrap_or_default();
    let mut entries: Vec<&Entry> = entries.iter().collect();
    entries.sort_by_key(|entry| entry.event());
    let events: Vec<&[&Entry]> = entries.chunk_by(|a, b| a.event() == b.event()).collect();
    // A `CANCEL` is about one `UID` (RFC 5546, 3.2.5).
    let method = if matches!(events[..], [event] if event[0].is_cancelled) { "CANCEL" } else { "PUBLISH" };
    let address = publisher.email.map_or(site.into(), |email| format!("mailto:{email}"));
    // A parameter's value has no escapes (RFC 5545, 3.1).
    let organiser = publisher.name.replace(|character: char| character == '"' || character.is_control(), "");
    let mut lines: Vec<String> =
        ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//Holdfast//Tickets//EN"].map(String::from).to_vec();
    lines.push(format!("METHOD:{method}"));
    for event in events {
        let Entry { identity, sequence, name, venue, notes, page, is_cancelled, .. } = event[0];
        let (starts_ms, ends_ms) = times_ms(event);
        lines.extend([
            "BEGIN:VEVENT".to_string(),
            format!("UID:{:016x}@{host}", xxh3_64(identity.as_bytes())),
            format!("SEQUENCE:{}", as_integer(*sequence)),
            format!("DTSTAMP:{}", compact(now_ms)),
            format!("ORGANIZER;CN=\"{organiser}\":{address}"),
            format!("DTSTART:{}", compact(starts_ms)),
            format!("SUMMARY:{}", escaped(name)),
        ]);
        lines.extend(ends_ms.map(|ms| format!("DTEND:{}", compact(ms))));
        lines.extend(is_cancelled.then(|| "STATUS:CANCELLED".to_string()));
        let description = event.iter().map(|entry| &entry.seat).chain(notes).map(String::as_str);
        let description: Vec<&str> = description.filter(|line| !line.is_empty()).collect();
        let texts = [("LOCATION", venue.clone()), ("DESCRIPTION", description.join("\n"))];
        let given = texts.iter().filter(|(_, text)| !text.is_empty());
        lines.extend(given.map(|(property, text)| format!("{property}:{}", escaped(text))));
        lines.extend([format!("URL:{site}{page}"), "END:VEVENT".to_string()]);
    }
    lines.push("END:VCALENDAR".into());
    File {
        content_type: format!("text/calendar; charset=utf-8; method={method}"),
        text: lines.iter().map(|line| folded(line)).collect(),
    }
}

/// Formats a time in UTC without separators: `20310726T021000Z`.
fn compact(ms: u64) -> String {
    let time = i64::try_from(ms).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
    time.unwrap_or(Timestamp::MAX).strftime("%Y%m%dT%H%M%SZ").to_string()
}

/// Escapes the separators in a text (RFC 5545, 3.3.11).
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

/// Ends a line. The rest of a long one continues in the next line, after a space.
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

/// Returns a sequence as a calendar's integer, which has 31 bits (RFC 5545, 3.3.8). A sequence is a version, whose
/// upper 32 bits count restores.
fn as_integer(sequence: u64) -> u64 {
    ((sequence >> 32) * 10_000 + (sequence & u64::from(u32::MAX))).min(i32::MAX as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_written_calendar_is_read_back() {
        let name = format!("Dvořák; \"Rusalka\", {}", "Akt eins\\zwei – ".repeat(8));
        let entry = |seat: u32| Entry {
            identity: seat.to_string(),
            sequence: (2 << 32) + 3,
            name: name.clone(),
            starts_ms: 1_942_798_200_000,
            ends_ms: Some(1_942_801_800_000),
            days_ms: None,
            venue: "Dodger Stadium, Los Angeles".into(),
            seat: format!("Row 4, seat {seat}"),
            notes: vec!["Doors open 18:00".into(), String::new()],
            page: "/orders/7".into(),
            is_cancelled: true,
        };
        let shop = Publisher { name: "The \"Hall\": 1", site: "https://tickets.example/", email: Some("a@b.example") };
        let elsewhere = Entry { venue: "Fenway Park".into(), ..entry(9) };
        for entries in [vec![Entry { is_cancelled: false, ..entry(7) }], vec![entry(7), elsewhere]] {
            let File { content_type, text } = file(shop, 0, &entries);
            assert!(content_type.ends_with("; method=PUBLISH") && text.contains("\r\nMETHOD:PUBLISH\r\n"), "{text}");
            assert_eq!(text.matches("BEGIN:VEVENT").count(), entries.len(), "{text}");
        }
        // Day tickets and an add-on, and then a ticket for all days too.
        let of_days = |days_ms| Entry { days_ms, ..entry(7) };
        let mut entries = [86_400_000..90_000_000, 0..0, 3_600_000..7_200_000].map(Some).map(of_days).to_vec();
        assert_eq!(times_ms(&Vec::from_iter(&entries)), (3_600_000, Some(90_000_000)));
        entries.push(entry(8));
        assert_eq!(times_ms(&Vec::from_iter(&entries)), (entry(8).starts_ms, entry(8).ends_ms));
        let File { content_type, text: file } = file(shop, 1_925_089_445_000, &[entry(7), entry(8)]);
        assert_eq!(content_type, "text/calendar; charset=utf-8; method=CANCEL");
        assert!(file.ends_with("END:VEVENT\r\nEND:VCALENDAR\r\n"), "{file}");
        assert_eq!(file.matches("BEGIN:VEVENT").count(), 1, "{file}");
        assert!(file.split("\r\n").all(|line| line.len() <= LINE_OCTETS_MAX && !line.contains('\n')), "{file}");
        let whole = file.replace("\r\n ", "");
        for line in [
            "DTSTAMP:20310102T030405Z",
            "METHOD:CANCEL",
            "SEQUENCE:20003",
            "ORGANIZER;CN=\"The Hall: 1\":mailto:a@b.example",
            "STATUS:CANCELLED",
            "DTSTART:20310726T021000Z",
            "DTEND:20310726T031000Z",
            "LOCATION:Dodger Stadium\\, Los Angeles",
            "DESCRIPTION:Row 4\\, seat 7\\nRow 4\\, seat 8\\nDoors open 18:00",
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
