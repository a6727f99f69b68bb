//! Ids: 12 bytes, written as 24 lowercase hex digits, as clients of the original application expect.
//!
//! An id consists of the lineage (2 bytes), the log index (6 bytes) and the ordinal of the id within its entry (4
//! bytes), big-endian. So ids need no randomness, are equal on every node, unique, and ordered by creation. Knowing an
//! id gives no rights.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

/// The length of an encoded id.
pub const ID_BYTES: usize = 12;

/// An id of any kind. The typed ids below contain one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Id([u8; ID_BYTES]);

/// The error for a text that is not 24 lowercase hex digits.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("an id is 24 lowercase hex digits")]
pub struct IdError;

impl Id {
    /// Returns the id numbered `ordinal` of the entry at `index` in `lineage`.
    pub fn mint(lineage: u16, index: u64, ordinal: u32) -> Id {
        assert!(index < 1 << 48, "a log index fits in 48 bits");
        let mut bytes = [0; ID_BYTES];
        bytes[..2].copy_from_slice(&lineage.to_be_bytes());
        bytes[2..8].copy_from_slice(&index.to_be_bytes()[2..]);
        bytes[8..].copy_from_slice(&ordinal.to_be_bytes());
        Id(bytes)
    }

    pub fn from_bytes(bytes: [u8; ID_BYTES]) -> Id {
        Id(bytes)
    }

    pub fn as_bytes(&self) -> &[u8; ID_BYTES] {
        &self.0
    }

    /// Returns the lineage under which this id was created.
    pub fn lineage(&self) -> u16 {
        u16::from_be_bytes([self.0[0], self.0[1]])
    }

    /// Returns the log index of the entry that created this id.
    pub fn log_index(&self) -> u64 {
        let mut bytes = [0; 8];
        bytes[2..].copy_from_slice(&self.0[2..8]);
        u64::from_be_bytes(bytes)
    }

    fn with_text<T>(&self, take: impl FnOnce(&str) -> T) -> T {
        const DIGITS: &[u8; 16] = b"0123456789abcdef";
        let mut text = [0; 2 * ID_BYTES];
        for (pair, byte) in text.as_chunks_mut::<2>().0.iter_mut().zip(self.0) {
            (pair[0], pair[1]) = (DIGITS[usize::from(byte >> 4)], DIGITS[usize::from(byte & 15)]);
        }
        take(std::str::from_utf8(&text).expect("hex digits are ASCII"))
    }
}

impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.with_text(|text| f.write_str(text))
    }
}

impl fmt::Debug for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl FromStr for Id {
    type Err = IdError;

    fn from_str(text: &str) -> Result<Id, IdError> {
        if text.len() != 2 * ID_BYTES {
            return Err(IdError);
        }
        let digit = |byte: u8| match byte {
            b'0'..=b'9' => Ok(byte - b'0'),
            b'a'..=b'f' => Ok(byte - b'a' + 10),
            _ => Err(IdError),
        };
        let mut bytes = [0; ID_BYTES];
        for (byte, pair) in bytes.iter_mut().zip(text.as_bytes().as_chunks::<2>().0) {
            *byte = digit(pair[0])? << 4 | digit(pair[1])?;
        }
        Ok(Id(bytes))
    }
}

/// The bytes of an id as two integers. The [codec](crate::storage::codec) writes them as the same bytes, in two steps instead of
/// twelve. Every row has several ids.
type Parts = (u64, u32);

impl Serialize for Id {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            return self.with_text(|text| serializer.serialize_str(text));
        }
        let [a, b, c, d, e, f, g, h, last @ ..] = self.0;
        let parts: Parts = (u64::from_le_bytes([a, b, c, d, e, f, g, h]), u32::from_le_bytes(last));
        parts.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Id {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Id, D::Error> {
        if deserializer.is_human_readable() {
            String::deserialize(deserializer)?.parse().map_err(de::Error::custom)
        } else {
            let (first, last) = Parts::deserialize(deserializer)?;
            let mut bytes = [0; ID_BYTES];
            bytes[..8].copy_from_slice(&first.to_le_bytes());
            bytes[8..].copy_from_slice(&last.to_le_bytes());
            Ok(Id(bytes))
        }
    }
}

macro_rules! typed_id {
    ($($(#[$doc:meta])* $name:ident),+ $(,)?) => {$(
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
        pub struct $name(pub Id);

        impl $name {
            pub fn as_bytes(&self) -> &[u8; ID_BYTES] {
                self.0.as_bytes()
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(&self.0, f)
            }
        }

        impl FromStr for $name {
            type Err = IdError;

            fn from_str(text: &str) -> Result<$name, IdError> {
                text.parse().map($name)
            }
        }
    )+};
}

typed_id! {
    /// The id of a ticket.
    TicketId,
    /// The id of an order, which lasts from the lock to completion or cancellation.
    OrderId,
    /// The id of an account.
    UserId,
    /// The id of a user's session.
    SessionId,
    /// The id of one attempt to pay for an order.
    PaymentId,
    /// The id of a refund of tickets or of an amount.
    RefundId,
    /// The id of a place in the line for a ticket.
    PlaceId,
    /// The id of a request to set a new password or to verify an address.
    RequestId,
    /// The id of an address to which events are posted.
    WebhookId,
    /// The id of a key with which a program acts for a user.
    ApiKeyId,
    /// The id of a show.
    ShowId,
    /// The id of a production: a set of dates of one organiser.
    ProductionId,
    /// The id of a transfer of tickets.
    TransferId,
    /// The id of a resale. Its listing has a ticket id.
    ResaleId,
    /// The id of a show's job.
    JobId,
    /// The id of a category of a show.
    CategoryId,
    /// The id of a gate of a show's door.
    GateId,
    /// The id of a payout to a seller.
    PayoutId,
    /// The id of an organiser's discount.
    DiscountId,
    /// The id of a season.
    SeasonId,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_ordered_by_creation_and_round_trip() {
        let ids = [Id::mint(0, 1, 0), Id::mint(0, 1, 1), Id::mint(0, 2, 0), Id::mint(1, 1, 0)];
        assert!(ids.is_sorted());
        assert_eq!(ids[1].to_string(), "000000000000000100000001");
        assert!(ids.iter().all(|id| id.to_string().parse() == Ok(*id)));
        assert_eq!(ids[2].log_index(), 2);
    }

    #[test]
    fn the_codec_writes_the_bytes_of_an_id() {
        let id = Id::mint(0x0102, 0x0304_0506_0708, 0x090a_0b0c);
        let encoded = crate::storage::codec::encode(&id);
        assert_eq!(encoded[1..], id.as_bytes()[..]);
        assert_eq!(crate::storage::codec::decode(&encoded), Ok(id));
    }

    #[test]
    fn only_24_lowercase_hex_digits_are_an_id() {
        for bad in ["", "1", "00000000000000010000000g", "00000000000000010000000A", "0000000000000001000000001"] {
            assert_eq!(bad.parse::<Id>(), Err(IdError), "{bad}");
        }
    }
}
