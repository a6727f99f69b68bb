//! Lists that come back from another program: what it has changed in them must not be on sale.

use holdfast_intake::file::Listing;
use holdfast_intake::text::guard_formula;

use crate::book::{BOOK, row, sheet, workbook};
use crate::outcome::{options, read_with};

/// Returns the titles of the tickets, and each rejected line with the code of its first fault.
fn outcome(listing: &Listing) -> (Vec<String>, Vec<(u64, &'static str)>) {
    let titles = listing.tickets().map(|(_, ticket)| ticket.title.clone()).collect();
    let wrong = listing.lines.iter().filter_map(|line| Some((line.number, line.ticket.as_ref().err()?[0].code)));
    (titles, wrong.collect())
}

fn read(text: &str) -> (Vec<String>, Vec<(u64, &'static str)>) {
    outcome(&read_with(text.as_bytes(), &options()).expect("a list"))
}

#[test]
fn a_sold_ticket_is_not_on_sale_again() {
    // The file of a seller's sales.
    let sales = "\u{feff}event,starts,venue,section,row,seat,title,price,earned,refunded,currency,state,sold,order\r\n\
        Gala,2031-07-25 19:30,Berlin,A,2,5,Gala,45.50,45.50,0.00,EUR,sold,2031-05-01T10:56:49.324Z,00000R\r\n\
        Gala,2031-07-25 19:30,Berlin,A,2,6,Gala,45.50,0.00,45.50,EUR,refunded,2031-05-01T10:56:49.324Z,00000S\r\n";
    assert_eq!(read(sales), (vec![], vec![(2, "sold"), (3, "sold")]));
    for (column, sold, free) in [
        ("Status", "SOLD", "available"),
        ("status", "Sold - paid", "Not yet sold"),
        ("status", "not paid, sold", "unsold"),
        ("Status", "verkauft (bar)", "noch nicht verkauft"),
        ("state", "SOLD_OUT", "to be sold"),
        ("Verkauft", "x", "nein"),
        ("sold", "yes", "n/a"),
        ("Sold to", "Ann", ""),
    ] {
        let (titles, wrong) = read(&format!("title;price;{column}\nOper;20;{sold}\nGala;20;{free}\n"));
        assert_eq!((titles, wrong), (vec!["Gala".to_string()], vec![(2, "sold")]), "{column}");
    }
    // A state of the United States, the number of sold tickets, and tickets that are not sold.
    for (column, other) in [
        ("state", "CA"),
        ("sold", "35"),
        ("sold", "35.0"),
        ("sold", "0.0"),
        ("Sold", "0,00 €"),
        ("Sold?", "not yet"),
        ("Verkauft", "noch nicht"),
        ("Verkauft am", "--"),
    ] {
        assert_eq!(read(&format!("title;price;{column}\nGala;20;{other}\n")).0, ["Gala"], "{column} {other}");
    }
}

#[test]
fn a_guarded_formula_is_read_back_as_it_was_typed() {
    for name in ["=LOVE", "+44", "@home", "-B", "'=1+1", "'74 Reunion", "Gala"] {
        let guarded = guard_formula(name);
        assert!(!guarded.starts_with(['=', '+', '-', '@']), "{guarded}");
        assert_eq!(read(&format!("title,price\n{guarded},20\n")).0, [name]);
    }
}

#[test]
fn dates_with_day_and_month_swapped_are_rejected() {
    let read = |dates: &[&str]| {
        let lines = dates.iter().map(|date| ["Proms", "=20", "London", *date]);
        let cells = [["Title", "Price", "Venue", "Date"]].into_iter().chain(lines);
        let rows: Vec<String> = (1..).zip(cells).map(|(number, cells)| row(number, "", &cells)).collect();
        let book = workbook(BOOK, [&sheet("", &[], ""), &sheet("", &rows, "")]);
        outcome(&read_with(&book, &options()).expect("a list")).1
    };
    // 7 May, 5 May and 25 July 2027, each at 19:30.
    let [may, same, july] = ["@46514.8125", "@46512.8125", "@46593.8125"];
    assert_eq!(read(&[may, same, "25/07/2027 19:30"]), [(2, "ambiguous")]);
    assert_eq!(read(&["07/25/2027 7:30 PM", may]), [(3, "ambiguous")]);
    assert_eq!(read(&["25/07/2027 7:30 pm", may]), [(3, "ambiguous")]);
    assert!(read(&[may, july, "25/07/2027 19:30"]).is_empty(), "the spreadsheet knows this order");
    assert!(read(&[may, "25/07/2027, 19:30 Uhr"]).is_empty(), "no spreadsheet takes this for a date");
}

#[test]
fn the_sums_of_spreadsheets_are_no_tickets() {
    let events =
        "event,price,seat\nGala,20,1\nGala,20,2\nGala Total,40,\nOpera,30,1\nOpera Total,30,\nGrand Total,70,\n";
    let (titles, wrong) = read(events);
    assert_eq!(titles, ["Gala", "Gala", "Opera"]);
    assert_eq!(wrong, [(4, "total"), (6, "total"), (7, "total")]);
    for sum in ["Ergebnis", "Oper Ergebnis", "Total Oper", "GENEL TOPLAM:", "Totale"] {
        assert_eq!(read(&format!("Titel;Preis\nOper;20\n{sum};20\nPause;5\n")).1, [(3, "total")], "{sum}");
    }
    let films = "title,price,seat\nEclipse,20,1\nTotal Eclipse,20,2\n";
    assert_eq!(read(films).0, ["Eclipse", "Total Eclipse"]);
    let festival = "event,title,price\nJazzfest,Friday,30\nJazzfest,Jazzfest total,50\nJazzfest,Sunday,30\n";
    assert_eq!(read(festival).0, ["Friday", "Jazzfest total", "Sunday"]);
}
