//! What a buyer keeps, from a node and from the notifications service: page, email, PDF and calendar file. Python's
//! parser reads the emails, and Poppler the PDFs.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::process::Command;

use base64::Engine as _;
use holdfast_cli::client::{Account, ApiRequest};
use holdfast_cli::testbed::tools;
use serde_json::{Value, json};

use super::{Shop, until};
use crate::support::stand_in::StandIn;
use crate::support::{TIMEOUT, TestDir, holdfast_beside, http, metric, program, skip, text};

const PASSWORD: &str = "correct horse";

/// A shop whose emails go into a directory, with an organiser and a buyer.
struct Sale {
    shop: Shop,
    organiser: Account,
    buyer: Account,
    /// The buyer's browser.
    browser: reqwest::Client,
    seen: BTreeSet<PathBuf>,
}

/// An email as `read_email.py` prints it.
struct Email(Value);

impl Email {
    fn part(&self, content_type: &str) -> &Value {
        let part = self.0["parts"].as_array().expect("parts").iter().find(|part| part["type"] == content_type);
        part.unwrap_or_else(|| panic!("no {content_type} in {}", self.0["headers"]))
    }

    fn body(&self, content_type: &str) -> Vec<u8> {
        let encoded = self.part(content_type)["base64"].as_str().expect("a body");
        base64::engine::general_purpose::STANDARD.decode(encoded).expect("base64")
    }

    /// Returns its calendar file, which has this method.
    fn calendar(&self, method: &str) -> Calendar {
        let calendar = Calendar::new(&self.body("text/calendar"));
        assert_eq!(self.part("text/calendar")["parameters"]["method"], method);
        assert_eq!(calendar.get("METHOD"), method);
        assert!(calendar.get("ORGANIZER").ends_with(":mailto:tickets@shop.example"), "{}", calendar.0);
        calendar
    }
}

/// A calendar file with one event, unfolded and unescaped.
struct Calendar(String);

impl Calendar {
    fn new(file: &[u8]) -> Calendar {
        assert_eq!(text(file).matches("BEGIN:VEVENT").count(), 1, "{}", text(file));
        Calendar(text(file).replace("\r\n ", "").replace("\\,", ","))
    }

    fn get(&self, property: &str) -> &str {
        let value = self.0.lines().find_map(|line| line.strip_prefix(property)?.strip_prefix([':', ';']));
        value.unwrap_or_else(|| panic!("no {property} in {}", self.0))
    }

    /// Returns whether a calendar takes it in place of an earlier file (RFC 5546, 2.1.5).
    fn replaces(&self, earlier: &Calendar) -> bool {
        let age = |it: &Calendar| (it.get("SEQUENCE").parse::<u64>().expect("a number"), it.get("DTSTAMP").to_string());
        self.get("UID") == earlier.get("UID") && age(self) > age(earlier)
    }
}

impl Sale {
    /// `flags` are for the node and for the service.
    async fn open(flags: &[&str]) -> Sale {
        let dir = TestDir::new();
        let outbox = dir.path().join("outbox").display().to_string();
        let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
        let mut shop = Shop::with_node_flags(dir, stripe, flags).await;
        let own = ["--outbox", &outbox, "--from", "tickets@shop.example"];
        let flags: Vec<String> = own.iter().chain(flags).map(|flag| flag.to_string()).collect();
        let nats = shop.deployment.broker.url();
        shop.deployment.add_service("notifications", 1, &nats, &flags).await.expect("the service starts");
        let organiser = shop.people.client.account("organiser@test.example", PASSWORD, 0).await.expect("an account");
        let buyer = shop.people.client.account("buyer@test.example", PASSWORD, 0).await.expect("an account");
        let browser = reqwest::Client::builder().no_proxy().tls_certs_only([]).cookie_store(true).timeout(TIMEOUT);
        let sale = Sale { shop, organiser, buyer, browser: browser.build().expect("a client"), seen: BTreeSet::new() };
        let login = json!({ "email": sale.buyer.email, "password": PASSWORD });
        let signed_in = sale.browser.post(sale.url("/api/users/signin")).json(&login).send().await;
        signed_in.expect("a response").error_for_status().expect("a session");
        sale
    }

