//! `holdfast import --show ID --sold`: the file lists tickets that were sold elsewhere.
//!
//! The node reads the file, checks all of it before it issues a ticket, and skips what it has already. So the file is
//! sent until nothing is left, and an interrupted import is run again.

use std::collections::BTreeMap;
use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use holdfast_api::model::imports::{ImportProgress, ImportSums};
use holdfast_intake::file::Limits;
use holdfast_intake::sales::Field;
use holdfast_ledger::id::ShowId;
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
    // Nodes of 0.5.0 reject these fields.
    if let Some(source) = &args.sales.source {
        body["source"] = json!(source);
    }
    if args.sales.undo {
        body["undo"] = json!(true);
    }
    Ok(body)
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
            return Err(Failure::failed("the list was rejected"));
        }
        let progress = serde_json::from_value::<ImportProgress>(reply.expect(200, &format!("--show {show}"))?);
        progress.map_err(|error| Failure::failed(format!("list of sales: unexpected response: {error}")))
    };
    let preview = send(true).await?;
    preview.notes.iter().for_each(|text| note(text));
    for kept in &preview.kept {
        note(&format!("Stays, because it was {}: {}, {}", kept.reason.words(), kept.buyer(), kept.title));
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
        if let Some(ImportSums { tickets, orders, paid, free_after }) = &date.sums {
            let paid = json!(paid);
            words += &format!("; tickets: {tickets}, orders: {orders}, paid: {paid}, free afterwards: {free_after}");
        }
        (date.starts.clone(), words)
    }));
    Ok(())
}
