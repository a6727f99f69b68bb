//! The endpoint that returns everything for an order's confirmation at once, in place of eight or more requests.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use axum::body::Body;
use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Service;
use holdfast_ledger::entities::Order;
use holdfast_ledger::id::{OrderId, TicketId, UserId};
use holdfast_ledger::limits::ORDER_TICKETS_MAX;
use holdfast_ledger::query::{self, OrderRows};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::bookings::ReceiptView;
use holdfast_model::payouts::PayoutTermsView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use http_body_util::BodyExt;
use serde::Serialize;

use super::directory::Contact;
use crate::app::{App, Ledger};
use crate::extract::roles::ServiceCaller;
use crate::extract::session::Identity;
use crate::extract::{Fresh, Limited, PathText, QueryOf};
use crate::routes::order_details::OrderDetails;
use crate::routes::orders::view::order_view;
use crate::routes::signed_ticket::Pass;
use crate::routes::tickets::Views;
use crate::routes::users::Subject;
use crate::routes::{receipts, shows};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;

/// The size of the response for a small order, in bytes.
const BYTES_USUAL: usize = 16 << 10;

/// A JSON object without its closing brace.
struct Bodies(Vec<u8>);

impl Bodies {
    /// Adds a path, and returns the buffer for its body.
    fn begin(&mut self, path: &str) -> &mut Vec<u8> {
        self.0.push(if self.0.is_empty() { b'{' } else { b',' });
        serde_json::to_writer(&mut self.0, path).expect("a string has a JSON form");
        self.0.push(b':');
        &mut self.0
    }

    fn add(&mut self, path: &str, body: &impl Serialize) {
        serde_json::to_writer(self.begin(path), body).expect("our views have a JSON form");
    }
}

/// All but the shows, read from one state.
struct Parts {
    order: Order,
    details: OrderDetails,
    receipts: Vec<ReceiptView>,
    /// The tickets that exist, each with the end of its lock.
    tickets: Vec<(TicketId, Option<u64>)>,
    contacts: BTreeMap<UserId, Option<Contact>>,
    terms: BTreeMap<UserId, PayoutTermsView>,
    /// `None` for an order whose codes take several requests.
    passes: Option<Vec<Pass>>,
}

impl Parts {
    fn read(state: &Ledger, id: OrderId) -> Result<Option<Parts>, StoreError> {
        let Some(order) = query::order(state, id)? else { return Ok(None) };
        let rows = OrderRows::read(state, id, &order)?;
        let mut contacts = BTreeMap::from([(order.user, Contact::read(state, order.user, &Subject::OwnOrder(id))?)]);
        let (mut tickets, mut terms) = (Vec::new(), BTreeMap::new());
        for line in &order.lines {
            let Some(ticket) = rows.existing(line.ticket) else { continue };
            tickets.push((line.ticket, query::held_until_ms(state, ticket)?));
            if let Entry::Vacant(contact) = contacts.entry(ticket.seller) {
                contact.insert(Contact::read(state, ticket.seller, &Subject::Named(vec![id.0]))?);
                terms.insert(ticket.seller, PayoutTermsView::new(&state.payout_control()?.policy, ticket.seller));
            }
        }
        let passes = (order.lines.len() <= ORDER_TICKETS_MAX).then(|| Pass::of_order(state, &rows)).transpose()?;
        let receipts = receipts::all(state, &rows)?;
        let details = OrderDetails::of_rows(state, rows)?;
        Ok(Some(Parts { order, details, receipts, tickets, contacts, terms, passes }))
    }
}

/// `GET /api/services/orders/:id/confirmation`: returns the responses that an order's confirmation needs, each under
/// its path: the order, its receipts, tickets, shows and codes, and the contacts of its buyer and sellers.
#[utoipa::path(
    get, path = "/api/services/orders/{id}/confirmation", tag = "services", security(("service" = [])),
    responses((status = 200, description = "The bodies of other routes, by their paths", body = Object))
)]
pub async fn confirmation(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let id: OrderId = path_id(&id, "id")?;
    let seen = app.read(Consistency::Linearizable, |state| Parts::read(state, id)).await?;
    let found = seen.value.ok_or_else(|| ApiError::not_found("order_not_found").log_index(seen.index));
    let Parts { order, details, receipts, tickets, contacts, terms, passes } = found?;

    let mut all = Bodies(Vec::with_capacity(BYTES_USUAL));
    let view = order_view(id, &order, seen.time, seen.extensions_max, &details);
    all.add(&format!("/api/services/orders/{id}"), &view);
    all.add(&format!("/api/services/orders/{id}/receipts"), &receipts);
    let (views, mut show_ids) = (Views::new(seen.version, seen.now_ms), BTreeSet::new());
    for (id, held_until_ms) in tickets {
        let ticket = details.ticket(id).expect("the details have all tickets");
        let is_gone = contacts[&ticket.seller].as_ref().is_none_or(|seller| !seller.is_in_good_standing);
        all.add(&format!("/api/tickets/{id}"), &views.whole((id, ticket), (held_until_ms, seen.time), is_gone));
        show_ids.extend(ticket.show);
    }
    for (user, contact) in contacts {
        let Some(contact) = contact.map(|contact| contact.view(&app)) else { continue };
        all.add(&format!("/api/services/users/{user}/contact"), &contact);
        if user == order.user {
            all.add(&format!("/api/services/users/{user}/contact?about={id}"), &contact);
        }
    }
    for (seller, terms) in terms {
        all.add(&format!("/api/services/users/{seller}/terms"), &terms);
    }
    if let Some(passes) = passes {
        let ids = order.lines.iter().map(|line| line.ticket.to_string()).collect::<Vec<_>>().join(",");
        let path = format!("/api/services/users/{}/tickets?ids={ids}&others=true", order.user);
        all.add(&path, &passes.iter().map(|pass| pass.view(&app)).collect::<Vec<_>>());
    }
    for id in show_ids {
        // This node's state is now as new as a linearizable read needs it.
        let (text, fresh, no_code) = (PathText(id.to_string()), Fresh(Consistency::Stale), QueryOf(Default::default()));
        let show =
            shows::show(State(app.clone()), Identity::Anonymous, text, HeaderMap::new(), fresh, Limited(None), no_code);
        // A failure is left out. The service then sends that request by itself.
        let Ok(response) = show.await else { continue };
        let Ok(body) = response.into_body().collect().await else { continue };
        all.begin(&format!("/api/shows/{id}")).extend_from_slice(&body.to_bytes());
    }
    all.0.push(b'}');
    Ok(json(StatusCode::OK, &(), seen.index).map(|_| Body::from(all.0)))
}
