//! Orders by quantity. A kind of ticket is one price of one category, and one order can have a number of each kind.
//!
//! Prices that follow one another, such as early bird, advance and the standard one, are *steps*. They are one kind,
//! whose amounts the ledger has chosen.

use holdfast_language::t;
use holdfast_model::prices::PriceClosed;
use serde_json::{Value, json};

use super::code::{BuyersShow, CODE};
use super::unpaid::check_released;
use crate::client::error::PageError;
use crate::shop::placing::{self, Placed};
use crate::ui::form::Form;
use crate::ui::money::{Amount, AmountExt};
use crate::ui::steps::amounts;
use crate::ui::views::{Category, NamedPrice, Show, discounted_prices, set_label};
use crate::ui::visit::Visit;

/// The largest party that the ledger seats together.
pub const PARTY_MAX: usize = holdfast_ledger::limits::PARTY_MAX;
/// These start the names of the fields with the number of tickets at a standard price, and at a named one.
pub const STANDARD: &str = "standard-";
pub const NAMED: &str = "named-";
/// Precedes the number of tickets in a set, at the end of the name of a field that counts sets.
const SET_OF: &str = "-of";
/// Starts the name of the field with a category's [`fingerprint`], in a form that has a number for each kind.
const SEEN: &str = "seen-";
/// The field with the prices that a discount gave when the form was shown.
pub const SEEN_DISCOUNT: &str = "seen-discount";
/// A price says how many tickets are left at it from this number down.
const FEW_LEFT: u32 = 10;
pub const PRICE_CHANGED: &str = "event-price-changed-meanwhile-nothing";

/// One price of a category.
pub struct Kind {
    /// The field with its number of tickets, or of sets.
    pub field: String,
    /// Empty for the standard price.
    pub name: String,
    /// That of one ticket, also in a set.
    pub price: String,
    /// The number of tickets in a set; otherwise 1.
    pub size: usize,
    /// `€30.00 for 4 people`. Empty unless it is a set.
    pub set_price: String,
    /// The price with the buyer's code. Empty unless that lowers it.
    pub discounted: String,
    /// The price for a form.
    pub plain: String,
    pub minor: u64,
    /// Its period or what is left of its limit, such as `Until Sun 1 Dec, 18:00`. May be empty.
    pub note: String,
    /// The most tickets that its limit allows; 0 outside its period.
    pub most: usize,
    /// Whether anybody who sees it may take it, unlike a concession.
    pub is_for_all: bool,
    pub needs_code: bool,
    /// The [amounts] of a party's first, second … ticket. Empty if the category has no steps.
    pub steps: String,
}

fn note(show: &Show, named: &NamedPrice) -> String {
    let at = |moment| {
        let time = show.at_venue(moment);
        format!("{}, {}", time.day, time.clock)
    };
    match (named.closed, named.left, &named.from, &named.until) {
        (Some(PriceClosed::NotStarted), _, Some(from), _) => t!("from-time", time = at(from)),
        (Some(PriceClosed::Ended), ..) => t!("event-no-longer-on-sale").into(),
        (Some(_), ..) => t!("sold-out").into(),
        (None, Some(left @ ..=FEW_LEFT), ..) => t!("event-only-left-at-price", count = left),
        (None, _, _, Some(until)) => t!("until-time", time = at(until)),
        (None, ..) => String::new(),
    }
}

fn minor(show: &Show, price: &Amount) -> u64 {
    price.minor(show.currency).unwrap_or_default()
}

/// Returns the steps of a category, also those that are not on sale, the lowest first.
fn steps<'a>(show: &Show, category: &'a Category) -> Vec<&'a NamedPrice> {
    let mut steps: Vec<_> =
        category.prices.iter().filter(|named| named.is_step() && category.sells_standard()).collect();
    steps.sort_by_key(|named| minor(show, &named.price));
    steps
}

