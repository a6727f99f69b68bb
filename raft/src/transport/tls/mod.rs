//! TLS on both sides of every connection: only members of the cluster can send a frame.
//!
//! A certificate is valid if the cluster's authority has signed it, it has not expired, and it names the same cluster
//! as ours ([`Principal`]). Host names are not checked, because nodes move. The session checks that the certificate
//! belongs to the claimed node.
//!
//! Changed files are read again, so certificates are replaced without a restart. Open connections continue, and new
//! ones use the new certificate. If the files are unusable, or their own authorities reject their certificate, that
//! is reported, and the old certificate stays.
//!
//! There is no revocation. Certificates should be short-lived. An authority that is no longer trusted is removed from
//! the file.

mod stream;
mod verifier;

pub use stream::Stream;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, RwLock};
use std::time::{Duration, SystemTime};

use rustls::crypto::{CryptoProvider, aws_lc_rs};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use rustls::{ClientConfig, RootCertStore, ServerConfig};
use tokio::net::TcpStream;
use tokio_rustls::{TlsAcceptor, TlsConnector};

use super::principal::Principal;
use verifier::Verifier;

/// Interval between two checks of the files.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The server name in the handshake, which nobody checks.
const NAME: &str = "holdfast";

/// Paths of the certificate chain, its key and the authorities' certificates, as PEM.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TlsFiles {
    pub cert: PathBuf,
    pub key: PathBuf,
    pub ca: PathBuf,
}

/// Why certificates cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    #[error("{}: {error}", path.display())]
    File { path: PathBuf, error: String },
    #[error("{}: the certificate names nobody: a URI holdfast://<cluster>/<node> is needed among its names", .0.display())]
    Nobody(PathBuf),
    #[error("the certificate is for {found}, and this process is {ours}: that takes a restart")]
    Somebody { ours: String, found: String },
    #[error("certificate and key cannot be used: {0}")]
    Unusable(String),
    #[error("the authorities in {} reject the certificate: {error}", ca.display())]
    Untrusted { ca: PathBuf, error: rustls::Error },
}

/// The identity of this process, read from its files. Clones share it.
#[derive(Clone)]
pub struct Tls(Arc<Shared>);

struct Shared {
    files: TlsFiles,
    loaded: RwLock<Arc<Loaded>>,
    /// Why the files were not used at the last reload.
    rejection: RwLock<Option<String>>,
}

struct Loaded {
    server: Arc<ServerConfig>,
    client: Arc<ClientConfig>,
    principal: Principal,
    not_after_s: u64,
    authority_not_after_s: u64,
    stamps: FileStamps,
    /// Why a peer with the same authorities would reject the certificate.
    distrust: Option<rustls::Error>,
    /// The number of certificates that this process had before.
    reloads: u64,
}

/// The times of change and the lengths of the files when they were read.
type FileStamps = [Option<(SystemTime, u64)>; 3];

impl Tls {
    /// Reads the files.
    pub fn load(files: TlsFiles) -> Result<Tls, TlsError> {
        let loaded = Arc::new(load(&files)?);
        show(&loaded);
        Ok(Tls(Arc::new(Shared { files, loaded: RwLock::new(loaded), rejection: RwLock::default() })))
    }

    /// Reads the files again if they have changed. Returns whether there is a new certificate.
    pub fn reload(&self) -> Result<bool, TlsError> {
        let replaced = self.replace_if_changed();
        *self.0.rejection.write().expect("nothing panics while it holds this") =
            replaced.as_ref().err().map(TlsError::to_string);
        replaced
    }

    /// Returns why the files are not in use, if the last reload has failed.
    pub fn rejection(&self) -> Option<String> {
        self.0.rejection.read().expect("nothing panics while it holds this").clone()
    }

    /// Returns how often the certificate has been replaced.
    pub fn reloads(&self) -> u64 {
        self.loaded().reloads
    }

    fn replace_if_changed(&self) -> Result<bool, TlsError> {
        let old = self.loaded();
        if stamps(&self.0.files) == old.stamps {
            return Ok(false);
        }
        let fresh = Loaded { reloads: old.reloads + 1, ..load(&self.0.files)? };
        if fresh.principal != old.principal {
            let (ours, found) = (old.principal.to_string(), fresh.principal.to_string());
            return Err(TlsError::Somebody { ours, found });
        }
        if let Some(error) = fresh.distrust {
            return Err(TlsError::Untrusted { ca: self.0.files.ca.clone(), error });
        }
        show(&fresh);
        *self.0.loaded.write().expect("nothing panics while it holds this") = Arc::new(fresh);
        Ok(true)
    }

    /// Checks the files regularly, and reads them when they have changed. Never ends.
    pub async fn watch(self) {
        let mut reported = String::new();
        loop {
            tokio::time::sleep(POLL_INTERVAL).await;
            let tls = self.clone();
            match crate::runtime::blocking(move || tls.reload()).await {
                Ok(false) => {}
                Ok(true) => {
                    reported.clear();
                    count("done");
                    tracing::info!(not_after_s = self.not_after_s(), "the certificate was replaced");
                }
                // A reload may find only half of the new files. A lasting error is reported once.
                Err(error) if error.to_string() == reported => {}
                Err(error) => {
                    reported = error.to_string();
                    count("failed");
                    tracing::warn!(%error, "the new certificate is not used; the old one stays");
                }
            }
        }
    }

    /// Returns the identity of this process.
    pub fn principal(&self) -> Principal {
        self.loaded().principal
    }

