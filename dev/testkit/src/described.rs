//! Compares every response that a test client gets with the OpenAPI document.

use std::sync::LazyLock;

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

static STORED: LazyLock<Document> = LazyLock::new(|| {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../api/openapi.json");
    Document::new(&std::fs::read_to_string(path).expect("the document"))
});

static GENERATED: LazyLock<Document> =
    LazyLock::new(|| Document::new(&String::from_utf8_lossy(&holdfast_api::openapi_document())));

struct Document {
    root: Value,
    /// Each path with its parts, in the order in which the router tries them.
    templates: Vec<(String, Vec<String>)>,
}

impl Document {
    /// A file that another test is just writing has no operations.
    fn new(text: &str) -> Document {
        // `from_str` is generic, so it would be compiled here, without optimisation.
        let root: Value = text.parse().unwrap_or_default();
        let paths = root["paths"].as_object().into_iter().flatten();
        let mut templates =
            Vec::from_iter(paths.map(|(it, _)| (it.clone(), it.split('/').map(String::from).collect())));
        templates.sort_by_cached_key(|(template, _)| template.matches('{').count());
        Document { root, templates }
    }

    /// Returns the operation that a request reaches, or `None` if there is none, as for pages.
    fn operation(&self, method: &str, path: &str) -> Option<&Value> {
        let path = Vec::from_iter(path.split('?').next().unwrap_or(path).trim_end_matches('/').split('/'));
        let fits = |template: &[String]| {
            template.len() == path.len()
                && template
                    .iter()
                    .zip(&path)
                    .all(|(known, asked)| known == asked || known.starts_with('{') && !asked.is_empty())
        };
        let (template, _) = self.templates.iter().find(|(_, parts)| fits(parts))?;
        self.root["paths"][template].get(method.to_lowercase())
    }

    fn response<'a>(&'a self, operation: &'a Value, status: u16) -> Result<&'a Value, String> {
        let described = &operation["responses"][status.to_string()];
        let shared = described["$ref"].as_str().and_then(|reference| self.root.pointer(&reference[1..]));
        Some(shared.unwrap_or(described)).filter(|it| !it.is_null()).ok_or_else(|| format!("{status} is not described"))
    }

    fn check(&self, operation: &Value, response: &TestResponse) -> Result<(), String> {
        let described = self.response(operation, response.status)?;
        let lists = [&operation["x-error-codes"], &self.root["components"]["schemas"]["ErrorCode"]["x-general"]];
        for field_error in response.body["errors"].as_array().into_iter().flatten() {
            if !lists.into_iter().filter_map(Value::as_array).flatten().any(|code| *code == field_error["code"]) {
                return Err(format!("{} is not listed", field_error["code"]));
            }
        }
        let mut sent = HEADERS.into_iter().filter(|name| response.headers.contains_key(*name));
        sent.find(|name| described["headers"][*name].is_null())
            .map_or(Ok(()), |name| Err(format!("{name} is not described")))
    }
}

/// Runs `check` on the operation of a request. While golden files are updated, the stored document may be outdated, so
/// the generated one decides where the stored one fails. It is too slow to generate in every test.
fn compare(method: &str, path: &str, check: impl Fn(&Document, &Value) -> Result<(), String>) -> Result<(), String> {
    let with = |document: &Document| document.operation(method, path).map(|operation| check(document, operation));
    let mut result = with(&STORED);
    let may_be_outdated = result.as_ref().map_or(path.starts_with("/api/"), Result::is_err);
    if may_be_outdated && std::env::var_os("UPDATE_GOLDENFILES").is_some() {
        result = with(&GENERATED);
    }
    result.unwrap_or(Ok(())).map_err(|error| format!("{method} {path}: {error}"))
}

/// Checks that the document describes this status for the request.
pub fn check_status(method: &str, path: &str, status: u16) -> Result<(), String> {
    compare(method, path, |document, operation| document.response(operation, status).map(drop))
}

/// Panics where a response has a status, an error code or a header that the document does not describe.
#[track_caller]
pub fn check(method: &str, path: &str, response: &TestResponse) {
    if let Err(error) = compare(method, path, |document, operation| document.check(operation, response)) {
        panic!("{error}: {response:?}");
    }
}
