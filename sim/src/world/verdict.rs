//! The result of a check during a run.

/// The result of a check: what is wrong, if anything is.
pub(super) type Verdict = Result<(), String>;

/// Returns from a check with this text unless the condition holds.
macro_rules! ensure {
    ($holds:expr, $($text:tt)+) => {{
        let holds: bool = $holds;
        if !holds {
            return Err(format!($($text)+));
        }
    }};
}
pub(super) use ensure;
