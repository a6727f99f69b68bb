//! The machine that `setup` changes: its files, its users, its programs, and the person at its terminal.

use std::fs::{self, File, OpenOptions, Permissions};
use std::io::{self, ErrorKind, IsTerminal, Write};
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt, chown, fchown};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use holdfast_raft::disk::FsDisk;
use holdfast_raft::identity::{Identity, MemberId};
use rustix::process::{Signal, geteuid, getpid, kill_process};
use rustix::termios::{LocalModes, OptionalActions, tcgetattr, tcsetattr};

use super::paths;
use super::render::Readers;
use super::variables::Variables;
use crate::data_dir::offline;
use crate::failure::{ErrorCode, Failure};

const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// For tests: names a file with the checkpoints at which `setup` was killed. It kills itself at any other.
const KILL_ONCE: &str = "HOLDFAST_SETUP_KILL_ONCE";

/// Marks a point between two changes, after which another run must be able to finish the work.
pub fn checkpoint(name: &str) {
    let Some(path) = std::env::var_os(KILL_ONCE) else { return };
    let passed = fs::read_to_string(&path).unwrap_or_default();
    if !passed.lines().any(|line| line == name) && fs::write(&path, format!("{passed}{name}\n")).is_ok() {
        let _ = kill_process(getpid(), Signal::KILL);
    }
}

pub fn failed(path: impl AsRef<Path>) -> impl Fn(io::Error) -> Failure {
    move |error| Failure::cannot_start(format!("{}: {error}", path.as_ref().display()))
}

pub fn refused(message: impl std::fmt::Display) -> Failure {
    Failure::refused(ErrorCode::Refused, message)
}

pub fn exists(path: &str) -> bool {
    Path::new(path).exists()
}

/// Checks that this is root, on a machine with the packages of the manual.
pub fn check() -> Result<(), Failure> {
    if !geteuid().is_root() {
        return Err(Failure::usage("only root can set a machine up; --out writes the files into a directory"));
    }
    let programs =
        [paths::PROGRAM, "/usr/bin/systemctl", "/usr/sbin/nats-server", "/usr/sbin/nginx", "/usr/bin/certbot"];
    match programs.into_iter().find(|program| !exists(program)) {
        Some(missing) => Err(Failure::cannot_start(format!(
            "{missing} is missing: apt-get install ./holdfast_*.deb nats-server nginx certbot systemd-timesyncd"
        ))),
        None => Ok(()),
    }
}

/// Returns the ids of a system user and of its group.
pub fn ids(user: &str) -> Result<(u32, u32), Failure> {
    let users = fs::read_to_string("/etc/passwd").map_err(failed("/etc/passwd"))?;
    let found = users.lines().find_map(|line| {
        let mut fields = line.strip_prefix(user)?.strip_prefix(':')?.split(':').skip(1);
        Some((fields.next()?.parse().ok()?, fields.next()?.parse().ok()?))
    });
    found.ok_or_else(|| Failure::cannot_start(format!("there is no user {user}: install its package again")))
}

/// Makes a directory and those above it, with a mode that the umask does not change.
pub fn make_directory(path: &Path, mode: u32) -> Result<(), Failure> {
    if path.as_os_str().is_empty() || path.is_dir() {
        return Ok(());
    }
    path.parent().into_iter().try_for_each(|parent| make_directory(parent, 0o755))?;
    fs::create_dir(path).and_then(|()| fs::set_permissions(path, Permissions::from_mode(mode))).map_err(failed(path))
}

/// Makes a file or a directory that of one user alone.
pub fn give(path: &str, user: &str) -> Result<(), Failure> {
    let (user, group) = ids(user)?;
    let mode = if Path::new(path).is_dir() { 0o700 } else { 0o600 };
    fs::set_permissions(path, Permissions::from_mode(mode)).map_err(failed(path))?;
    chown(path, Some(user), Some(group)).map_err(failed(path))
}

/// Replaces a file atomically. Nobody else can read a part of it meanwhile.
pub fn write(path: impl AsRef<Path>, content: &[u8], readers: Readers) -> Result<(), Failure> {
    let path = path.as_ref();
    let (mode, group) = match readers {
        Readers::Nobody => (0o600, None),
        Readers::Group(name) => (0o640, Some(ids(name)?.1)),
        Readers::All => (0o644, None),
    };
    let directory = path.parent().filter(|it| !it.as_os_str().is_empty()).unwrap_or(Path::new("."));
    make_directory(directory, 0o755)?;
    let fresh = PathBuf::from(format!("{}.new", path.display()));
    let _ = fs::remove_file(&fresh);
    let written = || {
        let mut file = OpenOptions::new().create_new(true).write(true).mode(0o600).open(&fresh)?;
        file.write_all(content)?;
        fchown(&file, None, group)?;
        file.set_permissions(Permissions::from_mode(mode))?;
        file.sync_all()?;
        fs::rename(&fresh, path)?;
        File::open(directory)?.sync_all()
    };
    written().map_err(failed(path))
}

pub fn remove(path: impl AsRef<Path>) -> Result<(), Failure> {
    match fs::remove_file(&path) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(failed(path)(error)),
        _ => Ok(()),
    }
}

