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
    /// Records a process's heartbeat at the leader, and returns its position. `None`: the leader does not know it yet,
    /// or runs a build without a roster.
    pub async fn attend(&self, heartbeat: Heartbeat, can_stand_by: bool) -> Result<Option<Attendance>, Unavailable> {
        let core = &self.running.core;
        core.check_running()?;
        match core.leader() {
            Leader::Me => Ok(core.attend_here(heartbeat, can_stand_by)),
            Leader::Other(to, record) => {
                let (body, timeout) = (format::encode(&heartbeat), core.settings.election_max());
                let call = |method| core.links.call(to, &record, Lane::Control, method, &body, timeout);
                if can_stand_by {
                    match call(method::ATTEND_STANDBY).await {
                        Ok(response) => return format::decode(&response).map_err(|_| Unavailable::NoLeader),
                        Err(error) if error.unknown_method() => {}
                        Err(_) => return Err(Unavailable::NoLeader),
                    }
                }
                match call(method::ATTEND).await {
                    Ok(response) => {
                        let position: Option<Position> =
                            format::decode(&response).map_err(|_| Unavailable::NoLeader)?;
                        Ok(position.map(|position| Attendance { position, has_standbys: false }))
                    }
                    Err(error) if error.unknown_method() => Ok(None),
                    Err(_) => Err(Unavailable::NoLeader),
                }
            }
            Leader::Unknown => Err(Unavailable::NoLeader),
        }
    }
}
