//! A real Postfix on loopback, which delivers into a directory and relays nowhere.

use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;

use holdfast_cli::testbed::tools;
use holdfast_measure::process::Guarded;
use tempfile::TempDir;

use super::{WAIT, program, skip};

/// The server. Dropping it ends it.
pub struct Postfix {
    /// `127.0.0.1:PORT`
    pub address: String,
    process: Option<Guarded>,
    home: TempDir,
}

impl Postfix {
    /// Returns whether it can run on this machine. If not, the test is skipped.
    pub fn is_available() -> bool {
        let is_available = rustix::process::geteuid().is_root() && tools::find("postfix/usr", &program()).is_ok();
        if !is_available {
            skip("Postfix needs root, and Debian's package of it, which `make tools-tests` unpacks as root");
        }
        is_available
    }

    /// Starts a server with these lines of `main.cf`. `tests/servers/postfix.py` has the others, and the mailboxes.
    pub async fn start(settings: &[&str]) -> Postfix {
        let unpacked = tools::find("postfix/usr", &program()).expect("the test tools").join("..");
        let python = tools::find("python/bin/python", &program()).expect("the test tools");
        // Its processes give up root, and must still reach their queue.
        let home = tempfile::tempdir_in("/tmp").expect("a directory");
        std::fs::set_permissions(home.path(), std::fs::Permissions::from_mode(0o755)).expect("opened");
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/servers/postfix.py");
        let paths = [script.into(), unpacked, home.path().into()];
        let args = paths.into_iter().chain(settings.iter().map(PathBuf::from));
        let log = home.path().join("script.log");
        let mut process = Guarded::start(&program(), &python, args, &[], &log).expect("Postfix starts");
        let ready = process.wait_for_line("ready:", WAIT).await.expect("Postfix is ready");
        let address = format!("127.0.0.1:{}", ready.trim_start_matches("ready:").trim());
        Postfix { address, process: Some(process), home }
    }

    /// Returns the emails that it has delivered.
    pub fn delivered(&self) -> Vec<String> {
        let files = std::fs::read_dir(self.home.path().join("mail/new")).into_iter().flatten();
        files.map(|file| std::fs::read_to_string(file.expect("a file").path()).expect("an email")).collect()
    }

    pub fn stop(&mut self) {
        // A script that was killed would leave the server running.
        self.process.take().map(Guarded::stop);
    }
}

impl Drop for Postfix {
    fn drop(&mut self) {
        self.stop();
    }
}
