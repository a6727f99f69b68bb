//! Issuing tickets: an order that is complete at once, and is paid outside the payment provider.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::{Command, Issue, IssueItem, IssueStock};
use holdfast_ledger::entities::{IssueMethod, Permission};
use holdfast_ledger::id::ShowId;
use holdfast_ledger::limits::{ORDER_TICKETS_MAX, PARTY_MAX};
use holdfast_ledger::outcome::Reply;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::ToSchema;

use super::buyer_name::read_name;
use super::view::{Reader, permitted, respond_to_command};
use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{Limited, PathText, address_quota, idempotency};
use crate::model::orders::OrderView;
use crate::routes::users::new_email;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Members, Raw, path_id};
use crate::wire::headers::located;
use crate::wire::shapes::{Amount, EntityId, IdempotencyParam, Problem};

/// An order that staff issue. Give `quantity` or `ticketIds`, or `parts` for several categories or prices.
#[derive(Deserialize, ToSchema)]
#[schema(as = NewIssue, example = json!({"quantity": 2, "method": "cash", "name": "Ada Lovelace"}))]
#[serde(rename_all = "camelCase")]
pub struct IssueBody<'a> {
    /// The number of the best available tickets. Seats are adjacent, so there are at most 10.
    #[serde(borrow)]
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 100)]
    quantity: Raw<'a>,
    /// With `quantity`. Without it, the best category that has room.
    #[schema(value_type = Option<EntityId>)]
    category_id: Raw<'a>,
    /// Seats that are free or kept back.
    #[schema(value_type = Option<Vec<EntityId>>)]
    ticket_ids: Raw<'a>,
    /// A named price. Its period and its limit apply, and it needs no code.
    #[schema(value_type = Option<String>)]
    price_name: Raw<'a>,
    /// The price of one ticket as the member of staff saw it. Another one is rejected.
    #[schema(value_type = Option<Amount>)]
    price: Raw<'a>,
    /// In place of the five members above. Either all parts have `ticketIds`, or none has.
    #[schema(value_type = Option<Vec<PartBody>>)]
    parts: Raw<'a>,
    /// `complimentary`, `cash`, `terminal` or `invoice`. Complimentary tickets cost 0.
    #[schema(value_type = String)]
    method: Raw<'a>,
    /// The buyer's name, of up to 100 characters.
    #[schema(value_type = Option<String>)]
    name: Raw<'a>,
    /// The address to which the tickets are sent.
    #[schema(value_type = Option<String>)]
    email: Raw<'a>,
}

impl Members for IssueBody<'_> {}

/// Issued tickets at one price. The members are those of the order itself.
#[derive(Deserialize, ToSchema)]
#[schema(as = IssuePart)]
#[serde(rename_all = "camelCase")]
struct PartBody<'a> {
    #[serde(borrow)]
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 100)]
    quantity: Raw<'a>,
    #[schema(value_type = Option<EntityId>)]
    category_id: Raw<'a>,
    #[schema(value_type = Option<Vec<EntityId>>)]
    ticket_ids: Raw<'a>,
    #[schema(value_type = Option<String>)]
    price_name: Raw<'a>,
    #[schema(value_type = Option<Amount>)]
    price: Raw<'a>,
}

impl Members for PartBody<'_> {}

fn read_part(part: PartBody, errors: &mut FieldErrors) -> Option<Vec<IssueItem>> {
    let price_name = errors.optional(part.price_name, fields::text, "priceName", "Must be a string").map(String::from);
    let price_seen = errors.optional(part.price, fields::decimal, "price", "Must be an amount such as 10.50");
    let stock = match (part.ticket_ids, part.quantity.or(part.category_id)) {
        (None, _) => {
            let category = errors.optional(part.category_id, fields::id, "categoryId", "Must be the id of a category");
            vec![
                IssueStock::Best(category);
                errors.number(part.quantity, "quantity", 1..=ORDER_TICKETS_MAX as u32)? as usize
            ]
        }
        (seats, None) => {
            let seats = fields::array(seats, ORDER_TICKETS_MAX).filter(|seats| !seats.is_empty());
            let seats: Option<Vec<_>> = seats
                .and_then(|seats| seats.into_iter().map(|id| fields::id(Some(id)).map(IssueStock::Seat)).collect());
            errors.require(seats, "ticketIds", "Must be 1 to 100 ids of seats")?
        }
        _ => {
            errors.add("ticketIds", "ambiguous", "Give either ticketIds, or quantity with an optional categoryId");
            return None;
        }
    };
    Some(stock.into_iter().map(|stock| IssueItem { stock, price_name: price_name.clone(), price_seen }).collect())
}