/// Names the current step, and the later ones: `Early bird. Only 3 left at this price. Later: Advance €15.00, then €20.00`.
pub fn steps_note(show: &Show, category: &Category) -> String {
    let all = steps(show, category);
    let current = all.iter().find(|named| named.closed.is_none());
    let later = all.iter().filter(|named| current.is_none_or(|current| current.name != named.name));
    let later = later.filter_map(|named| {
        let price = format!("{} {}", named.name, show.price(&named.price));
        match named.closed {
            None => Some(price),
            Some(PriceClosed::NotStarted) => Some(format!("{price} ({})", note(show, named))),
            Some(_) => None,
        }
    });
    let later: Vec<String> = later.chain(current.map(|_| show.price(&category.price))).collect();
    let now = current
        .into_iter()
        .flat_map(|named| [named.name.to_string(), note(show, named)])
        .filter(|part| !part.is_empty());
    let later = later.into_iter().reduce(|first, next| t!("event-first-then-next", first, next));
    now.chain(later.map(|prices| t!("later-prices", prices))).collect::<Vec<_>>().join(". ")
}

impl Kind {
    fn new(show: &Show, field: String, price: &Amount) -> Kind {
        Kind {
            size: set_size(&field),
            set_price: String::new(),
            field,
            name: String::new(),
            price: show.price(price),
            discounted: String::new(),
            plain: price.plain(show.currency.code()),
            minor: minor(show, price),
            note: String::new(),
            most: PARTY_MAX,
            is_for_all: true,
            needs_code: false,
            steps: String::new(),
        }
    }

    /// Returns the kinds of a category: the standard price, if it is on sale, and the named ones. A price that has ended
    /// is left out, unless a code has opened it: its buyer is to learn why the code is of no use.
    fn all(show: &Show, category: &Category) -> Vec<Kind> {
        let standard = Kind::new(show, standard_field(category), &category.price);
        let named = category.prices.iter().enumerate();
        let named = named.filter(|(_, named)| named.closed != Some(PriceClosed::Ended) || named.needs_code());
        let named = named.map(|(number, named)| Kind {
            name: named.name.to_string(),
            set_price: set_label(show, named).unwrap_or_default(),
            note: note(show, named),
            most: if named.closed.is_some() { 0 } else { named.left.map_or(PARTY_MAX, |left| left as usize) },
            is_for_all: !named.is_concession() && (named.needs_code() || minor(show, &named.price) > 0),
            needs_code: named.needs_code(),
            ..Kind::new(show, named_field(category, number), &named.price)
        });
        category.sells_standard().then_some(standard).into_iter().chain(named).collect()
    }

    /// Returns the kinds that a buyer chooses from. The first has the current price, in place of all steps.
    pub fn of(show: &Show, category: &Category) -> Vec<Kind> {
        let (mut kinds, steps) = (Kind::all(show, category), steps(show, category));
        if !steps.is_empty() {
            kinds.retain(|kind| steps.iter().all(|step| step.name != kind.name));
            kinds[0] = Kind {
                note: steps_note(show, category),
                steps: amounts(show, category),
                ..Kind::new(show, standard_field(category), category.current_amount())
            };
        }
        if let Some(discounted) = category.discounted_amount() {
            kinds[0].discounted = show.price(discounted);
        }
        kinds
    }

    pub fn is_open(&self) -> bool {
        self.most > 0
    }

    /// Returns the kind that a ticked seat starts with: the cheapest that is no concession.
    pub fn suggested(kinds: &[Kind]) -> Option<&Kind> {
        kinds.iter().filter(|kind| kind.is_open() && kind.is_for_all).min_by_key(|kind| kind.minor)
    }
}

pub fn standard_field(category: &Category) -> String {
    format!("{STANDARD}{}", category.id)
}

/// The prices that a code opens are numbered last, so that a code changes no other field.
fn named_field(category: &Category, at: usize) -> String {
    let rank = |at: usize| (category.prices[at].needs_code, at);
    let number = (0..category.prices.len()).filter(|other| rank(*other) < rank(at)).count();
    let set = category.prices[at].set_of.map(|size| format!("{SET_OF}{size}")).unwrap_or_default();
    format!("{NAMED}{}-{number}{set}", category.id)
}

/// Returns the number of tickets for which a 1 in a field stands.
pub fn set_size(field: &str) -> usize {
    field.rsplit_once(SET_OF).and_then(|(_, size)| size.parse().ok()).unwrap_or(1).max(1)
}

fn tickets_in(field: &str, value: &str) -> usize {
    value.trim().parse::<usize>().unwrap_or_default().saturating_mul(set_size(field))
}

