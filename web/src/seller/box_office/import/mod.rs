//! The import of tickets that were sold elsewhere, and its undoing. The preview changes nothing, and asks for the
//! number of tickets, one barcode, and an answer to each doubt. Once it is confirmed, each form does one step and returns the form for the next,
//! which the script sends by itself.

mod reading;

use askama::Template;
use axum::extract::{Path, State};
use axum::response::Response;
use holdfast_intake::sales::Topic;
use holdfast_ledger::entities::Permission;
use holdfast_model::imports::{EarlierImport, ImportDoubt, ImportProgress, ImportProof, ImportProposal, ImportedLine};
use http::StatusCode;
use serde_json::{Value, json};
use xxhash_rust::xxh3::xxh3_64;

use self::reading::{ImportForm, Names, Reading, barcode_answer};
use super::renewable::{self, Renewable};
use super::shows::read_show;
use crate::client::error::PageError;
use crate::seller::import::off_thread;
use crate::seller::selling::all_dates::other_dates;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{FILE, FormState};
use crate::ui::money::Count;
use crate::ui::state::Pages;
use crate::ui::views::Show;
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

/// The fields on which a preview depends, besides those of its [`Reading`]. The API gets the first two kinds as they are.
const TEXTS: [&str; 5] = ["encoding", "dateOrder", "decimalMark", "source", "importId"];
const FLAGS: [&str; 2] = ["assignSeats", "undo"];
const OTHERS: [&str; 5] = ["expectedTickets", "sampleBarcode", "noBarcodes", "sheet", "headerLine"];

#[derive(Template)]
#[template(path = "box_import.html")]
struct ImportPage {
    chrome: Chrome,
    show: Show,
    form: ImportForm,
    form_state: FormState,
    may_undo: bool,
    earlier: Vec<EarlierImport>,
    reading: Reading,
    proof: ImportProof,
    /// The doubts that the two questions do not answer.
    doubts: Vec<ImportDoubt>,
    faults: Vec<String>,
    renewable: Renewable,
    preview: Option<ImportProgress>,
    /// The result of the last step of a confirmed import.
    step: Option<ImportProgress>,
}

impl ImportPage {
    async fn new(visit: &Visit, id: &str, form: ImportForm) -> Result<ImportPage, PageError> {
        let show = read_show(visit, id).await?;
        visit.check(show.organiser_id, Permission::Issue)?;
        let chrome = Chrome::new(visit, back_office::ORDERS);
        let may_refund = visit.check(show.organiser_id, Permission::Refunds).is_ok();
        Ok(ImportPage {
            may_undo: may_refund,
            form_state: form.without(&[FILE, "csv"]).form_state(),
            chrome,
            show,
            form,
            earlier: Vec::new(),
            reading: Reading::default(),
            proof: ImportProof::default(),
            doubts: Vec::new(),
            faults: Vec::new(),
            renewable: Renewable::default(),
            preview: None,
            step: None,
        })
    }

    fn has_file(&self) -> bool {
        !self.form.get(FILE).is_empty() || !self.form.get("csv").is_empty()
    }

    fn is_undo(&self) -> bool {
        !self.form.get("undo").is_empty()
    }

