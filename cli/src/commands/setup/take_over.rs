//! Takes over a shop that was made by the guides of 0.5.0. Its keys, and its brokers' names and data, stay.

use std::net::{Ipv4Addr, SocketAddrV4};
use std::path::Path;

use holdfast_ledger::version::Version;
use serde_json::Value as Json;
use toml::{Table, Value};

use super::host::{self, refused};
use super::machines::Machines;
use super::shop_file::{Backups, Mail, Nginx, Shop, ShopFile, StripeKeys, as_settings, is_bucket_setting};
use super::state::{Run, Task};
use super::{
    apply, brokers, certificates, changes, checks, files, members, nginx, paths, public_certificate, variables,
};
use crate::failure::Failure;

const NODE: &str = "/etc/holdfast/node.toml";
const NODE_VARIABLES: &str = "/etc/holdfast/node.env";
const PAYMENTS: &str = "/etc/holdfast/payments.env";
const NOTIFICATIONS: &str = "/etc/holdfast/notifications.env";
const SITE: &str = "/etc/nginx/conf.d/holdfast.conf";
const PROFILE: &str = "/etc/profile.d/holdfast.sh";
/// From this cluster version, the ledger has the settings that buyers see, and knows which emails are done.
const VERSION_MIN: Version = 9;
/// The network that stands for a CDN in the shipped example.
const NO_CDN: &str = "192.0.2.0/24";

/// Returns whether this machine has the node's settings of those guides.
pub fn has_old_files() -> bool {
    host::exists(NODE)
}

/// Removes the files that the generated ones replace, and keeps copies.
pub fn set_old_files_aside() -> Result<(), Failure> {
    [SITE, PROFILE, NODE_VARIABLES, PAYMENTS, NOTIFICATIONS, NODE].into_iter().try_for_each(host::set_file_aside)
}

/// The settings of the old files.
struct Old {
    node: Table,
    bucket: Table,
    payments: Table,
    notifications: Table,
    site: String,
}

fn by_hand(what: impl std::fmt::Display) -> Failure {
    refused(format!("`holdfast setup` takes over only shops of the guides, and this one differs: {what}"))
}

/// Removes a setting that has to be there.
fn take(settings: &mut Table, name: &str) -> Result<String, Failure> {
    let value = settings.remove(name).and_then(|value| value.as_str().map(String::from));
    value.ok_or_else(|| by_hand(format!("it has no setting {name}")))
}

/// Removes a secret, which may be in a file of its own.
fn take_secret(settings: &mut Table, name: &str) -> Result<String, Failure> {
    let direct = take(settings, name);
    match take(settings, &format!("{name}-file")) {
        Ok(path) => Ok(std::fs::read_to_string(&path).map_err(host::failed(&path))?.trim().into()),
        Err(_) => direct,
    }
}

/// Removes a path, which has to be the one that `setup` uses.
fn take_path(settings: &mut Table, name: &str, path: &str) -> Result<(), Failure> {
    match settings.remove(name) {
        Some(other) if other.as_str() != Some(path) => Err(by_hand(format!("its {name} is not {path}"))),
        _ => Ok(()),
    }
}

impl Old {
    fn read() -> Result<Old, Failure> {
        let text = std::fs::read_to_string(NODE).map_err(host::failed(NODE))?;
        let mut bucket = as_settings("AWS_", &variables::read(NODE_VARIABLES));
        bucket.retain(|name, _| is_bucket_setting(name));
        Ok(Old {
            node: toml::from_str(&text).map_err(|error| Failure::usage(format!("{NODE}: {}", error.message())))?,
            bucket,
            payments: as_settings("HOLDFAST_", &variables::read(PAYMENTS)),
            notifications: as_settings("HOLDFAST_", &variables::read(NOTIFICATIONS)),
            site: std::fs::read_to_string(SITE).unwrap_or_default(),
        })
    }

