//! TLS to one of the addresses behind a name. The client would expect a certificate for that address.

use std::path::PathBuf;
use std::sync::Arc;

use async_nats::rustls::client::WebPkiServerVerifier;
use async_nats::rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use async_nats::rustls::crypto::{CryptoProvider, aws_lc_rs, verify_tls12_signature, verify_tls13_signature};
use async_nats::rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use async_nats::rustls::{ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};
use rustls_native_certs::{load_certs_from_paths, load_native_certs};

/// Returns settings that require a certificate for `host`, from an authority in the file `ca` or else of the system.
pub(super) fn expecting(host: &str, ca: Option<PathBuf>) -> ClientConfig {
    let provider = Arc::new(aws_lc_rs::default_provider());
    ClientConfig::builder_with_provider(provider.clone())
        .with_safe_default_protocol_versions()
        .expect("the default provider has the default versions")
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(HostVerifier { host: host.into(), ca, provider }))
        .with_no_client_auth()
}

#[derive(Debug)]
struct HostVerifier {
    host: String,
    ca: Option<PathBuf>,
    provider: Arc<CryptoProvider>,
}

impl ServerCertVerifier for HostVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _address: &ServerName<'_>,
        ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        // They are read only now, because many servers have no TLS.
        let authorities = self.ca.as_deref().map_or_else(load_native_certs, |ca| load_certs_from_paths(Some(ca), None));
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(authorities.certs);
        let host = ServerName::try_from(self.host.as_str()).map_err(|error| Error::General(error.to_string()))?;
        WebPkiServerVerifier::builder_with_provider(Arc::new(roots), self.provider.clone())
            .build()
            .map_err(|error| Error::General(error.to_string()))?
            .verify_server_cert(end_entity, intermediates, &host, ocsp_response, now)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, cert, dss, &self.provider.signature_verification_algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, cert, dss, &self.provider.signature_verification_algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_certificate_must_be_trusted_and_name_the_host() {
        let [ours, other] = [(); 2].map(|()| rcgen::generate_simple_self_signed(["nats".to_string()]).unwrap().cert);
        let ca = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&ca, ours.pem()).unwrap();
        let address = ServerName::try_from("127.0.0.1").unwrap();
        for (host, shown, is_valid) in [("nats", &ours, true), ("mail", &ours, false), ("nats", &other, false)] {
            let provider = Arc::new(aws_lc_rs::default_provider());
            let verifier = HostVerifier { host: host.into(), ca: Some(ca.path().into()), provider };
            assert_eq!(verifier.verify_server_cert(shown.der(), &[], &address, &[], UnixTime::now()).is_ok(), is_valid);
        }
    }
}
