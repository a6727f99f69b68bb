//! Turns `shop.toml` and the machines' addresses into all configuration. It reads and writes no file.

use serde::{Deserialize, Serialize};
use toml::{Table, Value};

use super::machines::{self, Machines};
use super::shop_file::{Shop, as_variables, percent_encoded, wrong};
use super::variables::{self, Variables};
use super::{nginx, paths};
use crate::backup::store::bucket;
use crate::commands::{notifications, payments};
use crate::failure::Failure;
use crate::node::settings::Settings;

const HEADER: &str = "# `holdfast setup` makes this file from /etc/holdfast/shop.toml.\n";
const BROKER_USER: &str = "holdfast";
/// Debian's units would not restart their daemons after a crash.
const RESTART: &str = "[Unit]\nStartLimitIntervalSec=0\n[Service]\nRestart=always\nRestartSec=5\n";
/// Settings of a node that `[node]` must not have, besides those that `setup` writes.
const NOT_FOR_THE_FILE: [&str; 13] = [
    "bootstrap",
    "join",
    "join-token",
    "learner",
    "insecure",
    "voters-target",
    "http-advertise",
    "peer-advertise",
    "http-tls-cert",
    "http-tls-key",
    "proxy-cert",
    "public-url",
    "stripe-publishable-key",
];

/// What has to restart or reload when a file changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Part {
    Broker,
    Node,
    Payments,
    Notifications,
    Nginx,
    NginxConfig,
    /// No daemon reads it.
    Other,
}

impl Part {
    pub fn unit(self) -> &'static str {
        match self {
            Part::Broker => "nats-server",
            Part::Node => "holdfast",
            Part::Payments => "holdfast-payments",
            Part::Notifications => "holdfast-notifications",
            Part::Nginx | Part::NginxConfig => "nginx",
            Part::Other => "holdfast-renew.timer",
        }
    }

    /// Returns whether a shop runs this part. One without a provider has no payments service.
    pub fn runs_in(self, shop: &Shop) -> bool {
        self != Part::Payments || shop.stripe.is_some()
    }
}

/// Who may read a file besides root.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Readers {
    Nobody,
    Group(&'static str),
    All,
}

pub struct File {
    pub path: String,
    pub text: String,
    pub readers: Readers,
    pub part: Part,
}

/// Returns all files of a machine. Port 443 is closed unless `is_open`.
pub fn files(shop: &Shop, machines: &Machines, is_open: bool) -> Result<Vec<File>, Failure> {
    let file = |path: &str, text: String, readers, part| File {
        path: path.into(),
        text: format!("{HEADER}{text}"),
        readers,
        part,
    };
    let secrets = |path, all: Variables, part| file(path, variables::write(&all), Readers::Nobody, part);
    let unit = |name: &str, text, part| file(&format!("/etc/systemd/system/{name}"), text, Readers::All, part);
    let drop_in = |part: Part, text| unit(&format!("{}.service.d/holdfast-setup.conf", part.unit()), text, part);
    let broker_unit = format!("{RESTART}ExecStart=\nExecStart=/usr/sbin/nats-server -c {}\n", paths::BROKER_CONFIG);
    // Without a limit, a reboot while no time server responds would keep the shop down.
    let clock = "[Service]\nTimeoutStartSec=60\n";
    let renew = format!(
        "[Unit]\nDescription=Renew the certificates of Holdfast\nConditionPathExists={0}\n\
         [Service]\nType=oneshot\nExecStart={0} setup renew\n",
        paths::PROGRAM
    );
    let timer = "[Timer]\nOnCalendar=hourly\nRandomizedDelaySec=30min\n[Install]\nWantedBy=timers.target\n";
    let mut files = vec![
        file(paths::BROKER_CONFIG, broker(shop, machines), Readers::Group("nats"), Part::Broker),
        drop_in(Part::Broker, broker_unit),
        file(paths::NODE_CONFIG, node(shop, machines)?, Readers::Group("holdfast"), Part::Node),
        secrets(paths::NODE_VARIABLES, node_variables(shop), Part::Node),
        drop_in(Part::Node, node_unit(shop)),
        secrets(paths::NOTIFICATIONS_VARIABLES, notifications(shop, machines)?, Part::Notifications),
        drop_in(Part::Notifications, service_unit(Part::Notifications, paths::NOTIFICATIONS_VARIABLES)),
        file(paths::NGINX_CONFIG, nginx::config(shop, machines, is_open), Readers::All, Part::NginxConfig),
        drop_in(Part::Nginx, format!("{RESTART}{}", nginx::commands())),
        secrets(paths::OPERATOR_VARIABLES, operator(shop, machines), Part::Other),
        file(paths::PROMETHEUS_CONFIG, prometheus(shop, machines), Readers::All, Part::Other),
        unit("systemd-time-wait-sync.service.d/holdfast-setup.conf", clock.into(), Part::Other),
        unit("holdfast-renew.service", renew, Part::Other),
        unit("holdfast-renew.timer", timer.into(), Part::Other),
    ];
    if let Some(variables) = payments(shop, machines)? {
        files.push(secrets(paths::PAYMENTS_VARIABLES, variables, Part::Payments));
        files.push(drop_in(Part::Payments, service_unit(Part::Payments, paths::PAYMENTS_VARIABLES)));
    }
    Ok(files)
}

