//! An organiser's profile, and the confirmation of its contact address.

use axum::extract::State;
use axum::response::Response;
use holdfast_intake::email;
use holdfast_intake::text::tidy;
use holdfast_ledger::command::{Actor, Command};
use holdfast_ledger::entities::{Permission, Profile, ProfileDetails, ProfileFields};
use holdfast_ledger::id::UserId;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::ToSchema;

use super::links::{Claims, TokenBody};
use super::views::given;
use crate::app::token::Purpose;
use crate::app::{App, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{Fresh, Limited, ReadQuery, acting, address_quota, idempotency, language, precondition};
use crate::model::organisers::ProfileView;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Members, Raw};
use crate::wire::headers::{json, marked, no_content};
use crate::wire::shapes::{IdempotencyParam, Problem};

/// A change of a profile. The first one needs `name`.
#[derive(Deserialize, ToSchema)]
#[schema(as = ProfileChange)]
#[serde(rename_all = "camelCase")]
struct ProfileBody<'a> {
    /// The name that buyers read.
    #[serde(borrow)]
    #[schema(value_type = Option<String>)]
    name: Raw<'a>,
    #[schema(value_type = Option<String>)]
    legal_name: Raw<'a>,
    /// The postal address. It may have several lines.
    #[schema(value_type = Option<String>)]
    address: Raw<'a>,
    #[schema(value_type = Option<String>)]
    tax_number: Raw<'a>,
    /// A line for receipts, such as the reason for an exemption from tax. Requires cluster version 8.
    #[schema(value_type = Option<String>)]
    tax_note: Raw<'a>,
    /// The language of receipts, such as `de`. Requires cluster version 8.
    #[schema(value_type = Option<String>)]
    language: Raw<'a>,
    /// Gets a link that confirms it, unless it is the caller's own verified address.
    #[schema(value_type = Option<String>)]
    contact_email: Raw<'a>,
    #[schema(value_type = Option<String>)]
    terms_url: Raw<'a>,
    #[schema(value_type = Option<String>)]
    privacy_url: Raw<'a>,
}

impl Members for ProfileBody<'_> {}

/// Returns a link as people type it, with its scheme: `example.org/terms` is `https://example.org/terms`.
fn with_scheme(link: &str) -> String {
    let host = link.split('/').next().unwrap_or_default();
    match link.split_once("://") {
        Some((scheme, rest)) => format!("{}://{rest}", scheme.to_ascii_lowercase()),
        None if host.contains('.') && !host.contains([':', '@']) => format!("https://{link}"),
        None => link.to_string(),
    }
}

impl ProfileBody<'_> {
    /// Returns the clean texts. The ledger checks their bounds.
    fn details(&self) -> Result<(ProfileDetails, ProfileFields), ApiError> {
        let mut errors = FieldErrors::default();
        let mut text = |raw: Raw<'_>, field: &'static str| {
            errors.optional(raw, fields::text, field, "Must be a string").unwrap_or_default().trim().to_string()
        };
        let address = text(self.address, "address");
        let lines: Vec<String> = address.lines().map(tidy).filter(|line| !line.is_empty()).collect();
        let mut details = ProfileDetails {
            name: tidy(&text(self.name, "name")),
            legal_name: tidy(&text(self.legal_name, "legalName")),
            address: lines.join("\n"),
            tax_number: tidy(&text(self.tax_number, "taxNumber")),
            contact_email: text(self.contact_email, "contactEmail"),
            terms_url: with_scheme(&text(self.terms_url, "termsUrl")),
            privacy_url: with_scheme(&text(self.privacy_url, "privacyUrl")),
        };
        if !details.contact_email.is_empty() {
            match email::read(&details.contact_email) {
                Ok(address) => details.contact_email = address,
                Err(unread) => errors.add("contactEmail", "invalid", unread.message),
            }
        }
        let tax_note =
            errors.optional(self.tax_note, fields::text, "taxNote", "Must be a string").map(|note| tidy(&note));
        let read = |raw| language::installed(&fields::text(raw)?);
        let chosen = self.language.filter(|raw| raw.get() != r#""""#);
        let language = errors.optional(chosen, read, "language", "Must be a language such as de");
        errors.settle(Some((details, ProfileFields { tax_note, language })))
    }
}

fn respond(seen: Reading<(UserId, Option<Profile>)>) -> Response {
    json(StatusCode::OK, &view(seen.value), seen.index)
}

