//! The clients of a venue. Its owner publishes shows, and invites and removes clerks. The clerks issue, hold and refund
//! at the box office, while patrons compete for limited prices, the days of a festival and a discount on
//! the web.

use std::time::Duration;

use holdfast_ledger::limits::ORGANISER_EMAILS_PER_DAY_MAX;
use rand::RngExt;
use serde_json::Value;

use super::client::Client;
use super::market::{any, recent};
use super::office::{DISCOUNT_CODE, Issued, Office, Part, RuledPrice};
use super::request::Request;
use super::room::now_ms;
use super::setup::ShowSetup;
use super::shows::plan;
use super::trade::Trade;
use super::workload::{CREATED, UNAUTHORIZED, come_back, id_of, pause, settle};
use crate::schedule::{BoxOffice, Load};
use crate::world::clocks::elapsed;

const EARLY: &str = "Early bird";
const FANS: &str = "Fans";
const DOOR: &str = "Door";
/// The prices that clients choose among; `None` is the current one.
const CHOICES: [Option<&str>; 6] = [Some(EARLY), Some(EARLY), Some(EARLY), Some(FANS), Some(DOOR), None];
const CODE: &str = "Owl";
/// The codes that patrons give. Only the first two are right.
const GIVEN_CODES: [Option<&str>; 4] = [Some(CODE), Some(" oWL "), Some("Lark"), None];
const METHODS: [&str; 4] = ["cash", "cash", "terminal", "complimentary"];
const ROWS: u32 = 2;
/// The days of a festival's further categories. The last is an add-on.
const DAY_TICKETS: [&[u32]; 4] = [&[1], &[2], &[2, 3], &[]];
/// The limit for one buyer, which is never the reason for a rejection.
const BUYER_LIMIT: u32 = 100;
/// The mean pause of the owner between two actions, in milliseconds.
const OWNER_MS: u64 = 300;
/// Percentages of the owner's actions that remove a clerk, and of a clerk's that refund or repay.
const REMOVALS_PERCENT: u32 = 15;
const REFUNDS_PERCENT: u32 = 30;
/// Percentage of a clerk's sales that name a seat which a patron has just locked.
const HELD_SEATS_PERCENT: u32 = 30;
/// Percentage of the picked holds that a clerk releases.
const RELEASES_PERCENT: u32 = 35;
/// Percentage of a patron's orders that mix two categories.
const MIXED_PERCENT: u32 = 25;
/// Percentage of a patron's orders with the code of the discount, if there is one.
const DISCOUNTED_PERCENT: u32 = 40;

/// Publishes and cancels shows, and changes the staff, until closing. `clerks` are their addresses.
pub async fn own(mut owner: Client, venue: BoxOffice, clerks: Vec<String>) {
    let mut staff = Staff { clerks: clerks.into_iter().map(|email| (email, None)).collect(), invitations: 0 };
    while !owner.is_closing() {
        let Some(show) = publish(&mut owner, &venue).await else {
            pause(&mut owner, OWNER_MS).await;
            continue;
        };
        let end = elapsed() + Duration::from_millis(venue.show_ms);
        while elapsed() < end && !owner.is_closing() {
            staff.change(&mut owner).await;
            if venue.festival_capacity > 0 {
                owner.call(Request::ReadShow { show: show.clone() }).await;
            }
            pause(&mut owner, OWNER_MS).await;
        }
        if owner.rng().random_range(0..100) < venue.cancel_percent {
            owner.trade(Trade::CancelShow { show }).await;
        }
    }
}

/// The owner's view of the staff.
struct Staff {
    /// The address of each clerk, and the invitation that the owner has not removed yet.
    clerks: Vec<(String, Option<String>)>,
    invitations: u32,
}

impl Staff {
    /// Invites a clerk who is not on the staff, or now and then removes one who is, as long as invitations are left.
    async fn change(&mut self, owner: &mut Client) -> Option<()> {
        let at = owner.rng().random_range(0..self.clerks.len().max(1));
        let (email, invitation) =
            self.clerks.get_mut(at).filter(|_| self.invitations < ORGANISER_EMAILS_PER_DAY_MAX)?;
        match invitation.clone() {
            None => {
                self.invitations += 1;
                let (response, body) = owner.office(Office::InviteStaff { email: email.clone() }).await?;
                let sent = (response.id?, body["token"].as_str()?.to_string());
                *invitation = Some(sent.0.clone());
                owner.market().venue.invitations.insert(email.clone(), sent);
            }
            Some(id) if owner.rng().random_range(0..100) < REMOVALS_PERCENT => {
                owner.office(Office::RemoveStaff { invitation: id }).await?;
                *invitation = None;
            }
            Some(_) => {}
        }
        Some(())
    }
}

