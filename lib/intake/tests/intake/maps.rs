//! Where the seats of a plan are drawn, and tables as venues save them.

use holdfast_intake::file::Limits;
use holdfast_intake::plan::layout::Layout;
use holdfast_intake::plan::{self, Changes, Front, Options, Plan, Segment, ShowCategory, Stock};
use holdfast_ledger::entities::Point;
use holdfast_ledger::money::Currency;
use serde_json::{Value, json};

fn read_with(text: &str, options: &Options) -> Plan {
    plan::read(text.as_bytes(), Currency::USD, options, Limits::PLAN_UPLOAD).unwrap()
}

fn read(text: &str) -> Plan {
    read_with(text, &Options::default())
}

/// Returns the rows from the front, each with its seats from the left and `|` between its segments.
#[track_caller]
fn drawn(plan: &Plan) -> String {
    assert!(plan.faults.is_empty(), "{:?}", plan.faults);
    let mut rows = Vec::new();
    for line in Layout::of(&plan.segments).lines {
        let mut seats = Vec::new();
        for (at, points) in &line {
            seats.extend(points.iter().zip(&plan.segments[*at].seats).map(|(point, label)| (point.x, *at, label)));
        }
        seats.sort();
        let labels =
            |seats: &[(i32, usize, &String)]| seats.iter().map(|it| it.2.as_str()).collect::<Vec<_>>().join(" ");
        let segments: Vec<String> = seats.chunk_by(|left, right| left.1 == right.1).map(labels).collect();
        rows.push(format!("{}: {}", plan.segments[line[0].0].row, segments.join(" | ")));
    }
    rows.join("; ")
}

/// Returns the segments in the order of their ranks.
#[track_caller]
fn listed(plan: &Plan) -> Vec<String> {
    assert!(plan.faults.is_empty(), "{:?}", plan.faults);
    plan.segments.iter().map(|segment| format!("{}: {}", segment.place(), segment.seats.join(" "))).collect()
}

#[test]
fn labels_order_the_seats_of_a_row_whatever_the_order_of_the_lines() {
    for (cells, row) in [
        (&["4-6", "1-3 | 7-8"][..], "1 2 3 | 4 5 6 | 7 8"),
        (&["6-4", "9-7", "3-1"], "9 8 7 | 6 5 4 | 3 2 1"),
        (&["10-11", "8-9"], "8 9 | 10 11"),
        (&["1-6 from the centre with aisle"], "5 3 1 | 2 4 6"),
        (&["1-4 from the centre", "6-8 even", "5-7 odd"], "7 5 | 3 1 2 4 | 6 8"),
        (&["101-103", "2-4 even", "1-3 odd"], "3 1 | 101 102 103 | 2 4"),
        (&["5-7 odd", "1-3 odd"], "1 3 | 5 7"),
        (&["W1-W2", "3-4", "1-2"], "W1 W2 | 1 2 | 3 4"),
    ] {
        let lines: Vec<String> = cells.iter().map(|seats| format!("A;{seats}\n")).collect();
        assert_eq!(drawn(&read(&format!("row;seats\n{}", lines.concat()))), format!("A: {row}"));
    }
}

#[test]
fn a_row_leaves_room_for_the_numbers_that_it_skips_if_other_rows_have_them() {
    let plan = read("row;seats\nA;1-4 | 5-8\nB;1-2 | 7-8\nC;1-2 | 101-102\n");
    let xs = |line: &Vec<(usize, Vec<Point>)>| line.iter().flat_map(|it| &it.1).map(|point| point.x).collect();
    let rows: Vec<Vec<i32>> = Layout::of(&plan.segments).lines.iter().map(xs).collect();
    assert_eq!(rows[1], [0, 1, 6, 7].map(|at| rows[0][at]));
    assert_eq!(rows[2], rows[0][2..6]);
}

