//! Plans a pod as the kubelet would start it: its variables, volumes and program.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::{PermissionsExt, chown};
use std::path::{Path, PathBuf};

use holdfast_cli::testbed::tools;
use serde_json::Value;

use super::pod::{Mount, Plan};
use super::site::Site;
use crate::deployment::{is_ours, of_kind};
use crate::support::program;

impl Site {
    /// Returns the plan of a pod; `None` while a secret is missing that it refers to.
    pub fn plan(&self, workload: &Value, name: &str, dir: &Path) -> Option<Plan> {
        let template = &workload["spec"]["template"];
        let spec = template["spec"].clone();
        let container = spec["containers"][0].clone();
        let variables = self.variables(&container, name)?;
        let expanded = |arg: &Value| expand(arg.as_str().expect("a word"), &variables);
        let args = container["args"].as_array().expect("arguments").iter().map(expanded).collect();
        let group = spec["securityContext"]["fsGroup"].as_u64().and_then(|group| u32::try_from(group).ok());
        let mut mounts = vec![Mount { from: self.trust(), at: "/etc/ssl/certs".into(), read_only: true }];
        let mut secrets = Vec::new();
        for mount in container["volumeMounts"].as_array().expect("mounts") {
            let volume = mount["name"].as_str().expect("a name");
            let from = self.volume(workload, name, volume, dir, group.expect("a group"))?;
            let source = spec["volumes"].as_array().into_iter().flatten().find(|it| it["name"] == volume);
            let secret = source.and_then(|source| source["secret"]["secretName"].as_str());
            secrets.extend(secret.map(|secret| (secret.to_string(), from.clone())));
            let read_only = mount["readOnly"] == true;
            mounts.push(Mount { from, at: mount["mountPath"].as_str().expect("a path").into(), read_only });
        }
        let program = if is_ours(&container["image"]) {
            (program(), "/usr/local/bin/holdfast")
        } else {
            (tools::find("nats-server", &program()).expect("the test tools"), "/usr/local/bin/nats-server")
        };
        let labels = template["metadata"]["labels"].clone();
        Some(Plan { name: name.into(), labels, container, spec, program, args, variables, mounts, secrets })
    }

    /// Returns the environment of a container; `None` while a secret is missing.
    fn variables(&self, container: &Value, pod: &str) -> Option<Vec<(String, String)>> {
        let text = |bytes: &Vec<u8>| String::from_utf8(bytes.clone()).expect("text");
        // Kubernetes gives every pod the addresses of the services, in variables that are named after them.
        let told = self.services.iter().flat_map(|(name, address)| {
            let name = name.to_uppercase().replace('-', "_");
            let host = (format!("{name}_SERVICE_HOST"), address.to_string());
            [
                host,
                (format!("{name}_SERVICE_PORT"), "80".into()),
                (format!("{name}_PORT"), format!("tcp://{address}:80")),
            ]
        });
        let mut variables: Vec<(String, String)> = told.collect();
        variables.push(("KUBERNETES_SERVICE_HOST".into(), "kubernetes.invalid".into()));
        for source in container["envFrom"].as_array().into_iter().flatten() {
            if let Some(map) = source.get("configMapRef") {
                variables.extend(self.config_map(&map["name"]).iter().map(|(name, value)| (name.clone(), text(value))));
                continue;
            }
            let secret = &source["secretRef"];
            match self.secrets.get(secret["name"].as_str().expect("a name")) {
                Some(data) => variables.extend(data.iter().map(|(name, value)| (name.clone(), text(value)))),
                None if secret["optional"] == true => {}
                None => return None,
            }
        }
        for variable in container["env"].as_array().into_iter().flatten() {
            let from = &variable["valueFrom"];
            let value = if from["fieldRef"]["fieldPath"] == "metadata.name" {
                pod.to_string()
            } else if let Some(key) = from["configMapKeyRef"]["key"].as_str() {
                text(&self.config_map(&from["configMapKeyRef"]["name"])[key])
            } else if let Some(key) = from["secretKeyRef"]["key"].as_str() {
                let secret = from["secretKeyRef"]["name"].as_str().expect("a name");
                match self.secrets.get(secret).and_then(|secret| secret.get(key)) {
                    Some(value) => text(value),
                    None if from["secretKeyRef"]["optional"] == true => continue,
                    None => return None,
                }
            } else {
                expand(variable["value"].as_str().expect("a value"), &variables)
            };
            variables.push((variable["name"].as_str().expect("a name").into(), value));
        }
        Some(variables)
    }

