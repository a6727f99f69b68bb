//! Makes this machine run with `shop.toml` and its recorded machines. It changes no member of a cluster that exists.
//!
//! A part is restarted if it does not run, or was started with other files. So a run that is killed between writing a
//! file and the restart loses nothing.

use std::collections::btree_map::Entry;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::Path;
use std::time::Duration;

use holdfast_ledger::command::Service;
use holdfast_services::key::{ServiceKey, service_name};

use super::host::{self, refused};
use super::machines::{self, Machines};
use super::render::{self, File, Part};
use super::shop_file::{Shop, digest};
use super::state::{Run, State, Task};
use super::{brokers, certificates, changes, checks, files, members, paths, public_certificate};
use crate::commands::service;
use crate::data_dir;
use crate::failure::Failure;
use crate::node::keys::views::KeysView;
use crate::node::operator::{Seeds, StatusView};
use crate::tls;

/// The time for a part to start, in seconds. systemd has waited for a node's replay before.
const START_WAIT_S: u64 = 120;
/// The time for an election, in seconds.
const SEED_WAIT_S: u64 = 15;
const TIMEOUT: Duration = Duration::from_secs(5);
pub const OWN_NGINX: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 443);
pub const LAST_STEP: &str = "Starting payments and notifications";
const SERVICES: [(Service, Part, &str, u16); 2] = [
    (Service::Payments, Part::Payments, paths::PAYMENTS_KEY, machines::PAYMENTS),
    (Service::Notifications, Part::Notifications, paths::NOTIFICATIONS_KEY, machines::NOTIFICATIONS),
];

/// Returns a digest of everything with which a part starts.
fn inputs(files: &[File], part: Part) -> String {
    let texts = files.iter().filter(|file| file.part == part).flat_map(|file| file.text.bytes());
    let keys = SERVICES.iter().filter(|service| service.1 == part).flat_map(|service| std::fs::read(service.2));
    digest(&texts.chain(keys.flatten()).collect::<Vec<u8>>())
}

fn is_stale(run: &Run, files: &[File], part: Part) -> bool {
    run.state.running.get(&part) != Some(&inputs(files, part)) || !host::is_active(part.unit())
}

fn refresh(run: &mut Run, files: &[File], part: Part) -> Result<(), Failure> {
    if is_stale(run, files, part) {
        // If this run ends here, the part runs with either files, and the settings may be changed back.
        run.state.running.remove(&part);
        run.save()?;
        let verb = if part == Part::NginxConfig { "reload" } else { "restart" };
        host::systemctl(&[verb, part.unit()]).map_err(|failure| see_journal(part, &failure))?;
        say!("  {verb}ed {}", part.unit());
        run.state.running.insert(part, inputs(files, part));
    }
    run.save()
}

fn see_journal(part: Part, failure: &Failure) -> Failure {
    Failure::new(failure.exit, format!("{failure}. See `journalctl -u {}`, and run this again", part.unit()))
}

/// Fails if applying these settings now would stop sales.
pub async fn check_safe(run: &Run, shop: &Shop, machines: &Machines) -> Result<(), Failure> {
    if is_stale(run, &render::files(shop, machines, run.state.is_open)?, Part::Node) {
        members::check_may_restart(machines).await?;
    }
    check_keys(run, machines).await
}

/// Fails if a service on this machine has a key that was retired. A node that does not respond cannot tell.
pub async fn check_keys(run: &Run, machines: &Machines) -> Result<(), Failure> {
    let Ok(KeysView { service_keys, .. }) = members::get(machines.me, "/keys").await else { return Ok(()) };
    for (service, _, path, _) in SERVICES {
        let name = service_name(service);
        let given = key_id(service, path)?.filter(|id| run.state.registered.get(name) == Some(id));
        if given.is_some_and(|id| service_keys.iter().all(|key| key.key_id != id)) {
            return Err(refused(format!(
                "the key of {name} here was retired: delete {path}, and run `holdfast setup`"
            )));
        }
    }
    Ok(())
}

