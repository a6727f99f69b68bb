//! Bank transfers without JavaScript, as buyers, staff and operators see them.

use std::time::Duration;

use holdfast_api::Settings;
use holdfast_events::bank_reference;
use holdfast_events::wire::time::{parse_rfc3339, rfc3339};
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Policy, Roles};
use holdfast_ledger::event::EventBody;
use holdfast_ledger::id::{Id, OrderId};
use holdfast_ledger::query;
use holdfast_testkit::client::{Client, new_email};
use holdfast_testkit::gates::{Gate, tonight};
use holdfast_testkit::pseudo::{html_text, pdf_text};
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::{World, settings};
use serde_json::{Value, json};

use crate::browser::{Browser, Page};

const IBAN: &str = "DE89 3704 0044 0532 0130 00";
const ACCOUNT: &str = "/sell/bank-account";

/// Confirms a user's address, as the emailed link does.
pub async fn verify(world: &World, client: &mut Client) {
    let user = client.user_id().await.parse().unwrap();
    let before = world.node.read_now(|state| Ok(state.meta().event_seq)).unwrap();
    client.post("/api/users/me/verification", json!({})).await.is(202);
    let events = world.node.read_now(|state| query::events(state, before, 100)).unwrap().events;
    let request = events.iter().rev().find_map(|event| match event.body {
        EventBody::UserRequest { user: whose, request, .. } if whose == user => Some(request),
        _ => None,
    });
    world.as_system(Command::VerifyEmail { user, request: request.expect("a requested link") }).await;
}

/// A shop whose administrator is its only organiser, with a show of eight standing tickets at 20 euros.
struct Club {
    world: World,
    url: String,
    owner: Browser,
    show: Show,
}

impl Club {
    async fn without_account(takes_payments: bool) -> Club {
        let world = World::fresh().await;
        let url = world.with(Settings { takes_payments, ..settings() });
        let mut client = Client::signed_up(&url).await;
        let me = client.get("/api/users/me").await.body;
        let email = me["email"].as_str().unwrap();
        let roles = Roles { seller: true, operator_read: true, operator_admin: true };
        world.as_system(Command::SetRoles { user: client.user_id().await.parse().unwrap(), roles }).await;
        client
            .post("/api/users/signin", json!({"email": email, "password": holdfast_testkit::client::PASSWORD}))
            .await
            .is(200);
        client.put("/api/organisers/me", json!({"name": "Chess Club"})).await.is(200);
        let mut show = Show::draft(&client, json!({"currency": "EUR", "timeZone": "Europe/Berlin"})).await;
        show.category(json!({"name": "Hall", "price": 20, "capacity": 8, "taxRate": "19"})).await;
        show.publish().await;
        Club { owner: Browser::signed_in_at(&url, email).await, world, url, show }
    }

    async fn open(takes_payments: bool, percent_max: u32) -> Club {
        let mut club = Club::without_account(takes_payments).await;
        club.owner.submit(ACCOUNT, &format!("{ACCOUNT}/allow"), &[]).await.is(303);
        club.owner
            .submit(ACCOUNT, &format!("{ACCOUNT}/save"), &[("holder", "Chess e.V."), ("iban", IBAN)])
            .await
            .is(303);
        club.show.send("PATCH", "", json!({"bankTransfer": {"percentMax": percent_max}})).await.is(200);
        club
    }

    fn page(&self) -> String {
        format!("/shows/{}", self.show.id)
    }

    /// Returns a buyer with a confirmed address, and the path of their lock of two tickets.
    async fn checkout(&self) -> (Browser, String) {
        let (buyer, mut client) = Browser::with_client_at(&self.url).await;
        verify(&self.world, &mut client).await;
        let order = buyer.hold_two(&self.page()).await;
        (buyer, order)
    }

    /// Returns a buyer, and the path of their order that waits for 40 euros.
    async fn waiting(&self) -> (Browser, String) {
        let (buyer, order) = self.checkout().await;
        request(&buyer, &order, "Lovelace Ltd").await.is(303);
        (buyer, order)
    }

    async fn at_desk(&self, order: &str) -> Page {
        self.owner.get(&format!("/sell{}{order}", self.page())).await.is(200)
    }

