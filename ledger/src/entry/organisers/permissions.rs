//! Decides what a user may do for an organiser, for commands and for reads, and whether an organiser may sell.
//!
//! The role is read from the state for every command. So a removal counts from its log index on, whatever the session
//! or API key.

use crate::entities::{Membership, Organiser, Permission, Principal, Sellers, Show, User, Workplace};
use crate::entry::{Caller, Entry, Stop};
use crate::id::{ShowId, UserId};
use crate::outcome::{OrganiserRefusal, Refusal};
use crate::planted::{Bug, at_work};
use crate::state::State;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;

impl From<OrganiserRefusal> for Stop {
    fn from(refusal: OrganiserRefusal) -> Stop {
        Stop::Refused(Refusal::Organiser(refusal))
    }
}

impl Principal {
    /// Returns why a user who is not on an organiser's staff is rejected.
    fn stranger_to(self, organiser: UserId) -> Refusal {
        match self.workplace {
            Workplace::Named(named) | Workplace::OfKey(named) if named == organiser => {
                Refusal::Organiser(OrganiserRefusal::NotOnStaff)
            }
            _ => Refusal::NotOwner,
        }
    }

    fn check_key(self, organiser: UserId) -> Result<(), Refusal> {
        match self.workplace {
            Workplace::OfKey(own) if own != organiser => Err(Refusal::Organiser(OrganiserRefusal::KeyForOther)),
            _ => Ok(()),
        }
    }
}

/// Decides about a user other than the founder. Staff have no right that the organiser's own `account` has lost.
fn decide(membership: Membership, account: &User, permission: Permission) -> Result<(), Refusal> {
    if !account.in_good_standing() {
        Err(Refusal::NotOwner)
    } else if !membership.role.allows(permission) {
        Err(Refusal::Organiser(OrganiserRefusal::RoleTooLow))
    } else if permission == Permission::Shows && !account.roles.seller {
        Err(Refusal::Forbidden)
    } else {
        Ok(())
    }
}

impl<S: Read> State<S> {
    /// Returns why a user may not do this for `organiser`. For reads, between entries.
    pub(crate) fn permit(
        &self,
        principal: Principal,
        organiser: UserId,
        permission: Permission,
    ) -> Result<Result<(), Refusal>, StoreError> {
        if principal.user == organiser {
            return Ok(principal.check_key(organiser));
        }
        let Some(membership) = self.membership(principal.user, organiser)? else {
            return Ok(Err(principal.stranger_to(organiser)));
        };
        let account = self.row_required(Table::Users, organiser.as_bytes())?;
        Ok(principal.check_key(organiser).and(decide(membership, &account, permission)))
    }

    /// Returns the accounts that may put tickets on sale.
    pub fn sellers(&self) -> Result<Sellers, StoreError> {
        Ok(self.row(Table::Sellers, &[])?.unwrap_or_default())
    }

    /// Returns whether nobody has chosen the sellers of a shop that was created at version 12 or later.
    pub fn is_choice_of_sellers_open(&self) -> Result<bool, StoreError> {
        Ok(self.store.get(Table::Sellers, Sellers::OPEN_KEY)?.is_some())
    }

    /// Returns whether the policy lets an organiser put tickets on sale.
    pub fn may_sell(&self, organiser: UserId) -> Result<bool, StoreError> {
        Ok(self.sellers()? == Sellers::Anybody || self.is_approved(organiser)?)
    }

    /// Returns whether an operator has approved an organiser.
    pub(crate) fn is_approved(&self, organiser: UserId) -> Result<bool, StoreError> {
        Ok(self.row::<Organiser>(Table::Organisers, organiser.as_bytes())?.is_some_and(|it| it.approved))
    }
}

impl<S: Write> Entry<'_, S> {
    /// Checks that the caller may do this for `organiser`.
    pub fn permit(&mut self, caller: &Caller, organiser: UserId, permission: Permission) -> Result<(), Stop> {
        let principal = caller.principal()?;
        if principal.user == organiser {
            return Ok(principal.check_key(organiser)?);
        }
        let mut membership = self.state.membership(principal.user, organiser)?;
        if at_work(Bug::RoleFromSession)
            && let Ok((_, session)) = caller.session()
        {
            membership = membership.or(self.state.membership(UserId(session.0), organiser)?);
        }
        let membership = membership.ok_or(principal.stranger_to(organiser))?;
        principal.check_key(organiser)?;
        decide(membership, &self.user_required(organiser)?, permission)?;
        self.acts_as_staff = true;
        Ok(())
    }

    /// Returns an organised show, if the caller may do this for its organiser.
    pub fn permitted_show(&mut self, caller: &Caller, id: ShowId, permission: Permission) -> Result<Show, Stop> {
        caller.user()?;
        let show = self.show(id)?.ok_or(Refusal::ShowNotFound)?.clone();
        self.permit(caller, show.organiser.ok_or(Refusal::NotOwner)?, permission)?;
        Ok(show)
    }

    /// Returns the organiser for whom the caller works, if they may do this there.
    pub fn workplace(&mut self, caller: &Caller, permission: Permission) -> Result<UserId, Stop> {
        let organiser = self.state.workplace(caller.principal()?)?;
        self.permit(caller, organiser, permission)?;
        Ok(organiser)
    }

    /// Checks that the policy lets an organiser put tickets on sale. Every command that does so calls this.
    pub fn check_may_sell(&self, organiser: UserId) -> Result<(), Stop> {
        if self.state.may_sell(organiser)? { Ok(()) } else { Err(OrganiserRefusal::SellerNotApproved.into()) }
    }

    /// Checks that the policy lets a show's organiser put more tickets on sale.
    pub fn check_show_may_sell(&self, show: &Show) -> Result<(), Stop> {
        show.organiser.map_or(Ok(()), |organiser| self.check_may_sell(organiser))
    }
}
