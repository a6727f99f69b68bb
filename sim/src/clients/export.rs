//! Writes a run's history for checkers by other authors: one operation a line, as JSON or as Jepsen's EDN.
//!
//! Every call is two operations, its invocation and its completion, in the order of virtual time. `ok` is a response to
//! a successful call, `fail` one to a rejected call. A call without a response may or may not have happened, and
//! completes with `info`. Its client then continues under a new process number, as Jepsen's checkers expect.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use serde::Serialize;
use serde_json::{Value, json};

use super::history::{Call, CallResult};
use super::request::Request;

/// Distance between successive process numbers of one client.
const PROCESSES_APART: u32 = 10_000;

/// The formats of a history.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    /// One JSON object a line.
    JsonLines,
    /// One EDN map a line, as Jepsen writes `history.edn`.
    Edn,
}

/// One operation.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Op {
    pub index: usize,
    #[serde(rename = "type")]
    pub kind: &'static str,
    pub f: String,
    pub process: u32,
    /// Virtual nanoseconds since the run began.
    pub time: u64,
    pub value: Value,
}

/// Returns the operations of a history, in the order of time.
pub fn ops(calls: &[Call]) -> Vec<Op> {
    let mut moments: Vec<(u64, bool, usize)> = Vec::new();
    for (number, call) in calls.iter().enumerate() {
        moments.push((call.invoked_ns, false, number));
        moments.push((call.returned_ns.unwrap_or(u64::MAX), true, number));
    }
    moments.sort_by_key(|(at_ns, is_end, number)| (*at_ns, !*is_end, *number));
    let end_ns = calls.iter().filter_map(|call| call.returned_ns.max(Some(call.invoked_ns))).max().unwrap_or(0);
    let mut processes: BTreeMap<u32, u32> = BTreeMap::new();
    let mut under: BTreeMap<usize, u32> = BTreeMap::new();
    let mut ops = Vec::with_capacity(moments.len());
    for (at_ns, is_end, number) in moments {
        let call = &calls[number];
        let (f, request) = name(&call.request);
        let (kind, process, value) = if is_end {
            let process = under[&number];
            match &call.answer {
                Some(answer) => (if answer.status < 300 { "ok" } else { "fail" }, process, completed(request, answer)),
                None => ("info", process, request),
            }
        } else {
            let current = processes.entry(call.client).or_insert(call.client);
            under.insert(number, *current);
            let process = *current;
            if call.answer.is_none() {
                *current += PROCESSES_APART;
            }
            ("invoke", process, request)
        };
        ops.push(Op { index: ops.len(), kind, f, process, time: at_ns.min(end_ns), value });
    }
    ops
}

/// Writes the history as text.
pub fn export(calls: &[Call], format: Format) -> String {
    let mut text = String::new();
    for op in ops(calls) {
        match format {
            Format::JsonLines => text += &serde_json::to_string(&op).expect("an operation has a JSON form"),
            Format::Edn => {
                let Op { index, kind, f, process, time, value } = &op;
                let value = edn(value);
                let written = write!(
                    text,
                    "{{:index {index}, :type :{kind}, :f :{f}, :process {process}, :time {time}, :value {value}}}"
                );
                written.expect("text takes all there is");
            }
        }
        text.push('\n');
    }
    text
}

