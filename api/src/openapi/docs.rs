//! Interactive API documentation: generated from the OpenAPI document, rendered once, and readable without JavaScript.
//!
//! One small script of ours sends the content of a form and shows the response. There is no framework. The whole page
//! is a tenth of the size of the usual viewers, and follows the strictest Content-Security-Policy.

use std::sync::OnceLock;

use askama::Template;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use http::{HeaderValue, header};
use serde_json::{Map, Value};

use super::{METHODS, document};
use crate::extract::PathText;
use crate::wire::error::ApiError;

const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; \
                      base-uri 'none'; form-action 'self'; frame-ancestors 'none'";
/// Maximum depth of an example of a schema.
const EXAMPLE_DEPTH_MAX: usize = 5;
/// The operations of a purchase, in the order in which a storefront sends them.
const PURCHASE: [(&str, &str); 11] = [
    ("get", "/api/shows"),
    ("get", "/api/shows/{id}"),
    ("post", "/api/users/guest"),
    ("post", "/api/shows/{id}/room/tokens"),
    ("get", "/api/shows/{id}/room/turn"),
    ("post", "/api/shows/{id}/room/passes"),
    ("post", "/api/shows/{id}/orders"),
    ("get", "/api/branding"),
    ("post", "/api/payments"),
    ("get", "/api/payments/{id}"),
    ("get", "/api/orders/{id}/tickets"),
];
/// The tags that end the page, in this order, because few clients may use their operations.
const LAST_TAGS: [&str; 2] = ["operators", "services"];

/// `GET /api/docs`: returns the interactive documentation of this API.
#[utoipa::path(
    get, path = "/api/docs", tag = "interface",
    responses((status = 200, description = "The page", body = String, content_type = "text/html"))
)]
pub async fn page() -> Response {
    static PAGE: OnceLock<Bytes> = OnceLock::new();
    let make = || {
        let document = serde_json::from_slice(&document("session")).expect("the document is JSON");
        Bytes::from(Docs::new(&document).render().expect("the page has what its template asks for"))
    };
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static("text/html; charset=utf-8")),
        (header::CONTENT_SECURITY_POLICY, HeaderValue::from_static(POLICY)),
        (header::CACHE_CONTROL, HeaderValue::from_static("no-cache")),
    ];
    (headers, PAGE.get_or_init(make).clone()).into_response()
}

/// `GET /api/docs/:file`: returns the page's stylesheet and script.
#[utoipa::path(
    get, path = "/api/docs/{file}", tag = "interface",
    responses((status = 200, description = "The file", content((String = "text/css"), (String = "text/javascript"))))
)]
pub async fn file(PathText(file): PathText) -> Result<Response, ApiError> {
    let (content_type, content) = match file.as_str() {
        "docs.css" => ("text/css; charset=utf-8", include_str!("../../assets/docs.css")),
        "docs.js" => ("text/javascript; charset=utf-8", include_str!("../../assets/docs.js")),
        _ => return Err(ApiError::not_found("file_not_found")),
    };
    let headers = [(header::CONTENT_TYPE, content_type), (header::CACHE_CONTROL, "no-cache")];
    Ok((headers, content).into_response())
}

#[derive(Template)]
#[template(path = "docs.html")]
struct Docs {
    version: String,
    groups: Vec<Group>,
}

/// The operations of a purchase, or the other operations of one tag.
struct Group {
    name: String,
    operations: Vec<Operation>,
}

struct Operation {
    id: String,
    method: String,
    path: String,
    summary: String,
    description: String,
    /// The required role in words; empty if the operation is open to everybody.
    who: String,
    parameters: Vec<Parameter>,
    /// An example of the body.
    body: Option<String>,
    answers: Vec<DocumentedResponse>,
}

struct Parameter {
    name: String,
    /// `path`, `query` or `header`.
    place: String,
    description: String,
    required: bool,
}

struct DocumentedResponse {
    status: String,
    description: String,
}

