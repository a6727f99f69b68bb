//! Compares the requests of the OpenAPI document with what the handlers take. The matrix has a valid request for each
//! route, and this test changes one member, parameter or header of it at a time.
//!
//! The routes of services are left out: both of their sides are compiled from the same types.

use std::collections::BTreeSet;

use holdfast_ledger::entities::Roles;
use holdfast_ledger::event::EventType;
use holdfast_ledger::query;
use holdfast_testkit::client::{Client, TestResponse};
use serde_json::{Value, json};

use crate::matrix::{Cast, For, Route, Things, routes};

/// Strings that have a form, such as an address or a time, or that name something in the ledger. Any other string of
/// which a handler rejects some values must be an enumeration.
const FORMS: &str = "after categoryId colour contactEmail corsOrigins country currency cursor email endsFrom feePercent \
    from helpAddress iban importId language languages legalNoticeUrl maxPrice methods min-index minPrice newPassword password \
    privacyUrl publicUrl questionId \
    receipt returnUrl rows sampleBarcode seller since startsAt stripePublishableKey taxRate termsUrl text timeZone to token until url";
/// Members that only some requests of a route need: those without an alternative, those of an account and not of a
/// guest, and the first change of a profile or a bank account.
const SOMETIMES_NEEDED: &[(&str, &str)] = &[
    ("/api/orders", "ticketId"),
    ("/api/orders/{id}/renewals", "seasonId"),
    ("/api/organisers/me", "name"),
    ("/api/organisers/me/bank-account", "holder iban"),
    ("/api/organisers/me/discounts", "percent"),
    ("/api/payments", "token"),
    ("/api/seasons", "name prices showIds"),
    ("/api/shows/{id}/issue", "method quantity"),
    ("/api/shows/{id}/issue/file", "text"),
    ("/api/shows/{id}/orders", "quantity"),
    ("/api/shows/{id}/plan", "text"),
    ("/api/shows/{id}/room", "mode"),
    ("/api/shows/{id}/scans", "code"),
    ("/api/shows/{id}/waiting-list", "categoryId"),
    ("/api/users/me", "password"),
    ("/api/users/me/email", "password"),
];

fn is_among(names: &str, name: &str) -> bool {
    names.split_whitespace().any(|known| known == name)
}

/// A change of a route's valid request.
#[derive(Clone, Copy)]
enum Change<'a> {
    Nothing,
    Omit(&'a str),
    Set(&'a str, &'a Value),
    Query(&'a str, &'a str),
    Header(&'static str, &'a str),
}

/// One operation of the document, and the differences that were found.
struct Probe<'a> {
    cast: &'a Cast,
    document: &'a Value,
    route: &'a Route,
    gaps: &'a mut BTreeSet<String>,
}

impl<'a> Probe<'a> {
    /// Sends the request as the owner of new entities. Returns the response, the body that was sent, and the client.
    async fn send(&self, change: Change<'_>) -> (TestResponse, Value, Client) {
        let roles = Roles { operator_read: true, operator_admin: true, ..Roles::default() };
        let (mut client, person) = self.cast.person(roles).await;
        let things = Things::for_route(self.route, &mut client, self.cast).await;
        let (mut path, mut body) = (things.path(&self.route.path), things.body(self.route, &person));
        let members = body.as_mut().and_then(|body| if body.is_array() { body.get_mut(0) } else { Some(body) });
        match (change, members.and_then(Value::as_object_mut)) {
            (Change::Omit(name), Some(members)) => drop(members.remove(name)),
            (Change::Set(name, value), Some(members)) => drop(members.insert(name.into(), value.clone())),
            (Change::Query(name, value), _) => path = format!("{}?{name}={value}", path.split('?').next().unwrap()),
            (Change::Header(name, value), _) => client = client.with(name, value),
            _ => {}
        }
        (client.send(&self.route.method, &path, body.clone()).await, body.unwrap_or_default(), client)
    }

