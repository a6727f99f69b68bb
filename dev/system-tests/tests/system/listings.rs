//! Listings and merges on three nodes whose leader is killed.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::deployment::{Deployment, DeploymentPlan};
use holdfast_cli::testbed::shows::id_of;
use holdfast_cli::testbed::tools;
use serde_json::{Value, json};

use crate::faults::RECENT;
use crate::support::mail::SmtpServer;
use crate::support::people::People;
use crate::support::race::{Race, get, ids, order_of, post};
use crate::support::stripe::Stripe;
use crate::support::{TIMEOUT, TestDir, assert_verified, plan, program, until};

const ROUNDS: usize = 6;
const LISTINGS: usize = 60;

fn seats(event: &str, starts: &str, row: usize, count: usize) -> Value {
    let seat = |seat: usize| {
        json!({
            "title": event, "price": 20, "eventName": event, "venue": "Arena", "startsAt": starts,
            "row": row.to_string(), "seat": seat.to_string(),
        })
    };
    (1..=count).map(seat).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn every_lock_of_a_race_for_listings_obeys_its_rule_despite_a_killed_leader() {
    let mut race = Race::prepare().await;
    let mut listings = Vec::new();
    for row in 0..=LISTINGS {
        let split = ["whole", "no_single"][row % 2];
        let tickets = seats("Cup", "2099-06-01T19:00:00Z", row, 2 + row % 3);
        listings.push((split, ids(&race.post(&format!("/api/tickets/bulk?split={split}"), tickets).await)));
    }
    // Nobody orders both tickets of this pair.
    let (_, pair) = listings.pop().expect("a listing");
    // In each round, five buyers want different parts of the same listing.
    let wanted = |buyer: usize, round: usize| {
        let (_, all) = &listings[(buyer / 5 * ROUNDS + round) % LISTINGS];
        let count = 1 + buyer % all.len();
        let part = if buyer.is_multiple_of(2) { &all[..count] } else { &all[all.len() - count..] };
        if round == ROUNDS { &pair[..1] } else { part }
    };
    let mut won = BTreeMap::new();
    for attempt in race.run(ROUNDS + 1, |buyer, round| ("/api/orders".into(), order_of(wanted(buyer, round)))).await {
        if let Some(order) = attempt.order(&["split_not_allowed", "ticket_reserved", "too_many_locks"]) {
            assert!(attempt.round < ROUNDS, "half of a pair is locked");
            won.insert(id_of(order), wanted(attempt.buyer, attempt.round).len());
        }
    }

    let mut locked = BTreeMap::new();
    for (split, tickets) in &listings {
        // The orders by their log entry, each with its number of tickets.
        let mut orders: BTreeMap<(u64, String), usize> = BTreeMap::new();
        for ticket in tickets {
            let history = race.get(&format!("/api/tickets/{ticket}/history")).await;
            let changes = history.as_array().expect("a list").iter();
            for (index, order) in changes.filter_map(|it| it["logIndex"].as_u64().zip(it["orderId"].as_str())) {
                *orders.entry((index, order.into())).or_default() += 1;
            }
        }
        let mut free = tickets.len();
        for ((index, order), count) in orders {
            free = free.checked_sub(count).expect("no ticket is locked twice");
            assert!(if *split == "whole" { free == 0 } else { free != 1 }, "entry {index} leaves {free} of {split}");
            locked.insert(order, count);
        }
        assert!(free < tickets.len(), "somebody has asked for all of {tickets:?}");
    }
    assert_eq!(locked, won, "the ledger has exactly the orders that were confirmed");
    race.end().await;
}

/// More than one request of a merge moves, so that the leader dies before its end.
const ROWS: usize = 24;
const ROW_SEATS: usize = 100;

/// Returns the seller's tickets of a show, each with its status.
async fn tickets_of(people: &People, show: &str) -> BTreeSet<(String, &'static str)> {
    let mut tickets = BTreeSet::new();
    for status in ["available", "locked", "sold", "withdrawn"] {
        let path = format!("/api/shows/{show}/tickets?seller=me&status={status}");
        let rows = people.client.list(&path, Some(&people.seller), usize::MAX).await.expect("the tickets");
        tickets.extend(rows.iter().map(|row| (id_of(row), status)));
    }
    tickets
}

#[tokio::test(flavor = "multi_thread")]
async fn a_merge_moves_each_ticket_and_tells_each_buyer_once_despite_a_killed_leader() {
    let dir = TestDir::new();
    let (stripe, mail) = (Stripe::start(dir.path()).await, SmtpServer::start(dir.path(), 0, 0).await);
    let key = dir.path().join("stripe.key").display().to_string();
    std::fs::write(&key, "sk_test_holdfast").expect("written");
    let provider = ["--provider", "stripe", "--stripe-url", &stripe.url, "--stripe-key-file", &key];
    let plan = DeploymentPlan {
        nodes: plan(dir.path(), 3),
        broker: tools::find(RECENT, &program()).expect("the test tools"),
        payments: (1, provider.map(String::from).to_vec()),
        notifications: (1, ["--smtp", &mail.url, "--from", "tickets@example.org"].map(String::from).to_vec()),
    };
    let mut deployment = Deployment::start(plan).await.expect("everything starts");
    let people = People::sign_up(&deployment.cluster).await;
    let People { client, seller, operator, .. } = &people;
    people.payout_policy(json!({ "enabled": true, "feePercent": "10", "delayDays": 1 })).await;
    let mut rows = Vec::new();
    for row in 0..=ROWS {
        let (event, starts) =
            if row < ROWS { ("Darby", "2099-06-01T18:00:00Z") } else { ("Derby", "2099-06-01T19:00:00Z") };
        rows.push(ids(&post(client, seller, "/api/tickets/bulk", row, seats(event, starts, row, ROW_SEATS)).await));
    }
    let show_of = async |row: usize| {
        let ticket = get(client, seller, &format!("/api/tickets/{}", rows[row][0])).await;
        ticket["showId"].as_str().expect("a show").to_string()
    };
    let (old, target) = (show_of(0).await, show_of(ROWS).await);
    // Each order has tickets of two rows that are far apart. Every third stays unpaid.
    let mut paid = BTreeSet::new();
    for number in 0..30 {
        let buyer =
            client.account(&format!("buyer-{number}@listings.example"), "password", number).await.expect("a buyer");
        let tickets = [rows[0][number].clone(), rows[ROWS - 1][number].clone()];
        let order = id_of(&post(client, &buyer, "/api/orders", "order", order_of(&tickets)).await);
        if number % 3 > 0 {
            post(client, &buyer, "/api/payments", "pay", json!({ "orderId": order, "token": "pm_card_visa" })).await;
            paid.insert(order);
        }
    }
    let balance = async || {
        let balances = get(client, operator, "/api/operator/balances").await;
        ["pending", "due", "paidOut"].map(|name| balances[0][name].clone())
    };
    until("all sales are booked", async || balance().await[0] == paid.len() * 36).await;
    let (balance_before, mut all) = (balance().await, tickets_of(&people, &old).await);
    all.extend(tickets_of(&people, &target).await);
    assert_eq!(all.len(), (ROWS + 1) * ROW_SEATS);

    let leader = deployment.cluster.wait_for_leader().await.expect("a leader");
    let merge = async || {
        let request = ApiRequest::post(format!("/api/operator/shows/{old}/merge"), json!({ "into": target }));
        let reply = client.send(request.by(operator).within(TIMEOUT)).await.expect("a response");
        reply.expect(200, "the merge").expect("its progress")["done"] == true
    };
    let kill = async {
        let path = format!("/api/shows/{old}");
        until("the merge has begun", async || get(client, seller, &path).await["mergedIntoId"] == target).await;
        deployment.cluster.kill(leader);
    };
    tokio::join!(merge(), kill);
    deployment.cluster.restart(leader).expect("the node starts");
    until("the merge is done", &merge).await;

    assert_eq!(tickets_of(&people, &old).await, BTreeSet::new());
    assert_eq!(tickets_of(&people, &target).await, all);
    assert_eq!(balance().await, balance_before);
    // An email's id is `corrected.ORDER.HASH@HOST`, and another state of the order has another hash.
    let told = || -> Vec<String> {
        let order = |id: &String| Some(id.split_once("corrected.")?.1.split('.').next()?.to_string());
        mail.taken().keys().filter_map(order).collect()
    };
    until("every buyer is told", async || BTreeSet::from_iter(told()).is_superset(&paid)).await;
    deployment.cluster.wait_for_voters().await.expect("three voters");
    deployment.stop();
    assert_eq!(told(), Vec::from_iter(paid));
    deployment.cluster.members.iter().for_each(|member| assert_verified(&member.data));
}
