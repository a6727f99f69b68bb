//! The choice of a season's seats and standing places, in the shop and at the box office. `season_picker.html` has its
//! fields. Each names the price that it has shown, so the order can name its total.

use axum::extract::Query;
use holdfast_language::t;
use holdfast_model::prices::PriceClosed;
use holdfast_model::seasons::{SeasonPriceView, SeasonView};
use http::Uri;
use serde_json::{Value, json};

use crate::client::error::PageError;
use crate::shop::shows::kinds::NAMED;
use crate::shop::shows::legend::Legend;
use crate::shop::shows::map::SeatMap;
use crate::shop::shows::seat_prices::{PRICE, SeatPrice, SeatPrices};
use crate::shop::shows::staff_seats::StaffSeats;
use crate::shop::shows::view::View;
use crate::ui::form::{Form, FormState};
use crate::ui::money::{self, Amount};
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

/// The beginnings of the names of the fields that say what is ordered.
pub const CHOSEN: [&str; 3] = ["seat", PRICE, NAMED];

pub struct Picker {
    pub season: SeasonView,
    /// The first coming date. `None` once the season is over.
    pub first: Option<Show>,
    pub map: Option<SeatMap>,
    pub seat_prices: SeatPrices,
    pub is_open: bool,
    choice: FormState,
}

/// Returns the prices of a category that can be ordered now. Only staff see those that need a code, and need none.
pub fn open_prices<'a>(season: &'a SeasonView, category: &str) -> Vec<&'a SeasonPriceView> {
    let is_open = |price: &&SeasonPriceView| matches!(price.closed, None | Some(PriceClosed::Code));
    let is_own = |price: &&SeasonPriceView| price.category_id.is_some_and(|id| id.to_string() == category);
    season.prices.iter().filter(is_own).filter(is_open).collect()
}

/// Returns the price that a seat starts with: one that the buyer's code has opened, or else the first.
pub fn suggested<'a>(prices: &[&'a SeasonPriceView]) -> Option<&'a SeasonPriceView> {
    prices.iter().find(|price| price.needs_code && price.closed.is_none()).or(prices.first()).copied()
}

/// Returns the legend and the choices of price for the seated categories.
fn seated(season: &SeasonView) -> (Legend, SeatPrices) {
    let (mut classes, mut seat_prices) = (Vec::new(), SeatPrices::default());
    for id in season.prices.iter().filter(|price| price.seated).filter_map(|price| price.category_id) {
        let id = id.to_string();
        let prices = open_prices(season, &id);
        let is_new = seat_prices.categories.iter().all(|(known, _)| *known != id);
        let Some(first) = suggested(&prices).filter(|_| is_new) else { continue };
        let choice = |price: &&SeasonPriceView| SeatPrice {
            value: format!("{}={}", season.minor(price), price.name),
            label: season.price_label(price),
            minor: season.minor(price),
            is_chosen: price.name == first.name,
        };
        classes.push((id.clone(), first.category.as_str(), season.minor(first)));
        seat_prices.categories.push((id, prices.iter().map(choice).collect()));
    }
    (Legend::of_classes(classes.into_iter(), season.currency.code()), seat_prices)
}

impl Picker {
    /// Reads the map for the page at `path`. The view has the choice so far.
    pub async fn read(visit: &Visit, season: SeasonView, path: String, view: View) -> Result<Picker, PageError> {
        let is_for_staff = path != season.path();
        let first = match season.first_show_id {
            Some(id) => Some(visit.api.show_uncounted(id).await?),
            None => None,
        };
        let is_open = season.closed.is_none() && (is_for_staff || season.closed_label().is_none());
        let (choice, (legend, mut seat_prices)) = (FormState::of_owned(view.choice.clone()), seated(&season));
        // During a renewal, the map would show buyers the holders' seats as free.
        let has_map = !legend.swatches.is_empty() && (is_for_staff || season.renewals_until.is_none());
        let mut map = None;
        if let Some(first) = first.as_ref().filter(|first| has_map && !first.sections().is_empty()) {
            let kept = if is_for_staff { Some(StaffSeats::read(visit, first, Vec::new()).await?) } else { None };
            let map = map.insert(SeatMap::of_season(visit, (&season, first), legend, (path, view), kept).await?);
            map.is_open = is_open;
            seat_prices.list(visit, &map.ticked, &choice).await;
        }
        Ok(Picker { season, first, map, seat_prices, is_open, choice })
    }

    /// Returns the query of the map's part, without the choice.
    pub fn query(&self) -> String {
        self.map.as_ref().map(|map| map.view.query()).unwrap_or_default()
    }

