//! The steps of the safety arguments in `safety.txt`, each with the site that removes it.

use crate::Result;
use crate::site::{Kind, Site};

pub const STEPS: &str = include_str!("../safety.txt");

/// Returns the site of each step in `list`, with the step's description.
pub fn find<'a>(list: &'a str, sites: &'a [Site]) -> Result<Vec<(&'a Site, &'a str)>> {
    let (mut file, mut steps) = ("", Vec::new());
    for line in list.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let [removal, code, description] = line.split(" | ").collect::<Vec<_>>()[..] else {
            file = line;
            continue;
        };
        let (removal, nth) = removal.split_once(' ').unwrap_or((removal, "1"));
        let kind = Kind::named(removal).ok_or(format!("not a step: {line}"))?;
        let matches = sites.iter().filter(|site| site.file == file && site.kind == kind && site.text.starts_with(code));
        let nth: usize = nth.parse()?;
        let site = matches.zip(1..).find(|(_, number)| *number == nth);
        steps.push((site.ok_or(format!("{file} has no such code: {line}"))?.0, description));
    }
    Ok(steps)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use crate::read;
    use crate::rewrite::rewrite;

    #[test]
    fn a_step_names_the_branch_that_it_removes() {
        let sites = rewrite("a.rs", "fn f() { if a() {} if a() {} }", 0).expect("valid code").sites;
        let found = find("a.rs\nalways 2 | a( | text", &sites).expect("a step");
        assert_eq!((found[0].0.number, found[0].0.kind, found[0].1), (3, Kind::Always, "text"));
        assert!(find("a.rs\nalways 3 | a( | text", &sites).is_err());
    }

    #[test]
    fn the_listed_steps_are_in_the_code() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let sites_of = |file| rewrite(file, &read(&root.join(file)).expect("a source"), 0).expect("valid code").sites;
        for (name, list) in [("safety.txt", STEPS), ("equivalent.txt", crate::sample::EQUIVALENT)] {
            let sites: Vec<Site> = list.lines().filter(|line| line.ends_with(".rs")).flat_map(sites_of).collect();
            find(list, &sites).unwrap_or_else(|error| panic!("dev/mutation/{name} must follow the code: {error}"));
        }
    }
}
