//! The CPU time of processes, and the work of their machine, as Linux counts them in `/proc`.

use std::collections::BTreeMap;
use std::fs;
use std::io;

/// Linux reports CPU time in hundredths of a second (`USER_HZ`).
const TICK_US: u64 = 10_000;

/// Figures of some processes, with all the processes that they have started.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Usage {
    pub processor_us: u64,
    /// Bytes that the whole machine has sent to its disks. `None`: the system does not show them.
    pub written_bytes: Option<u64>,
}

/// One line of `/proc/PID/stat`.
struct Stat {
    parent: u32,
    own_us: u64,
    /// Of children that have ended.
    ended_us: u64,
}

impl Usage {
    /// Reads the figures of the processes `roots` and all below them.
    pub fn of(roots: &[u32]) -> io::Result<Usage> {
        let mut all = BTreeMap::new();
        for entry in fs::read_dir("/proc")? {
            let pid = entry?.file_name().to_str().and_then(|name| name.parse::<u32>().ok());
            // A process may end between the two reads.
            if let Some((pid, stat)) = pid.and_then(|pid| Some((pid, read_stat(&pid.to_string())?))) {
                all.insert(pid, stat);
            }
        }
        let below = all.iter().filter(|(pid, _)| is_below(**pid, roots, &all));
        let used_us = below.map(|(pid, stat)| stat.own_us.max(first_thread_us(*pid).unwrap_or(0)) + stat.ended_us);
        Ok(Usage { processor_us: used_us.sum(), written_bytes: written_bytes() })
    }

    /// Returns what was used since `before`.
    pub fn since(self, before: Usage) -> Usage {
        Usage {
            processor_us: self.processor_us.saturating_sub(before.processor_us),
            written_bytes: self.written_bytes.zip(before.written_bytes).map(|(now, then)| now.saturating_sub(then)),
        }
    }
}

/// Returns the CPU time of a process without its children, in microseconds; `None` if there is no such process.
pub fn cpu_us(pid: u32) -> Option<u64> {
    Some(read_stat(&pid.to_string())?.own_us)
}

/// Returns the exact CPU time of a process's first thread, in microseconds. PostgreSQL has a process for each
/// connection, and with hundreds of them, most use less than a tick in a short run.
fn first_thread_us(pid: u32) -> Option<u64> {
    let text = fs::read_to_string(format!("/proc/{pid}/schedstat")).ok()?;
    Some(text.split_whitespace().next()?.parse::<u64>().ok()? / 1_000)
}

/// Returns the CPU time of this process alone, in microseconds.
pub fn own_cpu_us() -> u64 {
    cpu_us(std::process::id()).unwrap_or(0)
}

/// Returns the memory of a process in bytes: now, and the most so far.
pub fn memory_bytes(pid: u32) -> io::Result<[u64; 2]> {
    let status = fs::read_to_string(format!("/proc/{pid}/status"))?;
    Ok(["VmRSS:", "VmHWM:"].map(|name| read_kib(&status, name).unwrap_or(0) * 1_024))
}

/// Reads one line of `/proc/PID/status`, such as "VmRSS:   5120 kB".
fn read_kib(status: &str, name: &str) -> Option<u64> {
    status.lines().find_map(|line| line.strip_prefix(name))?.trim().strip_suffix(" kB")?.parse().ok()
}

/// Returns whether a process is one of `roots` or was started by one of them.
fn is_below(pid: u32, roots: &[u32], all: &BTreeMap<u32, Stat>) -> bool {
    let parents = std::iter::successors(Some(pid), |pid| all.get(pid).map(|stat| stat.parent).filter(|pid| *pid != 0));
    // No chain of parents is as long as the list of all.
    parents.take(all.len()).any(|pid| roots.contains(&pid))
}

fn read_stat(pid: &str) -> Option<Stat> {
    parse_stat(&fs::read_to_string(format!("/proc/{pid}/stat")).ok()?)
}

/// Reads the fields of `proc_pid_stat(5)`: the parent is the 4th, the times are the 14th to 17th.
fn parse_stat(text: &str) -> Option<Stat> {
    // The 2nd is the program's name, which may have blanks and brackets.
    let fields: Vec<&str> = text.rsplit_once(')')?.1.split_whitespace().collect();
    let field = |number: usize| fields.get(number - 3)?.parse::<u64>().ok();
    Some(Stat {
        parent: u32::try_from(field(4)?).ok()?,
        own_us: (field(14)? + field(15)?) * TICK_US,
        ended_us: (field(16)? + field(17)?) * TICK_US,
    })
}

/// Returns the bytes that this machine has sent to its disks so far. A process's own counter adds a whole folio of the
/// page cache, which may have megabytes, whenever a write makes it dirty.
fn written_bytes() -> Option<u64> {
    let text = fs::read_to_string("/proc/vmstat").ok()?;
    let kib: u64 = text.lines().find_map(|line| line.strip_prefix("pgpgout "))?.parse().ok()?;
    Some(kib * 1_024)
}

/// Returns the context switches of all processes of this machine so far. Those of one process would lack the threads
/// that have ended.
pub fn context_switches() -> Option<u64> {
    fs::read_to_string("/proc/stat").ok()?.lines().find_map(|line| line.strip_prefix("ctxt "))?.parse().ok()
}

/// Returns the TCP segments with data that this machine has sent so far. On loopback, that is one for each write.
pub fn tcp_messages() -> Option<u64> {
    let text = fs::read_to_string("/proc/net/netstat").ok()?;
    let mut rows = text.lines().filter(|line| line.starts_with("TcpExt:")).map(str::split_whitespace);
    rows.next()?.zip(rows.next()?).find(|(name, _)| *name == "TCPOrigDataSent")?.1.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_with_brackets_in_its_name_is_read() {
        let line = "77 (a) b)) S 5 77 77 0 -1 4194304 1 2 3 4 100 20 3 4 20 0 1 0 500 0 0";
        let stat = parse_stat(line).unwrap();
        assert_eq!((stat.parent, stat.own_us, stat.ended_us), (5, 1_200_000, 70_000));
        assert!(parse_stat("77 (a) S 5").is_none());
    }

    #[test]
    fn this_process_is_among_its_own_figures() {
        let mut sum = 0_u64;
        while own_cpu_us() < 2 * TICK_US {
            sum = std::hint::black_box(sum + 1);
        }
        let all = Usage::of(&[std::process::id()]).unwrap();
        assert!(all.processor_us >= 2 * TICK_US, "{all:?} after {sum}");
        assert_eq!(all.since(all).processor_us, 0);
        assert_eq!(Usage::of(&[]).unwrap().processor_us, 0);
    }

    #[test]
    fn this_process_has_had_at_least_the_memory_that_it_has() {
        let [now, most] = memory_bytes(std::process::id()).unwrap();
        assert!(now >= 100_000 && most >= now, "{now} {most}");
        assert_eq!(read_kib("VmPeak:\t 9 kB\nVmRSS:\t    5120 kB\n", "VmRSS:"), Some(5_120));
    }
}
