//! Replaces `shop.toml`: names the settings that change, and keeps the former ones.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use toml::Value;

use super::host::{self, refused};
use super::machines::Machines;
use super::render::Readers;
use super::shop_file::{Shop, ShopFile};
use super::state::Run;
use super::{members, paths, variables};
use crate::failure::Failure;

/// The settings whose values are shown. The others may be secrets.
const SHOWN: [&str; 2] = ["domain", "backups.store"];

/// Returns the path and the content of the file that this machine runs with, if it still has one.
pub fn running() -> Option<(&'static str, ShopFile)> {
    let digest = std::fs::read_to_string(paths::DIGEST).ok()?;
    let read = |path| Some((path, ShopFile::read(Path::new(path)).ok()?));
    [paths::SHOP_FILE, paths::APPLIED_FILE].into_iter().filter_map(read).find(|(_, file)| file.shop.digest() == digest)
}

/// Records that this machine runs with `shop.toml`, which has these settings.
pub fn note_applied(shop: &Shop) -> Result<(), Failure> {
    host::write(paths::DIGEST, shop.digest().as_bytes(), Readers::Group("holdfast"))?;
    let text = std::fs::read(paths::SHOP_FILE).map_err(host::failed(paths::SHOP_FILE))?;
    host::write(paths::APPLIED_FILE, &text, Readers::Nobody)
}

/// Prints the settings that differ from those with which this machine runs. Returns whether there are any.
pub fn show(shop: &Shop) -> bool {
    let differing = running().map(|(_, former)| differences(&former.shop, shop)).unwrap_or_default();
    if !differing.is_empty() {
        say!("These settings differ from those with which this machine runs:");
        differing.iter().for_each(|line| say!("  {line}"));
    }
    !differing.is_empty()
}

fn differences(former: &Shop, new: &Shop) -> Vec<String> {
    let [former, new] = [former, new].map(by_name);
    let describe = |name: &String| match (former.get(name), new.get(name)) {
        (former, new) if former == new => None,
        (Some(former), Some(new)) if SHOWN.contains(&name.as_str()) => {
            Some(format!("{name}: {new} in place of {former}"))
        }
        (None, _) => Some(format!("{name} is new")),
        (_, None) => Some(format!("{name} is gone")),
        _ => Some(name.clone()),
    };
    BTreeSet::from_iter(former.keys().chain(new.keys())).into_iter().filter_map(describe).collect()
}

/// Returns the values by names such as `mail.user`.
fn by_name(shop: &Shop) -> BTreeMap<String, Value> {
    let mut all = BTreeMap::new();
    for (name, value) in toml::Table::try_from(shop).expect("the settings are tables of plain values") {
        match value {
            Value::Table(table) => all.extend(table.into_iter().map(|(key, value)| (format!("{name}.{key}"), value))),
            value => all.extend([(name, value)]),
        }
    }
    all
}

/// Rejects a file without live keys for a live ledger. If the node cannot tell, its last key does.
pub async fn check_mode(run: &Run, shop: &Shop) -> Result<(), Failure> {
    if shop.is_live()? || host::cluster_in(paths::DATA).is_none() {
        return Ok(());
    }
    let me = run.state.machines.clone().unwrap_or_else(|| Machines::lone(String::new())).me;
    let had_live_key = || {
        let key = variables::read(paths::PAYMENTS_VARIABLES).remove("HOLDFAST_STRIPE_KEY");
        key.is_some_and(|key| key.contains("_live_"))
    };
    match members::get::<bool>(me, "/cluster/live").await.unwrap_or_else(|_| had_live_key()) {
        true => Err(no_live_keys(shop)),
        false => Ok(()),
    }
}

fn no_live_keys(shop: &Shop) -> Failure {
    refused(match shop.stripe {
        Some(_) => {
            "the file has Stripe's test keys, with which nobody could pay in this live shop. Use the shop's own file"
        }
        None => {
            "this live shop needs [stripe] for its refunds. To take no more cards, keep it beside `payments = 'none'`"
        }
    })
}

/// Writes `shop.toml`. It keeps copies of the settings with which the machine runs, and of edits that were not applied.
pub fn write(file: &ShopFile) -> Result<(), Failure> {
    let running = running();
    if let Some((path, _)) = running.as_ref().filter(|(_, former)| former.shop != file.shop) {
        let copy = host::keep_copy_as(path, paths::SHOP_FILE)?;
        say!("The former settings stay in {copy}. `holdfast setup --from {copy}` applies them again.");
    } else if running.is_none() && host::exists(paths::DIGEST) {
        // Release 0.6.0 kept no copy of the file, so after an edit only these have its secrets.
        let generated = [paths::NODE_VARIABLES, paths::PAYMENTS_VARIABLES, paths::NOTIFICATIONS_VARIABLES];
        for path in generated.into_iter().filter(|path| host::exists(path)) {
            say!("The former secrets of {path} stay in {}.", host::keep_copy(path)?);
        }
    }
    let is_kept = running.is_some_and(|(path, former)| path == paths::SHOP_FILE && former.shop != file.shop);
    if !is_kept && std::fs::read_to_string(paths::SHOP_FILE).is_ok_and(|text| !file.text.starts_with(text.trim_end())) {
        say!("A copy of the former {} is in {}.", paths::SHOP_FILE, host::keep_copy(paths::SHOP_FILE)?);
    }
    host::write(paths::SHOP_FILE, file.text.as_bytes(), Readers::Nobody)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::commands::setup::shop_file::example;

    #[test]
    fn changed_settings_are_named_without_their_secrets() {
        let former = ShopFile::parse(example() + "[node]\ncache-mib = 64").unwrap().shop;
        let typed = example().replace("sk_live_of_yours", "sk_live_hunter2").replace("s3://bucket", "s3://other");
        let new = ShopFile::parse(typed + "[notifications]\nsmtp-connections = 4").unwrap().shop;
        let expected = [
            "backups.store: \"s3://other/holdfast\" in place of \"s3://bucket/holdfast\"",
            "node.cache-mib is gone",
            "notifications.smtp-connections is new",
            "stripe.secret-key",
        ];
        assert_eq!(differences(&former, &new), expected);
        assert!(differences(&new, &new).is_empty());
    }
}
