//! The certificate with which nginx serves the shop. certbot gets and renews it.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use holdfast_api::server::Validity;

use super::render::Readers;
use super::shop_file::Shop;
use super::{host, paths};
use crate::backup::store::now_ms;
use crate::failure::Failure;
use crate::hex::hex;
use crate::node::machine::public_expiring;
use crate::tls;

/// The time for nginx to take its new configuration, in seconds.
const TEST_FILE_WAIT_S: u64 = 10;

/// Returns the period of nginx's certificate; `None` if there is none, or the caller is not root.
pub fn validity() -> Option<Validity> {
    Validity::read(Path::new(paths::PUBLIC_CERT)).ok()
}

/// Gives the node a copy of the certificate, so that it can report its end. Only root can read certbot's files.
pub fn publish() -> Result<(), Failure> {
    let Some(first) = fs::read_to_string(paths::PUBLIC_CERT).ok().as_deref().and_then(first_certificate) else {
        return Ok(());
    };
    host::write(paths::WATCHED_CERT, first.as_bytes(), Readers::All)
}

/// Returns the first certificate of a PEM file, which may have a key too.
fn first_certificate(pem: &str) -> Option<String> {
    let [begin, end] = ["BEGIN", "END"].map(|mark| format!("-----{mark} CERTIFICATE-----"));
    let (content, _) = pem.split_once(&begin)?.1.split_once(&end)?;
    Some(format!("{begin}{content}{end}\n"))
}

/// Fails if certbot should have renewed the certificate by now.
pub fn check_renewed() -> Result<(), Failure> {
    let remedy = "Run `certbot renew`, which says why it fails, and then `holdfast setup renew`";
    let overdue = validity().and_then(|validity| public_expiring(validity, now_ms() / 1_000, remedy));
    overdue.map_or(Ok(()), |message| Err(Failure::failed(message)))
}

/// Returns whether nginx has a copy of another machine's certificate, which nothing renews.
pub fn is_borrowed() -> bool {
    fs::symlink_metadata(paths::PUBLIC_CERT).is_ok_and(|found| found.is_file())
}

/// Links nginx's files to certbot's certificate for the domain, if it has one. Returns whether it has.
pub fn link(shop: &Shop) -> Result<bool, Failure> {
    let live = |name: &str| format!("/etc/letsencrypt/live/{}/{name}.pem", shop.domain);
    if !host::exists(&live("fullchain")) {
        return Ok(false);
    }
    for (link, target) in [(paths::PUBLIC_KEY, live("privkey")), (paths::PUBLIC_CERT, live("fullchain"))] {
        let fresh = format!("{link}.new");
        host::remove(&fresh)?;
        std::os::unix::fs::symlink(target, &fresh)
            .and_then(|()| fs::rename(&fresh, link))
            .map_err(host::failed(link))?;
    }
    publish()?;
    Ok(true)
}

/// Gets this machine its own public certificate, unless it has one. certbot's timer renews it.
pub async fn get(shop: &Shop) -> Result<(), Failure> {
    if link(shop)? {
        return Ok(());
    }
    // Let's Encrypt allows only a few failed attempts in an hour.
    check_domain(&shop.domain).await?;
    let mut certbot = Command::new("certbot");
    certbot.args([
        "certonly",
        "--non-interactive",
        "--keep-until-expiring",
        "--agree-tos",
        "--email",
        shop.email.trim(),
    ]);
    certbot.args(["--webroot", "--webroot-path", paths::WEBROOT, "--domain", &shop.domain]);
    host::run(certbot.args(["--deploy-hook", "systemctl reload nginx"]))?;
    match link(shop)? {
        true => Ok(()),
        false => Err(Failure::failed(format!("certbot has not made /etc/letsencrypt/live/{}", shop.domain))),
    }
}

/// Checks that a file in this machine's webroot arrives through the domain.
async fn check_domain(domain: &str) -> Result<(), Failure> {
    let token = hex(&rand::random::<[u8; 16]>());
    let path = "/.well-known/acme-challenge/holdfast-";
    let (file, url) = (format!("{}{path}{token}", paths::WEBROOT), format!("http://{domain}{path}{token}"));
    host::write(&file, token.as_bytes(), Readers::All)?;
    let http = tls::client(None, Duration::from_secs(TEST_FILE_WAIT_S))?.http;
    let fetch = async || match async { http.get(&url).send().await?.text().await }.await {
        Ok(text) if text == token => Ok(()),
        _ => Err(Failure::unreachable(format!(
            "http://{domain} does not lead to this machine: point its A record here, open port 80, and run this again"
        ))),
    };
    let fetched = host::until(TEST_FILE_WAIT_S, fetch).await;
    host::remove(&file).and(fetched)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_nodes_copy_has_the_period_and_no_key() {
        let made = rcgen::generate_simple_self_signed([]).unwrap();
        let copy = first_certificate(&(made.signing_key.serialize_pem() + &made.cert.pem())).unwrap();
        assert_eq!(copy, made.cert.pem());
        let file = tempfile::NamedTempFile::new().unwrap();
        fs::write(&file, copy).unwrap();
        let validity = Validity::read(file.path()).unwrap();
        assert!(0 < validity.not_before_s && validity.not_before_s < validity.not_after_s, "{validity:?}");
    }
}
