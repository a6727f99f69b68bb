//! Guests: users without a password. Since version 6 of the cluster.
//!
//! A new guest costs nothing, so a guest has one live order at a time, and one who never orders is deleted.

use crate::entities::{Guest, Personal, User};
use crate::entry::{Caller, Entry, Stop};
use crate::id::{OrderId, SessionId, UserId};
use crate::limits::{GUEST_ORDERS_MAX, GUEST_TTL_MS, LEASES_PER_SWEEP_MAX};
use crate::outcome::{Bound, Refusal};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

impl<S: Read> State<S> {
    /// Returns whether a sweep may find a guest to delete.
    pub(crate) fn guest_is_due(&self) -> bool {
        self.fronts.guest_ms.is_some_and(|end_ms| end_ms <= self.meta.now_ms)
    }
}

impl<S: Write> Entry<'_, S> {
    /// Creates a guest without a session. `address` may be empty. The caller gives them tickets or an end.
    pub fn create_guest(&mut self, address: &str) -> Result<UserId, StoreError> {
        let id = UserId(self.mint());
        let personal = Personal { email: address.to_string(), password_hash: String::new() };
        self.state.insert(Table::Personal, id.as_bytes(), &personal)?;
        self.index_email(id, "", address)?;
        self.index_guest(id, "", address)?;
        let mut user = User::new(self.now_ms());
        (user.roles.seller, user.guest) =
            (false, Some(Guest { expires_ms: None, orders: 0, received: 0, proven: None }));
        self.create_user(id, &user)?;
        Ok(id)
    }

    /// Returns the live order of a guest, or of one of their companions.
    pub fn live_order_of(&mut self, id: UserId) -> Result<Option<OrderId>, StoreError> {
        let mut live = self.locks_of(id)?;
        for companion in self.user_required(id)?.companions() {
            self.reclaim_user(*companion)?;
            for order in self.locks_of(*companion)? {
                // The reader of the companion's address places orders of their own later.
                live.extend((order.0 < companion.0).then_some(order));
            }
        }
        Ok(live.pop())
    }

    /// Ends a guest's sessions that have not proved the address. Counts them in `user`, which the caller writes.
    pub fn close_unproven_sessions(&mut self, id: UserId, user: &mut User) -> Result<(), StoreError> {
        for session in self.state.ids_under(Table::Sessions, id.as_bytes(), user.sessions as usize)? {
            if !user.has_proved(SessionId(session)) {
                self.close_session(&keys::pair(id.0, session), user)?;
            }
        }
        Ok(())
    }

    /// Rejects a guest. Other users, and unknown ones, pass.
    pub fn check_account(&mut self, id: UserId) -> Result<(), Stop> {
        match self.user(id)? {
            Some(User { guest: Some(_), .. }) => Err(Refusal::AccountRequired.into()),
            _ => Ok(()),
        }
    }

    /// Checks that a guest has given an address for their tickets. Other users have one.
    pub fn check_has_email(&mut self, id: UserId) -> Result<(), Stop> {
        if self.user_required(id)?.guest.is_none() {
            return Ok(());
        }
        let personal: Personal = self.state.row_required(Table::Personal, id.as_bytes())?;
        if personal.email.is_empty() { Err(Refusal::EmailRequired.into()) } else { Ok(()) }
    }

    /// Ends a guest's unproven sessions when one that has proved the address gets tickets. Whoever typed the address
    /// may be a stranger, who must not get what its owner buys. Since version 7 of the cluster.
    pub fn keep_proven_session(&mut self, caller: &Caller) -> Result<(), StoreError> {
        let Ok((id, session)) = caller.session() else { return Ok(()) };
        let mut user = self.user_required(id)?;
        if user.has_proved(session) && Feature::GuestAddresses.enabled(self.state.meta.version) {
            self.close_unproven_sessions(id, &mut user)?;
            self.put_user(id, &user);
        }
        Ok(())
    }

    /// Checks that a guest may place another order. Other users pass.
    pub fn check_guest_order(&mut self, id: UserId, user: &User) -> Result<(), Stop> {
        let Some(guest) = user.guest else { return Ok(()) };
        if let Some(order) = self.live_order_of(id)? {
            return Err(Refusal::GuestHasOrder { order }.into());
        }
        if guest.orders >= GUEST_ORDERS_MAX {
            return Err(Refusal::TooMany { what: Bound::GuestOrders, max: GUEST_ORDERS_MAX }.into());
        }
        Ok(())
    }

    /// Sets the time at which the sweep deletes a guest, in `guest`, which the caller writes.
    pub fn set_guest_end(&mut self, id: UserId, guest: &mut Guest, expires_ms: Option<u64>) -> Result<(), StoreError> {
        if let Some(was_ms) = std::mem::replace(&mut guest.expires_ms, expires_ms) {
            self.state.unmark(Table::GuestsByEnd, &keys::deadline(was_ms, id.0))?;
        }
        let Some(expires_ms) = expires_ms else { return Ok(()) };
        let front = &mut self.state.fronts.guest_ms;
        *front = Some(front.map_or(expires_ms, |first_ms| first_ms.min(expires_ms)));
        self.state.mark(Table::GuestsByEnd, &keys::deadline(expires_ms, id.0))
    }

    /// Deletes guests who have not ordered in time, at most `max`.
    pub fn sweep_guests(&mut self, max: usize) -> Result<(), StoreError> {
        if !self.state.guest_is_due() {
            return Ok(());
        }
        let (to, max) = ((self.now_ms() + 1).to_be_bytes(), max.min(LEASES_PER_SWEEP_MAX));
        for (key, _) in self.state.store.range(Table::GuestsByEnd, &[], Some(&to), Direction::Ascending, max)? {
            let id = UserId(keys::id_at(&key, 8).ok_or_else(|| corrupt(Table::GuestsByEnd, &key, "short key"))?);
            let mut user = self.user_required(id)?;
            let mut guest = user.guest.ok_or_else(|| corrupt(Table::GuestsByEnd, &key, "not a guest"))?;
            // Idempotency records refer to their user, so the guest outlives them.
            let later_ms = (user.idempotency_records > 0).then(|| self.now_ms() + GUEST_TTL_MS);
            self.set_guest_end(id, &mut guest, later_ms)?;
            user.guest = Some(guest);
            match later_ms {
                Some(_) => self.put_user(id, &user),
                None => self.delete_guest(id, &mut user)?,
            }
        }
        self.state.read_guest_front()
    }

    fn delete_guest(&mut self, id: UserId, user: &mut User) -> Result<(), StoreError> {
        self.close_sessions(id, user)?;
        if !user.erased {
            let personal: Personal = self.state.row_required(Table::Personal, id.as_bytes())?;
            self.index_email(id, &personal.email, "")?;
            self.index_guest(id, &personal.email, "")?;
            self.state.remove(Table::Personal, id.as_bytes())?;
        }
        for key in self.state.keys(Table::History, id.as_bytes(), usize::MAX)? {
            self.state.remove(Table::History, &key)?;
        }
        self.users.remove(&id);
        self.meta().users -= 1;
        self.state.remove(Table::Users, id.as_bytes())
    }
}
