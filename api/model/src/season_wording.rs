//! What pages, emails and PDFs ask and say about a season and its cards.

use holdfast_events::wire::time::Rfc3339;
use holdfast_language::t;
use holdfast_ledger::id::OrderId;

use crate::amounts;
use crate::display::ShowNotes;
use crate::labels::in_one_line;
use crate::orders::OrderView;
use crate::prices::PriceClosed;
use crate::seasons::{
    CardView, OrderSeasonView, OrderSeatView, RenewalView, SeasonDateView, SeasonPriceView, SeasonView,
};
use crate::seat::SeatView;
use crate::shows::SaleClosed;
use crate::times::VenueTime;

/// `17 dates, from Sat 1 Aug 2027, 15:00 to Sat 3 May 2028, 15:00`, or the start of the only one.
pub fn period<'a, 'b: 'a>(dates: impl IntoIterator<Item = &'a SeatView<'b>>) -> String {
    let mut dates = Vec::from_iter(dates);
    dates.sort_by_key(|date| (date.starts_ms(), date.show_id));
    dates.dedup_by_key(|date| date.show_id);
    let starts = |date: &SeatView| date.starts().map(|starts| starts.local).unwrap_or_default();
    match dates[..] {
        [] => String::new(),
        [only] => starts(only),
        [first, .., last] => t!("season-period", count = dates.len(), first = starts(first), last = starts(last)),
    }
}

/// Groups the tickets that one card opens, in the order of the seats. A ticket without a card is a group of its own.
pub fn by_card<'a, T>(tickets: &'a [T], card_of: impl Fn(&'a T) -> Option<&'a CardView>) -> Vec<Vec<&'a T>> {
    let mut groups: Vec<Vec<&T>> = Vec::new();
    for ticket in tickets {
        let number = |ticket| card_of(ticket).map(|card| &card.number);
        match number(ticket).and_then(|own| groups.iter().position(|group| number(group[0]) == Some(own))) {
            Some(at) => groups[at].push(ticket),
            None => groups.push(vec![ticket]),
        }
    }
    groups.sort_by_key(|group| card_of(group[0]).map(|card| (card.season_id, card.seat)));
    groups
}

#[cfg(not(madsim))]
impl CardView {
    /// Turns the page of the first ticket that it opens into its own. That page has the card's code already.
    pub fn printed(&self, first: holdfast_printing::pdf::Ticket, period: String) -> holdfast_printing::pdf::Ticket {
        holdfast_printing::pdf::Ticket {
            show: self.season_name.clone(),
            starts: period,
            doors: t!("season-card-number", number = self.number),
            price: String::new(),
            refund_rule: t!("season-terms").into(),
            is_daily: true,
            ..first
        }
    }
}

impl ShowNotes {
    /// Returns the notes of a card, from those of its first date.
    pub fn of_season(self) -> ShowNotes {
        ShowNotes { doors: String::new(), refund_rule: t!("season-terms").into(), is_daily: true, ..self }
    }
}

impl SeasonDateView {
    fn as_seat(&self) -> SeatView<'static> {
        let (venue, zone) = (Some(self.venue.clone()), self.time_zone.clone());
        SeatView { show_id: Some(self.show_id), ..SeatView::starting(Some(self.starts_at), venue, zone) }
    }

    pub fn starts(&self) -> VenueTime {
        self.as_seat().at_venue(&self.starts_at)
    }
}

impl SeasonPriceView {
    /// `Main, Adult`
    pub fn label(&self) -> String {
        format!("{}, {}", self.category, self.name)
    }
}

impl SeasonView {
    pub fn path(&self) -> String {
        format!("/seasons/{}", self.id)
    }

    pub fn is_draft(&self) -> bool {
        self.closed == Some(SaleClosed::Draft)
    }

    pub fn coming(&self) -> Vec<&SeasonDateView> {
        self.dates.iter().filter(|date| date.coming).collect()
    }

    /// Returns the [`period`] of its coming dates, or of all once it is over.
    pub fn period(&self) -> String {
        let dates = self.dates.iter().filter(|date| date.coming || self.first_show_id.is_none());
        period(&Vec::from_iter(dates.map(SeasonDateView::as_seat)))
    }

    /// Returns the place of its first date, whose time zone is the season's.
    pub fn venue(&self) -> SeatView<'static> {
        self.dates.first().map(SeasonDateView::as_seat).unwrap_or_default()
    }

    pub fn at_venue(&self, moment: &Rfc3339) -> VenueTime {
        self.venue().at_venue(moment)
    }

    /// Returns what a buyer pays now, in minor units.
    pub fn minor(&self, price: &SeasonPriceView) -> u64 {
        price.price.minor(self.currency).unwrap_or_default()
    }

    pub fn amount(&self, price: &SeasonPriceView) -> String {
        amounts::price(price.price, self.currency)
    }

    /// `Adult, €299.00`
    pub fn price_label(&self, price: &SeasonPriceView) -> String {
        format!("{}, {}", price.name, self.amount(price))
    }

    /// Returns why a price cannot be ordered, or when it ends.
    pub fn price_note(&self, price: &SeasonPriceView) -> Option<String> {
        Some(match (price.closed, price.from, price.until) {
            (Some(PriceClosed::NotStarted), Some(from), _) => t!("from-time", time = self.at_venue(&from).local),
            (Some(PriceClosed::Ended), ..) => t!("event-no-longer-on-sale").into(),
            (Some(PriceClosed::Limit), ..) => t!("sold-out").into(),
            _ if !price.seated && price.free == Some(0) => t!("sold-out").into(),
            (.., until) => t!("until-time", time = self.at_venue(&until?).local),
        })
    }

    /// Returns why the shop sells it to no new buyer.
    pub fn closed_label(&self) -> Option<String> {
        Some(match (self.closed, self.renewals_until) {
            (Some(SaleClosed::Draft), _) => t!("draft").into(),
            (Some(SaleClosed::Ended), _) => t!("event-the-sale-has-ended").into(),
            (None | Some(SaleClosed::NotStarted), Some(until)) => {
                t!("season-renewals-only-until", time = self.at_venue(&until).local)
            }
            (Some(_), _) => t!("event-not-for-sale").into(),
            (None, None) if self.waiting_room => t!("refusal-season_room_active").into(),
            (None, None) => return None,
        })
    }
}

impl RenewalView {
    pub fn has_open_seat(&self) -> bool {
        self.seats.iter().any(|seat| seat.renewal.renewed_by.is_none())
    }

    /// Returns the first order that renews one of its seats.
    pub fn renewed_by(&self) -> Option<OrderId> {
        self.seats.iter().find_map(|seat| seat.renewal.renewed_by)
    }
}

impl OrderView<'_> {
    /// Returns the [`period`] of its tickets.
    pub fn period(&self) -> String {
        period(self.tickets.iter().map(|line| &line.seat))
    }
}

impl OrderSeasonView {
    /// `2027/28 · 2 season tickets`
    pub fn title(&self) -> String {
        in_one_line(&[self.name.clone(), t!("season-count-tickets", count = self.seats.len())])
    }
}

impl OrderSeatView {
    /// `North, row A, seat 1 · Main, Adult`
    pub fn label(&self) -> String {
        in_one_line(&[self.place.clone(), format!("{}, {}", self.category, self.price_name)])
    }
}
