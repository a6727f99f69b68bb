//! The pages of a production: its first form, further dates, changes of all dates, and deletions.

use holdfast_events::wire::time::rfc3339;
use holdfast_testkit::client::Client;
use holdfast_testkit::people::Person;
use holdfast_testkit::shows::{Show, each};
use holdfast_testkit::world::World;
use holdfast_testkit::{clock, network};
use serde_json::{Value, json};

use crate::browser::Browser;

const NEW: &str = "/sell/shows/new";
const ALL: (&str, &str) = ("allDates", "yes");

/// Returns the form of a play on three dates, two of them on one day.
fn play(name: &str) -> Vec<(&str, &str)> {
    let about =
        [("name", name), ("venue", "Corn Exchange"), ("city", "Newbury"), ("timeZone", "UK"), ("currency", "gbp")];
    let dates = [("startsAt", "2031-02-07T19:30"), ("date0", "2031-02-08T14:30"), ("date1", "2031-02-08T19:30")];
    let times = [("doorsAt", "2031-02-07T18:45"), ("endsAt", "2031-02-07T22:00"), ("saleStartsAt", "2020-11-01T10:00")];
    let more = [("taxRate", "20 %"), ("address", "Market Place"), ("organiserName", "Players")];
    [&about[..], &dates, &times, &more].concat()
}

/// Sends the first form, and gives its dates stalls with a reduced price, and a box. Returns the organiser's page of the
/// first date.
async fn create(organiser: &Browser, typed: &[(&str, &str)]) -> String {
    let manage = organiser.submit(NEW, NEW, typed).await.is(303).location.replace("?done=created", "");
    let (stock, prices) = (format!("{manage}/stock"), format!("{manage}/prices"));
    let stalls = [("section0", "Stalls"), ("rows0", "A-B"), ("seats0", "1-6"), ("seatPrice0", "32")];
    let boxes = [("section1", "Box"), ("rows1", "A"), ("seats1", "1-2"), ("seatPrice1", "42")];
    let preview = organiser.submit(&stock, &stock, &[stalls, boxes].concat()).await.is(200);
    organiser.answer(preview, &stock, &[stalls, boxes].concat()).await.is(303);
    let reduced = format!("reduced-{}", organiser.get(&prices).await.after("name=\"reduced-"));
    organiser.submit(&prices, &format!("{prices}/save"), &[ALL, (&reduced, "24")]).await.is(303);
    manage
}

async fn json_of(browser: &Browser, path: &str) -> Value {
    serde_json::from_str(&browser.get(path).await.is(200).html).unwrap()
}

/// Returns the dates of a production, each with its categories.
async fn dates(organiser: &Browser, manage: &str) -> Value {
    let mut dates = Vec::new();
    for id in each(&json_of(organiser, &format!("{}/dates", manage.replace("/sell", "/api"))).await, "id") {
        dates.push(json_of(organiser, &format!("/api/shows/{}", id.as_str().unwrap())).await);
    }
    Value::Array(dates)
}

async fn publish_all(organiser: &Browser, manage: &str) {
    let page = organiser.get(manage).await.is(200);
    let others = page.after("name=\"also\" value=\"");
    organiser
        .answer(page, &format!("{manage}/publish"), &[("also", &others), ("organiserName", "Corn Exchange")])
        .await
        .is(303);
}

