//! One reader for every file.

use std::collections::BTreeSet;

use holdfast_intake::file::columns::Column;
use holdfast_intake::file::report::Report;
use holdfast_intake::file::tickets::{Columns, Fault};
use holdfast_intake::file::{Listing, Options, Ticket};
use holdfast_intake::price::DecimalMark;
use holdfast_ledger::limits::EXTERNAL_ID_BYTES_MAX;

use crate::outcome::{options, read_with};

fn listing(text: &str) -> Listing {
    read_with(text.as_bytes(), &options()).unwrap()
}

/// Reads a file in which all tickets are valid.
fn tickets(bytes: &[u8]) -> Vec<Ticket> {
    let listing = read_with(bytes, &options()).unwrap();
    listing
        .lines
        .into_iter()
        .map(|line| line.ticket.unwrap_or_else(|faults| panic!("{}: {faults:?}", line.number)))
        .collect()
}

fn faults(text: &str) -> Vec<(u64, Fault)> {
    let lines = listing(text).lines;
    lines.into_iter().filter_map(|line| Some((line.number, line.ticket.err()?.remove(0)))).collect()
}

#[test]
fn spreadsheets_of_three_languages_are_the_same_tickets() {
    let english = tickets(
        b"external_id,title,price,currency,section,row,seat\na1,Gala,45.50,EUR,A,2,3\na2,Gala,1250,EUR,A,2,4\n",
    );
    assert_eq!(english[0].price.plain(), "45.50");
    let german = "Unsere Karten 2027;;;;;\n\nNummer;Titel;Preis (EUR);Bereich;Reihe;Platz\na1;Gala;45,50;A;2;3\na2;Gala;1.250,00;A;2;4\n";
    let spanish = "id\ttítulo\tprecio\tmoneda\tsección\tfila\tasiento\r\na1\tGala\t45,50 €\teuros\tA\t2\t3\r\na2\tGala\t1.250\tEUR\tA\t2\t4\r\n";
    assert_eq!(tickets(german.as_bytes()), english);
    assert_eq!(tickets(spanish.as_bytes()), english, "the comma of another price decides");
}

#[test]
fn nothing_is_cut_or_dropped() {
    let wrong = faults("title,price\nGala table,1,250.00\nKonzert Reihe 4,46,19\nFine,5,,\nShort\n");
    assert_eq!(
        wrong.iter().map(|(line, fault)| (*line, fault.code)).collect::<Vec<_>>(),
        [(2, "fields"), (3, "fields"), (5, "fields")]
    );
    let listing = listing("title,price,cost,Face value\na,5,3,4\n");
    assert_eq!(listing.unread_columns(), ["cost", "Face value"]);
    assert_eq!(faults("title,price\r\nGood,5\r\n\r\nBad,free\r\n")[0].0, 4);
    assert_eq!(faults("title,price\n#REF!,5\n\u{200b},5\n").len(), 2);
}

#[test]
fn a_face_value_and_a_note_are_read_only_if_their_columns_are_chosen() {
    let file = "title;price;Face value;Note\nGala;45,50 €;39,90;Pillar\nBall;20 €;n/a;\nCup;20 €;£15;\n";
    assert_eq!(listing(file).unread_columns(), ["Face value", "Note"]);
    let columns = Columns::Named(vec![(Column::FaceValue, "Face value".into()), (Column::Note, "Note".into())]);
    let listing = read_with(file.as_bytes(), &Options { columns, ..options() }).unwrap();
    let bodies: Vec<_> = listing.tickets().map(|(_, ticket)| ticket.body()).collect();
    let remarks: Vec<_> = bodies.iter().map(|body| (body["faceValue"].as_str(), body["note"].as_str())).collect();
    assert_eq!(remarks, [(Some("39.90"), Some("Pillar")), (None, None)]);
    assert_eq!(listing.wrong().map(|it| (it.line, it.field)).collect::<Vec<_>>(), [(4, "face_value".to_string())]);
}

