//! Checks users and their records: sessions, keys, requests and watches.

use super::Scan;
use crate::email;
use crate::entities::{ApiKey, IdempotencyRecord, Order, Personal, Request, Session, User};
use crate::id::{ID_BYTES, OrderId, SessionId, TicketId, UserId};
use crate::limits::API_KEYS_PER_USER_MAX;
use crate::storage::keys;
use crate::storage::rows::{corrupt, decode};
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

impl<S: Read> Scan<'_, S> {
    pub(super) fn check_user(&mut self, key: &[u8], user: &User) -> Result<(), StoreError> {
        let id = UserId(self.id(Table::Users, key, 0)?);
        self.counts.users += 1;
        self.check_versions(id.0, user.version, &[])?;
        let mut locks = 0;
        for key in self.state.keys(Table::LocksByUser, id.as_bytes(), usize::MAX)? {
            let order = OrderId(self.id(Table::LocksByUser, &key, ID_BYTES)?);
            locks += u64::from(self.state.row_required::<Order>(Table::Orders, order.as_bytes())?.counted_tickets());
        }
        for lock in &user.locks {
            let order: Order = self.state.row_required(Table::Orders, lock.as_bytes())?;
            locks += u64::from(order.counted_tickets());
            self.holds(order.user == id && order.status.holds_tickets(), || {
                format!("user {id} holds order {lock}, which is {order:?}")
            });
        }
        let sessions = self.count(Table::Sessions, id.as_bytes())?;
        let records = self.count_if(Table::Idempotency, id.as_bytes(), |key, row| {
            Ok(decode::<IdempotencyRecord>(Table::Idempotency, key, row)?.tagged.uncounted.is_none())
        })?;
        let requests = self.count(Table::Requests, id.as_bytes())?;
        let watches = self.count(Table::WatchesByUser, id.as_bytes())?;
        let places = self.count(Table::PlacesByUser, id.as_bytes())?;
        for (what, recorded, counted) in [
            ("live locks", user.locks_live, locks),
            ("sessions", user.sessions, sessions),
            ("idempotency records", user.idempotency_records, records),
            ("requests", user.requests, requests),
            ("watches", user.watches, watches),
            ("places", user.places, places),
        ] {
            self.holds(u64::from(recorded) == counted, || format!("user {id} has {recorded} {what}, a scan {counted}"));
        }
        let in_good_standing = user.in_good_standing();
        self.holds(in_good_standing || sessions + locks + places == 0, || {
            format!("user {id} is banned or erased and has {sessions} sessions, {locks} locks and {places} places")
        });
        self.holds(!user.erased || requests + watches == 0, || {
            format!("user {id} is erased and has {requests} requests and {watches} watches")
        });
        self.check_guest(id, user)?;
        if user.erased {
            let personal: Option<Personal> = self.state.row(Table::Personal, key)?;
            self.holds(personal.is_none(), || format!("user {id} is erased and has personal data"));
            return Ok(());
        }
        let personal: Personal = self.state.row_required(Table::Personal, key)?;
        self.index(Table::Personal, key, &personal)?;
        if self.state.email_is_indexed(id) {
            let parts = self.state.stored_email_keys(id, &personal.email)?;
            parts.iter().try_for_each(|part| self.index(Table::UsersByEmailPart, part, &()))?;
            if let Some(domain) = self.state.shared_domain(&personal.email)
                && self.state.ids_under(Table::UsersByEmailPart, &domain.members(), 1)? == [id.0]
            {
                domain.keys().iter().try_for_each(|part| self.index(Table::DomainsByPart, part, &()))?;
            }
        }
        self.holds(personal.password_hash.is_empty() == user.guest.is_some(), || {
            format!("user {id} is a guest with a password, or an account without one")
        });
        if user.guest.is_some() {
            let key = self.state.guest_address_key(id, &personal.email);
            return key.map_or(Ok(()), |key| self.index(Table::GuestsByEmail, &key, &()));
        }
        self.index(Table::UsersByEmail, email::folded(&personal.email).as_bytes(), &id)
    }

    /// Checks that a guest has at most one live order, and waits for the sweep exactly if they have never ordered.
    fn check_guest(&mut self, id: UserId, user: &User) -> Result<(), StoreError> {
        let Some(guest) = user.guest else { return Ok(()) };
        let orders = self.count(Table::OrdersByUser, id.as_bytes())?;
        let counted = orders == u64::from(guest.orders) || user.erased;
        let fits =
            counted && guest.expires_ms.is_some() == (guest.orders + guest.received == 0) && user.locks.len() <= 1;
        self.holds(fits && !user.roles.seller, || format!("guest {id} has {orders} orders: {user:?}"));
        guest.expires_ms.map_or(Ok(()), |end_ms| self.index(Table::GuestsByEnd, &keys::deadline(end_ms, id.0), &()))
    }

    /// Checks that a guest who has joined another user is erased, and has kept no purchase.
    pub(super) fn check_joined_guest(&mut self, key: &[u8], successor: &UserId) -> Result<(), StoreError> {
        let id = UserId(self.id(Table::GuestsJoined, key, 0)?);
        self.state.row_required::<User>(Table::Users, successor.as_bytes())?;
        // The sweep deletes a guest who has never ordered, also after they have joined.
        let user: Option<User> = self.state.row(Table::Users, key)?;
        let is_empty = user.as_ref().is_none_or(|user| user.erased) && !self.state.has_purchases(id)?;
        self.holds(is_empty, || format!("guest {id} has joined user {successor}, and is {user:?}"));
        Ok(())
    }

    pub(super) fn check_session(&mut self, key: &[u8], session: &Session) -> Result<(), StoreError> {
        let user = self.id(Table::Sessions, key, 0)?;
        let id = SessionId(self.id(Table::Sessions, key, ID_BYTES)?);
        self.state.row_required::<User>(Table::Users, user.as_bytes())?;
        self.holds(session.created_ms <= self.state.meta().now_ms, || format!("session {id} is from the future"));
        Ok(())
    }

    /// Checks that a key belongs to a user in good standing, who has no more keys than allowed.
    pub(super) fn check_api_key(&mut self, key: &[u8], _: &ApiKey) -> Result<(), StoreError> {
        let id = self.id(Table::ApiKeys, key, 0)?;
        let user: User = self.state.row_required(Table::Users, id.as_bytes())?;
        let count = self.count(Table::ApiKeys, id.as_bytes())?;
        self.holds(user.in_good_standing() && count <= API_KEYS_PER_USER_MAX as u64, || {
            format!("user {id} has {count} API keys: {user:?}")
        });
        Ok(())
    }

    pub(super) fn check_idempotency(&mut self, key: &[u8], record: &IdempotencyRecord) -> Result<(), StoreError> {
        let user = self.id(Table::Idempotency, key, 0)?;
        self.counts.idempotency_records += 1;
        self.state.row_required::<User>(Table::Users, user.as_bytes())?;
        let meta = self.state.meta();
        let in_the_past = record.index <= meta.index && record.recorded_ms <= meta.now_ms;
        self.holds(in_the_past, || corrupt(Table::Idempotency, key, "from the future").to_string());
        self.index(Table::IdempotencyByAge, &keys::aged(record.recorded_ms, key), &())
    }

    pub(super) fn check_request(&mut self, key: &[u8], request: &Request) -> Result<(), StoreError> {
        let user = self.id(Table::Requests, key, 0)?;
        self.state.row_required::<User>(Table::Users, user.as_bytes())?;
        let in_the_past = request.created_ms <= self.state.meta().now_ms;
        self.holds(in_the_past, || corrupt(Table::Requests, key, "from the future").to_string());
        self.index(Table::RequestsByEnd, &keys::aged(request.expires_ms, key), &())
    }

    pub(super) fn check_watch(&mut self, key: &[u8], _: &()) -> Result<(), StoreError> {
        let user = self.id(Table::WatchesByUser, key, 0)?;
        let ticket = TicketId(self.id(Table::WatchesByUser, key, ID_BYTES)?);
        self.state.row_required::<User>(Table::Users, user.as_bytes())?;
        self.index(Table::Watchers, &keys::pair(ticket.0, user), &())
    }
}
