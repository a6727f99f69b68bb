//! The key of a row in memory.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::Arc;

/// The number of bytes that fit into four words together with the length. A key of two ids has 24.
const SHORT_BYTES_MAX: usize = 30;
/// The places of the words that cover a short key. The last two overlap.
const WORDS_AT: [usize; 4] = [0, 8, 16, SHORT_BYTES_MAX - 8];

/// The bytes of a key. Most keys are short and stored inline, so they cost no allocation, and comparing them follows no
/// pointer. Each changed row needs about three copies of its key, so the copies of a long key share its bytes.
#[derive(Debug, Clone)]
pub enum Key {
    Short { length: u8, bytes: [u8; SHORT_BYTES_MAX] },
    Long(Arc<[u8]>),
}

impl From<&[u8]> for Key {
    fn from(key: &[u8]) -> Key {
        if key.len() > SHORT_BYTES_MAX {
            return Key::Long(key.into());
        }
        let mut bytes = [0; SHORT_BYTES_MAX];
        bytes[..key.len()].copy_from_slice(key);
        Key::Short { length: key.len() as u8, bytes }
    }
}

impl Deref for Key {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        match self {
            Key::Short { length, bytes } => &bytes[..usize::from(*length)],
            Key::Long(bytes) => bytes,
        }
    }
}

impl Borrow<[u8]> for Key {
    fn borrow(&self) -> &[u8] {
        self
    }
}

impl PartialEq for Key {
    fn eq(&self, other: &Key) -> bool {
        **self == **other
    }
}

impl Eq for Key {}

impl PartialOrd for Key {
    fn partial_cmp(&self, other: &Key) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Key {
    /// Compares like slices of bytes. The bytes behind a short key are zero, so its words and then its length decide.
    fn cmp(&self, other: &Key) -> Ordering {
        let (Key::Short { length, bytes }, Key::Short { length: other_length, bytes: other }) = (self, other) else {
            return (**self).cmp(&**other);
        };
        for at in WORDS_AT {
            let (word, other) = (word(bytes, at), word(other, at));
            if word != other {
                return word.cmp(&other);
            }
        }
        length.cmp(other_length)
    }
}

/// Returns the eight bytes at `at` as a number that compares like them.
fn word(bytes: &[u8; SHORT_BYTES_MAX], at: usize) -> u64 {
    u64::from_be_bytes(bytes[at..at + 8].try_into().expect("eight bytes"))
}

impl Hash for Key {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (**self).hash(state);
    }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeSet, HashSet};

    use super::*;

    #[test]
    fn keys_of_every_length_are_found_and_ordered_by_their_bytes() {
        assert_eq!(size_of::<Key>(), 4 * size_of::<usize>());
        let keys: BTreeSet<Vec<u8>> =
            (0..200u8).map(|number| vec![number.wrapping_mul(37); usize::from(number) % 61]).collect();
        let ordered: BTreeSet<Key> = keys.iter().rev().map(|key| Key::from(&key[..])).collect();
        assert!(ordered.iter().map(|key| &**key).eq(keys.iter().map(|key| &key[..])));
        let hashed: HashSet<Key> = ordered.iter().cloned().collect();
        assert!(keys.iter().all(|key| ordered.contains(&key[..]) && hashed.contains(&key[..])));
        assert!(!hashed.contains(&[1][..]));
    }
}
