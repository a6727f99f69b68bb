//! Email delivery over SMTP, to a server with scripted replies.

use std::sync::Arc;

use holdfast_services::notifications::SentLog;
use holdfast_services::notifications::transport::Smtp;
use metrics_exporter_prometheus::PrometheusBuilder;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

use super::*;

/// The server's reply to an email.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Says {
    Taken,
    /// 451.
    Later,
    /// 550, in reply to `RCPT TO`.
    Never,
    /// 550 without an enhanced code after the data, as SendGrid replies to an unverified sender.
    SenderUnverified,
    /// 554 after the data, as Amazon SES replies to an address with an invalid domain.
    InvalidDomain,
    /// No reply: the connection closes, and it is unknown whether the email was accepted.
    Nothing,
    /// Accepts the email and closes the connection, as a server does that limits the emails of each.
    Last,
    /// This reply about a limit, in reply to `RCPT TO`.
    Busy(&'static str),
    /// Accepts the email only after another connection was told [`Says::Busy`], and has closed.
    AfterBusy,
}

/// Replies according to its script, then accepts everything. Keeps every complete email, accepted or not. It shares the
/// test's single thread with the service, so a service that blocks its thread on a reply deadlocks.
#[derive(Clone, Default)]
struct Server {
    script: Arc<Mutex<Vec<Says>>>,
    tries: Arc<Mutex<Vec<(String, bool)>>>,
    greetings: Arc<Mutex<Vec<String>>>,
    was_busy: Arc<tokio::sync::Notify>,
}

impl Server {
    async fn start(script: &[Says]) -> (Server, String) {
        let server = Server::default();
        server.script.lock().unwrap().extend(script.iter().rev());
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let url = format!("smtp://{}", listener.local_addr().expect("an address"));
        let accepting = server.clone();
        tokio::spawn(async move {
            while let Ok((connection, _)) = listener.accept().await {
                let server = accepting.clone();
                // A client that disconnects ends its conversation.
                tokio::spawn(async move { server.talk(connection).await.unwrap_or_default() });
            }
        });
        (server, url)
    }

    /// The `Message-ID` of each email received, and whether it was accepted.
    fn tries(&self) -> Vec<(String, bool)> {
        self.tries.lock().unwrap().clone()
    }

    fn next(&self) -> Says {
        self.script.lock().unwrap().pop().unwrap_or(Says::Taken)
    }

    fn had(&self, email: &str, taken: bool) {
        let id = email.lines().find_map(|line| line.strip_prefix("Message-ID: ")).unwrap_or_default().to_string();
        self.tries.lock().unwrap().push((id, taken));
    }

    async fn talk(&self, connection: TcpStream) -> std::io::Result<()> {
        let mut connection = BufReader::new(connection);
        connection.write_all(b"220 test\r\n").await?;
        let mut says = Says::Taken;
        loop {
            let mut line = String::new();
            if connection.read_line(&mut line).await? == 0 {
                return Ok(());
            }
            let response = match line.split_whitespace().next().unwrap_or_default().to_uppercase().as_str() {
                "EHLO" => {
                    self.greetings.lock().unwrap().push(line.trim().to_string());
                    "250 ok\r\n"
                }
                "MAIL" | "NOOP" | "RSET" => "250 ok\r\n",
                "RCPT" => {
                    says = self.next();
                    if let Says::Busy(reply) = says {
                        connection.write_all(format!("{reply}\r\n").as_bytes()).await?;
                        connection.read_line(&mut line).await?;
                        self.was_busy.notify_one();
                        return Ok(());
                    }
                    if says == Says::Never {
                        self.had("Message-ID: refused", false);
                        "550 no such mailbox\r\n"
                    } else {
                        "250 ok\r\n"
                    }
                }
                "DATA" => {
                    connection.write_all(b"354 go on\r\n").await?;
                    let mut email = String::new();
                    while !email.ends_with("\r\n.\r\n") && connection.read_line(&mut email).await? > 0 {}
                    self.had(&email, matches!(says, Says::Taken | Says::Last | Says::AfterBusy));
                    match says {
                        Says::Nothing => return Ok(()),
                        Says::SenderUnverified => "550 The from address does not match a verified identity\r\n",
                        Says::InvalidDomain => "554 Transaction failed: Invalid domain name: 'example.c0m'.\r\n",
                        Says::Later => "451 try later\r\n",
                        Says::Last => return connection.write_all(b"250 taken\r\n").await,
                        Says::AfterBusy => {
                            self.was_busy.notified().await;
                            "250 taken\r\n"
                        }
                        Says::Busy(_) | Says::Taken | Says::Never => "250 taken\r\n",
                    }
                }
                "QUIT" => {
                    connection.write_all(b"221 bye\r\n").await?;
                    return Ok(());
                }
                _ => "500 what?\r\n",
            };
            connection.write_all(response.as_bytes()).await?;
        }
    }
}

