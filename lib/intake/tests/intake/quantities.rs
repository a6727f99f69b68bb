//! Lines for several tickets, and seats that a file has twice.

use holdfast_intake::file::Listing;
use holdfast_intake::file::columns::Column;
use holdfast_intake::file::tickets::{Columns, Options};

use crate::outcome::{options, read_with};

fn listing(text: &str) -> Listing {
    read_with(text.as_bytes(), &options()).unwrap()
}

/// Returns each ticket's line and seat, or the line and the code of its fault.
fn seats(text: &str) -> Vec<String> {
    let lines = listing(text).lines.into_iter().map(|line| match line.ticket {
        Ok(ticket) => format!("{}:{}", line.number, ticket.seat.unwrap_or_default()),
        Err(faults) => format!("{} {}", line.number, faults[0].code),
    });
    lines.collect()
}

#[test]
fn a_range_or_list_of_seats_is_a_ticket_for_each() {
    let file = "Event,Section,Row,Seat,Price\nOwls,109,22,1-10,122.00\nOwls,109,23,\"1,2,3\",122.00\n";
    let read = listing(file);
    assert_eq!((read.tickets().count(), read.wrong().count()), (13, 0));
    assert!(read.tickets().all(|(_, ticket)| ticket.price.plain() == "122.00"));
    assert_eq!(read.notes, ["Line 2 is 10 tickets, at 122.00 USD each"]);
    assert_eq!(seats(file)[9..], ["2:10", "3:1", "3:2", "3:3"]);
    assert_eq!(seats("title,price,quantity,seat\nPair,90,2,5-6\nSingle,45,1,7\n"), ["2:5", "2:6", "3:7"]);
}

#[test]
fn a_brokers_feed_is_a_ticket_for_each_seat() {
    let feed = "Event,Quantity,Section,Row,SeatFrom,SeatThru,Cost,TicketID\n\
        Owls,4,109,22,3,6,122.00,5001\nOwls,1,109,23,14,14,80.00,5002\nOwls,3,110,1,1,5,80.00,5003\nOwls,2,Lawn,,,,30.00,5004\n";
    let columns = Columns::Named(vec![(Column::Price, "Cost".into())]);
    let read = read_with(feed.as_bytes(), &Options { columns, ..options() }).unwrap();
    let tickets: Vec<_> =
        read.tickets().map(|(_, ticket)| (ticket.external_id.as_deref().unwrap(), ticket.seat.as_deref())).collect();
    let seated = [
        ("5001/3", "3"),
        ("5001/4", "4"),
        ("5001/5", "5"),
        ("5001/6", "6"),
        ("5002", "14"),
        ("5003/1", "1"),
        ("5003/3", "3"),
        ("5003/5", "5"),
    ];
    assert_eq!(tickets[..8], seated.map(|(id, seat)| (id, Some(seat))));
    assert_eq!(tickets[8..], [("5004/1", None), ("5004/2", None)]);
}

#[test]
fn a_quantity_must_agree_with_the_seats() {
    let line = |cells: &str| seats(&format!("title;price;quantity;seat;seat from;seat thru\nGala;20;{cells}\n"));
    assert_eq!(line("2;GA;;"), ["2:GA", "2:GA"]);
    assert_eq!(line("2;;0;0"), ["2:0", "2:0"]);
    for (cells, code) in [
        ("3;5-6;;", "quantity"),
        ("1;5-6;;", "quantity"),
        ("4;7;;", "quantity"),
        ("3;;3;6", "quantity"),
        ("0;7;;", "invalid"),
        ("1001;;;", "invalid"),
        ("some;;;", "invalid"),
        (";;A1;B4", "invalid"),
        (";;;4", "invalid"),
        (";12-3;;", "ambiguous"),
    ] {
        assert_eq!(line(cells), [format!("2 {code}")], "{cells}");
    }
}

#[test]
fn the_second_ticket_for_a_seat_is_rejected_and_names_the_first() {
    let file = "id,event,title,price,row,seat\na1,Gala,Stalls,5,b,3\na2,Gala,Stalls,5,b,4\n";
    let twice = listing(&format!("{file}a3,gala,Front,6,B,03\n"));
    let wrong: Vec<_> = twice.wrong().map(|wrong| (wrong.line, wrong.message)).collect();
    assert_eq!(wrong, [(4, "Seat 03 is the same seat as on line 2".to_string())]);
    assert_eq!(seats(&format!("{file}a3,Gala,Stalls,5,b,4-5\n"))[2..], ["4 seat_twice", "4:5"]);
    let others = "a1,Gala,Stalls,5,b,3\na4,Gala,Lawn,5,b,GA\na5,Gala,Lawn,5,b,GA\na6,Opera,Stalls,5,b,3\n";
    assert_eq!(listing(&format!("{file}{others}")).wrong().count(), 0);
    let rowless = listing("title;price;seat\nGala;5;3\nGala;5;3\n");
    assert_eq!((rowless.tickets().count(), &rowless.notes[0][..]), (2, "The lines 2 and 3 are for the same seat"));
}