fn view((id, profile): (UserId, Option<Profile>)) -> ProfileView {
    let contact_confirmed = profile.as_ref().is_some_and(|profile| profile.confirmed_contact().is_some());
    let (details, tagged) = profile.map(|profile| (profile.details, profile.tagged)).unwrap_or_default();
    ProfileView {
        id,
        name: given(details.name),
        legal_name: given(details.legal_name),
        address: given(details.address),
        tax_number: given(details.tax_number),
        tax_note: tagged.tax_note,
        language: tagged.language.map(Into::into),
        contact_email: given(details.contact_email),
        contact_confirmed,
        terms_url: given(details.terms_url),
        privacy_url: given(details.privacy_url),
    }
}

/// `GET /api/organisers/me`: returns the profile of the organiser for whom the caller works. Without one it has no
/// `name`.
#[utoipa::path(
    get, path = "/api/organisers/me", tag = "organisers", security(("session" = [])), params(ReadQuery),
    responses((status = 200, description = "The profile", body = ProfileView))
)]
pub async fn show_profile(
    State(app): State<App>,
    caller: Caller,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let organiser = acting::workplace(&app, &caller, Permission::View, freshness).await?;
    app.read(freshness, |state| Ok((organiser, query::profile(state, organiser)?))).await.map(respond)
}

/// `PUT /api/organisers/me`: changes the profile of the organiser for whom the caller works. While the contact address
/// is not confirmed, this sends its link again, at most every ten minutes. Requires cluster version 7.
#[utoipa::path(
    put, path = "/api/organisers/me", tag = "organisers", security(("session" = [])), params(IdempotencyParam),
    request_body = ProfileBody, responses((status = 200, description = "The profile", body = ProfileView))
)]
pub async fn put_profile(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let organiser = acting::workplace(&app, &caller, Permission::Shows, Consistency::Linearizable).await?;
    let saved = app.read(Consistency::Stale, |state| query::profile(state, organiser)).await?.value;
    let whole = body.over::<ProfileBody, _>(&view((organiser, saved.clone())));
    let (details, mut tagged) = whole.parse_known::<ProfileBody>()?.details()?;
    if saved.as_ref().is_some_and(|saved| saved.tagged != ProfileFields::default()) {
        tagged.tax_note.get_or_insert_default();
    }
    if saved.as_ref().and_then(Profile::confirmed_contact).unwrap_or_default() != details.contact_email {
        address_quota::take_email(&app, limited).await?;
    }
    let command = match tagged == ProfileFields::default() {
        true => Command::PutProfile(Box::new(details)),
        false => Command::PutTaggedProfile { details: Box::new(details), tagged },
    };
    let done = idempotency::once_for(&app, &caller, &headers, &[b"profile", body.bytes()].concat(), command).await??;
    let read = |state: &Ledger| {
        let organiser = match done.reply {
            Reply::Organiser { organiser } => organiser,
            _ => query::workplace(state, caller.principal())?,
        };
        Ok((organiser, query::profile(state, organiser)?))
    };
    Ok(marked(respond(app.read_own(done.index, read).await?), done.replayed))
}

/// `POST /api/organisers/contact/confirm`: confirms a contact address with the token of its emailed link. It needs no
/// session. Requires cluster version 7.
#[utoipa::path(
    post, path = "/api/organisers/contact/confirm", tag = "organisers", request_body = TokenBody,
    responses(
        (status = 204, description = "Confirmed"),
        (status = 410, description = "The link was used, has expired, or is for an earlier address", body = Problem),
    )
)]
pub async fn confirm_contact(State(app): State<App>, headers: HeaderMap, body: JsonBody) -> Result<Response, ApiError> {
    precondition::check_untagged(&headers)?;
    let Claims { sub: organiser, request } = Claims::read(&app, Purpose::Contact, &body).await?;
    let done = app.propose(Actor::Anonymous, None, Command::ConfirmContact { organiser, request }).await??;
    Ok(no_content(done.index))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_host_gets_a_scheme() {
        assert_eq!(with_scheme("www.example.org/terms"), "https://www.example.org/terms");
        assert_eq!(with_scheme("HTTPS://example.org/Terms"), "https://example.org/Terms");
        for other in ["", "terms", "javascript:alert(document.domain)", "box@example.org"] {
            assert_eq!(with_scheme(other), other);
        }
    }
}
