//! The rows of an organiser's profile and staff, and what an erasure does with them.

use crate::email;
use crate::entities::{
    Membership, Organiser, OrganiserEmails, Principal, Profile, ShowStatus, StaffMember, StaffStatus, Workplace,
};
use crate::entry::{Entry, Stop};
use crate::event::EventType;
use crate::id::{ID_BYTES, Id, RequestId, ShowId, UserId};
use crate::limits::{MEMBERSHIPS_MAX, ORGANISER_EMAILS_PER_DAY_MAX, SESSIONS_PER_USER_MAX, STAFF_MAX};
use crate::outcome::OrganiserRefusal;
use crate::planted::{Bug, at_work};
use crate::state::State;
use crate::storage::forms::Versioned;
use crate::storage::keys;
use crate::storage::rows::{corrupt, decode};
use crate::storage::store::{Order, Read, StoreError, Write, prefix_end};
use crate::storage::tables::Table;
use crate::version::Feature;

const DAY_MS: u64 = 86_400_000;
/// The most shows that an erasure looks at, the latest first. It is above the default limit of an organiser's shows.
const ERASURE_SHOWS_MAX: usize = 4_096;

impl<S: Read> State<S> {
    pub(crate) fn profile(&self, organiser: UserId) -> Result<Option<Profile>, StoreError> {
        self.row(Table::Profiles, organiser.as_bytes())
    }

    pub(crate) fn membership(&self, user: UserId, organiser: UserId) -> Result<Option<Membership>, StoreError> {
        self.row(Table::Memberships, &keys::pair(user.0, organiser.0))
    }

    pub(crate) fn staff_member(&self, organiser: UserId, id: RequestId) -> Result<Option<StaffMember>, StoreError> {
        self.row(Table::Staff, &keys::pair(organiser.0, id.0))
    }

    /// Returns the organiser for whom a request acts. That gives it no rights.
    pub(crate) fn workplace(&self, principal: Principal) -> Result<UserId, StoreError> {
        match principal.workplace {
            Workplace::Chosen => self.chosen_workplace(principal.user),
            Workplace::Named(organiser) | Workplace::OfKey(organiser) => Ok(organiser),
        }
    }

    /// Returns a user's default organiser: themselves, unless they have joined or chosen another.
    pub(crate) fn chosen_workplace(&self, user: UserId) -> Result<UserId, StoreError> {
        Ok(self.row(Table::Workplaces, user.as_bytes())?.unwrap_or(user))
    }

    /// Returns an organiser's members and invitations, oldest first.
    pub(crate) fn staff(&self, organiser: UserId) -> Result<Vec<(RequestId, StaffMember)>, StoreError> {
        self.rows_of_user(Table::Staff, organiser, STAFF_MAX, RequestId)
    }

    /// Returns the organisers on whose staff a user is.
    pub(crate) fn memberships(&self, user: UserId) -> Result<Vec<(UserId, Membership)>, StoreError> {
        self.rows_of_user(Table::Memberships, user, MEMBERSHIPS_MAX, UserId)
    }

    fn rows_of_user<K, T: Versioned>(
        &self,
        table: Table,
        user: UserId,
        max: u32,
        typed: fn(Id) -> K,
    ) -> Result<Vec<(K, T)>, StoreError> {
        let to = prefix_end(user.as_bytes());
        let rows = self.store.range(table, user.as_bytes(), to.as_deref(), Order::Ascending, max as usize)?;
        let rows = rows.iter().map(|(key, row)| {
            let id = keys::id_at(key, ID_BYTES).ok_or_else(|| corrupt(table, key, "short key"))?;
            Ok((typed(id), decode(table, key, row)?))
        });
        rows.collect()
    }
}

