//! The emails to all payers and holders of a show: cancellation, move, organiser's message and reminder.
//!
//! One such change causes thousands. So they have a consumer of their own, which reads only `notice:created` and sends
//! at a fixed rate: the backlog stays in the broker, and delays no other email. Each email is written from the show as
//! it is then, and is skipped if a later change has made it untrue. That change has its own notice.

use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::consumer::Handler;
use holdfast_events::wire::types::{Notice, NoticeKind};
use holdfast_ledger::id::ShowId;
use holdfast_model::days::named_days;
use holdfast_model::display;
use holdfast_model::passes::CalendarKey;
use holdfast_model::services::AnnouncementView;
use holdfast_model::times::ms;
use tokio::sync::Mutex;
use tokio::time::Instant;
use xxhash_rust::xxh3::xxh3_64;

use super::prelude::*;
use super::seasons;
use super::waiting::WAITING;
use crate::notifications::content::{CancelledEntry, Group};
use crate::notifications::format::Details;
use crate::notifications::shows::{Show, read_show};

// Each kind has its own daily allowance, so that messages cannot use up that of a move or of the cancellation.
pub(super) const CANCELLED: Template =
    Template::limited_if_free("show-cancelled", "free-cancellations").telling_buyer(ToBuyer::Cancellation);
pub(super) const MOVED: Template = Template::limited_if_free("show-moved", "free-moves").telling_buyer(ToBuyer::Change);
pub(super) const MESSAGE: Template =
    Template::limited_if_free("show-message", "free-messages").telling_buyer(ToBuyer::Message);
pub(super) const REMINDER: Template =
    Template::limited_if_free("show-reminder", "free-show-reminders").telling_buyer(ToBuyer::Reminder);

const HOLDER: &str = "email-tickets-event";
/// The minimum interval between two notices from one instance.
const INTERVAL: Duration = Duration::from_millis(50);
/// The number of mutexes over which recipients are striped.
const READER_LOCKS: usize = 16;

/// The handler of the consumer for notices.
pub struct Notices {
    mailer: Arc<Mailer>,
    /// The earliest time for the next notice.
    next: Mutex<Instant>,
    /// One recipient's emails are written and sent one at a time, so that an earlier one cannot overtake a later one.
    readers: [Mutex<()>; READER_LOCKS],
}

impl Notices {
    pub(in crate::notifications) fn new(mailer: Arc<Mailer>) -> Notices {
        Notices { mailer, next: Mutex::new(Instant::now()), readers: Default::default() }
    }

    async fn tell(&self, received: &Received) -> Result<(), HandlerError> {
        let Body::Notice(notice) = &received.message.body else { return Ok(()) };
        let user = notice.user_id;
        let _in_turn = self.readers[xxh3_64(user.as_bytes()) as usize % READER_LOCKS].lock().await;
        self.pace().await;
        self.mailer.locale_of(user, notice.order_id).await?.scope(self.write(received, notice)).await
    }

    async fn write(&self, received: &Received, notice: &Notice) -> Result<(), HandlerError> {
        let (mailer, user) = (&*self.mailer, notice.user_id);
        let path = format!("/api/services/shows/{}/jobs/{}", notice.show_id, notice.job_id);
        let show = found(mailer.api.get::<AnnouncementView>(&path).await)?;
        let Some(show) = show.filter(|show| !show.superseded) else { return Ok(()) };
        let site = mailer.site().await?;
        let (about, now_ms) = (mailer.about(received, &site), mailer.api.now_s() * 1_000);
        let held = match notice.kind {
            NoticeKind::Move | NoticeKind::Reminder if !notice.ticket_ids.is_empty() => {
                mailer.held(user, &notice.ticket_ids).await?
            }
            _ => Vec::new(),
        };
        let tickets = if held.is_empty() { None } else { mailer.tickets(&held).await? };
        let listed =
            Purchase { is_free: notice.free, ..tickets.unwrap_or_else(|| without_tickets(&show, notice.show_id)) };
        let facts = read_show(&mailer.api, notice.show_id).await?;
        let is_change = matches!(notice.kind, NoticeKind::Move | NoticeKind::Cancellation);
        let has_season = is_change && seasons::is_for_holder(mailer, notice).await?;
        let mut content = match notice.kind {
            NoticeKind::Cancellation if notice.order_id.is_none() && notice.tickets_held == 0 => {
                let content =
                    EmailContent::new(CANCELLED, about, t!("cancelled-event", event = listed.event), t!(WAITING))
                        .says(t!("email-event-cancelled-waiting-list"));
                finish(with_message(content, &show), about, notice, listed)
            }
            NoticeKind::Cancellation => {
                let cancelled_entries =
                    calendar_entries(mailer, notice, show.details(notice.show_id), facts.as_ref()).await?;
                let content = EmailContent { cancelled_entries, ..cancelled(about, notice, &show, listed) };
                if has_season { content.says(t!("email-season-other-dates-stay")) } else { content }
            }
            NoticeKind::Move => moved(about, (notice, has_season), &show, facts.as_ref(), listed, now_ms),
            NoticeKind::Message => match &show.season {
                Some(season) => seasons::letter((MESSAGE, about), notice, (&show, season), listed),
                None => message(about, notice, &show, listed),
            },
            NoticeKind::Reminder if held.is_empty() || now_ms >= ms(show.starts_at) => return Ok(()),
            NoticeKind::Reminder => reminder(about, notice, &show, listed),
        };
        if let Some(order) = notice.order_id.filter(|_| notice.awaits_bank_transfer.is_some()) {
            let Some(for_order) = super::bank_transfers::with_deadline(mailer, content, order).await? else {
                return Ok(());
            };
            content = for_order;
        }
        content.order = notice.order_id;
        content.sellers.extend(facts.as_ref().and_then(|facts| facts.organiser_id));
        if content.sellers.is_empty() && notice.free {
            // An open show has no organiser, and each of its tickets has a seller.
            content.sellers = mailer.tickets(&notice.ticket_ids).await?.map(|it| it.sellers).unwrap_or_default();
        }
        content.shows.extend(facts.map(|facts| (notice.show_id, facts)));
        if held.is_empty() {
            return mailer.send(user, &content).await;
        }
        mailer.send_with_tickets(user, content, &held, None).await
    }

