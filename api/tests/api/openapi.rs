//! The OpenAPI document: kept in the repository, complete, and true to what is served.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use holdfast_testkit::client::{Client, NO_SUCH_ID};
use holdfast_testkit::network::SHARED_URL;
use serde_json::{Value, json};

const GOLDEN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/openapi.json");
const GUIDE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/reference/ROUTES.md");
/// The end of the guide's hand-written part.
const MARK: &str = "<!-- operations: made by a test -->\n";

async fn document() -> (Value, String) {
    let response = Client::anonymous(SHARED_URL).get("/api/openapi.json").await.is(200);
    (response.body, response.text)
}

fn operations(document: &Value) -> Vec<(String, String, &Value)> {
    let paths = document["paths"].as_object().expect("paths");
    let of_path = |(path, item): (&String, &'_ Value)| {
        let item: Vec<_> = item.as_object().expect("a path item").keys().cloned().collect();
        item.into_iter().map(|method| (method, path.clone())).collect::<Vec<_>>()
    };
    let names: Vec<_> = paths.iter().flat_map(of_path).collect();
    names.into_iter().map(|(method, path)| (method.clone(), path.clone(), &paths[&path][&method])).collect()
}

/// Regenerate with `UPDATE_GOLDENFILES=1`.
#[tokio::test(start_paused = true)]
async fn the_document_is_the_one_in_the_repository() {
    let (_, text) = document().await;
    if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
        std::fs::write(GOLDEN, &text).expect("the repository can be written");
    }
    let golden = std::fs::read_to_string(GOLDEN).unwrap_or_default();
    assert!(
        golden == text,
        "api/openapi.json is not what is served: run this with UPDATE_GOLDENFILES=1 and read the diff"
    );
}

/// The operations as a page to read. Regenerate with `UPDATE_GOLDENFILES=1`.
#[tokio::test(start_paused = true)]
async fn the_guide_to_the_interface_lists_every_operation() {
    let (document, _) = document().await;
    let text = std::fs::read_to_string(GUIDE).expect("the guide can be read");
    let (written, listed) = text.split_once(MARK).expect("the hand-written part has an end");
    let served = guide(&document);
    if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
        std::fs::write(GUIDE, format!("{written}{MARK}{served}")).expect("the repository can be written");
        return;
    }
    assert!(
        listed == served,
        "docs/reference/ROUTES.md is not what is served: run this with UPDATE_GOLDENFILES=1 and read the diff"
    );
}

/// Returns a table of the operations for each tag.
fn guide(document: &Value) -> String {
    let mut text = String::new();
    let mut tags: Vec<&str> = Vec::new();
    let all = operations(document);
    for (_, _, operation) in &all {
        let tag = operation["tags"][0].as_str().expect("a tag");
        if !tags.contains(&tag) {
            tags.push(tag);
        }
    }
    for tag in tags {
        text += &format!("\n## {tag}\n\n| operation | who | what | own error codes |\n|---|---|---|---|\n");
        for (method, path, operation) in all.iter().filter(|(_, _, operation)| operation["tags"][0] == tag) {
            let scheme = operation["security"][0].as_object().and_then(|scheme| scheme.iter().next());
            let who = match scheme {
                None => "anybody",
                Some((name, _)) if name == "service" => "a service",
                Some((_, roles)) => roles[0].as_str().unwrap_or("signed in"),
            };
            let description = operation["description"].as_str().expect("a description");
            let what = first_sentence(description).replace('|', "\\|");
            let codes =
                codes(&operation["x-error-codes"]).map(|code| format!("`{code}`")).collect::<Vec<_>>().join(" ");
            text += &format!("| `{} {path}` | {who} | {what} | {codes} |\n", method.to_uppercase());
        }
    }
    let schema = &document["components"]["schemas"]["ErrorCode"];
    let general: BTreeSet<&str> = codes(&schema["x-general"]).collect();
    for (heading, is_general) in [("## Error codes\n\n### Of any operation", true), ("### Of some operations", false)] {
        text += &format!("\n{heading}\n\n| code | meaning |\n|---|---|\n");
        for code in codes(&schema["anyOf"][0]["enum"]).filter(|code| general.contains(code) == is_general) {
            text += &format!("| `{code}` | {}. |\n", schema["x-meanings"][code].as_str().expect("a meaning"));
        }
    }
    text
}

