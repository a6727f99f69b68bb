//! A party pays the same for random prices, limits and periods, however it orders.

use std::fmt::Write;

use holdfast_testkit::client::Client;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::old_cluster::at_version;
use holdfast_testkit::shows::{Show, each, segment};
use serde_json::{Value, json};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::shows::page;
use crate::browser::Browser;

const STANDARD: u64 = 40;
const PAST: &str = "2020-01-01T00:00:00Z";
const FUTURE: &str = "2098-01-01T00:00:00Z";

#[derive(Debug, Clone, Copy)]
enum Way {
    Page,
    Map,
    Counter,
    CounterWithSeats,
    Api,
    ApiWithSeats,
    Issue,
}

/// The named prices of one category, and a party.
struct Case {
    prices: Vec<Value>,
    quantity: usize,
    /// In dollars.
    total: u64,
}

impl Case {
    fn from_seed(seed: u64) -> Case {
        let mut draws = 0u64;
        let mut below = |bound: u64| {
            draws += 1;
            xxh3_64_with_seed(&draws.to_be_bytes(), seed) % bound
        };
        let quantity = 1 + below(5) as usize;
        // The amounts of all tickets that anybody can get, of which the party has the lowest.
        let (mut prices, mut amounts) = (Vec::new(), vec![STANDARD; quantity]);
        for number in 0..1 + below(4) {
            let (amount, limit, rule) = (5 * below(10), below(5), below(10));
            let mut price =
                json!({"name": format!("Price {number}"), "price": amount, "limit": (limit > 0).then_some(limit)});
            match rule {
                0 => price["until"] = json!(PAST),
                1 => price["from"] = json!(FUTURE),
                2 => price["code"] = json!("owl"),
                3 => price["byNameOnly"] = json!(true),
                4 | 5 => price["from"] = json!(PAST),
                6 | 7 => price["until"] = json!(FUTURE),
                _ => {}
            }
            let is_for_all = amount > 0 && ((4..8).contains(&rule) || (rule >= 8 && limit > 0));
            amounts.extend(
                vec![amount; if limit > 0 { limit as usize } else { quantity }].into_iter().filter(|_| is_for_all),
            );
            prices.push(price);
        }
        amounts.sort_unstable();
        Case { prices, quantity, total: amounts[..quantity].iter().sum() }
    }

    /// Orders in a new show, and returns the order's total.
    async fn total_by(&self, way: Way, (staff, organiser): &(Browser, Client), buyer: &(Browser, Client)) -> Value {
        let mut show = Show::draft(organiser, json!({})).await;
        let stalls = show.category(json!({"name": "Stalls", "price": STANDARD, "prices": self.prices})).await;
        show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Front", "A", 6)]})).await.is(200);
        show.publish().await;
        let plan = show.send("GET", "/seats", Value::Null).await.is(200).body;
        let seats: Vec<&str> =
            each(&plan[0]["seats"], "ticketId")[..self.quantity].iter().map(|id| id.as_str().unwrap()).collect();
        let (browser, mut client) = (&buyer.0, buyer.1.clone());
        let (here, counter) = (page(&show), format!("/sell/shows/{}/box-office", show.id));
        let quantity = self.quantity.to_string();
        let placed = match way {
            Way::Api => show.order(&client, json!({"quantity": self.quantity})).await.is(201).id(),
            Way::ApiWithSeats => {
                let tickets: Vec<Value> = seats.iter().map(|seat| json!({"ticketId": seat})).collect();
                client.post("/api/orders", json!({"tickets": tickets})).await.is(201).id()
            }
            Way::Page => {
                let fields = [(&*format!("standard-{stalls}"), &*quantity)];
                order_in(&browser.submit(&here, &format!("{here}/best"), &fields).await.is(303).location)
            }
            Way::Map => {
                let map = format!("{here}/seats");
                let open = browser.get(&map).await.is(200);
                let amount = open.after(&format!("name=\"seat\" value=\"{}=", seats[0]));
                let mut fields = Vec::new();
                for seat in &seats {
                    fields.extend([
                        ("seat".into(), format!("{seat}={amount}")),
                        (format!("price-{seat}"), format!("{amount}=")),
                    ]);
                }
                let fields: Vec<(&str, &str)> = fields.iter().map(|(name, value)| (&**name, &**value)).collect();
                order_in(&browser.answer(open, &map, &fields).await.is(303).location)
            }
            Way::Issue => {
                let issued = show.send("POST", "/issue", json!({"quantity": self.quantity, "method": "cash"})).await;
                return issued.is(201).body["total"].clone();
            }
            Way::Counter | Way::CounterWithSeats => {
                let count = format!("count:{stalls}:");
                let ticked: Vec<String> = seats.iter().map(|seat| format!("{seat}:{stalls}")).collect();
                let (form, mut fields) = match way {
                    Way::Counter => (counter.clone(), vec![(&*count, &*quantity)]),
                    _ => (format!("{counter}?section=Front"), ticked.iter().map(|seat| ("seat", &**seat)).collect()),
                };
                fields.push(("method", "cash"));
                staff.submit(&form, &format!("{counter}/issue"), &fields).await.is(303);
                return show.send("GET", "/orders", Value::Null).await.is(200).body[0]["total"].clone();
            }
        };
        let path = format!("/api/orders/{placed}");
        let total = client.get(&path).await.is(200).body["total"].clone();
        client.delete(&path).await.is(204);
        total
    }
}

fn order_in(location: &str) -> String {
    location.trim_start_matches("/orders/").split('?').next().unwrap().to_string()
}

async fn check(url: &str, seeds: u64, ways: &[Way]) {
    let (staff, buyer) = (Browser::with_client_at(url).await, Browser::with_client_at(url).await);
    let (mut wrong, mut reduced) = (String::new(), 0);
    for seed in 0..seeds {
        let case = Case::from_seed(seed);
        reduced += u64::from(case.total < STANDARD * case.quantity as u64);
        for way in ways {
            let total = case.total_by(*way, &staff, &buyer).await;
            if total != case.total {
                writeln!(wrong, "seed {seed}, {way:?}: {total}, not {}, for {:?}", case.total, case.prices).unwrap();
            }
        }
    }
    assert!(wrong.is_empty() && reduced > seeds / 3, "{reduced} cases have a lower price\n{wrong}");
}

#[tokio::test(start_paused = true)]
async fn the_page_the_api_and_the_box_office_charge_the_same() {
    use Way::*;
    check(SHARED_URL, 40, &[Page, Map, Counter, CounterWithSeats, Api, ApiWithSeats, Issue]).await;
}

#[tokio::test(start_paused = true)]
async fn the_pages_charge_the_current_price_before_the_raise_to_version_9() {
    let (node, url) = at_version(8).await;
    check(&url, 10, &[Way::Page, Way::Map, Way::Counter]).await;
    node.shutdown().await;
}
