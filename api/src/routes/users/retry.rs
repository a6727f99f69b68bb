//! Retries the commands that start a session when a change of leader leaves their outcome unknown.
//!
//! Their callers have no account yet, and so no idempotency keys. A retry is safe all the same: at worst it leaves a
//! session or a guest whose token nobody has received.

use holdfast_ledger::command::{Actor, Command};
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use http::HeaderMap;

use crate::app::{App, Done, RefusedCommand};
use crate::extract::language;
use crate::wire::error::ApiError;

type Proposed = Result<Result<Done, RefusedCommand>, ApiError>;

/// Proposes a command that starts a session, and retries it once if its outcome is unknown.
pub(super) async fn start_session(app: &App, headers: &HeaderMap, command: Command) -> Proposed {
    start_session_as(app, Actor::Anonymous.in_language(language::of_request(headers)), command).await
}

/// Like [`start_session`], for a command that may continue the caller's session instead.
pub(super) async fn start_session_as(app: &App, actor: Actor, command: Command) -> Proposed {
    match app.propose(actor.clone(), None, command.clone()).await {
        // If the retry fails too, the first attempt may still have been applied: its error is the true one.
        Err(unknown) if unknown.is_outcome_unknown() => retry(app, &actor, command).await.map_err(|_| unknown),
        proposed => proposed,
    }
}

async fn retry(app: &App, actor: &Actor, command: Command) -> Proposed {
    let retried = app.propose(actor.clone(), None, command.clone()).await?;
    let (Err(RefusedCommand { refusal: Refusal::EmailInUse, .. }), Command::SignUp { email, password_hash, agent }) =
        (&retried, command)
    else {
        return Ok(retried);
    };
    // The hash has a random salt, so an account with the same one was created by the first attempt.
    match app.read(Consistency::Linearizable, |state| query::user_by_email(state, &email)).await?.value {
        Some((user, record, personal)) if personal.password_hash == password_hash.0 => {
            app.propose(actor.clone(), None, Command::SignIn { user, epoch: record.epoch, agent }).await
        }
        _ => Ok(retried),
    }
}
