//! A club night, from the presale to the evening's totals.

use holdfast_cli::client::ApiRequest;
use holdfast_events::wire::time::rfc3339;
use serde_json::{Value, json};

use super::taps::{SCREENS, Taps};
use super::{Storefront, pay};
use crate::support::browser::Browser;
use crate::support::until;

const PAST: &str = "2020-01-01T00:00:00Z";
const ORGANISER: &str = "seller@shop.example";
const CASHIER: &str = "till@shop.example";
const ESCAPE: &str = "\u{e00c}";

/// Returns the category whose standard price is the one at the door.
fn entry(advance_until: &str) -> Value {
    let prices = json!([
        { "name": "Fans", "price": 8, "code": "OWL", "from": PAST },
        { "name": "Early bird", "price": 10, "limit": 2 },
        { "name": "Advance", "price": 12, "until": advance_until },
    ]);
    json!({ "name": "Entry", "price": 15, "capacity": 200, "prices": prices })
}

/// Buys what the page at `link` suggests, as a new guest. These must be so many tickets at so many pounds.
async fn buy(browser: &Browser, link: &str, (tickets, pounds): (u32, u32), name: &str) {
    browser.forget_visitor().await;
    let mut taps = Taps::from_page(browser, link).await;
    taps.tap("#hold", &format!("Pay £{}.00", tickets * pounds)).await;
    browser.fill("Your name", name).await;
    browser.fill("Email", &format!("guest-{pounds}@shop.example")).await;
    pay(browser, "tok_visa").await;
    browser.wait_for(&format!("On the guest list as {name}")).await;
}

async fn assert_accessible(browser: &Browser) {
    assert_eq!(browser.violations().await, [""; 0], "{}", browser.path().await);
}

