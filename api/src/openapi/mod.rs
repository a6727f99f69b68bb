//! The OpenAPI 3.1 document: the requests and responses of every route, generated from the routes themselves.
//!
//! A handler is registered with its description in one step (`routes!`), so every route has one. This
//! file adds what all operations have in common: an id, path parameters, headers, error responses, and the security
//! schemes. A test compares the document in the repository with this one, so that a change of the API shows as a diff.
//! Another compares each response in the tests with its description.
//!
//! Nothing here validates requests. The handlers do.

mod docs;
mod error_codes;
mod read_only;
mod requests;
mod webhooks;

use std::collections::BTreeMap;
use std::sync::{Mutex, OnceLock};

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use http::header;
use serde_json::{Map, Value, json};

use crate::app::App;
use crate::extract::declared::{ApiRoutes, Declarations, Load, Need, RouteNotes, routes};
use crate::extract::session;
use crate::wire::error::FieldError;
use crate::wire::shapes::Problem;

const METHODS: [&str; 5] = ["get", "put", "post", "delete", "patch"];
/// Schemas of entities whose responses have an entity tag.
const TAGGED: [&str; 10] = [
    "/Season",
    "/Show",
    "/Category",
    "/Ticket",
    "/Order",
    "/Payment",
    "/OpenPayment",
    "/ServicePayment",
    "/OwnAccount",
    "/AccountReport",
];
/// The path parameters that are entity ids. Others are strings.
const ID_PARTS: [&str; 3] = ["id", "categoryId", "sellerId"];

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(show), Need::SignIn, Load::Exempt)
        .route(routes!(docs::page), Need::SignIn, Load::Exempt)
        .route(routes!(docs::file), Need::SignIn, Load::Exempt)
}

/// `GET /api/openapi.json`: returns the OpenAPI 3.1 document of this API.
#[utoipa::path(
    get, path = "/api/openapi.json", tag = "interface",
    responses((status = 200, description = "The document", body = serde_json::Value))
)]
async fn show(State(app): State<App>) -> Response {
    let headers = [(header::CONTENT_TYPE, "application/json"), (header::CACHE_CONTROL, "no-cache")];
    // Building it for the first request takes long enough to delay the other requests of a thread.
    let cookie = session::cookie_name(&app);
    let document = holdfast_raft::runtime::blocking(move || document(cookie)).await;
    (headers, document).into_response()
}

/// Describes all routes. The router passes it in, because this module is below the router.
static DESCRIBE: OnceLock<fn() -> ApiRoutes> = OnceLock::new();

/// Sets the function that describes all routes. It is called when the document is first requested.
pub fn describe_with(describe: fn() -> ApiRoutes) {
    DESCRIBE.get_or_init(|| describe);
}

/// Returns the encoded document. Only the name of the session's cookie differs between services with and without HTTPS.
pub fn document(session_cookie: &'static str) -> Bytes {
    static DOCUMENTS: Mutex<BTreeMap<&str, Bytes>> = Mutex::new(BTreeMap::new());
    let encode = || {
        let describe = DESCRIBE.get().expect("the router sets it before it serves");
        let routes = describe();
        let (declared, described) = (routes.declarations(), routes.into_description());
        let mut document = serde_json::to_value(described).expect("an OpenAPI document has a JSON form");
        complete(&mut document, &declared);
        document["components"]["securitySchemes"]["session"]["name"] = json!(session_cookie);
        let mut text = serde_json::to_vec_pretty(&document).expect("JSON has a text form");
        text.push(b'\n');
        Bytes::from(text)
    };
    let mut documents = DOCUMENTS.lock().expect("nothing panics while it holds the documents");
    documents.entry(session_cookie).or_insert_with(encode).clone()
}

/// Response headers that many operations share: name, type and description.
const HEADERS: [(&str, &str, &str); 8] = [
    ("X-Request-Id", "string", "The id of the request, for support and log correlation"),
    ("Log-Index", "integer", "The log index that the response reflects: send it as Min-Index to read your writes"),
    ("Link", "string", "The URL of the next page, with rel=next"),
    ("X-Next-Cursor", "string", "The cursor of the next page; absent on the last"),
    ("ETag", "string", "For If-None-Match and If-Match; it begins with the version"),
    ("Idempotency-Replayed", "string", "true: this replays the response to an earlier request with the same key"),
    ("WWW-Authenticate", "string", "Bearer"),
    ("Retry-After", "integer", "Seconds after which the request may be retried"),
];

