//! Lists of sales in the shapes that other ticket systems export. All people and values are invented.

use holdfast_intake::file::Limits;
use holdfast_intake::sales::{Field, Options, SalesList, Table, shows_sales};
use holdfast_ledger::money::Currency;

use crate::book::{BOOK, row, sheet, workbook};
use crate::sales::{read, read_with, tickets, warnings};

fn naming(field: Field, header: &str) -> Options {
    Options { columns: vec![(field, header.into())], ..Options::default() }
}

fn has(texts: &[String], words: &str) -> bool {
    texts.iter().any(|text| text.contains(words))
}

/// Returns the tickets of a list that causes no warning.
fn certain(list: &SalesList) -> Vec<String> {
    assert_eq!(warnings(list), [""; 0]);
    tickets(list)
}

#[test]
fn an_order_has_its_quantity_and_a_yes_cancels_it() {
    let orders = "Order ID,Total paid,Tickets purchased,Order items,Order cancelled,Refunded amount,Name,Event ID\n\
        61,40.00,2,2 x Floor,0,0.00,Ada King,7\n62,20.00,1,1 x Floor,1,20.00,Cy Gone,7\n63,5.00,0,Donation,0,0.00,Di Kind,7\n";
    let expected = ["0|61||Ada King||2000", "0|61||Ada King||2000", "0|62||Cy Gone||0 cancelled"];
    assert_eq!(certain(&read(orders)), expected);
    assert_eq!(certain(&read_with(orders.as_bytes(), &naming(Field::Status, "Order cancelled"))), expected);
    assert_eq!(certain(&read(&orders.replace(",1,20.00,Cy", ",1.0,20.00,Cy"))), expected);
    assert!(has(&read(orders).notes, "quantity of 0 are left out, as on line 4"));
}

#[test]
fn void_declined_and_invited_people_get_no_ticket() {
    let void = "Number,Ticket,Ticket Full Name,Ticket Email,Void Status,Order Reference,Order Name,Order Email\n\
        1,Floor,Bo Lee,bo@example.com,,QW7E,Ada King,ada@example.com\n2,Floor,,,,QW7E,Ada King,ada@example.com\n\
        3,Floor,Cy Gone,,voided,ZX4C,Cy Gone,cy@example.com\n";
    let list = read(void);
    assert_eq!(certain(&list), ["0|QW7E||Bo Lee||0", "0|QW7E||Ada King||0", "0|ZX4C||Cy Gone||0 cancelled"]);
    assert_eq!([0, 1].map(|at| list.sales[at].email.as_deref()), [Some("bo@example.com"), Some("ada@example.com")]);
    let guests = read("name,approval_status\nAda,approved\nCy,declined\nDi,invited\nEd,pending_approval\n");
    assert_eq!(certain(&guests), ["0|||Ada||0", "0|||Cy||0 cancelled", "0|||Di||0 left out", "0|||Ed||0 left out"]);
    assert!(has(&guests.notes, "only invited are left out, as on line 4"));
}

#[test]
fn of_two_headers_the_one_whose_values_fit_is_read() {
    let series = "Order code,Status,Date,Start date,Attendee name,Ticket secret,Invoice address name\n\
        QX7YP,paid,Hamlet,2035-03-02 19:30:00,,k3vq8w2m,Ada King\n";
    assert_eq!(certain(&read(series)), ["3|QX7YP|k3vq8w2m|Ada King||0"]);
    for kind in ["7", "7001"] {
        let attendees =
            format!("ID,First Name,Last Name,Status,Ticket ID,Public ID\n1,Ada,King,ACTIVE,{kind},A-K3VQ8W2\n");
        assert_eq!(certain(&read(&attendees)), ["0||A-K3VQ8W2|Ada King||0"]);
    }
}

#[test]
fn seats_and_surnames_are_read_unless_the_user_chooses_otherwise() {
    let file = "Order ID,Attendee first name,Attendee Surname,Buyer first name,Buyer Surname,Seating location 1,\
        Seating location 2,Seating location 3\n11,Bo,Lee,Ada,King,Stalls,B,7\n11,,,Ada,King,Stalls,B,8\n";
    assert_eq!(tickets(&read(file)), ["0|11||Bo Lee|B7|0", "0|11||Ada King|B8|0"]);
    let columns = vec![(Field::FirstName, "Buyer first name".into()), (Field::of_name("seat").unwrap(), String::new())];
    assert_eq!(tickets(&read_with(file.as_bytes(), &Options { columns, ..Options::default() })), ["0|11||Ada||0"; 2]);
}

#[test]
fn the_sheet_with_barcodes_is_preferred() {
    let orders = [row(1, "", &["Order code", "Name", "Positions"]), row(2, "", &["QX7YP", "Ada King", "2"])];
    let positions = [["Order code", "Ticket secret"], ["QX7YP", "k3vq1"], ["QX7YP", "k3vq2"]];
    let positions: Vec<String> = (1..).zip(positions).map(|(number, cells)| row(number, "", &cells)).collect();
    let list = read_with(&workbook(BOOK, [&sheet("", &positions, ""), &sheet("", &orders, "")]), &Options::default());
    assert_eq!(certain(&list), ["0|QX7YP|k3vq1|||0", "0|QX7YP|k3vq2|||0"]);
    assert!(list.is_other_sheet && list.other_reading.len() == 1);
}

