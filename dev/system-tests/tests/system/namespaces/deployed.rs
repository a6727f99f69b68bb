//! The production manifests as a running deployment, and everything that the test does with it.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::time::{Duration, Instant};

use holdfast_cli::testbed::tools;
use holdfast_measure::process::Guarded;
use serde_json::{Value, json};

use super::bank::{self, Provider};
use super::in_network_of;
use super::shop::Traders;
use super::site::Site;
use crate::deployment::{deploy, documents, rendered};
use crate::operating::blocks;
use crate::support::{WAIT, assert_verified, http, program, text};

pub const NODES: usize = 3;

pub fn manual() -> String {
    fs::read_to_string(deploy().join("README.md")).expect("the manual")
}

/// Returns the blocks of commands in a section of `deploy/README.md`.
pub fn commands(section: &str) -> Vec<String> {
    let manual = manual();
    let (_, rest) = manual.split_once(&format!("{section}\n")).expect("the section");
    blocks(rest.split("\n## ").next().unwrap_or_default())
}

/// Returns the commands in a row of a table of `deploy/README.md`.
pub fn commands_to(what: &str) -> Vec<String> {
    let manual = manual();
    let row = manual.lines().find(|line| line.starts_with(&format!("| {what} |"))).expect("a row");
    row.split('`').skip(1).step_by(2).map(str::to_string).collect()
}

/// The site, and the payment provider, the mail server and the operator around it.
pub struct Deployed {
    pub site: Site,
    /// The operator's working directory.
    pub desk: PathBuf,
    /// Addresses of the guide, each with the one that takes its place here.
    pub stand_ins: Vec<(&'static str, String)>,
    pub mails: PathBuf,
    pub sold: usize,
    pub shop: Option<Traders>,
    bank: Provider,
    _mail: Guarded,
}

impl Deployed {
    /// Starts a payment provider, a mail server and an operator. Nothing is deployed yet.
    pub async fn start(dir: &Path) -> Deployed {
        let mut site = Site::new(dir, documents(&rendered("production")));
        site.guest("operator", json!({ "holdfast.example/operator": "true" }));
        site.guest("stranger", json!({}));
        site.guest("mail.example.org", json!({}));
        let (desk, mails) = (dir.join("desk"), dir.join("mails"));
        fs::create_dir(&desk).expect("a directory");
        let start = |guest: &str, words: &[&str]| {
            let [ip, args @ ..] = in_network_of(guest);
            let args = args.into_iter().chain(words.iter().map(ToString::to_string));
            Guarded::start(&program(), Path::new(&ip), args, &[], &dir.join(guest)).expect("ip starts")
        };
        let address = site.network.own(bank::NAME);
        let bank = Provider::start(address, &site.trust(), dir).await;
        let python = tools::find("python/bin/python", &program()).expect("the test tools");
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/servers/smtp.py");
        let (python, to) = (python.to_str().expect("text"), mails.to_str().expect("text"));
        let mut email = start("mail.example.org", &[python, script, to, "--listen", "0.0.0.0:25"]);
        email.wait_for_line("ready:", WAIT).await.expect("the mail server is ready");
        // This mail server speaks without TLS, and to everybody.
        let stand_ins = vec![("smtps://user:password@mail.example.org", "smtp://mail.example.org:25".to_string())];
        Deployed { site, desk, stand_ins, mails, sold: 0, shop: None, bank, _mail: email }
    }

    /// Runs the blocks of `deploy/README.md`, from the first certificate to the first operator's token.
    pub async fn follow_the_manual(&mut self) {
        for section in ["## Certificates", "## Kubernetes"] {
            for line in commands(section).remove(0).lines() {
                self.follow(line).await;
            }
        }
        self.site.wait_until_ready().await;
        // The shop is live, and its seller has no approval.
        self.succeeds("kubectl -n holdfast exec deployment/operator -- holdfast cluster policy sellers=anybody").await;
        assert_eq!(self.site.pods.len(), 11, "three nodes, three brokers, an operator, two copies of each service");
        for pod in self.site.pods.values() {
            assert!(pod.is_confined(), "{}", pod.plan.name);
        }
    }

