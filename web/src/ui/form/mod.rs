//! Forms: the fields that were sent, and the form that is shown again if they were rejected.

mod doubts;
mod edits;

use std::sync::Arc;

use axum::body::Body;
use axum::extract::{FromRequest, Multipart, Query, Request};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use bytes::Bytes;
use holdfast_api::for_pages::body::{self, BODY_BYTES_MAX};
use holdfast_api::for_pages::csrf;
use holdfast_api::for_pages::session::Identity;
use holdfast_language::t;
use http::{HeaderMap, Uri, header};
use xxhash_rust::xxh3::xxh3_64;

pub use self::edits::{Edits, readable};
use super::state::Pages;
use super::visit::{Fields, Visit};
use crate::client::api::query;
use crate::client::error::{FieldError, PageError};

/// The longest URL that carries what was typed, in bytes.
const CARRIED_BYTES_MAX: usize = 6_000;
/// The field by which such a URL is recognised.
pub const KEPT: &str = "kept";
/// Its value if the visitor has typed the others.
pub const TYPED: &str = "1";

/// The field with a file that was picked, in base64 (RFC 4648, 5), so that a later form can carry it.
pub const FILE: &str = "file";

/// A form of at most `MAX` bytes. Its token was checked: if it is out of date, the visit may write nothing.
#[derive(Clone, Default)]
pub struct Form<const MAX: usize = BODY_BYTES_MAX>(Fields);

impl<const MAX: usize> Form<MAX> {
    /// Returns the first field of this name, trimmed; empty if there is none.
    pub fn get(&self, name: &str) -> &str {
        self.raw(name).trim()
    }

    /// Returns the first field of this name as it was typed.
    pub fn raw(&self, name: &str) -> &str {
        self.0.iter().find(|(field, _)| field == name).map_or("", |(_, value)| value)
    }

    /// Returns the form's idempotency key for the fields whose names start with one of `names`. The same form with
    /// another choice is another request.
    pub fn key_for(&self, names: &[&str]) -> String {
        if self.get("key").is_empty() {
            return String::new();
        }
        let chosen = self.0.iter().filter(|(name, _)| names.iter().any(|prefix| name.starts_with(prefix)));
        let chosen: Vec<&str> = chosen.map(|(_, value)| value.trim()).collect();
        format!("{}-{:016x}", self.get("key"), xxh3_64(chosen.join("\n").as_bytes()))
    }

    /// Returns its fields, in order.
    pub fn fields(&self) -> &Fields {
        &self.0
    }

    /// Returns the form with these fields alone.
    pub fn only(&self, names: &[&str]) -> Form<MAX> {
        let kept = self.0.iter().filter(|(name, _)| names.contains(&name.as_str()));
        Form(Arc::new(kept.cloned().collect()))
    }

    /// Returns the form without these fields, which hold its files.
    pub fn without(&self, names: &[&str]) -> Form {
        let kept = self.0.iter().filter(|(name, _)| !names.contains(&name.as_str()));
        Form(Arc::new(kept.cloned().collect()))
    }

    /// Returns the form to be shown again, with everything but secrets.
    pub fn form_state(&self) -> FormState {
        let shown = self.0.iter().filter(|(name, _)| !is_secret(name));
        FormState { values: shown.cloned().collect(), field_errors: Vec::new() }
    }

    /// Returns the form to be shown again, with the field errors of `error`. A field with a card number comes back empty.
    pub fn refused(&self, error: &PageError) -> FormState {
        let has_card =
            |field_error: &FieldError, name: &str| field_error.code == "raw_card_number" && field_error.field == name;
        let mut form_state = self.form_state();
        form_state.values.retain(|(name, _)| !error.field_errors.iter().any(|field_error| has_card(field_error, name)));
        FormState { field_errors: error.field_errors.clone(), ..form_state }
    }

    /// Returns the URL of `page` with these fields in it, so that they are there again after a sign-in. Leaves them out
    /// if they are too long for a URL.
    pub fn carried_to(&self, page: &str, fields: &[&str]) -> String {
        let carried = self.0.iter().filter(|(name, _)| name == edits::OPENED || fields.contains(&name.as_str()));
        let mut pairs: Vec<(&str, &str)> = carried.map(|(name, value)| (name.as_str(), value.trim())).collect();
        pairs.push((KEPT, TYPED));
        let carried = format!("{page}{}", query(&pairs));
        if carried.len() > CARRIED_BYTES_MAX { page.to_string() } else { carried }
    }
}

impl<const MAX: usize> FromRequest<Pages> for Form<MAX> {
    type Rejection = PageError;

