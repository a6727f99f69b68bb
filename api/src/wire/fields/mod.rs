//! Parses the members of a JSON body one by one, so that one response reports all invalid ones.
//!
//! Members are borrowed as raw JSON text. So numbers never pass through a float, and a value of the wrong type is a
//! error about that member, not about the whole body.

mod errors;
mod request;

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

use holdfast_events::wire::time::parse_rfc3339;
use holdfast_ledger::money::{Decimal, MoneyError};
use serde::de::{self, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

pub use self::errors::FieldErrors;
pub use self::request::Parsed;
pub(crate) use self::request::request;
use crate::wire::cards;
use crate::wire::error::{ApiError, FieldError};

/// The raw text of a member; `null` is treated as missing.
pub type Raw<'a> = Option<&'a RawValue>;

/// Reads a member for which `null` and absence have different meanings.
pub fn given<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Raw<'de>, D::Error> {
    <&'de RawValue>::deserialize(deserializer).map(Some)
}

/// Returns the member unless it is `null`.
pub fn filled(raw: Raw<'_>) -> Raw<'_> {
    raw.filter(|raw| raw.get() != "null")
}

/// Reads a member of a change that was deserialized by [`given`]. Returns `None` if it is omitted; `read` gets `None` for
/// `null`.
pub fn changed<'a, T>(raw: Raw<'a>, read: impl FnOnce(Raw<'a>) -> T) -> Option<T> {
    raw.map(|_| read(filled(raw)))
}

/// Returns the elements of an array member; `None` if it is missing, not an array, or longer than `rows_max`.
pub fn array(raw: Raw<'_>, rows_max: usize) -> Option<Vec<&RawValue>> {
    serde_json::Deserializer::from_str(raw?.get()).deserialize_seq(BoundedArray { rows_max }).ok()?
}

/// Reads an array without keeping more than `rows_max` elements: `[0,0,…]` would take eight times its size.
pub struct BoundedArray {
    pub rows_max: usize,
}

impl<'de> Visitor<'de> for BoundedArray {
    type Value = Option<Vec<&'de RawValue>>;

    fn expecting(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.write_str("an array")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut elements: A) -> Result<Self::Value, A::Error> {
        let mut rows = Vec::new();
        while let Some(row) = elements.next_element()? {
            if rows.len() == self.rows_max {
                while elements.next_element::<IgnoredAny>()?.is_some() {}
                return Ok(None);
            }
            rows.push(row);
        }
        Ok(Some(rows))
    }
}

/// Returns the text of a string member; `None` if it is missing or not a string.
pub fn text(raw: Raw<'_>) -> Option<Cow<'_, str>> {
    let quoted = raw?.get();
    let inner = quoted.strip_circumfix('"', '"')?;
    if inner.contains('\\') { serde_json::from_str(quoted).ok().map(Cow::Owned) } else { Some(Cow::Borrowed(inner)) }
}

/// Reads a decimal number: a JSON number, or a string with one, which the original application's client sends.
pub fn decimal(raw: Raw<'_>) -> Option<Decimal> {
    scalar(raw)?.trim().parse().ok()
}

/// Returns why a positive number is not a valid [`Decimal`]: it has too many digits, before or after its point.
pub fn out_of_range(raw: Raw<'_>) -> Option<MoneyError> {
    let error = match scalar(raw) {
        Some(number) => number.trim().parse::<Decimal>().err()?,
        // The exponent is out of the supported range.
        None => match raw?.get() {
            number if !number.starts_with(|first: char| matches!(first, '1'..='9')) => return None,
            number if number.contains('-') => MoneyError::TooManyDecimals,
            _ => MoneyError::TooLarge,
        },
    };
    matches!(error, MoneyError::TooLarge | MoneyError::TooManyDecimals).then_some(error)
}

/// Reads an integer: a JSON number, or a string with one.
pub fn unsigned(raw: Raw<'_>) -> Option<u64> {
    scalar(raw)?.trim().parse().ok()
}

/// Returns the text of a number or string.
pub fn scalar(raw: Raw<'_>) -> Option<Cow<'_, str>> {
    match raw?.get().as_bytes().first()? {
        b'"' => text(raw),
        b'0'..=b'9' => without_exponent(raw?.get()),
        _ => None,
    }
}

/// The largest exponent that is read. No price needs a larger one.
const EXPONENT_MAX: usize = 19;

/// Returns a JSON number without its exponent. Java programs write 5000 as `5E+3`, and 15 million as `1.5E7`.
fn without_exponent(number: &str) -> Option<Cow<'_, str>> {
    let Some((digits, exponent)) = number.split_once(['e', 'E']) else { return Some(Cow::Borrowed(number)) };
    let exponent = exponent.parse::<isize>().ok().filter(|exponent| exponent.unsigned_abs() <= EXPONENT_MAX)?;
    let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
    // The point moves within these zeros.
    let zeros = "0".repeat(EXPONENT_MAX + 1);
    let digits = format!("{zeros}{whole}{fraction}{zeros}");
    let (whole, fraction) = digits.split_at((zeros.len() + whole.len()).checked_add_signed(exponent)?);
    Some(Cow::Owned(format!("{whole}.{fraction}")))
}

/// Reads an id from a string member.
pub fn id<T: FromStr>(raw: Raw<'_>) -> Option<T> {
    text(raw)?.parse().ok()
}

/// Reads an array of at most `ids_max` ids.
pub fn ids<T: FromStr>(raw: Raw<'_>, ids_max: usize) -> Option<Vec<T>> {
    array(raw, ids_max)?.into_iter().map(|raw| id(Some(raw))).collect()
}

/// Reads an id from a path, or returns the 400 that names it.
pub fn path_id<T: FromStr>(text: &str, field: &'static str) -> Result<T, ApiError> {
    text.parse().map_err(|_| ApiError::malformed_id(field))
}

/// Reads an RFC 3339 time from a string member, in milliseconds since the Unix epoch.
pub fn time_ms(raw: Raw<'_>) -> Option<u64> {
    parse_rfc3339(&text(raw)?)
}

/// A body that must not have unknown members, because a misspelt name would silently take a default.
pub trait Members {
    /// The members beyond the struct's fields that a client may copy from a response. They are ignored.
    const READ_ONLY: &'static [&'static str] = &[];
}

/// Returns the names of all members that a body may have. `T` must be a struct without a flattened field, because serde
/// lists the names of no other type.
pub fn known_members<'a, T: Deserialize<'a> + Members>() -> Vec<&'static str> {
    let mut fields: &[&str] = &[];
    let _ = T::deserialize(FieldNames(&mut fields));
    [fields, T::READ_ONLY].concat()
}

