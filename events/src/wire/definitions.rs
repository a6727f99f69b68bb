//! The JSON Schema of each type of event, generated from [`super::types`]. A schema has no references, so that a
//! validator needs only one file.

use holdfast_ledger::event::EventType;
use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, Schema};
use serde_json::{Map, Value, json};

use super::types::{Category, Expiration, Order, Payment, Place, Show, Ticket, User, UserRequest};
use super::{ALL, parts};

/// The version of every schema. Fields may be added to it. Any other change needs a new version.
pub const SCHEMA_VERSION: u32 = 1;

/// Returns the id of a schema, such as `urn:holdfast:schema:ticket:created:1`.
pub fn schema_id(event_type: EventType) -> String {
    format!("urn:holdfast:schema:{}:{SCHEMA_VERSION}", event_type.name())
}

/// Returns the file name of a schema, such as `ticket-created.v1.json`.
pub fn schema_file(event_type: EventType) -> String {
    let (aggregate, happened) = parts(event_type);
    format!("{aggregate}-{happened}.v{SCHEMA_VERSION}.json")
}

/// Returns the JSON Schema (2020-12) of a type's body.
pub fn schema(event_type: EventType) -> Value {
    let body = body_schema(event_type);
    let mut schema = Map::new();
    schema.insert("$schema".into(), json!("https://json-schema.org/draft/2020-12/schema"));
    schema.insert("$id".into(), json!(schema_id(event_type)));
    schema.insert("title".into(), json!(event_type.name()));
    schema.insert("description".into(), json!(description(event_type)));
    for (key, value) in body.as_object().expect("a struct's schema is an object") {
        if !["$schema", "title", "description"].contains(&key.as_str()) {
            schema.insert(key.clone(), value.clone());
        }
    }
    let mut schema = Value::Object(schema);
    tidy(&mut schema);
    // Sorted, so that the files do not depend on the build's map ordering.
    schema.sort_all_objects();
    schema
}

/// Returns the name of a type in programming languages, such as `TicketCreated`.
pub fn type_name(event_type: EventType) -> String {
    let mut name = String::new();
    for word in event_type.name().split([':', '_']) {
        let (first, rest) = word.split_at(1);
        name.push_str(&first.to_uppercase());
        name.push_str(rest);
    }
    name
}

/// Returns the name of a type's body, such as `Order`. Types with the same name have the same fields.
pub fn body_name(event_type: EventType) -> String {
    body_schema(event_type).get("title").and_then(Value::as_str).expect("a struct's schema has its name").into()
}

