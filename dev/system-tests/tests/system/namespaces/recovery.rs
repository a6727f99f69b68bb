//! The parts of the guide for Kubernetes that few clusters need: other certificates, older manifests, and the repairs
//! after the loss of a broker, of a disk and of all claims.

use std::fs;
use std::path::Path;
use std::process::Command;

use super::deployed::{Deployed, commands, commands_to, manual};
use super::front::{Front, trusted_pair};
use super::inside;
use crate::deployment::{deploy, examples, of_kind};
use crate::support::s3::S3;
use crate::support::text;

const APPLY: &str = "kubectl apply -k deploy/kubernetes/overlays/production";
const BACK_UP: &str =
    "kubectl -n holdfast exec deployment/operator -- holdfast backup create --to s3://bucket/holdfast";
/// Files of the restored cluster's operator, and those of the old one that they replace.
const OPERATORS: [(&str, &str); 3] = [
    ("restorer.pem", "operator.pem"),
    ("restorer-key.pem", "operator-key.pem"),
    ("authority-restored/ca.pem", "authority/ca.pem"),
];

/// Returns the command between backticks that contains these words, from the guide or the operators' manual.
fn command_with(words: &str) -> String {
    let manual = manual() + &crate::operating::manual();
    let mut spans = manual.lines().flat_map(|line| line.split('`'));
    let found = spans.find(|span| span.starts_with("kubectl") && span.contains(words));
    found.expect("a command of the guide").to_string()
}

impl Deployed {
    /// Starts a store for backups, and gives the operator the guide's files, with the settings filled in.
    async fn equip(&mut self, dir: &Path) -> (S3, Front) {
        let store = S3::start(dir).await;
        let address = self.site.network.own("s3.example.org");
        let pair = trusted_pair(&address.to_string(), &self.site.trust());
        let behind = store.url.trim_start_matches("http://");
        let front = Front::start("store", &pair, address, behind, dir).await;
        // This store would take the first part of a host's name for the bucket.
        self.stand_ins.push(("https://s3.example.org", format!("https://{address}")));
        let files = self.desk.join("deploy");
        fs::create_dir(&files).expect("a directory");
        let copied = Command::new("cp").arg("-r").arg(deploy().join("kubernetes")).arg(&files).status();
        assert!(copied.expect("cp").success());
        let settings = files.join("kubernetes/overlays/production/settings.env");
        fs::write(settings, examples().join("\n")).expect("written");
        (store, front)
    }

    /// Makes the secret of the public certificate, and serves the interface with it at the host of the ingress.
    async fn serve_the_public(&mut self, dir: &Path) {
        let tls = of_kind(&self.site.documents, "Ingress")[0]["spec"]["tls"][0].clone();
        let [host, secret] = [&tls["hosts"][0], &tls["secretName"]].map(|name| name.as_str().expect("a name"));
        let made = rcgen::generate_simple_self_signed([host.to_string()]).expect("a certificate");
        fs::write(self.desk.join("public.pem"), made.cert.pem()).expect("written");
        fs::write(self.desk.join("public-key.pem"), made.signing_key.serialize_pem()).expect("written");
        self.follow(&command_with("create secret tls holdfast-public-tls")).await;
        let kept = &self.site.secrets[secret];
        let pair = text(&kept["tls.key"]) + &text(&kept["tls.crt"]);
        let nodes = format!("{}:80", self.site.services["holdfast-ready"]);
        let address = self.site.network.own(host);
        let _front = Front::start("public", &pair, address, &nodes, dir).await;
        let authority = reqwest::Certificate::from_pem(made.cert.pem().as_bytes()).expect("a certificate");
        let visitor = reqwest::Client::builder().no_proxy().tls_certs_only([authority]);
        let visitor = visitor.resolve(host, (address, 443).into()).build().expect("a client");
        let response = visitor.get(format!("https://{host}/api/tickets")).send().await.expect("a response");
        assert_eq!(response.status(), 200);
    }

    /// Runs the command for clusters of older manifests.
    async fn replace_the_set_of_the_broker(&mut self) {
        self.follow(&command_with("delete statefulset nats")).await;
        self.follow(APPLY).await;
        self.site.wait_until_ready().await;
    }

    async fn lose_a_broker(&mut self) {
        self.site.stop("nats-0").await;
        self.sell("by two brokers").await;
        self.site.reconcile().await;
    }

