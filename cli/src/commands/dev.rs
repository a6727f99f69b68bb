//! `holdfast dev`: one node with everything in one process, for trials and development.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::entities::{BrandingChange, Language};
use holdfast_ledger::query;
use holdfast_raft::node::{Consistency, Node, Unavailable};

use crate::addresses::{LISTEN, ListenAddress};
use crate::client::{ApiRequest, Client};
use crate::failure::Failure;
use crate::node;
use crate::node::event_broker::EventBroker;
use crate::node::notifications::MAIL;
use crate::node::settings::{Resolved, Settings};
use crate::testbed::showcase;

/// Run a single node; no other program is needed, data stays in the directory
#[derive(Debug, Args)]
pub struct DevArgs {
    /// Address that clients use; 0.0.0.0:3000 to allow other machines
    #[arg(long, env = "HOLDFAST_HTTP", default_value = "127.0.0.1:3000", value_name = "ADDR")]
    pub http: ListenAddress,
    /// Data directory; created if missing
    #[arg(long, env = "HOLDFAST_DATA", default_value = "holdfast-data", value_name = "DIR")]
    pub data: PathBuf,
    /// Address that operators use [default: any free port]
    #[arg(long, env = LISTEN, value_name = "ADDR")]
    pub operator: Option<ListenAddress>,
    /// Put sample shows on sale, unless there are shows already
    #[arg(long, env = "HOLDFAST_SAMPLE_SHOWS")]
    pub sample_shows: bool,
    /// URL at which visitors reach the pages, if that is not --http
    #[arg(long, env = "HOLDFAST_PUBLIC_URL", value_name = "URL")]
    pub public_url: Option<String>,
    /// Origins of other sites and apps whose scripts may use the API, such as `http://localhost:5173` [default: the
    /// shop's setting]
    #[arg(long, env = "HOLDFAST_CORS_ORIGINS", value_delimiter = ',', value_name = "ORIGIN")]
    pub cors_origins: Option<Vec<String>>,
    /// Directory with Fluent files, such as fr.ftl, that add languages or change texts
    #[arg(long, env = "HOLDFAST_LANGUAGES", value_name = "DIR")]
    pub languages: Option<PathBuf>,
}

/// Runs a single-node cluster: bootstraps it in a new directory, or resumes it in an existing one.
pub async fn run(args: DevArgs) -> Result<(), Failure> {
    let any_port = ListenAddress::from(SocketAddr::from((Ipv4Addr::LOCALHOST, 0)));
    let http = args.http.resolve("--http")?;
    let settings = Settings {
        data: Some(args.data),
        operator: Some(args.operator.unwrap_or(any_port.clone())),
        peer: Some(any_port),
        public_url: args.public_url,
        cors_origins: args.cors_origins,
        languages: args.languages,
        bootstrap: Some(true),
        voters_target: Some(1),
        ..Settings::default()
    };
    let settings = Resolved { http, bus: EventBroker::Inside, has_default_sandbox: false, ..settings.resolve()? };
    let email = settings.data.join(MAIL);
    // Developers set the clock to see a later day, and their virtual machines are paused.
    let settings = Resolved { follows_every_clock_step: true, ..settings };
    node::run(settings, false, |addresses, node| {
        announce!("Holdfast is ready: {}", addresses.url);
        announce!("Mails: {}", email.display());
        announce!("Operators: http://{}  ·  Ctrl-C stops it, the data stays.", addresses.operator);
        match args.sample_shows {
            true => drop(tokio::spawn(add_samples(addresses.url.clone(), node.clone()))),
            false => announce!(
                "For something to buy, start it with --sample-shows, or in a container with \
                 --env HOLDFAST_SAMPLE_SHOWS=true."
            ),
        }
    })
    .await
}

async fn add_samples(url: String, node: Node) {
    match publish_samples(url).await {
        Ok(Some((email, password))) => {
            if let Err(error) = turn_on_languages(&node).await {
                say_aside!("--sample-shows: the shop stays English: {error}");
            }
            announce!("Sample shows are on sale. Their organiser: {email}, password {password}")
        }
        Ok(None) => announce!("There are shows already, so no samples are added."),
        Err(failure) => say_aside!("--sample-shows: {failure}"),
    }
}

/// Gives a shop that has no languages the built-in ones.
async fn turn_on_languages(node: &Node) -> Result<(), Unavailable> {
    let branding = node.read(Consistency::Stale, query::branding).await?;
    if branding.languages().is_empty() {
        let languages = ["en", "de", "es"].into_iter().filter_map(Language::parse).collect();
        let command = Command::SetBranding(BrandingChange::WithLanguages {
            name: branding.name,
            colour: branding.colour,
            languages,
        });
        node.propose(Submitted { actor: Actor::System, idempotency: None, command }).await?;
    }
    Ok(())
}

/// Returns the organiser's email address and password, or `None` if there are shows already.
async fn publish_samples(url: String) -> Result<Option<(String, String)>, Failure> {
    let client = Client::new(&[url], Duration::from_secs(30))?;
    let listed = client.send(ApiRequest::get("/api/shows?limit=1")).await?.expect(200, "the list of shows")?;
    if listed.get(0).is_some() {
        return Ok(None);
    }
    // The node may listen beyond this machine, so the password is not a known one.
    let email = format!("organiser-{:04x}@samples.example", rand::random::<u16>());
    let password = format!("{:016x}", rand::random::<u64>());
    let organiser = client.account(&email, &password, 0).await?;
    showcase::open_shop(&client, &organiser).await?;
    Ok(Some((email, password)))
}