/// Returns prices whose periods begin or end while the show is on sale.
fn prices(venue: &BoxOffice) -> Vec<RuledPrice> {
    let at = |percent: u64| Some(now_ms() + venue.show_ms * percent / 100);
    let price = |name, price_minor| RuledPrice { name, price_minor, ..RuledPrice::default() };
    vec![
        RuledPrice { limit: Some(venue.price_limit), until_ms: at(80), ..price(EARLY, 1_500) },
        RuledPrice { code: Some(CODE), from_ms: at(20), ..price(FANS, 1_000) },
        RuledPrice { from_ms: at(50), ..price(DOOR, 3_000) },
    ]
}

async fn publish(owner: &mut Client, venue: &BoxOffice) -> Option<String> {
    let mut setup = ShowSetup::default();
    // A restore may have lost the profile.
    setup.step(owner, Request::Office(Office::PutProfile)).await?;
    if venue.discount_limit > 0 {
        // A restore may have lost the discount too. Otherwise only the first request succeeds.
        owner.succeed(Request::Office(Office::CreateDiscount { limit: venue.discount_limit })).await;
    }
    // The organiser of the other shows uses the multiples of the seats' distance.
    let number = owner.next_seat() + 1;
    let capacity = Some(venue.festival_capacity).filter(|capacity| *capacity > 0);
    let show = setup
        .step(owner, Request::CreateShow { number, limit: BUYER_LIMIT, sale_starts: None, sale_ends: None, capacity })
        .await??;
    let category = |capacity, days| {
        Request::Office(Office::CreatePricedCategory { show: show.clone(), capacity, prices: prices(venue), days })
    };
    let standing = setup.step(owner, category(Some(venue.standing), None)).await??;
    let seated = setup.step(owner, category(None, None)).await??;
    let segments = plan(owner, ROWS);
    setup.step(owner, Request::AddSeats { show: show.clone(), category: seated.clone(), segments }).await?;
    let mut categories = vec![standing, seated];
    for days in DAY_TICKETS.into_iter().filter(|_| capacity.is_some()) {
        categories.push(setup.step(owner, category(Some(venue.standing), Some(days))).await??);
    }
    setup.step(owner, Request::PublishShow { show: show.clone() }).await?;
    let mut market = owner.market();
    market.venue.on_sale = Some((show.clone(), categories));
    market.venue.locked_seats.clear();
    Some(show)
}

fn part(client: &mut Client, category: &str) -> Part {
    let (quantity, price) = (client.rng().random_range(1..=2), any(client.rng(), &CHOICES).flatten());
    Part { category: category.into(), quantity, price }
}

/// Accepts every invitation to `email`, and works at the box office until closing, whether on the staff or not.
pub async fn serve(mut clerk: Client, venue: BoxOffice, email: String) {
    while !clerk.is_closing() {
        pause(&mut clerk, venue.issue_ms).await;
        let invited = clerk.market().venue.invitations.remove(&email);
        if let Some((invitation, token)) = invited {
            clerk.office(Office::AcceptInvitation { invitation, token }).await;
        }
        if clerk.rng().random_range(0..100) < venue.holds_percent {
            let is_new: bool = clerk.rng().random();
            if is_new {
                hold(&mut clerk).await
            } else {
                end_hold(&mut clerk).await
            };
        } else if clerk.rng().random_range(0..100) < REFUNDS_PERCENT {
            refund(&mut clerk).await;
        } else {
            issue(&mut clerk).await;
        }
    }
}

/// Refunds an order, or repays what a cancellation owes it.
async fn refund(clerk: &mut Client) -> Option<()> {
    let (show, order) = clerk.pick(|rng, market| any(rng, &market.venue.orders))?;
    let is_refund: bool = clerk.rng().random();
    let request =
        if is_refund { Office::RefundShowOrder { show, order } } else { Office::RecordRepaid { show, order } };
    clerk.office(request).await.map(drop)
}