/// Returns the field of the price at a position among a category's named ones, or of its current price.
pub fn field_of(category: &Category, named: Option<usize>) -> String {
    named.map_or_else(|| standard_field(category), |at| named_field(category, at))
}

/// Returns whether a field has the number of tickets of a kind.
pub fn is_number(field: &str) -> bool {
    field.starts_with(STANDARD) || field.starts_with(NAMED)
}

/// Returns a category with all its prices, so that a change since the buyer saw them is noticed.
pub fn fingerprint(show: &Show, category: &Category) -> String {
    let named =
        category.prices.iter().map(|named| format!("{}:{}", named.name, named.price.plain(show.currency.code())));
    let standard = if category.sells_standard() { category.price.plain(show.currency.code()) } else { String::new() };
    let current = category.current_prices().next().and_then(|price| price.name.as_deref()).map(String::from);
    std::iter::once(format!("{}={standard}", category.id)).chain(named).chain(current).collect::<Vec<_>>().join(",")
}

pub fn party_max(show: &Show) -> usize {
    show.tickets_per_buyer_max.map_or(PARTY_MAX, |max| max as usize).clamp(1, PARTY_MAX)
}

/// Returns whether a form has a number for each kind. That of a waiting list has one category, and the size of the party.
fn is_by_kind(form: &Form) -> bool {
    form.fields().iter().any(|(name, _)| is_number(name))
}

/// Returns the number of tickets in a form.
pub fn quantity(form: &Form) -> usize {
    quantity_in(form, "")
}

/// Returns the number of tickets in one category, or in all if its id is empty.
pub fn quantity_in(form: &Form, category: &str) -> usize {
    if !is_by_kind(form) {
        return form
            .get("tickets")
            .parse()
            .ok()
            .filter(|_| category_id(form).starts_with(category))
            .unwrap_or_default();
    }
    quantity_of(form.fields(), category)
}

/// Adds up the numbers among these fields, like [`quantity_in`].
pub fn quantity_of(fields: &[(String, String)], category: &str) -> usize {
    let is_kind = |name: &str| {
        name.strip_prefix(STANDARD).or(name.strip_prefix(NAMED)).is_some_and(|id| id.starts_with(category))
    };
    let kinds = fields.iter().filter(|(name, _)| is_kind(name));
    kinds.map(|(field, value)| tickets_in(field, value)).fold(0, usize::saturating_add)
}

pub fn category_id(form: &Form) -> &str {
    form.get("category").split('=').next().unwrap_or_default()
}

/// Returns the element of `parties` for a category, or `None` if the form has no tickets in it. The second value
/// tells whether the party passes the limit of the current step.
fn party(show: &Show, category: &Category, form: &Form) -> Result<Option<(Value, bool)>, PageError> {
    let count = |field: &str| tickets_in(field, form.get(field)).min(PARTY_MAX + 1);
    let mut named: Vec<&NamedPrice> = Vec::new();
    for (number, price) in category.prices.iter().enumerate() {
        named.extend(std::iter::repeat_n(price, count(&named_field(category, number))));
    }
    let (tickets, seen) = match is_by_kind(form) {
        true => (count(&standard_field(category)) + named.len(), form.get(&format!("{SEEN}{}", category.id))),
        false if category.has_id(category_id(form)) => (quantity(form), form.get("category")),
        false => (0, ""),
    };
    if tickets == 0 {
        return Ok(None);
    }
    if fingerprint(show, category) != seen {
        return Err(PageError::bad("price_changed", t!(PRICE_CHANGED)));
    }
    if named.len() > tickets {
        return Err(PageError::bad("invalid", &t!("event-chose-prices-tickets", count = named.len(), tickets)));
    }
    let current: Vec<_> = category.current_prices().take(tickets - named.len()).collect();
    let standard = (named.len() + current.len() < tickets).then_some(&category.price);
    let prices = named.iter().map(|named| &named.price).chain(current.iter().map(|it| &it.price)).chain(standard);
    let highest = prices.max_by_key(|price| price.minor(show.currency)).map(|price| price.plain(show.currency.code()));
    let names = named.iter().map(|named| &*named.name).chain(current.iter().filter_map(|it| it.name.as_deref()));
    let names: Vec<&str> = names.collect();
    let party = json!({ "quantity": tickets, "categoryId": category.id, "maxPrice": highest, "priceNames": names });
    Ok(Some((party, current.first().map(|it| &it.name) != current.last().map(|it| &it.name))))
}

