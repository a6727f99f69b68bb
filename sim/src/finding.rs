//! Findings: the violations of a run, each with its class and the check that found it.

use std::fmt;

/// The result of a run, from the best to the worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Class {
    Passed,
    /// Something did not happen within its bound.
    Liveness,
    /// A process panicked, or a machine stopped by itself.
    Crash,
    /// A guarantee was broken.
    Safety,
    /// Two runs of the same schedule differed.
    Divergence,
}

impl Class {
    pub fn name(self) -> &'static str {
        match self {
            Class::Passed => "passed",
            Class::Liveness => "liveness",
            Class::Crash => "crash",
            Class::Safety => "safety",
            Class::Divergence => "divergence",
        }
    }

    /// Returns the exit code of the process.
    pub fn exit_code(self) -> u8 {
        match self {
            Class::Passed => 0,
            Class::Crash => 10,
            Class::Liveness => 11,
            Class::Safety => 12,
            Class::Divergence => 13,
        }
    }
}

/// One violation.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Finding {
    pub class: Class,
    /// The check that found it after the run. `None` if it was found during the run.
    pub check: Option<&'static str>,
    pub text: String,
}

impl Finding {
    /// Creates a finding that was made during the run.
    pub fn new(class: Class, text: String) -> Finding {
        Finding { class, check: None, text }
    }

    /// Returns what found it: a check, the observer, or else the class.
    pub fn source(&self) -> &'static str {
        match (self.check, self.class) {
            (Some(check), _) => check,
            (None, Class::Safety) => "observer",
            (None, class) => class.name(),
        }
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: ", self.class.name())?;
        if let Some(check) = self.check {
            write!(f, "{check}: ")?;
        }
        f.write_str(&self.text)
    }
}
