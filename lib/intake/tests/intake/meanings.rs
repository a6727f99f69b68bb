//! Lists of sales whose headers and words are not known, and what their users say about them. All values are invented.

use holdfast_intake::file::Limits;
use holdfast_intake::sales::{Field, Options, Proposal, SalesList, Status, Table, left_out_but_known};
use holdfast_ledger::money::Currency;

use crate::book::{BOOK, row, sheet, workbook};
use crate::sales::{read, read_with, tickets, warnings};

fn naming(columns: &[(&str, &str)]) -> Options {
    let columns = columns.iter().map(|(field, header)| (Field::of_name(field).expect("a field"), header.to_string()));
    Options { columns: columns.collect(), ..Options::default() }
}

fn valid(list: &SalesList) -> usize {
    assert!(list.faults.is_empty(), "{:?}", list.faults);
    list.sales.iter().filter(|sale| sale.is_valid()).count()
}

/// Returns the proposals for a number of tickets, after checking that each gives it.
fn proposals(file: &str, options: &Options, expected: usize) -> Vec<String> {
    let asked = Options { expected_tickets: Some(expected), ..options.clone() };
    let check = |Proposal { text, columns, states, leave_out, left_out_lines, .. }: Proposal| {
        let mut taken = Options { states, leave_out, left_out_lines, ..options.clone() };
        taken.columns.extend(columns);
        assert_eq!(valid(&read_with(file.as_bytes(), &taken)), expected, "{text}");
        text
    };
    read_with(file.as_bytes(), &asked).explanations.proposals.into_iter().map(check).collect()
}

#[test]
fn the_user_says_what_states_mean() {
    let file =
        b"order,name,status,qty\n1,Ada,Zaplaceno,1\n1,,,1\n2,Bo,pending,1\n3,Cy,Zruseno,1\n3,,,1\n4,Di,Refunded,1\n";
    assert_eq!(read_with(file, &Options::default()).faults.len(), 2);
    let states =
        [("ZAPLACENO", Status::Valid), ("pending", Status::Waiting), ("*", Status::Cancelled), ("", Status::OfOrder)];
    let options = Options { states: states.map(|(word, status)| (word.into(), status)).into(), ..Options::default() };
    let cy = "0|3||Cy||0 cancelled";
    let expected = ["0|1||Ada||0", "0|1||Ada||0", "0|2||Bo||0 left out", cy, cy, "0|4||Di||0 cancelled"];
    assert_eq!(tickets(&read_with(file, &options)), expected);
}

#[test]
fn a_line_that_is_left_out_has_no_faults() {
    let file = b"name,event,email,category\nAda,Hamlet,,Stani\nBo,Medea,,#REF!\nCy,Hamlet,,Parkovani\nCelkem,,,\n";
    let options = Options {
        leave_out: vec![("event".into(), vec!["medea".into()]), ("#4".into(), vec!["Parkovani".into()])],
        left_out_lines: vec![5],
        categories: vec![("Stani".into(), "Floor".into())],
        ..Options::default()
    };
    let list = read_with(file, &options);
    assert_eq!(tickets(&list), ["0|||Ada||0", "0|||Cy||0 left out"]);
    assert_eq!(list.sales[0].category.as_deref(), Some("Floor"));
}

