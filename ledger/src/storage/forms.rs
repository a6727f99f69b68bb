//! The forms of the rows. A row is written in the form of the cluster's [version](crate::version), and read in every
//! earlier form.

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::entities::{
    Admission, ApiKey, AuditRow, Bootstrap, Branding, Change, Customer, Deployment, DiscountCode, Gate,
    IdempotencyRecord, Issuer, LostCharge, NodeKey, Order, OrderRefund, Organiser, Payment, Personal, Picture, Place,
    Profile, Quotas, RefundChannel, RefundRequest, RefundSum, Request, Room, Sale, SaleRefund, Segment, SegmentSeats,
    ServiceKey, Session, Show, StaffMember, Stock, Ticket, User, WaitingParty, Webhook,
};
use crate::event::Event;
use crate::id::{PlaceId, RefundId, TicketId, UserId};
use crate::meta::Meta;
use crate::storage::codec::{self, CodecError};
use crate::storage::tagged::{read_row, write_row};
use crate::version::{Feature, Version};

/// The first bytes of rows in the formats of these features.
const EXTENDED: Version = Feature::ExtendedRows.since();
const ELSEWHERE: Version = Feature::PaymentsElsewhere.since();
const INLINE: Version = Feature::InlineIndexes.since();
const FAIR_ROOMS: Version = Feature::FairRooms.since();
const ORGANISER_WEBHOOKS: Version = Feature::OrganiserWebhooks.since();
const SHOWS: Version = Feature::Shows.since();
const HOLDERS: Version = Feature::HoldersAdmitted.since();
const PRICES: Version = Feature::PriceRules.since();
const REFUND_RECORDS: Version = Feature::RefundRecords.since();
const SHOP_IDS: Version = Feature::ShopIds.since();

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

