//! The first step of "Create an event": what and when. Each date becomes a draft.
//!
//! The form comes back for an additional line, and for an error. A browser does not keep a picked file meanwhile, so
//! the page carries the picture.

mod drafts;
mod lines;
pub(super) mod presets;
mod preview;
mod stock;
pub mod stock_step;
pub mod weekdays;

use self::drafts::{Drafts, check_seats, room_of};
use askama::Template;
use axum::response::Response;
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use holdfast_api::for_pages::transcode;
use holdfast_intake::moment::Zone;
use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::PICTURE_LARGE_BYTES_MAX;
use holdfast_model::bank_transfers::OwnBankAccountView;
use http::{HeaderMap, Uri};
use serde_json::{Value, json};

use self::lines::{BLOCKS, DATES, KINDS};
use super::days::DAYS;
use super::details::{self, Details, ENDS, STARTS};
use super::{bank_terms, edit_show, show};
use crate::client::error::PageError;
use crate::seller::import::off_thread;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::refusal_message::refusal_message;
use crate::ui::time_field;
use crate::ui::upload::{PictureForm, picked};
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go, sign_in_to};

/// The field with the id of the show whose tickets and picture are copied.
const LIKE: &str = "like";
/// The hidden field of "Copy as a new event".
const NEW_EVENT: &str = "newEvent";
/// The checkbox by which dates with another name stay in that show's production.
const SAME_EVENT: &str = "sameEvent";
/// The checkbox by which additional dates get the waiting room of that show.
const ROOM: &str = "waitingRoom";
/// The field with the picture of an earlier submission, in base64.
const CARRIED: &str = "carriedPicture";

#[derive(Template)]
#[template(path = "sell_show_new.html")]
struct NewPage {
    chrome: Chrome,
    form_state: FormState,
    /// The show that gets an additional date.
    like: Option<Show>,
    /// Whether that show is copied as a new event instead.
    is_copy: bool,
    /// The picked picture, in base64.
    picture: String,
    alert: String,
    /// The field with an error, which may be far down the form.
    wrong_field: String,
    key: String,
    bank_account: OwnBankAccountView,
    /// Always `false`: a new show has no buyers.
    asks_about_name: bool,
}

impl NewPage {
    async fn new(visit: &Visit, mut form_state: FormState, like: Option<Show>) -> NewPage {
        let bank_account = bank_terms::prefill(visit, &mut form_state, like.is_none()).await;
        let (chrome, (picture, alert, wrong_field)) = (Chrome::new(visit, "sell"), Default::default());
        let (asks_about_name, key) = (false, fresh_key());
        NewPage {
            is_copy: !form_state.is(NEW_EVENT, ""),
            chrome,
            form_state,
            like,
            picture,
            alert,
            wrong_field,
            key,
            bank_account,
            asks_about_name,
        }
    }

    fn rejected(mut self, error: PageError) -> Result<Response, PageError> {
        if !error.is_correctable() {
            return Err(error);
        }
        self.form_state.add_error(&error);
        let fields = fields();
        let is_in_field =
            self.form_state.errors_beside(&fields.iter().map(String::as_str).collect::<Vec<_>>()).is_empty();
        match error.field_errors.first().filter(|_| is_in_field) {
            Some(field_error) => self.wrong_field = field_error.field.clone(),
            None => self.alert = refusal_message(&error),
        }
        page(error.status, &self)
    }
}

fn fields() -> Vec<String> {
    let single = details::fields().into_iter().chain([LIKE, ROOM, NEW_EVENT, SAME_EVENT]).map(String::from);
    single.chain(DATES.field_names()).collect()
}

/// `GET /sell/shows/new`. With `like=ID`, it is filled in for additional dates of that show, and with `copy=ID` for
/// another event in its hall.
pub async fn new(visit: Visit, uri: Uri, headers: HeaderMap) -> Result<Response, PageError> {
    visit.signed_in()?;
    if let Some(id) = uri.query().and_then(|query| query.strip_prefix("copy=")) {
        let (show, details) = edit_show::saved(&visit, id).await?;
        return ok(&NewPage {
            is_copy: true,
            ..NewPage::new(&visit, details.for_next_event().form_state(false), Some(show)).await
        });
    }
    let carried = FormState::carried(&uri);
    let like = carried.as_ref().map(|form_state| form_state.value(LIKE)).or_else(|| uri.query()?.strip_prefix("like="));
    let (like, form_state) = match like.filter(|id| !id.is_empty()) {
        Some(id) => {
            edit_show::saved(&visit, id).await.map(|(show, details)| (Some(show), details.form_state(false)))?
        }
        None => (None, presets::empty_form(&visit, &headers).await),
    };
    ok(&NewPage::new(&visit, carried.unwrap_or(form_state), like).await)
}

