//! The service stops in time, whatever the cluster does.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use holdfast_ledger::command::Service;
use holdfast_services::client::{Api, Signed, Unreachable};
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::{Saga, Settings};
use holdfast_testkit::clock;
use tokio::sync::Notify;

use super::world::key;

/// The time after SIGTERM at which Kubernetes and our systemd unit kill the service.
const GRACE: Duration = Duration::from_secs(30);

/// A cluster that never responds.
#[derive(Default)]
struct SilentCluster {
    swept: Notify,
}

impl Api for SilentCluster {
    fn call(&self, request: http::Request<Bytes>) -> BoxFuture<'_, Result<http::Response<Bytes>, Unreachable>> {
        if request.uri().path() == "/api/services/payments" {
            self.swept.notify_one();
        }
        Box::pin(std::future::pending())
    }
}

#[tokio::test(start_paused = true)]
async fn a_stop_does_not_wait_for_the_list_of_open_payments() {
    let cluster = Arc::new(SilentCluster::default());
    let api = Signed::new(cluster.clone(), key(Service::Payments), "holdfast", clock::wall());
    let saga = Saga::new(api, Arc::new(Sandbox::default()), Settings::default());
    tokio::time::timeout(GRACE, saga.run(cluster.swept.notified())).await.expect("it stops");
}
