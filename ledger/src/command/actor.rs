//! The callers of commands.

use serde::{Deserialize, Serialize};

use crate::entities::{KeyHolder, Language, Service, SignedIn};
use crate::id::UserId;

/// The caller. Checked when the command is applied: an earlier ban counts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Actor {
    /// The cluster itself. Never built from a request to a public listener.
    System,
    /// A caller who is not signed in. They may sign up and sign in.
    Anonymous,
    User(SignedIn),
    Service(Service),
    /// A program that acts for a user. The API has checked the key's scopes. Since version 2 of the cluster.
    ApiKey(KeyHolder),
    /// A session whose request names its organiser. Since version 8 of the cluster.
    ForOrganiser {
        signed_in: SignedIn,
        organiser: UserId,
    },
    /// A visitor or a session whose request names its language. Since version 8 of the cluster.
    InLanguage {
        signed_in: Option<SignedIn>,
        organiser: Option<UserId>,
        language: Language,
    },
}

impl Actor {
    /// Adds the language of a request, if it is that of a visitor or a session.
    pub fn in_language(self, language: Option<Language>) -> Actor {
        let organiser = match self {
            Actor::Anonymous | Actor::User(_) => None,
            Actor::ForOrganiser { organiser, .. } => Some(organiser),
            _ => return self,
        };
        let signed_in = self.signed_in().copied();
        language.map_or(self, |language| Actor::InLanguage { signed_in, organiser, language })
    }

    /// Returns the signed-in user, if there is one.
    pub fn user(&self) -> Option<UserId> {
        match self {
            Actor::ApiKey(holder) => Some(holder.user),
            _ => self.signed_in().map(|signed_in| signed_in.user),
        }
    }

    /// Returns the actor's session, if they have one.
    pub fn signed_in(&self) -> Option<&SignedIn> {
        match self {
            Actor::User(signed_in) | Actor::ForOrganiser { signed_in, .. } => Some(signed_in),
            Actor::InLanguage { signed_in, .. } => signed_in.as_ref(),
            _ => None,
        }
    }
}
