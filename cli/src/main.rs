//! The `holdfast` binary. All its functions are in the crate's library, so that tests and examples can use them too.

/// A node allocates a lot, from many threads.
#[cfg(not(madsim))]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Exits with a message if RocksDB would end the process with an illegal instruction.
///
/// `dev/scripts/rocksdb.sh` compiles it with SSE 4.2, which even its static constructors use. So this is a constructor
/// too, whose priority makes it run before them. A build without that library, as by `cargo install`, compiles RocksDB
/// for the same CPU as the Rust code. On AArch64, RocksDB tests the CPU itself.
#[cfg(all(not(madsim), target_arch = "x86_64", target_os = "linux"))]
#[allow(unsafe_code, reason = "the section holds pointers to C functions, and this one needs no other constructor")]
#[unsafe(link_section = ".init_array.00101")]
#[used]
static CHECK_CPU: extern "C" fn() = {
    extern "C" fn check_cpu() {
        if option_env!("ROCKSDB_LIB_DIR").is_some() && !std::arch::is_x86_feature_detected!("sse4.2") {
            let message = "holdfast: this CPU lacks SSE 4.2: give a virtual machine the CPU type x86-64-v2 or a later \
                           one, or build Holdfast with `cargo install`\n";
            let _ = std::io::Write::write_all(&mut std::io::stderr(), message.as_bytes());
            std::process::exit(holdfast_cli::failure::Exit::CannotStart as i32);
        }
    }
    check_cpu
};

#[cfg(not(madsim))]
fn main() -> std::process::ExitCode {
    holdfast_cli::run()
}

/// Does nothing: the simulator drives the layers below, and does not need a command line.
#[cfg(madsim)]
fn main() {}
