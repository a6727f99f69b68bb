//! A club's year. The test keeps its own books, which the ledger and the provider must equal to the cent.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::Service;
use holdfast_ledger::entities::Policy;
use holdfast_model::times::VenueTime;
use holdfast_services::payments::payout_provider::{PayoutProvider, TransferFilter};
use holdfast_services::payments::reconcile::reconcile;
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::sandbox_server;
use holdfast_services::payments::stripe::Stripe;
use holdfast_testkit::client::Client;
use holdfast_testkit::shows::{Show, all_pages, each, segment};
use holdfast_testkit::{clock, read_until};
use serde_json::{Value, json};

use super::stripe::serve;
use super::world::{World, usual};

const DAY_MS: u64 = 86_400_000;
const GAMES: usize = 17;
const NEXT_GAMES: usize = 3;
const RESOLD: usize = 1;
const MOVED: usize = 2;
const CANCELLED: usize = 4;
const HALF_TIME: usize = 8;
/// The prices of a season, each with its total in cents. Neither divides by the games of either season.
const ADULT: (&str, u64) = ("Adult", 29_900);
const CHILD: (&str, u64) = ("Child", 14_999);

struct Game {
    show: Show,
    starts_ms: u64,
    seats: Vec<String>,
    is_coming: bool,
}

struct Season {
    id: String,
    games: Vec<usize>,
}

struct Club {
    organiser: Client,
    provider: Arc<Sandbox>,
    games: Vec<Game>,
    /// The cents that buyers have paid.
    charged: u64,
    /// The cents that the club keeps, by order and game.
    kept: BTreeMap<(String, usize), u64>,
}

fn amount(cents: u64) -> String {
    format!("{}.{:02}", cents / 100, cents % 100)
}

fn cents(amount: &Value) -> u64 {
    (amount.as_f64().unwrap() * 100.0).round() as u64
}

impl Club {
    /// Publishes weekly games, of which the first is in two weeks, and makes a season of them.
    async fn season(&mut self, count: usize, renews: Option<&Season>) -> Season {
        let games = Vec::from_iter(self.games.len()..self.games.len() + count);
        for week in 2..2 + count as u64 {
            let starts_ms = (clock::now_ms() / DAY_MS + 7 * week) * DAY_MS + DAY_MS / 2;
            let mut show = Show::draft(&self.organiser, json!({ "startsAt": rfc3339(starts_ms) })).await;
            let main = show.category(json!({ "name": "Main", "price": 25 })).await;
            show.send("POST", "/seats", json!({ "segments": [segment(&main, "North", "A", 20)] })).await.is(200);
            show.publish().await;
            let map = show.send("GET", "/seats", Value::Null).await.is(200).body;
            let seats = each(&map[0]["seats"], "ticketId").iter().map(|id| id.as_str().unwrap().into()).collect();
            self.games.push(Game { show, starts_ms, seats, is_coming: true });
        }
        let shows = Vec::from_iter(games.iter().map(|game| &self.games[*game].show.id));
        let price = |(name, total)| json!({ "category": "Main", "name": name, "total": amount(total) });
        let mut season = json!({ "name": "League", "showIds": shows, "prices": [price(ADULT), price(CHILD)] });
        if let Some(earlier) = renews {
            season["renews"] = json!({ "seasonId": earlier.id, "until": rfc3339(clock::now_ms() + 7 * DAY_MS) });
        }
        Season { id: self.organiser.post("/api/seasons", season).await.is(201).id(), games }
    }

    /// Returns the body of an order for these seats, and its cents for each coming game.
    fn order(&self, season: &Season, seats: &[(usize, (&str, u64))]) -> (Value, Vec<(usize, u64)>) {
        let count = season.games.len() as u64;
        let share = |game, total: u64| total / count + if game == season.games[0] { total % count } else { 0 };
        let coming = season.games.iter().copied().filter(|game| self.games[*game].is_coming);
        let of_game = |game| (game, seats.iter().map(|(_, (_, total))| share(game, *total)).sum::<u64>());
        let shares = Vec::from_iter(coming.map(of_game));
        let first = shares.iter().map(|(game, _)| &self.games[*game]).min_by_key(|game| game.starts_ms).unwrap();
        let seats = seats.iter().map(|(seat, (name, _))| json!({ "ticketId": first.seats[*seat], "priceName": name }));
        let total = amount(shares.iter().map(|(_, share)| share).sum());
        (json!({ "seats": Value::from_iter(seats), "total": total }), shares)
    }