#[test]
fn a_sum_is_no_ticket() {
    assert_eq!(faults("title,price\nTotal eclipse,5\nTotal,5\n")[0].1.code, "total");
    let wrong = faults("title,price\nRow 1,5\nZwischensumme:,5\nRow 2,7\nSumme,12\nPrinted on Monday,\n");
    assert_eq!(
        wrong.iter().map(|(line, fault)| (*line, fault.code)).collect::<Vec<_>>(),
        [(3, "total"), (5, "total"), (6, "required")]
    );
    assert_eq!(tickets(b"id,title,price\n1,Total,5\n2,Sum 41,5\n").len(), 2, "events can be called so");
}

#[test]
fn of_two_columns_the_right_one_counts() {
    let read = tickets(b"id,external_id,title,unit price,price\n7,a1,Gala,25,20\n");
    assert_eq!((read[0].external_id.as_deref(), read[0].price.plain().as_str()), (Some("a1"), "20.00"));
    let tiers = tickets("Titel;Preis;Rang;Reihe;Platz\nOper;20;1. Rang;3;7\n".as_bytes());
    assert_eq!(tiers[0].row.as_deref(), Some("3"));
    let unclear = listing("title,Price (EUR),Price (USD)\nGala,20,25\n");
    assert_eq!((unclear.missing.as_slice(), unclear.lines.len()), ([Column::Price].as_slice(), 0));
    assert!(unclear.notes[0].contains("“Price (EUR)”, “Price (USD)”"), "{:?}", unclear.notes);
    let nameless = listing("title,price,,seat\nGala,20,A,7\n");
    assert_eq!(nameless.unread_columns(), ["a column without a name"]);
}

#[test]
fn a_currency_is_known_by_its_values() {
    let currency = |text: &str| tickets(text.as_bytes())[0].price.currency.to_string();
    for text in [
        "title,price,Price currency\nGala,20,EUR\nOper,20,\n",
        "Titel;Preis;;Platz\nGala;45,50;€;3\n",
        "title,price,CCY,level\nGala,20,EUR,VIP\n",
    ] {
        assert_eq!(currency(text), "EUR", "{text}");
        assert!(listing(text).notes[0].ends_with("was read as the currency"), "{text}");
    }
    for text in [
        "title,price,admission\nGala,20,ALL\n",
        "title,price,city\nReal,20,MAD\n",
        "title,Price (USD),CCY\nGala,20,EUR\n",
    ] {
        assert_eq!(currency(text), "USD", "{text}");
    }
}

#[test]
fn a_second_list_is_a_separate_file() {
    let codes = |text: &str| faults(text).iter().map(|(line, fault)| (*line, fault.code)).collect::<Vec<_>>();
    let list = "title,price,seat\nGala,20,1\n\n";
    assert_eq!(codes(&format!("{list}title,seat,price\nOper,7,30\n")), [(4, "other_list"), (5, "other_list")]);
    assert_eq!(codes(&format!("{list}Title,Price,Seat\nOper,30,7\n")), [(4, "invalid")], "the same columns again");
    let bilingual = "Ticket,Price,Start\nKarte,Preis,Beginn\nGala,20,\n";
    assert_eq!(codes(bilingual), [(2, "invalid")], "the header in two languages");
    let wider = listing("title,price\nGala,20\n\ntitle,seat,price\nOper,7,30\n");
    assert!(wider.notes[0].starts_with("The list above line 4 was not read"), "{:?}", wider.notes);
}

#[test]
fn one_id_is_one_ticket() {
    let wrong = faults("external_id,title,price\n7,Seat 1,20\n7,Seat 2,20\n8,Seat 3,20\n8,Seat 3,20\n");
    assert_eq!(wrong.len(), 1);
    assert!(wrong[0].0 == 3 && wrong[0].1.message.contains("line 2"), "{wrong:?}");
    let shortened = faults("external_id,title,price\n8.68533E+14,Seat 1,20\n\"8,68533E+14\",Seat 2,20\n");
    assert!(shortened.len() == 2 && shortened[0].1.message.contains("shortened"), "{shortened:?}");
}

