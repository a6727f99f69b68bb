//! Root repairs and backs up alongside a node that runs as another user. That user can use the directories afterwards.

use std::fs;
use std::os::unix::fs::{MetadataExt, chown};
use std::path::{Path, PathBuf};

use crate::support::{TestDir, assert_verified, cluster, holdfast, text};

/// The user and the group of the directories. No account has to exist.
const USER: u32 = 65_532;
/// A file of root's that was there before. Its name is one that a restore accepts.
const OLD: &str = "mail-of-root";

/// Returns everything below a directory that belongs to root.
fn of_root(dir: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for path in fs::read_dir(dir).expect("a directory").flatten().map(|entry| entry.path()) {
        let meta = fs::symlink_metadata(&path).expect("readable");
        if meta.is_dir() {
            found.extend(of_root(&path));
        }
        if meta.uid() == 0 {
            found.push(path);
        }
    }
    found
}

fn succeeds(args: &[&str]) {
    let ended = holdfast(args);
    assert!(ended.status.success(), "{args:?}: {}{}", text(&ended.stdout), text(&ended.stderr));
}

#[tokio::test(flavor = "multi_thread")]
async fn new_files_of_root_belong_to_their_directories_owner() {
    let dir = TestDir::new();
    if chown(dir.path(), Some(USER), None).is_err() {
        return crate::support::skip("only root can give files to another user");
    }
    let cluster = cluster(&dir.path().join("nodes"), 1).await;
    let [store, data] = ["store", "data"].map(|name| dir.path().join(name));
    for directory in [&store, &data] {
        fs::create_dir(directory).expect("a directory");
        fs::write(directory.join(OLD), "").expect("written");
        chown(directory, Some(USER), Some(USER)).expect("its owner");
    }
    let [to, restored] = [&store, &data].map(|directory| directory.to_str().expect("text"));
    succeeds(&["backup", "create", "--to", to, "--operator", &cluster.members[0].operator.to_string()]);
    assert_eq!(of_root(&store), [store.join(OLD)]);
    succeeds(&["backup", "restore", "--from", to, "--data", restored]);
    assert!(data.join("identity").exists());
    assert_eq!(of_root(&data), [data.join(OLD)]);
    assert_verified(&data);
    assert_eq!(of_root(&data), [data.join(OLD)], "a check writes files too");
}
