//! Simulated code has no `select!` without `biased`. tokio orders its branches by a counter that all runs of a process
//! share, so two runs of one seed could differ.

use std::fs;
use std::path::{Path, PathBuf};

const SIMULATED: [&str; 6] = ["api", "events", "events/relay", "raft", "services", "sim"];

fn sources(path: PathBuf) -> Vec<PathBuf> {
    match fs::read_dir(&path) {
        Ok(entries) => entries.flat_map(|entry| sources(entry.expect("a file").path())).collect(),
        Err(_) => path.extension().is_some_and(|extension| extension == "rs").then_some(path).into_iter().collect(),
    }
}

fn has_random_select(source: &str) -> bool {
    source.split("select! {").skip(1).any(|branches| {
        branches.lines().map(str::trim).find(|line| !line.is_empty() && !line.starts_with("//")) != Some("biased;")
    })
}

#[test]
fn every_select_polls_in_a_fixed_order() {
    assert!(has_random_select("select! {\n    () = stop => {}\n}"));
    let repository = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    for name in SIMULATED {
        let files = sources(repository.join(name).join("src"));
        assert!(!files.is_empty(), "{name} has no sources");
        for file in files {
            assert!(!has_random_select(&fs::read_to_string(&file).expect("a source")), "{}", file.display());
        }
    }
}
