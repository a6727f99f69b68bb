//! `holdfast payments check`: makes the requests of a sale at Stripe, in test mode.

use std::path::PathBuf;

use clap::Args;
use holdfast_events::wire::payments::deployment::Deployment;
use holdfast_ledger::command::Service;
use holdfast_ledger::entities::PaymentMethod;
use holdfast_ledger::money::{Currency, Decimal};
use holdfast_services::payments::stripe::{CheckedStep, STRIPE_URL, Stripe};

use super::provider::{ProviderName, secret};
use crate::commands::service::ApiArgs;
use crate::failure::{Exit, Failure};

/// Where Stripe would send a buyer back to. Nobody follows the check's challenge, so the page need not exist.
const EXAMPLE_URL: &str = "https://tickets.example";

#[derive(Debug, Args)]
pub struct CheckArgs {
    /// File with a secret key for test mode; or the variable HOLDFAST_STRIPE_KEY with the key itself
    #[arg(long, env = "HOLDFAST_STRIPE_KEY_FILE", value_name = "FILE")]
    stripe_key_file: Option<PathBuf>,
    /// URL of Stripe's API
    #[arg(long, env = "HOLDFAST_STRIPE_URL", default_value = STRIPE_URL, value_name = "URL")]
    stripe_url: String,
    /// The methods to check, such as card,paypal,ideal [default: those of the shop at --api, or else card]
    #[arg(long, value_delimiter = ',', value_parser = method, value_name = "NAMES")]
    methods: Vec<PaymentMethod>,
    /// The currency of the payments
    #[arg(long, default_value = "EUR", value_name = "CODE")]
    currency: Currency,
    /// The amount of each payment
    #[arg(long, default_value = "100", value_name = "AMOUNT")]
    amount: Decimal,
    /// URL at which buyers reach the pages
    #[arg(long, env = "HOLDFAST_PUBLIC_URL", default_value = EXAMPLE_URL, value_name = "URL")]
    public_url: String,
    /// Accepted so that the service's own flags can be reused. The check always goes to Stripe
    #[arg(long, value_enum, hide = true)]
    provider: Option<ProviderName>,
    #[command(flatten)]
    api: ApiArgs,
}

fn method(name: &str) -> Result<PaymentMethod, String> {
    let names: Vec<_> = PaymentMethod::ALL.iter().map(|method| method.name()).collect();
    PaymentMethod::named(name).ok_or_else(|| format!("the methods are {}", names.join(", ")))
}

/// Returns the methods that were named, or else the shop's. A test card pays, so cards are always among them.
async fn methods(args: &CheckArgs) -> Result<Vec<PaymentMethod>, Failure> {
    let mut methods = args.methods.clone();
    if methods.is_empty() && !args.api.api.is_empty() {
        let read = args.api.signed(Service::Payments)?.get::<Deployment>("/api/services/deployment").await;
        let deployment = read.map_err(|error| Failure::new(Exit::Unreachable, error))?;
        methods.extend(deployment.payment_methods.iter().filter_map(|name| PaymentMethod::named(name)));
    }
    methods.push(PaymentMethod::Card);
    methods.sort_unstable();
    methods.dedup();
    Ok(methods)
}

pub async fn run(args: CheckArgs) -> Result<(), Failure> {
    let key = secret("--stripe-key-file", args.stripe_key_file.as_ref(), "HOLDFAST_STRIPE_KEY")?;
    let key = key.ok_or_else(|| Failure::usage("--stripe-key-file: a secret key for test mode is needed"))?;
    let stripe = Stripe::new(&args.stripe_url, &key).and_then(|stripe| stripe.returning_to(&args.public_url));
    let stripe = stripe.map_err(Failure::usage)?;
    let amount_minor =
        args.amount.to_minor(args.currency).map_err(|error| Failure::usage(format!("--amount: {error}")))?;
    let checked = stripe.check_payments(&methods(&args).await?, amount_minor, args.currency).await;
    let steps = checked.map_err(|error| Failure::usage(format!("--stripe-key-file: {error}")))?;
    for CheckedStep { name, result } in &steps {
        match result {
            Ok(done) => say!("ok      {name}: {done}"),
            Err(why) => say!("FAILED  {name}: {why}"),
        }
    }
    if steps.iter().any(|step| step.result.is_err()) {
        return Err(Failure::failed("Stripe does not accept all requests of a sale"));
    }
    say!("Stripe accepts the requests of a sale. Before you go live, pay once with each method on your own checkout.");
    Ok(())
}
