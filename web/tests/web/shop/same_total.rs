//! A party pays the same for random prices, limits, periods and discounts, however it orders.

use std::fmt::Write;

use holdfast_testkit::client::Client;
use holdfast_testkit::network::SHARED_URL;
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
    /// The percentage and the limit of the party's code.
    discount: Option<(u64, Option<usize>)>,
    /// In cents.
    total: u64,
}

impl Case {
    fn from_seed(seed: u64, has_discounts: bool) -> Case {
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
        let (percent, limit) = (25 * below(5), below(4) as usize);
        let discount = (has_discounts && percent > 0).then_some((percent, (limit > 0).then_some(limit)));
        let lowered = discount.map_or(0, |(_, limit)| limit.unwrap_or(quantity));
        let dearest_first = amounts[..quantity].iter().rev().enumerate();
        let total = dearest_first.map(|(at, amount)| amount * if at < lowered { 100 - percent } else { 100 }).sum();
        Case { prices, quantity, discount, total }
    }

    /// Orders in a new show, and returns the order's total.
    async fn total_by(&self, way: Way, (staff, organiser): &(Browser, Client), buyer: &(Browser, Client)) -> Value {
        let mut show = Show::draft(organiser, json!({})).await;
        let stalls = show.category(json!({"name": "Stalls", "price": STANDARD, "prices": self.prices})).await;
        show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Front", "A", 6)]})).await.is(200);
        show.publish().await;
        // Each show has its own code, so that each order has the whole limit.
        let code = if self.discount.is_some() { show.id.clone() } else { String::new() };
        if let Some((percent, limit)) = self.discount {
            let discount = json!({"name": "Friends", "percent": percent, "limit": limit, "codes": [code]});
            show.organiser.post("/api/organisers/me/discounts", discount).await.is(201);
        }
        let plan = show.send("GET", "/seats", Value::Null).await.is(200).body;
        let seats: Vec<&str> =
            each(&plan[0]["seats"], "ticketId")[..self.quantity].iter().map(|id| id.as_str().unwrap()).collect();
        let (browser, mut client) = (&buyer.0, buyer.1.clone());
        let (here, counter) = (page(&show), format!("/sell/shows/{}/box-office", show.id));
        let quantity = self.quantity.to_string();
        let placed = match way {
            Way::Api => show.order(&client, json!({"quantity": self.quantity, "code": code})).await.is(201).id(),
            Way::ApiWithSeats => {
                let tickets: Vec<Value> = seats.iter().map(|seat| json!({"ticketId": seat})).collect();
                client.post("/api/orders", json!({"tickets": tickets, "code": code})).await.is(201).id()
            }
            Way::Page => {
                let fields = [(&*format!("standard-{stalls}"), &*quantity)];
                order_in(
                    &browser
                        .submit(&format!("{here}?code={code}"), &format!("{here}/best"), &fields)
                        .await
                        .is(303)
                        .location,
                )
            }
            Way::Map => {
                let map = format!("{here}/seats");
                let open = browser.get(&format!("{map}?code={code}")).await.is(200);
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
                let issued = show
                    .send("POST", "/issue", json!({"quantity": self.quantity, "method": "cash", "code": code}))
                    .await;
                return issued.is(201).body["total"].clone();
            }
            Way::Counter | Way::CounterWithSeats => {
                let count = format!("count:{stalls}:");
                let ticked: Vec<String> = seats.iter().map(|seat| format!("{seat}:{stalls}")).collect();
                let (form, mut fields) = match way {
                    Way::Counter => (counter.clone(), vec![(&*count, &*quantity)]),
                    _ => (format!("{counter}?section=Front"), ticked.iter().map(|seat| ("seat", &**seat)).collect()),
                };
                fields.extend([("method", "cash"), ("code", &code), ("applied", &code)]);
                staff.submit(&form, &format!("{counter}/issue"), &fields).await.is(303);
                return show.send("GET", "/orders", Value::Null).await.is(200).body[0]["total"].clone();
            }
        };
        let path = format!("/api/orders/{placed}");
        let total = client.get(&path).await.is(200).body["total"].clone();
        // A free order is complete at once.
        if total != 0 {
            client.delete(&path).await.is(204);
        }
        total
    }
}

fn order_in(location: &str) -> String {
    location.trim_start_matches("/orders/").split('?').next().unwrap().to_string()
}

async fn check(url: &str, seeds: u64, has_discounts: bool, ways: &[Way]) {
    let (staff, buyer) = (Browser::with_client_at(url).await, Browser::with_client_at(url).await);
    let (mut wrong, mut reduced) = (String::new(), 0);
    for seed in 0..seeds {
        let case = Case::from_seed(seed, has_discounts);
        reduced += u64::from(case.total < 100 * STANDARD * case.quantity as u64);
        for way in ways {
            let total = case.total_by(*way, &staff, &buyer).await;
            if total.as_f64() != Some(case.total as f64 / 100.0) {
                writeln!(wrong, "seed {seed}, {way:?}: {total}, not {} cents, for {:?}", case.total, case.prices)
                    .unwrap();
            }
        }
    }
    assert!(wrong.is_empty() && reduced > seeds / 3, "{reduced} cases have a lower price\n{wrong}");
}

#[tokio::test(start_paused = true)]
async fn the_page_the_api_and_the_box_office_charge_the_same() {
    use Way::*;
    check(SHARED_URL, 40, false, &[Page, Map, Counter, CounterWithSeats, Api, ApiWithSeats, Issue]).await;
}

#[tokio::test(start_paused = true)]
async fn they_charge_the_same_with_a_discount() {
    use Way::*;
    check(SHARED_URL, 20, true, &[Page, Map, Counter, CounterWithSeats, Api, ApiWithSeats, Issue]).await;
}
