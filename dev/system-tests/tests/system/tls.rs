//! Certificates between nodes: which ones are accepted, and how they and their CA are replaced.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use holdfast_cli::node::operator::{AuditPage, StatusView};
use holdfast_cli::testbed::cluster::{Cluster, Plan};
use holdfast_cli::tls;
use holdfast_ledger::entities::{AuditActor, AuditRow, AuditSubject};
use holdfast_raft::transport::tls::{Tls, TlsFiles};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use sha2::{Digest, Sha256};

use crate::members::id;
use crate::support::{Load, TestDir, WAIT, holdfast, plan, program, text};

/// A directory with a CA, a certificate for its nodes and one for an operator.
pub struct Authority {
    dir: PathBuf,
}

impl Authority {
    pub fn new(dir: &Path) -> Authority {
        Authority::made(dir, &[])
    }

    /// Creates a CA, with these flags of `certs init`.
    fn made(dir: &Path, cluster: &[&str]) -> Authority {
        let authority = Authority { dir: dir.join("authority") };
        authority.certs(&[&["init"], cluster].concat());
        authority.certs(&["issue", "--any-node", "--out", &authority.path("node.pem")]);
        authority.certs(&["issue", "--operator", "--out", &authority.path("operator.pem")]);
        authority
    }

    pub fn path(&self, name: &str) -> String {
        self.dir.join(name).to_str().expect("a path of text").to_string()
    }

    fn certs(&self, args: &[&str]) {
        let (command, rest) = args.split_first().expect("a command");
        let dir = self.dir.to_str().expect("a path of text");
        let output = holdfast(&[&["certs", command, "--authority", dir], rest].concat());
        assert!(output.status.success(), "{args:?}: {}", text(&output.stderr));
    }

    pub fn flags(&self, name: &str) -> Vec<String> {
        let key = format!("{}-key.pem", name.trim_end_matches(".pem"));
        ["--tls-cert", &self.path(name), "--tls-key", &self.path(&key), "--tls-ca", &self.path("ca.pem")]
            .map(str::to_string)
            .to_vec()
    }

    fn operator(&self) -> Tls {
        let (cert, key, ca) = ("operator.pem", "operator-key.pem", "ca.pem");
        let files = TlsFiles { cert: self.dir.join(cert), key: self.dir.join(key), ca: self.dir.join(ca) };
        tls::load(files).expect("the operator's certificate")
    }

    /// Returns the holder of the operator's certificate, as the audit names them.
    fn audited_operator(&self) -> AuditActor {
        let mut chain = CertificateDer::pem_file_iter(self.path("operator.pem")).expect("readable");
        let shown = chain.next().expect("a certificate").expect("readable");
        AuditActor::Certificate(Sha256::digest(&shown).into())
    }

    pub async fn cluster(&self, dir: &Path, nodes: usize) -> Cluster {
        let mut plan: Plan = plan(dir, nodes);
        plan.flags.extend(self.flags("node.pem"));
        let operators = tls::client(Some(&self.operator()), Duration::from_secs(2)).expect("a client");
        Cluster::start_as(plan, operators).await.expect("the cluster forms")
    }
}

