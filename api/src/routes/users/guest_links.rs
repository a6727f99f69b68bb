//! The links in guests' emails, and the sessions that they begin.
//!
//! Emails with tickets get forwarded, so a link opens only the orders that its email is about. Only the link of "Find my
//! tickets" proves the address, and only while it is fresh.

use aws_lc_rs::digest::{SHA256, digest};
use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::{Actor, Command};
use holdfast_ledger::id::{Id, OrderId, UserId};
use holdfast_ledger::limits::LINKED_ORDERS_MAX;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::version::is_raised;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::agent;
use super::email_links::{BAD_LINK, bad_link, token};
use super::retry::start_session_as;
use super::sign_in::{UserView, signed_in};
use crate::app::signing_key::base64url_encode;
use crate::app::token::{LEEWAY_S, Purpose};
use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::session::{self, Identity};
use crate::extract::{language, precondition};
use crate::wire::error::ApiError;
use crate::wire::fields::{Members, Raw};
use crate::wire::shapes::IfMatchParam;

/// The lifetime of a link, in seconds. Tickets go on sale up to two years before their show.
const LINK_TTL_S: u64 = 2 * 366 * 24 * 3_600;
/// The time for which the link of "Find my tickets" proves the address, in seconds.
const FRESH_S: u64 = 3_600;

/// The subject of an email to a guest.
pub enum Subject {
    /// These orders, and those of these tickets.
    Named(Vec<Id>),
    /// An order that the guest has placed.
    OwnOrder(OrderId),
    /// All tickets of the guest, which are sent again.
    All,
    /// The service has not said.
    Unknown,
}

/// What a link opens.
#[derive(Serialize, Deserialize)]
pub struct Reach {
    /// `None`: the orders that its address had when it was signed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    orders: Option<Vec<OrderId>>,
    /// For [`FRESH_S`], it proves the address instead.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub proves: bool,
}

impl Reach {
    /// Returns what the link in an email to a guest opens.
    pub fn of(state: &Ledger, guest: UserId, subject: &Subject) -> Result<Reach, StoreError> {
        if !is_raised(state.meta().version) {
            return Ok(Reach { orders: None, proves: false });
        }
        let orders = match subject {
            Subject::Named(ids) => query::orders_named(state, guest, ids)?,
            Subject::OwnOrder(id) => vec![*id],
            Subject::All if query::has_asked_for_tickets(state, guest)? => {
                return Ok(Reach { orders: None, proves: true });
            }
            // A corrected address or an operator has caused the email, so it stands for the confirmation.
            Subject::All => query::findable_orders(state, guest)?,
            Subject::Unknown => {
                let orders = query::orders_before(state, guest, u64::MAX)?;
                if orders.len() == 1 { orders } else { Vec::new() }
            }
        };
        Ok(Reach { orders: Some(orders), proves: false })
    }
}

/// The claims of a link.
#[derive(Serialize, Deserialize)]
struct GuestLink {
    sub: UserId,
    /// A hash of the address to which it was sent. The link becomes invalid when the guest gives another.
    mailbox: String,
    #[serde(flatten)]
    reach: Reach,
}

fn mailbox(user: UserId, email: &str) -> String {
    base64url_encode(&digest(&SHA256, format!("{user} {email}").as_bytes()).as_ref()[..16])
}

/// Returns the URL for an email to a guest at this address.
pub fn guest_link(app: &App, user: UserId, email: &str, reach: Reach) -> String {
    // The guest may join another, who wrote the address in another case.
    let mailbox = mailbox(user, &email.to_lowercase());
    // A node that does not know `orders` must reject the link, or it would open all of them.
    let purpose = if reach.orders.is_some() { Purpose::Orders } else { Purpose::Guest };
    let (link, now_s) = (GuestLink { sub: user, mailbox, reach }, app.now_s());
    let token = app.tokens.sign(purpose, link, now_s, Some(now_s + LINK_TTL_S));
    format!("{}/auth/guest?token={token}", app.shop().public_url)
}

/// Returns the claims of a valid link, and when it was signed in seconds since the Unix epoch.
async fn read(app: &App, token: &str) -> Result<(GuestLink, u64), ApiError> {
    for purpose in [Purpose::Orders, Purpose::Guest] {
        if let Some(found) = session::read_dated_token(app, purpose, token).await? {
            return Ok(found);
        }
    }
    Err(bad_link())
}

