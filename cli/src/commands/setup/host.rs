//! The machine that `setup` changes: its files, its users, its programs, and the person at its terminal.

use std::fs::{self, File, OpenOptions, Permissions};
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt, PermissionsExt, chown, fchown};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use holdfast_raft::disk::FsDisk;
use holdfast_raft::identity::{Identity, MemberId};
use rustix::process::{Signal, geteuid, getpid, kill_process};

use super::paths;
use super::render::Readers;
use super::variables::Variables;
use crate::data_dir::offline;
use crate::failure::{ErrorCode, Exit, Failure};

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

fn first_name(stem: &str, fits: impl Fn(&str) -> bool) -> String {
    let mut names = (1..).map(|number| format!("{stem}-{number}"));
    names.find(|name| fits(name)).expect("a directory has a bounded number of files")
}

/// Keeps a copy of a file that only root can read, unless there is one already. Returns its path.
pub fn keep_copy(path: &str) -> Result<String, Failure> {
    keep_copy_as(path, path)
}

/// Does the same, and names the copy after another file.
pub fn keep_copy_as(path: &str, original: &str) -> Result<String, Failure> {
    let content = fs::read(path).map_err(failed(path))?;
    let stem = format!("{}/replaced/{}", paths::OWN, original.trim_start_matches('/').replace('/', "_"));
    let copy = first_name(&stem, |name| !exists(name) || fs::read(name).is_ok_and(|kept| kept == content));
    write(&copy, &content, Readers::Nobody)?;
    Ok(copy)
}

/// Removes a file if it exists, and keeps a copy.
pub fn set_file_aside(path: &str) -> Result<(), Failure> {
    if exists(path) {
        say!("  {path} is now {}", keep_copy(path)?);
    }
    remove(path)
}

/// Returns the name that the data directory gets when it is moved aside. `None`: it is empty. Fails if it cannot be moved.
pub fn ledger_aside() -> Result<Option<String>, Failure> {
    let data = Path::new(paths::DATA);
    if fs::read_dir(data).map_or(true, |files| files.flatten().all(|file| file.file_name() == "lost+found")) {
        return Ok(None);
    }
    let device = |path: &Path| fs::symlink_metadata(path).map(|found| found.dev()).ok();
    if device(data) != data.parent().and_then(device) {
        let message = format!("{} is a mount point, and cannot be renamed. Move its files elsewhere", paths::DATA);
        return Err(Failure::cannot_start(message));
    }
    Ok(Some(first_name(&format!("{}.aside", paths::DATA), |name| !exists(name))))
}

/// Renames the data directory, unless it is empty.
pub fn set_ledger_aside() -> Result<(), Failure> {
    let Some(aside) = ledger_aside()? else { return Ok(()) };
    fs::rename(paths::DATA, &aside).map_err(|error| {
        Failure::cannot_start(format!("{} cannot be renamed: {error}. Move its files elsewhere", paths::DATA))
    })?;
    say!("  {} is now {aside}", paths::DATA);
    Ok(())
}

/// Returns the member whose ledger this machine holds.
pub fn member() -> Result<Option<MemberId>, Failure> {
    member_in(paths::DATA)
}

pub fn member_in(data: &str) -> Result<Option<MemberId>, Failure> {
    let data = Path::new(data);
    if !data.is_dir() {
        return Ok(None);
    }
    let identity = FsDisk::open(data).and_then(|disk| Identity::read(&disk));
    Ok(identity.map_err(|error| offline::unreadable(data, &error))?.and_then(|identity| identity.member_id))
}

/// Returns the id of the cluster whose ledger is in a directory; `None` if none can be read there.
pub fn cluster_in(data: &str) -> Option<String> {
    member_in(data).ok().flatten().map(|member| format!("{:032x}", member.cluster_id))
}

/// Runs a program, whose output is shown only if it fails.
pub fn run(command: &mut Command) -> Result<String, Failure> {
    let words = std::iter::once(command.get_program()).chain(command.get_args());
    let line = words.map(|word| word.to_string_lossy()).collect::<Vec<_>>().join(" ");
    let output = command.stdin(Stdio::null()).output().map_err(failed(&line))?;
    if !output.status.success() {
        let message = format!("`{line}` has failed: {}", String::from_utf8_lossy(&output.stderr));
        let is_refusal = command.get_program() == paths::PROGRAM && output.status.code() == Some(Exit::Refused as i32);
        return Err(if is_refusal { refused(message) } else { Failure::failed(message) });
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
