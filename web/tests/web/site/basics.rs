//! What holds for all pages: permissions, escaping, headers, size and errors.

use holdfast_testkit::client::{Client, NO_SUCH_ID, nobody};
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::{World, limited};
use serde_json::json;

use crate::browser::{Browser, PAGE_BYTES_MAX, a_ticket, sent_bytes};

#[tokio::test(start_paused = true)]
async fn operators_see_and_act_and_others_are_told_that_they_may_not() {
    let (user, _) = Browser::signed_up().await;
    user.get("/operator").await.is(403).has("Your role does not allow this");
    assert_eq!(Browser::new().get("/operator/users").await.is(303).location, "/auth/signin?next=%2Foperator%2Fusers");

    let operator = Browser::operator().await;
    let tabs =
        ["", "/locks", "/orders", "/refunds", "/users", "/payments", "/outbox", "/invariants", "/audit", "/webhooks"];
    for tab in tabs {
        operator.get(&format!("/operator{tab}")).await.is(200).has("aria-current=\"page\"").has("<h1");
    }
    operator.get("/operator").await.is(200).has("The only node is up");
    // A completed check is shown to every operator.
    let mut api = Client::operator().await;
    api.post("/api/operator/invariants", json!({})).await;
    api.until("/api/operator/invariants", |response| response.body["last"].is_object()).await;
    operator.get("/operator/invariants").await.is(200).has("All hold");
    let (buyer, email) = Browser::signed_up().await;
    let ticket = a_ticket("operated").await;
    let here = format!("/tickets/{ticket}");
    let order = buyer.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    let order_desk = format!("/operator{order}");
    operator.get(&format!("/operator/orders?q={ticket}")).await.is(200).has(&order_desk);
    operator.get(&order_desk).await.is(200).has(&format!(">{email}</a>"));
    operator.submit(&order_desk, &format!("{order_desk}/release"), &[]).await.is(303);
    operator.get(&order_desk).await.is(200).has("Released by an operator");
    buyer.get(&order).await.is(200).has("Released by an operator").has("Nothing was charged");

    let found = operator.get(&format!("/operator/users?q={email}")).await.is(200);
    let user_desk = found.html.split("<td><a href=\"").nth(1).unwrap().split('"').next().unwrap().to_string();
    operator.submit(&user_desk, &format!("{user_desk}/ban"), &[]).await.is(303);
    operator.get(&user_desk).await.is(200).has("Banned").has("Lift the ban");
    buyer.get("/orders").await.is(303);
    operator.get("/operator/audit").await.is(200).has(">1</td>");
}

#[tokio::test(start_paused = true)]
async fn html_in_titles_stays_text() {
    let title = "<script>alert(1)</script> & \"quotes\"";
    let ticket = a_ticket(title).await;
    let (browser, _) = Browser::signed_up().await;
    let here = format!("/tickets/{ticket}");
    for path in [here.clone(), "/?q=script".into(), "/?q=%22%3E%3Cscript%3Ealert(1)".into()] {
        browser.get(&path).await.is(200).has_not("<script>alert(1)");
    }
    let order = browser.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    browser.get(&order).await.is(200).has("&#60;script&#62;").has_not("<script>alert(1)");
}

#[tokio::test(start_paused = true)]
async fn every_page_keeps_to_itself() {
    let (browser, _) = Browser::signed_up().await;
    for path in ["/", "/orders", "/sell", "/tickets/new", "/sell/import", "/verify", "/nowhere", "/auth/signout"] {
        let page = browser.get(path).await;
        let policy = page.headers["content-security-policy"].to_str().unwrap();
        for part in ["default-src 'none'", "script-src 'self'", "frame-ancestors 'none'", "form-action 'self'"] {
            assert!(policy.contains(part), "{path}: {policy}");
        }
        assert!(!policy.contains("unsafe"), "{policy}");
        assert_eq!(page.headers["cache-control"], "no-store");
        assert!(page.headers["content-type"].to_str().unwrap().starts_with("text/html"), "{path}");
        // A page contains no inline script or style.
        page.has_not("<style").has_not(" style=").has_not("<script>").has_not(" onclick");
    }
}

#[tokio::test(start_paused = true)]
async fn the_first_page_is_small_and_its_files_are_kept_for_ever() {
    let browser = Browser::new();
    let page = browser.get("/").await.is(200);
    let links = page.html.split('"').filter(|text| text.starts_with("/assets/"));
    let mut count = 0;
    for link in links {
        let file = browser.get(link).await.is(200);
        assert_eq!(file.headers["cache-control"], "public, max-age=31536000, immutable");
        count += 1;
    }
    assert_eq!(count, 3, "icon, stylesheet and script");
    let bytes = sent_bytes(&browser, "/").await;
    assert!(bytes < PAGE_BYTES_MAX, "{bytes}");
    let stylesheet = browser.get(&page.after("rel=\"stylesheet\" href=\"")).await;
    let font = browser.get(&stylesheet.after("src:url(\"")).await.is(200);
    assert!(font.html.starts_with("wOF2"));
    assert!(font.headers["content-length"].to_str().unwrap().parse::<usize>().unwrap() < 30_000);
    assert!(page.html.contains("<script type=\"module\""), "a module never holds a page up");
}

#[tokio::test(start_paused = true)]
async fn failures_have_pages_and_programs_still_get_json() {
    let browser = Browser::new();
    for path in ["/nowhere", "/tickets/x", &format!("/tickets/{NO_SUCH_ID}")] {
        browser.get(path).await.is(404).has("Nothing here").has("<main");
    }
    let mut program = Client::anonymous(SHARED_URL);
    program.get("/nowhere").await.fails(404, "Not Found", None);
    browser.get("/api/nowhere").await.is(404).has("\"errors\"");
    let hurried = Browser::at(&World::shared().await.with(limited(3)));
    let mut last = hurried.get("/").await;
    for _ in 0..3 {
        last = hurried.get("/").await;
    }
    last.is(429).has("A little too fast");
}

#[tokio::test(start_paused = true)]
async fn search_survives_filters_and_pages() {
    let mut seller = Client::new().await;
    for price in 1..=30 {
        let body = json!({"title": format!("Paginated {price}"), "price": price});
        seller.post("/api/tickets", body).await.is(201);
    }
    let browser = Browser::new();
    let first = browser.get("/?q=paginated&maxPrice=28").await.is(200).has("value=\"paginated\"").has("value=\"28\"");
    assert_eq!(first.html.matches("<li class=\"card\"").count(), 24);
    let next = first.html.split("rel=\"next\" href=\"").nth(1).expect("a next page").split('"').next().unwrap();
    let next = next.replace("&#38;", "&");
    let second = browser.get(&next).await.is(200);
    assert_eq!(second.html.matches("<li class=\"card\"").count(), 4);
    browser.get("/?q=paginated&minPrice=abc").await.is(400).has("id=\"minPrice-error\"").has("value=\"abc\"");
    browser.get("/?q=certainlynothinghasthisname").await.is(200).has("Nothing found");
}

#[tokio::test(start_paused = true)]
async fn a_slash_at_the_end_of_a_page_changes_nothing() {
    let ticket = a_ticket("slashed").await;
    Browser::new().get(&format!("/tickets/{ticket}/")).await.is(200).has("slashed").has("<main");
    nobody().get(&format!("/api/tickets/{ticket}/")).await.is(200);
    nobody().get("/api/nothing/").await.is(404);
}

#[tokio::test(start_paused = true)]
async fn load_balancers_may_check_the_front_page_by_options() {
    nobody().send("OPTIONS", "/", None).await.is(200);
}