    async fn output_of(&mut self, line: &str) -> String {
        let output = self.site.kubectl(line, &self.desk).await.expect("an output");
        text(&output.stdout) + &text(&output.stderr)
    }

    /// Follows the advice of a crashed pod, of the status, and of the guide.
    async fn replace_a_corrupt_disk(&mut self) {
        let id = self.member("holdfast-2").expect("a member")["node_id"].to_string();
        self.site.stop("holdfast-2").await;
        fs::remove_dir_all(self.site.claim("data", "holdfast-2").join("log")).expect("lost");
        self.site.reconcile().await;
        self.site.wait("it crashes", async |site| site.pods["holdfast-2"].has_exited()).await;
        let log = text(&fs::read(&self.site.pods["holdfast-2"].log).expect("its log"));
        assert!(log.contains("delete its claim and then the pod"), "{log}");
        assert_eq!(
            self.output_of("kubectl -n holdfast exec holdfast-2 -- holdfast version").await,
            "container not found"
        );
        for line in commands_to("replace a corrupt or lost disk").iter().map(|line| line.replace("ID", &id)) {
            if let Some((exec, command)) = line.split_once(" -- ") {
                self.site
                    .wait("it is missed", async |_| self.member("holdfast-2").is_some_and(|it| it["live"] == false))
                    .await;
                let status = self.output_of(&format!("{exec} -- holdfast cluster status")).await;
                assert!(status.contains(command) && !status.contains("again"), "{status}");
            }
            self.follow(&line).await;
        }
        self.wait_for_voters(3).await;
        self.sell("with the new disk").await;
    }

    /// Runs the steps without waiting for the pods, and then waits for a job that has failed.
    async fn restore_too_early(&mut self) {
        self.follow(APPLY).await;
        let block = &commands("## Kubernetes")[3];
        self.follow_block(&block.lines().filter(|line| !line.contains(" wait ")).collect::<Vec<_>>().join("\n")).await;
        let waited = self.output_of("kubectl -n holdfast wait --for=condition=Complete job/restore --timeout=1h").await;
        assert!(waited.contains("timed out"), "{waited}");
        assert!(self.site.jobs["restore"].log.contains("another process is using this directory"));
    }

    async fn lose_all_claims(&mut self) {
        self.follow(BACK_UP).await;
        for line in commands_to("delete everything but the ledger") {
            self.follow(&line).await;
        }
        self.site.finish_terminating().await;
        for entry in fs::read_dir(&self.site.directory).expect("a directory").flatten() {
            if entry.file_name().to_string_lossy().starts_with("claim-") {
                fs::remove_dir_all(entry.path()).expect("lost");
            }
        }
        // The nodes get new keys, so the seller signs in again.
        self.shop = None;
    }

    async fn restore(&mut self) {
        self.follow(APPLY).await;
        let blocks = commands("## Kubernetes");
        self.follow_block(&blocks[3]).await;
        let log = self.site.jobs["restore"].log.clone();
        let (_, id) = log.split_once("--cluster-id ").expect("the id of the new cluster");
        self.follow_block(&blocks[4].replace(" ID\n", &format!(" {}\n", &id[..32]))).await;
        assert!(!self.site.has_ingress, "visitors wait for the comparison");
        self.follow(APPLY).await;
        for (new, old) in OPERATORS {
            fs::copy(self.desk.join(new), self.desk.join(old)).expect("copied");
        }
        self.site.wait_until_ready().await;
        self.wait_for_voters(3).await;
        self.wait_for_outlook().await;
        self.sell("by the restored cluster").await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_guide_restores_a_cluster_whose_claims_are_lost() {
    let test = "namespaces::recovery::the_guide_restores_a_cluster_whose_claims_are_lost";
    let Some(directory) = inside::directory(test) else { return };
    let mut deployed = Deployed::start(directory).await;
    let _store = deployed.equip(directory).await;
    deployed.follow_the_manual().await;
    deployed.serve_the_public(directory).await;
    deployed.replace_the_set_of_the_broker().await;
    deployed.renew_certificates(2).await;
    deployed.lose_a_broker().await;
    deployed.replace_a_corrupt_disk().await;
    deployed.lose_all_claims().await;
    deployed.restore_too_early().await;
    deployed.restore().await;
    deployed.end().await;
}
