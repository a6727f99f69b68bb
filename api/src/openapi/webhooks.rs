//! The requests that the notifications service posts to webhooks, one for each type of event.

use holdfast_events::wire::{ALL, definitions};
use holdfast_ledger::event::EventType;
use serde_json::{Map, Value, json};

/// The headers of Standard Webhooks.
const HEADERS: [(&str, &str); 3] = [
    ("webhook-id", "The id of the event; the same in every retry"),
    ("webhook-timestamp", "The time of this attempt, in seconds since the Unix epoch"),
    ("webhook-signature", "`v1,` and the HMAC-SHA256 of id, timestamp and body; one for each valid secret"),
];

/// Returns the document's `webhooks`.
pub fn describe() -> Value {
    let described = ALL.iter().map(|event_type| (event_type.name().to_string(), json!({"post": post(*event_type)})));
    Value::Object(described.collect::<Map<_, _>>())
}

fn post(event_type: EventType) -> Value {
    let mut data = definitions::schema(event_type);
    let members = data.as_object_mut().expect("the schema of an event is an object");
    members.retain(|name, _| !["$schema", "$id", "title"].contains(&name.as_str()));
    let summary = members.remove("description");
    let parameters = HEADERS.map(|(name, description)| {
        json!({"name": name, "in": "header", "required": true, "description": description, "schema": {"type": "string"}})
    });
    let body = json!({
        "type": "object",
        "required": ["type", "timestamp", "id", "subject", "version", "seq", "data"],
        "properties": {
            "type": {"type": "string", "const": event_type.name()},
            "timestamp": {"$ref": "#/components/schemas/Time"},
            "id": {"type": "string", "description": "The id of the event, for recognising a repeated delivery"},
            "subject": {"$ref": "#/components/schemas/EntityId"},
            "version": {"type": "integer", "minimum": 0, "description": "The version of the subject after the change"},
            "seq": {"type": "string", "description": "The number of the event among all events"},
            "data": data,
        },
    });
    json!({
        "summary": summary,
        "parameters": parameters,
        "requestBody": {"required": true, "content": {"application/json": {"schema": body}}},
        "responses": {
            "2XX": {"description": "The event is delivered"},
            "410": {"description": "The webhook is disabled, until an operator enables it"},
            "default": {"description": "The delivery is retried with backoff"},
        },
    })
}
