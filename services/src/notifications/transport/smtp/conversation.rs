//! SMTP conversations with one server.
//!
//! mail-send's `send` does not say which command a server has rejected, so this module calls the steps one by one.

use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use futures_util::FutureExt as _;
use lettre::address::Envelope;
use mail_send::smtp::AssertReply as _;
use mail_send::smtp::message::Parameters;
use mail_send::{Credentials, Error, SmtpClient};
use percent_encoding::percent_decode_str;
use rustls::{ClientConfig, RootCertStore};
use smtp_proto::{AUTH_LOGIN, AUTH_PLAIN, EXT_SMTP_UTF8, EXT_START_TLS, EhloResponse};
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

use super::rejection::{self, Step};
use crate::notifications::transport::DeliveryError;

/// An idle connection is not reused after this time, because a firewall may have dropped it.
const IDLE_MAX: Duration = Duration::from_secs(60);
const SMTP_PORT: u16 = 25;
const SUBMISSION_PORT: u16 = 587;
const SUBMISSIONS_PORT: u16 = 465;

/// A socket with or without TLS.
trait Stream: AsyncRead + AsyncWrite + Unpin + Send {}

impl<T: AsyncRead + AsyncWrite + Unpin + Send> Stream for T {}

/// A connection on which an email can begin.
struct Connection {
    client: SmtpClient<Box<dyn Stream>>,
    offers: EhloResponse<String>,
}

/// How a connection is encrypted.
enum Encryption {
    None,
    /// `?tls=opportunistic`: STARTTLS if the server offers it.
    Offered(TlsConnector),
    /// `?tls=required`, which is the default for a password that leaves this machine.
    StartTls(TlsConnector),
    /// `smtps://`
    Implicit(TlsConnector),
}

/// A server, and the idle connections to it.
pub(super) struct Server {
    host: String,
    pub(super) is_local: bool,
    port: u16,
    encryption: Encryption,
    credentials: Option<Credentials<String>>,
    /// The name in `EHLO`, from the URL's path. Without one, it is the sender's domain.
    hello_name: Option<String>,
    pub(super) step_timeout: Duration,
    idle: Mutex<Vec<(Instant, Connection)>>,
}

impl Server {
    /// Parses a server's URL. An error does not repeat the URL, which may contain a password.
    pub(super) fn new(url: &str, step_timeout: Duration) -> Result<Server, String> {
        let url = reqwest::Url::parse(url).map_err(|error| error.to_string())?;
        let host = url.host_str().ok_or("it has no host")?.trim_matches(['[', ']']).to_string();
        let is_local = host.eq_ignore_ascii_case("localhost") || host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback());
        let tls = || tls_connector().map_err(|error| error.to_string());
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
    pub(super) async fn send(
        &self,
        envelope: &Envelope,
        bytes: &[u8],
        on_ready: impl FnOnce(),
    ) -> Result<(), DeliveryError> {
        // The server may have closed an idle connection. Nothing is sent by then, so a new one starts over.
        let mut reused = self.reuse();
        if let Some(idle) = &mut reused
            && idle.begin(envelope, bytes).await.is_err()
        {
            reused = None;
        }
        let is_begun = reused.is_some();
        let mut connection = match reused {
            Some(connection) => connection,
            None => self.connect(envelope).boxed().await.map_err(|error| rejection::of(&error, Step::Login))?,
        };
        on_ready();
        if !is_begun {
            connection.begin(envelope, bytes).await?;
        }
        // After a failure the connection is closed without QUIT, for which a silent server would make us wait again.
        connection.transact(envelope, bytes).await?;
        self.idle().push((Instant::now(), connection));
        Ok(())
    }

    /// Returns whether the server greets, and accepts encryption and login. The next email can use the connection.
    pub(super) async fn probe(&self, envelope: &Envelope) -> bool {
        self.connect(envelope).await.map(|connection| self.idle().push((Instant::now(), connection))).is_ok()
    }

    /// Logs in and names the sender, and sends no email.
    pub(super) async fn check(&self, envelope: &Envelope) -> Result<(), DeliveryError> {
        let mut connection = self.connect(envelope).await.map_err(|error| rejection::of(&error, Step::Login))?;
        connection.begin(envelope, &[]).await?;
        // The server has said everything that matters.
        let _ = connection.client.quit().await;
        Ok(())
    }