#[tokio::test(start_paused = true)]
async fn one_card_has_the_dates_of_one_production_with_their_prices() {
    let world = World::fresh().await;
    let ((organiser, _), visitor) = (Browser::signed_up_at(&world.url).await, Browser::at(&world.url));
    for (field, value) in [("taxRate", "a lot"), ("endsAt", "2031-02-07T19:00")] {
        let typed = [vec![(field, value)], play("Earnest")].concat();
        let page = organiser.submit(NEW, NEW, &typed).await;
        page.is(400).has(&format!("id=\"{field}-error\""));
    }
    let manage = create(&organiser, &play("Earnest")).await;
    publish_all(&organiser, &manage).await;
    for date in dates(&organiser, &manage).await.as_array().unwrap() {
        let stalls = &date["categories"][0];
        assert_eq!((&stalls["prices"][0]["name"], &stalls["prices"][0]["price"]), (&json!("Reduced"), &json!(24)));
        assert_eq!(stalls["taxRate"], "20", "{date}");
    }

    let namesake =
        json!({"name": "Earnest", "venue": "Corn Exchange", "city": "Newbury", "startsAt": "2031-03-01T19:30"});
    let mut theirs = Show::draft(&Client::signed_up(&world.url).await, namesake).await;
    theirs.category(json!({"name": "Floor", "price": 5, "capacity": 5})).await;
    theirs.publish().await;
    let front = visitor.get("/").await.is(200).has("from £32.00").has("Sat 8 Feb, 14:30<").has("Sat 8 Feb, 19:30<");
    assert_eq!(front.html.matches("class=\"show-card\"").count(), 2);
    let public = manage.replace("/sell", "");
    let page = visitor.get(&public).await.is(200).has("Other dates").has_not(&theirs.id).has_not("id=\"moved\"");
    page.has("Corn Exchange, Market Place, Newbury").has("Ends 22:00");
    let buyer = Browser::at(&world.url);
    buyer.get(&buyer.hold_two(&public).await).await.is(200).has(">Corn Exchange, Newbury</bdi>");
    visitor.get(&format!("/shows/{}", theirs.id)).await.is(200).has_not("Other dates");

    let (edit, mut typed) = (format!("{manage}/edit"), play("Earnest"));
    typed.insert(0, ("startsAt", "2025-02-07T19:30"));
    organiser.submit_and_confirm(&edit, &typed).await.is(400).has("The new start is in the past");
    typed[0].1 = "2031-02-14T19:30";
    organiser.submit_and_confirm(&edit, &typed).await.is(303);
    visitor.get(&public).await.is(200).has("Was Fri 7 Feb 2031, 19:30").has("Ends 22:00");
}

#[tokio::test(start_paused = true)]
async fn buyers_reach_every_date_of_a_long_run() {
    let (organiser, visitor) = (Client::new().await, Browser::new());
    let (mut production, mut run) = (Value::Null, Vec::new());
    for day in 0..52 {
        let start = rfc3339(4_000_000_000_000 + day * 86_400_000);
        let mut date = Show::draft(&organiser, json!({"startsAt": start, "productionId": production})).await;
        production = date.send("GET", "", Value::Null).await.is(200).body["productionId"].clone();
        if day != 1 {
            date.publish().await;
        }
        run.push(format!("href=\"/shows/{}\"", date.id));
    }
    let first = run[0].split('"').nth(1).unwrap();
    visitor.get(first).await.is(200).has(&run[13]).has_not(&run[14]).has(&format!("href=\"{first}/dates\""));
    // The run begins on 2 October, and has too many dates for a list.
    let october = visitor.get(&format!("{first}/dates")).await.is(200).has(&run[29]).has_not(&run[1]).has_not(&run[30]);
    let november = october.has_not("rel=\"prev\"").after("rel=\"next\" href=\"");
    visitor.get(&november).await.is(200).has(&run[30]).has(&run[51]).has("rel=\"prev\"").has_not("rel=\"next\"");
}

#[tokio::test(start_paused = true)]
async fn the_first_form_suggests_a_currency_and_a_zone() {
    let (organiser, _) = Browser::signed_up().await;
    let form = network::HTTP.get(format!("{}{NEW}", organiser.url)).header("accept-language", "en-GB,en;q=0.9");
    let form = organiser.send(form).await.is(200).has_not("value=\"GBP\" selected").has("or else London time");
    let typed = [("name", "Salome"), ("venue", "Corn Exchange"), ("city", "Newbury"), ("startsAt", "2031-02-07T19:30")];
    organiser.submit(NEW, NEW, &typed).await.is(400).has("id=\"timeZone-error\"");
    let manage = organiser.answer(form, NEW, &typed).await.is(303).location.replace("?done=created", "");
    let show = json_of(&organiser, &manage.replace("/sell", "/api")).await;
    assert_eq!((&show["timeZone"], &show["currency"]), (&json!("Europe/London"), &json!("GBP")));
    organiser.get(NEW).await.is(200).has("value=\"GBP\" selected").has("or else London time");
}

