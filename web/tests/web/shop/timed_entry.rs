//! The pages of a museum: times of entry, dates by weekdays, the calendar, and family tickets.

use std::time::Duration;

use holdfast_testkit::client::Client;
use holdfast_testkit::clock;
use holdfast_testkit::shows::{Show, each};
use serde_json::{Value, json};

use crate::browser::{Browser, Page};

const NEW: &str = "/sell/shows/new";

struct Museum {
    office: Browser,
    api: Client,
    /// The path of its first day, which is Tuesday 7 January 2031.
    first: String,
}

impl Museum {
    /// Sends the first two forms: a day with entry every half hour from 10:00, and five places at each time.
    async fn draft(last_entry: &str) -> Museum {
        let (office, api) = Browser::with_client().await;
        let event = [
            ("name", "Treasures"),
            ("venue", "City Museum"),
            ("city", "Berlin"),
            ("organiserName", "City Museum"),
            ("startsAt", "2031-01-07T10:00"),
            ("step", "next"),
        ];
        let step = office.submit(NEW, NEW, &event).await.is(303).location;
        let times = office.get(&step).await.after("id=\"timed\" href=\"");
        let day = [
            ("lastEntry", last_entry),
            ("capacity", "5"),
            ("price", "12"),
            ("priceName0", "Child"),
            ("price0", "5"),
            ("priceName1", "Family"),
            ("price1", "30"),
            ("priceSetOf1", "4"),
        ];
        let next = office.open(&times, "firstEntry").await.send(&office, &day).await.is(303).location;
        let first = next.strip_prefix("/sell").and_then(|rest| rest.strip_suffix("/weekdays")).unwrap().to_string();
        Museum { office, api, first }
    }

    /// Previews the dates from Tuesday to Sunday.
    async fn preview(&self, last_day: &str) -> Page {
        let path = format!("/sell{}/weekdays", self.first);
        let weekdays = ["Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"].map(|day| ("weekday", day));
        let period = [("firstDay", "2031-01-07"), ("lastDay", last_day)];
        self.office.submit(&path, &path, &[&weekdays[..], &period].concat()).await
    }

    /// Adds the dates of a preview but for a holiday.
    async fn add(&self, preview: &Page, holiday: &str) -> Page {
        let action = format!("/sell{}/weekdays/add", self.first);
        let hidden = preview.form(&action);
        let days = hidden["days"].split_whitespace().filter(|day| *day != holiday).map(|day| ("day", day));
        self.office.post(&action, &crate::browser::filled(&hidden, &Vec::from_iter(days))).await
    }

    /// Sends the other three forms.
    async fn publish(&self, last_day: &str, holiday: &str) {
        let review = self.add(&self.preview(last_day).await.is(200), holiday).await.is(303).location;
        let review = self.office.get(&review).await.is(200);
        let others = review.after("name=\"also\" value=\"");
        self.office.answer(review, &format!("/sell{}/publish", self.first), &[("also", &others)]).await.is(303);
    }

    async fn dates(&mut self) -> Vec<Value> {
        self.api.get(&format!("/api{}/dates", self.first)).await.is(200).body.as_array().unwrap().clone()
    }

    /// Returns the path and the categories of the date on a day.
    async fn day(&mut self, day: &str) -> (String, Value) {
        let dates = self.dates().await;
        let date = dates.iter().find(|date| date["startsAt"].as_str().unwrap().starts_with(day)).unwrap();
        let path = format!("/shows/{}", date["id"].as_str().unwrap());
        let categories = self.api.get(&format!("/api{path}")).await.is(200).body["categories"].clone();
        (path, categories)
    }
}

fn id(category: &Value) -> &str {
    category["id"].as_str().unwrap()
}