    fn idle(&self) -> MutexGuard<'_, Vec<(Instant, Connection)>> {
        self.idle.lock().expect("nothing panics while it holds the connections")
    }

    fn reuse(&self) -> Option<Connection> {
        let mut idle = self.idle();
        idle.retain(|(since, _)| since.elapsed() < IDLE_MAX);
        idle.pop().map(|(_, connection)| connection)
    }

    async fn connect(&self, envelope: &Envelope) -> Result<Connection, Error> {
        // RFC 5321, section 4.1.4, asks for a domain name.
        let hello = self.hello_name.as_deref().or(envelope.from().map(|sender| sender.domain()));
        let hello = hello.unwrap_or("[127.0.0.1]");
        let timeout = self.step_timeout;
        let stream = within(timeout, TcpStream::connect((self.host.as_str(), self.port))).await?;
        // The final dot is a write of its own, which must not wait for an acknowledgement.
        stream.set_nodelay(true)?;
        let mut plain = SmtpClient { stream, timeout };
        let mut connection = if let Encryption::Implicit(tls) = &self.encryption {
            let mut client = plain.into_tls(tls, &self.host).await?;
            Connection::new(greet(&mut client, hello).await?, client)
        } else {
            let offers = greet(&mut plain, hello).await?;
            match (&self.encryption, offers.has_capability(EXT_START_TLS)) {
                (Encryption::Offered(tls) | Encryption::StartTls(tls), true) => {
                    let mut client = plain.start_tls(tls, &self.host).await?;
                    Connection::new(client.ehlo(hello).await?, client)
                }
                (Encryption::StartTls(_), false) => return Err(Error::MissingStartTls),
                _ => Connection::new(offers, plain),
            }
        };
        if let Some(credentials) = &self.credentials {
            // mail-send would also begin the mechanisms that it is built without.
            connection.offers.auth_mechanisms &= AUTH_PLAIN | AUTH_LOGIN;
            connection.client.authenticate::<String>(credentials, &connection.offers).await?;
        }
        Ok(connection)
    }
}

async fn within<T, E: Into<Error>>(timeout: Duration, step: impl Future<Output = Result<T, E>>) -> Result<T, Error> {
    tokio::time::timeout(timeout, step).await.map_err(|_| Error::Timeout)?.map_err(Into::into)
}

/// Waits for the server's greeting, and returns its extensions.
async fn greet(client: &mut SmtpClient<impl Stream>, hello: &str) -> Result<EhloResponse<String>, Error> {
    within(client.timeout, client.read()).await?.assert_positive_completion()?;
    client.ehlo(hello).await
}

/// Trusts the public CAs that are built in, and also those of the system, or of `SSL_CERT_FILE` in their place. That
/// variable often names only the CA of the cluster's nodes, so it must not replace the public ones.
fn tls_connector() -> Result<TlsConnector, rustls::Error> {
    let own = rustls_native_certs::load_native_certs();
    own.errors.iter().for_each(|error| tracing::warn!("certificates for the SMTP server: {error}"));
    let mut roots = RootCertStore { roots: webpki_roots::TLS_SERVER_ROOTS.to_vec() };
    roots.add_parsable_certificates(own.certs);
    let config = ClientConfig::builder_with_provider(Arc::new(rustls::crypto::aws_lc_rs::default_provider()));
    Ok(Arc::new(config.with_safe_default_protocol_versions()?.with_root_certificates(roots).with_no_client_auth())
        .into())
}

impl Connection {
    fn new(offers: EhloResponse<String>, client: SmtpClient<impl Stream + 'static>) -> Connection {
        Connection { client: SmtpClient { stream: Box::new(client.stream), timeout: client.timeout }, offers }
    }

    /// Names the sender of an email.
    async fn begin(&mut self, envelope: &Envelope, bytes: &[u8]) -> Result<(), DeliveryError> {
        let sender: &str = envelope.from().map_or("", AsRef::as_ref);
        let is_reader_ascii = envelope.to().iter().all(|reader| AsRef::<str>::as_ref(reader).is_ascii());
        let mut parameters = Parameters::new();
        if !(sender.is_ascii() && is_reader_ascii) {
            if !self.offers.has_capability(EXT_SMTP_UTF8) {
                let why = "the SMTP server does not accept non-ASCII addresses (SMTPUTF8)".to_string();
                return Err(if sender.is_ascii() { DeliveryError::Never(why) } else { DeliveryError::Refused(why) });
            }
            parameters.add("SMTPUTF8");
        }
        if !bytes.is_ascii() {
            parameters.add(("BODY", "8BITMIME"));
        }
        self.client.mail_from(sender, &parameters).await.map_err(|error| rejection::of(&error, Step::Sender))
    }

    /// Sends the recipients and the content of an email that has begun.
    async fn transact(&mut self, envelope: &Envelope, bytes: &[u8]) -> Result<(), DeliveryError> {
        for recipient in envelope.to() {
            let named = self.client.rcpt_to(recipient.as_ref(), &Parameters::new()).await;
            named.map_err(|error| rejection::of(&error, Step::Recipient))?;
        }
        self.data(bytes).await.map_err(|error| rejection::of(&error, Step::Content))
    }

    async fn data(&mut self, bytes: &[u8]) -> Result<(), Error> {
        let (client, (plain, rest)) = (&mut self.client, split_at_leading_dot(bytes));
        client.cmd(b"DATA\r\n").await?.assert_code(354)?;
        within(client.timeout, client.stream.write_all(plain)).await?;
        within(client.timeout, client.write_message(rest)).await?;
        within(client.timeout, client.read()).await?.assert_positive_completion()
    }
}

