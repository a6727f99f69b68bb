//! The `holdfast` binary. All its functions are in the crate's library, so that tests and examples can use them too.

/// A node allocates a lot, from many threads.
#[cfg(not(madsim))]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

#[cfg(not(madsim))]
fn main() -> std::process::ExitCode {
    holdfast_cli::run()
}

/// Does nothing: the simulator drives the layers below, and does not need a command line.
#[cfg(madsim)]
fn main() {}