    /// Runs a block of the manual, line by line.
    pub async fn follow_block(&mut self, block: &str) {
        let mut variables = String::new();
        for line in block.lines() {
            match line.split_once('=') {
                Some((name, _)) if !name.contains(' ') => variables += &format!("{line}; "),
                _ if line.starts_with("kubectl") => self.follow(line).await,
                _ => self.follow(&format!("{variables}{line}")).await,
            }
        }
    }

    /// Runs one line of the manual, which must succeed.
    pub async fn follow(&mut self, line: &str) {
        let begins = line.contains("cluster init");
        for pod in self.nodes().into_iter().filter(|_| begins) {
            assert!(!self.site.pods[&pod].passes("readinessProbe").await, "{pod} is of no cluster yet");
        }
        self.succeeds(line).await;
        if begins {
            let nodes = self.nodes();
            self.site
                .wait("all nodes are ready", async |site| nodes.iter().all(|node| site.pods[node].is_ready()))
                .await;
            let again = self.site.kubectl(line, &self.desk).await.expect("a command in a pod");
            assert_eq!(again.status.code(), Some(7), "a second cluster is not begun");
        }
    }

    async fn succeeds(&mut self, line: &str) {
        let line = self.stand_ins.iter().fold(line.to_string(), |line, (theirs, ours)| line.replace(*theirs, ours));
        let ended = match line.strip_suffix(" | kubectl apply -f -") {
            _ if line.starts_with("kubectl") => self.site.kubectl(&line, &self.desk).await,
            // A manifest that is made on the way.
            Some(made) => Some(self.operate(&format!("{made} > applied.yaml"))),
            None => Some(self.operate(&line)),
        };
        if let Some(ended) = ended {
            assert_eq!(ended.status.code(), Some(0), "{line}: {}{}", text(&ended.stdout), text(&ended.stderr));
        }
        let applied = self.desk.join("applied.yaml");
        if applied.exists() {
            self.site.take(&documents(&applied));
            fs::remove_file(applied).expect("removed");
        }
    }

