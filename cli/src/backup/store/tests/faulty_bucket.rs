//! A bucket with short listings, irregular keys, or a proxy that fails.

use std::sync::Mutex;

use axum::extract::Query;
use axum::http::{Method, StatusCode, Uri};
use axum::response::{IntoResponse, Response};

use super::*;
use crate::backup::catalog::Catalog;
use crate::backup::fixtures::{A, manifest, put, put_segment};
use crate::backup::prune::{Retention, prune};
use crate::backup::source::Source;
use crate::backup::{create, marks};

type Parameters = BTreeMap<String, String>;

/// A bucket in memory, whose store has the prefix `shop`.
#[derive(Default)]
struct Double {
    objects: BTreeMap<String, Bytes>,
    /// Listings have status 200 and omit the keys that begin with one of these, as those of MinIO did:
    /// <https://github.com/minio/minio/issues/19257>.
    unlisted: Vec<String>,
    /// Objects that another client writes when the files are listed.
    late: Vec<(String, Bytes)>,
    is_behind_failing_proxy: bool,
}

impl Double {
    async fn serve() -> (Arc<Mutex<Double>>, Store) {
        let double = Arc::new(Mutex::new(Double::default()));
        let served = double.clone();
        let respond = async move |method: Method, uri: Uri, Query(query): Query<Parameters>, body: Bytes| {
            served.lock().unwrap().respond(method, uri.path().trim_prefix("/bucket/"), &query, body)
        };
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = format!("http://{}", listener.local_addr().unwrap());
        let router = axum::Router::new().fallback(respond);
        tokio::spawn(holdfast_api::server::serve(listener, router, std::future::pending()));
        (double, in_bucket(client_of(&address), "s3://bucket/shop"))
    }

    fn respond(&mut self, method: Method, key: &str, query: &Parameters, body: Bytes) -> Response {
        if self.is_behind_failing_proxy {
            return (StatusCode::BAD_GATEWAY, "<html><body><h1>502 Bad Gateway</h1></body></html>").into_response();
        }
        let content = match (method, query.get("prefix")) {
            (Method::PUT, _) => self.objects.insert(key.into(), body).or(Some(Bytes::new())),
            (Method::DELETE, _) => self.objects.remove(key),
            (_, None) => self.objects.get(key).cloned(),
            (_, Some(prefix)) => Some(self.list(prefix, query).into()),
        };
        content.map(|content| ([("etag", "\"1\"")], content)).ok_or(StatusCode::NOT_FOUND).into_response()
    }

    /// Follows <https://docs.aws.amazon.com/AmazonS3/latest/API/API_ListObjectsV2.html>, on one page.
    fn list(&mut self, prefix: &str, query: &Parameters) -> String {
        if prefix == "shop/blobs/" {
            self.objects.extend(self.late.drain(..));
        }
        let is_listed = |key: &String| {
            Some(key) > query.get("start-after") && !self.unlisted.iter().any(|hidden| key.starts_with(hidden))
        };
        let listed = self.objects.iter().filter(|(key, _)| is_listed(key)).filter_map(|(key, body)| {
            let time = "<LastModified>2026-01-01T00:00:00Z</LastModified>";
            Some(match key.strip_prefix(prefix)?.split_once('/').filter(|_| query.contains_key("delimiter")) {
                Some((name, _)) => (1, format!("<CommonPrefixes><Prefix>{prefix}{name}/</Prefix></CommonPrefixes>")),
                None => (0, format!("<Contents><Key>{key}</Key><Size>{}</Size>{time}</Contents>", body.len())),
            })
        });
        let mut listed = Vec::from_iter(listed);
        listed.sort();
        format!("<ListBucketResult>{}</ListBucketResult>", String::from_iter(listed.into_iter().map(|(_, xml)| xml)))
    }
}

/// Prunes while two listings omit these keys. Returns the number of removed files and segments.
async fn removed(double: &Mutex<Double>, store: &Store, keep: usize, unlisted: [&[&str]; 2]) -> (usize, usize) {
    let [first, second] = unlisted.map(|keys| Vec::from_iter(keys.iter().map(|key| format!("shop/{key}"))));
    double.lock().unwrap().unlisted = first;
    let catalog = Catalog::read(store).await.unwrap();
    double.lock().unwrap().unlisted = second;
    let retention = Retention { cluster: Some(A), keep, unfinished: Duration::ZERO };
    let pruned = prune(store, &catalog, retention, false).await.unwrap();
    (pruned.files, pruned.segments)
}

