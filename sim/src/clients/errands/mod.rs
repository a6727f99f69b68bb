//! Errands are short [scripts](script) of requests, which clients run in a random order. They are in `sim/errands/`.
//!
//! Clients repeat some requests at another node, and rule breakers send some out of order. The responses are kept apart
//! from the history of calls, as [exchanges](crate::checks::errands::Exchange).

mod run;
mod script;

use rand::seq::SliceRandom;
use run::{ErrandRun, Manner};

use super::client::Client;
use super::workload::pause;
use crate::schedule::{Errands, Pressing};

const FORBIDDEN: &str = include_str!("../../../errands/forbidden.txt");

/// Sends forbidden requests until closing.
pub async fn break_rules(client: Client, pressing: Pressing) {
    let Pressing { repeat_percent, stray_percent, pause_ms, .. } = pressing;
    run_all(client, script::parse(FORBIDDEN), pause_ms, Manner { repeat_percent, stray_percent, is_strict: false })
        .await;
}

/// Follows scripts until closing.
pub async fn follow(client: Client, errands: Errands) {
    let scripts = Errands::SCRIPTS.into_iter().filter(|(name, _)| errands.scripts.iter().any(|own| own == name));
    let manner = Manner { repeat_percent: errands.repeat_percent, stray_percent: 0, is_strict: true };
    run_all(client, scripts.flat_map(|(_, text)| script::parse(text)).collect(), errands.pause_ms, manner).await;
}

/// Runs each errand once before one runs again. At closing it repeats its first write, whose key is older than a lock by then.
async fn run_all(mut client: Client, mut errands: Vec<script::Errand>, pause_ms: u64, manner: Manner) {
    let mut first_write = None;
    for number in 0.. {
        if number % errands.len() == 0 {
            errands.shuffle(client.rng());
        }
        pause(&mut client, pause_ms).await;
        if client.is_closing() {
            break;
        }
        let written = ErrandRun::new(&mut client, manner, number).run(&errands[number % errands.len()]).await;
        first_write = first_write.or(written);
    }
    if let Some(call) = first_write {
        client.exchange(&call).await;
    }
}
