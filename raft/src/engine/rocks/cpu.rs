//! Checks that the CPU can run RocksDB.
//!
//! On x86-64, `deploy/setup/rocksdb.sh` compiles it with SSE 4.2, which RocksDB uses without testing the CPU. A build
//! without that library, as by `cargo install`, compiles it for the same CPU as the Rust code. On AArch64, RocksDB tests
//! the CPU itself.

use std::io;

/// Fails if RocksDB would end the process with an illegal instruction.
pub fn check_cpu() -> io::Result<()> {
    #[cfg(target_arch = "x86_64")]
    if option_env!("ROCKSDB_LIB_DIR").is_some() && !std::arch::is_x86_feature_detected!("sse4.2") {
        let message = "this CPU lacks SSE 4.2, which the storage needs: give a virtual machine the CPU type x86-64-v2 \
                       or a later one, or build Holdfast with `cargo install`";
        return Err(io::Error::new(io::ErrorKind::Unsupported, message));
    }
    Ok(())
}
