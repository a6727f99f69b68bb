//! A form that edits stored fields changes only those that were edited.
//!
//! A hidden field has a hash of each value with which the form was opened. [`Form::edits`] compares them with the sent
//! values and with the saved ones, as a three-way merge does. The handler then writes either only the edited fields, or
//! the merged form with `If-Match`, so that a change after its own read stays too.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use holdfast_api::for_pages::body::BODY_BYTES_MAX;
use holdfast_language::t;
use http::StatusCode;
use serde_json::Value;
use xxhash_rust::xxh3::xxh3_64;

use super::{Form, FormState};
use crate::client::api::{ApiCall, ApiResponse, encoded};
use crate::client::error::PageError;

/// The hidden field with the hashes, as `name:hash` with spaces between them. Empty fields have none.
pub const OPENED: &str = "opened";
const CHANGED: &str = "changed_meanwhile";

/// A sent form, merged with the saved values.
pub struct Edits<const MAX: usize = BODY_BYTES_MAX> {
    /// The form as if it had been opened just now, and then edited.
    pub form: Form<MAX>,
    /// Whether each field of the saved form was edited.
    edited: BTreeMap<String, bool>,
    /// The edited fields that have changed meanwhile, with their saved values.
    conflicts: Vec<(String, String)>,
}

/// The values of each field, without empty ones. Browsers change line breaks, and send boxes in the order of the page.
struct Values<'a>(BTreeMap<&'a str, BTreeSet<String>>);

impl<'a> Values<'a> {
    fn of(fields: &'a [(String, String)]) -> Values<'a> {
        let mut values = BTreeMap::<&str, BTreeSet<String>>::new();
        for (name, value) in fields {
            values
                .entry(name.as_str())
                .or_default()
                .extend(Some(value.trim().replace('\r', "")).filter(|it| !it.is_empty()));
        }
        Values(values)
    }

    fn list(&self, name: &str) -> Vec<String> {
        self.0.get(name).into_iter().flatten().cloned().collect()
    }

    fn hash(&self, name: &str) -> Option<String> {
        let text = self.list(name).join("\0");
        (!text.is_empty()).then(|| format!("{:016x}", xxh3_64(text.as_bytes())))
    }
}

impl FormState {
    /// Returns the value of the hidden field: the one that was sent, or else the hashes of the present values.
    pub fn opened(&self) -> String {
        if let Some(sent) = self.all(OPENED).next() {
            return sent.into();
        }
        let values = Values::of(&self.values);
        let hashed = values.0.keys().filter_map(|name| Some(format!("{}:{}", encoded(name), values.hash(name)?)));
        hashed.collect::<Vec<_>>().join(" ")
    }

    /// Fills in a value as if the visitor had typed it.
    pub fn fill_in(&mut self, name: &str, value: &str) {
        let opened = self.opened();
        self.values.retain(|(field, _)| field != name && field != OPENED);
        self.values.extend([(OPENED.into(), opened), (name.into(), value.into())]);
    }
}

impl<const MAX: usize> Form<MAX> {
    /// Merges the form with the one that its page would show now.
    pub fn edits(&self, saved: &FormState) -> Edits<MAX> {
        self.edits_with_group(saved, &[])
    }

