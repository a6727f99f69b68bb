//! The reasons why a command about an organiser or their staff is rejected. Since version 7 of the cluster.

use serde::{Deserialize, Serialize};

/// Why a command about an organiser, or on their behalf, did nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum OrganiserRefusal {
    /// Only approved accounts may sell.
    SellerNotApproved,
    /// The caller is on the staff, in a role without this permission.
    RoleTooLow,
    InvalidProfile(ProfileField),
    /// The invitation was withdrawn or replaced, or its member was removed.
    InvitationNotFound,
    InvitationExpired,
    InvitationUsed,
    /// The caller's account has another address than the invited one.
    InvitationForOther,
    /// The account is the organiser's own, or on their staff.
    AlreadyStaff,
    /// The organiser has `max` members and invitations.
    TooManyStaff {
        max: u32,
    },
    /// The caller is on the staff of `max` organisers.
    TooManyOrganisers {
        max: u32,
    },
    /// The organiser has had `max` invitations and confirmations sent within a day.
    TooManyEmails {
        max: u32,
    },
    /// The account cannot be erased, because this show is still to come and has sold tickets.
    HasSoldShow {
        show: crate::id::ShowId,
    },
    /// The caller's API key is for another organiser. Since version 8 of the cluster, like the next two.
    KeyForOther,
    /// The request or its key names an organiser on whose staff the caller is not.
    NotOnStaff,
    /// The caller has changed their address to the invited one, and has not confirmed it.
    AddressNotConfirmed,
}

/// A field of a profile.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ProfileField {
    Name,
    LegalName,
    Address,
    TaxNumber,
    ContactEmail,
    TermsUrl,
    PrivacyUrl,
    TaxNote,
}