/// Returns the parties that come with a form's ticked seats: its standing tickets and add-ons. The second value tells
/// whether some have a later step.
pub async fn standing_parties(visit: &Visit, id: &str, form: &Form) -> Result<(Vec<Value>, bool), PageError> {
    if quantity_of(form.fields(), "") == 0 {
        return Ok((Vec::new(), false));
    }
    let show = BuyersShow::read(visit, id).await?.show;
    let seated =
        show.categories().iter().filter(|it| it.seated).map(|it| quantity_of(form.fields(), &it.id.to_string()));
    parties(
        &show,
        form,
        |category| !category.seated,
        seated.fold(quantity_of(form.fields(), ""), usize::saturating_sub),
    )
}

/// Returns the parties of some categories, in which the form has `tickets`, and whether some have a later step.
fn parties(
    show: &Show,
    form: &Form,
    is_wanted: fn(&Category) -> bool,
    tickets: usize,
) -> Result<(Vec<Value>, bool), PageError> {
    // The pages of an order lead with its first line, which should admit.
    let mut categories = Vec::from_iter(show.categories().iter().filter(|category| is_wanted(category)));
    categories.sort_by_key(|category| category.is_add_on());
    let parties = categories.into_iter().filter_map(|category| party(show, category, form).transpose());
    let (parties, passes_limit): (Vec<Value>, Vec<bool>) = parties.collect::<Result<_, _>>()?;
    // A number for a price or a category that is gone must not become a smaller order.
    if parties.iter().filter_map(|party| party["quantity"].as_u64()).sum::<u64>() != tickets as u64 {
        return Err(PageError::bad("price_changed", t!(PRICE_CHANGED)));
    }
    Ok((parties, passes_limit.contains(&true)))
}

/// The order that a form asks for, at the prices that it has shown.
pub struct Choice {
    path: String,
    pub body: Value,
    /// Whether some of its tickets have a later step.
    pub passes_limit: bool,
}

impl Choice {
    /// Locks the tickets.
    pub async fn place(&self, visit: &Visit, form: &Form) -> Result<Placed, PageError> {
        let key = form.key_for(&["category", STANDARD, NAMED, SEEN, CODE]);
        placing::replacing(visit, &self.path, self.body.clone(), &key).await
    }
}

/// Checks that the organiser has not changed the discount that a form has shown. The ledger compares only the prices
/// before a discount.
pub fn check_discount(show: &Show, form: &Form) -> Result<(), PageError> {
    let seen = form.get(SEEN_DISCOUNT);
    // A code that has ended has a message of its own.
    let is_same = seen.is_empty() || show.open_discount().is_none() || seen == discounted_prices(show);
    if is_same { Ok(()) } else { Err(PageError::bad("price_changed", t!(PRICE_CHANGED))) }
}

/// Reads a form, and checks it against the show.
pub async fn choice(visit: &Visit, id: &str, form: &Form) -> Result<Choice, PageError> {
    visit.begin_purchase();
    let BuyersShow { show, code, .. } = BuyersShow::read(visit, id).await?;
    if !code.problem.is_empty() {
        return Err(PageError::bad("wrong_code", code.problem));
    }
    check_discount(&show, form)?;
    if !is_by_kind(form) && show.category(category_id(form)).is_none() {
        return Err(PageError::bad("required", t!("event-choose-one-categories")));
    }
    let add_ons = show.categories().iter().filter(|it| it.is_add_on()).map(|it| quantity_in(form, &it.id.to_string()));
    if quantity(form) == 0 || add_ons.fold(quantity(form), usize::saturating_sub) > party_max(&show) {
        return Err(PageError::bad("invalid", &t!("event-choose-to-count-tickets", count = party_max(&show))));
    }
    let (parties, passes_limit) = parties(&show, form, |_| true, quantity(form))?;
    check_released(visit, &show.id.to_string(), form).await?;
    let body = json!({ "parties": parties, CODE: code.valid });
    Ok(Choice { path: format!("/api{}/orders", show.path()), body, passes_limit })
}
