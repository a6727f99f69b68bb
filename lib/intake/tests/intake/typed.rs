//! Input that people type into a field. Each case is of a kind that once went wrong.

use holdfast_intake::moment::{self, Zone};
use holdfast_intake::price::{self, Expected};
use holdfast_intake::{email, password, text};

#[test]
fn a_price_is_read_whole_or_rejected() {
    let read = |text: &str, code: &str| {
        let price = price::read(text, Expected::chosen(code.parse().expect("a currency")));
        price.map(|price| price.plain()).map_err(|unread| unread.code)
    };
    for (typed, code, result) in [
        ("7,9", "EUR", Ok("7.90")),
        ("1.299,–", "EUR", Ok("1299.00")),
        ("CHF 1'080.–", "CHF", Ok("1080.00")),
        ("£ 30", "GBP", Ok("30.00")),
        ("2 400,00 kr", "SEK", Ok("2400.00")),
        ("12,500", "JPY", Ok("12500")),
        ("3.500", "EUR", Err("ambiguous")),
        ("30 or best offer", "USD", Err("invalid")),
    ] {
        assert_eq!(read(typed, code).as_deref().map_err(|code| *code), result, "{typed}");
    }
}

#[test]
fn an_address_is_one_that_mail_reaches() {
    assert_eq!(email::read("\tmax@example.org \u{200b}").as_deref(), Ok("max@example.org"));
    assert_eq!(email::read("info@faß.example").as_deref(), Ok("info@xn--fa-hia.example"));
    assert_eq!(email::read("max@example..org").unwrap_err().code, "invalid");
    assert_eq!(email::read(".max@example.org").unwrap_err().code, "misplaced_dot");
    assert_eq!(email::read("müller@example.org").unwrap_err().code, "not_ascii");
}

#[test]
fn a_text_is_the_same_from_every_keyboard() {
    let (composed, decomposed) = ("Am\u{e9}lie 1999", "Ame\u{301}lie 1999");
    assert_eq!(password::stored(composed), password::stored(decomposed));
    assert_eq!(text::tidy(composed), text::tidy(decomposed));
    assert_eq!(text::tidy("\u{2067}Row\u{a0}5\u{2069}\u{7}"), "Row 5");
}

#[test]
fn a_start_is_typed_and_shown_by_the_clock_of_the_venue() {
    let venue = Zone::of_venue("Madison Square Garden, New York").expect("a city");
    let typed = moment::Expected { zone: Some(&venue), order: None };
    // A form of a browser, and a hand.
    for text in ["2031-01-15T20:00", "January 15, 2031 8 pm"] {
        let starts_ms = moment::read(text, typed).expect("a time");
        assert_eq!(moment::rfc3339(starts_ms).as_deref(), Some("2031-01-16T01:00:00Z"), "{text}");
        assert_eq!(venue.show(starts_ms).unwrap().to_string(), "Wed 15 Jan 2031, 20:00 New York time");
        assert_eq!(venue.field(starts_ms).as_deref(), Some("2031-01-15T20:00"));
    }
}