#[tokio::test]
async fn short_listings_remove_no_file_of_a_backup_that_stays() {
    let (double, store) = Double::serve().await;
    let (short, whole): (&[&str], &[&str]) = (&["backups/"], &[]);
    // Release 0.7.0 writes no index.
    let remove_index = async || store.remove("backups.txt").await.unwrap();
    let oldest = put(&store, A, 0, 1, &["one"]).await;
    let newest = put(&store, A, 0, 2, &["two"]).await;
    put_segment(&store, A, 3, 4).await;
    for listings in [[short, short], [short, whole], [whole, short]] {
        remove_index().await;
        assert_eq!(removed(&double, &store, 2, listings).await, (0, 0), "{listings:?}");
        assert_eq!(removed(&double, &store, 2, [short, short]).await, (0, 0), "after {listings:?}");
    }
    store.change_index(|index| _ = index.remove(&oldest)).await.unwrap();
    assert_eq!(removed(&double, &store, 2, [short, short]).await, (0, 0), "the index has only a later backup");

    double.lock().unwrap().unlisted.clear();
    assert!(marks::record_drill(&store, &oldest, true).await.unwrap());
    let without_oldest: &[&str] = &[&format!("backups/{oldest}")];
    assert_eq!(removed(&double, &store, 2, [without_oldest; 2]).await, (0, 0), "only its drill shows it");
    assert_eq!(removed(&double, &store, 1, [whole, short]).await, (1, 0));
    assert_eq!(store.index().await.unwrap(), [newest].into());
}

#[tokio::test]
async fn a_prune_ends_when_a_backup_finishes_whose_mark_was_not_listed() {
    let (double, store) = Double::serve().await;
    put(&store, A, 0, 1, &["shared"]).await;
    let kept = put(&store, A, 0, 2, &["two"]).await;
    let running = manifest(A, 0, 3, &["shared"]);
    let _mark = marks::create(&store, &running).await.unwrap();
    double.lock().unwrap().late = vec![
        (format!("shop/backups/{}.json", running.name()), serde_json::to_vec(&running).unwrap().into()),
        ("shop/backups.txt".into(), format!("{kept}\n{}\n", running.name()).into()),
    ];
    assert_eq!(removed(&double, &store, 1, [&["creating/"]; 2]).await, (0, 0));
    assert!(store.has(&running.files[0]).await.unwrap());
}

#[tokio::test]
async fn a_backup_fails_unless_it_is_listed_and_then_completes_the_index() {
    let (double, store) = Double::serve().await;
    let old = put(&store, A, 0, 1, &[]).await;
    store.remove("backups.txt").await.unwrap();
    let source = Source::Local { directory: "unused".into(), manifest: manifest(A, 0, 2, &[]) };
    double.lock().unwrap().unlisted = vec![String::new()];
    let failure = create::copy(&source, &store).await.err().unwrap();
    assert!(failure.message.contains("does not list it"), "{failure}");
    double.lock().unwrap().unlisted.clear();
    let new = create::copy(&source, &store).await.unwrap().name;
    assert_eq!(store.index().await.unwrap(), [old, new].into());
}

#[tokio::test]
async fn keys_with_two_slashes_hide_no_backup() {
    let (double, store) = Double::serve().await;
    let name = put(&store, A, 0, 1, &[]).await;
    for key in ["shop/backups//copy.json", "shop/backups/old//copy.json"] {
        double.lock().unwrap().objects.insert(key.into(), Bytes::new());
    }
    assert_eq!(Vec::from_iter(store.manifests().await.unwrap().into_iter().map(|it| it.name)), [name]);
}

#[tokio::test]
async fn the_failure_of_a_proxy_has_one_short_cause() {
    let (double, store) = Double::serve().await;
    double.lock().unwrap().is_behind_failing_proxy = true;
    let (listed, read) = tokio::join!(biased; store.manifests(), store.index());
    for failure in [listed.unwrap_err(), read.unwrap_err()] {
        assert_eq!(failure.message, "s3://bucket/shop: the store responds with 502 Bad Gateway");
    }
}
