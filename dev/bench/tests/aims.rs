//! The short form of `holdfast-bench aims`: it works, and has all its figures. Speed is never tested.

use std::fs;
use std::path::Path;
use std::process::Command;

#[test]
fn the_page_gets_every_figure() {
    let bench = Path::new(env!("CARGO_BIN_EXE_holdfast-bench"));
    let holdfast = bench.with_file_name("holdfast");
    assert!(holdfast.exists(), "{} is missing: build the whole workspace", holdfast.display());
    let dir = tempfile::tempdir().expect("a directory");
    let page = dir.path().join("page.md");
    fs::write(&page, "<!-- holdfast-bench aims: begin -->\n<!-- holdfast-bench aims: end -->\n").expect("written");
    let output = Command::new(bench)
        .args(["aims", "--tickets", "1000", "--rounds", "1", "--locks", "250", "--holdfast"])
        .arg(&holdfast)
        .arg("--write")
        .arg(&page)
        .output()
        .expect("it starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    let page = fs::read_to_string(&page).expect("the page");
    let figure = |what: &str| {
        let mut rows = page.lines().filter_map(|line| line.strip_prefix("| ")?.split_once(" | "));
        let figure = rows.find(|(name, _)| name.contains(what)).and_then(|(_, rest)| rest.split(' ').next());
        let figure = figure.unwrap_or_else(|| panic!("{what}: {page}"));
        figure.replace(',', "").parse::<f64>().unwrap_or_else(|error| panic!("{what}: {error}: {page}"))
    };
    for what in ["idle node with 100 tickets", "locks per second with 1,000 tickets", "ratio", "SIGKILL"] {
        assert!(figure(what) > 0.0, "{what}: {page}");
    }
    assert!(page.contains("slowest lock while 250 expire in one second"), "{page}");
    assert!(figure("slowest lock while 250") > 0.0, "{page}");
    assert!(figure("peak memory") > 0.0 && page.contains("all of them are released after"), "{page}");
    assert!(!page.contains("has not come to its end"), "{page}");
}
