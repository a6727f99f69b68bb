//! What emails say about a show that its tickets do not: the address, the doors, the end, the seller and the refund rule.

use holdfast_events::consumer::HandlerError;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::ShowId;
use holdfast_model::display::{RefundDeadline, ShowNotes};
use holdfast_model::organisers::LogoView;
use holdfast_model::shows::ShowView;
use holdfast_model::times::ms;

use super::content::EmailContent;
use super::lookup::found;
use crate::client::Signed;

pub(super) type Show = ShowView<'static>;

/// Returns `None` if the ledger does not have the show.
pub(super) async fn read_show(api: &Signed, id: ShowId) -> Result<Option<Show>, HandlerError> {
    found(api.get(&format!("/api/shows/{id}")).await)
}

/// Returns the notes for a ticket that is written at `now_ms`. Unlike on a page, the deadline names its time zone.
pub(super) fn notes(show: &Show, now_ms: u64) -> ShowNotes {
    if !show.is_organised() {
        return ShowNotes::default();
    }
    let zone = show.as_seat().zone();
    let at = |time: Rfc3339| zone.show_in_language(ms(time));
    let deadline = match show.refunds_end_at.and_then(at) {
        _ if show.refunds_ended(now_ms) => RefundDeadline::Passed,
        end => end.map_or(RefundDeadline::None, |end| RefundDeadline::At(end.to_string())),
    };
    let doors = show.doors_at.and_then(at).map(|doors| doors.clock);
    let end = show.ends_at.and_then(at).map(|end| match at(show.starts_at) {
        Some(start) if start.day == end.day => end.clock,
        _ => format!("{}, {}", end.day, end.clock),
    });
    ShowNotes::new(doors.as_deref(), show.seller_name(), &deadline, show.refund_rule.as_deref().unwrap_or_default())
        .ending(&end.unwrap_or_default())
        .lasting(Some(ms(show.starts_at)), show.ends_ms())
}

/// Returns the email with the city of each of its shows. One that carries tickets also gets their notes.
pub(super) async fn described(api: &Signed, mut content: EmailContent) -> Result<EmailContent, HandlerError> {
    let has_tickets = content.passes.as_ref().is_some_and(|passes| !passes.is_empty());
    for group in &mut content.groups {
        let Some(id) = group.show else { continue };
        if !content.shows.contains_key(&id) {
            match read_show(api, id).await {
                Ok(show) => content.shows.extend(show.map(|show| (id, show))),
                // A retry would fail in the same way, and the tickets are valid without these facts.
                Err(HandlerError::Failed(why)) => {
                    tracing::warn!("email {} lacks facts of its show: {why}", content.name)
                }
                Err(error) => return Err(error),
            }
        }
        let Some(show) = content.shows.get(&id) else { continue };
        group.venue = show.address_of(&group.venue);
        if has_tickets {
            let notes = notes(show, content.time_ms);
            group.notes = match group.own_days() {
                _ if group.is_season => notes.of_season(),
                Some(_) => notes.of_day_ticket(),
                None => notes,
            };
        }
    }
    content.reply_to = contact(&content);
    Ok(content)
}

/// Returns the confirmed contact address that the organisers of all shows in an email have in common.
fn contact(content: &EmailContent) -> Option<String> {
    let of_show = |show: Option<ShowId>| content.shows.get(&show?)?.seller.as_ref()?.contact_email.as_ref();
    let first = of_show(content.groups.first()?.show)?;
    content.groups.iter().all(|group| of_show(group.show) == Some(first)).then(|| first.clone())
}

/// Returns the name and the logo of the organiser, if all shows in an email have the same.
pub(super) fn logo(content: &EmailContent) -> Option<(&str, &LogoView)> {
    let of_show = |show: Option<ShowId>| content.shows.get(&show?)?.seller.as_ref();
    let first = of_show(content.groups.first()?.show)?;
    let is_shared = content.groups.iter().all(|group| of_show(group.show) == Some(first));
    Some((&first.name, first.logo.as_ref().filter(|_| is_shared)?))
}
