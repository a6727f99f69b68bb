//! The guide for systemd on three machines. Each has a copy of this machine's files, in memory, and a fake
//! `systemctl`. One of them has the program and its units from an archive of `make package`.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use super::deployed::commands;
use super::network::Network;
use super::{in_network_of, inside};
use crate::deployment::deploy;
use crate::operating::run;
use crate::packages::make_packages;
use crate::support::{TestDir, WAIT, program, text};

const MACHINES: [&str; 3] = ["node-1", "node-2", "node-3"];
/// The machine with the archive.
const PACKAGED: &str = "node-3";
/// The directory into which the guide copies the units. Those of the archive are elsewhere.
const UNITS: &str = "/etc/systemd/system";
/// Makes the root of a machine. Arguments: its directory, the desk, the directory `deploy`, the program, `systemctl`,
/// the file of hosts, and the program's own libraries if it has any. The units' account must be able to reach those.
const MAKE_ROOT: &str = r#"
set -e
mkdir -p "$1/upper" "$1/work" "$1/root" "$2/deploy"
mount -t overlay overlay -o "lowerdir=/,upperdir=$1/upper,workdir=$1/work" "$1/root"
cd "$1/root"
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/null /dev/zero /dev/random /dev/urandom /dev/fd /dev/stdin /dev/stdout /dev/stderr dev
chmod 666 dev/null
mount -t proc proc proc
# The account is there if this machine has ever had the package.
if grep -q '^holdfast:' etc/passwd; then chroot . /usr/sbin/userdel holdfast; fi
mkdir desk
mount --bind "$2" desk
mount --bind "$3" desk/deploy
: >usr/local/bin/holdfast
mount --bind "$4" usr/local/bin/holdfast
cp "$5" usr/local/bin/systemctl
cp "$6" etc/hosts
[ -n "${7-}" ] || exit 0
mkdir -p ".$7"
mount --bind "$7" ".$7"
parent=.$7
while parent=${parent%/*}; [ "$parent" != . ]; do chmod o+x "$parent"; done
"#;
/// Runs commands on a machine. Arguments: its name, its root, the commands.
const RUN: &str = r#"hostname "$0" && cd "$1" && exec chroot . bash -euc "cd /desk; $2""#;

/// Runs a program that must succeed.
pub fn succeeds(command: &mut Command) {
    let ended = command.output().expect("it starts");
    assert!(ended.status.success(), "{command:?}: {}{}", text(&ended.stdout), text(&ended.stderr));
}

pub fn has_overlays() -> bool {
    std::fs::read_to_string("/proc/filesystems").is_ok_and(|known| known.contains("overlay"))
}

/// Returns the command that runs `steps` on a machine, in the directory `/desk`.
pub fn on_machine(machine: &str, root: &Path, steps: &str) -> Command {
    let [ip, args @ ..] = in_network_of(machine);
    let mut command = Command::new(ip);
    command.args(args).args(["unshare", "--uts", "sh", "-c", RUN, machine]).arg(root).arg(steps);
    command.env("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
    command
}

pub fn make_root(machine: &Path, desk: &Path, hosts: &Path) -> PathBuf {
    let systemctl = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/system/namespaces/systemctl.py");
    let mut make = Command::new("sh");
    make.args(["-c", MAKE_ROOT, "root"]).args([machine, desk]).arg(deploy()).arg(program()).arg(systemctl).arg(hosts);
    succeeds(make.args(crate::support::prebuilt_libraries()));
    machine.join("root")
}

/// Unpacks the archive on a machine, and returns the commands that are left to do there.
fn unpack(root: &Path, guide: &str) -> String {
    let dir = TestDir::new();
    let packages = make_packages(dir.path());
    let archive = packages.iter().find(|package| package.extension().is_some_and(|kind| kind == "gz"));
    let mut unpack = Command::new("tar");
    succeeds(unpack.args(["--strip-components=1", "-xzf"]).arg(archive.expect("an archive")).arg("-C").arg(root));
    let others = guide.lines().filter(|line| !line.ends_with(UNITS));
    others.map(|line| format!("{line}\n")).collect()
}

#[test]
fn the_guide_for_systemd_makes_a_cluster() {
    let Some(directory) = inside::directory("namespaces::units::the_guide_for_systemd_makes_a_cluster") else { return };
    if !has_overlays() {
        return crate::support::skip("this kernel has no overlay file system");
    }
    let mut network = Network::new(directory);
    for machine in MACHINES {
        let address = network.attach(machine);
        network.name(&format!("{machine}.internal"), address);
    }
    let (desk, hosts) = (directory.join("desk"), network.names.join("hosts"));
    std::fs::create_dir(&desk).expect("a directory");
    succeeds(Command::new("mount").arg("--bind").arg(&hosts).arg("/etc/hosts"));
    let program = program();
    let programs = program.parent().expect("a directory");
    let issue = commands("## Certificates").remove(0);
    run(&format!("{issue}cp authority/ca.pem ca.pem"), &desk, programs, &[]);

    let [on_machines, by_operator] = <[String; 2]>::try_from(commands("## systemd")).expect("two blocks");
    for machine in MACHINES {
        let root = make_root(&directory.join(machine), &desk, &hosts);
        let steps = if machine == PACKAGED { unpack(&root, &on_machines) } else { on_machines.clone() };
        succeeds(&mut on_machine(machine, &root, &steps));
        let has_copied = root.join(&UNITS[1..]).join("holdfast.service").exists();
        assert_eq!(has_copied, machine != PACKAGED, "{machine} has the wrong unit");
    }
    let certificates = [
        ("HOLDFAST_TLS_CERT", "operator.pem"),
        ("HOLDFAST_TLS_KEY", "operator-key.pem"),
        ("HOLDFAST_TLS_CA", "ca.pem"),
    ];
    run(&by_operator, &desk, programs, &certificates);
    let started = Instant::now();
    let status = "holdfast cluster status --json --operator node-2.internal:5000 > status || true";
    while !std::fs::read_to_string(desk.join("status")).is_ok_and(|all| all.contains("\"faults_tolerated_now\":1")) {
        assert!(started.elapsed() < WAIT, "all three vote");
        run(status, &desk, programs, &certificates);
        std::thread::sleep(Duration::from_millis(200));
    }
}
