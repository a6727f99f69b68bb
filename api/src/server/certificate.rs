//! The public listener's certificate, which is reloaded when its files change.

use std::fmt::Display;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, RwLock};
use std::time::{Duration, SystemTime};

use rustls::ServerConfig;
use rustls::crypto::aws_lc_rs;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio::net::TcpStream;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;

/// Interval between two checks of the files.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The protocols that clients may choose, best first.
const PROTOCOLS: [&[u8]; 2] = [HTTP_2, b"http/1.1"];
pub const HTTP_2: &[u8] = b"h2";

/// The files of a certificate chain and of its key, as PEM.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CertificateFiles {
    pub cert: PathBuf,
    pub key: PathBuf,
}

/// The period in which a certificate is valid, in seconds since the Unix epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Validity {
    pub not_before_s: u64,
    pub not_after_s: u64,
}

impl Validity {
    /// Reads the period of the first certificate in a PEM file.
    pub fn read(path: &Path) -> Result<Validity, String> {
        let first = CertificateDer::from_pem_file(path).map_err(|error| error.to_string());
        first.and_then(|first| Validity::of(&first)).map_err(|error| format!("{}: {error}", path.display()))
    }

    fn of(certificate: &[u8]) -> Result<Validity, String> {
        let (_, parsed) = x509_parser::parse_x509_certificate(certificate).map_err(|error| error.to_string())?;
        let period = [parsed.validity().not_before, parsed.validity().not_after];
        let [not_before_s, not_after_s] = period.map(|time| u64::try_from(time.timestamp()).unwrap_or_default());
        Ok(Validity { not_before_s, not_after_s })
    }

    /// Returns whether less than a sixth of the period is left. ACME clients renew a certificate long before that.
    pub fn is_overdue(self, now_s: u64) -> bool {
        now_s + self.not_after_s.saturating_sub(self.not_before_s) / 6 > self.not_after_s
    }
}

/// The public listener's certificate. Clones share it.
#[derive(Clone)]
pub struct Certificate(Arc<Shared>);

struct Shared {
    files: CertificateFiles,
    loaded: RwLock<Arc<Loaded>>,
}

struct Loaded {
    config: Arc<ServerConfig>,
    validity: Validity,
    stamps: FileStamps,
}

/// The modification times and lengths of both files when they were read.
type FileStamps = [Option<(SystemTime, u64)>; 2];

impl Certificate {
    /// Reads the files.
    pub fn load(files: CertificateFiles) -> Result<Certificate, String> {
        let loaded = load(&files)?;
        show(&loaded);
        Ok(Certificate(Arc::new(Shared { files, loaded: RwLock::new(Arc::new(loaded)) })))
    }

    /// Reads the files again if they have changed. Returns whether there is a new certificate.
    pub fn reload(&self) -> Result<bool, String> {
        if stamps(&self.0.files) == self.loaded().stamps {
            return Ok(false);
        }
        let fresh = load(&self.0.files)?;
        show(&fresh);
        *self.0.loaded.write().expect("nothing panics while it holds this") = Arc::new(fresh);
        Ok(true)
    }

    /// Checks the files once a second. Never returns.
    pub async fn watch(self) {
        let mut last_error = String::new();
        loop {
            tokio::time::sleep(POLL_INTERVAL).await;
            let certificate = self.clone();
            match tokio::task::spawn_blocking(move || certificate.reload()).await {
                Ok(Ok(true)) => {
                    last_error.clear();
                    tracing::info!(not_after_s = self.not_after_s(), "reloaded the public listener's certificate");
                }
                // While the files are being written, they do not match. A persistent error is reported once.
                Ok(Err(error)) if error != last_error => {
                    tracing::warn!(%error, "could not reload the public listener's certificate; keeping the old one");
                    last_error = error;
                }
                _ => {}
            }
        }
    }

    /// Returns the end of the certificate's validity, in seconds since the Unix epoch.
    pub fn not_after_s(&self) -> u64 {
        self.validity().not_after_s
    }

    pub fn validity(&self) -> Validity {
        self.loaded().validity
    }

    /// Performs the TLS handshake with a client. The caller applies the timeout.
    pub async fn accept(&self, stream: TcpStream) -> io::Result<TlsStream<TcpStream>> {
        TlsAcceptor::from(self.loaded().config.clone()).accept(stream).await
    }

    fn loaded(&self) -> Arc<Loaded> {
        self.0.loaded.read().expect("nothing panics while it holds this").clone()
    }
}

fn show(loaded: &Loaded) {
    metrics::gauge!("holdfast_http_certificate_not_after_seconds").set(loaded.validity.not_after_s as f64);
}

fn stamps(files: &CertificateFiles) -> FileStamps {
    [&files.cert, &files.key].map(|path| {
        let file = std::fs::metadata(path).ok()?;
        Some((file.modified().ok()?, file.len()))
    })
}

fn load(files: &CertificateFiles) -> Result<Loaded, String> {
    // The next check finds a change after this moment.
    let stamps = stamps(files);
    let unusable = |path: &Path, error: &dyn Display| format!("{}: {error}", path.display());
    let of_cert = |error: &dyn Display| unusable(&files.cert, error);
    let chain = CertificateDer::pem_file_iter(&files.cert).map_err(|error| of_cert(&error))?;
    let chain = chain.collect::<Result<Vec<_>, _>>().map_err(|error| of_cert(&error))?;
    let first = chain.first().ok_or_else(|| of_cert(&"there is no certificate in it"))?;
    let validity = Validity::of(first).map_err(|error| of_cert(&error))?;
    let key = PrivateKeyDer::from_pem_file(&files.key).map_err(|error| unusable(&files.key, &error))?;
    let mut config = ServerConfig::builder_with_provider(Arc::new(aws_lc_rs::default_provider()))
        .with_safe_default_protocol_versions()
        .map_err(|error| error.to_string())?
        .with_no_client_auth()
        .with_single_cert(chain, key)
        .map_err(|error| unusable(&files.key, &error))?;
    config.alpn_protocols = PROTOCOLS.map(<[u8]>::to_vec).to_vec();
    Ok(Loaded { config: Arc::new(config), validity, stamps })
}
