//! Lists of tickets that were sold elsewhere, as people save them.

use holdfast_intake::file::Limits;
use holdfast_intake::moment::{self, Expected, Zone};
use holdfast_intake::sales::{self, Date, Field, House, HouseCategory, Options, Run, Sale, SalesList};
use holdfast_ledger::command::ImportStock;
use holdfast_ledger::id::{CategoryId, Id, TicketId};

/// A run in Berlin on 3 February, twice on 4 February, and on 2 March 2035.
fn run() -> Run {
    let zone = Zone::read("Europe/Berlin").expect("a zone");
    let date = |text: &str| Date {
        id: format!("show {text}"),
        starts_ms: moment::read(text, Expected { zone: Some(&zone), order: None }).expect("a time"),
        zone: zone.clone(),
    };
    let dates = ["2035-02-03 19:30", "2035-02-04 15:00", "2035-02-04 19:30", "2035-03-02 19:30"].map(date).to_vec();
    let currency = "EUR".parse().expect("a currency");
    let (categories, add_ons) = (vec!["Lawn".into(), "Locker".into()], vec!["Locker".into()]);
    Run { name: "Hamlet".into(), currency, dates, own: 0, dearest_minor: 4000, categories, add_ons }
}

pub fn read_with(file: &[u8], options: &Options) -> SalesList {
    sales::read(file, &run(), options, Limits::PLAN_UPLOAD).expect("a list")
}

pub fn read(file: &str) -> SalesList {
    read_with(file.as_bytes(), &Options::default())
}

/// Returns the warnings, and the doubts other than those about a few texts that may be dates.
pub fn warnings(list: &SalesList) -> Vec<String> {
    let doubts = list.doubts.iter().map(|doubt| &doubt.text).filter(|text| !text.ends_with("name other dates"));
    doubts.chain(&list.warnings).cloned().collect()
}

/// Returns each ticket as `date|order|barcode|name|row and seat|price`.
pub fn tickets(list: &SalesList) -> Vec<String> {
    assert!(list.faults.is_empty(), "{:?}", list.faults);
    let text = |text: &Option<String>| text.clone().unwrap_or_default();
    let words = |it: &Sale| {
        let [order, barcode, row, seat] = [&it.order, &it.barcode, &it.row, &it.seat].map(text);
        let cancelled = if it.is_cancelled {
            " cancelled"
        } else if it.is_left_out {
            " left out"
        } else {
            ""
        };
        format!("{}|{order}|{barcode}|{}|{row}{seat}|{}{cancelled}", it.date, it.name, it.price_minor)
    };
    list.sales.iter().map(words).collect()
}

#[test]
fn a_list_has_the_same_tickets_however_it_is_saved() {
    let german = "Verkäufe\nStand: 1.1.2035\n\nBestellnummer;Barcode;Vorname;Name;Datum;Beginn;Reihe;Platz;Preis\n\
        17;0012345;Jörg;Müller;03.02.2035;19:30;A;1;40,00 €\n18;0012346;Ada;King;04.02.2035;15:00;B;2;25,50 €\nSumme;;;;;;;;65,50 €\n";
    let tabs = "Order #\tBarcode\tFirst name\tLast name\tOrder date\tEvent date\tRow\tSeat\tTotal\r\n\
        17\t=\"0012345\"\tJörg\tMüller\t1/1/2035\t2/3/2035 7:30 PM\tA\t1\t40\r\n\
        18\t'0012346\tAda\tKing\t1/1/2035\t2/4/2035 3:00 PM\tB\t2\t25.50\r\n";
    let plain = "order,barcode,name,starts_at,row,seat,price\n\
        17,0012345,Jörg Müller,2035-02-03,A,1,40\n18,0012346,Ada King,2035-02-04T14:00:00Z,B,2,25.5\n";
    let utf16 = [0xff, 0xfe].into_iter().chain(tabs.encode_utf16().flat_map(u16::to_le_bytes)).collect();
    let windows = encoding_rs::WINDOWS_1252.encode(german).0.into_owned();
    for file in [plain.into(), german.into(), windows, tabs.into(), utf16] {
        let expected = ["0|17|0012345|Jörg Müller|A1|4000", "1|18|0012346|Ada King|B2|2550"];
        assert_eq!(tickets(&read_with(&file, &Options::default())), expected, "{}", String::from_utf8_lossy(&file));
    }
}

