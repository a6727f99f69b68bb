//! The sessions of users. Signing up or in opens one, and their number is bounded.

use crate::entities::{Session, User};
use crate::entry::Entry;
use crate::id::{SessionId, UserId};
use crate::limits::{AGENT_BYTES_MAX, API_KEYS_PER_USER_MAX};
use crate::storage::keys;
use crate::storage::rows::decode;
use crate::storage::store::{Order, StoreError, Write, prefix_end};
use crate::storage::tables::Table;

impl<S: Write> Entry<'_, S> {
    /// Opens a session, after ending the expired ones, and the oldest if there are too many. Counts it in `user`, which
    /// the caller writes.
    pub fn open_session(&mut self, id: UserId, user: &mut User, agent: &str) -> Result<SessionId, StoreError> {
        self.make_room(id, user)?;
        let session = SessionId(self.mint());
        let created_ms = self.now_ms();
        let expires_ms = created_ms + self.state.meta.policy.session_ttl_ms;
        let agent = label(agent).into();
        let row = Session { created_ms, refreshed_ms: created_ms, expires_ms, agent, tagged: Default::default() };
        self.state.insert(Table::Sessions, &keys::pair(id.0, session.0), &row)?;
        user.sessions += 1;
        Ok(session)
    }

    pub(super) fn make_room(&mut self, id: UserId, user: &mut User) -> Result<(), StoreError> {
        if user.sessions == 0 {
            return Ok(());
        }
        let to = prefix_end(id.as_bytes());
        let limit = user.sessions as usize;
        let rows = self.state.store.range(Table::Sessions, id.as_bytes(), to.as_deref(), Order::Ascending, limit)?;
        let mut live = Vec::with_capacity(rows.len());
        for (key, row) in rows {
            let session: Session = decode(Table::Sessions, &key, &row)?;
            if session.expires_ms <= self.now_ms() {
                self.close_session(&key, user)?;
            } else {
                live.push(key);
            }
        }
        let excess = (live.len() + 1).saturating_sub(self.state.meta.policy.sessions_per_user_max as usize);
        live.iter().take(excess).try_for_each(|key| self.close_session(key, user))
    }

    /// Ends the session under this key of the table. Counts it in `user`, which the caller writes.
    pub fn close_session(&mut self, key: &[u8], user: &mut User) -> Result<(), StoreError> {
        self.state.remove(Table::Sessions, key)?;
        user.sessions -= 1;
        Ok(())
    }

    /// Ends all sessions of a user but one. Counts them in `user`, which the caller writes.
    pub fn close_other_sessions(&mut self, id: UserId, user: &mut User, kept: SessionId) -> Result<(), StoreError> {
        let kept = keys::pair(id.0, kept.0);
        for key in self.state.keys(Table::Sessions, id.as_bytes(), user.sessions as usize)? {
            if key[..] != kept {
                self.close_session(&key, user)?;
            }
        }
        Ok(())
    }

    /// Ends all API keys of a user.
    pub fn end_api_keys(&mut self, id: UserId) -> Result<(), StoreError> {
        for key in self.state.keys(Table::ApiKeys, id.as_bytes(), API_KEYS_PER_USER_MAX)? {
            self.state.remove(Table::ApiKeys, &key)?;
        }
        Ok(())
    }

    /// Ends all sessions of a user. Counts them in `user`, which the caller writes.
    pub fn close_sessions(&mut self, id: UserId, user: &mut User) -> Result<(), StoreError> {
        for key in self.state.keys(Table::Sessions, id.as_bytes(), user.sessions as usize)? {
            self.close_session(&key, user)?;
        }
        Ok(())
    }
}

/// Returns the part of a label that is stored.
fn label(agent: &str) -> &str {
    &agent[..agent.floor_char_boundary(AGENT_BYTES_MAX)]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_label_is_cut_between_letters() {
        assert_eq!(label("Firefox on Linux"), "Firefox on Linux");
        assert_eq!(label(&"x".repeat(1_000)).len(), AGENT_BYTES_MAX);
        assert_eq!(label(&"\u{20ac}".repeat(1_000)).len(), AGENT_BYTES_MAX - AGENT_BYTES_MAX % 3);
    }
}
