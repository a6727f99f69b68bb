//! The notifications service in the same process as a node, for `holdfast dev`. It uses the node's routes and its
//! broker in memory.

use std::path::Path;
use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use holdfast_api::App;
use holdfast_events::broker::SharedBroker;
use holdfast_ledger::command::Service;
use holdfast_services::client::{InProcess, Signed};
use holdfast_services::key::ServiceKey;
use holdfast_services::notifications::{Notifications, Settings};
use holdfast_services::system_clock;
use tokio::sync::watch;

use crate::commands::notifications::{directory_transport, sent_log};
use crate::commands::service;
use crate::data_dir::SEED_BYTES;
use crate::failure::Failure;

/// The directory of emails, within a node's directory.
pub const MAIL: &str = "mail";

/// A node's own routes and broker.
pub struct Inside {
    pub app: App,
    pub router: Router,
    pub broker: SharedBroker,
    /// Whether only this machine can reach the shop. Otherwise any visitor can sign up and register a webhook.
    pub is_local: bool,
}

impl Inside {
    /// Starts the service, with its emails under `data`. It works once the cluster knows its key, until `stopping` is
    /// set.
    pub fn start(
        self,
        data: &Path,
        seed: [u8; SEED_BYTES],
        stopping: watch::Receiver<bool>,
    ) -> Result<impl Future<Output = ()> + use<>, Failure> {
        let Inside { app, router, broker, is_local } = self;
        let post = Arc::new(directory_transport(&data.join(MAIL))?);
        let sent = sent_log(Some(&data.join(MAIL)))?;
        let settings = Settings {
            public_url: app.shop().public_url.clone(),
            sender: "Tickets <tickets@localhost>".parse().expect("an address"),
            // Developers try webhooks on their own machine.
            allow_private: true,
        };
        let key = ServiceKey::from_seed(Service::Notifications, &seed);
        Ok(async move {
            service::publish(&app.node, &key).await;
            let api = Arc::new(InProcess::<Router, Body>::new(router));
            let api = Signed::new(api, key, &app.settings.issuer, system_clock());
            Notifications::new(api, broker, post, sent, settings).trusts_organisers(is_local).run(stopping).await;
        })
    }
}
