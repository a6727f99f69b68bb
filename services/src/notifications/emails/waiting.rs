//! The email to a waiting party about tickets that other buyers resell.

use super::prelude::*;
use crate::notifications::shows::ShowFacts;

const OFFERED: Template = Template::limited("resale-offered", "reminders");
pub(super) const TEMPLATES: &[Template] = &[OFFERED];

pub(super) const WAITING: &str = "You receive this because you have joined the waiting list of this event.";

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let (EventType::UserResaleOffered, Body::User(user)) = received.kind() else { return Ok(()) };
    let Some(id) = user.show_id else { return Ok(()) };
    let Some(show) = ShowFacts::read(&mailer.api, id).await?.filter(|show| !show.is_cancelled()) else { return Ok(()) };
    let content = EmailContent::new(
        OFFERED,
        about,
        format!("Tickets for resale: {}", show.details().event_and_day()),
        WAITING,
    )
    .says("Other buyers are reselling tickets for this event. They are not held for you: the first to order gets them.")
    .says("You keep your place on the waiting list. We do not write about further resales.")
    .leads("Show the event", format!("{}/shows/{id}", about.site));
    mailer.send(user.id, &content).await
}
