//! What a buyer sees next to the total before paying: the event once, the seats in one line, the seller and the refund
//! rule.

use holdfast_language::t;
use holdfast_language::{Message, message};
use holdfast_model::labels::in_one_line;
use holdfast_model::orders::lines::row_label;
use holdfast_model::seasons::{OrderSeasonView, OrderSeatView};

use crate::ui::money::{self, AmountExt};
use crate::ui::views::{Card, Line, Order, Show};
use crate::ui::visit::Visit;

/// Tickets of one kind and price in one row.
pub struct Item {
    /// `Stalls, row C, seats 11–12`
    pub name: String,
    /// `2 × €58.00`, and their discount, note and face value.
    pub each: String,
    pub total: String,
}

pub struct Checkout {
    /// The show that all tickets are for.
    pub card: Option<Card>,
    /// Empty unless all tickets are for one event.
    pub items: Vec<Item>,
    /// The sellers' notes, each with the tickets that it is about. A buyer may not have seen one before the lock.
    pub notes: Vec<(String, String)>,
    pub sold_by: Message,
    /// The profile of the show's organiser.
    pub profile: Option<holdfast_model::organisers::SellerView>,
    pub is_cancelled: bool,
    pub asks_name: bool,
    pub takes_code: bool,
    /// Why the code that the buyer has entered was rejected. Empty if none was.
    pub code_problem: String,
    /// The path of the show's add-ons, if one is on sale.
    pub add_ons: Option<String>,
    /// The show's deadline for refund requests has passed.
    pub refunds_ended: bool,
    /// The show has terms for bank transfers.
    pub offers_transfers: bool,
}

impl Checkout {
    /// Returns the checkout of an order, and its rule for refunds. `show` is the one that all its tickets are for.
    pub fn of(visit: &Visit, order: &Order, show: Option<Show>) -> (Checkout, String) {
        let has_one_event = show.is_some() || order.shared_event().is_some();
        let organised = show.as_ref().filter(|show| show.is_organised());
        let refund_rule = match organised {
            Some(show) => show.refund_label(visit.now_ms()),
            None if order.tickets.iter().all(|line| line.seat.is_sent_by_seller()) => {
                t!("order-only-shop-refuses-refund").into()
            }
            None => t!("order-can-request-refund-after").into(),
        };
        let named = |name: &str| message("order-sold-by-name").with("name", name).tag("name", "<bdi>");
        let checkout = Checkout {
            card: show.as_ref().map(Card::of),
            items: if has_one_event { items(order) } else { Vec::new() },
            notes: notes(order),
            sold_by: match organised {
                _ if order.tickets.iter().all(|line| line.resale) => message("order-sold-by-private-reseller"),
                Some(Show { seller: Some(profile), .. }) => named(&profile.name),
                Some(Show { organiser_name: Some(name), .. }) => named(name),
                Some(_) => message("order-sold-by-the-organiser"),
                // The order has several dates.
                None if order.tickets.iter().all(|line| line.category.category_id.is_some()) => {
                    message("order-sold-by-the-organiser")
                }
                None => message("order-sold-by-private-seller"),
            },
            profile: organised.and_then(|show| show.seller.clone()),
            asks_name: organised.is_some_and(|show| show.asks_name),
            takes_code: organised.is_some_and(|show| show.accepts_codes) && super::late_code::takes_code(order),
            code_problem: String::new(),
            add_ons: organised.filter(|show| show.sells_add_ons()).map(|show| format!("{}#add-ons", show.path())),
            is_cancelled: show.as_ref().is_some_and(Show::is_cancelled),
            offers_transfers: organised.is_some_and(|show| show.bank_transfer.is_some()),
            refunds_ended: organised.is_some_and(|show| show.refunds_ended(visit.now_ms())),
        };
        match &order.season {
            Some(season) => (checkout.of_season(order, season), season_rule(organised)),
            None => (checkout, refund_rule),
        }
    }

    /// Lists the seats in place of the lines, and leaves out what holds only for the first date.
    fn of_season(self, order: &Order, season: &OrderSeasonView) -> Checkout {
        let item = |seat: &OrderSeatView| Item {
            name: seat.label(),
            each: String::new(),
            total: seat.price.shown(order.currency.code()),
        };
        Checkout {
            items: season.seats.iter().map(item).collect(),
            is_cancelled: order.is_for_cancelled_shows(),
            takes_code: false,
            add_ons: None,
            refunds_ended: false,
            offers_transfers: false,
            ..self
        }
    }
}

/// Returns a season's rule for refunds, with the organiser's own words for its first date.
fn season_rule(first: Option<&Show>) -> String {
    let own = first.and_then(|show| show.refund_rule.as_deref()).unwrap_or(t!("event-organiser-decides-each-refund"));
    format!("{}\n{own}", t!("season-terms"))
}

fn notes(order: &Order) -> Vec<(String, String)> {
    let is_alike = |one: &Line, other: &Line| {
        one.note == other.note && (&one.seat.section, &one.seat.row) == (&other.seat.section, &other.seat.row)
    };
    let noted = |lines: &[Line]| Some((lines[0].note.as_deref()?.to_string(), row_label(lines)));
    order.tickets.chunk_by(is_alike).filter_map(noted).collect()
}

fn items(order: &Order) -> Vec<Item> {
    let minor = |line: &Line| line.price.minor(order.currency).unwrap_or_default();
    let is_alike = |one: &Line, other: &Line| {
        let key = |line: &Line| (line.seat.section.clone(), line.seat.row.clone(), line.kind(), minor(line));
        key(one) == key(other) && one.discount == other.discount && order.line_remarks(one) == order.line_remarks(other)
    };
    let item = |lines: &[Line]| {
        let (first, count) = (&lines[0], lines.len() as u64);
        let each = format!("{count} × {}", money::price(minor(first), order.currency.code()));
        Item {
            name: row_label(lines),
            each: in_one_line(&[each, first.discount_label(), order.line_remarks(first)]),
            total: money::of_minor(minor(first).saturating_mul(count), order.currency.code()),
        }
    };
    order.tickets.chunk_by(is_alike).map(item).collect()
}
