//! The heartbeat interval and the election timeout of a node. Either can be derived from the other.

use holdfast_raft::settings::Settings;

use crate::failure::Failure;

/// Heartbeats per election timeout: by default, and at least.
const HEARTBEATS: u64 = 4;
const HEARTBEATS_MIN: u64 = 3;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Timing {
    pub heartbeat_ms: u64,
    pub election_ms: u64,
}

impl Timing {
    /// Completes and checks `--heartbeat-ms` and `--election-timeout-ms`.
    pub fn resolve(heartbeat_ms: Option<u32>, election_ms: Option<u32>) -> Result<Timing, Failure> {
        let (heartbeat_ms, election_ms) = (heartbeat_ms.map(u64::from), election_ms.map(u64::from));
        for (flag, typed, min, max) in
            [("--heartbeat-ms", heartbeat_ms, 25, 1_000), ("--election-timeout-ms", election_ms, 100, 4_000)]
        {
            if let Some(ms) = typed.filter(|ms| !(min..=max).contains(ms)) {
                return Err(Failure::usage(format!("{flag} {ms}: not in {min}..={max}")));
            }
        }
        let heartbeat_ms = heartbeat_ms.or(election_ms.map(|ms| ms / HEARTBEATS));
        let heartbeat_ms = heartbeat_ms.unwrap_or(Settings::default().heartbeat_ms);
        let election_ms = election_ms.unwrap_or(heartbeat_ms * HEARTBEATS);
        if election_ms < heartbeat_ms * HEARTBEATS_MIN {
            return Err(Failure::usage(format!(
                "--election-timeout-ms {election_ms}: less than {HEARTBEATS_MIN} times --heartbeat-ms {heartbeat_ms}"
            )));
        }
        Ok(Timing { heartbeat_ms, election_ms })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_value_gives_the_other_and_misfits_name_their_flag() {
        let resolved =
            |heartbeat, election| Timing::resolve(heartbeat, election).map(|it| (it.heartbeat_ms, it.election_ms));
        assert_eq!(resolved(None, None), Ok((250, Settings::default().election_max_ms)));
        assert_eq!(resolved(Some(500), None), Ok((500, 2_000)));
        assert_eq!(resolved(None, Some(400)), Ok((100, 400)));
        assert!(resolved(Some(0), None).unwrap_err().message.starts_with("--heartbeat-ms 0"));
        assert!(resolved(Some(500), Some(1_000)).unwrap_err().message.starts_with("--election-timeout-ms 1000"));
    }
}
