//! The seats of an earlier order that can be renewed, each with a choice of prices. Buyers and the box office share
//! them, and `season_renewal.html` shows them.

use holdfast_language::t;
use holdfast_ledger::id::OrderId;
use holdfast_model::seasons::{RenewalView, SeasonPriceView, SeasonView};
use serde_json::{Value, json};

use super::picker::{self, open_prices, suggested};
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::shop::shows::view::View;
use crate::ui::form::Form;
use crate::ui::visit::Visit;

/// Begins the name of a seat's field. Its value is `TICKET:CATEGORY:MINOR:NAME`, or empty if the seat is not renewed.
pub const RENEW: &str = "renew-";

pub struct RenewedSeat {
    pub field: String,
    pub label: String,
    /// The value, the label and the amount in minor units of each price. Empty if the seat cannot be renewed.
    pub prices: Vec<(String, String, u64)>,
    pub chosen: String,
    pub renewed_by: Option<OrderId>,
    /// Somebody else has it on a coming date.
    pub is_taken: bool,
}

pub struct Renewal {
    pub until: String,
    pub seats: Vec<RenewedSeat>,
}

impl Renewal {
    /// Reads what an order can renew in a season. The choices of a form that was `sent` stay.
    pub async fn read(visit: &Visit, order: &str, season: &SeasonView, sent: &Form) -> Result<Renewal, PageError> {
        let all: Vec<RenewalView> = visit.api.get(format!("/api/orders/{}/renewals", encoded(order))).json().await?;
        let renewal = all.into_iter().find(|renewal| renewal.season_id == season.id);
        let renewal = renewal.ok_or_else(|| PageError::conflict("renewal_over", t!("refusal-renewal_over")))?;
        let mut seats = Vec::<RenewedSeat>::new();
        for (number, seat) in renewal.seats.iter().enumerate() {
            let category = seat.category_id.filter(|_| seat.renewal.renewed_by.is_none()).map(|id| id.to_string());
            let (category, field) = (category.unwrap_or_default(), format!("{RENEW}{number}"));
            let ticket = seat.ticket_id.map(|id| id.to_string()).unwrap_or_default();
            let value = |price: &SeasonPriceView| format!("{ticket}:{category}:{}:{}", season.minor(price), price.name);
            let prices = open_prices(season, &category);
            let earlier = prices.iter().copied().find(|price| Some(&price.name) == seat.price_name.as_ref());
            let fits = seats.iter().filter(|seat| !seat.chosen.is_empty()).count() < season.seats_max as usize;
            let first = earlier.or(suggested(&prices)).filter(|_| fits).map(value).unwrap_or_default();
            seats.push(RenewedSeat {
                label: if seat.place.is_empty() { seat.category.clone() } else { seat.place.clone() },
                prices: prices
                    .iter()
                    .map(|price| (value(price), season.price_label(price), season.minor(price)))
                    .collect(),
                chosen: if sent.fields().is_empty() { first } else { sent.get(&field).into() },
                renewed_by: seat.renewal.renewed_by,
                is_taken: seat.renewal.taken,
                field,
            });
        }
        Ok(Renewal { until: season.at_venue(&renewal.until).text, seats })
    }

    /// Returns the number of seats that can still be renewed.
    pub fn open(&self) -> u32 {
        self.seats.iter().filter(|seat| !seat.prices.is_empty()).count() as u32
    }
}

/// Returns why a renewal was rejected. Its form has no other seat to choose, and marks those that are gone.
pub fn reason(error: &PageError) -> String {
    match picker::lost_seat(error) {
        Some(_) => t!("season-seat-cannot-be-renewed").into(),
        None => picker::reason(error, &mut View::default()),
    }
}

/// Returns the body of the order that a renewal's form asks for.
pub fn body(form: &Form) -> Result<Value, PageError> {
    let seat = |(_, value): &(String, String)| {
        let mut parts = value.splitn(4, ':');
        let (ticket, category, minor, name) = (parts.next()?, parts.next()?, parts.next()?, parts.next()?);
        let (kind, id) = if ticket.is_empty() { ("categoryId", category) } else { ("ticketId", ticket) };
        Some((json!({ kind: id, "priceName": name }), minor.parse().ok()?))
    };
    picker::body_of(form, form.fields().iter().filter(|(name, _)| name.starts_with(RENEW)).filter_map(seat).collect())
}
