//! The known administrators. While there is none, the role can be claimed again with a new token.
//!
//! Story: "the last administrator stays".

use crate::entities::Bootstrap;
use crate::entry::{Caller, Entry, Stop};
use crate::id::UserId;
use crate::outcome::Refusal;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The number of administrators that are checked. A cluster with more counts as having one.
const CHECKED_MAX: usize = 100;

impl<S: Write> Entry<'_, S> {
    /// Records whether a user has the administrator's role.
    pub fn list_administrator(&mut self, user: UserId, has_role: bool) -> Result<(), StoreError> {
        if !Feature::RightsEnd.enabled(self.state.meta.version) {
            return Ok(());
        }
        match (self.state.store.get(Table::Administrators, user.as_bytes())?.is_some(), has_role) {
            (false, true) => self.state.mark(Table::Administrators, user.as_bytes()),
            (true, false) => self.state.unmark(Table::Administrators, user.as_bytes()),
            _ => Ok(()),
        }
    }

    /// Checks that an administrator who gives up their own rights leaves a known one. One who changes another user
    /// remains, and the cluster can appoint a new one.
    pub fn check_administrator_remains(&mut self, caller: &Caller, leaving: UserId) -> Result<(), Stop> {
        if !self.has(Feature::LastAdministrator)
            || caller.user() != Ok(leaving)
            || !self.user_required(leaving)?.administers()
        {
            return Ok(());
        }
        let first = self.state.row::<Bootstrap>(Table::Bootstrap, &[])?.and_then(|bootstrap| bootstrap.claimed_by);
        let listed = self.state.keys(Table::Administrators, &[], CHECKED_MAX)?;
        for user in listed.iter().filter_map(|key| keys::id_at(key, 0)).map(UserId).chain(first) {
            if user != leaving && self.user_required(user)?.administers() {
                return Ok(());
            }
        }
        Err(Refusal::LastAdministrator.into())
    }

    /// Returns whether a new token may replace `bootstrap`: it is unused, or no known administrator is left.
    pub fn may_be_claimed_again(&mut self, bootstrap: &Bootstrap) -> Result<bool, StoreError> {
        let Some(first) = bootstrap.claimed_by else { return Ok(true) };
        let listed = self.state.keys(Table::Administrators, &[], CHECKED_MAX + 1)?;
        if !Feature::RightsEnd.enabled(self.state.meta.version) || listed.len() > CHECKED_MAX {
            return Ok(false);
        }
        for user in listed.iter().filter_map(|key| keys::id_at(key, 0)).map(UserId).chain([first]) {
            if self.user_required(user)?.administers() {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

#[cfg(test)]
mod tests {
    use crate::command::{Actor, Command};
    use crate::entities::Roles;
    use crate::market::Market;
    use crate::outcome::{Refusal, Reply};

    #[test]
    fn the_role_can_be_claimed_again_only_without_an_administrator() {
        let mut market = Market::newest();
        let token = || Command::SetBootstrapToken { token_hash: vec![7; 32].into() };
        market.ask(&Actor::System, token());
        market.ask(&market.seller.clone(), Command::ClaimOperator { token_hash: vec![7; 32].into() });
        let admin = Roles { operator_admin: true, ..Roles::default() };
        market.ask(&Actor::System, Command::SetRoles { user: market.bob, roles: admin });
        assert_eq!(market.attempt(&Actor::System, token()), Err(Refusal::BootstrapClaimed));
        market.ask(&Actor::System, Command::SetRoles { user: market.alice, roles: Roles::default() });
        assert_eq!(market.attempt(&Actor::System, token()), Err(Refusal::BootstrapClaimed));
        market.ask(&Actor::System, Command::EraseUser { user: market.bob });
        assert_eq!(market.attempt(&Actor::System, token()), Ok(Reply::Done));
    }
}