/// Returns the table of all types for the documentation: name, meaning, and the fields of the body.
pub fn table() -> String {
    let mut table = String::from("| type | meaning | fields |\n|---|---|---|\n");
    for event_type in ALL {
        let schema = schema(*event_type);
        let required: Vec<&str> =
            schema["required"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
        let optional = schema["properties"].as_object().into_iter().flat_map(|properties| properties.keys());
        let optional = optional.filter(|name| !required.contains(&name.as_str())).map(|name| format!("{name}?"));
        let fields: Vec<String> = required.iter().map(|name| name.to_string()).chain(optional).collect();
        let row = format!("| `{}` | {} | {} |\n", event_type.name(), description(*event_type), fields.join(", "));
        table.push_str(&row);
    }
    table
}

/// Describes a type of event in one sentence.
pub(super) fn description(event_type: EventType) -> &'static str {
    match event_type {
        EventType::TicketCreated => "A ticket was put on sale.",
        EventType::TicketUpdated => "A ticket changed: its listing, its buyer or its lock, or it was withdrawn.",
        EventType::OrderCreated => "A buyer locked tickets.",
        EventType::OrderUpdated => {
            "An order changed: it has a new deadline or new codes, its payment has begun, or its buyer has asked for a refund."
        }
        EventType::OrderCancelled => "An order ended without a sale. Its tickets are free again.",
        EventType::OrderCompleted => "An order was paid. Its tickets are sold.",
        EventType::OrderReinstated => {
            "An expired order is complete after all: a late payment found its tickets still free."
        }
        EventType::ExpirationComplete => "A lock expired. Accompanies order:cancelled, with its version.",
        EventType::PaymentRequested => "A buyer asked to pay.",
        EventType::PaymentCreated => "A payment was authorised and completed its order. The money is captured next.",
        EventType::PaymentUpdated => "A payment changed its status.",
        EventType::RefundRequested => "A payer is owed money for tickets or an amount. A free ticket's refund is done.",
        EventType::RefundRecorded => {
            "A refund that began at the provider, or before cluster version 7, has its record."
        }
        EventType::RefundUpdated => "A refund changed its status, or its amount shrank.",
        EventType::UserCreated => "A user signed up.",
        EventType::UserUpdated => "An account changed.",
        EventType::UserApiKeyCreated => "An API key was created for an account.",
        EventType::OrderExchanged => "Staff have replaced tickets of a paid order with others, at the same prices.",
        EventType::UserNotified => {
            "There is news about the user's payouts or bank account, or about tickets that a seller sends."
        }
        EventType::UserResaleOffered => "Enough tickets are listed for resale in a category for which the user waits.",
        EventType::UserTicketsMoved => "A correction has moved tickets from this user's address to another.",
        EventType::UserTicketsRequested => "A user's tickets are to be sent to their address again.",
        EventType::UserSalesSummarised => "A seller's daily summary of sales is complete.",
        EventType::UserBanned => "An account was banned. Its tokens are no longer valid.",
        EventType::UserResetRequested => "A user asked for a link to choose a new password.",
        EventType::UserVerificationRequested => "A user asked for a link to confirm their address.",
        EventType::UserStaffInvited => "An organiser invited an address to their staff.",
        EventType::UserContactRequested => "An organiser's contact address is to be confirmed by a link.",
        EventType::UserTestEmailRequested => "An operator asked for an email that tests the mail server.",
        EventType::LineJoined => "A buyer joined the line for a ticket that another buyer has.",
        EventType::LineOffered => "The ticket is free again, and offered to the next buyer in line.",
        EventType::LineTaken => "The buyer with the offer has locked the ticket.",
        EventType::LineLeft => "A place in the line ended: the buyer left, or the ticket is no longer for sale.",
        EventType::LinePassed => "An offer expired, and the next buyer in line gets it.",
        EventType::ShowCreated => "An organiser drafted a show.",
        EventType::ShowUpdated => "A show was published, or its details or picture changed.",
        EventType::ShowMoved => {
            "A published show has a new start or place, or is another event. Each sold ticket is updated next."
        }
        EventType::ShowDeleted => "A draft was deleted, with its categories and tickets.",
        EventType::CategoryDeleted => "A category without sales was deleted, with its tickets.",
        EventType::ShowCancelled => "A show was cancelled for good. Its locks are ended and its payers refunded next.",
        EventType::NoticeCreated => "A payer or holder is told of a cancellation, a move, a message or a reminder.",
        EventType::CategoryCreated => "A show has a new category of seats or standing tickets.",
        EventType::CategoryUpdated => "The name, prices, capacity, days or entry of a category changed.",
        EventType::TransferOffered => "A holder offered tickets to whoever has the transfer's link.",
        EventType::TransferAccepted => "The tickets have a new holder and new codes. The old codes are void.",
        EventType::TransferCancelled => "A transfer ended without a new holder. The sender's codes are unchanged.",
        EventType::TransferVoided => {
            "The named ticket was taken from its recipient, because its payer got the money back."
        }
        EventType::ResaleListed => "A payer listed a ticket for resale, as a new ticket. The old code is suspended.",
        EventType::ResaleSold => "The listing has the seat. The old ticket is retired, and its payer is refunded.",
        EventType::ResaleEnded => "A resale ended without a sale. The old code is no longer suspended.",
        EventType::OrderRefunded => {
            "Money of an order was returned: all of it, or a part while the order stays complete."
        }
    }
}

