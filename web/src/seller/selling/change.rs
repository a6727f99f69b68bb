//! One change of many tickets: a new price, a percentage of each price, off sale, or on sale again.

use holdfast_intake::price::{self, Expected, NOT_ABOVE_ZERO, Price};
use holdfast_ledger::entities::FaceValues;
use holdfast_ledger::money::{Currency, Decimal, PRICE_MINOR_MAX};
use holdfast_ledger::outcome::ListingRefusal;

use crate::client::error::PageError;
use crate::ui::money;
use crate::ui::money::AmountExt;
use crate::ui::price::PriceText;
use crate::ui::views::Ticket;

/// A whole price in hundredths of a percent.
const WHOLE: u64 = 10_000;
/// The largest rise of a price, in hundredths of a percent.
const RISE_MAX: u64 = 10 * WHOLE;

/// The effect on each ticket.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Change {
    /// All cost the same.
    Price(Price),
    /// The new price in hundredths of a percent of the current one.
    Part(u64),
    OffSale,
    OnSale,
}

impl Change {
    /// Reads the name of the button that was pressed, and the price next to it. A price that names no currency is in
    /// `currency`.
    pub fn read(button: &str, typed: &str, currency: &str) -> Result<Change, PageError> {
        match button {
            "off" => return Ok(Change::OffSale),
            "on" => return Ok(Change::OnSale),
            _ => {}
        }
        if typed.contains('%') {
            let words = "Write a change of each price as +10 % or -5 %. It can rise by 1000 % at most";
            return part(typed).map(Change::Part).ok_or_else(|| PageError::field("price", "invalid", words));
        }
        let currency = currency.parse().unwrap_or(Currency::USD);
        let read = price::read(typed, Expected { is_chosen: false, ..Expected::chosen(currency) });
        let price = read.map_err(|unread| PageError::field("price", unread.code, &unread.message))?;
        if price.minor == 0 {
            return Err(PageError::field("price", "invalid", NOT_ABOVE_ZERO));
        }
        Ok(Change::Price(price))
    }

    /// Returns the price that a ticket has afterwards, in minor units, or the reason why the ticket stays as it is.
    fn on(self, ticket: &Ticket) -> Result<u64, &'static str> {
        // While a buyer holds the ticket, its next price is the one that counts.
        let present = ticket.next_price.as_ref().unwrap_or(&ticket.price);
        let present_minor = present.minor_in(&ticket.currency).ok_or("Its price cannot be read")?;
        let new_minor = match self {
            Change::OffSale if ticket.is_withdrawn() => return Err("It is off sale already"),
            Change::OnSale if ticket.withdrawn_by_operator => return Err("The shop has withdrawn it"),
            Change::OnSale if !ticket.is_withdrawn() => return Err("It is on sale already"),
            Change::OffSale | Change::OnSale => return Ok(present_minor),
            _ if ticket.is_withdrawn() => return Err("It is off sale. Put it on sale again first"),
            Change::Price(price) if price.currency.code() != ticket.currency => {
                return Err("Its price is in another currency");
            }
            Change::Price(price) => price.minor,
            Change::Part(part) => part_of(present_minor, part),
        };
        match new_minor {
            0 => Err("It would cost nothing"),
            _ if new_minor > PRICE_MINOR_MAX => Err("Its price would be too high"),
            _ if new_minor == present_minor => Err("It costs that already"),
            _ => Ok(new_minor),
        }
    }

    /// Like [`Change::on`], under the shop's rule for face values.
    fn under(self, rule: FaceValues, ticket: &Ticket) -> Result<u64, &'static str> {
        let price_minor = self.on(ticket)?;
        let face_minor = ticket.face_value.as_ref().and_then(|value| value.minor_in(&ticket.currency));
        match rule.check(price_minor, face_minor, ticket.currency.parse().unwrap_or(Currency::USD)) {
            _ if self == Change::OffSale => Ok(price_minor),
            Ok(()) => Ok(price_minor),
            Err(ListingRefusal::FaceValueRequired) => Err("This shop requires its face value"),
            Err(_) => Err("This shop allows no price above its face value"),
        }
    }

    /// Returns the name of the change, which is that of its button.
    pub fn name(self) -> &'static str {
        match self {
            Change::Price(_) | Change::Part(_) => "price",
            Change::OffSale => "off",
            Change::OnSale => "on",
        }
    }
}