    fn url(&self, path: &str) -> String {
        format!("{}{path}", self.shop.deployment.cluster.urls()[0])
    }

    async fn send(&self, by: &Account, request: ApiRequest<'_>) -> Value {
        let reply = self.shop.people.client.send(request.by(by)).await.expect("a response");
        assert!((200..300).contains(&reply.status), "{}", reply.complaint());
        reply.body
    }

    /// Publishes a show with four free seats, and returns its id.
    async fn show(&self, mut details: Value, section: &str, row: &str) -> String {
        let usual = json!({ "timeZone": "Europe/London", "startsAt": "2099-02-03T19:30", "currency": "EUR" });
        details.as_object_mut().expect("an object").extend(usual.as_object().expect("an object").clone());
        let show = self.send(&self.organiser, ApiRequest::post("/api/shows", details)).await;
        let id = show["id"].as_str().expect("an id").to_string();
        let plan = format!("section,row,seats,category,price\n{section},{row},1-4,Seats,0\n");
        self.change(&id, "plan", json!({ "text": plan, "createCategories": true })).await;
        self.change(&id, "publish", json!({})).await;
        id
    }

    async fn change(&self, show: &str, action: &str, body: Value) {
        self.send(&self.organiser, ApiRequest::post(format!("/api/shows/{show}/{action}"), body)).await;
    }

    /// Lets the buyer take a seat. Returns the id of the order, and its confirmation.
    async fn buy(&mut self, show: &str) -> (String, Email) {
        let lock = ApiRequest::post(format!("/api/shows/{show}/orders"), json!({ "quantity": 1 }));
        let order = self.send(&self.buyer, lock).await["id"].as_str().expect("an id").to_string();
        (order, self.next_email("confirmed.").await)
    }

    /// Waits for a further email whose name begins with `prefix`.
    async fn next_email(&mut self, prefix: &str) -> Email {
        let next = || {
            let files = std::fs::read_dir(self.shop.dir.path().join("outbox")).expect("the outbox").flatten();
            let named = files.filter(|file| file.file_name().to_string_lossy().starts_with(prefix));
            named.map(|file| file.path()).find(|path| !self.seen.contains(path))
        };
        until(prefix, async || next().is_some()).await;
        let path = next().expect("an email");
        let python = tools::find("python/bin/python", &program()).expect("the test tools");
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/servers/read_email.py");
        let read = Command::new(python).arg(script).arg(&path).output().expect("Python runs");
        self.seen.insert(path);
        Email(serde_json::from_slice(&read.stdout).unwrap_or_else(|_| panic!("{}", text(&read.stderr))))
    }

    async fn download(&self, path: &str) -> Vec<u8> {
        let response = self.browser.get(self.url(path)).send().await.expect("a response");
        response.error_for_status().expect("a file").bytes().await.expect("a body").to_vec()
    }

