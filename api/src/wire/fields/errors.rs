//! Collects the validation errors of a request's members while they are parsed.

use std::borrow::Cow;
use std::ops::RangeInclusive;

use holdfast_intake::moment::{self, Zone};
use holdfast_intake::text::tidy;
use holdfast_ledger::limits::TIME_MS_MAX;
use serde::Deserialize;
use serde_json::value::RawValue;

use super::{Members, Raw, text, time_ms, unknown_members, unsigned};
use crate::wire::error::{ApiError, FieldError};

/// All errors about one request.
#[derive(Default)]
pub struct FieldErrors(pub(super) Vec<FieldError>);

impl FieldErrors {
    /// Returns `value`, and adds an error about `field` if there is none.
    pub fn require<T>(&mut self, value: Option<T>, field: &'static str, message: &'static str) -> Option<T> {
        if value.is_none() {
            self.add(field, "invalid", message);
        }
        value
    }

    pub fn add(&mut self, field: &'static str, code: &'static str, message: impl Into<Cow<'static, str>>) {
        self.0.push(FieldError::on(field, code, message));
    }

    /// Reads a member that may be missing, but not malformed.
    pub fn optional<'a, T>(
        &mut self,
        raw: Raw<'a>,
        read: impl FnOnce(Raw<'a>) -> Option<T>,
        field: &'static str,
        message: &'static str,
    ) -> Option<T> {
        raw?;
        self.require(read(raw), field, message)
    }

    /// Reads a required single line of human-readable text.
    pub fn line(&mut self, raw: Raw<'_>, field: &'static str, characters_max: usize) -> Option<String> {
        let line = text(raw).map(|text| tidy(&text)).filter(|line| !line.is_empty());
        self.require(line, field, "Must be a non-empty string")
            .inspect(|it| self.check_length(it, field, characters_max))
    }

    pub fn check_length(&mut self, text: &str, field: &'static str, characters_max: usize) {
        if text.chars().count() > characters_max {
            self.add(field, "too_long", format!("Use at most {characters_max} characters"));
        }
    }

    /// Reads a required integer.
    pub fn number(&mut self, raw: Raw<'_>, field: &'static str, bounds: RangeInclusive<u32>) -> Option<u32> {
        let number = unsigned(raw).and_then(|number| u32::try_from(number).ok()).filter(|it| bounds.contains(it));
        if number.is_none() {
            self.add(field, "invalid", format!("Must be a whole number from {} to {}", bounds.start(), bounds.end()));
        }
        number
    }

    /// Reads `true` or `false`. A missing member is `false`.
    pub fn flag(&mut self, raw: Raw<'_>, field: &'static str) -> bool {
        self.optional(raw, |raw| raw?.get().parse().ok(), field, "Must be true or false").unwrap_or_default()
    }

    /// Reads an optional time: RFC 3339, or an everyday notation in the time zone `zone`.
    pub fn time_ms(&mut self, raw: Raw<'_>, field: &'static str, zone: Option<&Zone>) -> Option<u64> {
        raw?;
        if let Some(ms) = time_ms(raw) {
            return Some(ms);
        }
        match text(raw).map(|text| moment::read(&text, moment::Expected { zone, order: None })) {
            Some(Ok(ms)) if ms <= TIME_MS_MAX => return Some(ms),
            Some(Err(error)) => self.add(field, error.code, error.message),
            _ => self.add(field, "invalid", "Must be a time such as 2027-07-25T19:10:00-07:00"),
        }
        None
    }

    /// Reads the object at index `at` of the array `field`. Errors about it name their path: `prices[2].name`.
    pub fn element<'a, T: Deserialize<'a> + Members, R>(
        &mut self,
        field: &str,
        at: usize,
        raw: &'a RawValue,
        read: impl FnOnce(T, &mut FieldErrors) -> Option<R>,
    ) -> Option<R> {
        self.object(format_args!("{field}[{at}]"), raw, read)
    }

    /// Reads a member that is an object. Its errors name their fields below `path`.
    pub fn object<'a, T: Deserialize<'a> + Members, R>(
        &mut self,
        path: impl std::fmt::Display,
        raw: &'a RawValue,
        read: impl FnOnce(T, &mut FieldErrors) -> Option<R>,
    ) -> Option<R> {
        let mut own = unknown_members::<T>(raw.get().as_bytes());
        let object = serde_json::from_str(raw.get()).ok().filter(|_| raw.get().starts_with('{'));
        if object.is_none() {
            own.0.push(FieldError::new("invalid", "Must be an object"));
        }
        let value = object.and_then(|object| read(object, &mut own));
        self.0.extend(own.0.into_iter().map(|error| {
            let member = error.field.map(|member| format!(".{member}")).unwrap_or_default();
            FieldError { field: Some(format!("{path}{member}").into()), ..error }
        }));
        value
    }

    pub fn one(error: FieldError) -> FieldErrors {
        FieldErrors(vec![error])
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn into_vec(self) -> Vec<FieldError> {
        self.0
    }

    /// Returns the 400 with all errors. There must be at least one.
    pub fn into_error(self) -> ApiError {
        ApiError::new(http::StatusCode::BAD_REQUEST, self.0)
    }

    /// Returns `value` if there are no errors. Then every required member exists.
    pub fn settle<T>(self, value: Option<T>) -> Result<T, ApiError> {
        if !self.is_empty() {
            return Err(self.into_error());
        }
        Ok(value.expect("a missing member is complained about"))
    }
}