    /// Returns whether the handler rejects the value of `name` in the changed request.
    async fn rejects(&self, name: &str, change: Change<'_>) -> bool {
        let (response, ..) = self.send(change).await;
        let fields = [json!(name), json!(format!("answers[0].{name}"))];
        let is_about = |error: &Value| fields.contains(&error["field"]) && error["code"] != "ambiguous";
        let errors = response.body["errors"].as_array();
        response.status == 400
            && (response.code() == "malformed_json" || errors.is_some_and(|it| it.iter().any(is_about)))
    }

    fn report(&mut self, name: &str, gap: &str) {
        self.gaps.insert(format!("{} {}: {name} {gap}", self.route.method, self.route.path));
    }

    fn operation(&self) -> &'a Value {
        &self.document["paths"][&self.route.path][self.route.method.to_lowercase()]
    }

    fn parameters(&self, place: &'static str) -> impl Iterator<Item = &'a Value> + use<'a> {
        self.operation()["parameters"].as_array().into_iter().flatten().filter(move |it| it["in"] == place)
    }

    /// Follows references, and leaves out `null` and lists. Returns whether there was a list too.
    fn resolve(&self, schema: &'a Value) -> (&'a Value, bool) {
        let mut options = schema["oneOf"].as_array().into_iter().flatten();
        match (schema["$ref"].as_str(), options.find(|option| option["type"] != "null"), schema.get("items")) {
            (Some(path), ..) => self.resolve(self.document.pointer(&path[1..]).unwrap()),
            (_, Some(option), _) => self.resolve(option),
            (.., Some(items)) => (self.resolve(items).0, true),
            _ => (schema, false),
        }
    }

    /// Checks that every object, however deep, has described members.
    fn check_objects(&mut self, name: &str, schema: &'a Value) {
        let (schema, _) = self.resolve(schema);
        let is_described = ["properties", "additionalProperties", "allOf"]
            .iter()
            .any(|it| schema[it].is_object() || schema[it].is_array());
        if !is_described && (schema["type"].is_null() || schema["type"].to_string().contains("object")) {
            self.report(name, "is an object without members");
        }
        let members = schema["properties"].as_object().into_iter().flatten();
        for (name, member) in members.filter(|(_, member)| member["readOnly"] != true) {
            self.check_objects(name, member);
        }
    }

    /// Checks that the handler takes each word of an enumeration, and any word for a plain string.
    async fn check_words(&mut self, name: &str, schema: &'a Value, is_query: bool) {
        let is_plain = !schema.to_string().contains("$ref");
        let (schema, is_list) = self.resolve(schema);
        let (words, gap) = match schema["enum"].as_array() {
            Some(words) => (words.iter().filter_map(Value::as_str).collect(), "has a word that is rejected"),
            None if is_plain && schema["type"].to_string().contains("string") && !is_among(FORMS, name) => {
                (vec!["anything"], "is any string in the document, but not for the handler")
            }
            None => return,
        };
        // Operators and organisers share the body of a webhook, whose description names the organisers' events.
        let is_excused = |word: &str| EventType::from_name(word).is_some_and(|kind| !kind.is_for_organisers());
        for word in words.into_iter().filter(|word| !is_excused(word)) {
            let value = if is_list { json!([word]) } else { json!(word) };
            if self.rejects(name, if is_query { Change::Query(name, word) } else { Change::Set(name, &value) }).await {
                self.report(name, gap);
            }
        }
    }

    /// Checks that a member is required if the handler needs it, and only then.
    async fn check_required(&mut self, name: &str, is_required: bool, is_in_request: bool) {
        // A bulk request succeeds, and has the errors in its rows.
        let is_done = |response: TestResponse| response.status < 300 && response.body[0]["errors"].is_null();
        if is_required && is_done(self.send(Change::Omit(name)).await.0) {
            self.report(name, "is required in the document, but not by the handler");
        }
        let is_excused = SOMETIMES_NEEDED.iter().any(|(path, names)| *path == self.route.path && is_among(names, name));
        if !is_required && is_in_request && !is_excused && self.rejects(name, Change::Omit(name)).await {
            self.report(name, "is required by the handler, but not in the document");
        }
    }

    /// Checks that the headers which have an effect are described.
    async fn check_headers(&mut self, usual_status: u16) {
        let is_described = |name: &str| self.parameters("header").any(|parameter| parameter["name"] == name);
        let (has_organiser, has_language) = (is_described("Organiser-Id"), is_described("Content-Language"));
        if !has_organiser {
            let (_, stranger) = self.cast.person(Roles::default()).await;
            let status = self.send(Change::Header("organiser-id", &stranger.id)).await.0.status;
            if status != usual_status && matches!(status, 403 | 404) {
                self.report("Organiser-Id", "has an effect, but is not described");
            }
        }
        if !has_language {
            let (.., mut client) = self.send(Change::Header("content-language", "de")).await;
            let id = client.get("/api/users/currentuser").await.body["currentUser"]["id"].clone();
            let Some(id) = id.as_str().map(|id| id.parse().unwrap()) else { return };
            let user = self.cast.world.node.read_now(|state| query::user(state, id)).unwrap();
            if user.is_some_and(|user| user.tagged.language.is_some()) {
                self.report("Content-Language", "has an effect, but is not described");
            }
        }
    }

    async fn check(&mut self) {
        let (usual, sent, _) = self.send(Change::Nothing).await;
        self.check_headers(usual.status).await;
        for parameter in self.parameters("query") {
            self.check_words(parameter["name"].as_str().unwrap(), &parameter["schema"], true).await;
        }
        let Some(body) = self.operation().pointer("/requestBody/content/application~1json/schema") else { return };
        self.check_objects("the body", body);
        let (body, _) = self.resolve(body);
        for (name, member) in body["properties"].as_object().into_iter().flatten() {
            let is_required = body["required"].as_array().is_some_and(|names| names.contains(&json!(name)));
            self.check_required(name, is_required, sent.get(name).is_some()).await;
            self.check_words(name, member, false).await;
        }
    }
}

