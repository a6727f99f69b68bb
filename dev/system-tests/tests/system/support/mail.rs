//! A mail server for fault tests: a real SMTP server that stores the emails that it accepts.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use holdfast_cli::testbed::tools;
use holdfast_measure::process::Guarded;

use super::{WAIT, program};

/// The server. Dropping it ends it.
pub struct SmtpServer {
    /// The value of the notifications service's `--smtp`.
    pub url: String,
    directory: PathBuf,
    _process: Guarded,
}

impl SmtpServer {
    /// Starts a server that rejects the first `refuse` emails with 451, and accepts the next `drop` emails without a
    /// reply.
    pub async fn start(dir: &Path, refuse: u32, drop: u32) -> SmtpServer {
        let python = tools::find("python/bin/python", &program()).expect("the test tools");
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/servers/smtp.py");
        let directory = dir.join("mail");
        let args = [
            script.to_string(),
            directory.display().to_string(),
            "--refuse".into(),
            refuse.to_string(),
            "--drop".into(),
            drop.to_string(),
        ];
        let log = dir.join("mail.log");
        let mut process = Guarded::start(&program(), &python, args, &[], &log).expect("aiosmtpd starts");
        let ready = process.wait_for_line("ready:", WAIT).await.expect("aiosmtpd is ready");
        let url = format!("smtp://127.0.0.1:{}", ready.trim_start_matches("ready:").trim());
        SmtpServer { url, directory, _process: process }
    }

    /// Returns how often each message id was accepted.
    pub fn taken(&self) -> BTreeMap<String, u32> {
        let mut taken = BTreeMap::new();
        for entry in std::fs::read_dir(&self.directory).expect("the mails") {
            let path = entry.expect("a mail").path();
            if path.extension().is_some_and(|extension| extension == "eml") {
                let email = String::from_utf8_lossy(&std::fs::read(path).expect("a mail")).into_owned();
                *taken.entry(header(&email, "message-id").expect("a Message-ID")).or_default() += 1;
            }
        }
        taken
    }
}

/// Returns a header of an email, whose lines may be folded.
fn header(email: &str, name: &str) -> Option<String> {
    let head = email.replace("\r\n", "\n");
    let head = head.split("\n\n").next()?.replace("\n ", " ").replace("\n\t", " ");
    head.lines().find_map(|line| {
        let (found, value) = line.split_once(':')?;
        found.eq_ignore_ascii_case(name).then(|| value.trim().to_string())
    })
}