/// Returns the name of a request, and its arguments.
pub fn name(request: &Request) -> (String, Value) {
    let (name, arguments) = match request {
        Request::SignUp { email } => ("sign-up", json!({"email": email})),
        Request::SignIn { email } => ("sign-in", json!({"email": email})),
        Request::CreateTicket { price_minor, seat } => ("create-ticket", json!({"price": price_minor, "seat": seat})),
        Request::ListTickets => ("list-tickets", json!({})),
        Request::ReadTicket { ticket } => ("read-ticket", json!({"ticket": ticket})),
        Request::ChangePrice { ticket, price_minor } => {
            ("change-price", json!({"ticket": ticket, "price": price_minor}))
        }
        Request::PlaceOrder { ticket, price_minor } => ("place-order", json!({"ticket": ticket, "price": price_minor})),
        Request::PlaceTogether { lines } => ("place-together", json!({"lines": lines})),
        Request::ReadOrder { order } => ("read-order", json!({"order": order})),
        Request::CancelOrder { order } => ("cancel-order", json!({"order": order})),
        Request::ExtendLock { order } => ("extend-lock", json!({"order": order})),
        Request::Pay { order, declined } => ("pay", json!({"order": order, "declined": declined})),
        Request::CreateTickets { prices_minor, first_seat } => {
            ("create-tickets", json!({"prices": prices_minor, "first-seat": first_seat}))
        }
        Request::JoinLine { ticket } => ("join-line", json!({"ticket": ticket})),
        Request::ReadPlace { ticket } => ("read-place", json!({"ticket": ticket})),
        Request::LeaveLine { ticket } => ("leave-line", json!({"ticket": ticket})),
        Request::ListSeat { listing } => ("list-seat", json!({"listing": listing})),
        Request::ListSeats { listings } => ("list-seats", json!({"listings": listings})),
        Request::MoveSeat { ticket, listing } => ("move-seat", json!({"ticket": ticket, "listing": listing})),
        Request::CreateShow { number, limit, .. } => ("create-show", json!({"number": number, "limit": limit})),
        Request::CreateCategory { show, capacity } => ("create-category", json!({"show": show, "capacity": capacity})),
        Request::SetCapacity { show, category, capacity } => {
            ("set-capacity", json!({"show": show, "category": category, "capacity": capacity}))
        }
        Request::AddSeats { show, category, segments } => {
            ("add-seats", json!({"show": show, "category": category, "segments": segments}))
        }
        Request::PublishShow { show } => ("publish-show", json!({"show": show})),
        Request::ReadShow { show } => ("read-show", json!({"show": show})),
        Request::PlaceBest { show, category, quantity } => {
            ("place-best", json!({"show": show, "category": category, "quantity": quantity}))
        }
        Request::Room { show, request } => ("room", json!({"show": show, "request": request})),
        Request::JoinWaitingList { show, category, quantity } => {
            ("join-waiting-list", json!({"show": show, "category": category, "quantity": quantity}))
        }
        Request::PrivateSale(request) => ("private-sale", json!({"request": request})),
        Request::Other { method, path, body, .. } => ("other", json!({"method": method, "path": path, "body": body})),
        Request::BeginGuest => ("begin-guest", json!({})),
        Request::ClaimGuest => ("claim-guest", json!({})),
        Request::ListLocks => ("list-locks", json!({})),
        Request::ListSold => ("list-sold", json!({})),
        Request::ReleaseLock { order } => ("release-lock", json!({"order": order})),
        Request::Refund { order } => ("refund", json!({"order": order})),
        Request::AskRefund { order } => ("ask-refund", json!({"order": order})),
        Request::AdmitTicket { ticket, order } => ("admit-ticket", json!({"ticket": ticket, "order": order})),
        Request::ListRequests => ("list-requests", json!({})),
        Request::RefuseRefund { order } => ("refuse-refund", json!({"order": order})),
        Request::Ban { user } => ("ban", json!({"user": user})),
        Request::Unban { user } => ("unban", json!({"user": user})),
        // Their names and fields are those of their JSON form.
        Request::Office(_) | Request::Trade(_) => {
            let tagged = json!(request);
            let with_fields = tagged.as_object().and_then(|tagged| tagged.iter().next());
            let name = tagged.as_str().or(with_fields.map(|(name, _)| name.as_str())).unwrap_or_default();
            return (name.replace('_', "-"), with_fields.map_or(json!({}), |(_, fields)| fields.clone()));
        }
    };
    (name.into(), arguments)
}

/// Returns the value of a call with its response.
fn completed(mut request: Value, response: &CallResult) -> Value {
    request["told"] = serde_json::to_value(response).expect("a response has a JSON format");
    request
}

/// Writes a JSON value as EDN, with keywords for keys.
fn edn(value: &Value) -> String {
    match value {
        Value::Null => "nil".into(),
        Value::Array(items) => format!("[{}]", items.iter().map(edn).collect::<Vec<_>>().join(" ")),
        Value::Object(fields) => {
            let field = |(key, value): (&String, &Value)| format!(":{} {}", key.replace('_', "-"), edn(value));
            format!("{{{}}}", fields.iter().map(field).collect::<Vec<_>>().join(", "))
        }
        // JSON's strings, numbers and booleans are EDN's.
        plain => plain.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::clients::tests as example;

    fn call(client: u32, (invoked_ns, returned_ns): (u64, Option<u64>)) -> Call {
        let request = Request::ReadTicket { ticket: "t1".into() };
        let span_ns = (invoked_ns, returned_ns.unwrap_or_default());
        let call = example::call(client, request, span_ns, example::answer(200, 7, "t1"));
        match returned_ns {
            Some(_) => call,
            None => Call { returned_ns, answer: None, ..call },
        }
    }

    #[test]
    fn a_client_without_a_response_continues_as_another_process() {
        let ops = ops(&[call(1, (0, None)), call(1, (10, Some(20))), call(2, (5, Some(12)))]);
        let seen: Vec<(&str, u32, u64)> = ops.iter().map(|op| (op.kind, op.process, op.time)).collect();
        assert_eq!(
            seen,
            [
                ("invoke", 1, 0),
                ("invoke", 2, 5),
                ("invoke", 10_001, 10),
                ("ok", 2, 12),
                ("ok", 10_001, 20),
                ("info", 1, 20)
            ]
        );
    }

    #[test]
    fn both_formats_hold_every_operation() {
        let calls = [call(1, (0, Some(4))), call(2, (5, None))];
        let json = export(&calls, Format::JsonLines);
        let first: Value = serde_json::from_str(json.lines().next().expect("a line")).expect("JSON");
        assert_eq!((&first["type"], &first["f"]), (&json!("invoke"), &json!("read-ticket")));
        let edn = export(&calls, Format::Edn);
        assert_eq!((json.lines().count(), edn.lines().count()), (4, 4));
        assert!(
            edn.starts_with(
                "{:index 0, :type :invoke, :f :read-ticket, :process 1, :time 0, :value {:ticket \"t1\"}}\n"
            )
        );
        assert!(edn.contains(":log-index 7"), "{edn}");
    }
}
