//! Emails about an account: requested links, and a new API key.

use holdfast_ledger::id::RequestId;
use holdfast_model::services::LinkView;
use holdfast_model::times::ms;
use serde_json::json;

use super::prelude::*;

// The routes limit requests for links, and the owner of an address must always be able to get one.
const RESET: Template = Template::unlimited("reset");
const VERIFICATION: Template = Template::unlimited("verification");
const KEY_CREATED: Template = Template::limited("key-created", "keys");
pub(super) const TEMPLATES: &[Template] = &[RESET, VERIFICATION, KEY_CREATED];

const REQUESTED: &str = "email-somebody-probably-asked-if";

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    match received.kind() {
        (EventType::UserResetRequested | EventType::UserVerificationRequested, Body::UserRequest(request)) => {
            mailer
                .locale_of(request.id, None)
                .await?
                .scope(send_link(mailer, about, request.id, request.request_id))
                .await
        }
        (EventType::UserApiKeyCreated, _) => {
            let user = UserId(about.entity);
            mailer.send(user, &mailer.locale_of(user, None).await?.with(|| key_created(about))).await
        }
        _ => Ok(()),
    }
}

/// Sends a link, which a node signs at this moment. A request that is used or expired has none.
async fn send_link(mailer: &Mailer, about: About<'_>, user: UserId, request: RequestId) -> Result<(), HandlerError> {
    let path = format!("/api/services/users/{user}/link");
    let Some(link) = found(mailer.api.post::<LinkView>(&path, &json!({ "request": request })).await)? else {
        return Ok(());
    };
    let span = duration(ms(link.expires_at).saturating_sub(about.time_ms));
    let content = match &*link.purpose {
        "reset" => EmailContent::new(RESET, about, t!("email-choose-a-new-password").into(), t!(REQUESTED))
            .says(t!("email-link-can-choose-new", duration = span))
            .leads(t!("email-choose-a-new-password"), link.url),
        "verify" => EmailContent::new(VERIFICATION, about, t!("email-is-this-your-address").into(), t!(REQUESTED))
            .says(t!("email-link-confirm-address-works", duration = span))
            .leads(t!("email-confirm-the-address"), link.url),
        other => return Err(HandlerError::Failed(format!("no email is known for a link of the purpose {other:?}"))),
    };
    mailer.send(user, &content).await
}

fn key_created(about: About<'_>) -> EmailContent {
    let reason = t!("email-account-address");
    EmailContent::new(KEY_CREATED, about, t!("email-new-api-key-account").into(), reason)
        .says(t!("email-api-key-created-account"))
        .says(t!("email-if-did-not-create"))
        .leads(t!("email-show-your-keys"), format!("{}/account", about.site))
}
