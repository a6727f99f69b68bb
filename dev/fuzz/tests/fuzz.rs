//! A short seeded run of every target, and proof that the limits stop an input.

use std::path::Path;
use std::process::Command;

/// Returns whether the fuzzer succeeded, and what it printed.
fn fuzz(out: &Path, args: &[&str]) -> (bool, String) {
    let output =
        Command::new(env!("CARGO_BIN_EXE_fuzz")).arg("--out").arg(out).args(args).output().expect("the fuzzer starts");
    (output.status.success(), String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
}

#[test]
fn every_parser_survives_a_short_seeded_run() {
    let out = tempfile::tempdir().unwrap();
    let (is_ok, printed) = fuzz(out.path(), &["--inputs", "400", "--seconds", "600"]);
    assert!(is_ok, "{printed}");
    let rows: Vec<Vec<&str>> = printed.lines().skip(1).map(|line| line.split_whitespace().collect()).collect();
    assert_eq!(rows.len(), 10, "{printed}");
    for row in rows {
        let [inputs, accepted] = [row[1], row[2]].map(|count| count.parse::<u32>().unwrap());
        assert!(
            inputs == 400 && (1..inputs).contains(&accepted),
            "some inputs are accepted and some rejected: {printed}"
        );
    }
    assert_eq!(out.path().read_dir().unwrap().count(), 0);
}

#[test]
fn an_input_that_exceeds_the_time_limit_is_kept_as_a_finding() {
    let out = tempfile::tempdir().unwrap();
    let (is_ok, printed) = fuzz(out.path(), &["--target", "csv", "--input-seconds", "0"]);
    assert!(!is_ok && printed.contains("exceeded its limit of 0 CPU seconds"), "{printed}");
    let finding = out.path().join("csv-1.input");
    let (is_ok, printed) = fuzz(out.path(), &["--target", "csv", "--replay", finding.to_str().unwrap()]);
    assert!(is_ok, "it passes with the usual limit: {printed}");
}

#[test]
#[cfg(target_os = "linux")]
fn an_input_that_exceeds_the_memory_limit_fails() {
    let out = tempfile::tempdir().unwrap();
    let wide = out.path().join("wide.csv");
    std::fs::write(&wide, ",".repeat(2_000_000)).unwrap();
    let (is_ok, printed) =
        fuzz(out.path(), &["--target", "csv", "--replay", wide.to_str().unwrap(), "--memory-mb", "8"]);
    assert!(!is_ok && printed.contains("memory allocation"), "{printed}");
}
