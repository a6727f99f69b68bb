//! An organiser's profile, and the confirmation of its contact address.

use axum::extract::State;
use axum::response::Response;
use holdfast_intake::email;
use holdfast_intake::text::tidy;
use holdfast_ledger::command::{Actor, Command, Edit, ProfileEdit};
use holdfast_ledger::entities::{Permission, Profile};
use holdfast_ledger::id::UserId;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::organisers::ProfileView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};

use super::links::{Claims, TokenBody};
use super::views::{given, logo_of};
use crate::app::token::Purpose;
use crate::app::{App, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{Fresh, Limited, ReadQuery, acting, address_quota, idempotency, language, precondition};
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, changed, request};
use crate::wire::headers::{json, marked, no_content};
use crate::wire::shapes::{IdempotencyParam, Problem};

request! {
    /// A change of a profile. The first one needs `name`.
    #[schema(as = ProfileChange)]
    #[serde(rename_all = "camelCase")]
    struct ProfileBody<'a> {
        /// The name that buyers read.
        name: Change<String>,
        legal_name: Change<String>,
        /// The postal address. It may have several lines.
        address: Change<String>,
        tax_number: Change<String>,
        /// A line for receipts, such as the reason for an exemption from tax.
        tax_note: Change<String>,
        /// The language of receipts, of the box office's orders and of default names, such as `de`.
        language: Change<String>,
        /// Gets a link that confirms it, unless it is the caller's own verified address.
        contact_email: Change<String>,
        terms_url: Change<String>,
        privacy_url: Change<String>,
    }
}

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
    fn edit(&self) -> Result<ProfileEdit, ApiError> {
        let mut errors = FieldErrors::default();
        let mut text = |raw: Raw<'_>, field: &'static str, clean: fn(&str) -> String| {
            changed(raw, |raw| {
                clean(errors.optional(raw, fields::text, field, "Must be a string").unwrap_or_default().trim())
            })
        };
        let mut edit = ProfileEdit {
            name: text(self.name, "name", tidy),
            legal_name: text(self.legal_name, "legalName", tidy),
            address: text(self.address, "address", tidy_lines),
            tax_number: text(self.tax_number, "taxNumber", tidy),
            contact_email: text(self.contact_email, "contactEmail", str::to_string),
            terms_url: text(self.terms_url, "termsUrl", with_scheme),
            privacy_url: text(self.privacy_url, "privacyUrl", with_scheme),
            tax_note: text(self.tax_note, "taxNote", tidy),
            language: None,
        };
        if let Some(contact) = edit.contact_email.as_mut().filter(|contact| !contact.is_empty()) {
            match email::read(contact) {
                Ok(address) => *contact = address,
                Err(unread) => errors.add("contactEmail", "invalid", unread.message),
            }
        }
        let read = |raw| language::installed(&fields::text(raw)?);
        edit.language = changed(self.language, |raw| {
            errors.optional(raw.filter(|raw| raw.get() != r#""""#), read, "language", "Must be a language such as de")
        });
        errors.settle(Some(edit))
    }
}

fn tidy_lines(text: &str) -> String {
    text.lines().map(tidy).filter(|line| !line.is_empty()).collect::<Vec<_>>().join("\n")
}

pub(super) fn respond(seen: Reading<ProfileView>) -> Response {
    json(StatusCode::OK, &seen.value, seen.index)
}

pub(super) fn view(state: &Ledger, id: UserId) -> Result<ProfileView, StoreError> {
    let profile = query::profile(state, id)?;
    let contact_confirmed = profile.as_ref().is_some_and(|profile| profile.confirmed_contact().is_some());
    let (details, tagged) = profile.map(|profile| (profile.details, profile.tagged)).unwrap_or_default();
    Ok(ProfileView {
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
        logo: logo_of(state, id)?,
    })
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
    app.read(freshness, |state| view(state, organiser)).await.map(respond)
}

/// `PUT /api/organisers/me`: changes the profile of the organiser for whom the caller works. While the contact address
/// is not confirmed, this sends its link again, at most every ten minutes.
#[utoipa::path(
    put, path = "/api/organisers/me", tag = "organisers", security(("session" = [])), 
    params(IdempotencyParam),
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
    let request = idempotency::request_with_body(&headers, &body, |body| [b"profile", body].concat());
    let edit = body.without_read_only::<ProfileBody, ProfileView>().parse_known::<ProfileBody>()?.edit()?;
    let contact = edit.contact_email.as_ref().or(saved.as_ref().map(|saved| &saved.details.contact_email));
    if saved.as_ref().and_then(Profile::confirmed_contact).unwrap_or_default() != contact.map_or("", String::as_str) {
        address_quota::take_email_once(&app, &caller, limited, &headers).await?;
    }
    let command = Edit::Profile(edit).into_command();
    let done = idempotency::once_for(&app, &caller, &headers, &request, command).await??;
    let read = |state: &Ledger| {
        let organiser = match done.reply {
            Reply::Organiser { organiser } => organiser,
            _ => query::workplace(state, caller.principal())?,
        };
        view(state, organiser)
    };
    Ok(marked(respond(app.read_own(done.index, read).await?), done.replayed))
}

/// `POST /api/organisers/contact/confirm`: confirms a contact address with the token of its emailed link. It needs no
/// session.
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
