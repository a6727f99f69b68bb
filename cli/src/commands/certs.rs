//! `holdfast certs`: issues certificates for deployments without their own certificate authority (CA).
//!
//! A CA is a directory with its certificate, its key, and the id of its cluster. The id is chosen here, before the
//! cluster exists, and the node that bootstraps the cluster takes it from its certificate. An existing cluster keeps
//! its id: one that was restored or recovered, or whose CA is replaced. No node needs the directory, and its user must
//! not be able to read the key.

use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

use clap::{Args, Subcommand};
use holdfast_raft::disk;
use holdfast_raft::identity::Identity;
use holdfast_raft::transport::principal::{Principal, PrincipalKind};
use holdfast_raft::transport::tls::{Tls, TlsFiles};
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose, SanType, date_time_ymd,
};

use crate::data_dir::offline;
use crate::data_dir::ownership;
use crate::data_dir::{make_private, write_once};
use crate::failure::Failure;
use crate::hex::parse_hex;

const CA: &str = "ca.pem";
const CA_KEY: &str = "ca-key.pem";
const CLUSTER_ID: &str = "cluster-id";
/// Certificates are backdated by this many seconds, to allow for clock skew.
const BEFORE_S: u64 = 5 * 60;
const DAY_S: u64 = 24 * 60 * 60;
/// The default validity of a CA certificate.
const AUTHORITY_DAYS: u32 = 3_650;

/// Issue and renew the certificates of a cluster
#[derive(Debug, Subcommand)]
pub enum CertsCommand {
    /// Create a certificate authority (CA); for a new cluster it also chooses the id
    Init(InitArgs),
    /// Issue a certificate for a node or an operator
    Issue(IssueArgs),
    /// Renew a certificate in place; nodes reload it automatically
    Rotate(RotateArgs),
    /// Create a CA and certificates for nodes on one machine, if they are missing
    Prepare(PrepareArgs),
}

#[derive(Debug, Args)]
pub struct InitArgs {
    /// Directory of the certificate authority, created if missing. Keep it off the nodes
    #[arg(long, value_name = "DIR")]
    authority: PathBuf,
    /// Id of the existing cluster that the CA is for. The old CA has it in its file cluster-id
    #[arg(long, value_name = "ID", conflicts_with = "data")]
    cluster_id: Option<String>,
    /// Data directory of a node of the existing cluster that the CA is for
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Days until the CA certificate expires
    #[arg(long, default_value_t = AUTHORITY_DAYS, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=36_500))]
    days: u32,
}

#[derive(Debug, Args)]
pub struct IssueArgs {
    /// Directory of the certificate authority
    #[arg(long, value_name = "DIR")]
    authority: PathBuf,
    #[command(flatten)]
    holder: HolderArgs,
    /// File for the certificate. Its key is written to the same directory, into a file that ends with -key.pem
    #[arg(long, value_name = "FILE.pem")]
    out: PathBuf,
    /// Days until it expires
    #[arg(long, default_value_t = 90, value_name = "N", value_parser = clap::value_parser!(u32).range(0..=3_650))]
    days: u32,
}

/// The subject of a certificate. Exactly one is given.
#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
pub struct HolderArgs {
    /// For the node with this id; the one that bootstraps a cluster has 1
    #[arg(long, value_name = "ID")]
    node: Option<u64>,
    /// For the node with this data directory, which is created if it is missing
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// For nodes that share one certificate
    #[arg(long)]
    any_node: bool,
    /// For an operator of the cluster
    #[arg(long)]
    operator: bool,
}

#[derive(Debug, Args)]
pub struct RotateArgs {
    /// Directory of the certificate authority
    #[arg(long, value_name = "DIR")]
    authority: PathBuf,
    /// The certificate. Its key is replaced too
    #[arg(long, value_name = "FILE.pem")]
    cert: PathBuf,
    /// Days until the new one expires
    #[arg(long, default_value_t = 90, value_name = "N", value_parser = clap::value_parser!(u32).range(0..=3_650))]
    days: u32,
}