async fn started(script: &[Says]) -> (Server, Running) {
    let (server, url) = Server::start(script).await;
    let post = Arc::new(Smtp::new(&url).expect("a URL"));
    (server, Running::start(&Routes::with_buyer("Floor"), post, SentLog::memory(100), false).await)
}

fn message_id(event: &Event, template: &str) -> String {
    format!("<{template}.{}.{}@example.org>", event.entity, event.version)
}

#[tokio::test]
async fn a_451_is_tried_again_until_the_email_is_taken() {
    let (server, mut running) = started(&[Says::Later, Says::Later]).await;
    running.publish(&locked()).await;
    until("the mail is taken", async || server.tries().last().is_some_and(|(_, taken)| *taken)).await;
    let id = message_id(&locked(), "locked");
    assert_eq!(server.tries(), [(id.clone(), false), (id.clone(), false), (id, true)]);
    running.end().await;
}

#[tokio::test]
async fn a_550_is_not_tried_again() {
    let (server, mut running) = started(&[Says::Never]).await;
    running.publish(&locked()).await;
    until("the refusal", async || server.tries().len() == 1).await;
    running.publish(&locked()).await;
    running.publish(&expired()).await;
    until("the next mail", async || server.tries().len() >= 2).await;
    assert_eq!(server.tries(), [("refused".to_string(), false), (message_id(&expired(), "expired"), true)]);
    running.end().await;
}

/// The email stays with the broker, and `/readyz` and the log report the cause.
#[tokio::test]
async fn a_misconfigured_server_loses_no_email() {
    for (script, login, options) in
        [(&[Says::SenderUnverified][..], "", ""), (&[], "user:password@", ""), (&[], "", "?tls=required")]
    {
        let (server, url) = Server::start(script).await;
        let smtp = Arc::new(Smtp::new(&(url.replace("//", &format!("//{login}")) + options)).expect("a URL"));
        let mut running = Running::start(&Routes::with_buyer("Floor"), smtp.clone(), SentLog::memory(100), false).await;
        running.publish(&confirmed()).await;
        until("an operator can see it", async || smtp.is_blocked()).await;
        let broker = running.broker.clone();
        running.end().await;
        assert_eq!(broker.unacknowledged(&ledger_stream(0), "notifications"), 1, "{login}{options}");
        assert_eq!(server.greetings.lock().unwrap()[0], "EHLO example.org");
    }
}

#[tokio::test]
async fn a_check_finds_a_wrong_login_and_sends_nothing() {
    let (server, url) = Server::start(&[]).await;
    let sender = "tickets@example.org".parse().expect("an address");
    let check = async |url: &str| Smtp::new(url).expect("a URL").check(&sender).await;
    assert_eq!(check(&url).await, Ok(()));
    assert!(check(&url.replace("//", "//user:password@")).await.is_err());
    assert_eq!(server.tries(), []);
}

#[tokio::test]
async fn the_login_uses_plain_or_login_and_no_other_mechanism() {
    let login = [("AUTH LOGIN", "334 VXNlcm5hbWU6"), ("dXNlcg==", "334 UGFzc3dvcmQ6"), ("c2VjcmV0", "235 ok")];
    let plain = [("AUTH PLAIN AHVzZXIAc2VjcmV0", "235 ok")];
    for (offered, steps) in
        [("CRAM-MD5 LOGIN PLAIN", &plain[..]), ("CRAM-MD5 LOGIN", &login[..]), ("CRAM-MD5", &[][..])]
    {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let smtp = Smtp::new(&format!("smtp://user:secret@{}", listener.local_addr().expect("an address")));
        let (smtp, sender) = (smtp.expect("a URL"), "tickets@example.org".parse().expect("an address"));
        let offers = format!("250-test\r\n250-AUTH={offered}\r\n250 AUTH {offered}");
        let mut script = vec![("EHLO example.org", offers.as_str())];
        script.extend(steps);
        if !steps.is_empty() {
            script.extend([("MAIL FROM:<tickets@example.org>", "250 ok"), ("QUIT", "221 bye")]);
        }
        let server = async {
            let mut connection = BufReader::new(listener.accept().await.expect("a connection").0);
            connection.write_all(b"220 test\r\n").await.expect("a greeting");
            let mut lines = connection.lines();
            for (command, reply) in script {
                assert_eq!(lines.next_line().await.expect("a line").as_deref(), Some(command));
                lines.get_mut().write_all(format!("{reply}\r\n").as_bytes()).await.expect("a reply");
            }
            assert_eq!(lines.next_line().await.expect("the end"), None);
        };
        let (checked, ()) = futures_util::future::join(smtp.check(&sender), server).await;
        assert_eq!(checked.is_ok(), !steps.is_empty(), "{offered}: {checked:?}");
    }
}