/// Implements the forms of rows to which later versions have added fields. Each form is the first one, followed by the
/// listed fields. The newest form comes first.
macro_rules! of_several_forms {
    ($($row:ident { $($form:ident: $($field:ident),+;)+ })+) => {$(
        impl $row {
            /// Appends the row in the form that a shipped build writes at `version`.
            pub(crate) fn write_shipped(&self, version: Version, bytes: &mut Vec<u8>) {
                $(if version >= $form {
                    return codec::encode_as(bytes, $form, &(self, $(&self.$field),+));
                })+
                codec::encode_into(bytes, self)
            }

            /// Reads a row in any of its forms.
            pub(crate) fn read_shipped(bytes: &[u8]) -> Result<$row, CodecError> {
                let form = codec::form(bytes)?;
                $(if form >= $form {
                    let (row, $($field),+) = codec::decode_as(bytes, $form)?;
                    return Ok($row { $($field,)+ ..row });
                })+
                codec::decode(bytes)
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

/// Implements [`Versioned`] for rows that end with a field `tagged`, from the functions for their positional forms.
macro_rules! with_tagged_fields {
    ($($row:ident),+) => {
        with_tagged_fields!($($row),+: Self::write_shipped, Self::read_shipped);
    };
    ($($row:ident),+: $write:expr, $read:expr) => {$(
        impl Versioned for $row {
            fn write(&self, version: Version, bytes: &mut Vec<u8>) {
                let positional: fn(&$row, Version, &mut Vec<u8>) = $write;
                write_row(bytes, &self.tagged, |bytes| positional(self, version, bytes));
            }

            fn read(bytes: &[u8]) -> Result<$row, CodecError> {
                read_row(bytes, $read).map(|(row, tagged)| $row { tagged, ..row })
            }
        }
    )+};
}

of_one_form!(
    (),
    AuditRow,
    Bootstrap,
    Change,
    Quotas,
    NodeKey,
    Personal,
    Place,
    PlaceId,
    Request,
    ServiceKey,
    TicketId,
    UserId,
);
of_one_form!(Organiser, Picture, Sale, SaleRefund, Segment, Stock, WaitingParty);
of_one_form!(crate::entities::SectionNames, crate::entities::VenuePicture);
of_one_form!(crate::entities::Resale, crate::entities::Transfer);
of_one_form!(crate::entities::SalesSummary, crate::entities::SummaryChoice);
of_one_form!(u32, u64, i64, Vec<u8>, std::collections::BTreeMap<Vec<u8>, u32>);

of_one_form!(crate::entities::Membership);
of_one_form!(crate::entities::OrganiserEmails, crate::entities::Sellers, crate::entities::TestEmail);
of_one_form!(crate::entities::Booking, RefundSum);
of_one_form!(crate::entities::ReceiptCounter, crate::entities::ResaleTotals);
of_one_form!(crate::entities::InvitationCount, crate::entities::VisitorQuotas);
of_one_form!(String, crate::entities::Till);
of_one_form!(crate::id::OrderId, crate::entities::RefundSums, crate::entities::Takings);
of_one_form!(crate::entities::Conflict, crate::entities::DoorCounts, crate::entities::LastScan);
of_one_form!(crate::entities::Recipient, crate::entities::ShowJob);
of_one_form!(crate::entities::Advance, crate::entities::Pass, crate::entities::RankUse, crate::entities::Draw);
of_one_form!(Vec<crate::entities::FormerMailbox>);
of_one_form!(crate::id::ShowId);
of_one_form!(crate::entities::Postponement, crate::entities::ProgressRow);
of_one_form!(crate::entities::Balance, crate::entities::BalanceTotals, crate::entities::StatementRow);
of_one_form!(crate::entities::Earnings, crate::entities::ProviderTransfer);
of_one_form!(crate::entities::PayoutAccount, crate::entities::PayoutControl);
of_one_form!(crate::entities::Answers, crate::entities::PaymentMethods, crate::entities::ShopSettings);
of_one_form!(crate::entities::FaceValues, crate::entities::PreferredLeaders);
of_one_form!(crate::entities::Season, crate::entities::SeasonJob, crate::entities::SegmentBlock);
of_one_form!(crate::entities::BankAccess);
of_one_form!(crate::entities::CodeId, crate::entities::Discount);
of_one_form!((TicketId, crate::id::OrderId), crate::identity::Digest, crate::entities::LogoInfo);
of_several_forms! {
    Deployment {
        SHOP_IDS: payments_elsewhere, restored_ms, founded_ms;
        ELSEWHERE: payments_elsewhere, restored_ms;
    }
    Event {
        EXTENDED: more;
    }
    Meta {
        HOLDERS: words, payments_troubled, shows, guests_upto;
        SHOWS: words, payments_troubled, shows;
        EXTENDED: words, payments_troubled;
    }
    Order {
        HOLDERS: refunded_minor, last_changes, shows, unseen, move_seen, refunds, attempts_excused, issued, relist,
            price_ids, terms;
        SHOWS: refunded_minor, last_changes, shows, unseen, move_seen, refunds;
        INLINE: refunded_minor, last_changes;
        EXTENDED: refunded_minor;
    }
    OrderRefund {
        REFUND_RECORDS: channel, reference;
    }
    Payment {
        INLINE: refunded_minor, refund, dispute, fault, tries, troubled, last_changes;
        EXTENDED: refunded_minor, refund, dispute, fault, tries, troubled;
    }
    RefundRequest {
        SHOWS: tickets, refusal;
    }
    Room {
        FAIR_ROOMS: earlier, clock;
    }
    Show {
        REFUND_RECORDS: suspended, stored_production, extras, past;
    }
    Ticket {
        PRICES: timing, details_version, refunded, last_changes, show, allocation, identity_version, changed_after_sale,
            custody, resale_of, price_id;
        SHOWS: timing, details_version, refunded, last_changes, show, allocation, identity_version, changed_after_sale,
            custody, resale_of;
        INLINE: timing, details_version, refunded, last_changes;
        EXTENDED: timing, details_version, refunded;
    }
    User {
        SHOWS: locks, unpaid, tickets_listed, guest;
        INLINE: locks;
    }
    Webhook {
        ORGANISER_WEBHOOKS: disabled, previous, organiser;
        EXTENDED: disabled, previous;
    }
}
as_shipped!(Deployment, Event, Meta, RefundRequest, Webhook);
with_tagged_fields!(LostCharge, Order, OrderRefund, Payment, Show, User);
with_tagged_fields!(ApiKey, Branding, Issuer, Profile, StaffMember: |row, _, bytes| codec::encode_into(bytes, row), codec::decode);
with_tagged_fields!(Customer, DiscountCode, Gate, IdempotencyRecord: |row, _, bytes| codec::encode_into(bytes, row), codec::decode);
with_tagged_fields!(Admission, Session: |row, _, bytes| codec::encode_into(bytes, row), codec::decode);
as_shipped!(Room);
#[cfg(not(feature = "next-version"))]
with_tagged_fields!(Ticket);

/// A segment without a placement keeps its first form, and only a command of version 7 gives it one.
impl<Label: Serialize + DeserializeOwned> Versioned for SegmentSeats<Label> {
    fn write(&self, _version: Version, bytes: &mut Vec<u8>) {
        if self.placement == crate::entities::Placement::default() {
            return codec::encode_into(bytes, self);
        }
        codec::encode_as(bytes, Feature::SeatMaps.since(), &(self, &self.placement));
    }

    fn read(bytes: &[u8]) -> Result<Self, CodecError> {
        if codec::form(bytes)? < Feature::SeatMaps.since() {
            return codec::decode(bytes);
        }
        let (seats, placement): (Self, _) = codec::decode_as(bytes, Feature::SeatMaps.since())?;
        Ok(SegmentSeats { placement, ..seats })
    }
}

/// A refund within another row, with the fields that its own first form leaves out.
type InnerRefund = (RefundId, OrderRefund, RefundChannel, Option<String>);

impl LostCharge {
    fn write_shipped(&self, version: Version, bytes: &mut Vec<u8>) {
        if version < REFUND_RECORDS {
            return codec::encode_into(bytes, self);
        }
        let refunds: Vec<_> = self.refunds.iter().map(|(id, it)| (id, it, it.channel, &it.reference)).collect();
        codec::encode_as(bytes, REFUND_RECORDS, &(self, refunds, self.dispute));
    }

    fn read_shipped(bytes: &[u8]) -> Result<LostCharge, CodecError> {
        if codec::form(bytes)? < REFUND_RECORDS {
            return codec::decode(bytes);
        }
        let (charge, refunds, dispute): (LostCharge, Vec<InnerRefund>, _) = codec::decode_as(bytes, REFUND_RECORDS)?;
        let whole = |(id, refund, channel, reference): InnerRefund| (id, OrderRefund { channel, reference, ..refund });
        Ok(LostCharge { refunds: refunds.into_iter().map(whole).collect(), dispute, ..charge })
    }
}
