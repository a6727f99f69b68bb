//! The events that the notifications service posts to webhooks. An organiser's page of events has the same schemas.

use holdfast_events::wire::{ALL, definitions};
use holdfast_ledger::event::EventType;
use serde_json::{Map, Value, json};

use super::requests::SCHEMAS;

/// The headers of Standard Webhooks.
const HEADERS: [(&str, &str); 3] = [
    ("webhook-id", "The id of the event; the same in every retry"),
    ("webhook-timestamp", "The time of this attempt, in seconds since the Unix epoch"),
    ("webhook-signature", "`v1,` and the HMAC-SHA256 of id, timestamp and body; one for each valid secret"),
];

/// Adds the document's `webhooks` and the schemas of their events, and gives those to an organiser's page.
pub fn describe(document: &mut Value) {
    let mut webhooks = Map::new();
    let mut for_organisers = Map::new();
    let schemas = &mut document["components"]["schemas"];
    for event_type in ALL.iter().copied() {
        let mut data = definitions::schema(event_type);
        let members = data.as_object_mut().expect("the schema of an event is an object");
        members.retain(|name, _| !["$schema", "$id", "title"].contains(&name.as_str()));
        let summary = members.remove("description");
        let data_name = format!("{}EventData", definitions::body_name(event_type));
        schemas[&data_name] = data;
        let name = format!("{}Event", definitions::type_name(event_type));
        schemas[&name] = event(event_type, &data_name);
        webhooks.insert(event_type.name().into(), json!({"post": post(summary, &name)}));
        if event_type.is_for_organisers() {
            for_organisers.insert(event_type.name().into(), json!(format!("{SCHEMAS}{name}")));
        }
    }
    let choices: Vec<Value> = for_organisers.values().map(|path| json!({"$ref": path})).collect();
    schemas["OrganiserEvent"] =
        json!({"oneOf": choices, "discriminator": {"propertyName": "type", "mapping": for_organisers}});
    schemas["OrganiserEventPage"]["properties"]["events"]["items"] = reference("OrganiserEvent");
    document["webhooks"] = Value::Object(webhooks);
}

fn reference(name: &str) -> Value {
    json!({"$ref": format!("{SCHEMAS}{name}")})
}

fn event(event_type: EventType, data_name: &str) -> Value {
    json!({
        "type": "object",
        "required": ["type", "timestamp", "id", "subject", "version", "seq", "data"],
        "properties": {
            "type": {"type": "string", "const": event_type.name()},
            "timestamp": reference("Time"),
            "id": {"type": "string", "description": "The id of the event, for recognising a repeated delivery"},
            "subject": reference("EntityId"),
            "version": {
                "type": "integer", "format": "int64", "minimum": 0,
                "description": "The version of the subject after the change",
            },
            "seq": {"type": "string", "description": "The number of the event. After a restore, numbers can repeat"},
            "lineage": {
                "type": "integer", "minimum": 0,
                "description": "Rises with each restore. Releases up to 0.6.0 do not send it",
            },
            "data": reference(data_name),
        },
    })
}

fn post(summary: Option<Value>, event_name: &str) -> Value {
    let parameters = HEADERS.map(|(name, description)| {
        json!({"name": name, "in": "header", "required": true, "description": description, "schema": {"type": "string"}})
    });
    json!({
        "summary": summary,
        "parameters": parameters,
        "requestBody": {"required": true, "content": {"application/json": {"schema": reference(event_name)}}},
        "responses": {
            "2XX": {"description": "The event is delivered"},
            "410": {"description": "The webhook is disabled, until an operator enables it"},
            "default": {"description": "The delivery is retried with backoff"},
        },
    })
}