/// Returns the rows of a table of the totals, with `|` between their cells.
async fn table(browser: &Browser, id: &str) -> Value {
    let rows = format!("[...document.querySelectorAll('#{id} tbody tr')]");
    browser.run(&format!("return {rows}.map((row) => [...row.cells].map((cell) => cell.textContent).join('|'))")).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_club_night_runs_from_the_presale_to_the_totals() {
    let mut shop = Storefront::open(1).await;
    let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).expect("a clock after 1970");
    let [sale, starts] = [1, 2].map(|hours| rfc3339(now.as_millis() as u64 + hours * 3_600_000));
    let night = json!({
        "name": "Low End", "venue": "Corsica, London", "timeZone": "Europe/London", "startsAt": starts, "currency": "GBP",
        "saleStartsAt": sale, "asksName": true,
    });
    let send = async |request: ApiRequest<'_>| {
        let reply = shop.client.send(request).await.expect("a response");
        assert!((200..300).contains(&reply.status), "{}", reply.body);
        reply.body
    };
    let post = async |path: &str, body: Value| send(ApiRequest::post(path, body).by(&shop.seller)).await;
    let put = async |path: &str, body: Value| send(ApiRequest::put(path, body).by(&shop.seller)).await;
    put("/api/organisers/me", json!({ "name": "Low End" })).await;
    let id = post("/api/shows", night).await["id"].as_str().expect("an id").to_string();
    let (page, categories) = (format!("/shows/{id}"), format!("/api/shows/{id}/categories"));
    let category = post(&categories, entry(starts.as_str())).await["id"].as_str().expect("an id").to_string();
    let friends = json!([{ "name": "Friends", "price": 0, "code": "DJ-ONLY" }]);
    let guests = json!({ "name": "Guest list", "price": 0, "capacity": 10, "codeOnly": true, "prices": friends });
    post(&categories, guests).await;
    post(&format!("/api{page}/publish"), json!({})).await;
    let cashier = shop.account(CASHIER).await;
    let invited = post("/api/organisers/me/staff", json!({ "email": CASHIER, "role": "box_office" })).await;
    send(ApiRequest::post("/api/organisers/staff/accept", json!({ "token": invited["token"] })).by(&cashier)).await;

    // Only the code opens the presale. Then the early birds sell out, and the advance price follows.
    let buyer = shop.visitor(SCREENS[0]).await;
    buyer.go(&page).await;
    buyer.wait_for("On sale from").await;
    assert!(!buyer.has("#hold").await && !buyer.says("£8.00").await, "{}", buyer.words().await);
    buy(&buyer, &format!("{page}?code=owl&tickets=1"), (1, 8), "Fay Fan").await;
    send(ApiRequest::patch(format!("/api{page}"), json!({ "saleStartsAt": PAST })).by(&shop.seller)).await;
    buy(&buyer, &page, (2, 10), "Eve Early").await;
    buyer.go(&page).await;
    assert!(!buyer.says("£10.00").await && !buyer.says("Guest list").await, "{}", buyer.words().await);
    buy(&buyer, &format!("{page}?tickets=1"), (1, 12), "Chidi Okafor").await;
    buyer.close().await;

    // The organiser puts a critic on the guest list, and refunds a buyer who telephones.
    let office = shop.signed_in(SCREENS[1], ORGANISER).await;
    let mut taps = Taps::from_page(&office, &format!("/sell{page}")).await;
    taps.tap("main a[href$=box-office]", "Entry (Advance)").await;
    taps.press("One more: Guest list", "1 ticket").await;
    taps.fill("Name", "Zoë Critic\n").await;
    taps.press("Complimentary", "Issued: 1 ticket · Complimentary").await;
    taps.tap("main a[href$=orders]", "Fay Fan").await;
    taps.fill("Name, email or order number", "okafor\n").await;
    office.wait_until("the search", |output| output.contains("Chidi Okafor") && !output.contains("Fay Fan")).await;
    assert_accessible(&office).await;
    taps.press("Chidi Okafor", "Online").await;
    taps.press("Refund tickets", "The money goes back the way it was paid").await;
    assert_accessible(&office).await;
    taps.press("Refund 1 ticket · £12.00", "The tickets are no longer valid").await;

    // The doors open, which ends the advance price.
    put(&format!("{categories}/{category}"), entry(PAST)).await;
    let till = shop.signed_in(SCREENS[0], CASHIER).await;
    let mut taps = Taps::from_page(&till, &format!("/sell{page}/box-office")).await;
    assert!(!till.says("Advance").await && !till.says("Early bird").await, "{}", till.words().await);
    taps.press("One more: Entry", "1 ticket · £15.00").await;
    taps.press("One more: Entry", "2 tickets · £30.00").await;
    taps.press("Cash", "Issued: 2 tickets · £30.00 · Cash").await;
    // The pinned buttons cover whatever is at the screen's edge, except at the end of the page.
    till.run("scrollTo({ top: document.body.scrollHeight, behavior: 'instant' })").await;
    assert_accessible(&till).await;
    till.run("scrollTo({ top: 0, behavior: 'instant' })").await;
    taps.press("Let in", "They are let in").await;
    taps.assert_at_most(4);
    let mut taps = Taps::from_page(&till, &format!("/sell{page}/box-office")).await;
    taps.press("One more: Entry", "1 ticket · £15.00").await;
    till.run("const button = document.querySelector('[value=terminal]'); button.click(); button.click()").await;
    till.wait_for("Issued: 1 ticket · £15.00 · Card terminal").await;

    office.go(&format!("/sell{page}/box-office/totals")).await;
    // The current evening may have begun during this test.
    office.run("document.querySelector('#since').value = '2020-01-01T06:00'").await;
    office.press("Show").await;
    office.wait_for_path(|path| path.contains("since=2020"), "the totals").await;
    office.wait_for("The whole sale").await;
    let (cash, terminal) = ("Cash|2|£30.00|£0.00|£30.00", "Card terminal|1|£15.00|£0.00|£15.00");
    let complimentary = "Complimentary|1|£0.00|£0.00|£0.00";
    assert_eq!(
        table(&office, "by-method").await,
        json!([terminal, cash, complimentary, "Total|4|£45.00|£0.00|£45.00"])
    );
    let by_staff =
        [(ORGANISER, complimentary), (CASHIER, terminal), (CASHIER, cash)].map(|(who, row)| format!("{who} · {row}"));
    assert_eq!(table(&office, "by-staff").await, json!(by_staff));
    assert_accessible(&office).await;
    let refunded = format!("/api{page}/orders?q=okafor");
    until("the refund has arrived", async || {
        send(ApiRequest::get(refunded.as_str()).by(&shop.seller)).await[0]["refunded"] == 12
    })
    .await;
    office.close().await;

    // The gate loses its network, and still finds guests by name.
    till.go(&shop.gate(&id, "Door").await).await;
    till.wait_for("Works offline too").await;
    shop.cluster.kill(0);
    till.reload().await;
    till.wait_for("No network").await;
    for (search, button, screen) in [
        ("zoe crit", "Let in: Zoë Critic · Guest list", ["Guest list", ""]),
        ("early", "Let in: Eve Early · Entry · Early bird", ["Entry", "Early bird"]),
    ] {
        till.fill("Name, email or order number", &format!("{search}\n")).await;
        till.press(button).await;
        till.wait_until("the admission", |output| output.contains("Come in") && !output.contains(button)).await;
        let parts = "return ['.gate-place', '.gate-price'].map((part) => document.querySelector(part).textContent)";
        assert_eq!(till.run(parts).await, json!(screen));
        till.keys(ESCAPE).await;
    }
    till.fill("Name, email or order number", "okafor\n").await;
    till.wait_for("Nobody found").await;
    till.close().await;
}
