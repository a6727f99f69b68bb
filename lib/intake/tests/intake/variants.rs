//! Files of tickets, each saved again as people, programs and spreadsheets save them.
//!
//! A file in a directory `same` has all tickets of `original`. One in a directory `refused` has a line that is
//! rejected, or cannot be read at all. No file has a ticket that its original does not have: that would be on sale at a
//! wrong price, time or seat.

use std::fs;
use std::path::{Path, PathBuf};

use encoding_rs::WINDOWS_1252;

use crate::book::{BOOK, row, sheet, workbook};
use crate::outcome::{Outcome, compare, options, read_with};

fn files(dir: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(dir).expect("a readable directory");
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.expect("a readable directory").path()).collect();
    files.sort();
    files
}

/// Describes the error in how a variant of a file is read; `None` if it is read or rejected correctly.
fn misread(original: &[u8], form: &[u8], is_refused: bool) -> Option<String> {
    match compare(original, form) {
        Outcome::Same => is_refused.then(|| "read as if nothing were wrong".to_string()),
        Outcome::Refused(reason) => (!is_refused).then(|| format!("refused: {reason}")),
        Outcome::Misread(reason) => Some(format!("misread: {reason}")),
    }
}

#[test]
fn no_form_of_a_file_is_misread() {
    let samples = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/intake/variants");
    let mut found = Vec::new();
    for sample in files(&samples) {
        let original = files(&sample.join("same")).into_iter().find(|path| path.file_stem().unwrap() == "original");
        let original = fs::read(original.expect("an original")).expect("a readable file");
        assert_eq!(read_with(&original, &options()).unwrap().tickets().count(), 3, "{}", sample.display());
        for (dir, is_refused) in [("same", false), ("refused", true)] {
            for path in files(&sample.join(dir)) {
                let form = fs::read(&path).expect("a readable file");
                found.extend(misread(&original, &form, is_refused).map(|why| format!("{}: {why}", path.display())));
            }
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

const CONCERTS: &str = "external_id,title,price,currency,venue,row,seat,starts_at
n1,Björk,45.50,EUR,\"Waldbühne, Berlin\",2,3,2027-07-25 19:30
n2,Große Oper,1250.00,EUR,\"Waldbühne, Berlin\",2,14,2027-07-25 19:30
";

/// The same concerts with semicolons, as a German spreadsheet writes them.
const KONZERTE: &str = "Kennung;Titel;Preis;Währung;Ort;Reihe;Platz;Beginn
n1;Björk;45,50;EUR;Waldbühne, Berlin;2;3;25.07.2027 19:30
n2;Große Oper;1.250,00;EUR;Waldbühne, Berlin;2;14;25.07.2027 19:30
";

#[test]
fn one_evening_in_the_files_of_six_programs() {
    let utf16 = |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>();
    let cells: [&[&str]; 3] = [
        &["Kennung", "Titel", "Preis", "Ort", "Reihe", "Platz", "Beginn"],
        &["n1", "Björk", "#45.5", "Waldbühne, Berlin", "=2", "=3", "@46593.8125"],
        &["n2", "Große Oper", "#1250", "Waldbühne, Berlin", "=2", "=14", "@46593.8125"],
    ];
    let rows: Vec<String> = (3..).zip(cells).map(|(number, cells)| row(number, "", cells)).collect();
    for (program, form) in [
        ("Excel in Germany", WINDOWS_1252.encode(&KONZERTE.replace('\n', "\r\n")).0.into_owned()),
        ("Excel, as Unicode text", [b"\xff\xfe".to_vec(), utf16(&KONZERTE.replace(';', "\t"))].concat()),
        ("Excel, as a workbook", workbook(BOOK, [&sheet("", &[], ""), &sheet("", &rows, "")])),
        ("a shop's export", format!("sep=;\nUnsere Karten;;;;;;;\n;;;;;;;\n{KONZERTE};;;;;;;\n").into_bytes()),
        ("a script", CONCERTS.replace(",EUR,", ",eur,").replace("1250.00", "1'250.00").into_bytes()),
        ("a form with signs", KONZERTE.replace("45,50", "45,50 €").replace("1.250,00", "€ 1.250,-").into_bytes()),
    ] {
        let wrong = misread(CONCERTS.as_bytes(), &form, false);
        assert!(wrong.is_none(), "{program}: {wrong:?}");
    }
}

#[test]
fn a_slip_of_the_keyboard_is_rejected() {
    for (slip, form) in [
        ("a comma that cuts the price", CONCERTS.replace("45.50", "45,50")),
        ("a venue without quotation marks", CONCERTS.replace('"', "")),
        ("a quotation mark that stays open", CONCERTS.replacen("Berlin\"", "Berlin", 1)),
        (
            "a line that was quoted twice",
            CONCERTS.replace('"', "\"\"").replace("\nn", "\n\"n").replace(":30\n", ":30\"\n"),
        ),
        ("a letter for a digit", CONCERTS.replace("45.50", "45.5O")),
        ("another currency beside the price", CONCERTS.replace("45.50", "$45.50")),
        ("a day that does not exist", CONCERTS.replace("07-25", "02-30")),
        ("one id for both", CONCERTS.replace("n2", "n1")),
        ("a seat that became a date", CONCERTS.replace(",3,2027", ",3-Feb,2027")),
        ("a quantity that is not that of the seats", CONCERTS.replace(",row,", ",quantity,")),
    ] {
        let wrong = misread(CONCERTS.as_bytes(), form.as_bytes(), true);
        assert!(wrong.is_none(), "{slip}: {wrong:?}");
    }
}
