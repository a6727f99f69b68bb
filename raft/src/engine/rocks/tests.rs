use super::*;

#[test]
fn tables_and_ranges_and_checkpoints() {
    let root = tempfile::tempdir().expect("a directory");
    let engine = RocksEngine::open(root.path(), "db", Purpose::State, EngineLimits::default()).expect("opens");
    crate::engine::simulated::tests::exercise(&engine);
    engine.checkpoint("copy").expect("made");
    drop(engine);
    for path in ["db", "copy"] {
        let engine = RocksEngine::open(root.path(), path, Purpose::Log, EngineLimits::default()).expect("opens again");
        let keys: Vec<_> = engine.range(1, b"", None, Order::Ascending, 9).expect("read");
        assert_eq!(keys.len(), 2, "{path} holds what was written");
    }
}

#[test]
fn a_database_without_one_of_its_files_never_loses_rows_silently() {
    let root = tempfile::tempdir().expect("a directory");
    let put = |number: u8| {
        let engine = RocksEngine::open(root.path(), "db", Purpose::State, EngineLimits::default()).expect("opens");
        let key = Bytes::copy_from_slice(&[number]);
        engine
            .write(vec![TableChange::Put { table: 1, key: key.clone(), row: key }], Durability::Synced)
            .expect("written");
    };
    // Each row is in a separate table file. Four files would be merged in the background.
    (0..3).for_each(put);
    let names = |path: &str| -> Vec<String> {
        let entries = std::fs::read_dir(root.path().join(path)).expect("lists").map(|entry| entry.expect("reads"));
        entries.map(|entry| entry.file_name().into_string().expect("text")).collect()
    };
    let mut rejected = Vec::new();
    for gone in names("db") {
        let copy = format!("without-{gone}");
        std::fs::create_dir(root.path().join(&copy)).expect("made");
        for name in names("db").iter().filter(|name| **name != gone) {
            let (from, to) = (root.path().join("db").join(name), root.path().join(&copy).join(name));
            std::fs::copy(from, to).expect("copied");
        }
        match RocksEngine::open(root.path(), &copy, Purpose::State, EngineLimits::default()) {
            Ok(engine) => {
                let rows = engine.range(1, b"", None, Order::Ascending, 9).expect("read");
                let is_whole = rows.iter().zip(0..).all(|((key, _), number)| key[..] == [number]);
                assert!(is_whole && rows.len() == 3, "{gone} was missing, and {rows:?} were left");
            }
            Err(EngineError::Corrupt(_)) => rejected.push(gone),
            Err(error) => panic!("{gone} was missing, and the error was {error}"),
        }
    }
    let are_noticed =
        |start: &str, end: &str| rejected.iter().filter(|name| name.starts_with(start) && name.ends_with(end)).count();
    assert!(are_noticed("", ".sst") >= 3, "not every missing table was noticed: {rejected:?}");
    assert_eq!((are_noticed("MANIFEST-", ""), are_noticed("CURRENT", "")), (1, 1), "{rejected:?}");
}

#[test]
fn a_read_in_memory_has_no_result_for_a_row_that_only_the_disk_has() {
    let root = tempfile::tempdir().expect("a directory");
    let engine = RocksEngine::open(root.path(), "db", Purpose::State, EngineLimits::default()).expect("opens");
    let (key, row) = (Bytes::from_static(b"key"), Bytes::from_static(b"row"));
    let put = TableChange::Put { table: 1, key: key.clone(), row: row.clone() };
    engine.write(vec![put], Durability::Unsynced).expect("written");
    let read = || (engine.get_in_memory(1, &key), engine.range_in_memory(1, b"", None, Order::Ascending, 9));
    let found = (Some(Some(row.clone())), Some(vec![(key.clone(), row.clone())]));
    assert_eq!(read(), found, "the write buffer has it");
    engine.sync().expect("flushed");
    assert_eq!(read(), (None, None));
    assert_eq!(engine.range_in_memory(1, b"", None, Order::Descending, 9), None);
    assert_eq!(engine.get(1, &key), Ok(Some(row.clone())));
    assert_eq!(read(), found, "the block cache has it");
}

