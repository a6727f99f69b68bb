//! The workload that a schedule describes: the seller, who is client 0, and the other clients by their roles.

use std::iter::repeat_n;
use std::sync::OnceLock;

use crate::clients::client::Client;
use crate::clients::{
    after_sale, listings, parties, private_sellers, racers, room, rule_breakers, shows, staff, venue, workload,
};
use crate::schedule::{Load, Schedule};
use crate::setup::{become_operator, open};
use crate::workload::{BoxFuture, Workload};
use crate::world::clocks::elapsed;

/// Its checks are those of [`checks`](crate::checks), which judge every run.
pub struct Cast {
    pub schedule: Schedule,
    /// The tickets that were on sale at the start.
    pub tickets: OnceLock<Vec<String>>,
}

impl Workload for Cast {
    fn name(&self) -> &'static str {
        "sale"
    }

    fn clients(&self) -> u32 {
        1 + roles(&self.schedule.workload).len() as u32
    }

    fn setup<'a>(&'a self, seller: &'a mut Client) -> BoxFuture<'a, Option<()>> {
        Box::pin(async { self.tickets.set(open(seller, &self.schedule).await?).ok() })
    }

    fn run(&self, client: Client, position: u32) -> BoxFuture<'_, ()> {
        let (work, tickets) = (self.schedule.workload.clone(), self.tickets.get().cloned().unwrap_or_default());
        match position.checked_sub(1) {
            _ if work.walk.is_some() => Box::pin(async {}),
            None => Box::pin(workload::sell(client, work, tickets)),
            Some(at) => Box::pin(play(roles(&work)[at as usize], client, self.schedule.clone(), tickets)),
        }
    }
}

/// The work of a client.
#[derive(Debug, Clone, Copy)]
enum Role {
    Buyer,
    Operator,
    Reader,
    Door,
    /// Sells loose tickets with seats.
    Lister,
    Organiser,
    Fan,
    Guest,
    /// Scans old and new codes.
    Gate,
    /// Refunds single tickets and amounts.
    Refunder,
    /// Cancels shows.
    Canceller,
    /// Takes tokens of waiting rooms.
    Visitor,
    /// Tries to get past waiting rooms.
    Gatecrasher,
    /// Has a venue with a box office.
    Owner,
    Clerk,
    /// Buys from that venue on the web.
    Patron,
    /// Writes and reads back to back at different nodes.
    Racer,
    /// Asks for more than the rules allow.
    RuleBreaker,
    /// Joins waiting lists.
    Party,
    PrivateSeller,
}

/// Returns the roles of the clients from number 1 on.
fn roles(work: &Load) -> Vec<Role> {
    let shows = work.shows.clone().unwrap_or_default();
    let trading = work.trading.clone().unwrap_or_default();
    let pressing = work.pressing.clone().unwrap_or_default();
    let counts = [
        (Role::Buyer, work.buyers),
        (Role::Operator, u32::from(work.operator_ms > 0)),
        (Role::Reader, u32::from(work.reading_ms > 0)),
        (Role::Door, if work.after_sale_ms > 0 { after_sale::DOORS } else { 0 }),
        (Role::Lister, u32::from(shows.listings > 0)),
        (Role::Organiser, u32::from(shows.fans + shows.guests > 0 || shows.room.is_some())),
        (Role::Fan, shows.fans),
        (Role::Guest, shows.guests),
        (Role::Gate, if trading.scan_ms > 0 { staff::GATES } else { 0 }),
        (Role::Refunder, u32::from(trading.refund_ms > 0)),
        (Role::Canceller, u32::from(trading.cancel_ms > 0)),
        (Role::Visitor, shows.room.as_ref().map_or(0, |room| room.visitors)),
        (Role::Gatecrasher, u32::from(shows.room.is_some())),
        (Role::Owner, u32::from(work.box_office.is_some())),
        (Role::Clerk, work.box_office.as_ref().map_or(0, |venue| venue.clerks)),
        (Role::Patron, work.box_office.as_ref().map_or(0, |venue| venue.patrons)),
        (Role::Racer, pressing.racers),
        (Role::RuleBreaker, pressing.rule_breakers),
        (Role::Party, pressing.parties),
        (Role::PrivateSeller, pressing.private_sellers),
    ];
    counts.into_iter().flat_map(|(role, count)| repeat_n(role, count as usize)).collect()
}

fn email_of(role: Role, number: u32) -> String {
    format!("{role:?}{number}@example.com").to_lowercase()
}

/// Does the work of a client until closing.
async fn play(role: Role, mut client: Client, schedule: Schedule, tickets: Vec<String>) {
    let began = elapsed();
    let email = email_of(role, client.number());
    if !sign_in(role, &mut client, &email).await {
        return;
    }
    let work = schedule.workload;
    let shows = work.shows.clone().unwrap_or_default();
    let trading = work.trading.clone().unwrap_or_default();
    let box_office = work.box_office.clone().unwrap_or_default();
    let pressing = work.pressing.clone().unwrap_or_default();
    match role {
        Role::Buyer => workload::buy(client, work, email).await,
        Role::Operator => workload::operate(client, work).await,
        Role::Reader => workload::look(client, work, schedule.nodes, tickets).await,
        Role::Door => after_sale::attend(client, work).await,
        Role::Lister => listings::list_and_move(client, shows).await,
        Role::Organiser => shows::organise(client, shows, work.trading).await,
        Role::Fan => shows::buy_as_fan(client, work, email).await,
        Role::Guest => shows::buy_as_guest(client, work, email).await,
        Role::Gate => staff::scan(client, trading.scan_ms).await,
        Role::Refunder => staff::refund(client, trading.refund_ms).await,
        Role::Canceller => staff::cancel_shows(client, trading.cancel_ms, began).await,
        Role::Visitor => room::visit(client, shows.room.expect("only rooms have visitors").token_ms).await,
        Role::Gatecrasher => room::gatecrash(client).await,
        Role::Owner => {
            let clerks = roles(&work).into_iter().zip(1..).filter(|(role, _)| matches!(role, Role::Clerk));
            venue::own(client, box_office, clerks.map(|(role, number)| email_of(role, number)).collect()).await
        }
        Role::Clerk => venue::serve(client, box_office, email).await,
        Role::Patron => venue::attend(client, work, email).await,
        Role::Racer => racers::race(client, pressing.pause_ms, email).await,
        Role::RuleBreaker => rule_breakers::break_rules(client, pressing).await,
        Role::PrivateSeller => private_sellers::sell(client, pressing.pause_ms).await,
        Role::Party => parties::compete(client, pressing.pause_ms).await,
    }
}

/// Gives a client the account that its role needs. Returns `false` if it gave up.
async fn sign_in(role: Role, client: &mut Client, email: &str) -> bool {
    match role {
        Role::Operator | Role::Door | Role::Gate | Role::Refunder | Role::Canceller | Role::PrivateSeller => {
            become_operator(client, email).await
        }
        Role::Reader | Role::Guest | Role::Visitor | Role::RuleBreaker => true,
        _ => workload::sign_up(client, email).await,
    }
}
