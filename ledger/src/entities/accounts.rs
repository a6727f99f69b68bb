//! Accounts: users, their personal data, sessions, and requested emails.

use serde::{Deserialize, Serialize};

use super::policy::Policy;
use crate::id::{OrderId, SessionId, UserId};
use crate::storage::tagged::tagged_fields;
use crate::version::{Feature, Version};

/// The rights of a user beyond buying, as a set of flags.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Roles {
    pub seller: bool,
    pub operator_read: bool,
    pub operator_admin: bool,
}

impl Default for Roles {
    /// Returns the roles of a new user, who may buy and sell.
    fn default() -> Roles {
        Roles { seller: true, operator_read: false, operator_admin: false }
    }
}

/// An account, without its personal data. Its counters always equal the number of rows that they count, which a [full
/// scan](crate::invariants) checks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct User {
    pub version: u64,
    pub roles: Roles,
    pub banned: bool,
    pub erased: bool,
    /// Whether an email to the current address has arrived.
    pub verified: bool,
    /// Raised by a ban, a change of roles or password, and an erasure. Authentications under an older epoch are
    /// rejected.
    pub epoch: u32,
    pub created_ms: u64,
    /// The number of tickets that this user's live locks hold. A season's seat counts once.
    pub locks_live: u32,
    /// The number of live idempotency records of this user.
    pub idempotency_records: u32,
    /// The number of sessions of this user.
    pub sessions: u32,
    /// The number of open requests of this user.
    pub requests: u32,
    /// The number of tickets whose price this user watches.
    pub watches: u32,
    /// The number of live places of this user in the lines for tickets.
    pub places: u32,
    /// The number of successive locks that expired unpaid. A completed order resets it.
    pub expiries_in_row: u32,
    /// No new lock is granted before this time.
    pub cooldown_until_ms: u64,
    /// Orders with live locks, a few of them. The others have rows in
    /// [`Table::LocksByUser`](crate::storage::tables::Table::LocksByUser). Since version 5 of the cluster.
    #[serde(skip)]
    pub locks: Vec<OrderId>,
    /// Since version 6 of the cluster.
    #[serde(skip)]
    pub unpaid: UnpaidHolds,
    /// The number of tickets that this user has listed since version 6 of the cluster.
    #[serde(skip)]
    pub tickets_listed: u64,
    /// Present while the user has no password. Since version 6 of the cluster.
    #[serde(skip)]
    pub guest: Option<Guest>,
    #[serde(skip)]
    pub tagged: UserFields,
}

tagged_fields! {
    /// The tagged fields of a user.
    pub struct UserFields {
        /// The guests that this guest's sessions have created for orders with other addresses, the oldest first.
        1 => companions: Vec<UserId>, since Feature::OrderAddresses.since();
        /// The sessions that have proved a guest's address before [`Guest::proven`].
        2 => proven_earlier: Vec<SessionId>, since Feature::OrderAddresses.since();
        /// The log index at which a guest became this account.
        3 => claimed_at: u64, since Feature::OrderAddresses.since();
        /// Present if the account has changed its address.
        4 => email_changed: (), since Feature::NamedOrganisers.since();
        /// That of the user's last change.
        5 => language: super::language::Language, since Feature::Languages.since();
        /// The guests whose orders emailed links have opened for this guest's sessions, the latest last.
        6 => linked: Vec<UserId>, since Feature::OrderLinks.since();
        /// Present once a guest's address was proved by a link that is not sent with an order.
        7 => proved_by_request: (), since Feature::OrderLinks.since();
        /// When a guest's tickets last came from another address. Earlier links do not open them.
        8 => readdressed_ms: u64, since Feature::OrderLinks.since();
    }
}

/// The locks and offers of a user that ended without a payment since their last paid order.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnpaidHolds {
    /// Their total duration, without that of expired locks, which are counted by number.
    pub held_ms: u64,
    /// The end of the last one.
    pub ended_ms: u64,
}

/// A user without a password. Their [`Personal`] row has an empty hash, and an empty address until they give one. The
/// address is a contact only: it neither signs in nor reveals an account.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Guest {
    /// The time from which the sweep deletes the guest. `None` once they have ordered.
    pub expires_ms: Option<u64>,
    /// The number of the guest's orders.
    pub orders: u32,
    /// The number of tickets that the guest has accepted in transfers. A guest with any is not deleted either.
    pub received: u32,
    /// The session that the emailed link last opened.
    pub proven: Option<SessionId>,
}