/// Returns `part` hundredths of a percent of a price, to the nearest minor unit.
pub fn part_of(price_minor: u64, part: u64) -> u64 {
    price_minor.saturating_mul(part).saturating_add(WHOLE / 2) / WHOLE
}

/// Reads `+10 %`, `-7.5%` or `−7,5 %`, and returns the part of a price that is left, in hundredths of a percent. A
/// change without a sign could be meant in two ways.
fn part(text: &str) -> Option<u64> {
    let text: String = text.chars().filter(|character| !character.is_whitespace()).collect();
    let number = text.strip_suffix('%')?;
    let hundredths = |number: &str| {
        // These are to a percent what cents are to a dollar.
        let number: Decimal = number.replace(',', ".").parse().ok()?;
        number.to_minor(Currency::USD).ok().filter(|hundredths| (1..=RISE_MAX).contains(hundredths))
    };
    match number.strip_prefix('+') {
        Some(rise) => Some(WHOLE + hundredths(rise)?),
        None => WHOLE.checked_sub(hundredths(number.strip_prefix(['-', '−', '–'])?)?).filter(|part| *part > 0),
    }
}

/// One ticket that changes.
struct Step {
    ticket: String,
    price_minor: u64,
    currency: String,
}

/// The effect of a change, for the seller to review.
pub struct Preview {
    pub change: Change,
    steps: Vec<Step>,
    /// Tickets that stay as they are, each with the reason.
    pub stays: Vec<(String, &'static str)>,
    /// Buyers hold some of the tickets that change.
    pub has_held: bool,
}

impl Preview {
    pub fn of<'a>(change: Change, rule: FaceValues, tickets: impl Iterator<Item = &'a Ticket>) -> Preview {
        let mut preview = Preview { change, steps: Vec::new(), stays: Vec::new(), has_held: false };
        for ticket in tickets {
            match change.under(rule, ticket) {
                Ok(price_minor) => {
                    let (id, currency) = (ticket.id.clone(), ticket.currency.clone());
                    preview.steps.push(Step { ticket: id, price_minor, currency });
                    preview.has_held |= ticket.is_held();
                }
                Err(reason) => preview.stays.push((ticket.short_name(), reason)),
            }
        }
        preview
    }

    pub fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    fn tickets(&self) -> String {
        if self.steps.len() == 1 { "1 ticket".into() } else { format!("{} tickets", self.steps.len()) }
    }

    /// `2 tickets will cost $45.50: forty-five dollars and fifty cents`
    pub fn label(&self) -> String {
        let (tickets, prices) = (self.tickets(), self.prices());
        match self.change {
            _ if self.is_empty() => "Nothing changes".into(),
            Change::Price(price) => format!("{tickets} will cost {}", PriceText::of(price).words),
            Change::Part(_) => format!("{tickets} will cost {prices}"),
            Change::OffSale => format!("{tickets} will go off sale"),
            Change::OnSale => format!("{tickets} will go on sale again for {prices}"),
        }
    }

    /// Returns the lowest and the highest price of each currency: `$22.00 to $33.00 and €50.00`.
    fn prices(&self) -> String {
        let prices = self.steps.iter().map(|step| (step.currency.as_str(), step.price_minor));
        money::ranges(prices)
    }

    /// Returns the label of the button that makes the change.
    pub fn button(&self) -> String {
        let tickets = self.tickets();
        match self.change {
            Change::Price(_) | Change::Part(_) => format!("Yes, change the price of {tickets}"),
            Change::OffSale => format!("Yes, take {tickets} off sale"),
            Change::OnSale => format!("Yes, put {tickets} on sale again"),
        }
    }

