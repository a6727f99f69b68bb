//! Reads the final state of all machines, for the checks.
//!
//! Each state is read from its own machine, without asking the cluster, so that a wrong machine shows itself.

mod ledger;
mod progress;
mod queries;

use std::collections::BTreeMap;

use holdfast_ledger::id::UserId;
use holdfast_ledger::invariants::check_invariants;
use holdfast_raft::node::Node;

use self::ledger::{read_books, read_ledger};
pub use self::progress::{is_settled, unacknowledged, work_in_progress};
use self::queries::all_users;
use crate::checks::evidence::{End, EventEvidence, Evidence, HeardEvent, Row, Subject};
use crate::clients::history::Call;
use crate::clients::request::Request;
use crate::schedule::Program;
use crate::world::World;
use crate::world::archive::{peek, rows};

/// Collects everything but the calls.
pub async fn collect(world: &World) -> Evidence {
    let (charges, clocks_misled) = (world.env.bank.lines(), world.env.observed.lock().clocks_misled);
    let mut evidence = Evidence { charges, clocks_misled, ..Evidence::default() };
    world.archive_events(&world.statuses());
    let (archived, lost, clusters) = world.env.archive.all();
    evidence.journals = world.env.archive.journals();
    evidence.payouts = world.env.archive.payouts();
    evidence.payouts.transfers = world.env.bank.transferred();
    evidence.probes = world.env.archive.probes();
    // If ledger time jumps ahead, events may be dropped before all consumers have received them.
    let may_be_dropped = clocks_misled && world.drops_events();
    evidence.events = EventEvidence {
        at_rest: is_settled(world) && !may_be_dropped,
        archived,
        lost,
        absent: Program::ALL.into_iter().filter(|program| !world.env.services.contains(program)).collect(),
        heard: world.env.heard_events.events(),
        mails: world.env.sent_mail.mails(),
        dead_letters: world.env.broker.dead_letters(),
        copy: world.env.ticket_copy.tickets(),
        copy_lineage: world.env.ticket_copy.lineage(),
        addresses: addresses(world),
        ..EventEvidence::default()
    };
    let nodes: Vec<(u32, Node)> = world.env.live.lock().iter().map(|(number, node)| (*number, node.clone())).collect();
    for (number, node) in &nodes {
        let end = peek(node, |state| {
            let violations = check_invariants(state).err().unwrap_or_default();
            Ok(End { number: *number, index: state.meta().index, hash: state.state_hash(), violations })
        });
        evidence.ends.extend(end);
    }
    let users = users(world);
    if let Some((_, node)) = nodes.first() {
        let read = peek(node, |state| {
            evidence.events.lineage = state.meta().lineage;
            let kept = rows(state, 0, &clusters)?;
            let first = kept.first().map_or(u64::MAX, |row| row.seq);
            evidence.events.first_kept = kept.first().map(|row| row.seq);
            evidence.events.rows = evidence.events.archived.iter().filter(|row| row.seq < first).cloned().collect();
            evidence.events.rows.extend(kept);
            evidence.shows.resale_of = evidence.events.rows.iter().filter_map(listing).collect();
            let stream = world.env.broker.messages(state.meta().lineage);
            evidence.events.stream = stream.iter().map(|kept| (kept.seq, HeardEvent::of(&kept.message))).collect();
            let streamed = stream.first().map_or(u64::MAX, |kept| kept.seq);
            evidence.events.gone = world.env.broker.ended(evidence.events.lineage).min(first.min(streamed) - 1);
            let earlier = (0..evidence.events.lineage).flat_map(|lineage| world.env.broker.messages(lineage));
            evidence.events.earlier = earlier.map(|kept| HeardEvent::of(&kept.message).id).collect();
            read_books(state, &mut evidence)?;
            let has_walkers = !world.clients.decisions.lock().is_empty();
            read_ledger(state, &if has_walkers { all_users(state)? } else { users }, &mut evidence)
        });
        assert!(read.is_some(), "a state that was read a moment ago can be read");
    }
    evidence
}

/// Returns the listing of a resale's event, and the ticket that it replaces.
fn listing(row: &Row) -> Option<(String, String)> {
    let Subject::Resale(resale) = &row.subject else { return None };
    Some((resale.listing.clone(), resale.ticket.clone()))
}

/// Returns the address of each account that clients know.
fn addresses(world: &World) -> BTreeMap<String, String> {
    let calls = world.clients.history.calls();
    let address = |call: &Call| match &call.request {
        Request::SignUp { email } | Request::SignIn { email } => {
            Some((call.answer.as_ref()?.id.clone()?, email.clone()))
        }
        _ => None,
    };
    calls.iter().filter_map(address).collect()
}

/// Returns all accounts that clients know.
fn users(world: &World) -> Vec<UserId> {
    let calls = world.clients.history.calls();
    let accounts = calls.iter().filter(|call| call.request.opens_session());
    let mut users: Vec<UserId> =
        accounts.filter_map(|call| call.answer.as_ref()?.id.as_deref()?.parse().ok()).collect();
    users.extend(world.clients.old_seller.get());
    users.sort_unstable();
    users.dedup();
    users
}
