//! `InviteStaff`: invites an address to an organiser's staff. By the organiser. Since version 7 of the cluster.
//!
//! - The invitation lasts a week, and replaces an earlier one to the same address.
//! - To invite a member in another role changes their role: at once, or below version 8 when they accept.
//! - Expired invitations make room when the staff is full.
//!
//! Story: "staff work for an organiser".

use crate::email;
use crate::entities::{Membership, Permission, StaffMember, StaffRole, StaffStatus};
use crate::entry::{Caller, Decided, Entry};
use crate::event::EventType;
use crate::id::{RequestId, UserId};
use crate::limits::{INVITATION_TTL_MS, STAFF_MAX};
use crate::outcome::{Field, OrganiserRefusal, Refusal, Reply};
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, address: &str, role: StaffRole) -> Decided {
    caller.seller()?;
    let organiser = entry.workplace(caller, Permission::Staff)?;
    if !email::is_plausible(address) {
        return Err(Refusal::Invalid { field: Field::Email }.into());
    }
    let folded = email::folded(address);
    if let Some(user) = entry.state.row::<UserId>(Table::UsersByEmail, folded.as_bytes())? {
        let membership = entry.state.membership(user, organiser)?;
        if user == organiser || membership.is_some_and(|it| it.role == role) {
            return Err(OrganiserRefusal::AlreadyStaff.into());
        }
        if let Some(membership) = membership.filter(|_| entry.has(Feature::NamedOrganisers)) {
            return change_role(entry, organiser, user, Membership { role, ..membership });
        }
    }
    let (now_ms, mut staff) = (entry.now_ms(), entry.state.staff(organiser)?);
    let places = staff.len();
    let is_full = places >= STAFF_MAX as usize;
    staff.retain(|(_, member)| match &member.status {
        StaffStatus::Invited { email, expires_ms } => {
            email::folded(email) == folded || (is_full && *expires_ms <= now_ms)
        }
        StaffStatus::Joined { .. } => false,
    });
    if places - staff.len() >= STAFF_MAX as usize {
        return Err(OrganiserRefusal::TooManyStaff { max: STAFF_MAX }.into());
    }
    entry.count_organiser_email(organiser)?;
    for (replaced, _) in staff {
        entry.state.remove(Table::Staff, &keys::pair(organiser.0, replaced.0))?;
    }
    let (request, expires_ms) = (RequestId(entry.mint()), now_ms + INVITATION_TTL_MS);
    let status = StaffStatus::Invited { email: address.into(), expires_ms };
    let member = StaffMember { role, invited_ms: now_ms, status, tagged: Default::default() };
    entry.state.insert(Table::Staff, &keys::pair(organiser.0, request.0), &member)?;
    let mut account = entry.user_required(organiser)?;
    entry.update_user_asking(organiser, &mut account, EventType::UserStaffInvited, request, expires_ms)?;
    Ok(Reply::Request { user: organiser, request, expires_ms })
}

fn change_role<S: Write>(entry: &mut Entry<S>, organiser: UserId, user: UserId, membership: Membership) -> Decided {
    let key = keys::pair(organiser.0, membership.invitation.0);
    let mut member: StaffMember = entry.state.row_required(Table::Staff, &key)?;
    (member.role, member.tagged.may_accept) = (membership.role, Some(()));
    entry.state.put(Table::Staff, &key, &member)?;
    entry.state.put(Table::Memberships, &keys::pair(user.0, organiser.0), &membership)?;
    entry.withdraw_invitations(organiser, user)?;
    entry.announce_account(user)?;
    Ok(Reply::Request { user: organiser, request: membership.invitation, expires_ms: entry.now_ms() })
}