    /// Places an order that costs these cents for each game, pays it, and returns its id.
    async fn buy(&mut self, buyer: &mut Client, path: &str, (body, shares): (Value, Vec<(usize, u64)>)) -> String {
        let order = buyer.post(path, body).await.is(201).id();
        let payment = buyer.pay(&order, "pm_card_visa").await.id();
        buyer.until(&format!("/api/payments/{payment}"), |it| it.body["status"] == "captured").await;
        self.charged += shares.iter().map(|(_, share)| share).sum::<u64>();
        self.kept.extend(shares.into_iter().map(|(game, share)| ((order.clone(), game), share)));
        order
    }

    /// Returns the club's cents of the coming games or of the past ones, after a fee of 10 %.
    fn earned(&self, is_coming: bool) -> u64 {
        let sales = self.kept.iter().filter(|((_, game), _)| self.games[*game].is_coming == is_coming);
        sales.map(|(_, cents)| cents - cents / 10).sum()
    }

    /// Waits until the provider and the club's balance equal the test's books.
    async fn agree(&self, when: &str) {
        let read = async || {
            let (charges, mut organiser) = (self.provider.charges(), self.organiser.clone());
            let listed = self.provider.payouts.transfers(TransferFilter::Since(0), None).await.unwrap();
            let balance = organiser.get("/api/sales/balance").await.is(200).body[0].take();
            BTreeMap::from([
                ("charged", charges.iter().map(|it| it.amount_minor * u64::from(it.captures)).sum()),
                ("refunded", charges.iter().map(|it| it.refunded_minor).sum()),
                ("transferred", listed.transfers.iter().map(|it| it.transfer.amount_minor).sum()),
                ("paid out", cents(&balance["paidOut"])),
                ("pending", cents(&balance["pending"])),
                ("due", cents(&balance["due"])),
            ])
        };
        let books = BTreeMap::from([
            ("charged", self.charged),
            ("refunded", self.charged - self.kept.values().sum::<u64>()),
            ("transferred", self.earned(false)),
            ("paid out", self.earned(false)),
            ("pending", self.earned(true)),
            ("due", 0),
        ]);
        read_until(&format!("the books are {books:?} {when}"), read, |found| *found == books).await;
    }