/// Writes the files, and starts all parts with them.
pub async fn all(run: &mut Run, shop: &Shop) -> Result<(), Failure> {
    let machines = run.machines()?;
    let files = render::files(shop, &machines, run.state.is_open)?;
    run.step("Writing the configuration", async |run| configure(run, shop)).await?;
    run.step("Starting the broker", async |run| {
        // The service records its last emails as it stops, for which it needs the node at its old address. An empty
        // broker gets their events again.
        if [Part::Broker, Part::Notifications].into_iter().all(|part| is_stale(run, &files, part)) {
            host::systemctl(&["stop", Part::Notifications.unit()])?;
        }
        refresh(run, &files, Part::Broker)?;
        let greets = host::until(START_WAIT_S, async || brokers::name_at(machines.me).await).await;
        greets.map(drop).map_err(|failure| see_journal(Part::Broker, &failure))
    })
    .await?;
    run.step("Starting the node", async |run| start_node(run, shop, &machines, &files).await).await?;
    run.step("Starting nginx", async |run| start_nginx(run, &files)).await?;
    // Only the node can tell this of a ledger that was just restored.
    changes::check_mode(run, shop).await?;
    run.step(LAST_STEP, async |run| start_services(run, shop, &machines, &files).await).await?;
    changes::note_applied(shop)
}

/// Writes the files, and enables the units.
pub fn configure(run: &mut Run, shop: &Shop) -> Result<(), Failure> {
    let machines = run.machines()?;
    certificates::renew()?;
    public_certificate::publish()?;
    let directories =
        [(paths::BROKER_DATA, "nats"), (machines.broker_data.as_str(), "nats"), (paths::DATA, "holdfast")];
    for (directory, user) in directories {
        host::make_directory(Path::new(directory), 0o700)?;
        host::give(directory, user)?;
    }
    files::write(run, &render::files(shop, &machines, run.state.is_open)?)?;
    for (_, part, key, _) in SERVICES.into_iter().filter(|service| host::exists(service.2)) {
        host::give(key, part.unit())?;
    }
    host::systemctl(&["daemon-reload"])?;
    let parts = [Part::Broker, Part::Node, Part::Payments, Part::Notifications, Part::Nginx];
    let units = Vec::from_iter(parts.into_iter().filter(|part| part.runs_in(shop)).map(Part::unit));
    if !Part::Payments.runs_in(shop) {
        host::systemctl(&["disable", "--now", Part::Payments.unit()])?;
    }
    host::systemctl(&[&["enable", "systemd-time-wait-sync"], &units[..]].concat())?;
    host::systemctl(&["enable", "--now", Part::Other.unit()])
}

async fn start_node(run: &mut Run, shop: &Shop, machines: &Machines, files: &[File]) -> Result<(), Failure> {
    if is_stale(run, files, Part::Node) {
        members::check_may_restart(machines).await?;
    }
    refresh(run, files, Part::Node)?;
    let started = async || {
        if members::is_waiting(machines.me).await {
            return Ok(Ok(false));
        }
        if members::get::<StatusView>(machines.me, "/cluster/status").await?.ready {
            return Ok(Ok(true));
        }
        match members::rollback(machines.me).await {
            // No wait ends this.
            Some(message) => Ok(Err(refused(message))),
            None => Err(Failure::unreachable("the node does not become ready: see `holdfast cluster status`")),
        }
    };
    let is_member = host::until(START_WAIT_S, started).await.map_err(|failure| see_journal(Part::Node, &failure))??;
    if !is_member && run.state.task == Some(Task::Found) {
        check_store_is_empty(shop).await?;
        host::run(&mut host::holdfast(&["cluster", "init"], &render::operator(shop, machines)))?;
    }
    // Once the shop has been open, an operator may have chosen on its pages.
    if run.state.task == Some(Task::Found) && !run.state.is_open {
        choose_sellers(shop, machines).await?;
    }
    if is_member && run.state.task.is_none() {
        seed(shop, machines).await?;
    }
    Ok(())
}

/// Records who may sell in a new shop, if the file says so.
async fn choose_sellers(shop: &Shop, machines: &Machines) -> Result<(), Failure> {
    let Some(is_marketplace) = shop.marketplace else { return Ok(()) };
    let rule = serde_json::json!({ "sellers": if is_marketplace { "anybody" } else { "approved" } });
    let operators = members::operators([machines.me])?;
    let put = async || operators.put_at::<serde_json::Value>(&operators.addresses[0], "/cluster/policy", &rule).await;
    host::until(SEED_WAIT_S, put).await.map(drop)
}