#[tokio::test(start_paused = true)]
async fn added_dates_get_everything_and_the_zone_of_their_city() {
    let (organiser, _) = Browser::signed_up().await;
    let manage = create(&organiser, &play("Volpone")).await;
    let kept = [("do", "keep"), ("section", "Stalls"), ("rows", "A"), ("seats", "1-4")];
    organiser.submit(&format!("{manage}/kept"), &format!("{manage}/kept/change"), &kept).await.is(200);
    organiser.submit(&format!("{manage}/room"), &format!("{manage}/room/save"), &[("mode", "account")]).await.is(303);
    let form = organiser.get(&format!("{NEW}?like={}", &manage["/sell/shows/".len()..])).await.is(200);
    let form = form.has("value=\"2020-11-01T10:00\"").has("name=\"waitingRoom\" value=\"yes\" checked");
    let typed = [
        ("name", "Volpone"),
        ("venue", "Corn Exchange"),
        ("city", "Los Angeles"),
        ("address", "Market Place"),
        ("timeZone", "Europe/London"),
        ("startsAt", "2031-03-01T19:30"),
        ("saleStartsAt", "2020-11-01T10:00"),
        ("waitingRoom", "yes"),
    ];
    organiser.answer(form, NEW, &typed).await.is(303);
    let added = dates(&organiser, &manage).await[3].clone();
    let times = ["startsAt", "doorsAt", "endsAt"].map(|name| added[name].as_str().unwrap_or_default());
    assert_eq!(times, ["2031-03-02T03:30:00.000Z", "2031-03-02T02:45:00.000Z", "2031-03-02T06:00:00.000Z"]);
    assert_eq!(each(&added["categories"], "free"), [8, 2]);
    assert!(added["waitingRoom"] == true && added["address"].is_null() && added["saleStartsAt"].is_string(), "{added}");
    assert_eq!(added["categories"][0]["prices"][0]["name"], "Reduced");
}

#[tokio::test(start_paused = true)]
async fn drafts_and_categories_are_deleted_and_two_drafts_of_one_start_are_not_published_together() {
    let (organiser, _) = Browser::signed_up().await;
    let manage = create(&organiser, &play("Tartuffe")).await;
    let like = format!("{NEW}?like={}", &manage["/sell/shows/".len()..]);
    let again = [&[("startsAt", "2031-02-08T19:30")][..], &play("Tartuffe")[..5]].concat();
    let double = organiser.submit(&like, NEW, &again).await.is(303).location.replace("?done=created", "");
    organiser.get(&manage).await.is(200).has("Publish all 2 dates").has("id=\"doubles\"");
    organiser.get(&double).await.is(200).has_not("Publish all 3").has("id=\"publish\"");
    let left = organiser.submit(&double, &format!("{double}/delete"), &[]).await.is(303).location;
    organiser.get(&left).await.is(200).has("The draft is deleted").has("Publish all 3 dates").has_not("id=\"doubles\"");
    organiser.get(&double).await.is(404);

    let boxes = dates(&organiser, &manage).await[0]["categories"][1]["id"].clone();
    let edit = format!("{manage}/categories/{}/edit", boxes.as_str().unwrap());
    organiser.get(&edit).await.is(200).has("Delete the category").has("name=\"allDates\" value=\"yes\" checked");
    organiser.submit(&edit, &edit, &[("do", "delete"), ALL]).await.is(303);
    assert_eq!(each(&dates(&organiser, &manage).await, "free"), [12, 12, 12]);

    // A date that lacks the seats rejects the change.
    let add = format!("{manage}/categories/new");
    organiser.submit(&add, &add, &[("name", "Floor"), ("price", "9"), ("capacity", "5"), ALL]).await.is(303);
    let last = dates(&organiser, &manage).await[2].clone();
    let [id, stalls] = [&last["id"], &last["categories"][0]["id"]].map(|id| id.as_str().unwrap());
    let edit = format!("/sell/shows/{id}/categories/{stalls}/edit");
    organiser.submit(&edit, &edit, &[("do", "delete")]).await.is(303);
    let kept = [("do", "keep"), ("section", "Stalls"), ("rows", "A"), ALL];
    let page = organiser.submit(&format!("{manage}/kept"), &format!("{manage}/kept/change"), &kept).await;
    page.is(400).has("Nothing was changed, because the date on Sat 8 Feb 2031, 19:30");
    assert_eq!(each(&dates(&organiser, &manage).await, "free"), [17, 17, 5]);

    let page = organiser.get(&manage).await.is(200).has("Delete all 3 drafts");
    let others = page.after("danger small\" name=\"also\" value=\"");
    assert_eq!(
        organiser.answer(page, &format!("{manage}/delete"), &[("also", &others)]).await.is(303).location,
        "/sell"
    );
    organiser.get("/sell").await.is(200).has("You sell nothing yet");
}

