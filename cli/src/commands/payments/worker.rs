//! The payments service as a process: consumes events, sweeps open payments, receives webhooks, and finishes the steps
//! in flight at shutdown.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use clap::Args;
use holdfast_events::broker::SharedBroker;
use holdfast_events::consumer::{self, Consumer, MemoryInbox};
use holdfast_events::wire;
use holdfast_ledger::command::Service;
use holdfast_services::health::{self, Readiness};
use holdfast_services::payments::account::AccountWatch;
use holdfast_services::payments::captures::FailedCaptures;
use holdfast_services::payments::follow::{DURABLE, EventHandler};
use holdfast_services::payments::stripe::Stripe;
use holdfast_services::payments::webhook::Webhooks;
use holdfast_services::payments::{BackoffSettings, Saga, Settings, sandbox_server};
use holdfast_services::system_clock;
use tokio::task::JoinHandle;

use super::provider::{Opened, ProviderArgs, secret};
use crate::addresses::ListenAddress;
use crate::commands::nats_args::NatsArgs;
use crate::commands::service::{self, ApiArgs, listen};
use crate::commands::stand_in::{self, StandIn};
use crate::failure::Failure;
use crate::stop;

/// The number of payments whose versions the inbox remembers.
const INBOX_ENTITIES_MAX: usize = 100_000;
/// With a broker, the sweeper leaves payments younger than this to the event consumer. In milliseconds.
const SWEEP_AGE_MS: u64 = 3_000;
/// The interval between two checks whether the cluster responds.
const READY_INTERVAL: Duration = Duration::from_millis(250);

#[derive(Debug, Args)]
pub struct WorkerArgs {
    #[command(flatten)]
    api: ApiArgs,
    /// Broker to consume events from. Without one, the ledger's list of open payments is polled once a second
    #[command(flatten)]
    nats: NatsArgs,
    #[command(flatten)]
    provider: ProviderArgs,
    /// File with the secret that webhooks are signed with; or the variable HOLDFAST_WEBHOOK_SECRET. Without it, no
    /// webhooks are accepted
    #[arg(long, env = "HOLDFAST_WEBHOOK_SECRET_FILE", value_name = "FILE")]
    webhook_secret_file: Option<PathBuf>,
    /// Address of /livez, /readyz, /metrics and /webhooks/stripe; port 0: any free one
    #[arg(long, env = "HOLDFAST_LISTEN", value_name = "ADDR")]
    listen: Option<ListenAddress>,
    /// Stop when standard input is closed, so that the process does not outlive its parent
    #[arg(long, hide = true)]
    stop_with_stdin: bool,
}