#[test]
fn coordinates_are_read_with_any_marks_for_thousands_and_decimals() {
    for xs in [
        ["975.5", "1,000.5", "1,025.5"],
        ["1.000,5", "1.025,5", "1.050,5"],
        ["975,5", "1 000,5", "1 025,5"],
        ["975", "1,000", "1,025"],
        ["0,511", "1,022", "1,533"],
    ] {
        let plan = read(&format!("row;seat;x;y\nA;1;{};0\nA;2;{};0\nA;3;{};0\n", xs[0], xs[1], xs[2]));
        assert_eq!(listed(&plan), ["row A: 1 2 3"], "{xs:?}");
        assert_eq!(plan.segments[0].points, [0, 100, 200].map(|x| Point { x, y: 0 }), "{xs:?}");
    }
}

#[test]
fn another_spelling_or_a_missing_price_parts_neither_a_row_nor_a_section() {
    let header = "section,row,seat,category,price\n";
    let plan =
        read(&format!("{header}Stalls,A,1,Stalls,\nStalls,A,2,STALLS,40\nStalls,A,3,Stalls,\nSTALLS,B,1,Stalls,40\n"));
    assert_eq!(listed(&plan), ["Stalls, row A: 1 2 3", "STALLS, row B: 1"]);
    let changes = Changes::of(plan.segments, &stock(Vec::new()), false);
    assert_eq!(changes.segments.iter().map(|(_, it)| it.section.as_str()).collect::<Vec<_>>(), ["Stalls"; 2]);
    let dearer = read(&format!("{header}Stalls,A,1,Stalls,40\nStalls,A,2,Stalls,\nStalls,A,3,Stalls,50\n"));
    assert_eq!(Changes::of(dearer.segments, &stock(Vec::new()), false).faults[0].code, "other_price");
}

#[test]
fn labels_order_the_rows_of_a_section() {
    for (rows, order) in [
        ("C, D, A, B", "A B C D"),
        ("10, 2, 1, 2a", "1 2 2a 10"),
        ("AA, Z, A", "A Z AA"),
        ("B, A, BB, AA", "AA BB A B"),
        ("IX, V, IV, X", "IV V IX X"),
        ("Front, Middle, Back", "Front Middle Back"),
        ("R10, R9", "R9 R10"),
    ] {
        let map = drawn(&read(&format!("rows;seats\n{rows};1-2\n")));
        assert_eq!(map.replace(": 1 2", "").replace(';', ""), order);
    }
}

/// A row's label, its position, and the numbers of its seats with their x.
type Row<'a> = (&'a str, [i32; 2], &'a [(u32, i32)]);

