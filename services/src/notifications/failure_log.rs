//! Logs why emails wait: each reason once, however many emails it concerns.

use std::collections::BTreeMap;
use std::sync::Mutex;

/// A reason that lasts is logged again after this time, in seconds.
const REPEAT_S: u64 = 600;
/// Reasons that begin with the same characters are one. A server's reply often ends with the id of its session.
const KEY_CHARACTERS: usize = 48;
const REASONS_MAX: usize = 64;

/// The reasons that were logged, each with its time in seconds.
#[derive(Default)]
pub(super) struct FailureLog(Mutex<BTreeMap<String, u64>>);

impl FailureLog {
    /// Returns whether a reason is to be logged now.
    pub(super) fn is_due(&self, reason: &str, now_s: u64) -> bool {
        let mut logged = self.0.lock().expect("nothing panics while it holds the reasons");
        logged.retain(|_, time_s| (*time_s..*time_s + REPEAT_S).contains(&now_s));
        let key: String = reason.chars().take(KEY_CHARACTERS).collect();
        logged.len() < REASONS_MAX && !logged.contains_key(&key) && logged.insert(key, now_s).is_none()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_reason_is_logged_once_in_ten_minutes() {
        let log = FailureLog::default();
        let reasons = [("451", 0), ("452", 1), ("451", 599), ("451", 600), ("452", 600)];
        assert_eq!(reasons.map(|(reason, now_s)| log.is_due(reason, now_s)), [true, true, false, true, false]);
    }
}