#[derive(Debug, Args)]
pub struct PrepareArgs {
    /// Directory of the certificate authority, created if missing
    #[arg(long, value_name = "DIR")]
    authority: PathBuf,
    /// Directory for node.pem, operator.pem, their keys, and ca.pem
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// Data directory of a node. If it belongs to a cluster already, a new CA is for that cluster
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Days until new certificates expire
    #[arg(long, default_value_t = 90, value_name = "N", value_parser = clap::value_parser!(u32).range(0..=3_650))]
    days: u32,
}

pub async fn run(command: CertsCommand) -> Result<(), Failure> {
    match command {
        CertsCommand::Init(args) => init(&args),
        CertsCommand::Issue(args) => issue(&args),
        CertsCommand::Rotate(args) => rotate(&args),
        CertsCommand::Prepare(args) => prepare(&args),
    }
}

fn init(args: &InitArgs) -> Result<(), Failure> {
    let cluster_id = match (&args.cluster_id, &args.data) {
        (Some(id), _) => parse_hex(id.trim()).ok_or_else(|| Failure::usage("--cluster-id: not 32 hex digits"))?,
        (None, Some(data)) => {
            let nobody =
                || Failure::usage(format!("--data {}: this directory belongs to no cluster yet", data.display()));
            cluster_of(data)?.ok_or_else(nobody)?
        }
        (None, None) => rand::random(),
    };
    make_authority(&args.authority, cluster_id, args.days)
}

fn make_authority(dir: &Path, cluster_id: u128, days: u32) -> Result<(), Failure> {
    let to_failure = |error: std::io::Error| Failure::cannot_start(format!("--authority {}: {error}", dir.display()));
    std::fs::create_dir_all(dir).map_err(to_failure)?;
    if dir.join(CA_KEY).exists() {
        return Err(Failure::usage(format!("--authority {}: a CA already exists there", dir.display())));
    }
    let key = KeyPair::generate().map_err(unusable)?;
    let mut params = params(&format!("Holdfast cluster {cluster_id:032x}"), days)?;
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    let certificate = params.self_signed(&key).map_err(unusable)?;
    put(&dir.join(CLUSTER_ID), &format!("{cluster_id:032x}\n"))?;
    put(&dir.join(CA), &certificate.pem())?;
    // The key is written last, because its presence marks the CA as complete.
    put(&dir.join(CA_KEY), &key.serialize_pem())?;
    say!("cluster {cluster_id:032x}; nodes need {}, and certificates by: holdfast certs issue", dir.join(CA).display());
    Ok(())
}

fn issue(args: &IssueArgs) -> Result<(), Failure> {
    let authority = Authority::open(&args.authority)?;
    key_beside(&args.out)?;
    if args.out.exists() {
        return Err(Failure::usage(format!("--out {}: is there already; use certs rotate", args.out.display())));
    }
    let HolderArgs { node, data, any_node, .. } = &args.holder;
    let who = match (*node, data) {
        (Some(id), _) => PrincipalKind::Node(id),
        (None, Some(data)) => PrincipalKind::Instance(instance(data)?),
        (None, None) if *any_node => PrincipalKind::AnyNode,
        (None, None) => PrincipalKind::Operator,
    };
    authority.certify(who, &args.out, args.days)
}

fn rotate(args: &RotateArgs) -> Result<(), Failure> {
    let authority = Authority::open(&args.authority)?;
    let files = TlsFiles { cert: args.cert.clone(), key: key_beside(&args.cert)?, ca: args.authority.join(CA) };
    let old = Tls::load(files).map_err(|error| Failure::usage(format!("--cert: {error}")))?.principal();
    if old.cluster_id != authority.cluster_id {
        return Err(Failure::usage(format!("--cert {}: is of another cluster, {old}", args.cert.display())));
    }
    authority.certify(old.who, &args.cert, args.days)
}

/// Creates whatever is missing. It is idempotent, so it can run before every start of the nodes.
fn prepare(args: &PrepareArgs) -> Result<(), Failure> {
    let dir = &args.authority;
    if !dir.join(CA_KEY).exists() {
        let existing = args.data.as_deref().map(cluster_of).transpose()?.flatten();
        make_authority(dir, existing.unwrap_or_else(rand::random), AUTHORITY_DAYS)?;
    }
    let authority = Authority::open(dir)?;
    let to_failure = |error: std::io::Error| Failure::cannot_start(format!("--out {}: {error}", args.out.display()));
    std::fs::create_dir_all(&args.out).map_err(to_failure)?;
    let trusted = args.out.join(CA);
    if !trusted.exists() {
        put(&trusted, &std::fs::read_to_string(dir.join(CA)).map_err(to_failure)?)?;
    }
    for (name, who) in [("node.pem", PrincipalKind::AnyNode), ("operator.pem", PrincipalKind::Operator)] {
        let out = args.out.join(name);
        if !out.exists() {
            authority.certify(who, &out, args.days)?;
        }
    }
    Ok(())
}

