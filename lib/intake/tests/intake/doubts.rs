//! Lists of sales whose holders, dates, seats or prices can be misread. All people and values are invented.

use holdfast_intake::sales::{Field, Options, SalesList, Status, Topic};

use crate::sales::{read, read_with, tickets};

fn topics(list: &SalesList) -> Vec<Topic> {
    list.doubts.iter().map(|doubt| doubt.topic).collect()
}

/// Returns the list as it is read with the first answer to a doubt that has these words.
fn answered(file: &str, topic: Topic, words: &str) -> SalesList {
    let list = read(file);
    let mut answers = list.doubts.iter().filter(|doubt| doubt.topic == topic).flat_map(|doubt| &doubt.answers);
    let found = answers.find(|answer| answer.text.contains(words));
    let answer = found.unwrap_or_else(|| panic!("{file}: {:?}", list.doubts)).clone();
    let options = Options { columns: answer.columns, is_in_cents: answer.is_in_cents, ..Options::default() };
    read_with(file.as_bytes(), &options)
}

fn prices(list: &SalesList) -> Vec<u64> {
    assert!(list.faults.is_empty(), "{:?}", list.faults);
    list.sales.iter().map(|sale| sale.price_minor).collect()
}

fn dates(list: &SalesList) -> Vec<usize> {
    assert!(list.faults.is_empty(), "{:?}", list.faults);
    list.sales.iter().map(|sale| sale.date).collect()
}

#[test]
fn a_clean_list_has_no_doubt() {
    for file in [
        "order,barcode,name,price\n1,1001,Ada King,40\n1,1002,Ada King,40\n2,1003,Bo Lee,20\n",
        "order,name,quantity,price,total,fee\n1,Ada King,2,30.00,60.00,1.50\n2,Bo Lee,1,25.00,25.00,0.75\n",
        "order,barcode,name,price,order total\n1,1001,Ada King,30,45\n1,1002,Cy King,15,45\n2,1003,Bo Lee,30,30\n",
        "order,name,total\n1,Ada King,30.00\n1,Ada King,30.00\n2,Bo Lee,30.00\n",
        "barcode,name,date,Bought\n1001,Ada,2035-02-03,2034-11-07 10:12\n1002,Bo,2035-02-03,2035-02-03 09:00\n",
    ] {
        assert_eq!(read(file).doubts, [], "{file}");
    }
}

#[test]
fn an_answer_leads_to_the_prices() {
    for (lines, words) in [
        (
            "order,Summa,Hinta,Maksu\n1,45.00,30.00,0.75\n1,45.00,15.00,0.75\n2,30.00,30.00,0.75",
            "“Hinta” is the price of one",
        ),
        ("order,Hinta\n1,30\n1,15\n2,30", "“Hinta” is the price of one"),
        ("order,Total,Rivi\n1,45.00,30.00\n1,45.00,15.00\n2,30.00,30.00", "“Rivi” is"),
        ("order,Total,Rivi\n1,47.00,30.00\n1,,15.00\n2,31.00,30.00", "“Rivi” is the price of one"),
        ("order,Order total,Rivi\n1,45.00,30.00\n1,45.00,15.00\n2,30.00,30.00", "“Rivi” is the price of one"),
        ("order,Price,Maksettu\n1,30.00,30.00\n1,30.00,15.00\n2,30.00,30.00", "“Maksettu” is the price of one"),
        ("order,Price,Alennus\n1,30.00,0.00\n1,30.00,-15.00\n2,30.00,0.00", "“Price” less “Alennus”"),
    ] {
        assert_eq!(prices(&answered(lines, Topic::Price, words)), [3000, 1500, 3000], "{lines}");
    }
}

#[test]
fn an_amount_for_several_tickets_is_questioned() {
    for (file, words) in [
        ("name,quantity,Price\nAda,2,60\nBo,1,30\n", "all tickets of its line"),
        ("name,quantity,Total\nAda,2,30.00\nBo,1,30.00\n", "one ticket"),
        ("order,Total\n1,60.00\n1,60.00\n2,30.00\n", "the whole order"),
        ("name,Tilaus,Total\nAda,T1,60.00\nAda,T1,60.00\nBo,T2,30.00\n", "the whole order"),
        ("order,Price\n1,60.00\n1,\n2,30.00\n", "the whole order"),
    ] {
        assert_eq!(prices(&answered(file, Topic::Price, words)), [3000; 3], "{file}");
    }
}

#[test]
fn cents_are_questioned() {
    assert_eq!(prices(&answered("name,price\nAda,3000\nBo,1550\n", Topic::Unit, "in cents: 30.00")), [3000, 1550]);
    assert_eq!(topics(&read("name,price\nAda,120\nBo,3000.00\n")), []);
}

#[test]
fn an_answer_leads_to_the_dates_in_any_spelling() {
    for [saturday, sunday] in [
        ["Sat 3rd Feb 2035, 7:30pm - 10:00pm", "Sun 4th Feb 2035, 7:30 - 10:00pm"],
        ["2035. 02. 03. 19:30", "2035. 02. 04. 19:30"],
        ["Hamlet: Feb 3", "Hamlet: Feb 4 (doors 18:30, show 19:30)"],
        ["Samstag", "Sonntag 19 Uhr, Beginn 19.30 Uhr"],
        ["3.2.", "20350204 19h30"],
        ["2035-02-03T18:30:00Z", "2035-02-04T18:30:00Z"],
    ] {
        for header in ["Occasion", "Ticket type"] {
            let file = format!("name;{header}\nAda;{saturday}\nBo;{saturday}\nCy;{sunday}\n");
            let list = answered(&file, Topic::Date, "names the dates");
            assert_eq!(dates(&list), [0, 0, 2], "{file}");
            assert_eq!(list.sales[0].category.is_some(), header == "Ticket type");
        }
    }
}

