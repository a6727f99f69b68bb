//! The door in a browser: a link for each gate, the camera, and scanning without a network.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use holdfast_cli::client::{Account, ApiRequest};
use holdfast_events::wire::time::rfc3339;
use serde_json::{Value, json};

use super::taps::{SCREENS, Taps};
use super::{Storefront, sign_in};
use crate::support::TestDir;
use crate::support::browser::{Browser, Device};

pub const FAN: &str = "anna.schmidt@shop.example";
pub const READY: &str = "Works offline too";
const ESCAPE: &str = "\u{e00c}";
/// Records each result as it appears: its heading, its colour, whether it fills the screen, and the tones so far.
const RECORD_RESULTS: &str = "window.results = []; let tones = 0; \
    const start = OscillatorNode.prototype.start; \
    OscillatorNode.prototype.start = function (at) { tones += 1; start.call(this, at); }; \
    new MutationObserver((changes) => { \
      const result = document.querySelector('.gate-result:is(.good, .bad)'); \
      if (!changes.some((change) => [...change.addedNodes].includes(result))) return; \
      const box = result.getBoundingClientRect(); \
      const fills = box.width >= document.documentElement.clientWidth && box.height >= innerHeight; \
      const heading = result.querySelector('h2').textContent.replace(/ at .*,/, ','); \
      results.push([heading, getComputedStyle(result).backgroundColor, fills, tones]); \
      if (results.length === 3) document.querySelector('h1').append(' has three results'); \
    }).observe(document.getElementById('gate-result'), { childList: true })";

impl Storefront {
    /// Publishes a show that starts in an hour, and lets a fan take free seats. Returns its id and their tickets.
    pub async fn show_tonight(&self, seats: u32) -> (String, Vec<Value>) {
        self.show_in(1, seats).await
    }

    /// Like [`Storefront::show_tonight`], for a show that starts in so many hours.
    pub async fn show_in(&self, hours: u64, seats: u32) -> (String, Vec<Value>) {
        let post = async |path: String, body: Value, by: &Account| {
            let reply = self.client.send(ApiRequest::post(path, body).by(by)).await.expect("a response");
            assert!((200..300).contains(&reply.status), "{}", reply.body);
            reply.body
        };
        let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).expect("a clock after 1970");
        let starts = rfc3339(now.as_millis() as u64 + hours * 3_600_000);
        let show = json!({
            "name": "Winter Gala", "venue": "Old Vic, London", "timeZone": "Europe/London", "startsAt": starts, "currency": "GBP",
        });
        let id = post("/api/shows".into(), show, &self.seller).await["id"].as_str().expect("an id").to_string();
        let route = |rest: &str| format!("/api/shows/{id}/{rest}");
        let category = post(route("categories"), json!({ "name": "Stalls", "price": 0 }), &self.seller).await;
        let labels: Vec<String> = (1..=seats).map(|seat| seat.to_string()).collect();
        let segment = json!({ "categoryId": category["id"], "section": "Stalls", "row": "C", "seats": labels });
        post(route("seats"), json!({ "segments": [segment] }), &self.seller).await;
        post(route("publish"), json!({}), &self.seller).await;
        let fan = self.account(FAN).await;
        post(route("orders"), json!({ "quantity": seats }), &fan).await;
        let tickets = self.ask(ApiRequest::get("/api/users/me/tickets").by(&fan), 200).await;
        (id, tickets.as_array().expect("a list").clone())
    }

    /// Creates a gate, and returns the path of its link.
    pub async fn gate(&self, show: &str, name: &str) -> String {
        let create = ApiRequest::post(format!("/api/shows/{show}/gates"), json!({ "name": name }));
        format!("/gates/{show}/{}", self.ask(create.by(&self.seller), 201).await["token"].as_str().expect("a token"))
    }
}

/// Enters a code as a handheld scanner does, and waits for the result.
pub async fn enter(browser: &Browser, code: &Value, then: &str) {
    browser.fill("Type or paste a code", &format!("{}\n", code.as_str().expect("a code"))).await;
    browser.wait_for(then).await;
}

async fn assert_accessible(browser: &Browser) {
    assert_eq!(browser.violations().await, [""; 0], "{}", browser.path().await);
}

