//! Tests of the import. It can be repeated, and reports each rejected line with the reason.

use std::process::Output;

use crate::support::{TestDir, cluster, holdfast, text};

const LINES: &str = "id,name,cost,place\n\
    a1,Opening night,20.50,Stalls\n\
    a2,,20.50,Stalls\n\
    a3,Opening night,0,Stalls\n\
    a4,Opening night,10.999,Stalls\n\
    a5,Opening night\n\
    ,Opening night,20,Stalls\n\
    a7,\"Closing, night\",99,\n\
    a1,Opening night again,30,Stalls\n";

fn import(file: &str, url: &str) -> Output {
    let columns = ["--external-id", "id", "--title", "name", "--price", "cost", "--section", "place"];
    holdfast(&[&["import", file, "--url", url], &columns[..]].concat())
}

/// Returns the number in the summary's row.
pub fn number(output: &Output, row: &str) -> u64 {
    let table = text(&output.stdout);
    let line = table.lines().find(|line| line.contains(row)).unwrap_or_else(|| panic!("no row {row} in {table}"));
    let digits: String = line.chars().filter(char::is_ascii_digit).collect();
    digits.parse().expect("a number")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_repeated_import_creates_nothing_twice() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 1).await;
    let url = cluster.urls().remove(0);
    let file = dir.path().join("tickets.csv");
    std::fs::write(&file, LINES).expect("written");
    let file = file.to_str().expect("a path of text");

    let first = import(file, &url);
    let output = text(&first.stderr);
    assert_eq!(first.status.code(), Some(1), "some lines are refused: {output}");
    assert_eq!((number(&first, "created"), number(&first, "known"), number(&first, "refused")), (3, 0, 5), "{output}");
    for (line, why) in [(3, "title"), (4, "price"), (5, "price"), (6, "fields"), (9, "line 2")] {
        let named = output.lines().any(|output| output.starts_with(&format!("line {line}:")) && output.contains(why));
        assert!(named, "line {line} and {why}: {output}");
    }

    let second = import(file, &url);
    assert_eq!((number(&second, "created"), number(&second, "known"), number(&second, "refused")), (0, 3, 5));
    assert!(output.contains("add --delivery seller"), "{output}");
    let columns = ["--external-id", "id", "--title", "name", "--price", "cost", "--section", "place"];
    holdfast(&[&["import", file, "--url", &url, "--update", "--delivery", "seller"], &columns[..]].concat());
    let listed = reqwest::get(format!("{url}/api/tickets")).await.expect("a response");
    let listed: Vec<serde_json::Value> = listed.json().await.expect("a list");
    assert_eq!(Vec::from_iter(listed.iter().map(|ticket| &ticket["delivery"])), ["seller"; 3]);

    let wrong = holdfast(&["import", file, "--url", &url, "--external-id", "nummer"]);
    assert_eq!(wrong.status.code(), Some(2));
    let output = text(&wrong.stderr);
    assert!(output.contains("--external-id nummer") && output.contains("id, name, cost, place"), "{output}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_without_ids_is_sold_once() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 1).await;
    let url = cluster.urls().remove(0);
    let file = dir.path().join("tickets.csv");
    let import = |lines: &[u8], further: &[&str]| {
        std::fs::write(&file, lines).expect("written");
        let file = file.to_str().expect("a path of text");
        // People type an address without its scheme.
        holdfast(&[&["import", file, "--url", url.trim_start_matches("http://")], further].concat())
    };
    let counts = |output: &Output| ["created", "known", "refused"].map(|row| number(output, row));
    let cut = b"title,price\nGala table,1,250.00\nKonzert,46\nKonzert,46\n";
    let first = import(cut, &[]);
    let printed = text(&first.stderr);
    assert_eq!((first.status.code(), counts(&first)), (Some(1), [2, 0, 1]), "{printed}");
    assert!(
        printed.contains("line 2: 3 fields") && printed.contains("Line 3 is read as “Konzert”: 46.00 USD"),
        "{printed}"
    );
    assert!(!printed.contains("recognised"), "{printed}");
    let again = import(cut, &[]);
    assert_eq!(counts(&again), [0, 2, 1], "{}", text(&again.stderr));
    assert!(text(&again.stderr).contains("recognised by their title"), "{}", text(&again.stderr));
    // A corrected price is one of the same ticket.
    let corrected = import(b"title,price\nKonzert,45\nKonzert,46\n", &["--update"]);
    assert_eq!((counts(&corrected), number(&corrected, "changed")), ([0, 1, 0], 1), "{}", text(&corrected.stderr));

    let accents = import(b"title,price\nBj\xf6rk,20\n", &[]);
    let printed = text(&accents.stderr);
    assert!(accents.status.success() && printed.contains("read as windows-1252"), "{printed}");
    let listed = reqwest::get(format!("{url}/api/tickets")).await.expect("a response");
    let listed: Vec<serde_json::Value> = listed.json().await.expect("a list");
    assert_eq!(listed.len(), 3, "{listed:?}");

    let taken = import(b"title,price\nKonzert,46\n", &["--external-id", "title"]);
    let printed = text(&taken.stderr);
    assert_eq!(taken.status.code(), Some(2), "{printed}");
    assert!(printed.contains("--external-id title leaves no column for “title”"), "{printed}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_without_a_header_is_asked_about() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 1).await;
    let url = cluster.urls().remove(0);
    let file = dir.path().join("tickets.csv");
    std::fs::write(&file, "Gala,46,19\nOper,52,19\n").expect("written");
    let import =
        |further: &[&str]| holdfast(&[&["import", file.to_str().expect("a path"), "--url", &url], further].concat());
    let asked = import(&[]);
    assert_eq!(asked.status.code(), Some(2));
    let output = text(&asked.stderr);
    assert!(output.contains("give their numbers") && output.contains("1 (Gala), 2 (46), 3 (19)"), "{output}");
    let numbered = ["--title", "1", "--price", "2", "--seat", "3"];
    let doubted = import(&numbered);
    assert_eq!((doubted.status.code(), number(&doubted, "refused")), (Some(1), 2));
    let output = text(&doubted.stderr);
    assert!(output.contains("“46,19” can be one price, or the price 46 and “column 3” 19"), "{output}");
    let decided = import(&[&numbered[..], &["--decimal-mark", "point"]].concat());
    assert_eq!((decided.status.code(), number(&decided, "created")), (Some(0), 2), "{}", text(&decided.stderr));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_import_page_knows_the_tickets_of_this_command() {
    const LINES: &str = "title,price,row,seat\nGala,46.50,2,19\nGala,46.50,2,20\nOper,20,2,5\n";
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 1).await;
    let url = cluster.urls().remove(0);
    let file = dir.path().join("tickets.csv");
    std::fs::write(&file, LINES).expect("written");
    let http = reqwest::Client::builder().cookie_store(true).build().expect("a client");
    let account = serde_json::json!({ "email": "ann@example.com", "password": "correct horse" });
    let signed_up = http.post(format!("{url}/api/users/signup")).json(&account).send().await.expect("a response");
    assert_eq!(signed_up.status(), 201);
    let account = ["--email", "ann@example.com", "--password", "correct horse"];
    let file = file.to_str().expect("a path of text");
    let done = holdfast(&[&["import", file, "--url", &url], &account[..]].concat());
    assert!(done.status.success() && number(&done, "created") == 3, "{}", text(&done.stderr));

    let page = format!("{url}/sell/import");
    let empty = http.get(&page).send().await.expect("a response").text().await.expect("a page");
    let token = empty.split("name=\"csrf\" value=\"").nth(1).and_then(|rest| rest.split('"').next());
    let fields = [("csrf", token.expect("a form")), ("csv", LINES)];
    let preview = http.post(&page).form(&fields).send().await.expect("a response").text().await.expect("a page");
    assert!(preview.contains("New: 0. Known and unchanged: 3."), "{preview}");
    assert!(preview.contains("<li>Gala: 2 for $93.00</li><li>Oper: 1 for $20.00</li>"), "{preview}");
    assert!(preview.contains("Line 2 is read as “Gala”: 46.50 USD, row 2, seat 19."), "{preview}");

    // The file that the page offers to fill in is one that can be read.
    let columns =
        http.get(format!("{page}/template.csv")).send().await.expect("a response").text().await.expect("text");
    let line = "e1,Cubs at Dodgers,46.19,USD,,\"Dodger Stadium, Los Angeles\",23RS,J,5,2031-07-25 19:10";
    let offered = format!("{}\r\n{line}\r\n", columns.trim_end());
    std::fs::write(file, offered).expect("written");
    let checked = holdfast(&[&["import", file, "--check", "--url", &url], &account[..]].concat());
    let output = text(&checked.stderr);
    assert!(checked.status.success() && number(&checked, "to be created") == 1, "{output}");
    assert!(output.contains("seat 5, Fri 25 Jul 2031, 19:10 Los Angeles time"), "{output}");

    // The file of the seller's sales has tickets that are sold.
    let sales = http.get(format!("{url}/sell/sales.csv")).send().await.expect("a response").text().await.expect("text");
    let value = |name: &str| match name {
        "title" => "Gala",
        "price" => "46.50",
        "state" => "sold",
        _ => "",
    };
    let line: Vec<&str> = sales.trim_end().split(',').map(value).collect();
    std::fs::write(file, format!("{}\r\n{}\r\n", sales.trim_end(), line.join(","))).expect("written");
    let again = holdfast(&[&["import", file, "--url", &url], &account[..]].concat());
    let output = text(&again.stderr);
    assert_eq!((number(&again, "created"), number(&again, "refused")), (0, 1), "{output}");
    assert!(output.contains("This ticket is sold"), "{output}");
}

/// The same file is the same tickets on the import page and here.
#[tokio::test(flavor = "multi_thread")]
async fn columns_are_found_by_their_usual_names() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 1).await;
    let url = cluster.urls().remove(0);
    let write = |name: &str, text: &str| {
        let file = dir.path().join(name);
        std::fs::write(&file, text).expect("written");
        file.to_str().expect("a path of text").to_string()
    };
    let all =
        "external_id,title,price,currency,venue,section,row,seat,colour\r\ne1,Kolping,20,EUR,Kolpinghaus,A,2,3,red\r\n";
    let done = holdfast(&["import", &write("all.csv", all), "--url", &url]);
    assert!(done.status.success() && text(&done.stderr).contains("not read: colour"), "{}", text(&done.stderr));
    let listed = reqwest::get(format!("{url}/api/tickets")).await.expect("a response");
    let listed: Vec<serde_json::Value> = listed.json().await.expect("a list");
    assert_eq!(
        (&listed[0]["currency"], &listed[0]["venue"], &listed[0]["seat"]),
        (&"EUR".into(), &"Kolpinghaus".into(), &"3".into())
    );

    // A corrected price is reported, and takes effect if the seller confirms it.
    let corrected = write("corrected.csv", &all.replace(",20,", ",\"19,50\","));
    let kept = holdfast(&["import", &corrected, "--url", &url]);
    assert_eq!((number(&kept, "known"), number(&kept, "other details")), (1, 1));
    assert!(text(&kept.stdout).contains("--update"), "{}", text(&kept.stdout));
    assert_eq!(number(&holdfast(&["import", &corrected, "--url", &url, "--update"]), "changed"), 1);

    // A fault that all lines have is reported once, and nothing is put on sale.
    let lines: String = (0..9).map(|seat| format!("c{seat},Row 1 seat {seat},free\r\n")).collect();
    let wrong =
        holdfast(&["import", &write("wrong.csv", &format!("external_id,title,price\r\n{lines}")), "--url", &url]);
    assert_eq!((wrong.status.code(), number(&wrong, "refused")), (Some(1), 9));
    assert_eq!(text(&wrong.stderr).matches("is no price").count(), 1, "{}", text(&wrong.stderr));
    assert!(text(&wrong.stderr).contains("lines 2 to 10: price"), "{}", text(&wrong.stderr));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_import_keeps_the_time_of_each_venue() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 1).await;
    let url = cluster.urls().remove(0);
    let file = dir.path().join("games.csv");
    let lines = "external_id,title,price,starts,where\n\
        g1,Cubs at Dodgers,46.19,2031-07-25T19:10:00-07:00,\n\
        g2,Mets at Cubs,20,25/07/2031 7:10 pm,Chicago\n\
        g3,Long ago,20,2020-01-01 20:00,Berlin\n";
    std::fs::write(&file, lines).expect("written");
    let file = file.to_str().expect("a path of text");
    let done = holdfast(&["import", file, "--url", &url, "--time-zone-column", "where"]);
    assert!(done.status.success(), "{}", text(&done.stderr));
    assert_eq!((number(&done, "created"), number(&done, "event begun")), (3, 1), "{}", text(&done.stdout));
    let listed = reqwest::get(format!("{url}/api/tickets")).await.expect("a response");
    let listed: Vec<serde_json::Value> = listed.json().await.expect("a list");
    let times: Vec<_> = listed.iter().map(|ticket| (&ticket["startsAt"], &ticket["timeZone"])).collect();
    let game = |starts: &str, zone: &str| (serde_json::json!(starts), serde_json::json!(zone));
    let expected = [game("2031-07-26T02:10:00.000Z", "Etc/GMT+7"), game("2031-07-26T00:10:00.000Z", "America/Chicago")];
    assert_eq!(times, expected.iter().map(|(starts, zone)| (starts, zone)).collect::<Vec<_>>());
}

