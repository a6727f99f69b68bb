//! The forms of the rows. A row is written in the form of the cluster's [version](crate::version), and read in every
//! earlier form.

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::entities::{
    Admission, ApiKey, AuditRow, Bootstrap, Change, Deployment, IdempotencyRecord, LostCharge, NodeKey, Order, Payment,
    Personal, Place, Quotas, RefundRequest, Request, ServiceKey, Session, Ticket, User, Webhook,
};
use crate::event::Event;
use crate::id::{PlaceId, TicketId, UserId};
use crate::meta::Meta;
use crate::storage::codec::{self, CodecError};
use crate::version::{Feature, Version};

/// The first bytes of rows in the formats of these features.
const EXTENDED: Version = Feature::ExtendedRows.since();
const INLINE: Version = Feature::InlineIndexes.since();
const RIGHTS: Version = Feature::RightsEnd.since();

/// A value whose form may depend on the version.
pub trait Versioned: Serialize + DeserializeOwned {
    /// Appends the value in the form of `version`.
    fn write(&self, _version: Version, bytes: &mut Vec<u8>) {
        codec::encode_into(bytes, self);
    }

    /// Reads a value in any form that this build knows.
    fn read(bytes: &[u8]) -> Result<Self, CodecError> {
        codec::decode(bytes)
    }
}

/// Implements [`Versioned`] for rows that have had one form so far.
macro_rules! of_one_form {
    ($($row:ty),+ $(,)?) => {
        $(impl Versioned for $row {})+
    };
}

/// Implements the forms of rows to which one version has added fields. Their second form is the first, followed by these
/// fields.
macro_rules! of_two_forms {
    ($added:ident: $($row:ident { $($field:ident),+ $(,)? }),+ $(,)?) => {$(
        impl $row {
            /// Appends the row in the form that a shipped build writes at `version`.
            pub(crate) fn write_shipped(&self, version: Version, bytes: &mut Vec<u8>) {
                match version < $added {
                    true => codec::encode_into(bytes, self),
                    false => codec::encode_as(bytes, $added, &(self, $(&self.$field),+)),
                }
            }

            /// Reads a row in either form.
            pub(crate) fn read_shipped(bytes: &[u8]) -> Result<$row, CodecError> {
                if codec::form(bytes)? < $added {
                    return codec::decode(bytes);
                }
                let (row, $($field),+) = codec::decode_as(bytes, $added)?;
                Ok($row { $($field,)+ ..row })
            }
        }
    )+};
}

/// Implements the forms of rows to which two versions have added fields. Each form is the one
/// before, followed by the new fields.
macro_rules! of_three_forms {
    ($middle:ident, $last:ident: $($row:ident { $($second:ident),+; $($third:ident),+ }),+ $(,)?) => {$(
        impl $row {
            /// Appends the row in the form that a shipped build writes at `version`.
            pub(crate) fn write_shipped(&self, version: Version, bytes: &mut Vec<u8>) {
                match version {
                    ..$middle => codec::encode_into(bytes, self),
                    $middle..$last => codec::encode_as(bytes, $middle, &(self, $(&self.$second),+)),
                    _ => codec::encode_as(bytes, $last, &(self, $(&self.$second,)+ $(&self.$third),+)),
                }
            }

            /// Reads a row in any of its forms.
            pub(crate) fn read_shipped(bytes: &[u8]) -> Result<$row, CodecError> {
                match codec::form(bytes)? {
                    ..$middle => codec::decode(bytes),
                    $middle..$last => {
                        let (row, $($second),+) = codec::decode_as(bytes, $middle)?;
                        Ok($row { $($second,)+ ..row })
                    }
                    _ => {
                        let (row, $($second,)+ $($third),+) = codec::decode_as(bytes, $last)?;
                        Ok($row { $($second,)+ $($third,)+ ..row })
                    }
                }
            }
        }
    )+};
}

/// Implements [`Versioned`] for rows that have the forms of a shipped build.
macro_rules! as_shipped {
    ($($row:ident),+ $(,)?) => {$(
        impl Versioned for $row {
            fn write(&self, version: Version, bytes: &mut Vec<u8>) {
                self.write_shipped(version, bytes);
            }

            fn read(bytes: &[u8]) -> Result<$row, CodecError> {
                $row::read_shipped(bytes)
            }
        }
    )+};
}

of_one_form!(
    (),
    Admission,
    ApiKey,
    AuditRow,
    Bootstrap,
    Change,
    Deployment,
    IdempotencyRecord,
    LostCharge,
    NodeKey,
    Personal,
    Place,
    PlaceId,
    Quotas,
    RefundRequest,
    Request,
    ServiceKey,
    Session,
    TicketId,
    UserId,
);
of_two_forms! {
    EXTENDED:
    Event { more },
    Meta { words, payments_troubled },
    Webhook { disabled, previous },
}
of_three_forms! {
    INLINE, RIGHTS:
    User { locks; unpaid, tickets_listed },
}
of_three_forms! {
    EXTENDED, INLINE:
    Order { refunded_minor; last_changes },
    Payment { refunded_minor, refund, dispute, fault, tries, troubled; last_changes },
    Ticket { timing, details_version, refunded; last_changes },
}
as_shipped!(Event, Meta, Order, Payment, User, Webhook);
#[cfg(not(feature = "next-version"))]
as_shipped!(Ticket);
