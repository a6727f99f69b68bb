//! The known administrators. While there is none, the role can be claimed again with a new token.

use crate::entities::Bootstrap;
use crate::entry::Entry;
use crate::id::UserId;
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
