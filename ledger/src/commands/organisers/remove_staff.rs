//! `RemoveStaff`: removes a member of staff, or withdraws an invitation. By the organiser; a member may also leave.
//! Since version 7 of the cluster.
//!
//! The member's next command is rejected, in every session and with every API key. Since version 8, the invitations to
//! their address end too.
//!
//! Story: "staff work for an organiser".

use crate::entities::{Permission, StaffStatus};
use crate::entry::{Caller, Decided, Entry};
use crate::id::{RequestId, UserId};
use crate::outcome::{OrganiserRefusal, Reply};
use crate::storage::store::Write;
use crate::version::Feature;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    organiser: Option<UserId>,
    invitation: RequestId,
) -> Decided {
    let (user, principal) = (caller.user()?, caller.principal()?);
    let organiser = organiser.map_or_else(|| entry.state.workplace(principal), Ok)?;
    let member = entry.state.staff_member(organiser, invitation)?;
    if member.as_ref().is_none_or(|member| member.status != StaffStatus::Joined { user }) {
        entry.permit(caller, organiser, Permission::Staff)?;
    }
    let member = member.ok_or(OrganiserRefusal::InvitationNotFound)?;
    entry.remove_from_staff(organiser, invitation, &member)?;
    if let (StaffStatus::Joined { user }, true) = (&member.status, entry.has(Feature::NamedOrganisers)) {
        entry.withdraw_invitations(organiser, *user)?;
    }
    entry.announce_account(match member.status {
        StaffStatus::Joined { user } => user,
        StaffStatus::Invited { .. } => organiser,
    })?;
    Ok(Reply::Organiser { organiser })
}