#[test]
fn a_total_is_shared_among_its_tickets() {
    let of_line = read("name,row,seats,total,status\nAda,A,1-3,100,Paid\nBo,A,4,-30,Refunded\n");
    assert_eq!(tickets(&of_line), ["0|||Ada|A1|3334", "0|||Ada|A2|3333", "0|||Ada|A3|3333", "0|||Bo|A4|0 cancelled"]);
    let of_order = read("order,quantity,order total\n7,1,90\n7,2,90\n8,1,20\n");
    assert_eq!(tickets(&of_order), ["0|7||||3000", "0|7||||3000", "0|7||||3000", "0|8||||2000"]);
}

#[test]
fn a_wrong_line_names_its_cause() {
    for (line, words) in [
        ("1,4.00638E+12,2035-02-03,1,Hamlet,", "the spreadsheet has shortened"),
        ("1,123,2035-02-03,1,Hamlet,", "4 to 200 characters"),
        ("1,1234,2035-02-03,2,Hamlet,", "One barcode admits one person"),
        ("1,1234,2035-02-04,1,Hamlet,", "at 15:00 and 19:30. Add the time of day"),
        ("1,1234,2035-02-03 19:00,1,Hamlet,", "That day has one at 19:30"),
        ("1,1234,2035-01-01,1,Hamlet,", "has no date on"),
        ("1,1234,02/03/2035 19:30,1,Hamlet,", "02/03/2035"),
        ("1,1234,,1,Hamlet,", "has no date"),
        ("1,1234,2035-02-03,1,Medea,", "is for “Medea”"),
        ("1,1234,2035-02-03,1,Hamlet,maybe", "“maybe” is not known"),
        ("Printed by Ada,,,,,", "only one value"),
    ] {
        let list = read(&format!("order,barcode,date,quantity,event,status\n{line}\n2,5678,3 Feb 2035,1,Hamlet,\n"));
        let [fault] = &list.faults[..] else { panic!("{line}: {:?}", list.faults) };
        assert!(fault.line == 2 && fault.message.contains(words), "{line}: {fault:?}");
    }
}

#[test]
fn columns_can_be_named_and_left_out() {
    let options =
        Options { columns: vec![(Field::Name, "who".into()), (Field::Barcode, String::new())], ..Options::default() };
    let list = read_with(b"Who,Ticket number,Notes\nAda,1,x\n", &options);
    assert_eq!(tickets(&list), ["0|||Ada||0"]);
    assert_eq!(list.unread.as_deref(), Some("Columns that are not read: “Ticket number”, “Notes”"));
}

#[test]
fn barcodes_that_may_have_lost_their_zeros_get_a_note() {
    let has_note = |file: &str| read(file).notes.iter().any(|note| note.contains("“98765” on line 3"));
    assert!(has_note("barcode\n123456\n98765\n234567\n"));
    assert!(!has_note("barcode\n012345\n98765\n234567\n"));
}

fn id(number: u32) -> Id {
    Id::mint(0, 1, number)
}

/// Returns a house with standing room, and the seats A1 and B1 in the stalls and A1 in the circle.
fn house() -> House {
    let category = |number, name: &str, price: &str, is_standing| HouseCategory {
        id: CategoryId(id(number)),
        name: name.into(),
        prices: vec![price.into()],
        is_standing,
        is_add_on: false,
    };
    let mut house = House::new(vec![category(0, "Seats", "Child", false), category(1, "Floor", "Early bird", true)]);
    for (number, seat) in [(2, ["Stalls", "A", "1"]), (3, ["Circle", "A", "1"]), (4, ["Stalls", "B", "1"])] {
        house.add_seat(seat, TicketId(id(number)), CategoryId(id(0)));
    }
    house
}