    /// Returns the tickets with their new prices, as the form carries them.
    pub fn steps(&self) -> String {
        let step = |step: &Step| format!("{}={}", step.ticket, money::digits(step.price_minor, &step.currency));
        self.steps.iter().map(step).collect::<Vec<_>>().join(" ")
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::ui::views::sample;

    fn ticket(status: &str, price: f64, currency: &str, next_price: Value) -> Ticket {
        let ticket = json!({
            "id": "t", "title": "Seat", "price": price, "currency": currency, "userId": "u", "version": 0, "status": status,
            "nextPrice": next_price,
        });
        sample::response(ticket)
    }

    #[test]
    fn a_change_names_its_direction() {
        for (text, wanted) in [
            ("+10 %", 11_000),
            ("-10%", 9_000),
            ("− 7,5 %", 9_250),
            ("+0.25 %", 10_025),
            ("-99.99 %", 1),
            ("+1000%", 110_000),
        ] {
            assert_eq!(part(text), Some(wanted), "{text}");
        }
        for text in [
            "10 %",
            "%",
            "+%",
            "-100 %",
            "+0 %",
            "+1001 %",
            "+1.255 %",
            "+ten %",
            "+10",
            "+-5 %",
            "+99999999999999999999 %",
        ] {
            assert_eq!(part(text), None, "{text}");
        }
    }

    #[test]
    fn each_ticket_changes_or_says_why_it_stays() {
        let read = |button: &str, typed: &str| Change::read(button, typed, "USD").unwrap();
        let (free, off) =
            (ticket("available", 45.55, "USD", json!(null)), ticket("withdrawn", 20.0, "USD", json!(null)));
        let held = ticket("locked", 20.0, "USD", json!(30));
        let euros = ticket("available", 20.0, "EUR", json!(null));
        assert_eq!(read("price", "+10 %").on(&free), Ok(5_011), "rounded to the nearest cent");
        assert_eq!(read("price", "+10 %").on(&held), Ok(3_300), "of the price that counts next");
        assert_eq!(
            read("price", "-99 %").on(&ticket("available", 0.2, "USD", json!(null))),
            Err("It would cost nothing")
        );
        assert_eq!(read("price", "45,55").on(&free), Err("It costs that already"));
        assert_eq!(read("price", "50").on(&euros), Err("Its price is in another currency"));
        assert_eq!(read("price", "€50").on(&euros), Ok(5_000));
        assert_eq!(read("price", "50").on(&off), Err("It is off sale. Put it on sale again first"));
        assert_eq!((read("off", "").on(&held), read("off", "").on(&off)), (Ok(3_000), Err("It is off sale already")));
        assert_eq!((read("on", "").on(&off), read("on", "").on(&free)), (Ok(2_000), Err("It is on sale already")));
        for typed in ["", "cheap", "0", "5 %"] {
            assert_eq!(Change::read("price", typed, "USD").unwrap_err().field_errors[0].field, "price", "{typed}");
        }
    }

    #[test]
    fn a_preview_follows_the_rule_for_face_values() {
        let plain = ticket("available", 20.0, "USD", json!(null));
        let mut faced = ticket("available", 20.0, "USD", json!(null));
        faced.face_value = ticket("available", 20.0, "USD", json!(22)).next_price;
        let capped = |change: Change, ticket: &Ticket| change.under(FaceValues::HighestPrice, ticket);
        assert_eq!(capped(Change::Part(11_000), &faced), Ok(2_200));
        assert_eq!(capped(Change::Part(11_100), &faced), Err("This shop allows no price above its face value"));
        assert_eq!(capped(Change::Part(9_000), &plain), Err("This shop requires its face value"));
        assert_eq!(capped(Change::OffSale, &plain), Ok(2_000));
    }

    #[test]
    fn a_preview_counts_changes_and_shows_new_prices() {
        let tickets = [
            ticket("available", 20.0, "USD", json!(null)),
            ticket("locked", 30.0, "USD", json!(null)),
            ticket("available", 50.0, "EUR", json!(null)),
            ticket("withdrawn", 20.0, "USD", json!(null)),
        ];
        let preview = |button: &str, typed: &str| {
            let change = Change::read(button, typed, "USD").unwrap();
            Preview::of(change, FaceValues::Optional, tickets.iter())
        };
        let raised = preview("price", "+10 %");
        assert_eq!(raised.label(), "3 tickets will cost €55.00 and $22.00 to $33.00");
        let id = sample::id("t");
        assert_eq!((raised.steps(), raised.stays.len()), (format!("{id}=22.00 {id}=33.00 {id}=55.00"), 1));
        assert!(raised.has_held);
        let set = preview("price", "30");
        assert_eq!(set.label(), "1 ticket will cost $30.00: thirty dollars");
        assert_eq!(set.button(), "Yes, change the price of 1 ticket");
        assert_eq!(preview("off", "").label(), "3 tickets will go off sale");
        assert_eq!(preview("on", "").label(), "1 ticket will go on sale again for $20.00");
        let nothing = Preview::of(Change::OffSale, FaceValues::Required, tickets[3..].iter());
        assert_eq!((nothing.label().as_str(), nothing.is_empty()), ("Nothing changes", true));
    }
}
