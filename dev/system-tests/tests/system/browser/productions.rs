//! A theatre puts a production on sale, changes all its dates at once, and runs them for a fortnight.

use std::path::{Path, PathBuf};
use std::process::Stdio;

use holdfast_cli::client::{Account, ApiRequest, Client};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, BufReader, Lines};
use tokio::process::{Child, ChildStdout, Command};

use super::taps::{SCREENS, Taps};
use super::{PASSWORD, sign_in};
use crate::support::browser::{Browser, Driver};
use crate::support::{TIMEOUT, TestDir, program, until};

const ALL_DATES: &str = "input[name=allDates]";

/// An empty shop on `holdfast dev`, which writes its emails into its directory.
pub(super) struct DevServer {
    pub(super) url: String,
    client: Client,
    pub(super) data: PathBuf,
    output: Lines<BufReader<ChildStdout>>,
    _process: Child,
}

impl DevServer {
    pub(super) async fn open(dir: &Path) -> DevServer {
        let (data, mut dev) = (dir.join("node"), Command::new(program()));
        dev.args(["dev", "--http", "127.0.0.1:0", "--data"]).arg(&data).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut child = dev.kill_on_drop(true).spawn().expect("the program starts");
        let mut output = BufReader::new(child.stdout.take().expect("piped")).lines();
        let line = output.next_line().await.expect("output").expect("a line");
        let url = line.strip_prefix("Holdfast is ready: ").expect("the URL").to_string();
        let client = Client::new(std::slice::from_ref(&url), TIMEOUT).expect("a client");
        DevServer { url, client, data, output, _process: child }
    }

    /// Returns the token with which an account becomes the first operator.
    pub(super) async fn operator_token(&mut self) -> String {
        loop {
            let line = self.output.next_line().await.expect("output").expect("a line");
            if let Some(rest) = line.strip_prefix("first operator: sign in and enter ") {
                return rest.split(' ').next().expect("a token").into();
            }
        }
    }

    pub(super) async fn account(&self, email: &str) -> Account {
        self.client.account(email, PASSWORD, 0).await.expect("an account")
    }

    pub(super) async fn ask(&self, request: ApiRequest<'_>, status: u16) -> Value {
        let reply = self.client.send(request).await.expect("a response");
        assert_eq!(reply.status, status, "{}", reply.body);
        reply.body
    }
}

/// Returns the published shows, each with its categories.
async fn on_sale(shop: &DevServer) -> Vec<Value> {
    let mut shows = Vec::new();
    for show in shop.ask(ApiRequest::get("/api/shows"), 200).await.as_array().expect("a list") {
        shows.push(shop.ask(ApiRequest::get(format!("/api/shows/{}", show["id"].as_str().expect("an id"))), 200).await);
    }
    shows
}

/// Returns the templates of the emails that the node has written to an address, in alphabetical order.
fn emails(shop: &DevServer, to: &str) -> Vec<String> {
    let files = std::fs::read_dir(shop.data.join("mail")).into_iter().flatten().flatten();
    let files = files.filter(|file| std::fs::read_to_string(file.path()).is_ok_and(|email| email.contains(to)));
    let names = files.map(|file| file.file_name().to_string_lossy().into_owned()).filter(|name| name.ends_with(".eml"));
    let mut templates: Vec<String> = names.filter_map(|name| Some(name.split_once('.')?.0.to_string())).collect();
    templates.sort();
    templates
}

/// Returns the organiser's page of the first date.
async fn publish_six_dates(browser: &Browser) -> String {
    let mut taps = Taps::from_page(browser, "/sell/shows/new").await;
    taps.press("Address, time zone and presenter", "Presented by").await;
    for (label, text) in [("Name", "Ernest"), ("Venue", "Corn Exchange"), ("City", "Newbury"), ("Time zone", "UK")] {
        taps.fill(label, text).await;
    }
    taps.fill("Presented by", "Newbury Players").await;
    taps.fill("Tax rate", "20").await;
    taps.press("Add more dates", "Date 6").await;
    taps.pick("#startsAt", "2031-02-03T19:30").await;
    for date in 0..5 {
        taps.pick(&format!("#date{date}"), &format!("2031-02-0{}T19:30", date + 4)).await;
    }
    taps.press("Continue", "Seated or standing").await;
    for (line, [section, price]) in [["Stalls", "32"], ["Circle", "18"]].into_iter().enumerate() {
        for (field, text) in [("section", section), ("rows", "A–C"), ("seats", "1–10"), ("seatPrice", price)] {
            taps.pick(&format!("#{field}{line}"), text).await;
        }
    }
    taps.press("Continue", "60 seats on each date").await;

    taps.press("Save these seats", "Stalls, reduced").await;
    taps.fill("Stalls, reduced", "24").await;
    taps.fill("Circle, reduced", "14").await;
    taps.press("Continue", "Still missing").await;
    taps.press("All settings of this date", "Tickets and prices").await;
    let manage = browser.path().await;
    taps.press("Seats kept back", "Apply to all coming dates").await;
    taps.fill("Rows", "A").await;
    taps.press("Keep back", "On 6 dates together. Seats kept back: 60.").await;
    taps.press("Ernest", "Publish all 6 dates").await;
    assert_eq!(browser.violations().await, Vec::<String>::new());
    taps.press("Publish all 6 dates", "The event is published").await;
    manage
}

