//! Why a step of a payment was not taken.

use super::provider::ProviderError;
use crate::client::RequestError;

/// The reason why a payment cannot continue now.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StepError {
    /// The buyer, the issuer or the provider's balance decides when the payment continues.
    Waits,
    /// There was no response, or the step is not possible at the moment. It is retried.
    Unavailable(String),
    /// The ledger has another state of the payment. Read it again.
    Overtaken(String),
    /// The provider rejects the step for a reason that an operator has to correct, not the buyer. It is retried.
    Fault(String),
}

impl From<RequestError> for StepError {
    fn from(error: RequestError) -> StepError {
        match error {
            RequestError::Refused { status: 404 | 409, code, .. } => StepError::Overtaken(code),
            // Anything else is an error of configuration, such as a key that is not registered. It lasts until an
            // operator corrects it.
            other => StepError::Unavailable(other.to_string()),
        }
    }
}

impl From<ProviderError> for StepError {
    fn from(error: ProviderError) -> StepError {
        match error {
            ProviderError::Unreachable(why) => StepError::Unavailable(why),
            ProviderError::Declined(code) | ProviderError::Refused(code) | ProviderError::Fault(code) => {
                StepError::Fault(code)
            }
        }
    }
}
