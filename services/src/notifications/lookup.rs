//! Maps a failed cluster request to the handler error of the event that needed it.

use holdfast_events::consumer::HandlerError;

use crate::client::RequestError;

/// Converts a failed request. A missing response, or a key that is not registered yet, is temporary.
pub(super) fn trouble(error: RequestError) -> HandlerError {
    match error {
        RequestError::Unreachable(_) | RequestError::Refused { status: 401 | 403, .. } => {
            HandlerError::Unavailable(error.to_string())
        }
        RequestError::Refused { .. } | RequestError::Malformed(_) => HandlerError::Failed(error.to_string()),
    }
}

/// Returns `None` if the response is 404.
pub(super) fn found<T>(response: Result<T, RequestError>) -> Result<Option<T>, HandlerError> {
    match response {
        Ok(found) => Ok(Some(found)),
        Err(RequestError::Refused { status: 404, .. }) => Ok(None),
        Err(error) => Err(trouble(error)),
    }
}