#[test]
fn times_are_those_of_the_venue() {
    let read = tickets(b"title,price,venue,date,time\nCubs,46.19,\"Dodger Stadium, Los Angeles\",25/07/2027,7:10 pm\n");
    assert_eq!(read[0].body()["startsAt"], "2027-07-26T02:10:00Z");
    assert_eq!(read[0].zone.as_ref().unwrap().name(), "America/Los_Angeles");
    let listing = listing("title,price,venue,starts\na,5,Berlin,25/07/2027 19:10\nb,5,Berlin,01/02/2027 19:10\n");
    assert_eq!(
        listing.lines[1].ticket.as_ref().unwrap().body()["startsAt"],
        "2027-02-01T18:10:00Z",
        "another date decides"
    );
    assert!(listing.notes[0].contains("Berlin time"), "{:?}", listing.notes);
    assert_eq!(faults("title,price,venue,starts\na,5,Berlin,01/02/2027 19:10\n")[0].1.code, "ambiguous");
    assert_eq!(faults("title,price,starts\na,5,2027-07-25 19:10\n")[0].1.code, "no_zone");
    let times = "title,price,venue,time\na,5,Berlin,2027-07-25 19:10\nb,5,Berlin,19:10\n";
    let read = self::listing(times);
    assert_eq!(read.lines[0].ticket.as_ref().unwrap().body()["startsAt"], "2027-07-25T17:10:00Z");
    assert!(read.lines[1].ticket.is_err(), "a time without a day is not left out");
    let spans = "title,price,venue,date,time\na,5,Berlin,25.07.2027,19:00-22:00\n";
    assert_eq!(faults(spans)[0].1.code, "ambiguous", "the end is no offset from UTC");
}

#[test]
fn a_zone_is_kept_that_a_file_names() {
    let zone = |text: &str| {
        let ticket = tickets(text.as_bytes()).remove(0);
        (ticket.body()["startsAt"].clone(), ticket.zone.map(|zone| zone.name().to_string()))
    };
    let game = |zone: &str| (serde_json::json!("2027-07-26T02:10:00Z"), Some(zone.to_string()));
    assert_eq!(zone("title,price,starts\na,5,2027-07-25T19:10:00-07:00\n"), game("Etc/GMT+7"));
    let of_venue = "title,price,venue,starts\na,5,\"Dodger Stadium, Los Angeles\",2027-07-26T04:10:00+02:00\n";
    assert_eq!(zone(of_venue), game("America/Los_Angeles"), "the venue's clocks count, not those of the program");
    let column = "title,price,venue,starts,time zone\na,5,Café Paris,2027-07-25 22:10,New York\n";
    assert_eq!(zone(column), game("America/New_York"));
    assert_eq!(zone("title,price,starts\na,5,2027-07-26T02:10:00Z\n").1, None);
}

#[test]
fn a_file_says_whether_the_sale_continues() {
    let read = tickets(b"title,price,sells after start\nLate entry,5,yes\nConcert,5,\n");
    assert_eq!(read[0].body()["sellsAfterStart"], true);
    assert!(read[1].body().get("sellsAfterStart").is_none());
    assert_eq!(faults("title,price,sells_after_start\na,5,perhaps\n")[0].1.column, Some(Column::SellsAfterStart));
}

#[test]
fn columns_can_be_chosen_by_hand() {
    let text = "Was,Wieviel,Wo\nGala,5,A\n";
    let listing = listing(text);
    assert_eq!((listing.header, listing.missing, listing.lines.len()), (1, vec![Column::Title, Column::Price], 0));
    let columns = vec![Some(Column::Title), Some(Column::Price), None];
    let chosen = Options { columns: Columns::Each { header: 1, columns }, ..options() };
    assert_eq!(read_with(text.as_bytes(), &chosen).unwrap().lines[0].ticket.as_ref().unwrap().title, "Gala");
    let named = vec![(Column::Title, "Was".to_string()), (Column::Price, "Wieviel".to_string())];
    let chosen = Options { columns: Columns::Named(named), ..options() };
    assert_eq!(read_with(text.as_bytes(), &chosen).unwrap().lines[0].ticket.as_ref().unwrap().price.plain(), "5.00");
}

