//! Dates and prices on an organiser's own site, which has another host and a strict Content-Security-Policy.

use axum::Router;
use axum::http::header;
use axum::response::Html;
use axum::routing::get;
use holdfast_api::server;
use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::shows::{id_of, post};
use serde_json::{Value, json};
use tokio::net::TcpListener;

use super::{Storefront, pay, sign_in};
use crate::support::browser::{Browser, DESK, Device, NO_SCRIPTS, PHONE};

/// A name that would be an element if the script took it for HTML.
const NAME: &str = "Romeo <b>&</b> Juliet";
const NARROW: Device = Device { width: 390, ..PHONE };
const STYLE: &str = "body { font: 18px/1.5 serif; color: #2b2118; background: #fbf4e6; max-width: 40em; margin: auto; padding: 1em } \
                     a { color: #8a2b12 }";
/// Records each wait of a page's scripts, and ends it when the test calls `wake`. It also records what the policy blocks.
const CLOCK: &str = "window.waits = []; window.blocked = []; const wakers = [], real = setTimeout; \
    window.setTimeout = (run, ms, ...rest) => ms >= 15000 ? (waits.push(ms), wakers.push(run)) : real(run, ms, ...rest); \
    window.wake = () => wakers.splice(0).forEach((run) => run()); \
    document.addEventListener('securitypolicyviolation', (event) => blocked.push(event.violatedDirective))";

/// Serves a page with this content, and returns its origin. `localhost` is another site than the shop's `127.0.0.1`.
pub(super) async fn own_site(shop: &Storefront, content: &str) -> String {
    let api = &shop.cluster.urls()[0];
    let policy = format!(
        "default-src 'none'; style-src 'self'; img-src 'self'; script-src 'self' {api}; connect-src {api}; \
         require-trusted-types-for 'script'"
    );
    let page = format!(
        "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\">\
         <title>Riverside Players</title><link rel=\"stylesheet\" href=\"/site.css\"><main><h1>Riverside Players</h1>{content}</main>"
    );
    let script = reqwest::get(format!("{api}/embed.js")).await.expect("a response").text().await.expect("the script");
    let routes = Router::new()
        .route("/copy.js", get(async || ([(header::CONTENT_TYPE, "text/javascript")], script)))
        .route("/", get(async || ([(header::CONTENT_SECURITY_POLICY, policy)], Html(page))))
        .route("/site.css", get(async || ([(header::CONTENT_TYPE, "text/css")], STYLE)));
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let origin = format!("http://localhost:{}", listener.local_addr().expect("its address").port());
    tokio::spawn(server::serve(listener, routes, std::future::pending()));
    origin
}

/// Returns the snippets that the back office copies for a show.
pub(super) async fn snippets(office: &Browser, page: &str) -> Vec<String> {
    sign_in(office, "seller@shop.example").await;
    office.go(&format!("/sell{page}")).await;
    office.press("On your site").await;
    office.css(".surface .holdfast-price").await;
    office.run("window.copied = []; navigator.clipboard.writeText = async (text) => copied.push(text)").await;
    for id in ["prices", "dates"] {
        office.click(&format!("[data-copy=snippet-{id}]")).await;
    }
    serde_json::from_value(office.run("return copied").await).expect("texts")
}

/// Publishes two dates with two tickets each, and a code for half the price. Returns their pages.
async fn two_dates(shop: &Storefront) -> [String; 2] {
    let send = async |path: &str, body: Option<Value>| post(&shop.client, &shop.seller, path, body).await.expect(path);
    let mut details = json!({ "name": NAME, "venue": "Old Vic", "timeZone": "UTC", "currency": "EUR" });
    let mut pages = [String::new(), String::new()];
    for (page, day) in pages.iter_mut().zip([10, 11]) {
        details["startsAt"] = json!(format!("2098-04-{day}T19:30"));
        let show = send("/api/shows", Some(details.clone())).await;
        details["productionId"] = show["productionId"].clone();
        *page = format!("/shows/{}", id_of(&show));
        send(&format!("/api{page}/categories"), Some(json!({ "name": "Standing", "price": 18, "capacity": 2 }))).await;
        send(&format!("/api{page}/publish"), None).await;
    }
    send("/api/organisers/me/discounts", Some(json!({ "name": "Friends", "percent": 50, "codes": ["A&B"] }))).await;
    pages
}

async fn visitor(shop: &Storefront, site: &str, device: Device) -> Browser {
    let browser = shop.driver.open_with(site, device, &["--test-third-party-cookie-phaseout"]).await;
    browser.tell("Page.addScriptToEvaluateOnNewDocument", json!({ "source": CLOCK })).await;
    browser.go("/").await;
    browser
}