/// Splits an email at the line break before its first line that begins with a dot, and drops its last line break.
/// mail-send doubles such dots and ends the email. It takes ten instructions for a byte, so it gets the second part only.
fn split_at_leading_dot(email: &[u8]) -> (&[u8], &[u8]) {
    let email = email.strip_suffix(b"\r\n").unwrap_or(email);
    let mut before_dots = memchr::memchr_iter(b'.', email).filter_map(|dot| dot.checked_sub(1));
    email.split_at(before_dots.find(|at| matches!(email[*at], b'\r' | b'\n')).unwrap_or(email.len()))
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, BufReader};

    use super::*;

    #[test]
    fn a_url_names_port_login_and_greeting() {
        let server = |url| Server::new(url, Duration::ZERO).expect("a server's URL");
        let urls = ["smtp://a.example", "smtp://a.example?tls=required", "smtps://a.example", "smtps://a.example:1"];
        assert_eq!(urls.map(|url| server(url).port), [25, 587, 465, 1]);
        let full = server("smtp://me%40a.example:p%2F+@[::1]:25/shop.example");
        assert!(full.credentials == Some(Credentials::new("me@a.example".to_string(), "p/+".to_string())));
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

    #[tokio::test]
    async fn smtps_encrypts_before_the_greeting_and_only_for_a_trusted_certificate() {
        let signed = rcgen::generate_simple_self_signed(["127.0.0.1".to_string()]).expect("a certificate");
        let (certificate, provider) = (signed.cert.der(), Arc::new(rustls::crypto::aws_lc_rs::default_provider()));
        let key = signed.signing_key.serialize_der().try_into().expect("a key");
        let config =
            rustls::ServerConfig::builder_with_provider(provider.clone()).with_safe_default_protocol_versions();
        let config = config.expect("versions").with_no_client_auth().with_single_cert(vec![certificate.clone()], key);
        let acceptor = tokio_rustls::TlsAcceptor::from(Arc::new(config.expect("the certificate's key")));
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let accept = async || acceptor.accept(listener.accept().await.expect("a connection").0).await;
        let url = format!("smtps://user:secret@{}", listener.local_addr().expect("an address"));
        let mut server = Server::new(&url, Duration::from_secs(600)).expect("a server's URL");
        let address: lettre::Address = "a@example.org".parse().expect("an address");
        let envelope = Envelope::new(Some(address.clone()), vec![address]).expect("a recipient");

        let (checked, _) = futures_util::future::join(server.check(&envelope), accept()).await;
        assert!(matches!(&checked, Err(DeliveryError::Refused(why)) if why.contains("SSL_CERT_FILE")), "{checked:?}");

        let mut roots = RootCertStore::empty();
        roots.add(certificate.clone()).expect("a root");
        let config = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
        let config = config.expect("versions").with_root_certificates(roots).with_no_client_auth();
        server.encryption = Encryption::Implicit(Arc::new(config).into());
        let replies = async {
            let mut connection = BufReader::new(accept().await.expect("a handshake"));
            for (reply, lines) in [
                ("220 test", "EHLO example.org\r\n"),
                ("250-test\r\n250 AUTH PLAIN", "AUTH PLAIN AHVzZXIAc2VjcmV0\r\n"),
                ("235 ok", "MAIL FROM:<a@example.org>\r\n"),
                ("250 ok", "RCPT TO:<a@example.org>\r\n"),
                ("250 ok", "DATA\r\n"),
                ("354 go on", "text\r\n.\r\n"),
                ("250 taken", ""),
            ] {
                connection.write_all(format!("{reply}\r\n").as_bytes()).await.expect("a reply");
                connection.flush().await.expect("a reply");
                let mut read = String::new();
                for _ in lines.lines() {
                    connection.read_line(&mut read).await.expect("a line");
                }
                assert_eq!(read, lines);
            }
        };
        assert_eq!(futures_util::future::join(server.send(&envelope, b"text\r\n", || ()), replies).await.0, Ok(()));
    }

    #[tokio::test]
    async fn a_dot_that_begins_a_line_is_doubled() {
        for (email, expected) in [
            ("a. b\r\n", "a. b\r\n.\r\n"),
            ("a.\r\n.\r\nb\r\n..c", "a.\r\n..\r\nb\r\n...c\r\n.\r\n"),
            ("a\r.\r\n", "a\r..\r\n.\r\n"),
            ("a\n.\r\n", "a\n..\r\n.\r\n"),
        ] {
            let mut sent = Vec::new();
            let (ours, mut theirs) = tokio::io::duplex(100);
            let client = SmtpClient { stream: ours, timeout: Duration::MAX };
            let replies = async {
                theirs.read_exact(&mut [0; 6]).await.expect("the command");
                theirs.write_all(b"354 go on\r\n").await.expect("a reply");
                while !sent.ends_with(b"\r\n.\r\n") {
                    sent.push(theirs.read_u8().await.expect("a byte"));
                }
                theirs.write_all(b"250 ok\r\n").await.expect("a reply");
            };
            let mut connection = Connection::new(EhloResponse::default(), client);
            futures_util::future::join(connection.data(email.as_bytes()), replies).await.0.expect("it is accepted");
            assert_eq!(String::from_utf8_lossy(&sent), expected);
        }
    }
}
