//! Requests as the REST API takes them, and the parts of its responses that the checks need.

use holdfast_events::wire::time::parse_rfc3339;
use serde_json::{Value, json};

use super::history::{CallResult, Stock};
use super::request::{Listing, Request, RoomRequest, Segment};
use super::trade::Code;
use crate::world::bank::{BAD_TOKEN, GOOD_TOKEN};
use crate::world::rpc::HttpResponse;

/// The price of every ticket of a show, in minor units.
pub(super) const SHOW_PRICE_MINOR: u64 = 2_500;
/// The start of every show: long after any run, however clocks jump.
const STARTS_AT: &str = "2030-06-01T19:00:00Z";
/// The days of a festival, and its end on the last one.
pub const FESTIVAL_DAYS: [u32; 3] = [1, 2, 3];
const FESTIVAL_ENDS_AT: &str = "2030-06-03T21:00:00Z";

/// The route and the body of a request.
pub(super) struct Wire {
    pub method: &'static str,
    pub path: String,
    pub body: Value,
    /// Whether the route takes an idempotency key.
    pub keyed: bool,
}

pub(super) fn price(minor: u64) -> String {
    format!("{}.{:02}", minor / 100, minor % 100)
}

fn ticket(minor: u64, seat: u64) -> Value {
    json!({"title": "a seat", "price": price(minor), "seat": seat.to_string()})
}

fn listed(listing: &Listing) -> Value {
    json!({
        "title": listing.to_string(),
        "price": price(SHOW_PRICE_MINOR),
        "eventName": format!("Play {}", listing.place.play),
        "venue": "Old Hall",
        "startsAt": STARTS_AT,
        "row": "A",
        "seat": listing.place.seat.to_string(),
    })
}

fn show(number: u64, limit: u32, sale_starts: Option<&str>, sale_ends: Option<&str>, capacity: Option<u32>) -> Value {
    let mut body = json!({
        "name": format!("Concert {number}"),
        "venue": "New Hall",
        "timeZone": "Europe/Berlin",
        "startsAt": STARTS_AT,
        "currency": "USD",
        "saleStartsAt": sale_starts,
        "saleEndsAt": sale_ends,
        "ticketsPerBuyerMax": limit,
    });
    if let Some(capacity) = capacity {
        body["capacity"] = json!(capacity);
        body["endsAt"] = json!(FESTIVAL_ENDS_AT);
    }
    body
}

fn category(capacity: Option<u32>) -> Value {
    let name = if capacity.is_some() { "Standing" } else { "Seated" };
    json!({"name": name, "price": price(SHOW_PRICE_MINOR), "capacity": capacity})
}

fn segment(category: &str, Segment { row, seats, rank }: &Segment) -> Value {
    json!({"categoryId": category, "section": "Stalls", "row": row, "seats": seats, "rank": rank})
}

impl RoomRequest {
    fn wire(&self, show: &str) -> Wire {
        let (method, route, body) = match self {
            RoomRequest::PutRoom => ("PUT", "", json!({"mode": "anonymous"})),
            RoomRequest::ReadRoom => ("GET", "", Value::Null),
            RoomRequest::TakeToken => ("POST", "/tokens", Value::Null),
            RoomRequest::EnterRoom { token } => ("POST", "/passes", json!({"token": token})),
        };
        Wire { method, path: format!("/api/shows/{show}/room{route}"), body, keyed: false }
    }
}

