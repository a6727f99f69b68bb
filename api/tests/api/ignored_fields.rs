//! No `PUT` or `PATCH` in the OpenAPI document accepts a field and ignores it, unless the document says so. Each gets
//! other values for every field that its resource shows.

use std::collections::BTreeMap;

use holdfast_events::wire::time::{parse_rfc3339, rfc3339};
use holdfast_testkit::client::{Client, NO_SUCH_ID, nobody};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use crate::changes::example;

/// The fields of a request for which the example's resource rejects every other value.
const FIXED: &[(&str, &str)] = &[
    // These name the question, and the example has only one.
    ("/api/orders/{id}/answers", "/0/questionId"),
    ("/api/orders/{id}/answers", "/0/ticketId"),
    // Another currency needs an amount.
    ("/api/organisers/me/discounts/{id}", "/currency"),
    // The dates have no other category, and the organiser nothing else to renew.
    ("/api/seasons/{id}", "/prices/0/category"),
    ("/api/seasons/{id}", "/renews/seasonId"),
    ("/api/seasons/{id}", "/renews/showId"),
    // A show keeps its currency.
    ("/api/shows/{id}", "/currency"),
    // The organiser has no other production.
    ("/api/organisers/me/discounts/{id}", "/productionId"),
    ("/api/shows/{id}", "/productionId"),
    // The show is published, and its question is a choice.
    ("/api/shows/{id}", "/questions/0/kind"),
    ("/api/shows/{id}", "/questions/0/onReceipt"),
    ("/api/shows/{id}", "/questions/0/per"),
    // The category is a slot, so it has no days and is no add-on.
    ("/api/shows/{id}/categories/{categoryId}", "/days"),
    ("/api/shows/{id}/categories/{categoryId}", "/saleEndsAt"),
    ("/api/shows/{id}/categories/{categoryId}", "/ticketsPerBuyerMax"),
    // The ticket sells after the start.
    ("/api/tickets/{id}", "/delivery"),
];

type Fields<'a> = BTreeMap<&'a str, &'a Value>;

/// Returns a schema, and all that it refers to or consists of.
fn parts<'a>(document: &'a Value, schema: &'a Value) -> Vec<&'a Value> {
    let referred = schema["$ref"].as_str().and_then(|path| document.pointer(&path[1..]));
    let listed = ["allOf", "oneOf"].into_iter().filter_map(|kind| schema[kind].as_array()).flatten();
    let inner = referred.into_iter().chain(listed).chain(schema.get("items"));
    [schema].into_iter().chain(inner.flat_map(|part| parts(document, part))).collect()
}

/// Returns the fields of an object, or of the elements of a list.
fn fields<'a>(document: &'a Value, schema: &'a Value) -> Fields<'a> {
    let properties = parts(document, schema).into_iter().filter_map(|part| part["properties"].as_object());
    properties.flatten().map(|(name, field)| (name.as_str(), field)).collect()
}

/// Returns values other than `shown`, of which a field that can change accepts at least one.
fn other_values(document: &Value, name: &str, schema: &Value, shown: &Value) -> Vec<Value> {
    let listed = parts(document, schema).into_iter().filter_map(|part| part["enum"].as_array()).flatten();
    let listed: Vec<Value> = listed.map(|it| if shown.is_array() { json!([it]) } else { it.clone() }).collect();
    let values = match (name, shown) {
        ("apiVersion" | "entry" | "renews", _) => vec![Value::Null],
        ("bankTransfer", _) => vec![json!({"daysToPay": 3, "percentMax": 30})],
        ("colour", _) => vec![json!("#1c3c8a")],
        ("currency", _) => vec![json!("EUR")],
        ("iban", _) => vec![json!("GB29NWBK60161331926819")],
        ("language", _) => vec![json!("es")],
        ("timeZone", _) => vec![json!("Europe/Paris")],
        ("url", _) => vec![json!("https://example.org/other")],
        (_, Value::Array(list)) if listed.is_empty() => vec![json!(list[..list.len().saturating_sub(1)]), json!(["x"])],
        _ if !listed.is_empty() => listed,
        (_, Value::Bool(flag)) => vec![json!(!flag)],
        (_, Value::Number(number)) => vec![json!(number.as_f64().unwrap() as i64 + 2)],
        (_, Value::String(id)) if id.len() == NO_SUCH_ID.len() && parse_rfc3339(id).is_none() && !id.contains('.') => {
            vec![json!(NO_SUCH_ID)]
        }
        (_, Value::String(text)) => match (parse_rfc3339(text), text.parse::<f64>()) {
            (Some(ms), _) => vec![json!(rfc3339(ms - 60_000)), json!(rfc3339(ms + 60_000))],
            (_, Ok(number)) => vec![json!((number + 1.0).to_string())],
            _ => vec![json!(format!("{text}x"))],
        },
        _ => vec![json!(true), json!(7), json!("x")],
    };
    values.into_iter().filter(|value| value != shown).collect()
}

/// One route with the resource of its example.
struct Trial<'a> {
    document: &'a Value,
    method: String,
    route: &'a str,
    path: String,
    client: Client,
    example: Value,
    /// The fields of the example that every request needs.
    required: Value,
    /// The resource as the last accepted request has left it.
    shown: Value,
    faults: Vec<String>,
}

