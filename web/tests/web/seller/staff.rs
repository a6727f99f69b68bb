//! The pages of an organiser's profile and staff, and the seller's name at the checkout.

use holdfast_testkit::client::Client;
use holdfast_testkit::gates::Gate;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::people::Person;
use holdfast_testkit::shows::{self, Show};
use serde_json::json;

use crate::browser::Browser;

async fn person() -> (Person, Browser) {
    let url = SHARED_URL;
    let person = Person::at(url).await;
    let browser = Browser::signed_in_at(url, &person.email).await;
    (person, browser)
}

/// Returns a draft with tickets, and its organiser's page.
async fn draft(organiser: &Person) -> (Show, String) {
    let mut show = Show::draft(&organiser.client, json!({})).await;
    show.category(json!({"name": "Floor", "price": 20, "capacity": 9})).await;
    let manage = format!("/sell/shows/{}", show.id);
    (show, manage)
}

#[tokio::test(start_paused = true)]
async fn a_show_is_published_only_with_a_seller_whom_the_checkout_names() {
    let (ann, organiser) = person().await;
    let (show, manage) = draft(&ann).await;
    let (public, publish, buyer) = (format!("/shows/{}", show.id), format!("{manage}/publish"), Browser::new());
    organiser.submit(&manage, &publish, &[]).await.is(400).has("Enter the name under which you sell");
    buyer.get(&public).await.is(404);

    let mut profile = vec![("name", "Corn <Exchange>"), ("legalName", "CE Ltd"), ("address", "Market Place\nNewbury")];
    profile.extend([("contactEmail", "box@corn.example"), ("termsUrl", "terms")]);
    organiser
        .submit("/sell/profile", "/sell/profile/save", &profile)
        .await
        .is(400)
        .has("id=\"termsUrl-error\"")
        .has("CE Ltd");
    profile[4].1 = "corn.example/terms";
    organiser.submit("/sell/profile", "/sell/profile/save", &profile).await.is(303);
    organiser.get("/sell/profile").await.is(200).has("id=\"unconfirmed\"");
    organiser.get(&manage).await.is(200).has_not("name=\"organiserName\"");
    organiser.submit(&manage, &publish, &[]).await.is(303);
    let checkout = buyer.get(&buyer.hold(&public, "best").await).await.is(200);
    let checkout = checkout.has("Sold by <bdi>Corn &#60;Exchange&#62;").has("CE Ltd").has("<bdi>Newbury</bdi>");
    checkout.has("href=\"https://corn.example/terms\"").has_not("box@corn.example");
}

#[tokio::test(start_paused = true)]
async fn staff_join_by_a_link_and_get_the_pages_of_their_role() {
    let ((mut ann, organiser), (bob, member)) = (person().await, person().await);
    let (mut show, manage) = draft(&ann).await;
    show.publish().await;
    organiser.submit("/sell/staff", "/sell/staff/invite", &[("email", "bob"), ("role", "manager")]).await.is(400);
    organiser.submit("/sell/staff", "/sell/staff/invite", &[("email", &bob.email), ("role", "manager")]).await.is(303);
    organiser.get("/sell/staff").await.is(200).has(&bob.email).has(">Invited<");

    let link =
        |invitation: serde_json::Value| format!("/organiser/join?token={}", invitation["token"].as_str().unwrap());
    let (invitation, accept) = (link(ann.invite(&bob, "box_office").await), "/organiser/join/accept");
    Browser::new().get(&invitation).await.is(200).has("/auth/signup?next=");
    organiser.submit(&invitation, accept, &[]).await.is(403).has("sent to another address");
    assert_eq!(member.submit(&invitation, accept, &[]).await.is(303).location, "/sell");
    member.submit(&invitation, accept, &[]).await.is(410).has("already used");
    member
        .get("/sell")
        .await
        .is(200)
        .has("You work for")
        .has(&manage)
        .has_not("Create an event")
        .has_not("/sell/sales");
    member.get(&manage).await.is(200).has(&format!("{manage}/box-office")).has_not("Change details");
    for (page, status) in [("/box-office", 200), ("/orders", 200), ("/guests", 200), ("/edit", 403), ("/gates", 403)] {
        member.get(&format!("{manage}{page}")).await.is(status);
    }

    let promotion = ann.invite(&bob, "manager").await;
    let id = promotion["id"].as_str().unwrap().to_string();
    member.submit(&link(promotion), accept, &[]).await.is(303);
    for page in ["", "/edit", "/gates", "/room", "/prices", "/plan", "/move", "/cancel", "/changes"] {
        member.get(&format!("{manage}{page}")).await.is(200);
    }
    member.get("/sell/staff").await.is(200).has_not("Send the invitation");
    let new = "/sell/shows/new";
    let details =
        [("name", "By a manager"), ("venue", "Old Vic, London"), ("startsAt", "2091-04-10T19:30"), ("currency", "GBP")];
    member.submit(new, new, &details).await.is(303);
    organiser.get("/sell").await.is(200).has("By a manager");

    organiser.submit(&format!("/sell/staff/{id}"), &format!("/sell/staff/{id}/remove"), &[]).await.is(303);
    member.get(&manage).await.is(403);
    member.get("/sell").await.is(200).has_not("By a manager").has_not("You work for");
}

