//! Responses for unit tests, which name only the members that matter to them.

use holdfast_ledger::id::Id;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

/// Returns the id that a name of at most 12 bytes stands for. An id stands for itself.
pub fn id(name: &str) -> String {
    if name.parse::<Id>().is_ok() {
        return name.into();
    }
    format!("{:0<24}", data_encoding::HEXLOWER.encode(name.as_bytes()))
}

/// Parses a response with these members, whose ids are given as names. Required members that are missing get a value.
pub fn response<T: DeserializeOwned>(mut members: Value) -> T {
    complete(&mut members);
    serde_json::from_value(members).expect("a sample has all required members")
}

fn complete(response: &mut Value) {
    let time = "2026-11-02T16:25:00.000Z";
    let usual = json!({
        "id": "i", "userId": "u", "orderId": "o", "version": 0, "createdAt": time, "serverTime": time, "logIndex": 1,
        "currency": "USD", "amount": 20, "amountMinor": 2_000, "attempt": 1, "orderStatus": "created", "lineLength": 0,
        "priceVersion": 0, "detailsVersion": 0, "state": "valid", "received": false, "issue": 0, "sold": 0,
        "salesRefunded": 0, "earnedMinor": 0, "subjectKind": "user", "previousHash": "", "peerAddr": "",
    });
    let members = response.as_object_mut().expect("an object");
    for (name, value) in usual.as_object().expect("an object") {
        members.entry(name).or_insert_with(|| value.clone());
    }
    for (name, value) in members {
        match value {
            Value::String(text) if name == "id" || name.ends_with("Id") => *text = id(text),
            Value::Array(rows) if name == "tickets" => rows.iter_mut().for_each(complete),
            _ => {}
        }
    }
}
