//! Blocking SMTP conversations with one server.
//!
//! lettre's transport does not say which command a server has rejected, so this module sends the commands itself.

use std::net::IpAddr;
use std::sync::{Mutex, MutexGuard};
use std::time::{Duration, Instant};

use lettre::address::Envelope;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS};
use lettre::transport::smtp::client::{Certificate, SmtpConnection, TlsParameters};
use lettre::transport::smtp::commands::{Data, Mail, Rcpt};
use lettre::transport::smtp::extension::{ClientId, Extension, MailBodyParameter, MailParameter};
use lettre::transport::smtp::{Error, SMTP_PORT, SUBMISSION_PORT, SUBMISSIONS_PORT};
use percent_encoding::percent_decode_str;

use super::rejection::{self, Step};
use crate::notifications::transport::DeliveryError;

/// An idle connection is not reused after this time, because a firewall may have dropped it.
const IDLE_MAX: Duration = Duration::from_secs(60);

/// How a connection is encrypted.
enum Encryption {
    None,
    /// `?tls=opportunistic`: STARTTLS if the server offers it.
    Offered(TlsParameters),
    /// `?tls=required`, which is the default for a password that leaves this machine.
    StartTls(TlsParameters),
    /// `smtps://`
    Implicit(TlsParameters),
}

/// A server, and the idle connections to it.
pub(super) struct Server {
    host: String,
    pub(super) is_local: bool,
    port: u16,
    encryption: Encryption,
    credentials: Option<Credentials>,
    /// The name in `EHLO`, from the URL's path. Without one, it is the sender's domain.
    hello_name: Option<String>,
    pub(super) step_timeout: Duration,
    idle: Mutex<Vec<(Instant, SmtpConnection)>>,
}

impl Server {
    /// Parses a server's URL. An error does not repeat the URL, which may contain a password.
    pub(super) fn new(url: &str, step_timeout: Duration) -> Result<Server, String> {
        let url = reqwest::Url::parse(url).map_err(|error| error.to_string())?;
        let host = url.host_str().ok_or("it has no host")?.trim_matches(['[', ']']).to_string();
        let is_local = host.eq_ignore_ascii_case("localhost") || host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback());
        let tls = || tls_parameters(&host).map_err(|error| error.to_string());
        let mode = url.query_pairs().find(|(name, _)| name == "tls").map(|(_, mode)| mode);
        let (encryption, port) = match (url.scheme(), mode.as_deref()) {
            ("smtp", None) if url.password().is_some() && !is_local => (Encryption::StartTls(tls()?), SMTP_PORT),
            ("smtp", None) => (Encryption::None, SMTP_PORT),
            ("smtp", Some("opportunistic")) => (Encryption::Offered(tls()?), SUBMISSION_PORT),
            ("smtp", Some("required")) => (Encryption::StartTls(tls()?), SUBMISSION_PORT),
            ("smtp", Some(_)) => return Err("tls= is required or opportunistic".into()),
            ("smtps", _) => (Encryption::Implicit(tls()?), SUBMISSIONS_PORT),
            _ => return Err("its scheme is neither smtp nor smtps".into()),
        };
        let decoded = |text: &str| percent_decode_str(text).decode_utf8_lossy().into_owned();
        Ok(Server {
            port: url.port().unwrap_or(port),
            encryption,
            credentials: url.password().map(|password| Credentials::new(decoded(url.username()), decoded(password))),
            hello_name: Some(url.path().trim_matches('/').to_string()).filter(|name| !name.is_empty()),
            step_timeout,
            idle: Mutex::default(),
            host,
            is_local,
        })
    }

    /// Sends one email. Calls `on_ready` once the server has greeted, and has accepted encryption and login.
    pub(super) fn send(&self, envelope: &Envelope, bytes: &[u8], on_ready: impl FnOnce()) -> Result<(), DeliveryError> {
        // The server may have closed an idle connection. Nothing is sent by then, so a new one starts over.
        let reused = self.reuse().and_then(|mut idle| begin(&mut idle, envelope, bytes).is_ok().then_some(idle));
        let is_begun = reused.is_some();
        let mut connection = match reused {
            Some(connection) => connection,
            None => self.connect(envelope).map_err(|error| rejection::of(&error, Step::Login))?,
        };
        on_ready();
        if !is_begun {
            begin(&mut connection, envelope, bytes)?;
        }
        // After a failure the connection is closed without QUIT, for which a silent server would make us wait again.
        transact(&mut connection, envelope, bytes)?;
        self.idle().push((Instant::now(), connection));
        Ok(())
    }

    /// Returns whether the server greets, and accepts encryption and login. The next email can use the connection.
    pub(super) fn probe(&self, envelope: &Envelope) -> bool {
        self.connect(envelope).map(|connection| self.idle().push((Instant::now(), connection))).is_ok()
    }

    /// Logs in and names the sender, and sends no email.
    pub(super) fn check(&self, envelope: &Envelope) -> Result<(), DeliveryError> {
        let mut connection = self.connect(envelope).map_err(|error| rejection::of(&error, Step::Login))?;
        begin(&mut connection, envelope, &[])?;
        // The server has said everything that matters.
        let _ = connection.quit();
        Ok(())
    }

    fn idle(&self) -> MutexGuard<'_, Vec<(Instant, SmtpConnection)>> {
        self.idle.lock().expect("nothing panics while it holds the connections")
    }

    fn reuse(&self) -> Option<SmtpConnection> {
        let mut idle = self.idle();
        idle.retain(|(since, _)| since.elapsed() < IDLE_MAX);
        idle.pop().map(|(_, connection)| connection)
    }

    fn connect(&self, envelope: &Envelope) -> Result<SmtpConnection, Error> {
        // RFC 5321, section 4.1.4, asks for a domain name.
        let domain = self.hello_name.as_deref().or(envelope.from().map(|sender| sender.domain()));
        let hello = domain.map_or_else(ClientId::default, |domain| ClientId::Domain(domain.into()));
        let implicit = if let Encryption::Implicit(tls) = &self.encryption { Some(tls) } else { None };
        let address = (self.host.as_str(), self.port);
        let mut connection = SmtpConnection::connect(address, Some(self.step_timeout), &hello, implicit, None)?;
        match &self.encryption {
            Encryption::Offered(tls) if connection.can_starttls() => connection.starttls(tls, &hello)?,
            Encryption::StartTls(tls) => connection.starttls(tls, &hello)?,
            Encryption::None | Encryption::Offered(_) | Encryption::Implicit(_) => {}
        }
        if let Some(credentials) = &self.credentials {
            connection.auth(DEFAULT_MECHANISMS, credentials)?;
        }
        Ok(connection)
    }
}

