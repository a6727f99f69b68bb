//! The form that changes a show's details.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_model::bank_transfers::OwnBankAccountView;
use http::Uri;
use serde_json::Value;

use super::all_dates::{self, AllDates};
use super::bank_terms;
use super::details::{CORRECTION, DEADLINES, Details, ENDS, FOLLOWING, STARTS, fields};
use super::show::{own, saved_for, saved_with_start};
use crate::client::api::ApiResponse;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Edits, Form, FormState, readable};
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go, sign_in_to};

#[derive(Template)]
#[template(path = "sell_show_edit.html")]
struct EditPage {
    chrome: Chrome,
    show: Show,
    form_state: FormState,
    alert: String,
    all_dates: AllDates,
    bank_account: OwnBankAccountView,
    /// Whether the form asks what a new name means for the buyers.
    asks_about_name: bool,
    /// Whether the page is the first step of "Create an event".
    is_step: bool,
}

const OTHER_EVENT: &str = "isOtherEvent";

impl EditPage {
    async fn new(
        visit: &Visit,
        show: Show,
        mut form_state: FormState,
        sent: Option<&Form>,
    ) -> Result<EditPage, PageError> {
        let all_dates = AllDates::read(visit, &show, sent).await?;
        // The other dates of a draft may be on sale.
        let asks_about_name = !show.is_draft() || (all_dates.has_others() && !all_dates.is_ticked);
        let (chrome, alert) = (Chrome::new(visit, "sell"), String::new());
        let bank_account = bank_terms::prefill(visit, &mut form_state, false).await;
        let is_step = show.is_draft() && form_state.is("step", "next");
        Ok(EditPage { chrome, show, form_state, alert, all_dates, bank_account, asks_about_name, is_step })
    }
}

/// Returns a show that the visitor organises, with all its details.
pub async fn saved(visit: &Visit, id: &str) -> Result<(Show, Details), PageError> {
    let show = own(visit, id).await?;
    let details = Details(visit.api.get(format!("/api{}", show.path())).json().await?);
    Ok((show, details))
}

fn saved_form(visit: &Visit, details: &Details) -> FormState {
    let mut form_state = details.form_state(true);
    bank_terms::propose_terms(visit, &mut form_state);
    form_state
}

/// `GET /sell/shows/{id}/edit`
pub async fn edit(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let (show, details) = saved(&visit, &id).await?;
    let mut form_state = FormState::carried(&uri).unwrap_or_else(|| saved_form(&visit, &details));
    if uri.query() == Some("step=next") {
        form_state.fill_in("step", "next");
    }
    ok(&EditPage::new(&visit, show, form_state, None).await?)
}

/// Returns the times that would keep their distance to a new start and were not edited, each with its moved value. An
/// end that followed would move the sold days of day tickets.
fn moved_times(edits: &Edits, show: &Show, saved: &Details, new: &Details) -> Vec<(&'static str, String)> {
    let (zone, from_ms, to_ms) =
        (saved.zone(), saved.ms(STARTS).unwrap_or_default(), new.ms(STARTS).unwrap_or_default());
    let follows = |name: &&str| edits.has(STARTS) && !edits.has(name) && !(*name == ENDS && show.has_day_tickets());
    let to_ms = new.zone().same_clock_in(&zone, to_ms).unwrap_or(to_ms);
    let moved = |name: &'static str| {
        let value = zone.field(zone.moved(saved.ms(name)?, from_ms, to_ms))?;
        (!["", value.as_str()].contains(&edits.form.get(name))).then_some((name, value))
    };
    FOLLOWING.into_iter().filter(follows).filter_map(moved).collect()
}

/// Rejects a change of all dates that would give the others the hour which a change of the clocks adds to this one.
fn check_length(saved: &Details, new: &Details) -> Result<(), PageError> {
    let times = |details: &Details| details.ms(STARTS).zip(details.ms(ENDS));
    let Some(((from_ms, was_ms), (to_ms, ends_ms))) = times(saved).zip(times(new)) else { return Ok(()) };
    if ends_ms == saved.zone().moved(was_ms, from_ms, to_ms) && ends_ms + from_ms != was_ms + to_ms {
        let message = "The clocks change during the old or the new date. Change this start without the other dates";
        return Err(PageError::field(STARTS, "invalid", message));
    }
    Ok(())
}

/// Saves exactly what the form shows. `proposed` gets the times that the organiser has to see first.
async fn change(
    visit: &Visit,
    (show, saved): (&Show, &Details),
    edits: &Edits,
    proposed: &mut Vec<(&'static str, String)>,
) -> Result<ApiResponse, PageError> {
    let form = &edits.form;
    edits.check_with(|name, value| DEADLINES.iter().find_map(|deadline| deadline.label_of(name, value)))?;
    let new = Details::read_change(form, saved)?;
    let moved = moved_times(edits, show, saved, &new);
    let question = |(name, _): &(&str, String)| {
        let message = format!("Moved with the start, from {}. If that is right, save again", readable(form.get(name)));
        (name.to_string(), message)
    };
    if let Err(error) = form.ask(moved.iter().map(question).chain(saved.old_street(form))) {
        proposed.extend(moved.into_iter().filter(|(name, _)| error.field_errors.iter().any(|it| it.field == *name)));
        return Err(error);
    }
    if all_dates::is_chosen(form) {
        check_length(saved, &new)?;
    }
    let Details(mut body) = new;
    body[OTHER_EVENT] = (!form.get(OTHER_EVENT).is_empty()).into();
    body[CORRECTION] = (!form.get(CORRECTION).is_empty()).into();
    visit.api.patch(format!("/api{}{}", show.path(), all_dates::query(form)), body).matching(show.version).send().await
}

/// `POST /sell/shows/{id}/edit`
pub async fn save(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    if visit.is_signed_out() {
        return Ok(go(&sign_in_to(&form.carried_to(visit.page(), &fields()))));
    }
    let (show, details) = saved(&visit, &id).await?;
    let edits = form.edits_with_group(&saved_form(&visit, &details), &["venue", "city", "address"]);
    let (form, mut proposed) = (&edits.form, Vec::new());
    let result = change(&visit, (&show, &details), &edits, &mut proposed).await;
    match result {
        Ok(_) if form.get("step") == "next" => Ok(go(&format!("/sell{}/stock", show.path()))),
        Ok(response) if response.json::<Value>()?[STARTS] != details.0[STARTS] => {
            Ok(saved_with_start(&id, form, response))
        }
        Ok(response) => Ok(saved_for(&id, form, &[response])),
        Err(error) if error.is_correctable() => {
            let mut form_state = form.refused(&error);
            for (name, value) in proposed {
                form_state.fill_in(name, &value);
            }
            let alert =
                if form_state.errors_beside(&fields()).is_empty() { String::new() } else { refusal_message(&error) };
            page(error.status, &EditPage { alert, ..EditPage::new(&visit, show, form_state, Some(form)).await? })
        }
        Err(error) => Err(error),
    }
}