    /// Lets a game pass, with its delay and the next daily run of payouts.
    async fn play(&mut self, game: usize) {
        tokio::time::advance(Duration::from_millis(self.games[game].starts_ms + 3 * DAY_MS - clock::now_ms())).await;
        self.games[game].is_coming = false;
        self.agree(&format!("after game {game}")).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_season_is_refunded_and_paid_out_game_by_game_to_the_cent() {
    let world = World::new(Policy { session_ttl_ms: 365 * DAY_MS, ..usual() }).await;
    let provider = Arc::new(Sandbox::default());
    let url = serve(sandbox_server::routes(provider.clone())).await;
    let stripe = Arc::new(Stripe::new(&url, "sk_test_1").unwrap().at_most(0));
    world.start(stripe.clone());
    let policy = json!({ "enabled": true, "feePercent": "10", "delayDays": 1 });
    world.operator().await.send("PUT", "/api/operator/payout-policy", Some(policy)).await.is(200);
    let mut organiser = Client::signed_up(&world.url).await;
    let mut club =
        Club { organiser: organiser.clone(), provider, games: Vec::new(), charged: 0, kept: BTreeMap::new() };
    let season = club.season(GAMES, None).await;
    let orders = format!("/api/seasons/{}/orders", season.id);

    let family = [(0, ADULT), (1, ADULT), (2, CHILD), (3, CHILD), (4, CHILD)];
    let mut holders = Vec::new();
    for seats in [&family[..], &[(5, ADULT)], &[(6, ADULT), (7, CHILD)]] {
        let mut holder = Client::signed_up(&world.url).await;
        let order = club.buy(&mut holder, &orders, club.order(&season, seats)).await;
        holders.push((holder, order));
    }
    let [(mut parent, of_family), (mut reseller, of_reseller), (mut leaver, of_leaver)]: [_; 3] =
        holders.try_into().ok().unwrap();
    // The counter's cash is in no balance.
    let (mut at_counter, _) = club.order(&season, &[(8, ADULT)]);
    at_counter["method"] = json!("cash");
    organiser.post(&format!("/api/seasons/{}/issue", season.id), at_counter).await.is(201);
    let mut fan = Client::signed_up(&world.url).await;
    let single = json!({ "ticketId": club.games[CANCELLED].seats[9] });
    club.buy(&mut fan, "/api/orders", (single, vec![(CANCELLED, 2_500)])).await;
    organiser.post("/api/sales/payout-account", json!({ "country": "DE" })).await.is(200);
    organiser.until("/api/sales/payout-account", |it| it.body["status"] == "ready").await;
    club.agree("after the sale").await;

    let resale = format!("/api/tickets/{}/resale", club.games[RESOLD].seats[5]);
    let listing = reseller.post(&resale, json!({ "price": "15.55" })).await.is(201).id();
    club.buy(&mut fan, "/api/orders", (json!({ "ticketId": listing }), vec![(RESOLD, 1_555)])).await;
    *club.kept.get_mut(&(of_reseller.clone(), RESOLD)).unwrap() -= 1_555;
    club.agree("after the resale").await;
    club.play(0).await;

    let starts_ms = club.games[GAMES - 1].starts_ms + 7 * DAY_MS;
    club.games[MOVED].show.send("POST", "/move", json!({ "startsAt": rfc3339(starts_ms) })).await.is(202);
    club.games[MOVED].starts_ms = starts_ms;
    club.games[CANCELLED].show.send("POST", "/cancel", json!({})).await.is(202);
    club.games[CANCELLED].is_coming = false;
    club.kept.retain(|(_, game), _| *game != CANCELLED);
    club.agree("after the cancellation").await;
    let statement = all_pages(&organiser, "/api/sales/statement?limit=100").await;
    let games_of = |kind: &str| {
        let rows =
            statement.as_array().unwrap().iter().filter(|row| row["orderId"] == of_family && row["kind"] == kind);
        Vec::from_iter(rows.rev().map(|row| row["event"].as_str().unwrap().to_string()))
    };
    let sold = games_of("sale");
    assert_eq!((BTreeSet::from_iter(&sold).len(), games_of("refund")), (GAMES, vec![sold[CANCELLED].clone()]));
    let start = VenueTime::of(&rfc3339(club.games[CANCELLED].starts_ms), None);
    assert!(sold[CANCELLED].contains(&start.day), "{sold:?}");

    for game in (1..GAMES).filter(|game| ![MOVED, CANCELLED].contains(game)).chain([MOVED]) {
        club.play(game).await;
        if game == HALF_TIME {
            organiser.post(&format!("/api/sales/orders/{of_leaver}/refund"), json!({})).await.is(202);
            club.kept.retain(|(order, game), _| *order != of_leaver || !club.games[*game].is_coming);
            club.buy(&mut fan, &orders, club.order(&season, &[(10, ADULT)])).await;
            club.agree("at half time").await;
        }
    }

    let next = club.season(NEXT_GAMES, Some(&season)).await;
    let renewal = |club: &Club, seats: &[(usize, (&str, u64))]| {
        let (mut body, shares) = club.order(&next, seats);
        body["seasonId"] = json!(next.id);
        (body, shares)
    };
    let path = |order: &str| format!("/api/orders/{order}/renewals");
    club.buy(&mut parent, &path(&of_family), renewal(&club, &family[..4])).await;
    club.buy(&mut reseller, &path(&of_reseller), renewal(&club, &[(5, ADULT)])).await;
    assert_eq!(leaver.post(&path(&of_leaver), renewal(&club, &[(6, ADULT)]).0).await.code(), "not_renewable");
    club.play(GAMES).await;

    let report = reconcile(&world.signed(Service::Payments), &*stripe).await.unwrap();
    assert_eq!((report.differences, report.under_way), (Vec::new(), 0));
    // One game is cancelled, and one of the next season is played.
    assert_eq!(report.transfers, Some(GAMES));
    assert_eq!(report.captured_minor["USD"], club.kept.values().sum::<u64>());
}
