//! The outermost middleware: assigns a request id, authenticates the caller, applies rate limits, and renders errors.
//! Before it, [`admit_arrival`] sheds load by rejecting new requests that an overloaded node cannot serve.

use axum::body::{Body, HttpBody};
use axum::extract::{MatchedPath, Request, State};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use holdfast_raft::node::Unavailable;
use http::request::Parts;
use http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, header};
use tokio::time::Instant;

use crate::app::App;
use crate::app::arrivals::Arrival;
use crate::app::fair_share::{self, Work};
use crate::app::limits::{Budget, Client, Peer};
use crate::app::metering::Meter;
use crate::app::request_record::{self, RequestRecord};
use crate::app::route_rules::RouteRules;
use crate::cors;
use crate::extract::csrf;
use crate::extract::overdraft::Overdraft;
use crate::extract::session::credential::Credential;
use crate::extract::session::{self, Caller, Identity};
use crate::routes::health;
use crate::wire::cards;
use crate::wire::error::{ApiError, RequestFacts};
use crate::wire::headers::{LOG_INDEX, REQUEST_ID, RESOURCE_POLICY};

/// The maximum length of a client-supplied request id, in bytes.
const REQUEST_ID_BYTES_MAX: usize = 64;
const TRACEPARENT: HeaderName = HeaderName::from_static("traceparent");
/// The route label under which all shed requests are counted in metrics.
const OVERLOADED: &str = "overloaded";

/// Admission control: rejects a request that starts new work if this node is overloaded. Services always pass.
pub async fn admit_arrival(State(app): State<App>, request: Request, next: Next) -> Response {
    if let Some(response) = options_health_check(&app, &request) {
        return response;
    }
    let mut _turn = None;
    let (parts, body) = request.into_parts();
    if let Some(peer) = peer_in_rush(&app, &parts)
        && session::service(&app, &parts.headers).await.is_none()
    {
        // It waits here, where it has none of the slots that other buyers need.
        _turn = app.shares.turn(session::client::of(&app, peer, &parts).await.client, Work::Requests).await;
        if _turn.is_none() {
            return shed(&app, &parts, fair_share::WAIT_MAX.as_secs());
        }
    }
    let Some(arrival) = app.routes.of(&parts).arrival() else {
        return next.run(Request::from_parts(parts, body)).await;
    };
    match app.arrivals.admit(arrival, app.priority.order_wait()) {
        Ok(in_flight) => {
            let body = if arrival == Arrival::Begin { app.arrivals.count_once_sent(body) } else { body };
            // Without a leader, requests wait for the election and not for the CPU.
            let needs_slot = app.priority.is_limited(arrival)
                && app.node.status().leader.is_some()
                && session::service(&app, &parts.headers).await.is_none()
                && !crate::extract::pass_holder::is_pass_holder(&app, &parts).await;
            let response = app.priority.run(arrival, needs_slot, next.run(Request::from_parts(parts, body))).await;
            // A node without a leader returns 503 while its CPU may be idle, so server errors do not count as
            // throughput.
            if !response.status().is_server_error() {
                in_flight.answered();
            }
            response
        }
        Err(retry_after_s) => {
            // The notifications service reads tickets through the public route. Shedding it would delay buyers' emails.
            if session::service(&app, &parts.headers).await.is_some() {
                return next.run(Request::from_parts(parts, body)).await;
            }
            if crate::extract::pass_holder::is_pass_holder(&app, &parts).await {
                return next.run(Request::from_parts(parts, body)).await;
            }
            shed(&app, &parts, retry_after_s)
        }
    }
}

/// Returns the address of a request that has to keep to its [share](fair_share) of the node.
fn peer_in_rush(app: &App, parts: &Parts) -> Option<Peer> {
    let Peer(peer) = parts.extensions.get::<Peer>().copied().filter(|_| app.shares.is_rush())?;
    let visitor = Some(Peer(app.settings.trusted_proxies.visitor(peer, &parts.headers)));
    visitor.filter(|_| app.limiter.applies_to(visitor))
}

