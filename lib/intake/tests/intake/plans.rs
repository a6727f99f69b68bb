//! Seating plans: which seats are neighbours, what is asked and rejected, and what a plan adds to a show.

use holdfast_intake::ParseError;
use holdfast_intake::file::Limits;
use holdfast_intake::plan::{self, Changes, Options, Plan, Segment, ShowCategory, Stock};
use holdfast_intake::seats::Numbering;
use holdfast_ledger::money::Currency;
use serde_json::{Value, json};

use crate::book::{BOOK, row, sheet, workbook};

fn read_with(bytes: &[u8], numbering: Option<Numbering>) -> Result<Plan, ParseError> {
    plan::read(bytes, Currency::USD, &Options { numbering, ..Options::default() }, Limits::PLAN_UPLOAD)
}

fn read(text: &str) -> Plan {
    read_with(text.as_bytes(), None).unwrap()
}

/// Returns the seats of a plan without faults, with `|` between its segments.
#[track_caller]
fn seats(plan: &Plan) -> String {
    assert!(plan.faults.is_empty(), "{:?}", plan.faults);
    plan.segments.iter().map(|segment| segment.seats.join(" ")).collect::<Vec<_>>().join(" | ")
}

fn one_line_each(labels: &str) -> String {
    labels.split(' ').fold("row;seat\n".to_string(), |text, label| format!("{text}A;{label}\n"))
}

#[test]
fn a_cell_of_seats_becomes_segments() {
    for (cell, segments) in [
        ("5-6", "5 6"),
        ("4–1", "4 3 2 1"),
        ("1-3 | 4-6", "1 2 3 | 4 5 6"),
        ("1-3, 7-8", "1 2 3 | 7 8"),
        ("1-3 7 8", "1 2 3 | 7 8"),
        ("1-7 odd", "1 3 5 7"),
        ("1-7 (even)", "2 4 6"),
        ("odd 7-1, even 2-4", "7 5 3 1 2 4"),
        ("1-5 odd, 2-6 even", "1 3 5 | 2 4 6"),
        ("1-6 from the centre", "5 3 1 2 4 6"),
        ("101-104, from the center", "103 101 102 104"),
        ("1-6 from the centre with aisle", "1 3 5 | 2 4 6"),
        ("5 3 1 2 4 6", "5 3 1 2 4 6"),
        ("A-D", "A B C D"),
        ("W1-W3", "W1 W2 W3"),
    ] {
        let plan = read(&format!("row;seats\nA;{cell}\n"));
        assert_eq!((seats(&plan).as_str(), plan.questions.len()), (segments, 0), "{cell}");
    }
}

#[test]
fn a_range_of_rows_repeats_its_seats() {
    let plan = read("Section,Rows,Seats,Category,Rank\nStalls,\"A–C, E\",1–25,Front,2\nCircle,1-2,1-10,Back,\n");
    let rows: Vec<String> = plan.segments.iter().map(Segment::place).collect();
    assert_eq!(
        rows,
        ["Stalls, row A", "Stalls, row B", "Stalls, row C", "Stalls, row E", "Circle, row 1", "Circle, row 2"]
    );
    assert_eq!((plan.seats(), plan.segments[3].offer.rank, plan.segments[4].line), (120, Some(2), 3));
    assert_eq!(read("rows,seats\nAA-DD,1-4\n").faults[0].code, "ambiguous", "AA, BB … or AA, AB …");
}

#[test]
fn lines_for_single_seats_join_until_an_aisle_a_gap_or_another_category() {
    for (labels, segments) in [("1 2 3 5 6", "1 2 3 | 5 6"), ("5 3 1 2 4 6", "5 3 1 2 4 6"), ("C B A", "C B A")] {
        let plan = read(&one_line_each(labels));
        assert_eq!((seats(&plan).as_str(), plan.questions.len()), (segments, 0), "{labels}");
    }
    let file = "row,seat,category,aisle after\nA,1,X,\nB,1,X,\nA,2,X,yes\nA,3,X,\nA,4,X,no\nA,5,Y,\nB,2,X,\n";
    assert_eq!(seats(&read(file)), "1 2 | 1 2 | 3 4 | 5");
}

