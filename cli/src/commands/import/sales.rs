//! `holdfast import --show ID --sold`: the file lists tickets that were sold elsewhere.
//!
//! The node reads the file, checks all of it before it issues a ticket, and skips what it has already. So the file is
//! sent until nothing is left, and an interrupted import is run again.

use std::collections::BTreeMap;
use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use holdfast_intake::file::Limits;
use holdfast_intake::sales::Field;
use holdfast_ledger::id::ShowId;
use holdfast_model::imports::{ImportDoubt, ImportProgress, ImportProof, ImportProposal, ImportSums};
use serde_json::{Value, json};

use super::args::{First, ImportArgs, Mark};
use super::output::{note, print_table, progress_bar};
use crate::client::{Account, ApiRequest, Client};
use crate::failure::Failure;

/// The timeout of one request, which issues up to 10,000 tickets, also on a slow or busy node.
const STEP_TIMEOUT: Duration = Duration::from_secs(300);

fn body(args: &ImportArgs, bytes: &[u8]) -> Result<Value, Failure> {
    if bytes.len() > Limits::PLAN_UPLOAD.file_bytes {
        let (file, max) = (args.file.display(), Limits::PLAN_UPLOAD.file_bytes >> 20);
        return Err(Failure::usage(format!("{file}: a list of sales has at most {max} MB; split it, such as by date")));
    }
    let mut columns: BTreeMap<&str, &String> = args.sales.column.iter().map(|(it, name)| (it.name(), name)).collect();
    for (flag, column, header) in args.names.given() {
        let field = Field::all().find(|field| *field == Field::Shared(column));
        let unknown = || Failure::usage(format!("{flag}: a list of sales has no such column; see --column"));
        columns.insert(field.ok_or_else(unknown)?.name(), header);
    }
    let mut body = json!({
        "base64": BASE64_STANDARD.encode(bytes),
        "columns": columns,
        "notify": args.sales.notify,
        "assignSeats": args.sales.assign_seats,
        "encoding": args.reading.encoding,
        "dateOrder": args.reading.date_order.map(|first| if matches!(first, First::Day) { "day" } else { "month" }),
        "decimalMark": args.reading.decimal_mark.map(|mark| if matches!(mark, Mark::Point) { "point" } else { "comma" }),
    });
    let sales = &args.sales;
    let mut leave_out: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    sales.leave_out.iter().for_each(|(column, word)| leave_out.entry(column).or_default().push(word));
    let optional = [
        ("source", json!(sales.source)),
        ("undo", json!(sales.undo.then_some(true))),
        ("expectedTickets", json!(sales.expected_tickets)),
        ("sampleBarcode", json!(sales.sample_barcode)),
        ("states", sales.state.iter().map(|(word, status)| (word.as_str(), status.name())).collect()),
        ("categories", sales.map_category.iter().cloned().collect()),
        ("dates", sales.map_date.iter().cloned().collect()),
        ("barcodePrefix", json!(sales.barcode_prefix)),
        ("cents", json!(sales.cents.then_some(true))),
        ("confirm", sales.confirm.iter().map(|topic| topic.name()).collect()),
        ("leaveOut", json!(leave_out)),
        ("leaveOutLines", json!(sales.leave_out_line)),
        ("sheet", json!(sales.sheet)),
        ("headerLine", json!(sales.header_line)),
    ];
    for (name, value) in optional.into_iter().filter(|(_, value)| ![json!(null), json!({}), json!([])].contains(value))
    {
        body[name] = value;
    }
    Ok(body)
}

/// Returns the flags that choose a reading.
fn flags(proposal: &ImportProposal) -> String {
    let flag =
        |name: &str, key: &str, value: &str| format!("--{name} '{}'", format!("{key}={value}").replace('\'', "'\\''"));
    let columns = proposal.columns.iter().map(|(field, header)| flag("column", field, header));
    let states = proposal.states.iter().map(|(word, state)| flag("state", word, state));
    let words = proposal.leave_out.iter().flat_map(|(column, words)| words.iter().map(move |word| (column, word)));
    let words = words.map(|(column, word)| flag("leave-out", column, word));
    let lines = proposal.leave_out_lines.iter().map(|line| format!("--leave-out-line {line}"));
    let cents = proposal.cents.map(|_| "--cents".to_string());
    let prefix = proposal.barcode_prefix.iter().map(|it| format!("--barcode-prefix '{}'", it.replace('\'', "'\\''")));
    let confirmed = proposal.confirm.iter().map(|topic| format!("--confirm {topic}"));
    columns
        .chain(states)
        .chain(words)
        .chain(lines)
        .chain(cents)
        .chain(prefix)
        .chain(confirmed)
        .collect::<Vec<_>>()
        .join(" ")
}

