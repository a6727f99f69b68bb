//! Changes of users.

use crate::entities::User;
use crate::entry::Entry;
use crate::entry::emit::{Emitted, user_event};
use crate::event::{EventBody, EventType, More};
use crate::id::{OrderId, RequestId, UserId};
use crate::storage::store::{StoreError, Write};

impl<S: Write> Entry<'_, S> {
    /// Writes a new user.
    pub fn create_user(&mut self, id: UserId, user: &User) -> Result<(), StoreError> {
        self.put_user(id, user);
        self.meta().users += 1;
        self.emit(user_event(EventType::UserCreated, id, user))
    }

    /// Changes a user: roles, ban, erasure, epoch.
    pub fn update_user(
        &mut self,
        id: UserId,
        user: &mut User,
        event_type: EventType,
        change: impl FnOnce(&mut User),
    ) -> Result<(), StoreError> {
        user.version = self.next_version(id.0, user.version);
        change(user);
        self.put_user(id, user);
        self.emit(user_event(event_type, id, user))
    }

    /// Requests the email that tells a user that an order, or all that they had, has gone to another address.
    pub fn report_moved(&mut self, id: UserId, order: Option<OrderId>) -> Result<(), StoreError> {
        self.tell_user(id, EventType::UserTicketsMoved, order.map_or(More::Nothing, |order| More::MovedOrder { order }))
    }

    /// Emits an event of a user that only causes an email.
    pub fn tell_user(&mut self, id: UserId, event_type: EventType, more: More) -> Result<(), StoreError> {
        let mut user = self.user_required(id)?;
        user.version = self.next_version(id.0, user.version);
        self.put_user(id, &user);
        self.emit(Emitted { more, ..user_event(event_type, id, &user) })
    }

    /// Changes a user by a request for an email. The request counts as a change of the account, so that the email's sender
    /// sees it once and in order.
    pub fn update_user_asking(
        &mut self,
        id: UserId,
        user: &mut User,
        event_type: EventType,
        request: RequestId,
        expires_ms: u64,
    ) -> Result<(), StoreError> {
        user.version = self.next_version(id.0, user.version);
        self.put_user(id, user);
        let body = EventBody::UserRequest { user: id, request, expires_ms };
        self.emit(Emitted { event_type, entity: id.0, version: user.version, body, more: More::Nothing })
    }
}
