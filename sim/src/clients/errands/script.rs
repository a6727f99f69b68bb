//! The language of errands. A script has one step in a line, and a blank line between two errands.
//!
//! | step | meaning |
//! |---|---|
//! | `ann POST /shows {…} -> show=/id` | Ann sends this request, and `$show` is the `id` of its response from then on. |
//! | `ann GET /orders/$order => /total=50` | The response must have this value, or any for `*`. |
//! | `ann !POST /shows {…}` | The request must be rejected. |
//! | `ann ~POST /shows {…}` | It may be rejected. Any other step must succeed, unless its time has run out. |
//! | `ann ?GET /orders => /status="complete"` | It is repeated until the response has this value. Of a list, the step takes any row that has it. |
//! | `ann @POST /shows {…}` | It is sent under the idempotency key that all such steps of the errand share. |
//! | `use show` | The steps of `sim/errands/setups.txt` below the comment `# show`. |
//!
//! Each run of an errand has new accounts, and `$ann` is Ann's id. `operator` has an operator's role, `guest` is a guest,
//! `firm` has a verified address, and `nobody` has no account. `$n` is unique to the run, and `$nothing` is an id that nothing has.

use std::collections::BTreeMap;

const SETUPS: &str = include_str!("../../../errands/setups.txt");
const MARKS: [char; 4] = ['!', '~', '?', '@'];

/// The steps of one errand.
pub(super) type Errand = Vec<Step>;

/// One line of a script.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Step {
    pub actor: &'static str,
    marks: &'static str,
    pub method: &'static str,
    pub path: &'static str,
    pub body: &'static str,
    /// The JSON pointers into the response, each with its expected value.
    pub expected: Vec<(&'static str, &'static str)>,
    /// The variables that the response sets, each with the JSON pointer to its value.
    pub results: Vec<(&'static str, &'static str)>,
}

impl Step {
    pub fn is_forbidden(&self) -> bool {
        self.marks.contains('!')
    }

    pub fn is_optional(&self) -> bool {
        self.marks.contains('~')
    }

    pub fn waits(&self) -> bool {
        self.marks.contains('?')
    }

    pub fn shares_key(&self) -> bool {
        self.marks.contains('@')
    }
}

/// Reads a script. Lines that begin with `#` are comments.
pub(super) fn parse(script: &'static str) -> Vec<Errand> {
    script.split("\n\n").map(steps).filter(|errand| !errand.is_empty()).collect()
}

fn steps(errand: &'static str) -> Errand {
    let setup = |name: &str| {
        let mut setups = SETUPS.split("\n\n");
        steps(setups.find(|it| it.starts_with(&format!("# {name}\n"))).expect("a script uses a setup that exists"))
    };
    let lines = errand.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    lines.flat_map(|line| line.strip_prefix("use ").map_or_else(|| vec![step(line)], setup)).collect()
}

fn step(line: &'static str) -> Step {
    let split = |text: &'static str, at| text.split_once(at).unwrap_or((text, ""));
    let pairs = |text: &'static str| text.split_whitespace().map(|pair| split(pair, "=")).collect();
    let (line, results) = split(line, " -> ");
    let (line, expected) = split(line, " => ");
    let (actor, rest) = split(line, " ");
    let (marked, rest) = split(rest, " ");
    let (path, body) = split(rest, " ");
    let (marks, method) = marked.split_at(marked.len() - marked.trim_start_matches(MARKS).len());
    Step { actor, marks, method, path, body, expected: pairs(expected), results: pairs(results) }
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
        let errands =
            parse("# A comment.\n\nann !PUT /a {\"b\": 1} => /b=1 -> x=/id y=/0/id\n\nuse show\nbob @GET /c\n");
        let (expected, results) = (vec![("/b", "1")], vec![("x", "/id"), ("y", "/0/id")]);
        let first = Step { actor: "ann", marks: "!", method: "PUT", path: "/a", body: "{\"b\": 1}", expected, results };
        assert_eq!(errands[0], [first]);
        assert!(errands[1].len() > 1 && errands[1].last().unwrap().shares_key());
    }

    /// A step with an unknown variable would end its errand silently.
    #[test]
    fn every_variable_of_the_scripts_is_set_before_it_is_used() {
        for errand in crate::schedule::Errands::SCRIPTS.into_iter().flat_map(|(_, script)| parse(script)) {
            let mut variables = BTreeMap::from([("n", String::new()), ("nothing", String::new())]);
            for step in errand {
                variables.insert(step.actor, String::new());
                let mut texts = [step.path, step.body].into_iter().chain(step.expected.iter().map(|(_, value)| *value));
                assert!(texts.all(|text| fill(text, &variables).is_some()), "{step:?}");
                variables.extend(step.results.iter().map(|(name, _)| (*name, String::new())));
            }
        }
    }

    #[test]
    fn a_template_needs_all_its_variables() {
        let variables = BTreeMap::from([("n", "7".to_string())]);
        assert_eq!(fill("ann-$n@example.com", &variables).as_deref(), Some("ann-7@example.com"));
        assert_eq!(fill("/shows/$show/$n", &variables), None);
    }
}