impl User {
    pub(crate) fn new(created_ms: u64) -> User {
        User {
            version: 0,
            roles: Roles::default(),
            banned: false,
            erased: false,
            verified: false,
            epoch: 0,
            created_ms,
            locks_live: 0,
            idempotency_records: 0,
            sessions: 0,
            requests: 0,
            watches: 0,
            places: 0,
            expiries_in_row: 0,
            cooldown_until_ms: 0,
            locks: Vec::new(),
            unpaid: Default::default(),
            tickets_listed: 0,
            guest: None,
            tagged: Default::default(),
        }
    }

    /// Returns whether this is a guest whose emailed link has opened the session.
    pub fn has_proved(&self, session: SessionId) -> bool {
        let mut earlier = self.tagged.proven_earlier.iter().flatten();
        self.guest.is_some_and(|guest| guest.proven == Some(session) || earlier.any(|it| *it == session))
    }

    /// Returns whether a session has ended because the link in an email about an order may have begun it.
    pub fn has_outdated_proof(&self, session: SessionId, version: Version) -> bool {
        Feature::OrderLinks.enabled(version) && self.tagged.proved_by_request.is_none() && self.has_proved(session)
    }

    /// Returns whether this user's session is valid. `row` is that session's.
    pub fn accepts(&self, signed_in: &SignedIn, row: &Session, version: Version, now_ms: u64) -> bool {
        self.in_good_standing()
            && self.epoch == signed_in.epoch
            && !self.has_outdated_proof(signed_in.session, version)
            && now_ms < row.expires_ms
    }

    pub fn linked(&self) -> &[UserId] {
        self.tagged.linked.as_deref().unwrap_or_default()
    }

    pub fn companions(&self) -> &[UserId] {
        self.tagged.companions.as_deref().unwrap_or_default()
    }

    /// Returns the time before which the user gets no new lock. Unpaid holds count as one expired lock for each
    /// `lock_ttl_ms` that they lasted together.
    pub fn cools_down_until_ms(&self, policy: &Policy) -> u64 {
        let expiries = u64::from(self.expiries_in_row) + self.unpaid.held_ms / policy.lock_ttl_ms;
        let limit = u64::from(policy.cooldown_after_expiries);
        match self.unpaid.held_ms > 0 && limit > 0 && expiries >= limit {
            true => self.cooldown_until_ms.max(self.unpaid.ended_ms + policy.cooldown_ms),
            false => self.cooldown_until_ms,
        }
    }

    /// Returns whether the user can act as an administrator.
    pub fn administers(&self) -> bool {
        self.roles.operator_admin && self.in_good_standing()
    }

    /// Returns whether the user is neither banned nor erased. Only then can their tickets be locked, and their expired
    /// orders be reinstated.
    pub fn in_good_standing(&self) -> bool {
        !self.banned && !self.erased
    }
}

/// A user's personal data. Never in an event.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Personal {
    /// The address, as the user wrote it.
    pub email: String,
    /// Argon2id in PHC string format, made by the proposer.
    pub password_hash: String,
}

/// A signed-in session.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Session {
    pub created_ms: u64,
    pub refreshed_ms: u64,
    pub expires_ms: u64,
    /// A short description of the program that signed in, by which the user recognises the session. It has at most
    /// [`AGENT_BYTES_MAX`](crate::limits::AGENT_BYTES_MAX).
    pub agent: String,
    #[serde(skip)]
    pub tagged: SessionFields,
}

tagged_fields! {
    /// The tagged fields of a session.
    pub struct SessionFields {
        /// Present in the copy of a visitor's session: the only orders that it opens, the latest last.
        1 => orders: Vec<OrderId>, since Feature::OrderLinks.since();
    }
}

/// The purpose of an emailed link.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Purpose {
    /// To set a new password, for a user who has lost theirs.
    Reset,
    /// To verify the address.
    Verify,
    /// To get the tickets again. Such a request has no link of its own, and only counts the emails of a day. Since
    /// version 7 of the cluster, like the next.
    Tickets,
    /// The same, after a guest has corrected their address.
    Correction,
}

/// A requested email. A node signs its link, which the ledger does not store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    pub purpose: Purpose,
    pub created_ms: u64,
    /// The ledger time at which the request ends.
    pub expires_ms: u64,
}

/// The one-use token that appoints the first operator.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bootstrap {
    /// SHA-256 of the token.
    pub token_hash: Vec<u8>,
    pub set_ms: u64,
    pub claimed_by: Option<UserId>,
}

impl Bootstrap {
    /// The key of an unused token of `ForceClaimToken`. The first operator's token has the empty key.
    pub(crate) const FORCED_KEY: &[u8] = &[1];
}

/// A session and its user, as the actor of a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignedIn {
    pub user: UserId,
    pub session: SessionId,
    pub epoch: u32,
}
