//! Adds a nearly full disk and an expiring or rejected certificate to the node's problems.

use std::path::PathBuf;
use std::time::Duration;

use holdfast_api::App;
use holdfast_api::server::Certificate;
use holdfast_raft::node::ProblemKind;
use holdfast_raft::transport::tls::Tls;
use rustix::fs::statvfs;

use crate::backup::catalog::time;

const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// The files of a certificate are replaced one after the other, and do not fit together meanwhile.
const REPLACEMENT_MAX: Duration = Duration::from_secs(10);
/// A disk with less than a tenth free is a problem, unless it has this many bytes left.
const FREE_BYTES_ENOUGH: u64 = 5 << 30;
/// A certificate is a problem for this long before it expires, in seconds. Those that last six days are renewed sooner.
const CERTIFICATE_S_MIN: u64 = 86_400;
/// The same for the node's own certificate and its authority's, which an operator renews by hand.
const NODE_CERTIFICATE_S_MIN: u64 = 7 * 86_400;

/// Checks the disk of `data` and the certificates for peers and for the `public`, until it is dropped.
pub async fn watch(app: App, data: PathBuf, tls: Option<Tls>, public: Option<Certificate>) {
    loop {
        let expiries = (tls.as_ref().map(Tls::not_after_s), public.as_ref().map(Certificate::not_after_s));
        let authority = tls.as_ref().and_then(|tls| authority_expiring(tls.authority_not_after_s(), app.now_s()));
        app.observe(ProblemKind::CertificateExpires, Duration::ZERO, expiring(expiries, app.now_s()).or(authority));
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

fn expiring((node_s, public_s): (Option<u64>, Option<u64>), now_s: u64) -> Option<String> {
    let within =
        |end_s: Option<u64>, min_s| end_s.filter(|end_s| *end_s < now_s + min_s).map(|end_s| time(end_s * 1_000));
    let public = within(public_s, CERTIFICATE_S_MIN).map(|end| {
        format!("Browsers reject the shop's certificate from {end} on. Renew the files of --http-tls-cert.")
    });
    let node = within(node_s, NODE_CERTIFICATE_S_MIN).map(|end| {
        format!("Sales may stop at {end}, when the node's certificate expires. Run `holdfast certs rotate`.")
    });
    public.or(node)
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
    fn the_certificate_that_expires_is_named() {
        let days = |days: u64| Some(days * 86_400);
        assert_eq!(expiring((days(8), days(2)), 1), None);
        assert!(expiring((days(7), None), 1).unwrap().contains("1970-01-08T00:00:00Z, when the node's"));
        assert!(expiring((None, days(1)), 1).unwrap().contains("--http-tls-cert"));
        assert_eq!(authority_expiring(8 * 86_400, 1), None);
        assert!(
            authority_expiring(2 * 86_400, 1).unwrap().contains("1970-01-03T00:00:00Z on, when the certificate auth")
        );
    }
}
