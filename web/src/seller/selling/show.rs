//! The organiser's page of one show: its figures, tickets and picture, and the ways to all that can be done with it.

use std::collections::BTreeSet;

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_ledger::entities::Permission;
use holdfast_model::imports::EarlierImport;
use holdfast_model::organisers::ProfileView;
use http::{StatusCode, Uri};
use serde_json::{Value, json};

use super::all_dates::{self, AllDates, next_dates, other_dates};
use super::kept_seats;
use super::stats::SalesStats;
use crate::client::api::{ApiResponse, encoded};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::Form;
use crate::ui::money::Grouped;
use crate::ui::refusal_message::refusal_message;
use crate::ui::upload::{PictureForm, picked};
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go};
use crate::ui::when::MomentExt;

/// Kept seats that are counted.
const KEPT_MAX: usize = 1_000;
/// The most dates that are named as having kept their own values. The URL has their ids.
const KEPT_DATES_MAX: usize = 100;
/// The last step folds a list of more dates away.
const REVIEWED_MAX: usize = 20;
/// Begins what was done, if a change of all dates has changed the start of one.
const OWN_START: &str = "start-";

#[derive(Template)]
#[template(path = "sell_show.html")]
struct ShowPage {
    chrome: Chrome,
    show: Show,
    /// The other dates of its production. A draft has all, since they are published together.
    dates: Vec<Show>,
    /// It has more, so these are only the next ones.
    has_more_dates: bool,
    all_dates: AllDates,
    stats: SalesStats,
    earlier: Vec<EarlierImport>,
    may_undo: bool,
    admitted: Option<crate::ui::money::Count>,
    /// The page is the last step of "Create an event".
    is_review: bool,
    /// The number of seats kept back, in words. Empty if there are none.
    kept: String,
    /// The ids of the dates that have kept their own values in a change of all.
    kept_dates: String,
    /// Whether buyers pay, and get no receipts.
    lacks_profile: bool,
    /// What the receipts need and the profile lacks.
    receipts_lack: Option<&'static str>,
    /// For a draft with prices, in a shop that pays out: the fee and the delay.
    payout_terms: Option<String>,
    notice: &'static str,
    alert: String,
}

fn has_tickets(show: &Show) -> bool {
    show.counts().all().0 > 0 || show.categories().iter().any(|category| category.capacity > 0)
}

/// Returns whether a date has ended, or has begun and has no end.
fn is_over(visit: &Visit, date: &Show) -> bool {
    date.ends_at.or(date.last_entry_ends_at).unwrap_or(date.starts_at).ms().is_some_and(|ms| ms <= visit.now_ms())
}

async fn count_kept(visit: &Visit, show: &Show) -> String {
    let seats = kept_seats::read::<serde::de::IgnoredAny>(visit, show, KEPT_MAX).await;
    seats.map(|seats| seats.counted()).unwrap_or_default()
}

async fn receipts_lack(visit: &Visit, show: &Show) -> Option<&'static str> {
    show.categories().iter().find(|category| !matches!(category.tax_rate(), "" | "0"))?;
    let profile: ProfileView = visit.api.get("/api/organisers/me").uncounted().json().await.ok()?;
    match (profile.address, profile.tax_number) {
        _ if show.organiser_id != Some(profile.id) => None,
        (None, None) => Some("address and tax number"),
        (None, Some(_)) => Some("address"),
        (Some(_), None) => Some("tax number"),
        (Some(_), Some(_)) => None,
    }
}