    /// Returns the end of the certificate's validity, in seconds since the Unix epoch.
    pub fn not_after_s(&self) -> u64 {
        self.loaded().not_after_s
    }

    /// Returns the same for the authority that lasts longest. During a change of authorities, that is the new one.
    pub fn authority_not_after_s(&self) -> u64 {
        self.loaded().authority_not_after_s
    }

    /// Returns the TLS configuration for HTTP clients. They show our certificate, and accept only members of the
    /// cluster.
    pub fn client_config(&self) -> ClientConfig {
        ClientConfig::clone(&self.loaded().client)
    }

    /// Accepts a TLS handshake. The caller limits the time.
    pub async fn accept(&self, stream: TcpStream) -> io::Result<Stream> {
        let accepted = TlsAcceptor::from(self.loaded().server.clone()).accept(stream).await?;
        Stream::secured(accepted.into())
    }

    /// Starts a TLS handshake. The caller limits the time.
    pub async fn connect(&self, stream: TcpStream) -> io::Result<Stream> {
        let name = ServerName::try_from(NAME).expect("a host name");
        let connected = TlsConnector::from(self.loaded().client.clone()).connect(name, stream).await?;
        Stream::secured(connected.into())
    }

    fn loaded(&self) -> Arc<Loaded> {
        self.0.loaded.read().expect("nothing panics while it holds this").clone()
    }
}

fn count(outcome: &'static str) {
    metrics::counter!("holdfast_tls_reloads_total", "outcome" => outcome).increment(1);
}

fn show(loaded: &Loaded) {
    metrics::gauge!("holdfast_tls_certificate_not_after_seconds").set(loaded.not_after_s as f64);
}

fn stamps(files: &TlsFiles) -> FileStamps {
    [&files.cert, &files.key, &files.ca].map(|path| {
        let file = std::fs::metadata(path).ok()?;
        Some((file.modified().ok()?, file.len()))
    })
}

fn load(files: &TlsFiles) -> Result<Loaded, TlsError> {
    // Taken before the files are read, so that the next check finds a change in between.
    let stamps = stamps(files);
    let chain = certificates(&files.cert)?;
    let key = PrivateKeyDer::from_pem_file(&files.key).map_err(|error| file(&files.key, error))?;
    let mut roots = RootCertStore::empty();
    let mut authority_not_after_s = 0;
    for authority in certificates(&files.ca)? {
        // An authority that only rustls can read raises no alarm.
        authority_not_after_s = holder(&authority).map_or(u64::MAX, |(_, end_s)| end_s).max(authority_not_after_s);
        roots.add(authority).map_err(|error| file(&files.ca, error))?;
    }
    let (principal, not_after_s) = holder(&chain[0]).map_err(|error| file(&files.cert, error))?;
    let principal = principal.ok_or_else(|| TlsError::Nobody(files.cert.clone()))?;
    let unusable = |error: &dyn std::fmt::Display| TlsError::Unusable(error.to_string());
    let provider = Arc::new(aws_lc_rs::default_provider());
    let verifier = Verifier::new(roots, principal.cluster_id, provider.clone()).map_err(|error| unusable(&error))?;
    let distrust = verifier.check_both_roles(&chain[0], &chain[1..]).err();
    let (server, client) = configs(provider, Arc::new(verifier), chain, key).map_err(|error| unusable(&error))?;
    Ok(Loaded {
        server: Arc::new(server),
        client: Arc::new(client),
        principal,
        not_after_s,
        authority_not_after_s,
        stamps,
        distrust,
        reloads: 0,
    })
}

fn configs(
    provider: Arc<CryptoProvider>,
    verifier: Arc<Verifier>,
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
) -> Result<(ServerConfig, ClientConfig), rustls::Error> {
    let versions = &[&rustls::version::TLS13];
    let server = ServerConfig::builder_with_provider(provider.clone())
        .with_protocol_versions(versions)?
        .with_client_cert_verifier(verifier.clone())
        .with_single_cert(chain.clone(), key.clone_key())?;
    let client = ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(versions)?
        .dangerous()
        .with_custom_certificate_verifier(verifier)
        .with_client_auth_cert(chain, key)?;
    Ok((server, client))
}

fn file(path: &Path, error: impl std::fmt::Display) -> TlsError {
    TlsError::File { path: path.to_path_buf(), error: error.to_string() }
}

/// Reads all certificates of a PEM file, at least one.
fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, TlsError> {
    let read = CertificateDer::pem_file_iter(path).map_err(|error| file(path, error))?;
    let certificates = read.collect::<Result<Vec<_>, _>>().map_err(|error| file(path, error))?;
    if certificates.is_empty() {
        return Err(file(path, "it contains no certificate"));
    }
    Ok(certificates)
}

/// Returns the holder of a certificate, and the end of its validity, in seconds since the Unix epoch.
fn holder(certificate: &CertificateDer<'_>) -> Result<(Option<Principal>, u64), String> {
    let (_, parsed) = x509_parser::parse_x509_certificate(certificate).map_err(|error| error.to_string())?;
    let names = parsed.subject_alternative_name().map_err(|error| error.to_string())?;
    let principal = names.and_then(|names| {
        names.value.general_names.iter().find_map(|name| match name {
            x509_parser::extensions::GeneralName::URI(uri) => Principal::parse(uri),
            _ => None,
        })
    });
    Ok((principal, u64::try_from(parsed.validity().not_after.timestamp()).unwrap_or_default()))
}