    async fn press(&self, order: &str, action: &str, typed: &[(&str, &str)]) -> Page {
        let page = format!("/sell{}{order}", self.page());
        self.owner.submit(&page, &format!("{page}/{action}"), typed).await
    }

    /// Moves the show to tonight, which leaves no grace, and lets these orders run out.
    async fn let_expire(&mut self, orders: &[&str]) {
        self.show.send("PATCH", "", json!({"startsAt": tonight()})).await.is(200);
        for order in orders {
            let now = self.show.send("GET", order, Value::Null).await.is(200).body["serverTime"].clone();
            let pay_by = rfc3339(parse_rfc3339(now.as_str().unwrap()).unwrap() + 5_000);
            self.show.organiser.post(&format!("/api{order}/bank-transfer"), json!({"payBy": pay_by})).await.is(200);
        }
        tokio::time::sleep(Duration::from_secs(10)).await;
    }
}

async fn request(buyer: &Browser, order: &str, payer: &str) -> Page {
    buyer.submit(&format!("{order}?pay=transfer"), &format!("{order}/bank-transfer"), &[("payer", payer)]).await
}

#[tokio::test(start_paused = true)]
async fn a_waiting_order_shows_its_payment_request_and_is_no_ordinary_lock() {
    let mut club = Club::open(true, 50).await;
    let (buyer, order) = club.checkout().await;
    buyer.get(&order).await.has("tok_visa").has("?pay=transfer");
    buyer.get(&format!("{order}?pay=transfer")).await.has("weaker guarantee").has_not("tok_visa");
    let extended = buyer.submit(&format!("{order}?pay=transfer"), &format!("{order}/extend"), &[]).await.location;
    buyer.get(&extended).await.has("more time").has("name=\"payer\"");
    request(&buyer, &order, " ").await.is(400).has("id=\"payer-error\"").has_not("tok_visa");
    request(&buyer, &order, "Lovelace Ltd").await.is(303);

    let page =
        buyer.get(&order).await.is(200).has(IBAN).has("Lovelace Ltd").has("€6.39").has(">RF").has("class=\"qr\"");
    page.has_not("data-left").has_not("http-equiv").has_not("tok_visa").has_not("/code\"").has_not("/extend");
    buyer.get("/orders").await.has("Bank transfer for <a").has("Due ").has_not("data-left");
    let pdf = format!("{order}/payment-request.pdf");
    assert!(pdf_text(&buyer.file(&pdf).await).contains("not an invoice"));
    assert_ne!(buyer.hold_two(&club.page()).await, order);
    buyer.get(&order).await.has(IBAN);

    club.show.organiser.delete("/api/organisers/me/bank-account").await.is(200);
    buyer.get(&order).await.has("do not transfer anything").has_not(IBAN).has_not("class=\"qr\"");
    buyer.get("/orders").await.has_not("Bank transfer for <a").has_not("Due ");
    buyer.submit(&order, &format!("{order}/cancel"), &[]).await.is(303);
    assert_eq!(buyer.get(&pdf).await.is(303).location, order);
}

#[tokio::test(start_paused = true)]
async fn a_shop_without_cards_names_each_obstacle_and_sells_up_to_the_door() {
    let bare = Club::without_account(false).await;
    Browser::at(&bare.url).get(&bare.page()).await.has("This shop takes no payments here");
    bare.owner.get(&format!("/sell{}", bare.page())).await.has("buyers cannot pay for this event");

    let mut club = Club::open(false, 25).await;
    let guest = Browser::at(&club.url);
    guest.get(&club.page()).await.has("pay by bank transfer").has("before you choose tickets").has("at most 2");
    let order = guest.hold_two(&club.page()).await;
    let sign_up = guest.submit(&order, &format!("{order}/sign-up"), &[]).await.is(303).location;
    assert_eq!(sign_up, format!("/auth/signup?next=%2Fshows%2F{}%3Ftickets%3D2", club.show.id));
    assert_eq!(club.show.stock().await, [8, 0, 0]);

    let (buyer, mut client) = Browser::with_client_at(&club.url).await;
    let order = buyer.hold_two(&club.page()).await;
    let sent = buyer.submit(&order, &format!("{order}/verification"), &[]).await.is(303).location;
    buyer.get(&sent).await.has("The link is on its way").has_not("tok_visa");
    verify(&club.world, &mut client).await;
    let (other, too_many) = club.checkout().await;
    let outdated = other.get(&too_many).await;
    buyer.submit(&order, &format!("{order}/bank-transfer"), &[("payer", "Ada")]).await.is(303);
    let rejected = other.answer(outdated, &format!("{too_many}/bank-transfer"), &[("payer", "Bob")]).await;
    rejected.is(409).has("this order would exceed it").has("ask the organiser");

    club.show.send("PATCH", "", json!({"startsAt": tonight()})).await.is(200);
    other.get(&club.page()).await.has("starts too soon for a bank transfer");

    club.press(&order, "confirm", &[("arrived", "40")]).await.is(303);
    let tickets = client.get("/api/users/me/tickets").await.is(200).body;
    let gate = Gate::of(&club.show.organiser, &club.show.id, "Door").await.page();
    let code = [("code", tickets[0]["code"].as_str().unwrap())];
    Browser::at(&club.url).submit(&gate, &format!("{gate}/scan"), &code).await.is(200).has("Come in");
}

