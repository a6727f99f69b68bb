//! The one habit of `PUT` and `PATCH`: an omitted member keeps its value, `null` removes it, and what was read can be
//! sent back. A handler reads the body into an `Edit`, which the ledger merges with the stored entity.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;
use utoipa::ToSchema;

use super::body::JsonBody;
use crate::wire::fields::{Members, known_members, unknown_members};

/// A JSON object whose members keep their text, so that no amount becomes a float.
pub type RawObject = BTreeMap<String, Box<RawValue>>;

/// Declares the schema of a change: that of the body which creates the entity, without its required members.
macro_rules! change_schema {
    ($name:ident of $body:ident) => {
        pub struct $name;

        impl utoipa::PartialSchema for $name {
            fn schema() -> utoipa::openapi::RefOr<utoipa::openapi::Schema> {
                let mut schema = <$body<'static> as utoipa::PartialSchema>::schema();
                if let utoipa::openapi::RefOr::T(utoipa::openapi::Schema::Object(object)) = &mut schema {
                    object.required.clear();
                }
                schema
            }
        }

        impl utoipa::ToSchema for $name {
            fn schemas(all: &mut Vec<(String, utoipa::openapi::RefOr<utoipa::openapi::Schema>)>) {
                <$body<'static> as utoipa::ToSchema>::schemas(all);
            }
        }
    };
}
pub(crate) use change_schema;

impl JsonBody {
    /// Returns the body without the members that only the entity's view has.
    pub fn without_read_only<'a, Body: Deserialize<'a> + Members, View: ToSchema>(self) -> JsonBody {
        if unknown_members::<Body>(self.bytes()).is_empty() {
            return self;
        }
        let mut parts = Vec::new();
        View::schemas(&mut parts);
        let (view, parts) = (serde_json::json!(View::schema()), serde_json::json!(BTreeMap::from_iter(parts)));
        let known = known_members::<Body>();
        // A body that is no object is rejected when it is parsed.
        let Ok(mut members) = self.parse::<RawObject>() else { return self };
        members.retain(|name, _| known.contains(&name.as_str()) || !has_member(&view, &parts, name));
        JsonBody::new(serde_json::to_vec(&members).expect("JSON values have a JSON form").into())
    }
}

/// Returns whether a schema has a member. `parts` are the schemas that it may refer to.
fn has_member(schema: &Value, parts: &Value, name: &str) -> bool {
    let referred = schema["$ref"].as_str().and_then(|path| parts.get(path.rsplit('/').next()?));
    let mut flattened = schema["allOf"].as_array().into_iter().flatten().chain(referred);
    schema["properties"].get(name).is_some() || flattened.any(|part| has_member(part, parts, name))
}
