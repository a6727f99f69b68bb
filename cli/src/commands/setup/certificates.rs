//! The cluster's certificates, and the public one.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use super::host::{self, refused};
use super::render::Readers;
use super::shop_file::Shop;
use super::variables::Variables;
use super::{members, paths};
use crate::backup::catalog::time;
use crate::backup::store::now_ms;
use crate::failure::Failure;
use crate::hex::hex;
use crate::tls;

/// A certificate is renewed once it has less than this left of its 90 days, in seconds.
const RENEWAL_S: u64 = 30 * 86_400;
/// The time for nginx to take its new configuration, in seconds.
const TEST_FILE_WAIT_S: u64 = 10;
/// The files of an authority. Its key marks it as complete, so that comes last.
pub const AUTHORITY_FILES: [&str; 3] = [paths::AUTHORITY_CLUSTER, paths::AUTHORITY_CERT, paths::AUTHORITY_KEY];
/// Each certificate with its key, its flag for `certs issue`, and its user.
const HOLDERS: [(&str, &str, &str, &str); 2] = [
    (paths::NODE_CERT, paths::NODE_KEY, "--any-node", "holdfast"),
    (paths::OPERATOR_CERT, paths::OPERATOR_KEY, "--operator", "root"),
];

fn certs(words: &[&str]) -> Result<(), Failure> {
    let words = [&["certs"], words, &["--authority", paths::AUTHORITY]].concat();
    host::run(&mut host::holdfast(&words, &Variables::new())).map(drop)
}

/// Removes the keys and certificates of an earlier cluster, and keeps copies.
pub fn set_credentials_aside() -> Result<(), Failure> {
    let of_holders = HOLDERS.into_iter().flat_map(|(cert, key, ..)| [cert, key]);
    let others = [paths::CA, paths::PAYMENTS_KEY, paths::NOTIFICATIONS_KEY];
    AUTHORITY_FILES.into_iter().rev().chain(of_holders).chain(others).try_for_each(host::set_file_aside)
}

/// Makes an authority for the ledger on this machine or for a new one, unless the cluster has had one.
pub fn make_authority() -> Result<(), Failure> {
    if host::exists(paths::AUTHORITY_KEY) || host::exists(paths::CA) {
        return Ok(());
    }
    host::make_directory(Path::new(paths::AUTHORITY), 0o700)?;
    match host::member()? {
        Some(member) => certs(&["init", "--cluster-id", &format!("{:032x}", member.cluster_id)]),
        None => certs(&["init"]),
    }
}

/// Copies the authority that has issued this machine's certificates.
pub fn bring_back(directory: &Path) -> Result<(), Failure> {
    let read = |path: &str| {
        let file = directory.join(Path::new(path).file_name().unwrap_or_default());
        fs::read_to_string(&file).map_err(|error| Failure::usage(format!("--authority: {}: {error}", file.display())))
    };
    let (cert, key) = (read(paths::AUTHORITY_CERT)?, read(paths::AUTHORITY_KEY)?);
    let is_trusted = fs::read_to_string(paths::CA).is_ok_and(|trusted| trusted.contains(cert.trim()));
    if !is_trusted || !is_key_of(&key, &cert) {
        return Err(refused(format!("--authority {}: not the authority of {}", directory.display(), paths::CA)));
    }
    host::make_directory(Path::new(paths::AUTHORITY), 0o700)?;
    AUTHORITY_FILES.into_iter().try_for_each(|path| host::write(path, read(path)?.as_bytes(), Readers::Nobody))
}

fn is_key_of(key: &str, cert: &str) -> bool {
    use rustls::pki_types::pem::PemObject;
    let (Ok(key), Ok(cert)) =
        (rcgen::KeyPair::from_pem(key), rustls::pki_types::CertificateDer::from_pem_slice(cert.as_bytes()))
    else {
        return false;
    };
    cert.windows(key.public_key_raw().len()).any(|part| part == key.public_key_raw())
}

/// Says what a shop lacks without its authority's key.
pub fn without_authority() -> Result<String, Failure> {
    let expiries = HOLDERS.map(|(cert, key, ..)| members::certificate(cert, key).map(|tls| tls.not_after_s()));
    let [node, operator] = expiries;
    Ok(format!(
        "This machine lacks the key of the cluster's authority, so it invites nobody, and its certificates expire at \
         {}. Bring the key back with `holdfast setup --authority DIR`, or replace the authority as \
         /usr/share/doc/holdfast/deploy/README.md says under Certificates, and bring that one",
        time(node?.min(operator?) * 1_000)
    ))
}

/// Issues the certificates that are missing, broken or about to expire. A running node reads them by itself.
pub fn renew() -> Result<(), Failure> {
    if !host::exists(paths::AUTHORITY_KEY) {
        say!("  {}.", without_authority()?);
        return Ok(());
    }
    if !host::exists(paths::CA) {
        let trusted = fs::read(paths::AUTHORITY_CERT).map_err(host::failed(paths::AUTHORITY_CERT))?;
        host::write(paths::CA, &trusted, Readers::Group("holdfast"))?;
    }
    for (cert, key, holder, user) in HOLDERS {
        match members::certificate(cert, key) {
            Ok(tls) if tls.not_after_s() > now_ms() / 1_000 + RENEWAL_S => {}
            Ok(_) => certs(&["rotate", "--cert", cert])?,
            Err(_) => {
                host::remove(cert)?;
                certs(&["issue", holder, "--out", cert])?;
            }
        }
        [cert, key].into_iter().try_for_each(|path| host::give(path, user))?;
    }
    Ok(())
}

/// Returns whether nginx has a copy of another machine's certificate, which nothing renews.
pub fn is_public_borrowed() -> bool {
    fs::symlink_metadata(paths::PUBLIC_CERT).is_ok_and(|found| found.is_file())
}

/// Links nginx's files to certbot's certificate for the domain, if it has one. Returns whether it has.
pub fn link_public(shop: &Shop) -> Result<bool, Failure> {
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
    Ok(true)
}

/// Gets this machine its own public certificate, unless it has one. certbot's timer renews it.
pub async fn get_public(shop: &Shop) -> Result<(), Failure> {
    if link_public(shop)? {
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
    match link_public(shop)? {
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
    fn the_key_of_another_authority_is_told_apart() {
        let [ours, theirs] = [(); 2].map(|()| rcgen::generate_simple_self_signed([]).unwrap());
        assert!(is_key_of(&ours.signing_key.serialize_pem(), &ours.cert.pem()));
        assert!(!is_key_of(&theirs.signing_key.serialize_pem(), &ours.cert.pem()) && !is_key_of("", &ours.cert.pem()));
    }
}
