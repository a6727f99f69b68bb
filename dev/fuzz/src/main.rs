//! Connects the targets to libFuzzer, which supplies `main`. `run.sh` builds and starts this program.
//!
//! `HOLDFAST_FUZZ_TARGET` names the target. Without it, the program writes each target's seeds and dictionary to a
//! directory of that name, and lists the names.

#![no_main]

use std::path::Path;
use std::sync::OnceLock;
use std::{env, fs, io, process};

use holdfast_fuzz::{TARGETS, Target};

/// Numbers at the edges of types and limits. Every dictionary has them.
const NUMBERS: [u64; 7] = [129, 257, 65_536, 1_048_576, u32::MAX as u64, i64::MAX as u64, u64::MAX];

static CHOSEN: OnceLock<Target> = OnceLock::new();

libfuzzer_sys::fuzz_target!(init: start(), |input: &[u8]| {
    // Rejecting an input is no fault.
    let _ = (CHOSEN.get().expect("a target is chosen at the start").run)(input);
});

fn start() {
    let Ok(name) = env::var("HOLDFAST_FUZZ_TARGET") else {
        for target in &TARGETS {
            write_files(target).expect("the directory can be written");
            println!("{}", target.name);
        }
        process::exit(0);
    };
    CHOSEN.get_or_init(|| TARGETS.into_iter().find(|target| target.name == name).expect("a target has that name"));
}

fn write_files(target: &Target) -> io::Result<()> {
    let directory = Path::new(target.name);
    fs::create_dir_all(directory.join("corpus"))?;
    for (number, seed) in (target.seeds)().iter().enumerate() {
        fs::write(directory.join(format!("corpus/seed-{number}")), seed)?;
    }
    let words = target.tokens.split('¦').map(String::from).chain(NUMBERS.map(|number| number.to_string()));
    let escaped = |word: String| word.bytes().map(|byte| format!("\\x{byte:02x}")).collect::<String>();
    fs::write(directory.join("dictionary"), words.map(|word| format!("\"{}\"\n", escaped(word))).collect::<String>())
}
