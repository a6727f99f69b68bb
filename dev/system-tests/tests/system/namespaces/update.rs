//! `update.sh` with pods that really end and come back. The fake `kubectl` decides which one may go.

use std::fs::{self, File};
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use super::Deployed;
use super::deployed::NODES;
use crate::deployment::deploy;
use crate::support::{WAIT, text};

impl Deployed {
    /// Runs the update, replaces the pods that it evicts, and sells a ticket after each.
    pub async fn update(&mut self) {
        let path = |name: &str| self.desk.join(name);
        let (pods, log, output) = (path("pods"), path("update.log"), path("update.out"));
        for dir in [&pods, &path("bin")] {
            fs::create_dir(dir).expect("a directory");
        }
        let kubectl = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/system/deployment/kubectl.sh");
        symlink(kubectl, path("bin/kubectl")).expect("a link");
        for number in 0..NODES {
            fs::write(pods.join(format!("holdfast-{number}")), "old yes\n").expect("written");
        }
        let search = format!("{}:{}", path("bin").display(), std::env::var("PATH").unwrap_or_default());
        let file = File::create(&output).expect("a file");
        let mut script = Command::new(deploy().join("kubernetes/update.sh"));
        script.env("PATH", search).env("PODS", &pods).env("LOG", &log).env("COMES_BACK", "later");
        script.stdin(Stdio::null()).stdout(file.try_clone().expect("a handle")).stderr(file);
        let mut script = script.spawn().expect("the script starts");

        let (mut replaced, mut changed) = (Vec::new(), Instant::now());
        let ended = loop {
            if let Some(ended) = script.try_wait().expect("its state") {
                break ended;
            }
            let lines = fs::read_to_string(&log).unwrap_or_default();
            let gone: Vec<&str> = lines.lines().filter_map(|line| line.strip_suffix(" goes")).collect();
            if let Some(pod) = gone.get(replaced.len()) {
                assert_eq!(self.site.stop(pod).await, Some(0), "{pod} ends in good order");
                self.site.reconcile().await;
                self.site.wait_until_ready().await;
                self.sell("after a pod was updated").await;
                fs::write(pods.join(pod), "new yes\n").expect("written");
                replaced.push(pod.to_string());
                changed = Instant::now();
            }
            assert!(changed.elapsed() < WAIT, "{}", text(&fs::read(&output).expect("its output")));
            tokio::time::sleep(Duration::from_millis(100)).await;
        };
        assert!(ended.success(), "{}", text(&fs::read(&output).expect("its output")));
        assert_eq!(replaced.len(), NODES, "{replaced:?}");
        self.wait_for_voters(NODES).await;
    }
}