/// Adds the parts that every operation has.
fn complete(document: &mut Value, declared: &Declarations) {
    document["openapi"] = json!("3.1.0");
    document["info"] = json!({
        "title": "Holdfast",
        "description": "A distributed ledger for tickets. Amounts are decimal numbers, times RFC 3339 in UTC, ids 24 hex digits.",
        "version": env!("CARGO_PKG_VERSION"),
        "license": {"name": "Apache-2.0 OR MIT", "identifier": "Apache-2.0 OR MIT"},
    });
    webhooks::describe(document);
    let components = member(document, "components");
    let schemas = member(components, "schemas");
    schemas["Problem"] = serde_json::to_value(<Problem as utoipa::PartialSchema>::schema()).expect("a schema is JSON");
    schemas["Complaint"] =
        serde_json::to_value(<FieldError as utoipa::PartialSchema>::schema()).expect("a schema is JSON");
    schemas["Complaint"]["properties"]["code"] = json!({"$ref": "#/components/schemas/ErrorCode"});
    schemas["ErrorCode"] = error_codes::schema();
    components["securitySchemes"] = json!({
        "session": {"type": "apiKey", "in": "cookie", "name": "session",
            "description": "The cookie that a sign-in sets: session, or __Host-session if the service is reached by HTTPS."},
        "bearer": {"type": "http", "scheme": "bearer", "bearerFormat": "JWT",
            "description": "The same token in the Authorization header."},
        "apiKey": {"type": "http", "scheme": "bearer", "bearerFormat": "hfk_…",
            "description": "The token of an API key, with which a client acts for a user. The scopes are read, sell and buy."},
        "gate": {"type": "apiKey", "in": "header", "name": "Gate-Token",
            "description": "The token in a gate's link. It allows scanning at one door, and nothing else."},
        "service": {"type": "http", "scheme": "bearer", "bearerFormat": "JWT",
            "description": "A token that a registered service has signed with its own key."},
    });
    components["headers"] = HEADERS
        .iter()
        .map(|(name, kind, description)| {
            (name.to_string(), json!({"description": description, "schema": {"type": kind}}))
        })
        .collect::<Map<_, _>>()
        .into();
    let mut shared = Map::new();
    for (method, path, rules, notes) in declared {
        let method = method.as_str().to_lowercase();
        complete_operation(&method, path, rules.need, notes, &mut document["paths"][path][&method], &mut shared);
    }
    document["components"]["responses"] = Value::Object(shared);
    requests::complete_schemas(document);
    read_only::mark(document);
}

