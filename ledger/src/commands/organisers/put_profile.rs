//! `PutProfile`: replaces an organiser's profile. By the organiser or a manager. Since version 7 of the cluster.
//!
//! - Only the name is required. The note about tax stays, unless `PutTaggedProfile` names one.
//! - `PutTaggedProfile` replaces the language of receipts.
//! - A new contact address is confirmed by an emailed link, unless it is the caller's own verified one.
//! - While it is not confirmed, a later command sends the link again, at most every ten minutes.
//!
//! Story: "an organiser has a profile".

use crate::email;
use crate::entities::{ContactRequest, Permission, Personal, Profile, ProfileDetails, ProfileFields};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::{RequestId, UserId};
use crate::limits::{INVITATION_TTL_MS, POSTAL_ADDRESS_CHARS_MAX, TEXT_CHARS_MAX, URL_BYTES_MAX};
use crate::outcome::{OrganiserRefusal, ProfileField, Reply};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::unicode;
use crate::validate::{is_name, is_prose, is_text};

/// The least time between two emails to one contact address.
const RESEND_AFTER_MS: u64 = 600_000;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    details: &ProfileDetails,
    fields: Option<&ProfileFields>,
) -> Decided {
    let user = caller.seller()?;
    let organiser = entry.workplace(caller, Permission::Shows)?;
    check(details)?;
    let before = entry.state.profile(organiser)?;
    let mut tagged = before.as_ref().map(|before| before.tagged.clone()).unwrap_or_default();
    tagged.language = fields.map_or(tagged.language, |fields| fields.language);
    if let Some(note) = fields.and_then(|fields| fields.tax_note.as_deref()) {
        if !is_text(note, TEXT_CHARS_MAX) {
            return Err(OrganiserRefusal::InvalidProfile(ProfileField::TaxNote).into());
        }
        tagged.tax_note = (!note.is_empty()).then(|| note.to_string());
    }
    let contact = email::folded(&details.contact_email);
    let same_contact = before.as_ref().filter(|before| email::folded(&before.details.contact_email) == contact);
    let open = same_contact.and_then(|before| before.confirmation);
    let is_confirmed = contact.is_empty()
        || same_contact.is_some_and(|before| before.confirmation.is_none())
        || is_verified_address(entry, user, &contact)?;
    let now_ms = entry.now_ms();
    let sends = !is_confirmed && open.is_none_or(|open| now_ms >= open.sent_ms + RESEND_AFTER_MS);
    let mut profile = Profile { details: details.clone(), confirmation: open.filter(|_| !is_confirmed), tagged };
    if !sends && before.as_ref() == Some(&profile) {
        return unchanged();
    }
    if sends {
        entry.count_organiser_email(organiser)?;
        // The same id keeps the links of earlier emails to this address valid.
        let id = open.map_or_else(|| RequestId(entry.mint()), |open| open.id);
        let expires_ms = now_ms + INVITATION_TTL_MS;
        profile.confirmation = Some(ContactRequest { id, sent_ms: now_ms, expires_ms });
        let mut account = entry.user_required(organiser)?;
        entry.update_user_asking(organiser, &mut account, EventType::UserContactRequested, id, expires_ms)?;
    } else {
        entry.announce_account(organiser)?;
    }
    entry.index_profile(organiser, &profile.details.name)?;
    entry.state.put(Table::Profiles, organiser.as_bytes(), &profile)?;
    Ok(Reply::Organiser { organiser })
}

fn is_verified_address<S: Write>(entry: &mut Entry<S>, user: UserId, folded: &str) -> Result<bool, StoreError> {
    let personal: Personal = entry.state.row_required(Table::Personal, user.as_bytes())?;
    Ok(entry.user_required(user)?.verified && email::folded(&personal.email) == folded)
}

fn check(details: &ProfileDetails) -> Result<(), OrganiserRefusal> {
    let checks = [
        (is_name(&details.name, TEXT_CHARS_MAX), ProfileField::Name),
        (is_text(&details.legal_name, TEXT_CHARS_MAX), ProfileField::LegalName),
        (is_prose(&details.address, POSTAL_ADDRESS_CHARS_MAX), ProfileField::Address),
        (is_text(&details.tax_number, TEXT_CHARS_MAX), ProfileField::TaxNumber),
        (details.contact_email.is_empty() || email::is_plausible(&details.contact_email), ProfileField::ContactEmail),
        (is_link_or_empty(&details.terms_url), ProfileField::TermsUrl),
        (is_link_or_empty(&details.privacy_url), ProfileField::PrivacyUrl),
    ];
    checks
        .into_iter()
        .find(|(holds, _)| !holds)
        .map_or(Ok(()), |(_, field)| Err(OrganiserRefusal::InvalidProfile(field)))
}

/// Returns whether pages can link to `url`, or it is empty. Any other scheme could run a script.
fn is_link_or_empty(url: &str) -> bool {
    let rest = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://"));
    let is_plain = url.len() <= URL_BYTES_MAX && is_text(url, URL_BYTES_MAX) && !url.contains(unicode::is_whitespace);
    url.is_empty() || (is_plain && rest.is_some_and(|rest| rest.starts_with(unicode::is_alphanumeric)))
}
