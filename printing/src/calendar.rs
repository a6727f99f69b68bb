//! Calendar files (RFC 5545) of shows and of tickets.
//!
//! Times are in UTC, which every calendar converts to its own time zone. No end is given, because nobody has said when
//! a show ends.

use jiff::Timestamp;
use xxhash_rust::xxh3::xxh3_64;

pub const CONTENT_TYPE: &str = "text/calendar; charset=utf-8";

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
    /// Empty if it is not known.
    pub venue: String,
    /// Empty for a show without a ticket.
    pub seat: String,
    /// The path of the page about it.
    pub page: String,
    pub is_cancelled: bool,
}

/// Returns the calendar file. Entries of one name and start become one event, which is the first of them with the seats
/// of all. `site` is the URL of the pages.
pub fn file(site: &str, now_ms: u64, entries: &[Entry]) -> String {
    let site = site.trim_end_matches('/');
    let host = site.rsplit('/').next().unwrap_or_default();
    let mut lines: Vec<String> =
        ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//Holdfast//Tickets//EN"].map(String::from).to_vec();
    let mut entries: Vec<&Entry> = entries.iter().collect();
    entries.sort_by_key(|entry| (entry.starts_ms, &entry.name));
    for event in entries.chunk_by(|a, b| (a.starts_ms, &a.name) == (b.starts_ms, &b.name)) {
        let Entry { identity, sequence, name, starts_ms, venue, page, is_cancelled, .. } = event[0];
        lines.extend([
            "BEGIN:VEVENT".to_string(),
            format!("UID:{:016x}@{host}", xxh3_64(identity.as_bytes())),
            format!("SEQUENCE:{sequence}"),
            format!("DTSTAMP:{}", compact(now_ms)),
            format!("DTSTART:{}", compact(*starts_ms)),
            format!("SUMMARY:{}", escaped(name)),
        ]);
        lines.extend(is_cancelled.then(|| "STATUS:CANCELLED".to_string()));
        let seats: Vec<&str> = event.iter().map(|entry| entry.seat.as_str()).filter(|seat| !seat.is_empty()).collect();
        let texts = [("LOCATION", venue.clone()), ("DESCRIPTION", seats.join("\n"))];
        let given = texts.iter().filter(|(_, text)| !text.is_empty());
        lines.extend(given.map(|(property, text)| format!("{property}:{}", escaped(text))));
        lines.extend([format!("URL:{site}{page}"), "END:VEVENT".to_string()]);
    }
    lines.push("END:VCALENDAR".into());
    lines.iter().map(|line| folded(line)).collect()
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_written_calendar_is_read_back() {
        let name = format!("Dvořák; \"Rusalka\", {}", "Akt eins\\zwei – ".repeat(8));
        let entry = |seat: u32| Entry {
            identity: seat.to_string(),
            sequence: 3,
            name: name.clone(),
            starts_ms: 1_942_798_200_000,
            venue: "Dodger Stadium, Los Angeles".into(),
            seat: format!("Row 4, seat {seat}"),
            page: "/orders/7".into(),
            is_cancelled: true,
        };
        let file = file("https://tickets.example/", 1_925_089_445_000, &[entry(7), entry(8)]);
        assert!(file.ends_with("END:VEVENT\r\nEND:VCALENDAR\r\n"), "{file}");
        assert_eq!(file.matches("BEGIN:VEVENT").count(), 1, "{file}");
        assert!(file.split("\r\n").all(|line| line.len() <= LINE_OCTETS_MAX && !line.contains('\n')), "{file}");
        let whole = file.replace("\r\n ", "");
        for line in [
            "DTSTAMP:20310102T030405Z",
            "STATUS:CANCELLED",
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