impl Trial<'_> {
    /// Returns `base` with this value. A field in a list is sent with the whole list.
    fn body(&self, base: &Value, (parent, name): (&str, &str), value: &Value) -> Value {
        let mut body = if self.shown.is_array() { self.shown.clone() } else { base.clone() };
        if let Some(list) = parent.split('/').nth(1).filter(|_| body.is_object()) {
            body[list] = self.shown[list].clone();
        }
        body.pointer_mut(parent).unwrap_or_else(|| panic!("{} needs {parent}", self.route))[name] = value.clone();
        body
    }

    /// Sends other values for one field. `taken` is its schema in the request.
    async fn send_field(&mut self, parent: &str, (name, schema): (&str, &Value), taken: Option<&Value>) {
        // This route returns a ticket, whose own price is not the next one.
        let is_next = self.route.ends_with("/next-price") && name == "price";
        let pointer = if is_next { "/nextPrice".into() } else { format!("{parent}/{name}") };
        let read = |resource: &Value| resource.pointer(&pointer).cloned().unwrap_or_default();
        let is_read_only = taken.is_some_and(|taken| taken["readOnly"] == true);
        let is_writable = taken.is_some() && !is_read_only;
        // Any other field comes with a whole valid change, so that only the field itself can cause a rejection.
        let base = if is_writable { self.required.clone() } else { self.example.clone() };
        let (mut has_changed, mut rejection) = (false, Value::Null);
        for value in other_values(self.document, name, schema, &read(&self.shown)) {
            let body = self.body(&base, (parent, name), &value);
            let response = self.client.send(&self.method, &self.path, Some(body)).await;
            assert!(response.status < 500 && response.status != 429, "{}: {}", self.route, response.body);
            if response.status >= 400 {
                rejection = response.body;
                continue;
            }
            let before = read(&std::mem::replace(&mut self.shown, response.body));
            has_changed = read(&self.shown) != before && (is_writable || read(&self.shown) == value);
            if !has_changed && !is_read_only {
                self.faults.push(format!("{} ignores {value} as {pointer}", self.route));
            }
            break;
        }
        let is_fixed = FIXED.contains(&(self.route, &pointer));
        if is_read_only && (has_changed || !rejection.is_null()) {
            self.faults.push(format!("{} does not ignore the read-only {pointer}: {rejection}", self.route));
        } else if is_writable && has_changed == is_fixed {
            self.faults.push(format!("{} must either change {pointer} or have it in FIXED: {rejection}", self.route));
        }
    }
}

/// Returns the faults of one operation.
async fn faults(document: &Value, (method, route): (&str, &str), request: &Value, resource: &Value) -> Vec<String> {
    let world = World::fresh().await;
    let (mut client, path, mut example) = example(&world, route).await;
    if route.contains("/categories/") {
        (example["days"], example["entry"]) = (Value::Null, json!({"after": 30, "minutes": 30}));
    }
    let mut required = example.clone();
    let method = method.to_uppercase();
    let shown = client.send(&method, &path, Some(required.clone())).await.is(200).body;
    let names: Vec<&Value> =
        parts(document, request).iter().filter_map(|it| it["required"].as_array()).flatten().collect();
    required
        .as_object_mut()
        .into_iter()
        .for_each(|members| members.retain(|name, _| name == "password" || names.contains(&&json!(name))));
    let top = if shown.is_array() { "/0" } else { "" };
    let mut trial = Trial { document, method, route, path, client, example, required, shown, faults: Vec::new() };

    let mut objects = vec![(top.to_string(), fields(document, request), fields(document, resource))];
    for (name, schema) in fields(document, resource) {
        let inner = fields(document, request).get(name).map(|taken| fields(document, taken)).unwrap_or_default();
        if !inner.is_empty() {
            let first = if trial.shown[name].is_object() { "" } else { "/0" };
            objects.push((format!("/{name}{first}"), inner, fields(document, schema)));
        }
    }
    // The fields of a list's element go first, because the list itself is then shortened.
    for (parent, taken, shown) in objects.into_iter().rev() {
        for (name, schema) in &shown {
            trial.send_field(&parent, (name, schema), taken.get(name).copied()).await;
        }
        let unknown = taken.iter().filter(|(name, field)| field["readOnly"] == true && !shown.contains_key(*name));
        trial.faults.extend(unknown.map(|(name, _)| format!("{route} marks {name}, which its resource lacks")));
    }
    trial.faults
}

#[tokio::test(start_paused = true)]
async fn every_field_of_a_resource_changes_or_is_rejected_or_is_marked_as_read_only() {
    let document = nobody().get("/api/openapi.json").await.is(200).body;
    let (mut found, mut operations) = (Vec::new(), 0);
    for (route, item) in document["paths"].as_object().unwrap() {
        for method in ["put", "patch"] {
            let schema = |at: &str| item[method].pointer(&format!("{at}/content/application~1json/schema"));
            if let Some((request, resource)) = schema("/requestBody").zip(schema("/responses/200")) {
                found.extend(faults(&document, (method, route), request, resource).await);
                operations += 1;
            }
        }
    }
    assert!(operations > 20 && found.is_empty(), "{}", found.join("\n"));
}