#[test]
fn a_file_without_a_header_keeps_its_first_line() {
    let text = "Gala;45,50\nOper;20,00\n";
    let listing = listing(text);
    let names: Vec<&str> = listing.columns.iter().map(|header| header.name.as_str()).collect();
    assert_eq!(
        (listing.header, listing.first, names.as_slice(), listing.lines.len()),
        (0, 1, ["1", "2"].as_slice(), 0)
    );
    assert_eq!(listing.missing, [Column::Title, Column::Price]);
    let each = Columns::Each { header: 0, columns: vec![Some(Column::Title), Some(Column::Price)] };
    let named = Columns::Named(vec![(Column::Title, "1".into()), (Column::Price, "2".into())]);
    for columns in [each, named] {
        let read = read_with(text.as_bytes(), &Options { columns, ..options() }).unwrap();
        let prices: Vec<String> = read.tickets().map(|(_, ticket)| ticket.price.plain()).collect();
        assert_eq!(prices, ["45.50", "20.00"]);
    }
    assert_eq!(self::listing("Concert,46.00,7\nConcert,46.00,8\n").header, 0, "a title can be a usual name");
    assert_eq!(self::listing("0,1\nGala,20\n").header, 1, "some programs count the columns");
}

#[test]
fn a_comma_in_a_file_without_a_header_has_both_readings() {
    let read = |text: &str, columns: &[Option<Column>], mark: Option<DecimalMark>| {
        let columns = Columns::Each { header: 0, columns: columns.to_vec() };
        let listing = read_with(text.as_bytes(), &Options { columns, mark, ..options() }).unwrap();
        listing.lines.into_iter().map(|line| line.ticket.map_err(|mut faults| faults.remove(0))).collect::<Vec<_>>()
    };
    let (title, price) = (Some(Column::Title), Some(Column::Price));
    for next in [Some(Column::Seat), Some(Column::Row), None] {
        let lines = read("Gala,46,19\nOper,52,19\n", &[title, price, next], None);
        assert_eq!(lines.len(), 2);
        for fault in lines.into_iter().map(|line| line.expect_err("two readings")) {
            assert_eq!(fault.code, "ambiguous");
            assert!(fault.message.contains("can be one price, or the price"), "{}", fault.message);
            assert!(fault.message.contains("“column 3” 19"), "{}", fault.message);
        }
    }
    let seated = [title, price, Some(Column::Seat)];
    let decided = read("Gala,46,19\nOper,52,19\n", &seated, Some(DecimalMark::Point));
    assert!(decided.iter().all(Result::is_ok), "a person has decided: {decided:?}");
    for clear in ["Gala,46.00,19\n", "Gala,46,19\nGala,46,7\n", "Gala,\"46,19\",7\n"] {
        assert!(read(clear, &seated, None).iter().all(Result::is_ok), "{clear}");
    }
}

#[test]
fn an_empty_file_is_rejected() {
    assert_eq!(read_with(b"", &options()).unwrap_err().code, "empty");
    assert_eq!(read_with(b"title,price\n", &options()).unwrap_err().code, "empty");
}

#[test]
fn an_escape_in_an_id_is_shown_harmlessly() {
    let wrong = faults("id,title,price\n\u{1b}[2Ja,First,20\n\u{1b}[2Ja,Second,20\n");
    assert_eq!(wrong[0].1.message, "“\\u{1b}[2Ja” is the id of another ticket, on line 2");
}

#[test]
fn a_price_that_a_comma_cut_is_seen() {
    let notes = |lines: &str| listing(&format!("title,price,seat\n{lines}")).notes.join("; ");
    for likely in [
        // The other prices have cents.
        "Gala,46,19\nOper,45.50,3\n",
        "Gala,46,19\nOper,\"45,50 €\",3\n",
        // The other seats are none, or have letters.
        "Gala,46,19\nOper,50,\nPark,20,\n",
        "Gala,46,19\nOper,50,A1\nPark,20,B7\n",
        // Another line has one field more, and nobody sits on seat 00.
        "Gala,46,19\nOper,12,50,7\n",
        "Gala,46,19\nOper,12,00\n",
    ] {
        let notes = notes(likely);
        assert!(
            notes.contains("Look at line 2: “46,") && notes.contains("the price 46 and “seat”"),
            "{likely}: {notes}"
        );
    }
    for right in
        ["Gala,46,19\nGala,46,20\nGala,46,9\n", "Gala,46,19\n", "Gala,46.00,19\nGala,45.50,20\n", "Gala,50,101\n"]
    {
        assert_eq!(notes(right), "", "{right}");
    }
    assert_eq!(listing("title;price;seat\nGala;46;19\nOper;45,50;3\n").notes.len(), 0, "no comma can have cut it");
}

