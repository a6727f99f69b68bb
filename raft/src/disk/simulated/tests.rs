use bytes::Bytes;

use super::*;
use crate::disk::Disk;

/// Tests the behaviour that every disk must have.
pub fn exercise(disk: &dyn Disk) {
    assert_eq!(disk.read("small").expect("reads"), None);
    disk.replace("small", b"one").expect("written");
    disk.replace("small", b"two").expect("replaced");
    assert_eq!(disk.read("small").expect("reads"), Some(Bytes::from_static(b"two")));
    assert!(disk.keep_open("none").is_err());
    let open = disk.keep_open("small").expect("is there");
    for content in [b"six", b"ten"] {
        open.overwrite(content).expect("written");
        assert_eq!(disk.read("small").expect("reads"), Some(Bytes::from_static(content)));
    }

    assert_eq!(disk.list("tmp/dir").expect("lists"), Vec::<String>::new());
    disk.append("tmp/dir/b.sst", b"bb").expect("written");
    disk.append("tmp/dir/a", b"a").expect("written");
    disk.append("tmp/dir/a", b"bc").expect("written");
    disk.sync_dir("tmp/dir").expect("synced");
    assert_eq!(disk.list("tmp/dir").expect("lists"), ["a", "b.sst"]);
    assert_eq!(disk.file_bytes("tmp/dir/a").expect("is there"), 3);
    assert_eq!(disk.read_at("tmp/dir/a", 1, 9).expect("reads"), "bc");

    disk.rename_dir("tmp/dir", "kept/dir").expect("renamed");
    disk.copy_dir("kept/dir", "kept/copy").expect("copied");
    disk.sync_dir("kept/copy").expect("synced");
    disk.remove_dir("kept/dir").expect("removed");
    disk.remove_dir("kept/dir").expect("nothing to remove is fine");
    assert_eq!(disk.list("kept").expect("lists"), ["copy"]);
    assert_eq!(disk.list("tmp/dir").expect("lists"), Vec::<String>::new());
    assert_eq!(disk.read("kept/copy/b.sst").expect("reads"), Some(Bytes::from_static(b"bb")));

    disk.rename_dir("small", "kept/small").expect("renamed");
    assert_eq!(disk.list("kept").expect("lists"), ["copy", "small"]);
    for path in ["kept/small", "kept/small", "nowhere/small"] {
        disk.remove_file(path).expect("removed, or not there");
    }
    assert_eq!(disk.list("kept").expect("lists"), ["copy"]);
}

#[test]
fn files_and_directories() {
    exercise(&SimDisk::new(1));
}

#[test]
fn power_loss_keeps_synced_data_and_at_most_a_tail() {
    let mut lost = 0;
    for seed in 0..100 {
        let disk = SimDisk::new(seed);
        disk.append("d/file", b"synced").expect("written");
        disk.sync_dir("d").expect("synced");
        disk.append("d/file", b", not synced").expect("written");
        disk.append("d/unnamed", b"gone").expect("written");
        let after = disk.power_lost();
        assert!(disk.read("d/file").is_err(), "the old life cannot read");
        let content = after.read("d/file").expect("reads").expect("is there");
        assert!(content.starts_with(b"synced"));
        assert_eq!(after.read("d/unnamed").expect("reads"), None);
        lost += usize::from(content.len() < 18);
    }
    assert!(lost > 50, "most tails lose something, not only {lost} of 100");
}

#[test]
fn a_killed_process_loses_nothing() {
    let disk = SimDisk::new(1);
    disk.append("d/file", b"not synced").expect("written");
    let after = disk.process_killed();
    assert!(disk.append("d/file", b"late").is_err(), "the old life cannot write");
    assert_eq!(after.read("d/file").expect("reads"), Some(Bytes::from_static(b"not synced")));
}

#[test]
fn injected_faults_are_errors() {
    let disk = SimDisk::new(1);
    disk.append("d/file", b"1234").expect("written");
    disk.fail_syncs(true);
    assert!(disk.sync_dir("d").is_err());
    disk.fail_syncs(false);
    disk.limit(Some(6));
    assert_eq!(disk.append("d/file", b"567").expect_err("full").kind(), io::ErrorKind::StorageFull);
    disk.limit(None);
    disk.flip_bit("d/file", 0, 0).expect("is there");
    assert_eq!(disk.read("d/file").expect("reads"), Some(Bytes::from_static(b"0234")));
    disk.shorten("d/file", 2).expect("is there");
    assert_eq!(disk.read("d/file").expect("reads"), Some(Bytes::from_static(b"02")));
    disk.lose("d");
    assert_eq!(disk.read("d/file").expect("reads"), None);
}

#[test]
fn a_restored_copy_replaces_all_files() {
    let disk = SimDisk::new(1);
    disk.append("old", b"1").expect("written");
    let (copy, extent) = (disk.copy(), disk.extent("old"));
    disk.append("old", b"2").expect("written");
    disk.append("new", b"3").expect("written");
    disk.restore(&copy);
    assert_eq!(disk.paths(), ["old"]);
    let disk = disk.power_lost();
    assert_eq!(disk.read("old").expect("reads"), Some(Bytes::from_static(b"1")));
    assert_ne!(disk.extent("old"), extent, "it is another file of the same name");
    disk.append("new", b"3").expect("written");
    disk.wipe(&["new"]);
    assert_eq!(disk.paths(), ["new"]);
}
