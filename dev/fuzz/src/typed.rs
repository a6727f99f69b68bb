//! Short strings that people type or scan: prices, dates and ticket codes.

use std::sync::LazyLock;

use data_encoding::BASE32_NOPAD;
use holdfast_api::SigningKey;
use holdfast_api::app::ticket_code::{self, TicketCode};
use holdfast_intake::moment::{self, DateOrder, Zone};
use holdfast_intake::price::{self, DecimalMark, Expected};
use holdfast_intake::{currency, spelled};
use holdfast_ledger::command::Command;
use holdfast_ledger::id::{Id, OrderId, TicketId};
use holdfast_ledger::validity::Code;

use super::{BINARY, Outcome, Target, bytes_of, reason};

pub const PRICE: Target = Target {
    name: "price",
    seeds: || {
        bytes_of(&["45,50 €", "$1,250.00", "1'200.50", "Fr. 20.–", "12,50,000", "٤٥٫٥٠", "USD 62", "1 250 000,5"])
    },
    tokens: ".¦,¦'¦ ¦-¦–¦(¦$¦€¦¥¦kr¦KWD¦000¦0¦٫¦٬¦５¦\u{202f}¦\u{200f}¦é",
    run: read_price,
};

pub const DATE: Target = Target {
    name: "date",
    seeds: || {
        bytes_of(&[
            "2031-07-25T19:10:00-07:00",
            "25.07.2031 19:30 Uhr",
            "Friday, July 25th, 2031 7:10 pm",
            "25/07/2031 19:10 Europe/London",
            "25 Temmuz 2031 19.30",
            "2031-03-30 03:30 CEST",
        ])
    },
    tokens: "-¦/¦.¦:¦,¦ ¦T¦Z¦+¦UTC¦GMT+14¦PST¦am¦pm¦noon¦h¦Feb¦Mo¦1969¦9999¦0000¦24¦60¦02¦29¦10-26 02:30¦年¦月¦日¦５¦İ¦é¦America/New_York",
    run: read_date,
};

pub const TICKET_CODE: Target = Target {
    name: "ticket-code",
    seeds: || vec![CODE.as_bytes().to_vec(), BASE32_NOPAD.decode(CODE.as_bytes()).expect("a code is base32")],
    tokens: BINARY,
    run: read_code,
};

const ISSUER: &str = "holdfast";
static KEY: LazyLock<SigningKey> = LazyLock::new(|| SigningKey::from_seed(&[1; 32]));
static SOLD: LazyLock<(OrderId, TicketId)> =
    LazyLock::new(|| (OrderId(Id::mint(1, 12_345, 0)), TicketId(Id::mint(1, 678, 9))));
static CODE: LazyLock<String> =
    LazyLock::new(|| ticket_code::sign(&KEY, ISSUER, Code { order: SOLD.0, ticket: SOLD.1, issue: 0 }));

fn read_price(input: &[u8]) -> Outcome {
    let text = String::from_utf8_lossy(input);
    let (_, _, _) = (price::amount(&text), price::mark_of(&text), currency::read(&text));
    // Currencies with two, no and three decimals.
    let [usual, ..] = ["USD", "JPY", "KWD"].map(|code| {
        let expected = Expected { is_chosen: false, ..Expected::chosen(code.parse().expect("a currency")) };
        let price = price::read(&text, expected).map_err(reason)?;
        let plain = Expected { mark: Some(DecimalMark::Point), ..Expected::chosen(price.currency) };
        assert_eq!(price::read(&price.plain(), plain), Ok(price), "a price is read as it is shown");
        spelled::price(price);
        Ok(())
    });
    usual
}

fn read_date(input: &[u8]) -> Outcome {
    static BERLIN: LazyLock<Zone> = LazyLock::new(|| Zone::read("Europe/Berlin").expect("a zone"));
    let text = String::from_utf8_lossy(input);
    let (_, _, _, _) =
        (Zone::read(&text), Zone::of_venue(&text), moment::order_of(&text), moment::zone_of(&text, None));
    let choices = [(Some(&*BERLIN), None), (None, Some(DateOrder::MonthFirst))];
    let [usual, _] = choices.map(|(zone, order)| {
        let ms = moment::read(&text, moment::Expected { zone, order }).map_err(reason)?;
        let written = moment::rfc3339(ms).expect("a time that was read can be written");
        assert_eq!(moment::read(&written, moment::Expected { zone: None, order: None }), Ok(ms), "{written}");
        let _ = BERLIN.show(ms).map(|shown| shown.to_string());
        Ok(())
    });
    usual
}

/// An input that is not UTF-8 is treated as the bytes of a code.
fn read_code(input: &[u8]) -> Outcome {
    let text = String::from_utf8(input.to_vec()).unwrap_or_else(|_| BASE32_NOPAD.encode(input));
    let code = TicketCode::read(&text).ok_or("no code")?;
    let Command::RegisterNodeKey { key_id, public_key } = KEY.register() else {
        unreachable!("a node registers its key")
    };
    let is_valid = code.names(&key_id) && code.is_signed_by(&public_key, ISSUER);
    assert!(
        !is_valid || ((code.order, code.ticket), code.issue) == (*SOLD, 0),
        "a changed code is valid for another ticket"
    );
    if is_valid { Ok(()) } else { Err("not signed".into()) }
}
