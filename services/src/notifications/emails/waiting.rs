//! The email to a waiting party about tickets that other buyers resell.

use holdfast_events::wire::types::User;

use super::prelude::*;
use crate::notifications::shows::read_show;

const OFFERED: Template = Template::limited("resale-offered", "reminders");
pub(super) const TEMPLATES: &[Template] = &[OFFERED];

pub(super) const WAITING: &str = "email-joined-waiting-list-list-event";

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let (EventType::UserResaleOffered, Body::User(user)) = received.kind() else { return Ok(()) };
    mailer.locale_of(user.id, None).await?.scope(tell(mailer, about, user)).await
}

async fn tell(mailer: &Mailer, about: About<'_>, user: &User) -> Result<(), HandlerError> {
    let Some(id) = user.show_id else { return Ok(()) };
    let Some(show) = read_show(&mailer.api, id).await?.filter(|show| !show.is_cancelled()) else { return Ok(()) };
    let content = EmailContent::new(
        OFFERED,
        about,
        t!("email-tickets-for-resale-event", event = show.details().event_and_day()),
        t!(WAITING),
    )
    .says(t!("email-other-buyers-reselling-tickets"))
    .says(t!("email-keep-place-on-waiting"))
    .leads(t!("email-show-the-event"), format!("{}/shows/{id}", about.site));
    mailer.send(user.id, &content).await
}
