//! `ResetPassword`: sets a new password with an emailed link, which the proposer has checked. By anybody.
//!
//! The epoch rises, all sessions end, and so do all open requests for a new password. The address is verified, because
//! the email has arrived. Since version 6, API keys end too, because whoever had the account may have made some.
//! Since version 7, the account receives the guest orders of the address.
//!
//! Story: "a lost password is reset by mail".

use super::collect_guest_orders::collect;
use crate::entities::{Personal, Purpose};
use crate::entry::{Decided, Entry};
use crate::event::EventType;
use crate::id::{RequestId, UserId};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::validate::check_password_hash;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, id: UserId, request: RequestId, password_hash: &str) -> Decided {
    check_password_hash(password_hash)?;
    let mut user = entry.user(id)?.filter(|user| !user.erased).ok_or(Refusal::UserNotFound)?;
    if user.banned {
        return Err(Refusal::Banned.into());
    }
    entry.check_request(id, request, Purpose::Reset)?;
    let personal: Personal = entry.state.row_required(Table::Personal, id.as_bytes())?;
    let personal = Personal { password_hash: password_hash.to_string(), ..personal };
    entry.state.put(Table::Personal, id.as_bytes(), &personal)?;
    entry.drop_requests(id, &mut user, |request| request.purpose == Purpose::Reset)?;
    entry.close_sessions(id, &mut user)?;
    if Feature::RightsEnd.enabled(entry.state.meta.version) {
        entry.end_api_keys(id)?;
    }
    entry.update_user(id, &mut user, EventType::UserUpdated, |user| {
        user.verified = true;
        user.epoch += 1;
    })?;
    collect(entry, id)?;
    Ok(Reply::Done)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Actor, Command};
    use crate::entities::Scopes;
    use crate::market::Market;

    #[test]
    fn a_reset_ends_api_keys() {
        let mut market = Market::newest();
        let (user, seller) = (market.alice, market.seller.clone());
        let scopes = Scopes { read: true, ..Scopes::default() };
        market.ask(&seller, Command::CreateApiKey { name: "feed".into(), scopes, token_hash: [1; 32].into() });
        let Reply::Request { request, .. } = market.ask(&Actor::Anonymous, Command::RequestReset { user }) else {
            panic!()
        };
        market.ask(&Actor::Anonymous, Command::ResetPassword { user, request, password_hash: "$argon2id$".into() });
        assert_eq!(market.state.keys(Table::ApiKeys, user.as_bytes(), 1), Ok(Vec::new()));
    }
}
