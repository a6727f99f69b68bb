//! The files in `deploy/`: they render, fit the schemas, and use only flags and variables that the binary has.

mod images;
mod pods;
mod units;
mod update;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use holdfast_cli::testbed::tools;
use holdfast_cli::understands;
use holdfast_cli::variables;
use holdfast_raft::transport::principal::{Principal, PrincipalKind};
use serde_json::Value;

use crate::support::{TestDir, program, text};

const OVERLAYS: [&str; 2] = ["single", "production"];
/// The oldest and the newest Kubernetes that the manifests are for.
const KUBERNETES: [&str; 2] = ["1.31", "1.37"];

pub fn deploy() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).expect("the workspace").join("deploy")
}

pub fn rendered(overlay: &str) -> PathBuf {
    deploy().join(format!("kubernetes/rendered/{overlay}.yaml"))
}

/// Returns all documents of a YAML file.
pub fn documents(path: &Path) -> Vec<Value> {
    let script = "import json, sys, yaml\nprint(json.dumps(list(yaml.safe_load_all(open(sys.argv[1])))))";
    let python = tools::find("manifests/bin/python", &program()).expect("the test tools");
    let read = Command::new(python).args(["-c", script]).arg(path).output().expect("python starts");
    assert!(read.status.success(), "{}: {}", path.display(), text(&read.stderr));
    serde_json::from_slice(&read.stdout).expect("JSON")
}

pub fn of_kind<'a>(documents: &'a [Value], kind: &str) -> Vec<&'a Value> {
    documents.iter().filter(|document| document["kind"] == kind).collect()
}

/// Returns whether an image is this program's.
pub fn is_ours(image: &Value) -> bool {
    let name = image.as_str().and_then(|image| image.rsplit('/').next());
    name.is_some_and(|name| name.split(':').next() == Some("holdfast"))
}

/// Returns the containers of this program, each with its workload's name.
fn containers(documents: &[Value]) -> Vec<(String, Value)> {
    let templates = documents.iter().filter(|document| document["spec"]["template"].is_object());
    let all = templates.flat_map(|document| {
        let name = document["metadata"]["name"].as_str().expect("a name").to_string();
        let containers = document["spec"]["template"]["spec"]["containers"].as_array().expect("containers").clone();
        containers.into_iter().map(move |container| (name.clone(), container))
    });
    all.filter(|(_, container)| is_ours(&container["image"])).collect()
}

fn words(list: &Value) -> Vec<String> {
    let words = list.as_array().expect("a list").iter();
    words.map(|word| word.as_str().expect("a word").replace("$(POD_NAME)", "holdfast-0")).collect()
}

fn assert_understood(name: &str, args: &[String]) {
    understands(args).unwrap_or_else(|error| panic!("{name}: {error}"));
    let begins_one = args.iter().any(|arg| arg.starts_with("--bootstrap"));
    assert!(!begins_one, "{name}: a node that is started again must not begin a second cluster");
}

/// Returns the lines `#name=example` of the settings that an overlay asks for.
pub fn examples() -> Vec<String> {
    let settings = deploy().join("kubernetes/overlays/production/settings.env");
    let settings = fs::read_to_string(settings).expect("the settings");
    let is_setting = |line: &&str| line.split_once('=').is_some_and(|(name, _)| !name.contains(' '));
    settings.lines().filter_map(|line| line.strip_prefix('#')).filter(is_setting).map(str::to_string).collect()
}

/// Renders an overlay with these settings in place of those that it asks for. `None` without `kubectl`.
fn render(overlay: &str, settings: &[String]) -> Option<Output> {
    let dir = TestDir::new();
    let copied = Command::new("cp").arg("-r").arg(deploy().join("kubernetes")).arg(dir.path()).status();
    assert!(copied.expect("cp").success());
    let overlays = dir.path().join("kubernetes/overlays");
    fs::write(overlays.join("production/settings.env"), settings.join("\n")).expect("written");
    Command::new("kubectl").arg("kustomize").arg(overlays.join(overlay)).output().ok()
}

#[test]
fn rendered_manifests_are_up_to_date() {
    for overlay in OVERLAYS {
        let Some(manifests) = render(overlay, &examples()) else {
            crate::support::skip("without kubectl, nothing shows whether the rendered files are up to date");
            return;
        };
        assert!(manifests.status.success(), "{overlay}: {}", text(&manifests.stderr));
        if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
            fs::write(rendered(overlay), &manifests.stdout).expect("written");
        }
        let kept = fs::read_to_string(rendered(overlay)).expect("readable");
        assert!(text(&manifests.stdout) == kept, "{overlay}: run this with UPDATE_GOLDENFILES=1 and read the diff");
    }
}

