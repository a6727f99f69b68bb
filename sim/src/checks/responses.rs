//! Checks of the responses to [rule breakers](crate::clients::rule_breakers) and [walkers](crate::clients::walkers).

use std::collections::BTreeMap;
use std::fmt;

use super::evidence::Evidence;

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
    let failed = evidence.exchanges.iter().filter(|it| it.status >= 500 && !is_promised(it));
    failed.map(Exchange::to_string).collect()
}

/// Checks that a forbidden request never succeeds, however often it is sent. Nor does a request get the success of
/// another one under the same idempotency key.
pub(super) fn rules(evidence: &Evidence) -> Vec<String> {
    let mut decided: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    let mut wrong = Vec::new();
    for exchange in evidence.exchanges.iter().filter(|it| it.status < 300) {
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

/// Checks that an acknowledged command is in the entry that its response names, with the same outcome. A node may reject
/// one without an entry.
pub(super) fn decisions(evidence: &Evidence) -> Vec<String> {
    let log: BTreeMap<u64, _> = evidence.inside.log.iter().map(|entry| (entry.index, &entry.decisions)).collect();
    let mut wrong = Vec::new();
    for (sent, response) in evidence.decisions.iter().filter(|(_, response)| response.outcome.settled.is_ok()) {
        let (index, outcome) = (response.index, &response.outcome);
        if !log.get(&index).is_some_and(|entry| entry.iter().any(|it| (&it.0, &it.1) == (sent, outcome))) {
            wrong.push(format!("{:?} got {outcome:?}, which entry {index} has not decided", sent.command));
        }
    }
    wrong
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::command::{Actor, Command, Submitted};
    use holdfast_ledger::outcome::{Outcome, Reply};
    use holdfast_raft::node::CommandResponse;

    use super::*;
    use crate::checks::inside::evidence::Committed;

    fn exchange(request: &str, status: u16, code: Option<&str>) -> Exchange {
        let (request, key, code) = (request.into(), Some("ann 1".into()), code.map(str::to_string));
        Exchange { request, key, is_forbidden: false, status, code, replayed: false }
    }

    fn run(exchanges: Vec<Exchange>) -> Evidence {
        Evidence { exchanges, ..Evidence::default() }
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
    fn a_response_must_be_the_decision_of_its_entry() {
        let sent = Submitted { actor: Actor::System, idempotency: None, command: Command::Tick };
        let outcome = |reply| Outcome { settled: Ok(reply), decided_at: 5, replayed: false };
        let findings = |index, reply| {
            let response = CommandResponse { outcome: outcome(reply), index, time_ms: 0, shown: None };
            let mut evidence = Evidence { decisions: vec![(sent.clone(), response)], ..Evidence::default() };
            let decided = vec![(sent.clone(), outcome(Reply::Done))];
            evidence.inside.log.push(Committed { index: 5, decisions: decided, ..Committed::default() });
            decisions(&evidence).len()
        };
        assert_eq!([findings(5, Reply::Done), findings(6, Reply::Done), findings(5, Reply::Unchanged)], [0, 1, 1]);
    }

    #[test]
    fn a_key_replays_only_its_own_request() {
        let replay = |request| Exchange { replayed: true, ..exchange(request, 200, None) };
        assert!(rules(&run(vec![exchange("PUT /a", 200, None), replay("PUT /a")])).is_empty());
        assert_eq!(rules(&run(vec![exchange("PUT /a", 200, None), replay("PUT /b")])).len(), 1);
    }
}
