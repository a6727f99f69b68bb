//! The language of errands. A script has one step in a line, and a blank line between two errands.
//!
//! | step | meaning |
//! |---|---|
//! | `ann POST /shows {…} -> show=/id` | Ann sends this request, and `$show` is the `id` of its response from then on. |
//! | `ann GET /shows/$show -> /status=draft` | The `status` of the response must be `draft`. |
//! | `ann POST /shows {…} -> /rejected=forbidden` | The request must be rejected with this code; `*` allows any result. |
//! | `ann ?GET /orders/$order -> /refunded=9` | The value may still be another one. If so, nothing is expected of later steps. |
//! | `ann !POST /shows {…}` | The request must be rejected in every state. |
//! | `ann @POST /shows {…}` | It is sent under the idempotency key that all such steps of the errand share. |
//! | `ann propose "Tick"` | Ann proposes this command at a node, because no route sends it at the newest version. |
//! | `ann mail reset` | Ann waits for an email of this template, and `$token` is the token of its link. |
//! | `ann wait` | Ann waits for two seconds. |
//!
//! A roamer's step must succeed unless it says otherwise, as long as its errand has followed the script.
//!
//! Each run of an errand has new accounts. `$ann` is Ann's id, and `ann-$n@example.com` her address. `operator` has an
//! operator's role. `nobody` and `guest` begin without an account. `system`, `payments` and `notifications` only propose.
//!
//! `$n` is unique to the run of the errand, `$party` is a new number from 1 to 4 in each step, `$soon` is a minute from
//! now, and `$nothing` is an id that nothing has. A step is left out if one of its variables has no value.

use std::collections::BTreeMap;

use serde_json::Value;

/// The steps of one errand.
pub(super) type Errand = Vec<Step>;

/// One line of a script.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Step {
    /// The line without its results.
    pub line: &'static str,
    pub actor: &'static str,
    pub action: Action,
    /// The variables that the response sets, each with the JSON pointer to its value.
    pub results: Vec<(&'static str, &'static str)>,
    /// JSON pointers into the response, each with the value that it must have.
    pub expected: Vec<(&'static str, &'static str)>,
    /// Whether other values only mean that background work is not done yet.
    pub is_condition: bool,
}

/// The field that has the code of a rejection, in place of a body.
pub(super) const REJECTED: &str = "rejected";

impl Step {
    /// Describes the first value of a response that is not as expected.
    pub fn deviation(&self, response: &Value, variables: &BTreeMap<&str, String>) -> Option<String> {
        let may_be_rejected = matches!(self.action, Action::Request { is_forbidden: true, .. })
            || self.expected.iter().any(|(pointer, _)| pointer[1..] == *REJECTED);
        if let Some(code) = response.get(REJECTED).filter(|_| !may_be_rejected) {
            return Some(format!("was rejected with {code}"));
        }
        self.expected.iter().filter(|(_, value)| *value != "*").find_map(|(pointer, value)| {
            let (found, value) = (text_at(response, pointer).unwrap_or("null".into()), fill(value, variables)?);
            (found != value).then(|| format!("has {found} as {pointer}, and not {value}"))
        })
    }
}

/// Returns the value at a JSON pointer as a script writes it, unless it is missing or null.
pub(super) fn text_at(response: &Value, pointer: &str) -> Option<String> {
    let value = response.pointer(pointer).filter(|value| !value.is_null())?;
    Some(value.as_str().map_or_else(|| value.to_string(), str::to_string))
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Action {
    Request { method: &'static str, path: &'static str, body: &'static str, is_forbidden: bool, shares_key: bool },
    Propose { command: &'static str },
    Mail { template: &'static str },
    Wait,
}

/// Reads a script. Lines that begin with `#` are comments.
pub(super) fn parse(script: &'static str) -> Vec<Errand> {
    let steps = |errand: &'static str| errand.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    script.split("\n\n").map(|errand| steps(errand).map(step).collect()).collect()
}

fn step(line: &'static str) -> Step {
    let first_word = |text: &'static str| text.split_once(' ').unwrap_or((text, ""));
    let (line, results) = line.split_once(" -> ").unwrap_or((line, ""));
    let (actor, rest) = first_word(line);
    let action = match first_word(rest) {
        ("propose", command) => Action::Propose { command },
        ("mail", template) => Action::Mail { template },
        ("wait", _) => Action::Wait,
        (marked, rest) => {
            let (method, (path, body)) = (marked.trim_start_matches(['!', '@', '?']), first_word(rest));
            Action::Request { method, path, body, is_forbidden: marked.contains('!'), shares_key: marked.contains('@') }
        }
    };
    let result = |result: &'static str| result.split_once('=').expect("a result is NAME=POINTER or POINTER=VALUE");
    let (expected, results) = results.split_whitespace().map(result).partition(|(left, _)| left.starts_with('/'));
    Step { line, actor, action, results, expected, is_condition: rest.starts_with('?') }
}

/// Replaces the variables of a template. Returns `None` if one has no value.
pub(super) fn fill(template: &str, variables: &BTreeMap<&str, String>) -> Option<String> {
    let mut parts = template.split('$');
    let mut text = parts.next()?.to_string();
    for part in parts {
        let end = part.find(|it: char| !it.is_ascii_lowercase() && it != '_').unwrap_or(part.len());
        text.push_str(variables.get(&part[..end])?);
        text.push_str(&part[end..]);
    }
    Some(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_script_has_errands_of_steps() {
        let errands = parse("# A comment.\nann !PUT /a {\"b\": 1} -> x=/id y=/0/id\n\nbob mail reset\n");
        let action =
            Action::Request { method: "PUT", path: "/a", body: "{\"b\": 1}", is_forbidden: true, shares_key: false };
        assert_eq!(
            errands[0],
            [Step {
                line: "ann !PUT /a {\"b\": 1}",
                actor: "ann",
                action,
                results: vec![("x", "/id"), ("y", "/0/id")],
                expected: Vec::new(),
                is_condition: false
            }]
        );
        assert_eq!(errands[1][0].action, Action::Mail { template: "reset" });
    }

    #[test]
    fn a_step_expects_success_unless_it_says_otherwise() {
        let variables = BTreeMap::from([("n", "7".to_string())]);
        let responses = [serde_json::json!({"size": 7}), serde_json::json!({REJECTED: "sold_out"})];
        let fits = |line| responses.each_ref().map(|response| step(line).deviation(response, &variables).is_none());
        assert_eq!(fits("ann GET /a"), [true, false]);
        assert_eq!(fits("ann GET /a -> /size=$n"), [true, false]);
        assert_eq!(fits("ann GET /a -> /size=8"), [false, false]);
        assert_eq!(fits("ann GET /a -> /rejected=sold_out"), [false, true]);
        assert_eq!(fits("ann GET /a -> /rejected=*"), [true, true]);
    }

    #[test]
    fn a_template_needs_all_its_variables() {
        let variables = BTreeMap::from([("n", "7".to_string())]);
        assert_eq!(fill("ann-$n@example.com", &variables).as_deref(), Some("ann-7@example.com"));
        assert_eq!(fill("/shows/$show/$n", &variables), None);
    }
}
