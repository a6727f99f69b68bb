//! Fakes of external services: processes on loopback that reject what the real ones reject.

use std::path::{Path, PathBuf};

use holdfast_cli::testbed::tools;
use holdfast_measure::process::Guarded;
use serde_json::Value;

use super::{TIMEOUT, WAIT, http, program};

/// A running program of `tests/doubles`. Dropping it ends it.
pub struct StandIn {
    pub url: String,
    log: PathBuf,
    process: Guarded,
}

impl StandIn {
    /// Starts `name.py` and waits until it is ready. Its log is in `dir`, and continues that of an earlier one.
    pub async fn start(dir: &Path, name: &str, args: &[&str]) -> StandIn {
        let python = tools::find("python/bin/python", &program()).expect("the test tools");
        let script = format!("{}/tests/doubles/{name}.py", env!("CARGO_MANIFEST_DIR"));
        let log = dir.join(format!("{name}.log"));
        let args: Vec<&str> = [script.as_str()].into_iter().chain(args.iter().copied()).collect();
        let mut process = Guarded::start(&program(), &python, args, &[], &log).expect("the stand-in starts");
        let ready = process.wait_for_line("ready: ", WAIT).await.expect("the stand-in is ready");
        StandIn { url: ready.trim_start_matches("ready: ").trim().to_string(), log, process }
    }

    /// Returns the address without its scheme.
    pub fn address(&self) -> &str {
        self.url.split("//").last().unwrap_or_default()
    }

    /// Returns the lines that it has printed so far.
    pub async fn lines(&mut self) -> Vec<String> {
        let printed = std::fs::read_to_string(&self.log).unwrap_or_default();
        printed.lines().map(str::to_string).collect()
    }

    /// Ends it, so that another one can take its address.
    pub fn stop(self) {
        self.process.kill();
    }

    /// Changes its behaviour, or reads its records: `/test/{what}`.
    pub async fn control(&self, what: &str, params: &[(&str, &str)]) -> Value {
        control(&self.url, what, params).await
    }
}

/// Does [`StandIn::control`] for the stand-in at `url`.
pub async fn control(url: &str, what: &str, params: &[(&str, &str)]) -> Value {
    let request = http(TIMEOUT).post(format!("{url}/test/{what}")).form(params);
    request.send().await.expect("the stand-in responds").json().await.expect("JSON")
}