#[test]
fn production_asks_for_each_setting_by_its_name() {
    let all = examples();
    assert!(all.len() >= 7, "{all:?}");
    for missing in &all {
        let (name, _) = missing.split_once('=').expect("a setting");
        let others: Vec<String> = all.iter().filter(|setting| *setting != missing).cloned().collect();
        let Some(rejected) = render("production", &others) else { return crate::support::skip("no kubectl") };
        if ["stripe-publishable-key", "help-address", "terms-url", "privacy-url"].contains(&name) {
            assert!(rejected.status.success(), "{name} may be left to the shop's settings");
            continue;
        }
        assert!(!rejected.status.success(), "{name} is not asked for");
        assert!(text(&rejected.stderr).contains(&format!("data.{name}")), "{name}: {}", text(&rejected.stderr));
    }
}

#[test]
fn the_manifests_fit_the_schemas_of_kubernetes() {
    let python = tools::find("manifests/bin/python", &program()).expect("the test tools");
    let [namespace, restore] = ["namespace", "restore"].map(|name| deploy().join(format!("kubernetes/{name}.yaml")));
    let files = [rendered("single"), rendered("production"), namespace, restore];
    for file in files {
        for version in KUBERNETES {
            let mut validate = Command::new(&python);
            validate.args(["-m", "kubernetes_validate", "--strict", "-k", version]).arg(&file);
            let checked = validate.output().expect("python starts");
            let found = format!("{}{}", text(&checked.stdout), text(&checked.stderr));
            assert!(checked.status.success(), "{} {version}: {found}", file.display());
        }
    }
}

#[test]
fn containers_use_flags_and_variables_that_exist() {
    let known = variables();
    for overlay in OVERLAYS {
        let containers = containers(&documents(&rendered(overlay)));
        assert_eq!(containers.len(), 4, "nodes, operator, payments, notifications");
        for (name, container) in containers {
            assert_understood(&name, &words(&container["args"]));
            for variable in container["env"].as_array().into_iter().flatten() {
                let variable = variable["name"].as_str().expect("a name");
                let ours = variable.starts_with("HOLDFAST_");
                assert!(!ours || known.contains(variable), "{name}: no {variable}");
            }
        }
    }
}

#[test]
fn a_restore_goes_into_the_claim_of_the_first_node() {
    let job = documents(&deploy().join("kubernetes/restore.yaml")).remove(0);
    let pod = &job["spec"]["template"]["spec"];
    assert_understood("restore", &words(&pod["containers"][0]["args"]));
    let manifests = documents(&rendered("production"));
    let nodes = of_kind(&manifests, "StatefulSet").into_iter().find(|set| set["metadata"]["name"] == "holdfast");
    let claim = &nodes.expect("the nodes")["spec"]["volumeClaimTemplates"][0]["metadata"]["name"];
    // Kubernetes names a claim after its template and its pod.
    let first = format!("{}-holdfast-0", claim.as_str().expect("a name"));
    assert_eq!(pod["volumes"][0]["persistentVolumeClaim"]["claimName"], first.as_str());
}