fn unused(stem: &str) -> String {
    let mut names = (1..).map(|number| format!("{stem}-{number}"));
    names.find(|name| !exists(name)).expect("a directory has a bounded number of files")
}

/// Keeps a copy of a file that only root can read, and returns its path.
pub fn keep_copy(path: &str) -> Result<String, Failure> {
    let copy = unused(&format!("{}/replaced/{}", paths::OWN, path.trim_start_matches('/').replace('/', "_")));
    write(&copy, &fs::read(path).map_err(failed(path))?, Readers::Nobody)?;
    Ok(copy)
}

/// Removes a file if it exists, and keeps a copy.
pub fn set_file_aside(path: &str) -> Result<(), Failure> {
    if exists(path) {
        say!("  {path} is now {}", keep_copy(path)?);
    }
    remove(path)
}

/// Renames the data directory, unless it is empty.
pub fn set_ledger_aside() -> Result<(), Failure> {
    if fs::read_dir(paths::DATA).map_or(true, |files| files.flatten().all(|file| file.file_name() == "lost+found")) {
        return Ok(());
    }
    let aside = unused(&format!("{}.aside", paths::DATA));
    fs::rename(paths::DATA, &aside).map_err(|error| {
        Failure::cannot_start(format!("{} cannot be renamed: {error}. Move its files elsewhere", paths::DATA))
    })?;
    say!("  {} is now {aside}", paths::DATA);
    Ok(())
}

/// Returns the member whose ledger this machine holds.
pub fn member() -> Result<Option<MemberId>, Failure> {
    let data = Path::new(paths::DATA);
    if !data.is_dir() {
        return Ok(None);
    }
    let identity = FsDisk::open(data).and_then(|disk| Identity::read(&disk));
    Ok(identity.map_err(|error| offline::unreadable(data, &error))?.and_then(|identity| identity.member_id))
}

/// Runs a program, whose output is shown only if it fails.
pub fn run(command: &mut Command) -> Result<String, Failure> {
    let words = std::iter::once(command.get_program()).chain(command.get_args());
    let line = words.map(|word| word.to_string_lossy()).collect::<Vec<_>>().join(" ");
    let output = command.stdin(Stdio::null()).output().map_err(failed(&line))?;
    if !output.status.success() {
        return Err(Failure::failed(format!("`{line}` has failed: {}", String::from_utf8_lossy(&output.stderr))));
    }
    checkpoint(&line);
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

pub fn systemctl(words: &[&str]) -> Result<(), Failure> {
    run(Command::new("systemctl").args(words)).map(drop)
}

pub fn is_active(unit: &str) -> bool {
    Command::new("systemctl").args(["is-active", "--quiet", unit]).status().is_ok_and(|status| status.success())
}

/// Returns a command of this program. It gets its settings from `variables`, and none from the operator's shell.
pub fn holdfast(words: &[&str], variables: &Variables) -> Command {
    let mut command = Command::new(paths::PROGRAM);
    let is_setting = |name: &str| name.starts_with("HOLDFAST_") || name.starts_with("AWS_");
    for (name, _) in std::env::vars_os().filter(|(name, _)| is_setting(&name.to_string_lossy())) {
        command.env_remove(name);
    }
    command.args(words).envs(variables).current_dir("/");
    command
}

/// Repeats an attempt until it succeeds. After `limit_s` seconds, its last failure is the result.
pub async fn until<T>(limit_s: u64, mut attempt: impl AsyncFnMut() -> Result<T, Failure>) -> Result<T, Failure> {
    let started = Instant::now();
    loop {
        match attempt().await {
            Err(_) if started.elapsed().as_secs() < limit_s => tokio::time::sleep(POLL_INTERVAL).await,
            result => return result,
        }
    }
}

/// Asks a question, and returns the line that the operator has typed. `None`: the input has ended.
pub fn ask(question: &str, is_secret: bool) -> Option<String> {
    let input = io::stdin();
    let shown = tcgetattr(&input).ok().filter(|_| is_secret);
    if let Some(mut hidden) = shown.clone() {
        hidden.local_modes.remove(LocalModes::ECHO);
        let _ = tcsetattr(&input, OptionalActions::Now, &hidden);
    }
    let _ = write!(io::stdout(), "{question} ").and_then(|()| io::stdout().flush());
    let mut line = String::new();
    let length = input.read_line(&mut line).unwrap_or(0);
    if let Some(shown) = &shown {
        let _ = tcsetattr(&input, OptionalActions::Now, shown);
    }
    if is_secret || !input.is_terminal() {
        say!();
    }
    (length > 0).then(|| line.trim_end_matches(['\r', '\n']).to_string())
}

/// Fails unless the operator says yes. `flag` says so in advance.
pub fn confirm(question: &str, flag: &str) -> Result<(), Failure> {
    match ask(&format!("{question} [yes/no]"), false).map(|answer| answer.trim().to_lowercase()).as_deref() {
        Some("yes" | "y") => Ok(()),
        Some(_) => Err(Failure::refused(ErrorCode::NotConfirmed, "stopped, because the answer was not yes")),
        None => Err(Failure::refused(ErrorCode::NotConfirmed, format!("nobody has answered: {flag} says yes"))),
    }
}
