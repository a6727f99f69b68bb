//! The arguments of a story's commands.

use holdfast_ledger::entities::{TicketDetails, Timing};
use holdfast_ledger::id::Id;
use holdfast_ledger::money::Currency;
use holdfast_ledger::storage::store::Write;

use super::{DAY_MS, Fallible, Story};

pub type Arguments<'a> = goldenscript::ArgumentConsumer<'a>;

/// Reads the first positional argument as an id.
pub fn subject<S: Write>(arguments: &mut Arguments, story: &Story<S>) -> Fallible<Id> {
    story.names.id(arguments.next_pos().ok_or("which?")?)
}

/// Reads a certificate's hash, as bytes of one value.
pub fn certificate(arguments: &mut Arguments) -> Fallible<Option<[u8; 32]>> {
    Ok(arguments.take_key("certificate").map(str::parse).transpose()?.map(|byte| [byte; 32]))
}

pub fn number(arguments: &mut Arguments, key: &str) -> Fallible<Option<u64>> {
    Ok(arguments.take_key(key).map(str::parse).transpose()?)
}

pub fn currency(arguments: &mut Arguments) -> Fallible<Currency> {
    Ok(arguments.take_key("currency").unwrap_or("USD").parse()?)
}

pub fn details(arguments: &mut Arguments) -> Fallible<Option<TicketDetails>> {
    let seat = arguments.take_key("seat").map(String::from);
    let sale_ends = arguments.take_key("sale_ends").map(clock).transpose()?;
    let venue = arguments.take_key("venue").map(String::from);
    let starts = arguments.take_key("starts").map(clock).transpose()?;
    let (sale_ends_ms, starts_ms) = (sale_ends.map(|ms| DAY_MS + ms), starts.map(|ms| DAY_MS + ms));
    let [event_name, row] = ["event", "row"].map(|key| arguments.take_key(key).map(String::from));
    let details = TicketDetails { event_name, row, seat, venue, sale_ends_ms, starts_ms, ..TicketDetails::default() };
    Ok((details != TicketDetails::default()).then_some(details))
}

pub fn timing(arguments: &mut Arguments) -> Fallible<Option<Timing>> {
    let zone = arguments.take_key("zone").map(String::from);
    let sells_after_start = arguments.take_key("sells_on").map(str::parse).transpose()?.unwrap_or_default();
    let timing = Timing { zone, sells_after_start };
    Ok((timing != Timing::default()).then_some(timing))
}

/// Converts `12:30:00` to milliseconds since midnight.
pub fn clock(text: &str) -> Fallible<u64> {
    let parts: Vec<u64> = text.split(':').map(str::parse).collect::<Result<_, _>>()?;
    match parts[..] {
        [hours, minutes, seconds] => Ok(((hours * 60 + minutes) * 60 + seconds) * 1000),
        _ => Err(format!("no time of day: {text}").into()),
    }
}

/// Converts `15m` to milliseconds. Other units are `d`, `h`, `s` and `ms`.
pub fn duration(text: &str) -> Fallible<u64> {
    let digits = text.trim_end_matches(|letter: char| letter.is_ascii_alphabetic());
    let unit_ms = match &text[digits.len()..] {
        "d" => 86_400_000,
        "h" => 3_600_000,
        "m" => 60_000,
        "s" => 1_000,
        "ms" => 1,
        _ => return Err(format!("no duration: {text}").into()),
    };
    Ok(digits.parse::<u64>()? * unit_ms)
}
