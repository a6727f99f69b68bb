//! Opens a shop on one machine: a new one, or one from its backups.

use std::os::unix::process::CommandExt;
use std::path::Path;

use futures_util::future::join_all;
use toml::Table;

use super::host::{self, refused};
use super::machines::{self, Machines};
use super::shop_file::{Backups, Mail, Shop, ShopFile, StripeKeys};
use super::state::{Run, Task};
use super::{apply, certificates, checks, files, members, paths, render, take_over};
use crate::backup::restore::REVOCATIONS;
use crate::failure::{Exit, Failure};

/// Asks for the settings of a new shop. They are saved even if one is wrong, so that nobody types them twice.
pub fn ask_for_settings() -> Result<ShopFile, Failure> {
    let ended = || Failure::usage("the input has ended: answer in a terminal, or name a file with --from");
    let secret = |question: &str| host::ask(&format!("{question} (not shown):"), true).ok_or_else(ended);
    let text =
        |question: &str| host::ask(&format!("{question}:"), false).map(|it| it.trim().to_string()).ok_or_else(ended);
    say!("These settings go into {}, where you can change them.", paths::SHOP_FILE);
    let shop = Shop {
        domain: text("The shop's domain, such as tickets.example.org")?,
        email: text("Your email address for Let's Encrypt, whose terms you accept")?,
        stripe: StripeKeys {
            publishable_key: text("Stripe's publishable key")?,
            secret_key: secret("Stripe's secret key")?.trim().into(),
            signing_secret: secret("The webhook's signing secret")?.trim().into(),
        },
        mail: Mail {
            server: text("The mail server, such as smtps://mail.example.org")?,
            user: text("Its user")?,
            password: secret("Its password")?,
            from: text("The sender, such as Example Theatre <tickets@example.org>")?,
        },
        backups: Backups {
            store: text("The bucket for backups, such as s3://bucket/holdfast")?,
            bucket: Table::from_iter([
                ("endpoint".into(), text("Its endpoint, such as https://s3.example.org")?.into()),
                ("region".into(), text("Its region, such as us-east-1")?.into()),
                ("access-key-id".into(), text("Its access key's id")?.into()),
                ("secret-access-key".into(), secret("Its secret access key")?.trim().into()),
            ]),
        },
        broker: Default::default(),
        nginx: Default::default(),
        node: Table::new(),
        payments: Table::new(),
        notifications: Table::new(),
    };
    files::write_shop_file(&ShopFile { text: shop.to_toml(), shop })?;
    ShopFile::read(Path::new(paths::SHOP_FILE))
}

/// Makes a new shop, or finishes making it.
pub async fn new_shop(run: &mut Run, file: &ShopFile, is_confirmed: bool) -> Result<(), Failure> {
    let shop = &file.shop;
    let machines = run.machines().unwrap_or_else(|_| Machines::lone(machines::unused_broker_data()));
    files::review(run, shop, &machines)?;
    checks::changed(run, shop, false).await?;
    if run.state.task.is_none() {
        apply::check_store_is_empty(shop).await?;
        if !is_confirmed {
            host::confirm(&format!("Make a new shop for {} on this machine?", shop.domain), "--new")?;
        }
    }
    files::write_shop_file(file)?;
    if run.state.task.is_none() {
        run.state.machines = Some(machines.clone());
        run.begin(Task::Found)?;
    }
    run.once("Preparing the machine", async |run| apply::set_cluster_aside(run)).await?;
    certificates::make_authority()?;
    apply::all(run, shop).await?;
    apply::open(run, shop).await?;
    run.finish()?;
    say!("The shop is open at {}.", shop.public_url());
    say!("Keep a copy of {} in a safe place: backups do not contain it.", paths::SHOP_FILE);
    let token = host::run(&mut host::holdfast(&["cluster", "claim-token"], &render::operator(shop, &machines)))?;
    say!("The first operator's token: {}", token.trim());
    Ok(())
}

