//! `make bench-features TESTS=season`: the calls of a season in a stadium, each next to that of single dates.

use holdfast_raft::settings::Settings;
use holdfast_testkit::client::Client;
use holdfast_testkit::shows::{Show, each};
use serde_json::{Value, json};

use super::calls::Cost;
use super::shop::Shop;

const DATES: usize = 17;
const SECTION_ROWS: usize = 20;
const ROW_SEATS: usize = 25;
const SEASON_TICKETS: usize = 500;
/// An order of this many seats on as many dates has the most lines that an order can have.
const SQUARE: usize = 10;
const RUNS: usize = 5;
/// The paths of a season's map, each with that of one date. `*` stands for the season or the show.
const MAPS: [[&str; 2]; 5] = [
    ["*", "*"],
    ["*?section=S0", "*/seats?section=S0"],
    ["*/free?section=S0", "*/seats/free?section=S0"],
    ["/api*/sections", "/api*/sections"],
    ["/api*/seats?section=S0", "/api*/seats?section=S0"],
];

/// Returns the number of sections. The variable `SEATS` changes the 20,000 seats.
fn sections() -> usize {
    let seats = std::env::var("SEATS").ok().and_then(|seats| seats.parse().ok()).unwrap_or(20_000);
    (seats / (SECTION_ROWS * ROW_SEATS)).max(3)
}

async fn game(club: &Client, date: usize) -> Show {
    let details = json!({ "startsAt": format!("2099-06-{:02}T15:00:00Z", date + 1), "ticketsPerBuyerMax": SQUARE });
    let mut show = Show::draft(club, details).await;
    show.category(json!({ "name": "Main", "price": 25 })).await;
    let row = |row: usize| format!("\nS{},{},1-{ROW_SEATS},Main", row / SECTION_ROWS, 1 + row % SECTION_ROWS);
    let text = format!("section,row,seats,category{}", String::from_iter((0..sections() * SECTION_ROWS).map(row)));
    while show.send("POST", "/plan", json!({ "text": text })).await.is(200).body["left"] != 0 {}
    show.publish().await;
    show
}

async fn tickets(show: &mut Show, section: usize) -> Vec<Value> {
    let rows = show.send("GET", &format!("/seats?section=S{section}"), Value::Null).await.is(200).body;
    each(&rows, "seats").into_iter().flat_map(|seats| each(seats, "ticketId")).cloned().collect()
}

/// Creates a season, and returns its path below `/api`.
async fn season(club: &mut Client, games: &[Show]) -> String {
    let shows = Vec::from_iter(games.iter().map(|game| &game.id));
    let prices = json!([{ "category": "Main", "name": "Adult", "total": 299 }]);
    let season = json!({ "name": format!("{} games", games.len()), "showIds": shows, "prices": prices });
    format!("/seasons/{}", club.post("/api/seasons", season).await.is(201).id())
}

fn order(seats: &[Value]) -> Value {
    json!({ "seats": Value::from_iter(seats.iter().map(|seat| json!({ "ticketId": seat, "priceName": "Adult" }))) })
}

/// Sells seasons in all sections but the second, and other seats in each row of the first on each date.
async fn sell(club: &mut Client, season: &str, games: &mut [Show]) {
    let mut seats = Vec::new();
    for section in (0..sections()).filter(|section| *section != 1) {
        seats.extend(tickets(&mut games[0], section).await);
    }
    let scattered = Vec::from_iter(seats.iter().step_by(seats.len() / SEASON_TICKETS).take(SEASON_TICKETS).cloned());
    for seats in scattered.chunks(100 / DATES) {
        let mut sale = order(seats);
        sale["method"] = json!("cash");
        club.post(&format!("/api{season}/issue"), sale).await.is(201);
    }
    for (date, game) in games.iter_mut().enumerate() {
        let rows = game.send("GET", "/seats?section=S0", Value::Null).await.is(200).body;
        let free = |seats: &Value| {
            let free = seats.as_array().unwrap().iter().filter(|seat| seat["free"] == true);
            free.cycle().nth(date).unwrap()["ticketId"].clone()
        };
        let seats = Value::from_iter(each(&rows, "seats").into_iter().map(free));
        game.send("POST", "/issue", json!({ "ticketIds": seats, "method": "cash" })).await.is(201);
    }
}

async fn cost(shop: &mut Shop, lines: &[String]) -> Cost {
    let run = async |shop: &mut Shop| {
        let mut bytes = 0;
        for line in lines {
            bytes += shop.run(line).await?;
        }
        Ok(bytes)
    };
    Cost::of(shop, run).await.unwrap()
}