async fn cast() -> Cast {
    let cast = Cast::new().await;
    let (mut operator, _) = cast.person(Roles { operator_read: true, operator_admin: true, ..Roles::default() }).await;
    operator.put("/api/operator/branding", json!({"languages": ["en", "de"]})).await.is(200);
    cast
}

#[tokio::test(start_paused = true)]
async fn the_document_describes_what_handlers_take() {
    let (mut cast, mut gaps) = (cast().await, BTreeSet::new());
    let document = cast.nobody.get("/api/openapi.json").await.is(200).body;
    for route in routes(&cast.world.url).await.iter().filter(|route| route.audience != For::Services) {
        let mut probe = Probe { cast: &cast, document: &document, route, gaps: &mut gaps };
        if probe.operation()["responses"]["200"]["content"]["text/event-stream"].is_null() {
            probe.check().await;
        }
        // An operator's change, such as that of the policy, applies to all later requests.
        if route.audience == For::OperatorsActing && route.method == "PUT" {
            cast = self::cast().await;
        }
    }
    assert!(gaps.is_empty(), "{gaps:#?}");
}

#[tokio::test(start_paused = true)]
async fn a_document_that_differs_from_the_handlers_is_noticed() {
    let (mut cast, mut gaps) = (cast().await, BTreeSet::new());
    let mut document = cast.nobody.get("/api/openapi.json").await.is(200).body;
    let operation = &mut document["paths"]["/api/shows/{id}/issue"]["post"];
    operation["parameters"] = json!([]);
    operation["requestBody"]["content"]["application/json"]["schema"] = json!({
        "type": "object", "required": ["name"],
        "properties": {"method": {"type": "string"}, "name": {"type": "string"}, "parts": {"type": "object"}},
    });
    let routes = routes(&cast.world.url).await;
    let route = routes.iter().find(|route| route.path == "/api/shows/{id}/issue").unwrap();
    Probe { cast: &cast, document: &document, route, gaps: &mut gaps }.check().await;
    for gap in ["Content-Language has", "method is any string", "name is required in", "parts is an object"] {
        assert!(gaps.iter().any(|found| found.contains(gap)), "{gap}: {gaps:#?}");
    }
}
