//! Deployments in network namespaces: each node, service and operator on its own machine, on one bridge.
//!
//! One test runs every container of the production manifests with its arguments, variables and volumes. The commands of
//! `deploy/README.md` make a cluster of them, which is then treated as Kubernetes treats it. Another test loses all
//! claims and restores them. The others run the guides for Docker and systemd, the organiser's page, the page
//! about growing, and the operators' manual on machines that speak TLS with each other.

mod bank;
mod controllers;
mod deployed;
mod docker;
mod first_sale;
mod front;
mod growing;
mod hosting;
mod inside;
mod killed_setup;
mod kubectl;
mod machines;
mod network;
mod plan;
mod pod;
mod recovery;
mod servers;
mod shop;
mod site;
mod units;
mod update;
mod way_back;

use self::deployed::Deployed;

/// Returns the words that start a program in a pod's network, without its own root.
fn in_network_of(pod: &str) -> [String; 4] {
    ["ip", "netns", "exec", pod].map(str::to_string)
}

#[tokio::test(flavor = "multi_thread")]
async fn manifests_form_a_cluster_in_namespaces() {
    let test = "namespaces::manifests_form_a_cluster_in_namespaces";
    let Some(directory) = inside::directory(test) else { return };
    let mut deployed = Deployed::start(directory).await;
    deployed.follow_the_manual().await;
    deployed.keep_strangers_out();
    deployed.sell("with everything well").await;
    deployed.restart_the_leader().await;
    deployed.cut_the_leader_off().await;
    deployed.renew_certificates(1).await;
    deployed.update().await;
    deployed.grow_and_shrink().await;
    // The same pod can be added again.
    deployed.grow_and_shrink().await;
    deployed.delete_and_apply_again().await;
    deployed.end().await;
}