fn broker_urls(shop: &Shop, machines: &Machines, port: u16) -> Vec<String> {
    let password = percent_encoded(&shop.broker.password);
    machines.nearest_first().map(|address| format!("nats://{BROKER_USER}:{password}@{address}:{port}")).collect()
}

pub fn nats_urls(shop: &Shop, machines: &Machines) -> Vec<String> {
    broker_urls(shop, machines, machines::BROKER)
}

fn broker(shop: &Shop, machines: &Machines) -> String {
    let password = shop.broker.password.replace('\\', "\\\\").replace('"', "\\\"");
    let login = format!("authorization {{ user: {BROKER_USER}, password: \"{password}\" }}");
    let mut text = format!(
        "server_name: {}\nlisten: {}:{}\nhttp: 127.0.0.1:{}\njetstream {{ store_dir: \"{}\" }}\n{login}\n",
        machines.own_broker(),
        machines.me,
        machines::BROKER,
        machines::BROKER_MONITOR,
        machines.broker_data
    );
    if !machines.is_lone() {
        text += &format!(
            "cluster {{\n  name: holdfast\n  listen: {}:{}\n  {login}\n  routes: {:?}\n}}\n",
            machines.me,
            machines::ROUTES,
            broker_urls(shop, machines, machines::ROUTES)
        );
    }
    text
}

fn node(shop: &Shop, machines: &Machines) -> Result<String, Failure> {
    let here = |port: u16| Value::from(format!("{}:{port}", machines.me));
    let proxies: Vec<String> = machines.addresses().map(|address| address.to_string()).collect();
    let own: [(&str, Value); 12] = [
        ("data", paths::DATA.into()),
        ("http", here(machines::HTTP)),
        ("peer", here(machines::PEER)),
        ("operator", here(machines::OPERATOR)),
        ("metrics", here(machines::METRICS)),
        ("trusted-proxies", proxies.into()),
        ("nats", nats_urls(shop, machines).into()),
        ("tls-cert", paths::NODE_CERT.into()),
        ("tls-key", paths::NODE_KEY.into()),
        ("tls-ca", paths::CA.into()),
        ("backup-to", shop.backups.store.as_str().into()),
        ("digest-file", paths::DIGEST.into()),
    ];
    let mut decided = own.iter().map(|(name, _)| *name).chain(NOT_FOR_THE_FILE);
    if let Some(name) = decided.find(|name| shop.node.contains_key(*name)) {
        return Err(wrong(&format!("node.{name}"), "`holdfast setup` decides this"));
    }
    let mut settings: Table = own.into_iter().map(|(name, value)| (name.to_string(), value)).collect();
    settings.insert("backup-keep".into(), 48.into());
    if machines.is_lone() {
        // No other node could take its visitors.
        settings.insert("drain-s".into(), 0.into());
    }
    settings.extend(shop.node.clone());
    let text = settings.to_string();
    let read: Settings = toml::from_str(&text).map_err(|error| wrong("node", error.message()))?;
    read.resolve().map_err(|error| wrong("node", error))?;
    Ok(text)
}

fn node_variables(shop: &Shop) -> Variables {
    let mut all = shop.bucket_variables();
    all.insert("HOLDFAST_PROXY_CERT".into(), paths::WATCHED_CERT.into());
    all
}

fn node_unit(shop: &Shop) -> String {
    let store = &shop.backups.store;
    format!(
        "[Service]\nEnvironmentFile=\nEnvironmentFile={}\nExecStart=\nExecStart={} serve --config {} --log-format json\n{}",
        paths::NODE_VARIABLES,
        paths::PROGRAM,
        paths::NODE_CONFIG,
        if bucket::is_bucket(store) { String::new() } else { format!("ReadWritePaths=-{store}\n") }
    )
}

