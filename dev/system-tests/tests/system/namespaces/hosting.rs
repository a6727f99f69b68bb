//! The surroundings of a shop that is set up by the manual: Debian machines with the package, and test doubles for
//! Stripe, the bucket and the mail server. `first_sale.sh` has the test doubles for Debian's packages.

use std::fs;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::process::Command;

use holdfast_cli::testbed::tools;
use holdfast_measure::process::Guarded;

use super::bank::{self, Provider};
use super::front::{Front, trusted_pair};
use super::network::Network;
use super::units::{has_overlays, make_root, on_machine, succeeds};
use crate::packages::make_packages;
use crate::support::s3::S3;
use crate::support::{TestDir, WAIT, program, skip, text};

pub const DOMAIN: &str = "tickets.example.org";
/// Makes a script fail with any command of a pipeline, and name the command that has failed.
const STRICT: &str = "set -E -o pipefail\ntrap 'echo \"failed: $BASH_COMMAND\" >&2' ERR\n";

pub struct Hosting {
    pub network: Network,
    pub provider: Provider,
    /// The directory that all machines have as `/desk`.
    pub desk: PathBuf,
    directory: &'static Path,
    store_address: Ipv4Addr,
    roots: Vec<PathBuf>,
    _servers: (S3, Front, Guarded),
}

/// Reads a file at run time, by its path from this crate.
pub fn read(path: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).expect(path)
}

impl Hosting {
    /// Builds the package, and starts the test doubles. `None`: the test is skipped on this system.
    pub async fn start(directory: &'static Path) -> Option<Hosting> {
        if !has_overlays() {
            skip("this kernel has no overlay file system");
            return None;
        }
        let built = TestDir::new();
        let packages = make_packages(built.path());
        let Some(package) = packages.iter().find(|file| file.extension().is_some_and(|kind| kind == "deb")) else {
            skip("this system makes no Debian package");
            return None;
        };
        let (desk, trust) = (directory.join("desk"), directory.join("trust"));
        fs::create_dir(&desk).expect("a directory");
        let tool = |name: &str| tools::find(name, &program()).expect("the test tools");
        succeeds(Command::new("cp").arg(package).args([tool("nginx"), tool("nats-server")]).arg(&desk));
        fs::write(desk.join("certbot.sh"), read("tests/system/namespaces/certbot.sh")).expect("written");
        fs::write(desk.join("public.pem"), trusted_pair(DOMAIN, &trust)).expect("written");

        let mut network = Network::new(directory);
        let provider = Provider::start(network.own(bank::NAME), &trust, directory).await;
        let store = S3::start(directory).await;
        let store_address = network.own("s3.example.org");
        let pair = trusted_pair(&store_address.to_string(), &trust);
        let behind = store.url.trim_start_matches("http://");
        let front = Front::start("store", &pair, store_address, behind, directory).await;
        let smtp = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/servers/smtp.py");
        let mails = desk.join("mails").display().to_string();
        let listen = format!("{}:25", network.own("mail.example.org"));
        let args = [smtp, &mails, "--listen", &listen];
        let python = tool("python/bin/python");
        let mut mail = Guarded::start(&program(), &python, args, &[], &directory.join("mail")).expect("it starts");
        mail.wait_for_line("ready:", WAIT).await.expect("the mail server is ready");
        let _servers = (store, front, mail);
        let hosting = Hosting { network, provider, desk, directory, store_address, roots: Vec::new(), _servers };
        hosting.write_settings();
        Some(hosting)
    }

    /// Returns the URLs of the mail server and the store. This mail server has neither TLS nor a login, and this store
    /// would take the first part of a host's name for the bucket.
    fn servers(&self) -> (&'static str, String) {
        ("smtp://mail.example.org:25", format!("https://{}", self.store_address))
    }

