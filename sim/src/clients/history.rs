//! The clients' calls and their responses: evidence for the checks.
//!
//! A call is one intention of a client, with all its retries under one idempotency key. A call without a response may
//! or may not have happened, and its end is open.

use parking_lot::{Mutex, MutexGuard};
use serde::Serialize;

use super::request::Request;
use super::trade::Code;

/// The final response to a call.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct CallResult {
    pub status: u16,
    /// The log index that the response reflects.
    pub log_index: Option<u64>,
    /// Whether it repeats the response to an earlier attempt.
    pub replayed: bool,
    /// The code of a rejection, or the reason for which a scan admitted nobody.
    pub code: Option<String>,
    /// The created or read entity, if the response names one.
    pub id: Option<String>,
    /// The created entities, in the order of the request.
    pub ids: Vec<Option<String>>,
    /// The price or total, in minor units, if the response names one.
    pub price_minor: Option<u64>,
    /// The time at which the entity was created, and the end of its lock, in ledger time, if the response contains
    /// them.
    pub created_ms: Option<u64>,
    pub expires_ms: Option<u64>,
    /// The end of the caller's offer for the ticket, if there is one.
    pub offered_until_ms: Option<u64>,
    /// The stock of a show's categories.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub stock: Vec<(String, Stock)>,
    /// The codes of the tickets that the caller holds.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub codes: Vec<Code>,
    /// The series and the numbers of an order's receipts and credit notes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub receipts: Vec<(String, u64)>,
}

/// The numbers of a category's tickets.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Stock {
    pub free: u64,
    pub locked: u64,
    pub sold: u64,
}

/// One call. `--history` writes its fields.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Call {
    pub client: u32,
    #[serde(rename = "asked")]
    pub request: Request,
    pub invoked_ns: u64,
    /// The client's attempts, and one more if the response may repeat that to the node's own first attempt.
    pub attempts: u32,
    /// The number of attempts with a 503 whose code means that nothing was done.
    pub undone: u32,
    /// Whether an attempt got a 503 whose code means that the request was carried out.
    pub done: bool,
    /// `None` if the call got no response.
    pub returned_ns: Option<u64>,
    #[serde(rename = "told")]
    pub answer: Option<CallResult>,
}

impl Call {
    /// Returns whether the call may have had an effect that its response does not report. There is no response, or the
    /// response describes only the last attempt. Then the client was banned meanwhile, or an earlier attempt may arrive
    /// after a rejection that is not kept under the key.
    pub fn may_have_happened(&self) -> bool {
        let of_last = |answer: &CallResult| {
            answer.status == UNAUTHORIZED || answer.code.as_deref().is_some_and(|code| NOT_KEPT.contains(&code))
        };
        match &self.answer {
            None => self.attempts > self.undone,
            Some(answer) => of_last(answer) && self.attempts > self.undone + 1,
        }
    }
}

/// The codes of rejected orders that the ledger does not keep under their key, because the buyer may retry.
const NOT_KEPT: [&str; 12] = [
    "ticket_reserved",
    "too_many_locks",
    "all_held",
    "sold_out",
    "no_adjacent_seats",
    "buyer_limit",
    "add_on_limit",
    "guest_has_order",
    "pass_required",
    "pass_has_order",
    "price_not_available",
    "ticket_required",
];

const UNAUTHORIZED: u16 = 401;
const UNAVAILABLE: u16 = 503;
/// The codes of a 503 that promise that nothing was done.
const NOTHING_DONE: [&str; 5] = ["no_leader", "overloaded", "removed", "stopping", "version"];
/// The code of a node that is behind. With a log index, the request was done as that entry. Without one, the node does
/// not know the caller's session yet, and nothing was done.
const BEHIND: &str = "not_caught_up";

/// All calls of a run, in the order of their start.
#[derive(Default)]
pub struct History(Mutex<Vec<Call>>);

impl History {
    /// Returns the calls so far.
    pub fn calls(&self) -> MutexGuard<'_, Vec<Call>> {
        self.0.lock()
    }

    /// Starts a call, and returns its number for [`end`](History::end).
    pub fn begin(&self, client: u32, request: Request, invoked_ns: u64) -> usize {
        let mut calls = self.calls();
        calls.push(Call {
            client,
            request,
            invoked_ns,
            attempts: 0,
            undone: 0,
            done: false,
            returned_ns: None,
            answer: None,
        });
        calls.len() - 1
    }

    /// Counts one more attempt of a call.
    pub fn attempt(&self, number: usize) {
        self.calls()[number].attempts += 1;
    }

    /// Records whether a 503 promises that its attempt did nothing, or that it was carried out.
    pub fn undecided(&self, number: usize, answer: &CallResult) {
        let Some(code) = answer.code.as_deref().filter(|_| answer.status == UNAVAILABLE) else { return };
        let (is_behind, is_done) = (code == BEHIND, answer.log_index.is_some());
        let call = &mut self.calls()[number];
        call.undone += u32::from(NOTHING_DONE.contains(&code) || is_behind && !is_done);
        call.done |= is_behind && is_done;
    }

    pub fn end(&self, number: usize, answer: CallResult, returned_ns: u64) {
        let call = &mut self.calls()[number];
        call.answer = Some(answer);
        call.returned_ns = Some(returned_ns);
    }

    pub fn take(&self) -> Vec<Call> {
        std::mem::take(&mut *self.calls())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::clients::tests::answer;

    fn unavailable(code: &str, log_index: Option<u64>) -> CallResult {
        CallResult { log_index, code: Some(code.into()), id: None, ..answer(UNAVAILABLE, 0, "") }
    }

    #[test]
    fn written_calls_keep_their_field_names() {
        let history = History::default();
        let number = history.begin(1, Request::ReadOrder { order: "o1".into() }, 0);
        history.end(number, unavailable("stopping", None), 5);
        let written = serde_json::to_value(&history.take()[0]).expect("a call has a JSON form");
        assert_eq!(written["asked"], serde_json::json!({"read_order": {"order": "o1"}}));
        assert_eq!(written["told"]["code"], "stopping");
        assert_eq!(written["returned_ns"], 5);
    }

    #[test]
    fn each_code_of_a_503_has_its_meaning() {
        for (code, log_index, undone, done) in [
            ("no_leader", None, 1, false),
            ("outcome_unknown", None, 0, false),
            ("not_caught_up", None, 1, false),
            ("not_caught_up", Some(7), 0, true),
        ] {
            let history = History::default();
            let number = history.begin(1, Request::ListTickets, 0);
            history.undecided(number, &unavailable(code, log_index));
            let call = &history.take()[number];
            assert_eq!((call.undone, call.done), (undone, done), "{code} {log_index:?}");
        }
    }
}
