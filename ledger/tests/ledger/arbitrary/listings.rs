//! Generates the commands of listings and of the operator's catalogue.

use holdfast_ledger::command::{Command, DetailsEdit, ListingChange, ListingCorrection};
use holdfast_ledger::entities::{FaceValues, Split, TicketFields, Timing};
use holdfast_ledger::id::ShowId;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;

use super::{decimal, id, maybe, name, new_ticket, number, ticket};

pub fn commands() -> BoxedStrategy<Command> {
    let split = || select(&[Split::Any, Split::NoSingle, Split::Whole][..]);
    let fields = (maybe(name()), maybe(number())).prop_map(|(note, face_value_minor)| TicketFields {
        note,
        face_value_minor,
        ..Default::default()
    });
    let together = (vec((new_ticket(), Just(Timing::default()), fields), 0..4), split())
        .prop_map(|(tickets, split)| Command::ListTogether { tickets, split, tagged: Default::default() });
    let change = (maybe(decimal()), maybe(split()), maybe(maybe(name())), maybe(maybe(number())), maybe(any::<bool>()))
        .prop_map(|(price, split, note, face_value_minor, on_sale)| ListingChange {
            price,
            split,
            note,
            face_value_minor,
            on_sale,
            correction: None,
        });
    let correction = new_ticket().prop_map(|new| {
        let details = DetailsEdit { seat: None, ..new.details.into() };
        Box::new(ListingCorrection { details, ..Default::default() })
    });
    let change = (ticket(), change, maybe(correction)).prop_map(|(ticket, change, correction)| {
        Command::ChangeListing { ticket, change: ListingChange { correction, ..change } }
    });
    let rule = select(&[FaceValues::Optional, FaceValues::Required, FaceValues::HighestPrice][..]);
    let of_operators = (0..5u8, ticket(), (id(), id()), any::<bool>(), name(), rule).prop_map(
        |(kind, ticket, (show, into), with_listing, reason, rule)| {
            let (show, into, tagged) = (ShowId(show), ShowId(into), Default::default());
            match kind {
                0 => Command::SetFaceValues { rule, tagged },
                1 => Command::BarTickets { ticket, with_listing, reason, tagged },
                2 => Command::UnbarTickets { ticket, with_listing, tagged },
                3 => Command::MergeShows { show, into, tagged },
                _ => Command::LiftMerge { show, tagged },
            }
        },
    );
    prop_oneof![1 => together.boxed(), 1 => change.boxed(), 3 => of_operators.boxed()].boxed()
}
