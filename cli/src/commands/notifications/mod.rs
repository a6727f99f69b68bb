//! `holdfast notifications`: the service that sends emails and posts events to webhooks.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use clap::Args;
use holdfast_api::StageFacts;
use holdfast_events::broker::SharedBroker;
use holdfast_ledger::command::Service;
use holdfast_services::client::Signed;
use holdfast_services::health::{self, Readiness};
use holdfast_services::notifications::transport::{DirectoryTransport, EmailTransport, SMTP_CONNECTIONS, Smtp};
use holdfast_services::notifications::{Notifications, RetrySettings, Sender, SentLog, Settings, UNCONFIRMED_PER_DAY};
use tokio::sync::watch;
use tokio::task::JoinHandle;

use crate::addresses::ListenAddress;
use crate::commands::nats_args::NatsArgs;
use crate::commands::service::{self, ApiArgs};
use crate::commands::stand_in::{self, StandIn};
use crate::failure::Failure;
use crate::stop;

/// How many names of sent emails and webhooks are remembered.
const SENT_NAMES_MAX: u64 = 100_000;
/// The sender of emails that go into a directory, or to a mail server on this machine.
const LOCAL_SENDER: &str = "Tickets <tickets@localhost>";
/// The interval between two readiness checks of the service's dependencies.
const READY_INTERVAL: Duration = Duration::from_secs(2);

/// Send emails to buyers and sellers, and post signed events to webhooks
///
/// Any number of instances may run, because they share the events. The ledger knows what was sent, so none needs a disk.
#[derive(Debug, Args)]
pub struct NotificationsArgs {
    #[command(flatten)]
    api: ApiArgs,
    #[command(flatten)]
    nats: NatsArgs,
    /// Mail server, such as smtp://localhost:25 or smtps://user:password@mail.example.org. Unless the shop is
    /// local, this or --outbox is needed
    #[arg(long, env = "HOLDFAST_SMTP", hide_env_values = true, conflicts_with = "outbox", value_name = "URL")]
    smtp: Option<String>,
    /// Connections to the mail server at the same time; fewer are used while the server rejects some
    #[arg(long, env = "HOLDFAST_SMTP_CONNECTIONS", default_value_t = SMTP_CONNECTIONS, value_name = "N")]
    #[arg(value_parser = clap::value_parser!(u16).range(1..=64))]
    smtp_connections: u16,
    /// Directory for emails as .eml files; created if missing [default: holdfast-mail while the shop is local]
    #[arg(long, env = "HOLDFAST_OUTBOX", value_name = "DIR")]
    outbox: Option<PathBuf>,
    /// Print the emails in --outbox, and exit
    #[arg(long)]
    print_outbox: bool,
    /// Directory that keeps the names of sent emails and the daily limits through a crash; without, they are in memory
    #[arg(long, env = "HOLDFAST_DATA", value_name = "DIR")]
    data: Option<PathBuf>,
    /// Sender of the emails, such as "Tickets <tickets@example.org>": an address from which the mail server accepts
    /// emails. Needed with --smtp, unless the server is on this machine
    #[arg(long, env = "HOLDFAST_FROM", value_name = "ADDRESS")]
    from: Option<Sender>,
    /// URL of the pages, with which links in emails begin; default: the shop's public URL
    #[arg(long, env = "HOLDFAST_PUBLIC_URL", value_name = "URL")]
    public_url: Option<String>,
    /// Emails of one kind that an unconfirmed address gets in a day; 0: no limit. Emails about card payments, and those
    /// of approved sellers to their buyers, are never limited
    #[arg(long, env = "HOLDFAST_UNCONFIRMED_PER_DAY", default_value_t = UNCONFIRMED_PER_DAY, value_name = "N")]
    #[arg(value_parser = clap::value_parser!(u32).range(..=1_000))]
    unconfirmed_per_day: u32,
    /// Font files or directories for scripts that the PDF's built-in font lacks; the system's fonts come after them
    #[arg(long, env = "HOLDFAST_FONTS", value_delimiter = ',', value_name = "PATH")]
    fonts: Vec<PathBuf>,
    /// Directory with Fluent files, such as fr.ftl, that add languages or change texts
    #[arg(long, env = "HOLDFAST_LANGUAGES", value_name = "DIR")]
    languages: Option<PathBuf>,
    /// Post events to loopback and private addresses as well, also those of organisers' webhooks
    #[arg(long, env = "HOLDFAST_ALLOW_PRIVATE")]
    allow_private: bool,
    /// Address of /livez, /readyz and /metrics; port 0: any free one
    #[arg(long, env = "HOLDFAST_LISTEN", value_name = "ADDR")]
    listen: Option<ListenAddress>,
    /// Seconds after which an unresponsive instance's event is redelivered to another
    #[arg(long, hide = true, value_parser = clap::value_parser!(u64).range(1..=3_600))]
    ack_wait: Option<u64>,
    /// Stop when standard input is closed, so that the process does not outlive its parent
    #[arg(long, hide = true)]
    stop_with_stdin: bool,
}