    /// Returns a digest of the form's choices, with these fields of its reading.
    fn digest<'a>(&'a self, reading: impl Iterator<Item = (&'a str, &'a str)>) -> String {
        if self.is_undo() {
            return "undo".into();
        }
        let others = TEXTS.iter().chain(&FLAGS).chain(&OTHERS).map(|name| (*name, self.form.get(name)));
        let mut fields: Vec<_> = reading.chain(others).map(|(name, value)| (name, value.trim())).collect();
        fields.retain(|(_, value)| !value.is_empty());
        fields.sort_unstable();
        format!("{:x}", xxh3_64(json!(fields).to_string().as_bytes()))
    }

    /// Returns the choices that the page shows. Its form confirms only these.
    fn shown_reading(&self) -> String {
        self.digest(self.reading.fields())
    }

    /// Returns whether the form confirms a preview, and has changed nothing on which that depends.
    fn is_confirmed(&self) -> bool {
        let posted = self.form.fields().iter().map(|(name, value)| (name.as_str(), value.as_str()));
        self.asks_to_import()
            && self.form.get("confirmed") == self.digest(posted.filter(|(name, _)| is_of_reading(name)))
    }

    fn asks_to_import(&self) -> bool {
        !self.form.get("confirmed").is_empty() && ["again", "proposal"].iter().all(|it| self.form.get(it).is_empty())
    }

    /// Returns whether the user has pressed the button that imports, but has changed a choice since the preview.
    fn has_new_preview(&self) -> bool {
        self.preview.is_some() && self.asks_to_import() && !self.is_undo()
    }

    /// Returns the number of tickets that the user expects, which they may have typed with separators.
    fn expected(&self) -> Option<usize> {
        let typed = self.form.get("expectedTickets");
        let mut groups = typed.split([',', '.', '\'', ' ', '\u{a0}', '\u{202f}']);
        let first = groups.next()?.to_string();
        groups.try_fold(first, |digits, group| (group.len() == 3).then(|| digits + group))?.parse().ok()
    }

    fn barcode_answer(&self) -> &str {
        barcode_answer(&self.form)
    }

    fn is_answered(&self) -> bool {
        self.expected().is_some() && !self.barcode_answer().is_empty()
    }

    /// Returns whether the page offers to import.
    fn may_confirm(&self) -> bool {
        self.is_answered() && self.doubts.is_empty() && self.preview.as_ref().is_some_and(|preview| preview.left > 0)
    }

    fn fits(&self) -> bool {
        self.proof.errors().next().is_none()
    }

    /// Returns the preview's warnings, without those that the page shows beside its questions.
    fn warnings(&self) -> Vec<&String> {
        let all = self.preview.iter().flat_map(|preview| &preview.warnings);
        let asked = || self.proof.errors().chain(self.doubts.iter().map(|doubt| &doubt.text));
        all.filter(|warning| asked().all(|text| text != *warning)).collect()
    }

    /// Returns the ticket that the user compares with a real one: the scanned one, or else the first new one.
    fn compared(&self) -> Option<&ImportedLine> {
        let preview = self.preview.as_ref().filter(|_| self.may_confirm())?;
        preview.scanned.as_ref().or(preview.sample.first())
    }

    fn with_doubts(self, mut doubts: Vec<ImportDoubt>) -> ImportPage {
        let is_scanned = !self.form.get("sampleBarcode").is_empty();
        doubts.retain(|it| it.topic != Topic::Count.name() && (is_scanned || it.topic != Topic::Barcode.name()));
        ImportPage { doubts, ..self }
    }

    fn proposal_value(&self, proposal: &ImportProposal) -> String {
        json!(proposal).to_string()
    }

    /// Returns whether the page has the form for the next step. After a failure, it is another attempt.
    fn continues(&self) -> bool {
        self.step.as_ref().map_or_else(|| self.is_confirmed(), |step| step.left > 0)
    }

    /// Returns the fields that the next step repeats.
    fn carried(&self) -> impl Iterator<Item = &(String, String)> {
        let is_carried = |name: &str| {
            let own = ["notify", "confirmed", "counted", "columns", "answered"];
            is_of_reading(name) || TEXTS.iter().chain(&FLAGS).chain(&OTHERS).chain(&own).any(|known| *known == name)
        };
        self.form.fields().iter().filter(move |(name, value)| is_carried(name) && !value.is_empty())
    }

    fn shows_words(&self) -> bool {
        self.reading.words.iter().any(|column| column.is_needed() || !self.faults.is_empty())
    }

    fn has_doubts(&self) -> bool {
        !self.faults.is_empty() || !self.warnings().is_empty() || !self.fits() || !self.reading.has_names
    }

    fn count(&self, tickets: &usize) -> Count {
        Count(*tickets as u64)
    }

    fn body(&self) -> Value {
        let (form, mut body) = (&self.form, self.reading.members.clone());
        let given = |name: &str| Some(form.get(name)).filter(|value| !value.is_empty());
        match given(FILE) {
            Some(file) => body["base64"] = file.into(),
            None => body["text"] = given("importId").is_none().then(|| form.raw("csv")).into(),
        }
        for name in TEXTS {
            body[name] = given(name).into();
        }
        for name in FLAGS.into_iter().chain(["notify"]) {
            body[name] = given(name).is_some().into();
        }
        // The user has seen how both answers compare, so the import must only give what the preview has counted.
        if self.is_confirmed() {
            body["expectedTickets"] = given("counted").into();
            let confirmed = body["confirm"].as_array().cloned().unwrap_or_default();
            body["confirm"] = confirmed.into_iter().chain([json!(Topic::Barcode.name())]).collect();
        } else {
            body["expectedTickets"] = self.expected().into();
            body["sampleBarcode"] = given("sampleBarcode").into();
        }
        renewable::confirmed(form, body)
    }
}

