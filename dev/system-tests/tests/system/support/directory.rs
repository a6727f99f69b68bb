//! The directory of a test, with the data and logs of its processes.

use std::fs;
use std::path::Path;

use tempfile::TempDir;

/// The number of lines that a failed test prints of each log.
const TAIL_LINES: usize = 15;

/// A temporary directory that is kept if its test fails.
#[derive(Debug)]
pub struct TestDir(TempDir);

impl TestDir {
    pub fn new() -> TestDir {
        TestDir(TempDir::new().expect("a directory"))
    }

    pub fn path(&self) -> &Path {
        self.0.path()
    }
}

impl Drop for TestDir {
    fn drop(&mut self) {
        if !std::thread::panicking() {
            return;
        }
        self.0.disable_cleanup(true);
        let files = fs::read_dir(self.path()).into_iter().flatten().flatten().map(|file| file.path());
        for log in files.filter(|file| file.extension().is_some_and(|extension| extension == "log")) {
            let text = fs::read_to_string(&log).unwrap_or_default();
            let lines: Vec<&str> = text.lines().collect();
            println!("{} ends with:\n{}\n", log.display(), lines[lines.len().saturating_sub(TAIL_LINES)..].join("\n"));
        }
        eprintln!("the data and logs of this test are kept in {}", self.path().display());
    }
}
