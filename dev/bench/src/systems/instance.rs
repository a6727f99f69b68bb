//! One PostgreSQL on its own directory: the programs that are installed, and how they make, copy and run a server's
//! files.

use std::path::{Path, PathBuf};
use std::process::Command;

use holdfast_measure::process::Guarded;
use rustix::process::Signal;

use crate::Outcome;
use crate::machine::{first_file, output_of, path_directories};

/// The user that Debian's package makes. PostgreSQL does not run as root.
pub const USER: &str = "postgres";
/// The oldest supported version, which Ubuntu 22.04 has as a package.
const VERSION_MIN: u32 = 14;
/// The settings that an expert would change: the data stays in memory, and checkpoints are rare. Durability is as by
/// default: each response waits for the disk.
const SETTINGS: [&str; 10] = [
    "fsync=on",
    "synchronous_commit=on",
    "shared_buffers=1GB",
    "wal_buffers=64MB",
    "checkpoint_timeout=30min",
    "min_wal_size=1GB",
    "max_wal_size=4GB",
    "max_connections=320",
    "jit=off",
    "unix_socket_directories=",
];

/// PostgreSQL as it is installed.
pub struct Programs {
    directory: PathBuf,
    pub version: String,
}

impl Programs {
    /// Finds the programs, which Debian does not put into `PATH`. Rejects an old version.
    pub fn find() -> Outcome<Programs> {
        let versions = std::fs::read_dir("/usr/lib/postgresql").into_iter().flatten().flatten();
        let mut directories: Vec<(u32, PathBuf)> = versions
            .filter_map(|entry| Some((entry.file_name().to_str()?.parse().ok()?, entry.path().join("bin"))))
            .collect();
        directories.sort();
        let directories = directories.into_iter().rev().map(|(_, directory)| directory).chain(path_directories());
        let program = first_file(directories.map(|directory| directory.join("initdb")));
        let program = program.ok_or("PostgreSQL is not installed: `make tools-bench` does it")?;
        let directory = program.parent().map(Path::to_path_buf).unwrap_or_default();
        let version = output_of(&directory.join("postgres"), &["--version"])?;
        check_version(&version)?;
        Ok(Programs { directory, version })
    }

    /// Makes the files of a new server. `secret`: the file with its password.
    pub fn initialise(&self, data: &Path, secret: &Path) -> Outcome<()> {
        let mut initdb = self.command("initdb");
        initdb.arg("-D").arg(data).arg("--pwfile").arg(secret);
        finish(initdb.args(["-U", USER, "--auth=scram-sha-256", "--no-locale", "-E", "UTF8"]), "initdb")
    }

    /// Copies the files of the server at `port`, for a standby that calls itself `name`.
    pub fn copy(&self, data: &Path, port: u16, password: &str, name: &str) -> Outcome<()> {
        let source = format!("host=127.0.0.1 port={port} user={USER} sslmode=disable application_name={name}");
        let mut copy = self.command("pg_basebackup");
        // The standby will connect as this program does, with the same name and password.
        copy.arg("--write-recovery-conf").arg("--pgdata").arg(data).arg("--dbname").arg(source);
        copy.env("PGPASSWORD", password).arg("--no-password");
        // The standby syncs the files itself when it starts.
        finish(copy.args(["--checkpoint=fast", "--wal-method=fetch", "--no-sync"]), "pg_basebackup")
    }

    /// Starts a server on its files. `more`: settings besides those that all servers have.
    pub fn serve(&self, holdfast: &Path, data: &Path, port: u16, more: &[String], log: &Path) -> Outcome<Guarded> {
        let mut command = self.as_user("postgres");
        let data = data.display().to_string();
        command.extend(["-D".into(), data, "-p".into(), port.to_string(), "-h".into(), "127.0.0.1".into()]);
        let settings = SETTINGS.into_iter().chain(more.iter().map(String::as_str));
        command.extend(settings.flat_map(|setting| ["-c".to_string(), setting.to_string()]));
        // SIGQUIT ends it without a checkpoint, and lets it free its shared memory.
        // A server that runs as another user must be able to enter the directory that it starts in.
        command.splice(..0, ["-C".into(), "/".into()]);
        Ok(Guarded::start(holdfast, Path::new("env"), &command, &[], log)?.ended_by(Signal::QUIT))
    }

    /// Returns the beginning of a command that runs a program as the server's user, where this process is root.
    fn as_user(&self, program: &str) -> Vec<String> {
        let mut command = Vec::new();
        if crate::machine::is_root() {
            let group = format!("--regid={USER}");
            command.extend(["setpriv".to_string(), format!("--reuid={USER}"), group, "--clear-groups".to_string()]);
        }
        command.push(self.directory.join(program).display().to_string());
        command
    }

    fn command(&self, program: &str) -> Command {
        let words = self.as_user(program);
        let mut command = Command::new(&words[0]);
        // The server's user may not be allowed to enter the current directory.
        command.args(&words[1..]).current_dir("/");
        command
    }
}

/// Runs a command to its end.
fn finish(command: &mut Command, name: &str) -> Outcome<()> {
    let output = command.output().map_err(|error| format!("{name}: {error}"))?;
    match output.status.success() {
        true => Ok(()),
        false => Err(format!("{name}: {}", String::from_utf8_lossy(&output.stderr).trim()).into()),
    }
}

/// Rejects an old server. `version`: such as "postgres (PostgreSQL) 15.18 (Debian 15.18-0+deb12u1)".
fn check_version(version: &str) -> Outcome<()> {
    let number = |word: &str| word.chars().take_while(char::is_ascii_digit).collect::<String>().parse::<u32>().ok();
    match version.split_whitespace().find_map(number) {
        Some(VERSION_MIN..) => Ok(()),
        _ => Err(format!("{version}: PostgreSQL {VERSION_MIN} or later is needed").into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_old_server_is_rejected() {
        assert!(check_version("postgres (PostgreSQL) 15.18 (Debian 15.18-0+deb12u1)").is_ok());
        assert!(check_version("postgres (PostgreSQL) 19beta1").is_ok());
        assert!(check_version("postgres (PostgreSQL) 13.9").is_err());
        assert!(check_version("").is_err());
    }
}