impl IssueBody<'_> {
    fn read(&self, show: ShowId) -> Result<Issue, ApiError> {
        let mut errors = FieldErrors::default();
        let items = self.items(&mut errors);
        if items.as_ref().is_some_and(|items| items.len() > ORDER_TICKETS_MAX) {
            errors.add("parts", "too_large", format!("One order has at most {ORDER_TICKETS_MAX} tickets"));
        }
        let sent = fields::text(self.method);
        let method = IssueMethod::ALL.into_iter().find(|method| sent.as_deref() == Some(method.name()));
        let method = errors.require(method, "method", "method must be complimentary, cash, terminal or invoice");
        let name = self.name.and_then(|_| read_name(self.name, &mut errors)).unwrap_or_default();
        let email = self.email.and_then(|_| new_email(self.email, &mut errors));
        errors.settle(items.zip(method).map(|(items, method)| Issue { show, items, method, name, email }))
    }

    fn items(&self, errors: &mut FieldErrors) -> Option<Vec<IssueItem>> {
        let IssueBody { quantity, category_id, ticket_ids, price_name, price, parts, .. } = *self;
        if parts.is_none() {
            return read_part(PartBody { quantity, category_id, ticket_ids, price_name, price }, errors);
        }
        if quantity.or(category_id).or(ticket_ids).or(price_name).or(price).is_some() {
            errors.add("parts", "ambiguous", "With parts, name the tickets and their prices in the parts alone");
        }
        let parts = fields::array(parts, ORDER_TICKETS_MAX).filter(|parts| !parts.is_empty());
        let parts = errors.require(parts, "parts", "Must be a list of 1 to 100 parts")?;
        let read: Vec<_> =
            parts.into_iter().enumerate().map(|(at, raw)| errors.element("parts", at, raw, read_part)).collect();
        Some(read.into_iter().collect::<Option<Vec<_>>>()?.concat())
    }
}

/// `POST /api/shows/:id/issue`: issues tickets without the payment provider. It ignores the period of the sale, the
/// waiting room and the limit for each buyer, but never the stock. Send an `Idempotency-Key`, so that a retry issues
/// once. For the show's staff. Requires cluster version 7.
#[utoipa::path(
    post, path = "/api/shows/{id}/issue", tag = "box office", security(("session" = [])), params(IdempotencyParam),
    request_body = IssueBody,
    responses(
        (
            status = 201, description = "The order is complete", body = OrderView,
            headers(("Location" = String, description = "The order, among those of the show")),
        ),
        (status = 409, description = "The stock or a price does not allow it, or the show is not published", body = Problem),
    )
)]
pub async fn issue_tickets(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let show = path_id(&id, "id")?;
    let issue = body.parse_known::<IssueBody>()?.read(show)?;
    permitted(&app, &caller, show, Permission::Issue).await?;
    // A sale at the counter must not wait for the bulk work of colleagues at the same address.
    if issue.items.len() > PARTY_MAX {
        limited.bulk_rows(&app, &caller, issue.items.len()).await?;
    }
    if issue.email.is_some() {
        address_quota::take_email(&app, limited).await?;
    }
    let command = Command::IssueTickets(Box::new(issue));
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    let Reply::Order { order, .. } = done.reply else { unreachable!("issuing replies with its order") };
    let response = respond_to_command(&app, StatusCode::CREATED, (Reader::new(show, &caller), order), &done).await?;
    Ok(located(response, &format!("/api/shows/{show}/orders/{order}")))
}