/// Starts a node that must not be admitted, and returns its log.
fn refused_node(data: &Path, join: &str, tls: &[String]) -> String {
    let mut child = std::process::Command::new(program())
        .args(["serve", "--http", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--operator", "127.0.0.1:0"])
        .args(["--stop-with-stdin", "--join", join, "--data"])
        .arg(data)
        .args(tls)
        .stdin(std::process::Stdio::piped())
        .stdout(std::process::Stdio::null())
        .stderr(std::process::Stdio::piped())
        .spawn()
        .expect("the program starts");
    std::thread::sleep(Duration::from_secs(2));
    assert!(child.try_wait().expect("its state").is_none_or(|status| !status.success()), "it was let in");
    drop(child.stdin.take());
    text(&child.wait_with_output().expect("its words").stderr)
}

#[tokio::test(flavor = "multi_thread")]
async fn certificates_are_replaced_under_load_without_an_error() {
    let dir = TestDir::new();
    let authority = Authority::new(dir.path());
    let mut cluster = authority.cluster(dir.path(), 3).await;
    let load = Load::start(&cluster, 3, 500).await;
    load.wait_for(3).await;
    let before = ends(&cluster, &authority, 0).await;
    authority.certs(&["rotate", "--cert", &authority.path("node.pem"), "--days", "180"]);
    let started = Instant::now();
    while ends(&cluster, &authority, 0).await <= before {
        assert!(started.elapsed() < WAIT, "the node reads the new certificate");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    load.wait_for(3).await;
    // The restarted node makes new connections, which use the new certificate.
    let follower = (cluster.wait_for_leader().await.expect("a leader") + 1) % 3;
    cluster.kill(follower);
    cluster.restart(follower).expect("it starts");
    cluster.wait_for_voters().await.expect("it votes again");
    load.wait_for(3).await;
    load.end(&cluster).await;
}

/// Returns the expiry time of a node's certificate, from its metrics.
async fn ends(cluster: &Cluster, authority: &Authority, index: usize) -> f64 {
    let client = tls::client(Some(&authority.operator()), Duration::from_secs(5)).expect("a client");
    let url = format!("{}://{}/metrics", client.scheme, cluster.members[index].operator);
    let shown = client.http.get(url).send().await.expect("a response").text().await.expect("text");
    let line = shown.lines().find(|line| line.starts_with("holdfast_tls_certificate_not_after_seconds "));
    line.and_then(|line| line.rsplit(' ').next()?.parse().ok()).expect("the metric")
}

#[tokio::test(flavor = "multi_thread")]
async fn foreign_certificates_are_rejected() {
    let dir = TestDir::new();
    let authority = Authority::new(&dir.path().join("ours"));
    let other = Authority::new(&dir.path().join("others"));
    let cluster = authority.cluster(dir.path(), 1).await;
    let operator = cluster.members[0].operator.to_string();

    // A client without TLS, and an operator of another cluster.
    let plain = holdfast(&["keys", "list", "--operator", &operator]);
    assert!(plain.status.code() == Some(4) && text(&plain.stderr).contains("--tls-cert"), "{}", text(&plain.stderr));
    let with = |flags: &[String]| {
        let mut args: Vec<&str> = vec!["keys", "list", "--operator", &operator];
        args.extend(flags.iter().map(String::as_str));
        holdfast(&args)
    };
    assert_eq!(with(&other.flags("operator.pem")).status.code(), Some(4));
    // The client trusts our CA too. Its certificate still names another cluster.
    let both = dir.path().join("both.pem");
    let pem = |authority: &Authority| std::fs::read_to_string(authority.path("ca.pem")).expect("readable");
    std::fs::write(&both, format!("{}{}", pem(&authority), pem(&other))).expect("written");
    let mut trusting = other.flags("operator.pem");
    trusting[5] = both.to_str().expect("text").to_string();
    assert_eq!(with(&trusting).status.code(), Some(4));
    // An expired certificate.
    authority.certs(&["issue", "--operator", "--out", &authority.path("old.pem"), "--days", "0"]);
    let old = || {
        let ended = with(&authority.flags("old.pem"));
        assert_eq!(ended.status.code(), Some(4), "{}", text(&ended.stderr));
        text(&ended.stderr)
    };
    // On a busy machine the node may have closed the connection before the client sends its request. Then the client
    // does not learn the reason.
    assert!((0..20).any(|_| old().contains("CertificateExpired")), "{}", old());
    // A node may read and not change anything.
    assert_eq!(with(&authority.flags("node.pem")).status.code(), Some(0));
    let mut rotate: Vec<String> = ["keys", "rotate", "--operator", &operator].map(str::to_string).to_vec();
    rotate.extend(authority.flags("node.pem"));
    let output = holdfast(&rotate.iter().map(String::as_str).collect::<Vec<_>>());
    assert!(
        output.status.code() == Some(7) && text(&output.stderr).contains("operator's certificate"),
        "{}",
        text(&output.stderr)
    );
    let output = with(&authority.flags("operator.pem"));
    assert_eq!(output.status.code(), Some(0), "{}", text(&output.stderr));

    for (name, flags) in [("plain", Vec::new()), ("other", other.flags("node.pem"))] {
        refused_node(&dir.path().join(name), &operator, &flags);
        let members = cluster.status().await.remove(0).expect("it answers").members.len();
        assert_eq!(members, 1, "{name}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_with_another_nodes_certificate_does_not_start() {
    let dir = TestDir::new();
    let authority = Authority::new(dir.path());
    let mut cluster = authority.cluster(dir.path(), 1).await;
    cluster.stop(0).expect("it stops");
    let data = cluster.members[0].data.to_str().expect("text").to_string();
    authority.certs(&["issue", "--node", "7", "--out", &authority.path("seven.pem")]);
    authority.certs(&["issue", "--data", &data, "--out", &authority.path("own.pem")]);
    let free = "127.0.0.1:0";
    let start = |flags: &[String]| {
        let mut args =
            vec!["serve", "--data", &data, "--http", free, "--peer", free, "--operator", free, "--stop-with-stdin"];
        args.extend(flags.iter().map(String::as_str));
        holdfast(&args)
    };
    let output = start(&authority.flags("seven.pem"));
    assert!(output.status.code() == Some(2) && text(&output.stderr).contains("is node 1"), "{}", text(&output.stderr));
    let other = Authority::new(&dir.path().join("others"));
    let output = start(&other.flags("node.pem"));
    let advice = format!("certs init --authority DIRECTORY --data {data}");
    assert!(output.status.code() == Some(2) && text(&output.stderr).contains(&advice), "{}", text(&output.stderr));
    let output = start(&authority.flags("own.pem"));
    assert_eq!(output.status.code(), Some(0), "{}", text(&output.stderr));
    let output = start(&authority.flags("own.pem")[..4]);
    assert!(output.status.code() == Some(2) && text(&output.stderr).contains("all three"), "{}", text(&output.stderr));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_doctor_uses_the_certificate_of_the_settings_file() {
    let dir = TestDir::new();
    let authority = Authority::new(dir.path());
    let cluster = authority.cluster(dir.path(), 1).await;
    let (flags, free) = (authority.flags("node.pem"), "127.0.0.1:0");
    let data = dir.path().join("new");
    let settings = format!(
        "data = '{}'\nhttp = '{free}'\npeer = '{free}'\noperator = '{free}'\njoin = ['{}']\ntls-cert = '{}'\ntls-key = '{}'\ntls-ca = '{}'\n",
        data.display(),
        cluster.members[0].operator,
        flags[1],
        flags[3],
        flags[5]
    );
    let file = dir.path().join("node.toml");
    std::fs::write(&file, settings).expect("written");
    let found = holdfast(&["doctor", "--json", "--config", file.to_str().expect("text")]);
    assert!(found.status.success(), "{}{}", text(&found.stdout), text(&found.stderr));
    assert!(text(&found.stdout).contains(&format!("{} responds", cluster.members[0].operator)));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_clients_address_is_not_waited_for_as_an_operators() {
    let dir = TestDir::new();
    let authority = Authority::new(dir.path());
    let cluster = authority.cluster(dir.path(), 1).await;
    let (clients, operator) = (cluster.members[0].http.to_string(), cluster.members[0].operator.to_string());
    let flags = authority.flags("operator.pem");
    let add = ["cluster", "add", &clients, "--operator", &operator];
    let output = holdfast(&add.into_iter().chain(flags.iter().map(String::as_str)).collect::<Vec<_>>());
    let printed = text(&output.stderr);
    assert_eq!(output.status.code(), Some(7), "{printed}");
    assert!(printed.contains("not an operator listener") && !printed.contains("waiting for it"), "{printed}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_join_token_lets_one_node_in() {
    let dir = TestDir::new();
    let mut plan = plan(dir.path(), 1);
    plan.flags.push("--require-join-token".into());
    let cluster = Cluster::start(plan).await.expect("the cluster forms");
    let operator = cluster.members[0].operator.to_string();
    let members = async || cluster.status().await.remove(0).expect("it answers").members.len();
    let output = refused_node(&dir.path().join("without"), &operator, &[]);
    assert!(output.contains("a token") && output.contains("holdfast cluster token"), "{output}");
    assert_eq!(members().await, 1);

    let given = holdfast(&["cluster", "token", "--json", "--operator", &operator]);
    assert_eq!(given.status.code(), Some(0), "{}", text(&given.stderr));
    let given: serde_json::Value = serde_json::from_slice(&given.stdout).expect("JSON");
    let token = given["token"].as_str().expect("a token").to_string();
    let mut first = std::process::Command::new(program())
        .args(["serve", "--http", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--operator", "127.0.0.1:0"])
        .args(["--stop-with-stdin", "--join", &operator, "--join-token", &token, "--data"])
        .arg(dir.path().join("first"))
        .stdin(std::process::Stdio::piped())
        .stdout(std::process::Stdio::null())
        .stderr(std::process::Stdio::null())
        .spawn()
        .expect("the program starts");
    let started = Instant::now();
    while members().await < 2 {
        assert!(started.elapsed() < WAIT, "it is let in");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    let output = refused_node(&dir.path().join("second"), &operator, &["--join-token".to_string(), token]);
    assert!(output.contains("a token"), "{output}");
    assert_eq!(members().await, 2);
    drop(first.stdin.take());
    first.wait().expect("it ends");
}

#[tokio::test(flavor = "multi_thread")]
async fn membership_changes_are_audited_with_the_certificate() {
    let dir = TestDir::new();
    let authority = Authority::new(dir.path());
    let mut cluster = authority.cluster(dir.path(), 3).await;
    cluster.wait_for_voters().await.expect("three voters");
    let operators = cluster.members.iter().map(|member| member.operator.to_string()).collect::<Vec<_>>().join(",");
    let done = |args: &[&str]| {
        let mut all: Vec<&str> = [args, &["--json", "--operator", &operators]].concat();
        let flags = authority.flags("operator.pem");
        all.extend(flags.iter().map(String::as_str));
        let output = holdfast(&all);
        assert!(output.status.success(), "{args:?}: {}{}", text(&output.stdout), text(&output.stderr));
    };
    // The nodes join in no fixed order, so each is asked for its id.
    let all = cluster.status().await;
    let ids: Vec<String> = all.iter().flatten().map(|status| status.node_id.to_string()).collect();
    assert_eq!(ids.len(), 3);
    done(&["cluster", "token"]);
    done(&["cluster", "transfer", &ids[1]]);
    done(&["cluster", "demote", &ids[2]]);
    done(&["cluster", "promote", &ids[2], "--wait", "30"]);
    done(&["cluster", "remove", &ids[2]]);
    upgrade_the_first_two(&mut cluster).await;
    done(&["cluster", "raise"]);
    let client = tls::client(Some(&authority.operator()), Duration::from_secs(5)).expect("a client");
    let at_first = |path: &str| format!("{}://{}/{path}", client.scheme, cluster.members[0].operator);
    let policy = client.http.put(at_first("cluster/policy")).json(&serde_json::json!({ "locks_per_user_max": 9 }));
    assert_eq!(policy.send().await.expect("a response").status(), 200);
    let key = dir.path().join("payments-key").display().to_string();
    let operator = cluster.members[0].operator.to_string();
    let flags = authority.flags("operator.pem");
    let known = ["keys", "service", "payments", "--key", &key, "--operator", &operator];
    let output = holdfast(&known.into_iter().chain(flags.iter().map(String::as_str)).collect::<Vec<_>>());
    assert!(output.status.success(), "{}{}", text(&output.stdout), text(&output.stderr));
    done(&["audit", "verify"]);

    let url = format!("{}://{}/audit", client.scheme, cluster.members[1].operator);
    let page = client.http.post(url).json(&serde_json::json!({})).send().await.expect("a response");
    let page: AuditPage = page.json().await.expect("a page");
    let by_operator = authority.audited_operator();
    let (second, third) = (ids[1].clone(), ids[2].clone());
    let expected = [
        ("give_join_token", String::new()),
        ("transfer_leader:asked", second.clone()),
        ("transfer_leader", second),
        ("demote_member:asked", third.clone()),
        ("demote_member", third.clone()),
        ("promote_member:asked", third.clone()),
        ("promote_member", third.clone()),
        ("remove_member:asked", third.clone()),
        ("remove_member", third),
        ("raise_version", String::new()),
        ("set_policy:asked", String::new()),
        ("register_service_key:asked", String::new()),
    ];
    assert_eq!(actions_of(&page, by_operator), expected);
    // Nodes join with their own certificates.
    let joined = page.rows.iter().filter(|(_, row)| row.action.name() == "add_member");
    assert!(joined.clone().count() == 2 && joined.clone().all(|(_, row)| row.actor != by_operator));
}

/// The script of the manual makes the other membership changes with TLS.
#[tokio::test(flavor = "multi_thread")]
async fn members_are_added_and_replaced_with_certificates() {
    let dir = TestDir::new();
    let authority = Authority::new(dir.path());
    let mut cluster = authority.cluster(dir.path(), 3).await;
    let leader = cluster.wait_for_leader().await.expect("a leader");
    let (operator, flags) = (cluster.members[leader].operator.to_string(), authority.flags("operator.pem"));
    let done = |args: &[&str]| {
        let mut all: Vec<&str> = [&["cluster"], args, &["--operator", &operator]].concat();
        all.extend(flags.iter().map(String::as_str));
        let output = holdfast(&all);
        assert!(output.status.success(), "{args:?}: {}{}", text(&output.stdout), text(&output.stderr));
    };
    let [first, second, learner] = [(); 3].map(|()| {
        let node = cluster.grow(Vec::new()).expect("starts");
        cluster.members[node].operator.to_string()
    });
    done(&["add", &first]);
    cluster.wait_for("it serves", |all| all[3].as_ref().is_some_and(|it| it.ready)).await.expect("it serves");
    let (old, new) = (id(&cluster, (leader + 1) % 3).await.to_string(), id(&cluster, 3).await.to_string());
    done(&["replace", &old, "--by", &new, "--wait", "30"]);

    let dead = id(&cluster, (leader + 2) % 3).await;
    cluster.kill((leader + 2) % 3);
    done(&["add", &second, "--in-place-of", &dead.to_string()]);
    let has = |all: &[Option<StatusView>], members: usize| {
        all[leader].as_ref().is_some_and(|status| {
            let voters = status.members.iter().filter(|member| member.voter && member.node_id != dead);
            (status.members.len(), voters.count()) == (members, 3)
        })
    };
    cluster.wait_for("it has the dead one's place", |all| has(all, 3)).await.expect("it takes its place");
    done(&["add", &learner, "--learner"]);
    cluster.wait_for("it is a learner", |all| has(all, 4)).await.expect("it is a learner");
}

/// Gives the first two nodes a build that knows the next version, one after the other.
async fn upgrade_the_first_two(cluster: &mut Cluster) {
    for node in 0..2 {
        assert_eq!(cluster.stop(node).expect("stops"), Some(0));
        cluster.members[node].env = vec![("HOLDFAST_NEXT_VERSION", "1".into())];
        cluster.restart(node).expect("starts");
        let are_ready =
            |all: &[Option<StatusView>]| all[..2].iter().flatten().filter(|status| status.ready).count() == 2;
        cluster.wait_for("both are ready", are_ready).await.expect("they come back");
    }
}

/// Returns the actions of one actor, oldest first, each with the node that it concerned.
fn actions_of(page: &AuditPage, actor: AuditActor) -> Vec<(&'static str, String)> {
    let rows = page.rows.iter().rev().filter(|(_, row)| row.actor == actor);
    let action = |(_, row): &(u64, AuditRow)| match row.subject {
        AuditSubject::Node(node) => (row.action.name(), node.to_string()),
        _ => (row.action.name(), String::new()),
    };
    rows.map(action).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn an_authority_is_replaced_while_the_cluster_works() {
    let dir = TestDir::new();
    let old = Authority::new(&dir.path().join("old"));
    let mut cluster = old.cluster(dir.path(), 3).await;
    let read = |path: String| std::fs::read_to_string(path).expect("readable");
    let new = Authority::made(&dir.path().join("new"), &["--cluster-id", &read(old.path("cluster-id"))]);
    // These are the steps of deploy/README.md: both CAs are trusted while certificates are replaced.
    let both = format!("{}{}", read(old.path("ca.pem")), read(new.path("ca.pem")));
    std::fs::write(old.path("ca.pem"), both).expect("written");
    tokio::time::sleep(Duration::from_secs(2)).await;
    let before = ends(&cluster, &old, 0).await;
    for name in ["node.pem", "operator.pem"] {
        new.certs(&["rotate", "--cert", &old.path(name), "--days", "180"]);
    }
    let started = Instant::now();
    while ends(&cluster, &old, 0).await <= before {
        assert!(started.elapsed() < WAIT, "the node reads the new certificate");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    std::fs::copy(new.path("ca.pem"), old.path("ca.pem")).expect("written");
    tokio::time::sleep(Duration::from_secs(2)).await;
    // From now on, connections need a certificate of the new CA.
    let operator = cluster.members[0].operator.to_string();
    cluster.kill(2);
    cluster.restart(2).expect("it starts");
    let flags = old.flags("operator.pem");
    let status = ["cluster", "status", "--json", "--operator", &operator].map(str::to_string);
    let status: Vec<&str> = status.iter().chain(&flags).map(String::as_str).collect();
    let started = Instant::now();
    while !text(&holdfast(&status).stdout).contains("\"faults_tolerated_now\":1") {
        assert!(started.elapsed() < WAIT, "all vote again");
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_cluster_gets_certificates_of_its_own() {
    let dir = TestDir::new();
    let path = |name: &str| dir.path().join(name).to_str().expect("text").to_string();
    let from = Cluster::start(plan(&dir.path().join("from"), 1)).await.expect("the cluster forms");
    let operator = from.members[0].operator.to_string();
    let data = path("restored/node-1");
    // The root of a new volume has this directory.
    std::fs::create_dir_all(Path::new(&data).join("lost+found")).expect("made");
    // And a node that waited has made its random id.
    let before = Authority::new(&dir.path().join("before"));
    before.certs(&["issue", "--data", &data, "--out", &before.path("own.pem")]);
    for args in [
        vec!["backup", "create", "--to", &path("store"), "--operator", &operator],
        vec!["backup", "restore", "--from", &path("store"), "--data", &data],
    ] {
        let output = holdfast(&args);
        assert!(output.status.success(), "{args:?}: {}", text(&output.stderr));
    }
    let authority = Authority::made(dir.path(), &["--data", &data]);
    let restored = authority.cluster(&dir.path().join("restored"), 2).await;
    restored.wait_for_voters().await.expect("another node joins it, by certificates of the same authority");
}
