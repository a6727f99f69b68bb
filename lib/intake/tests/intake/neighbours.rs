//! Regression cases and their variations. Each file lists how its lines must be parsed.

use holdfast_intake::file::report::{Wrong, shared};
use holdfast_intake::file::{Line, Ticket};

use crate::outcome::{options, read_with};

/// Formats a line: its number with its ticket, or with the code of its first fault.
fn told(line: &Line) -> String {
    let ticket = match &line.ticket {
        Ok(ticket) => ticket,
        Err(faults) => return format!("{} {}", line.number, faults[0].code),
    };
    let Ticket { title, price, section, row, seat, .. } = ticket;
    let body = ticket.body();
    let places = [section, row, seat].into_iter().flatten().map(String::as_str);
    let details: Vec<&str> = places.chain(body["startsAt"].as_str()).collect();
    format!("{} {title} {} {} {}", line.number, price.plain(), price.currency, details.join(" ")).trim_end().to_string()
}

#[test]
fn each_kind_of_file_is_read_whole_or_refused() {
    let cases: [(&str, &[u8], &[&str]); 16] = [
        ("a title with a comma", b"title,price\nPit, left,20\nStalls,25\n", &["2 fields", "3 Stalls 25.00 USD"]),
        ("a price with a comma", b"title,price\nPit,1,250.00\nStalls,46,19\n", &["2 fields", "3 fields"]),
        (
            "all columns, in German",
            "Kennung;Titel;Preis;Währung;Ort;Bereich;Reihe;Platz\nk7;Oper;20;GBP;Kolpinghaus;A;2;3\n".as_bytes(),
            &["2 Oper 20.00 GBP A 2 3"],
        ),
        ("shortened ids", b"id,title,price\n1.00E+12,Seat 1,5\n1.00E+12,Seat 2,5\n", &["2 invalid", "3 invalid"]),
        (
            "commas around a price",
            "external_id,title,price\nc1,Row 1,\"46,19\"\nc2,Row 2,\"€,47.50\"\n".as_bytes(),
            &["2 Row 1 46.19 USD", "3 invalid"],
        ),
        (
            "all columns, in Turkish",
            "Bilet No;Başlık;Fiyat (TL);Mekan;Blok;Sıra;Koltuk\nb7;Opera;1.250,50;Salon 1;A;2;3\n".as_bytes(),
            &["2 Opera 1250.50 TRY A 2 3"],
        ),
        (
            "all columns, in French",
            "Référence;Titre;Prix;Devise;Lieu;Bloc;Rangée;Siège\nf7;Opéra;1\u{202f}250,50;€;Salle 1;A;2;3\n".as_bytes(),
            &["2 Opéra 1250.50 EUR A 2 3"],
        ),
        ("one id, two prices", b"id,title,price\n7,Seat 1,5\n7,Seat 1,6\n", &["2 Seat 1 5.00 USD", "3 id_twice"]),
        ("lines of Windows", b"title;price\r\n\r\nGood;5\r\nBad;-5\r\n", &["3 Good 5.00 USD", "4 invalid"]),
        ("lines of old Macs", b"title;price\rGood;5\rBad;-5\r", &["2 Good 5.00 USD", "3 invalid"]),
        ("letters of Windows", b"title,price\nMot\xf6rhead,20\n", &["2 Motörhead 20.00 USD"]),
        ("a point before three digits", b"title;price\nOper;1.250\n", &["2 ambiguous"]),
        ("a mark that is named", b"SEP=;\r\nTitel;Preis\r\nKonzert;46,19\r\n", &["3 Konzert 46.19 USD"]),
        (
            "titles that nobody sees",
            "title,price\n\u{2066}\u{2069},5\n\u{202e}Row 4,5\n".as_bytes(),
            &["2 required", "3 Row 4 5.00 USD"],
        ),
        (
            "a start by the clock of the venue",
            b"title,price,venue,starts\nProms,5,\"Royal Albert Hall, London\",1 May 2031 19:30\n",
            &["2 Proms 5.00 USD 2031-05-01T18:30:00Z"],
        ),
        (
            "a start as a program writes it",
            b"title,price,venue,starts\nProms,5,\"Royal Albert Hall, London\",2031-05-01T20:30:00+02:00\n",
            &["2 Proms 5.00 USD 2031-05-01T18:30:00Z"],
        ),
    ];
    for (case, bytes, lines) in cases {
        let listing = read_with(bytes, &options()).unwrap_or_else(|unread| panic!("{case}: {unread}"));
        assert_eq!(listing.lines.iter().map(told).collect::<Vec<_>>(), lines, "{case}");
    }
}

#[test]
fn a_fault_of_all_lines_is_told_once() {
    let lines: String = (1..=40).map(|seat| format!("Row 1;to be announced;{seat}\n")).collect();
    let listing = read_with(format!("title;price;seat\n{lines}").as_bytes(), &options()).unwrap();
    let wrong: Vec<Wrong> = listing.wrong().collect();
    let told = shared(&wrong);
    assert_eq!((wrong.len(), told.len(), told[0].place().as_str()), (40, 1, "lines 2 to 41"));
    assert!(told[0].message.contains("to be announced"), "{}", told[0].message);
}
