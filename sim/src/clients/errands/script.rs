//! The language of errands. A script has one step in a line, and a blank line between two errands.
//!
//! | step | meaning |
//! |---|---|
//! | `ann POST /shows {…} -> show=/id` | Ann sends this request, and `$show` is the `id` of its response from then on. |
//! | `ann !POST /shows {…}` | The request must be rejected in every state. |
//! | `ann @POST /shows {…}` | It is sent under the idempotency key that all such steps of the errand share. |
//!
//! Each run of an errand has new accounts, and `$ann` is Ann's id. `operator` has an operator's role, and `nobody` has no
//! account. `$nothing` is an id that nothing has. A step is left out if one of its variables has no value.

use std::collections::BTreeMap;

/// The steps of one errand.
pub(super) type Errand = Vec<Step>;

/// One line of a script.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Step {
    pub actor: &'static str,
    pub method: &'static str,
    pub path: &'static str,
    pub body: &'static str,
    pub is_forbidden: bool,
    pub shares_key: bool,
    /// The variables that the response sets, each with the JSON pointer to its value.
    pub results: Vec<(&'static str, &'static str)>,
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
    let (marked, rest) = first_word(rest);
    let (method, (path, body)) = (marked.trim_start_matches(['!', '@']), first_word(rest));
    let results =
        results.split_whitespace().map(|result| result.split_once('=').expect("a result is NAME=POINTER")).collect();
    Step { actor, method, path, body, is_forbidden: marked.contains('!'), shares_key: marked.contains('@'), results }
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
        let errands = parse("# A comment.\nann !PUT /a {\"b\": 1} -> x=/id y=/0/id\n\nbob @GET /c\n");
        let (body, results) = ("{\"b\": 1}", vec![("x", "/id"), ("y", "/0/id")]);
        let first =
            Step { actor: "ann", method: "PUT", path: "/a", body, is_forbidden: true, shares_key: false, results };
        assert_eq!(errands[0], [first]);
        assert!(errands[1][0].shares_key);
    }

    #[test]
    fn a_template_needs_all_its_variables() {
        let variables = BTreeMap::from([("n", "7".to_string())]);
        assert_eq!(fill("ann-$n@example.com", &variables).as_deref(), Some("ann-7@example.com"));
        assert_eq!(fill("/shows/$show/$n", &variables), None);
    }
}