/// Trusts the public CAs that are built in, and also those of the system, or of `SSL_CERT_FILE` in their place. That
/// variable often names only the CA of the cluster's nodes, so it must not replace the public ones.
fn tls_parameters(host: &str) -> Result<TlsParameters, Error> {
    let own = rustls_native_certs::load_native_certs();
    own.errors.iter().for_each(|error| tracing::warn!("certificates for the SMTP server: {error}"));
    let mut parameters = TlsParameters::builder(host.into());
    // lettre rejects all certificates if one is malformed.
    for certificate in own.certs.into_iter().filter(|it| rustls::RootCertStore::empty().add(it.clone()).is_ok()) {
        parameters = parameters.add_root_certificate(Certificate::from_der(certificate.to_vec())?);
    }
    parameters.build()
}

/// Names the sender of an email.
fn begin(connection: &mut SmtpConnection, envelope: &Envelope, bytes: &[u8]) -> Result<(), DeliveryError> {
    let is_ascii = |address: &lettre::Address| AsRef::<str>::as_ref(address).is_ascii();
    let (is_sender_ascii, is_reader_ascii) = (envelope.from().is_none_or(is_ascii), envelope.to().iter().all(is_ascii));
    let mut parameters = Vec::new();
    if !(is_sender_ascii && is_reader_ascii) {
        if !connection.server_info().supports_feature(Extension::SmtpUtfEight) {
            let why = "the SMTP server does not accept non-ASCII addresses (SMTPUTF8)".to_string();
            return Err(if is_sender_ascii { DeliveryError::Never(why) } else { DeliveryError::Refused(why) });
        }
        parameters.push(MailParameter::SmtpUtfEight);
    }
    if !bytes.is_ascii() {
        parameters.push(MailParameter::Body(MailBodyParameter::EightBitMime));
    }
    let named = connection.command(Mail::new(envelope.from().cloned(), parameters));
    named.map(drop).map_err(|error| rejection::of(&error, Step::Sender))
}

/// Sends the recipients and the content of an email that has begun.
fn transact(connection: &mut SmtpConnection, envelope: &Envelope, bytes: &[u8]) -> Result<(), DeliveryError> {
    let of_content = |error| rejection::of(&error, Step::Content);
    for recipient in envelope.to() {
        connection
            .command(Rcpt::new(recipient.clone(), Vec::new()))
            .map_err(|error| rejection::of(&error, Step::Recipient))?;
    }
    connection.command(Data).map_err(of_content)?;
    connection.message(bytes).map(drop).map_err(of_content)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_url_names_port_login_and_greeting() {
        let server = |url| Server::new(url, Duration::ZERO).expect("a server's URL");
        let urls = ["smtp://a.example", "smtp://a.example?tls=required", "smtps://a.example", "smtps://a.example:1"];
        assert_eq!(urls.map(|url| server(url).port), [25, 587, 465, 1]);
        let full = server("smtp://me%40a.example:p%2F+@[::1]:25/shop.example");
        assert_eq!(full.credentials, Some(Credentials::new("me@a.example".into(), "p/+".into())));
        assert_eq!((full.host.as_str(), full.hello_name.as_deref()), ("::1", Some("shop.example")));
        assert!(Server::new("smtp://a.example?tls=yes", Duration::ZERO).is_err());
    }

    #[test]
    fn a_password_for_another_machine_requires_starttls() {
        for (url, is_required) in [
            ("smtp://user:password@a.example:587", true),
            ("smtp://user:password@192.0.2.1", true),
            ("smtp://user:password@a.example?tls=opportunistic", false),
            ("smtp://user:password@LocalHost:587", false),
            ("smtp://user:password@127.0.1.1", false),
            ("smtp://a.example", false),
        ] {
            let server = Server::new(url, Duration::ZERO).expect("a server's URL");
            assert_eq!(matches!(server.encryption, Encryption::StartTls(_)), is_required, "{url}");
        }
    }
}