/// Completes one operation. Responses that many operations have go to `shared`, and the operation refers to them.
fn complete_operation(
    method: &str,
    path: &str,
    need: Need,
    notes: &RouteNotes,
    operation: &mut Value,
    shared: &mut Map<String, Value>,
) {
    operation["operationId"] = json!(operation_id(method, path));
    let codes = error_codes::of_operation(path, &notes.errors);
    operation["x-error-codes"] = json!(codes);
    describe(operation);
    name_parts(path, operation);
    let takes_key = takes_header(operation, "Idempotency-Key");
    if takes_key && !takes_header(operation, "If-Match") {
        let schema = json!({"type": ["string", "null"]});
        let description = "Applies the change only if the entity still has this entity tag; otherwise 412.";
        let parameter = json!({"name": "If-Match", "in": "header", "description": description, "required": false, "schema": schema});
        operation["parameters"].as_array_mut().expect("it has the key's").push(parameter);
    }
    requests::add_common_headers(method, need, notes, operation);
    let mut failures = common_failures(method, path, &codes, operation);
    // An `If-Match` that cannot match still gets its 412.
    requests::complete_parameters(notes, operation);
    requests::simplify_optional_body(operation);
    let responses = member(operation, "responses");
    failures.retain(|(status, _)| responses.get(*status).is_none());
    for (status, description) in &failures {
        responses[*status] = json!({"description": description,
            "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Problem"}}}});
    }
    describe_headers(responses, takes_key);
    for (status, _) in failures {
        let name = format!("{}{}", if takes_key { "Keyed" } else { "Problem" }, status.replace("default", "Other"));
        let reference = json!({"$ref": format!("#/components/responses/{name}")});
        shared.insert(name, std::mem::replace(&mut responses[status], reference));
    }
    // The HTTP server sends this before it has read a request, so it has neither a body nor our headers.
    responses["431"] = json!({"description": "The URL and the headers are too long together"});
    // The cookie and the bearer token grant the same access. Both name the required role. An API key needs a scope.
    let ways = operation["security"].as_array().cloned().unwrap_or_default();
    let (open, ways): (Vec<Value>, Vec<Value>) = ways.into_iter().partition(is_open);
    if let Some(roles) = ways.first().and_then(|way| way.get("session")).cloned() {
        let key = Some(need.scopes()).filter(|scopes| !scopes.is_empty());
        let key = key
            .into_iter()
            .chain((need == Need::SellOrRead).then(|| Need::Read.scopes()))
            .chain((need == Need::BuyOrSell).then(|| Need::Sell.scopes()))
            .map(|scopes| json!({"apiKey": scopes}));
        let signed_in = [json!({"session": roles}), json!({"bearer": roles})];
        let security = open.into_iter().chain(signed_in).chain(key).chain(ways.into_iter().skip(1)).collect();
        operation["security"] = Value::Array(security);
    }
}

/// Returns whether a security requirement is the empty one, which needs no sign-in. Operations with optional
/// authentication list it alongside the others, because generated clients send a token only where the document asks for
/// it.
fn is_open(way: &Value) -> bool {
    way.as_object().is_some_and(Map::is_empty)
}

/// Returns the error responses that follow from an operation's kind and its codes, as statuses and descriptions.
fn common_failures(method: &str, path: &str, codes: &[&str], operation: &Value) -> Vec<(&'static str, &'static str)> {
    let is_secured = operation["security"].get(0).is_some_and(|way| !is_open(way));
    let has_body = operation.get("requestBody").is_some();
    let takes_input = operation.get("parameters").is_some() || has_body;
    let changes = method != "get";
    let failures = [
        (takes_input || changes, "400", "The request is invalid: `errors` lists each error and its field"),
        (is_secured, "401", "The caller is not signed in, or a ticket, order or payment belongs to another user"),
        (is_secured || changes, "403", "The caller may not do this, or the request came from another site"),
        (path.contains('{'), "404", "The resource does not exist"),
        (
            is_secured && changes || path.starts_with("/api/shows"),
            "409",
            "The request conflicts with the current state: see `code`",
        ),
        (false, "410", "The resource is gone: see `code`"),
        (takes_header(operation, "If-Match"), "412", "It has changed since the version in If-Match"),
        (changes, "408", "The body did not arrive"),
        (changes, "413", "The body is too large"),
        (has_body, "415", "The body is not sent as application/json"),
        (takes_header(operation, "Idempotency-Key"), "422", "This Idempotency-Key was used for another request"),
        (true, "429", "Too many requests: see Retry-After"),
        (true, "503", "Temporarily unavailable: `done` tells whether the request was executed; see Retry-After"),
        (true, "default", "Any other error"),
    ];
    let of_codes = error_codes::statuses(codes);
    let given =
        failures.into_iter().filter(|(is_given, status, _)| *is_given || of_codes.iter().any(|it| it == status));
    given.map(|(_, status, text)| (status, text)).collect()
}

fn takes_header(operation: &Value, name: &str) -> bool {
    let parameters = operation["parameters"].as_array().into_iter().flatten();
    parameters.into_iter().any(|parameter| parameter["in"] == "header" && parameter["name"] == name)
}

