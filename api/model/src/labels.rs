//! The labels of seats and events.

use crate::display;

/// Returns the given parts in one line: `Sun 25 Jul 2027, 19:10 Los Angeles time · Dodger Stadium · $62.00`.
pub fn in_one_line(parts: &[String]) -> String {
    let given: Vec<&str> = parts.iter().map(String::as_str).filter(|part| !part.is_empty()).collect();
    given.join(" · ")
}

/// `Section 12, row 4, seat 7` or `Balcony, row A, seat 1`; empty if no part is given.
pub fn seat_label(section: Option<&str>, row: Option<&str>, seat: Option<&str>) -> String {
    display::seats(section, row, seat.map(|seat| (seat, 1)))
}

/// Names seats of one row: `Stalls, row C, seats 11–12`, or `seats 1, 3` if their numbers do not follow each other.
/// Empty parts are left out.
pub fn seats_label(section: &str, row: &str, labels: &[&str]) -> String {
    let [section, row] = [section, row].map(|text| Some(text).filter(|text| !text.is_empty()));

    let mut numbers: Vec<u64> = labels.iter().filter_map(|label| label.parse().ok()).collect();
    numbers.sort_unstable();
    let is_range = numbers.len() == labels.len() && numbers.windows(2).all(|pair| pair[1] - pair[0] == 1);
    let seats = match numbers.as_slice() {
        [first, .., last] if is_range => format!("{first}–{last}"),
        _ => labels.join(", "),
    };
    display::seats(section, row, (!labels.is_empty()).then_some((&seats, labels.len())))
}

/// Returns the parts of a place that `title` does not contain: `Row 4, seat 7` for the title `Cubs, section 12`.
pub(crate) fn place_beside(title: &str, section: Option<&str>, row: Option<&str>, seat: Option<&str>) -> String {
    let known = words(title);
    let is_new = |label: String| {
        let label = words(&label);
        !label.is_empty() && !known.windows(label.len()).any(|run| run == label)
    };
    seat_label(
        section.filter(|_| is_new(seat_label(section, None, None))),
        row.filter(|_| is_new(seat_label(None, row, None))),
        seat.filter(|_| is_new(seat_label(None, None, seat))),
    )
}

/// Returns the words of a string, in lower case and without punctuation.
fn words(text: &str) -> Vec<String> {
    let text = text.to_lowercase();
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_string).collect()
}

/// Names the event and its venue next to a ticket's title. Parts that the title already contains are left out.
pub(crate) fn event_label(title: &str, event: Option<&str>, venue: Option<&str>) -> String {
    let given = [event, venue].into_iter().flatten();
    let is_in_title =
        |words: &str| title.strip_prefix(words).is_some_and(|rest| rest.is_empty() || rest.starts_with(", "));
    given.filter(|words| !is_in_title(words)).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_place_is_named_once() {
        let place = "Section 12, row 4, seat 7";
        for (title, rest) in [
            ("Cubs", place),
            (place, ""),
            ("Cubs, SECTION 12", "Row 4, seat 7"),
            ("Section 1, row 40, seat 77", place),
            ("", place),
        ] {
            assert_eq!(place_beside(title, Some("12"), Some("4"), Some("7")), rest, "{title}");
        }
        assert_eq!(place_beside("Cubs", None, None, None), "");
    }

    #[test]
    fn a_named_section_has_no_label() {
        assert_eq!(seat_label(Some("Balcony"), Some("4"), Some("7")), "Balcony, row 4, seat 7");
        assert_eq!(seat_label(Some("AA"), Some("4"), Some("7")), "Section AA, row 4, seat 7");
    }
}
