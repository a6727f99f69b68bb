//! Opens a shop with a ledger that may lack sales: one that was restored, was put back, or was found on the machine.

use std::path::Path;

use super::host::{self, refused};
use super::machines::Machines;
use super::render::Part;
use super::shop_file::{Shop, ShopFile};
use super::state::{Run, Task};
use super::variables::Variables;
use super::{apply, certificates, changes, checks, files, found, paths, render};
use crate::data_dir::offline;
use crate::failure::{Exit, Failure};

/// Starts all parts with the ledger in the data directory, and compares it with Stripe if the shop has that. Port 443
/// stays closed.
pub async fn start(run: &mut Run, shop: &Shop) -> Result<(), Failure> {
    certificates::make_authority()?;
    let started = async {
        apply::all(run, shop).await?;
        let Some(variables) = render::payments(shop, &run.machines()?)? else { return Ok(()) };
        run.once("Comparing the ledger with Stripe", async |run| reconcile(run, &variables)).await
    };
    started.await.or_else(stop_if_refused)
}

/// Stops the node and the services if the shop is not to open. They would refund charges, and write to the store.
pub fn stop_if_refused(failure: Failure) -> Result<(), Failure> {
    if failure.exit == Exit::Refused {
        apply::stop_cluster()?;
        say!("The node and the services are stopped, also after a reboot.");
    }
    Err(failure)
}

fn reconcile(run: &Run, variables: &Variables) -> Result<(), Failure> {
    let mut command = host::holdfast(&["payments", "reconcile"], variables);
    match command.status().map_err(host::failed(paths::PROGRAM))?.code() {
        Some(0) => Ok(()),
        Some(code) if code == Exit::Failed as i32 => {
            run.confirm("Stripe and the ledger differ, as listed above. Open the shop all the same?")
        }
        _ => Err(Failure::unreachable("the shop stays closed until it was compared with Stripe: run this again")),
    }
}

/// Fails if the shop's domain leads to a ready node. This machine must not be selling.
pub async fn check_no_other_sells(shop: &Shop) -> Result<(), Failure> {
    match apply::check_serves(shop, None).await {
        Ok(()) => Err(refused(format!("{} still sells, from another machine. Stop that one first", shop.public_url()))),
        Err(_) => Ok(()),
    }
}

/// Stops nginx, which would let visitors in until it has its new files.
pub fn close() -> Result<(), Failure> {
    host::systemctl(&["disable", "--now", Part::Nginx.unit()])
}

/// Fails unless the stopped ledger in a directory can run alone.
pub async fn check_is_lone(data: &str) -> Result<(), Failure> {
    match offline::open(Path::new(data)).await?.1.members() {
        1 => Ok(()),
        count => Err(refused(format!(
            "the ledger in {data} is that of {count} nodes, and cannot sell alone. If the others run, invite this machine \
             there. Otherwise run `holdfast setup --restore`"
        ))),
    }
}

/// Makes a shop of one machine from a ledger without keys, as after a purge of the package or a recovery by hand.
pub async fn adopt(run: &mut Run, file: &ShopFile) -> Result<(), Failure> {
    let shop = &file.shop;
    let is_begun = run.state.task == Some(Task::Adopt);
    let machines = if is_begun { run.machines()? } else { Machines::fresh() };
    files::review(run, shop, &machines)?;
    checks::changed(run, shop, true).await?;
    if !is_begun {
        if found::shop_runs(run).await {
            return Err(refused("a node of this shop runs: first run `systemctl stop holdfast` on all its machines"));
        }
        check_is_lone(paths::DATA).await?;
        check_no_other_sells(shop).await?;
        changes::show(shop);
        say!("{} holds a ledger, for which this machine has no keys.", paths::DATA);
        run.confirm("Two shops would sell the same tickets. Is this the shop's only machine, and should it open?")?;
    }
    changes::write(file)?;
    if !is_begun {
        run.state.machines = Some(machines);
        run.state.invited = None;
        run.state.is_open = false;
        run.begin(Task::Adopt)?;
    }
    run.once("Preparing the machine", async |run| {
        close()?;
        apply::stop_cluster()?;
        apply::set_credentials_aside(run)
    })
    .await?;
    start(run, shop).await?;
    apply::open(run, shop).await?;
    run.finish()?;
    say!(
        "The shop is open at {}. `holdfast keys list` shows the former keys, which you can retire.",
        shop.public_url()
    );
    Ok(())
}