    /// Writes the manual's `shop.toml` for the test doubles, and its values as the answers to the questions of `setup`.
    fn write_settings(&self) {
        let page = read("../../docs/operating/SETUP.md");
        let example = page.split("```toml\n").nth(1).and_then(|rest| rest.split("```").next()).expect("an example");
        let (mail, store) = self.servers();
        let file = example.replace("smtps://mail.example.org", mail).replace("https://s3.example.org", &store);
        let file = file.replace("'tickets@example.org'", "''").replace("'your password'", "''");
        let values: String = file.lines().filter_map(|line| Some(format!("{}\n", line.split('\'').nth(1)?))).collect();
        fs::write(self.desk.join("answers"), values + "yes\n").expect("written");
        fs::write(self.desk.join("shop.toml"), file).expect("written");
    }

    /// Makes a machine, and returns its public address.
    pub fn add_machine(&mut self, machine: &str) -> Ipv4Addr {
        let root = make_root(&self.directory.join(machine), &self.desk, &self.network.names.join("hosts"));
        let trusted = self.directory.join("trust/ca-certificates.crt");
        fs::copy(trusted, root.join("etc/ssl/certs/ca-certificates.crt")).expect("copied");
        fs::write(root.join("etc/host.conf"), "multi on\n").expect("written");
        fs::create_dir_all(root.join("run/systemd/system")).expect("a directory");
        fs::copy(root.join("usr/local/bin/systemctl"), root.join("usr/bin/systemctl")).expect("copied");
        self.roots.push(root);
        self.network.attach(machine)
    }

    /// Gives the shop's domain one more address.
    pub fn add_record(&mut self, address: Ipv4Addr) {
        self.network.name(DOMAIN, address);
        self.publish_names();
    }

    /// Cuts a machine off and kills its processes. The domain keeps its address.
    pub fn destroy(&self, machine: &str) {
        self.network.set_connected(machine, false);
        // A process may end between the two commands.
        let kill = r#"while pids=$(ip netns pids "$0") && [ -n "$pids" ]; do kill -9 $pids; sleep 0.1; done"#;
        succeeds(Command::new("sh").args(["-c", kill, machine]));
    }

    /// Takes the address of a destroyed machine from the shop's domain.
    pub fn remove_record(&mut self, machine: &str) {
        self.network.detach(machine);
        self.publish_names();
    }

    /// Takes the addresses of running machines from the shop's domain.
    pub fn withdraw_records(&mut self, machines: &[&str]) {
        machines.iter().for_each(|machine| self.network.forget_names(machine));
        self.publish_names();
    }

    /// Runs commands on a machine, in a new shell in `/desk`. All of them must succeed.
    pub fn run(&self, machine: &str, commands: &str) {
        let functions =
            ["first_sale", "growing", "way_back"].map(|name| read(&format!("tests/system/namespaces/{name}.sh")));
        let script = format!("{STRICT}{}{commands}", functions.concat());
        let mut command = on_machine(machine, &self.directory.join(machine).join("root"), &script);
        // `holdfast` is the package's, not the one in /usr/local.
        let ended = command.env_clear().env("PATH", "/usr/sbin:/usr/bin:/sbin:/bin").output().expect("it starts");
        assert!(ended.status.success(), "{machine}: {commands}\n{}{}", text(&ended.stdout), text(&ended.stderr));
    }

    fn publish_names(&self) {
        for root in &self.roots {
            fs::copy(self.network.names.join("hosts"), root.join("etc/hosts.new")).expect("copied");
            fs::rename(root.join("etc/hosts.new"), root.join("etc/hosts")).expect("in its place");
        }
    }
}

impl Drop for Hosting {
    /// Shows the logs of all machines if the test fails.
    fn drop(&mut self) {
        if std::thread::panicking() {
            let tail = r#"for root; do tail -n 30 "$root"/var/log/{holdfast*,responses,nats-server,nginx,nginx/error}.log; done"#;
            let _ = Command::new("bash").args(["-c", tail, "logs"]).args(&self.roots).status();
        }
    }
}
