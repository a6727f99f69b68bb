//! Checks whether certificates can be used, and for how many days.

use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_api::server::{Certificate, Validity};

use super::finding::Finding;
use crate::backup::store::now_ms;
use crate::commands::setup::public_certificate;
use crate::failure::{Exit, Failure};
use crate::node::machine::{PROXY_REMEDY, public_expiring};
use crate::node::settings::Resolved;
use crate::tls;

const DAY_S: u64 = 86_400;
/// Certificates are usually renewed weeks before they expire. One with fewer days was probably forgotten.
const DAYS_FEW: u64 = 14;

pub fn check(settings: &Resolved) -> Vec<Finding> {
    let mut findings = Vec::new();
    if let Some(files) = settings.tls.clone() {
        findings.push(match tls::load(files) {
            Err(failure) => Finding::failed("--tls-cert", &failure, "issue it again: holdfast certs issue"),
            Ok(tls) => match settings.data.join("identity").exists().then(|| tls::check(&tls, &settings.data)) {
                Some(Err(failure)) => Finding::failed("--tls-cert", &failure, "take this node's own certificate"),
                _ => days("--tls-cert", tls.not_after_s()),
            },
        });
    }
    if let Some(files) = settings.http_tls.clone() {
        findings.push(match Certificate::load(files) {
            Err(error) => {
                let failure = Failure::cannot_start(error);
                Finding::failed(
                    "--http-tls-cert",
                    &failure,
                    "name the chain and the key that belongs to it, both as PEM",
                )
            }
            Ok(certificate) => days("--http-tls-cert", certificate.not_after_s()),
        });
    }
    // The node's copy of the certificate of `holdfast setup` may be an hour old.
    let of_setup = settings.digest_file.as_ref().and_then(|_| public_certificate::validity());
    if let Some(validity) = of_setup.map(Ok).or_else(|| settings.proxy_cert.as_deref().map(Validity::read)) {
        findings.push(match validity.map(|validity| public_expiring(validity, now_ms() / 1_000, "Renew it")) {
            Ok(None) => Finding::good("--proxy-cert", "more than a sixth of its lifetime is left"),
            Ok(Some(found)) => Finding::warning("--proxy-cert", found, PROXY_REMEDY),
            Err(error) => Finding::warning("--proxy-cert", error, "name a certificate that the node may read, as PEM"),
        });
    }
    if settings.digest_file.is_some() && public_certificate::is_borrowed() {
        findings.push(Finding::warning(
            "nginx",
            "it has a copy of another machine's certificate, which nothing renews",
            "a timer gets this machine its own; `holdfast setup renew` tries now, and says why it fails",
        ));
    }
    findings
}

fn days(check: &'static str, not_after_s: u64) -> Finding {
    let now_s = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs();
    let mend = "renew it: the files are read again without a restart";
    match not_after_s.checked_sub(now_s).map(|left| left / DAY_S) {
        None => Finding::bad(check, Exit::CannotStart, "it has expired", mend),
        Some(left) if left < DAYS_FEW => Finding::warning(check, format!("good for {left} days"), mend),
        Some(left) => Finding::good(check, format!("good for {left} days")),
    }
}