#[tokio::test(flavor = "multi_thread")]
async fn four_staff_get_a_link_each_and_check_tickets_without_an_account() {
    let shop = Storefront::open(1).await;
    let (show, tickets) = shop.show_tonight(2).await;
    let organiser = shop.signed_in(SCREENS[0], "seller@shop.example").await;
    for (round, screen) in SCREENS.into_iter().enumerate() {
        organiser.pretend(screen).await;
        let mut taps = Taps::from_front_page(&organiser).await;
        if screen.phone {
            taps.press("Menu", "Back office").await;
        }
        taps.press("Back office", "Create an event").await;
        taps.tap(&format!("a[href='/sell/shows/{show}']"), "Gates").await;
        taps.press("Gates", "0 of 2 in").await;
        for gate in 1..=4 {
            taps.press("Add a gate", &format!("Door {}", 4 * round + gate)).await;
        }
        taps.assert_at_most(8);
    }
    assert_accessible(&organiser).await;
    let links =
        organiser.run("return [...document.querySelectorAll('.gate-cards a')].map((a) => a.pathname).reverse()").await;
    let link = |gate: usize| links[gate - 1].as_str().expect("a link");

    let staff = shop.visitor(SCREENS[0]).await;
    let mut taps = Taps::from_page(&staff, link(1)).await;
    staff.wait_for(READY).await;
    taps.fill("Name, email or order number", FAN).await;
    taps.press("Find", "a•••@s•••.example").await;
    assert_accessible(&staff).await;
    taps.press("Let in", "Come in").await;
    taps.assert_at_most(3);
    staff.wait_until("the upload", |output| output.contains("1 of 2 in") && !output.contains("not uploaded")).await;

    staff.go(link(2)).await;
    staff.wait_for(READY).await;
    enter(&staff, &tickets[0]["code"], ", Door 1").await;
    assert_accessible(&staff).await;
    enter(&staff, &tickets[1]["code"], "Come in").await;
    // The result shrinks by itself, which would move the button under a click.
    staff.keys(ESCAPE).await;
    staff.click(".gate-result:not(.full) [data-action]").await;
    staff.wait_until("the undo", |output| output.contains("Undone") && !output.contains("not uploaded")).await;

    staff.pretend(Device { scripts: false, ..SCREENS[0] }).await;
    staff.go(link(3)).await;
    enter(&staff, &tickets[1]["code"], "Come in").await;
    staff.close().await;

    organiser.press("Guest list").await;
    organiser.wait_for(", Door 3").await;
    assert_accessible(&organiser).await;
    organiser.close().await;
}

/// Returns a JPEG of a ticket's own QR code as a camera sees it: tilted, a little blurred, and on a dark ground.
async fn photograph(browser: &Browser, ticket: &Value) -> Vec<u8> {
    let script = format!(
        "const image = Object.assign(new Image(), {{ src: {} }}); \
         return image.decode().then(() => {{ \
           const canvas = Object.assign(document.createElement('canvas'), {{ width: 640, height: 480 }}); \
           const context = canvas.getContext('2d'); \
           context.fillStyle = '#444'; context.fillRect(0, 0, 640, 480); \
           context.translate(300, 250); context.rotate(0.2); context.filter = 'blur(0.7px) contrast(0.7)'; \
           context.drawImage(image, -150, -150, 300, 300); \
           return canvas.toDataURL('image/jpeg', 0.8).split(',')[1]; \
         }})",
        ticket["qr"]
    );
    STANDARD.decode(browser.run(&script).await.as_str().expect("a picture")).expect("base64")
}

#[tokio::test(flavor = "multi_thread")]
async fn the_camera_stays_on_and_reads_codes_without_barcode_detector() {
    let (shop, dir) = (Storefront::open(1).await.with_full_browser(), TestDir::new());
    let (show, tickets) = shop.show_tonight(2).await;
    let film = dir.path().join("camera.mjpeg");
    let source = format!("--use-file-for-fake-video-capture={}", film.display());
    let flags = ["--use-fake-device-for-media-stream", "--use-fake-ui-for-media-stream", &source];
    let browser = shop.driver.open_with(&shop.cluster.urls()[0], SCREENS[0], &flags).await;
    sign_in(&browser, FAN).await;
    // The camera sees the two tickets in turn, each for a third of a second.
    let frames =
        [photograph(&browser, &tickets[0]).await.repeat(10), photograph(&browser, &tickets[1]).await.repeat(10)];
    std::fs::write(&film, frames.concat()).expect("a file");

    let mut taps = Taps::from_page(&browser, &shop.gate(&show, "Door 1").await).await;
    browser.wait_for(READY).await;
    browser.run(&format!("delete window.BarcodeDetector; {RECORD_RESULTS}")).await;
    taps.press("Start the camera", "has three results").await;
    taps.assert_at_most(1);
    let (green, red) = ("rgb(11, 107, 83)", "rgb(163, 36, 43)");
    let expected =
        json!([["Come in", green, true, 2], ["Come in", green, true, 4], ["Already in, Door 1", red, true, 6]]);
    assert_eq!(browser.run("return results.slice(0, 3)").await, expected);
    browser.close().await;
}