#[test]
fn no_node_is_lost_by_accident() {
    for overlay in OVERLAYS {
        let documents = documents(&rendered(overlay));
        for kind in ["Namespace", "PersistentVolumeClaim", "PersistentVolume"] {
            assert!(of_kind(&documents, kind).is_empty(), "deleting overlay {overlay} would delete a {kind}");
        }
        let sets = of_kind(&documents, "StatefulSet");
        let nodes = sets.iter().find(|set| set["metadata"]["name"] == "holdfast").expect("the nodes");
        let spec = &nodes["spec"];
        let keep = &spec["persistentVolumeClaimRetentionPolicy"];
        assert_eq!((&keep["whenDeleted"], &keep["whenScaled"]), (&Value::from("Retain"), &Value::from("Retain")));
        // A rolling update ignores nodes that are already down.
        let alone = spec["replicas"] == 1;
        assert_eq!(spec["updateStrategy"]["type"], if alone { "RollingUpdate" } else { "OnDelete" });
        let container = &spec["template"]["spec"]["containers"][0];
        assert_eq!(container["livenessProbe"]["httpGet"]["path"], "/livez", "alive without a leader");
        assert_eq!(container["readinessProbe"]["httpGet"]["path"], "/readyz");
        let stop = container["lifecycle"]["preStop"].to_string();
        assert!(!stop.contains("remove"), "{stop}");
        let services = of_kind(&documents, "Service");
        let service =
            |name: &str| *services.iter().find(|service| service["metadata"]["name"] == name).expect("a service");
        assert_eq!(service("holdfast")["spec"]["clusterIP"], "None");
        assert_eq!(service("holdfast")["spec"]["publishNotReadyAddresses"], true, "a joining node has to be found");
        assert!(service("holdfast-ready")["spec"]["publishNotReadyAddresses"].is_null());
        let budget = &of_kind(&documents, "PodDisruptionBudget")[0]["spec"];
        assert_eq!(budget["maxUnavailable"], 1);
        assert_eq!(budget["unhealthyPodEvictionPolicy"], "IfHealthyBudget", "a node that is not ready may still vote");
        let selects =
            |policy: &&Value| policy["spec"]["podSelector"]["matchLabels"]["app.kubernetes.io/component"] == "node";
        let policies = of_kind(&documents, "NetworkPolicy");
        assert_eq!(policies.iter().copied().filter(|policy| selects(policy)).count(), 1);
    }
}

#[test]
fn secrets_are_named_and_not_kept_here() {
    let mut named = BTreeSet::new();
    for overlay in OVERLAYS {
        let documents = documents(&rendered(overlay));
        assert!(of_kind(&documents, "Secret").is_empty(), "{overlay}");
        for (_, container) in containers(&documents) {
            let text = container.to_string();
            named.extend(["holdfast-bank", "holdfast-mail"].into_iter().filter(|name| text.contains(name)));
        }
    }
    assert_eq!(named.len(), 2);
    let manifests = documents(&rendered("production"));
    for service in ["payments", "notifications"] {
        let workload = of_kind(&manifests, "Deployment").into_iter().find(|it| it["metadata"]["name"] == service);
        let mounted = &workload.expect("the service")["spec"]["template"]["spec"]["volumes"][0]["secret"]["items"];
        let key = format!("{service}-key");
        assert_eq!(*mounted, serde_json::json!([{ "key": key, "path": key }]), "only its own key");
    }
}

#[test]
fn renewed_certificates_name_their_holders_and_are_mounted() {
    let file = deploy().join("kubernetes/cert-manager.yaml");
    let (documents, cluster) = (documents(&file), "c1".repeat(16));
    let manifests = fs::read_to_string(rendered("production")).expect("readable");
    let mut holders = Vec::new();
    for certificate in of_kind(&documents, "Certificate") {
        let spec = &certificate["spec"];
        let secret = spec["secretName"].as_str().expect("a secret");
        assert!(manifests.contains(&format!("secretName: {secret}\n")), "nothing mounts {secret}");
        let uri = spec["uris"][0].as_str().expect("a URI").replace("CLUSTER", &cluster);
        holders.push(Principal::parse(&uri).expect("a holder").who);
    }
    assert_eq!(holders, [PrincipalKind::AnyNode, PrincipalKind::Operator]);
}

#[test]
fn prometheus_reads_its_settings_and_finds_all_programs() {
    let promtool = tools::find("promtool", &program()).expect("the test tools");
    let file = deploy().join("prometheus/prometheus.yml");
    let checked = Command::new(promtool).args(["check", "config"]).arg(&file).output().expect("promtool starts");
    assert!(checked.status.success(), "{}{}", text(&checked.stdout), text(&checked.stderr));
    let manifests = documents(&rendered("production"));
    for job in documents(&file)[0]["scrape_configs"].as_array().expect("jobs") {
        let found = &job["dns_sd_configs"][0];
        for name in words(&found["names"]) {
            let service = name.split('.').next().expect("a service").to_string();
            let services = of_kind(&manifests, "Service");
            let service = services.iter().find(|it| it["metadata"]["name"] == service.as_str()).expect("a service");
            assert_eq!(service["spec"]["clusterIP"], "None", "{name}: each copy has an address of its own");
            let ports = service["spec"]["ports"].as_array().expect("ports");
            assert!(ports.iter().any(|port| port["port"] == found["port"]), "{name}: {}", found["port"]);
        }
    }
}