/// Explains how to make certificates for a restored or recovered cluster. Its id is new, and certificates contain the
/// cluster's id.
pub fn for_new_cluster(cluster_id: &str) -> String {
    format!(
        "With TLS it needs its own certificates: `holdfast certs init --authority DIRECTORY --cluster-id {cluster_id}`."
    )
}

/// Returns the cluster that a node's directory belongs to, if there is one yet.
fn cluster_of(data: &Path) -> Result<Option<u128>, Failure> {
    let to_failure = |error: std::io::Error| offline::unreadable(data, &error);
    if !data.is_dir() {
        return Err(Failure::cannot_start(format!("--data {}: no such directory", data.display())));
    }
    let identity = Identity::read(&disk::FsDisk::open(data).map_err(to_failure)?).map_err(to_failure)?;
    Ok(identity.and_then(|identity| identity.member_id).map(|member_id| member_id.cluster_id))
}

/// Returns the random id of a directory, which is made with the directory.
fn instance(data: &Path) -> Result<u128, Failure> {
    let to_failure = |error: std::io::Error| offline::unreadable(data, &error);
    make_private(data).map_err(to_failure)?;
    ownership::note(data);
    let disk = disk::FsDisk::open(data).map_err(to_failure)?;
    Ok(Identity::open(&disk).map_err(to_failure)?.instance)
}

/// A certificate authority.
struct Authority {
    cluster_id: u128,
    issuer: Issuer<'static, KeyPair>,
}

impl Authority {
    fn open(dir: &Path) -> Result<Authority, Failure> {
        let read = |name: &str| {
            let path = dir.join(name);
            std::fs::read_to_string(&path)
                .map_err(|error| Failure::usage(format!("--authority: {}: {error}; see certs init", path.display())))
        };
        let bad = |name: &str| Failure::usage(format!("--authority: {}: cannot be used", dir.join(name).display()));
        let cluster_id = parse_hex(read(CLUSTER_ID)?.trim()).ok_or_else(|| bad(CLUSTER_ID))?;
        let key = KeyPair::from_pem(&read(CA_KEY)?).map_err(|_| bad(CA_KEY))?;
        let issuer = Issuer::from_ca_cert_pem(&read(CA)?, key).map_err(|_| bad(CA))?;
        Ok(Authority { cluster_id, issuer })
    }

    /// Writes a certificate for `who`, and its key.
    fn certify(&self, who: PrincipalKind, out: &Path, days: u32) -> Result<(), Failure> {
        let principal = Principal { cluster_id: self.cluster_id, who };
        let key_path = key_beside(out)?;
        let key = KeyPair::generate().map_err(unusable)?;
        let mut params = params("Holdfast", days)?;
        let uri = principal.to_string().try_into().map_err(unusable)?;
        params.subject_alt_names = vec![SanType::URI(uri)];
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
        params.use_authority_key_identifier_extension = true;
        let certificate = params.signed_by(&key, &self.issuer).map_err(unusable)?;
        // A node that reads the files in between finds a pair that does not match, keeps the old one, and retries.
        put(&key_path, &key.serialize_pem())?;
        put(out, &certificate.pem())?;
        say!("{principal}: {}, {} (good for {days} days)", out.display(), key_path.display());
        Ok(())
    }
}

/// Returns the parameters that all certificates share.
fn params(name: &str, days: u32) -> Result<CertificateParams, Failure> {
    let now_s = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs();
    let at = |since_s: u64| date_time_ymd(1970, 1, 1) + std::time::Duration::from_secs(since_s);
    let mut params = CertificateParams::new(Vec::<String>::new()).map_err(unusable)?;
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, name);
    params.not_before = at(now_s - BEFORE_S);
    // One second less, so that a certificate for zero days has already expired.
    params.not_after = at(now_s + u64::from(days) * DAY_S - 1);
    Ok(params)
}

