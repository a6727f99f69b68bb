//! Checks of the responses to [errands](crate::clients::errands).

use std::collections::BTreeMap;
use std::fmt;

use super::evidence::Evidence;
use crate::schedule::Schedule;

/// The codes with which a node may respond 503. Any other server error is a bug.
const UNAVAILABLE_CODES: [&str; 9] = [
    "no_leader",
    "not_ready",
    "outcome_unknown",
    "overloaded",
    "removed",
    "stopping",
    "version",
    "not_caught_up",
    "outbox_full",
];

/// Whether a run follows scripts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Scripts {
    #[default]
    None,
    /// Their steps must have the expected results.
    Undisturbed,
    /// A restore, the provider, a clock or the policy may change their results.
    Disturbed,
}

impl Scripts {
    pub fn of(schedule: &Schedule) -> Scripts {
        let (work, disturbing) = (&schedule.workload, ["restore", "restore_archive", "clock_jump"]);
        let Some(errands) = &work.errands else { return Scripts::None };
        let is_disturbed = errands.trouble_percent + work.at_once_percent + work.redirected_percent > 0
            || work.trading.is_some()
            || work.operator_ms > 0
            || schedule.cluster.version.is_some()
            || schedule.cluster.knobs.change_policy()
            || disturbing.iter().any(|kind| schedule.has_fault(kind));
        if is_disturbed { Scripts::Disturbed } else { Scripts::Undisturbed }
    }
}

/// One attempt of a request, and its response.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Exchange {
    /// The method, the path and the body.
    pub request: String,
    /// The account and its idempotency key.
    pub key: Option<String>,
    /// Whether the request has to be rejected in every state.
    pub is_forbidden: bool,
    pub status: u16,
    pub code: Option<String>,
    pub replayed: bool,
    /// What its script expects instead.
    pub surprise: Option<String>,
}

impl fmt::Display for Exchange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} got {} {}", self.request, self.status, self.code.as_deref().unwrap_or_default())
    }
}

/// Checks that no request causes a server error, other than a 503 with a documented code.
pub(super) fn server_errors(evidence: &Evidence) -> Vec<String> {
    let is_promised =
        |it: &Exchange| it.status == 503 && it.code.as_deref().is_some_and(|code| UNAVAILABLE_CODES.contains(&code));
    let failed = evidence.errands.iter().filter(|it| it.status >= 500 && !is_promised(it));
    failed.map(Exchange::to_string).collect()
}

/// Checks that a forbidden request never succeeds, however often it is sent. Nor does a request get the success of
/// another one under the same idempotency key.
pub(super) fn rules(evidence: &Evidence) -> Vec<String> {
    let mut decided: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    let mut wrong = Vec::new();
    for exchange in evidence.errands.iter().filter(|it| it.status < 300) {
        if exchange.is_forbidden {
            wrong.push(format!("{exchange}, and is forbidden"));
        }
        let Some(key) = &exchange.key else { continue };
        let earlier = decided.entry(key).or_default();
        if exchange.replayed && !earlier.is_empty() && !earlier.contains(&exchange.request.as_str()) {
            wrong.push(format!("{exchange}, as a repetition of {}", earlier[0]));
        }
        earlier.push(&exchange.request);
    }
    wrong
}

/// Checks that each step of a script has its expected result, whatever crashes and retries it meets.
pub(super) fn scripts(evidence: &Evidence) -> Vec<String> {
    let exchanges = evidence.errands.iter().filter(|_| evidence.scripts == Scripts::Undisturbed);
    exchanges.filter_map(|exchange| Some(format!("{exchange}, and {}", exchange.surprise.as_ref()?))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn exchange(request: &str, status: u16, code: Option<&str>) -> Exchange {
        let (request, key, code) = (request.into(), Some("ann 1".into()), code.map(str::to_string));
        Exchange { request, key, is_forbidden: false, status, code, replayed: false, surprise: None }
    }

    fn run(exchanges: Vec<Exchange>) -> Evidence {
        Evidence { errands: exchanges, ..Evidence::default() }
    }

    #[test]
    fn only_a_documented_503_is_no_server_error() {
        let errors = |status, code| server_errors(&run(vec![exchange("GET /a", status, code)])).len();
        assert_eq!([errors(409, None), errors(503, Some("no_leader"))], [0, 0]);
        assert_eq!([errors(500, Some("no_leader")), errors(503, Some("other")), errors(503, None)], [1, 1, 1]);
    }

    #[test]
    fn a_forbidden_request_must_not_succeed() {
        let forbidden = |status| rules(&run(vec![Exchange { is_forbidden: true, ..exchange("PUT /a", status, None) }]));
        assert_eq!([forbidden(403).len(), forbidden(503).len(), forbidden(200).len()], [0, 0, 1]);
    }

    #[test]
    fn a_surprise_is_a_finding_unless_the_run_is_disturbed() {
        let errands = vec![Exchange { surprise: Some("must succeed".into()), ..exchange("PUT /a", 409, None) }];
        let findings = |kind| scripts(&Evidence { scripts: kind, ..run(errands.clone()) }).len();
        assert_eq!([Scripts::Undisturbed, Scripts::Disturbed].map(findings), [1, 0]);
    }

    #[test]
    fn a_key_replays_only_its_own_request() {
        let replay = |request| Exchange { replayed: true, ..exchange(request, 200, None) };
        assert!(rules(&run(vec![exchange("PUT /a", 200, None), replay("PUT /a")])).is_empty());
        assert_eq!(rules(&run(vec![exchange("PUT /a", 200, None), replay("PUT /b")])).len(), 1);
    }
}
