//! Calendar files (RFC 5545) of shows and of tickets.
//!
//! Times are in UTC, which every calendar converts to its own time zone. An entry has an end only if the
//! organiser has named one.
//!
//! A file is a message of RFC 5546. A calendar replaces or cancels the entry with its `UID` if the `SEQUENCE` is higher,
//! or if that is equal and the `DTSTAMP` is later.

use std::collections::BTreeMap;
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
    /// The days that a ticket names. `None` for all days, and empty for an add-on.
    pub days: Option<Vec<Day>>,
    /// The time at which a ticket admits, if that is not the whole show.
    pub slot: Option<Range<u64>>,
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

/// One day of a show.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Day {
    /// Counts from the start of the show, so it stays the same when the show moves.
    pub number: u32,
    pub starts_ms: u64,
    pub ends_ms: Option<u64>,
}

impl Entry {
    fn show(&self) -> (u64, &str, &str) {
        (self.starts_ms, &self.name, &self.venue)
    }
}

/// A `VEVENT`: a whole show, or one of its days.
struct Event<'a> {
    day: Option<Day>,
    /// From the first of its tickets' slots to the last, if each has one.
    slots: Option<Range<u64>>,
    /// The entry that describes it.
    entry: &'a Entry,
    seats: Vec<&'a str>,
}

/// Returns the events of one show. If all its tickets name days, each day has its own, because a buyer may get the
/// files of other days from other orders.
fn events_of<'a>(show: &[&'a Entry]) -> Vec<Event<'a>> {
    let mut days = BTreeMap::new();
    for entry in show {
        for day in entry.days.iter().flatten() {
            days.entry(day.number).or_insert((*day, *entry));
        }
    }
    let slots: Option<Vec<_>> = show.iter().filter(|it| it.days.is_none()).map(|it| it.slot.clone()).collect();
    let slots = slots.into_iter().flatten().reduce(|a, b| a.start.min(b.start)..a.end.max(b.end));
    let event = |day: Option<Day>, entry: &'a Entry| {
        let is_for_day = |own: &Entry| match (day, &own.days) {
            (Some(day), Some(own)) => own.is_empty() || own.iter().any(|it| it.number == day.number),
            _ => true,
        };
        Event {
            day,
            slots: slots.clone(),
            entry,
            seats: show.iter().copied().filter(|it| is_for_day(it)).map(|it| it.seat.as_str()).collect(),
        }
    };
    match show.iter().copied().find(|entry| entry.days.is_none()) {
        None if !days.is_empty() => days.into_values().map(|(day, entry)| event(Some(day), entry)).collect(),
        for_all_days => vec![event(None, for_all_days.unwrap_or(show[0]))],
    }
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

