//! Emails about season tickets: the cards of an order that is sent again, and the organiser's letter to the payers.

use holdfast_events::wire::types::Notice;
use holdfast_model::seasons::SeasonNoticeView;
use holdfast_model::services::AnnouncementView;

use super::prelude::*;

/// Returns the email with an order's cards, as after a new one. `None` unless the user holds a season order's tickets.
pub(super) async fn resent(
    mailer: &Mailer,
    begin: impl FnOnce(String) -> EmailContent,
    about: About<'_>,
    (user, order): (UserId, OrderId),
) -> Result<Option<EmailContent>, HandlerError> {
    let Some(view) = read_order(&mailer.api, order).await? else { return Ok(None) };
    let Some(season) = &view.season else { return Ok(None) };
    let held = mailer.held(user, &Vec::from_iter(view.tickets.iter().map(|line| line.id))).await?;
    let Some(purchase) = mailer.tickets(&held).await? else { return Ok(None) };
    let content = begin(t!("email-your-tickets-event", event = season.name))
        .says(t!("email-season-use-these-cards"))
        .lists(Purchase { event: season.name.clone(), ..purchase })
        .leads_to_order(about, t!("email-show-your-tickets"), order);
    Ok(Some(mailer.with_tickets(user, content, &held, Some(order)).await?.with_cards()))
}

/// Returns the organiser's letter to a payer, which may invite them to renew. `listed` has the season's next date.
pub(super) fn letter(
    (template, about): (Template, About<'_>),
    notice: &Notice,
    (show, season): (&AnnouncementView, &SeasonNoticeView),
    mut listed: Purchase,
) -> EmailContent {
    let title = if season.renew_until.is_some() { t!("email-season-renew") } else { t!("email-from-the-organiser") };
    let content = EmailContent::new(template, about, format!("{title}: {}", season.name), t!(BUYER));
    let (content, label) = match season.renew_until {
        Some(until) => (content.says(t!("season-seats-yours-until", time = show.time(until))), t!("season-renew")),
        None => (content, t!("email-show-the-order")),
    };
    listed.event.clone_from(&season.name);
    for group in &mut listed.groups {
        (group.name, group.starts) = (season.name.clone(), String::new());
    }
    let content = content.quotes(&*show.message).lists(listed);
    match notice.order_id {
        Some(order) => content.leads_to_order(about, label, order),
        None => content,
    }
}

/// Returns whether a notice goes to the payer of a season order.
pub(super) async fn is_for_holder(mailer: &Mailer, notice: &Notice) -> Result<bool, HandlerError> {
    let Some(order) = notice.order_id else { return Ok(false) };
    Ok(read_order(&mailer.api, order).await?.is_some_and(|order| order.season.is_some()))
}
