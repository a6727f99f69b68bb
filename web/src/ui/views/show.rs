//! Shows, their categories and their waiting lists, as the API returns them.

use std::borrow::Cow;
use std::collections::BTreeMap;

use holdfast_language::t;
use holdfast_ledger::entities::BUYER_NAME_ID;
use holdfast_model::bank_transfers::{BankObstacleName, BankTermsView};
use holdfast_model::days::DayView;
use holdfast_model::discounts::ShowDiscountView;
use holdfast_model::display::{self, RefundDeadline, ShowNotes};
use holdfast_model::prices::CurrentPriceView;
use holdfast_model::questions::QuestionView;
use holdfast_model::shows::{CategoryView, OwnStock, PartyView, PicturePaths, SaleClosed, ShowView};
use holdfast_model::times::VenueTime;
use serde::Deserialize;
use serde_json::json;

use super::named_price::NamedPrice;
use super::seat::Seat;
use crate::client::api::{Api, encoded, read_or_stale};
use crate::client::error::PageError;
use crate::ui::money::{Amount, AmountExt, Count, Grouped};
use crate::ui::when::{Moment, MomentExt};

/// Why a show sells nothing at the moment.
pub type Closed = SaleClosed;

/// The paths of a show's picture, 640 and 1,280 pixels wide.
pub type Picture = PicturePaths;

/// Numbers of tickets by status.
#[derive(Debug, Clone, Copy, Default)]
pub struct Counts {
    pub free: Count,
    pub locked: Count,
    pub sold: Count,
    pub withdrawn: Count,
}

impl Counts {
    fn of(free: u32, locked: u32, sold: u32) -> Counts {
        Counts { free: free.grouped(), locked: locked.grouped(), sold: sold.grouped(), withdrawn: Count(0) }
    }

    pub fn all(&self) -> Count {
        Count(self.free.0 + self.locked.0 + self.sold.0 + self.withdrawn.0)
    }

    /// `3 of 10 sold, 1 held`
    pub fn label(&self) -> String {
        let sold = format!("{} of {} sold", self.sold, self.all());
        if self.locked == Count(0) { sold } else { format!("{sold}, {} held", self.locked) }
    }

    /// Returns whether at most a tenth is free.
    pub fn is_scarce(&self) -> bool {
        self.free.0 * 10 <= self.all().0
    }

    /// Returns why nothing can be bought, if nothing is free.
    pub fn shortage(&self) -> Option<&'static str> {
        match (self.free.0, self.locked.0, self.sold.0) {
            (0, 0, 0) => Some(t!("event-no-tickets-on-sale")),
            (0, 0, _) => Some(t!("sold-out")),
            (0, ..) => Some(t!("event-sold-out-for-now")),
            _ => None,
        }
    }
}

pub type CurrentPrice = CurrentPriceView<'static>;

/// One stock of an organised show.
#[derive(Debug, Clone)]
pub struct Category {
    pub id: String,
    pub version: u64,
    pub name: String,
    pub seated: bool,
    pub price: Amount,
    /// The standard price with the visitor's code, if that lowers it.
    pub discounted_price: Option<Amount>,
    pub prices: Vec<NamedPrice>,
    /// The current price, and those that follow it.
    pub current: Vec<CurrentPrice>,
    pub capacity: Count,
    /// The numbers of the days on which it admits. `None` for all, and empty for an add-on.
    pub days: Option<Vec<u32>>,
    /// An add-on's own limit for each buyer, and the one that applies to it.
    pub own_limit: Option<u32>,
    pub buyer_limit: Option<u32>,
    /// The end of an add-on's own sale.
    pub sale_ends_at: Option<Moment>,
    /// Whether its last day or its own sale is over.
    pub has_ended: bool,
    /// If it shares the show's capacity: the tickets that would be free if all locks ended.
    pub unsold: Option<u32>,
    /// If the show offers bank transfers: how many more of its tickets may await one.
    pub bank_transfers_left: Option<u32>,
    pub counts: Counts,
    /// The largest party that its free stock seats together.
    pub largest_group: usize,
    /// Parties on its waiting list.
    pub waiting: Count,
    pub by_name_only: bool,
    /// In percent; empty if it is 0.
    pub tax_rate: String,
    /// Whether it is hidden, and sells only at its prices with codes.
    pub code_only: bool,
    /// Whether buyers get its standard price. They do not if it sells only by code, or during a presale.
    pub sells_standard: bool,
}

