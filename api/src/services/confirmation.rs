//! The endpoint that returns everything for an order's confirmation at once, in place of eight or more requests.

use std::collections::BTreeSet;

use axum::body::Body;
use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Service;
use holdfast_ledger::id::{Id, OrderId};
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use http_body_util::BodyExt;

use super::directory;
use crate::app::{App, Ledger};
use crate::extract::roles::ServiceCaller;
use crate::extract::session::Identity;
use crate::extract::{Fresh, Limited, PathText, QueryOf};
use crate::routes::users::Subject;
use crate::routes::{receipts, shows, signed_ticket, tickets};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;

/// A JSON object without its closing brace. The bodies are JSON already, so they are not parsed again.
struct Responses(Vec<u8>);

impl Responses {
    /// Leaves out a failure. The service then sends that request by itself.
    async fn add(&mut self, paths: &[String], response: Result<Response, ApiError>) {
        let Ok(response) = response else { return };
        let Ok(body) = response.into_body().collect().await else { return };
        let body = body.to_bytes();
        for path in paths {
            if self.0.len() > 1 {
                self.0.push(b',');
            }
            serde_json::to_writer(&mut self.0, path).expect("a string has a JSON form");
            self.0.push(b':');
            self.0.extend_from_slice(&body);
        }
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
    let read = |state: &Ledger| {
        let Some(order) = query::order(state, id)? else { return Ok(None) };
        let (mut users, mut shows) = (BTreeSet::from([order.user]), BTreeSet::new());
        let mut last_show = query::LastShow::default();
        for line in &order.lines {
            if let Some(ticket) = last_show.ticket(state, line.ticket)? {
                users.insert(ticket.seller);
                shows.extend(ticket.show);
            }
        }
        Ok(Some((order, users, shows)))
    };
    let seen = app.read(Consistency::Linearizable, read).await?;
    let found = seen.value.ok_or_else(|| ApiError::not_found("order_not_found").log_index(seen.index));
    let (order, users, show_ids) = found?;

    // This node's state is now as new as a linearizable read needs it.
    let (state, fresh, text) = (|| State(app.clone()), || Fresh(Consistency::Stale), |id: Id| PathText(id.to_string()));
    let (mut all, path) = (Responses(b"{".into()), format!("/api/services/orders/{id}"));
    all.add(&[format!("{path}/receipts")], receipts::receipts_to_send(state(), caller, text(id.0), fresh()).await)
        .await;
    all.add(&[path], directory::order(state(), caller, text(id.0), fresh()).await).await;
    let subject = Subject::Named(vec![id.0]);
    for user in users {
        let contact = directory::contact_for(&app, user, &subject, Consistency::Stale).await;
        let path = format!("/api/services/users/{user}/contact");
        if user == order.user {
            all.add(&[format!("{path}?about={id}"), path], contact).await;
        } else {
            all.add(&[path], contact).await;
            let terms = super::payouts::terms_of_seller(state(), caller, text(user.0)).await;
            all.add(&[format!("/api/services/users/{user}/terms")], terms).await;
        }
    }
    for line in &order.lines {
        let ticket =
            tickets::show(state(), Identity::Service(caller.0), text(line.ticket.0), HeaderMap::new(), fresh()).await;
        all.add(&[format!("/api/tickets/{}", line.ticket)], ticket).await;
    }
    for id in show_ids {
        let (headers, no_code) = (HeaderMap::new(), QueryOf(Default::default()));
        let show =
            shows::show(state(), Identity::Anonymous, text(id.0), headers, fresh(), Limited(None), no_code).await;
        all.add(&[format!("/api/shows/{id}")], show).await;
    }
    let ids = order.lines.iter().map(|line| line.ticket.to_string()).collect::<Vec<_>>().join(",");
    let path = format!("/api/services/users/{}/tickets?ids={ids}&others=true", order.user);
    let query = signed_ticket::TicketsQuery { ids: Some(ids), upcoming: None, others: Some(true) };
    all.add(&[path], signed_ticket::emailed(state(), caller, text(order.user.0), QueryOf(query), fresh()).await).await;
    all.0.push(b'}');
    Ok(json(StatusCode::OK, &(), seen.index).map(|_| Body::from(all.0)))
}
