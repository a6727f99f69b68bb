//! The defaults that a service has only in a local shop: the sandbox provider, and the directory for emails.
//!
//! A service that has not been given either of them stops as soon as the shop is not local. Its work waits meanwhile.

use std::time::Duration;

use holdfast_api::{Stage, StageFacts, StageReport, StageView};
use holdfast_services::client::{RequestError, Signed};
use tokio::sync::watch;
use tokio::time::sleep;

use crate::failure::Failure;
use crate::stop;

/// The interval between two requests for the stage.
const STAGE_INTERVAL: Duration = Duration::from_millis(500);

/// A stand-in that a service uses without having been told to.
#[derive(Clone, Copy)]
pub enum StandIn {
    Sandbox,
    Outbox,
}

impl StandIn {
    /// Rejects the stand-in if the service's own flags show that the shop is not local.
    pub fn check(self, own: StageFacts) -> Result<(), Failure> {
        self.allow_in(Stage::of(own))
    }

    fn allow_in(self, stage: Stage) -> Result<(), Failure> {
        let (flag, remedy) = match self {
            StandIn::Sandbox => {
                ("--provider", "Pass --provider stripe, or --provider sandbox to let test cards buy tickets")
            }
            StandIn::Outbox => ("--smtp", "Name a mail server, or pass --outbox to write emails into a directory"),
        };
        match stage {
            Stage::Local => Ok(()),
            Stage::Test | Stage::Live => Err(Failure::usage(format!(
                "{flag}: needed, because the shop has a public address or a key of Stripe. {remedy}"
            ))),
        }
    }
}

/// Waits until a node confirms that the shop is local, or the service is to stop. Without a stand-in, it returns at once.
pub async fn await_local(
    stand_in: Option<StandIn>,
    api: &Signed,
    stopping: watch::Receiver<bool>,
) -> Result<(), Failure> {
    let Some(stand_in) = stand_in else { return Ok(()) };
    tokio::select! {
        biased;
        () = stop::raised(stopping) => Ok(()),
        stage = exchange(api, false) => stage.map_or(Ok(()), |stage| stand_in.allow_in(stage)),
    }
}

/// Resolves when the shop is no longer local. Without a stand-in, it never does.
pub async fn outgrown(stand_in: Option<StandIn>, api: Signed) -> Failure {
    let Some(stand_in) = stand_in else { return std::future::pending().await };
    loop {
        sleep(STAGE_INTERVAL).await;
        if let Some(Err(failure)) = exchange(&api, false).await.map(|stage| stand_in.allow_in(stage)) {
            return failure;
        }
    }
}

/// Tells the cluster that the payments service has a live key.
pub async fn report_live_key(api: Signed) {
    exchange(&api, true).await;
}

/// Returns the stage, and retries until a node accepts the request. `None`: that node is too old to know a stage.
async fn exchange(api: &Signed, has_live_key: bool) -> Option<Stage> {
    let mut is_logged = false;
    loop {
        match api.post::<StageView>("/api/services/stage", &StageReport { has_live_key }).await {
            Ok(view) => return Some(view.stage),
            Err(RequestError::Refused { status: 404, .. }) => return None,
            Err(error) if !std::mem::replace(&mut is_logged, true) => {
                tracing::warn!(%error, "cannot ask a node for the shop's stage; retrying");
            }
            Err(_) => {}
        }
        sleep(STAGE_INTERVAL).await;
    }
}
