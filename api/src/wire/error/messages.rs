//! The messages of refusals that name a value, or whose code has several.

use holdfast_intake::moment::Zone;
use holdfast_ledger::limits::ORGANISER_WEBHOOKS_MAX;
use holdfast_ledger::outcome::{
    BankObstacle, BankRefusal, Bound, Closed, ListingRefusal, PriceRefusal, Refusal, SegmentFault, Unavailable,
};

use super::invalid;

/// Returns the message of a refusal. Most have that of their code.
pub(super) fn message(refusal: &Refusal) -> String {
    use Refusal::*;
    match refusal {
        SeatTaken { ticket: Some(ticket) } => format!("You have already listed this seat, as ticket {ticket}"),
        InvalidSegment { fault: SegmentFault::SeatTaken { section, row, seat }, .. } => {
            let labels = [("section", section), ("row", row), ("seat", seat)];
            let named =
                labels.iter().filter(|(_, label)| !label.is_empty()).map(|(kind, label)| format!("{kind} {label}"));
            format!("This seat would be in the plan twice: {}", named.collect::<Vec<_>>().join(", "))
        }
        TooMany { what: Bound::Sections, max } => format!("A show has at most {max} sections"),
        TooMany { what: Bound::SharingCategories, max } => {
            format!("At most {max} standing categories can share a capacity")
        }
        CapacityTooLow { taken } => {
            format!("The capacity cannot be below the {taken} locked and sold tickets")
        }
        Price(PriceRefusal::LimitTooLow { taken, .. }) => {
            format!("The limit cannot be below the {taken} tickets that are locked or sold at this price")
        }
        AddOnLimit { max, held, .. } => format!("The limit for this add-on is {max} per buyer, and you have {held}"),
        BuyerLimit { max, held } => format!("The limit for this show is {max} per buyer, and you have {held}"),
        TooMany { what: Bound::Moves, max } => format!("A show can be moved at most {max} times"),
        TooMany { what: Bound::Messages, max } => format!("A show's buyers get at most {max} messages"),
        CategoryInUse { locked, sold } if locked + sold > 0 => {
            format!(
                "This category cannot be deleted or get other days: {sold} of its tickets are sold, and {locked} are held"
            )
        }
        DateRejects { starts_ms, zone, cause, .. } => {
            let zone = zone.as_deref().and_then(|name| Zone::read(name).ok()).unwrap_or_else(Zone::utc);
            let date = zone.show(*starts_ms).map(|it| format!("{}, {}", it.day, it.clock)).unwrap_or_default();
            let cause = match **cause {
                CurrenciesDiffer => "It sells in another currency".into(),
                _ => message(cause),
            };
            format!("Nothing was changed, because the date on {date} rejects it: {cause}")
        }
        TooMany { what: Bound::Webhooks, max } if *max as usize == ORGANISER_WEBHOOKS_MAX => {
            "All of this shop's places for organisers' webhooks are taken; ask its operator".into()
        }
        TooMany { what: Bound::Offers, .. } => "You have too many open transfers and listings; end one first".into(),
        Listing(ListingRefusal::SplitNotAllowed { quantities, .. }) => {
            let quantities: Vec<String> = quantities.iter().map(u32::to_string).collect();
            format!("The seller sells these tickets only {} at a time", quantities.join(" or "))
        }
        Listing(ListingRefusal::Changed { .. }) => {
            "The ticket's description has changed; check it, and pay again if you still want it".into()
        }
        SaleEnded { .. } => "The sale of this ticket has ended".into(),
        NotOnSale { reason: Closed::Organiser, .. } => "The show is not on sale".into(),
        NotOnSale { reason: Closed::Cancelled, .. } => "The show is cancelled".into(),
        OwnShow => "You cannot buy tickets for your own show".into(),
        SoldOut { largest: 0 } => "Sold out".into(),
        Price(PriceRefusal::NotAvailable(reason)) => price_message(*reason).into(),
        Bank(BankRefusal::NotAvailable(obstacle)) => bank_message(*obstacle).into(),
        _ => invalid::field_and_message(refusal).map_or_else(|| refusal.message().into(), |(_, message)| message),
    }
}

fn price_message(reason: Unavailable) -> &'static str {
    match reason {
        Unavailable::Code => "This price needs a valid code",
        Unavailable::NotStarted { .. } => "This price is not on sale yet",
        Unavailable::Ended => "This price is no longer on sale",
        Unavailable::Limit { left: 0 } => "No tickets are left at this price",
        Unavailable::Limit { .. } => "Fewer tickets are left at this price than you asked for",
    }
}

fn bank_message(obstacle: BankObstacle) -> &'static str {
    match obstacle {
        BankObstacle::NotOffered => "The organiser does not offer bank transfers for these tickets",
        BankObstacle::TooLate => "The show starts too soon for a bank transfer",
        BankObstacle::WaitingRoom => "A bank transfer is not possible while the show has a waiting room",
        BankObstacle::OtherTickets => "A bank transfer pays only for one show, and for no ticket from a resale",
        BankObstacle::ShareUsed { .. } => {
            "The order would exceed the share of tickets that may wait for a bank transfer"
        }
        BankObstacle::Unverified => "A bank transfer needs an account with a confirmed email address",
    }
}