    async fn from_request(request: Request, pages: &Pages) -> Result<Form<MAX>, PageError> {
        let (parts, body) = request.into_parts();
        let bytes: Bytes = body::read(body, MAX).await.map_err(|fault| PageError::from(&fault))?;
        let (headers, identity) = (parts.headers.clone(), parts.extensions.get::<Identity>().cloned());
        let visit = Visit::of(&parts.extensions);
        let whole = Request::from_parts(parts, Body::from(bytes));
        let fields = match is_multipart(&headers) {
            true => multipart(whole).await,
            false => axum::Form::from_request(whole, &()).await.ok().map(|axum::Form(fields)| fields),
        };
        let unread = || PageError::bad("malformed_form", t!("failure-form-could-not-read"));
        let fields = fields.ok_or_else(unread)?;
        let form = Form(Arc::new(fields));
        if let Ok(organiser) = form.get(super::workplace::FIELD).parse() {
            visit.api.act_for(Some(organiser));
        }
        let identity = identity.unwrap_or(Identity::Anonymous);
        if let Err(fault) = csrf::check(&pages.app, &identity, &headers, form.get(csrf::FIELD)).await {
            let error = PageError::from(&fault);
            if !error.is_out_of_date() {
                return Err(error);
            }
            let has_cookies = headers.contains_key(header::COOKIE);
            visit.api.bar(if has_cookies { PageError::out_of_date() } else { PageError::without_cookies() });
            return Ok(form);
        }
        // Only a form of this site is offered again. A visit has one form, so a second reading would have the same
        // fields.
        let _ = visit.sent.set(form.0.clone());
        Ok(form)
    }
}

/// Returns whether a field must not be sent back to the browser.
pub fn is_secret(name: &str) -> bool {
    name.to_ascii_lowercase().contains("password")
}

fn is_multipart(headers: &HeaderMap) -> bool {
    let content_type = headers.get(header::CONTENT_TYPE).map(|value| value.as_bytes()).unwrap_or_default();
    content_type.to_ascii_lowercase().starts_with(b"multipart/form-data")
}

/// Reads the fields of a form with files (RFC 7578).
async fn multipart(request: Request) -> Option<Vec<(String, String)>> {
    let mut parts = Multipart::from_request(request, &()).await.ok()?;
    let mut fields = Vec::new();
    while let Some(part) = parts.next_field().await.ok()? {
        let (name, is_file) = (part.name()?.to_string(), part.file_name().is_some());
        let bytes = part.bytes().await.ok()?;
        let value =
            if is_file { BASE64_URL_SAFE_NO_PAD.encode(&bytes) } else { String::from_utf8(bytes.into()).ok()? };
        fields.push((name, value));
    }
    Some(fields)
}

/// The content of a form on a page: the values of its fields, and their errors.
#[derive(Clone, Default)]
pub struct FormState {
    values: Vec<(String, String)>,
    field_errors: Vec<FieldError>,
}

impl FormState {
    /// Returns the form whose fields are in the page's URL; `None` if there are none.
    pub fn carried(uri: &Uri) -> Option<FormState> {
        let Query(values) = Query::<Vec<(String, String)>>::try_from_uri(uri).ok()?;
        let field_errors = Vec::new();
        values.iter().any(|(name, _)| name == KEPT).then_some(FormState { values, field_errors })
    }

    /// Returns a form with these values and no error.
    pub fn of(values: &[(&str, &str)]) -> FormState {
        let values = values.iter().map(|(name, value)| (name.to_string(), value.to_string())).collect();
        FormState { values, field_errors: Vec::new() }
    }

    /// Like [`FormState::of`], for owned names and values.
    pub fn of_owned(values: Vec<(String, String)>) -> FormState {
        FormState { values, field_errors: Vec::new() }
    }

    /// Fills in a field that is empty.
    pub fn prefill(&mut self, name: &str, value: &str) {
        if self.is(name, "") {
            self.values.insert(0, (name.into(), value.into()));
        }
    }

    /// Adds the field errors of `error`.
    pub fn add_error(&mut self, error: &PageError) {
        self.field_errors.extend(error.field_errors.iter().cloned());
    }

    pub fn value(&self, name: &str) -> &str {
        self.values.iter().find(|(field, _)| field == name).map_or("", |(_, value)| value)
    }

    /// Returns the values of all fields of this name, such as ticked boxes.
    pub fn all(&self, name: &str) -> impl Iterator<Item = &str> {
        self.values.iter().filter(move |(field, _)| field == name).map(|(_, value)| value.as_str())
    }

    /// Returns whether one of the fields of this name has the value.
    pub fn has(&self, name: &str, value: &str) -> bool {
        self.all(name).any(|other| other == value)
    }

    pub fn is(&self, name: &str, value: &str) -> bool {
        self.value(name) == value
    }

    /// Returns the error about this field; empty if there is none.
    pub fn error(&self, name: &str) -> &str {
        self.field_errors
            .iter()
            .find(|field_error| field_error.field == name)
            .map_or("", |field_error| &field_error.message)
    }

    /// Returns whether the error about this field has this code.
    pub fn has_code(&self, name: &str, code: &str) -> bool {
        self.field_errors.iter().any(|error| error.field == name && error.code == code)
    }

    /// Returns the errors about everything but these fields.
    pub fn errors_beside(&self, fields: &[&str]) -> Vec<&str> {
        let beside = |error: &&FieldError| !fields.contains(&error.field.as_str());
        self.field_errors.iter().filter(beside).map(|error| error.message.as_str()).collect()
    }

    pub fn is_refused(&self) -> bool {
        !self.field_errors.is_empty()
    }
}

/// Returns a new idempotency key for a form.
pub fn fresh_key() -> String {
    format!("page-{:016x}{:016x}", rand::random::<u64>(), rand::random::<u64>())
}