#[test]
fn one_handle_at_a_time() {
    let root = tempfile::tempdir().expect("a directory");
    let first = RocksEngine::open(root.path(), "db", Purpose::State, EngineLimits::default()).expect("opens");
    assert!(matches!(
        RocksEngine::open(root.path(), "db", Purpose::State, EngineLimits::default()),
        Err(EngineError::Io { .. })
    ));
    drop(first);
    RocksEngine::open(root.path(), "db", Purpose::State, EngineLimits::default())
        .expect("opens when the first is gone");
}

/// Fills a database with table files whose keys do not overlap, so that no compaction merges them.
fn tables(root: &Path, count: u8) -> Vec<PathBuf> {
    let engine = RocksEngine::open(root, "db", Purpose::State, EngineLimits::default()).expect("opens");
    for number in 0..count {
        let row: Vec<u8> = (0..20_000).map(|_| rand::random()).collect();
        let put = TableChange::Put { table: 1, key: Bytes::copy_from_slice(&[number]), row: row.into() };
        engine.write(vec![put], Durability::Synced).expect("written");
    }
    drop(engine);
    let files = std::fs::read_dir(root.join("db")).expect("lists").map(|file| file.expect("lists").path());
    files.filter(|path| path.extension().is_some_and(|extension| extension == "sst")).collect()
}

#[test]
fn every_table_file_is_checked_under_a_limit_on_open_files() {
    let root = tempfile::tempdir().expect("a directory");
    let tables = tables(root.path(), 26);
    assert_eq!(tables.len(), 26);
    let open = || {
        RocksEngine::open(
            root.path(),
            "db",
            Purpose::State,
            EngineLimits { files_max: Some(1_024), ..EngineLimits::default() },
        )
    };
    for table in tables {
        let content = std::fs::read(&table).expect("reads");
        std::fs::remove_file(&table).expect("removed");
        assert!(matches!(open(), Err(EngineError::Corrupt(_))), "{table:?} is missing");
        std::fs::write(&table, &content[..content.len() / 2]).expect("written");
        assert!(matches!(open(), Err(EngineError::Corrupt(_))), "{table:?} is truncated");
        std::fs::write(&table, content).expect("written");
    }
    open().expect("all files are back");
}

#[test]
fn a_bad_block_found_by_a_read_is_found_again_after_a_restart() {
    let root = tempfile::tempdir().expect("a directory");
    let table = tables(root.path(), 1).remove(0);
    let mut content = std::fs::read(&table).expect("reads");
    content[4_096..8_192].fill(0);
    std::fs::write(&table, content).expect("written");
    let open = || RocksEngine::open(root.path(), "db", Purpose::State, EngineLimits::default()).expect("opens");
    let engine = open();
    assert!(matches!(engine.scrub(), Err(EngineError::Corrupt(_))), "a small database is always read");
    drop(engine);
    std::fs::remove_file(root.path().join("db").join(SUSPECT)).expect("the scrub has left it");

    let large = || RocksEngine { table_bytes: u64::MAX, ..open() };
    let engine = large();
    assert_eq!((engine.scrub(), engine.check_health()), (Ok(()), Ok(())));
    assert!(matches!(engine.get(1, &[0]), Err(EngineError::Corrupt(_))));
    assert!(engine.check_health().is_err());
    drop(engine);
    assert!(matches!(large().scrub(), Err(EngineError::Corrupt(_))));
}

#[test]
fn a_log_whose_directory_was_replaced_acknowledges_nothing() {
    let root = tempfile::tempdir().expect("a directory");
    let engine = RocksEngine::open(root.path(), "db", Purpose::Log, EngineLimits::default()).expect("opens");
    let write = || engine.write(vec![TableChange::Delete { table: 1, key: Bytes::new() }], Durability::Synced);
    write().expect("written");
    std::fs::remove_dir_all(root.path().join("db")).expect("removed");
    assert!(write().is_err());
    std::fs::create_dir(root.path().join("db")).expect("created");
    std::fs::write(root.path().join("db/LOCK"), "").expect("written");
    assert!(write().is_err() && engine.check_health().is_err());
}
