//! What a visitor may do for an organiser, so that pages offer only that. The API decides each request again.

use holdfast_ledger::entities::{Permission, StaffRole};
use holdfast_ledger::id::UserId;
use holdfast_model::organisers::{MembershipView, SellersName};

use super::chrome::Chrome;
use super::visit::{Viewer, Visit};
use crate::client::error::PageError;

impl Viewer {
    /// Returns the organisers on whose staff the account is.
    pub fn staff_of(&self) -> &[MembershipView] {
        self.selling.as_ref().map(|selling| selling.staff_of.as_slice()).unwrap_or_default()
    }

    /// Returns whether the shop's policy lets the account's workplace sell.
    fn is_allowed_to_sell(&self) -> bool {
        self.selling.as_ref().is_none_or(|selling| selling.may_sell)
    }
}

impl Visit {
    /// Returns the organiser for whom this page works, unless that is the account itself.
    pub fn workplace(&self) -> Option<&MembershipView> {
        let named = self.api.organiser();
        self.viewer.as_ref()?.staff_of().iter().find(|it| named.map_or(it.current, |named| named == it.organiser_id))
    }

    /// Returns whether the account may do this in its workplace.
    pub fn may_here(&self, permission: Permission) -> bool {
        self.workplace().is_none_or(|membership| StaffRole::from(membership.role).allows(permission))
    }

    /// Returns the organiser whom this page's links and forms name.
    pub fn organiser(&self) -> Option<UserId> {
        self.api.organiser().filter(|organiser| self.may(&organiser.to_string(), Permission::View))
    }

    /// Returns the address of another page for the same organiser.
    pub fn named(&self, url: &str) -> String {
        super::workplace::named(url, self.organiser())
    }

    /// Lets the rest of the page work for this organiser, if the visitor has a choice.
    pub fn work_for(&self, organiser: Option<UserId>) {
        self.api.act_for(self.api.organiser().and(organiser));
    }

    /// Returns whether the visitor may do this for the organiser with this id.
    pub fn may(&self, organiser: &str, permission: Permission) -> bool {
        let allows = |it: &MembershipView| {
            it.organiser_id.to_string() == organiser && StaffRole::from(it.role).allows(permission)
        };
        self.is(organiser) || self.viewer.as_ref().is_some_and(|viewer| viewer.staff_of().iter().any(allows))
    }

    /// Like [`Visit::may`], for the organiser of a show. An open show has none.
    pub fn may_for(&self, organiser: Option<UserId>, permission: Permission) -> bool {
        organiser.is_some_and(|organiser| self.may(&organiser.to_string(), permission))
    }

    /// Fails unless the visitor may do this for the organiser, for whom the page then works.
    /// `None` is an open show, which has none.
    pub fn check(&self, organiser: Option<UserId>, permission: Permission) -> Result<(), PageError> {
        if self.may_for(organiser, permission) {
            self.work_for(organiser);
            return Ok(());
        }
        Err(if self.may_for(organiser, Permission::View) { PageError::forbidden() } else { PageError::not_owner() })
    }

    /// Fails unless the visitor can create a show or list a ticket.
    pub fn check_sells(&self) -> Result<(), PageError> {
        let viewer = self.signed_in()?;
        match (self.may_here(Permission::Shows), viewer.is_allowed_to_sell()) {
            (false, _) => Err(PageError::forbidden()),
            (_, false) => Err(PageError::seller_not_approved()),
            _ => Ok(()),
        }
    }
}

impl Chrome {
    /// Returns whether pages lead to the forms for loose tickets. A closed shop sells its organisers' events.
    pub fn offers_loose_tickets(&self) -> bool {
        self.offers_selling() && self.brand().sellers != Some(SellersName::Approved)
    }

    /// Returns whether pages offer to create a show or to list a ticket.
    pub fn offers_selling(&self) -> bool {
        match self.account() {
            Some(viewer) => viewer.is_allowed_to_sell() && self.visit.may_here(Permission::Shows),
            None => self.brand().sellers != Some(SellersName::Approved),
        }
    }

    /// Returns whether the visitor has a use for the sellers' pages.
    pub fn has_listings(&self) -> bool {
        let selling = self.account().and_then(|viewer| viewer.selling.as_ref());
        let is_approved = self.offers_selling() && self.brand().sellers == Some(SellersName::Approved);
        is_approved || selling.is_some_and(|it| it.has_listings || !it.staff_of.is_empty())
    }

    /// Returns whether the visitor is more than the box office of their workplace.
    pub fn manages(&self) -> bool {
        self.account().is_some() && self.visit.may_here(Permission::Shows)
    }
}
