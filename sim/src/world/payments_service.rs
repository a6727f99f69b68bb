//! One instance of the real payments service, with the webhooks that it gets.

use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use futures_util::future::{join, join3, select};
use holdfast_events::consumer::{self, Consumer, MemoryInbox};
use holdfast_events::wire;
use holdfast_ledger::query;
use holdfast_services::payments::account::{Account, AccountWatch};
use holdfast_services::payments::captures::FailedCaptures;
use holdfast_services::payments::follow::{DURABLE, EventHandler};
use holdfast_services::payments::{BackoffSettings, Saga, Settings};
use tokio::sync::watch;
use tokio::time::sleep;

use super::archive::peek;
use super::bank::Webhook;
use super::environment::Environment;
use super::request_log::Act;
use super::services::{self, INBOX_ENTITIES_MAX, RETRY_MAX, payments_key, signed};
use crate::schedule::{COPIES, Payments, Webhooks};

/// The age from which the service looks for a payment by itself, in milliseconds of ledger time. Events report the
/// younger ones.
const SWEEP_AGE_MS: u64 = 500;
/// The interval at which the service looks for a restore, and for lost charges.
const RECOVERY_INTERVAL: Duration = Duration::from_millis(500);
/// The interval at which it reads the account's events: next to webhooks about mishaps, and otherwise.
const SLOW_ACCOUNT_INTERVAL: Duration = Duration::from_secs(8);
const ACCOUNT_INTERVAL: Duration = Duration::from_secs(3);
const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(400);
/// The interval at which the provider sends its new webhooks.
const WEBHOOK_INTERVAL: Duration = Duration::from_millis(200);

fn settings(setup: Payments) -> Settings {
    // The backoffs and intervals of production would outlast the time that a run has for coming to rest.
    let pauses = BackoffSettings {
        longest: RETRY_MAX,
        waiting: RETRY_MAX,
        pending_refund: RETRY_MAX,
        transfer: RETRY_MAX,
        lost_refund: RETRY_MAX,
        ..BackoffSettings::default()
    };
    Settings {
        in_hand_max: setup.in_hand_max,
        sweep_interval: Some(Duration::from_millis(setup.sweep_ms)),
        sweep_age_ms: SWEEP_AGE_MS,
        recovery_interval: RECOVERY_INTERVAL,
        account_interval: if setup.webhooks == Webhooks::Mishaps { SLOW_ACCOUNT_INTERVAL } else { ACCOUNT_INTERVAL },
        heartbeat_interval: HEARTBEAT_INTERVAL,
        pauses,
        ..Settings::default()
    }
}

/// Runs an instance until it is killed, or has stopped.
pub(super) async fn run(env: Arc<Environment>, copy: u32) {
    let (bank, setup) = (&env.bank, env.bank.setup);
    bank.log.start_instance();
    let shop = env.live.lock().values().find_map(|node| peek(node, query::shop_names)?.into_iter().next());
    if let Some(shop) = shop {
        bank.add_strangers(&shop);
    }
    let api = signed(&env, payments_key(&env), copy).await;
    let saga = Saga::new(api.clone(), bank.clone(), settings(setup));
    let captures = FailedCaptures { api: api.clone(), provider: bank.clone(), saga: saga.clone() };
    let has_webhooks = matches!(setup.webhooks, Webhooks::Full | Webhooks::Thin);
    let (account, watching) = AccountWatch { api, provider: bank.clone(), saga: saga.clone(), has_webhooks }.start();
    let inbox = consumer::shared(MemoryInbox::new(INBOX_ENTITIES_MAX));
    let follow = EventHandler { saga: saga.clone() };
    let consumer =
        Consumer::new(env.broker.broker(), services::settings(DURABLE, Some(wire::filter("payment"))), inbox, follow);
    let ((stop, stopping), logged) = (watch::channel(false), OnceLock::new());
    let told_to_stop = async {
        if setup.stop_ms == 0 || copy > 1 {
            std::future::pending::<()>().await;
        }
        sleep(Duration::from_millis(setup.stop_ms)).await;
        env.trace.note(format_args!("payments {copy} is told to stop"));
        logged.get_or_init(|| bank.log.begin(Act::Stop, ""));
        stop.send_replace(true);
    };
    let paying = async {
        saga.run(told_to_stop).await;
        bank.log.end(logged.get().copied().flatten());
    };
    let others = join3(watching, receive_webhooks(&env, copy, &saga, &account), captures.run());
    select(pin!(join(consumer.run(stopping), paying)), pin!(others)).await;
}

/// Passes the webhooks on as the real endpoint does. Like the provider's retries, those that a dead instance has missed
/// come again.
async fn receive_webhooks(env: &Environment, copy: u32, saga: &Saga, account: &Account) {
    let mode = env.bank.setup.webhooks;
    if mode == Webhooks::Off || mode == Webhooks::Mishaps && !env.has_mishaps {
        return;
    }
    let mut delivered = 0;
    loop {
        sleep(WEBHOOK_INTERVAL).await;
        for webhook in env.bank.webhooks(delivered) {
            let is_taken = match webhook {
                Webhook::MoneyBack(_) if mode == Webhooks::Thin => account.enqueue_events(),
                Webhook::MoneyBack(intent) => account.enqueue(intent),
                Webhook::Status(intent, payment) => {
                    // The instances get them in turns, whichever owns the payment.
                    let is_own = mode != Webhooks::Mishaps && delivered as u32 % COPIES == copy % COPIES;
                    let payment = if mode == Webhooks::Thin { saga.waiting_with(&intent) } else { Some(payment) };
                    if let Some(payment) = payment.filter(|_| is_own) {
                        env.bank.log.begin(Act::Webhook, &intent);
                        saga.wake(payment);
                    }
                    true
                }
            };
            if !is_taken {
                break;
            }
            delivered += 1;
        }
    }
}