#[tokio::test(flavor = "multi_thread")]
async fn an_import_ends_its_own_session_only() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 1).await;
    let url = cluster.urls().remove(0);
    let file = dir.path().join("tickets.csv");
    let http = reqwest::Client::builder().cookie_store(true).build().expect("a client");
    let account = serde_json::json!({ "email": "ann@example.com", "password": "correct horse" });
    let signed_up = http.post(format!("{url}/api/users/signup")).json(&account).send().await.expect("a response");
    assert_eq!(signed_up.status(), 201);
    // The second one has a line that is rejected.
    for (price, code) in [("20", 0), ("0", 1), ("20", 0)] {
        std::fs::write(&file, format!("external_id,title,price\na1,Row 1,{price}\n")).expect("written");
        let file = file.to_str().expect("a path of text");
        let account = ["--email", "ann@example.com", "--password", "correct horse"];
        let done = holdfast(&[&["import", file, "--url", &url], &account[..]].concat());
        assert_eq!(done.status.code(), Some(code), "{}", text(&done.stderr));
    }
    let sessions = http.get(format!("{url}/api/users/me/sessions")).send().await.expect("a response");
    let sessions: Vec<serde_json::Value> = sessions.json().await.expect("a list");
    assert_eq!(sessions.len(), 1, "{sessions:?}");
}