impl Request {
    pub(super) fn wire(&self) -> Wire {
        let wire = |method, path: String, body, keyed| Wire { method, path, body, keyed };
        match self {
            Request::SignUp { email } => {
                wire("POST", "/api/users/signup".into(), json!({"email": email, "password": "password"}), false)
            }
            Request::SignIn { email } => {
                wire("POST", "/api/users/signin".into(), json!({"email": email, "password": "password"}), false)
            }
            Request::CreateTicket { price_minor, seat } => {
                wire("POST", "/api/tickets".into(), ticket(*price_minor, *seat), true)
            }
            Request::Other { method, path, body, .. } => wire(method, path.clone(), body.clone(), *method != "GET"),
            Request::ListTickets => wire("GET", "/api/tickets?limit=100".into(), Value::Null, false),
            Request::ReadTicket { ticket } => wire("GET", format!("/api/tickets/{ticket}"), Value::Null, false),
            Request::ChangePrice { ticket, price_minor } => {
                let body = json!({"title": "a seat", "price": price(*price_minor)});
                wire("PUT", format!("/api/tickets/{ticket}"), body, true)
            }
            Request::PlaceOrder { ticket, price_minor } => {
                let body = json!({"ticketId": ticket, "price": price(*price_minor)});
                wire("POST", "/api/orders".into(), body, true)
            }
            Request::PlaceTogether { lines } => {
                let line = |(ticket, minor): &(String, u64)| json!({"ticketId": ticket, "price": price(*minor)});
                let lines: Vec<Value> = lines.iter().map(line).collect();
                wire("POST", "/api/orders".into(), json!({"tickets": lines}), true)
            }
            Request::ReadOrder { order } => wire("GET", format!("/api/orders/{order}"), Value::Null, false),
            Request::ExtendLock { order } => wire("POST", format!("/api/orders/{order}/extend"), Value::Null, true),
            Request::CancelOrder { order } => wire("DELETE", format!("/api/orders/{order}"), Value::Null, false),
            Request::Pay { order, declined } => {
                let token = if *declined { BAD_TOKEN } else { GOOD_TOKEN };
                wire("POST", "/api/payments".into(), json!({"orderId": order, "token": token}), true)
            }
            Request::CreateTickets { prices_minor, first_seat } => {
                let tickets = prices_minor.iter().zip(*first_seat..).map(|(minor, seat)| ticket(*minor, seat));
                wire("POST", "/api/tickets/bulk".into(), tickets.collect(), true)
            }
            Request::JoinLine { ticket } => wire("POST", format!("/api/tickets/{ticket}/line"), Value::Null, true),
            Request::ReadPlace { ticket } => wire("GET", format!("/api/tickets/{ticket}/line"), Value::Null, false),
            Request::LeaveLine { ticket } => wire("DELETE", format!("/api/tickets/{ticket}/line"), Value::Null, true),
            Request::ListSeat { listing } => wire("POST", "/api/tickets".into(), listed(listing), true),
            Request::ListSeats { listings } => {
                wire("POST", "/api/tickets/bulk".into(), listings.iter().map(listed).collect(), true)
            }
            Request::MoveSeat { ticket, listing } => {
                wire("PUT", format!("/api/tickets/{ticket}"), listed(listing), true)
            }
            Request::CreateShow { number, limit, sale_starts, sale_ends, capacity } => wire(
                "POST",
                "/api/shows".into(),
                show(*number, *limit, sale_starts.as_deref(), sale_ends.as_deref(), *capacity),
                true,
            ),
            Request::CreateCategory { show, capacity } => {
                wire("POST", format!("/api/shows/{show}/categories"), category(*capacity), true)
            }
            Request::SetCapacity { show, category: id, capacity } => {
                wire("PUT", format!("/api/shows/{show}/categories/{id}"), category(Some(*capacity)), true)
            }
            Request::AddSeats { show, category, segments } => {
                let segments: Vec<Value> = segments.iter().map(|one| segment(category, one)).collect();
                wire("POST", format!("/api/shows/{show}/seats"), json!({"segments": segments}), false)
            }
            Request::PublishShow { show } => wire("POST", format!("/api/shows/{show}/publish"), Value::Null, false),
            Request::ReadShow { show } => wire("GET", format!("/api/shows/{show}"), Value::Null, false),
            Request::PlaceBest { show, category, quantity } => {
                let body = json!({"quantity": quantity, "categoryId": category});
                wire("POST", format!("/api/shows/{show}/orders"), body, true)
            }
            Request::JoinWaitingList { show, category, quantity } => {
                let body = json!({"quantity": quantity, "categoryId": category});
                wire("POST", format!("/api/shows/{show}/waiting-list"), body, true)
            }
            Request::PrivateSale(request) => request.wire(),
            Request::Room { show, request } => request.wire(show),
            Request::BeginGuest => wire("POST", "/api/users/guest".into(), Value::Null, false),
            Request::ClaimGuest => {
                wire("POST", "/api/users/guest/claim".into(), json!({"password": "password"}), false)
            }
            Request::ListLocks => wire("GET", "/api/operator/locks?limit=100".into(), Value::Null, false),
            Request::ListSold => {
                wire("GET", "/api/operator/orders?status=complete&limit=20".into(), Value::Null, false)
            }
            Request::ReleaseLock { order } => {
                wire("POST", format!("/api/operator/orders/{order}/release"), Value::Null, true)
            }
            Request::Refund { order } => {
                wire("POST", format!("/api/operator/orders/{order}/refund"), Value::Null, true)
            }
            Request::AskRefund { order } => {
                let body = json!({"reason": "We cannot come"});
                wire("POST", format!("/api/orders/{order}/refund-request"), body, true)
            }
            Request::AdmitTicket { ticket, order } => {
                wire("POST", format!("/api/tickets/{ticket}/admit"), json!({"orderId": order}), true)
            }
            Request::ListRequests => wire("GET", "/api/operator/refund-requests?limit=20".into(), Value::Null, false),
            Request::RefuseRefund { order } => {
                let body = json!({"reason": "The event takes place"});
                wire("POST", format!("/api/operator/orders/{order}/refuse-refund"), body, true)
            }
            Request::Ban { user } => wire("POST", format!("/api/operator/users/{user}/ban"), Value::Null, true),
            Request::Unban { user } => wire("POST", format!("/api/operator/users/{user}/unban"), Value::Null, true),
            Request::Trade(trade) => trade.wire(),
            Request::Office(office) => office.wire(),
        }
    }
}