#[tokio::test(start_paused = true)]
async fn five_forms_put_six_months_on_sale_and_plans_change() {
    let mut museum = Museum::draft("16:30").await;
    museum.publish("2031-07-06", "2031-05-01").await;
    let dates = museum.dates().await;
    assert_eq!(dates.len(), 155);
    assert!(dates.iter().all(|date| date["status"] == "published" && date["free"] == 14 * 5));
    let starts = Vec::from_iter(dates.iter().map(|date| &date["startsAt"].as_str().unwrap()[..16]));
    // The clocks change on 30 March, and the next day is a Monday.
    assert!(starts.windows(3).any(|days| days == ["2031-03-29T09:00", "2031-03-30T08:00", "2031-04-01T08:00"]));
    assert!(starts.windows(2).any(|days| days == ["2031-04-30T08:00", "2031-05-02T08:00"]));

    let ((winter, before), (summer, after)) = (museum.day("2031-03-29").await, museum.day("2031-03-30").await);
    assert!(after[13]["entry"]["startsAt"].as_str().unwrap().starts_with("2031-03-30T14:30"));
    let (visitor, _) = Browser::signed_up().await;
    let calendar = visitor.get(&format!("{}/dates?month=2031-03", museum.first)).await.is(200).has("Mar 2031");
    calendar.has(&format!("href=\"{winter}#times\"><b>29</b>")).has("month=2031-02").has("month=2031-04");
    let (page, family) = (format!("{winter}?time={}", id(&before[0])), format!("named-{}-1-of4", id(&before[0])));
    let order = visitor.submit(&page, &format!("{winter}/best"), &[(&family, "1")]).await.is(303).location;
    visitor.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa")]).await.is(303);

    // A price changes at all times of all dates, also at one that only the last day has.
    let last = format!("/sell{}/times", museum.day("2031-07-06").await.0);
    let office = &museum.office;
    let evening = [("firstEntry", "19:00"), ("lastEntry", "19:00")];
    office.open(&last, "firstEntry").await.send(office, &evening).await.is(303);
    let times = office.get(&format!("/sell{}/times", museum.first)).await.is(200);
    let form = office.open(&times.after("class=\"button plain small\" href=\""), "allTimes").await;
    assert_eq!([form.value("allTimes"), form.value("price1")], ["yes", "30.00"]);
    for _ in 0..2 {
        form.send(office, &[("price", "14.00"), ("price1", "32.00"), ("allDates", "yes")]).await.is(303);
    }
    for (day, count) in [("2031-01-07", 14), ("2031-07-06", 15)] {
        let (_, slots) = museum.day(day).await;
        let prices = slots.as_array().unwrap().iter().map(|it| json!([it["price"], it["prices"][1]["setPrice"]]));
        assert_eq!(Vec::from_iter(prices), vec![json!([14, 32]); count]);
    }

    // One morning closes, and its visitors move to the next day.
    let office = &museum.office;
    let times = format!("/sell{winter}/times");
    let morning = [("slot", id(&before[0])), ("slot", id(&before[1])), ("do", "close")];
    office.submit(&times, &format!("{times}/change"), &morning).await.is(303);
    let closed = Browser::new().get(&page).await.is(200).has_not(&family).has(id(&before[2]));
    assert_eq!(closed.html.matches("<small>Closed</small>").count(), 2);
    Browser::new().get(&summer).await.is(200).has_not("<small>Closed</small>");
    let exchange = format!("/sell{winter}{order}/exchange");
    let read = async || visitor.get(&format!("/api{order}")).await.html.parse::<Value>().unwrap();
    holdfast_testkit::read_until("the order is paid", read, |order| order["status"] == "complete").await;
    let to = format!("{exchange}?to={}", &summer["/shows/".len()..]);
    office.get(&exchange).await.is(200).has("Later dates").has_not(&to);
    office.get(&format!("{exchange}?from=2031-03-30")).await.is(200).has(&to);
    office.open(&to, "category").await.send(office, &[("category", id(&after[3]))]).await.is(303);
    visitor.get(&order).await.is(200).has("30 Mar").has("11:30");
    assert_eq!(museum.day("2031-03-30").await.1[3]["sold"], 4);
}

#[tokio::test(start_paused = true)]
async fn a_visitor_chooses_a_time_and_then_sets_and_sees_what_is_full() {
    let mut museum = Museum::draft("10:30").await;
    museum.publish("2031-01-08", "").await;
    let ((day, slots), (visitor, _)) = (museum.day("2031-01-07").await, Browser::signed_up().await);
    let [early, late] = [0, 1].map(|at| id(&slots[at]));
    let (page, best) = (format!("{day}?time={early}"), format!("{day}/best"));
    let (single, family) = (format!("standard-{early}"), format!("named-{early}-1-of4"));
    visitor.get(&day).await.is(200).has("Jan 2031").has(&page).has_not("name=\"standard-");
    visitor.get(&page).await.is(200).has("€30.00 for 4 people").has(&single).has_not(&format!("standard-{late}"));
    visitor.submit(&page, &best, &[(&family, "3")]).await.is(400).has("1 to 8").has(&single);
    let order = visitor.submit(&page, &best, &[(&family, "1"), (&single, "1")]).await.is(303).location;
    visitor.get(&order).await.is(200).has("5 tickets").has("€42.00");
    let again = visitor.get(&day).await.is(200).form(&best);
    assert_eq!([&again[&family], &again[&single]], ["1", "1"], "the page begins with the unpaid order");
    Browser::new().get(&day).await.has("<b>10:00</b><small>Full</small>").has("<b>7</b></a>");

    let counter = format!("/sell{day}/box-office");
    museum.office.get(&counter).await.is(200).has("<b>10:30</b><small>5 left</small>").has_not("name=\"count:");
    let [sets, singles] = ["Family", ""].map(|price| format!("count:{late}:{price}"));
    let typed = [(sets.as_str(), "1"), (&singles, "1"), ("method", "cash")];
    let issued = museum.office.submit(&format!("{counter}?time={late}"), &format!("{counter}/issue"), &typed).await;
    museum.office.get(&issued.is(303).location).await.has("Issued: 5 tickets · €42.00").has("Sold out");
    Browser::new().get(&format!("{day}/dates")).await.has("<b>7</b><small>Full</small>").has("<b>8</b></a>");
}

