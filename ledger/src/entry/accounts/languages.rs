//! Remembers the language of a request for its user and their orders, at no cost of a further command.

use crate::command::Actor;
use crate::entities::Language;
use crate::entry::Entry;
use crate::id::UserId;
use crate::outcome::{Reply, Settled};
use crate::query;
use crate::storage::store::{StoreError, Write};

impl<S: Write> Entry<'_, S> {
    pub fn note_language(&mut self, actor: &Actor) -> Result<(), StoreError> {
        if let Actor::InLanguage { language, .. } = actor
            && query::branding(self.state)?.languages().contains(language)
        {
            self.reader = Some((actor.user(), *language));
        }
        Ok(())
    }

    /// Returns the language of the current command, if it is this user's.
    pub fn language_of(&self, user: UserId) -> Option<Language> {
        self.reader.filter(|(reader, _)| *reader == Some(user)).map(|(_, language)| language)
    }

    /// Stores the noted language for the user who has changed something, or has signed in.
    pub fn keep_language(&mut self, settled: &Settled) -> Result<(), StoreError> {
        let (id, language) = match (self.reader.take(), settled) {
            (_, Ok(Reply::Unchanged)) => return Ok(()),
            (Some((_, language)), Ok(Reply::SignedIn { user, .. })) => (*user, language),
            (Some((Some(user), language)), Ok(_)) => (user, language),
            _ => return Ok(()),
        };
        self.set_language(id, language)
    }

    pub fn set_language(&mut self, id: UserId, language: Language) -> Result<(), StoreError> {
        if let Some(mut user) = self.user(id)?.filter(|user| user.tagged.language != Some(language)) {
            user.tagged.language = Some(language);
            self.put_user(id, &user);
        }
        Ok(())
    }
}