/// Fills the ledger's public URL and publishable key, unless it has them.
async fn seed(shop: &Shop, machines: &Machines) -> Result<(), Failure> {
    let publishable_key = shop.stripe.as_ref().map(|keys| keys.publishable_key.clone()).unwrap_or_default();
    let seeds = Seeds { public_url: shop.public_url(), publishable_key };
    let operators = members::operators([machines.me])?;
    let stored: Seeds = host::until(SEED_WAIT_S, async || operators.request("/cluster/seeds", &seeds).await).await?;
    for (stored, own) in [(stored.public_url, seeds.public_url), (stored.publishable_key, seeds.publishable_key)] {
        if stored != own && !own.is_empty() {
            say!("  WARNING: buyers get \"{stored}\", and not \"{own}\". Change it at /operator/settings too.");
        }
    }
    Ok(())
}

/// Fails if the store has a shop's ledger. A second cluster would sell its tickets again.
pub async fn check_store_is_empty(shop: &Shop) -> Result<(), Failure> {
    match checks::catalog(shop).await?.entries.is_empty() {
        true => Ok(()),
        false => Err(refused(format!(
            "{} has the backups of a shop. Bring that one back with --restore, add this machine to it with `holdfast \
             setup invite` there, or give a new shop another store",
            shop.backups.store
        ))),
    }
}

fn start_nginx(run: &mut Run, files: &[File]) -> Result<(), Failure> {
    if is_stale(run, files, Part::Nginx) {
        run.state.running.remove(&Part::Nginx);
        run.state.running.insert(Part::NginxConfig, inputs(files, Part::NginxConfig));
    }
    refresh(run, files, Part::Nginx)?;
    refresh(run, files, Part::NginxConfig)
}

fn key_id(service: Service, path: &str) -> Result<Option<String>, Failure> {
    let seed = data_dir::existing_seed(Path::new(path))?;
    Ok(seed.map(|seed| ServiceKey::from_seed(service, &seed).key_id().to_string()))
}

/// Records that the cluster knows the services' keys on this machine.
pub fn trust_keys(state: &mut State) -> Result<(), Failure> {
    for (service, _, path, _) in SERVICES {
        state.registered.extend(key_id(service, path)?.map(|id| (service_name(service).to_string(), id)));
    }
    Ok(())
}

/// Registers the key of each service, and starts those that the shop runs.
async fn start_services(run: &mut Run, shop: &Shop, machines: &Machines, files: &[File]) -> Result<(), Failure> {
    for (service, part, path, _) in SERVICES {
        let name = service_name(service);
        if !host::exists(path) || key_id(service, path)?.as_ref() != run.state.registered.get(name) {
            let operators = members::operators(machines.nearest_first())?;
            let register = async || service::register(name, Path::new(path), &operators).await;
            let id = host::until(START_WAIT_S, register).await?;
            host::checkpoint(path);
            if let Some(old) = run.state.registered.insert(name.into(), id) {
                say!("  {name} has a new key. Once no machine uses the old one: holdfast keys retire -- {old}");
            }
        }
        host::give(path, part.unit())?;
        if part.runs_in(shop) {
            refresh(run, files, part)?;
        }
    }
    if members::is_waiting(machines.me).await {
        return Ok(());
    }
    let http = tls::client(None, TIMEOUT)?.http;
    for (_, part, _, port) in SERVICES.into_iter().filter(|service| service.1.runs_in(shop)) {
        let url = format!("http://{}:{port}/readyz", machines.me);
        let is_ready = async || {
            let report = async { http.get(&url).send().await?.text().await }.await;
            let report = report.unwrap_or_else(|_| "no response".into());
            // Brokers disagree while their password changes, and an outage of the mail server is not this machine's.
            let is_excused = |need| need == "mail" || need == service::NATS && !machines.is_lone();
            match report == "ok" || report.strip_prefix("missing: ").is_some_and(|it| it.split(", ").all(is_excused)) {
                true => Ok(()),
                false => Err(Failure::unreachable(format!("{} is not ready: {report}", part.unit()))),
            }
        };
        host::until(START_WAIT_S, is_ready).await.map_err(|failure| see_journal(part, &failure))?;
    }
    Ok(())
}