/// Responds to a load balancer's health check by `OPTIONS`, which is HAProxy's default method. HAProxy sends no
/// requests to a node that returns 404.
fn options_health_check(app: &App, request: &Request) -> Option<Response> {
    if request.method() != Method::OPTIONS {
        return None;
    }
    let mut response = match request.uri().path() {
        "/livez" => health::liveness(),
        "/" | "*" | "/readyz" => health::readiness(&app.node, true, request.uri().query()),
        _ => return None,
    };
    complete(app, response.headers_mut(), request_id(app, request.headers()), None);
    Some(response)
}

/// Sheds a request as cheaply as possible: without a session lookup, rate limiting or a read of the state.
fn shed(app: &App, parts: &Parts, retry_after_s: u64) -> Response {
    let begun = Instant::now();
    let (path, request_id) = (parts.uri.path(), request_id(app, &parts.headers));
    let mut response = if path.starts_with("/api/") {
        let wants_problem_json = wants_problem_json(&parts.headers);
        let asked = RequestFacts {
            path,
            is_original: false,
            request_id: request_id.to_str().unwrap_or_default(),
            wants_problem_json,
        };
        ApiError::from(Unavailable::Overloaded).retry_after(retry_after_s).render(&asked)
    } else {
        overloaded_page(parts.method.is_safe(), retry_after_s)
    };
    complete(app, response.headers_mut(), request_id, cors::listed_origin(app, parts));
    app.request_metrics.count(known(&parts.method), OVERLOADED, response.status().as_u16(), begun.elapsed());
    response
}

/// Returns a self-contained page. It reloads the requested page automatically; a form must be resubmitted. The pages'
/// script recognises it by `#main`, and shows the text in `.failure` next to a form.
fn overloaded_page(is_safe: bool, retry_after_s: u64) -> Response {
    let (refresh, next) = match is_safe {
        true => {
            (format!("<meta http-equiv=\"refresh\" content=\"{retry_after_s}\">"), "This page tries again by itself")
        }
        false => (String::new(), "Go back and send it again"),
    };
    let page = format!(
        "<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\">\
         <meta name=\"viewport\" content=\"width=device-width\">{refresh}\
         <title>Many people want tickets right now</title></head>\
         <body><main id=\"main\" class=\"failure\"><h1>Many people want tickets right now</h1>\
         <p class=\"lead\">Nothing was done and nothing is charged.</p><p>Tickets that you hold stay yours: see \
         <a href=\"/orders\">your orders</a>.</p><p>{next} in {retry_after_s} seconds.</p></main></body></html>"
    );
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static("text/html; charset=utf-8")),
        (header::CACHE_CONTROL, HeaderValue::from_static("no-store")),
        (header::RETRY_AFTER, retry_after_s.into()),
    ];
    (StatusCode::SERVICE_UNAVAILABLE, headers, page).into_response()
}

/// Records request metrics by route, because the number of paths is unbounded.
pub async fn outermost(State(app): State<App>, request: Request, next: Next) -> Response {
    let begun = Instant::now();
    let matched = request.extensions().get::<MatchedPath>().cloned();
    let route = matched.as_ref().map_or("none", MatchedPath::as_str);
    let method = known(request.method());
    let is_safe = request.method().is_safe();
    let caller = request.headers().get(TRACEPARENT).cloned();
    let handler = std::pin::pin!(admit_and_run(&app, request, next));
    let (response, RequestRecord { order, .. }) = request_record::watch(handler).await;
    let (status, taken) = (response.status().as_u16(), begun.elapsed());
    app.request_metrics.count(method, route, status, taken);
    // The values are computed only if spans are collected.
    tracing::trace!(
        target: "holdfast::spans",
        span = "http",
        method,
        route,
        index = decided_at(&response, is_safe),
        status = u64::from(status),
        order = order.map(tracing::field::display),
        request_id = response.headers().get(REQUEST_ID).and_then(|id| id.to_str().ok()),
        traceparent = caller.as_ref().and_then(|caller| caller.to_str().ok()).unwrap_or_default(),
        duration_us = taken.as_micros() as u64
    );
    response
}