#[test]
fn ambiguous_numbering_is_a_question_until_a_numbering_is_named() {
    for (labels, likely) in [
        ("1 3 5 7", "1 3 5 7"),
        ("1 3 5 2 4 6", "1 3 5 | 2 4 6"),
        ("1 10 11 2 3", "1 2 3 | 10 11"),
        ("1 2 2a 3", "1 2 2a 3"),
    ] {
        let plan = read(&one_line_each(labels));
        assert_eq!(seats(&plan), likely);
        assert!(plan.questions[0].line == 2 && plan.questions[0].message.ends_with(likely), "{:?}", plan.questions);
    }
    for (numbering, segments) in [
        (Numbering::Consecutive, "1 2 3 4"),
        (Numbering::OddEven, "1 3 | 2 4"),
        (Numbering::Centre, "3 1 2 4"),
        (Numbering::Listed, "1 3 2 4"),
    ] {
        let chosen = read_with(one_line_each("1 3 2 4").as_bytes(), Some(numbering)).unwrap();
        let column = read(&format!("row;seats;numbering\nA;1 3 2 4;{}\n", numbering.name()));
        for plan in [chosen, column] {
            assert_eq!((seats(&plan).as_str(), plan.questions.len()), (segments, 0));
        }
    }
}

#[test]
fn a_brokers_feed_is_a_plan_for_one_show() {
    let feed = "Event,EventDate,Quantity,Section,Row,SeatFrom,SeatThru,Price\n\
        Owls,09/27/2031,4,109,22,3,6,122.00\nOwls,09/27/2031,3,109,23,1,5,80\nOwls,09/27/2031,1,109,24,14,14,80\n";
    let plan = read(feed);
    assert_eq!((seats(&plan).as_str(), plan.segments[0].offer.price_minor), ("3 4 5 6 | 1 3 5 | 14", Some(12_200)));
    assert!(read(&format!("{feed}ＯＷＬＳ,09/27/2031,1,109,25,1,1,80\n")).faults.is_empty());
    assert!(plan.questions.is_empty(), "the quantity says that only odd seats exist: {:?}", plan.questions);
    assert_eq!(read(&format!("{feed}Owls,09/28/2031,1,109,25,1,1,80\n")).faults[0].code, "other_show");
}

