//! A TLS-terminating proxy in front of a plaintext fake.

use std::fs::{self, File};
use std::io::Write;
use std::net::Ipv4Addr;
use std::path::Path;

use holdfast_cli::testbed::tools;
use holdfast_measure::process::Guarded;
use rcgen::CertifiedKey;

use crate::support::{WAIT, program};

const PORT: u16 = 443;

/// Terminates TLS and forwards the connections. Dropping it stops it.
pub struct Front {
    _process: Guarded,
}

impl Front {
    /// Listens at an address of this machine for the server `behind`. `pair`: the key and the certificate, as PEM.
    pub async fn start(name: &str, pair: &str, address: Ipv4Addr, behind: &str, dir: &Path) -> Front {
        let file = dir.join(format!("{name}.pem"));
        fs::write(&file, pair).expect("written");
        let python = tools::find("python/bin/python", &program()).expect("the test tools");
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/servers/tls.py");
        let (file, listen) = (file.display().to_string(), format!("{address}:{PORT}"));
        let log = dir.join(format!("{name}-tls"));
        let args = [script, &file, &listen, behind];
        let mut process = Guarded::start(&program(), &python, args, &[], &log).expect("it starts");
        process.wait_for_line("ready", WAIT).await.expect("its address is taken");
        Front { _process: process }
    }
}

/// Makes a key and a certificate for a name or an address. All containers trust it that have the directory `trust`.
pub fn trusted_pair(name: &str, trust: &Path) -> String {
    let CertifiedKey { cert, signing_key } = rcgen::generate_simple_self_signed([name.to_string()]).expect("a key");
    fs::create_dir_all(trust).expect("a directory");
    let authorities = File::options().create(true).append(true).open(trust.join("ca-certificates.crt"));
    authorities.expect("a file").write_all(cert.pem().as_bytes()).expect("written");
    signing_key.serialize_pem() + &cert.pem()
}
