//! The clients of a run other than the seller, who is client 0, and the start of each one's work.

use std::iter::repeat_n;
use std::sync::Arc;

use crate::clients::client::{Client, Clients};
use crate::clients::{
    after_sale, errands, listings, parties, private_sellers, racers, room, shows, staff, venue, workload,
};
use crate::schedule::{Schedule, Workload};
use crate::setup::become_operator;
use crate::world::clocks::elapsed;

/// The work of a client.
#[derive(Debug, Clone, Copy)]
pub enum Role {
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
pub fn roles(work: &Workload) -> Vec<Role> {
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

/// Does the work of client `number` until closing. `tickets` are those that were on sale at the start.
pub async fn play(role: Role, number: u32, clients: Arc<Clients>, schedule: Schedule, tickets: Vec<String>) {
    let began = elapsed();
    let email = email_of(role, number);
    let Some(client) = sign_in(role, number, &email, clients.clone()).await else { return };
    let (work, closing) = (schedule.workload, clients.closing.clone());
    let shows = work.shows.clone().unwrap_or_default();
    let trading = work.trading.clone().unwrap_or_default();
    let box_office = work.box_office.clone().unwrap_or_default();
    let pressing = work.pressing.clone().unwrap_or_default();
    match role {
        Role::Buyer => workload::buy(client, work, email, closing).await,
        Role::Operator => workload::operate(client, work, closing).await,
        Role::Reader => workload::look(client, work, schedule.nodes, tickets, closing).await,
        Role::Door => after_sale::attend(client, work, closing).await,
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
        Role::RuleBreaker => errands::break_rules(client, pressing).await,
        Role::PrivateSeller => private_sellers::sell(client, pressing.pause_ms).await,
        Role::Party => parties::compete(client, pressing.pause_ms).await,
    }
}

/// Returns a client with the account that its role needs. `None` if it gave up.
async fn sign_in(role: Role, number: u32, email: &str, clients: Arc<Clients>) -> Option<Client> {
    match role {
        Role::Operator | Role::Door | Role::Gate | Role::Refunder | Role::Canceller | Role::PrivateSeller => {
            become_operator(number, email, clients).await
        }
        Role::Reader | Role::Guest | Role::Visitor | Role::RuleBreaker => Some(Client::new(number, clients).await),
        Role::Buyer
        | Role::Lister
        | Role::Organiser
        | Role::Fan
        | Role::Gatecrasher
        | Role::Owner
        | Role::Clerk
        | Role::Patron
        | Role::Party
        | Role::Racer => {
            let mut client = Client::new(number, clients).await;
            workload::sign_up(&mut client, email).await.then_some(client)
        }
    }
}
