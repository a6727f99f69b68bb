//! The result of one of the doctor's checks.

use serde::Serialize;

use crate::failure::{Exit, Failure};

/// The severity of a finding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum State {
    Good,
    /// The node works, but perhaps not for long or not for everybody.
    Warning,
    /// The node does not start or does not serve.
    Bad,
}

/// The result of one check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Finding {
    pub check: &'static str,
    pub state: State,
    pub found: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub mend: String,
    #[serde(skip)]
    pub exit: Option<Exit>,
}

impl Finding {
    pub fn good(check: &'static str, found: impl Into<String>) -> Finding {
        Finding { check, state: State::Good, found: found.into(), mend: String::new(), exit: None }
    }

    pub fn warning(check: &'static str, found: impl Into<String>, mend: impl Into<String>) -> Finding {
        Finding { state: State::Warning, mend: mend.into(), ..Finding::good(check, found) }
    }

    pub fn bad(check: &'static str, exit: Exit, found: impl Into<String>, mend: impl Into<String>) -> Finding {
        Finding { state: State::Bad, mend: mend.into(), exit: Some(exit), ..Finding::good(check, found) }
    }

    /// Reports a failure that would stop the node.
    pub fn failed(check: &'static str, failure: &Failure, mend: impl Into<String>) -> Finding {
        Finding::bad(check, failure.exit, &failure.message, mend)
    }
}