    /// Waits until the rate limit allows this notice.
    async fn pace(&self) {
        let mut next = self.next.lock().await;
        tokio::time::sleep_until(*next).await;
        *next = Instant::now() + INTERVAL;
    }
}

impl Handler for Notices {
    fn handle<'a>(&'a self, received: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>> {
        self.tell(received).boxed()
    }
}

/// Returns the entries that the recipient's calendar may have: the whole show, and each day that their tickets name.
async fn calendar_entries(
    mailer: &Mailer,
    notice: &Notice,
    whole: Details,
    show: Option<&Show>,
) -> Result<Vec<CancelledEntry>, HandlerError> {
    let Some(key) = calendar_key(mailer, notice, show).await? else { return Ok(Vec::new()) };
    let mut all = vec![whole.clone()];
    if show.is_some_and(|show| !show.day_times.is_empty())
        && let Some(tickets) = mailer.tickets(&notice.ticket_ids).await?
    {
        all.extend(tickets.groups.iter().flat_map(|group| group.days.values()).map(|day| whole.on(day)));
    }
    Ok(all.into_iter().map(|details| CancelledEntry { key: key.clone(), details }).collect())
}

/// Returns the show as a list without tickets.
fn without_tickets(show: &AnnouncementView, id: ShowId) -> Purchase {
    let details = show.details(id);
    let groups = vec![Group::of(&details)];
    Purchase {
        order: None,
        event: details.event_and_day(),
        groups,
        total: String::new(),
        is_free: false,
        sellers: Default::default(),
    }
}

/// Names the days of the day tickets in a list.
fn listed_days(listed: &Purchase) -> Option<String> {
    named_days(listed.groups.iter().flat_map(|group| group.days.values()))
}

/// Returns the key of the recipient's calendar entry, with a higher sequence than their earlier files have. An entry of
/// loose tickets is named after the first of them in its order, so it is known only for a payer.
async fn calendar_key(
    mailer: &Mailer,
    notice: &Notice,
    show: Option<&Show>,
) -> Result<Option<CalendarKey>, HandlerError> {
    if let Some(show) = show.filter(|show| show.is_organised()) {
        return Ok(Some(CalendarKey { id: display::calendar_id_of_show(notice.show_id), sequence: show.version }));
    }
    let Some(order) = notice.order_id else { return Ok(None) };
    let lines = mailer.order(order).await?.map(|order| order.ticket_ids()).unwrap_or_default();
    let Some(ticket) = lines.into_iter().find(|ticket| notice.ticket_ids.contains(ticket)) else { return Ok(None) };
    let view = read_ticket(&mailer.api, ticket).await?;
    Ok(view.map(|view| CalendarKey { id: display::calendar_id_of_ticket(order, ticket), sequence: view.version + 1 }))
}

fn begin(template: Template, about: About<'_>, notice: &Notice, title: &str, listed: &Purchase) -> EmailContent {
    let reason = if notice.order_id.is_some() { t!(BUYER) } else { t!(HOLDER) };
    EmailContent::new(template, about, format!("{title}: {}", listed.event), reason)
}