fn first_sentence(text: &str) -> &str {
    text.find(". ").map_or(text, |end| &text[..=end])
}

fn codes(list: &Value) -> impl Iterator<Item = &str> {
    list.as_array().expect("a list of codes").iter().map(|code| code.as_str().expect("a code"))
}

#[tokio::test(start_paused = true)]
async fn every_error_code_of_the_ledger_and_of_an_operation_has_a_meaning() {
    let (document, _) = document().await;
    let mut used: BTreeSet<&str> =
        holdfast_ledger::refusal_codes::REFUSAL_CODES.iter().map(|(code, _)| *code).collect();
    used.extend(codes(&document["components"]["schemas"]["ErrorCode"]["x-general"]));
    used.extend(operations(&document).into_iter().flat_map(|(_, _, operation)| codes(&operation["x-error-codes"])));
    used.retain(|code| document["components"]["schemas"]["ErrorCode"]["x-meanings"][*code].is_null());
    assert!(used.is_empty(), "add them to api/src/openapi/error_codes.rs: {used:?}");
}

#[tokio::test(start_paused = true)]
async fn every_operation_is_described() {
    let (document, _) = document().await;
    assert_eq!(document["openapi"], "3.1.0");
    let mut ids = BTreeSet::new();
    for (method, path, operation) in operations(&document) {
        let name = format!("{method} {path}");
        let summary = operation["summary"].as_str().unwrap_or_default();
        assert!(summary.len() > 5 && !summary.starts_with('`'), "{name} has no summary");
        assert!(operation["description"].is_string(), "{name} has no description");
        assert!(operation["tags"][0].is_string(), "{name} has no tag");
        assert!(
            ids.insert(operation["operationId"].as_str().expect("an id").to_string()),
            "{name}: its id is not its own"
        );
        let responses = operation["responses"].as_object().expect("responses");
        assert!(responses.keys().any(|status| status.starts_with('2')), "{name} never succeeds");
        assert!(responses.contains_key("default"), "{name} never fails");
        for part in path.split('/').filter(|part| part.starts_with('{')) {
            let part = part.trim_matches(['{', '}']);
            let named = |known: &Value| known["in"] == "path" && known["name"] == part;
            assert!(operation["parameters"].as_array().is_some_and(|all| all.iter().any(named)), "{name}: {part}");
        }
    }
    assert!(ids.len() > 20, "{ids:?}");
}