/// Notes the names and aliases of a struct's fields, and then fails with an error that allocates nothing.
struct FieldNames<'a>(&'a mut &'static [&'static str]);

impl<'de> Deserializer<'de> for FieldNames<'_> {
    type Error = de::value::Error;

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _name: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Self::Error> {
        *self.0 = fields;
        self.deserialize_any(visitor)
    }

    fn deserialize_any<V: Visitor<'de>>(self, _visitor: V) -> Result<V::Value, Self::Error> {
        Err(de::Error::custom(""))
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit unit_struct
        newtype_struct seq tuple tuple_struct map enum identifier ignored_any
    }
}

/// The maximum number of unknown members that one response reports, and the maximum length of an echoed name, in bytes.
const UNKNOWN_MAX: usize = 10;
const NAME_BYTES_MAX: usize = 64;

/// Reports each member of a JSON object that `T` does not have.
pub fn unknown_members<'a, T: Deserialize<'a> + Members>(object: &[u8]) -> FieldErrors {
    let known = known_members::<T>();
    let mut json = serde_json::Deserializer::from_slice(object);
    // Malformed JSON has no members.
    let unknown = json.deserialize_map(UnknownNames(&known)).and_then(|unknown| json.end().map(|()| unknown));
    let error = |name: String| {
        let meant = known.iter().find(|known| known.eq_ignore_ascii_case(&name.replace(['_', '-'], "")));
        let message = match meant {
            Some(meant) => format!("There is no such field; {meant} may be meant"),
            None => "There is no such field".to_string(),
        };
        let is_shown = name.len() <= NAME_BYTES_MAX && !cards::has_number(&name);
        let field = is_shown.then(|| name.into());
        FieldError { message: message.into(), field, code: "unknown_field" }
    };
    FieldErrors(unknown.unwrap_or_default().into_iter().map(error).collect())
}