    pub fn money_pattern(&self) -> String {
        money::pattern(self.season.currency.code())
    }

    /// Returns the prices that the page lists, category by category.
    pub fn categories(&self) -> Vec<Vec<&SeasonPriceView>> {
        let mut categories: Vec<Vec<&SeasonPriceView>> = Vec::new();
        for price in self.season.prices.iter().filter(|it| it.closed != Some(PriceClosed::Ended) || it.needs_code) {
            match categories.iter_mut().find(|prices| prices[0].category == price.category) {
                Some(prices) => prices.push(price),
                None => categories.push(vec![price]),
            }
        }
        categories
    }

    /// Returns the field with the number of standing places at a price.
    pub fn field(&self, price: &SeasonPriceView) -> String {
        format!("{NAMED}{}-{}-{}", price.category_id.unwrap_or_default(), self.season.minor(price), price.name)
    }

    /// Returns how many standing places can be ordered at a price.
    pub fn most(&self, price: &SeasonPriceView) -> u32 {
        let is_open = self.is_open && !price.seated && matches!(price.closed, None | Some(PriceClosed::Code));
        let limits = [price.free, price.left].into_iter().flatten();
        if is_open { limits.fold(self.season.seats_max, u32::min) } else { 0 }
    }

    pub fn count(&self, price: &SeasonPriceView) -> u32 {
        self.choice.value(&self.field(price)).trim().parse().unwrap_or(0).min(self.most(price))
    }
}

/// Returns the body of an order for `seats`, each with what the form has shown for it in minor units.
pub fn body_of(form: &Form, seats: Vec<(Value, u64)>) -> Result<Value, PageError> {
    if seats.is_empty() {
        return Err(PageError::bad("required", t!("event-choose-at-least-one")));
    }
    let (seats, amounts): (Vec<Value>, Vec<u64>) = seats.into_iter().unzip();
    let minor = amounts.into_iter().fold(0, u64::saturating_add);
    Ok(json!({ "seats": seats, "total": form.get("currency").parse().ok().map(|it| Amount::new(minor, it)) }))
}

/// Returns the body of the order that a picker's form asks for. Without JavaScript, a ticked seat has no price at first.
pub fn body(form: &Form) -> Result<Value, PageError> {
    let seat = |ticket: &str| {
        let (minor, name) = form.get(&format!("{PRICE}{ticket}")).split_once('=')?;
        Some((json!({ "ticketId": ticket, "priceName": name }), minor.parse().ok()?))
    };
    let standing = |(field, count): &(String, String)| {
        let (category, price) = field.strip_prefix(NAMED)?.split_once('-')?;
        let (minor, name) = price.split_once('-')?;
        let count = count.trim().parse::<u64>().ok().filter(|count| *count > 0)?;
        let amount = count.saturating_mul(minor.parse().ok()?);
        Some((json!({ "categoryId": category, "quantity": count, "priceName": name }), amount))
    };
    let state = form.form_state();
    let ticked = state.all("seat").map(|value| seat(value.split('=').next().unwrap_or_default()));
    let mut seats = ticked
        .collect::<Option<Vec<(Value, u64)>>>()
        .ok_or_else(|| PageError::bad("required", t!("event-choose-price-each-seat")))?;
    seats.extend(form.fields().iter().filter_map(standing));
    body_of(form, seats)
}

/// Returns the part of the map in a query, with the choice of a form.
pub fn view_with(uri: &Uri, form: &Form) -> View {
    let Query(view) = Query::<View>::try_from_uri(uri).unwrap_or_default();
    View { choice: View::from(form.fields().to_vec()).choice, ..view }
}

/// Returns the seat that an order has not got, if that is why it was rejected.
pub fn lost_seat(error: &PageError) -> Option<String> {
    let is_lost = ["ticket_reserved", "ticket_sold", "ticket_withdrawn", "seat_not_in_season"].contains(&error.code());
    error.member("ticketId").filter(|_| is_lost)
}

/// Returns why an order was rejected. A seat that is gone leaves the view's choice.
pub fn reason(error: &PageError, view: &mut View) -> String {
    if let Some(lost) = lost_seat(error) {
        view.choice.retain(|(name, value)| name != "seat" || !value.starts_with(&lost));
        return t!("season-seat-is-taken").into();
    }
    match error.member_as::<u32>("max").filter(|_| error.code() == "too_many_tickets") {
        Some(count) => t!("event-choose-at-most-count-seats", count),
        None => refusal_message(error),
    }
}
