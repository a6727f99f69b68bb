//! The list of shows is complete and in order, however many there are.

use futures_util::future::join_all;
use holdfast_ledger::storage::tables::Table;
use holdfast_testkit::client::Client;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use super::{START, Show, all_pages, each};

#[tokio::test(start_paused = true)]
async fn a_thousand_shows_are_listed_and_searched_whole() {
    let world = World::fresh().await;
    let mut seller = Client::signed_up(&world.url).await;
    // Each ticket makes an open show. They are created in the reverse order of their starts.
    let ticket = |number: u32| {
        let name = if number % 50 == 49 { "Cubs at Dodgers" } else { "Recital" };
        let starts = format!("2099-06-{:02}T{:02}:{:02}:00Z", 1 + number / 40, number % 40 / 2, number % 2 * 30);
        json!({"title": "Seat", "price": 1 + number, "eventName": name, "venue": "Los Angeles", "startsAt": starts, "timeZone": "UTC"})
    };
    seller.post("/api/tickets/bulk", (0..1_000).rev().map(ticket).collect()).await.is(200);
    let prices = async |query: &str| {
        let shows = all_pages(&seller, &format!("/api/shows?{query}")).await;
        each(&shows, "lowestPrice").into_iter().map(|price| price.as_u64().unwrap()).collect::<Vec<_>>()
    };
    assert_eq!(prices("limit=100").await, (1..=1_000).collect::<Vec<_>>());
    let games: Vec<u64> = (1..=20).map(|game| game * 50).collect();
    for query in
        ["q=dodgers&limit=7", "q=dogers&limit=7", "q=Cubs+vs.+Dodgers", "q=LA+cubs", "name=CUBS+AT+DODGERS&limit=3"]
    {
        assert_eq!(prices(query).await, games, "{query}");
    }
    assert_eq!(prices("q=cubs+june+25").await, [1_000]);
    assert_eq!(prices("q=6/25&limit=30").await, (961..=1_000).collect::<Vec<_>>());
    assert_eq!(prices("minPrice=499&maxPrice=501&limit=2").await, [499, 500, 501]);
    assert_eq!(prices("from=2099-06-02T00:00:00Z&to=2099-06-02T01:00:00Z").await, [41, 42]);
    assert_eq!(prices("q=mets").await, [0; 0]);
    for (query, found) in [("q=zebra", 0), ("q=dogers", 20), ("q=odgers", 20), ("q=dodgres", 20), ("q=doddgerz", 0)] {
        let before = world.rows_read_from(Table::Shows);
        assert_eq!(prices(query).await.len(), found, "{query}");
        assert_eq!(world.rows_read_from(Table::Shows) - before, found as u64, "{query}");
    }
    assert_eq!(seller.get("/api/shows?q=dogers").await.body.as_array().unwrap().len(), 20, "in one response");
}

#[tokio::test(start_paused = true)]
async fn a_section_is_found_among_a_thousand_shows() {
    let world = World::fresh().await;
    let mut seller = Client::signed_up(&world.url).await;
    let ticket = |number: u32| {
        let name = match number {
            0 | 249 => "Loge Night",
            _ if number % 100 == 99 => "Cubs at Dodgers",
            _ => "Recital",
        };
        let section = if number % 250 == 249 { "VIP Loge 112" } else { "Pavilion" };
        let starts = format!("2099-06-{:02}T{:02}:{:02}:00Z", 1 + number / 40, number % 40 / 2, number % 2 * 30);
        json!({"title": "Seat", "price": 1 + number, "eventName": name, "section": section, "startsAt": starts, "timeZone": "UTC"})
    };
    seller.post("/api/tickets/bulk", (0..1_000).rev().map(ticket).collect()).await.is(200);
    let prices = async |query: &str| {
        let shows = all_pages(&seller, &format!("/api/shows?{query}")).await;
        each(&shows, "lowestPrice").into_iter().map(|price| price.as_u64().unwrap()).collect::<Vec<_>>()
    };
    assert_eq!(prices("q=loge&limit=2").await, [1, 250, 500, 750, 1_000], "by name or section, each once");
    for query in ["q=dodgers+loge", "q=loge+dogers", "q=cubs+vip", "q=cubs+112"] {
        assert_eq!(prices(query).await, [500, 1_000], "{query}");
    }
    assert_eq!(prices("q=vip").await, [250, 500, 750, 1_000]);
    assert_eq!(prices("q=loge+june+25").await, [1_000]);
    assert_eq!(prices("q=pavilion&limit=100").await.len(), 996);
    assert_eq!(prices("q=dodgers+balcony").await, [0; 0]);
}