#[test]
fn a_workbook_is_a_plan() {
    let notes = sheet("", &[row(1, "", &["Read me", "first"])], "");
    let rows =
        sheet("", &[row(1, "", &["Reihe", "Plätze"]), row(2, "", &["=1", "1-3"]), row(3, "", &["=2", "=7"])], "");
    let book = workbook(&BOOK.replace(r#" state="hidden""#, ""), [&notes, &rows]);
    assert_eq!(seats(&read_with(&book, None).unwrap()), "1 2 3 | 7");
}

#[test]
fn a_sold_seat_is_kept_back_with_a_note() {
    let plan = read("row,seat,status\nA,1,Available\nA,2,Sold - paid\nA,3,Available\n");
    assert_eq!((seats(&plan).as_str(), plan.segments[0].kept, plan.questions.len()), ("1 2 3", 0b010, 0));
    assert!(
        plan.notes.iter().any(|note| note.starts_with("Sold seats are kept back, as on line 3")),
        "{:?}",
        plan.notes
    );
}

#[test]
fn a_level_begins_the_name_of_its_sections() {
    let plan =
        read("level,section,row,seats\nStalls,Left,A,1-4\n,Right,A,1-4\nCircle,Left,A,1-4\nCircle,Circle Box,A,1-2\n");
    assert!(plan.faults.is_empty(), "{:?}", plan.faults);
    let mut sections: Vec<&str> = plan.segments.iter().map(|segment| segment.section.as_str()).collect();
    sections.sort_unstable();
    assert_eq!(sections, ["Circle Box", "Circle Left", "Stalls Left", "Stalls Right"]);
}

#[test]
fn a_fault_names_its_line() {
    for (line, code, words) in [
        ("stalls;a;4-9;;", "seat_twice", "Seat 4 of stalls, row a is also on line 2"),
        ("Stalls;B;1-3, 3;;", "seat_twice", "Seat 3 of Stalls, row B is there twice"),
        ("Stalls;B;1-129;;", "segment_too_long", "129 seats of Stalls, row B"),
        ("Stalls;B;1-5000;;", "too_large", "more than 1000"),
        ("Stalls;B;;;", "required", "names no seats"),
        ("Stalls;B;5-Jun;;", "invalid", "the spreadsheet has changed"),
        ("Stalls;B;1;20 €;", "currency", "the show sells in USD"),
        ("Total;;4;;", "total", "sums up"),
        (&format!("{};B;1;;", "x".repeat(61)), "too_long", "more than 60"),
    ] {
        let plan = read(&format!("section;row;seats;price;status\nStalls;A;1-4;;\n{line}\n"));
        let [fault] = &plan.faults[..] else { panic!("{line}: {:?}", plan.faults) };
        assert!((fault.line, fault.code.as_str()) == (3, code) && fault.message.contains(words), "{fault:?}");
    }
    assert_eq!(read("row;seats\nA;1-128 | 129-200\n").seats(), 200);
    assert_eq!(read_with(b"title,price\nGala,20\n", None).unwrap_err().code, "no_column");
    assert_eq!(read_with(b"rows,seats\n1-1000,1-101\n", None).unwrap_err().code, "too_large");
}

/// Returns a plan with the members that pretix's schema requires. Each seat is a label, its position and its category.
fn pretix(rows: &[&[(&str, f64, f64, &str)]]) -> String {
    let seat = |(label, x, y, category): &(&str, f64, f64, &str)| json!({"seat_guid": format!("{x}-{y}"), "seat_number": label, "position": {"x": x, "y": y}, "category": category});
    let row = |(number, seats): (u32, &&[_])| json!({"row_number": number.to_string(), "seats": seats.iter().map(seat).collect::<Value>()});
    let zone =
        json!({"name": "Stalls", "position": {"x": 0, "y": 0}, "rows": (1..).zip(rows).map(row).collect::<Value>()});
    let plan = json!({"name": "Hall", "categories": [{"name": "I"}, {"name": "II"}], "zones": [zone]});
    serde_json::to_string_pretty(&plan).unwrap()
}

#[test]
fn the_positions_in_a_pretix_plan_decide_which_seats_are_neighbours() {
    let straight = |seats: &[(&'static str, u8)]| {
        seats.iter().map(|(label, x)| (*label, f64::from(*x), 0.0, "I")).collect::<Vec<_>>()
    };
    let aisle = straight(&[("1", 0), ("2", 25), ("3", 50), ("4", 110), ("5", 135)]);
    let added_later = straight(&[("3", 0), ("2", 50), ("4", 75), ("1", 25)]);
    let apart = straight(&[("1", 0), ("2", 200)]);
    let table = [("1", 0.0, 0.0, "I"), ("2", 25.0, 0.0, "I"), ("3", 25.0, 25.0, "II"), ("4", 0.0, 25.0, "II")];
    let file = pretix(&[&aisle, &added_later, &apart, &table]);
    let plan = read(&format!("\u{feff}{file}"));
    assert_eq!(seats(&plan), "1 2 3 | 4 5 | 3 1 2 4 | 1 | 2 | 1 2 | 3 4");
    assert_eq!(
        (plan.segments[6].place(), plan.segments[6].offer.category.as_deref()),
        ("Stalls, row 4".into(), Some("II"))
    );

    let twice = pretix(&[&straight(&[("7", 0), ("7", 25)])]);
    let line = twice.lines().zip(1..).filter(|(text, _)| text.contains("seat_number")).last().unwrap().1;
    assert_eq!(read(&twice).faults.iter().map(|fault| fault.line).collect::<Vec<_>>(), [line]);
    let error = read_with(file.replace("position", "place").as_bytes(), None).unwrap_err();
    assert!(error.message.contains("missing field `position` at line"), "{error}");
}

#[test]
fn a_plan_is_read_back_from_its_json_with_its_lines() {
    let plan =
        read("section;rows;seats;category;price;rank\n\nStalls;A-B;1-4 from the centre;Front;1.250,50;3\n;;7-8;;;\n");
    assert_eq!(read(&plan.to_json(Currency::USD)).segments, plan.segments);
    let twice = read(r#"{"segments": [{"seats": ["1", "2"]}, {"seats": ["02"]}, {"seats": []}]}"#);
    assert_eq!(
        twice.faults.iter().map(|fault| (fault.line, &fault.code[..])).collect::<Vec<_>>(),
        [(2, "seat_twice"), (3, "required")]
    );
}

fn stock(categories: &[(&str, u64, bool)], plan: &str) -> Stock {
    let category = |(name, price_minor, is_standing): &(&str, u64, bool)| ShowCategory {
        name: name.to_string(),
        price_minor: *price_minor,
        is_standing: *is_standing,
    };
    let segments = if plan.is_empty() { Vec::new() } else { read(plan).segments };
    Stock { currency: Currency::USD, categories: categories.iter().map(category).collect(), segments }
}

#[test]
fn a_segment_finds_its_category_or_names_the_unknown_one() {
    let stock = stock(&[("Stalls", 4_000, false), ("Circle", 2_500, false), ("Lawn", 1_000, true)], "");
    let category = |cells: &str, may_create: bool| {
        let changes =
            Changes::of(read(&format!("seats,section,category,price\n1-4,{cells}\n")).segments, &stock, may_create);
        match changes.faults.first() {
            Some(fault) => format!("line {} {}", fault.line, fault.code),
            None => changes.categories[changes.segments[0].0].name.clone(),
        }
    };
    for (cells, may_create, result) in [
        ("A,STALLS,", false, "Stalls"),
        ("Circle,,", false, "Circle"),
        ("A,,25", false, "Circle"),
        ("A,Box,90", true, "Box"),
        ("A,,90", true, "Category 1"),
        ("A,Box,90", false, "line 2 unknown_category"),
        ("A,Stals,", true, "line 2 unknown_category"),
        ("A,,", true, "line 2 required"),
        ("A,Lawn,", true, "line 2 standing_category"),
        ("A,Stalls,45", true, "line 2 other_price"),
    ] {
        assert_eq!(category(cells, may_create), result, "{cells}");
    }
}

#[test]
fn only_what_a_show_lacks_is_added() {
    let header = "row,seats,category\n";
    let stock = stock(&[("Stalls", 4_000, false), ("Circle", 2_500, false)], &format!("{header}A-B,1-4,Stalls\n"));
    let changes = |line: &str| Changes::of(read(&format!("{header}{line}\n")).segments, &stock, false);
    let resumed = changes("a-e,01-04,stalls");
    assert_eq!((resumed.known_seats, resumed.seats(), resumed.faults.len()), (8, 12, 0));
    for overlap in ["B,4-8,Stalls", "B,1-4,Circle"] {
        let faults = changes(overlap).faults;
        assert!(faults[0].code == "seat_taken" && faults[0].message.contains("among the seats 1 2 3 4"), "{faults:?}");
    }
}

#[test]
fn a_category_that_the_plan_creates_counts_for_its_earlier_lines() {
    let stock = stock(&[("Stalls", 4_000, false)], "");
    let changes = |lines: &str| Changes::of(read(&format!("row,seats,category,price\n{lines}")).segments, &stock, true);
    // The first step would take the only category for row A, and the second would find two.
    assert_eq!(changes("A,1-4,,\nB,1-4,Box,90\n").faults[0].code, "required");
    let priced_later = changes("A,1-4,Box,\nB,1-4,,90\nC,1-4,Box,90\n");
    assert_eq!((priced_later.faults.len(), priced_later.categories.len()), (0, 2));
}

#[test]
fn a_stadium_is_read_from_a_line_for_each_seat() {
    let mut file = "section,row,seat,category\n".to_string();
    for seat in 0..80_000 {
        file.push_str(&format!("{},{},{},Upper\n", 100 + seat / 1_000, seat / 25 % 40 + 1, seat % 25 + 1));
    }
    let plan = read(&file);
    assert_eq!((plan.seats(), plan.segments.len(), plan.faults.len() + plan.questions.len()), (80_000, 3_200, 0));
}