/// Returns the log index of the entry that decided a write. No entry decides a read.
fn decided_at(response: &Response, is_safe: bool) -> Option<u64> {
    let index = response.headers().get(LOG_INDEX).filter(|_| !is_safe)?;
    index.to_str().ok()?.parse().ok()
}

/// Returns the label of a method in metrics. Clients can invent methods, and each would create another time series.
pub fn known(method: &Method) -> &'static str {
    let usual = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"];
    usual.into_iter().find(|name| *name == method.as_str()).unwrap_or("other")
}

/// Admits a request, runs it, and renders an error.
async fn admit_and_run(app: &App, request: Request, next: Next) -> Response {
    let (mut parts, body) = request.into_parts();
    let uri = parts.uri.clone();
    let request_id = request_id(app, &parts.headers);
    parts.headers.insert(REQUEST_ID, request_id.clone());
    let wants_problem_json = wants_problem_json(&parts.headers);
    let origin = cors::listed_origin(app, &parts);
    let is_of_other_site = origin.is_some() && cors::is_of_other_site(&parts.headers);

    let rules = app.routes.of(&parts);
    let admitted = if rules.is_for_all_sites { Ok(Admitted::default()) } else { admit(app, &mut parts, rules).await };
    let (mut response, budget, renewed) = match admitted {
        Ok(admitted) => {
            let preflight = origin.as_ref().and_then(|_| cors::preflight(&parts));
            let response = match preflight {
                Some(response) => response,
                None => run_and_recheck(app, admitted.charged, parts, body, next).await,
            };
            (response, admitted.budget, admitted.renewed)
        }
        Err((error, budget)) => (error.into_response(), budget, None),
    };
    if let Some(error) = response.extensions_mut().remove::<ApiError>() {
        let clears_session = error.clears_session();
        let request_id = request_id.to_str().unwrap_or_default();
        let asked = RequestFacts { path: uri.path(), is_original: rules.is_original, request_id, wants_problem_json };
        response = error.render(&asked);
        if clears_session {
            response.headers_mut().insert(header::SET_COOKIE, session::cookie_cleared(app));
        }
    }
    let headers = response.headers_mut();
    if rules.is_for_all_sites {
        cors::allow_all(headers);
    }
    complete(app, headers, request_id, origin);
    if let Some(budget) = budget {
        budget.write(headers);
    }
    if let Some(cookie) = renewed
        && !session::is_set_in(headers)
        && !is_public(headers)
    {
        headers.append(header::SET_COOKIE, cookie);
    }
    if is_of_other_site {
        cors::keep_cookies(headers);
    }
    response
}

/// Runs the handler, and checks the credential again in a state that is as new as any that the handler has read. The
/// first check may have come before this node applied a sign-out. The ledger itself checks the sender of a command.
async fn run_and_recheck(app: &App, charged: Option<Client>, parts: Parts, body: Body, next: Next) -> Response {
    let Some(credential) = Credential::of(app, &parts) else {
        return run(app, charged, Request::from_parts(parts, body), next).await;
    };
    let repeatable = parts.method.is_safe().then(|| (parts.clone(), next.clone()));
    let handler = std::pin::pin!(run(app, charged, Request::from_parts(parts, body), next));
    let (response, record) = request_record::watch(handler).await;
    if record.has_proposed {
        return response;
    }
    match (credential.is_valid(app).await, repeatable) {
        (Ok(true), _) => response,
        // The route may be public.
        (Ok(false), Some((mut parts, next))) => {
            drop(response);
            parts.extensions.remove::<Identity>();
            Box::pin(run(app, charged, Request::from_parts(parts, Body::empty()), next)).await
        }
        _ if !response.status().is_success() => response,
        (Ok(false), None) => ApiError::not_signed_in().into_response(),
        (Err(error), _) => error.into_response(),
    }
}

