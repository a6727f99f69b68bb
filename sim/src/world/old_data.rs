//! The upgrade of a cluster whose data has a version that is no longer served, before the clients begin.
//!
//! An old build founds the cluster, and gets loose tickets. All machines then stop, and return one by one with the
//! run's build, which raises and migrates the data by itself. The leader dies at the raise. Meanwhile, a visitor reads
//! the ticket that is migrated last from each machine, and must never see it without its show.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_events::wire::time::parse_rfc3339;
use holdfast_ledger::command::{Actor, Command, NewTicket, Submitted};
use holdfast_ledger::entities::{Policy, SignedIn, TicketDetails};
use holdfast_ledger::id::{TicketId, UserId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::version::SERVED_MIN;
use madsim::net::Endpoint;
use rand::RngExt;
use tokio::time::{sleep, timeout};

use super::environment::Environment;
use super::members::http_addr;
use super::operator::{OPERATORS_HOLD, RESPONSE_TIMEOUT};
use super::rpc::{HttpCall, Propose};
use super::{POLL_INTERVAL, World, outside};
use crate::clients::listings::old_listings;
use crate::clients::request::Listing;
use crate::random::stream;
use crate::setup::FORMING_MAX;

/// The rows that one entry migrates, so that the migration takes several.
const SWEEP_ROWS: u32 = 3;
/// The longest time for which a machine stays down after the one before it has returned, in milliseconds.
const DOWN_MS_MAX: u64 = 1_500;

impl World {
    /// Plays the upgrade, if the cluster was founded by an old build. Returns once every machine serves.
    pub async fn upgrade_old_data(&self) -> Result<(), String> {
        if self.cluster.old_version.is_none() {
            return Ok(());
        }
        let listed = outside().spawn(list_tickets()).await.ok().flatten();
        let (seller, last) = listed.ok_or("the old build does not take the tickets")?;
        self.clients.old_seller.get_or_init(|| seller);

        let numbers = self.env.members.all();
        numbers.iter().for_each(|number| self.crash(*number, OPERATORS_HOLD, false));
        self.env.machines.values().for_each(|machine| machine.install(self.cluster.founding_version()));
        let visits: Vec<_> =
            numbers.iter().map(|number| outside().spawn(visit(self.env.clone(), *number, last))).collect();
        let mut rng = stream(self.env.seed, "old data");
        let mut downtime = || Duration::from_millis(rng.random_range(0..=DOWN_MS_MAX));
        for number in numbers {
            sleep(downtime()).await;
            self.recover(number, OPERATORS_HOLD);
        }

        let is_raised = |world: &World| world.statuses().iter().any(|(_, status)| status.version >= SERVED_MIN);
        self.wait_until(FORMING_MAX, is_raised).await.ok_or("old data is not raised")?;
        if let Some(leader) = self.leader() {
            self.env.trace.note(format_args!("n{leader} dies at the raise"));
            self.crash(leader, OPERATORS_HOLD, true);
            sleep(downtime()).await;
            self.recover(leader, OPERATORS_HOLD);
        }
        timeout(FORMING_MAX, join_all(visits)).await.map_err(|_| "a machine with old data never serves")?;
        let is_led = |world: &World| {
            let statuses = world.statuses();
            world.has_working_leader(&statuses) && statuses.iter().all(|(_, status)| status.leader.is_some())
        };
        self.wait_until(FORMING_MAX, is_led).await.map(drop).ok_or_else(|| "no leader follows the raise".into())
    }
}

/// Lists the old tickets by commands, because no route serves their version. Returns their seller, and the last one.
async fn list_tickets() -> Option<(UserId, TicketId)> {
    let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("the operator's machine has a free port");
    let policy = Command::SetPolicy(Policy { sweep_entries_max: SWEEP_ROWS, ..Policy::default() });
    propose(&endpoint, Actor::System, policy).await?;
    let sign_up =
        Command::SignUp { email: "old@example.com".into(), password_hash: "unusable".into(), agent: String::new() };
    let Reply::SignedIn { user, session, epoch } = propose(&endpoint, Actor::Anonymous, sign_up).await? else {
        return None;
    };
    let seller = Actor::User(SignedIn { user, session, epoch });
    let tickets = Command::CreateTickets(old_listings().map(new_ticket).collect());
    let Reply::Tickets(mut created) = propose(&endpoint, seller, tickets).await? else { return None };
    Some((user, created.pop()?.ok()?.0))
}

async fn propose(endpoint: &Endpoint, actor: Actor, command: Command) -> Option<Reply> {
    let submitted = Submitted { actor, idempotency: None, command };
    endpoint.call_timeout(http_addr(1), Propose(submitted), FORMING_MAX).await.ok()?.ok()?.outcome.settled.ok()
}

fn new_ticket(listing: Listing) -> NewTicket {
    let details = TicketDetails {
        event_name: Some(format!("Play {}", listing.place.play)),
        venue: Some("Old Hall".into()),
        row: Some("A".into()),
        seat: Some(listing.place.seat.to_string()),
        starts_ms: parse_rfc3339("2030-06-01T19:00:00Z"),
        ..TicketDetails::default()
    };
    let price = "25".parse().expect("it is a price");
    NewTicket { title: listing.to_string(), price, currency: Currency::USD, external_id: None, details }
}

/// Reads a ticket from one machine's own state until that machine serves it.
async fn visit(env: Arc<Environment>, number: u32, ticket: TicketId) {
    let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("the operator's machine has a free port");
    let path = format!("/api/tickets/{ticket}?consistency=stale");
    let call = HttpCall { method: "GET".into(), path, ..HttpCall::default() };
    let response = loop {
        match endpoint.call_timeout(http_addr(number), call.clone(), RESPONSE_TIMEOUT / 10).await {
            Ok(response) if response.status != 503 => break response,
            _ => sleep(POLL_INTERVAL / 4).await,
        }
    };
    env.trace.note(format_args!("n{number} serves old data"));
    let is_early = response.status != 200 || !response.body.contains("\"showId\":\"");
    let violation = is_early.then(|| format!("n{number} serves before its data is migrated: {}", response.body));
    env.observed.lock().judge("raises", violation);
}
