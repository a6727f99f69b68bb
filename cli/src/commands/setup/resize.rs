//! `holdfast setup admit` and `alone`: the two commands that change the members.

use holdfast_raft::membership_plan::Plan;

use super::host::{self, refused};
use super::machines::{self, Machines};
use super::render::Part;
use super::shop_file::{Shop, ShopFile};
use super::state::{Invited, Run, Task};
use super::{apply, brokers, files, members, paths, render, update};
use crate::failure::Failure;

/// The time for a new node to copy the ledger and to vote, in seconds.
const CATCH_UP_S: u64 = 600;

/// Returns the settings of a task. One that has begun goes on with an edited file, which may be its repair.
fn settings(run: &Run, task: Task) -> Result<Shop, Failure> {
    if run.state.task == Some(task) {
        return Ok(ShopFile::read(paths::SHOP_FILE.as_ref())?.shop);
    }
    Ok(update::applied()?.shop)
}

pub async fn admit(run: &mut Run, abandons_events: bool) -> Result<(), Failure> {
    let now = run.machines()?;
    if run.state.task != Some(Task::Admit) {
        run.check_idle()?;
    }
    let Some(invited) = run.state.invited.clone() else {
        if now.is_lone() {
            return Err(refused("nobody is invited: run `holdfast setup invite` on this machine first"));
        }
        if host::member()?.is_none() {
            return Err(refused("this machine waits: run `holdfast setup admit` on the one that has invited it"));
        }
        say!("Nobody is invited, and the shop has three machines.");
        return Ok(());
    };
    let shop = &settings(run, Task::Admit)?;
    files::review(run, shop, &now)?;
    if run.state.task.is_none() {
        check_invited(shop, &now, &invited).await?;
        if now.is_lone() {
            for address in invited.newcomers.iter().chain([&now.me]) {
                // This machine's broker may be down if its events are given up.
                if *address != now.me || !abandons_events {
                    brokers::check_may_cluster(*address).await?;
                }
            }
            brokers::check_reached_from(invited.machines.me, &invited.newcomers).await?;
            if !abandons_events {
                brokers::check_may_empty(shop, &now).await?;
            }
            say!(
                "Sales pause while the node moves to {}. The broker's data stays in {}.",
                invited.machines.me,
                now.broker_data
            );
            run.confirm_at_terminal("`holdfast setup alone` goes back to one machine. Grow to three?")?;
            run.state.machines = Some(invited.machines.clone());
        } else if let Some(old) = invited.in_place_of {
            run.confirm_at_terminal(&format!(
                "Node {old} can return only by an invitation, with no data. Replace it?"
            ))?;
        }
        run.begin(Task::Admit)?;
    }
    // A survivor restarts only once the successor votes. A lone machine has to move before the others can reach it.
    if invited.newcomers.len() > 1 {
        apply::all(run, shop).await?;
    }
    run.once("Adding the nodes", async |_| add_nodes(shop, &invited).await).await?;
    run.once("Copying the streams", async |_| brokers::wait_for_replicas(shop, &invited.machines).await).await?;
    if run.machines()? != invited.machines || run.state.done.contains(MOVED) {
        run.state.machines = Some(invited.machines.clone());
        run.state.done.insert(MOVED.into());
        apply::all(run, shop).await?;
        brokers::wait_for_replicas(shop, &invited.machines).await?;
        let mut others = invited.machines.others().filter(|other| !invited.newcomers.contains(other));
        others.next().inspect(|other| say!("Run `holdfast setup` on {other}, so that it uses the new address too."));
    }
    host::remove(&invited.file)?;
    run.state.invited = None;
    run.state.is_restored = false;
    say!("Three machines vote. Give {} an A record for the public address of each, and no other.", shop.domain);
    run.finish()
}

/// Marks a replacement after which this machine needs new files.
const MOVED: &str = "the successor has another address";

/// Checks that everything responds, before anything changes.
async fn check_invited(shop: &Shop, now: &Machines, invited: &Invited) -> Result<(), Failure> {
    if invited.digest != shop.digest() {
        return Err(refused(format!("{} has changed since the invitation: invite and join again", paths::SHOP_FILE)));
    }
    let plan = members::plan_for_change(now).await?;
    if plan.members.iter().any(|member| Some(member.node_id) == invited.in_place_of && member.live) {
        return Err(refused("the machine that is to be replaced responds again. Only a silent one is replaced"));
    }
    for machine in invited.machines.all.iter().filter(|machine| machine.address != invited.machines.me) {
        let address = machine.address;
        let remedy = format!("run `holdfast setup join` at {address}, and allow connections between the machines");
        if invited.newcomers.contains(&address) {
            let absent = || Failure::unreachable(format!("no node of this shop waits at {address}: {remedy}"));
            if invited.outdated.contains(&members::waiting_instance(address).await.ok_or_else(absent)?) {
                return Err(refused(format!(
                    "{address} has joined with an earlier invitation: join again with this one"
                )));
            }
        }
        if brokers::name_at(address).await? != machine.broker {
            return Err(refused(format!("the broker at {address} is not {}: {remedy}", machine.broker)));
        }
    }
    Ok(())
}