impl Category {
    /// Returns the price of each of the next tickets, without an end. A category that sells only by code has none.
    pub fn current_prices(&self) -> impl Iterator<Item = &CurrentPrice> {
        let prices = self.current.iter().filter(|_| self.sells_standard);
        prices.flat_map(|price| std::iter::repeat_n(price, price.left.map_or(usize::MAX, |left| left as usize)))
    }

    /// Returns the amount of the next ticket.
    pub fn current_amount(&self) -> &Amount {
        self.current_prices().next().map_or(&self.price, |current| &current.price)
    }

    /// Returns the amount of the next ticket with the visitor's code, if that lowers it. `None` if no ticket is free,
    /// because no code lowers an offer from the waiting list.
    pub fn discounted_amount(&self) -> Option<&Amount> {
        self.current_prices().next()?.discounted_price.as_ref().filter(|_| self.counts.free.0 > 0)
    }

    /// Returns the named prices at which the visitor can buy now.
    pub fn open_prices(&self) -> impl Iterator<Item = &NamedPrice> {
        self.prices.iter().filter(|named| named.closed.is_none())
    }
}

/// The name, place and start of a show before its last move.
#[derive(Debug, Clone)]
pub struct FormerDate {
    name: String,
    venue: String,
    /// `None` if it had none, or if that was not recorded.
    city: Option<String>,
    starts_at: Moment,
}

/// One date at one venue.
#[derive(Debug, Clone, Deserialize)]
#[serde(from = "ShowView<'static>")]
pub struct Show {
    pub id: String,
    pub version: u64,
    pub name: String,
    pub venue: String,
    pub city: String,
    pub address: String,
    /// `None` for an open show.
    pub production_id: Option<String>,
    pub ends_at: Option<Moment>,
    /// Its days, if it has several. Lists do not have them.
    pub day_times: Vec<DayView>,
    /// The most standing tickets on each day.
    pub capacity: Option<Count>,
    pub bank_terms: Option<BankTermsView>,
    /// Why no buyer can use those terms at the moment. Lists do not have it.
    pub bank_obstacle: Option<BankObstacleName>,
    pub asks_name: bool,
    /// Lists do not have them.
    pub questions: Vec<QuestionView>,
    /// Removed questions that may have answers. Only staff get them.
    pub hidden_questions: Vec<QuestionView>,
    /// That of new categories. Empty for none.
    pub tax_rate: String,
    /// The show before its last move.
    pub was: Option<FormerDate>,
    pub organiser_name: String,
    /// The organiser's profile. Lists do not have it.
    pub seller: Option<holdfast_model::organisers::SellerView>,
    pub time_zone: Option<String>,
    pub starts_at: Moment,
    pub doors_at: Option<Moment>,
    pub sale_starts_at: Option<Moment>,
    pub sale_ends_at: Option<Moment>,
    pub closed: Option<Closed>,
    /// Orders need a pass from its waiting room.
    pub waiting_room: bool,
    /// A code opens further prices, or gives a discount.
    pub accepts_codes: bool,
    /// That of the code with which the show was read.
    pub discount: Option<ShowDiscountView>,
    pub currency: String,
    pub lowest_price: Option<Amount>,
    pub counts: Counts,
    /// The visitor's own tickets in an open show. Only the list of their shows has them.
    pub own: Option<Counts>,
    /// `None` for an open show.
    pub organiser_id: Option<String>,
    pub description: String,
    pub refund_rule: String,
    pub refunds_end_at: Option<Moment>,
    pub tickets_per_buyer_max: Option<usize>,
    pub requires_verified_account: bool,
    pub picture: Option<Picture>,
    /// The open show to which tickets of this one were last moved.
    pub successor_id: Option<String>,
    /// Lists have neither categories nor sections.
    pub categories: Vec<Category>,
    pub sections: Vec<String>,
    /// These are `false` only if the lists are known to be empty.
    pub may_have_other_dates: bool,
    pub may_have_resale_offers: bool,
}

impl From<CategoryView<'static>> for Category {
    fn from(view: CategoryView<'static>) -> Category {
        Category {
            id: view.id.to_string(),
            version: view.version,
            name: view.name.into_owned(),
            seated: view.seated,
            price: view.price,
            discounted_price: view.discounted_price,
            prices: view.prices.into_iter().map(NamedPrice::from).collect(),
            current: view.current_price.into_iter().chain(view.next_prices).collect(),
            capacity: view.capacity.grouped(),
            counts: Counts::of(view.free, view.locked, view.sold),
            days: view.days,
            own_limit: view.tickets_per_buyer_max,
            buyer_limit: view.buyer_limit,
            sale_ends_at: view.sale_ends_at,
            has_ended: view.ended == Some(true),
            unsold: view.unsold,
            bank_transfers_left: view.bank_transfers_left,
            largest_group: view.largest_group as usize,
            waiting: view.waiting.grouped(),
            by_name_only: view.by_name_only == Some(true),
            tax_rate: view.tax_rate.unwrap_or_default(),
            code_only: view.code_only == Some(true),
            sells_standard: view.code_only != Some(true),
        }
    }
}

