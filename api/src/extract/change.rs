//! The one habit of `PUT` and `PATCH`: an omitted member keeps its value, `null` removes it, and what was read can be
//! sent back.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use serde_json::value::{RawValue, to_raw_value};
use utoipa::ToSchema;

use super::body::JsonBody;
use crate::wire::error::ApiError;
use crate::wire::fields::{Members, known_members, unknown_members};

/// A JSON object whose members keep their text, so that no amount becomes a float.
pub type RawObject = BTreeMap<String, Box<RawValue>>;

pub fn raw(value: &impl Serialize) -> Box<RawValue> {
    to_raw_value(value).expect("our values have a JSON form")
}

/// Adds the members of `saved` that a change omits.
pub fn keep_omitted(change: &mut RawObject, saved: &RawValue) {
    for (name, value) in serde_json::from_str::<RawObject>(saved.get()).unwrap_or_default() {
        change.entry(name).or_insert(value);
    }
}

impl JsonBody {
    /// Returns the body with all members of `Body`, taking those that it omits from the entity's view.
    pub fn over<'a, Body: Deserialize<'a> + Members, View: Serialize + ToSchema>(&self, saved: &View) -> JsonBody {
        self.edited(|change| keep_omitted(change, &raw(saved))).without_read_only::<Body, View>()
    }

    /// Rejects a member that neither `Body` nor the view has, before the entity is read.
    pub fn check_members<'a, Body: Deserialize<'a> + Members, View: ToSchema>(&self) -> Result<(), ApiError> {
        let unknown = unknown_members::<Body>(self.edited(|_| ()).without_read_only::<Body, View>().bytes());
        if unknown.is_empty() { Ok(()) } else { Err(unknown.into_error()) }
    }

    /// Returns the body without the members that only the entity's view has.
    pub fn without_read_only<'a, Body: Deserialize<'a> + Members, View: ToSchema>(self) -> JsonBody {
        if unknown_members::<Body>(self.bytes()).is_empty() {
            return self;
        }
        let mut parts = Vec::new();
        View::schemas(&mut parts);
        let (view, parts) = (serde_json::json!(View::schema()), serde_json::json!(BTreeMap::from_iter(parts)));
        let known = known_members::<Body>();
        self.edited(|change| {
            change.retain(|name, _| known.contains(&name.as_str()) || !has_member(&view, &parts, name))
        })
    }

    /// Returns a changed copy. A body that is no object stays as it is, and is rejected when it is parsed.
    pub fn edited(&self, edit: impl FnOnce(&mut RawObject)) -> JsonBody {
        let Ok(mut members) = self.parse::<RawObject>() else { return JsonBody::new(self.bytes().to_vec().into()) };
        edit(&mut members);
        JsonBody::new(raw(&members).get().to_string().into())
    }
}

/// Returns whether a schema has a member. `parts` are the schemas that it may refer to.
fn has_member(schema: &Value, parts: &Value, name: &str) -> bool {
    let referred = schema["$ref"].as_str().and_then(|path| parts.get(path.rsplit('/').next()?));
    let mut flattened = schema["allOf"].as_array().into_iter().flatten().chain(referred);
    schema["properties"].get(name).is_some() || flattened.any(|part| has_member(part, parts, name))
}