#[test]
fn seats_that_repeat_like_cents_are_rejected_with_both_readings() {
    let header = "title,price,seat\n";
    for lines in [
        // One seat is there twice.
        "Gala,46,19\nGala,52,19\n",
        "Gala,46,19\nGala,46,19\nOper,12,50\n",
        "Gala,46,50\nOper,12,95\nPark,20,99\n",
        "Gala,46,00\n",
        "Gala,1,000\n",
    ] {
        let wrong = faults(&format!("{header}{lines}"));
        assert_eq!(wrong.len(), lines.lines().count(), "{lines}");
        assert!(wrong.iter().all(|(_, fault)| fault.code == "ambiguous"), "{wrong:?}");
    }
    let wrong = faults(&format!("{header}Gala,46,19\nGala,52,19\n"));
    assert!(wrong[0].1.message.contains("“46,19” can be one price, or the price 46 and “seat” 19"), "{wrong:?}");

    for right in [
        "Gala,46,19\n",
        "Gala,46,19\nGala,46,20\nGala,46,21\n",
        "Gala,46,19\nOper,46,19\n",
        // The message suggests this spelling.
        "Gala,46.00,19\nGala,52.00,19\n",
        // Nobody cuts only some of the prices.
        "Gala,46,19\nGala,46,19\nGala,46,7\n",
    ] {
        assert!(faults(&format!("{header}{right}")).is_empty(), "{right}");
    }
    assert!(faults("title,price,section\nGala,46,50\nGala,46,50\n").is_empty(), "one section has many tickets");
    let decided = Options { mark: Some(DecimalMark::Point), ..options() };
    let read = read_with(format!("{header}Gala,46,19\nGala,46,19\n").as_bytes(), &decided).unwrap();
    assert_eq!(read.tickets().count(), 2, "a person has decided");
}

#[test]
fn the_first_ticket_is_said_in_words() {
    let said = |text: &str| listing(text).first_in_words().unwrap_or_default();
    assert_eq!(said("title,price,seat\nGala,46,19\n"), "Line 2 is read as “Gala”: 46.00 USD, seat 19");
    let full =
        "title,event,price,venue,row,starts\nFree,Gala,free,,,\nBox,Gala,\"45,50 €\",Berlin,2,25.07.2027 19:30\n";
    let words =
        "Line 3 is read as “Box”: 45.50 EUR, event Gala, venue Berlin, row 2, Sun 25 Jul 2027, 19:30 Berlin time";
    assert_eq!(said(full), words);
    assert_eq!(said("title,price\nGala,free\n"), "");
}

#[test]
fn a_ticket_without_an_id_has_the_same_one_in_every_import() {
    let ids = |text: &str| {
        let listing = listing(text);
        let id = |(_, body): (u64, serde_json::Value)| body["externalId"].as_str().expect("an id").to_string();
        listing.bodies().map(id).collect::<Vec<_>>()
    };
    let first = ids("title,price,row,seat\nGala,20,2,3\nGala,20,2,4\nGala,20,,\nGala,20,,\n");
    assert!(first.iter().all(|id| id.starts_with("import-") && id.len() <= EXTERNAL_ID_BYTES_MAX), "{first:?}");
    assert_eq!(first.iter().collect::<BTreeSet<_>>().len(), 4, "{first:?}");
    // Another program, other prices, another order of seats and one line more.
    let second =
        ids("Titel;Preis;Reihe;Platz\nGala;25,00;2;4\nGala;25,00;2;3\nGala;25,00;;\nGala;25,00;;\nGala;25,00;;\n");
    assert_eq!([&second[1], &second[0], &second[2], &second[3]], [&first[0], &first[1], &first[2], &first[3]]);
    assert!(!first.contains(&second[4]));
    assert_eq!(ids("id,title,price\na1,Gala,20\n"), ["a1"]);
}