impl Docs {
    fn new(document: &Value) -> Docs {
        let mut groups: Vec<Group> = Vec::new();
        for (path, item) in document["paths"].as_object().into_iter().flatten() {
            for method in METHODS {
                let Some(operation) = item.get(method) else { continue };
                if PURCHASE.contains(&(method, path.as_str())) {
                    continue;
                }
                let name = text(&operation["tags"][0]);
                let operation = Operation::new(document, method, path, operation);
                match groups.iter_mut().find(|group| group.name == name) {
                    Some(group) => group.operations.push(operation),
                    None => groups.push(Group { name, operations: vec![operation] }),
                }
            }
        }
        groups.sort_by_key(|group| LAST_TAGS.iter().position(|tag| *tag == group.name));
        let step =
            |&(method, path): &(&str, &str)| Operation::new(document, method, path, &document["paths"][path][method]);
        groups.insert(0, Group { name: "purchase".into(), operations: PURCHASE.iter().map(step).collect() });
        Docs { version: text(&document["info"]["version"]), groups }
    }
}

impl Operation {
    fn new(document: &Value, method: &str, path: &str, operation: &Value) -> Operation {
        let list = |name: &str| operation[name].as_array().into_iter().flatten();
        let parameters = list("parameters").map(|parameter| Parameter {
            name: text(&parameter["name"]),
            place: text(&parameter["in"]),
            description: text(&parameter["description"]),
            required: parameter["required"] == true,
        });
        let schema = operation.pointer("/requestBody/content/application~1json/schema");
        let body = schema.map(|schema| {
            let example = example(document, schema, 0);
            serde_json::to_string_pretty(&example).expect("an example is JSON")
        });
        let answers = operation["responses"].as_object().into_iter().flatten();
        let answers = answers.map(|(status, response)| {
            let response = referred(document, response).unwrap_or(response);
            DocumentedResponse { status: status.clone(), description: text(&response["description"]) }
        });
        Operation {
            id: text(&operation["operationId"]),
            method: method.to_ascii_uppercase(),
            path: path.to_string(),
            summary: text(&operation["summary"]),
            description: text(&operation["description"]),
            who: allowed_callers(operation),
            parameters: parameters.collect(),
            body,
            answers: answers.collect(),
        }
    }
}

/// Describes the callers that an operation is for.
fn allowed_callers(operation: &Value) -> String {
    let Some(first) = operation["security"].get(0).and_then(Value::as_object) else { return String::new() };
    match first.iter().next() {
        Some((scheme, _)) if scheme == "service" => "A registered service".into(),
        Some((_, roles)) => match roles.get(0).and_then(Value::as_str) {
            Some(role) => format!("Signed in, as {role}"),
            None => "Signed in".into(),
        },
        None => String::new(),
    }
}

/// Resolves a reference within the document.
fn referred<'a>(document: &'a Value, reference: &Value) -> Option<&'a Value> {
    document.pointer(reference["$ref"].as_str()?.trim_start_matches('#'))
}

/// Returns a value that matches a schema: its own example, or one with the required members.
fn example(document: &Value, schema: &Value, depth: usize) -> Value {
    if depth > EXAMPLE_DEPTH_MAX {
        return Value::Null;
    }
    if schema.get("$ref").is_some() {
        return referred(document, schema).map_or(Value::Null, |target| example(document, target, depth + 1));
    }
    let own = schema.get("example").or_else(|| schema["examples"].get(0));
    if let Some(own) = own {
        return own.clone();
    }
    let kind = schema["type"].as_str().or_else(|| schema["type"][0].as_str());
    match kind {
        Some("object") => {
            let required = schema["required"].as_array().into_iter().flatten().filter_map(Value::as_str);
            let member = |name: &str| (name.to_string(), example(document, &schema["properties"][name], depth + 1));
            Value::Object(required.map(member).collect::<Map<_, _>>())
        }
        Some("array") => Value::Array(vec![example(document, &schema["items"], depth + 1)]),
        Some("string") => "".into(),
        Some("integer" | "number") => 0.into(),
        Some("boolean") => false.into(),
        _ => Value::Null,
    }
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn examples_have_all_required_members() {
        let document = json!({"components": {"schemas": {
            "Id": {"type": "string", "examples": ["0001"]},
            "Body": {"type": "object", "required": ["id", "lines"],
                "properties": {"id": {"$ref": "#/components/schemas/Id"}, "note": {"type": "string"},
                    "lines": {"type": "array", "items": {"type": "integer"}}}},
            "Loop": {"type": "object", "required": ["next"], "properties": {"next": {"$ref": "#/components/schemas/Loop"}}}}}});
        let of = |name: &str| example(&document, &json!({"$ref": format!("#/components/schemas/{name}")}), 0);
        assert_eq!(of("Body"), json!({"id": "0001", "lines": [0]}));
        assert!(of("Loop").is_object(), "a schema that names itself comes to an end");
    }
}
