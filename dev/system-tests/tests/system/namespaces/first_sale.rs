//! The organiser's page on one machine, from the Debian package to a paid ticket with its receipt. `first_sale.sh` has
//! the test doubles for Debian's packages, and the steps that the page takes in a browser.

use std::fs;
use std::path::Path;
use std::process::Command;

use holdfast_cli::testbed::tools;
use holdfast_measure::process::Guarded;

use super::bank::{self, Provider};
use super::front::{Front, trusted_pair};
use super::inside;
use super::network::Network;
use super::units::{has_overlays, make_root, on_machine, succeeds};
use crate::operating::blocks;
use crate::packages::make_packages;
use crate::support::s3::S3;
use crate::support::{TestDir, WAIT, program, skip};

const MACHINE: &str = "shop";
const DOMAIN: &str = "tickets.example.org";
/// Shows the logs of the machine if a command fails.
const ON_FAILURE: &str = "set -o pipefail\n\
    trap '[ $? = 0 ] || tail -n 30 /var/log/{holdfast*,responses,nats,nginx/error}.log >&2' EXIT\n";

/// Returns the page's commands. `settings` follow its own, and a ticket is sold before its checks and its upgrade.
fn script(settings: &str) -> String {
    let read = |path: &str| fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).expect(path);
    let (doubles, page) = (read("tests/system/namespaces/first_sale.sh"), read("../../docs/selling/FIRST-SALE.md"));
    let blocks = blocks(&page);
    let [first, middle @ .., checks, upgrade] = blocks.as_slice() else { panic!("the page has no commands") };
    format!(
        "{ON_FAILURE}{doubles}{first}{settings}\n{}sell_a_ticket\n{checks}before_upgrade\n{upgrade}after_upgrade",
        middle.concat()
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn the_organisers_page_leads_to_a_paid_ticket() {
    let test = "namespaces::first_sale::the_organisers_page_leads_to_a_paid_ticket";
    let Some(directory) = inside::directory(test) else { return };
    if !has_overlays() {
        return skip("this kernel has no overlay file system");
    }
    let built = TestDir::new();
    let packages = make_packages(built.path());
    let Some(package) = packages.iter().find(|file| file.extension().is_some_and(|kind| kind == "deb")) else {
        return skip("this system makes no Debian package");
    };
    let (desk, trust) = (directory.join("desk"), directory.join("trust"));
    fs::create_dir(&desk).expect("a directory");
    let tool = |name: &str| tools::find(name, &program()).expect("the test tools");
    succeeds(Command::new("cp").arg(package).args([tool("nginx"), tool("nats-server")]).arg(&desk));
    fs::write(desk.join("public.pem"), trusted_pair(DOMAIN, &trust)).expect("written");

    let mut network = Network::new(directory);
    let address = network.attach(MACHINE);
    network.name(DOMAIN, address);
    let provider = Provider::start(network.own(bank::NAME), &trust, directory).await;
    let (store, store_address) = (S3::start(directory).await, network.own("s3.example.org"));
    let pair = trusted_pair(&store_address.to_string(), &trust);
    let _front = Front::start("store", &pair, store_address, store.url.trim_start_matches("http://"), directory).await;
    let smtp = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/servers/smtp.py");
    let (mails, listen) = (desk.join("mails").display().to_string(), format!("{}:25", network.own("mail.example.org")));
    let (python, args) = (tool("python/bin/python"), [smtp, &mails, "--listen", &listen]);
    let mut mail = Guarded::start(&program(), &python, args, &[], &directory.join("mail")).expect("it starts");
    mail.wait_for_line("ready:", WAIT).await.expect("the mail server is ready");

    let root = make_root(&directory.join(MACHINE), &desk, &network.names.join("hosts"));
    fs::copy(trust.join("ca-certificates.crt"), root.join("etc/ssl/certs/ca-certificates.crt")).expect("copied");
    // This mail server has no TLS, and this store would take the first part of a host's name for the bucket.
    let settings = format!("SMTP=smtp://mail.example.org:25 AWS_ENDPOINT=https://{store_address}");
    // `holdfast` is the package's, not the one in /usr/local.
    succeeds(on_machine(MACHINE, &root, &script(&settings)).env_clear().env("PATH", "/usr/sbin:/usr/bin:/sbin:/bin"));
    assert_eq!(provider.charges().await.len(), 1);
}
