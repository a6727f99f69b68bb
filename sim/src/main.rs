//! `cargo sim`: runs of the simulated cluster, by seed or from a file.

/// A run allocates memory some millions of times.
#[cfg(madsim)]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

#[cfg(madsim)]
fn main() -> std::process::ExitCode {
    holdfast_sim::cli::main(Vec::new)
}

/// Fails, because an ordinary build has no simulator to run. Cargo takes its flags from one place only, and that of
/// `cargo sim` is the last one that it looks at.
#[cfg(not(madsim))]
fn main() {
    eprintln!("sim: this build lacks `--cfg madsim`, which `cargo sim` passes");
    eprintln!("sim: cargo ignores that if RUSTFLAGS or a target's `rustflags` in its settings are set: add it there");
    std::process::exit(2);
}