#[tokio::test]
async fn the_rejection_of_one_email_keeps_it_and_blocks_no_other() {
    let (server, url) = Server::start(&[Says::InvalidDomain; 8]).await;
    let smtp = Arc::new(Smtp::new(&url).expect("a URL"));
    let mut running = Running::start(&Routes::with_buyer("Floor"), smtp.clone(), SentLog::memory(100), false).await;
    running.publish(&expired()).await;
    until("the rejection", async || !server.tries().is_empty()).await;
    let broker = running.broker.clone();
    running.end().await;
    assert!(!smtp.is_blocked());
    assert_eq!(broker.unacknowledged(&ledger_stream(0), "notifications"), 1);
}

/// An older account may have such an address. This server does not support SMTPUTF8, so it accepts no email for it.
#[tokio::test]
async fn an_email_to_an_address_that_the_server_cannot_take_is_given_up() {
    let counters = PrometheusBuilder::new().build_recorder();
    let _recording = metrics::set_default_local_recorder(&counters);
    let (server, url) = Server::start(&[]).await;
    let (routes, contact) = (Routes::with_buyer("Floor"), format!("GET /api/services/users/{}/contact", buyer()));
    let reader = |email: &str| json!({ "email": email, "verified": true, "banned": false, "erased": false });
    routes.set(contact.clone(), 200, reader("j\u{f6}rg@example.org"));
    let post = Arc::new(Smtp::new(&url).expect("a URL"));
    let mut running = Running::start(&routes, post, SentLog::memory(100), false).await;
    running.publish(&locked()).await;
    let is_refused = |line: &str| {
        line.starts_with("holdfast_mails_total{") && line.contains("outcome=\"refused\"") && !line.ends_with(" 0")
    };
    until("it is given up", async || counters.handle().render().lines().any(is_refused)).await;

    routes.set(contact, 200, reader("buyer@example.org"));
    running.publish(&locked()).await;
    running.publish(&expired()).await;
    until("the next mail", async || !server.tries().is_empty()).await;
    assert_eq!(server.tries(), [(message_id(&expired(), "expired"), true)]);
    running.end().await;
}

/// It is unknown whether such an email was accepted. Its retry has the same name, so the recipient's server can drop
/// the duplicate.
#[tokio::test]
async fn an_email_without_a_response_comes_again_under_its_name() {
    let (server, mut running) = started(&[Says::Nothing]).await;
    running.publish(&locked()).await;
    until("the mail is taken", async || server.tries().last().is_some_and(|(_, taken)| *taken)).await;
    let id = message_id(&locked(), "locked");
    assert_eq!(server.tries(), [(id.clone(), false), (id, true)]);
    running.end().await;
}

/// A server that never replies loses no email and leaks no connection.
#[tokio::test]
async fn a_silent_server_is_left_in_time() {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let url = format!("smtp://{}", listener.local_addr().expect("an address"));
    let post = Arc::new(Smtp::with_timeout(&url, Duration::from_millis(300)).expect("a URL"));
    let mut running = Running::start(&Routes::with_buyer("Floor"), post, SentLog::memory(100), false).await;
    running.publish(&locked()).await;
    for attempt in 1..=2 {
        let accepted = tokio::time::timeout(TIMEOUT, listener.accept()).await;
        let (mut connection, _) = accepted.unwrap_or_else(|_| panic!("no attempt {attempt}")).expect("a connection");
        let mut nothing = [0; 16];
        let read = tokio::time::timeout(TIMEOUT, connection.read(&mut nothing)).await.expect("it is closed");
        assert_eq!(read.unwrap_or_default(), 0, "the client waits for the greeting, then closes");
    }
    running.end().await;
}

