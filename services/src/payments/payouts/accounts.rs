//! Creates and reads sellers' accounts. Every task gets a result, so that none holds up the others.

use futures_util::future::join_all;
use holdfast_events::wire::payments::payouts::{AccountTask, Work};
use holdfast_ledger::command::{AccountReport, PayoutReport};
use holdfast_ledger::entities::ConnectedAccount;
use holdfast_ledger::secret::Secret;

use super::work::{Round, reason};
use crate::client::RequestError;
use crate::payments::provider::ProviderError;
use crate::payments::step_error::StepError;

const NOT_LIVE: &str = "the shop goes live with its first real payment, and accounts can be connected from then on";

/// Does tasks until there are none.
pub(super) async fn run(round: &Round<'_>) -> Result<(), StepError> {
    loop {
        let work = round.read(None).await?;
        if work.accounts.is_empty() || work.provider > round.kind {
            return Ok(());
        }
        let done = join_all(work.accounts.iter().map(|task| complete(round, &work, task))).await;
        done.into_iter().collect::<Result<(), _>>()?;
    }
}

async fn complete(round: &Round<'_>, work: &Work, task: &AccountTask) -> Result<(), RequestError> {
    let account = account(round, work, task).await;
    let link = match (&account, &task.country) {
        (_, None) => None,
        (Ok(account), _) => Some(round.provider.onboarding_link(&account.id, &work.return_url).await),
        (Err(error), _) => Some(Err(error.clone())),
    };
    let (account, link) = (account.ok(), link.map(|link| link.map(Secret).map_err(|error| reason(&error))));
    round
        .report(work, PayoutReport::Account(AccountReport { seller: task.seller, task: task.task, account, link }))
        .await
}

async fn account(round: &Round<'_>, work: &Work, task: &AccountTask) -> Result<ConnectedAccount, ProviderError> {
    if work.provider != round.kind {
        return Err(ProviderError::Fault(NOT_LIVE.into()));
    }
    if let Some(known) =
        task.account.clone().filter(|it| task.country.as_ref().is_none_or(|wanted| *wanted == it.country))
    {
        let is_ready = round.provider.is_ready(&known.id).await?;
        // A deleted account is replaced as soon as its seller wants a link.
        if is_ready.is_some() || task.country.is_none() {
            return Ok(ConnectedAccount { is_ready: is_ready == Some(true), ..known });
        }
    }
    let (key, country) =
        (format!("account:{}:{}", round.ledger_name(), task.task), task.country.clone().unwrap_or_default());
    Ok(ConnectedAccount {
        id: round.provider.create_account(&key, &task.email, &country).await?,
        country,
        is_ready: false,
    })
}
