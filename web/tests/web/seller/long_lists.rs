//! An organiser with many dates reaches each of them, and a page about one reads only the next few.

use holdfast_testkit::client::Client;
use holdfast_testkit::shows::Show;
use serde_json::{Value, json};

use crate::browser::{Browser, Page};

/// Publishes a date with nine tickets, which starts `number` hours after the first.
async fn date(organiser: &Client, name: &str, number: u32, production: &Value) -> Show {
    let starts = format!("2099-06-{:02}T{:02}:00:00Z", 1 + number / 24, number % 24);
    let mut show = Show::draft(organiser, json!({"name": name, "startsAt": starts, "productionId": production})).await;
    show.category(json!({"name": "Floor", "price": 5, "capacity": 9})).await;
    show.publish().await;
    show
}

/// Publishes 60 single events, and a run of 25 dates that begins before them and ends after them.
async fn season() -> (Browser, Show) {
    let (office, organiser) = Browser::with_client().await;
    let mut first = date(&organiser, "Hamlet", 0, &Value::Null).await;
    let production = first.send("GET", "", Value::Null).await.body["productionId"].clone();
    for number in 1..=60 {
        date(&organiser, &format!("Recital {number}."), number, &Value::Null).await;
    }
    for number in 61..85 {
        date(&organiser, "Hamlet", number, &production).await;
    }
    (office, first)
}

fn next(page: &Page) -> String {
    page.after("rel=\"next\" href=\"")
}

#[tokio::test(start_paused = true)]
async fn an_event_is_on_one_page_with_the_figures_of_all_its_dates() {
    let (office, _) = season().await;
    let first = office.get("/sell").await.has("25 dates from").has("Recital 49.").has_not("Recital 50.");
    office.get(&next(&first)).await.has("Recital 50.").has("Recital 60.").has_not("Hamlet").has_not("Later events");
    office.get("/sell?q=hamlet").await.has("25 dates from").has_not("Recital");
    office.get("/sell?q=zebra").await.has("No event matches that");
}

#[tokio::test(start_paused = true)]
async fn each_choice_of_a_date_has_pages_and_a_search() {
    let (office, show) = season().await;
    for path in ["/sell/box-office", "/sell/orders"] {
        let first = office.get(path).await.has("Recital 49.").has_not("Recital 50.");
        office.get(&next(&first)).await.has("Recital 50.").has_not("Later dates");
        office.get(&format!("{path}?event=recital+57")).await.has("Recital 57.").has_not("Hamlet");
    }
    let plan = format!("/sell/shows/{}/plan", show.id);
    let latest = office.get(&format!("{plan}?step=next")).await.has_not("Recital");
    office.get(&next(&latest)).await.has("Recital 60.").has("name=\"step\"");
    office.get(&format!("{plan}?q=recital+57")).await.has("Recital 57.").has_not("Recital 58.");
}

#[tokio::test(start_paused = true)]
async fn a_date_of_a_long_run_says_that_it_has_more() {
    let (office, show) = season().await;
    let here = format!("/sell/shows/{}", show.id);
    office.get(&here).await.has("Only the next ones are listed").has(">All dates<");
    office.get(&format!("{here}/edit")).await.has("This one and all others");
}

#[tokio::test(start_paused = true)]
async fn the_table_of_a_long_run_has_pages_and_begins_at_any_day() {
    let (office, organiser) = Browser::with_client().await;
    let mut first = date(&organiser, "Hamlet", 0, &Value::Null).await;
    let production = first.send("GET", "", Value::Null).await.body["productionId"].clone();
    for number in 1..52 {
        date(&organiser, "Hamlet", number * 12, &production).await;
    }
    let table = format!("/sell/shows/{}/dates", first.id);
    let page = office.get(&table).await.has("<dt>Free</dt><dd>450</dd>").has("the dates on this page");
    office.get(&next(&page)).await.has("<dt>Free</dt><dd>18</dd>").has_not("Later dates");
    office.get(&format!("{table}?from=2099-06-10")).await.has("20 Jun").has_not(" 8 Jun").has_not("Later dates");
    office.get(&format!("{table}?from=2099-08-01")).await.is(200).has("<dt>Free</dt><dd>0</dd>");
}
