//! The statuses and messages of refusals about organisers and their staff.

use holdfast_ledger::outcome::{OrganiserRefusal, ProfileField};
use http::StatusCode;

use crate::wire::error::ApiError;

pub(super) fn status_and_message(refusal: &OrganiserRefusal) -> (StatusCode, &'static str) {
    use OrganiserRefusal::*;
    let (conflict, forbidden, gone) = (StatusCode::CONFLICT, StatusCode::FORBIDDEN, StatusCode::GONE);
    match refusal {
        SellerNotApproved => (forbidden, "Only approved accounts sell in this shop; ask its operator for approval"),
        KeyForOther => (forbidden, "This API key was created for another organiser"),
        NotOnStaff => (forbidden, "You are not on this organiser's staff"),
        AddressNotConfirmed => (forbidden, "Confirm your new address first, with the link that your account sends"),
        RoleTooLow => (forbidden, "Your role on this organiser's staff does not allow this"),
        InvalidProfile(field) => (StatusCode::BAD_REQUEST, profile_field(*field).1),
        InvitationNotFound => (StatusCode::NOT_FOUND, "This invitation was withdrawn, or replaced by a newer one"),
        InvitationExpired => (gone, "This invitation has expired; ask the organiser for a new one"),
        InvitationUsed => (gone, "This invitation was already used"),
        InvitationForOther => (forbidden, "This invitation was sent to another address; sign in with that one"),
        AlreadyStaff => (conflict, "This account already works for the organiser"),
        TooManyStaff { .. } => (conflict, "The staff is full; remove a member or an invitation first"),
        TooManyOrganisers { .. } => (conflict, "You are on the staff of too many organisers; leave one first"),
        TooManyEmails { .. } => {
            (StatusCode::TOO_MANY_REQUESTS, "Too many invitations and confirmations were sent today; retry tomorrow")
        }
        HasSoldShow { .. } => {
            (conflict, "The account has sold tickets for a coming show; cancel the show, or wait until it is over")
        }
    }
}

/// Returns a field's name in requests, and the message for an invalid value.
fn profile_field(field: ProfileField) -> (&'static str, &'static str) {
    const ONE_LINE: &str = "Use one line of at most 200 characters";
    const LINK: &str = "Enter a web address, such as https://example.org/terms";
    match field {
        ProfileField::Name => ("name", "Enter the name that buyers read, in one line of at most 200 characters"),
        ProfileField::LegalName => ("legalName", ONE_LINE),
        ProfileField::Address => ("address", "Use at most 500 characters, and no hidden ones"),
        ProfileField::TaxNumber => ("taxNumber", ONE_LINE),
        ProfileField::TaxNote => ("taxNote", ONE_LINE),
        ProfileField::ContactEmail => ("contactEmail", "Enter one email address, such as tickets@example.org"),
        ProfileField::TermsUrl => ("termsUrl", LINK),
        ProfileField::PrivacyUrl => ("privacyUrl", LINK),
    }
}

pub(super) fn field(refusal: &OrganiserRefusal) -> Option<&'static str> {
    match refusal {
        OrganiserRefusal::InvalidProfile(field) => Some(profile_field(*field).0),
        OrganiserRefusal::AlreadyStaff => Some("email"),
        _ => None,
    }
}

/// Adds the values that the caller needs next.
pub(super) fn with_members(error: ApiError, refusal: &OrganiserRefusal) -> ApiError {
    use OrganiserRefusal::*;
    match refusal {
        TooManyStaff { max } | TooManyOrganisers { max } => error.member("max", max),
        TooManyEmails { max } => error.member("max", max).retry_after(3_600),
        HasSoldShow { show } => error.member("showId", show),
        _ => error,
    }
}