#[tokio::test(flavor = "multi_thread")]
async fn a_theatre_sells_six_dates_and_corrects_all_of_them_without_an_email() {
    let dir = TestDir::new();
    let (shop, driver) = (DevServer::open(dir.path()).await, Driver::start(dir.path()).await);
    let (seller, browser) = (shop.account("seller@shop.example").await, driver.open(&shop.url, SCREENS[0]).await);
    sign_in(&browser, &seller.email).await;
    let manage = publish_six_dates(&browser).await;
    let prices = |show: &Value| {
        let of = |at: usize| json!([show["categories"][at]["price"], show["categories"][at]["prices"][0]["price"]]);
        json!([show["name"], show["currency"], show["free"], of(0), of(1)])
    };
    let dates = on_sale(&shop).await;
    assert_eq!(Vec::from_iter(dates.iter().map(prices)), vec![json!(["Ernest", "GBP", 50, [32, 24], [18, 14]]); 6]);

    let (buyer, last) = (shop.account("ada@shop.example").await, dates[5]["id"].as_str().expect("an id"));
    let lock = ApiRequest::post(format!("/api/shows/{last}/orders"), json!({ "quantity": 1 }));
    let payment = json!({ "orderId": shop.ask(lock.by(&buyer), 201).await["id"], "token": "tok_visa" });
    shop.ask(ApiRequest::post("/api/payments", payment).by(&buyer), 201).await;
    until("the confirmation", async || emails(&shop, &buyer.email).iter().any(|it| it == "confirmed")).await;
    let mut expected = emails(&shop, &buyer.email);

    let mut taps = Taps::from_page(&browser, &manage).await;
    taps.press("Change details", "A new name is a correction").await;
    taps.tap(ALL_DATES, "This one and 5 others").await;
    taps.pick("#name", "Earnest").await;
    assert_eq!(browser.violations().await, Vec::<String>::new());
    taps.press("Save", "saved for all coming dates").await;
    taps.fill("Change all prices", "+50 %").await;
    taps.press("Preview", "Check the new prices").await;
    taps.tap(ALL_DATES, "This one and 5 others").await;
    taps.press("Save these prices", "saved for all coming dates").await;
    taps.assert_at_most(8);
    for (at, show) in on_sale(&shop).await.iter().enumerate() {
        assert_eq!(prices(show), json!(["Earnest", "GBP", if at == 5 { 49 } else { 50 }, [48, 36], [27, 21]]));
    }
    let tickets = shop.ask(ApiRequest::get("/api/users/me/tickets").by(&buyer), 200).await;
    assert_eq!(tickets[0]["title"], "Earnest, Stalls");

    // Notices are sent in order, so one about these changes would arrive before this message.
    let message = ApiRequest::post(format!("/api/shows/{last}/messages"), json!({ "message": "See you." }));
    shop.ask(message.by(&seller), 202).await;
    until("the message", async || emails(&shop, &buyer.email).iter().any(|it| it == "show-message")).await;
    expected.push("show-message".into());
    expected.sort();
    assert_eq!(emails(&shop, &buyer.email), expected);
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_fortnight_has_a_matinee_a_rise_a_postponement_an_exchange_two_cancellations_and_the_next_play() {
    let dir = TestDir::new();
    let (shop, driver) = (DevServer::open(dir.path()).await, Driver::start(dir.path()).await);
    let (seller, browser) = (shop.account("seller@shop.example").await, driver.open(&shop.url, SCREENS[0]).await);
    sign_in(&browser, &seller.email).await;
    let manage = publish_six_dates(&browser).await;
    let ids: Vec<String> = on_sale(&shop).await.iter().map(|it| it["id"].as_str().expect("an id").into()).collect();
    let page = async |date: usize| Taps::from_page(&browser, &format!("/sell/shows/{}", ids[date])).await;
    let mut taps = Taps::from_page(&browser, &manage).await;
    taps.press("fill in your profile", "Tax number").await;
    taps.pick("#name", "Newbury Players").await;
    taps.press("Save", "saved").await;

    // The last date is the matinee. It keeps its price in the rise.
    for (date, change, result) in [(5, "15", "The new prices are saved"), (0, "+10 %", "have kept them: Sat 8 Feb")] {
        let mut taps = page(date).await;
        taps.fill("Change all prices", change).await;
        taps.press("Preview", "Check the new prices").await;
        if date == 0 {
            taps.tap(ALL_DATES, "This one and 5 others").await;
        } else {
            taps.press("Save these prices", "£24.00 is more than the standard price of £15.00").await;
        }
        taps.press("Save these prices", result).await;
    }
    let prices: Value = on_sale(&shop).await.iter().map(|it| it["categories"][0]["price"].clone()).collect();
    assert_eq!(prices, json!([35.2, 35.2, 35.2, 35.2, 35.2, 15]));

    let buyer = shop.account("ada@shop.example").await;
    let has_email =
        async |name: &str| until(name, async || emails(&shop, &buyer.email).iter().any(|it| it == name)).await;
    let lock = ApiRequest::post(format!("/api/shows/{}/orders", ids[0]), json!({ "quantity": 1 }));
    let order = shop.ask(lock.by(&buyer), 201).await["id"].as_str().expect("an id").to_string();
    shop.ask(ApiRequest::post("/api/payments", json!({ "orderId": order, "token": "tok_visa" })).by(&buyer), 201).await;
    has_email("confirmed").await;
    let receipts = async || shop.ask(ApiRequest::get(format!("/api/orders/{order}/receipts")).by(&buyer), 200).await;
    let receipt = receipts().await[0].clone();

    let mut taps = page(0).await;
    taps.press("Move the event", "Your message").await;
    taps.pick("#startsAt", "2031-02-14T19:30").await;
    taps.press("Preview", "Move it to").await;
    taps.tap("#move-show", "Changes and messages").await;
    has_email("show-moved").await;

    let mut taps = Taps::from_page(&browser, &format!("{manage}/orders/{order}")).await;
    taps.press("Exchange tickets", "Another date").await;
    taps.tap(&format!("a[href$='to={}']", ids[5]), "New tickets for Sat 8 Feb").await;
    taps.press("Choose seats", "A hollow seat").await;
    super::moving_in::tick(&browser, "[data-section=Circle] [data-row=C] [name=seat]:enabled").await;
    assert_eq!(browser.violations().await, Vec::<String>::new());
    taps.press("Exchange the ticked tickets", "The tickets are exchanged").await;
    has_email("tickets-exchanged").await;

    // Only the cancellation of the new date concerns the buyer. She gets back what she has paid.
    for (date, refund) in [(0, Value::Null), (5, json!(35.2))] {
        shop.ask(ApiRequest::post(format!("/api/shows/{}/cancel", ids[date]), json!({})).by(&seller), 202).await;
        assert_eq!(
            shop.ask(ApiRequest::get(format!("/api/orders/{order}")).by(&buyer), 200).await["refunds"][0]["amount"],
            refund
        );
    }
    has_email("show-cancelled").await;
    until("the credit note", async || receipts().await[1].is_object()).await;
    let documents = receipts().await;
    assert_eq!(json!([documents[0], documents[1]["tax"]]), json!([receipt, 5.87]));

    let mut taps = page(1).await;
    taps.press("Copy as a new event", "Each date gets the categories").await;
    taps.pick("#name", "Hamlet").await;
    taps.pick("#startsAt", "2031-04-07T19:30").await;
    taps.press("Continue", "The draft is saved").await;
    taps.press("Move seats to another category", "New category").await;
    taps.pick("#section", "Circle").await;
    taps.fill("Rows", "A").await;
    assert_eq!(browser.violations().await, Vec::<String>::new());
    taps.press("Move the seats", "Seats moved: 10.").await;
    taps.press("Hamlet", "20 % tax").await;
    taps.press("Publish", "The event is published").await;
    let next = on_sale(&shop).await.pop().expect("the next play");
    let stalls = &next["categories"][0];
    assert_eq!(json!([next["productionId"], stalls["price"], stalls["free"]]), json!([next["id"], 35.2, 30]));
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn staff_seat_a_school_and_later_find_its_order_without_knowing_the_date() {
    let dir = TestDir::new();
    let (shop, driver) = (DevServer::open(dir.path()).await, Driver::start(dir.path()).await);
    let (seller, browser) = (shop.account("seller@shop.example").await, driver.open(&shop.url, SCREENS[0]).await);
    sign_in(&browser, &seller.email).await;
    publish_six_dates(&browser).await;
    let mut taps = Taps::from_page(&browser, "/sell/box-office").await;
    taps.tap("main .rows li:last-child a", "Choose seats").await;
    taps.pick(".stepper input", "15").await;
    taps.press("Continue", "Stalls, row C, seats 1–5").await;
    taps.fill("Name", "Miss Prism").await;
    taps.press("Cash", "Issued: 15 tickets · £480.00").await;

    let mut taps = Taps::from_page(&browser, "/sell").await;
    taps.fill("An event or a buyer", "prism").await;
    taps.press("Find orders", "Sat 8 Feb").await;
    taps.press("Miss Prism", "Refund tickets").await;
    taps.press("Refund tickets", "They are no longer valid").await;
    taps.tap("#refund-tickets .choice", "Refund 1 ticket · £32.00").await;
    taps.tap("#refund-tickets button", "The tickets are no longer valid").await;
    taps.assert_at_most(6);
    let mut taps = Taps::from_page(&browser, &browser.path().await).await;
    taps.press("Correct the name", "Save the name").await;
    taps.fill("Name", "Laetitia Prism").await;
    taps.press("Save the name", "Laetitia Prism").await;
    for (link, words) in [("Box office", "Totals"), ("Totals", "£448.00"), ("Events", "6 dates"), ("Ernest", "Takings")]
    {
        taps.press(link, words).await;
        assert_eq!(browser.violations().await, Vec::<String>::new(), "{link}");
    }
    browser.close().await;
}
