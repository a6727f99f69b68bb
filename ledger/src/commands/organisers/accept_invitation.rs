//! `AcceptInvitation`: joins an organiser's staff with an invitation's token, which the proposer has checked. By the
//! account with the invited address. Since version 7 of the cluster.
//!
//! - A forwarded email gives nobody else any rights, and an invitation works once. Since version 8, an account that has
//!   changed its address must have confirmed it.
//! - An account that has never sold anything, and works for nobody else, works for this organiser from now on.
//!
//! Story: "staff work for an organiser".

use crate::email;
use crate::entities::{Membership, Personal, StaffMember, StaffStatus};
use crate::entry::{Caller, Decided, Entry};
use crate::id::{RequestId, UserId};
use crate::limits::MEMBERSHIPS_MAX;
use crate::outcome::{OrganiserRefusal, Reply};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    organiser: UserId,
    invitation: RequestId,
) -> Decided {
    let (user, _) = caller.session()?;
    entry.check_account(user)?;
    let mut member = entry.state.staff_member(organiser, invitation)?.ok_or(OrganiserRefusal::InvitationNotFound)?;
    if member.tagged.may_accept.take().is_some() && member.status == (StaffStatus::Joined { user }) {
        entry.state.put(Table::Staff, &keys::pair(organiser.0, invitation.0), &member)?;
        return Ok(Reply::Organiser { organiser });
    }
    let StaffStatus::Invited { email, expires_ms } = &member.status else {
        return Err(OrganiserRefusal::InvitationUsed.into());
    };
    if entry.now_ms() >= *expires_ms {
        return Err(OrganiserRefusal::InvitationExpired.into());
    }
    let personal: Personal = entry.state.row_required(Table::Personal, user.as_bytes())?;
    if email::folded(&personal.email) != email::folded(email) {
        return Err(OrganiserRefusal::InvitationForOther.into());
    }
    let account = entry.user_required(user)?;
    if account.tagged.email_changed.is_some() && !account.verified {
        return Err(OrganiserRefusal::AddressNotConfirmed.into());
    }
    if user == organiser {
        return Err(OrganiserRefusal::AlreadyStaff.into());
    }
    match entry.state.membership(user, organiser)? {
        Some(earlier) => entry.state.remove(Table::Staff, &keys::pair(organiser.0, earlier.invitation.0))?,
        None if entry.state.memberships(user)?.len() >= MEMBERSHIPS_MAX as usize => {
            return Err(OrganiserRefusal::TooManyOrganisers { max: MEMBERSHIPS_MAX }.into());
        }
        None if has_other_work(entry, user)? => {}
        None => entry.state.put(Table::Workplaces, user.as_bytes(), &organiser)?,
    }
    let membership = Membership { invitation, role: member.role };
    entry.state.put(Table::Memberships, &keys::pair(user.0, organiser.0), &membership)?;
    let member = StaffMember { status: StaffStatus::Joined { user }, ..member };
    entry.state.put(Table::Staff, &keys::pair(organiser.0, invitation.0), &member)?;
    entry.announce_account(user)?;
    Ok(Reply::Organiser { organiser })
}

/// Returns whether the user works for another organiser, or is one. Their programs then keep selling as before.
fn has_other_work<S: Write>(entry: &Entry<S>, user: UserId) -> Result<bool, StoreError> {
    for table in [Table::Workplaces, Table::ShowsBySeller, Table::TicketsBySeller, Table::Profiles, Table::Staff] {
        if !entry.state.keys(table, user.as_bytes(), 1)?.is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}
