//! The `Idempotency-Key` header (draft-ietf-httpapi-idempotency-key-header-07).
//!
//! For each user, the ledger stores the key with a hash of its command and with the result. So a retry gets the
//! original response from any node, even after a failover.

use axum::body::Bytes;
use holdfast_ledger::command::{Command, IdempotencyKey, Submitted};
use holdfast_ledger::limits::IDEMPOTENCY_KEY_BYTES_MAX;
use holdfast_ledger::storage::codec;
use http::{HeaderMap, HeaderName};
use xxhash_rust::xxh3::xxh3_128;

use crate::app::{App, Done, RefusedCommand};
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{contested, precondition};
use crate::wire::error::ApiError;
use crate::wire::headers::ORGANISER_ID;

const IDEMPOTENCY_KEY: HeaderName = HeaderName::from_static("idempotency-key");

/// Proposes `command`. Requests with the same key are executed once.
pub async fn once(
    app: &App,
    caller: &Caller,
    headers: &HeaderMap,
    command: Command,
) -> Result<Result<Done, RefusedCommand>, ApiError> {
    let key = match headers.contains_key(IDEMPOTENCY_KEY) {
        true => key(headers, &request_of(&command))?,
        false => None,
    };
    precondition::check(app, caller, headers, key.as_ref(), &command).await?;
    let submitted = Submitted { actor: caller.actor(), idempotency: key, command };
    if let Some(rejected) = contested::refusal(app, &submitted).await {
        return Ok(Err(rejected));
    }
    let Submitted { idempotency: key, command, .. } = submitted;
    app.propose(caller.actor(), key, command).await
}

/// Returns what a key covers of a command: all but the seed of a season's cards, which each attempt draws anew.
fn request_of(command: &Command) -> Bytes {
    if !matches!(command, Command::PlaceSeasonOrder { .. } | Command::IssueSeason { .. }) {
        return codec::encode(command);
    }
    let mut command = command.clone();
    if let Command::PlaceSeasonOrder { order, .. } | Command::IssueSeason { order, .. } = &mut command {
        order.seed.0 = [0; 16];
    }
    codec::encode(&command)
}

/// Like [`once`], for a command that differs on a retry, because it has a new secret or depends on the state. The key
/// covers `request` instead.
pub async fn once_for(
    app: &App,
    caller: &Caller,
    headers: &HeaderMap,
    request: &[u8],
    command: Command,
) -> Result<Result<Done, RefusedCommand>, ApiError> {
    let key = key(headers, request)?;
    precondition::check(app, caller, headers, key.as_ref(), &command).await?;
    let submitted = Submitted { actor: caller.actor(), idempotency: key, command };
    if let Some(rejected) = contested::refusal(app, &submitted).await {
        return Ok(Err(rejected));
    }
    app.propose_together(vec![submitted]).await
}

/// Returns what a key covers of a request with a body. `request` adds its other parts to the body, whose fields a retry
/// may send in another order.
pub fn request_with_body(headers: &HeaderMap, body: &JsonBody, request: impl Fn(&[u8]) -> Vec<u8>) -> Vec<u8> {
    let parse = || serde_json::from_slice::<serde_json::Value>(body.bytes()).ok();
    let Some(mut sorted) = headers.contains_key(IDEMPOTENCY_KEY).then(parse).flatten() else {
        return request(body.bytes());
    };
    sorted.sort_all_objects();
    request(sorted.to_string().as_bytes())
}

/// Like [`once`], for a request without `If-Match`. `first` goes before `command` in its log entry, whatever its result.
pub async fn once_after(
    app: &App,
    caller: &Caller,
    headers: &HeaderMap,
    first: Command,
    command: Command,
) -> Result<Result<Done, RefusedCommand>, ApiError> {
    let commands = [(None, first), (key(headers, &codec::encode(&command))?, command)];
    app.propose_together(
        commands.map(|(idempotency, command)| Submitted { actor: caller.actor(), idempotency, command }).into(),
    )
    .await
}

/// Returns the key of a request, if it has one. A retry must have the same `request`. 400 if the key is malformed.
pub fn key(headers: &HeaderMap, request: &[u8]) -> Result<Option<IdempotencyKey>, ApiError> {
    let mut values = headers.get_all(IDEMPOTENCY_KEY).iter();
    let Some(value) = values.next() else { return Ok(None) };
    let malformed = || {
        ApiError::bad_field(
            "Idempotency-Key",
            "invalid_idempotency_key",
            "Idempotency-Key must be 1 to 255 printable ASCII characters, in quotes or bare",
        )
    };
    if values.next().is_some() {
        return Err(malformed());
    }
    let key = value.to_str().ok().and_then(unquoted).ok_or_else(malformed)?;
    let organiser = headers.get(ORGANISER_ID).map_or(0, |organiser| xxh3_128(organiser.as_bytes()));
    Ok(Some(IdempotencyKey { key, request_hash: xxh3_128(request) ^ organiser }))
}

/// Reads a structured-field string (RFC 9651), or a bare key, which most clients send.
fn unquoted(text: &str) -> Option<String> {
    let text = text.trim();
    let key = match text.strip_prefix('"') {
        None => text.to_string(),
        Some(rest) => {
            let inner = rest.strip_suffix('"')?;
            let mut key = String::with_capacity(inner.len());
            let mut characters = inner.chars();
            while let Some(character) = characters.next() {
                match character {
                    '\\' => key.push(characters.next().filter(|next| matches!(next, '"' | '\\'))?),
                    '"' => return None,
                    other => key.push(other),
                }
            }
            key
        }
    };
    let printable = key.bytes().all(|byte| (0x20..0x7f).contains(&byte));
    (printable && (1..=IDEMPOTENCY_KEY_BYTES_MAX).contains(&key.len())).then_some(key)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quoted_and_bare_keys_are_the_same_key() {
        assert_eq!(unquoted("\"8e03978e\"").as_deref(), Some("8e03978e"));
        assert_eq!(unquoted("8e03978e").as_deref(), Some("8e03978e"));
        assert_eq!(unquoted(r#""a\"b\\c""#).as_deref(), Some(r#"a"b\c"#));
        for bad in ["", "\"", "\"\"", "\"a", r#""a"b""#, r#""a\"#, r#""a\n""#] {
            assert_eq!(unquoted(bad), None, "{bad}");
        }
        assert_eq!(unquoted(&"k".repeat(256)), None);
    }
}