/// Opens port 443 once the store has a backup of this cluster.
pub async fn open(run: &mut Run, shop: &Shop) -> Result<(), Failure> {
    let machines = run.machines()?;
    run.once("Getting the public certificate", async |_| public_certificate::get(shop).await).await?;
    // The ledger keeps its first URL, and only the certificate shows that the domain has no typo.
    seed(shop, &machines).await?;
    run.once("Waiting for the first backup", async |_| {
        let cluster = members::get::<StatusView>(machines.me, "/cluster/status").await?.cluster_id;
        let has_backup = async || match checks::catalog(shop).await?.of(&cluster).next() {
            Some(_) => Ok(()),
            None => Err(Failure::unreachable("the node makes no backup: `holdfast cluster status` says why")),
        };
        host::until(START_WAIT_S, has_backup).await
    })
    .await?;
    run.step("Opening the shop", async |run| {
        run.state.is_open = true;
        let files = render::files(shop, &machines, true)?;
        files::write(run, &files)?;
        start_nginx(run, &files)?;
        let serves = async || check_serves(shop, Some(OWN_NGINX)).await;
        host::until(START_WAIT_S, serves).await.map_err(|failure| see_journal(Part::Nginx, &failure))
    })
    .await
}

/// Checks that the shop's domain leads to a ready node: at this address, or else at the one that the domain has.
pub async fn check_serves(shop: &Shop, at: Option<SocketAddr>) -> Result<(), Failure> {
    // Nothing secret is sent, and the certificate is certbot's.
    let http = reqwest::Client::builder().tls_certs_only([]).tls_danger_accept_invalid_certs(true);
    let http = at.into_iter().fold(http, |http, at| http.resolve(&shop.domain, at));
    let http = http.timeout(TIMEOUT).no_proxy().build().map_err(Failure::cannot_start)?;
    let url = format!("{}/readyz", shop.public_url());
    let body = async { http.get(&url).send().await?.error_for_status()?.json::<serde_json::Value>().await };
    match body.await.map_err(Failure::unreachable)?["status"] == "ready" {
        true => Ok(()),
        false => Err(Failure::unreachable(format!("{url} is not a node"))),
    }
}

/// Gets a machine that serves with another certificate its own, and makes nginx use it.
pub async fn own_public_certificate(run: &mut Run, shop: &Shop) -> Result<(), Failure> {
    let target = std::fs::read_link(paths::PUBLIC_CERT).ok();
    if target.is_none_or(|target| !target.parent().is_some_and(|live| live.ends_with(&shop.domain))) {
        run.state.running.remove(&Part::NginxConfig);
        run.save()?;
        public_certificate::get(shop).await?;
    }
    if let Entry::Vacant(running) = run.state.running.entry(Part::NginxConfig) {
        host::systemctl(&["reload", Part::Nginx.unit()])?;
        running.insert(digest(&std::fs::read(paths::NGINX_CONFIG).map_err(host::failed(paths::NGINX_CONFIG))?));
    }
    run.save()
}

/// Stops the parts that use the ledger and the keys. A reboot does not start them before they have their new files.
pub fn stop_cluster() -> Result<(), Failure> {
    // The services need the node while they stop, and systemd would stop all three at once.
    host::systemctl(&["disable", "--now", Part::Payments.unit(), Part::Notifications.unit()])?;
    host::systemctl(&["disable", "--now", Part::Node.unit()])
}

/// Removes the keys and certificates of an earlier cluster, and keeps copies.
pub fn set_credentials_aside(run: &mut Run) -> Result<(), Failure> {
    run.state.registered.clear();
    certificates::credentials().try_for_each(host::set_file_aside)
}

/// Stops an earlier cluster, and moves its ledger and its keys aside.
pub fn set_cluster_aside(run: &mut Run) -> Result<(), Failure> {
    stop_cluster()?;
    host::set_ledger_aside()?;
    set_credentials_aside(run)
}
