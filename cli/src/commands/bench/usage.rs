//! The CPU time and the memory of a process, as Linux reports them.

use crate::failure::Failure;

/// The unit of the times in `/proc/PID/stat`, which Linux fixes at a hundredth of a second.
const TICK_US: u64 = 10_000;

/// Returns the user and system time so far: fields 14 and 15 of `/proc/PID/stat` (proc_pid_stat(5)).
pub fn cpu_us(pid: u32) -> Result<u64, Failure> {
    let path = format!("/proc/{pid}/stat");
    let stat = std::fs::read_to_string(&path).map_err(|error| Failure::cannot_start(format!("{path}: {error}")))?;
    let after_name = stat.rsplit(')').next().unwrap_or_default();
    let ticks = after_name.split_whitespace().skip(11).take(2).filter_map(|ticks| ticks.parse::<u64>().ok());
    Ok(ticks.sum::<u64>() * TICK_US)
}

/// Returns the resident memory of a process.
pub fn memory_bytes(pid: u32) -> Option<u64> {
    status_bytes(pid, "VmRSS:")
}

/// Returns the highest resident memory of a process so far.
pub fn peak_memory_bytes(pid: u32) -> Option<u64> {
    status_bytes(pid, "VmHWM:")
}

fn status_bytes(pid: u32, field: &str) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix(field))?;
    Some(line.trim().strip_suffix(" kB")?.parse::<u64>().ok()? * 1_024)
}
