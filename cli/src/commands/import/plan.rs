//! `holdfast import --show`: the file is the seating plan of an organised show.
//!
//! The file is read here, and its segments are sent until the show has all of them. The node checks the whole plan
//! before it adds a seat, and skips what the show has already. So an interrupted import is run again.

use holdfast_intake::file::Limits;
use holdfast_intake::plan::{self, Options, Plan};
use holdfast_ledger::id::ShowId;
use holdfast_ledger::money::Currency;
use serde::Deserialize;
use serde_json::json;

use super::args::ImportArgs;
use super::output::{note, print_faults, print_table, progress_bar};
use crate::client::{Account, ApiRequest, Client};
use crate::failure::Failure;

/// The response of `POST /api/shows/{id}/plan`.
#[derive(Deserialize)]
struct Progress {
    known: u64,
    added: u64,
    left: u64,
    categories: Vec<Category>,
    moved: u64,
    notes: Vec<String>,
}

#[derive(Deserialize)]
struct Category {
    name: String,
    seats: u64,
    new: bool,
}

pub async fn import(
    args: &ImportArgs,
    show: ShowId,
    bytes: &[u8],
    client: &Client,
    account: &Account,
) -> Result<(), Failure> {
    let path = format!("/api/shows/{show}");
    let found = client.send(ApiRequest::get(&path).by(account)).await?.expect(200, &format!("--show {show}"))?;
    let currency: Option<Currency> = found["currency"].as_str().and_then(|code| code.parse().ok());
    let currency = currency.ok_or_else(|| Failure::failed(format!("--show {show}: the response names no currency")))?;
    let plan = read(args, bytes, currency)?;
    let body = json!({ "text": plan.to_json(currency), "createCategories": args.plan.create_categories });
    let path = format!("{path}/plan?check={}", args.check);
    let send = async || {
        let reply = client.send(ApiRequest::post(&path, body.clone()).by(account)).await?;
        if reply.status == 400 {
            let errors = reply.body["errors"].as_array().into_iter().flatten();
            errors.for_each(|error| note(error["message"].as_str().unwrap_or_default()));
            let hint = if reply.code() == "unknown_category" {
                "; --create-categories adds those that have a price"
            } else {
                ""
            };
            return Err(Failure::failed(format!("the plan was rejected{hint}")));
        }
        let progress = serde_json::from_value::<Progress>(reply.expect(200, "plan")?);
        progress.map_err(|error| Failure::failed(format!("plan: unexpected response: {error}")))
    };
    let bar = progress_bar(plan.seats());
    let first = send().await?;
    let (mut done, mut left) = (first.known + first.added, first.left);
    while left > 0 && !args.check {
        bar.set_position(done);
        let step = send().await.inspect_err(|_| {
            bar.abandon();
            note(&format!(
                "The show has {done} of the plan's {} seats. Run the command again to add the rest",
                plan.seats()
            ));
        })?;
        (done, left) = (step.known + step.added, step.left);
    }
    bar.finish_and_clear();
    first.notes.iter().filter(|text| !plan.notes.contains(text)).for_each(|text| note(text));
    let categories = first.categories.iter().map(|Category { name, seats, new }| {
        (format!("in {}category “{name}”", if *new { "new " } else { "" }), seats.to_string())
    });
    let added = if args.check { "seats to be added" } else { "seats added" };
    let counts = [(added, first.added + first.left), ("known already", first.known)];
    let moved = (first.moved > 0).then_some(("with new positions", first.moved));
    print_table(
        counts.into_iter().chain(moved).map(|(name, count)| (name.to_string(), count.to_string())).chain(categories),
    );
    Ok(())
}

/// Reads the plan, and fails if it has an error or an unresolved ambiguity.
fn read(args: &ImportArgs, bytes: &[u8], currency: Currency) -> Result<Plan, Failure> {
    let options = Options {
        columns: args.names.columns(),
        numbering: args.plan.numbering,
        mark: args.reading.mark(),
        encoding: args.reading.encoding.clone(),
        front: args.plan.front,
        seat_counts: args.plan.seat_counts,
        is_typed: false,
    };
    // The node reads no more seats at once.
    let limits = Limits { lines: Limits::PLAN_UPLOAD.lines, ..Limits::LOCAL };
    let plan = plan::read(bytes, currency, &options, limits).map_err(|error| args.unreadable(&error))?;
    plan.notes.iter().for_each(|text| note(text));
    if !plan.faults.is_empty() {
        print_faults(&plan.faults);
        return Err(Failure::failed("the plan was rejected"));
    }
    if args.check {
        for row in plan.rows() {
            say!("{}: {}", row.place, row.seats);
        }
    }
    print_faults(&plan.questions);
    if !plan.questions.is_empty() && !args.check && !args.plan.confirm_numbering {
        return Err(Failure::failed(
            "nothing was added: see all rows with --check, then accept them with --confirm-numbering, or choose --numbering, --front or --seat-counts",
        ));
    }
    Ok(plan)
}
