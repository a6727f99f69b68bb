//! Completes the responses of the tests' cluster, in which a test names only the members that matter to it.

use serde_json::{Value, json};

use super::order;

/// Adds the required members that the response to `call` lacks.
pub fn complete(call: &str, body: &mut Value) {
    let time = "2031-02-03T19:00:00.000Z";
    let usual = match call.split('/').collect::<Vec<_>>()[1..] {
        ["api", "services", "orders", id] => json!({
            "id": id, "status": "created", "version": 0, "createdAt": time, "expiresAt": time, "serverTime": time,
            "expiresInSeconds": 0, "extensionsLeft": 0, "refundRequest": { "askedAt": time },
            "tickets": [{ "title": "", "price": 0, "version": 0 }],
            "refunds": [{
                "id": order(), "version": 0, "status": "done", "reason": "operator", "amount": 0, "amountMinor": 0,
                "tickets": [{}], "createdAt": time,
            }],
        }),
        ["api", "tickets", id] => json!({
            "id": id, "status": "sold", "version": 0, "priceVersion": 0, "detailsVersion": 0, "lineLength": 0,
            "createdAt": time,
        }),
        ["api", "shows", id] => json!({
            "id": id, "kind": "organised", "status": "published", "version": 0, "name": "", "startsAt": time,
            "currency": "USD", "free": 0, "locked": 0, "sold": 0, "resaleAllowed": true,
            "moved": { "refundsEndAt": time }, "picture": { "large": "" },
        }),
        ["api", "services", "users", id, "contact"] => json!({ "id": id }),
        ["api", "services", "problems"] => json!({ "problems": [{ "nodeId": 1 }] }),
        ["api", "services", "webhooks"] => json!([{ "secret": "", "disabled": false, "updatedAt": time }]),
        ["api", "branding"] => json!({ "version": 0, "accent": { "dark": "" } }),
        _ => return,
    };
    fill(body, &usual);
}

/// A usual object only completes one that is there. The element of a usual list completes each of the list.
fn fill(value: &mut Value, usual: &Value) {
    match (value, usual) {
        (Value::Array(rows), Value::Array(usual)) => rows.iter_mut().for_each(|row| fill(row, &usual[0])),
        (Value::Object(members), Value::Object(usual)) => {
            for (name, usual) in usual {
                match members.get_mut(name) {
                    Some(member) => fill(member, usual),
                    None if usual.is_object() => {}
                    None => {
                        drop(members.insert(name.clone(), if usual.is_array() { json!([]) } else { usual.clone() }))
                    }
                }
            }
        }
        _ => {}
    }
}