#[tokio::test(start_paused = true)]
async fn the_ticket_of_a_festival_is_current_on_its_second_day() {
    let now_ms = clock::now_ms();
    let times = json!({"startsAt": rfc3339(now_ms - 30 * 3_600_000), "saleEndsAt": rfc3339(now_ms + 30 * 3_600_000)});
    let mut show = Show::draft(&Client::new().await, times).await;
    show.category(json!({"name": "Field", "price": 0, "capacity": 5})).await;
    show.publish().await;
    let (buyer, _) = Browser::signed_up().await;
    let order = network::HTTP.post(format!("{}{}", buyer.url, show.path("/orders"))).json(&json!({"quantity": 1}));
    buyer.send(order).await.is(201);
    for page in ["/my/tickets", "/orders"] {
        buyer.get(page).await.is(200).has("Concert").has_not("Past");
    }
}

#[tokio::test(start_paused = true)]
async fn dates_with_another_name_start_a_production_unless_they_are_the_same_event() {
    let (organiser, _) = Browser::signed_up().await;
    let manage = create(&organiser, &play("Lear")).await;
    organiser.get(&manage).await.has("20 % tax").has("Buyers get no receipts");
    let like = format!("{NEW}?like={}", manage.rsplit('/').next().unwrap());
    for (same, count) in [("", 1), ("yes", 4)] {
        let typed = [
            ("name", "Hamlet"),
            ("venue", "Barn"),
            ("timeZone", "UK"),
            ("startsAt", "2031-03-29T23:30"),
            ("sameEvent", same),
        ];
        let new = organiser.submit(&like, NEW, &typed).await.is(303).location.replace("?done=created", "");
        let dates = dates(&organiser, &new).await;
        // The clocks go forward in that night, and it ends at 02:00 like on any other.
        assert_eq!(
            json!([each(&dates, "id").len(), dates[count - 1]["endsAt"]]),
            json!([count, "2031-03-30T01:00:00.000Z"])
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_festival_is_current_on_each_of_its_days() {
    let world = World::fresh().await;
    let ann = Person::at(&world.url).await;
    let at = |hours: i64| rfc3339(clock::now_ms().saturating_add_signed(hours * 3_600_000)).as_str().to_string();
    let times = json!({"name": "Folk", "timeZone": "UTC", "startsAt": at(-26), "endsAt": at(46), "saleEndsAt": at(40)});
    let mut show = Show::draft(&ann.client, times).await;
    show.category(json!({"name": "Field", "price": 9, "capacity": 9})).await;
    show.publish().await;
    let browser = Browser::signed_in_at(&world.url, &ann.email).await;
    browser.get("/sell").await.has("Folk");
    browser.get(&format!("/?from={0}&until={0}", &at(0)[..10])).await.has("Folk");
}

#[tokio::test(start_paused = true)]
async fn a_buyer_becomes_an_organiser_and_imports_one_plan_for_all_dates() {
    let (organiser, _) = Browser::signed_up().await;
    organiser.get("/orders").await.has("Organise an event").has_not("Back office");
    let first = [&play("Earnest")[..8], &[("taxRate", "7"), ("step", "next")]].concat();
    let manage = organiser.submit(NEW, NEW, &first).await.is(303).location.replace("/stock", "");
    organiser.get("/orders").await.has("Back office");
    let (plan, rows) =
        (format!("{manage}/plan"), [("csv", "section,rows,seats,category,price\nStalls,A-B,1-6,Stalls,30")]);
    let preview = organiser.submit(&format!("{plan}?step=next"), &plan, &rows).await.is(200);
    let prices = organiser.answer(preview, &plan, &[]).await.is(303).location;
    let reduced = format!("reduced-{}", organiser.get(&prices).await.after("name=\"reduced-"));
    let review =
        organiser.submit(&prices, &format!("{prices}/save"), &[ALL, ("step", "next"), (&reduced, "12")]).await.is(303);
    organiser.get(&review.location).await.has("Publish all 3 dates");
    let stalls = &dates(&organiser, &manage).await[2]["categories"][0];
    assert_eq!(json!([stalls["free"], stalls["taxRate"], stalls["prices"][0]["price"]]), json!([12, "7", 12]));
}

#[tokio::test(start_paused = true)]
async fn a_time_of_an_offer_is_fixed_on_all_dates_unless_it_is_the_start() {
    let (organiser, _) = Browser::signed_up().await;
    let manage = create(&organiser, &play("Offers")).await;
    let id = dates(&organiser, &manage).await[0]["categories"][1]["id"].as_str().unwrap().to_string();
    let edit = format!("{manage}/categories/{id}/edit");
    let category = [("name", "Box"), ("price", "12"), ALL];
    let week = [
        ("priceName0", "Week"),
        ("price0", "6"),
        ("priceFrom0", "2031-02-06T10:00"),
        ("priceUntil0", "2031-02-07T12:00"),
    ];
    let advance = [("priceName1", "Advance"), ("price1", "9"), ("priceUntil1", "2031-02-07T19:30")];
    let meanings = ["priceFollows0", "priceFromFollows0", "priceFollows1"].map(|field| (field, ""));
    organiser.submit(&edit, &edit, &[&category[..], &week, &advance, &meanings].concat()).await.is(303);
    let prices = &dates(&organiser, &manage).await[2]["categories"][1]["prices"];
    let times =
        [&prices[0]["from"], &prices[0]["until"], &prices[1]["until"]].map(|time| &time.as_str().unwrap()[..16]);
    assert_eq!(times, ["2031-02-06T10:00", "2031-02-07T12:00", "2031-02-08T19:30"]);

    let dearer = [("priceName0", "On the day"), ("price0", "15"), ("priceFrom0", "2031-02-07T00:00")];
    organiser.submit_and_confirm(&edit, &[&category[..], &dearer].concat()).await.is(303);
    organiser.get(&manage).await.is(200).has("buyers still get the standard price");
}

#[tokio::test(start_paused = true)]
async fn a_new_start_is_not_claimed_for_all_dates() {
    let (organiser, _) = Browser::signed_up().await;
    let manage = create(&organiser, &play("Earlier")).await;
    organiser.get("/sell").await.is(200).has(">Draft<");
    let edit = format!("{manage}/edit");
    for (start, notice) in
        [("2031-02-07T19:30", "saved for all coming dates"), ("2031-02-07T19:00", "on this date only")]
    {
        let typed = [vec![("startsAt", start), ALL], play("Earlier")].concat();
        let mut saved = organiser.submit(&edit, &edit, &typed).await;
        if start.ends_with("00") {
            saved = organiser.answer(saved.is(400), &edit, &typed).await;
        }
        let page = organiser.get(&saved.is(303).location).await.is(200).has(notice);
        assert_eq!(page.html.contains("saved for all coming dates"), start.ends_with("30"));
    }
}

#[tokio::test(start_paused = true)]
async fn a_sold_seat_that_is_kept_back_is_so_in_a_copy() {
    let (organiser, mut client) = Browser::with_client().await;
    let manage = create(&organiser, &play("Camera")).await;
    publish_all(&organiser, &manage).await;
    let (api, kept) = (manage.replace("/sell", "/api"), format!("{manage}/kept"));
    let seats = json_of(&organiser, &format!("{api}/seats?section=Box")).await;
    let sale = json!({"ticketIds": [seats[0]["seats"][0]["ticketId"]], "method": "cash"});
    client.post(&format!("{api}/issue"), sale).await.is(201);
    let keep = [("do", "keep"), ("section", "Box"), ("seats", "1")];
    organiser.submit(&kept, &format!("{kept}/change"), &keep).await.is(200).has("Box, row A (sold)");

    let copy = Show::draft(&client, json!({"currency": "GBP"})).await;
    let plan = json!({"fromShowId": api.rsplit('/').next()});
    client.post(&copy.path("/plan"), plan).await.is(200);
    assert_eq!(each(&client.get(&copy.path("/tickets?status=withdrawn")).await.is(200).body, "seat"), ["1"]);
}