async fn add_nodes(shop: &Shop, invited: &Invited) -> Result<(), Failure> {
    let machines = &invited.machines;
    let mut variables = render::operator(shop, machines);
    variables.insert("HOLDFAST_OPERATOR".into(), format!("{}:{}", machines.me, machines::OPERATOR));
    // After an unfinished growth, a machine of an earlier invitation may wait too.
    for address in machines.others() {
        if members::is_waiting(address).await {
            let (node, wait) = (format!("{address}:{}", machines::OPERATOR), CATCH_UP_S.to_string());
            let mut add = host::holdfast(&["cluster", "add", &node, "--wait", &wait], &variables);
            if let Some(old) = invited.in_place_of.filter(|_| invited.newcomers.contains(&address)) {
                add.args(["--in-place-of", &old.to_string()]);
            }
            say!("  {address} copies the ledger. If that hangs, open the ports {}.", machines::PRIVATE_PORTS);
            host::run(&mut add)?;
        }
    }
    let votes = |plan: &Plan, address| {
        plan.members.iter().any(|member| member.voter && member.live && members::address_of(member) == Some(address))
    };
    host::until(CATCH_UP_S, async || {
        let plan = members::plan([machines.me]).await?;
        let has_left = invited.in_place_of.is_none_or(|old| !plan.before.members.contains(&old));
        match has_left && plan.unfinished.is_none() && machines.addresses().all(|address| votes(&plan, address)) {
            true => Ok(()),
            false => Err(Failure::unreachable("not all three nodes vote: see `holdfast cluster status`")),
        }
    })
    .await
}

pub async fn alone(run: &mut Run, abandons_events: bool) -> Result<(), Failure> {
    let now = run.machines()?;
    // This is also the way out of a growth that cannot be finished.
    if !matches!(run.state.task, Some(Task::Alone | Task::Admit)) {
        run.check_idle()?;
    }
    let shop = &settings(run, run.state.task.unwrap_or(Task::Alone))?;
    files::review(run, shop, &now)?;
    if run.state.task != Some(Task::Alone) {
        if now.is_lone() {
            say!("This is the shop's only machine.");
            return Ok(());
        }
        let own = host::member()?.ok_or_else(|| refused("this machine has no ledger: choose another one"))?;
        members::check_not_removed(&now, own.node_id).await?;
        members::plan_for_change(&now).await?;
        apply::check_keys(run, &now).await?;
        if !abandons_events {
            brokers::check_may_empty(shop, &now).await?;
        }
        run.confirm(&format!("Are the other machines' A records for {} gone, and has their TTL passed?", shop.domain))?;
        run.state.invited.take().into_iter().try_for_each(|invited| host::remove(invited.file))?;
        run.begin(Task::Alone)?;
    }
    run.once("Removing the other nodes", async |_| remove_others(shop, &now).await).await?;
    if !now.is_lone() {
        say!("Sales pause while the node moves to loopback. The broker's data stays in {}.", now.broker_data);
        // Their services cannot be stopped from here, and reach no node after the move. So they get no further work.
        run.step("Waiting until the other machines have recorded their emails", async |_| {
            host::systemctl(&["stop", Part::Nginx.unit()])?;
            brokers::wait_for_rest(shop, &now).await;
            Ok(())
        })
        .await?;
        run.state.machines = Some(Machines::fresh());
    }
    apply::all(run, shop).await?;
    say!("This is the shop's only machine. Shut the others down, and wipe their disks: they have its secrets.");
    run.finish()
}

async fn remove_others(shop: &Shop, machines: &Machines) -> Result<(), Failure> {
    let own = host::member()?.map(|member| member.node_id);
    let mut variables = render::operator(shop, machines);
    variables.insert("HOLDFAST_OPERATOR".into(), format!("{}:{}", machines.me, machines::OPERATOR));
    let mut others = members::plan_for_change(machines).await?.members;
    others.retain(|member| Some(member.node_id) != own);
    // Without the silent ones first, the quorum would go with a live one.
    others.sort_by_key(|member| (member.live, member.voter));
    for member in others {
        let words = ["cluster", "remove", &member.node_id.to_string(), "--wait", "60"];
        host::run(&mut host::holdfast(&words, &variables))?;
    }
    Ok(())
}
