//! An S3 server for backups.

use std::path::Path;

use holdfast_cli::testbed::tools;
use holdfast_measure::process::Guarded;
use rustix::process::Signal;

use super::{WAIT, program};

/// The server, with the buckets `backups`, `bucket`, and `unlisted`, whose listings are empty. Dropping it ends it.
pub struct S3 {
    pub url: String,
    process: Guarded,
}

impl S3 {
    pub async fn start(dir: &Path) -> S3 {
        let python = tools::find("s3/bin/python", &program()).expect("the test tools");
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/servers/s3.py");
        let log = dir.join("s3.log");
        let mut process = Guarded::start(&program(), &python, [script, "backups", "bucket", "unlisted"], &[], &log)
            .expect("moto starts");
        let ready = process.wait_for_line("ready: ", WAIT).await.expect("moto is ready");
        let url = format!("http://127.0.0.1:{}", ready.trim_start_matches("ready: ").trim());
        S3 { url, process }
    }

    /// Halts the server. Requests then wait.
    pub fn pause(&self) {
        self.process.signal(Signal::STOP).expect("moto runs");
    }

    pub fn resume(&self) {
        self.process.signal(Signal::CONT).expect("moto runs");
    }

    /// Returns the environment variables of the commands.
    pub fn variables(&self) -> [(&'static str, &str); 5] {
        [
            ("AWS_ENDPOINT", self.url.as_str()),
            ("AWS_ALLOW_HTTP", "true"),
            ("AWS_REGION", "us-east-1"),
            ("AWS_ACCESS_KEY_ID", "key"),
            ("AWS_SECRET_ACCESS_KEY", "secret"),
        ]
    }
}
