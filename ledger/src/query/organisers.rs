//! An organiser's profile and staff, and what a user may do for them.

use crate::entities::{
    Door, LogoInfo, Membership, Organiser, Permission, Picture, Principal, Profile, Show, StaffMember, Ticket,
};
use crate::id::{Id, RequestId, ShowId, UserId};
use crate::limits::PAGE_SCAN_MAX;
use crate::outcome::Refusal;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::{corrupt, decode};
use crate::storage::store::{Order, Read, StoreError};
use crate::storage::tables::Table;

/// Returns why a user may not do this for `organiser`.
pub fn permit<S: Read>(
    state: &State<S>,
    principal: Principal,
    organiser: UserId,
    permission: Permission,
) -> Result<Result<(), Refusal>, StoreError> {
    state.permit(principal, organiser, permission)
}

/// Returns whether a user may do this for `organiser`.
pub fn may<S: Read>(
    state: &State<S>,
    principal: Principal,
    organiser: UserId,
    permission: Permission,
) -> Result<bool, StoreError> {
    Ok(state.permit(principal, organiser, permission)?.is_ok())
}

/// Returns whether an operator has approved an organiser, and a user may issue their tickets.
pub fn issues_for_approved<S: Read>(
    state: &State<S>,
    principal: Principal,
    organiser: UserId,
) -> Result<bool, StoreError> {
    Ok(state.is_approved(organiser)? && may(state, principal, organiser, Permission::Issue)?)
}

/// Returns the organiser for whom a request acts. That gives it no rights.
pub fn workplace<S: Read>(state: &State<S>, principal: Principal) -> Result<UserId, StoreError> {
    state.workplace(principal)
}

/// Returns the seller of a ticket, or the organiser of a show, even if it was deleted.
pub fn seller_of<S: Read>(state: &State<S>, id: Id) -> Result<Option<UserId>, StoreError> {
    Ok(match state.row::<Ticket>(Table::Tickets, id.as_bytes())? {
        Some(ticket) => Some(ticket.seller),
        None => state.row::<Show>(Table::Shows, id.as_bytes())?.and_then(|show| show.organiser),
    })
}

/// Returns the door of a show at which a user works. [`show_of_door`](super::show_of_door) says whether it exists.
pub fn door_of_user<S: Read>(state: &State<S>, principal: Principal, show: ShowId) -> Result<Door, StoreError> {
    let organiser = super::shows::show(state, show)?.and_then(|show| show.organiser);
    Ok(Door { show, seller: state.seller_in(principal, organiser)? })
}

pub fn profile<S: Read>(state: &State<S>, organiser: UserId) -> Result<Option<Profile>, StoreError> {
    state.profile(organiser)
}

pub fn organiser_logo<S: Read>(state: &State<S>, organiser: UserId) -> Result<Option<LogoInfo>, StoreError> {
    state.row(Table::OrganiserLogos, organiser.as_bytes())
}

pub fn organiser_logo_file<S: Read>(state: &State<S>, organiser: UserId) -> Result<Option<Picture>, StoreError> {
    state.row(Table::OrganiserLogoFiles, organiser.as_bytes())
}

/// Returns an organiser's members and invitations, oldest first.
pub fn staff<S: Read>(state: &State<S>, organiser: UserId) -> Result<Vec<(RequestId, StaffMember)>, StoreError> {
    state.staff(organiser)
}

pub fn staff_member<S: Read>(
    state: &State<S>,
    organiser: UserId,
    invitation: RequestId,
) -> Result<Option<StaffMember>, StoreError> {
    state.staff_member(organiser, invitation)
}

/// Returns the organisers on whose staff a user is.
pub fn memberships<S: Read>(state: &State<S>, user: UserId) -> Result<Vec<(UserId, Membership)>, StoreError> {
    state.memberships(user)
}

/// Some of the accounts that have created a show, or about which an operator has decided.
pub struct Organisers {
    pub rows: Vec<(UserId, Organiser)>,
    /// The account after which the next page begins. `None` on the last page.
    pub next: Option<UserId>,
}

/// Returns at most `limit` accounts that have created a show or are approved, oldest first. Erased ones are left out.
pub fn organisers<S: Read>(state: &State<S>, after: Option<UserId>, limit: usize) -> Result<Organisers, StoreError> {
    let (table, limit) = (Table::Organisers, limit.clamp(1, PAGE_SCAN_MAX));
    let from = after.map_or_else(Vec::new, |after| [&after.as_bytes()[..], &[0]].concat());
    let stored = state.store().range(table, &from, None, Order::Ascending, limit + 1)?;
    let mut page = Organisers { rows: Vec::new(), next: None };
    for (key, row) in stored.iter().take(limit) {
        let id = UserId(keys::id_at(key, 0).ok_or_else(|| corrupt(table, key, "short key"))?);
        let organiser: Organiser = decode(table, key, row)?;
        if organiser != Organiser::default() && super::accounts::user(state, id)?.is_some_and(|user| !user.erased) {
            page.rows.push((id, organiser));
        }
        page.next = (stored.len() > limit).then_some(id);
    }
    Ok(page)
}

/// Returns the last email with which an operator has tested the mail server.
pub fn test_email<S: Read>(state: &State<S>) -> Result<Option<crate::entities::TestEmail>, StoreError> {
    state.row(Table::TestEmail, &[])
}
