//! The seven commands that place an order.

use std::borrow::Cow;

use crate::command::{Command, OrderChoice, Party, WantedSeat};
use crate::secret::Secret;
use crate::version::{Feature, Version};

/// A buyer's request to lock tickets, all or none.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OrderRequest<'a> {
    pub items: OrderItems<'a>,
    /// The code that opens a named price.
    pub code: Option<&'a str>,
    /// Whether it replaces the buyer's unpaid orders for the same production.
    pub replaces: bool,
    /// Whether a ticket that names no price has the standard one, and not the current one.
    pub has_standard_prices: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum OrderItems<'a> {
    /// Tickets that the buyer has chosen.
    Seats(Cow<'a, [WantedSeat]>),
    /// Quantities, for which the ledger chooses the tickets.
    Parties(Cow<'a, [Party]>),
    /// Chosen seats, and quantities of their show's standing categories. Such an order always replaces unpaid ones.
    Mixed(Cow<'a, [WantedSeat]>, Cow<'a, [Party]>),
}

impl OrderItems<'_> {
    fn into_choice(self) -> OrderChoice {
        match self {
            OrderItems::Seats(seats) => OrderChoice::Seats(seats.into_owned()),
            OrderItems::Parties(parties) => OrderChoice::Parties(parties.into_owned()),
            OrderItems::Mixed(seats, parties) => OrderChoice::Mixed(seats.into_owned(), parties.into_owned()),
        }
    }
}

impl<'a> OrderRequest<'a> {
    /// Returns the order that a command places, if it places one.
    pub fn of(command: &'a Command) -> Option<OrderRequest<'a>> {
        let (items, code) = match command {
            Command::PlaceOrder { tickets } => {
                let seats = tickets.iter().map(|wanted| WantedSeat { wanted: wanted.clone(), price_name: None });
                (OrderItems::Seats(seats.collect()), None)
            }
            Command::PlaceSeatOrder { seats } => (OrderItems::Seats(seats.into()), None),
            Command::PlaceCodedSeats { seats, code } => (OrderItems::Seats(seats.into()), Some(&**code)),
            Command::PlaceBestOrder(party) => (OrderItems::Parties(std::slice::from_ref(party).into()), None),
            Command::PlaceParties { parties, code } => (OrderItems::Parties(parties.into()), code.as_deref()),
            Command::ReplaceOrder { choice, code, .. } | Command::PlaceAtStandardPrices { choice, code, .. } => {
                let items = match choice {
                    OrderChoice::Seats(seats) => OrderItems::Seats(seats.into()),
                    OrderChoice::Parties(parties) => OrderItems::Parties(parties.into()),
                    OrderChoice::Mixed(seats, parties) => OrderItems::Mixed(seats.into(), parties.into()),
                };
                (items, code.as_deref())
            }
            _ => return None,
        };
        let replaces =
            matches!(command, Command::ReplaceOrder { .. } | Command::PlaceAtStandardPrices { replaces: true, .. });
        let has_standard_prices = matches!(command, Command::PlaceAtStandardPrices { .. });
        Some(OrderRequest { items, code, replaces, has_standard_prices })
    }

    /// Returns whether a ticket that names no price gets the current one, in a cluster at `version`.
    pub(crate) fn has_current_prices(&self, version: Version) -> bool {
        !self.has_standard_prices && Feature::CurrentPrices.enabled(version)
    }

    /// Returns the command to store. Seats without a named price need no code, so it is left out for them.
    pub fn into_command(self) -> Command {
        let tagged = Default::default();
        match (self.items, self.code.map(Secret::from)) {
            (items, code) if self.has_standard_prices => {
                Command::PlaceAtStandardPrices { choice: items.into_choice(), code, replaces: self.replaces, tagged }
            }
            (items @ OrderItems::Mixed(..), code) => {
                Command::ReplaceOrder { choice: items.into_choice(), code, tagged }
            }
            (items, code) if self.replaces => Command::ReplaceOrder { choice: items.into_choice(), code, tagged },
            (OrderItems::Seats(seats), _) if seats.iter().all(|seat| seat.price_name.is_none()) => {
                Command::PlaceOrder { tickets: seats.into_owned().into_iter().map(|seat| seat.wanted).collect() }
            }
            (OrderItems::Seats(seats), None) => Command::PlaceSeatOrder { seats: seats.into_owned() },
            (OrderItems::Seats(seats), Some(code)) => Command::PlaceCodedSeats { seats: seats.into_owned(), code },
            (OrderItems::Parties(parties), None) if parties.len() == 1 => {
                Command::PlaceBestOrder(parties.into_owned().remove(0))
            }
            (OrderItems::Parties(parties), code) => Command::PlaceParties { parties: parties.into_owned(), code },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Preference, Seen, Wanted};

    #[test]
    fn a_request_is_stored_as_the_command_that_released_builds_chose() {
        let wanted = Wanted { ticket: Default::default(), seen: Seen::Nothing };
        let seat = |name: Option<&str>| WantedSeat { wanted: wanted.clone(), price_name: name.map(String::from) };
        let (show, preference) = (Default::default(), Preference::Categories(Vec::new()));
        let party = Party { show, quantity: 2, preference, price_max: None, price_names: Vec::new() };
        let stored = |command: &Command| OrderRequest::of(command).map(OrderRequest::into_command);
        let plain = Command::PlaceOrder { tickets: vec![wanted.clone()] };
        for command in [
            plain.clone(),
            Command::PlaceSeatOrder { seats: vec![seat(None), seat(Some("Child"))] },
            Command::PlaceCodedSeats { seats: vec![seat(Some("Crew"))], code: "CREW".into() },
            Command::PlaceBestOrder(party.clone()),
            Command::PlaceParties { parties: vec![party.clone()], code: Some("CREW".into()) },
            Command::PlaceParties { parties: vec![party.clone(), party], code: None },
        ] {
            assert_eq!(stored(&command), Some(command));
        }
        assert_eq!(stored(&Command::PlaceCodedSeats { seats: vec![seat(None)], code: "CREW".into() }), Some(plain));
        assert_eq!(stored(&Command::Tick), None);
    }
}