/// Strings and lists that a response omits become empty ones.
impl From<ShowView<'static>> for Show {
    fn from(view: ShowView<'static>) -> Show {
        let text = |text: Option<Cow<str>>| text.unwrap_or_default().into_owned();
        let own =
            |own: OwnStock| Counts { withdrawn: own.withdrawn.grouped(), ..Counts::of(own.free, own.locked, own.sold) };
        Show {
            id: view.id.to_string(),
            version: view.version,
            name: view.name.into_owned(),
            venue: text(view.venue),
            city: text(view.city),
            address: text(view.address),
            production_id: view.production_id.map(|id| id.to_string()),
            ends_at: view.ends_at,
            day_times: view.day_times,
            capacity: view.capacity.map(|capacity| capacity.grouped()),
            bank_terms: view.bank_transfer,
            bank_obstacle: view.bank_obstacle,
            asks_name: view.asks_name,
            questions: view.questions,
            hidden_questions: view.hidden_questions,
            was: view.moved.map(|was| FormerDate {
                name: was.name.into_owned(),
                venue: was.venue.into_owned(),
                city: was.city.map(Cow::into_owned),
                starts_at: was.starts_at,
            }),
            organiser_name: text(view.organiser_name),
            seller: view.seller,
            time_zone: view.time_zone.map(Cow::into_owned),
            starts_at: view.starts_at,
            doors_at: view.doors_at,
            sale_starts_at: view.sale_starts_at,
            sale_ends_at: view.sale_ends_at,
            closed: view.closed,
            waiting_room: view.waiting_room,
            accepts_codes: view.accepts_codes,
            discount: view.discount,
            currency: view.currency.to_string(),
            lowest_price: view.lowest_price,
            counts: Counts::of(view.free, view.locked, view.sold),
            own: view.own.map(own),
            organiser_id: view.organiser_id.map(|id| id.to_string()),
            description: text(view.description),
            tax_rate: view.tax_rate.unwrap_or_default(),
            refund_rule: text(view.refund_rule),
            refunds_end_at: view.refunds_end_at,
            tickets_per_buyer_max: view.tickets_per_buyer_max.map(|max| max as usize),
            requires_verified_account: view.requires_verified_account == Some(true),
            picture: view.picture,
            successor_id: view.successor_id.map(|id| id.to_string()),
            categories: view.categories.into_iter().flatten().map(Category::from).collect(),
            sections: view.sections.into_iter().flatten().map(Cow::into_owned).collect(),
            may_have_other_dates: view.other_dates != Some(false),
            may_have_resale_offers: view.resale_offers != Some(false),
        }
    }
}

impl Show {
    /// Returns whether one of its categories has a price above 0.
    pub fn has_price(&self) -> bool {
        let costs = |price: &Amount| price.minor_in(&self.currency) > Some(0);
        self.categories.iter().any(|it| costs(&it.price) || it.prices.iter().any(|named| costs(&named.price)))
    }

    /// Returns why no buyer can pay by bank transfer at the moment.
    pub fn transfer_obstacle(&self) -> Option<BankObstacleName> {
        if self.bank_terms.is_some() { self.bank_obstacle } else { Some(BankObstacleName::NotOffered) }
    }

    /// Returns whether it has, or had, a question apart from the one of `asks_name`.
    pub fn has_own_questions(&self) -> bool {
        self.questions.iter().chain(&self.hidden_questions).any(|question| question.id != BUYER_NAME_ID)
    }

    /// Returns the name under which the show is presented: its own, or that of the organiser's profile. May be empty.
    pub fn seller_name(&self) -> &str {
        let profile = self.seller.as_ref().filter(|_| self.organiser_name.is_empty());
        profile.map_or(&self.organiser_name, |seller| &seller.name)
    }

    /// Reads a show, which may be stale while the cluster is unavailable.
    pub async fn read(api: &Api, id: &str) -> Result<Show, PageError> {
        read_or_stale(api, &format!("/api/shows/{}", encoded(id)), &[]).await?.json()
    }