/// Runs the handler, and charges its processing time to the address that `charged` names.
async fn run(app: &App, charged: Option<Client>, request: Request, next: Next) -> Response {
    let Some(client) = charged else { return next.run(request).await };
    let meter = Meter { limiter: app.limiter.clone(), shares: app.shares.clone(), client };
    let is_read = request.method().is_safe();
    let response = meter.run(is_read, next.run(request)).await.unwrap_or_else(IntoResponse::into_response);
    let size = response.body().size_hint();
    meter.charge_response(size.lower());
    let is_streamed_file = size.exact().is_none() && response.headers().contains_key(header::CONTENT_DISPOSITION);
    if is_streamed_file { response.map(|file| meter.download(file)) } else { response }
}

/// Adds the headers that every response has. `origin`: the other site whose script may read it.
fn complete(app: &App, headers: &mut HeaderMap, request_id: HeaderValue, origin: Option<HeaderValue>) {
    headers.insert(REQUEST_ID, request_id);
    secure(app, headers);
    if !app.shop().cors_origins.is_empty() && !headers.contains_key(header::ACCESS_CONTROL_ALLOW_ORIGIN) {
        // Compression would add a second line, and nginx before 1.23 reads only the last one.
        let vary = if is_public(headers) { "Origin, accept-encoding" } else { "Origin" };
        headers.append(header::VARY, HeaderValue::from_static(vary));
    }
    if let Some(origin) = origin {
        cors::allow(origin, headers);
    }
}

/// Returns whether a shared cache may store a response, and return it with its cookies to other clients.
fn is_public(headers: &HeaderMap) -> bool {
    let caching = headers.get(header::CACHE_CONTROL).and_then(|value| value.to_str().ok());
    caching.is_some_and(|caching| caching.split(',').any(|part| part.trim().eq_ignore_ascii_case("public")))
}

