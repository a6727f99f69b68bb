//! The CPU time of a node for a ticket that was sold elsewhere: its import from a list, and its scan at the door.

use std::path::Path;

use holdfast_measure::usage::Usage;
use serde_json::json;

use super::{post, publish};
use crate::Outcome;
use crate::http::Http;
use crate::report::cells::grouped;
use crate::systems::holdfast::HoldfastCluster;

fn barcode(number: usize) -> String {
    format!("70{number:08}")
}

pub async fn table(holdfast: &Path, dir: &Path, tickets: usize) -> Outcome<String> {
    eprintln!("importing and scanning {tickets} tickets …");
    let mut cluster = HoldfastCluster::start(holdfast, &dir.join("door"), 1).await?;
    let organiser = cluster.new_seller().await?;
    cluster.approve(&organiser).await?;
    let show = publish(cluster.address(0), &organiser, "Tonight", tickets).await?;
    let mut http = Http::open(cluster.address(0)).await?;
    let used_us = || Usage::of(&cluster.processes()).map(|usage| usage.processor_us as f64 / tickets as f64);

    let line = |number| format!("{number};{};Anna Guest{number};fan{number}@bench.example;Floor;50\n", barcode(number));
    let text = format!("order;barcode;name;email;category;price\n{}", (1..=tickets).map(line).collect::<String>());
    let list = json!({ "text": text, "source": "agency" });
    let began_us = used_us()?;
    // Each request imports at least one ticket.
    for _ in 0..tickets {
        if post(&mut http, &format!("{show}/issue/file"), &organiser, &list).await?["left"] == 0 {
            break;
        }
    }
    let imported_us = used_us()?;
    for number in 1..=tickets {
        let scan = json!({ "scanId": number.to_string(), "code": barcode(number), "anyDay": true });
        let scanned = post(&mut http, &format!("{show}/scans"), &organiser, &scan).await?;
        if scanned["admitted"] != true {
            return Err(format!("ticket {number} was not admitted: {scanned}").into());
        }
    }
    Ok(format!(
        "| {} tickets that were sold elsewhere | import | scan at the door |\n|---|---|---|\n\
         | CPU time of the node for one ticket | {:.0} µs | {:.0} µs |\n",
        grouped(tickets as f64),
        imported_us - began_us,
        used_us()? - imported_us
    ))
}