#[test]
fn a_text_that_fits_no_single_date_is_mapped_by_the_user() {
    for [first, second] in [["Premiere", "Matinee"], ["Sun 4 Feb", "Sat 10th"], ["3-4 Feb", "Mon 3 Feb"]] {
        let file = format!("name,Esitys\nAda,{first}\nBo,{first}\nCy,{second}\n");
        assert_eq!(answered(&file, Topic::Date, "“Esitys”").faults.len(), 3, "{file}");
        let options = Options {
            columns: vec![(Field::of_name("starts_at").expect("a field"), "Esitys".into())],
            dates: vec![(first.into(), "2035-03-02".into()), (second.to_uppercase(), "show 2035-02-04 15:00".into())],
            ..Options::default()
        };
        assert_eq!(dates(&read_with(file.as_bytes(), &options)), [3, 3, 1]);
    }
}

#[test]
fn the_start_of_a_series_does_not_hide_the_dates() {
    let file = "name,Event date,Slot\nAda,2035-02-03,2035-02-03\nBo,2035-02-03,2035-03-02\n";
    assert_eq!(dates(&answered(file, Topic::Date, "“Slot”")), [0, 3]);
}

#[test]
fn an_answer_leads_to_the_holders() {
    for (file, words) in [
        ("order,Name,Osallistuja\n1,Ada King,Ada King\n1,Ada King,Bo Lee\n2,Cy Poe,\n", "“Ada King”"),
        ("order,First name,Last name,Etu,Suku\n1,Ada,King,Ada,King\n1,Ada,King,Bo,Lee\n2,Cy,Poe,,\n", "“Ada King”"),
        ("order,First name,Last name,Attendee\n1,Ada,King,Ada King\n1,Ada,King,Bo Lee\n2,Cy,Poe,\n", "“Attendee”"),
        ("order,First name,Suku\n1,Ada,King\n1,Bo,Lee\n2,Cy,Poe\n", "“Suku”"),
        ("order,Nome,Sobrenome\n1,Ada,King\n1,Bo,Lee\n2,Cy,Poe\n", "“Ada King”"),
        ("order,Nimi\n1,Ada King\n1,Bo Lee\n2,Cy Poe\n", "“Nimi”"),
    ] {
        let expected = ["0|1||Ada King||0", "0|1||Bo Lee||0", "0|2||Cy Poe||0"];
        assert_eq!(tickets(&answered(file, Topic::Name, words)), expected, "{file}");
    }
    let numbered = answered("Name,qty,Billing Name\n#1001,1,Ada King\n#1001,1,\n", Topic::Name, "number of the order");
    assert_eq!(tickets(&numbered), ["0|#1001||Ada King||0"; 2]);
}

#[test]
fn a_cancellation_on_the_first_line_of_an_order_is_questioned() {
    let file = "order,qty,Billing Name,Cancelled at\n1,1,Ada King,\n2,1,Bo Lee,2034-11-20 10:00\n2,1,,\n";
    let asked = read_with(file.as_bytes(), &Options { expected_tickets: Some(1), ..Options::default() });
    assert!(asked.doubts[0].text.starts_with("Line 4"), "{:?}", asked.doubts);
    let states = asked.explanations.proposals[0].states.clone();
    assert_eq!(states, [(String::new(), Status::OfOrder)]);
    let list = read_with(file.as_bytes(), &Options { states, ..Options::default() });
    assert_eq!(tickets(&list), ["0|1||Ada King||0", "0|2||Bo Lee||0 cancelled", "0|2||Bo Lee||0 cancelled"]);

    let single = read("order,name,cancelled\n2,Bo Lee,yes\n2,Bo Lee,\n");
    assert_eq!((topics(&single), single.sales[1].is_valid()), (vec![], true));
}

#[test]
fn a_named_surname_does_not_hide_the_first_name() {
    let options = Options { columns: vec![(Field::LastName, "Sobrenome".into())], ..Options::default() };
    assert_eq!(topics(&read_with("Nome,Sobrenome\nJoão,Figueiró\nIara,Simões\n".as_bytes(), &options)), [Topic::Name]);
}

#[test]
fn a_missing_price_among_others_is_questioned() {
    for missing in ["", "n/a", "NaN"] {
        assert_eq!(topics(&read(&format!("name,price\nAda,10\nBo,{missing}\n"))), [Topic::Free]);
    }
}

#[test]
fn a_second_table_is_named_and_not_read() {
    let list = read("order,name,status\n1,Ada King,paid\n\nProduct,order,name\nShirt,1,Ada King\n");
    assert_eq!(tickets(&list), ["0|1||Ada King||0"]);
    assert!(list.doubts[0].text.starts_with("Lines 4 to 5 have a table"), "{:?}", list.doubts);
}

#[test]
fn the_column_of_categories_is_offered_and_an_add_on_has_its_orders_holder() {
    let list = answered("order,name,Tuote\n1,Ada King,Lawn\n1,,Locker\n", Topic::Category, "“Tuote”");
    assert_eq!(tickets(&list), ["0|1||Ada King||0"; 2]);
}