/// A port that expects TLS at once is silent, and the attempt lasts for the whole timeout.
#[tokio::test]
async fn a_server_that_does_not_greet_is_reported_during_the_first_attempt() {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let url = format!("smtp://{}", listener.local_addr().expect("an address"));
    let smtp = Arc::new(Smtp::with_timeout(&url, TIMEOUT + Duration::from_secs(10)).expect("a URL"));
    let mut running = Running::start(&Routes::with_buyer("Floor"), smtp.clone(), SentLog::memory(100), false).await;
    running.publish(&locked()).await;
    until("an operator can see it", async || smtp.is_blocked()).await;
}

/// A conversation may take minutes. The service stops first, and the event is redelivered.
#[tokio::test]
async fn a_silent_server_does_not_hold_up_the_end() {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let url = format!("smtp://{}", listener.local_addr().expect("an address"));
    let post = Arc::new(Smtp::new(&url).expect("a URL"));
    let mut running = Running::start(&Routes::with_buyer("Floor"), post, SentLog::memory(100), false).await;
    running.publish(&locked()).await;
    let accepted = tokio::time::timeout(TIMEOUT, listener.accept()).await;
    let _connection = accepted.expect("the mail is tried").expect("a connection");
    // Nothing more is in transit, so the grace period need not pass in real time.
    tokio::time::pause();
    running.end().await;
}

#[tokio::test]
async fn a_wrong_url_is_rejected_without_its_password() {
    let error = Smtp::new("http://user:secret@example.org").err().expect("no SMTP URL").to_string();
    assert!(error.contains("smtp://") && !error.contains("secret") && !error.contains('\n'), "{error}");
}

/// A mail server that defers its first emails.
struct Deferring(Mutex<u32>, SentEmails);

impl EmailTransport for Deferring {
    fn deliver<'a>(&'a self, email: &'a Email) -> BoxFuture<'a, Result<(), DeliveryError>> {
        let mut left = self.0.lock().unwrap();
        let Some(fewer) = left.checked_sub(1) else { return self.1.deliver(email) };
        *left = fewer;
        std::future::ready(Err(DeliveryError::Later("451".into()))).boxed()
    }
}

/// Other consumers give an event up after 1,000 deliveries. tokio's clock jumps whenever all tasks wait.
#[tokio::test(start_paused = true)]
async fn an_email_outlasts_a_thousand_deferrals() {
    let (routes, post) = (Routes::with_buyer("Floor"), SentEmails::default());
    let deferring = Arc::new(Deferring(Mutex::new(1_010), post.clone()));
    let broker = Memory::new(1, 10_000);
    broker.connect().await.expect("a broker").ensure(&StreamSettings::ledger(0, 1)).await.expect("a stream");
    let backoff = Duration::from_millis(1);
    let retries = RetrySettings { retry_min: backoff, retry_max: backoff, ..RetrySettings::default() };
    let mut running = Running::retrying(broker, &routes, deferring, SentLog::memory(100), false, retries);
    running.publish(&expired()).await;
    tokio::time::sleep(Duration::from_secs(1_200)).await;
    assert_eq!(post.names().len(), 1);
}

#[tokio::test]
async fn a_server_that_limits_or_closes_connections_gets_each_email_once() {
    let limited = |reply| ([Says::AfterBusy, Says::Busy(reply)], 2);
    for (script, connections) in [
        ([Says::Last, Says::Last], 1),
        limited("421 4.7.0 too many connections"),
        limited("432 4.3.2 sender thread limit exceeded"),
        limited("454 Throttling failure: Maximum sending rate exceeded"),
    ] {
        let counters = PrometheusBuilder::new().build_recorder();
        let _recording = metrics::set_default_local_recorder(&counters);
        let (server, url) = Server::start(&script).await;
        let smtp = Arc::new(Smtp::new(&url).expect("a URL").connections(connections));
        let mut running = Running::start(&Routes::with_buyer("Floor"), smtp.clone(), SentLog::memory(100), false).await;
        running.publish(&locked()).await;
        running.publish(&expired()).await;
        until("both emails", async || server.tries().len() >= 2).await;
        running.end().await;
        assert_eq!(server.tries().iter().map(|(_, taken)| *taken).collect::<Vec<_>>(), [true, true]);
        assert!(!smtp.is_blocked());
        let is_retry = |line: &str| line.contains("outcome=\"later\"") && !line.ends_with(" 0");
        assert!(
            connections > 1 || !counters.handle().render().lines().any(is_retry),
            "a closed connection is no failure"
        );
    }
}