/// Returns the show on sale, and the tickets that a clerk wants of it.
fn wanted(clerk: &mut Client) -> Option<(String, Issued)> {
    let (show, categories) = clerk.market().venue.on_sale.clone()?;
    let category = any(clerk.rng(), &categories)?;
    let seat = clerk.pick(|rng, market| recent(rng, &market.venue.locked_seats));
    let seat = seat.filter(|_| clerk.rng().random_range(0..100) < HELD_SEATS_PERCENT);
    Some((show, seat.map_or_else(|| Issued::Best(part(clerk, &category)), Issued::Seat)))
}

async fn issue(clerk: &mut Client) -> Option<()> {
    let (show, mut tickets) = wanted(clerk)?;
    let method = any(clerk.rng(), &METHODS)?;
    // A complimentary ticket costs 0, so its event would not show a named price.
    if let (Issued::Best(part), "complimentary") = (&mut tickets, method) {
        part.price = None;
    }
    let (response, _) = clerk.office(Office::Issue { show: show.clone(), tickets, method }).await?;
    let order = response.id.filter(|_| response.status == CREATED)?;
    clerk.market().venue.orders.push((show, order));
    Some(())
}

async fn hold(clerk: &mut Client) -> Option<()> {
    let (show, tickets) = wanted(clerk)?;
    let email = format!("customer{}@example.com", clerk.unique_number());
    let (response, _) = clerk.office(Office::Hold { show: show.clone(), tickets, email }).await?;
    let order = response.id.filter(|_| response.status == CREATED)?;
    clerk.market().venue.holds.push((show, order));
    Some(())
}

/// Confirms or releases a hold of any clerk. It may have expired or ended already, and some holds are never picked.
async fn end_hold(clerk: &mut Client) -> Option<()> {
    let pick = if clerk.rng().random() { recent } else { any };
    let (show, order) = clerk.pick(|rng, market| pick(rng, &market.venue.holds))?;
    if clerk.rng().random_range(0..100) < RELEASES_PERCENT {
        return clerk.office(Office::ReleaseHold { order }).await.map(drop);
    }
    let (response, _) = clerk.office(Office::ConfirmHold { show: show.clone(), order }).await?;
    let order = response.id.filter(|_| response.status < 300)?;
    clerk.market().venue.orders.push((show, order));
    Some(())
}

/// Buys tickets with the account `email` until closing.
pub async fn attend(mut patron: Client, work: Load, email: String) {
    while !patron.is_closing() {
        pause(&mut patron, work.think_ms).await;
        if order(&mut patron, &work).await == Some(UNAUTHORIZED) {
            come_back(&mut patron, &email).await;
        }
    }
}

/// Places one order, pays, cancels or abandons it, and reads its receipts. Returns the status of the order's response.
async fn order(patron: &mut Client, work: &Load) -> Option<u16> {
    let (show, categories) = patron.market().venue.on_sale.clone()?;
    let mut parts: Vec<Part> = categories.iter().map(|category| part(patron, category)).collect();
    let kept = if patron.rng().random_range(0..100) < MIXED_PERCENT { 2 } else { 1 };
    while parts.len() > kept {
        parts.remove(patron.rng().random_range(0..parts.len()));
    }
    let has_discount = work.box_office.as_ref().is_some_and(|venue| venue.discount_limit > 0);
    let code = match has_discount && patron.rng().random_ratio(DISCOUNTED_PERCENT, 100) {
        true => Some(DISCOUNT_CODE),
        false => any(patron.rng(), &GIVEN_CODES).flatten(),
    };
    let (response, body) = patron.office(Office::PlaceParts { show: show.clone(), parts, code }).await?;
    if let (CREATED, Some(order)) = (response.status, response.id) {
        let seats = body["tickets"].as_array().into_iter().flatten().filter(|line| line["seat"] != Value::Null);
        patron.market().venue.note_locks(&show, seats.filter_map(id_of));
        settle(patron, work, order.clone()).await;
        let (receipts, _) = patron.office(Office::ReadReceipts { order: order.clone() }).await?;
        if !receipts.receipts.is_empty() {
            patron.market().venue.orders.push((show, order));
        }
    }
    Some(response.status)
}
