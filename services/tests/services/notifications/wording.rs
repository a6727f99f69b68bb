//! Emails stay true and few: after several changes, after a restore, for free orders, and to unconfirmed addresses.

use base64::Engine as _;
use holdfast_ledger::id::{CategoryId, ShowId};

use super::*;

#[tokio::test(start_paused = true)]
async fn changes_that_follow_each_other_closely_are_one_email() {
    let routes = Routes::with_buyer("Floor");
    let (post, mut running) = started(&routes).await;
    for version in 5..35 {
        routes.change_ticket(
            json!({ "title": format!("Title {version}"), "detailsVersion": version, "priceVersion": version }),
        );
        running.publish(&corrected(version)).await;
        running.publish(&price_changed("Floor", version, version)).await;
        tokio::task::yield_now().await;
    }
    running.has_handled_all().await;
    for prefix in ["corrected.", "price-changed."] {
        let texts = post.texts(prefix);
        assert!(texts.len() == 1 && texts[0].contains("Title 34"), "{:?}", post.names());
    }
}

#[tokio::test(start_paused = true)]
async fn watchers_are_looked_up_only_for_a_loose_ticket() {
    for (category, emails) in [(None, 1), (Some(CategoryId(id(9))), 0)] {
        let (timing, show) = (Default::default(), ShowId(id(8)));
        let more = More::ShowTicket { starts_ms: None, timing, details_version: 0, refunded: false, show, category };
        let (post, mut running) = started(&Routes::with_buyer("Floor")).await;
        running.publish(&Event { more, ..price_changed("Floor", 4, 4) }).await;
        running.has_handled_all().await;
        assert_eq!(post.texts("price-changed.").len(), emails);
    }
}

#[tokio::test(start_paused = true)]
async fn the_newest_email_is_true_after_a_move_back() {
    let routes = Routes::with_buyer("Quartet");
    let (post, mut running) = started(&routes).await;
    for (version, day) in [(5, "08"), (6, "15"), (7, "08")] {
        routes.change_ticket(json!({ "startsAt": format!("2031-04-{day}T19:00:00.000Z"), "detailsVersion": version }));
        running.publish(&corrected(version)).await;
        running.has_handled_all().await;
    }
    let is_the_8th = post.texts("corrected.").iter().map(|text| text.contains("Tue 8 Apr 2031")).collect::<Vec<_>>();
    assert_eq!(is_the_8th, [true, false, true]);
}

#[tokio::test(start_paused = true)]
async fn an_order_that_expires_after_a_restore_may_have_been_paid() {
    let (post, mut running) = started(&Routes::with_buyer("Floor")).await;
    running.publish(&Event { lineage: 1, ..expired() }).await;
    running.has_handled_all().await;
    let text = &post.texts("expired.")[0];
    assert!(text.contains("or your money back") && !text.contains("paid nothing"), "{text}");
}

#[tokio::test(start_paused = true)]
async fn emails_about_a_free_order_mention_no_payment() {
    let routes = Routes::with_buyer("Floor");
    let line = json!({ "id": ticket(), "title": "Floor", "price": 0 });
    routes.change(format!("GET /api/services/orders/{}", order()), json!({ "total": 0, "tickets": [line] }));
    let (post, mut running) = started(&routes).await;
    for event in [locked(), expired(), confirmed()] {
        running.publish(&event).await;
    }
    running.has_handled_all().await;
    assert_eq!(post.names().len(), 3);
    for text in post.texts("") {
        assert!(!["pay", "Pay", "paid", "bank"].iter().any(|word| text.contains(word)), "{text}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_unconfirmed_address_gets_few_reminders_and_every_email_about_money() {
    let routes = Routes::with_buyer("Floor");
    let (post, mut running) = started(&routes).await;
    let contact = format!("GET /api/services/users/{}/contact", buyer());
    for version in 0..8 {
        routes.change(contact.clone(), json!({ "verified": false, "email": format!("Buyer+{version}@example.org") }));
        running.publish(&Event { version, ..locked() }).await;
        running.publish(&Event { version, ..confirmed() }).await;
        running.has_handled_all().await;
    }
    assert_eq!((post.texts("locked.").len(), post.texts("confirmed.").len()), (5, 8));

    routes.change(contact, json!({ "verified": true }));
    running.publish(&Event { version: 9, ..locked() }).await;
    running.has_handled_all().await;
    assert_eq!(post.texts("locked.").len(), 6);
}

#[tokio::test(start_paused = true)]
async fn an_encoded_word_in_a_title_is_shown_as_typed() {
    let title = "Große Show =?utf-8?q?=0A=E2=80=AE?= für alle, die früh kommen";
    let (post, mut running) = started(&Routes::with_buyer(title)).await;
    running.publish(&confirmed()).await;
    running.has_handled_all().await;
    let text = String::from_utf8(post.0.lock().unwrap()[0].bytes().to_vec()).expect("ASCII").replace("\r\n ", " ");
    let subject = text.lines().find_map(|line| line.strip_prefix("Subject: ")).expect("a subject");
    let decoded = |word: &str| {
        let encoded = word.strip_circumfix("=?utf-8?b?", "?=").expect("an encoded word");
        String::from_utf8(base64::engine::general_purpose::STANDARD.decode(encoded).expect("base64"))
            .expect("whole characters")
    };
    assert_eq!(subject.split(' ').map(decoded).collect::<String>(), format!("Your tickets: {title}, Sun 25 Jul 2027"));
}

#[tokio::test(start_paused = true)]
async fn a_guest_gets_the_link_that_opens_their_order() {
    let routes = Routes::with_buyer("Floor");
    let (post, mut running) = started(&routes).await;
    let (contact, link) =
        (format!("GET /api/services/users/{}/contact", buyer()), "https://t.example/auth/guest?token=abc");
    routes.change(contact.clone(), json!({ "email": "", "verified": false }));
    running.publish(&locked()).await;
    running.has_handled_all().await;
    routes.change(contact, json!({ "email": "guest@example.org", "guestLink": link }));
    running.publish(&confirmed()).await;
    running.has_handled_all().await;
    let texts = post.texts("");
    assert_eq!(texts.len(), 1, "nothing is sent before the guest has given an address");
    let wanted = format!("Show your tickets: {link}about-{0}&next=%2Forders%2F{0}", order());
    assert!(texts[0].replace("=3D", "=").contains(&wanted), "{}", texts[0]);
}
