//! Orders for the best available seats, or for standing tickets. The buyer names a quantity and the ledger chooses, so
//! nobody loses a race while suitable stock is free.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::{Party, Preference};
use holdfast_ledger::compat::{OrderItems, OrderRequest};
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::limits::{PARTIES_PER_ORDER_MAX, PARTY_MAX, PREFERRED_CATEGORIES_MAX};
use holdfast_model::orders::OrderView;
use http::HeaderMap;
use serde::Deserialize;
use serde_json::value::RawValue;
use utoipa::ToSchema;

use crate::app::{App, RefusedCommand};
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{Limited, PathText, contested};
use crate::routes::orders::{OrderOptions, PlaceLine, Placing, lock, seen_price, wanted_seats};
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, path_id, request};
use crate::wire::shapes::{Amount, EntityId, IdempotencyParam, Problem};

request! {
    /// A party that wants to sit or stand together. Give at most one of `categoryId`, `categoryIds` and `prefer`. To mix
    /// categories, give only `parties` and perhaps `code`.
    #[schema(as = NewShowOrder, example = json!({"quantity": 2, "maxPrice": 60}))]
    #[serde(rename_all = "camelCase")]
    pub struct PartyBody<'a> {
        #[schema(minimum = 1, maximum = 10)]
        quantity: Option<u32>,
        category_id: Option<EntityId>,
        /// Up to 8 categories, which are tried in this order.
        category_ids: Option<Vec<EntityId>>,
        prefer: Option<Prefer>,
        /// The maximum price of one ticket. Send the price that the buyer saw, so that a higher one is never locked.
        max_price: Option<Amount>,
        /// The named price of all tickets.
        price_name: Option<String>,
        /// One name for each ticket that is to have a named price. The others have the current price.
        price_names: Option<Vec<String>>,
        /// The code of a discount, or of the named prices that need one.
        code: Option<String>,
        /// Up to 10 parties. Each gets a category of its own, and all become one order.
        parties: Option<Vec<OneParty>>,
        /// Seats of this show that the order has too. It needs `replace`, and parties in standing categories or add-ons.
        tickets: Option<Vec<PlaceLine>> as Option<Vec<&'a RawValue>>,
        /// `true`: the order replaces the caller's unpaid ones for the same production, which stay if it is rejected. An order
        /// whose payment is in progress stays too.
        replace: Option<bool>,
        /// `false`: an order whose total is 0 stays locked until `POST /api/payments` confirms it.
        confirm: Option<bool>,
    }
}

/// The order in which categories are tried. The default is `best`.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
enum Prefer {
    Best,
    Cheapest,
}

/// One of the parties of an order. Its members mean what they mean in an order of one party.
#[derive(ToSchema)]
#[schema(as = NewParty, rename_all = "camelCase")]
#[expect(dead_code, reason = "`PartyBody` reads it")]
struct OneParty {
    #[schema(minimum = 1, maximum = 10)]
    quantity: u32,
    category_id: Option<EntityId>,
    category_ids: Option<Vec<EntityId>>,
    prefer: Option<Prefer>,
    max_price: Option<Amount>,
    price_name: Option<String>,
    price_names: Option<Vec<String>>,
}