    /// Like [`Form::edits`], with fields that mean something only together. Editing one edits them all.
    pub fn edits_with_group(&self, saved: &FormState, group: &[&str]) -> Edits<MAX> {
        let now = saved.opened();
        let opened = if self.0.iter().any(|(name, _)| name == OPENED) { self.get(OPENED) } else { &now };
        let opened: BTreeMap<&str, &str> = opened.split(' ').filter_map(|pair| pair.split_once(':')).collect();
        let was = |name: &str| opened.get(encoded(name).as_str()).map(|hash| hash.to_string());
        let (sent, saved) = (Values::of(&self.0), Values::of(&saved.values));
        let is_group_edited = group.iter().any(|name| sent.hash(name) != was(name));
        let removed = sent.0.keys().filter(|name| !saved.0.contains_key(*name) && was(name).is_some());
        let (mut edited, mut conflicts) = (BTreeMap::new(), Vec::new());
        let mut taken = BTreeMap::from([(OPENED, vec![now.clone()])]);
        for &name in saved.0.keys().chain(removed) {
            let is_edited = sent.hash(name) != was(name) || is_group_edited && group.contains(&name);
            edited.insert(name.to_string(), is_edited);
            if saved.hash(name) == was(name) || saved.hash(name) == sent.hash(name) {
                continue;
            }
            if is_edited {
                conflicts.push((name.to_string(), saved.list(name).join(", ")));
            } else {
                taken.insert(name, Some(saved.list(name)).filter(|it| !it.is_empty()).unwrap_or(vec![String::new()]));
            }
        }
        // The fields keep their order, on which the form's idempotency key depends.
        let mut fields = Vec::new();
        for (name, value) in self.0.iter() {
            let values = taken.get_mut(name.as_str()).map_or_else(|| vec![value.clone()], std::mem::take);
            fields.extend(values.into_iter().map(|value| (name.clone(), value)));
        }
        for (name, values) in taken {
            fields.extend(values.into_iter().map(|value| (name.to_string(), value)));
        }
        Edits { form: Form(Arc::new(fields)), edited, conflicts }
    }

    /// Returns a row of the form for each saved element of a list: the row whose hidden field `{field}{row}` has its
    /// key, or else a free one. So an element keeps its row if others were added or removed meanwhile.
    pub fn rows_of(&self, field: &str, keys: &[&str], rows_max: usize) -> Vec<usize> {
        let key_in = |row: usize| self.0.iter().find(|(name, _)| *name == format!("{field}{row}")).map(|it| &*it.1);
        let unseen = (0..rows_max).filter(|row| key_in(*row).is_none());
        let unused = (0..rows_max).rev().filter(|row| key_in(*row).is_some_and(|key| !keys.contains(&key)));
        let mut free = unseen.chain(unused);
        let own_row = |key: &str| (0..rows_max).find(|row| key_in(*row) == Some(key));
        keys.iter().map(|key| own_row(key).or_else(|| free.next()).unwrap_or(rows_max)).collect()
    }
}

impl<const MAX: usize> Edits<MAX> {
    /// Returns whether a field of the saved form was edited.
    pub fn has(&self, name: &str) -> bool {
        self.edited.get(name) == Some(&true)
    }

    /// Returns whether a field belongs to the saved form, and was not edited.
    pub fn keeps(&self, name: &str) -> bool {
        self.edited.get(name) == Some(&false)
    }

    /// Returns a request's body with only those of its fields that were edited under the same name.
    pub fn of_body(&self, mut body: Value) -> Value {
        if let Some(fields) = body.as_object_mut() {
            fields.retain(|name, _| self.has(name));
        }
        body
    }

    /// Rejects the form if an edited field has changed meanwhile. The form that comes back can be saved.
    pub fn check(&self) -> Result<(), PageError> {
        self.check_with(|_, _| None)
    }

    /// Sends a request, if [`Edits::check`] passes.
    pub async fn send(&self, request: ApiCall<'_>) -> Result<ApiResponse, PageError> {
        self.check()?;
        request.send().await
    }

    /// Like [`Edits::check`]. `label` returns the words for a field's value, if people cannot read that.
    pub fn check_with(&self, label: impl Fn(&str, &str) -> Option<&'static str>) -> Result<(), PageError> {
        if self.conflicts.is_empty() {
            return Ok(());
        }
        let at_field = |(name, value): &(String, String)| {
            let message = match label(name, value).map_or_else(|| readable(value), String::from) {
                value if value.is_empty() => t!("page-emptied-meanwhile").to_string(),
                value => t!("page-changed-meanwhile-to", value = value),
            };
            PageError::field(name, CHANGED, &message)
        };
        let whole = PageError::bad(CHANGED, t!("page-changed-meanwhile"));
        let mut error = PageError::together([whole].into_iter().chain(self.conflicts.iter().map(at_field)).collect());
        error.status = StatusCode::CONFLICT;
        Err(error)
    }
}

/// Returns the value of a field for a sentence. That of a time has a `T` between the day and the clock.
pub fn readable(value: &str) -> String {
    let is_time = value.replace(|it: char| it.is_ascii_digit(), "0") == "0000-00-00T00:00";
    if is_time { value.replace('T', " ") } else { value.into() }
}
