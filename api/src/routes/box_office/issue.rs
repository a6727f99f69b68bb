//! Orders that are paid outside the payment provider. Staff issue one at once, or hold it and confirm it later.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::{Command, Confirmation, Issue, IssueFields, IssueItem, IssueStock, StaffOrder};
use holdfast_ledger::entities::{IssueMethod, Language, Permission};
use holdfast_ledger::id::{OrderId, ShowId};
use holdfast_ledger::limits::{EXTERNAL_ID_CHARS_MAX, ORDER_TICKETS_MAX, PARTY_MAX};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::storage::codec;
use holdfast_model::choices;
use holdfast_model::orders::OrderView;
use http::{HeaderMap, StatusCode};

use super::buyer_name::read_name;
use super::view::{Reader, precheck, respond_to_command};
use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::overdraft::Overdraft;
use crate::extract::session::Caller;
use crate::extract::{Limited, PathText, address_quota, idempotency, language};
use crate::routes::price_codes::read_code;
use crate::routes::seasons::in_orders::read_overrides;
use crate::routes::users::new_email;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, path_id, request};
use crate::wire::headers::located;
use crate::wire::shapes::{Amount, EntityId, IdempotencyParam, Problem};

request! {
    /// An order that staff issue or hold: give `quantity` or `ticketIds`, or `parts` for several categories or prices. To
    /// confirm an order, give `orderId` in their place.
    #[schema(as = NewIssue, example = json!({"quantity": 2, "method": "cash", "name": "Ada Lovelace"}))]
    #[serde(rename_all = "camelCase")]
    pub struct IssueBody<'a> {
        /// The number of the best available tickets. Seats are adjacent, so there are at most 10.
        #[schema(minimum = 1, maximum = 100)]
        quantity: Option<u32>,
        /// With `quantity`. Without it, the best category that has room.
        category_id: Option<EntityId>,
        /// Seats that are free or kept back.
        ticket_ids: Option<Vec<EntityId>>,
        /// A named price. Its period and its limit apply, and it needs no code. Without it, tickets have the current price.
        price_name: Option<String>,
        /// The price of one ticket as the member of staff saw it. Another one is rejected, but the standard price is accepted
        /// while a lower one is current.
        price: Option<Amount>,
        /// In place of the five members above. Beside parts with `ticketIds`, the others need the `categoryId` of another
        /// category, and cluster version 12.
        parts: Option<Vec<PartBody>>,
        /// The code of a discount. `price` is compared before it.
        code: Option<String>,
        /// The total after the discount, as the member of staff saw it. Another one is rejected.
        total: Option<Amount>,
        /// How the buyer pays; a hold has none yet. Complimentary tickets cost 0, and `external` is the organiser's own
        /// payment provider.
        method: Option<choices::IssueMethod>,
        /// `true`: only locks the tickets, until the order is confirmed, is released or expires.
        hold: Option<bool>,
        /// `true`: the hold replaces the show's live holds with its `externalId`, which stay if it is rejected.
        replace: Option<bool>,
        /// The hold to confirm, or a buyer's own order of this show. For a bank transfer, send the amount that has arrived as
        /// `total`, and the method `external`.
        order_id: Option<EntityId>,
        /// With `orderId`. `true`: the money of a bank transfer has come again, after staff had returned it.
        paid_again: Option<bool>,
        /// Your own id of the order. Events have it, so it must not be personal data.
        #[schema(max_length = 100)]
        external_id: Option<String>,
        /// The buyer's name, of up to 100 characters.
        name: Option<String>,
        /// The address to which the tickets are sent. A buyer's own order keeps the address that it has.
        email: Option<String>,
        /// The `ticketIds` of the error `seat_renewable`, to take these seats from their holders.
        override_renewals: Option<Vec<EntityId>>,
    }
}

request! {
    /// Issued tickets at one price. The members are those of the order itself.
    #[schema(as = IssuePart)]
    #[serde(rename_all = "camelCase")]
    struct PartBody<'a> {
        #[schema(minimum = 1, maximum = 100)]
        quantity: Option<u32>,
        category_id: Option<EntityId>,
        ticket_ids: Option<Vec<EntityId>>,
        price_name: Option<String>,
        price: Option<Amount>,
    }
}

