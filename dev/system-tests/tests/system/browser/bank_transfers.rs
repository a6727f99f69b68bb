//! A firm orders by bank transfer, and the organiser confirms its money from a line of the statement.

use std::path::Path;
use std::process::Command;

use base64::Engine;
use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::tools;
use serde_json::{Value, json};

use super::PASSWORD;
use super::productions::DevServer;
use super::sign_in;
use super::taps::{SCREENS, Taps, choose};
use crate::support::browser::{Browser, Device, Driver};
use crate::support::{TestDir, program, text, until};

const HOLDER: &str = "Schachfreunde Köln e.V.";
const IBAN: &str = "DE89370400440532013000";

/// Waits for the email of a template, takes it from the outbox, and returns its first part of a type.
async fn emailed(shop: &DevServer, template: &str, content_type: &str) -> Vec<u8> {
    let find = || {
        let mut files = std::fs::read_dir(shop.data.join("mail")).ok()?.flatten();
        let is_wanted = |name: &str| name.starts_with(&format!("{template}.")) && name.ends_with(".eml");
        files.find(|file| is_wanted(&file.file_name().to_string_lossy()))
    };
    until(template, async || find().is_some()).await;
    let python = tools::find("python/bin/python", &program()).expect("the test tools");
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/servers/read_email.py");
    let path = find().expect("an email").path();
    let read = Command::new(python).arg(script).arg(&path).output().expect("Python runs");
    std::fs::remove_file(path).expect("removed");
    let email: Value = serde_json::from_slice(&read.stdout).unwrap_or_else(|_| panic!("{}", text(&read.stderr)));
    let part = email["parts"].as_array().into_iter().flatten().find(|part| part["type"] == content_type);
    base64::prelude::BASE64_STANDARD
        .decode(part.expect(content_type)["base64"].as_str().expect("text"))
        .expect("base64")
}

/// Waits for the email of a template, and returns the path of its link.
async fn emailed_link(shop: &DevServer, template: &str) -> String {
    let email = text(&emailed(shop, template, "text/plain").await);
    email.split_whitespace().find_map(|word| word.strip_prefix(&shop.url)).expect("a link").into()
}

/// Returns the text of the code on a PDF's first page. Poppler draws the page, and the gates' decoder reads it. Neither
/// shares code with the encoder.
fn scanned(pdf: &[u8], dir: &Path) -> String {
    std::fs::write(dir.join("request.pdf"), pdf).expect("written");
    let mut draw = Command::new("pdftoppm");
    let drawn = draw.args(["-r", "200", "-singlefile", "request.pdf", "request"]).current_dir(dir).status();
    assert!(drawn.expect("`make tools` installs it").success());
    let script = r#"
        const { decodeQR } = await import(process.argv[1]);
        const file = (await import("node:fs")).readFileSync("request.ppm");
        const [width, height] = file.toString("latin1", 0, 20).split(/\s/).slice(1, 3).map(Number);
        process.stdout.write(decodeQR({ width, height, data: file.subarray(-3 * width * height) }, { timeLimit: 60000 }));"#;
    let decoder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../web/assets/vendor/qr/decode.js");
    let mut node = Command::new("node");
    let read =
        node.args(["--input-type=module", "-e", script, decoder]).current_dir(dir).output().expect("Node.js runs");
    assert!(read.status.success(), "{}", text(&read.stderr));
    text(&read.stdout)
}

/// Returns the text of the code on an order's page, which the library `qr` reads from a screenshot.
async fn scanned_on_page(browser: &Browser) -> Value {
    let picture = browser.css("#account .qr").await.screenshot().await.expect("a picture");
    let script = format!(
        "const image = Object.assign(new Image(), {{ src: 'data:image/png;base64,{}' }}); \
         return Promise.all([import('/assets/door/any/vendor/qr/decode.js'), image.decode()]).then(([{{ decodeQR }}]) => {{ \
           const context = new OffscreenCanvas(image.width, image.height).getContext('2d'); \
           context.drawImage(image, 0, 0); \
           return decodeQR(context.getImageData(0, 0, image.width, image.height), {{ timeLimit: 60000 }}); \
         }})",
        base64::prelude::BASE64_STANDARD.encode(picture)
    );
    browser.run(&script).await
}