    /// Returns the text of the PDF of an email, and that of the node's.
    async fn pdf_texts(&self, email: &Email, show: &str) -> [String; 2] {
        [email.body("application/pdf"), self.download(&format!("/my/tickets/{show}/tickets.pdf")).await].map(|pdf| {
            let file = self.shop.dir.path().join("tickets.pdf");
            std::fs::write(&file, pdf).expect("written");
            let read = Command::new("pdftotext").arg(file).arg("-").output().expect("`make tools` installs it");
            assert!(read.status.success() && read.stderr.is_empty(), "{}", text(&read.stderr));
            text(&read.stdout)
        })
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn tickets_name_city_doors_seller_and_rule_and_their_calendar_entry_follows_the_show() {
    let mut sale = Sale::open(&[]).await;
    let details = json!({
        "name": "Messiah", "venue": "Town Hall", "city": "Leeds", "doorsAt": "2099-02-03T18:45",
        "address": "The Headrow", "endsAt": "2099-02-03T22:15",
        "organiserName": "Leeds Choral Society", "refundRule": "Exchanges at the box office.",
    });
    let show = sale.show(details, "Stalls", "C").await;
    let (first_order, email) = sale.buy(&show).await;
    assert_eq!(email.part("multipart/related")["parameters"]["type"], "text/html");
    let first = email.calendar("PUBLISH");
    assert_eq!(first.get("DTEND"), "20990203T221500Z");
    let downloaded = Calendar::new(&sale.download(&format!("/my/tickets/{show}/calendar.ics")).await);
    assert_eq!((downloaded.get("UID"), downloaded.get("METHOD")), (first.get("UID"), "PUBLISH"));
    let page = sale.download(&format!("/my/tickets/{show}")).await;
    assert!(text(&page).contains("An iPhone may delete this copy"));
    let texts = [page, email.body("text/plain"), email.body("text/html")].map(|bytes| text(&bytes));
    for text in texts.iter().chain(&sale.pdf_texts(&email, &show).await).chain([&first.0, &downloaded.0]) {
        for words in [
            "Town Hall, The Headrow, Leeds",
            "18:45",
            "ends 22:15",
            "Leeds Choral Society",
            "Exchanges at the box office.",
        ] {
            assert!(text.contains(words), "{words} in {text}");
        }
    }

    // A calendar file's time has whole seconds.
    tokio::time::sleep(std::time::Duration::from_secs(1)).await;
    let (_, email) = sale.buy(&show).await;
    let second = email.calendar("PUBLISH");
    let of_order = Calendar::new(&sale.download(&format!("/orders/{first_order}/calendar.ics")).await);
    assert!(second.replaces(&first), "{}", second.0);
    for calendar in [&second, &of_order] {
        assert_eq!(calendar.get("DESCRIPTION").matches("Stalls, row C, seat").count(), 2, "{}", calendar.0);
    }
    assert_eq!(text(&email.body("text/plain")).matches("row C").count(), 1, "the email is about its own order");

    sale.change(&show, "move", json!({ "venue": "Forum", "city": "Bath", "startsAt": "2099-03-03T19:30" })).await;
    let email = sale.next_email("show-moved.").await;
    let moved = email.calendar("PUBLISH");
    assert!(moved.replaces(&second) && text(&email.body("text/plain")).contains("at Forum, Bath."), "{}", moved.0);
    let output = text(&email.body("text/plain")).split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(output.contains("It was on Tue 3 Feb 2099, 19:30") && output.contains("at Town Hall, Leeds."), "{output}");
    assert_eq!((moved.get("LOCATION"), moved.get("DTSTART")), ("Forum, Bath", "20990303T193000Z"));

    sale.change(&show, "cancel", json!({})).await;
    let cancelled = sale.next_email("show-cancelled.").await.calendar("CANCEL");
    assert!(cancelled.replaces(&moved) && cancelled.get("SEQUENCE") != moved.get("SEQUENCE"), "{}", cancelled.0);
    assert_eq!(cancelled.get("STATUS"), "CANCELLED");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_confirmation_reads_the_ledger_in_one_request() {
    let mut sale = Sale::open(&[]).await;
    let show = sale.show(json!({ "name": "Gala", "venue": "Arena" }), "Stalls", "C").await;
    sale.buy(&show).await;
    sale.next_email("sale.").await;
    for (route, expected) in [
        ("/api/services/orders/{id}/confirmation", 1.0),
        ("/api/services/orders/{id}/receipts", 0.0),
        ("/api/services/users/{id}/tickets", 0.0),
        ("/api/tickets/{id}", 0.0),
        ("/api/shows/{id}", 0.0),
    ] {
        let series = format!("holdfast_http_requests_total{{method=\"GET\",route=\"{route}\"");
        assert_eq!(metric(&sale.shop.deployment.cluster, &[0], &series).await, expected, "{route}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn pdfs_print_every_script_with_the_fonts_of_the_system() {
    let fonts = Command::new("fc-list").output().map(|listed| text(&listed.stdout)).unwrap_or_default();
    if !["NotoSansCJK", "NotoSansThai", "NotoSansDevanagari", "NotoSansArabic"].iter().all(|it| fonts.contains(it)) {
        return skip("this system lacks Noto's fonts for Asian scripts");
    }
    let mut sale = Sale::open(&[]).await;
    let details =
        json!({ "name": "冬の音楽会 · संगीत · ہے", "venue": "โรงละคร", "city": "ሀዋሳ", "organiserName": "தமிழ்" });
    let show = sale.show(details, "가블록", "あ").await;
    let (_, email) = sale.buy(&show).await;
    for text in sale.pdf_texts(&email, &show).await {
        let lacking: String =
            "冬の音楽会संगीतہےโรงละครሀዋሳதமிழ்가블록あ".chars().filter(|it| !text.contains(*it)).collect();
        assert!(lacking.is_empty() && !text.contains('□'), "{lacking} in {text}");
    }
}

/// The built-in font lacks the bold mathematical A. The named font comes before those of the system that have it.
#[tokio::test(flavor = "multi_thread")]
async fn nodes_and_the_service_use_the_fonts_that_an_operator_names() {
    let dir = TestDir::new();
    let path = dir.path().display().to_string();
    let data = dir.path().join("data").display().to_string();
    let rejected = holdfast_beside(&["serve", "--data", &data, "--fonts", &path]).await;
    assert!(text(&rejected.stderr).contains(&format!("--fonts {path}: found no")), "{}", text(&rejected.stderr));

    std::fs::write(dir.path().join("serif.ttf"), dejavu::serif::bold()).expect("written");
    let mut sale = Sale::open(&["--fonts", &path]).await;
    let show = sale.show(json!({ "name": "Gala \u{1d400}", "venue": "Arena" }), "Stalls", "C").await;
    let (_, email) = sale.buy(&show).await;
    for pdf in [email.body("application/pdf"), sale.download(&format!("/my/tickets/{show}/tickets.pdf")).await] {
        assert!(text(&pdf).contains("DejaVuSerif-Bold"));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn one_click_ends_the_emails_about_a_price() {
    let mut sale = Sale::open(&[]).await;
    let listed = ApiRequest::post("/api/tickets", json!({ "title": "Floor", "price": 20 }));
    let ticket = format!("/api/tickets/{}", sale.send(&sale.organiser, listed).await["id"].as_str().expect("an id"));
    sale.send(&sale.buyer, ApiRequest::post(format!("{ticket}/watch"), json!({}))).await;
    sale.send(&sale.organiser, ApiRequest::put(&ticket, json!({ "title": "Floor", "price": 25 }))).await;
    let email = sale.next_email("price-changed.").await;
    assert_eq!(email.0["headers"]["list-unsubscribe-post"], "List-Unsubscribe=One-Click");
    let url = email.0["headers"]["list-unsubscribe"].as_str().expect("a header").trim_matches(['<', '>']);
    assert!(url.starts_with(&sale.url("/")) && text(&email.body("text/plain")).contains(url), "{url}");
    let is_watching =
        async || sale.send(&sale.buyer, ApiRequest::get(format!("{ticket}/watch"))).await["watching"] == true;

    // Scanners open every link, and a provider posts without cookies.
    let page = http(TIMEOUT).get(url).send().await.expect("a response");
    assert!(page.status() == 200 && page.text().await.expect("a page").contains("<form method=\"post\""));
    let click = async |url: &str| {
        let response = http(TIMEOUT).post(url).form(&[("List-Unsubscribe", "One-Click")]).send().await;
        response.map(|response| (response.status().as_u16(), response.url().as_str() == url)).expect("a response")
    };
    assert_eq!(click(&url[..url.len() - 9]).await.0, 400, "a link that was cut off");
    assert!(is_watching().await);
    assert_eq!([click(url).await, click(url).await], [(200, true); 2], "RFC 8058 forbids a redirect");
    assert!(!is_watching().await);
}
