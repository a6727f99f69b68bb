//! The points of a node's life at which a machine can die, and the record of the situations that faults have met.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use holdfast_raft::failpoint::{self, Point};
use tokio::time::sleep;

use super::clocks::elapsed;
use super::{LastPoll, World, role};
use crate::reach::Area;

/// The time for which a machine stays down if a fault has waited for any machine.
const RESTART_AFTER: Duration = Duration::from_millis(100);

/// A fault, the role of the affected node, and the situation of the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Reached {
    /// The name of the fault. Empty if a machine has only passed the point.
    pub fault: &'static str,
    /// The point at which a machine died. Empty for a fault that does not choose a point.
    pub point: &'static str,
    pub role: &'static str,
    pub phase: &'static str,
}

/// A machine that will die at a point.
pub(super) struct Armed {
    pub(super) fault: u32,
    /// `None` for the first machine that reaches the point.
    pub(super) number: Option<u32>,
    pub(super) point: Point,
    /// The remaining number of passes until it dies.
    pub(super) left: u32,
    pub(super) power: bool,
}

impl World {
    /// Lets machines die at their chosen points, and counts all points.
    pub fn watch_points(self: &Arc<World>) {
        let world = Arc::downgrade(self);
        failpoint::watch(Some(Arc::new(move |point| {
            if let Some(world) = world.upgrade() {
                world.at_point(point);
            }
        })));
    }

    /// Ends a fault that kills a machine at a point, and restarts the machine if it has died there.
    pub(super) fn disarm(&self, fault: u32) {
        self.armed.lock().retain(|armed| armed.fault != fault);
        self.env.machines.keys().for_each(|number| self.recover(*number, fault));
    }

    /// Returns the machine of the cluster on which the caller runs.
    pub(super) fn machine_here(&self) -> Option<u32> {
        let here = madsim::plugin::node();
        self.env.machines.keys().copied().find(|number| self.handles[number].id() == here)
    }

    /// Handles a node that has reached a point. If the machine is to die there, it does so at once: its disk takes no
    /// more writes and none of its tasks runs again. A node may repair only corruption that a fault has caused;
    /// otherwise it hides that it lost data.
    fn at_point(self: &Arc<World>, point: Point) {
        let Some(number) = self.machine_here() else { return };
        let LastPoll { leader, phase } = *self.looked.lock();
        let leads = leader == Some(number);
        self.passed.lock().insert((point, leads));
        self.env.hard_states.lock().note_point(number, point, elapsed());
        if !self.records.lock().may_find_damage(number, point) {
            let what = format!("n{number} is at {} on an undamaged disk", point.name());
            self.env.observed.lock().violate(what);
        }
        if matches!(point, Point::BeforePurge | Point::BeforeSnapshotInstall) {
            self.records.lock().purged.insert(number);
        }
        if point == Point::AfterSnapshotInstall {
            self.env.trace.note(format_args!("n{number} has installed a snapshot"));
        }
        self.env.triggers.reach(point.name(), number);
        let due = {
            let mut armed = self.armed.lock();
            let is_here = |armed: &Armed| armed.number.is_none_or(|own| own == number) && armed.point == point;
            let Some(at) = armed.iter().position(is_here) else { return };
            armed[at].left -= 1;
            if armed[at].left > 0 { None } else { Some(armed.remove(at)) }
        };
        let Some(Armed { fault, power, number: awaited, .. }) = due else { return };
        self.env.trace.note(format_args!("fault {fault} strikes n{number} at {}", point.name()));
        let died = Reached { fault: "crash_at", point: point.name(), role: role(leads), phase };
        self.reached.lock().insert(died);
        // The node itself calls this function, so it is kept until the call has ended.
        let node = self.env.live.lock().remove(&number);
        self.dead_nodes.lock().extend(node);
        self.env.reach.lock().count(Area::Storage, point.name(), 1);
        self.crash(number, fault, power);
        if awaited.is_none() {
            let world = self.clone();
            self.operate(async move {
                sleep(RESTART_AFTER).await;
                world.recover(number, fault);
            });
        }
    }

    /// Returns the situations in which faults have struck so far.
    pub fn reached(&self) -> BTreeSet<Reached> {
        let mut reached = self.reached.lock().clone();
        let passed = self.passed.lock();
        let of_point =
            |(point, leads): &(Point, bool)| Reached { fault: "", point: point.name(), role: role(*leads), phase: "" };
        reached.extend(passed.iter().map(of_point));
        reached
    }
}