pub async fn run(args: NotificationsArgs) -> Result<(), Failure> {
    let outbox = args.outbox.as_deref().unwrap_or(Path::new("holdfast-mail"));
    if args.print_outbox {
        return print_emails(outbox)
            .map_err(|error| Failure::failed(format!("--outbox {}: {error}", outbox.display())));
    }
    let stand_in = (args.smtp.is_none() && args.outbox.is_none()).then_some(StandIn::Outbox);
    if let Some(stand_in) = stand_in {
        stand_in.check(StageFacts { public_url: args.public_url.as_deref(), ..StageFacts::default() })?;
    }
    let smtp =
        args.smtp.as_deref().map(Smtp::new).transpose().map_err(|error| Failure::usage(format!("--smtp: {error}")))?;
    let smtp = smtp.map(|smtp| Arc::new(smtp.connections(args.smtp_connections)));
    let sender = sender(args.from, smtp.as_deref())?;
    crate::fonts::install(&args.fonts)?;
    crate::languages::install(args.languages.as_deref());
    let broker: SharedBroker = Arc::new(args.nats.servers()?);
    let api = args.api.signed(Service::Notifications)?;
    // Directories are created last, so that a rejected command leaves none behind.
    let post: Arc<dyn EmailTransport> = match &smtp {
        Some(smtp) => smtp.clone(),
        None => Arc::new(directory_transport(outbox)?),
    };
    let sent = sent_log(args.data.as_deref())?;
    let follows_shop_url = args.public_url.is_none();
    let public_url = args.public_url.or_else(|| args.api.api.first().cloned()).unwrap_or_default();
    let settings = Settings {
        public_url: public_url.trim_end_matches('/').to_string(),
        sender,
        allow_private: args.allow_private,
    };

    let stopping = stop::flag(args.stop_with_stdin);
    let readiness = Readiness::new(&["api", service::NATS]);
    let (tried, is_tried) = watch::channel(smtp.is_none());
    if let Some(smtp) = smtp {
        tokio::spawn(try_mail(smtp.clone(), settings.sender.clone(), tried));
        tokio::spawn(probe_mail(smtp.clone()));
        tokio::spawn(watch_mail(smtp, readiness.clone()));
    }
    let served = match args.listen.map(|typed| typed.resolve("--listen")).transpose()? {
        Some(address) => {
            let routes = health::routes(health::install_metrics(), readiness.clone());
            Some(service::listen(address, routes, stopping.clone()).await?)
        }
        None => {
            announce!("ready");
            None
        }
    };
    stand_in::await_local(stand_in, &api, stopping.clone()).await?;
    let outgrown = stand_in::outgrown(stand_in, api.clone());
    let watching = [
        tokio::spawn(watch_api(api.clone(), readiness.clone())),
        tokio::spawn(service::watch_nats(broker.clone(), readiness.clone())),
        tokio::spawn(service::report_failures(
            api.clone(),
            move || readiness.missing(),
            move || *is_tried.borrow(),
            None,
        )),
    ];
    let usual = RetrySettings::default();
    let retry_settings = RetrySettings { ack_wait: args.ack_wait.map_or(usual.ack_wait, Duration::from_secs), ..usual };
    let notifications = Notifications::new(api, broker, post, sent, settings)
        .follows_shop_url(follows_shop_url)
        .retry_settings(retry_settings)
        .unconfirmed_per_day(args.unconfirmed_per_day);
    tokio::select! {
        biased;
        failure = outgrown => return Err(failure),
        () = notifications.run(stopping) => {}
        () = notifications.alert_operators() => {}
    }
    watching.iter().for_each(JoinHandle::abort);
    if let Some(served) = served {
        // Requests in flight complete, or end at their own timeout.
        let _ = served.await;
    }
    Ok(())
}

