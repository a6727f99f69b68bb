//! What pages and emails ask and say about a show.

use std::borrow::Cow;

use holdfast_events::wire::Price;
use holdfast_events::wire::time::Rfc3339;
use holdfast_language::t;
use holdfast_ledger::entities::BUYER_NAME_ID;

use super::{SaleClosed, ShowView, StatusView};
use crate::amounts;
use crate::bank_transfers::BankObstacleName;
use crate::counts::{Count, Counts, Grouped};
use crate::discounts::ShowDiscountView;
use crate::display::{self, RefundDeadline, ShowNotes};
use crate::seat::SeatView;
use crate::seen_ticket::SeenTicket;
use crate::times::{VenueTime, ms};

impl ShowView<'_> {
    /// Empty if none is given.
    pub fn venue(&self) -> &str {
        text(&self.venue)
    }

    /// Returns the tax rate of new categories, in percent. Empty for none.
    pub fn tax_rate(&self) -> &str {
        self.tax_rate.as_deref().unwrap_or_default()
    }

    pub fn sections(&self) -> &[Cow<'_, str>] {
        self.sections.as_deref().unwrap_or_default()
    }

    pub fn needs_verified_account(&self) -> bool {
        self.requires_verified_account == Some(true)
    }

    pub fn counts(&self) -> Counts {
        Counts::of(self.free, self.locked, self.sold)
    }

    /// Returns the numbers of the caller's own tickets, where the response has those, and otherwise of all.
    pub fn own_counts(&self) -> Counts {
        let Some(own) = &self.own else { return self.counts() };
        Counts { withdrawn: own.withdrawn.grouped(), ..Counts::of(own.free, own.locked, own.sold) }
    }

    /// Returns why no buyer can pay by bank transfer at the moment.
    pub fn transfer_obstacle(&self) -> Option<BankObstacleName> {
        if self.bank_transfer.is_some() { self.bank_obstacle } else { Some(BankObstacleName::NotOffered) }
    }

    /// Returns whether it has, or had, a question apart from the one of `asks_name`.
    pub fn has_own_questions(&self) -> bool {
        self.questions.iter().chain(&self.hidden_questions).any(|question| question.id != BUYER_NAME_ID)
    }

    /// Returns the name under which the show is presented: its own, or that of the organiser's profile. May be empty.
    pub fn seller_name(&self) -> &str {
        self.organiser_name.as_deref().or(self.seller.as_ref().map(|seller| seller.name.as_str())).unwrap_or_default()
    }

    /// Returns the show for a cached list, which does not need them.
    pub fn without_long_texts(self) -> Self {
        ShowView { description: None, refund_rule: None, ..self }
    }

    pub fn path(&self) -> String {
        format!("/shows/{}", self.id)
    }

    pub fn is_organised(&self) -> bool {
        self.organiser_id.is_some()
    }

    pub fn is_draft(&self) -> bool {
        self.closed == Some(SaleClosed::Draft)
    }

    pub fn is_cancelled(&self) -> bool {
        self.status == StatusView::Cancelled
    }

    /// Returns its city, or else the last part of a venue such as `Old Vic, London`. Empty if neither is given.
    pub fn city(&self) -> &str {
        match text(&self.city) {
            "" => self.venue().rsplit_once(',').map_or("", |(_, city)| city.trim()),
            city => city,
        }
    }

    /// Returns the venue with its city.
    pub fn place(&self) -> String {
        display::venue_with_city(self.venue(), text(&self.city))
    }

    /// Returns the venue with its street address and its city.
    pub fn full_address(&self) -> String {
        self.address_of(self.venue())
    }

    /// Like [`Self::full_address`], for the venue's name as a ticket has it.
    pub fn address_of(&self, venue: &str) -> String {
        display::venue_with_address(venue, text(&self.address), text(&self.city))
    }

    /// Returns the show as a ticket without a seat.
    pub fn details(&self) -> SeenTicket<'static> {
        SeenTicket { title: self.name.to_string().into(), seat: self.as_seat() }
    }

    pub fn ends_ms(&self) -> Option<u64> {
        self.ends_at.map(ms)
    }

    /// Returns its end at the venue: a time of day, with its date if that is not the start's. Empty without an end.
    pub fn end_label(&self) -> String {
        let Some(end) = self.ends_at.as_ref().map(|end| self.at_venue(end)) else { return String::new() };
        if end.day == self.starts().day { end.clock } else { end.local }
    }

    /// Returns the venue and the city before its last move, if that has changed them.
    pub fn former_place(&self) -> Option<String> {
        let was = self.moved.as_ref()?;
        let place = display::venue_with_city(&was.venue, was.city.as_deref().unwrap_or(text(&self.city)));
        (place != self.place()).then_some(place)
    }

    /// Returns what it was before its last move: `Was Fri 5 Feb 2027, 19:30`. Empty if it was never moved.
    pub fn move_label(&self) -> String {
        let Some(was) = &self.moved else { return String::new() };
        let start = (was.starts_at != self.starts_at).then(|| self.at_venue(&was.starts_at).local);
        match (start, self.former_place()) {
            (Some(start), Some(place)) => t!("event-was-start-at-place", start, place),
            (Some(start), None) => t!("was-start", start),
            (None, Some(place)) => t!("event-was-at-place", place),
            _ if was.name != self.name => t!("was-name", name = was.name),
            _ => String::new(),
        }
    }

    pub fn refunds_ended(&self, now_ms: u64) -> bool {
        self.refunds_end_at.is_some_and(|end| ms(end) <= now_ms)
    }

    /// Returns the rule for refunds at `now_ms`: the deadline, and the organiser's own words.
    pub fn refund_label(&self, now_ms: u64) -> String {
        display::refund_terms(&self.refund_deadline(now_ms), text(&self.refund_rule))
    }

    fn refund_deadline(&self, now_ms: u64) -> RefundDeadline {
        match &self.refunds_end_at {
            Some(_) if self.refunds_ended(now_ms) => RefundDeadline::Passed,
            Some(end) => RefundDeadline::At(self.at_venue(end).local),
            None => RefundDeadline::None,
        }
    }

    /// Returns what its tickets and its calendar entry say about it at `now_ms`.
    pub fn notes(&self, now_ms: u64) -> ShowNotes {
        if !self.is_organised() {
            return ShowNotes::default();
        }
        let doors = self.doors_at.as_ref().map(|doors| self.at_venue(doors).clock);
        ShowNotes::new(doors.as_deref(), self.seller_name(), &self.refund_deadline(now_ms), text(&self.refund_rule))
            .ending(&self.end_label())
            .lasting(Some(ms(self.starts_at)), self.ends_ms())
    }

    /// Returns whether a ticket can be bought now.
    pub fn is_on_sale(&self) -> bool {
        self.closed.is_none() && self.free > 0
    }

    /// Returns whether it is an open show whose tickets were all moved or withdrawn.
    pub fn is_deserted(&self) -> bool {
        !self.is_organised() && self.closed.is_none() && self.counts().all() == Count(0)
    }

    /// Returns the show as its tickets name it.
    pub fn as_seat(&self) -> SeatView<'static> {
        let owned = |text: &Option<Cow<str>>| text.as_deref().map(String::from);
        SeatView {
            show_id: Some(self.id),
            event_name: Some(self.name.to_string().into()),
            ..SeatView::starting(Some(self.starts_at), owned(&self.venue), owned(&self.time_zone))
        }
    }

    /// Returns a moment in the venue's time zone.
    pub fn at_venue(&self, moment: &Rfc3339) -> VenueTime {
        self.as_seat().at_venue(moment)
    }

    pub fn starts(&self) -> VenueTime {
        self.at_venue(&self.starts_at)
    }

    /// Formats a price of this show: `€58.00`, or `Free`.
    pub fn price(&self, price: &Price) -> String {
        amounts::price(*price, self.currency)
    }

    /// Returns the discount of the visitor's code, if it can be used.
    pub fn open_discount(&self) -> Option<&ShowDiscountView> {
        self.discount.as_ref().filter(|discount| discount.closed.is_none())
    }

    /// `from €46.00`; empty if no ticket is free.
    pub fn price_from(&self) -> String {
        match &self.lowest_price {
            None => String::new(),
            Some(price) if self.free == 1 => self.price(price),
            Some(price) if price.minor(self.currency) == Some(0) => t!("free-tickets").into(),
            Some(price) => t!("from-price", price = self.price(price)),
        }
    }

    /// Returns why it sells nothing, whatever its stock.
    pub fn closed_label(&self) -> Option<String> {
        let opens_at = self.sale_starts_at.into_iter().chain(self.renewals_until).max_by_key(|at| ms(*at));
        Some(match (self.closed?, &opens_at) {
            (SaleClosed::Draft, _) => t!("draft").into(),
            (SaleClosed::NotStarted, Some(start)) => {
                let start = self.at_venue(start);
                t!("event-on-sale-from-day", day = start.day, clock = start.clock)
            }
            (SaleClosed::NotStarted, None) => t!("event-not-on-sale-yet").into(),
            (SaleClosed::Ended, _) => t!("event-the-sale-has-ended").into(),
            (SaleClosed::SellerGone | SaleClosed::Suspended, _) => t!("event-not-for-sale").into(),
            (SaleClosed::Cancelled, _) => t!("cancelled").into(),
        })
    }
}

/// Returns a text that a response omits if it is empty.
fn text<'a>(text: &'a Option<Cow<str>>) -> &'a str {
    text.as_deref().unwrap_or_default()
}
