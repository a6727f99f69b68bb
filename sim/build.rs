//! Passes the simulator the hash of the code that it simulates, for the log of swarms.

use std::path::Path;
use std::process::Command;
use std::{env, fs, io};

#[path = "src/code_hash.rs"]
mod code_hash;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    // An ordinary build simulates nothing, so it needs no hash.
    if env::var_os("CARGO_CFG_MADSIM").is_none() {
        return;
    }
    let here = env::var_os("CARGO_MANIFEST_DIR").expect("cargo names the package's directory");
    let root = Path::new(&here).parent().expect("the workspace's root");
    let mut sources = Vec::new();
    let manifests = code_hash::DIRECTORIES.map(|dir| dir.replace("/src", "/Cargo.toml"));
    for path in code_hash::MANIFESTS.into_iter().chain(manifests.iter().map(String::as_str)) {
        println!("cargo::rerun-if-changed=../{path}");
        sources.push((path.to_string(), fs::read_to_string(root.join(path)).expect("a readable manifest")));
    }
    for dir in code_hash::DIRECTORIES {
        println!("cargo::rerun-if-changed=../{dir}");
        read(root, dir, &mut sources).expect("readable sources");
    }
    let compiler = env::var_os("RUSTC").expect("cargo names its compiler");
    let version = Command::new(compiler).arg("-vV").output().expect("the compiler prints its version").stdout;
    println!("cargo::rustc-env=SIMULATED_CODE={:016x}", code_hash::hash(&sources, &String::from_utf8_lossy(&version)));
}

/// Reads all sources below a directory that decide how a run goes.
fn read(root: &Path, dir: &str, sources: &mut Vec<(String, String)>) -> io::Result<()> {
    for entry in fs::read_dir(root.join(dir))? {
        let entry = entry?;
        let path = format!("{dir}/{}", entry.file_name().to_string_lossy());
        if entry.file_type()?.is_dir() {
            read(root, &path, sources)?;
        } else if code_hash::decides(&path) {
            sources.push((path, fs::read_to_string(entry.path())?));
        }
    }
    Ok(())
}