/// Returns a pretix plan of one zone.
fn pretix(rows: &[Row<'_>]) -> Value {
    let rows = rows.iter().map(|(name, [x, y], seats)| {
        let seat = |(number, x): &(u32, i32)| json!({"seat_number": number.to_string(), "position": {"x": x, "y": 0}});
        json!({"row_number": name, "position": {"x": x, "y": y}, "seats": seats.iter().map(seat).collect::<Value>()})
    });
    let zone = json!({"name": "Stalls", "position": {"x": 10, "y": 10}, "rows": rows.collect::<Value>()});
    json!({"size": {"width": 400, "height": 300}, "zones": [zone]})
}

const PAIR: &[(u32, i32)] = &[(1, 0), (2, 25)];

#[test]
fn the_positions_of_rows_decide_their_drawing_and_their_rank() {
    let file = pretix(&[
        ("C", [0, 160], PAIR),
        ("B", [150, 130], &[(3, 0), (4, 25)]),
        ("B", [0, 130], PAIR),
        ("A", [0, 100], PAIR),
    ]);
    let plan = read(&file.to_string());
    assert_eq!((drawn(&plan).as_str(), plan.questions.len()), ("A: 1 2; B: 1 2 | 3 4; C: 1 2", 0));
    assert_eq!(listed(&plan), ["Stalls, row A: 1 2", "Stalls, row B: 1 2", "Stalls, row B: 3 4", "Stalls, row C: 1 2"]);
    assert_eq!(plan.segments[2].points, [Point { x: 600, y: 120 }, Point { x: 700, y: 120 }]);
    assert_eq!(read(&plan.to_json(Currency::USD)).segments, plan.segments);
}

#[test]
fn the_spacing_of_the_plan_bounds_that_of_a_row() {
    let aisles: &[(u32, i32)] = &[(1, 0), (2, 100), (3, 125), (4, 225)];
    let full: Vec<(u32, i32)> = (1..=5).map(|seat| (seat, seat as i32 * 25)).collect();
    let both = pretix(&[("A", [0, 0], aisles), ("B", [0, 30], &full)]);
    assert_eq!(drawn(&read(&both.to_string())), "A: 1 | 2 3 | 4; B: 1 2 3 4 5");
    assert_eq!(drawn(&read(&pretix(&[("A", [0, 0], aisles)]).to_string())), "A: 1 | 2 3 | 4");
}

#[test]
fn a_front_that_is_not_certain_is_a_question() {
    let mut file = pretix(&[("B", [0, 100], PAIR), ("A", [0, 130], PAIR)]);
    let asked = read(&file.to_string());
    assert_eq!(drawn(&asked), "A: 2 1; B: 2 1");
    assert!(asked.questions[0].message.ends_with("at the bottom of its drawing"), "{:?}", asked.questions);
    let chosen = read_with(&file.to_string(), &Options { front: Some(Front::Top), ..Options::default() });
    file["zones"][0]["areas"] = json!([{"position": {"x": 10, "y": 20}, "text": {"text": "Bühne"}}]);
    for plan in [chosen, read(&file.to_string())] {
        assert_eq!((drawn(&plan).as_str(), plan.questions.len()), ("B: 1 2; A: 1 2", 0));
    }
    let arena = "section,row,seat,x,y\nN,2,1,0,0\nN,2,2,1,0\nN,1,1,0,1\nN,1,2,1,1\nS,1,1,0,9\nS,1,2,1,9\nS,2,1,0,10\nS,2,2,1,10\n";
    let arena = read(arena);
    assert!(arena.questions[0].message.contains("middle"), "{:?}", arena.questions);
    assert_eq!(listed(&arena), ["N, row 1: 1 2", "N, row 2: 1 2", "S, row 1: 1 2", "S, row 2: 1 2"]);
}

#[test]
fn a_position_outside_the_plan_is_a_fault_with_its_cause() {
    let table = |x: &str| format!("row,seat,x,y\nA,1,1,1\nA,2,2,1\nA,3,3,1\nA,4,{x},1\n");
    for (file, code, words) in [
        (table("40000"), "outside_plan", "Seat 4 of row A, at x 40000.0"),
        (
            json!({"segments": [{"seats": ["1"], "positions": [[-1, 0]]}]}).to_string(),
            "outside_plan",
            "from 0 to 500000",
        ),
        (table("four"), "position", "“four” in the column x is no number"),
        (table(""), "position", "The seat has no x"),
    ] {
        let faults = read(&file).faults;
        assert!(faults.len() == 1 && faults[0].code == code && faults[0].message.contains(words), "{file}: {faults:?}");
    }
    let covered = read("row,seat,x,y\nA,1,1,1\nA,2,2,1\nB,1,1,1\n");
    assert!(covered.notes[0].contains("Seat 1 of row B lies on another seat") && covered.segments[0].points.is_empty());
}

#[test]
fn a_section_or_a_row_that_is_named_once_continues() {
    let expected = ["Stalls, row A: 1 2", "Stalls, row B: 1 2", "Circle, row C: 1 2"];
    for file in [
        "section,row,seats\nStalls,A,1-2\n,B,1-2\nCircle,C,1-2\n",
        "section,row,seats\nStalls,,\n,A,1-2\n,B,1-2\nCircle\n,C,1-2\n",
        "Zone,Seat Row,Seat Label\nStalls,A,1\n,,2\n,B,1\n,,2\nCircle,C,1\nCircle,,2\n",
    ] {
        let plan = read(file);
        assert_eq!(listed(&plan), expected, "{file}");
        assert!(plan.notes.concat().contains("continues the one above"), "{:?}", plan.notes);
    }
    let file = "section,row,seats\nStalls,A,1-2\n,B,1-2\n";
    assert_eq!(listed(&read_with(file, &Options { is_typed: true, ..Options::default() }))[1], "row B: 1 2");
    assert_eq!(listed(&read(&format!("{file}Box,,1-2\nn/a,C,1-2\n")))[2..], ["Box: 1 2", "row C: 1 2"]);
}

#[test]
fn a_merged_category_and_price_continue_within_their_section() {
    let file = "section,row,seats,category,price\nStalls,A,1-2,Front,50\n,B,1-2,,\n,C,1-2,,30\nStalls,D,1-2,,\n\
                Circle,A,1-2,Circle,20\nBox,,,,\n,A,1-2,,\n";
    let plan = read(file);
    let offers: Vec<_> = plan.segments.iter().map(|it| (it.offer.category.as_deref(), it.offer.price_minor)).collect();
    let (front, circle, none) = ((Some("Front"), Some(5_000)), (Some("Circle"), Some(2_000)), (None, None));
    assert_eq!(offers, [front, front, (None, Some(3_000)), none, circle, none]);
    assert!(plan.notes.concat().contains("Line 3 names no category or price, and takes those of line 2"));
}

#[test]
fn rows_that_are_not_listed_from_the_front_get_a_note_about_their_rank() {
    let sorted_as_text = read("section,row,seats\nStalls,1,1-2\nStalls,10,1-2\nStalls,2,1-2\n");
    assert!(sorted_as_text.notes[0].contains("Stalls, row 10 is offered before row 2"), "{:?}", sorted_as_text.notes);
    for file in [
        "row,seats,category\nC,1-2,Premium\nA-B,1-2,Standard\nC,3-4,Standard\n",
        "row,seats,price\nC,1-2,50\nA,1-2,30\n",
        "row,seats,rank\nC,1-2,1\nA,1-2,2\n",
    ] {
        assert_eq!(read(file).notes, Vec::<String>::new(), "{file}");
    }
}

#[test]
fn the_seats_of_a_horseshoe_are_neighbours_in_any_order_of_the_lines() {
    let points = ["0,0", "0,1", "0,2", "1,2", "2,2", "3,2", "3,1", "3,0"];
    for labels in [["1", "2", "3", "4", "5", "6", "7", "8"], ["7", "5", "3", "1", "2", "4", "6", "8"]] {
        let lines = [5, 0, 3, 7, 1, 6, 2, 4].map(|at| format!("A,{},{}\n", labels[at], points[at]));
        let plan = read(&format!("row,seat,x,y\n{}", lines.concat()));
        assert_eq!(listed(&plan), [format!("row A: {}", labels.join(" "))]);
    }
}

#[test]
fn one_number_for_each_row_is_a_question() {
    let file = "section,row,seats\nStalls,A,3\nStalls,B,4\nCircle,A,1-2\nCircle,B,7\n";
    let answered = |seat_counts| read_with(file, &Options { seat_counts, ..Options::default() });
    let asked = answered(None);
    assert!(asked.questions[0].message.ends_with("Read as: seats 1–3"), "{:?}", asked.questions);
    let sizes = [asked, answered(Some(true)), answered(Some(false))].map(|plan| (plan.seats(), plan.questions.len()));
    assert_eq!(sizes, [(10, 2), (10, 0), (5, 0)]);
    let single = read("row,seat\nA,3\nB,4\n");
    assert_eq!((single.seats(), single.questions.len()), (2, 0));
}

#[test]
fn blocked_seats_are_kept_back() {
    for (file, kept) in [
        ("row,seat,blocked\nA,1,\nA,2,x\nA,3,no\nA,4,camera\n", 0b1010),
        ("row,seat,status\nA,1,Available\nA,2,BLOCKED\nA,3,\nA,4,House seat\n", 0b1010),
        ("row,seat,for sale\nA,1,yes\nA,2,no\nA,3,yes\nA,4,no\n", 0b1010),
        ("row,seat,available\nA,1,yes\nA,2,Blocked\nA,3,open\nA,4,on hold\n", 0b1010),
        ("row,seats,category,price\nA,1-4,Blocked,0\n", 0b1111),
        ("row,seats,category,price\nA,1-4,Reserved,9\n", 0),
        ("row,seats,blocked\nA,1-4,2-3\n", 0b0110),
        ("row,seats,blocked\nA,1-4,yes\n", 0b1111),
    ] {
        let plan = read(file);
        assert_eq!((plan.segments[0].kept, plan.questions.len(), &plan.unread), (kept, 0, &None), "{file}");
        assert_eq!(read(&plan.to_json(Currency::USD)).segments, plan.segments);
    }
    for column in ["status", "available"] {
        assert!(read(&format!("row,seat,{column}\nA,1,VIP\n")).questions[0].message.contains("“VIP” is not known"));
    }
    for mark in ["1", "5-6"] {
        assert_eq!(read(&format!("row,seats,blocked\nA,1-4,{mark}\n")).faults[0].code, "blocked");
    }
}

/// Returns a show with one category and the seats of a plan.
fn stock(segments: Vec<Segment>) -> Stock {
    let categories = vec![ShowCategory { name: "Stalls".into(), price_minor: 4_000, is_standing: false }];
    Stock { currency: Currency::USD, categories, segments }
}

#[test]
fn the_segments_of_a_row_share_a_rank_and_its_middle() {
    let changes = Changes::of(read("row,seats\nA,1-10 | 11-20\nB,1-6\n").segments, &stock(Vec::new()), false);
    let found: Vec<_> = changes.segments.iter().map(|(_, it)| (it.offer.rank, it.middle, it.best)).collect();
    assert_eq!(found, [(Some(0), Some(10), Some(9)), (Some(0), Some(-1), Some(0)), (Some(2), Some(2), Some(2))]);
}

#[test]
fn coordinates_move_the_seats_of_a_show_only_if_the_plan_has_them_all() {
    let stock = stock(read("row,seats,category\nA,1-3,Stalls\n").segments);
    let changes = |lines: &str| Changes::of(read(&format!("row,seat,x,y\n{lines}")).segments, &stock, false);
    let parted = changes("A,1,1,1\nA,2,2,1\nA,3,5,1\n");
    assert_eq!((parted.known_seats, parted.seats(), parted.faults.len()), (3, 0, 0));
    assert_eq!(parted.moved, [(0, [0, 100, 400].map(|x| Point { x, y: 0 }).to_vec())]);
    let partial = changes("A,1,1,1\nA,2,2,1\n");
    assert!(partial.moved.is_empty() && partial.notes[0].contains("lacks seat 3 of row A"), "{:?}", partial.notes);
}

#[test]
fn seats_beyond_the_size_of_a_pretix_plan_get_a_note() {
    let plan = read(&pretix(&[("A", [380, 0], PAIR)]).to_string());
    assert_eq!((plan.faults.len(), plan.seats()), (0, 2));
    assert!(plan.notes.iter().any(|note| note.starts_with("Seats beyond the size")), "{:?}", plan.notes);
}

#[test]
fn a_table_and_a_pretix_plan_keep_the_same_categories_back() {
    for (category, kept) in [("Blocked", 1), ("Not available", 1), ("Stalls", 0)] {
        let mut drawn = pretix(&[("A", [0, 0], PAIR)]);
        drawn["zones"][0]["rows"][0]["seats"][0]["category"] = json!(category);
        for file in [drawn.to_string(), format!("Category,Sector,Row,Number\n{category},East,1,1\n")] {
            assert_eq!(read(&file).segments.iter().map(|it| it.kept.count_ones()).sum::<u32>(), kept, "{file}");
        }
    }
}