    /// Returns the show for a cached list, which does not need them.
    pub fn without_long_texts(self) -> Show {
        Show { description: String::new(), refund_rule: String::new(), ..self }
    }

    pub fn path(&self) -> String {
        format!("/shows/{}", self.id)
    }

    pub fn is_organised(&self) -> bool {
        self.organiser_id.is_some()
    }

    pub fn is_draft(&self) -> bool {
        self.closed == Some(Closed::Draft)
    }

    pub fn is_cancelled(&self) -> bool {
        self.closed == Some(Closed::Cancelled)
    }

    /// Returns its city, or else the last part of a venue such as `Old Vic, London`. Empty if neither is given.
    pub fn city(&self) -> &str {
        match self.city.as_str() {
            "" => self.venue.rsplit_once(',').map_or("", |(_, city)| city.trim()),
            city => city,
        }
    }

    /// Returns the venue with its city.
    pub fn place(&self) -> String {
        display::venue_with_city(&self.venue, &self.city)
    }

    /// Returns the venue with its street address and its city.
    pub fn full_address(&self) -> String {
        display::venue_with_address(&self.venue, &self.address, &self.city)
    }

    pub fn ends_ms(&self) -> Option<u64> {
        self.ends_at.as_ref().and_then(Moment::ms)
    }

    /// Returns its end at the venue: a time of day, with its date if that is not the start's. Empty without an end.
    pub fn end_label(&self) -> String {
        let Some(end) = self.ends_at.as_ref().map(|end| self.at_venue(end)) else { return String::new() };
        if end.day == self.starts().day { end.clock } else { end.local }
    }

    /// Returns what it was before its last move: `Was Fri 5 Feb 2027, 19:30`. Empty if it was never moved.
    pub fn move_label(&self) -> String {
        let Some(was) = &self.was else { return String::new() };
        let place = display::venue_with_city(&was.venue, was.city.as_deref().unwrap_or(&self.city));
        let start = (was.starts_at.ms() != self.starts_at.ms()).then(|| self.at_venue(&was.starts_at).local);
        let place = (place != self.place()).then_some(place);
        match (start, place) {
            (Some(start), Some(place)) => t!("event-was-start-at-place", start, place),
            (Some(start), None) => t!("was-start", start),
            (None, Some(place)) => t!("event-was-at-place", place),
            _ if was.name != self.name => t!("was-name", name = was.name),
            _ => String::new(),
        }
    }

    pub fn refunds_ended(&self, now_ms: u64) -> bool {
        self.refunds_end_at.as_ref().and_then(Moment::ms).is_some_and(|end_ms| end_ms <= now_ms)
    }

    /// Returns the rule for refunds at `now_ms`: the deadline, and the organiser's own words.
    pub fn refund_label(&self, now_ms: u64) -> String {
        display::refund_terms(&self.refund_deadline(now_ms), &self.refund_rule)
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
        ShowNotes::new(doors.as_deref(), self.seller_name(), &self.refund_deadline(now_ms), &self.refund_rule)
            .ending(&self.end_label())
            .lasting(self.starts_at.ms(), self.ends_at.and_then(|end| end.ms()))
    }

    /// Returns whether a ticket can be bought now.
    pub fn is_on_sale(&self) -> bool {
        self.closed.is_none() && self.counts.free.0 > 0
    }

    /// Returns whether it is an open show whose tickets were all moved or withdrawn.
    pub fn is_deserted(&self) -> bool {
        !self.is_organised() && self.closed.is_none() && self.counts.all() == Count(0)
    }

    /// Returns the number of seats in its plan.
    pub fn seats(&self) -> u64 {
        self.categories.iter().filter(|category| category.seated).map(|category| category.capacity.0).sum()
    }

    /// Returns the show as its tickets name it.
    pub fn as_seat(&self) -> Seat {
        Seat {
            show_id: self.id.parse().ok(),
            event_name: Some(self.name.clone().into()),
            venue: (!self.venue.is_empty()).then(|| self.venue.clone().into()),
            starts_at: Some(self.starts_at),
            time_zone: self.time_zone.clone().map(Cow::from),
            ..Seat::default()
        }
    }

    /// Returns a moment in the venue's time zone.
    pub fn at_venue(&self, moment: &Moment) -> VenueTime {
        self.as_seat().at_venue(moment)
    }

    pub fn starts(&self) -> VenueTime {
        self.at_venue(&self.starts_at)
    }

    /// Formats a price of this show: `€58.00`, or `Free`.
    pub fn price(&self, price: &Amount) -> String {
        if price.minor_in(&self.currency) == Some(0) { t!("free").into() } else { price.shown(&self.currency) }
    }