/// Makes Chromium behave like Safari 15: Web Crypto rejects Ed25519 as an unknown algorithm, and `AbortSignal.timeout`
/// does not exist.
const OLD_PHONE: &str = "delete AbortSignal.timeout; \
    SubtleCrypto.prototype.importKey = async () => { throw new DOMException('Unrecognized name', 'NotSupportedError'); }";

#[tokio::test(flavor = "multi_thread")]
async fn a_browser_without_ed25519_scans_online_and_does_not_promise_to_work_offline() {
    let mut shop = Storefront::open(1).await;
    let (show, tickets) = shop.show_tonight(2).await;
    let browser = shop.visitor(SCREENS[0]).await;
    browser.tell("Page.addScriptToEvaluateOnNewDocument", json!({ "source": OLD_PHONE })).await;
    browser.go(&shop.gate(&show, "North").await).await;
    browser.wait_for("this browser cannot check codes offline").await;
    enter(&browser, &tickets[0]["code"], "Come in").await;
    assert!(!browser.says(READY).await, "{}", browser.words().await);

    shop.cluster.kill(0);
    enter(&browser, &tickets[1]["code"], "No response").await;
    browser.wait_for("No network, and no list").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn gates_scan_without_a_network_and_report_a_double_entry_afterwards() {
    let mut shop = Storefront::open(1).await;
    let (show, tickets) = shop.show_tonight(3).await;
    let (fan, friend) = (shop.account(FAN).await, shop.account("friend@shop.example").await);
    let offer = shop
        .ask(ApiRequest::post("/api/transfers", json!({ "ticketIds": [tickets[1]["ticketId"]] })).by(&fan), 201)
        .await;
    shop.ask(ApiRequest::post("/api/transfers/accept", json!({ "token": offer["token"] })).by(&friend), 200).await;
    let received = shop.ask(ApiRequest::get("/api/users/me/tickets").by(&friend), 200).await;
    let (north, south) = (shop.gate(&show, "North").await, shop.gate(&show, "South").await);
    let browser = shop.signed_in(SCREENS[0], "seller@shop.example").await;
    for gate in [&north, &south] {
        browser.go(gate).await;
        browser.wait_for(READY).await;
    }

    shop.cluster.kill(0);
    browser.go(&north).await;
    browser.wait_for("No network").await;
    enter(&browser, &tickets[0]["code"], "Come in").await;
    browser.reload().await;
    browser.wait_for("1 scan not uploaded yet").await;
    enter(&browser, &tickets[0]["token"], "Already in at").await;
    enter(&browser, &tickets[1]["code"], "Transferred").await;
    let code = tickets[2]["code"].as_str().expect("a code");
    let changed = format!("{}{}{}", &code[..40], if &code[40..41] == "A" { "B" } else { "A" }, &code[41..]);
    enter(&browser, &json!(changed), "The code was changed").await;
    let under_another_key = format!("{}{}", if code.starts_with('A') { "B" } else { "A" }, &code[1..]);
    enter(&browser, &json!(under_another_key), "Its key is unknown").await;
    enter(&browser, &received[0]["code"], "2 of 3 in").await;
    browser.go(&south).await;
    browser.wait_for("No network").await;
    enter(&browser, &tickets[0]["code"], "Come in").await;

    shop.cluster.restart(0).expect("the node starts");
    shop.cluster.wait_for_leader().await.expect("a leader");
    browser.wait_until("the upload", |output| output.contains(READY) && !output.contains("not uploaded")).await;
    for page in [north, format!("/sell/shows/{show}/gates")] {
        browser.go(&page).await;
        browser
            .wait_until("the report", |output| output.contains("Double entry") && output.contains("2 of 3 in"))
            .await;
        assert!(browser.says(", North; also in at").await, "{}", browser.words().await);
    }
    browser.close().await;
}
