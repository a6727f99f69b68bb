//! The cluster's certificates, and its authority.

use std::fs;
use std::path::Path;

use super::host::{self, refused};
use super::render::Readers;
use super::variables::Variables;
use super::{members, paths};
use crate::backup::catalog::time;
use crate::backup::store::now_ms;
use crate::failure::Failure;

/// A certificate is renewed once it has less than this left of its 90 days, in seconds.
const RENEWAL_S: u64 = 30 * 86_400;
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

/// Returns the paths of the keys and certificates that belong to one cluster. The authority's key comes first.
pub fn credentials() -> impl DoubleEndedIterator<Item = &'static str> {
    let of_holders = HOLDERS.into_iter().flat_map(|(cert, key, ..)| [cert, key]);
    let others = [paths::CA, paths::PAYMENTS_KEY, paths::NOTIFICATIONS_KEY];
    AUTHORITY_FILES.into_iter().rev().chain(of_holders).chain(others)
}

/// Writes one of those files. Only root can read it, unless the node needs it.
pub fn write_credential(path: &str, content: &[u8]) -> Result<(), Failure> {
    host::make_directory(Path::new(paths::AUTHORITY), 0o700)?;
    host::write(path, content, if path == paths::CA { Readers::Group("holdfast") } else { Readers::Nobody })?;
    let holder = HOLDERS.into_iter().find(|(cert, key, ..)| [*cert, *key].contains(&path));
    holder.map_or(Ok(()), |(.., user)| host::give(path, user))
}

/// Returns whether the node's certificate is for another cluster than its ledger, as after a restore by hand.
pub fn are_of_another_cluster() -> bool {
    let certified = members::certificate(paths::NODE_CERT, paths::NODE_KEY).map(|tls| tls.principal().cluster_id);
    matches!((certified, host::member()), (Ok(certified), Ok(Some(member))) if certified != member.cluster_id)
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
    let contents = AUTHORITY_FILES.into_iter().map(read).collect::<Result<Vec<_>, _>>()?;
    for (path, content) in AUTHORITY_FILES.into_iter().zip(contents) {
        if fs::read_to_string(path).is_ok_and(|former| former != content) {
            say!("  a copy of the former {path} is in {}", host::keep_copy(path)?);
        }
        write_credential(path, content.as_bytes())?;
    }
    Ok(())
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