#[test]
fn the_expected_number_leads_to_the_columns_that_give_it() {
    let options = naming(&[("name", "Nimi")]);
    let orders = "Nimi;Kpl;Tila\nAda;3;maksettu\nBo;4;maksettu\nCy;2;peruttu\nDi;1;maksettu\n";
    for (file, expected, words) in [
        (orders, 10, "“Kpl” is the number of tickets."),
        (orders, 3, "Lines with “peruttu” under “Tila” give no ticket"),
        (orders, 8, "“Kpl” is the number of tickets. Lines with “peruttu” under “Tila” give no ticket"),
        ("Nimi;Kpl;Tila\nAda;3;ok\nBo;4;ok\nYhteensä;7;\n", 7, "“Kpl” is the number of tickets. Line 4 is a sum"),
        ("Nimi;Aikuiset;Lapset\nAda;2;0\nBo;0;3\nCy;2;2\n", 9, "“Aikuiset” and “Lapset” add up"),
        ("Nimi;Peruttu\nAda;\nBo;1.2.2035\nCy;2.2.2035\nDi;3.2.2035\nEd;4.2.2035\n", 1, "any value under “Peruttu”"),
        ("Nimi;status;Tuote\nAda;paid;Lippu\nBo;paid;Paita\nCy;paid;Lippu\n", 2, "“Paita” under “Tuote”"),
        ("Nimi;status\nAda;maksettu\nBo;maksettu\n", 2, "Lines with “maksettu” under “status” are valid"),
        (
            "order;Nimi;status;qty\n1;Ada;paid;1\n1;;;1\n2;Bo;refunded;1\n2;;;1\n",
            2,
            "without a status has that of its order",
        ),
    ] {
        let found = proposals(file, &options, expected);
        assert!(found.first().is_some_and(|text| text.contains(words)), "{words}: {found:?}");
    }
    assert_eq!(proposals(orders, &options, 50), [""; 0]);
    assert_eq!(proposals("Nimi;Tila\nAda;paid\nBo;cancelled\nCy;cancelled\n", &options, 2), [""; 0]);
}

#[test]
fn a_yes_beside_the_status_is_proposed_as_cancelled_before_a_category() {
    for (status, yes, no) in [("status", "1", "0"), ("approval_status", "ja", ""), ("status", "2035-01-03 10:00", "")] {
        let file = format!(
            "name,category,{status},Mitätöity\nAda,Early,paid,{yes}\nBo,Early,paid,{no}\nCy,Late,paid,{no}\nDi,Early,void,{no}\n"
        );
        let found = proposals(&file, &Options::default(), 2);
        assert!(found[0].contains("under “Mitätöity” are cancelled") && found[1].contains("“Late”"), "{found:?}");
        let asked = read_with(file.as_bytes(), &Options { expected_tickets: Some(2), ..Options::default() });
        let taken = Options { columns: asked.explanations.proposals[0].columns.clone(), ..Options::default() };
        let expected = ["0|||Ada||0 cancelled", "0|||Bo||0", "0|||Cy||0", "0|||Di||0 cancelled"];
        assert_eq!(tickets(&read_with(file.as_bytes(), &taken)), expected);
    }
    let inverse = "name,category,status,Voimassa\nAda,Early,paid,0\nBo,Early,paid,1\nCy,Late,paid,1\n";
    let found = proposals(inverse, &Options::default(), 2);
    assert!(found[0].contains("“0” under “Voimassa” give no ticket"), "{found:?}");
}

#[test]
fn imported_lines_that_are_left_out_are_all_named_or_counted() {
    assert_eq!(left_out_but_known(&[].into()), None);
    for (lines, words) in [
        ([2].into(), "Line 2 gives"),
        ([13, 2, 4].into(), "Lines 2, 4 and 13 give"),
        ((1..=25).collect(), "20 and 5 more"),
    ] {
        let warning = left_out_but_known(&lines).expect("a warning");
        assert!(warning.contains(words), "{warning}");
    }
}

#[test]
fn a_barcode_inside_a_link_is_pointed_out() {
    let file = b"name,Linkki\nAda,https://example.com/t/K1001\nBo,https://example.com/t/K1002\n";
    let scanned =
        |sample: &str| read_with(file, &Options { sample_barcode: Some(sample.into()), ..Options::default() });
    let (list, mistyped) = (scanned("K1002"), scanned("K100"));
    let error = list.sample.clone().expect("a result").expect_err("no ticket");
    assert!(error.contains("“Linkki” has this barcode only as a part of a longer text, on line 3"), "{error}");
    let answer = list.doubts[0].answers[0].clone();
    let barcode_prefix = answer.barcode_prefix.expect("a prefix");
    let cut = read_with(file, &Options { columns: answer.columns, barcode_prefix, ..Options::default() });
    assert_eq!(tickets(&cut), ["0||K1001|Ada||0", "0||K1002|Bo||0"]);
    assert!(mistyped.sample.clone().expect("a result").expect_err("no ticket").starts_with("No column"));
    assert!(warnings(&mistyped)[0].contains("another code under “Linkki”"));
}