fn key_beside(cert: &Path) -> Result<PathBuf, Failure> {
    let stem = cert.file_name().and_then(|name| name.to_str()?.strip_suffix(".pem"));
    let stem =
        stem.ok_or_else(|| Failure::usage(format!("{}: a name that ends with .pem is needed", cert.display())))?;
    Ok(cert.with_file_name(format!("{stem}-key.pem")))
}

/// Writes a file. One that it replaces stays under the same name with `.old`.
fn put(path: &Path, text: &str) -> Result<(), Failure> {
    let to_failure = |error: std::io::Error| Failure::cannot_start(format!("{}: {error}", path.display()));
    if let Some(former) = std::fs::read(path).ok().filter(|former| former != text.as_bytes()) {
        let copy = format!("{}.old", path.display());
        write_once(Path::new(&copy), &former).map_err(to_failure)?;
        say_aside!("To go back: cp {copy} {}", path.display());
    }
    write_once(path, text.as_bytes()).map_err(to_failure)
}

fn unusable(error: rcgen::Error) -> Failure {
    Failure::cannot_start(format!("the certificate cannot be made: {error}"))
}

#[cfg(test)]
mod tests {
    use holdfast_raft::identity::MemberId;

    use super::*;

    #[test]
    fn missing_certificates_are_made_for_the_cluster_of_the_data() {
        let root = tempfile::tempdir().unwrap();
        let path = |name: &str| root.path().join(name);
        let (data, out) = (path("data"), path("certs"));
        let args = PrepareArgs { authority: path("authority"), out: out.clone(), data: Some(data.clone()), days: 9 };
        assert!(prepare(&args).unwrap_err().message.contains("no such directory"));
        let disk = disk::FsDisk::open(&data).unwrap();
        Identity::open(&disk).unwrap().join(&disk, MemberId { cluster_id: 7, node_id: 1 }).unwrap();
        let holder = |name: &str| {
            let key = out.join(format!("{name}-key.pem"));
            let files = TlsFiles { cert: out.join(format!("{name}.pem")), key, ca: out.join(CA) };
            Tls::load(files).expect("a certificate with its key").principal()
        };
        prepare(&args).unwrap();
        assert_eq!(holder("node"), Principal { cluster_id: 7, who: PrincipalKind::AnyNode });
        assert_eq!(holder("operator"), Principal { cluster_id: 7, who: PrincipalKind::Operator });

        let node = std::fs::read(out.join("node.pem")).unwrap();
        std::fs::remove_file(out.join("operator.pem")).unwrap();
        prepare(&args).unwrap();
        assert_eq!(holder("operator"), Principal { cluster_id: 7, who: PrincipalKind::Operator });
        assert_eq!(std::fs::read(out.join("node.pem")).unwrap(), node, "a certificate that is there stays");
    }

    #[test]
    fn a_rotation_keeps_the_former_certificate_and_its_key() {
        let root = tempfile::tempdir().unwrap();
        let (authority, out) = (root.path().join("authority"), root.path().to_path_buf());
        prepare(&PrepareArgs { authority: authority.clone(), out: out.clone(), data: None, days: 9 }).unwrap();
        let read = |names: [&str; 2]| names.map(|name| std::fs::read(out.join(name)).unwrap());
        let before = read(["node.pem", "node-key.pem"]);
        rotate(&RotateArgs { authority, cert: out.join("node.pem"), days: 0 }).unwrap();
        assert_ne!(read(["node.pem", "node-key.pem"]), before);
        assert_eq!(read(["node.pem.old", "node-key.pem.old"]), before);
    }

    #[test]
    fn data_without_a_cluster_gets_a_new_authority() {
        let root = tempfile::tempdir().unwrap();
        let (authority, out) = (root.path().join("authority"), root.path().join("certs"));
        let args = PrepareArgs { authority: authority.clone(), out, data: Some(root.path().into()), days: 9 };
        prepare(&args).unwrap();
        let chosen = Authority::open(&authority).unwrap().cluster_id;
        prepare(&args).unwrap();
        assert_eq!(Authority::open(&authority).unwrap().cluster_id, chosen);
    }
}