/// Gives a service its own user, so that it can read neither the ledger nor the other service's secrets.
fn service_unit(part: Part, variables: &str) -> String {
    format!("[Service]\nUser={0}\nGroup={0}\nEnvironmentFile=\nEnvironmentFile={variables}\n", part.unit())
}

/// Returns `None` for a shop without a provider.
pub fn payments(shop: &Shop, machines: &Machines) -> Result<Option<Variables>, Failure> {
    let Some(keys) = &shop.stripe else { return Ok(None) };
    let own = [
        ("SERVICE_KEY", paths::PAYMENTS_KEY.into()),
        ("LISTEN", format!("{}:{}", machines.me, machines::PAYMENTS)),
        ("PROVIDER", "stripe".into()),
        ("STRIPE_PUBLISHABLE_KEY", keys.publishable_key.clone()),
        ("STRIPE_KEY", keys.secret_key.clone()),
        ("WEBHOOK_SECRET", keys.signing_secret.clone()),
    ];
    service::<payments::PaymentsArgs>("payments", &shop.payments, shop, machines, &own).map(Some)
}

fn notifications(shop: &Shop, machines: &Machines) -> Result<Variables, Failure> {
    let own = [
        ("SERVICE_KEY", paths::NOTIFICATIONS_KEY.into()),
        ("LISTEN", format!("{}:{}", machines.me, machines::NOTIFICATIONS)),
        ("DATA", "/var/lib/holdfast-notifications".into()),
        ("SMTP", shop.smtp_url()),
        ("FROM", shop.mail.from.clone()),
    ];
    service::<notifications::NotificationsArgs>("notifications", &shop.notifications, shop, machines, &own)
}

/// Returns the variables of the service with these flags: those that `setup` decides, and the `further` ones.
fn service<Flags: clap::Args>(
    name: &'static str,
    further: &Table,
    shop: &Shop,
    machines: &Machines,
    own: &[(&str, String)],
) -> Result<Variables, Failure> {
    let nodes: Vec<String> = machines.nearest_first().map(|it| format!("http://{it}:{}", machines::HTTP)).collect();
    let nats = nats_urls(shop, machines).join(",");
    let shared = [("API", nodes.join(",")), ("NATS", nats), ("PUBLIC_URL", shop.public_url())];
    let mut all: Variables =
        shared.iter().chain(own).map(|(name, value)| (format!("HOLDFAST_{name}"), value.clone())).collect();
    let command = Flags::augment_args(clap::Command::new(name));
    for (key, setting) in further {
        let wrong = |why: &str| wrong(&format!("{name}.{key}"), why);
        for (variable, value) in as_variables("HOLDFAST_", &Table::from_iter([(key.clone(), setting.clone())])) {
            match command.get_arguments().find(|flag| flag.get_env().is_some_and(|it| *it == *variable)) {
                Some(flag) if !accepts(flag, &value) => return Err(wrong("not a value that its flag accepts")),
                None if !["log", "otlp"].contains(&key.as_str()) => return Err(wrong("no such setting")),
                _ => {}
            }
            if all.insert(variable, value).is_some() {
                return Err(wrong("`holdfast setup` decides this"));
            }
        }
    }
    Ok(all)
}

fn accepts(flag: &clap::Arg, value: &str) -> bool {
    let alone = clap::Arg::new("value").value_parser(flag.get_value_parser().clone());
    clap::Command::new("setting").arg(alone).try_get_matches_from(["setting", "--", value]).is_ok()
}

/// Returns the variables of operators' commands.
pub fn operator(shop: &Shop, machines: &Machines) -> Variables {
    let nodes: Vec<String> = machines.nearest_first().map(|it| format!("{it}:{}", machines::OPERATOR)).collect();
    let own = [
        ("HOLDFAST_OPERATOR", nodes.join(",")),
        ("HOLDFAST_NATS", nats_urls(shop, machines).join(",")),
        ("HOLDFAST_TLS_CERT", paths::OPERATOR_CERT.into()),
        ("HOLDFAST_TLS_KEY", paths::OPERATOR_KEY.into()),
        ("HOLDFAST_TLS_CA", paths::CA.into()),
    ];
    own.into_iter().map(|(name, value)| (name.to_string(), value)).chain(shop.bucket_variables()).collect()
}