#[tokio::test(start_paused = true)]
async fn no_page_of_an_ended_transfer_says_that_nothing_was_paid() {
    let mut club = Club::open(true, 100).await;
    let mut ended = Vec::new();
    for _ in 0..4 {
        ended.push(club.waiting().await);
    }
    let [cancelled, released, voided, expired] = [0, 1, 2, 3].map(|at| ended[at].1.clone());
    let done = ended[0].0.submit(&cancelled, &format!("{cancelled}/cancel"), &[]).await.is(303).location;
    ended[0].0.get(&done).await.has_not("Nothing was charged");
    ended.push(club.waiting().await);
    club.press(&released, "release", &[]).await.is(303);
    club.press(&voided, "confirm", &[("arrived", "40")]).await.is(303);
    club.press(&voided, "unpaid", &[]).await.is(303);
    club.let_expire(&[&expired]).await;
    ended[3].0.get(&expired).await.has("if its tickets are still free");
    assert!(club.show.send("POST", "/cancel", json!({})).await.status < 300);

    for (buyer, order) in &ended {
        let page = buyer.get(order).await.is(200).has("Do not pay for this order").has_not(IBAN);
        for page in [page, buyer.get("/orders").await, buyer.get(&format!("{order}/receipts")).await] {
            let text = html_text(&page.html).to_lowercase();
            for words in ["nothing was", "charged", "not paid", "never", "invoice", "card", "refunded"] {
                assert!(!text.contains(words), "{words:?} in {text}");
            }
        }
    }
}

/// A restore can keep a lock, and lose the request for its transfer.
#[tokio::test(start_paused = true)]
async fn an_expired_lock_allows_for_a_transfer_that_the_ledger_does_not_know() {
    let club = Club::open(true, 100).await;
    let policy = Policy { lock_ttl_ms: 5_000, ..Policy::default() };
    club.world.as_system(Command::SetPolicy(policy)).await;
    let (buyer, order) = club.checkout().await;
    tokio::time::sleep(Duration::from_secs(10)).await;
    buyer.get(&order).await.is(200).has("If you have sent a bank transfer").has_not("Nothing was charged");
}