async fn assert_accessible(browser: &Browser) {
    assert_eq!(browser.violations().await, [""; 0], "{}", browser.path().await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_firm_orders_and_gets_its_tickets_once_staff_have_found_its_transfer() {
    let dir = TestDir::new();
    let (mut shop, driver) = (DevServer::open(dir.path()).await, Driver::start(dir.path()).await);
    let claim = json!({ "token": shop.operator_token().await });
    shop.ask(ApiRequest::post("/api/users/claim-operator", claim).by(&shop.account("club@shop.example").await), 200)
        .await;
    let club = shop.account("club@shop.example").await;
    let profile = json!({ "name": "Schachfreunde", "address": "Ring 1\n50667 Köln", "taxNumber": "DE123456789" });
    shop.ask(ApiRequest::put("/api/organisers/me", profile).by(&club), 200).await;
    let show = json!({ "name": "Open", "venue": "Hall", "timeZone": "Europe/Berlin", "startsAt": "2099-02-03T19:00", "currency": "EUR" });
    let show = shop.ask(ApiRequest::post("/api/shows", show).by(&club), 201).await;
    let page = format!("/shows/{}", show["id"].as_str().expect("an id"));
    let category = json!({ "name": "Entry", "price": "20.50", "capacity": 40, "taxRate": "19" });
    shop.ask(ApiRequest::post(format!("/api{page}/categories"), category).by(&club), 201).await;
    shop.ask(ApiRequest::post(format!("/api{page}/publish"), json!({})).by(&club), 200).await;

    let office = driver.open(&shop.url, SCREENS[1]).await;
    sign_in(&office, &club.email).await;
    let mut taps = Taps::from_page(&office, "/sell/bank-account").await;
    taps.press("Allow bank transfers for me", "You may take bank transfers").await;
    taps.fill("Account holder", HOLDER).await;
    taps.fill("IBAN", IBAN).await;
    taps.press("Save", "The account is saved").await;
    assert_accessible(&office).await;
    let mut taps = Taps::from_page(&office, &format!("/sell{page}/edit")).await;
    taps.press("Bank transfers", "Days to pay").await;
    taps.tap("input[name=bankTransfer]", "Days to pay").await;
    taps.press("Save", "saved").await;

    // The firm begins as a guest, and needs an account with a confirmed address.
    let firm = driver.open(&shop.url, SCREENS[0]).await;
    let mut taps = Taps::from_page(&firm, &page).await;
    choose(&firm, 3).await;
    taps.press("Bank transfer", "needs an account").await;
    taps.press("Release the tickets and sign up", "Password").await;
    taps.fill("Email", "office@lovelace.example").await;
    taps.fill("Password", &format!("{PASSWORD}\n")).await;
    firm.wait_for("How many tickets").await;
    choose(&firm, 3).await;
    taps.press("Bank transfer", "needs an account").await;
    taps.tap("form[action$=verification] button", "The link is on its way").await;
    let checkout = firm.path().await;
    Taps::from_page(&firm, &emailed_link(&shop, "verification").await).await.tap("main form button", "confirmed").await;
    let mut taps =
        Taps::from_page(&firm, &format!("{}?pay=transfer", checkout.split('?').next().expect("a path"))).await;
    taps.fill("Person or firm who pays", "Lovelace Engines Ltd").await;
    taps.tap("#order-by-transfer", "Waiting for the bank transfer").await;
    assert_accessible(&firm).await;

    let pdf = emailed(&shop, "bank-requested", "application/pdf").await;
    let printed = firm.run("return [...document.querySelectorAll('#account dd')][3].textContent").await;
    let printed = printed.as_str().expect("the reference");
    let elements = ["BCD", "002", "1", "SCT", "", HOLDER, IBAN, "EUR61.5", "", &printed.replace(' ', "")];
    assert_eq!(Vec::from_iter(scanned(&pdf, dir.path()).split('\n')), elements);
    for dark in [true, false] {
        firm.pretend(Device { dark, ..SCREENS[0] }).await;
        assert_eq!(scanned_on_page(&firm).await, elements.join("\n"), "dark: {dark}");
    }

    let mut taps = Taps::from_page(&office, "/sell/bank-transfers").await;
    taps.fill("Line of the bank statement", &format!("SEPA-GUTSCHRIFT L. ENGINES SVWZ+{printed}EREF+NOTPROVIDED"))
        .await;
    taps.press("Find", "Found").await;
    assert_accessible(&office).await;
    taps.press("Lovelace Engines Ltd", "Amount that has arrived").await;
    assert_accessible(&office).await;
    taps.fill("Amount that has arrived", "61,50").await;
    taps.press("Confirm the payment", "The payment is confirmed").await;

    firm.wait_for("tickets are yours").await;
    assert!(emailed(&shop, "confirmed", "application/pdf").await.starts_with(b"%PDF-"));

    // A school orders at the counter. It has no account, so its email signs it in.
    let mut taps = Taps::from_page(&office, &format!("/sell{page}/box-office")).await;
    taps.pick(".stepper input", "30").await;
    taps.fill("Name", "Hill School").await;
    taps.fill("Email", "office@hill.example").await;
    taps.press("Order by bank transfer", "For a school").await;
    taps.press("Send the payment request", "The payment request is on its way").await;
    firm.forget_visitor().await;
    Taps::from_page(&firm, &emailed_link(&shop, "bank-requested").await).await.tap("main form button", "€615.00").await;
    assert!(firm.says("DE89 3704 0044 0532 0130 00").await, "{}", firm.words().await);
    firm.close().await;
    office.close().await;
}
