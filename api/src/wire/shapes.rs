//! Schemas that many bodies share. These types only describe values, and are never constructed.
#![expect(dead_code, reason = "fields of shapes that are described and never made")]

use utoipa::openapi::schema::{ObjectBuilder, SchemaFormat, Type};
use utoipa::openapi::{KnownFormat, RefOr, Schema};
use utoipa::{IntoParams, PartialSchema, ToSchema};

use crate::wire::error::FieldError;

/// An entity's id.
pub struct EntityId;

impl PartialSchema for EntityId {
    fn schema() -> RefOr<Schema> {
        let schema = ObjectBuilder::new()
            .schema_type(Type::String)
            .pattern(Some("^[0-9a-f]{24}$"))
            .description(Some("24 lowercase hex digits, ordered by creation"));
        schema.examples([serde_json::json!("000000000000000100000000")]).into()
    }
}

impl ToSchema for EntityId {}

/// An amount of money.
pub struct Amount;

impl PartialSchema for Amount {
    fn schema() -> RefOr<Schema> {
        let schema = ObjectBuilder::new().schema_type(Type::Number).description(Some(
            "A decimal with no more decimals than its currency has; sent as a number or as a string",
        ));
        schema.examples([serde_json::json!(19.99)]).into()
    }
}

impl ToSchema for Amount {}

/// An RFC 3339 time.
pub struct Time;

impl PartialSchema for Time {
    fn schema() -> RefOr<Schema> {
        ObjectBuilder::new()
            .schema_type(Type::String)
            .format(Some(SchemaFormat::KnownFormat(KnownFormat::DateTime)))
            .description(Some("RFC 3339; responses use UTC with millisecond precision"))
            .into()
    }
}

impl ToSchema for Time {}

/// An ISO 4217 code.
pub struct CurrencyCode;

impl PartialSchema for CurrencyCode {
    fn schema() -> RefOr<Schema> {
        let schema = ObjectBuilder::new()
            .schema_type(Type::String)
            .pattern(Some("^[A-Z]{3}$"))
            .description(Some("An ISO 4217 code; USD where none is given"));
        schema.examples([serde_json::json!("USD")]).into()
    }
}

impl ToSchema for CurrencyCode {}

/// The bytes of a file.
pub struct File;

impl PartialSchema for File {
    fn schema() -> RefOr<Schema> {
        let binary = SchemaFormat::KnownFormat(KnownFormat::Binary);
        ObjectBuilder::new().schema_type(Type::String).format(Some(binary)).into()
    }
}

impl ToSchema for File {}

/// Why a request was not executed (RFC 9457). Extension members carry values that the caller needs next, such as
/// `reservedUntil`, `orderId`, `price` and `seenPrice`.
#[derive(ToSchema)]
pub struct Problem {
    /// `urn:holdfast:problem:` and the first code.
    r#type: String,
    title: String,
    status: u16,
    detail: String,
    /// The requested path.
    instance: String,
    errors: Vec<FieldError>,
    #[schema(rename = "requestId")]
    request_id: String,
    /// With status 503. `true`: the request was executed, but its result cannot be read yet, so do not retry it.
    /// `false`: nothing was done. Absent: the outcome is unknown.
    done: Option<bool>,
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