#[tokio::test(start_paused = true)]
async fn staff_find_a_statement_line_and_confirm_only_its_total() {
    let club = Club::open(true, 100).await;
    let (buyer, order) = club.waiting().await;
    let view: Value = buyer.get(&format!("/api{order}")).await.html.parse().unwrap();
    let reference = view["bankTransfer"]["reference"].as_str().unwrap();
    let find = async |line: &str| club.owner.get(&format!("/sell/bank-transfers?q={line}")).await.is(200);
    find("").await.has(&order);
    for list in ["/sell/orders", &format!("/sell{}/orders", club.page()), "/operator/orders"] {
        club.owner.get(&format!("{list}?q=lovelace+ltd")).await.is(200).has(&order);
    }
    find(&format!("SEPA+SVWZ{}EREF", reference.to_lowercase())).await.has(&order).has("Lovelace Ltd");
    find(&format!("{}{reference}", "Miete+".repeat(80))).await.has(&order);
    let search = |line: String| format!("/sell/bank-transfers?q={line}");
    club.owner.get(&search("Miete+".repeat(80))).await.is(400).has("at most 300 characters");
    let others =
        |count| (0..count).map(|at| bank_reference::reference(OrderId(Id::mint(0, 9_000 + at, 0)))).collect::<Vec<_>>();
    find(&format!("{}+{reference}", others(30).join("+"))).await.has(&order).has("None of your orders has");
    club.owner.get(&search(others(101).join("+"))).await.is(400).has("at most 100 at a time");
    let number = holdfast_events::order_number::order_number(view["id"].as_str().unwrap());
    find(&format!("Bestellung+{number},+40+Euro")).await.has(&order);
    find(&format!("{reference}7").replacen("RF", "RF9", 1)).await.has("may have mistyped it");
    find("RF2300F3K9").await.has("restored from a backup. Ask the payer");

    club.press(&order, "confirm", &[("arrived", "35")]).await.is(400).has("€5.00 too little");
    club.press(&order, "confirm", &[("arrived", "80,00")]).await.is(400).has("€40.00 too much");
    club.press(&order, "pay-by", &[("payBy", "2098-03-04T12:00")]).await.is(303);
    buyer.get(&order).await.has("4 Mar 2098, 12:00 Berlin time");
    let (outdated, action) = (club.at_desk(&order).await, format!("/sell{}{order}/confirm", club.page()));
    club.press(&order, "confirm", &[("arrived", "40,00 €")]).await.is(303);
    let again = club.owner.answer(outdated, &action, &[("arrived", "40")]).await.is(303).location;
    club.owner.get(&again).await.has("confirmed already").has("<dd>Bank transfer</dd>");
    buyer.get(&order).await.has("id=\"paid\"").has("<dd>Bank transfer</dd>").has_not(IBAN);
    buyer.get(&format!("{order}/receipts")).await.has("Method: <bdi>Bank transfer");
    find("").await.has_not(&order);
}

#[tokio::test(start_paused = true)]
async fn a_confirmed_transfer_of_a_cancelled_show_is_listed_until_it_is_repaid() {
    let mut club = Club::open(false, 100).await;
    let (buyer, order) = club.waiting().await;
    club.press(&order, "confirm", &[("arrived", "40")]).await.is(303);
    club.owner.get(&format!("/sell{}/cancel", club.page())).await.is(200).has("€40.00").has_not("Refunds to cards");
    assert!(club.show.send("POST", "/cancel", json!({})).await.status < 300);
    tokio::time::sleep(Duration::from_secs(5)).await;
    club.owner.get("/sell/bank-transfers").await.has(&order).has("To repay");
    buyer.get("/orders").await.has(&order).has_not("Upcoming");
    club.press(&order, "repaid", &[]).await.is(303);
    club.owner.get("/sell/bank-transfers").await.has_not(&order);
}

#[tokio::test(start_paused = true)]
async fn a_payment_request_names_the_day_of_a_day_ticket() {
    let mut club = Club::open(true, 100).await;
    let times = json!({"startsAt": "2099-01-01T19:00", "endsAt": "2099-01-03T22:00"});
    club.show.send("PATCH", "", times).await.is(200);
    let day = club.show.category(json!({"name": "Day", "price": 20, "capacity": 8, "days": [2]})).await;
    let hold = json!({"categoryId": day, "quantity": 1, "hold": true, "name": "Hill", "email": "a@hill.example"});
    let order = format!("/orders/{}", club.show.send("POST", "/issue", hold).await.is(201).id());
    club.show.organiser.post(&format!("/api{order}/bank-transfer"), json!({})).await.is(200);
    let pdf = pdf_text(&club.owner.file(&format!("/sell{}{order}/payment-request.pdf", club.page())).await);
    assert!(pdf.contains("Fri 2 Jan") && !pdf.contains("1 Jan 2099"), "{pdf}");
}