    /// Returns the address of this machine's node, and the shop's machines. Each of those has a broker.
    fn machines(&self) -> Result<(Ipv4Addr, Machines), Failure> {
        let host = |value: &Value| {
            let address = value.as_str()?.rsplit(['@', '/']).next()?;
            address.parse::<SocketAddrV4>().ok().map(|address| *address.ip())
        };
        let me = self.node.get("peer").map_or(Some(Ipv4Addr::LOCALHOST), host);
        let brokers = self.node.get("nats").and_then(Value::as_array);
        let brokers: Option<Vec<Ipv4Addr>> = brokers.and_then(|urls| urls.iter().map(host).collect());
        let (Some(me), Some(mut others)) = (me, brokers) else { return Err(by_hand("peer and nats are no addresses")) };
        others.retain(|other| *other != me);
        match others.len() {
            0 => Ok((me, Machines::lone(paths::BROKER_DATA.into()))),
            2 if self.node.contains_key("tls-ca") => Ok((me, Machines::three(me, &others, paths::BROKER_DATA.into())?)),
            _ => Err(by_hand("it has neither one machine nor three with certificates, each with a broker")),
        }
    }

    fn into_shop(self) -> Result<Shop, Failure> {
        let Old { mut node, bucket, mut payments, mut notifications, site } = self;
        let of_node = [
            ("data", paths::DATA),
            ("tls-cert", paths::NODE_CERT),
            ("tls-key", paths::NODE_KEY),
            ("tls-ca", paths::CA),
        ];
        of_node.into_iter().try_for_each(|(name, path)| take_path(&mut node, name, path))?;
        take_path(&mut payments, "service-key", paths::PAYMENTS_KEY)?;
        take_path(&mut payments, "provider", "stripe")?;
        take_path(&mut notifications, "service-key", paths::NOTIFICATIONS_KEY)?;
        take_path(&mut notifications, "data", "/var/lib/holdfast-notifications")?;
        let domain = take(&mut payments, "public-url")?;
        for name in
            ["http", "peer", "operator", "metrics", "trusted-proxies", "nats", "public-url", "stripe-publishable-key"]
        {
            node.remove(name);
        }
        for name in ["api", "nats", "listen", "public-url"] {
            payments.remove(name);
            notifications.remove(name);
        }
        // Without this setting, a node keeps all backups.
        node.entry("backup-keep").or_insert(100_000.into());
        let from = take(&mut notifications, "from")?;
        let networks = site.lines().filter_map(|line| line.trim().strip_prefix("set_real_ip_from ")?.split(';').next());
        Ok(Shop {
            domain,
            email: from.rsplit('<').next().unwrap_or_default().trim_end_matches('>').into(),
            marketplace: None,
            stripe: Some(StripeKeys {
                publishable_key: take(&mut payments, "stripe-publishable-key")?,
                secret_key: take_secret(&mut payments, "stripe-key")?,
                signing_secret: take_secret(&mut payments, "webhook-secret")?,
            }),
            mail: Mail {
                server: take(&mut notifications, "smtp")?,
                user: String::new(),
                password: String::new(),
                from,
            },
            backups: Backups { store: take(&mut node, "backup-to")?, bucket },
            broker: Default::default(),
            nginx: Nginx { cdn_networks: networks.filter(|it| *it != NO_CDN).map(|it| it.trim().into()).collect() },
            node,
            payments,
            notifications,
        })
    }
}

/// Takes this machine over, or finishes that. `given` is the file of a machine that was taken over before.
pub async fn take_over(run: &mut Run, given: Option<ShopFile>, authority: Option<&Path>) -> Result<(), Failure> {
    let file = match (run.state.task, given) {
        (Some(Task::TakeOver), Some(file)) => {
            files::review(run, &file.shop, &run.machines()?)?;
            checks::changed(run, &file.shop, false).await?;
            changes::write(&file)?;
            file
        }
        (_, given) => begin(run, given, authority).await?,
    };
    run.once("Moving the old settings aside", async |run| {
        certificates::make_authority()?;
        // The units get their new files first, so that a reboot finds one of the two.
        apply::configure(run, &file.shop)?;
        set_old_files_aside()
    })
    .await?;
    apply::all(run, &file.shop).await?;
    run.finish()?;
    say!("`holdfast setup` now runs this machine. Keep a copy of {} in a safe place.", paths::SHOP_FILE);
    if !run.machines()?.is_lone() {
        say!("Emails may wait until each other machine has run `holdfast setup --from` with that file.");
    }
    Ok(())
}