fn median(mut runs: Vec<Cost>) -> Cost {
    runs.sort_by_key(|cost| cost.cpu_us);
    runs.swap_remove(runs.len() / 2)
}

fn compare(name: &str, runs: [Vec<Cost>; 2]) {
    let [season, single] = runs.map(median);
    let [season_ms, single_ms] = [&season, &single].map(|cost| cost.cpu_us as f64 / 1e3);
    let (ratio, rows) = (season_ms / single_ms, format!("{} to {}", season.rows(), single.rows()));
    println!("| {name} | {season_ms:.1} to {single_ms:.1} | {ratio:.2} | {rows} | {} |", season.tables());
}

fn compare_with_heartbeat(name: &str, runs: Vec<Cost>) {
    let (cost, heartbeat_ms) = (median(runs), Settings::default().heartbeat_ms as f64);
    let (ms, rows, tables) = (cost.cpu_us as f64 / 1e3, cost.rows(), cost.tables());
    println!("| {name}, to a heartbeat | {ms:.1} to {heartbeat_ms} | {:.2} | {rows} | {tables} |", ms / heartbeat_ms);
}

/// Signs up a buyer, and returns their name in lines.
async fn new_buyer(shop: &mut Shop, name: String) -> String {
    let line = format!(r#"{name} POST /api/users/signup {{"email":"{name}@example.com","password":"$password"}}"#);
    shop.run(&line).await.unwrap();
    name
}

#[tokio::test(start_paused = true)]
#[ignore = "measures for minutes; run by make bench-features"]
async fn a_season_is_timed_next_to_its_dates() {
    let mut shop = Shop::start().await;
    let mut club = Client::signed_up(&shop.world.url).await;
    let mut games = Vec::new();
    for date in 0..DATES {
        games.push(game(&club, date).await);
    }
    let (whole, square) = (season(&mut club, &games).await, season(&mut club, &games[..SQUARE]).await);
    sell(&mut club, &whole, &mut games).await;
    println!("\nA season of {DATES} dates with {} seats each", sections() * SECTION_ROWS * ROW_SEATS);
    println!("\n| call | CPU time, ms | ratio | rows | the season's tables |\n|---|---|---|---|---|");

    let date = format!("/shows/{}", games[0].id);
    for maps in MAPS {
        let [mut cold, mut warm]: [[Vec<Cost>; 2]; 2] = Default::default();
        for _ in 0..RUNS {
            for (side, of) in [&whole, &date].into_iter().enumerate() {
                let line = [format!("visitor GET {}", maps[side].replace('*', of))];
                shop.empty_caches();
                cold[side].push(cost(&mut shop, &line).await);
                warm[side].push(cost(&mut shop, &line).await);
            }
        }
        let name = format!("`GET {}`, to one date's", maps[0].replace('*', "/seasons/{id}"));
        compare(&format!("{name}, without caches"), cold);
        compare(&format!("{name}, again"), warm);
    }

    let mut free = Vec::new();
    for game in &mut games {
        free.push(tickets(game, 1).await);
    }
    let [mut seasons, mut singles, mut locks, mut payments]: [Vec<Cost>; 4] = Default::default();
    for run in 0..RUNS {
        let seat = run * ROW_SEATS;
        let holder = new_buyer(&mut shop, format!("holder{run}")).await;
        let lock = format!("{holder} POST /api{whole}/orders {}", order(&free[0][seat..=seat]));
        seasons.push(cost(&mut shop, &[lock]).await);
        let fan = new_buyer(&mut shop, format!("fan{run}")).await;
        let lock = |seats: &Vec<Value>| format!("{fan} POST /api/orders {}", json!({ "ticketId": seats[seat + 2] }));
        singles.push(cost(&mut shop, &Vec::from_iter(free.iter().map(lock))).await);

        let firm = new_buyer(&mut shop, format!("firm{run}")).await;
        let lock = format!("{firm} POST /api{square}/orders {} -> new=/id", order(&free[0][seat + 4..][..SQUARE]));
        locks.push(cost(&mut shop, &[lock]).await);
        let payment = format!(r#"{firm} POST /api/payments {{"orderId":"$new","token":"tok_visa"}}"#);
        payments.push(cost(&mut shop, &[payment]).await);
    }
    compare(&format!("Locking a season, to {DATES} single locks"), [seasons, singles]);
    compare_with_heartbeat("Locking 100 lines", locks);
    compare_with_heartbeat("Paying for 100 lines, in all its entries", payments);
}