#[tokio::test(start_paused = true)]
async fn late_money_buys_free_tickets_or_is_listed_until_it_is_repaid() {
    let mut club = Club::open(true, 100).await;
    let ((_, lucky), (buyer, order)) = (club.waiting().await, club.waiting().await);
    club.let_expire(&[&lucky, &order]).await;
    club.show.send("POST", "/issue", json!({"quantity": 6, "method": "cash"})).await.is(201);
    club.press(&lucky, "confirm", &[("arrived", "40")]).await.is(303);
    club.press(&order, "confirm", &[("arrived", "40")]).await.is(400).has("no longer free");

    club.press(&order, "received", &[("amount", "41")]).await.is(303);
    let due = format!("/sell{}/orders?repayment=due", club.page());
    club.owner.get(&due).await.has("To repay: €41.00");
    club.at_desk(&order).await.has_not("withdraw-refunds");
    buyer.get(&order).await.has("has received €41.00");
    club.press(&order, "repaid", &[]).await.is(303);
    club.owner.get(&due).await.has("Nobody is owed anything");
    buyer.get(&order).await.has("returned €41.00").has_not("has received");
}

#[tokio::test(start_paused = true)]
async fn a_page_from_before_a_repayment_neither_confirms_nor_records_its_money() {
    let mut club = Club::open(true, 100).await;
    let (_, order) = club.waiting().await;
    club.let_expire(&[&order]).await;
    let (confirming, recording) = (club.at_desk(&order).await, club.at_desk(&order).await);
    let action = |name: &str| format!("/sell{}{order}/{name}", club.page());
    let large =
        club.press(&order, "received", &[("amount", "4000")]).await.is(400).has("far more than the order’s €40.00");
    let confirmed = [("amount", "4000"), ("largeAmount", "yes")];
    club.owner.answer(large.has("name=\"largeAmount\""), &action("received"), &confirmed).await.is(303);
    club.press(&order, "received", &[("amount", "40")]).await.is(303);
    club.press(&order, "repaid", &[]).await.is(303);

    club.owner.answer(recording, &action("received"), &[("amount", "40")]).await.is(409).has("now concerns €40.00");
    let rejected = club.owner.answer(confirming, &action("confirm"), &[("arrived", "40")]).await.is(400);
    let again = [("arrived", "40"), ("paidAgain", "yes")];
    club.owner.answer(rejected.has("€40.00 went back to the buyer"), &action("confirm"), &again).await.is(303);
    club.press(&order, "unpaid", &[]).await.is(303);
    club.owner.get("/sell/sales").await.has(">Not paid<").has_not(">Refunded<");
}

#[tokio::test(start_paused = true)]
async fn the_counter_sends_a_school_its_request_and_keeps_no_hold_of_a_rejected_one() {
    let mut club = Club::open(true, 25).await;
    club.show.send("PATCH", "", json!({"startsAt": tonight()})).await.is(200);
    let counter = format!("/sell{}/box-office", club.page());
    let count = format!("count:{}", club.owner.get(&counter).await.after("name=\"count:"));
    let send = async |club: &Club, email: &str| {
        let typed = [(count.as_str(), "7"), ("method", "bank_transfer"), ("name", "Hill School"), ("email", email)];
        club.owner.submit(&counter, &format!("{counter}/issue"), &typed).await
    };
    send(&club, "").await.is(400).has("needs the customer’s name and email");
    send(&club, "office@hil.example").await.is(400).has("enter a time to pay");
    assert_eq!(club.show.stock().await, [8, 0, 0]);

    club.show.send("PATCH", "", json!({"startsAt": "2099-01-01T19:00"})).await.is(200);
    let page = send(&club, "office@hil.example").await.is(303).location;
    club.owner.get(&page).await.has("payment request is on its way").has("€140.00");
    let order = format!("/orders/{}", page.split(['/', '?']).nth(5).unwrap());
    club.press(&order, "request-to", &[("email", "office@hill.example")]).await.is(303);
    club.at_desk(&order).await.has("office@hill.example");
    let pdf = club.owner.file(&format!("/sell{}{order}/payment-request.pdf", club.page())).await;
    assert!(pdf_text(&pdf).contains("Hill School"));
}

