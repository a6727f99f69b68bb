//! Tests of clones that share a target directory: `compile.sh` and `clones.sh`, with cargo and a tiny crate.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use super::SCRIPTS;
use crate::support::{TestDir, text};

/// A clone whose program prints the clone's name.
struct Checkout {
    root: PathBuf,
    target: PathBuf,
    records: PathBuf,
}

impl Checkout {
    fn new(dir: &Path, name: &str) -> Checkout {
        let root = dir.join(format!("clone {name}"));
        fs::create_dir_all(root.join("dev/scripts")).expect("a directory");
        for script in ["compile.sh", "clones.sh"] {
            let link = root.join("dev/scripts").join(script);
            std::os::unix::fs::symlink(Path::new(SCRIPTS).join(script), link).expect("a link");
        }
        let manifest = "[workspace]\n[package]\nname = 'tiny'\nedition = '2021'\n[[bin]]\nname = 'tiny'\npath = 'main.rs'\n\
                        [profile.dev]\nincremental = false\ndebug = 0\n";
        fs::write(root.join("Cargo.toml"), manifest).expect("written");
        fs::write(root.join("build.rs"), "fn main() {}").expect("written");
        fs::write(root.join("main.rs"), format!("fn main() {{ print!({name:?}) }}")).expect("written");
        let target = dir.join("a target");
        Checkout { root, records: target.join("clones").join(name), target }
    }

    fn execute(&self, command: &mut Command) -> Output {
        command.current_dir(&self.root).env("CARGO_TARGET_DIR", &self.target).env("CARGO_TERM_COLOR", "never");
        command.env("RUSTC_WORKSPACE_WRAPPER", self.root.join("dev/scripts/compile.sh"));
        command.env("HOLDFAST_CLONE", &self.records).env("HOLDFAST_INCREMENTAL", "1");
        let output = command.output().expect("it starts");
        assert!(output.status.success(), "{command:?}: {}", text(&output.stderr));
        output
    }

    fn keep(&self, megabytes: u64) {
        let script = self.root.join("dev/scripts/clones.sh");
        self.execute(Command::new(script).arg(&self.target).env("CACHE_MB", megabytes.to_string()));
    }

    /// Builds and runs the program as `make` does. Returns its output, and whether it was compiled.
    fn run(&self) -> (String, bool) {
        self.keep(1_000);
        let output = self.execute(Command::new(env!("CARGO")).args(["run", "--offline"]));
        (text(&output.stdout), text(&output.stderr).contains("Compiling"))
    }

    /// Returns the builds of all clones.
    fn artefacts(&self) -> Vec<PathBuf> {
        let list = |directory| fs::read_dir(self.target.join("debug").join(directory)).expect("a directory");
        let entries = ["deps", "build", ".fingerprint"].into_iter().flat_map(list);
        let mut paths: Vec<PathBuf> = entries.map(|entry| entry.expect("an entry").path()).collect();
        paths.sort();
        paths
    }
}

#[test]
fn two_clones_build_in_turns_and_each_runs_its_own_program() {
    let dir = TestDir::new();
    let first = Checkout::new(dir.path(), "1");
    let second = Checkout::new(dir.path(), "2");
    for is_compiled in [true, false] {
        assert_eq!(first.run(), ("1".into(), is_compiled));
        assert_eq!(second.run(), ("2".into(), is_compiled));
    }
}

#[test]
fn the_builds_of_a_deleted_clone_are_removed() {
    let dir = TestDir::new();
    let kept = Checkout::new(dir.path(), "1");
    let deleted = Checkout::new(dir.path(), "2");
    kept.run();
    let own_artefacts = kept.artefacts();
    deleted.run();
    assert_ne!(kept.artefacts(), own_artefacts);

    fs::remove_dir_all(&deleted.root).expect("removed");
    assert_eq!(kept.run(), ("1".into(), false));
    assert_eq!(kept.artefacts(), own_artefacts);
    assert!(!deleted.records.exists());
}

#[test]
fn past_the_limit_other_clones_go_before_the_own_cache_and_the_own_build_stays() {
    let dir = TestDir::new();
    let own = Checkout::new(dir.path(), "1");
    let other = Checkout::new(dir.path(), "2");
    own.run();
    let own_artefacts = own.artefacts();
    other.run();
    let cache = own.records.join("incremental");

    // The other clone's two programs take several megabytes, and a cache far less.
    own.keep(1);
    assert_eq!(own.artefacts(), own_artefacts);
    assert!(cache.exists());

    own.keep(0);
    assert!(!cache.exists());
    assert_eq!(own.run(), ("1".into(), false));
    assert_eq!(other.run(), ("2".into(), true));
}
