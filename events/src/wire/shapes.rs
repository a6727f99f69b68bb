//! The OpenAPI schemas of the values in [`payments`](super::payments) and in the API's other bodies.

use std::borrow::Cow;

use utoipa::openapi::schema::{ObjectBuilder, SchemaFormat, SchemaType, Type};
use utoipa::openapi::{KnownFormat, RefOr, Schema};
use utoipa::{PartialSchema, ToSchema};

use super::time::Rfc3339;
use super::values::Price;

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

/// An amount of money. The document gives responses a schema without strings.
pub type Amount = Price;

impl PartialSchema for Price {
    fn schema() -> RefOr<Schema> {
        let schema = ObjectBuilder::new()
            .schema_type(SchemaType::Array(vec![Type::String, Type::Number]))
            .description(Some("A decimal with no more decimals than its currency has. A string keeps it exact"));
        schema.examples([serde_json::json!("19.99")]).into()
    }
}

impl ToSchema for Price {
    fn name() -> Cow<'static, str> {
        "Amount".into()
    }
}

/// An RFC 3339 time.
pub type Time = Rfc3339;

impl PartialSchema for Rfc3339 {
    fn schema() -> RefOr<Schema> {
        ObjectBuilder::new()
            .schema_type(Type::String)
            .format(Some(SchemaFormat::KnownFormat(KnownFormat::DateTime)))
            .description(Some("RFC 3339; responses use UTC with millisecond precision"))
            .into()
    }
}

impl ToSchema for Rfc3339 {
    fn name() -> Cow<'static, str> {
        "Time".into()
    }
}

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