/// Adds the organiser's message, if there is one.
fn with_message(content: EmailContent, show: &AnnouncementView) -> EmailContent {
    if show.message.is_empty() { content } else { content.quotes(&*show.message) }
}

/// Adds the list, and links a holder to their tickets and anybody else to their order.
fn finish(content: EmailContent, about: About<'_>, notice: &Notice, listed: Purchase) -> EmailContent {
    let shown = listed.groups.iter().map(|group| group.lines.len()).sum::<usize>() as u32;
    let content = content.lists(listed);
    let has_more = shown > 0 && notice.tickets_held as usize > notice.ticket_ids.len();
    let content =
        if has_more { content.line(t!("further-tickets"), (notice.tickets_held - shown).to_string()) } else { content };
    match notice.order_id {
        _ if notice.tickets_held > 0 && notice.kind != NoticeKind::Cancellation => {
            let (path, opens) = (format!("/my/tickets/{}", notice.show_id), Opens::tickets(&notice.ticket_ids));
            content.leads_in(about, t!("email-show-your-tickets"), &path, opens)
        }
        Some(order) => content.leads_to_order(about, t!("email-show-the-order"), order),
        None => content.leads(t!("email-show-the-event"), format!("{}/shows/{}", about.site, notice.show_id)),
    }
}

fn cancelled(about: About<'_>, notice: &Notice, show: &AnnouncementView, listed: Purchase) -> EmailContent {
    let content =
        begin(CANCELLED, about, notice, t!("cancelled"), &listed).says(t!("email-event-cancelled-tickets-no"));
    let sums: Vec<String> = notice.refunds.iter().map(|sum| money(sum.amount, sum.currency)).collect();
    let content = match notice.order_id {
        _ if !sums.is_empty() => content.says(t!("email-refunding-card-paid-do", amount = display::list(sums))),
        None if !notice.free => content.says(t!("email-money-goes-back-person")),
        _ => content,
    };
    finish(with_message(content, show), about, notice, listed)
}

fn moved(
    about: About<'_>,
    (notice, has_season): (&Notice, bool),
    show: &AnnouncementView,
    facts: Option<&Show>,
    listed: Purchase,
    now_ms: u64,
) -> EmailContent {
    let (time, place) =
        (show.time(show.starts_at), facts.map_or(show.venue.to_string(), |facts| facts.address_of(&show.venue)));
    let news = match listed_days(&listed) {
        None => t!("email-event-now-takes-place", time, place),
        Some(days) => t!("email-event-now-begins-days", time, place, days),
    };
    let content = begin(MOVED, about, notice, t!("moved"), &listed).says(news);
    let content = match facts.and_then(|facts| facts.moved.as_ref()) {
        Some(was) => {
            let name = (was.name != show.name).then(|| t!("email-it-was-name", name = was.name));
            let start = (was.starts_at != show.starts_at).then(|| show.time(was.starts_at));
            let before = match (start, facts.and_then(Show::former_place)) {
                (Some(start), Some(place)) => Some(t!("email-on-at", start, place)),
                (Some(start), None) => Some(t!("email-it-was-on-start", start)),
                (None, place) => place.map(|place| t!("email-it-was-at-place", place)),
            };
            name.into_iter().chain(before).fold(content, EmailContent::says)
        }
        None => content,
    };
    let may_return = notice.order_id.is_some() && notice.tickets_held > 0 && !notice.free;
    let content = match show.refunds_end_at.filter(|end| may_return && now_ms < ms(*end)) {
        _ if has_season && notice.tickets_held > 0 => content.says(t!("email-season-card-stays-valid")),
        Some(end) => content.says(t!("email-if-cannot-come-ask", time = show.time(end))),
        None => content,
    };
    let content = finish(with_message(content, show), about, notice, listed);
    match notice.order_id {
        Some(order) => content.leads_to_order(about, t!("email-show-the-order"), order),
        None => content,
    }
}

fn message(about: About<'_>, notice: &Notice, show: &AnnouncementView, listed: Purchase) -> EmailContent {
    let content = begin(MESSAGE, about, notice, t!("email-from-the-organiser"), &listed);
    finish(with_message(content, show), about, notice, listed)
}

fn reminder(about: About<'_>, notice: &Notice, show: &AnnouncementView, listed: Purchase) -> EmailContent {
    let time = show.time(show.starts_at);
    let news = match listed_days(&listed) {
        None => t!("email-event-starts-on-show", time),
        Some(days) => t!("email-event-starts-days", time, days),
    };
    let content =
        begin(REMINDER, about, notice, t!("reminder"), &listed).says(news).says(t!("email-open-tickets-once-before"));
    finish(content, about, notice, listed)
}