fn is_of_reading(field: &str) -> bool {
    let is_choice = ["column", "word", "sure-"].iter().any(|kind| field.starts_with(kind));
    (is_choice && field != "columns") || ["lines", "cents", "barcodePrefix"].contains(&field)
}

/// Returns the imports that a show has tickets of. None for staff who may not import.
pub async fn earlier_imports(visit: &Visit, show: &Show) -> Vec<EarlierImport> {
    if show.is_cancelled() {
        return Vec::new();
    }
    visit.api.get(format!("/api{}/imports", show.path())).uncounted().json_or_default().await
}

async fn names(visit: &Visit, show: &Show) -> Result<Names, PageError> {
    let others = other_dates(visit, show, 0).await?;
    let dates = [show].into_iter().chain(others.iter().filter(|date| !date.is_cancelled()));
    Ok(Names {
        categories: show.categories().iter().map(|it| (it.id.to_string(), it.name.to_string())).collect(),
        dates: dates.map(|date| (date.id.to_string(), date.starts().local.to_string())).collect(),
    })
}

/// `GET /sell/shows/{id}/import`
pub async fn ask(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let shown = ImportPage::new(&visit, &id, ImportForm::default()).await?;
    ok(&ImportPage { earlier: earlier_imports(&visit, &shown.show).await, ..shown })
}

/// `POST /sell/shows/{id}/import`: previews a list of sales or its undoing, or does the next step of a confirmed one.
pub async fn send(
    State(pages): State<Pages>,
    visit: Visit,
    Path(id): Path<String>,
    form: ImportForm,
) -> Result<Response, PageError> {
    let mut shown = ImportPage::new(&visit, &id, form.clone()).await?;
    if !shown.is_undo() {
        let names = names(&visit, &shown.show).await?;
        let currency = shown.show.currency;
        shown.reading = off_thread(&pages, &visit, move || Reading::of(&form, currency, &names)).await?;
    }
    let path = format!("/api{}/issue/file?check={}", shown.show.path(), !shown.is_confirmed());
    match visit.api.post(path, shown.body()).json::<ImportProgress>().await {
        Ok(progress) if shown.is_confirmed() => ok(&ImportPage { step: Some(progress), ..shown }),
        Ok(mut progress) => {
            let shown = shown.with_doubts(std::mem::take(&mut progress.doubts));
            ok(&ImportPage { proof: progress.proof.take().unwrap_or_default(), preview: Some(progress), ..shown })
        }
        Err(error) if matches!(error.status, StatusCode::UNAUTHORIZED | StatusCode::NOT_FOUND) => Err(error),
        Err(error) => {
            let proof = error.member_as("proof").unwrap_or_default();
            let shown = shown.with_doubts(error.member_as("doubts").unwrap_or_default());
            let renewable = Renewable::of(&error);
            let faults = error.field_errors.into_iter().map(|fault| fault.message).collect();
            page(error.status, &ImportPage { faults, renewable, proof, ..shown })
        }
    }
}
