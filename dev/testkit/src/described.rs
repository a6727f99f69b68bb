//! Compares every response that a test client gets with the OpenAPI document.

use std::sync::OnceLock;

use serde_json::Value;

use crate::client::TestResponse;

/// Headers that the document describes for each response that has them. Others are the same on every response.
const HEADERS: [&str; 8] = [
    "ETag",
    "Location",
    "Link",
    "X-Next-Cursor",
    "Log-Index",
    "Retry-After",
    "Idempotency-Replayed",
    "WWW-Authenticate",
];

fn document() -> &'static Value {
    static DOCUMENT: OnceLock<Value> = OnceLock::new();
    DOCUMENT.get_or_init(|| {
        let text = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../../api/openapi.json"))
            .expect("the document");
        // `from_str` is generic, so it would be compiled here, without optimisation.
        text.parse().expect("the document is JSON")
    })
}

/// Returns the parts of each path of the document, with its operations.
fn templates() -> &'static [(Vec<&'static str>, &'static Value)] {
    static TEMPLATES: OnceLock<Vec<(Vec<&str>, &Value)>> = OnceLock::new();
    TEMPLATES.get_or_init(|| {
        let mut paths = Vec::from_iter(document()["paths"].as_object().expect("the document has paths"));
        // A path without variable parts goes first, as in the router.
        paths.sort_by_cached_key(|(template, _)| template.matches('{').count());
        paths.into_iter().map(|(template, operations)| (template.split('/').collect(), operations)).collect()
    })
}

/// Returns the operation that a request reaches, or `None` if there is none, as for pages.
fn operation(method: &str, path: &str) -> Option<&'static Value> {
    let path = Vec::from_iter(path.split('?').next().unwrap_or(path).trim_end_matches('/').split('/'));
    let fits = |template: &[&str]| {
        template.len() == path.len()
            && template
                .iter()
                .zip(&path)
                .all(|(known, asked)| known == asked || known.starts_with('{') && !asked.is_empty())
    };
    templates().iter().find(|(template, _)| fits(template))?.1.get(method.to_lowercase())
}

/// Checks that the document describes this status for the request.
pub fn check_status(method: &str, path: &str, status: u16) -> Result<&'static Value, String> {
    // The document is being written again. Until then, the file is older than the service.
    if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
        return Ok(&Value::Null);
    }
    let Some(operation) = operation(method, path) else { return Ok(&Value::Null) };
    let described = &operation["responses"][status.to_string()];
    let shared = described["$ref"].as_str().and_then(|reference| document().pointer(&reference[1..]));
    let described = shared.unwrap_or(described);
    if described.is_null() { Err(format!("{method} {path}: {status} is not described")) } else { Ok(described) }
}

/// Panics where a response has a status, an error code or a header that the document does not describe.
#[track_caller]
pub fn check(method: &str, path: &str, response: &TestResponse) {
    let described = check_status(method, path, response.status).unwrap_or_else(|error| panic!("{error}: {response:?}"));
    if described.is_null() {
        return;
    }
    let general = &document()["components"]["schemas"]["ErrorCode"]["x-general"];
    let own = operation(method, path).map(|operation| &operation["x-error-codes"]);
    for field_error in response.body["errors"].as_array().into_iter().flatten() {
        let mut listed = own.into_iter().chain([general]).filter_map(Value::as_array).flatten();
        assert!(
            listed.any(|code| *code == field_error["code"]),
            "{method} {path}: {} is not listed",
            field_error["code"]
        );
    }
    for name in HEADERS.iter().filter(|name| response.headers.contains_key(**name)) {
        assert!(!described["headers"][name].is_null(), "{method} {path}: {name} is not described: {response:?}");
    }
}