pub async fn run(args: WorkerArgs) -> Result<(), Failure> {
    let api = args.api.signed(Service::Payments)?;
    let opened = args.provider.open(args.api.api.first().map(String::as_str))?;
    let webhook_secret = secret("--webhook-secret-file", args.webhook_secret_file.as_ref(), "HOLDFAST_WEBHOOK_SECRET")?;
    opened.check(args.provider.public_url.as_deref()).await?;
    let broker: Option<SharedBroker> = match args.nats.is_told() {
        true => Some(Arc::new(args.nats.servers()?)),
        false => None,
    };
    let sweep_age_ms = if broker.is_some() { SWEEP_AGE_MS } else { 0 };
    let has_webhooks = webhook_secret.is_some() && args.listen.is_some();
    let pauses = if has_webhooks { BackoffSettings::with_webhooks() } else { BackoffSettings::default() };
    let saga =
        Saga::new(api.clone(), opened.provider.clone(), Settings { sweep_age_ms, pauses, ..Settings::default() });
    let stopping = stop::flag(args.stop_with_stdin);
    let readiness = Readiness::new(&["api"]);
    // Without the broker the service polls the ledger, so it stays ready for webhooks.
    let of_broker = Readiness::default();
    let watch = AccountWatch { api: api.clone(), provider: opened.provider.clone(), saga: saga.clone(), has_webhooks };
    let (account, watching_account) = watch.start();
    let captures = FailedCaptures { api: api.clone(), provider: opened.provider.clone(), saga: saga.clone() };
    let webhooks = webhook_secret
        .filter(|_| has_webhooks)
        .map(|secret| Webhooks::new(saga.clone(), Some(account.clone()), secret.as_bytes(), system_clock()));
    let served = match args.listen.map(|typed| typed.resolve("--listen")).transpose()? {
        Some(address) => {
            let routes = routes(&opened, webhooks.clone(), readiness.clone());
            Some(listen(address, routes, stopping.clone()).await?)
        }
        None => {
            announce!("ready");
            None
        }
    };
    let stand_in = args.provider.provider.is_none().then_some(StandIn::Sandbox);
    stand_in::await_local(stand_in, &api, stopping.clone()).await?;
    let (reported, stripe) = ([readiness.clone(), of_broker.clone()], opened.stripe.clone());
    let mut watching = vec![
        tokio::spawn(service::report_failures(
            api.clone(),
            move || failing(&reported, stripe.as_deref()),
            || true,
            webhooks,
        )),
        tokio::spawn(watch_api(saga.clone(), readiness)),
        tokio::spawn(watching_account),
        tokio::spawn(captures.run()),
    ];
    let is_live = opened.stripe.as_deref().is_some_and(Stripe::is_live);
    watching.extend(is_live.then(|| tokio::spawn(stand_in::report_live_key(api.clone()))));
    watching.extend(opened.stripe.clone().map(|stripe| tokio::spawn(probe_stripe(stripe))));
    watching.extend(broker.clone().map(|broker| tokio::spawn(service::watch_nats(broker, of_broker))));
    let following = broker.map(|broker| {
        let inbox = consumer::shared(MemoryInbox::new(INBOX_ENTITIES_MAX));
        let settings = consumer::Settings::new(DURABLE, wire::filter("payment"));
        let follow = EventHandler { saga: saga.clone() };
        let consumer = Consumer::new(broker, settings, inbox, follow);
        let stopping = stopping.clone();
        tokio::spawn(async move { consumer.run(stopping).await })
    });
    tokio::select! {
        biased;
        failure = stand_in::outgrown(stand_in, api) => return Err(failure),
        () = saga.run(stop::raised(stopping)) => {}
    }
    if let Some(following) = following {
        let _ = following.await;
    }
    if let Some(served) = served {
        let _ = served.await;
    }
    watching.iter().for_each(JoinHandle::abort);
    Ok(())
}

fn routes(opened: &Opened, webhooks: Option<Webhooks>, readiness: Readiness) -> Router {
    let mut routes = health::routes(health::install_metrics(), readiness);
    if let Some(webhooks) = webhooks {
        routes = routes.merge(webhooks.routes());
    }
    match &opened.sandbox {
        Some(sandbox) => routes.merge(sandbox_server::book(sandbox.clone())),
        None => routes,
    }
}

async fn watch_api(saga: Saga, readiness: Readiness) {
    loop {
        readiness.set("api", saga.is_cluster_reachable());
        readiness.set("provider", !saga.has_wrong_provider());
        tokio::time::sleep(READY_INTERVAL).await;
    }
}

/// Returns the dependencies that fail. An outage of Stripe leaves the service ready, so that webhooks still reach it.
fn failing(watched: &[Readiness], stripe: Option<&Stripe>) -> Vec<&'static str> {
    watched
        .iter()
        .flat_map(Readiness::missing)
        .chain(stripe.is_some_and(Stripe::is_failing).then_some("provider"))
        .collect()
}

/// Notices when Stripe works again, also while nobody pays. Never returns.
async fn probe_stripe(stripe: Arc<Stripe>) {
    loop {
        tokio::time::sleep(service::PROBE_INTERVAL).await;
        if stripe.is_failing()
            && let Err(why) = stripe.check().await
        {
            tracing::warn!(%why, "requests to Stripe still fail");
        }
    }
}