#[tokio::test(start_paused = true)]
async fn the_list_has_what_can_still_be_visited() {
    let world = World::fresh().await;
    let (mut seller, mut nobody) = (Client::signed_up(&world.url).await, Client::anonymous(&world.url));
    let past = |name: &str, sells: bool| json!({"title": "Pass", "price": 5, "eventName": name, "startsAt": "2020-01-01T10:00:00Z", "sellsAfterStart": sells});
    let tickets = json!([past("Over", false), past("Exhibition", true), {"title": "Voucher", "price": 5}]);
    seller.post("/api/tickets/bulk", tickets).await.is(200);
    let drafts = join_all(["Draft", "Sold out"].map(|name| Show::draft(&seller, json!({ "name": name })))).await;
    let mut sold_out = drafts.into_iter().next_back().unwrap();
    sold_out.category(json!({"name": "Standing", "price": 0, "capacity": 1})).await;
    sold_out.publish().await;
    sold_out.order(&Client::signed_up(&world.url).await, json!({"quantity": 1})).await.is(201);

    let listed = all_pages(&nobody, "/api/shows?limit=1").await;
    assert_eq!(each(&listed, "name"), ["Exhibition", "Sold out"]);
    assert_eq!(
        (&listed[1]["sold"], &listed[1]["lowestPrice"], &listed[1]["startsAt"]),
        (&json!(1), &Value::Null, &json!(START))
    );
    assert_eq!(each(&nobody.get("/api/shows?name=over").await.body, "closed"), ["ended"]);
    assert_eq!(seller.get("/api/shows?seller=me").await.body.as_array().unwrap().len(), 4);
    nobody.get("/api/shows?seller=me").await.is(401);
    assert_eq!(each(&nobody.get("/api/tickets?show=none").await.body, "title"), ["Voucher"]);
}

async fn published(organiser: &Client, details: Value) -> Show {
    let mut show = Show::draft(organiser, details).await;
    show.category(json!({"name": "Standing", "price": 5, "capacity": 9})).await;
    show.publish().await;
    show
}

async fn names(client: &Client, query: &str) -> Vec<String> {
    let shows = all_pages(client, &format!("/api/shows?{query}")).await;
    each(&shows, "name").into_iter().map(|name| name.as_str().unwrap().to_string()).collect()
}

#[tokio::test(start_paused = true)]
async fn a_typo_finds_the_shows_of_each_similar_word_once() {
    let organiser = Client::signed_up(&World::fresh().await.url).await;
    for name in ["Mare", "Mars and Mare", "Marsh", "Mars", "Märk", "Marxist"] {
        published(&organiser, json!({ "name": name })).await;
    }
    for limit in [1, 50] {
        let found = names(&organiser, &format!("q=marz&limit={limit}")).await;
        assert_eq!(found, ["Mare", "Mars and Mare", "Märk", "Mars"]);
    }
}

#[tokio::test(start_paused = true)]
async fn an_organisers_name_finds_their_shows_as_soon_as_it_is_saved() {
    let world = World::fresh().await;
    let mut organiser = Client::signed_up(&world.url).await;
    published(&organiser, json!({"name": "Hamlet", "organiserName": "Zebra Players"})).await;
    let mut lear = published(&organiser, json!({"name": "Lear"})).await;
    assert_eq!(names(&organiser, "q=zebra").await, ["Hamlet"]);
    assert_eq!(names(&organiser, "q=quokka").await, [""; 0]);
    let profile = json!({"name": "Quokka Club", "contactEmail": "club@example.com"});
    organiser.put("/api/organisers/me", profile).await.is(200);
    assert_eq!(names(&organiser, "q=quoka").await, ["Lear"]);
    lear.send("PATCH", "", json!({"organiserName": "Wombat Stage"})).await.is(200);
    assert_eq!(names(&organiser, "q=wombat").await, ["Lear"]);
}

#[tokio::test(start_paused = true)]
async fn a_seller_lists_a_production_or_a_period_in_both_orders() {
    let (mut organiser, other) = (Client::new().await, Client::new().await);
    let night = |name: &str, day: u32, production: &Value| json!({"name": name, "startsAt": format!("2099-06-0{day}T19:00:00Z"), "productionId": production});
    let mut first = Show::draft(&organiser, night("A", 1, &Value::Null)).await;
    let production = first.send("GET", "", Value::Null).await.body["productionId"].clone();
    Show::draft(&organiser, night("B", 2, &Value::Null)).await;
    Show::draft(&organiser, night("C", 3, &production)).await;
    let dates = format!("seller=me&limit=1&productionId={}", production.as_str().unwrap());
    assert_eq!(names(&organiser, &dates).await, ["A", "C"]);
    assert_eq!(names(&other, &dates).await, [""; 0]);
    assert_eq!(names(&organiser, "seller=me&limit=1&latestFirst=true").await, ["C", "B", "A"]);
    assert_eq!(names(&organiser, "seller=me&latestFirst=true&to=2099-06-03T19:00:00Z").await, ["B", "A"]);
    organiser.get("/api/shows?latestFirst=true").await.is(400);
}