#[tokio::test(start_paused = true)]
async fn the_counter_offers_no_bank_transfer_once_the_show_has_begun() {
    let club = Club::open(true, 25).await;
    let starts_at = rfc3339(holdfast_testkit::clock::now_ms() - 3_600_000);
    let mut begun = Show::draft(&club.show.organiser, json!({"startsAt": starts_at, "saleEndsAt": tonight()})).await;
    begun.category(json!({"name": "Pass", "price": 20, "capacity": 8})).await;
    begun.publish().await;
    let counter = format!("/sell/shows/{}/box-office", begun.id);
    let page = club.owner.get(&counter).await.is(200).has_not("Order by bank transfer");
    let count = format!("count:{}", page.after("name=\"count:"));
    let typed = [(count.as_str(), "1"), ("method", "bank_transfer")];
    club.owner.answer(page, &format!("{counter}/issue"), &typed).await.is(409).has("The event has begun");
}

#[tokio::test(start_paused = true)]
async fn the_forms_set_the_permission_the_account_and_the_terms() {
    let mut club = Club::without_account(false).await;
    let (owner, id) = (&club.owner, club.show.organiser.user_id().await);
    let (stranger, _) = Browser::signed_up_at(&club.url).await;
    stranger.get(ACCOUNT).await.has("Ask the operator").has_not("Allow bank transfers").has_not("name=\"iban\"");
    let token = owner.get("/operator/sellers").await.has("Allow bank transfers").form("/operator/sellers/approve");
    owner.post("/operator/sellers/bank-transfers", &[("csrf", &token["csrf"]), ("allow", &id)]).await.is(303);
    owner.get("/operator/sellers").await.has("Forbid bank transfers");
    let page = owner.get("/sell/shows/new").await.has("until the organiser has entered").has("value=\"100\"");
    page.has("name=\"bankTransfer\" value=\"yes\" checked");
    let save = format!("{ACCOUNT}/save");
    let swapped = IBAN.replace("3704", "3740");
    owner.submit(ACCOUNT, &save, &[("holder", "Club"), ("iban", &swapped)]).await.is(400).has("id=\"iban-error\"");
    owner.submit(ACCOUNT, &save, &[("holder", "Club"), ("iban", IBAN)]).await.is(303);

    let (edit, path) = (format!("/sell/shows/{}/edit", club.show.id), club.show.path(""));
    let form = |offered, days| {
        let show =
            [("name", "Open"), ("venue", "Hall"), ("timeZone", "Europe/Berlin"), ("startsAt", "2099-01-01T19:00")];
        [&show[..], &[("bankTransfer", offered), ("bankTransfer.daysToPay", days), ("bankTransfer.percentMax", "50 %")]]
            .concat()
    };
    owner.submit(&edit, &edit, &form("yes", "61")).await.is(400).has("id=\"bankTransfer.daysToPay-error\"");
    owner.submit(&edit, &edit, &form("yes", "14")).await.is(303);
    assert_eq!(club.show.organiser.get(&path).await.body["bankTransfer"], json!({"daysToPay": 14, "percentMax": 50}));
    let copy =
        owner.get(&format!("/sell/shows/new?like={}", club.show.id)).await.has("value=\"14\"").has("value=\"50\"");
    copy.has("name=\"bankTransfer\" value=\"yes\" checked");
    owner.submit(&edit, &edit, &form("", "14")).await.is(303);
    assert_eq!(club.show.organiser.get(&path).await.body["bankTransfer"], Value::Null);
}

#[tokio::test(start_paused = true)]
async fn the_search_for_orders_leads_to_all_waiting_ones_whose_names_staff_correct() {
    let mut club = Club::open(true, 100).await;
    let floor = club.show.category(json!({"name": "Floor", "price": 20, "capacity": 60})).await;
    let mut orders = Vec::new();
    for _ in 0..51 {
        let hold = json!({"categoryId": floor, "quantity": 1, "hold": true, "name": "Hill", "email": new_email()});
        let order = format!("/orders/{}", club.show.send("POST", "/issue", hold).await.is(201).id());
        club.show.organiser.post(&format!("/api{order}/bank-transfer"), json!({})).await.is(200);
        orders.push(order);
    }
    club.owner.get("/sell/orders?q=hill").await.has_not(&orders[0]).has("href=\"/sell/bank-transfers?q=hill");
    club.press(&orders[0], "name", &[("name", "Dale School")]).await.is(303);
    club.owner.get("/sell/orders?q=dale").await.has(&orders[0]).has_not("Search all bank transfers");
}
