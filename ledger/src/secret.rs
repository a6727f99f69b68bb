//! A value that the log must hold, and that nothing may print.

use std::fmt;
use std::ops::Deref;

use serde::{Deserialize, Serialize};

/// A password hash, a token, a code, a URL that contains one, or a buyer's private answer.
///
/// It is stored and sent exactly as its content is. `Debug` prints `(hidden)`, and there is no `Display`.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Secret<T = String>(pub T);

impl<T> fmt::Debug for Secret<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("(hidden)")
    }
}

impl<T: Deref> Deref for Secret<T> {
    type Target = T::Target;

    fn deref(&self) -> &T::Target {
        &self.0
    }
}

impl<T> From<T> for Secret<T> {
    fn from(content: T) -> Secret<T> {
        Secret(content)
    }
}

impl From<&str> for Secret {
    fn from(text: &str) -> Secret {
        Secret(text.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::codec::encode;

    #[test]
    fn a_secret_is_stored_as_its_content() {
        assert_eq!(encode(&Some(Secret("hunter2"))), encode(&Some("hunter2")));
        assert_eq!(encode(&Secret([7_u8; 32])), encode(&[7_u8; 32]));
    }
}
