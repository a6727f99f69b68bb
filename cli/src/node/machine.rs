//! Adds the problems of machines to the node's list: a nearly full disk, an expiring or rejected certificate, and a
//! replaced machine that runs again.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use holdfast_api::App;
use holdfast_api::server::{Certificate, Validity};
use holdfast_raft::node::{Node, ProblemKind};
use holdfast_raft::transport::tls::Tls;
use rustix::fs::statvfs;

use crate::backup::catalog::time;

const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// The files of a certificate are replaced one after the other, and do not fit together meanwhile.
const REPLACEMENT_MAX: Duration = Duration::from_secs(10);
/// A disk with less than a tenth free is a problem, unless it has this many bytes left.
const FREE_BYTES_ENOUGH: u64 = 5 << 30;
/// The node's own certificate and its authority's are a problem for this long before they expire, in seconds.
const NODE_CERTIFICATE_S_MIN: u64 = 7 * 86_400;
/// An operator who has removed a node has this long to stop it.
const SHUTDOWN_MAX: Duration = Duration::from_secs(60);

/// The certificates of a node.
pub struct Certificates {
    pub for_peers: Option<Tls>,
    pub public: Option<Certificate>,
    /// The file of `--proxy-cert`.
    pub of_proxy: Option<PathBuf>,
}

/// Checks the disk of `data`, the certificates and the former members, until it is dropped.
pub async fn watch(app: App, node: Node, data: PathBuf, certificates: Certificates) {
    let Certificates { for_peers: tls, public, of_proxy } = certificates;
    loop {
        // The file is missing until the shop has got its first certificate.
        let path = of_proxy.clone();
        let of_proxy = tokio::task::spawn_blocking(move || Validity::read(&path?).ok()).await.ok().flatten();
        let now_s = app.now_s();
        let expiring = [
            public.as_ref().and_then(|it| public_expiring(it.validity(), now_s, "Renew the files of --http-tls-cert")),
            of_proxy.and_then(|validity| public_expiring(validity, now_s, PROXY_REMEDY)),
            tls.as_ref().and_then(|tls| node_expiring(tls.not_after_s(), now_s)),
            tls.as_ref().and_then(|tls| authority_expiring(tls.authority_not_after_s(), now_s)),
        ];
        app.observe(ProblemKind::CertificateExpires, Duration::ZERO, expiring.into_iter().flatten().next());
        let (status, former) = (node.status(), node.running_former_members());
        let running = still_running(&former).filter(|_| status.leader == Some(status.node_id));
        app.observe(ProblemKind::ReplacedMachineRuns, SHUTDOWN_MAX, running);
        app.observe(ProblemKind::CertificateRejected, REPLACEMENT_MAX, tls.as_ref().and_then(rejected));
        let data = data.clone();
        if let Ok(Ok(disk)) = tokio::task::spawn_blocking(move || statvfs(data)).await {
            let [free, all] = [disk.f_bavail, disk.f_blocks].map(|blocks| blocks.saturating_mul(disk.f_frsize));
            app.observe(ProblemKind::DiskFull, Duration::ZERO, nearly_full(free, all));
        }
        tokio::time::sleep(CHECK_INTERVAL).await;
    }
}

fn rejected(tls: &Tls) -> Option<String> {
    Some(format!(
        "The node keeps its old certificate, which a restart would lose, because it cannot use its changed files: {}. \
         Correct them. A new authority must first be added to --tls-ca of all nodes.",
        tls.rejection()?
    ))
}

fn nearly_full(free_bytes: u64, all_bytes: u64) -> Option<String> {
    (free_bytes < (all_bytes / 10).min(FREE_BYTES_ENOUGH)).then(|| {
        format!(
            "Sales stop when the disk is full, and only {} MiB are free. Enlarge it, or remove files outside the data \
         directory.",
            free_bytes >> 20
        )
    })
}

/// What to do about the certificate of `--proxy-cert`.
pub const PROXY_REMEDY: &str =
    "Renew the proxy's certificate; after `holdfast setup`, run `certbot renew` and `holdfast setup renew`";

/// Describes a certificate for browsers that should have been renewed by now.
pub fn public_expiring(validity: Validity, now_s: u64, remedy: &str) -> Option<String> {
    let end = time(validity.not_after_s * 1_000);
    validity.is_overdue(now_s).then(|| format!("Browsers reject the shop's certificate from {end} on. {remedy}."))
}

fn node_expiring(end_s: u64, now_s: u64) -> Option<String> {
    (end_s < now_s + NODE_CERTIFICATE_S_MIN).then(|| {
        let end = time(end_s * 1_000);
        format!("Sales may stop at {end}, when the node's certificate expires. Run `holdfast certs rotate`.")
    })
}

fn still_running(former: &BTreeMap<u64, String>) -> Option<String> {
    let each = former.iter().map(|(id, address)| format!("the former node {id} at {address}"));
    each.reduce(|first, next| format!("{first}, and {next}")).map(|all| {
        format!(
            "Emails may wait, because a machine that was replaced or removed runs: {all}. Its broker disturbs its \
             successor's, and its services count as spares. Shut that machine down for good."
        )
    })
}

fn authority_expiring(end_s: u64, now_s: u64) -> Option<String> {
    (end_s < now_s + NODE_CERTIFICATE_S_MIN).then(|| {
        format!(
            "Clients may reject the nodes from {} on, when the certificate authority of --tls-ca expires. Create another \
             one with `holdfast certs init --cluster-id`, add it to that file, and run `holdfast certs rotate`.",
            time(end_s * 1_000)
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_is_nearly_full_below_a_tenth_and_five_gibibytes() {
        let is_full = |(free, all): (u64, u64)| nearly_full(free << 30, all << 30).is_some();
        assert_eq!([(0, 1), (1, 20), (2, 20), (4, 1_000), (5, 1_000)].map(is_full), [true, true, false, true, false]);
    }

    #[test]
    fn a_public_certificate_is_a_problem_in_the_last_sixth_of_its_lifetime() {
        let on_day = |day: u64, days: u64| {
            let validity = Validity { not_before_s: 86_400, not_after_s: (1 + days) * 86_400 };
            public_expiring(validity, (1 + day) * 86_400 + 1, "Renew it")
        };
        assert_eq!([on_day(74, 90), on_day(4, 6)], [None, None]);
        assert!(on_day(75, 90).is_some() && on_day(91, 90).is_some());
        assert!(on_day(5, 6).unwrap().contains("from 1970-01-08T00:00:00Z on. Renew it."));
    }

    #[test]
    fn the_certificate_that_expires_is_named() {
        assert_eq!(node_expiring(8 * 86_400, 1), None);
        assert!(node_expiring(7 * 86_400, 1).unwrap().contains("1970-01-08T00:00:00Z, when the node's"));
        assert_eq!(authority_expiring(8 * 86_400, 1), None);
        assert!(
            authority_expiring(2 * 86_400, 1).unwrap().contains("1970-01-03T00:00:00Z on, when the certificate auth")
        );
    }
}