#[test]
fn an_unread_quantity_is_pointed_out_in_any_language() {
    for [first, second] in [["1", "4"], ["1 x Floor", "3x Floor; 1x Child"], ["Floor (x1)", "Floor × 4"]] {
        let list = read(&format!("name,枚数\nAda,{first}\nBo,{second}\n"));
        let [warning] = &warnings(&list)[..] else { panic!("{:?}", warnings(&list)) };
        assert!(warning.contains("“枚数” looks like a number of tickets") && warning.contains("Line 3"), "{warning}");
    }
    assert!(has(&warnings(&read("name,Amount\nAda,2\n")), "“Amount” looks like a number of tickets"));
    assert_eq!(warnings(&read("No.,name,Event ID,Age,status\n1,Ada,3,41,paid\n2,Bo,3,29,paid\n")), [""; 0]);
}

#[test]
fn an_unread_status_is_pointed_out_in_any_language() {
    for (file, words) in [
        ("name,Tila\nAda,maksettu\nBo,maksettu\nCy,peruttu\n", "“Tila” has “maksettu”, “peruttu”"),
        ("name,Peruttu\nAda,\nBo,2035-01-02\n", "“Peruttu” has “2035-01-02”"),
        ("name,status,Note\nAda,paid,\nCy,paid,Cancelled\n", "“Note” looks like a status, and is not read. Line 3"),
        ("name,status,Refunded amount\nAda,paid,0.00\nCy,paid,20.00\n", "“Refunded amount” looks like a status"),
        ("name,approval_status\nAda,approved\nCy,perhaps\n", "Line 3 has “perhaps”"),
    ] {
        assert!(has(&warnings(&read(file)), words), "{file}: {:?}", warnings(&read(file)));
    }
}

#[test]
fn unread_companions_and_dates_are_pointed_out() {
    let guests = read("Name,RSVP,Guests\nAda,Yes,1\nBo,Yes,\nCy,No,\n");
    assert_eq!(tickets(&guests), ["0|||Ada||0", "0|||Bo||0", "0|||Cy||0 cancelled"]);
    assert!(has(&warnings(&guests), "“Guests” has 1 on some lines"), "{:?}", warnings(&guests));
    let dates = read("Nom;Statut;Achat;Séance\nAda;Validé;07/11/34;03/02/35\nBo;Validé;08/11/34;04/02/35\n");
    let [warning] = &warnings(&dates)[..] else { panic!("{:?}", warnings(&dates)) };
    assert!(warning.contains("“Séance” may name the date of the event, and is not read as that. Line 3"), "{warning}");
}

#[test]
fn a_quantity_that_each_line_of_an_order_repeats_is_not_multiplied() {
    let file = "Booking ID,Number of Tickets,Ticket Number,Ticket Status\nb1,2,7001,Unrefunded\nb1,2,7002,Unrefunded\n";
    assert_eq!(certain(&read(file)), ["0|b1|7001|||0", "0|b1|7002|||0"]);
    let without_barcodes = read_with(file.as_bytes(), &naming(Field::Barcode, ""));
    assert!(has(&warnings(&without_barcodes), "“Number of Tickets”. If each line is one ticket"));
}

#[test]
fn missing_columns_get_a_note() {
    let notes = read("name,price\nAda,10\nBo,n/a\n").notes;
    for words in ["read as the quantity", "read as the status", "read as the barcode"] {
        assert!(has(&notes, words), "{words}: {notes:?}");
    }
    assert_eq!(read("barcode,quantity,status,price,date\n1234,1,paid,10,2035-02-03\n").notes, [""; 0]);
}

#[test]
fn a_file_that_was_accepted_without_a_column_still_is_and_gets_a_warning() {
    let list = read("order,barcode,Tickets purchased\n7,1234,3\n");
    assert_eq!(tickets(&list), ["0|7|1234|||0"]);
    assert!(
        has(&warnings(&list), "without “Tickets purchased”, which would give this error: line 2"),
        "{:?}",
        warnings(&list)
    );
}

#[test]
fn a_table_chooses_only_what_differs() {
    let file = b"Order,Ticket Full Name,Host,Scan\n7,Bo,Ada,AB1\n7,Cy,Ada,AB2\n";
    let table = Table::open(file, Currency::USD, &Options::default(), Limits::PLAN_UPLOAD).expect("a table");
    assert_eq!(table.values(3), ["AB1", "AB2"]);
    assert_eq!(table.choose(&table.usual()).expect("options").1.columns, []);
    let wanted = [Some(Field::Order), Some(Field::Name), Some(Field::BuyerName), None];
    let (fields, options) = table.choose(&wanted).expect("options");
    assert_eq!(fields, wanted);
    assert_eq!(options.columns, [(Field::BuyerName, "Host".into()), (Field::Name, "Ticket Full Name".into())]);
}

#[test]
fn orders_buyers_and_barcodes_show_sales() {
    assert_eq!(["Order #", "Customer", "E-Mail", "Barcode"].map(shows_sales), [true; 4]);
    assert_eq!(["Name", "Ticket ID", "Reference", "Seat"].map(shows_sales), [false; 4]);
}
