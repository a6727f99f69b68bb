//! Emails on behalf of an organiser: an invitation to their staff, and the link that confirms their contact address. Also
//! the email with which an operator tests the mail server.

use holdfast_ledger::id::RequestId;
use holdfast_model::organisers::RoleName;
use holdfast_model::services::OrganiserLink;
use serde::de::IgnoredAny;
use serde_json::json;

use super::prelude::*;

/// Any account can name a stranger's address.
const INVITED: Template = Template::limited("staff-invited", "organisers");
const CONTACT: Template = Template::limited("confirm-contact", "organisers");
const TEST: Template = Template::unlimited("test");
pub(super) const TEMPLATES: &[Template] = &[INVITED, CONTACT, TEST];

const ENTERED: &str = "You receive this because an organiser entered this address. If you do not know them, ignore it.";

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let (event_type, Body::UserRequest(request)) = received.kind() else { return Ok(()) };
    match event_type {
        EventType::UserStaffInvited | EventType::UserContactRequested => {
            let path = format!("/api/services/organisers/{}/links/{}", request.id, request.request_id);
            // A request that was withdrawn or used meanwhile has no link.
            let Some(link) = found(mailer.api.get::<OrganiserLink>(&path).await)? else { return Ok(()) };
            let span = duration(request.expires_at.ms.saturating_sub(about.time_ms));
            mailer.send_to_address(&link.email, &with_link(about, &link, &span)).await
        }
        EventType::UserTestEmailRequested => test(mailer, about, request.id, request.request_id).await,
        _ => Ok(()),
    }
}

fn with_link(about: About<'_>, link: &OrganiserLink, span: &str) -> EmailContent {
    let OrganiserLink { email, url, organiser_name: name, role } = link;
    let Some(role) = role else {
        return EmailContent::new(CONTACT, about, format!("Is this the contact address of {name}?"), ENTERED)
            .says(format!(
                "Once you confirm it, buyers see this address, and their replies about tickets of {name} go to it."
            ))
            .says(format!("The link works once, and for {span}."))
            .leads("Confirm the address", url.clone());
    };
    let work = match role {
        RoleName::Manager => {
            "as a manager. You can then create and change their events, refund orders and see their sales"
        }
        RoleName::BoxOffice => "at the box office. You can then issue their tickets, find orders and let people in",
    };
    EmailContent::new(INVITED, about, format!("Join the staff of {name}"), ENTERED)
        .says(format!("{name} invites you to work for them {work}."))
        .says(format!("Sign in or sign up as {email} to accept. The link works once, and for {span}."))
        .leads("See the invitation", url.clone())
}

/// Makes one attempt, and records its result. The operator waits for it, so a failure is reported and not retried.
async fn test(mailer: &Mailer, about: About<'_>, operator: UserId, request: RequestId) -> Result<(), HandlerError> {
    let reason = "You receive this because you asked for it as an operator of the shop.";
    let content = EmailContent::new(TEST, about, "A test email".into(), reason)
        .says("If you read this in your inbox, the shop's emails arrive. Check that it was not filed as spam.")
        .leads("Show the checklist", format!("{}/operator", about.site));
    let failure = mailer.delivery.attempt(operator, &content).await?.err();
    let report = json!({ "failure": failure, "stored": !mailer.delivery.post.is_mail_server() });
    found(mailer.api.post::<IgnoredAny>(&format!("/api/services/test-emails/{request}"), &report).await).map(drop)
}