impl ShowPage {
    async fn read(visit: &Visit, id: &str, notice: &'static str, alert: String) -> Result<ShowPage, PageError> {
        let show = own(visit, id).await?;
        let mut has_more_dates = false;
        let mut dates = match show.is_draft() {
            true => other_dates(visit, &show, 0).await?,
            false => next_dates(visit, &show, 0).await?.noting(&mut has_more_dates),
        };
        if has_more_dates {
            dates = next_dates(visit, &show, visit.now_ms()).await?.noting(&mut has_more_dates);
        }
        let all_dates = AllDates::read(visit, &show, None).await?;
        let stats = SalesStats::read(visit, std::slice::from_ref(&show)).await?;
        let kept = count_kept(visit, &show).await;
        let receipts_lack = receipts_lack(visit, &show).await;
        let has_price = show.categories().iter().any(|it| it.price.minor(show.currency) > Some(0));
        let lacks_profile = has_price && show.seller.is_none() && !show.is_cancelled();
        let terms = if show.is_draft() && has_price { crate::seller::payouts::terms(visit).await.ok() } else { None };
        Ok(ShowPage {
            payout_terms: terms.filter(|terms| terms.enabled).and_then(|terms| terms.sentence()),
            kept_dates: String::new(),
            is_review: false,
            admitted: super::stats::admitted(visit, &show).await,
            earlier: crate::seller::box_office::earlier_imports(visit, &show).await,
            may_undo: visit.may_for(show.organiser_id, Permission::Refunds),
            lacks_profile,
            chrome: Chrome::new(visit, "sell"),
            show,
            dates,
            has_more_dates,
            all_dates,
            stats,
            kept,
            receipts_lack,
            notice,
            alert,
        })
    }

    fn has_tickets(&self) -> bool {
        has_tickets(&self.show)
    }

    fn is_over(&self, date: &Show) -> bool {
        is_over(&self.chrome.visit, date)
    }

    /// Returns this date and the other drafts, the soonest first.
    fn reviewed_dates(&self) -> Vec<&Show> {
        let mut dates = self.other_drafts();
        dates.push(&self.show);
        dates.sort_by_key(|date| date.starts_at.ms());
        dates
    }

    /// Returns what a draft still lacks, each with the page that adds it.
    fn missing(&self) -> Vec<(String, String)> {
        let (show, here) = (&self.show, format!("/sell{}", self.show.path()));
        let own = [
            (!self.has_tickets(), "Tickets", "/stock"),
            (show.categories().iter().any(|it| it.capacity == 0), "Seats for every category", "/plan"),
            (show.picture.is_none(), "A picture (optional)", "#picture"),
            (show.description.is_none(), "A description (optional)", "/edit#description"),
            (
                show.categories().iter().all(|it| it.tax_rate.is_none()),
                "A tax rate, if you charge tax",
                "/edit#taxRate",
            ),
        ];
        let own =
            own.into_iter().filter(|(lacks, ..)| *lacks).map(|(_, what, page)| (what.into(), format!("{here}{page}")));
        let empty = self.dates.iter().filter(|date| date.is_draft() && self.has_tickets() && !has_tickets(date));
        own.chain(
            empty.map(|date| (format!("Tickets for {}", date.starts().local), format!("/sell{}/plan", date.path()))),
        )
        .collect()
    }

    fn is_cancelled(&self) -> bool {
        self.show.is_cancelled()
    }

    /// Returns whether another date that is not cancelled has the start and the place of this one.
    fn is_double(&self, date: &Show) -> bool {
        let is_same = |other: &Show| other.starts_at.iso() == date.starts_at.iso() && other.place() == date.place();
        self.dates
            .iter()
            .chain([&self.show])
            .any(|other| other.id != date.id && !other.is_cancelled() && is_same(other))
    }

    /// Returns the other dates that are ready to be published with this one. Of two with one start, none is.
    fn drafts(&self) -> Vec<&Show> {
        let is_ready =
            |date: &&Show| date.is_draft() && has_tickets(date) && !self.is_double(date) && !self.is_over(date);
        if self.is_double(&self.show) { Vec::new() } else { self.dates.iter().filter(is_ready).collect() }
    }

