//! Seating plans, as tables and as JSON.

use std::collections::BTreeSet;

use holdfast_intake::file::Limits;
use holdfast_intake::plan::{self, Changes, Offer, Options, Plan, Segment, ShowCategory, Stock};
use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::SEGMENT_SEATS_MAX;
use holdfast_ledger::money::Currency;

use super::{Outcome, Target, bytes_of, reason};

/// Fewer seats than a node takes, so that ranges do not use up the run.
const LIMITS: Limits = Limits { lines: 5_000, ..Limits::PLAN_UPLOAD };

pub const PLAN: Target = Target {
    name: "seating-plan",
    seeds: || {
        bytes_of(&[
            "section;rows;seats;category;price;rank\nStalls;A–C, E;1-4 | 5-8;Front;40;1\nCircle;1;1-6 from the centre;Back;25,50;\n",
            "row,seat,aisle after,numbering\nA,1,,\nA,3,yes,\nA,2a,,\nB,5 3 1 2 4,,\nC,W1-W7 odd,,\nD,A-D,,listed\n",
            "zone,seat row,seats,blocked\nStalls,,,\n,A,12,2-3\n,B,14,\n",
            "section,row,seat,x,y,status\nN,1,1,0,0,\n,,2,1,0,blocked\n,2,1,0.5,1,\n",
            "Event,Quantity,Section,Row,SeatFrom,SeatThru,Price\nOwls,4,109,22,3,6,122.00\nOwls,3,109,23,1,5,80\n",
            r#"{"segments":[{"line":2,"section":"A","row":"1","seats":["1","2"],"category":"I","price":"40.00","rank":3},{"seats":["7"]}]}"#,
            r#"{"zones":[{"name":"A","areas":[{}],"rows":[{"row_number":"1","seats":[{"seat_number":"1","position":{"x":0,"y":0},"category":"I"},
{"seat_number":2,"position":{"x":25.5,"y":1},"category":"I"},{"seat_number":"3","position":{"x":99,"y":0},"category":""}]}]}]}"#,
        ])
    },
    tokens: ",¦;¦|¦\"¦\n¦ ¦-¦–¦..¦ to ¦/¦&¦(¦)¦é¦İ¦\u{301}¦\u{200d}¦٤¦0¦01¦A¦z¦AA¦1-128¦ odd¦even ¦ from the centre¦centre¦odd-even¦quantity¦\
        null¦1e308¦-1e308¦[]¦{}¦\\u0000¦\\ud800",
    run,
};

fn read(input: &[u8]) -> Result<Plan, String> {
    let plan = plan::read(input, Currency::USD, &Options::default(), LIMITS).map_err(reason)?;
    plan.faults.first().map(|fault| format!("{} {}", fault.code, fault.field)).map_or(Ok(plan), Err)
}

fn run(input: &[u8]) -> Outcome {
    let plan = read(input)?;
    let mut seats = BTreeSet::new();
    for Segment { section, row, seats: labels, .. } in &plan.segments {
        assert!((1..=SEGMENT_SEATS_MAX).contains(&labels.len()));
        for label in labels {
            assert!(
                seats.insert([section, row, label].map(|text| normalised(text))),
                "{section} {row} {label} is there twice"
            );
        }
    }
    assert!(plan.rows().count() > 0 && seats.len() <= LIMITS.lines);
    let sent = read(plan.to_json(Currency::USD).as_bytes()).expect("a node accepts what a client has read");
    assert_eq!(sent.segments, plan.segments);

    let only = ShowCategory { name: "I".into(), price_minor: 4_000, is_standing: false };
    let empty = Stock { currency: Currency::USD, categories: vec![only], segments: Vec::new() };
    let Changes { categories, segments, faults, .. } = Changes::of(sent.segments, &empty, true);
    if !faults.is_empty() {
        return Ok(());
    }
    let added = |(at, segment): (usize, Segment)| Segment {
        offer: Offer { category: Some(categories[at].name.clone()), ..segment.offer },
        ..segment
    };
    let full = Stock { segments: segments.into_iter().map(added).collect(), categories, ..empty };
    let again = Changes::of(plan.segments, &full, true);
    assert_eq!(
        (again.known_seats, again.faults.len()),
        (seats.len(), 0),
        "a repeated import adds nothing: {:?}",
        again.faults
    );
    Ok(())
}