async fn begin(run: &mut Run, given: Option<ShopFile>, authority: Option<&Path>) -> Result<ShopFile, Failure> {
    let old = Old::read()?;
    let (address, mut machines) = old.machines()?;
    let site = old.site.clone();
    let operators = match old.node.contains_key("tls-ca") {
        true => members::operators([address])?,
        false => members::operators_without_tls(address)?,
    };
    let version = members::plan_at(&operators).await?.version;
    if version < VERSION_MIN {
        return Err(refused(format!("this needs cluster version {VERSION_MIN}: run `holdfast cluster raise` first")));
    }
    let own = ShopFile::of(&old.into_shop()?).map_err(by_hand)?;
    let file = given.unwrap_or_else(|| own.clone()).with_password(None)?;
    if own.shop.is_live()? && !file.shop.is_live()? {
        return Err(changes::no_live_keys(&file.shop));
    }
    for other in machines.others() {
        let theirs = members::get::<Json>(other, "/cluster/digest").await.unwrap_or_default();
        if theirs.as_str().is_some_and(|digest| digest != file.shop.digest()) {
            return Err(refused(format!(
                "{other} was taken over before: copy its {}, and name it with --from",
                paths::SHOP_FILE
            )));
        }
    }
    if !machines.is_lone() {
        for machine in &mut machines.all {
            machine.broker = brokers::name_at(machine.address).await?;
        }
    }
    authority.into_iter().try_for_each(certificates::bring_back)?;
    checks::trust(&mut run.state, &own.shop);
    apply::trust_keys(&mut run.state)?;
    files::review(run, &file.shop, &machines)?;
    checks::changed(run, &file.shop, false).await?;
    apply::check_safe(run, &file.shop, &machines).await?;
    if !public_certificate::link(&file.shop)? {
        return Err(by_hand(format!("certbot has no certificate for {}", file.shop.domain)));
    }
    let generated = nginx::config(&file.shop, &machines, true);
    say!("Generated files replace this machine's settings, of which copies stay. These lines of {SITE} go:");
    files::only_in(&site, &generated).filter(|line| !line.starts_with('#')).for_each(|line| say!("  - {line}"));
    run.confirm("Take this machine over, and restart its parts?")?;
    changes::write(&file)?;
    run.state.machines = Some(machines);
    run.state.is_open = true;
    run.begin(Task::TakeOver)?;
    Ok(file)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::commands::setup::render;

    fn old(node: &str) -> Old {
        let settings = |text: &str| as_settings("HOLDFAST_", &variables::parse(text));
        Old {
            node: toml::from_str(&format!("backup-to = '/mnt/backups'\n{node}")).unwrap(),
            bucket: Table::new(),
            payments: settings(
                "HOLDFAST_PUBLIC_URL=https://shop.test\nHOLDFAST_STRIPE_PUBLISHABLE_KEY=pk_live_1\n\
                 HOLDFAST_STRIPE_KEY=sk_live_1\nHOLDFAST_WEBHOOK_SECRET=whsec_1\nHOLDFAST_PROVIDER_RATE=5",
            ),
            notifications: settings("HOLDFAST_SMTP=smtps://a:b%40@mail.test\nHOLDFAST_FROM=\"Us <us@shop.test>\""),
            site: "set_real_ip_from 192.0.2.0/24;\n  set_real_ip_from 198.51.100.0/24;".into(),
        }
    }

    #[test]
    fn an_operators_own_settings_stay() {
        let old = old("nats = ['nats://127.0.0.1:4222']\npublic-url = 'https://shop.test'\ncache-mib = 64");
        let (_, machines) = old.machines().unwrap();
        let shop = ShopFile::of(&old.into_shop().unwrap()).unwrap().shop;
        let all: String = render::files(&shop, &machines, true).unwrap().into_iter().map(|file| file.text).collect();
        for kept in ["cache-mib = 64", "RATE=\"5\"", "a:b%40@mail.test", "from 198.51.100.0/24", "keep = 100000"] {
            assert!(all.contains(kept), "{kept}");
        }
    }

    #[test]
    fn a_shop_of_another_shape_is_not_taken_over() {
        let brokers = |count: u8| (1..=count).map(|it| format!("nats://10.0.0.{it}:4222")).collect::<Vec<_>>();
        let machines =
            |count| old(&format!("peer = '10.0.0.1:4000'\ntls-ca = 'a'\nnats = {:?}", brokers(count))).machines();
        assert!(machines(1).unwrap().1.is_lone() && machines(3).unwrap().1.all.len() == 3 && machines(5).is_err());
        assert!(old("data = '/srv/ledger'").into_shop().err().unwrap().message.contains("data"));
    }
}