/// Prints the readings that give the expected number of tickets, each with its flags.
fn print_proposals(proof: &ImportProof) {
    for proposal in &proof.proposals {
        note(&format!("This would give your number: {} If that is true, add {}", proposal.text, flags(proposal)));
    }
}

fn print_doubts(doubts: &[ImportDoubt]) {
    for doubt in doubts {
        note(&format!("Unanswered: {}", doubt.text));
        if doubt.answers.is_empty() {
            note("  Add --expected-tickets with the number of valid tickets that your former system shows");
        }
        for answer in &doubt.answers {
            note(&format!("  {} If that is true, add {}", answer.text, flags(answer)));
        }
    }
}

pub async fn import(
    args: &ImportArgs,
    show: ShowId,
    bytes: &[u8],
    client: &Client,
    account: &Account,
) -> Result<(), Failure> {
    let body = body(args, bytes)?;
    let send = async |check: bool| {
        let path = format!("/api/shows/{show}/issue/file?check={check}");
        let reply = client.send(ApiRequest::post(&path, body.clone()).by(account).within(STEP_TIMEOUT)).await?;
        if reply.status == 400 {
            let errors = reply.body["errors"].as_array().into_iter().flatten();
            errors.for_each(|error| note(error["message"].as_str().unwrap_or_default()));
            print_proposals(&serde_json::from_value(reply.body["proof"].clone()).unwrap_or_default());
            print_doubts(&serde_json::from_value::<Vec<_>>(reply.body["doubts"].clone()).unwrap_or_default());
            return Err(Failure::failed("the list was rejected"));
        }
        let progress = serde_json::from_value::<ImportProgress>(reply.expect(200, &format!("--show {show}"))?);
        progress.map_err(|error| Failure::failed(format!("list of sales: unexpected response: {error}")))
    };
    let preview = send(true).await?;
    let is_doubt = |text: &&String| preview.doubts.iter().any(|doubt| doubt.text == **text);
    preview.notes.iter().filter(|text| !is_doubt(text)).for_each(|text| note(text));
    print_doubts(&preview.doubts);
    if let Some(proof) = preview.proof.as_ref().filter(|proof| proof.errors().next().is_some()) {
        print_proposals(proof);
        return Err(Failure::failed(
            "the list does not fit --expected-tickets or --sample-barcode, so nothing was imported",
        ));
    }
    if !preview.doubts.is_empty() {
        return Err(Failure::failed("the list may be misread, so nothing was imported"));
    }
    if let Some(ticket) = &preview.scanned {
        let (name, starts, place, price) = (&ticket.name, &ticket.starts, &ticket.place, json!(ticket.price));
        note(&format!("Compare with the real ticket of your barcode: {name}; {starts}; {place}; price {price}"));
    }
    for kept in &preview.kept {
        note(
            format!("Stays, because it was {}: {}, {} {}", kept.words(), kept.buyer(), kept.title, kept.seat)
                .trim_end(),
        );
    }
    let (bar, mut left) = (progress_bar(preview.left), preview.left);
    while left > 0 && !args.check {
        bar.set_position(preview.left.saturating_sub(left) as u64);
        let step = send(false).await.inspect_err(|_| {
            bar.abandon();
            note(&format!("At most {left} tickets are left. Run the command again to continue"));
        })?;
        left = step.left;
    }
    bar.finish_and_clear();
    let (new, void) = if args.check { ("to be imported", "to be voided") } else { ("imported", "voided") };
    print_table(preview.dates.iter().map(|date| {
        let mut words = match args.sales.undo {
            true => format!("{} {void}, {} kept", date.cancelled, date.known),
            false => format!("{} {new}, {} known already, {} {void}", date.new, date.known, date.cancelled),
        };
        if date.barcodes > 0 {
            words += &format!(", {} with a new barcode", date.barcodes);
        }
        if date.prices > 0 {
            words += &format!(", {} with a new price", date.prices);
        }
        if let Some(ImportSums { tickets, add_ons, orders, paid, free_after }) = &date.sums {
            let paid = json!(paid);
            words += &format!("; tickets: {tickets}, orders: {orders}, paid: {paid}, free afterwards: {free_after}");
            words.extend((*add_ons > 0).then(|| format!(", add-ons: {add_ons}")));
        }
        (date.starts.clone(), words)
    }));
    Ok(())
}
