//! A real node whose wall clock is wrong, by libfaketime.

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};

use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::cluster::{Cluster, Plan};
use holdfast_measure::wait::read_until;
use serde_json::json;

use crate::members::{done, id};
use crate::support::people::{PRICE_MINOR, People};
use crate::support::{TestDir, plan, program};

/// `faketime` itself would stay the node's parent, and keep signals from it.
const AN_HOUR_AHEAD: &str = "#!/bin/sh -e
LD_PRELOAD=$(faketime -m -f +0 printenv LD_PRELOAD)
export LD_PRELOAD FAKETIME=+1h FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0";

/// Installs the program in `dir`. Returns its path, and a function that sets its processes' clock ahead, such as by `+2h`.
pub fn with_own_clock(dir: &Path) -> (PathBuf, impl Fn(&str) + use<>) {
    let (installed, offset) = (dir.join("holdfast"), dir.join("offset"));
    let by_file =
        format!("unset FAKETIME\nexport FAKETIME_TIMESTAMP_FILE='{}' FAKETIME_CACHE_DURATION=1", offset.display());
    fs::write(&installed, format!("{AN_HOUR_AHEAD}\n{by_file}\nexec '{}' \"$@\"\n", program().display())).unwrap();
    fs::set_permissions(&installed, Permissions::from_mode(0o755)).unwrap();
    let set_clock = move |ahead: &str| {
        fs::write(offset.with_extension("new"), ahead).unwrap();
        fs::rename(offset.with_extension("new"), &offset).unwrap();
    };
    set_clock("+0");
    (installed, set_clock)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lock_keeps_its_deadline_and_price_under_a_leader_whose_clock_is_ahead() {
    let dir = TestDir::new();
    let installed = dir.path().join("holdfast");
    symlink(program(), &installed).unwrap();
    let mut cluster = Cluster::start(Plan { program: installed.clone(), ..plan(dir.path(), 3) }).await.unwrap();
    let people = People::sign_up(&cluster).await;
    let locked = people.lock_one().await;
    let raise = ApiRequest::put(format!("/api/tickets/{}/next-price", locked.ticket), json!({ "price": 99 }));
    people.as_seller(raise).await.expect(200, "a higher price").unwrap();

    cluster.stop(0).unwrap();
    fs::remove_file(&installed).unwrap();
    fs::write(&installed, format!("{AN_HOUR_AHEAD}\nexec '{}' \"$@\"\n", program().display())).unwrap();
    fs::set_permissions(&installed, Permissions::from_mode(0o755)).unwrap();
    cluster.restart(0).unwrap();
    cluster.wait_for_voters().await.unwrap();
    if cluster.wait_for_leader().await.unwrap() != 0 {
        done(&cluster, 0, &["transfer", &id(&cluster, 0).await.to_string()]);
    }
    let problems = async || people.as_operator(ApiRequest::get("/api/operator/problems")).await.body.to_string();
    read_until("the wrong clock is a problem", problems, |listed| listed.contains("clock_off")).await;

    // Ledger time goes on under this leader, so a short lock ends.
    people.rule(json!({ "lock_ttl_ms": 2_000 })).await;
    people.lock_one().await.until("cancelled").await;
    assert_eq!(locked.shown().await["status"], "created");
    assert_eq!(cluster.leader().await, Some(0));
    locked.pay("tok_visa");
    locked.settled("captured").await;
    assert_eq!(locked.payment().await["amountMinor"], PRICE_MINOR);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lone_node_sells_by_its_own_count_until_an_operator_accepts_its_clock() {
    let dir = TestDir::new();
    let (installed, set_clock) = with_own_clock(dir.path());
    let mut cluster = Cluster::start(Plan { program: installed, ..plan(dir.path(), 1) }).await.unwrap();
    let people = People::sign_up(&cluster).await;
    let locked = people.lock_one().await;
    assert_eq!(done(&cluster, 0, &["accept-clock"]), json!({ "accepted": null }));

    set_clock("+2h");
    let problems = async || people.as_operator(ApiRequest::get("/api/operator/problems")).await.body.to_string();
    read_until("the step is a problem", problems, |listed| listed.contains("accept-clock")).await;
    cluster.kill(0);
    cluster.restart(0).unwrap();
    cluster.wait_for_leader().await.unwrap();
    people.lock_one().await;
    assert_eq!(locked.shown().await["status"], "created");

    assert!(done(&cluster, 0, &["accept-clock"])["accepted"].is_object());
    locked.until("cancelled").await;
}
