use std::io::{BufRead, BufReader};
use std::process::{Child, Command, Stdio};

use object_store::aws::AmazonS3Builder;
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use super::blobs::PART_BYTES;
use super::*;
use crate::backup::manifest::{FileView, sha256};
use crate::testbed::tools;

mod faulty_bucket;

/// A server that speaks S3, and its address.
struct S3(Child, String);

impl S3 {
    fn start() -> S3 {
        let program = std::env::current_exe().unwrap();
        let python =
            program.ancestors().find_map(|path| tools::find("s3/bin/python", path).ok()).expect("the test tools");
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../dev/system-tests/tests/servers/s3.py");
        let mut command = Command::new(python);
        let mut server = command.args([script, "bucket"]).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
        let mut lines = BufReader::new(server.stdout.take().unwrap()).lines();
        let ready = lines.find(|line| line.as_ref().is_ok_and(|line| line.starts_with("ready: "))).unwrap().unwrap();
        S3(server, format!("http://127.0.0.1:{}", ready.trim_start_matches("ready: ")))
    }
}

impl Drop for S3 {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn client_of(endpoint: &str) -> AmazonS3Builder {
    let builder = AmazonS3Builder::new().with_endpoint(endpoint).with_allow_http(true).with_region("us-east-1");
    builder.with_access_key_id("key").with_secret_access_key("secret")
}

fn in_bucket(server: AmazonS3Builder, place: &str) -> Store {
    Store::in_bucket(bucket::open(server, place).unwrap(), place, TIMEOUT)
}

#[test]
fn an_endpoint_gets_no_credentials_but_its_own_keys() {
    let server = AmazonS3Builder::new().with_endpoint("https://127.0.0.1:1");
    let rejected = bucket::open(server.clone(), "s3://bucket").unwrap_err();
    assert!(rejected.message.contains("needs AWS_ACCESS_KEY_ID"), "{rejected}");
    assert!(bucket::open(server.with_access_key_id("key"), "s3://bucket").is_err(), "one key is not enough");
}

#[tokio::test]
async fn a_mistyped_url_is_no_directory() {
    for place in ["s4://bucket/shop", "s3:/bucket", "S3://bucket"] {
        let rejected = Store::open(place, false).await.err().expect(place);
        assert!(rejected.message.ends_with("or s3://bucket/prefix"), "{rejected}");
    }
}

/// Checks that a file of several parts is read as it was written, and that a missing end is noticed.
async fn keeps_a_long_file(store: &Store) {
    let content: Vec<u8> = (0..2 * PART_BYTES + 12_345).map(|at| (at / 7 % 251) as u8).collect();
    let file = FileView { name: "long.sst".into(), bytes: content.len() as u64, sha256: sha256(&content) };
    let mut upload = store.upload(&file).await.unwrap();
    for piece in content.chunks(1 << 20) {
        upload.write(Bytes::copy_from_slice(piece)).await.unwrap();
    }
    assert!(!store.has(&file).await.unwrap(), "a file is there as a whole or not at all");
    upload.finish().await.unwrap();
    assert!(store.has(&file).await.unwrap());
    let (mut read, mut pieces) = (Vec::new(), 0);
    let take = |piece: Bytes| {
        pieces += 1;
        read.extend_from_slice(&piece);
        Ok(())
    };
    store.read_file(&file, take).await.unwrap();
    assert!(read == content && pieces > 1, "{} bytes in {pieces} pieces", read.len());

    let longer = FileView { bytes: file.bytes + 1, ..file.clone() };
    let cut = store.read_file(&longer, |_| Ok(())).await.unwrap_err();
    assert_eq!(cut.exit, Exit::Damaged);
    let found = format!("long.sst (blobs/{}) is corrupt: it is too short", file.sha256);
    assert!(cut.message.contains(&found), "{cut}");
    store.remove(&format!("blobs/{}", file.sha256)).await.unwrap();
    let gone = store.read_file(&file, |_| Ok(())).await.unwrap_err();
    assert!(gone.exit == Exit::Damaged && gone.message.contains("long.sst"), "{gone}");
}

#[tokio::test]
async fn a_directory_keeps_a_long_file() {
    let dir = tempfile::tempdir().unwrap();
    keeps_a_long_file(&Store::open(dir.path().to_str().unwrap(), true).await.unwrap()).await;
}

#[tokio::test]
#[ignore = "needs a server that speaks S3: make test-long SUITE=cluster"]
async fn a_store_that_speaks_s3_keeps_a_long_file_in_parts() {
    let server = S3::start();
    let builder = client_of(&server.1);
    keeps_a_long_file(&in_bucket(builder, "s3://bucket/some/prefix")).await;
}

/// Serves one object by S3's interface, slowly, and closes each connection after half a second.
async fn slow_store(content: Vec<u8>) -> String {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(async move {
        while let Ok((mut asked, _)) = listener.accept().await {
            let mut head = vec![0; 8_192];
            let read = asked.read(&mut head).await.unwrap_or(0);
            let head = String::from_utf8_lossy(&head[..read]).to_lowercase();
            let range = head.lines().find_map(|line| line.strip_circumfix("range: bytes=", '-'));
            let from: usize = range.map_or(0, |from| from.trim().parse().unwrap());
            let (status, rest) = (if range.is_some() { "206 Partial Content" } else { "200 OK" }, &content[from..]);
            let response = format!(
                "HTTP/1.1 {status}\r\ncontent-length: {}\r\nconnection: close\r\ncontent-range: bytes {from}-{}/{}\r\n\
                 last-modified: Thu, 01 Jan 2026 00:00:00 GMT\r\n\r\n",
                rest.len(),
                content.len() - 1,
                content.len()
            );
            let _ = asked.write_all(response.as_bytes()).await;
            for piece in rest.chunks(1_000).take(5) {
                let _ = asked.write_all(piece).await;
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
        }
    });
    address
}

#[tokio::test]
async fn a_file_is_read_for_as_long_as_bytes_come() {
    let content: Vec<u8> = (0..12_000u32).map(|at| (at % 251) as u8).collect();
    let address = slow_store(content.clone()).await;
    let builder = client_of(&address);
    // The file takes longer than this limit, which an operator may have set for all requests.
    let builder = builder.with_config("timeout".parse().unwrap(), "300ms");
    let store = in_bucket(builder, "s3://bucket");
    let file = FileView { name: "slow.sst".into(), bytes: content.len() as u64, sha256: sha256(&content) };
    let mut read = Vec::new();
    let take = |piece: Bytes| {
        read.extend_from_slice(&piece);
        Ok(())
    };
    store.read_file(&file, take).await.unwrap();
    assert!(read == content, "{} bytes", read.len());
}

/// `rclone serve s3` 1.73 lists from the beginning if `start-after` names no object.
#[tokio::test]
async fn older_segments_are_dropped_if_the_server_lists_them() {
    let objects = [4, 5, 6].map(|last| {
        format!(
            "<Contents><Key>archive/shop/{last:012x}-{last:012x}-0-{:032x}</Key><Size>1</Size>\
             <LastModified>2026-01-01T00:00:00Z</LastModified></Contents>",
            0
        )
    });
    let address = slow_store(format!("<ListBucketResult>{}</ListBucketResult>", objects.concat()).into()).await;
    let segments = in_bucket(client_of(&address), "s3://bucket").segments("shop", 5).await.unwrap();
    assert_eq!(Vec::from_iter(segments.iter().map(|segment| segment.name.last)), [5, 6]);
}
