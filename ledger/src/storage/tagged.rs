//! Tagged, optional fields, with which new and changed commands and rows end from version 8 on.
//!
//! All other fields are stored by position, so adding one needs a new command or form. A list of tagged fields holds
//! only those that are set, in the order of their tags. Declaring another field therefore changes no stored bytes, no
//! state hash, and no hash under an idempotency key.
//!
//! An unknown tag is an error. A node that skipped the field would decide differently from one that knows it.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;

use super::codec::{self, CodecError};
use crate::version::{Feature, Version};

/// A size that most rows fit in.
const ROW_BYTES_USUAL: usize = 1_024;

/// The stored form of the fields that are set: each tag with its encoded value.
pub type TagList = Vec<(u16, ByteBuf)>;

/// A struct that [`tagged_fields!`](crate::tagged_fields) has declared.
pub trait TaggedFields: Default + Serialize + DeserializeOwned {
    /// Returns the version of the newest field that is set, or `None` if no field is.
    fn needs(&self) -> Option<Version>;
}

/// The end of a command or row that has no tagged field yet. A declared struct can replace it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NoFields(Vec<NoField>);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
enum NoField {}

/// Declares a struct of optional fields, each as `tag => name: Type, since version;`. Tags ascend, and the tag and type
/// of a released field never change.
#[macro_export]
macro_rules! tagged_fields {
    (
        $(#[$doc:meta])*
        $visibility:vis struct $name:ident {
            $($(#[$field_doc:meta])* $tag:literal => $field:ident: $type:ty, since $since:expr;)+
        }
    ) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Default, PartialEq, Eq)]
        $visibility struct $name {
            $($(#[$field_doc])* pub $field: Option<$type>,)+
        }

        const _: () = $crate::storage::tagged::check_declaration(&[$(($tag, $since)),+]);

        impl $crate::storage::tagged::TaggedFields for $name {
            fn needs(&self) -> Option<$crate::version::Version> {
                [$(self.$field.is_some().then_some($since)),+].into_iter().flatten().max()
            }
        }

        impl serde::Serialize for $name {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                let mut list = $crate::storage::tagged::TagList::new();
                $(if let Some(value) = &self.$field {
                    list.push(($tag, Vec::from($crate::storage::codec::encode(value)).into()));
                })+
                serde::Serialize::serialize(&list, serializer)
            }
        }

        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<$name, D::Error> {
                let list: $crate::storage::tagged::TagList = serde::Deserialize::deserialize(deserializer)?;
                let mut list = list.into_iter().peekable();
                let fields = $name {
                    $($field: list
                        .next_if(|(tag, _)| *tag == $tag)
                        .map(|(_, value)| $crate::storage::codec::decode(&value).map_err(serde::de::Error::custom))
                        .transpose()?,)+
                };
                match list.next() {
                    None => Ok(fields),
                    Some((tag, _)) => Err(serde::de::Error::custom(format!("tag {tag} is unknown or out of order"))),
                }
            }
        }
    };
}

pub(crate) use tagged_fields;

/// Checks the tags and versions of a struct while it is compiled.
pub const fn check_declaration(fields: &[(u16, Version)]) {
    let mut at = 0;
    while at < fields.len() {
        assert!(at == 0 || fields[at - 1].0 < fields[at].0, "tags ascend");
        assert!(Feature::TaggedFields.enabled(fields[at].1), "older versions have no tagged fields");
        at += 1;
    }
}

/// Appends a row: its last positional form, which `positional` writes, and then its tagged fields. While none of them
/// is set, the row keeps the positional form alone. So a row gets its first field without a migration.
pub fn write_row(bytes: &mut Vec<u8>, fields: &impl TaggedFields, positional: impl FnOnce(&mut Vec<u8>)) {
    let Some(form) = fields.needs() else { return positional(bytes) };
    let mut row = ByteBuf::with_capacity(ROW_BYTES_USUAL);
    positional(&mut row);
    codec::encode_as(bytes, form, &(row, fields));
}

/// Reads the output of [`write_row`].
pub fn read_row<R, F: TaggedFields>(
    bytes: &[u8],
    positional: impl FnOnce(&[u8]) -> Result<R, CodecError>,
) -> Result<(R, F), CodecError> {
    let form = codec::form(bytes)?;
    if !Feature::TaggedFields.enabled(form) {
        return Ok((positional(bytes)?, F::default()));
    }
    let (row, fields): (&[u8], F) = codec::decode_as(bytes, form)?;
    if fields.needs() != Some(form) {
        return Err(CodecError::Version { found: form });
    }
    Ok((positional(row)?, fields))
}

#[cfg(test)]
mod tests {
    use super::*;

    tagged_fields! {
        struct Earlier {
            1 => count: u8, since 8;
        }
    }

    tagged_fields! {
        struct Later {
            1 => count: u8, since 8;
            2 => is_open: bool, since 9;
        }
    }

    fn row(fields: &impl TaggedFields) -> Vec<u8> {
        let mut bytes = Vec::new();
        write_row(&mut bytes, fields, |bytes| codec::encode_into(bytes, &7u8));
        bytes
    }

    fn read<F: TaggedFields>(bytes: &[u8]) -> Result<(u8, F), CodecError> {
        read_row(bytes, codec::decode)
    }

    #[test]
    fn declaring_a_field_changes_no_stored_bytes() {
        let stored = b"\x08\x02\0\0\0\0\0\0\0\x01\x07\x01\0\0\0\0\0\0\0\x01\0\x02\0\0\0\0\0\0\0\x01\x05";
        let later = Later { count: Some(5), is_open: None };
        assert_eq!([row(&Earlier { count: Some(5) }), row(&later)], [stored; 2]);
        assert_eq!(read(stored), Ok((7, later)));
    }

    #[test]
    fn a_declared_struct_can_replace_the_empty_list() {
        assert_eq!(codec::encode(&NoFields::default()), codec::encode(&Earlier::default()));
        assert!(codec::decode::<NoFields>(&codec::encode(&Earlier { count: Some(5) })).is_err());
    }

    #[test]
    fn a_row_without_fields_keeps_its_positional_form() {
        assert_eq!(row(&Later::default()), [1, 7]);
        assert_eq!(read(&[1, 7]), Ok((7, Later::default())));
    }

    #[test]
    fn a_row_begins_with_the_version_of_its_newest_field() {
        let later = Later { count: Some(5), is_open: Some(false) };
        let mut bytes = row(&later);
        assert_eq!((bytes[0], read(&bytes)), (9, Ok((7, later))));
        assert!(read::<Earlier>(&bytes).is_err());
        bytes[0] = 10;
        assert_eq!(read::<Later>(&bytes), Err(CodecError::Version { found: 10 }));
    }

    #[test]
    fn unknown_repeated_and_unordered_tags_and_corrupt_values_are_rejected() {
        let decode = |tags: &[u16], value: &[u8]| {
            let list: TagList = tags.iter().map(|tag| (*tag, ByteBuf::from(value))).collect();
            codec::decode::<Later>(&codec::encode(&list))
        };
        assert_eq!(decode(&[2], &[1, 1]), Ok(Later { count: None, is_open: Some(true) }));
        for tags in [&[3][..], &[0, 1], &[1, 1], &[2, 1]] {
            assert!(decode(tags, &[1, 1]).is_err(), "{tags:?}");
        }
        assert!(decode(&[1], &[1, 1, 1]).is_err());
    }
}