impl<S: Write> Entry<'_, S> {
    /// Emits `user:updated` for a change of an account's profile or of its work.
    pub fn announce_account(&mut self, id: UserId) -> Result<(), StoreError> {
        let mut user = self.user_required(id)?;
        self.update_user(id, &mut user, EventType::UserUpdated, |_| ())
    }

    /// Counts an email to an address of the organiser's choice, or rejects it. It has to be a command's last check.
    pub fn count_organiser_email(&mut self, organiser: UserId) -> Result<(), Stop> {
        if self.has(Feature::NamedOrganisers) {
            self.check_may_sell(organiser)?;
        }
        let now_ms = self.now_ms();
        let sent: Option<OrganiserEmails> = self.state.row(Table::OrganiserEmails, organiser.as_bytes())?;
        let sent = sent.filter(|sent| now_ms < sent.since_ms + DAY_MS);
        let sent = sent.unwrap_or(OrganiserEmails { since_ms: now_ms, count: 0 });
        if sent.count >= ORGANISER_EMAILS_PER_DAY_MAX {
            return Err(OrganiserRefusal::TooManyEmails { max: ORGANISER_EMAILS_PER_DAY_MAX }.into());
        }
        let sent = OrganiserEmails { count: sent.count + 1, ..sent };
        Ok(self.state.put(Table::OrganiserEmails, organiser.as_bytes(), &sent)?)
    }

    /// Withdraws the invitations to a member's address, with which they could get a former role back.
    pub fn withdraw_invitations(&mut self, organiser: UserId, user: UserId) -> Result<(), StoreError> {
        let address = email::folded(&self.state.address_of(user)?);
        for (id, member) in self.state.staff(organiser)? {
            if matches!(&member.status, StaffStatus::Invited { email, .. } if email::folded(email) == address) {
                self.remove_from_staff(organiser, id, &member)?;
            }
        }
        Ok(())
    }

    /// Removes a member or an invitation.
    pub fn remove_from_staff(
        &mut self,
        organiser: UserId,
        invitation: RequestId,
        member: &StaffMember,
    ) -> Result<(), StoreError> {
        self.state.remove(Table::Staff, &keys::pair(organiser.0, invitation.0))?;
        let StaffStatus::Joined { user } = member.status else { return Ok(()) };
        self.state.remove(Table::Memberships, &keys::pair(user.0, organiser.0))?;
        if at_work(Bug::RoleFromSession) {
            let kept = Membership { invitation, role: member.role };
            for session in self.state.ids_under(Table::Sessions, user.as_bytes(), SESSIONS_PER_USER_MAX as usize)? {
                self.state.put(Table::Memberships, &keys::pair(session, organiser.0), &kept)?;
            }
        }
        if self.state.chosen_workplace(user)? == organiser {
            self.state.remove(Table::Workplaces, user.as_bytes())?;
        }
        Ok(())
    }

    /// Returns the shows of an organiser that an erasure looks at.
    pub fn latest_shows_of(&self, organiser: UserId) -> Result<Vec<ShowId>, StoreError> {
        let row: Option<Organiser> = self.state.row(Table::Organisers, organiser.as_bytes())?;
        if row.is_none_or(|row| row.shows == 0) || !Feature::Organisers.enabled(self.state.meta.version) {
            return Ok(Vec::new());
        }
        let (table, from, to) = (Table::ShowsBySeller, organiser.as_bytes(), prefix_end(organiser.as_bytes()));
        let rows = self.state.store.range(table, from, to.as_deref(), Order::Descending, ERASURE_SHOWS_MAX)?;
        let id =
            |key: &[u8]| keys::id_at(key, ID_BYTES + size_of::<u64>()).ok_or_else(|| corrupt(table, key, "short key"));
        rows.iter().map(|(key, _)| id(key).map(ShowId)).collect()
    }

    /// Rejects the erasure of an organiser whose buyers would be left with a show that nobody runs.
    pub fn check_no_sold_show(&mut self, organiser: UserId) -> Result<(), Stop> {
        let now_ms = self.now_ms();
        for id in self.latest_shows_of(organiser)? {
            let show = self.show_required(id)?;
            if show.status != ShowStatus::Published || show.lasts_until_ms() <= now_ms {
                continue;
            }
            for category in show.categories.clone() {
                let category = self.category_required(category)?;
                if category.stock.sold + category.awaiting_transfer > 0 {
                    return Err(OrganiserRefusal::HasSoldShow { show: id }.into());
                }
            }
        }
        Ok(())
    }

    /// Removes an erased user's profile, their staff with its invitations, and their places on other staffs.
    pub fn erase_organiser(&mut self, id: UserId) -> Result<(), StoreError> {
        for (invitation, member) in self.state.staff(id)? {
            self.remove_from_staff(id, invitation, &member)?;
        }
        for (organiser, Membership { invitation, .. }) in self.state.memberships(id)? {
            let member: StaffMember = self.state.row_required(Table::Staff, &keys::pair(organiser.0, invitation.0))?;
            self.remove_from_staff(organiser, invitation, &member)?;
        }
        self.index_profile(id, "")?;
        for table in [
            Table::Profiles,
            Table::OrganiserEmails,
            Table::OrganiserLogos,
            Table::OrganiserLogoFiles,
            Table::BankAccounts,
        ] {
            if self.state.store.get(table, id.as_bytes())?.is_some() {
                self.state.remove(table, id.as_bytes())?;
            }
        }
        Ok(())
    }
}
