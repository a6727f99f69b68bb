//! The signed client of the cluster's routes.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use futures_util::future::BoxFuture;
use holdfast_ledger::command::Service;
use holdfast_services::client::{Api, RequestError, Signed, Unreachable};

use super::world::key;

/// Responds with the status that the path names, and with one row of a list that never ends. Keeps the tokens.
#[derive(Default)]
struct Echo(Mutex<Vec<http::HeaderValue>>);

impl Api for Echo {
    fn call(&self, request: http::Request<Bytes>) -> BoxFuture<'_, Result<http::Response<Bytes>, Unreachable>> {
        self.0.lock().unwrap().push(request.headers()["authorization"].clone());
        let status = &request.uri().path()[1..];
        let response =
            http::Response::builder().status(status).header("log-index", status).header("x-next-cursor", "1");
        Box::pin(std::future::ready(Ok(response.body("[1]".into()).unwrap())))
    }
}

fn client() -> (Signed, Arc<Echo>, Arc<AtomicU64>) {
    let (echo, now_s) = (Arc::new(Echo::default()), Arc::new(AtomicU64::new(1_000)));
    let clock = now_s.clone();
    let clock = Arc::new(move || clock.load(Ordering::Relaxed) * 1_000);
    (Signed::new(echo.clone(), key(Service::Payments), "holdfast", clock), echo, now_s)
}

#[tokio::test]
async fn only_overload_and_server_errors_are_worth_a_retry() {
    let (api, ..) = client();
    for (status, is_transient) in [(503, true), (429, true), (409, false)] {
        let error = api.file(&format!("/{status}")).await.unwrap_err();
        assert_eq!(matches!(error, RequestError::Unreachable(_)), is_transient, "{status}");
    }
    assert_eq!(api.log_index(), 503, "the highest of all responses");
}

#[tokio::test]
async fn a_list_ends_at_its_limit() {
    assert_eq!(client().0.pages::<u8>("/200", 3).await.unwrap(), [1, 1, 1]);
}

#[tokio::test]
async fn a_token_is_signed_anew_after_half_a_minute_or_if_the_clock_goes_back() {
    let (api, echo, now_s) = client();
    for time_s in [1_000, 1_029, 1_030, 1_029] {
        now_s.store(time_s, Ordering::Relaxed);
        api.file("/200").await.unwrap();
    }
    let is_reused: Vec<bool> = echo.0.lock().unwrap().windows(2).map(|pair| pair[0] == pair[1]).collect();
    assert_eq!(is_reused, [true, false, false]);
}