/// `POST /sell/shows/new`: adds a line, or creates the drafts.
pub async fn create(visit: Visit, upload: PictureForm) -> Result<Response, PageError> {
    let form = upload.without(&[crate::ui::form::FILE, CARRIED]);
    // Tickets belong to the second step. A form that has them would lose them.
    if KINDS.field_names().chain(BLOCKS.field_names()).any(|name| !form.get(&name).is_empty()) {
        return Err(PageError::bad(
            "form_removed",
            "Nothing is saved. Open “Create an event” again: it asks for the tickets in its second step",
        ));
    }
    if visit.is_signed_out() {
        let fields = fields();
        let fields: Vec<&str> = fields.iter().map(String::as_str).collect();
        return Ok(go(&sign_in_to(&form.carried_to(visit.page(), &fields))));
    }
    let (like, saved) = match form.get(LIKE) {
        "" => (None, Details::default()),
        id => edit_show::saved(&visit, id).await.map(|(show, details)| (Some(show), details))?,
    };
    let mut shown = NewPage::new(&visit, form.form_state(), like).await;
    let drafts = match read(&visit, &form, &upload, &saved, &mut shown).await {
        Ok(Some(drafts)) => drafts,
        Ok(None) => return ok(&shown),
        Err(error) => return shown.rejected(error),
    };
    let mut created = Vec::new();
    match (drafts.create(&visit.api, form.get("key"), &mut created).await, created.last()) {
        (Ok(()), _) if form.get("step") == "next" && shown.like.is_none() => {
            Ok(go(&format!("/sell/shows/{}/stock", created[0])))
        }
        (Ok(()), _) => Ok(show::back(&created[0], "created")),
        (Err(error), Some(last)) if error.is_correctable() => {
            let (count, all, reason) = (created.len(), drafts.dates.len(), refusal_message(&error));
            let alert = format!("Dates saved as drafts: {count} of {all}. {reason}");
            show::with_alert(&visit, last, error.status, alert).await
        }
        (Err(error), _) if error.field_errors.iter().any(|it| it.field == DAYS) => {
            let message = "The copied day tickets are for days that this event lacks. Enter a later end, or create a new event instead";
            shown.rejected(PageError::field(ENDS, "invalid", message))
        }
        (Err(error), _) => shown.rejected(error),
    }
}

/// Returns what the form asks for, or `None` if `shown` has to be seen first. `saved` has the details of
/// the show that gets additional dates.
async fn read(
    visit: &Visit,
    form: &Form,
    upload: &PictureForm,
    saved: &Details,
    shown: &mut NewPage,
) -> Result<Option<Drafts>, PageError> {
    let picture = picture(visit, upload).await?;
    shown.picture = picture.as_ref().map(|picture| BASE64_URL_SAFE_NO_PAD.encode(picture)).unwrap_or_default();
    if !form.get("more").is_empty() {
        return Ok(None);
    }
    let zone = saved.zone_in(form)?;
    let (currency, mut first) = (presets::currency(form, &zone)?, Details::read_new(form, saved)?);
    first.0["currency"] = json!(currency.code());
    first = first.with_tax_rate(form);
    let is_renamed = shown.like.as_ref().is_some_and(|like| normalised(&like.name) != normalised(form.get("name")));
    let is_new_event = shown.is_copy || is_renamed && form.get(SAME_EVENT).is_empty();
    if is_new_event {
        first.0["productionId"] = Value::Null;
    }
    let dates = dates(form, &first, &zone)?;
    form.ask(saved.old_street(form))?;
    if let Some(like) = &shown.like {
        let plan =
            (!like.categories().is_empty()).then(|| json!({ "fromShowId": like.id, "isOtherEvent": is_new_event }));
        check_seats(like.seats() as usize, dates.len())?;
        let picture = match (picture, &like.picture) {
            // A date with timed entry shows its production's picture.
            (None, Some(theirs)) if !is_new_event && !like.is_timed() => {
                Some(visit.api.get(&theirs.large).send().await?.bytes().to_vec())
            }
            (own, _) => own,
        };
        let room =
            if like.waiting_room && !form.get(ROOM).is_empty() { Some(room_of(visit, like).await?) } else { None };
        return Ok(Some(Drafts { dates, picture, categories: Vec::new(), plan, room }));
    }
    Ok(Some(Drafts { dates, picture, ..Drafts::default() }))
}

/// Returns the picture of this or an earlier submission, checked, and small enough for a page to carry.
async fn picture(visit: &Visit, upload: &PictureForm) -> Result<Option<Vec<u8>>, PageError> {
    let Some(file) = picked(upload).filter(|_| !visit.api.is_barred()) else {
        return Ok(BASE64_URL_SAFE_NO_PAD.decode(upload.get(CARRIED)).ok().filter(|file| !file.is_empty()));
    };
    let shrink =
        move || transcode(&file).map(|it| if file.len() > PICTURE_LARGE_BYTES_MAX { it.large.0 } else { file });
    off_thread(&visit.pages, visit, shrink).await?.map(Some).map_err(|error| PageError::from(&error))
}

/// Returns the details of each date.
fn dates(form: &Form, first: &Details, zone: &Zone) -> Result<Vec<Details>, PageError> {
    let mut starts_ms = Vec::from_iter(time_field::read(form, STARTS, Some(zone), None)?);
    for [field] in DATES.filled(form) {
        let ms = time_field::read(form, &field, Some(zone), None)?;
        if ms.is_some_and(|ms| starts_ms.contains(&ms)) {
            return Err(PageError::field(&field, "invalid", "This date is listed twice"));
        }
        starts_ms.extend(ms);
    }
    Ok(starts_ms.into_iter().map(|ms| first.on(ms)).collect())
}
