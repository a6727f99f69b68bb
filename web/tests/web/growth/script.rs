//! Reads `shop.txt` and `calls.txt`. A line is one request: `WHO METHOD PATH [BODY] [-> NAME=SOURCE …]`.
//!
//! - `WHO` names a browser. `operator`, `buyer`, `payments` and `notifications` are signed in from the start.
//! - `METHOD` can also be `FORM`, which opens the page, and sends the form that has the first field of `a=1&b=2`.
//! - `PATH` can end in a `#label`, which only names the call.
//! - `BODY` is JSON, or `@picture`. In a part that grows, the text between `<` and `>` is repeated within one request.
//! - `SOURCE` is a JSON pointer into the response, or `location`. Later lines have its value as `$NAME`.
//!   `-> 303` expects a redirect.
//! - `$n`, `$word` and `$day` are a number, a word and a start that differ in each run of a part.
//! - `wait SECONDS` advances the clock.

use std::collections::BTreeMap;

const FILES: [&str; 2] = ["shop.txt", "calls.txt"];

/// The lines below a heading such as `[dates] 400 450`.
pub struct Part {
    pub name: String,
    pub sizes: Vec<u32>,
    pub lines: Vec<String>,
}

/// Returns the parts of both files. They are read when the test runs, so a change needs no build.
pub fn parts() -> Vec<Part> {
    let read = |file| std::fs::read_to_string(format!("{}/tests/web/growth/{file}", env!("CARGO_MANIFEST_DIR")));
    let text = FILES.map(|file| read(file).unwrap()).concat();
    let mut parts = Vec::new();
    for line in text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        if let Some((name, sizes)) = line.strip_prefix('[').and_then(|heading| heading.split_once(']')) {
            let sizes = sizes.split_whitespace().map(|size| size.parse().unwrap()).collect();
            parts.push(Part { name: name.into(), sizes, lines: Vec::new() });
        } else {
            parts.last_mut().expect("a heading comes first").lines.push(line.into());
        }
    }
    parts
}

pub fn lines_of(part: &str) -> Vec<String> {
    parts().into_iter().find(|it| it.name == part).expect("the part exists").lines
}

pub struct Line<'a> {
    pub who: &'a str,
    pub method: &'a str,
    pub path: &'a str,
    pub body: &'a str,
    pub results: &'a str,
}

impl Line<'_> {
    pub fn of(text: &str) -> Line<'_> {
        let (request, results) = text.split_once(" -> ").unwrap_or((text, ""));
        let mut words = request.splitn(4, ' ');
        let [who, method, path, body] = std::array::from_fn(|_| words.next().unwrap_or_default());
        Line { who, method, path, body, results }
    }

    /// Returns whether the request goes to this route.
    pub fn reaches(&self, route: &str) -> bool {
        let path = self.path.split(['?', '#']).next().unwrap();
        let (route, has_rest) = route.split_once("/{*").map_or((route, false), |(start, _)| (start, true));
        let mut pairs = route.split('/').zip(path.split('/'));
        (has_rest || route.matches('/').count() == path.matches('/').count())
            && pairs.all(|(known, asked)| known == asked || known.starts_with('{'))
    }
}

/// Returns a route's path with variables: `/shows/{id}/orders/{orderId}` becomes `/shows/$show/orders/$order`.
pub fn path_of(route: &str) -> String {
    let mut path = String::new();
    for (before, part) in route.split('/').zip(route.split('/').skip(1)) {
        path += &match part.strip_prefix('{').and_then(|name| name.strip_suffix('}')) {
            Some("id") => format!("/${}", before.strip_suffix('s').unwrap_or(before)),
            Some(name) => format!("/${}", name.trim_end_matches("Id")),
            None => format!("/{part}"),
        };
    }
    path
}

/// Replaces the variables in a text.
pub fn filled(text: &str, variables: &BTreeMap<String, String>) -> Result<String, String> {
    let mut pieces = text.split('$');
    let mut text = pieces.next().unwrap().to_string();
    for piece in pieces {
        let end = piece.find(|c: char| !c.is_ascii_lowercase() && c != '_').unwrap_or(piece.len());
        let (name, rest) = piece.split_at(end);
        text += variables.get(name).ok_or_else(|| format!("there is no ${name}"))?;
        text += rest;
    }
    Ok(text)
}