    fn config_map(&self, name: &Value) -> BTreeMap<String, Vec<u8>> {
        let maps = of_kind(&self.documents, "ConfigMap");
        let map = maps.iter().find(|map| map["metadata"]["name"] == *name).expect("a config map of this deployment");
        let data = map["data"].as_object().expect("data").iter();
        data.map(|(key, value)| (key.clone(), value.as_str().expect("text").into())).collect()
    }

    /// Makes the directory of a volume as the kubelet does: it belongs to the group, and files of secrets have their
    /// mode.
    fn volume(&self, workload: &Value, pod: &str, volume: &str, directory: &Path, group: u32) -> Option<PathBuf> {
        let claims = workload["spec"]["volumeClaimTemplates"].as_array().into_iter().flatten();
        if claims.clone().any(|claim| claim["metadata"]["name"] == volume) {
            return Some(shared(self.claim(volume, pod), group));
        }
        let volumes = workload["spec"]["template"]["spec"]["volumes"].as_array().expect("volumes");
        let source = volumes.iter().find(|it| it["name"] == volume).expect("a volume of this pod");
        if let Some(claim) = source["persistentVolumeClaim"]["claimName"].as_str() {
            return Some(shared(self.directory.join(format!("claim-{claim}")), group));
        }
        let at = directory.join(volume);
        if source["emptyDir"].is_object() {
            return Some(shared(at, group));
        }
        let mut files = match source["secret"]["secretName"].as_str() {
            Some(secret) => self.secrets.get(secret)?.clone(),
            None => self.config_map(&source["configMap"]["name"]),
        };
        if let Some(items) = source["secret"]["items"].as_array() {
            let file = |item: &Value| Some((item["path"].as_str()?.into(), files.get(item["key"].as_str()?)?.clone()));
            files = items.iter().map(file).collect::<Option<_>>()?;
        }
        let mode = source["secret"]["defaultMode"].as_u64().unwrap_or(0o644);
        let at = shared(at, group);
        for (name, content) in files {
            let file = at.join(name);
            fs::write(&file, content).expect("written");
            chown(&file, None, Some(group)).expect("given to the group");
            let mode = fs::Permissions::from_mode(u32::try_from(mode).expect("a mode"));
            fs::set_permissions(&file, mode).expect("its mode");
        }
        Some(at)
    }

    /// Returns the directory of the CA certificates that every image trusts.
    pub fn trust(&self) -> PathBuf {
        self.directory.join("trust")
    }

    /// Returns the directory of a pod's claim.
    pub fn claim(&self, volume: &str, pod: &str) -> PathBuf {
        self.directory.join(format!("claim-{volume}-{pod}"))
    }
}

/// Replaces each `$(NAME)`. Of several sources of a variable, the last one counts (`envFrom` in Kubernetes' API reference).
fn expand(text: &str, variables: &[(String, String)]) -> String {
    variables.iter().rfold(text.into(), |text: String, (name, value)| text.replace(&format!("$({name})"), value))
}

/// Makes a directory that a group may write to.
fn shared(dir: PathBuf, group: u32) -> PathBuf {
    fs::create_dir_all(&dir).expect("a directory");
    chown(&dir, None, Some(group)).expect("given to the group");
    fs::set_permissions(&dir, fs::Permissions::from_mode(0o2770)).expect("its mode");
    dir
}
