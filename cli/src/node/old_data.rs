//! The wait of a node whose ledger is older than the versions that it serves.
//!
//! Meanwhile the process is live, so that nothing restarts it. Clients, the log, systemd and `cluster status` get the
//! reason.

use std::net::SocketAddr;
use std::time::Duration;

use holdfast_api::server::Limits;
use holdfast_raft::node::{Node, ProblemKind};
use tokio::sync::watch;

use super::backups::Backups;
use super::public_listener::{PublicListener, not_ready};
use super::service_manager;
use crate::failure::Failure;

/// How long the responses with 503 may delay the start once the node can serve.
const STOP_WAIT: Duration = Duration::from_secs(1);
const WITHOUT_BACKUP: &str = "The node keeps trying, and `holdfast cluster raise` needs no backup";

/// Resolves once the node's ledger can be served. `backups` starts the tasks of the node's store, if it has one.
pub async fn raise<'a>(
    node: &Node,
    public: &PublicListener,
    operator: SocketAddr,
    backups: impl Fn() -> Option<&'a Backups>,
) -> Result<(), Failure> {
    if node.is_servable() {
        return Ok(());
    }
    let (text, mut shown) = watch::channel(String::new());
    let mut public = public.shared().map_err(|error| Failure::cannot_start(format!("--http: {error}")))?;
    // Later connections wait in the kernel for the real routes.
    public.limits = Limits { linger: Duration::ZERO, stop_wait: STOP_WAIT, ..public.limits };
    // So do those of a new ledger, which has no reason to give.
    let notice = tokio::spawn(async move {
        if shown.changed().await.is_ok() {
            let mut open = shown.clone();
            let ended = async move { while open.changed().await.is_ok() {} };
            let _ = public.serve(not_ready(move || shown.borrow().clone()), ended).await;
        }
    });
    let show = |cause: &str| {
        text.send_replace(format!(
            "The shop is being upgraded, so please come back later.\n{cause}. Its log has more.\n"
        ));
    };
    let back_up = || {
        let backups = backups();
        if backups.is_some() && text.borrow().is_empty() {
            show("This node makes a backup");
        }
        async move {
            let Some(backups) = backups else { return Ok(()) };
            backups.back_up_now().await.map_err(|failure| format!("{failure}. {WITHOUT_BACKUP}"))
        }
    };
    let waits = |reason: &str| {
        // A follower compares itself with its store too.
        backups();
        let message = format!("This node does not serve yet, because {reason}.");
        // `holdfast dev` has not announced its address for operators yet.
        tracing::warn!(%operator, "{message}");
        service_manager::ready(&message);
        // The details can name a store, or a show that is not published.
        let cause = message.split(": ").next().and_then(|it| it.split(". ").next()).unwrap_or_default();
        show(cause.trim_end_matches('.'));
        node.report_problem(ProblemKind::NotServing, Some(message));
    };
    node.become_servable(back_up, waits).await;
    node.report_problem(ProblemKind::NotServing, None);
    drop(text);
    let _ = notice.await;
    Ok(())
}