#[test]
fn the_number_of_a_line_is_no_id() {
    let counted = listing("Nr.;Titel;Preis;Platz\n1;Oper;20;5\n2;Oper;20;6\n");
    assert!(counted.tickets().all(|(_, ticket)| ticket.external_id.is_none()));
    assert_eq!(counted.unread_columns(), ["Nr."]);
    for ids in ["Nr;Titel;Preis\n7;Oper;20\n8;Oper;25\n", "id;Titel;Preis\n1;Oper;20\n2;Oper;25\n"] {
        assert!(tickets(ids.as_bytes()).iter().all(|ticket| ticket.external_id.is_some()), "{ids}");
    }
    let chosen = Columns::Named(vec![(Column::ExternalId, "Nr".to_string())]);
    let read = read_with(b"Nr;Titel;Preis\n1;Oper;20\n", &Options { columns: chosen, ..options() }).unwrap();
    assert_eq!(read.tickets().next().unwrap().1.external_id.as_deref(), Some("1"));
}

#[test]
fn tickets_without_an_id_are_recognised_with_a_note() {
    let known = Report { unchanged: 1, ..Report::default() };
    let of = |text: &str, report: &Report| listing(text).recognised(report);
    assert!(of("title,price\nGala,20\n", &known).is_some_and(|note| note.contains("external_id")));
    assert_eq!(of("title,price\nGala,20\n", &Report { created: 1, ..Report::default() }), None);
    assert_eq!(of("id,title,price\na1,Gala,20\n", &known), None);
}

#[test]
fn a_day_and_a_time_can_both_be_called_the_start() {
    let starts = |text: &str| tickets(text.as_bytes())[0].body()["startsAt"].clone();
    for text in [
        "Titel;Preis;Ort;Datum;Beginn\nOper;20;Berlin;25.07.2027;19:30\n",
        "title,price,venue,start,date\nOper,20,Berlin,7.30pm,25/07/2027\n",
        "başlık;fiyat;mekan;tarih;başlangıç\nOpera;20;Berlin;25 Temmuz 2027;19:30\n",
        // The start has its day, and the date repeats it.
        "title,price,venue,start,date\nOper,20,Berlin,2027-07-25 19:30,25/07/2027\n",
    ] {
        assert_eq!(starts(text), "2027-07-25T17:30:00Z", "{text}");
    }
}

#[test]
fn the_midnight_of_a_database_is_no_time() {
    let text = "title,price,venue,date\na,5,Berlin,2027-07-25 00:00:00\nb,5,Berlin,2027-07-26 00:00:00\n";
    assert_eq!(faults(text).iter().map(|(_, fault)| fault.code).collect::<Vec<_>>(), ["no_time"; 2]);
    let beside = "title,price,venue,date,time\na,5,Berlin,2027-07-25T00:00:00.000,19:10\n";
    assert_eq!(tickets(beside.as_bytes())[0].body()["startsAt"], "2027-07-25T17:10:00Z");
    let party = "title,price,venue,date\na,5,Berlin,2027-12-31 20:00:00\nb,5,Berlin,2028-01-01 00:00:00\n";
    assert_eq!(tickets(party.as_bytes())[1].body()["startsAt"], "2027-12-31T23:00:00Z");
}

#[test]
fn the_rest_of_a_cut_price_is_no_seat() {
    let wrong = faults("title,price,seat\nGala table,1,250.00\nGala,46,19 €\nGala,46,19\n");
    assert_eq!(
        wrong.iter().map(|(line, fault)| (*line, fault.code)).collect::<Vec<_>>(),
        [(2, "fields"), (3, "fields")]
    );
    assert!(wrong[0].1.message.contains("“1,250.00”"), "{wrong:?}");
    let surplus = faults("title,price\nKonzert Reihe 4,46,19\n");
    assert!(surplus[0].1.message.ends_with("such as “46,19”"), "{surplus:?}");
}