    /// Returns the discount of the visitor's code, if it can be used.
    pub fn open_discount(&self) -> Option<&ShowDiscountView> {
        self.discount.as_ref().filter(|discount| discount.closed.is_none())
    }

    /// Returns each category's price with the visitor's code, so that a change since the buyer saw them is noticed.
    pub fn discounted_prices(&self) -> String {
        let price = |it: &Category| Some(format!("{}={},", it.id, it.discounted_price?.plain(&self.currency)));
        self.categories.iter().filter_map(price).collect()
    }

    /// Returns what the visitor's code takes off, as `picker.js` reads it. `None` without a discount that can be used.
    pub fn discount_json(&self) -> Option<String> {
        let discount = self.open_discount()?;
        let mut lowered = BTreeMap::new();
        for category in self.categories.iter().filter(|category| category.sells_standard) {
            let current = category.current.iter().map(|current| (current.price, current.discounted_price));
            for (before, after) in current.chain([(category.price, category.discounted_price)]) {
                let minor = |price: Amount| price.minor_in(&self.currency).unwrap_or_default();
                lowered.extend(after.map(|after| (format!("{} {}", category.id, minor(before)), minor(after))));
            }
        }
        Some(json!({ "name": discount.name, "left": discount.left, "lowered": lowered }).to_string())
    }

    /// Returns the rules of a named price for its organiser: `until Sun 1 Dec, 18:00 · 12 of 50 left · code FANS`.
    pub fn rule_label(&self, category: &Category, named: &NamedPrice) -> String {
        let at = |word: &str, moment: Option<Moment>| {
            let time = self.at_venue(&moment?);
            Some(format!("{word} {}, {}", time.day, time.clock))
        };
        let limit = named.limit.zip(named.left).map(|(limit, left)| format!("{left} of {limit} left"));
        let code = named.code.as_ref().map(|code| format!("code {code}"));
        let end = named.follows_start.map(|follows| if follows { "moves with the start" } else { "a fixed time" });
        let until = at("until", named.until).zip(end).map(|(until, end)| format!("{until} ({end})"));
        let is_dearer = named.price.minor_in(&self.currency) > category.price.minor_in(&self.currency);
        let warning = (is_dearer && !named.is_concession() && !named.needs_code)
            .then(|| "buyers still get the standard price, which is lower".into());
        [named.by_name_only.then(|| "concession".into()), at("from", named.from), until, limit, code, warning]
            .into_iter()
            .flatten()
            .collect::<Vec<_>>()
            .join(" · ")
    }

    /// `from €46.00`; empty if no ticket is free.
    pub fn price_from(&self) -> String {
        match &self.lowest_price {
            None => String::new(),
            Some(price) if self.counts.free == Count(1) => self.price(price),
            Some(price) if price.minor_in(&self.currency) == Some(0) => t!("free-tickets").into(),
            Some(price) => t!("from-price", price = self.price(price)),
        }
    }

    /// Returns why it sells nothing, whatever its stock.
    pub fn closed_label(&self) -> Option<String> {
        Some(match (self.closed?, &self.sale_starts_at) {
            (Closed::Draft, _) => t!("draft").into(),
            (Closed::NotStarted, Some(start)) => {
                let start = self.at_venue(start);
                t!("event-on-sale-from-day", day = start.day, clock = start.clock)
            }
            (Closed::NotStarted, None) => t!("event-not-on-sale-yet").into(),
            (Closed::Ended, _) => t!("event-the-sale-has-ended").into(),
            (Closed::SellerGone | Closed::Suspended, _) => t!("event-not-for-sale").into(),
            (Closed::Cancelled, _) => t!("cancelled").into(),
        })
    }
}

/// One page of a list of shows.
pub struct ShowList {
    pub shows: Vec<Show>,
    pub next: Option<String>,
}

impl ShowList {
    pub async fn read(api: &Api, pairs: &[(&str, &str)]) -> Result<ShowList, PageError> {
        let response = read_or_stale(api, "/api/shows", pairs).await?;
        Ok(ShowList { shows: response.json()?, next: response.next_cursor() })
    }
}

/// The visitor's place on the waiting list of a category.
pub type Waiting = PartyView;

pub trait WaitingExt {
    /// Returns all places of the visitor, or none if they cannot be read.
    async fn all(api: &Api) -> Vec<Waiting>;
}

impl WaitingExt for Waiting {
    async fn all(api: &Api) -> Vec<Waiting> {
        api.get("/api/users/me/waiting-list").uncounted().json_or_default().await
    }
}