fn body_schema(event_type: EventType) -> Schema {
    match event_type {
        EventType::TicketCreated | EventType::TicketUpdated => of::<Ticket>(),
        EventType::OrderCreated
        | EventType::OrderUpdated
        | EventType::OrderCancelled
        | EventType::OrderCompleted
        | EventType::OrderReinstated
        | EventType::OrderExchanged
        | EventType::OrderRefunded => of::<Order>(),
        EventType::ExpirationComplete => of::<Expiration>(),
        EventType::RefundRequested | EventType::RefundUpdated | EventType::RefundRecorded => {
            of::<super::types::Refund>()
        }
        EventType::PaymentRequested | EventType::PaymentCreated | EventType::PaymentUpdated => of::<Payment>(),
        EventType::UserSalesSummarised => of::<User>(),
        EventType::UserCreated
        | EventType::UserUpdated
        | EventType::UserBanned
        | EventType::UserApiKeyCreated
        | EventType::UserTicketsMoved
        | EventType::UserResaleOffered
        | EventType::UserNotified
        | EventType::UserTicketsRequested => of::<User>(),
        EventType::UserResetRequested | EventType::UserVerificationRequested => of::<UserRequest>(),
        EventType::UserStaffInvited | EventType::UserContactRequested | EventType::UserTestEmailRequested => {
            of::<UserRequest>()
        }
        EventType::LineJoined
        | EventType::LineOffered
        | EventType::LineTaken
        | EventType::LineLeft
        | EventType::LinePassed => of::<Place>(),
        EventType::ShowCreated | EventType::ShowUpdated | EventType::ShowMoved => of::<Show>(),
        EventType::ShowCancelled | EventType::ShowDeleted => of::<Show>(),
        EventType::NoticeCreated => of::<super::types::Notice>(),
        EventType::CategoryCreated | EventType::CategoryUpdated | EventType::CategoryDeleted => of::<Category>(),
        EventType::TransferOffered
        | EventType::TransferAccepted
        | EventType::TransferCancelled
        | EventType::TransferVoided => of::<super::types::Transfer>(),
        EventType::ResaleListed | EventType::ResaleSold | EventType::ResaleEnded => of::<super::types::Resale>(),
    }
}

fn of<T: JsonSchema>() -> Schema {
    let settings = SchemaSettings::draft2020_12().for_serialize().with(|settings| settings.inline_subschemas = true);
    settings.into_generator().into_root_schema_for::<T>()
}

/// Adapts a schema to the serialised form: absent fields are left out and never null, and Rust's own formats are
/// dropped. A 64-bit number gets OpenAPI's format, because generators take 32 bits without one.
fn tidy(schema: &mut Value) {
    match schema {
        Value::Object(members) => {
            match members.get("format").and_then(Value::as_str) {
                Some("uint64") => drop(members.insert("format".into(), json!("int64"))),
                Some("uint32" | "uint16") => drop(members.remove("format")),
                _ => {}
            }
            if members.get("type") == Some(&json!("object")) {
                leave_out_null(members);
            }
            members.values_mut().for_each(tidy);
        }
        Value::Array(items) => items.iter_mut().for_each(tidy),
        _ => {}
    }
}

fn leave_out_null(object: &mut Map<String, Value>) {
    let required: Vec<Value> = object.get("required").and_then(Value::as_array).cloned().unwrap_or_default();
    let Some(properties) = object.get_mut("properties").and_then(Value::as_object_mut) else { return };
    for (name, property) in properties.iter_mut().filter(|(name, _)| !required.contains(&json!(name))) {
        let members = property.as_object_mut().unwrap_or_else(|| panic!("{name}: a property's schema is an object"));
        members.remove("default");
        if let Some(Value::Array(choices)) = members.remove("anyOf") {
            let chosen = choices.into_iter().find(|choice| choice.get("type") != Some(&json!("null")));
            let chosen = chosen.and_then(|choice| choice.as_object().cloned()).expect("one choice that is not null");
            for (key, value) in chosen {
                members.entry(key).or_insert(value);
            }
        }
        if let Some(Value::Array(values)) = members.get_mut("enum") {
            values.retain(|value| !value.is_null());
        }
        if let Some(Value::Array(types)) = members.get("type") {
            let kind = types.iter().find(|kind| *kind != "null").cloned();
            members.insert("type".into(), kind.unwrap_or_else(|| panic!("{name}: a type beside null")));
        }
    }
}