    /// Returns the drafts, this one included, that have the start of another date.
    fn doubles(&self) -> Vec<&Show> {
        [&self.show].into_iter().chain(&self.dates).filter(|date| date.is_draft() && self.is_double(date)).collect()
    }

    fn kept_dates(&self) -> Vec<&Show> {
        self.dates.iter().filter(|date| self.kept_dates.contains(&date.id.to_string())).collect()
    }

    fn other_drafts(&self) -> Vec<&Show> {
        self.dates.iter().filter(|date| date.is_draft()).collect()
    }
}

/// Returns a show that the visitor may change.
pub async fn own(visit: &Visit, id: &str) -> Result<Show, PageError> {
    visit.signed_in()?;
    let show = visit.api.show(id).await?;
    visit.check(show.organiser_id, holdfast_ledger::entities::Permission::Shows)?;
    Ok(show)
}

/// Leads to the organiser's page of a show, which reports what was `done`.
pub fn back(id: &str, done: &str) -> Response {
    go(&format!("/sell/shows/{}?done={done}", encoded(id)))
}

/// Leads to the organiser's page of a show, which reports for which dates a form was saved.
pub fn saved_for(id: &str, form: &Form, responses: &[ApiResponse]) -> Response {
    back(id, &done_for(form, responses))
}

/// Like [`saved_for`], for a form that has changed the start. Other dates keep theirs.
pub fn saved_with_start(id: &str, form: &Form, response: ApiResponse) -> Response {
    let start = if all_dates::is_chosen(form) { OWN_START } else { "" };
    back(id, &format!("{start}{}", done_for(form, &[response])))
}

fn done_for(form: &Form, responses: &[ApiResponse]) -> String {
    let bodies: Vec<Value> = responses.iter().filter_map(|response| response.json().ok()).collect();
    let kept = bodies.iter().filter_map(|body| body["keptDates"].as_array()).flatten().filter_map(Value::as_str);
    match BTreeSet::from_iter(kept).into_iter().take(KEPT_DATES_MAX).collect::<Vec<_>>().join(".").as_str() {
        "" => done_by(form).into(),
        dates => format!("kept-{dates}"),
    }
}

fn done_by<const MAX: usize>(form: &Form<MAX>) -> &'static str {
    if all_dates::is_chosen(form) { "saved-all" } else { "saved" }
}

/// `GET /sell/shows/{id}`
pub async fn overview(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let done = uri.query().and_then(|query| query.strip_prefix("done=")).unwrap_or_default();
    let notice = match uri.query() {
        _ if done.starts_with(OWN_START) => {
            "The start has changed on this date only. Change that of each other date on its own page."
        }
        Some("done=created") => "The draft is saved.",
        Some("done=saved") => "Your changes are saved.",
        Some("done=saved-all") => "Your changes are saved for all coming dates.",
        Some("done=deleted") => "The draft is deleted. This is another date of the event.",
        Some("done=prices") => "The new prices are saved.",
        Some("done=published") => "The event is published.",
        _ => "",
    };
    let kept_dates: String = done.trim_start_matches(OWN_START).strip_prefix("kept-").unwrap_or_default().into();
    let mut shown = match ShowPage::read(&visit, &id, notice, String::new()).await {
        Err(error) if error.code() == "forbidden" => return super::production::show(visit, Path(id)).await,
        shown => shown?,
    };
    if shown.has_more_dates && !kept_dates.is_empty() {
        (shown.dates, shown.has_more_dates) = (other_dates(&visit, &shown.show, 0).await?, false);
    }
    ok(&ShowPage { kept_dates, is_review: uri.query() == Some("step=review"), ..shown })
}

/// Responds with the organiser's page of a show, and the reason why something was not done.
pub async fn with_alert(visit: &Visit, id: &str, status: StatusCode, alert: String) -> Result<Response, PageError> {
    page(status, &ShowPage::read(visit, id, "", alert).await?)
}