/// Returns a configuration with the names of the jobs that the shipped alerts use.
fn prometheus(shop: &Shop, machines: &Machines) -> String {
    let job = |name: &str, ports: &[u16]| {
        let of_machine = |address| ports.iter().map(move |port| format!("{address}:{port}"));
        let targets: Vec<String> = machines.addresses().flat_map(of_machine).collect();
        format!("  - job_name: {name}\n    static_configs:\n      - targets: {targets:?}\n")
    };
    let services = Vec::from_iter(shop.stripe.iter().map(|_| machines::PAYMENTS).chain([machines::NOTIFICATIONS]));
    format!(
        "global:\n  scrape_interval: 15s\n  evaluation_interval: 15s\n\
         rule_files: [/usr/share/doc/holdfast/deploy/prometheus/rules.yaml]\nscrape_configs:\n{}{}",
        job("holdfast", &[machines::METRICS]),
        job("holdfast-services", &services)
    )
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;
    use crate::commands::setup::shop_file::{ShopFile, example};

    fn rendered(text: String) -> Result<Vec<File>, Failure> {
        let [me, others @ ..] = [2, 1, 3].map(|number| Ipv4Addr::new(10, 0, 0, number));
        files(&ShopFile::parse(text)?.with_password(None)?.shop, &Machines::three(me, &others, "/data".into())?, true)
    }

    fn text<'a>(files: &'a [File], path: &str) -> &'a str {
        &files.iter().find(|file| file.path == path).expect(path).text
    }

    #[test]
    fn secrets_arrive_unchanged_and_only_in_private_files() {
        let password = r#"hunter2 $a "b" %41 #c \"#;
        let typed = example().replace("your password", password).replace("your secret", password);
        let files = rendered(format!("{typed}[broker]\npassword = '{password}'")).unwrap();
        let encoded = "hunter2%20%24a%20%22b%22%20%2541%20%23c%20%5C";
        let variable = |path, name: &str| variables::parse(text(&files, path))[name].clone();
        assert_eq!(variable(paths::NODE_VARIABLES, "AWS_SECRET_ACCESS_KEY"), password);
        let smtp = variable(paths::NOTIFICATIONS_VARIABLES, "HOLDFAST_SMTP");
        assert_eq!(smtp, format!("smtps://tickets%40example%2Eorg:{encoded}@mail.example.org"));
        let broker = text(&files, paths::BROKER_CONFIG);
        assert_eq!(broker.matches(r#"password: "hunter2 $a \"b\" %41 #c \\""#).count(), 2, "clients and routes");
        for file in files.iter().filter(|file| file.readers == Readers::All) {
            assert!(["hunter2", "sk_live", "whsec"].iter().all(|it| !file.text.contains(it)), "{}", file.path);
        }
    }

    #[test]
    fn further_settings_reach_their_part() {
        let further = "[node]\nbackup-keep = 7\n[notifications]\nfonts = ['/a', '/b']\nallow-private = true";
        let files = rendered(example() + further).unwrap();
        assert!(text(&files, paths::NODE_CONFIG).contains("backup-keep = 7\n"));
        let variables = variables::parse(text(&files, paths::NOTIFICATIONS_VARIABLES));
        assert_eq!([&variables["HOLDFAST_FONTS"], &variables["HOLDFAST_ALLOW_PRIVATE"]], ["/a,/b", "true"]);
    }

    #[test]
    fn a_further_setting_that_would_stop_its_part_is_named() {
        for (further, named) in [
            ("[node]\nbootstrap = true", "node.bootstrap"),
            ("[node]\npeer = '10.0.0.9:4000'", "node.peer"),
            ("[node]\ncache-mb = 64", "cache-mb"),
            ("[node]\ncache-mib = 1", "cache-mib"),
            ("[payments]\nprovider = 'sandbox'", "payments.provider"),
            ("[payments]\nsmtp-connections = 4", "payments.smtp-connections"),
            ("[notifications]\nsmtp-connections = 400", "notifications.smtp-connections"),
        ] {
            let message = rendered(example() + further).err().expect(further).message;
            assert!(message.contains(named), "{message}");
        }
    }

    #[test]
    fn prometheus_scrapes_the_addresses_at_which_the_parts_listen() {
        let files = rendered(example()).unwrap();
        for (path, port) in
            [(paths::NODE_CONFIG, 7000), (paths::PAYMENTS_VARIABLES, 6000), (paths::NOTIFICATIONS_VARIABLES, 6001)]
        {
            let target = format!("\"10.0.0.2:{port}\"");
            assert!([path, paths::PROMETHEUS_CONFIG].iter().all(|it| text(&files, it).contains(&target)), "{target}");
        }
    }
}
