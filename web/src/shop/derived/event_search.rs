//! A search among the events of the first page, as people type it: `cubs june 26`, `Cubs vs Dodgers`, `LA`. A name may
//! have a typo.
//!
//! The API finds tickets by word prefixes. This also finds events by their date, by the initials of a name, and despite
//! typos.

use holdfast_api::for_pages::search::{FILLERS, INITIALS_MAX, MONTHS, WEEKDAYS, is_almost};

use super::grouped_event::GroupedEvent;

/// Returns whether every word of a search matches the event. Stop words are skipped.
pub fn finds(search: &str, event: &GroupedEvent) -> bool {
    let wanted: Vec<String> = words(search).into_iter().filter(|word| !FILLERS.contains(&word.as_str())).collect();
    let Some(card) = event.card() else { return false };
    let names = [words(&card.name), words(&card.venue)].concat();
    let initials: String = names.iter().filter_map(|name| name.chars().next()).collect();
    // `Sun 25 Jul 2027, 19:10 Los Angeles time`: the date alone.
    let date = words(card.starts.text.split(',').next().unwrap_or_default());
    let fits = |word: &String| {
        names.iter().any(|name| name.starts_with(word.as_str()) || is_almost(word, name))
            || (2..=INITIALS_MAX).contains(&word.len()) && initials.contains(word.as_str())
            || is_in_date(word, &date)
    };
    !wanted.is_empty() && wanted.iter().all(fits)
}

/// Returns the words of a string in lower case.
fn words(text: &str) -> Vec<String> {
    let parts = text.split(|character: char| !character.is_alphanumeric()).filter(|part| !part.is_empty());
    parts.map(str::to_lowercase).collect()
}

/// Returns whether a word is part of a date such as `sun 25 jul 2027`. `july` and `25th` are, too.
fn is_in_date(word: &str, date: &[String]) -> bool {
    let number = word.trim_end_matches(|character: char| character.is_alphabetic());
    if number.is_empty() {
        let is_named =
            |full: &&str| full.starts_with(word) && date.iter().any(|short| full.starts_with(short.as_str()));
        return word.len() >= 3 && MONTHS.iter().chain(&WEEKDAYS).any(is_named);
    }
    ["", "st", "nd", "rd", "th"].contains(&&word[number.len()..]) && date.iter().any(|part| part == number)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::ui::views::Ticket;
    use crate::ui::views::sample;

    #[test]
    fn people_find_an_event_by_whatever_they_know_of_it() {
        let ticket = json!({
            "id": "t", "title": "Seat", "price": 20, "currency": "USD", "userId": "u", "version": 0, "status": "available",
            "eventName": "Cubs at Dodgers", "venue": "Dodger Stadium, Los Angeles", "startsAt": "2031-06-27T02:10:00.000Z",
        });
        let ticket: Ticket = sample::response(ticket);
        let events = GroupedEvent::all([&ticket].into_iter());
        let event = &events[0];
        for search in [
            "cubs june 26",
            "Cubs vs. Dodgers",
            "LA",
            "dodgres",
            "dogers",
            "doddgers",
            "dodgert",
            "thu 26th jun",
            "thursday cubs 2031",
        ] {
            assert!(finds(search, event), "{search}");
        }
        for search in ["", "vs", "cubs july", "cubs 27", "cubs 10", "mets", "cats", "dodgers mets", "ju", "26x", "ny"] {
            assert!(!finds(search, event), "{search}");
        }
    }
}