#[tokio::test(start_paused = true)]
async fn slips_in_times_and_dates_are_rejected_or_undone() {
    let mut museum = Museum::draft("10:30").await;
    let times = format!("/sell{}/times", museum.first);
    let form = museum.office.open(&times, "firstEntry").await;
    for ([first, last], message) in [(["09:30", "11:00"], "starts at 10:00"), (["11:00", "11:45"], "leads to 11:30")] {
        form.send(&museum.office, &[("firstEntry", first), ("lastEntry", last)]).await.is(400).has(message);
    }
    form.send(&museum.office, &[("firstEntry", "10:30"), ("lastEntry", "11:00")]).await.is(303);
    let (_, slots) = museum.day("2031-01-07").await;
    assert_eq!(each(&slots, "name"), ["10:00", "10:30", "11:00"]);
    assert_eq!(slots[2]["prices"], slots[0]["prices"]);
    let deleted = [("slot", id(&slots[1])), ("do", "delete")];
    museum.office.submit(&times, &format!("{times}/change"), &deleted).await.is(303);
    assert_eq!(each(&museum.day("2031-01-07").await.1, "name"), ["10:00", "11:00"]);

    museum.preview("2031-12-31").await.is(400).has("at most 200 dates");
    let preview = museum.preview("2031-01-10").await.is(200).has("New dates: 3.");
    for holiday in ["2031-01-09", ""] {
        museum.add(&preview, holiday).await.is(303);
    }
    museum.preview("2031-01-11").await.is(200).has("New dates: 1.");
    let dates = museum.dates().await;
    assert_eq!(dates.len(), 4, "a form that is sent again adds no date twice");
    let list = format!("/sell{}/dates", museum.first);
    let ticked = [("draft", id(&dates[1])), ("draft", id(&dates[3]))];
    assert_eq!(museum.office.submit(&list, &format!("{list}/delete"), &ticked).await.is(303).location, list);
    assert_eq!(Vec::from_iter(museum.dates().await.iter().map(id)), [id(&dates[0]), id(&dates[2])]);
}

#[tokio::test(start_paused = true)]
async fn days_and_times_that_are_over_give_way_to_the_others() {
    let (office, organiser) = Browser::with_client().await;
    let (mut days, mut production) = (Vec::new(), Value::Null);
    // It is noon. Today has a time at 14:00, and the other days end at 10:30.
    for (day, times) in [(6, &[0][..]), (7, &[0, 240]), (8, &[0])] {
        let start = format!("2026-12-0{day}T10:00");
        let details = json!({"timeZone": "UTC", "startsAt": start, "productionId": production, "organiserName": "Us"});
        let mut show = Show::draft(&organiser, details).await;
        production = show.send("GET", "", Value::Null).await.body["productionId"].clone();
        let mut slots = Vec::new();
        for after in times {
            let entry = json!({"after": after, "minutes": 30});
            slots.push(
                show.category(json!({"name": format!("At {after}"), "price": 0, "capacity": 5, "entry": entry})).await,
            );
        }
        days.push((show, slots));
    }
    let [yesterday, today, tomorrow] = [0, 1, 2].map(|at| format!("/shows/{}", days[at].0.id));
    let review = office.get(&format!("/sell{yesterday}?step=review")).await.has("Publish the coming dates");
    let others = review.after("name=\"also\" value=\"");
    office.answer(review, &format!("/sell{yesterday}/publish"), &[("also", &others)]).await.is(303);
    Browser::new().get(&tomorrow).await.is(200).has(&format!("href=\"{today}#times\""));

    let listed = Client::new().await.get("/api/shows").await.is(200).body;
    assert_eq!(each(&listed, "id"), [days[1].0.id.as_str(), days[2].0.id.as_str()]);

    let issued = json!({"quantity": 1, "categoryId": days[2].1[0], "method": "complimentary"});
    let order = days[2].0.send("POST", "/issue", issued).await.is(201).id();
    let exchange = format!("/sell{tomorrow}/orders/{order}/exchange");
    let to = format!("{exchange}?to={}", days[1].0.id);
    office.get(&exchange).await.is(200).has(&to);
    office.get(&to).await.is(200).has("<bdi>At 240<").has_not("<bdi>At 0<");
    let [over, coming] = [0, 1].map(|at| format!("?time={}", days[1].1[at]));
    office.get(&format!("/sell{today}/box-office")).await.is(200).has(&coming).has_not(&over);

    clock::advance(Duration::from_secs(3 * 3_600)).await;
    Browser::new().get(&today).await.is(200).has("Choose another day").has(&format!("href=\"{tomorrow}#times\""));
}