fn runs_with_a_ledger() -> bool {
    host::is_active("holdfast") && host::member().is_ok_and(|member| member.is_some())
}

/// Returns whether a node of this machine's shop may sell, so that a restore would make a second cluster. The node here
/// counts until it is stopped, because a busy one may not respond.
pub async fn shop_runs(run: &Run) -> bool {
    let others = run.state.machines.iter().flat_map(Machines::others);
    runs_with_a_ledger() || join_all(others.map(members::is_ready)).await.contains(&true)
}

/// Returns whether this machine's own node sells.
pub async fn sells(run: &Run) -> bool {
    match &run.state.machines {
        Some(machines) => members::is_ready(machines.me).await,
        None => runs_with_a_ledger(),
    }
}

/// Makes a shop of one machine from the backups, or finishes making it.
pub async fn restore(run: &mut Run, file: &ShopFile, until: Option<&str>) -> Result<(), Failure> {
    let shop = &file.shop;
    let is_begun = run.state.task == Some(Task::Restore);
    let machines = if is_begun { run.machines()? } else { Machines::lone(machines::unused_broker_data()) };
    files::review(run, shop, &machines)?;
    checks::changed(run, shop, true).await?;
    if !is_begun {
        if checks::catalog(shop).await?.entries.is_empty() {
            return Err(refused(format!("{} has no backup", shop.backups.store)));
        }
        run.confirm("Two shops would sell the same tickets. Are all other machines of this one off for good?")?;
    }
    files::write_shop_file(file)?;
    if !is_begun {
        run.state.machines = Some(machines.clone());
        run.state.invited = None;
        run.state.is_open = false;
        run.begin(Task::Restore)?;
    }
    run.once("Moving the earlier ledger aside", async |run| {
        // Until nginx has its new files, it would let visitors in.
        host::systemctl(&["disable", "--now", "nginx"])?;
        take_over::set_old_files_aside()?;
        apply::set_cluster_aside(run)
    })
    .await?;
    run.once("Restoring the ledger", async |_| restore_ledger(shop, until)).await?;
    certificates::make_authority()?;
    apply::all(run, shop).await?;
    run.once("Comparing the ledger with Stripe", async |run| reconcile(run, shop, &machines)).await?;
    apply::open(run, shop).await?;
    run.state.is_restored = true;
    run.finish()?;
    say!("The shop is open at {}. {REVOCATIONS}", shop.public_url());
    say!("`holdfast keys list` shows the keys of the old machines, which you can retire.");
    Ok(())
}

fn restore_ledger(shop: &Shop, until: Option<&str>) -> Result<(), Failure> {
    // An unfinished restore has no member yet, and begins again.
    if host::member().is_ok_and(|member| member.is_some()) {
        return Ok(());
    }
    host::make_directory(Path::new(paths::DATA), 0o700)?;
    host::give(paths::DATA, "holdfast")?;
    let words = ["backup", "restore", "--json", "--from", &shop.backups.store, "--data", paths::DATA];
    let mut command = host::holdfast(&words, &shop.bucket_variables());
    let (user, group) = host::ids("holdfast")?;
    let report = host::run(command.args(until.into_iter().flat_map(|until| ["--until", until])).uid(user).gid(group))?;
    let report: serde_json::Value = serde_json::from_str(&report).unwrap_or_default();
    say!("  Sales after {} are missing.", report["time"].as_str().unwrap_or("the last backup"));
    Ok(())
}

fn reconcile(run: &Run, shop: &Shop, machines: &Machines) -> Result<(), Failure> {
    let mut command = host::holdfast(&["payments", "reconcile"], &render::payments(shop, machines)?);
    match command.status().map_err(host::failed(paths::PROGRAM))?.code() {
        Some(0) => Ok(()),
        Some(code) if code == Exit::Failed as i32 => {
            run.confirm("Stripe and the ledger differ, as listed above. Open the shop all the same?")
        }
        _ => Err(Failure::unreachable("the shop stays closed until it was compared with Stripe: run this again")),
    }
}