#[tokio::test(start_paused = true)]
async fn a_removal_replaces_the_links_of_coming_gates_unless_that_is_unticked() {
    for is_ticked in [true, false] {
        let ((mut ann, organiser), (mut bob, _)) = (person().await, person().await);
        let (mut show, manage) = draft(&ann).await;
        show.publish().await;
        let page = ann.employ(&mut bob, "manager").await.replace("/api/organisers/me", "/sell");
        let listed = Gate::of(&bob.client, &show.id, "Main door").await;
        organiser.get("/sell/staff").await.is(200).has(&page);
        let asked = organiser.get(&page).await.is(200).has("Main door").has("name=\"replace\" value=\"on\" checked");
        let added_since = Gate::of(&bob.client, &show.id, "Back door").await;

        let tick = [("replace", if is_ticked { "on" } else { "" })];
        let next = organiser.answer(asked, &format!("{page}/remove"), &tick).await.is(303).location;
        for gate in [&listed, &added_since] {
            gate.get("door-list").await.is(if is_ticked { 403 } else { 200 });
        }
        if is_ticked {
            organiser.get(&next).await.is(200).has("Gates with new links").has("Back door");
            organiser.get(&format!("{manage}/gates")).await.is(200).has("Replaced · ").has("End the uploads");
            Browser::new().get(&listed.page()).await.is(403).has("gate-closed.js");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_loose_listing_says_who_sells_it_and_only_an_unusual_price_is_questioned() {
    let (name, mut first) = (format!("{} listed", shows::details()["name"].as_str().unwrap()), Client::new().await);
    let listing =
        json!({"title": "Seat", "price": "45.50", "eventName": name, "venue": "Hall", "startsAt": shows::START});
    let ticket = first.post("/api/tickets", listing).await.is(201).body;
    let (_, seller) = person().await;
    seller
        .get(&format!("/tickets/{}", ticket["id"].as_str().unwrap()))
        .await
        .is(200)
        .has("Not sold by the event’s organiser");
    let event = seller.get(&format!("/shows/{}", ticket["showId"].as_str().unwrap())).await.is(200).has("id=\"loose\"");
    let form = format!("/tickets/new?{}", event.after("href=\"/tickets/new?"));
    seller.submit_once(&form, "/tickets/new", &[("price", "500")]).await.is(200).has("Is the price right?");
    seller.submit_once(&form, "/tickets/new", &[("price", "50")]).await.is(303);
}

#[tokio::test(start_paused = true)]
async fn two_tabs_work_for_two_organisers() {
    let ((mut theatre, _), (mut club, _), (mut manager, browser)) = (person().await, person().await, person().await);
    theatre.employ(&mut manager, "manager").await;
    club.employ(&mut manager, "manager").await;
    let profile = format!("/sell/profile?for={}", theatre.id);
    browser.get("/sell").await.is(200).has(&profile);
    let open_form = browser.get("/sell/profile").await.is(200);
    browser.submit("/sell", "/sell/work-for", &[("organiser", &club.id)]).await.is(303);

    let saved = browser.answer(open_form, "/sell/profile/save", &[("name", "Theatre Royal")]).await.is(303);
    browser.get(&saved.location).await.is(200).has("Theatre Royal").has("saved");
    browser.get("/sell/profile").await.is(200).has_not("Theatre Royal");
    browser.get(&draft(&theatre).await.1).await.is(200).has(&format!("/sell?for={}", theatre.id));
}