pub fn read_method(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<IssueMethod> {
    let sent = fields::text(raw);
    let method = IssueMethod::ALL.into_iter().find(|method| sent.as_deref() == Some(method.name()));
    errors.require(method, "method", "method must be complimentary, cash, terminal, invoice or external")
}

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
    fn command(&self, show: ShowId) -> Result<Command, ApiError> {
        let mut errors = FieldErrors::default();
        let items = if self.order_id.is_some() { None } else { self.items(&mut errors) };
        if items.as_ref().is_some_and(|items| items.len() > ORDER_TICKETS_MAX) {
            errors.add("parts", "too_large", format!("One order has at most {ORDER_TICKETS_MAX} tickets"));
        }
        let method = self.method(&mut errors);
        let name = self.name.and_then(|_| read_name(self.name, &mut errors)).unwrap_or_default();
        let email = self.email.and_then(|_| new_email(self.email, &mut errors));
        let code = read_code(self.code, &mut errors).map(|code| code.as_str().into());
        let total = errors.optional(self.total, fields::decimal, "total", "Must be an amount such as 10.50");
        let replaces = errors.flag(self.replace, "replace").then_some(());
        if replaces.is_some() && (method.is_some() || self.external_id.is_none()) {
            errors.add("replace", "invalid", "Only a hold with an externalId replaces others");
        }
        let external_id = self.external_id(&mut errors);
        let paid_again = errors.flag(self.paid_again, "paidAgain").then_some(());
        let despite_renewal = read_overrides(self.override_renewals, &mut errors);
        let tagged =
            IssueFields { external_id, code, total, replaces, paid_again, despite_renewal, ..IssueFields::default() };
        if self.order_id.is_some() {
            let order = self.order_to_confirm(&mut errors);
            let (order, method) = errors.settle(order.zip(method))?;
            return Ok(Command::ConfirmHold {
                confirmation: Box::new(Confirmation { show, order, method, name, email }),
                tagged,
            });
        }
        let items = errors.settle(items)?;
        Ok(match method {
            Some(method) if tagged == IssueFields::default() => {
                Command::IssueTickets(Box::new(Issue { show, items, method, name, email }))
            }
            _ => Command::IssueOrHold { order: Box::new(StaffOrder { show, items, method, name, email }), tagged },
        })
    }

    /// Returns `None` for a hold.
    fn method(&self, errors: &mut FieldErrors) -> Option<IssueMethod> {
        if errors.flag(self.hold, "hold") {
            if self.method.or(self.order_id).is_some() {
                errors.add("hold", "ambiguous", "A hold has neither method nor orderId; send those to confirm it");
            }
            return None;
        }
        read_method(self.method, errors)
    }

    fn external_id(&self, errors: &mut FieldErrors) -> Option<String> {
        let read = |raw| fields::scalar(raw).map(|id| id.trim().to_string()).filter(|id| !id.is_empty());
        let id = errors.optional(self.external_id, read, "externalId", "Must be a non-empty string")?;
        errors.check_length(&id, "externalId", EXTERNAL_ID_CHARS_MAX);
        Some(id)
    }

    fn order_to_confirm(&self, errors: &mut FieldErrors) -> Option<OrderId> {
        let stock =
            [self.quantity, self.category_id, self.ticket_ids, self.price_name, self.price, self.parts, self.code];
        if stock.iter().any(Option::is_some) {
            errors.add(
                "orderId",
                "ambiguous",
                "An order is confirmed as it was locked, so name no tickets and no price",
            );
        }
        errors.require(fields::id(self.order_id), "orderId", "Must be the id of an order")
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

/// Adds the buyer's language to a command.
fn with_language(mut command: Command, language: Option<Language>) -> Command {
    if language.is_none() {
        return command;
    }
    if let Command::IssueTickets(issue) = command {
        command = Command::IssueOrHold { order: Box::new((*issue).into()), tagged: IssueFields::default() };
    }
    if let Command::IssueOrHold { tagged, .. } | Command::ConfirmHold { tagged, .. } = &mut command {
        tagged.language = language;
    }
    command
}

/// `POST /api/shows/:id/issue`: issues tickets without the payment provider, or holds and later confirms them. It
/// ignores the period of the sale, the waiting room and the limit for each buyer, but never the stock. An order that has
/// expired is confirmed if its stock is still free. Send an `Idempotency-Key`, so that a retry is carried out once. For
/// the show's staff.
#[utoipa::path(
    post, path = "/api/shows/{id}/issue", tag = "box office", security(("session" = [])), params(IdempotencyParam),
    request_body = IssueBody,
    responses(
        (status = 200, description = "The order is confirmed", body = OrderView),
        (
            status = 201, description = "The order is complete, or held", body = OrderView,
            headers(("Location" = String, description = "The order, among those of the show")),
        ),
        (status = 409, description = "The stock, a price or the order does not allow it, or the show is not published", body = Problem),
    )
)]
pub async fn issue_tickets(
    State(app): State<App>,
    caller: Caller,
    (limited, overdraft): (Limited, Overdraft),
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let show = path_id(&id, "id")?;
    let sent = body.parse_known::<IssueBody>()?;
    if sent.order_id.is_none() {
        overdraft.check()?;
    }
    let command = sent.command(show)?;
    let permitted = precheck(&app, &caller, show, Permission::Issue).await?;
    let (status, tickets) = match &command {
        Command::IssueTickets(issue) => (StatusCode::CREATED, issue.items.len()),
        Command::IssueOrHold { order, .. } => (StatusCode::CREATED, order.items.len()),
        _ => (StatusCode::OK, 0),
    };
    // A sale at the counter must not wait for the bulk work of colleagues at the same address.
    let is_bulk = tickets > PARTY_MAX;
    let counts_email = sent.email.is_some() && limited.0.is_some();
    if (is_bulk || counts_email) && !address_quota::is_approved(&app, &caller, &permitted).await? {
        if is_bulk {
            limited.bulk_rows(&app, &caller, tickets).await?;
        }
        if counts_email {
            address_quota::take_email_once(&app, &caller, limited, &headers).await?;
        }
    }
    // A session that sells at the counter names its own language, and not the buyer's.
    let is_for_buyer = caller.is_program() || sent.method.is_none() || sent.order_id.is_some();
    let language = language::of_request(&headers)
        .filter(|_| is_for_buyer)
        .and_then(|language| language::installed(language.as_str()));
    // The key covers only the body, and not the language.
    let request = codec::encode(&command);
    let command = with_language(command, language);
    let done = idempotency::once_for(&app, &caller, &headers, &request, command).await??;
    let Reply::Order { order, .. } = done.reply else { unreachable!("issuing replies with its order") };
    let response = respond_to_command(&app, status, (Reader::new(show, &caller), order), &done).await?;
    Ok(if status == StatusCode::OK {
        response
    } else {
        located(response, &format!("/api/shows/{show}/orders/{order}"))
    })
}