/// Adds the headers that all responses of a kind have, in addition to those that a handler has described itself.
fn describe_headers(responses: &mut Value, takes_key: bool) {
    for (status, response) in responses.as_object_mut().into_iter().flatten() {
        let is_list = response.pointer("/content/application~1json/schema/type").is_some_and(|kind| kind == "array");
        let is_success = status.starts_with('2');
        let is_tagged = response
            .pointer("/content/application~1json/schema/$ref")
            .and_then(Value::as_str)
            .is_some_and(|shown| TAGGED.iter().any(|name| shown.ends_with(name)));
        let headers = member(response, "headers");
        let mut add = |name: &str| {
            if headers.get(name).is_none() {
                headers[name] = json!({"$ref": format!("#/components/headers/{name}")});
            }
        };
        add("X-Request-Id");
        add("Log-Index");
        if is_success && is_list {
            add("Link");
            add("X-Next-Cursor");
        }
        if is_success && is_tagged || status == "304" {
            add("ETag");
        }
        if takes_key && status != "429" && status != "503" {
            add("Idempotency-Replayed");
        }
        match status.as_str() {
            "401" => add("WWW-Authenticate"),
            "400" | "409" | "429" | "503" => add("Retry-After"),
            _ => {}
        }
    }
}

/// Returns the id of an operation. `post` and `/api/orders/{id}/extend` make `postOrdersIdExtend`, which is unique, as
/// method and path are.
fn operation_id(method: &str, path: &str) -> String {
    let parts = path.split(|c: char| !c.is_ascii_alphanumeric()).filter(|part| !part.is_empty() && *part != "api");
    let capitalised = parts.map(|part| part[..1].to_ascii_uppercase() + &part[1..]);
    capitalised.fold(method.to_string(), |id, part| id + &part)
}

/// Makes the handler's comment the description, without the leading method and path. Its first clause is the summary.
fn describe(operation: &mut Value) {
    let text_of = |name: &str| operation[name].as_str().unwrap_or_default().replace('\n', " ");
    let text = [text_of("summary"), text_of("description")].join(" ");
    // The comment begins with the method and path in backticks, and perhaps the body.
    let mut text = text.trim();
    while let Some((_, rest)) = text.strip_prefix('`').and_then(|rest| rest.split_once('`')) {
        text = rest.trim_start_matches([':', ',', ' ']);
    }
    let Some(first) = text.chars().next() else { return };
    let text = first.to_uppercase().collect::<String>() + &text[first.len_utf8()..];
    let end = [": ", ". ", "; "].iter().filter_map(|mark| text.find(mark)).min().unwrap_or(text.len());
    operation["summary"] = json!(text[..end].trim_end_matches('.'));
    operation["description"] = json!(text);
}

/// Declares the path parameters.
fn name_parts(path: &str, operation: &mut Value) {
    let parts = path.split('/').filter_map(|part| part.strip_circumfix('{', '}'));
    for part in parts {
        let schema = if ID_PARTS.contains(&part) {
            json!({"$ref": "#/components/schemas/EntityId"})
        } else {
            json!({"type": "string"})
        };
        let parameter = json!({"name": part, "in": "path", "required": true, "schema": schema});
        match operation.get_mut("parameters").and_then(Value::as_array_mut) {
            Some(parameters) if parameters.iter().any(|known| known["in"] == "path" && known["name"] == part) => {}
            Some(parameters) => parameters.insert(0, parameter),
            None => operation["parameters"] = json!([parameter]),
        }
    }
}

/// Returns a member that is an object, and creates it if it is missing.
fn member<'a>(value: &'a mut Value, name: &str) -> &'a mut Value {
    let object = value.as_object_mut().expect("only objects of the document are completed");
    object.entry(name).or_insert_with(|| Value::Object(Map::new()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operation_ids_are_unique() {
        assert_eq!(operation_id("post", "/api/orders/{id}/extend"), "postOrdersIdExtend");
        assert_eq!(operation_id("get", "/.well-known/jwks.json"), "getWellKnownJwksJson");
    }

    #[test]
    fn a_comment_becomes_summary_and_description() {
        let mut operation = json!({"summary": "`POST /api/orders` `{ticketId}`: locks the tickets, all", "description": "or none. At once."});
        describe(&mut operation);
        assert_eq!(operation["summary"], "Locks the tickets, all or none");
        assert_eq!(operation["description"], "Locks the tickets, all or none. At once.");
    }
}