impl PartyBody<'_> {
    fn placing(&self, show: ShowId) -> Result<Placing, ApiError> {
        let mut errors = FieldErrors::default();
        let options = OrderOptions::read([self.code, self.replace, self.confirm], &mut errors);
        let parties = match self.parties {
            None => self.party(show, &mut errors).map(|party| vec![party]),
            Some(_) => self.parties(show, &mut errors),
        };
        if self.tickets.is_some() && !options.replaces {
            errors.add("replace", "required", "An order of seats and parties needs replace: true");
        }
        let parties = errors.settle(parties)?.into();
        Ok(options.placing(match &self.tickets {
            Some(lines) => OrderItems::Mixed(wanted_seats(lines, FieldErrors::default())?.into(), parties),
            None => OrderItems::Parties(parties),
        }))
    }

    fn parties(&self, show: ShowId, errors: &mut FieldErrors) -> Option<Vec<Party>> {
        let own = [self.quantity, self.category_id, self.category_ids, self.prefer, self.max_price];
        if own.iter().chain(&[self.price_name, self.price_names]).any(Option::is_some) {
            errors.add("parties", "ambiguous", "Give either quantity or parties");
        }
        let sent = fields::array(self.parties, PARTIES_PER_ORDER_MAX).filter(|sent| !sent.is_empty());
        let sent = errors.require(sent, "parties", "Must be 1 to 10 parties")?;
        let read = |party: PartyBody, errors: &mut FieldErrors| {
            if party.code.or(party.parties).or(party.replace).or(party.confirm).is_some() || party.tickets.is_some() {
                errors.add(
                    "code",
                    "invalid",
                    "Give code, parties, tickets, replace and confirm once, for the whole order",
                );
            }
            party.party(show, errors)
        };
        Some(
            sent.into_iter().enumerate().filter_map(|(at, party)| errors.element("parties", at, party, read)).collect(),
        )
    }

    fn party(&self, show: ShowId, errors: &mut FieldErrors) -> Option<Party> {
        let quantity = errors.number(self.quantity, "quantity", 1..=PARTY_MAX as u32);
        let preference = self.preference(errors);
        let price_max = self.max_price.and_then(|_| seen_price(self.max_price, "maxPrice", errors));
        let price_names = self.price_names(quantity.map_or(PARTY_MAX, |quantity| quantity as usize), errors);
        Some(Party { show, quantity: quantity?, preference: preference?, price_max, price_names })
    }

    fn preference(&self, errors: &mut FieldErrors) -> Option<Preference> {
        match (self.category_id, self.category_ids, self.prefer) {
            (None, None, None) => Some(Preference::Best),
            (None, None, prefer) => {
                let preference = match prefer.and_then(|raw| serde_json::from_str(raw.get()).ok()) {
                    Some(Prefer::Best) => Some(Preference::Best),
                    Some(Prefer::Cheapest) => Some(Preference::Cheapest),
                    None => None,
                };
                errors.require(preference, "prefer", "prefer must be best or cheapest")
            }
            (one, None, None) => {
                let id = errors.require(fields::id(one), "categoryId", "Must be the id of a category");
                id.map(|id| Preference::Categories(vec![id]))
            }
            (None, several, None) => {
                let sent = fields::array(several, PREFERRED_CATEGORIES_MAX).filter(|ids| !ids.is_empty());
                let ids: Option<Vec<CategoryId>> =
                    sent.and_then(|ids| ids.into_iter().map(|id| fields::id(Some(id))).collect());
                errors.require(ids, "categoryIds", "Must be 1 to 8 ids of categories").map(Preference::Categories)
            }
            _ => {
                errors.add("categoryId", "ambiguous", "Give one of categoryId, categoryIds and prefer");
                None
            }
        }
    }

    fn price_names(&self, quantity: usize, errors: &mut FieldErrors) -> Vec<String> {
        let name = |raw: Raw<'_>| fields::text(raw).map(|name| name.into_owned());
        let names = match (self.price_name, self.price_names) {
            (None, None) => None,
            (one, None) => errors.require(name(one), "priceName", "Must be a string").map(|one| vec![one; quantity]),
            (None, several) => {
                let names =
                    fields::array(several, quantity).and_then(|it| it.into_iter().map(|raw| name(Some(raw))).collect());
                errors.require(names, "priceNames", "Must be at most one name for each ticket")
            }
            _ => {
                errors.add("priceName", "ambiguous", "Give either priceName or priceNames");
                None
            }
        };
        names.unwrap_or_default()
    }
}

/// `POST /api/shows/:id/orders`: locks the best available adjacent seats, or standing tickets. A party is never split.
/// The result is an ordinary order.
#[utoipa::path(
    post, path = "/api/shows/{id}/orders", tag = "shows", security(("session" = [])), params(IdempotencyParam),
    request_body = PartyBody,
    responses(
        (
            status = 201, description = "The tickets are locked", body = OrderView,
            headers(("Location" = String, description = "The order")),
        ),
        (status = 409, description = "The party cannot be seated, its price is not available, or a sale rule forbids it", body = Problem),
    )
)]
pub async fn place(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let placing = body.parse_known::<PartyBody>()?.placing(path_id(&id, "id")?)?;
    lock(&app, &caller, limited, &headers, placing).await
}

/// Returns why [`place`] would reject this body for a new guest, if that is for lack of tickets.
pub async fn refusal_of_parties(app: &App, show: &str, body: &serde_json::Value) -> Option<RefusedCommand> {
    let body = body.to_string();
    let placing = serde_json::from_str::<PartyBody>(&body).ok()?.placing(show.parse().ok()?).ok()?;
    contested::refusal_of_newcomer(app, &OrderRequest::of(&placing.command)?).await
}
