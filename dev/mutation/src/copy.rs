//! The copy of the clone, in which the code to mutate is rewritten.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;

use crate::rewrite::rewrite;
use crate::site::Site;
use crate::{Result, read, write};

/// The list of all sites, next to the copy.
pub const SITES: &str = "sites.tsv";
/// The list of the copy's files, by which the next copy removes those that the clone no longer has.
const FILES: &str = "files.txt";

/// The module that gets the switches, because all rewritten crates depend on it.
const LEDGER: &str = "ledger/src/lib.rs";
/// The modules that are rewritten, with all that they declare. The last is numbered first, and each comes before those
/// that it depends on, so a new file changes the numbers only in crates that are compiled again anyway.
const REWRITTEN: [&str; 4] = ["services/src/lib.rs", "events/relay/src/lib.rs", "raft/src/lib.rs", LEDGER];
/// Modules that stay as they are: checks, hooks and test doubles, and the ledger's queries, which decide nothing.
const LEFT_OUT: [&str; 11] = [
    "ledger/src/invariants",
    "ledger/src/next",
    "ledger/src/planted",
    "ledger/src/query",
    "raft/src/disk/simulated",
    "raft/src/engine/simulated",
    "raft/src/failpoint",
    "raft/src/runtime",
    "raft/src/transport/memory",
    "raft/src/witness",
    "services/src/payments/sandbox",
];
/// Each file has this many numbers for its sites. So a change in one file leaves the others' copies as they are.
pub const FILE_SITES_MAX: u32 = 1_000;

/// Copies the files of the clone at `root` to `dir/source`, and lists the sites in `dir`.
pub fn copy(root: &Path, dir: &Path) -> Result<()> {
    let mut files = BTreeMap::new();
    for path in tracked(root)?.split_terminator('\0').filter(|path| root.join(path).is_file()) {
        files.insert(path.to_string(), fs::read(root.join(path)).map_err(|error| format!("{path}: {error}"))?);
    }
    let sites = rewrite_all(&mut files)?;
    let source = dir.join("source");
    for gone in read(&dir.join(FILES)).unwrap_or_default().lines().filter(|path| !files.contains_key(*path)) {
        let _ = fs::remove_file(source.join(gone));
    }
    write(&dir.join(FILES), files.keys().map(|path| format!("{path}\n")).collect::<String>().as_bytes())?;
    files.iter().try_for_each(|(path, content)| write(&source.join(path), content))?;
    write(&dir.join(SITES), sites.iter().map(|site| format!("{site}\n")).collect::<String>().as_bytes())?;
    eprintln!("{} mutations in {}", sites.len(), source.display());
    Ok(())
}

/// Returns the paths of the files that git does not ignore, each followed by a zero byte.
fn tracked(root: &Path) -> Result<String> {
    let mut git = Command::new("git");
    git.args(["ls-files", "-z", "--cached", "--others", "--exclude-standard"]).current_dir(root);
    let listed = git.output().map_err(|error| format!("git: {error}"))?;
    if !listed.status.success() {
        return Err(format!("git: {}", String::from_utf8_lossy(&listed.stderr).trim()).into());
    }
    Ok(String::from_utf8(listed.stdout)?)
}

/// Rewrites the listed modules among `files`, adds the switches, and returns the sites.
fn rewrite_all(files: &mut BTreeMap<String, Vec<u8>>) -> Result<Vec<Site>> {
    let (mut sites, mut first) = (Vec::new(), 0);
    let mut open: Vec<String> = REWRITTEN.map(String::from).into();
    while let Some(path) = open.pop() {
        let content = files.get_mut(&path).ok_or(format!("{path} is missing"))?;
        let rewritten = rewrite(&path, str::from_utf8(content)?, first)?;
        if rewritten.sites.len() > FILE_SITES_MAX as usize {
            return Err(format!("{path} has more than {FILE_SITES_MAX} sites").into());
        }
        first += FILE_SITES_MAX;
        *content = rewritten.text.into_bytes();
        sites.extend(rewritten.sites);
        let dir = ["/lib.rs", "/mod.rs", ".rs"].iter().find_map(|end| path.strip_suffix(end)).unwrap_or(&path);
        let modules = rewritten.modules.iter().map(|name| format!("{dir}/{name}"));
        for module in modules.filter(|module| !LEFT_OUT.contains(&module.as_str())) {
            let file = format!("{module}.rs");
            open.push(if files.contains_key(&file) { file } else { format!("{module}/mod.rs") });
        }
    }
    files.insert("ledger/src/switches.rs".into(), include_bytes!("switches.rs").into());
    files.entry(LEDGER.into()).or_default().extend(b"\nextern crate self as holdfast_ledger;\npub mod switches;\n");
    for root in REWRITTEN {
        files.entry(root.to_string()).or_default().splice(..0, *b"#![allow(warnings)] ");
    }
    sites.sort_by(|one, other| (&one.file, one.line).cmp(&(&other.file, other.line)));
    Ok(sites)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_declared_production_modules_are_rewritten() {
        let code = "fn f() { g(); }";
        let mut files = BTreeMap::from(
            [
                (REWRITTEN[2], "mod network; mod witness; #[cfg(test)] mod tests;"),
                ("raft/src/network/mod.rs", "mod floors;"),
                ("raft/src/network/floors.rs", code),
                ("raft/src/witness.rs", code),
                ("raft/src/tests.rs", code),
                (REWRITTEN[1], ""),
                (REWRITTEN[0], ""),
                (LEDGER, ""),
            ]
            .map(|(path, text)| (path.to_string(), text.as_bytes().to_vec())),
        );
        let sites = rewrite_all(&mut files).expect("valid code");
        let found: Vec<_> = sites.iter().map(|site| (site.file.as_str(), site.number)).collect();
        assert_eq!(found, [("raft/src/network/floors.rs", 3_000)]);
        assert_eq!(files["raft/src/witness.rs"], code.as_bytes());
        assert!(files[LEDGER].ends_with(b"pub mod switches;\n"));
    }

    #[test]
    fn the_listed_modules_exist() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        for module in REWRITTEN.iter().chain(&LEFT_OUT).map(|module| root.join(module)) {
            assert!(module.exists() || module.with_extension("rs").exists(), "{}", module.display());
        }
    }
}