async fn assert_accessible(browser: &Browser) {
    for device in [DESK, NARROW] {
        browser.pretend(device).await;
        assert_eq!(browser.violations().await, [""; 0], "{}", browser.path().await);
        assert_eq!(
            browser.run(&format!("return document.documentElement.scrollWidth <= {}", device.width)).await,
            true
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn another_site_shows_the_dates_follows_a_sell_out_and_leads_to_a_purchase_with_a_code() {
    let shop = Storefront::open(1).await;
    let [first, second] = two_dates(&shop).await;
    let office = shop.visitor(DESK).await;
    let snippets = snippets(&office, &first).await;
    assert_accessible(&office).await;
    office.close().await;
    let with_code = snippets[1].replace("/dates\"", "/dates?code=A%26B\"");
    let site = own_site(&shop, &format!("{with_code}<p lang=\"de\">{}</p>", snippets[0])).await;

    let browser = visitor(&shop, &site, NARROW).await;
    for text in ["Fri 11 Apr 2098, 19:30", "from €18.00", NAME, "18,00 €"] {
        browser.wait_for(text).await;
    }
    let look = "const row = getComputedStyle(document.querySelector('.holdfast-link')); \
                return [document.querySelectorAll('.holdfast-rows').length, row.display, row.fontFamily, row.color, blocked]";
    assert_eq!(browser.run(look).await, json!([2, "flex", "serif", "rgb(138, 43, 18)", []]));
    assert_accessible(&browser).await;

    browser.run("document.querySelectorAll('.holdfast-link')[1].focus()").await;
    let faster = shop.account("faster@shop.example").await;
    shop.ask(ApiRequest::post(format!("/api{first}/orders"), json!({ "quantity": 2 })).by(&faster), 201).await;
    browser
        .wait_for_script("wake(); return document.querySelector('.holdfast-rows').innerText.includes('Sold out')")
        .await;
    assert_eq!(browser.run("return document.activeElement.pathname").await, second);

    browser.press("Fri 11 Apr 2098, 19:30").await;
    browser.wait_for("Your code A&B is applied").await;
    browser.click("#hold").await;
    browser.wait_for("Pay €18.00").await;
    browser.fill("Email", "ada@example.com").await;
    pay(&browser, "tok_visa").await;
    browser.css("#paid").await;
    browser.close().await;

    let plain = shop.driver.open(&site, NO_SCRIPTS).await;
    plain.go("/").await;
    assert!(!plain.has(".holdfast-rows").await);
    plain.press("Tickets").await;
    plain.wait_for("Fri 11 Apr 2098, 19:30").await;
    plain.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn after_errors_the_link_remains_and_the_script_backs_off() {
    let shop = Storefront::open(1).await;
    let ([page, _], api) = (two_dates(&shop).await, &shop.cluster.urls()[0]);
    let snippet =
        format!("<a data-holdfast href=\"{api}{page}\">Tickets</a><script async src=\"{api}/embed.js\"></script>");
    let browser = visitor(&shop, &own_site(&shop, &snippet).await, DESK).await;
    // Ends the script's wait, and returns its next one in seconds.
    let poll = async || {
        browser.run("waits.length = 0; wake()").await;
        browser.wait_for_script("return waits.length > 0").await;
        browser.run("return waits[0] / 1000").await.as_f64().expect("a number")
    };
    browser.wait_for("€18.00").await;
    browser.tell("Network.enable", json!({})).await;
    browser.tell("Network.setBlockedURLs", json!({ "urls": ["*/embed/*"] })).await;
    for longest in [60.0, 120.0, 240.0, 480.0, 480.0] {
        let wait = poll().await;
        assert!((longest / 2.0..=longest).contains(&wait), "{wait} s");
        assert_eq!(browser.words().await, "Riverside Players\nTickets");
    }
    browser.tell("Network.setBlockedURLs", json!({ "urls": [] })).await;
    assert_eq!(poll().await, 30.0);
    assert!(browser.says("€18.00").await);

    // A hidden tab sends nothing until it is seen again.
    let hide = "window.sent = 0; const send = fetch; window.fetch = (...request) => (sent++, send(...request)); \
                Object.defineProperty(document, 'hidden', { value: true }); wake()";
    browser.run(hide).await;
    assert_eq!(browser.run("return sent").await, 0);
    browser.run("document.dispatchEvent(new Event('visibilitychange'))").await;
    assert_eq!(browser.run("return sent").await, 1);
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn in_a_site_builders_sandbox_a_row_opens_a_tab_in_which_a_guest_buys() {
    let shop = Storefront::open(1).await;
    let ([page, _], api) = (two_dates(&shop).await, &shop.cluster.urls()[0]);
    let snippet = format!("<a data-holdfast href='{api}{page}'>Tickets</a><script src='{api}/embed.js'></script>");
    let frame = format!(
        "<iframe sandbox='allow-scripts allow-same-origin allow-forms allow-popups' srcdoc=\"{snippet}\"></iframe>"
    );
    let browser = visitor(&shop, &own_site(&shop, &frame).await, DESK).await;
    let targets = "[...frames[0].document.links].map((link) => link.target).join()";
    browser.wait_for_script(&format!("return {targets} === '_blank,_blank,_blank'")).await;
    browser.run("frames[0].document.links[0].click()").await;
    browser.opened_tab().await;
    browser.click("#hold").await;
    browser.fill("Email", "ada@example.com").await;
    pay(&browser, "tok_visa").await;
    browser.css("#paid").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_of_the_script_follows_a_link_that_is_drawn_later_changed_and_removed() {
    let shop = Storefront::open(1).await;
    let ([first, second], api) = (two_dates(&shop).await, &shop.cluster.urls()[0]);
    let browser = visitor(&shop, &own_site(&shop, "<script src=\"/copy.js\"></script>").await, DESK).await;
    let draw = "document.querySelector('main').append(link)";
    let create =
        format!("window.link = document.createElement('a'); link.dataset.holdfast = ''; link.href = '{api}{first}'");
    for (change, page) in [
        (format!("{create}; {draw}"), first.as_str()),
        (format!("link.href = '{api}{second}'"), second.as_str()),
        ("document.querySelector('.holdfast-list').remove()".into(), second.as_str()),
        ("link.remove()".into(), ""),
        (draw.into(), second.as_str()),
    ] {
        browser.run(&change).await;
        let rows = "[...document.querySelectorAll('.holdfast-link')].map((row) => row.pathname)";
        browser
            .wait_for_script(&format!("return {rows}.length <= 2 && [...new Set({rows})].join() === '{page}'"))
            .await;
    }
    browser.close().await;
}
