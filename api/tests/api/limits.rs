//! Limits on what one address or account may cost. Past a limit the response names it, and others are served.

use futures_util::future::join_all;
use holdfast_api::{Quota, RateLimits, Settings, TrustedProxies};
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::VisitorQuotas;
use holdfast_testkit::client::{Client, PASSWORD, TestResponse, new_email};
use holdfast_testkit::people::STAFF;
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::{World, settings};
use serde_json::json;

/// Starts a server behind a trusted proxy. Returns a function that makes a client at an address.
pub fn behind_a_proxy(world: &World, rate_limits: RateLimits) -> impl Fn(&str) -> Client + use<> {
    let trusted_proxies = TrustedProxies::parse(&["127.0.0.1".into()]).unwrap();
    let nobody = Client::anonymous(&world.with(Settings { trusted_proxies, rate_limits, ..settings() }));
    move |address| nobody.with("x-forwarded-for", address)
}

/// Returns a quota whose window does not end during a test.
fn hourly(requests: u32) -> Quota {
    Quota { requests, window_s: 3_600 }
}

async fn sign_in(client: &Client, email: &str, password: &str) -> TestResponse {
    client.clone().post("/api/users/signin", json!({"email": email, "password": password})).await
}

#[tokio::test(start_paused = true)]
async fn wrong_passwords_from_this_machine_are_limited_and_right_ones_are_not() {
    let rate_limits = RateLimits { guesses: hourly(5), ..RateLimits::default() };
    let (nobody, email) =
        (Client::anonymous(&World::shared().await.with(Settings { rate_limits, ..settings() })), new_email());
    nobody.clone().post("/api/users/signup", json!({"email": email, "password": PASSWORD})).await.is(201);
    for _ in 0..8 {
        sign_in(&nobody, &email, PASSWORD).await.is(200);
    }
    let responses = join_all((0..20).map(|_| sign_in(&nobody, &email, "wrong"))).await;
    assert_eq!(
        responses.iter().filter(|response| response.status == 400).count(),
        5,
        "also when they are sent at once"
    );
    let rejected = sign_in(&nobody, &email, PASSWORD).await.is(429);
    assert_eq!((&rejected.body["limit"], &rejected.body["max"]), (&json!("guesses"), &json!(5)));
}

#[tokio::test(start_paused = true)]
async fn a_strangers_guesses_do_not_lock_the_owner_out() {
    let at = behind_a_proxy(World::shared().await, RateLimits { guesses: hourly(3), ..RateLimits::default() });
    let sign_up = async |email: &str| {
        let mut browser = at("203.0.113.9").with("user-agent", "Mozilla/5.0");
        let response = browser.post("/api/users/signup", json!({"email": email, "password": PASSWORD})).await.is(201);
        let lasting = response.headers.get_all("set-cookie").iter().nth(1).expect("a second cookie").to_str().unwrap();
        assert!(lasting.contains("Max-Age="), "{lasting}");
        // The browser is closed, and forgets the session's cookie.
        let mut reopened = browser.clone();
        reopened.cookie = lasting.split(';').next().map(str::to_string);
        (browser, reopened)
    };
    let email = new_email();
    let ((owner, reopened), (_, stranger)) = (sign_up(&email).await, sign_up(&new_email()).await);
    let reset = async |client: &Client| client.clone().post("/api/users/reset", json!({ "email": email })).await.status;
    for _ in 0..3 {
        sign_in(&stranger, &email, "wrong").await.is(400);
        assert_eq!(reset(&stranger).await, 202);
    }
    sign_in(&stranger, &email, PASSWORD).await.is(429);
    assert_eq!(reset(&stranger).await, 429);
    for known in [&owner, &reopened] {
        sign_in(known, &email, PASSWORD).await.is(200);
        assert_eq!(reset(known).await, 202);
    }
    for status in [400, 400, 400, 429] {
        sign_in(&reopened, &email, "wrong").await.is(status);
    }
}

#[tokio::test(start_paused = true)]
async fn bulk_requests_are_counted_by_their_tickets() {
    let at = behind_a_proxy(World::shared().await, RateLimits { bulk_rows: hourly(30), ..RateLimits::default() });
    let mut seller = at("198.51.100.7");
    seller.cookie = Client::new().await.cookie;
    let rows = json!(vec![json!({"title": "x", "price": 5}); 15]);
    seller.post("/api/tickets/bulk", rows.clone()).await.is(200);
    seller.post("/api/tickets/bulk?check=true", rows.clone()).await.is(200);
    let rejected = seller.post("/api/tickets/bulk", rows).await.is(429);
    assert_eq!(
        rejected.body["detail"],
        "The limit is 30 tickets and seats sent in bulk by one account in 3600 seconds"
    );
    seller.ticket("5").await;
}

