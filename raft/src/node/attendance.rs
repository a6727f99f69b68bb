//! Passes the heartbeats of processes outside the cluster to the leader's [roster](crate::roster).

use super::{Core, Node, Unavailable};
use crate::format;
use crate::network::message::method;
use crate::proposer::Leader;
use crate::roster::{Attendance, Heartbeat, Position};
use crate::session::Lane;

impl Core {
    /// Records a heartbeat, if this node leads.
    pub(super) fn attend_here(&self, heartbeat: Heartbeat, can_stand_by: bool) -> Option<Attendance> {
        let record =
            || self.roster.lock().expect("no holder panics").record(heartbeat, can_stand_by, self.guard.monotonic_ms());
        self.leads().then(record)?
    }
}

impl Node {
    /// Records a process's heartbeat at the leader, and returns its position. `None`: the leader does not know it yet.
    pub async fn attend(&self, heartbeat: Heartbeat, can_stand_by: bool) -> Result<Option<Attendance>, Unavailable> {
        let core = &self.running.core;
        core.check_running()?;
        match core.leader() {
            Leader::Me => Ok(core.attend_here(heartbeat, can_stand_by)),
            Leader::Other(to, record) => {
                let (body, timeout) = (format::encode(&heartbeat), core.settings.election_max());
                let method = if can_stand_by { method::ATTEND_STANDBY } else { method::ATTEND };
                let response = core.links.call(to, &record, Lane::Control, method, &body, timeout).await;
                let response = response.map_err(|_| Unavailable::NoLeader)?;
                let attendance = if can_stand_by {
                    format::decode(&response)
                } else {
                    let alone = |position| Attendance { position, has_standbys: false };
                    format::decode::<Option<Position>>(&response).map(|position| position.map(alone))
                };
                attendance.map_err(|_| Unavailable::NoLeader)
            }
            Leader::Unknown => Err(Unavailable::NoLeader),
        }
    }
}
