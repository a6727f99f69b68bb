//! `holdfast payments reconcile`: compares the provider's charges and transfers with the ledger.

use clap::Args;
use comfy_table::{Table, presets};
use holdfast_ledger::command::Service;
use holdfast_services::client::RequestError;
use holdfast_services::payments::balances::Owed;
use holdfast_services::payments::provider::ProviderError;
use holdfast_services::payments::reconcile::{ReconcileError, Report, reconcile, record};

use super::provider::ProviderArgs;
use crate::commands::service::ApiArgs;
use crate::failure::{Exit, Failure};

#[derive(Debug, Args)]
pub struct ReconcileArgs {
    #[command(flatten)]
    api: ApiArgs,
    #[command(flatten)]
    provider: ProviderArgs,
    /// Print the report as JSON
    #[arg(long)]
    json: bool,
    /// Record the refunds, disputes and transfers that the ledger has missed, and compare again
    #[arg(long)]
    record: bool,
}

pub async fn run(args: ReconcileArgs) -> Result<(), Failure> {
    let api = args.api.signed(Service::Payments)?;
    let opened = args.provider.open(None)?;
    if opened.sandbox.is_some() {
        return Err(Failure::usage(
            "--provider sandbox: its charges are in the memory of its worker; use --provider stripe --stripe-url",
        ));
    }
    let (provider, failure) = (&*opened.provider, |error| Failure::new(exit_code(&error), error));
    let mut report = reconcile(&api, provider).await.map_err(failure)?;
    if args.record && !report.differences.is_empty() {
        if !args.json {
            say!("before recording:");
            show_differences(&report);
        }
        record(&api, provider, &report).await.map_err(failure)?;
        report = reconcile(&api, provider).await.map_err(failure)?;
    }
    match args.json {
        true => say!("{}", serde_json::to_string_pretty(&report).expect("a report has a JSON form")),
        false => show(&report),
    }
    match report.differences.len() {
        0 => Ok(()),
        1 => Err(Failure::failed("1 difference between the provider and the ledger")),
        more => Err(Failure::failed(format!("{more} differences between the provider and the ledger"))),
    }
}

fn exit_code(error: &ReconcileError) -> Exit {
    match error {
        // Like a difference, it must not keep a restored shop closed against its operator's will.
        ReconcileError::DisputesHidden(_) => Exit::Failed,
        ReconcileError::Ledger(RequestError::Refused { .. }) | ReconcileError::TooMany => Exit::Refused,
        ReconcileError::Provider(ProviderError::Fault(_)) => Exit::Usage,
        ReconcileError::Provider(ProviderError::Refused(_) | ProviderError::Declined(_)) => Exit::Refused,
        ReconcileError::Ledger(_) | ReconcileError::Provider(_) => Exit::Unreachable,
    }
}

fn show(report: &Report) {
    let Report { payments, charges, under_way, captured, .. } = report;
    say!("{payments} payments of the ledger, {charges} charges of the provider; {under_way} in progress, not compared");
    let sums: Vec<_> =
        report.captured_minor.iter().map(|(currency, minor)| format!("{minor} minor units of {currency}")).collect();
    let kept = if sums.is_empty() { "nothing".to_string() } else { sums.join(", ") + " after their refunds" };
    say!("{captured} charges captured: {kept}");
    for (currency, it) in &report.money.balances {
        let (captured, kept, returned, owed) = (it.captured_minor, it.kept_minor, it.returned_minor, it.owed_minor);
        say!(
            "the ledger, in minor units of {currency}: {captured} captured, {kept} kept, {returned} returned, {owed} owed"
        );
    }
    if let Some(transfers) = report.transfers {
        say!("{transfers} transfers of the provider");
    }
    for (what, list) in [("owed", &report.money.owed), ("overpaid", &report.money.overpaid)] {
        for Owed { order, intent_id, amount_minor, currency } in list {
            say!("{what}: {amount_minor} minor units of {currency} for order {order}, charge {intent_id}");
        }
    }
    if report.money.refunds_held > 0 {
        say!("refunds that wait until you add money to your balance at the provider: {}", report.money.refunds_held);
    }
    show_differences(report);
}

fn show_differences(report: &Report) {
    if report.differences.is_empty() {
        return;
    }
    let mut table = Table::new();
    table.load_style(presets::UTF8_FULL_CONDENSED).set_header([
        "difference",
        "payment",
        "charge or transfer",
        "ledger",
        "provider",
    ]);
    for difference in &report.differences {
        table.add_row([
            format!("{:?}", difference.kind),
            difference.payment.map(|payment| payment.to_string()).unwrap_or_default(),
            difference.intent_id.clone().unwrap_or_default(),
            difference.ledger.clone(),
            difference.provider.clone(),
        ]);
    }
    say!("{table}");
}
