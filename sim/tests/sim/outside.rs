//! A crate outside the workspace works by following `sim/EXPERIMENTS.md`.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::{Command, Output};

use crate::manual::{blocks, document};
use crate::{directory, printed};

/// Runs the manual's lines in a shell, without the settings of this workspace's build.
fn follow(directory: &Path, lines: &str) -> Output {
    let mut shell = Command::new("sh");
    for (name, _) in std::env::vars_os() {
        let text = name.to_string_lossy();
        let is_of_cargo = text.starts_with("CARGO_") && !["CARGO_HOME", "CARGO_BUILD_JOBS"].contains(&&*text);
        if is_of_cargo || text.starts_with("RUSTC_") || text == "RUSTFLAGS" {
            shell.env_remove(&name);
        }
    }
    // Optimising would take longer than the few runs save. The build is kept for the next time.
    shell.env("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0").env("CARGO_NET_OFFLINE", "true");
    shell.env("CARGO_TARGET_DIR", Path::new(env!("CARGO_TARGET_TMPDIR")).join("outside-target"));
    shell.current_dir(directory).args(["-ec", lines]).output().expect("a shell")
}

#[test]
fn the_manuals_crate_builds_and_repeats_a_run() {
    let page = document("EXPERIMENTS.md");
    let (_, chapter) = page.split_once("\n## Your own crate\n").expect("the chapter");
    let [manifest, config] = blocks(chapter, "toml").collect::<Vec<_>>()[..] else { panic!("two files") };
    let [copy, run] = blocks(chapter, "sh").collect::<Vec<_>>()[..] else { panic!("two steps") };
    let parent = directory("outside");
    let own = parent.join("experiment");
    symlink(Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap(), parent.join("holdfast")).unwrap();
    let copied = follow(&parent, copy);
    assert!(copied.status.success(), "{copied:?}");
    fs::write(own.join("Cargo.toml"), manifest).unwrap();

    let message = String::from_utf8(follow(&own, run).stderr).unwrap();
    assert!(message.contains(config.trim()), "{message}");

    fs::write(own.join(".cargo/config.toml"), config).unwrap();
    let ran = follow(&own, run);
    assert!(ran.status.success(), "{}{}", printed(&ran), String::from_utf8_lossy(&ran.stderr));
    assert!(own.join("swarms.txt").exists());
    let trace =
        |output: &Output| printed(output).lines().find(|line| line.starts_with("trace-hash")).map(str::to_string);
    let again = follow(&own, run.lines().next().unwrap());
    assert_eq!(trace(&again).expect("a trace"), trace(&ran).expect("a trace"));
}
