//! Checks that both sides of a staff agree, and that an erased account has left no profile and no staff.

use super::Scan;
use crate::entities::{LogoInfo, Membership, Picture, Profile, StaffMember, StaffStatus, User};
use crate::entry::words::organiser_keys;
use crate::id::{ID_BYTES, RequestId, UserId};
use crate::planted::{Bug, at_work};
use crate::storage::keys;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

impl<S: Read> Scan<'_, S> {
    pub(super) fn check_staffs(&mut self) -> Result<(), StoreError> {
        self.each(Table::Profiles, Scan::check_profile)?;
        self.each(Table::OrganiserLogos, Scan::check_logo)?;
        self.each(Table::Staff, Scan::check_staff_member)?;
        self.each(Table::Workplaces, Scan::check_workplace)?;
        let (joined, rows) =
            (self.indexed.remove(&Table::Memberships).unwrap_or(0), self.count(Table::Memberships, &[])?);
        // That bug keeps the roles of sessions in this table. It has to be found by what its callers can do.
        self.holds(joined == rows || at_work(Bug::RoleFromSession), || {
            format!("{joined} members of staff have {rows} memberships")
        });
        Ok(())
    }

    fn check_not_erased(&mut self, table: Table, id: UserId) -> Result<(), StoreError> {
        let user: User = self.state.row_required(Table::Users, id.as_bytes())?;
        self.holds(!user.erased, || format!("user {id} is erased, and has a row in {table:?}"));
        Ok(())
    }

    fn check_profile(&mut self, key: &[u8], profile: &Profile) -> Result<(), StoreError> {
        let id = self.id(Table::Profiles, key, 0)?;
        if self.state.is_indexed(Table::Profiles, key)? {
            let keys = organiser_keys(id, &profile.details.name);
            keys.iter().try_for_each(|key| self.index(Table::OrganisersByWord, key, &()))?;
        }
        self.check_not_erased(Table::Profiles, UserId(id))
    }

    fn check_logo(&mut self, key: &[u8], _: &LogoInfo) -> Result<(), StoreError> {
        self.state.row_required::<Picture>(Table::OrganiserLogoFiles, key)?;
        *self.indexed.entry(Table::OrganiserLogoFiles).or_default() += 1;
        self.check_not_erased(Table::OrganiserLogos, UserId(self.id(Table::OrganiserLogos, key, 0)?))
    }

    fn check_staff_member(&mut self, key: &[u8], member: &StaffMember) -> Result<(), StoreError> {
        let organiser = UserId(self.id(Table::Staff, key, 0)?);
        self.check_not_erased(Table::Staff, organiser)?;
        let StaffStatus::Joined { user } = member.status else { return Ok(()) };
        self.check_not_erased(Table::Memberships, user)?;
        let membership = Membership { invitation: RequestId(self.id(Table::Staff, key, ID_BYTES)?), role: member.role };
        self.index(Table::Memberships, &keys::pair(user.0, organiser.0), &membership)
    }

    fn check_workplace(&mut self, key: &[u8], organiser: &UserId) -> Result<(), StoreError> {
        let user = UserId(self.id(Table::Workplaces, key, 0)?);
        let is_member = self.state.membership(user, *organiser)?.is_some();
        self.holds(is_member, || format!("user {user} works for {organiser}, and is not on their staff"));
        Ok(())
    }
}