async fn settled(
    visit: &Visit,
    id: &str,
    result: Result<ApiResponse, PageError>,
    done: &str,
) -> Result<Response, PageError> {
    match result {
        Ok(_) => Ok(back(id, done)),
        Err(error) if error.is_correctable() => with_alert(visit, id, error.status, refusal_message(&error)).await,
        Err(error) => Err(error),
    }
}

/// `POST /sell/shows/{id}/publish`: publishes the show, and the dates in the field `also`. It stops at the page of a
/// date that cannot be published. A show that is over does not keep the others from sale.
pub async fn publish(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let show = own(&visit, &id).await?;
    // Days with timed entry show the picture of the first, which buyers cannot see in a draft.
    let is_published = !is_over(&visit, &show) || show.is_timed() && !form.get("also").is_empty();
    let dates: Vec<&str> =
        is_published.then_some(id.as_str()).into_iter().chain(form.get("also").split_whitespace()).collect();
    let Some(&first) = dates.first() else {
        let alert = "This date is in the past. Change its start, or enter its end if it is under way.";
        return with_alert(&visit, &id, StatusCode::CONFLICT, alert.into()).await;
    };
    if let Err(error) = super::seller_name::ensure(&visit, &dates, form.get("organiserName")).await {
        return settled(&visit, &id, Err(error), "").await;
    }
    for date in dates {
        let result = visit.api.post(format!("/api/shows/{}/publish", encoded(date)), json!({})).send().await;
        if result.is_err() {
            return settled(&visit, date, result, "published").await;
        }
    }
    Ok(back(first, "published"))
}

/// `POST /sell/shows/{id}/delete`: deletes the drafts in the field `also`, and then this one.
pub async fn delete(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let deleted: Vec<&str> = form.get("also").split_whitespace().chain([id.as_str()]).collect();
    delete_drafts(&visit, &id, &deleted, |left| back(left, "deleted")).await
}

/// `POST /sell/shows/{id}/dates/delete`: deletes the ticked drafts.
pub async fn delete_ticked(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let ticked = form.form_state();
    let deleted: Vec<&str> = ticked.all("draft").collect();
    delete_drafts(&visit, &id, &deleted, |left| go(&format!("/sell/shows/{left}/dates"))).await
}

/// Deletes drafts of a show's production. `lead_to` gets the id of a date that is left.
async fn delete_drafts(
    visit: &Visit,
    id: &str,
    deleted: &[&str],
    lead_to: fn(&str) -> Response,
) -> Result<Response, PageError> {
    let show = own(visit, id).await?;
    let dates = other_dates(visit, &show, visit.now_ms()).await?;
    for date in deleted {
        match visit.api.delete(format!("/api/shows/{}", encoded(date))).uncounted().send().await {
            Err(error) if error.code() != "show_not_found" => return settled(visit, date, Err(error), "").await,
            _ => {}
        }
    }
    let left = [&show].into_iter().chain(&dates).map(|date| date.id.to_string()).find(|id| !deleted.contains(&&**id));
    Ok(left.map_or_else(|| go(&visit.named("/sell")), |id| lead_to(&id)))
}

/// `POST /sell/shows/{id}/picture`
pub async fn set_picture(visit: Visit, Path(id): Path<String>, form: PictureForm) -> Result<Response, PageError> {
    visit.signed_in()?;
    let path = format!("/api/shows/{}/picture{}", encoded(&id), all_dates::query(&form));
    let result = match picked(&form) {
        Some(file) => visit.api.put_file(path, file).send().await,
        None => Err(PageError::bad("required", "Choose a picture first")),
    };
    settled(&visit, &id, result, done_by(&form)).await
}

/// `POST /sell/shows/{id}/remove-picture`
pub async fn remove_picture(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let result =
        visit.api.delete(format!("/api/shows/{}/picture{}", encoded(&id), all_dates::query(&form))).send().await;
    settled(&visit, &id, result, done_by(&form)).await
}
