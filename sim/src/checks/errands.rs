//! Checks of the responses to [errands](crate::clients::errands).

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use super::evidence::Evidence;

/// The codes with which a node may respond 503. Any other server error is a bug.
const UNAVAILABLE_CODES: [&str; 8] =
    ["no_leader", "outcome_unknown", "overloaded", "removed", "stopping", "version", "not_caught_up", "outbox_full"];

/// The rejections that a valid request may get from a seed's low limits and short locks, or from a slow provider.
const CIRCUMSTANTIAL_CODES: &[&str] = &[
    "too_many_locks",
    "too_many_tickets",
    "too_many_places",
    "line_full",
    "line_closed",
    "extensions_used_up",
    "charge_not_captured",
    "not_refundable",
    "order_expired",
];

/// The errands of a run.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ErrandEvidence {
    pub exchanges: Vec<Exchange>,
    /// Whether clients have changed the ledger by requests that are not in the history of calls.
    pub has_roamers: bool,
    /// Whether the cluster was founded at a version that lacks some commands.
    pub is_older_version: bool,
    pub deviations: Vec<Deviation>,
}

/// The first step of a roamer's errand whose result is not the one in the script, although all earlier ones were.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Deviation {
    pub text: String,
    /// The code of the rejection, if it was one.
    pub code: Option<String>,
    /// The log index of the response, if it names one.
    pub log_index: Option<u64>,
    /// The values of the errand's variables, among them the ids of all that it has created.
    pub values: Vec<String>,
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
    let failed = evidence.errands.exchanges.iter().filter(|it| it.status >= 500 && !is_promised(it));
    failed.map(Exchange::to_string).collect()
}

/// Checks that a forbidden request never succeeds, however often it is sent. Nor does a request get the success of
/// another one under the same idempotency key.
pub(super) fn rules(evidence: &Evidence) -> Vec<String> {
    let mut decided: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    let mut wrong = Vec::new();
    for exchange in evidence.errands.exchanges.iter().filter(|it| it.status < 300) {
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

/// Checks that a roamer's errand goes as its script says, unless another client, an expiry or the provider interferes.
pub(super) fn valid_requests(evidence: &Evidence) -> Vec<String> {
    if evidence.errands.is_older_version || evidence.clocks_misled {
        return Vec::new();
    }
    let calls = evidence.calls.iter().chain(&evidence.lost).flat_map(|call| call.request.names());
    let expiries = || evidence.events.rows.iter().chain(&evidence.events.lost).filter(|row| row.detail == "expired");
    let mishaps = evidence.charges.values().filter(|line| line.mishap_ns.is_some());
    let disturbed: BTreeSet<&str> = calls.chain(mishaps.map(|line| &*line.order)).collect();
    let is_excused = |deviation: &Deviation| {
        // A wrong rejection leaves its order to expire, so a later expiry is no excuse.
        let mut earlier = expiries().filter(|row| deviation.log_index.is_none_or(|index| row.index <= index));
        deviation.code.as_deref().is_some_and(|code| CIRCUMSTANTIAL_CODES.contains(&code))
            || earlier.any(|row| deviation.values.contains(&row.entity))
            || deviation.values.iter().any(|value| disturbed.contains(value.as_str()))
    };
    evidence.errands.deviations.iter().filter(|it| !is_excused(it)).map(|it| it.text.clone()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn exchange(request: &str, status: u16, code: Option<&str>) -> Exchange {
        let (request, key, code) = (request.into(), Some("ann 1".into()), code.map(str::to_string));
        Exchange { request, key, is_forbidden: false, status, code, replayed: false }
    }

    fn run(exchanges: Vec<Exchange>) -> Evidence {
        Evidence { errands: ErrandEvidence { exchanges, ..ErrandEvidence::default() }, ..Evidence::default() }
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
    fn only_a_limit_excuses_the_rejection_of_an_undisturbed_request() {
        let findings = |code: &str| {
            let mut evidence = Evidence::default();
            let deviation =
                Deviation { text: "POST /orders".into(), code: Some(code.into()), log_index: None, values: Vec::new() };
            evidence.errands.deviations.push(deviation);
            valid_requests(&evidence).len()
        };
        assert_eq!([findings("too_many_locks"), findings("sold_out")], [0, 1]);
    }

    #[test]
    fn a_key_replays_only_its_own_request() {
        let replay = |request| Exchange { replayed: true, ..exchange(request, 200, None) };
        assert!(rules(&run(vec![exchange("PUT /a", 200, None), replay("PUT /a")])).is_empty());
        assert_eq!(rules(&run(vec![exchange("PUT /a", 200, None), replay("PUT /b")])).len(), 1);
    }
}