/// Prints the emails in a directory, the oldest first. A container has no other program that could.
fn print_emails(outbox: &Path) -> std::io::Result<()> {
    let mut files = std::fs::read_dir(outbox)?.map(|entry| Ok(entry?.path())).collect::<std::io::Result<Vec<_>>>()?;
    files.retain(|file| file.extension().is_some_and(|extension| extension == "eml"));
    files.sort_by_cached_key(|file| file.metadata().and_then(|it| it.modified()).ok());
    for file in files {
        say!("From holdfast\n{}", String::from_utf8_lossy(&std::fs::read(file)?));
    }
    Ok(())
}

/// Returns the sender of the emails. Other machines' servers reject the default one.
fn sender(typed: Option<Sender>, smtp: Option<&Smtp>) -> Result<Sender, Failure> {
    match typed {
        Some(sender) => Ok(sender),
        None if smtp.is_none_or(Smtp::is_local) => {
            if smtp.is_some() {
                tracing::warn!(
                    "emails come from {LOCAL_SENDER}, which remote servers reject: set --from to reach them"
                );
            }
            Ok(LOCAL_SENDER.parse().expect("our own address is one"))
        }
        None => Err(Failure::usage("--from: needed with --smtp, an address from which the mail server accepts email")),
    }
}

pub fn directory_transport(path: &Path) -> Result<DirectoryTransport, Failure> {
    DirectoryTransport::new(path)
        .map_err(|error| Failure::cannot_start(format!("--outbox {}: {error}", path.display())))
}

/// Opens the log of sent names in `data`; without a directory it is in memory.
pub fn sent_log(data: Option<&Path>) -> Result<SentLog, Failure> {
    let Some(data) = data else { return Ok(SentLog::memory(SENT_NAMES_MAX)) };
    let to_failure =
        |error: &dyn std::fmt::Display| Failure::cannot_start(format!("--data {}: {error}", data.display()));
    std::fs::create_dir_all(data).map_err(|error| to_failure(&error))?;
    SentLog::open(&data.join("sent"), SENT_NAMES_MAX).map_err(|error| to_failure(&error))
}

/// Tracks whether the mail server can be reached and accepts the sender.
async fn watch_mail(smtp: Arc<Smtp>, readiness: Readiness) {
    loop {
        readiness.set("mail", !smtp.is_blocked());
        tokio::time::sleep(READY_INTERVAL).await;
    }
}

async fn watch_api(api: Signed, readiness: Readiness) {
    loop {
        let response = api.get::<serde_json::Value>("/api/services/webhooks").await;
        readiness.set("api", response.is_ok());
        tokio::time::sleep(READY_INTERVAL).await;
    }
}

/// Tracks whether the mail server would accept an email. A spare may send none until it is needed. Never returns.
async fn try_mail(smtp: Arc<Smtp>, sender: Sender, tried: watch::Sender<bool>) {
    const INTERVAL: Duration = Duration::from_secs(300);
    const RETRY_INTERVAL: Duration = Duration::from_secs(60);
    let mut failures: u64 = 0;
    loop {
        let result = smtp.check(&sender).await;
        failures = if result.is_ok() { 0 } else { failures + 1 };
        // A lasting cause is logged once, unless a waiting email has done that.
        if let Err(error) = &result
            && failures == 2
            && !smtp.is_blocked()
        {
            tracing::warn!(%error, "the mail server would not accept an email, so this instance is no spare");
        }
        tried.send_replace(result.is_ok());
        tokio::time::sleep(if result.is_ok() { INTERVAL } else { RETRY_INTERVAL }).await;
    }
}

/// Notices when a mail server that was unreachable is back. Never returns.
async fn probe_mail(smtp: Arc<Smtp>) {
    loop {
        tokio::time::sleep(service::PROBE_INTERVAL).await;
        smtp.probe().await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mail_server_elsewhere_needs_a_senders_address() {
        let smtp = |url: &str| Smtp::new(url).expect("a server's URL");
        assert!(sender(None, None).is_ok() && sender(None, Some(&smtp("smtp://localhost:25"))).is_ok());
        let refusal = sender(None, Some(&smtp("smtps://mail.example.org"))).expect_err("a refusal");
        assert!(refusal.to_string().contains("--from"), "{refusal}");
        let typed = "Tickets <tickets@example.org>".parse().ok();
        assert!(sender(typed, Some(&smtp("smtps://mail.example.org"))).is_ok());
    }
}
