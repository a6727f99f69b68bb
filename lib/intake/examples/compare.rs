//! Parses variants of a file, and reports whether each has the same tickets as its original.
//!
//! `cargo run -p holdfast-intake --example compare -- ORIGINAL FORM...` compares files. A single argument is a
//! tab-separated table with the columns variant, original, and `changed` where a variant's text differs on purpose. Its
//! paths are relative to its own directory. The exit code is 1 if a variant is misread.

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::{env, fs, io};

#[path = "../tests/intake/outcome.rs"]
mod outcome;

use outcome::{Outcome, compare};

struct Pair {
    original: PathBuf,
    form: PathBuf,
    is_changed: bool,
}

fn pairs(arguments: &[PathBuf]) -> io::Result<Vec<Pair>> {
    let [table] = arguments else {
        let original = arguments.first().cloned().unwrap_or_default();
        let pair = |form: &PathBuf| Pair { original: original.clone(), form: form.clone(), is_changed: false };
        return Ok(arguments.iter().skip(1).map(pair).collect());
    };
    let dir = table.parent().unwrap_or(Path::new(""));
    let text = fs::read_to_string(table)?;
    let pair = |line: &str| {
        let fields: Vec<&str> = line.split('\t').collect();
        let [form, original, expected, ..] = fields[..] else { return None };
        let original = if original.is_empty() { form } else { original };
        let is_changed = expected.contains("changed");
        Some(Pair { original: dir.join(original), form: dir.join(form), is_changed })
    };
    Ok(text.lines().skip(1).filter_map(pair).collect())
}

fn main() -> io::Result<ExitCode> {
    let arguments: Vec<PathBuf> = env::args_os().skip(1).map(PathBuf::from).collect();
    let mut misread = 0;
    for Pair { original, form, is_changed } in pairs(&arguments)? {
        let (result, reason) = match compare(&fs::read(original)?, &fs::read(&form)?) {
            Outcome::Same => ("same", String::new()),
            Outcome::Refused(reason) => ("refused", reason),
            Outcome::Misread(reason) if is_changed => ("changed", reason),
            Outcome::Misread(reason) => {
                misread += 1;
                ("MISREAD", reason)
            }
        };
        println!("{result:8} {} {reason}", form.display());
    }
    Ok(if misread == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}
