//! Organisers as other routes name them: in a show, in the caller's account, and in emails.

use holdfast_language::Locale;
use holdfast_ledger::entities::{Membership, Principal, Show, User};
use holdfast_ledger::id::UserId;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::organisers::{LogoView, MembershipView, SellerView, StandingView};

use crate::app::Ledger;

pub(super) fn given(text: String) -> Option<String> {
    Some(text).filter(|text| !text.is_empty())
}

/// Returns the seller of a show's tickets, if its organiser has a profile.
pub fn seller_of(state: &Ledger, show: &Show) -> Result<Option<SellerView>, StoreError> {
    show.organiser.map_or(Ok(None), |organiser| public_profile(state, organiser))
}

/// Returns the language of a show's organiser, or else the shop's default.
pub fn organiser_locale(state: &Ledger, show: &Show) -> Result<Locale, StoreError> {
    let profile = show.organiser.map_or(Ok(None), |organiser| query::profile(state, organiser))?;
    let language = profile.and_then(|it| it.tagged.language).or(query::branding(state)?.languages().first().copied());
    Ok(language.map_or_else(Locale::english, |language| Locale::of(language.as_str())))
}

pub(super) fn logo_of(state: &Ledger, organiser: UserId) -> Result<Option<LogoView>, StoreError> {
    let logo = query::organiser_logo(state, organiser)?;
    Ok(logo.map(|logo| LogoView::new(&format!("/api/organisers/{organiser}/logo"), logo)))
}

/// Returns the part of an organiser's profile that buyers see.
pub(super) fn public_profile(state: &Ledger, organiser: UserId) -> Result<Option<SellerView>, StoreError> {
    let logo = logo_of(state, organiser)?;
    Ok(query::profile(state, organiser)?.map(|profile| {
        let contact_email = profile.confirmed_contact().map(String::from);
        let details = profile.details;
        SellerView {
            name: details.name,
            legal_name: given(details.legal_name),
            address: given(details.address),
            contact_email,
            terms_url: given(details.terms_url),
            privacy_url: given(details.privacy_url),
            logo,
        }
    }))
}

/// Returns the name by which an organiser's staff know them: that of the profile, or else their address.
pub fn name_of(state: &Ledger, organiser: UserId) -> Result<String, StoreError> {
    Ok(match query::profile(state, organiser)? {
        Some(profile) => profile.details.name,
        None => query::personal(state, organiser)?.map(|personal| personal.email).unwrap_or_default(),
    })
}

pub(super) fn membership(
    state: &Ledger,
    principal: Principal,
    (organiser, membership): (UserId, Membership),
) -> Result<MembershipView, StoreError> {
    Ok(MembershipView {
        organiser_id: organiser,
        name: name_of(state, organiser)?,
        role: membership.role.into(),
        current: query::workplace(state, principal)? == organiser,
    })
}

/// Returns what an account does as a seller. `None` for a guest, and for one that may sell, has listed nothing and
/// is on no staff.
pub fn standing(state: &Ledger, principal: Principal, user: &User) -> Result<Option<StandingView>, StoreError> {
    if user.guest.is_some() {
        return Ok(None);
    }
    let id = principal.user;
    let (memberships, may_sell) =
        (query::memberships(state, id)?, state.may_sell(query::workplace(state, principal)?)?);
    let has_listings =
        query::organiser(state, id)?.shows > 0 || !query::tickets_of_seller(state, id, None, 1)?.rows.is_empty();
    if may_sell && !has_listings && memberships.is_empty() {
        return Ok(None);
    }
    Ok(Some(StandingView {
        may_sell,
        has_listings,
        staff_of: memberships.into_iter().map(|row| membership(state, principal, row)).collect::<Result<_, _>>()?,
    }))
}