#[tokio::test(start_paused = true)]
async fn an_address_that_causes_much_work_is_rejected_before_its_requests_run_out() {
    let limits = RateLimits { per_address: hourly(6_000), processing_ms_per_request: 0, ..RateLimits::default() };
    let at = behind_a_proxy(World::shared().await, limits);
    let (mut greedy, mut sent) = (at("198.51.100.7"), 0);
    while greedy.status_of("GET", "/api/openapi.json", None).await == 200 {
        sent += 1;
    }
    assert!(sent < 1_000, "the document is large, and counts as more than 10 ms");
    assert_eq!(greedy.get("/api/tickets?limit=1").await.is(429).body["limit"], "processing");
    at("203.0.113.9").get("/api/tickets?limit=1").await.is(200);
}

#[tokio::test(start_paused = true)]
async fn gates_staff_and_sellers_keys_work_after_the_audience_has_used_up_their_address() {
    let world = World::fresh().await;
    let at = behind_a_proxy(&world, RateLimits { per_address: hourly(20), ..RateLimits::default() });
    let [mut organiser, mut buyer] = [at("203.0.113.5"), at("203.0.113.5")];
    for client in [&mut organiser, &mut buyer] {
        client.post("/api/users/signup", json!({"email": new_email(), "password": PASSWORD})).await.is(201);
    }
    let mut show = Show::draft(&organiser, json!({})).await;
    let gate = show.send("POST", "/gates", json!({"name": "North"})).await.is(201).body;
    let token = gate["token"].as_str().unwrap();
    for _ in 0..20 {
        buyer.get("/api/shows").await;
    }
    let door = show.path("/door");
    buyer.with("gate-token", format!("{token}0")).get(&door).await.is(429);
    for mut client in [buyer.with("gate-token", token), organiser.key(&["sell"]).await, organiser] {
        client.get(&door).await.is(200);
    }
}

/// Publishes a show, and returns it with its organiser's key. Both clients use an address that has these limits.
async fn with_a_server(world: &World, limits: RateLimits, approved: bool) -> (Show, Client) {
    let mut show = Show::standing(&world.url, 40, 50).await;
    let user = show.organiser.user_id().await.parse().unwrap();
    world.as_system(Command::SetOrganiser { user, approved, shows_max: None }).await;
    let url = world.with(Settings { rate_limits: RateLimits { limit_loopback: true, ..limits }, ..settings() });
    let server = show.organiser.key(&["sell"]).await.at(&url);
    show.organiser = show.organiser.at(&url);
    (show, server)
}

#[tokio::test(start_paused = true)]
async fn an_approved_organiser_has_larger_budgets_and_ends_holds_beyond_them() {
    let world = World::fresh().await;
    let limits =
        RateLimits { per_address: hourly(3), per_account: hourly(2), approved: hourly(6), ..RateLimits::default() };
    for (approved, budget, ends) in [(false, 2, [429, 429]), (true, 6, [200, 204])] {
        let (show, mut server) = with_a_server(&world, limits.clone(), approved).await;
        let (issue, hold) = (show.path("/issue"), json!({"quantity": 1, "hold": true}));
        let mut holds = Vec::new();
        for _ in 0..budget {
            holds.push(server.post(&issue, hold.clone()).await.is(201).id());
        }
        assert_eq!(server.post(&issue, hold).await.is(429).body["max"], budget);
        server.post(&issue, json!({"orderId": holds[0], "method": "external"})).await.is(ends[0]);
        server.delete(&format!("/api/orders/{}", holds[1])).await.is(ends[1]);
        server.delete(&format!("/api/orders/{}", show.id)).await.is(429);
        server.get(&show.path("/orders")).await.is(429);
    }
}

#[tokio::test(start_paused = true)]
async fn an_approved_organiser_has_the_quota_with_the_higher_rate() {
    let world = World::fresh().await;
    let short = Quota { requests: 50, window_s: 60 };
    for (per_account, approved) in [(short, hourly(100)), (hourly(100), short)] {
        let limits = RateLimits { per_account, approved, ..RateLimits::default() };
        let (show, mut server) = with_a_server(&world, limits, true).await;
        let held = server.post(&show.path("/issue"), json!({"quantity": 1, "hold": true})).await.is(201);
        assert_eq!(held.header("ratelimit-policy"), "\"account\";q=50;w=60");
    }
}

#[tokio::test(start_paused = true)]
async fn neither_retries_nor_an_approved_organisers_tickets_count_as_emails() {
    let world = World::fresh().await;
    let quotas = VisitorQuotas { emails_per_address_max: Some(2), ..VisitorQuotas::default() };
    world.as_system(Command::SetVisitorQuotas(quotas)).await;
    for (approved, third, invitations) in [(false, 429, [429; 3]), (true, 201, [201, 201, 429])] {
        let (mut show, server) = with_a_server(&world, RateLimits::default(), approved).await;
        let sale = json!({"quantity": 1, "method": "external", "email": new_email()});
        for (key, status) in [("a", 201), ("a", 201), ("b", 201), ("c", third), ("a", 201)] {
            server.with("idempotency-key", key).post(&show.path("/issue"), sale.clone()).await.is(status);
        }
        for status in invitations {
            show.organiser.post(STAFF, json!({"email": new_email(), "role": "manager"})).await.is(status);
        }
    }
}
