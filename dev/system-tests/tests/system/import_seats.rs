//! Imports of seats on real nodes: ranges and feeds as tickets, and seating plans into shows.

use std::process::{Command, Output, Stdio};

use holdfast_cli::client::{Account, ApiRequest, Client};
use holdfast_cli::testbed::cluster::Cluster;
use serde_json::{Value, json};

use crate::import::number;
use crate::support::{TIMEOUT, TestDir, cluster, program, text};

const EMAIL: &str = "ann@example.com";
const PASSWORD: &str = "correct horse battery";

struct Seller {
    cluster: Cluster,
    client: Client,
    account: Account,
    dir: TestDir,
}

impl Seller {
    async fn new() -> Seller {
        let dir = TestDir::new();
        let cluster = cluster(dir.path(), 1).await;
        let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
        let account = client.account(EMAIL, PASSWORD, 0).await.expect("an account");
        Seller { cluster, client, account, dir }
    }

    async fn send(&self, request: ApiRequest<'_>, status: u16) -> Value {
        self.client
            .send(request.by(&self.account))
            .await
            .expect("a response")
            .expect(status, "request")
            .expect("the status")
    }

    async fn draft(&self) -> String {
        let body = json!({"name": "Final", "venue": "Arena", "timeZone": "America/Chicago", "startsAt": "2031-09-27T23:05:00Z", "currency": "USD"});
        self.send(ApiRequest::post("/api/shows", body), 201).await["id"].as_str().expect("an id").to_string()
    }

    async fn free(&self, show: &str) -> u64 {
        self.send(ApiRequest::get(format!("/api/shows/{show}")), 200).await["free"].as_u64().expect("a count")
    }

    fn command(&self, lines: &str, flags: &[&str]) -> Command {
        let file = self.dir.path().join("seats.csv");
        std::fs::write(&file, lines).expect("written");
        let mut command = Command::new(program());
        command
            .arg("import")
            .arg(file)
            .args(["--url", &self.cluster.urls()[0], "--email", EMAIL, "--password", PASSWORD])
            .args(flags);
        command
    }

