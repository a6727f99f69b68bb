//! Emails about an account: requested links, and a new API key.

use holdfast_events::wire::Time;
use holdfast_ledger::id::RequestId;
use serde::Deserialize;
use serde_json::json;

use super::prelude::*;

// The routes limit requests for links, and the owner of an address must always be able to get one.
const RESET: Template = Template::unlimited("reset");
const VERIFICATION: Template = Template::unlimited("verification");
const KEY_CREATED: Template = Template::limited("key-created", "keys");
pub(super) const TEMPLATES: &[Template] = &[RESET, VERIFICATION, KEY_CREATED];

const REQUESTED: &str = "You receive this because somebody, probably you, asked for it. If it was not you, nothing has \
    changed: you can ignore this email.";

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct LinkView {
    purpose: String,
    url: String,
    expires_at: Time,
}

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    match received.kind() {
        (EventType::UserResetRequested | EventType::UserVerificationRequested, Body::UserRequest(request)) => {
            send_link(mailer, about, request.id, request.request_id).await
        }
        (EventType::UserApiKeyCreated, _) => mailer.send(UserId(about.entity), &key_created(about)).await,
        _ => Ok(()),
    }
}

/// Sends a link, which a node signs at this moment. A request that is used or expired has none.
async fn send_link(mailer: &Mailer, about: About<'_>, user: UserId, request: RequestId) -> Result<(), HandlerError> {
    let path = format!("/api/services/users/{user}/link");
    let Some(link) = found(mailer.api.post::<LinkView>(&path, &json!({ "request": request })).await)? else {
        return Ok(());
    };
    let span = duration(link.expires_at.ms.saturating_sub(about.time_ms));
    let content = match link.purpose.as_str() {
        "reset" => EmailContent::new(RESET, about, "Choose a new password".into(), REQUESTED)
            .says(format!("With this link you can choose a new password. It works once, and for {span}."))
            .leads("Choose a new password", link.url),
        "verify" => EmailContent::new(VERIFICATION, about, "Is this your address?".into(), REQUESTED)
            .says(format!("With this link you confirm that this is your address. It works once, and for {span}."))
            .leads("Confirm the address", link.url),
        other => return Err(HandlerError::Failed(format!("no email is known for a link of the purpose {other:?}"))),
    };
    mailer.send(user, &content).await
}

fn key_created(about: About<'_>) -> EmailContent {
    let reason = "You receive this because your account has this address.";
    EmailContent::new(KEY_CREATED, about, "A new API key for your account".into(), reason)
        .says("An API key was created for your account. A program that has it can act in your name.")
        .says("If you did not create it, revoke it and change your password.")
        .leads("Show your keys", format!("{}/account", about.site))
}