/// Returns the orders that a guest's address had in the second `signed_s`, those of the guest first.
fn orders_when_signed(state: &Ledger, guest: UserId, email: &str, signed_s: u64) -> Result<Vec<OrderId>, StoreError> {
    let mut orders = query::orders_before(state, guest, (signed_s + 1) * 1_000)?;
    if orders.is_empty() {
        // The email was about an order, so the signing node's clock was behind the ledger's.
        orders = query::orders_before(state, guest, (signed_s + 1 + LEEWAY_S) * 1_000)?;
    }
    orders.extend(query::namesakes_orders_before(state, (guest, email), signed_s * 1_000)?);
    orders.truncate(LINKED_ORDERS_MAX);
    Ok(orders)
}

#[derive(Deserialize, ToSchema)]
pub(super) struct OpenedGuestLink<'a> {
    /// The token of the emailed link.
    #[serde(borrow)]
    #[schema(value_type = String)]
    token: Raw<'a>,
    /// `true`: the session's token is in the response's body, and no cookie is set.
    #[serde(default, rename = "withToken")]
    with_token: bool,
}

impl Members for OpenedGuestLink<'_> {}

/// `POST /api/users/guest/link`: opens what the link in a guest's email is for. An order's link adds that order to the
/// caller's guest session, or to that of a new guest. For an hour, the link of `POST /api/users/find-tickets` starts a
/// session that has proved the address and has all its purchases, and ends the sessions that have not proved it.
#[utoipa::path(
    post, path = "/api/users/guest/link", tag = "users", security((), ("session" = [])), params(IfMatchParam),
    request_body = OpenedGuestLink,
    responses((
        status = 200, description = "The session's guest. `email` is empty unless the link has proved it",
        body = UserView
    ))
)]
pub async fn open(
    State(app): State<App>,
    identity: Identity,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    precondition::check_untagged(&headers)?;
    let sent: OpenedGuestLink = body.parse_known()?;
    let token = token(sent.token).ok_or_else(|| ApiError::bad_field("token", "invalid", BAD_LINK))?;
    let (link, signed_s) = read(&app, &token).await?;
    let is_fresh = link.reach.proves && app.now_s() <= signed_s + FRESH_S;
    let is_mailbox =
        |email: &String| [email, &email.to_lowercase()].iter().any(|it| mailbox(link.sub, it) == link.mailbox);
    let find = |state: &Ledger| {
        let user = query::successor(state, link.sub)?;
        let email = query::personal(state, user)?.map(|personal| personal.email);
        let Some(email) = email.filter(is_mailbox) else { return Ok(None) };
        if query::is_readdressed_after(state, link.sub, signed_s)? {
            return Ok(None);
        }
        let orders = match &link.reach.orders {
            Some(orders) => orders.clone(),
            None if is_fresh || !is_raised(state.meta().version) => {
                return Ok(Some((user, email, None)));
            }
            None => orders_when_signed(state, user, &email, signed_s)?,
        };
        let orders = query::orders_addressed_before(state, (orders, &email), signed_s)?;
        Ok(Some((user, email, Some(orders))))
    };
    let (user, email, orders) = app.read(Consistency::Linearizable, find).await?.value.ok_or_else(bad_link)?;
    let (agent, nobody) = (agent::label(&headers), Actor::Anonymous.in_language(language::of_request(&headers)));
    let (actor, command, proved) = match orders {
        None => (nobody, Command::ResumeGuest { user, email: email.clone(), agent }, email),
        Some(orders) => {
            // A session from a cookie must not reach a script.
            let visitor = identity.caller().filter(|caller| !(caller.by_cookie && sent.with_token));
            let command = Command::OpenOrders { email, orders, agent, tagged: Default::default() };
            (visitor.map_or(nobody, |caller| caller.actor()), command, String::new())
        }
    };
    // The response does not reveal why a link fails: the guest may be banned, or have an account by now.
    let done = start_session_as(&app, actor, command).await?.map_err(|_| bad_link())?;
    Ok(signed_in(&app, &headers, StatusCode::OK, &proved, &done, sent.with_token))
}