    fn import(&self, lines: &str, flags: &[&str]) -> Output {
        self.command(lines, flags).output().expect("the command starts")
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn each_seat_of_a_range_or_feed_is_one_ticket_whatever_its_title() {
    let seller = Seller::new().await;
    let ranges = "Title,Event,Date,Section,Row,Seat,Price\n\
        Stals,Owls,2031-09-27T18:05-05:00,109,22,1-10,122.00\nStals,Owls,2031-09-27T18:05-05:00,109,23,\"1,2,3\",122.00\n";
    assert_eq!(number(&seller.import(ranges, &[]), "created"), 13);
    for (flags, created) in [("--check", "to be created"), ("--update", "created")] {
        let corrected = seller.import(&ranges.replace("Stals", "Stalls"), &[flags]);
        assert_eq!((number(&corrected, created), number(&corrected, "refused")), (0, 2), "{}", text(&corrected.stderr));
    }

    let feed = "Event,Quantity,Section,Row,SeatFrom,SeatThru,Cost,TicketID\nFoxes,4,109,22,3,6,122.00,5001\nFoxes,1,109,23,14,14,80.00,5002\n";
    assert_eq!(number(&seller.import(feed, &["--price", "Cost"]), "created"), 5);
    let tickets = seller.client.list("/api/tickets?seller=me", Some(&seller.account), 100).await.expect("a list");
    let foxes = tickets.iter().filter(|ticket| ticket["eventName"] == "Foxes");
    let mut seats: Vec<&str> = foxes.map(|ticket| ticket["seat"].as_str().expect("a seat")).collect();
    seats.sort_unstable();
    assert_eq!((tickets.len(), seats), (18, vec!["14", "3", "4", "5", "6"]));

    let escapes = seller.import("id,title,price\n\x1b[2Ja,First,20\n\x1b[2Ja,Second,20\n", &["--check"]);
    let output = text(&escapes.stderr);
    assert!(output.contains("“\\u{1b}[2Ja” is the id of another ticket") && !output.contains('\x1b'), "{output}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_plan_is_added_only_when_it_is_clear_and_without_faults() {
    let seller = Seller::new().await;
    let show = seller.draft().await;
    let plan = "row,seats,category,price\nA,1-4,Front,40\nB,1 3 5 7,Front,40\n";
    for (flags, words) in [
        (&["--create-categories"][..], "line 3: The labels of row B do not say which seats are side by side"),
        (&["--confirm-numbering"], "line 2: category: The show has no category “Front”"),
    ] {
        let rejected = seller.import(plan, &[&["--show", &show], flags].concat());
        assert!(
            rejected.status.code() == Some(1) && text(&rejected.stderr).contains(words),
            "{}",
            text(&rejected.stderr)
        );
    }
    let checked = seller.import(plan, &["--show", &show, "--create-categories", "--check"]);
    assert!(text(&checked.stdout).contains("row B: 1 3 5 7") && number(&checked, "to be added") == 8);
    assert_eq!(seller.free(&show).await, 0);
    let added = seller.import(plan, &["--show", &show, "--create-categories", "--confirm-numbering"]);
    assert_eq!((number(&added, "seats added"), seller.free(&show).await), (8, 8));
}

/// Kills the import of `sections` thousand seats once the show has some of them, and runs it again.
async fn interrupt_and_resume(sections: u64) {
    let seller = Seller::new().await;
    let (show, seats) = (seller.draft().await, sections * 1_000);
    let lines: String = (0..seats)
        .map(|seat| format!("{},{},{},Upper,30\n", seat / 1_000 + 1, seat / 25 % 40 + 1, seat % 25 + 1))
        .collect();
    let (plan, flags) = (format!("section,row,seat,category,price\n{lines}"), ["--show", &show, "--create-categories"]);
    let mut first = seller.command(&plan, &flags).stdout(Stdio::null()).spawn().expect("the command starts");
    while first.try_wait().expect("a child").is_none() && seller.free(&show).await == 0 {
        tokio::time::sleep(std::time::Duration::from_millis(20)).await;
    }
    first.kill().expect("killed");
    first.wait().expect("a child");
    let resumed = seller.import(&plan, &flags);
    assert!(resumed.status.success(), "{}", text(&resumed.stderr));
    let (known, added) = (number(&resumed, "known already"), number(&resumed, "seats added"));
    assert!(known > 0, "the first import had added some seats");
    assert_eq!((known + added, seller.free(&show).await), (seats, seats));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_interrupted_plan_is_resumed() {
    interrupt_and_resume(12).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "80,000 seats are slow in a build for tests"]
async fn an_interrupted_stadium_is_resumed() {
    interrupt_and_resume(80).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_list_of_sales_with_another_number_of_tickets_fails_and_names_the_flags_that_fit() {
    let seller = Seller::new().await;
    let show = seller.draft().await;
    let floor = json!({"name": "Floor", "price": 5, "capacity": 9});
    seller.send(ApiRequest::post(format!("/api/shows/{show}/categories"), floor), 201).await;
    let list = "Koodi,Tila\nK1001,maksettu\nK1002,maksettu\nK1003,peruttu\n";
    let asked = ["--show", &show, "--sold", "--expected-tickets", "2", "--sample-barcode", "K1002"];
    let rejected = seller.import(list, &asked);
    let output = text(&rejected.stderr);
    assert!(!rejected.status.success() && output.contains("--state 'peruttu=cancelled'"), "{output}");
    assert_eq!(seller.free(&show).await, 9);
    let states = ["--column", "status=Tila", "--state", "maksettu=paid", "--state", "peruttu=cancelled"];
    assert!(seller.import(list, &[&asked[..], &states].concat()).status.success());
    assert_eq!(seller.free(&show).await, 7);
}