#[test]
fn a_cell_has_a_whole_place_or_several() {
    let (house, seat) = (house(), |number| Ok(ImportStock::Seat(TicketId(id(number)))));
    let places = |cell: &str| {
        let list = read(&format!("name,seat\nAda,\"{cell}\"\n"));
        list.sales.iter().map(|sale| house.place(sale).map_err(|error| error.code)).collect::<Vec<_>>()
    };
    for cell in
        ["Row B, Seat 1", "Stalls - B - 1", "Reihe B | Platz 01", "Seat 1, Row B", "Stalls B1", "Rivi B paikka 1"]
    {
        assert_eq!(places(cell), [seat(4)], "{cell}");
    }
    for cell in ["Circle, Row A, Seat 1, Circle, Row A, Seat 1", "Circle A 1; Circle A 1"] {
        assert_eq!(places(cell), [seat(3), seat(3)], "{cell}");
    }
    assert_eq!(places("Stalls Row B, Seats 1-2"), [seat(4), Err("unknown_seat")]);
    assert_eq!(places("Row A, Seat 1"), [Err("ambiguous")]);
    for cell in ["Circle B 1", "Row B, Seat 2, Seat 1"] {
        assert_eq!(places(cell), [Err("unknown_seat")], "{cell}");
    }
}

#[test]
fn unread_places_of_the_plan_are_questioned() {
    let answer = |file: &str| house().seat_doubt(&read(file).place_columns).map(|doubt| doubt.answers[0].text.clone());
    assert_eq!(answer("name,Info\nAda,Stalls/B/1\n").as_deref(), Some("“Info” names the seats."));
    assert_eq!(answer("name,Rivi,Paikka\nAda,B,1\n").as_deref(), Some("“Rivi” is the row, and “Paikka” the seat."));
    assert_eq!(answer("name,Age,Note\nAda,41,Gate 7\n"), None);
}

#[test]
fn a_place_is_found_or_its_choices_are_named() {
    let house = house();
    let place = |cells: &str| {
        let list = read(&format!("name,category,section,row,seat\nAda,{cells}\n"));
        house.place(&list.sales[0]).map_err(|error| error.code)
    };
    let (seat, standing) =
        (|number| Ok(ImportStock::Seat(TicketId(id(number)))), ImportStock::Category(CategoryId(id(1))));
    assert_eq!([place(",circle,a,01"), place("Circle,,A,1"), place(",,,B1")], [seat(3), seat(3), seat(4)]);
    assert_eq!(place(",,A,circle-A-1"), seat(3));
    assert_eq!([place(",,Circle Row A,1"), place(",,B,Seat 1"), place(",,B,B1")], [seat(3), seat(4), seat(4)]);
    assert_eq!([place("floor,,,GA"), place("Early bird,,,"), place("Floor,,,0")], [Ok(standing); 3]);
    let faults = [",,A,1", ",Circle,B,1", ",,C,1", "VIP,,,"].map(|cells| place(cells).expect_err("no place"));
    assert_eq!(faults, ["ambiguous", "unknown_section", "unknown_seat", "unknown_category"]);
}

#[test]
fn agencies_reports_have_several_tables_masked_cards_and_ranges_of_seats() {
    let header = "Ticket ID,Event Start Date,Attendee L Name,Attendee F Name,Card Number,Admission Level,Price";
    let tables = format!(
        "Holders,,,,,,\n\nTo collect,,,,,,\n{header}\n7001,2/3/35 19:30,King,Ada,****1111,Floor,10\n\n\
         By post,,,,,,\n{header}\nNone,,,,,,\n\nPrinted,,,,,,\n{header}\n7002,2/4/35 15:00,King,Ada,****1111,Floor,15\n"
    );
    assert_eq!(tickets(&read(&tables)), ["0||7001|Ada King||1000", "1||7002|Ada King||1500"]);
    let ranges = "Order #,Pickup First Name,Pickup Last Name,Performance Date,# of Seats,Row,Start,End,Total Price,Status\n\
        T1,Ada,King,2035-02-03 7:30 PM,2,C,5,6,38.00,CHARGED\nT2,Bo,Lee,2035-02-03 7:30 PM,1,GA,,,19.00,CHARGED\n";
    assert_eq!(tickets(&read(ranges)), ["0|T1||Ada King|C5|1900", "0|T1||Ada King|C6|1900", "0|T2||Bo Lee|GA|1900"]);
}
