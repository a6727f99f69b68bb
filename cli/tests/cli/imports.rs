//! Finds out which files of a crate import which, from the paths in their source.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

/// The modules of a crate by path, such as `routes::orders`, each with the modules that it names. The crate's root has
/// an empty path.
pub struct Imports(BTreeMap<String, BTreeSet<String>>);

impl Imports {
    /// Reads all files below `src` but `main.rs`, which is a separate crate.
    pub fn of(src: &Path) -> Imports {
        let mut sources = BTreeMap::new();
        read(src, "", &mut sources);
        // A binary-only crate has no `lib.rs`.
        sources.entry(String::new()).or_default();
        assert!(sources.len() > 1, "no sources in {}", src.display());
        let imports = sources.iter().map(|(module, text)| {
            let named = Names::of(module, text).into_iter().map(|path| file_of(&sources, path));
            (module.clone(), named.filter(|named| named != module).collect())
        });
        Imports(imports.collect())
    }

    /// Returns every import as the importing module and the imported one.
    pub fn edges(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().flat_map(|(from, named)| named.iter().map(|to| (from.as_str(), to.as_str())))
    }

    /// Returns the import cycles, as strongly connected components.
    pub fn circles(&self) -> Vec<Vec<&str>> {
        let reached: BTreeMap<&str, BTreeSet<&str>> =
            self.0.keys().map(|from| (from.as_str(), self.reach(from))).collect();
        let mut circles = BTreeSet::new();
        for (from, beyond) in &reached {
            let circle: Vec<&str> = beyond.iter().copied().filter(|to| reached[to].contains(from)).collect();
            if circle.len() > 1 {
                circles.insert(circle);
            }
        }
        circles.into_iter().collect()
    }

    fn reach<'a>(&'a self, from: &'a str) -> BTreeSet<&'a str> {
        let (mut reached, mut open) = (BTreeSet::new(), vec![from]);
        while let Some(module) = open.pop() {
            open.extend(self.0[module].iter().map(String::as_str).filter(|named| reached.insert(*named)));
        }
        reached
    }
}

/// Adds the text of each file below `dir`, which is the module `module`.
fn read(dir: &Path, module: &str, sources: &mut BTreeMap<String, String>) {
    for entry in fs::read_dir(dir).expect("a readable directory") {
        let path = entry.expect("a readable directory").path();
        let name = path.file_stem().and_then(|name| name.to_str()).expect("a name in ASCII");
        let child = if module.is_empty() { name.to_string() } else { format!("{module}::{name}") };
        if path.is_dir() {
            read(&path, &child, sources);
        } else if path.extension().is_some_and(|extension| extension == "rs") && name != "main" {
            let module = if matches!(name, "mod" | "lib") { module.to_string() } else { child };
            sources.insert(module, fs::read_to_string(&path).expect("readable source"));
        }
    }
}

/// Returns the module that a path leads into: the innermost one with a separate file.
fn file_of(sources: &BTreeMap<String, String>, mut path: Vec<String>) -> String {
    while !sources.contains_key(&path.join("::")) {
        path.pop().expect("the root has a file");
    }
    path.join("::")
}

/// Collects the paths into its own crate that a file names, outside comments, strings and unit tests.
struct Names<'a> {
    tokens: Vec<&'a str>,
    found: Vec<Vec<String>>,
}

impl Names<'_> {
    fn of(module: &str, text: &str) -> Vec<Vec<String>> {
        let module: Vec<String> = module.split("::").filter(|part| !part.is_empty()).map(str::to_string).collect();
        let begins_tests = |line: &str| line == "#[cfg(test)]" || line.starts_with("#[cfg(all(test,");
        let code: Vec<&str> = text.lines().take_while(|line| !begins_tests(line)).map(without_comment).collect();
        let code = code.join("\n");
        let mut names = Names { tokens: tokens(&code), found: Vec::new() };
        let children: BTreeSet<&str> =
            names.tokens.windows(3).filter(|at| at[0] == "mod" && at[2] == ";").map(|at| at[1]).collect();
        for at in 0..names.tokens.len().saturating_sub(2) {
            let is_start = names.tokens[at + 1] == "::" && (at == 0 || names.tokens[at - 1] != "::");
            let begin = match names.tokens[at] {
                "crate" => Vec::new(),
                "self" => module.clone(),
                "super" => module[..module.len().saturating_sub(1)].to_vec(),
                child if children.contains(child) => [&module[..], &[child.to_string()]].concat(),
                _ => continue,
            };
            if is_start {
                names.follow(at + 2, begin);
            }
        }
        names.found
    }

    /// Records the paths that continue `path` at a token: one path, or a group in braces. Returns the position after
    /// them.
    fn follow(&mut self, mut at: usize, mut path: Vec<String>) -> usize {
        if self.tokens[at] == "{" {
            at += 1;
            while self.tokens[at] != "}" {
                at = match self.tokens[at] {
                    "," => at + 1,
                    "as" => at + 2,
                    _ => self.follow(at, path.clone()),
                };
            }
            return at + 1;
        }
        match self.tokens[at] {
            "super" => drop(path.pop()),
            "self" => {}
            name => path.push(name.to_string()),
        }
        if self.tokens.get(at + 1) == Some(&"::") {
            return self.follow(at + 2, path);
        }
        self.found.push(path);
        at + 1
    }
}

fn without_comment(line: &str) -> &str {
    line.split("//").next().unwrap_or_default()
}

/// Splits code into words, `::`, and single other characters.
fn tokens(code: &str) -> Vec<&str> {
    let is_word = |c: char| c.is_alphanumeric() || c == '_';
    let mut rest = code.trim_start();
    let mut tokens = Vec::new();
    while let Some(first) = rest.chars().next() {
        let length = match first {
            c if is_word(c) => rest.find(|c| !is_word(c)).unwrap_or(rest.len()),
            ':' if rest.starts_with("::") => 2,
            c => c.len_utf8(),
        };
        let (token, after) = rest.split_at(length);
        tokens.push(token);
        rest = after.trim_start();
    }
    tokens
}

#[test]
fn imports_are_found_in_groups_calls_and_children() {
    let text = "mod child;\nuse crate::a::{self, b::{C as E, D}};\n// crate::comment\nlet x = super::e::f(child::G);\n#[cfg(test)]\ncrate::t";
    let found: Vec<String> = Names::of("m::n", text).iter().map(|path| path.join("::")).collect();
    assert_eq!(found, ["a", "a::b::C", "a::b::D", "m::e::f", "m::n::child::G"]);
}

#[test]
fn a_circle_has_all_modules_that_reach_each_other() {
    let named = |names: &[&str]| names.iter().map(|name| name.to_string()).collect();
    let modules = [("a", named(&["b"])), ("b", named(&["c"])), ("c", named(&["b", "d"])), ("d", named(&[]))];
    let imports = Imports(modules.into_iter().map(|(name, named)| (name.to_string(), named)).collect());
    assert_eq!(imports.circles(), [["b", "c"]]);
}
