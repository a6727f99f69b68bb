//! The operator's work around a restore: a backup, the loss of all machines, and a new key for the payments service.
//!
//! [`restore`](super::restore) has the part that runs on the first machine of the new cluster.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use holdfast_ledger::command::{Actor, Submitted};
use madsim::net::Endpoint;
use tokio::time::sleep;

use super::backup::Backup;
use super::clocks::elapsed;
use super::environment::Machine;
use super::members::http_addr;
use super::operator::{NOTICED_AFTER, OPERATORS_HOLD, RESPONSE_TIMEOUT, RETRY_INTERVAL};
use super::rpc::{BackUp, Propose};
use super::{World, service_number, services};
use crate::schedule::{COPIES, Program};

impl World {
    /// Makes a backup of any member that allows it, followers first, with retries until `ends`.
    pub(super) async fn back_up(self: Arc<World>, fault: u32, ends: Duration) {
        let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("the operator's machine has a free port");
        let mut number = self.leader().unwrap_or(0);
        while elapsed() < ends {
            number = self.env.members.next(number);
            match endpoint.call_timeout(http_addr(number), BackUp, RESPONSE_TIMEOUT).await {
                Ok(Ok(backup)) => {
                    self.env.trace.note(format_args!("operator has a backup of n{number} up to {}", backup.index));
                    self.records.lock().backups.insert(fault, Arc::new(backup));
                    return;
                }
                Ok(Err(why)) => self.env.trace.note(format_args!("operator gets no backup of n{number}: {why}")),
                Err(_) => {}
            }
            sleep(RETRY_INTERVAL).await;
        }
    }

    /// Deletes all machines' data, and restores `backup`. With `new_key`, the payments service gets a new key.
    pub(super) fn restore_all(self: &Arc<World>, fault: u32, backup: Option<Arc<Backup>>, new_key: bool) {
        let Some(backup) = backup.filter(|_| !self.records.lock().is_restoring) else {
            return self.env.trace.note(format_args!("fault {fault} has no backup to restore"));
        };
        self.destroy_cluster(fault);
        self.restore_from(fault, backup, new_key);
    }

    /// Stops all machines until their restore, and ends the operator's work on them.
    pub(super) fn destroy_cluster(&self, fault: u32) {
        self.archive_events(&self.statuses());
        self.stop_copy();
        for number in self.env.members.all() {
            self.crash(number, fault, false);
            self.recover(number, OPERATORS_HOLD);
        }
        *self.consensus.lock() = Default::default();
        let mut records = self.records.lock();
        records.maintenance.drain(..).for_each(|task| task.abort());
        (records.is_restoring, records.is_changing, records.is_whole) = (true, false, false);
        records.backups.clear();
        records.copies.clear();
        records.replaced.clear();
        records.moves.clear();
    }

    /// Lets the first machine of a destroyed cluster create a new one from the backup. The others will join it.
    pub(super) fn restore_from(self: &Arc<World>, fault: u32, backup: Arc<Backup>, new_key: bool) {
        let numbers = self.env.members.all();
        for number in &numbers {
            // A machine may have arrived while the archive was replayed.
            self.crash(*number, fault, false);
            self.wipe(*number);
        }
        {
            let mut records = self.records.lock();
            records.is_restoring = false;
            records.purged.insert(numbers[0]);
            records.restored = Some(backup.clone());
        }
        self.env.ended_lineages.begin(backup.index, backup.event_seq);
        self.env.archive.go_back(backup.index, backup.event_seq);
        // A machine that still has an earlier backup to restore drops it.
        self.env.machines.values().for_each(Machine::restored);
        self.env.machines[&numbers[0]].is_to_restore(backup);
        self.env.trace.note(format_args!("operator restores a backup on n{}", numbers[0]));
        self.clients.restores.fetch_add(1, Ordering::Relaxed);
        if new_key {
            self.replace_payments_key();
        }
        let world = self.clone();
        self.operate(async move {
            sleep(NOTICED_AFTER).await;
            numbers.iter().for_each(|number| world.bring_back(*number, fault));
            world.register_payments_key().await;
        });
    }

    /// Restarts the payments service with a key that the ledger does not know yet.
    fn replace_payments_key(&self) {
        self.env.trace.note(format_args!("operator gives the payments service a new key"));
        self.env.payments_key.fetch_add(1, Ordering::Relaxed);
        (1..=COPIES).for_each(|copy| self.start_unless_down(service_number(Program::Payments, copy)));
    }

    /// Registers a new key for the payments service, and restarts its first copy. The others follow at `ends`.
    pub(super) async fn rotate_payments_key(self: Arc<World>, ends: Duration) {
        self.env.trace.note(format_args!("operator rotates the key of the payments service"));
        self.env.payments_key.fetch_add(1, Ordering::Relaxed);
        self.register_payments_key().await;
        for copy in 1..=COPIES {
            self.start_unless_down(service_number(Program::Payments, copy));
            sleep(ends.saturating_sub(elapsed())).await;
        }
    }

    /// Registers the payments service's key, which the backup may lack, with retries until it is done.
    async fn register_payments_key(&self) {
        let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("the operator's machine has a free port");
        let mut number = 0;
        loop {
            number = self.env.members.next(number);
            let command = services::payments_key(&self.env).register();
            let request = Propose(Submitted { actor: Actor::System, idempotency: None, command });
            if let Ok(Ok(_)) = endpoint.call_timeout(http_addr(number), request, RESPONSE_TIMEOUT).await {
                return;
            }
            sleep(RETRY_INTERVAL).await;
        }
    }
}
