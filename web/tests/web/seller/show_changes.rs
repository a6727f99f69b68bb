//! The forms that move and cancel a show and write to its buyers, without JavaScript.

use holdfast_testkit::shows::Show;
use serde_json::{Value, json};

use crate::browser::Browser;

/// A published show with one paid order of two tickets.
struct Sold {
    organiser: Browser,
    buyer: Browser,
    /// The paths of the organiser's page and of the order.
    manage: String,
    order: String,
}

async fn sold(name: &str) -> Sold {
    let ((organiser, _), (buyer, _)) = (Browser::signed_up().await, Browser::signed_up().await);
    let new = "/sell/shows/new";
    let details = [("name", name), ("venue", "Old Vic, London"), ("startsAt", "2091-04-10T19:30"), ("currency", "GBP")];
    let manage = organiser.submit(new, new, &details).await.is(303).location;
    let manage = manage.split('?').next().unwrap().to_string();
    let (public, add) = (manage.trim_start_matches("/sell"), format!("{manage}/categories/new"));
    organiser.submit(&add, &add, &[("name", "Standing"), ("price", "20"), ("capacity", "5")]).await.is(303);
    organiser.submit(&manage, &format!("{manage}/publish"), &[("organiserName", "Old Vic")]).await.is(303);
    let order = buyer.hold(public, "best").await;
    buyer.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa")]).await.is(303);
    Sold { organiser, buyer, manage, order }
}

impl Sold {
    /// Returns the UID and the SEQUENCE of the order's calendar entry, which must have this start.
    async fn calendar_entry(&self, starts: &str) -> (String, u64) {
        let file = self.buyer.get(&format!("{}/calendar.ics", self.order)).await.is(200).has(starts).html;
        let value = |name: &str| file.lines().find_map(|line| line.strip_prefix(name)).unwrap().to_string();
        (value("UID:"), value("SEQUENCE:").parse().unwrap())
    }

    /// Sends the form of a move, and then its confirmation with `confirmed` in the field for the start.
    async fn move_to(&self, starts: &str, confirmed: &str) -> crate::browser::Page {
        let path = format!("{}/move", self.manage);
        let fields = |starts| vec![("startsAt", starts), ("venue", "Old Vic, London"), ("timeZone", "Europe/London")];
        let review = self.organiser.submit(&path, &path, &fields(starts)).await.is(200).has("£40.00").has("1 person");
        let fingerprint = review.after("name=\"confirm\" value=\"");
        self.organiser.answer(review, &path, &[fields(confirmed), vec![("confirm", &fingerprint)]].concat()).await
    }
}

#[tokio::test(start_paused = true)]
async fn a_move_is_made_as_previewed_and_replaces_the_calendar_entry() {
    let sold = sold("Moved Hamlet").await;
    let first = sold.calendar_entry("DTSTART:20910410T183000Z").await;
    let path = format!("{}/move", sold.manage);
    let unchanged = [("startsAt", "2091-04-10T19:30"), ("venue", "Old Vic, London")];
    sold.organiser.submit(&path, &path, &unchanged).await.is(400).has("A move needs another start, venue or city");
    let again = sold.move_to("2091-04-17T19:30", "2091-04-18T19:30").await.is(200);
    again.has("Move it to Wed 18 Apr 2091").has("Nothing was moved yet");
    assert_eq!(sold.calendar_entry("DTSTART:20910410T183000Z").await, first, "an edited form is previewed again");

    let progress = sold.move_to("2091-04-17T19:30", "2091-04-17T19:30").await.is(303).location;
    sold.organiser.get(&progress).await.is(200).has("17 Apr 2091").has("<strong>Move</strong>");
    let order = sold.buyer.get(&sold.order).await.is(200).has("This event has moved").has("granted at once");
    order.has(&format!("href=\"{}#money-back\"", sold.order)).has("id=\"money-back\"");
    let moved = sold.calendar_entry("DTSTART:20910417T183000Z").await;
    sold.move_to("2091-04-10T19:30", "2091-04-10T19:30").await.is(303);
    let back = sold.calendar_entry("DTSTART:20910410T183000Z").await;
    assert!(first.0 == moved.0 && first.0 == back.0 && first.1 < moved.1 && moved.1 < back.1, "{first:?} {back:?}");
}

#[tokio::test(start_paused = true)]
async fn a_cancellation_needs_its_box_ticked_and_shows_to_buyers() {
    let Sold { organiser, buyer, manage, order } = sold("Cancelled Hamlet").await;
    let (path, public) = (format!("{manage}/cancel"), manage.trim_start_matches("/sell"));
    buyer.get(&path).await.is(403);
    Browser::operator().await.get(&path).await.is(200).has("Cancel the event and refund £40.00");
    organiser.submit(&path, &path, &[("message", "Sorry")]).await.is(400).has("Tick the box").has(">Sorry</textarea>");
    buyer.get(public).await.has_not("is cancelled");

    let progress = organiser.submit(&path, &path, &[("final", "yes")]).await.is(303).location;
    organiser.get(&progress).await.is(200).has("The event is cancelled");
    assert_eq!(organiser.get(&path).await.is(303).location, progress);
    buyer.get(public).await.is(200).has("is cancelled");
    buyer.get(&order).await.is(200).has("is cancelled");
}

#[tokio::test(start_paused = true)]
async fn a_message_is_sent_once_and_stays_text() {
    let Sold { organiser, manage, .. } = sold("Talkative Hamlet").await;
    let path = format!("{manage}/message");
    organiser.submit(&path, &path, &[("message", " ")]).await.is(400).has("Write a message");
    let form = organiser.get(&path).await.is(200).has("You can send 10 more").form(&path);
    for _ in 0..2 {
        organiser.post(&path, &crate::browser::filled(&form, &[("message", "<b>Doors</b> at 7")])).await.is(303);
    }
    organiser.get(&path).await.has("You can send 9 more");
    organiser.get(&format!("{manage}/changes")).await.has("Doors").has_not("<b>Doors");
}

#[tokio::test(start_paused = true)]
async fn both_forms_move_a_late_sale_with_its_show() {
    let (browser, organiser) = Browser::with_client().await;
    let times = json!({"timeZone": "UTC", "startsAt": "2091-04-10T19:30", "saleStartsAt": "2091-04-10T19:25"});
    let mut show = Show::draft(&organiser, times).await;
    show.category(json!({"name": "Floor", "price": 20, "capacity": 5})).await;
    show.publish().await;
    let fields = |starts| vec![("startsAt", starts), ("name", "Hamlet"), ("venue", "Town Hall"), ("timeZone", "UTC")];

    let path = format!("/sell/shows/{}/move", show.id);
    let review = browser.submit(&path, &path, &fields("2091-04-17T19:30")).await.is(200);
    let fingerprint = review.after("name=\"confirm\" value=\"");
    browser
        .answer(review, &path, &[fields("2091-04-17T19:30"), vec![("confirm", &fingerprint)]].concat())
        .await
        .is(303);
    assert_eq!(show.send("GET", "", Value::Null).await.body["saleStartsAt"], "2091-04-17T19:25:00.000Z");

    let path = format!("/sell/shows/{}/edit", show.id);
    let earlier = [fields("2091-04-03T19:30"), vec![("saleStartsAt", "2091-04-17T19:25")]].concat();
    browser.submit(&path, &path, &earlier).await.is(303);
    assert_eq!(show.send("GET", "", Value::Null).await.body["saleStartsAt"], "2091-04-03T19:25:00.000Z");
}