/// Collects the first [`UNKNOWN_MAX`] names of an object that are not among the known ones.
struct UnknownNames<'a>(&'a [&'a str]);

/// The name of a member. It is copied only if it has escapes.
#[derive(Deserialize)]
struct Name<'a>(#[serde(borrow)] Cow<'a, str>);

impl<'de> Visitor<'de> for UnknownNames<'_> {
    type Value = BTreeSet<String>;

    fn expecting(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut members: A) -> Result<Self::Value, A::Error> {
        let mut unknown = BTreeSet::new();
        while let Some((Name(name), IgnoredAny)) = members.next_entry()? {
            if unknown.len() < UNKNOWN_MAX && !self.0.contains(&&*name) {
                unknown.insert(name.into_owned());
            }
        }
        Ok(unknown)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_ledger::money::Currency;

    fn raw(json: &str) -> Box<RawValue> {
        RawValue::from_string(json.to_string()).unwrap()
    }

    #[test]
    fn numbers_and_numeric_strings_are_exact() {
        let price = |json: &str| decimal(Some(&raw(json))).and_then(|price| price.to_minor(Currency::USD).ok());
        assert_eq!(price("19.99"), Some(1999));
        assert_eq!(price("\"20.00\""), Some(2000));
        assert_eq!(price("\" 5 \""), Some(500));
        for (number, minor) in [("5E+3", 500_000), ("1.5E7", 1_500_000_000), ("1999e-2", 1999), ("0.5e1", 500)] {
            assert_eq!(price(number), Some(minor), "{number}");
        }
        for bad in
            ["-1", "\"1e3\"", "1e-3", "1e19", "\"abc\"", "\"\"", "true", "[1]", "{}", "19.999", "\"NaN\"", "1e400"]
        {
            assert_eq!(price(bad), None, "{bad}");
        }
    }

    #[test]
    fn unknown_members_are_named_with_the_nearest_known_one() {
        #[derive(Deserialize)]
        struct Body {}
        impl Members for Body {
            const READ_ONLY: &'static [&'static str] = &["currency", "maxPrice"];
        }
        let named = |json: &str| {
            let field_errors = unknown_members::<Body>(json.as_bytes()).into_vec();
            field_errors.into_iter().map(|one| (one.field.unwrap_or_default().into_owned(), one.message.into_owned()))
        };
        assert_eq!(named(r#"{"currency": 1, "maxPrice": {"x": 2}}"#).count(), 0);
        let meant = |name: &str| format!("There is no such field; {name} may be meant");
        assert_eq!(named(r#"{"Currency": 1}"#).collect::<Vec<_>>(), [("Currency".into(), meant("currency"))]);
        assert_eq!(named(r#"{"max_price": 1}"#).collect::<Vec<_>>(), [("max_price".into(), meant("maxPrice"))]);
        let card = named(r#"{"4242424242424242": 1}"#).collect::<Vec<_>>();
        assert_eq!(card, [(String::new(), "There is no such field".to_string())]);
    }

    #[test]
    fn strings_with_lone_surrogates_are_no_text() {
        assert_eq!(text(Some(&raw(r#""a\u00e9b""#))).as_deref(), Some("aéb"));
        assert_eq!(text(Some(&raw(r#""\ud800""#))), None);
        assert_eq!(text(Some(&raw("12"))), None);
    }
}
