//! What the document says about requests, beyond what a handler's types show: the headers that no handler names,
//! the bounds of query parameters, the operations that take `If-Match`, and the notations that only requests may use.

use std::collections::BTreeSet;

use holdfast_ledger::limits::PAGE_ROWS_MAX;
use serde_json::{Value, json};

use crate::extract::declared::{Need, RouteNotes};
use crate::extract::paging::LONG_PAGE_ROWS_MAX;
use crate::extract::{PARAMETER_CHARACTERS_MAX, SEARCH_CHARACTERS_MAX, SEARCHES};

pub const SCHEMAS: &str = "#/components/schemas/";
/// The request bodies whose times need an offset, because they are not times at a venue.
const WITHOUT_VENUE: [&str; 2] = ["NewRoom", "OfflineScan"];

/// Adds the headers that are read before a handler runs.
pub fn add_common_headers(method: &str, need: Need, notes: &RouteNotes, operation: &mut Value) {
    let roles = operation["security"].as_array().into_iter().flatten().find_map(|way| way["session"].as_array());
    let is_for_staff = roles.is_some_and(Vec::is_empty) && !matches!(need, Need::Buy | Need::DoorCodes);
    let sets_language = notes.starts_session || roles.is_some() && method != "get";
    let mut parameters = operation["parameters"].as_array().cloned().unwrap_or_default();
    let takes_index = parameters.iter().any(|parameter| parameter["name"] == "min-index");
    let (id, text) = (json!({"$ref": format!("{SCHEMAS}EntityId")}), json!({"type": "string"}));
    let headers = [
        (is_for_staff, "Organiser-Id", id, "The organiser for whom a member of staff acts."),
        (
            sets_language,
            "Content-Language",
            text.clone(),
            "The language of the caller's emails, such as `de`, if the shop has it.",
        ),
        (takes_index, "Min-Index", text, "The same as the query parameter `min-index`."),
    ];
    for (_, name, schema, description) in headers.into_iter().filter(|(is_taken, ..)| *is_taken) {
        parameters.push(
            json!({"name": name, "in": "header", "description": description, "required": false, "schema": schema}),
        );
    }
    if !parameters.is_empty() {
        operation["parameters"] = Value::Array(parameters);
    }
}

/// States the bounds of an operation's query parameters, and offers `If-Match` only where a tag can match.
pub fn complete_parameters(notes: &RouteNotes, operation: &mut Value) {
    let Some(parameters) = operation.get_mut("parameters").and_then(Value::as_array_mut) else { return };
    parameters.retain(|parameter| parameter["name"] != "If-Match" || notes.takes_if_match);
    for parameter in parameters.iter_mut().filter(|parameter| parameter["in"] == "query") {
        if parameter["name"] == "limit" {
            let max = if notes.has_long_pages { LONG_PAGE_ROWS_MAX } else { PAGE_ROWS_MAX };
            parameter["schema"] = json!({"type": "integer", "minimum": 1, "maximum": max});
        } else if parameter["schema"]["type"] == "string" && parameter["schema"].get("maxLength").is_none() {
            let is_search = SEARCHES.iter().any(|name| parameter["name"] == *name);
            let max = if is_search { SEARCH_CHARACTERS_MAX } else { PARAMETER_CHARACTERS_MAX };
            parameter["schema"]["maxLength"] = json!(max);
        }
    }
}

/// Describes a body that may be omitted without the alternative `null`, with which generated clients cannot omit it.
pub fn simplify_optional_body(operation: &mut Value) {
    let Some(schema) = operation.pointer_mut("/requestBody/content/application~1json/schema") else { return };
    if let Some([body, null]) = schema["oneOf"].as_array().map(Vec::as_slice)
        && null["type"] == "null"
    {
        *schema = body.clone();
    }
}

/// Gives requests their own schemas where they differ from responses: an amount may be a string, a time may be one at
/// the venue, and a new show has required members.
pub fn complete_schemas(document: &mut Value) {
    let mut responses = document["paths"].clone();
    for item in responses.as_object_mut().into_iter().flat_map(|paths| paths.values_mut()) {
        for operation in item.as_object_mut().into_iter().flat_map(|item| item.values_mut()) {
            *operation = operation["responses"].take();
        }
    }
    let responses = json!([responses, document["webhooks"]]);
    let schemas = &mut document["components"]["schemas"];
    let mut returned = BTreeSet::from(["Problem".to_string()]);
    collect_references(&responses, schemas, &mut returned);
    collect_references(&schemas["Problem"], schemas, &mut returned);
    for (name, schema) in schemas.as_object_mut().into_iter().flatten() {
        if returned.contains(name) {
            redirect(schema, "Amount", "AmountNumber");
        } else if !WITHOUT_VENUE.contains(&name.as_str()) {
            redirect(schema, "Time", "VenueTime");
        }
    }
    schemas["AmountNumber"] = json!({"type": "number", "description": "A decimal with no more decimals than its currency has", "examples": [19.99]});
    schemas["VenueTime"] = json!({
        "type": "string", "maxLength": 256, "examples": ["2031-04-10T19:30"],
        "description": "RFC 3339, or a date and time without an offset, which is read in the venue's time zone",
    });
    schemas["NewShow"] = new_show(&schemas["ShowDetails"]);
    schemas["ShowDetails"]["example"] = json!({"startsAt": "2031-04-10T20:00:00+01:00"});
    redirect(&mut document["paths"]["/api/shows"]["post"]["requestBody"], "ShowDetails", "NewShow");
}

/// Returns the schema of a new show, from that of a change.
fn new_show(details: &Value) -> Value {
    let text = json!({"type": "string"});
    let reference = |name: &str| json!({"$ref": format!("{SCHEMAS}{name}")});
    let required = [
        ("name", text.clone()),
        ("venue", text.clone()),
        ("timeZone", text),
        ("startsAt", reference("VenueTime")),
        ("currency", reference("CurrencyCode")),
    ];
    let mut schema = details.clone();
    schema["required"] = required.iter().map(|(name, _)| *name).collect();
    for (name, mut member) in required {
        if let Some(description) = details["properties"][name].get("description") {
            member["description"] = description.clone();
        }
        schema["properties"][name] = member;
    }
    schema
}

/// Adds the names of the schemas that `value` refers to, directly or through others.
fn collect_references(value: &Value, schemas: &Value, names: &mut BTreeSet<String>) {
    match value {
        Value::String(text) => {
            if let Some(name) = text.strip_prefix(SCHEMAS)
                && names.insert(name.into())
            {
                collect_references(&schemas[name], schemas, names);
            }
        }
        Value::Array(values) => values.iter().for_each(|value| collect_references(value, schemas, names)),
        Value::Object(members) => members.values().for_each(|value| collect_references(value, schemas, names)),
        _ => {}
    }
}

/// Replaces the references to one schema by references to another.
fn redirect(value: &mut Value, from: &str, to: &str) {
    match value {
        Value::String(text) if text.strip_prefix(SCHEMAS) == Some(from) => *text = format!("{SCHEMAS}{to}"),
        Value::Array(values) => values.iter_mut().for_each(|value| redirect(value, from, to)),
        Value::Object(members) => members.values_mut().for_each(|value| redirect(value, from, to)),
        _ => {}
    }
}