    /// Runs a block of the manual that renews the nodes' certificate. The nodes use the new one without a restart.
    pub async fn renew_certificates(&mut self, block: usize) {
        let before = self.certificate_ends().await;
        self.follow_block(&commands("## Kubernetes")[block]).await;
        let started = Instant::now();
        while self.certificate_ends().await <= before {
            assert!(started.elapsed() < WAIT, "the node reads the new certificate");
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
        self.sell("by the new certificate").await;
    }

    /// Returns the expiry time of the first node's certificate, in seconds since the Unix epoch.
    async fn certificate_ends(&self) -> f64 {
        let url = format!("http://{}:7000/metrics", self.site.pods["holdfast-0"].address);
        let shown = http(WAIT).get(url).send().await.expect("a response").text().await.expect("text");
        let line = shown.lines().find(|line| line.starts_with("holdfast_tls_certificate_not_after_seconds "));
        line.and_then(|line| line.rsplit(' ').next()?.parse().ok()).expect("the metric")
    }

    /// Returns the pods of nodes that run.
    fn nodes(&self) -> Vec<String> {
        self.site.pods.keys().filter(|pod| pod.starts_with("holdfast-")).cloned().collect()
    }

    /// Runs a line at the operator's desk, where the certificates are.
    fn operate(&self, line: &str) -> Output {
        let nodes: Vec<String> = self.nodes().iter().map(|pod| format!("{pod}.holdfast:5000")).collect();
        let path = format!("{}:/usr/sbin:/usr/bin:/sbin:/bin", program().parent().expect("a directory").display());
        let [ip, args @ ..] = in_network_of("operator");
        Command::new(ip)
            .args(args)
            .args(["unshare", "--mount", "sh", "-c", r#"mount --bind "$0" /etc/hosts && exec bash -c "$1""#])
            .arg(self.site.network.names.join("hosts"))
            .arg(line)
            .current_dir(&self.desk)
            .env_clear()
            .env("PATH", path)
            .env("HOLDFAST_OPERATOR", nodes.join(","))
            .env("HOLDFAST_TLS_CERT", "operator.pem")
            .env("HOLDFAST_TLS_KEY", "operator-key.pem")
            .env("HOLDFAST_TLS_CA", "authority/ca.pem")
            .stdin(Stdio::null())
            .output()
            .expect("ip starts")
    }

    /// Returns the members, as the leader knows them; none without a leader.
    fn members(&self) -> Vec<Value> {
        let output = self.operate("holdfast cluster status --json");
        let plan: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
        plan["members"].as_array().cloned().unwrap_or_default()
    }

    /// Returns the member that runs in a pod.
    pub fn member(&self, pod: &str) -> Option<Value> {
        let address = format!("{pod}.holdfast:4000");
        self.members().into_iter().find(|member| member["peer_addr"] == address.as_str())
    }

    /// Returns the pod of the leader.
    fn leader(&self) -> Option<String> {
        let leader = self.members().into_iter().find(|member| member["leads"] == true)?;
        Some(leader["peer_addr"].as_str()?.split('.').next()?.to_string())
    }

    async fn wait_for_other_leader(&self, than: &str) {
        self.site.wait("another node leads", async |_| self.leader().is_some_and(|leader| leader != than)).await;
    }

    /// Waits until there are `count` members, and all of them vote and are live.
    pub async fn wait_for_voters(&self, count: usize) {
        let well = |member: &Value| member["voter"] == true && member["live"] == true;
        self.site
            .wait("all vote", async |_| {
                let members = self.members();
                members.len() == count && members.iter().all(well)
            })
            .await;
    }

    /// Checks the network policies: only nodes reach the nodes' listener, and only operators theirs.
    pub fn keep_strangers_out(&self) {
        let reaches = |from: &str, to: &str, port: u16| {
            let address = self.site.pods[to].address;
            let [ip, args @ ..] = in_network_of(from);
            let open = format!("exec 3<>/dev/tcp/{address}/{port}");
            let mut attempt = Command::new(ip);
            attempt.args(args).args(["timeout", "2", "bash", "-c", &open]).stderr(Stdio::null());
            attempt.status().expect("ip starts").success()
        };
        assert!(reaches("stranger", "holdfast-0", 3000));
        assert!(reaches("operator", "holdfast-0", 5000));
        for (from, to, port) in [
            ("stranger", "holdfast-0", 4000),
            ("stranger", "holdfast-0", 5000),
            ("operator", "holdfast-0", 4000),
            ("payments-0", "holdfast-0", 5000),
            ("stranger", "nats-0", 4222),
        ] {
            assert!(!reaches(from, to, port), "{from} reaches {to}:{port}");
        }
        assert!(reaches("payments-0", "nats-0", 4222));
    }

    /// Stops the leader's pod in the middle of a purchase: it transfers leadership and stays a member. It returns with
    /// its claim and another address.
    pub async fn restart_the_leader(&mut self) {
        let leader = self.leader().expect("a leader");
        let before = self.member(&leader).expect("a member");
        println!("{leader} leads and ends");
        self.sell_while(async |deployed: &mut Deployed| {
            assert_eq!(deployed.site.stop(&leader).await, Some(0), "it ends in good order");
            deployed.wait_for_other_leader(&leader).await;
        })
        .await;
        assert_eq!(self.members().len(), NODES, "nobody was removed");
        self.site.reconcile().await;
        self.site.wait_until_ready().await;
        self.wait_for_voters(NODES).await;
        let after = self.member(&leader).expect("a member");
        assert_eq!(after["node_id"], before["node_id"], "the same node, from its claim");
        self.sell("after a pod came back").await;
    }

    /// Partitions the leader in the middle of a purchase, which the others finish.
    pub async fn cut_the_leader_off(&mut self) {
        let leader = self.leader().expect("a leader");
        println!("{leader} leads and is cut off");
        self.sell_while(async |deployed: &mut Deployed| {
            deployed.site.network.set_connected(&leader, false);
            deployed.wait_for_other_leader(&leader).await;
        })
        .await;
        self.site.wait("it is out of its services", async |site| !site.pods[&leader].is_ready()).await;
        self.site.network.set_connected(&leader, true);
        self.site.wait_until_ready().await;
        self.wait_for_voters(NODES).await;
        self.sell("after the cable was put back").await;
    }

    /// Runs the manual's commands for one more node, and for one less.
    pub async fn grow_and_shrink(&mut self) {
        for line in commands_to("add a node") {
            self.follow(&line).await;
        }
        self.site.wait_until_ready().await;
        let fourth = self.member("holdfast-3").expect("it was added");
        assert_eq!(self.members().len(), NODES + 1);
        self.sell("by four").await;
        for line in commands_to("take one away") {
            self.follow(&line.replace("ID", &fourth["node_id"].to_string())).await;
        }
        assert_eq!(self.nodes().len(), NODES);
        self.wait_for_voters(NODES).await;
        self.sell("by three").await;
    }

    /// Runs the manual's command that deletes everything but the ledger, and applies the overlay again, which
    /// continues.
    pub async fn delete_and_apply_again(&mut self) {
        for line in commands_to("delete everything but the ledger") {
            self.follow(&line).await;
        }
        assert!(self.site.pods.is_empty(), "everything was deleted");
        self.follow("kubectl apply -k deploy/kubernetes/overlays/production").await;
        self.site.wait_until_ready().await;
        self.wait_for_voters(NODES).await;
        self.wait_for_outlook().await;
        self.sell("after everything was deleted and applied again").await;
    }

    /// Waits until the log of the operator's pod describes the cluster.
    pub async fn wait_for_outlook(&self) {
        let log = self.site.pods["operator-0"].log.clone();
        self.site
            .wait("the operator's pod sees the cluster", async |_| {
                fs::read(&log).is_ok_and(|log| text(&log).contains("One more failure would"))
            })
            .await;
    }

    /// Compares the charges with the ledger, stops everything, and checks the operator's log and the claims.
    pub async fn end(mut self) {
        let is_captured = async |_: &Site| self.bank.charges().await.iter().all(|charge| charge.captured);
        self.site.wait("all charges are captured", is_captured).await;
        let charges = self.bank.charges().await;
        assert!(charges.iter().all(|charge| charge.captured && charge.captures == 1), "{charges:?}");
        assert_eq!(charges.len(), self.sold, "one charge for each ticket");
        let compared = self.site.pods["payments-0"].exec(&["holdfast", "payments", "reconcile"]);
        let output = format!("{}{}", text(&compared.stdout), text(&compared.stderr));
        assert_eq!(compared.status.code(), Some(0), "the bank and the ledger differ: {output}");
        let log = fs::read(&self.site.pods["operator-0"].log).map(|log| text(&log)).expect("the operator's log");
        assert!(log.contains("One more failure would"), "{log}");
        let nodes = self.nodes();
        for (pod, code) in self.site.stop_all().await {
            assert!(pod.starts_with("nats") || code == Some(0), "{pod}: {code:?}");
        }
        for pod in nodes {
            assert_verified(&self.site.claim("data", &pod));
        }
    }
}

impl Drop for Deployed {
    /// Prints the last lines of all pods, which are lost with the namespaces.
    fn drop(&mut self) {
        if std::thread::panicking() {
            for pod in self.site.pods.values() {
                let output = fs::read(&pod.log).map(|output| text(&output)).unwrap_or_default();
                let lines: Vec<&str> = output.lines().collect();
                println!("{}:\n{}", pod.plan.name, lines[lines.len().saturating_sub(20)..].join("\n"));
            }
        }
    }
}