#[test]
fn an_order_with_several_names_gets_a_note() {
    let has_note = |file: &str| read(file).notes.iter().any(|note| note.contains("line 3, gets an order of its own"));
    assert!(has_note("order,name\n1,Ada\n1,Bo\n"));
    assert!(!has_note("order,name\n1,Ada\n1,Ada\n2,Bo\n") && !has_note("name\nAda\nBo\n"));
}

#[test]
fn a_barcode_finds_its_column() {
    let scanned = |file: &str, sample: &str| {
        read_with(file.as_bytes(), &Options { sample_barcode: Some(sample.into()), ..Options::default() })
    };
    let file = "Tilaus,Ticket ID,Koodi,status\nA100,7001,A100,paid\nA100,7002,A101,paid\nA200,7003,00200,void\n";
    let list = scanned(file, "A100");
    assert_eq!(tickets(&list), ["0||A100|||0", "0||A101|||0", "0||00200|||0 cancelled"]);
    assert_eq!(list.sample, Some(Ok(2)));
    for (sample, words) in [
        ("00200", "Line 4 has this barcode, but that ticket is cancelled"),
        ("B100", "No column"),
        ("07001", "leading zeros"),
    ] {
        let error = scanned(file, sample).sample.expect("a result").expect_err("no ticket");
        assert!(error.contains(words), "{error}");
    }
    let listed = scanned("name,Koodit\nAda,K1001\nBo,\"K1002, K1003\"\n", "K1001");
    assert_eq!(tickets(&listed), ["0||K1001|Ada||0", "0||K1002|Bo||0", "0||K1003|Bo||0"]);
}

#[test]
fn unread_codes_addresses_and_totals_are_pointed_out() {
    for (file, words) in [
        ("name,Koodi\nAda,K1001\nBo,K1002\n", "another code under “Koodi”"),
        ("name,Osoite\nAda,ada@example.com\nBo,\n", "addresses under “Osoite”"),
        ("order,name,status\n1,Ada,refunded\n1,,\n", "Line 3 has no status"),
        ("name,Total gross\nAda,40.00\nBo,60.00\n", "If the lines are whole orders"),
        ("name,Estado de pago\nAda,Aprovado\nBo,Recusado\n", "Its values are “Aprovado”, “Recusado”"),
    ] {
        assert!(warnings(&read(file)).iter().any(|warning| warning.contains(words)), "{:?}", warnings(&read(file)));
    }
    assert_eq!(warnings(&read("name,Ostettu\nAda,2034-11-07\nBo,2034-11-08\n")), [""; 0]);
}

#[test]
fn a_table_finds_a_header_whose_names_are_not_known() {
    let lines = "Ada,Ticket,K1001,Bo\nCy,Ticket,K1002,Di\n";
    for (above, line) in [("Event,Hamlet\nNimi,Laji,Koodi,Nimi\n", 2), (",Laji,Koodi,Nimi\n", 1), ("", 0)] {
        let file = format!("{above}{lines}");
        let table =
            Table::open(file.as_bytes(), Currency::USD, &Options::default(), Limits::PLAN_UPLOAD).expect("a table");
        assert_eq!(table.header_line(), line);
        let (_, options) = table.choose(&[None, None, Some(Field::Barcode), Some(Field::Name)]).expect("options");
        assert_eq!(tickets(&read_with(file.as_bytes(), &options)), ["0||K1001|Bo||0", "0||K1002|Di||0"], "{above}");
    }
}

#[test]
fn a_table_takes_the_sheet_with_the_barcode() {
    let of = |cells: [&str; 2]| sheet("", &[row(1, "", &["Nimi", "Koodi"]), row(2, "", &cells)], "");
    let (orders, codes) = (of(["Ada", "T17"]), of(["Bo", "K1001"]));
    for file in [workbook(BOOK, [&orders, &codes]), workbook(BOOK, [&codes, &orders])] {
        let scanned = Options { sample_barcode: Some("K1001".into()), ..Options::default() };
        let table = Table::open(&file, Currency::USD, &scanned, Limits::PLAN_UPLOAD).expect("a table");
        let (_, options) = table.choose(&[Some(Field::Name), Some(Field::Barcode)]).expect("options");
        assert_eq!(tickets(&read_with(&file, &options)), ["0||K1001|Bo||0"]);
    }
}