/// Reads the amount, in minor units, of a JSON number such as 19.99, by its digits.
pub fn minor(value: &Value) -> Option<u64> {
    let text = value.to_string();
    let (whole, decimals) = text.split_once('.').unwrap_or((&text, ""));
    let decimals = format!("{decimals:0<2}");
    (decimals.len() == 2).then(|| format!("{whole}{decimals}").parse().ok()).flatten()
}

/// Reads the parts of a response that the checks need.
pub(super) fn read(http: &HttpResponse, body: &Value) -> CallResult {
    let text = |value: &Value| value.as_str().map(str::to_string);
    CallResult {
        status: http.status,
        log_index: http.log_index,
        replayed: http.replayed,
        code: text(&body["errors"][0]["code"]).or_else(|| text(&body["reason"]).filter(|_| body["admitted"] == false)),
        id: text(&body["id"]),
        ids: body.as_array().into_iter().flatten().map(|row| text(&row["id"])).collect(),
        price_minor: minor(&body["total"]).or_else(|| minor(&body["price"])),
        created_ms: body["createdAt"].as_str().and_then(parse_rfc3339),
        expires_ms: body["expiresAt"].as_str().and_then(parse_rfc3339),
        offered_until_ms: body["offeredUntil"].as_str().and_then(parse_rfc3339),
        stock: body["categories"].as_array().into_iter().flatten().filter_map(stock).collect(),
        codes: body.as_array().into_iter().flatten().filter_map(Code::of).collect(),
        receipts: body.as_array().into_iter().flatten().filter_map(receipt).collect(),
    }
}

fn receipt(row: &Value) -> Option<(String, u64)> {
    Some((row["series"].as_str()?.to_string(), row["number"].as_u64()?))
}

fn stock(category: &Value) -> Option<(String, Stock)> {
    let count = |name: &str| category[name].as_u64();
    let stock = Stock { free: count("free")?, locked: count("locked")?, sold: count("sold")? };
    Some((category["id"].as_str()?.to_string(), stock))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_are_read_by_their_digits() {
        let read = |text: &str| minor(&serde_json::from_str(text).expect("JSON"));
        assert_eq!(read("19.99"), Some(1_999));
        assert_eq!(read("20"), Some(2_000));
        assert_eq!(read("20.0"), Some(2_000));
        assert_eq!(read("0.05"), Some(5));
        assert_eq!(read("null"), None);
        assert_eq!(price(1_905), "19.05");
    }
}