/// Generated clients send a token only where the document asks for it. Without it, nobody is signed out.
#[tokio::test(start_paused = true)]
async fn open_operations_that_know_their_caller_take_a_token() {
    let (document, _) = document().await;
    for (method, path) in [("get", "/api/tickets"), ("get", "/api/users/currentuser"), ("post", "/api/users/signout")] {
        let ways = document["paths"][path][method]["security"].as_array().expect("ways to call it");
        assert_eq!(ways[0], json!({}), "{method} {path} is open to everybody");
        assert!(ways.contains(&json!({"bearer": []})), "{method} {path}: {ways:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn every_reference_leads_somewhere() {
    fn references(value: &Value, found: &mut BTreeSet<String>) {
        match value {
            Value::Object(members) => {
                found.extend(members.get("$ref").and_then(Value::as_str).map(str::to_string));
                members.values().for_each(|value| references(value, found));
            }
            Value::Array(values) => values.iter().for_each(|value| references(value, found)),
            _ => {}
        }
    }
    let (document, _) = document().await;
    let mut found = BTreeSet::new();
    references(&document, &mut found);
    assert!(found.contains("#/components/schemas/Problem"));
    for reference in found {
        let pointer = reference.strip_prefix('#').expect("a reference within the document");
        assert!(document.pointer(pointer).is_some(), "{reference} leads nowhere");
    }
}

#[tokio::test(start_paused = true)]
async fn the_api_page_has_every_operation_and_one_script() {
    let (document, _) = document().await;
    let mut nobody = Client::anonymous(SHARED_URL);
    let page = nobody.get("/api/docs").await.is(200);
    assert!(page.header("content-type").starts_with("text/html"));
    let policy = page.header("content-security-policy");
    assert!(policy.contains("script-src 'self';") && !policy.contains("unsafe"), "{policy}");
    for (method, path, operation) in operations(&document) {
        let id = operation["operationId"].as_str().unwrap();
        assert!(page.text.contains(&format!("<details id=\"{id}\">")), "{method} {path} is not on the page");
    }
    assert!(!page.text.contains("style=") && !page.text.contains("onclick"), "a policy would refuse it");
    for (file, content_type) in [("docs.css", "text/css"), ("docs.js", "text/javascript")] {
        let response = nobody.get(&format!("/api/docs/{file}")).await.is(200);
        assert!(response.header("content-type").starts_with(content_type));
        assert!(page.text.contains(&format!("/api/docs/{file}")));
    }
    nobody.get("/api/docs/docs.exe").await.is(404);
}

#[tokio::test(start_paused = true)]
async fn the_api_page_begins_with_a_purchase_and_ends_with_the_services() {
    let (document, _) = document().await;
    let page = Client::anonymous(SHARED_URL).get("/api/docs").await.is(200);
    let mut shown = operations(&document);
    assert_eq!(page.text.matches("<details ").count(), shown.len(), "each operation is shown once");
    shown.sort_by_cached_key(|(_, _, operation)| page.text.find(&format!("<details id={}>", operation["operationId"])));
    let routes: Vec<String> = shown.iter().map(|(method, path, _)| format!("{method} {path}")).collect();
    let purchase = [
        "get /api/shows",
        "get /api/shows/{id}",
        "post /api/users/guest",
        "post /api/shows/{id}/room/tokens",
        "get /api/shows/{id}/room/turn",
        "post /api/shows/{id}/room/passes",
        "post /api/shows/{id}/orders",
        "get /api/branding",
        "post /api/payments",
        "get /api/payments/{id}",
        "get /api/orders/{id}/tickets",
    ];
    assert_eq!(routes[..purchase.len()], purchase);
    let is_for_services = |route: &String| route.contains(" /api/services/");
    let first = routes.iter().position(is_for_services).expect("a route of the services");
    assert!(routes[first..].iter().all(is_for_services), "{:?}", &routes[first..]);
}

/// Checks that each operation of the document has a route. Unknown paths and methods have their own codes.
#[tokio::test(start_paused = true)]
async fn every_operation_is_served() {
    let (document, _) = document().await;
    let mut nobody = Client::anonymous(SHARED_URL);
    for (method, path, operation) in operations(&document) {
        let mut path = path.replace("{id}", "zz").replace(['{', '}'], "");
        // Endless streams are not requested.
        if operation["responses"]["200"]["content"].get("text/event-stream").is_some() {
            path.push_str("?lastEventId=x");
        }
        let response = nobody.send(&method.to_uppercase(), &path, None).await;
        assert!(!["not_found", "method_not_allowed"].contains(&response.code()), "{method} {path} is not served");
    }
}

/// Only `routes!` puts a route under `/api`: then it has a description.
#[test]
fn no_route_is_registered_without_its_description() {
    for (path, text) in sources() {
        let are_described = text.split(".route(").skip(1).all(|rest| rest.trim_start().starts_with("routes!("));
        assert!(are_described, "{}: register it with routes!(…)", path.display());
    }
}

/// Returns the source files of the API, without the pages.
fn sources() -> Vec<(PathBuf, String)> {
    let (mut directories, mut files) = (vec![Path::new(env!("CARGO_MANIFEST_DIR")).join("src")], Vec::new());
    while let Some(directory) = directories.pop() {
        for entry in std::fs::read_dir(&directory).expect("the sources are here") {
            let path = entry.expect("the sources can be read").path();
            if path.is_dir() && !path.ends_with("pages") {
                directories.push(path);
            } else if path.extension().is_some_and(|extension| extension == "rs") {
                let text = std::fs::read_to_string(&path).expect("a source is text");
                files.push((path, text));
            }
        }
    }
    files
}

/// The second of two schemas with one name silently replaces the first in the document.
#[test]
fn no_two_types_share_a_schema_name() {
    let mut owners: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (path, text) in sources() {
        for derived in text.split("ToSchema)]").skip(1) {
            let attributes = derived.split(" {\n").next().unwrap_or_default();
            let name = ["#[schema(as = ", "struct ", "enum "].iter().find_map(|mark| attributes.split_once(mark));
            let name = name.expect("a type follows").1.split(|c: char| !c.is_alphanumeric()).next().unwrap();
            owners.entry(name.to_string()).or_default().push(path.display().to_string());
        }
    }
    assert!(owners.contains_key("TicketCheck") && owners.contains_key("Verification"), "{:?}", owners.keys());
    owners.retain(|_, files| files.len() > 1);
    assert!(owners.is_empty(), "{owners:#?}");
}

#[tokio::test(start_paused = true)]
async fn statuses_and_webhook_bodies_are_described() {
    let (document, _) = document().await;
    let resolve = |schema: &Value| document.pointer(&schema["$ref"].as_str().expect("a reference")[1..]).unwrap();
    for (schema, status) in [("Ticket", "locked"), ("Order", "awaiting:payment"), ("Payment", "capture_failed")] {
        let values = &resolve(&document["components"]["schemas"][schema]["properties"]["status"])["enum"];
        assert!(values.as_array().is_some_and(|values| values.contains(&json!(status))), "{schema}: {values}");
    }
    let json_of = |content: &Value| content["content"]["application/json"]["schema"].clone();
    let door = resolve(&json_of(&document["paths"]["/api/tickets/verify"]["post"]["responses"]["200"])).to_string();
    assert!(door.contains("\"valid\"") && door.contains("\"reason\""), "{door}");
    let reference = json_of(&document["webhooks"]["order:completed"]["post"]["requestBody"]);
    let posted = resolve(&reference);
    assert_eq!(posted["required"], json!(["type", "timestamp", "id", "subject", "version", "seq", "data"]));
    let data = resolve(&posted["properties"]["data"]);
    assert!(data["properties"]["status"].is_object(), "{data}");
    assert_eq!([posted, data].map(|schema| &schema["properties"]["version"]["format"]), ["int64"; 2]);
    let in_page = resolve(&document["components"]["schemas"]["OrganiserEventPage"]["properties"]["events"]["items"]);
    assert!(in_page["oneOf"].as_array().is_some_and(|events| events.contains(&reference)), "{in_page}");
}

#[tokio::test(start_paused = true)]
async fn no_changing_operation_ignores_an_unknown_member() {
    let (document, _) = document().await;
    let (mut operator, mut checked) = (Client::operator().await, 0);
    for (method, path, operation) in operations(&document) {
        let body = &operation["requestBody"];
        let schema = &body["content"]["application/json"]["schema"];
        let takes_object = body.is_null() || schema.is_object() && schema["type"] != "array";
        // Services are upgraded apart from the nodes, and may send newer members. A check changes nothing.
        // No further member changes the meaning of a sign-up or sign-in.
        let is_lenient = ["/api/tickets/verify", "/api/users/signup", "/api/users/signin"].contains(&path.as_str());
        if method == "get" || !takes_object || path.starts_with("/api/services/") || is_lenient {
            continue;
        }
        let path = path.split('/').map(|part| if part.starts_with('{') { NO_SUCH_ID } else { part });
        let path = path.collect::<Vec<_>>().join("/");
        let response = operator.send(&method.to_uppercase(), &path, Some(json!({"surprise": "10"}))).await;
        let field = response.body["errors"][0]["field"].as_str();
        assert_eq!(
            (response.status, response.code(), field),
            (400, "unknown_field", Some("surprise")),
            "{method} {path}"
        );
        checked += 1;
    }
    assert!(checked > 40, "{checked}");
}

#[tokio::test(start_paused = true)]
async fn requests_are_described_as_they_are_read() {
    let (document, _) = document().await;
    let (schemas, paths) = (&document["components"]["schemas"], &document["paths"]);
    let new_show = &paths["/api/shows"]["post"]["requestBody"]["content"]["application/json"]["schema"]["$ref"];
    let new_show = document.pointer(&new_show.as_str().unwrap()[1..]).unwrap();
    assert_eq!(new_show["properties"]["startsAt"]["$ref"], "#/components/schemas/VenueTime");
    let (mut organiser, required) = (Client::new().await, new_show["required"].as_array().unwrap());
    assert_eq!((required.len(), &schemas["ShowDetails"]["required"]), (5, &Value::Null));
    for member in required {
        let mut body = new_show["example"].clone();
        body.as_object_mut().unwrap().remove(member.as_str().unwrap()).expect("the example has it");
        organiser.post("/api/shows", body).await.is(400);
    }
    organiser.post("/api/shows", new_show["example"].clone()).await.is(201);

    let amount = |schema: &str| {
        let reference = schemas[schema]["properties"]["price"]["$ref"].as_str().unwrap();
        &document.pointer(&reference[1..]).unwrap()["type"]
    };
    assert_eq!((amount("NewTicket"), amount("Ticket")), (&json!(["string", "number"]), &json!("number")));
    for (method, path, operation) in operations(&document) {
        let content = &operation["requestBody"]["content"];
        assert!(content["image/png"].is_null() || content["application/octet-stream"].is_object(), "{method} {path}");
        for parameter in operation["parameters"].as_array().into_iter().flatten().filter(|it| it["in"] == "query") {
            let schema = &parameter["schema"];
            assert!(schema["type"] != "string" || schema["maxLength"].is_u64(), "{method} {path}: {parameter}");
            assert!(parameter["name"] != "limit" || schema["maximum"].is_u64(), "{method} {path}: {parameter}");
        }
    }
}

/// The version of a new show, ticket, order or account is small, so one of the first tags matches if any can.
#[tokio::test(start_paused = true)]
async fn if_match_is_offered_only_where_a_tag_can_match() {
    let (document, _) = document().await;
    let mut show = holdfast_testkit::shows::Show::standing(SHARED_URL, 5, 9).await;
    let ticket = show.organiser.ticket("5").await;
    for (method, template, body) in [
        ("post", "/api/shows/{id}/messages", json!({"message": "Doors open late"})),
        ("post", "/api/shows/{id}/categories", json!({"name": "Balcony", "price": 5})),
        ("post", "/api/shows/{id}/seats", json!({"segments": []})),
        ("post", "/api/shows/{id}/gates", json!({"name": "North"})),
        ("put", "/api/tickets/{id}/next-price", json!({"price": 6})),
        ("post", "/api/users/me/verification", json!({})),
        ("post", "/api/users/guest", json!({})),
    ] {
        let path = template.replace("{id}", if template.contains("shows") { &show.id } else { &ticket });
        let mut matches = false;
        for version in 0..8 {
            let client = show.organiser.with("if-match", format!("\"{version}\""));
            matches |= client.status_of(&method.to_uppercase(), &path, Some(body.clone())).await < 300;
        }
        let mut parameters = document["paths"][template][method]["parameters"].as_array().into_iter().flatten();
        assert_eq!(parameters.any(|parameter| parameter["name"] == "If-Match"), matches, "{method} {template}");
    }
}

#[tokio::test(start_paused = true)]
async fn every_member_of_an_error_is_declared() {
    let (document, _) = document().await;
    let mut members = BTreeSet::new();
    for (_, text) in sources() {
        let named = text.split(".member(\"").skip(1).filter_map(|rest| rest.split_once('"'));
        members.extend(named.map(|(name, _)| name.to_string()));
    }
    assert!(members.contains("priceMax"), "{members:?}");
    members.retain(|name| document["components"]["schemas"]["Problem"]["properties"][name].is_null());
    assert!(members.is_empty(), "add them to Problem in api/src/wire/shapes.rs: {members:?}");
}