/// Returns the calendar file. Entries of one name, start and venue become one event with the seats of all, or one
/// for each of their days.
pub fn file(publisher: Publisher<'_>, now_ms: u64, entries: &[Entry]) -> File {
    let site = publisher.site.trim_end_matches('/');
    let host = site.rsplit('/').next().unwrap_or_default();
    let mut entries: Vec<&Entry> = entries.iter().collect();
    entries.sort_by_key(|entry| entry.show());
    let events: Vec<Event> = entries.chunk_by(|a, b| a.show() == b.show()).flat_map(events_of).collect();
    // A `CANCEL` is about one `UID` (RFC 5546, 3.2.5).
    let method = if matches!(&events[..], [event] if event.entry.is_cancelled) { "CANCEL" } else { "PUBLISH" };
    let address = publisher.email.map_or(site.into(), |email| format!("mailto:{email}"));
    // A parameter's value has no escapes (RFC 5545, 3.1).
    let organiser = publisher.name.replace(|character: char| character == '"' || character.is_control(), "");
    let mut lines: Vec<String> =
        ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//Holdfast//Tickets//EN"].map(String::from).to_vec();
    lines.push(format!("METHOD:{method}"));
    for Event { day, slots, entry, seats } in events {
        let Entry { identity, sequence, name, venue, notes, page, is_cancelled, .. } = entry;
        let whole = slots.map_or((entry.starts_ms, entry.ends_ms), |slots| (slots.start, Some(slots.end)));
        let (starts_ms, ends_ms) = day.map_or(whole, |day| (day.starts_ms, day.ends_ms));
        let identity = day.map_or_else(|| identity.clone(), |day| format!("{identity} day {}", day.number));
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
        let description = seats.into_iter().chain(notes.iter().map(String::as_str));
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

    /// Returns the `UID`, the start and the description of each event in the file of tickets for these days.
    fn events(tickets: &[(&str, Option<&[u32]>)]) -> Vec<[String; 3]> {
        let day = |number: &u32| Day { number: *number, starts_ms: u64::from(*number) * 86_400_000, ends_ms: None };
        let entry = |(seat, days): &(&str, Option<&[u32]>)| Entry {
            identity: "festival".into(),
            sequence: 1,
            name: "Festival".into(),
            starts_ms: 90_000_000,
            ends_ms: None,
            days: days.map(|days| days.iter().map(day).collect()),
            slot: None,
            venue: String::new(),
            seat: (*seat).into(),
            notes: Vec::new(),
            page: String::new(),
            is_cancelled: false,
        };
        let shop = Publisher { name: "Hall", site: "https://tickets.example", email: None };
        let text = file(shop, 0, &Vec::from_iter(tickets.iter().map(entry))).text;
        let value =
            |event: &str, name: &str| event.lines().find_map(|line| line.strip_prefix(name)).unwrap().to_string();
        let read = |event: &str| ["UID:", "DTSTART:", "DESCRIPTION:"].map(|name| value(event, name));
        text.split("BEGIN:VEVENT").skip(1).map(read).collect()
    }

    #[test]
    fn each_day_of_a_ticket_has_its_own_event() {
        let both = events(&[("Shirt", Some(&[])), ("Ends", Some(&[1, 3])), ("Sunday", Some(&[3]))]);
        let told = Vec::from_iter(both.iter().map(|[_, start, seats]| format!("{start} {seats}")));
        assert_eq!(told, ["19700102T000000Z Shirt\\nEnds", "19700104T000000Z Shirt\\nEnds\\nSunday"]);
        assert_eq!(events(&[("Sunday", Some(&[3]))])[0][0], both[1][0], "another order replaces only its own day");
        let whole = events(&[("Sunday", Some(&[3])), ("Pass", None)]);
        assert_eq!((whole.len(), whole[0][1].as_str()), (1, "19700102T010000Z"));
        assert!(both[0][0] != both[1][0] && both.iter().all(|[uid, ..]| *uid != whole[0][0]), "{both:?} {whole:?}");
    }

    #[test]
    fn an_event_spans_the_slots_of_its_tickets() {
        const HOUR_MS: u64 = 3_600_000;
        let entry = |slot: Option<Range<u64>>, days| Entry {
            identity: "museum".into(),
            sequence: 1,
            name: "Museum".into(),
            starts_ms: 9 * HOUR_MS,
            ends_ms: Some(18 * HOUR_MS),
            days,
            slot: slot.map(|hours| hours.start * HOUR_MS..hours.end * HOUR_MS),
            venue: String::new(),
            seat: String::new(),
            notes: Vec::new(),
            page: String::new(),
            is_cancelled: false,
        };
        let shop = Publisher { name: "Hall", site: "https://tickets.example", email: None };
        for (other, from, until) in
            [(entry(None, Some(Vec::new())), 11, 12), (entry(Some(14..15), None), 11, 15), (entry(None, None), 9, 18)]
        {
            let text = file(shop, 0, &[other, entry(Some(11..12), None)]).text;
            let times = [format!("DTSTART:19700101T{from:02}0000Z"), format!("DTEND:19700101T{until}0000Z")];
            assert!(times.iter().all(|time| text.contains(time)), "{text}");
        }
    }

    #[test]
    fn a_written_calendar_is_read_back() {
        let name = format!("Dvořák; \"Rusalka\", {}", "Akt eins\\zwei – ".repeat(8));
        let entry = |seat: u32| Entry {
            identity: seat.to_string(),
            sequence: (2 << 32) + 3,
            name: name.clone(),
            starts_ms: 1_942_798_200_000,
            ends_ms: Some(1_942_801_800_000),
            days: None,
            slot: None,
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