/// Adds the headers that protect browsers. Pages have set theirs already.
fn secure(app: &App, headers: &mut HeaderMap) {
    let usual: [(HeaderName, &'static str); 4] = [
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (header::CONTENT_SECURITY_POLICY, "default-src 'none'; frame-ancestors 'none'"),
        (header::REFERRER_POLICY, "no-referrer"),
        (RESOURCE_POLICY, "same-origin"),
    ];
    for (name, value) in usual {
        headers.entry(name).or_insert(HeaderValue::from_static(value));
    }
    if app.is_https() {
        let a_year = HeaderValue::from_static("max-age=31536000");
        headers.entry(header::STRICT_TRANSPORT_SECURITY).or_insert(a_year);
    }
}

/// A request that passed all checks.
#[derive(Default)]
struct Admitted {
    budget: Option<Budget>,
    /// The client who is charged for the processing time; `None` for services and unlimited addresses.
    charged: Option<Client>,
    /// A cookie with a fresh token, if the current one is past half of its lifetime.
    renewed: Option<HeaderValue>,
}

/// Applies the rate limits, authenticates the request, and adds the caller to its extensions.
async fn admit(app: &App, parts: &mut Parts, rules: RouteRules) -> Result<Admitted, (ApiError, Option<Budget>)> {
    let peer = see_through_proxies(app, parts);
    let limited = peer.filter(|_| app.limiter.applies_to(peer));
    if let Some(peer) = peer.filter(|_| is_new_visitor(parts, rules)) {
        app.visitor_addresses.note(peer);
    }
    let service = match limited {
        Some(_) => session::service(app, &parts.headers).await,
        None => None,
    };
    let sender = match limited.filter(|_| service.is_none()) {
        Some(peer) => Some(session::client::of(app, peer, parts).await),
        None => None,
    };
    let charged = sender.as_ref().map(|sender| sender.client);
    let may_overdraw = rules.ends_holds && charged.is_some_and(|client| client.is_approved);
    let mut budget: Option<Budget> = None;
    let mut count = |taken: Budget| {
        budget = budget.filter(|earlier| earlier.exceeded).or(Some(taken));
        if may_overdraw { Ok(()) } else { taken.check().map_err(|error| (error, budget)) }
    };
    if let Some(service) = service {
        count(app.limiter.service(service))?;
    } else if let Some((peer, client)) = limited.zip(charged) {
        let processing = app.limiter.processing(client, 0);
        let counted = count(if processing.exceeded { processing } else { app.limiter.address(client) });
        let counted =
            if rules.takes_credentials { counted.and_then(|()| count(app.limiter.credentials(peer))) } else { counted };
        if counted.is_err() {
            app.settings.trusted_proxies.report_limit(peer.0, &parts.headers, app.now_s());
        }
        counted?;
    }
    csrf::same_site(app, parts).map_err(|error| (error, None))?;

    let identity = match service {
        Some(service) => Identity::Service(service),
        None => session::identify(app, parts, sender.and_then(|sender| sender.key)).await,
    };
    let mut renewed = None;
    if let Some(caller) = identity.caller() {
        if let Some(client) = charged.filter(|_| !parts.method.is_safe()) {
            count(app.limiter.account(client, caller.signed_in.user))?;
        }
        // API clients may keep using an old token, and signing costs more than most requests.
        if is_old(app, caller) && app.renewals.is_due(caller.signed_in.session, app.now_s()) {
            app.prolong(caller.signed_in);
            if caller.by_cookie {
                let cookie = session::cookie(app, caller.signed_in);
                session::replace_cookie(&mut parts.headers, &cookie);
                renewed = Some(cookie);
            }
        }
    }
    if budget.is_some_and(|budget| budget.exceeded) {
        parts.extensions.insert(Overdraft(budget));
    }
    // A request without an identity is anonymous.
    if !matches!(identity, Identity::Anonymous) {
        parts.extensions.insert(identity);
    }
    Ok(Admitted { budget, charged, renewed })
}

/// Replaces the peer address and the host with those that a trusted proxy forwards. Returns the client's address.
fn see_through_proxies(app: &App, parts: &mut Parts) -> Option<Peer> {
    let Peer(peer) = parts.extensions.get::<Peer>().copied()?;
    let proxies = &app.settings.trusted_proxies;
    let host = proxies.host(peer, &parts.headers).and_then(|host| HeaderValue::from_str(host).ok());
    if let Some(host) = host {
        parts.headers.insert(header::HOST, host);
    }
    let visitor = proxies.visitor(peer, &parts.headers);
    if visitor != peer {
        parts.extensions.insert(Peer(visitor));
    }
    Some(Peer(visitor))
}

/// Returns whether more than half of the token's lifetime is over.
fn is_old(app: &App, caller: &Caller) -> bool {
    app.now_s().saturating_sub(caller.issued_s) > app.settings.token_ttl_s / 2
}

/// Returns whether a request is of a kind that each visitor sends about once.
fn is_new_visitor(parts: &Parts, rules: RouteRules) -> bool {
    rules.takes_credentials || (parts.method == Method::POST && parts.uri.path().ends_with("/room/tokens"))
}

/// Returns the client's request id if it is safe to echo, otherwise a new one.
fn request_id(app: &App, headers: &HeaderMap) -> HeaderValue {
    let is_harmless = |text: &str| {
        (1..=REQUEST_ID_BYTES_MAX).contains(&text.len())
            && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'.'))
            && !cards::is_number(text)
    };
    let own = headers.get(REQUEST_ID).filter(|value| value.to_str().is_ok_and(is_harmless));
    own.cloned().unwrap_or_else(|| app.next_request_id())
}

fn wants_problem_json(headers: &HeaderMap) -> bool {
    let accepts = headers.get_all(header::ACCEPT);
    accepts.iter().any(|value| value.to_str().is_ok_and(|text| text.contains("application/problem+json")))
}
