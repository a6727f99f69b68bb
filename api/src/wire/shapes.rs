//! Schemas that many bodies share. These types only describe values, and are never constructed.
#![expect(dead_code, reason = "fields of shapes that are described and never made")]

pub use holdfast_events::wire::shapes::{Amount, CurrencyCode, EntityId, Time};
use holdfast_model::imports::{ImportDoubt, ImportProof};
use utoipa::openapi::schema::{ObjectBuilder, SchemaFormat, Type};
use utoipa::openapi::{KnownFormat, RefOr, Schema};
use utoipa::{IntoParams, PartialSchema, ToSchema};

use crate::wire::error::FieldError;

/// The bytes of a file.
pub struct File;

impl PartialSchema for File {
    fn schema() -> RefOr<Schema> {
        let binary = SchemaFormat::KnownFormat(KnownFormat::Binary);
        ObjectBuilder::new().schema_type(Type::String).format(Some(binary)).into()
    }
}

impl ToSchema for File {}

/// Why a request was not executed (RFC 9457). The optional members carry values that the caller needs next.
#[derive(ToSchema)]
#[schema(rename_all = "camelCase")]
pub struct Problem {
    /// `urn:holdfast:problem:` and the first code.
    r#type: String,
    title: String,
    status: u16,
    detail: String,
    /// The requested path.
    instance: String,
    errors: Vec<FieldError>,
    request_id: String,
    /// With status 503. `true`: the request was executed, but its result cannot be read yet, so do not retry it.
    /// `false`: nothing was done. Absent: the outcome is unknown.
    done: Option<bool>,
    /// With `gate_revoked`: the link was replaced, so it can still upload its scans.
    replaced: Option<bool>,
    /// The limit that was reached.
    max: Option<u64>,
    /// The name of the rate limit.
    limit: Option<String>,
    /// The tickets that count towards `max`.
    held: Option<u32>,
    /// The locked and sold tickets of the category.
    taken: Option<u32>,
    /// The smallest total that cards can be charged.
    minimum: Option<Amount>,
    /// The largest party that can be seated.
    largest: Option<u32>,
    /// The number of tickets in a set.
    set_of: Option<u32>,
    /// The tickets that the categories of an order have left together, because they share a capacity.
    together: Option<u32>,
    /// The numbers of tickets that an order can take of a listing.
    quantities: Option<Vec<u32>>,
    /// The seats that were added before the error.
    added: Option<u64>,
    /// The size of the ledger.
    rows: Option<u64>,
    /// The cards that may still be tried.
    attempts_left: Option<u32>,
    /// The current version of the entity.
    version: Option<u64>,
    /// The current price.
    price: Option<Amount>,
    /// The price that the request has named.
    seen_price: Option<Amount>,
    /// The highest price that is allowed.
    price_max: Option<Amount>,
    /// The amount that is left to refund.
    refundable: Option<Amount>,
    /// The money that an action concerns now.
    amount: Option<Amount>,
    /// The number of tickets that it concerns now.
    ticket_count: Option<u32>,
    currency: Option<CurrencyCode>,
    show_id: Option<EntityId>,
    category_id: Option<EntityId>,
    ticket_id: Option<EntityId>,
    order_id: Option<EntityId>,
    payment_id: Option<EntityId>,
    refund_id: Option<EntityId>,
    /// The end of the other buyer's lock.
    reserved_until: Option<Time>,
    /// The end of the cool-down.
    retry_at: Option<Time>,
    sale_starts_at: Option<Time>,
    refunds_end_at: Option<Time>,
    admitted_at: Option<Time>,
    accounts_created_before: Option<Time>,
    /// How a list of sales compares with what its request expects.
    proof: Option<ImportProof>,
    /// The unanswered doubts about a list of sales.
    doubts: Option<Vec<ImportDoubt>>,
    /// The gate that has admitted the holder.
    gate: Option<String>,
    /// The path of the ticket's line.
    line: Option<String>,
    /// The path of the show's waiting room.
    room: Option<String>,
    /// The code with which another date of the production rejects the change.
    cause: Option<String>,
    /// Why a named price is not available.
    reason: Option<String>,
    /// The time from which a named price is available.
    from: Option<Time>,
    /// The tickets that are left at a named price.
    left: Option<u32>,
    /// The payment provider's reason.
    decline_code: Option<String>,
    /// The current total of a season ticket.
    total: Option<Amount>,
    /// The end of the time in which only renewals are sold.
    until: Option<Time>,
    /// The seats that their holders can still renew.
    ticket_ids: Option<Vec<EntityId>>,
    /// The date of each of them.
    show_ids: Option<Vec<EntityId>>,
    /// The section, row and label of each of them.
    seats: Option<Vec<String>>,
    /// With `answers_required`.
    missing: Option<Vec<MissingAnswer>>,
    /// The id of the oldest event that is retained.
    first_kept: Option<String>,
    /// The changes of the tickets since they were locked.
    changes: Option<Vec<serde_json::Value>>,
}

/// A required question without an answer.
#[derive(ToSchema)]
#[schema(rename_all = "camelCase")]
pub struct MissingAnswer {
    question_id: String,
    /// For a question that is asked for each ticket.
    ticket_id: Option<EntityId>,
}

/// A price that takes effect at the next release.
#[derive(ToSchema)]
pub struct NextPrice {
    /// `null` cancels the planned price.
    price: Option<Amount>,
}

#[derive(IntoParams)]
#[into_params(parameter_in = Header)]
pub struct IdempotencyParam {
    /// 1 to 255 printable characters. For 24 hours, a retry with the same key gets the original response.
    #[param(rename = "Idempotency-Key")]
    idempotency_key: Option<String>,
}

#[derive(IntoParams)]
#[into_params(parameter_in = Header)]
pub struct IfMatchParam {
    /// Applies the change only if the entity still has this entity tag; otherwise 412.
    #[param(rename = "If-Match")]
    if_match: Option<String>,
}

#[derive(IntoParams)]
#[into_params(parameter_in = Header)]
pub struct IfNoneMatchParam {
    /// Returns 304 if the entity still has this entity tag.
    #[param(rename = "If-None-Match")]
    if_none_match: Option<String>,
}
