//! The encoding of everything that is stored, logged or hashed: bincode 2 behind a version byte.
//!
//! bincode is no longer maintained, so this file alone names it. A compatible successor changes only this file, and
//! must produce the golden bytes in its tests. Integers have a fixed width and are little-endian, so the length of a
//! row does not depend on its numbers.

use bincode::config::{Configuration, Fixint, Limit, LittleEndian};
use bytes::Bytes;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// The first byte of every value whose form has not changed since the first [version](crate::version).
pub const FORMAT_VERSION: u8 = 1;

/// The longest value that [`decode`] accepts, in bytes. It bounds the memory that corrupt or hostile input can
/// allocate.
pub const VALUE_BYTES_MAX: usize = 16 << 20;

const CONFIG: Configuration<LittleEndian, Fixint, Limit<VALUE_BYTES_MAX>> =
    bincode::config::standard().with_fixed_int_encoding().with_limit::<VALUE_BYTES_MAX>();

/// The reason why bytes could not be decoded.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CodecError {
    #[error("it is of version {found}, which this build does not know")]
    Version { found: u8 },
    #[error("not a valid value: {0}")]
    Malformed(String),
}

/// Encodes `value`. Panics only if the serde implementation of its type fails, and none of ours does.
pub fn encode<T: Serialize>(value: &T) -> Bytes {
    let mut bytes = Vec::with_capacity(128);
    encode_into(&mut bytes, value);
    Bytes::from(bytes)
}

/// Encodes like [`encode`], but appends to `bytes`.
pub fn encode_into<T: Serialize>(bytes: &mut Vec<u8>, value: &T) {
    encode_as(bytes, FORMAT_VERSION, value);
}

/// Encodes like [`encode_into`], but writes the form that the version `form` introduced.
pub fn encode_as<T: Serialize>(bytes: &mut Vec<u8>, form: u8, value: &T) {
    bytes.push(form);
    bincode::serde::encode_into_std_write(value, bytes, CONFIG).expect("our own types encode");
}

/// Decodes the output of [`encode`]. Every byte must be used.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, CodecError> {
    decode_as(bytes, FORMAT_VERSION)
}

/// Returns the version that introduced the form of an encoded value.
pub fn form(bytes: &[u8]) -> Result<u8, CodecError> {
    bytes.first().copied().ok_or_else(|| CodecError::Malformed("empty".into()))
}

/// Decodes the output of [`encode_as`] in this form. Every byte must be used.
pub fn decode_as<'a, T: Deserialize<'a>>(bytes: &'a [u8], wanted: u8) -> Result<T, CodecError> {
    let found = form(bytes)?;
    if found != wanted {
        return Err(CodecError::Version { found });
    }
    let rest = &bytes[1..];
    let (value, used) = bincode::serde::borrow_decode_from_slice(rest, CONFIG)
        .map_err(|error| CodecError::Malformed(error.to_string()))?;
    if used != rest.len() {
        return Err(CodecError::Malformed(format!("{} bytes left over", rest.len() - used)));
    }
    Ok(value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn golden_bytes() {
        let bytes = encode(&(7u32, "ab", Some(-1i64)));
        assert_eq!(
            &bytes[..],
            b"\x01\x07\0\0\0\x02\0\0\0\0\0\0\0ab\x01\xff\xff\xff\xff\xff\xff\xff\xff",
            "stored values must stay readable"
        );
        assert_eq!(decode(&bytes), Ok((7u32, "ab".to_string(), Some(-1i64))));
    }

    #[test]
    fn rejects_other_versions_leftovers_and_huge_lengths() {
        assert_eq!(decode::<u8>(&[2, 0]), Err(CodecError::Version { found: 2 }));
        assert!(matches!(decode::<u8>(&[1, 0, 0]), Err(CodecError::Malformed(_))));
        assert!(matches!(decode::<u8>(&[]), Err(CodecError::Malformed(_))));
        let mut huge = vec![1];
        huge.extend(u64::MAX.to_le_bytes());
        assert!(matches!(decode::<String>(&huge), Err(CodecError::Malformed(_))));
    }
}
