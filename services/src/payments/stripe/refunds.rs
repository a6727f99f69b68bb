//! Refunds of a part of a charge, and the list of a charge's refunds: <https://docs.stripe.com/api/refunds>.

use holdfast_ledger::card_amounts;
use http::Method;

use super::bodies::{ListBody, PRICE_INVALID, RefundBody, TransactionBody};
use super::pace::Endpoint;
use super::{PAGE, Stripe, path_part};
use crate::payments::provider::{NewRefund, ProviderError, ProviderRefund, Submission};

impl Stripe {
    /// Returns all refunds of a charge, the newest first.
    pub(super) async fn list_refunds(&self, intent_id: &str) -> Result<Vec<RefundBody>, ProviderError> {
        let first = format!("/v1/refunds?limit={PAGE}&payment_intent={}", path_part(intent_id)?);
        let (mut refunds, mut path) = (Vec::new(), first.clone());
        loop {
            let page: ListBody<RefundBody> =
                self.send(Endpoint::Refunds, self.request(Method::GET, &path)).await?.read_about_one_charge()?;
            // Money of other charges must never count for this one, whatever the response holds.
            let (listed, before) = (page.data.len(), refunds.len());
            refunds.extend(page.data.into_iter().filter(|refund| refund.payment_intent.as_deref() == Some(intent_id)));
            let goes_on = page.has_more == Some(true) && listed > 0 && refunds.len() - before == listed;
            match refunds.last().filter(|_| goes_on) {
                Some(last) => path = format!("{first}&starting_after={}", path_part(&last.id)?),
                None => return Ok(refunds),
            }
        }
    }

    /// Returns the same list, with the time of each failure that a later refund in the dashboard may have repaid.
    pub(super) async fn dated_refunds(
        &self,
        intent_id: &str,
        currency: &str,
    ) -> Result<Vec<ProviderRefund>, ProviderError> {
        let mut refunds: Vec<ProviderRefund> = Vec::new();
        for mut body in self.list_refunds(intent_id).await? {
            let transaction = body.failure_balance_transaction.take();
            let mut refund = body.listed(currency);
            if let Some(id) = transaction.filter(|_| refunds.iter().any(|later| later.tag.is_none())) {
                match self.get::<TransactionBody>(&format!("/v1/balance_transactions/{}", path_part(&id)?)).await {
                    Ok(transaction) => refund.failed_s = transaction.created,
                    // A restricted key may lack the right to read the balance.
                    Err(ProviderError::Fault(_)) => {}
                    Err(error) => return Err(error),
                }
            }
            refunds.push(refund);
        }
        Ok(refunds)
    }

    /// Unlike the other steps, this never changes its key by itself: two instances would choose different ones, and
    /// each would pay.
    pub(super) async fn create_refund(
        &self,
        key: &str,
        intent_id: &str,
        refund: &NewRefund,
    ) -> Result<Submission, ProviderError> {
        let units = card_amounts::to_stripe(refund.currency, refund.amount_minor);
        let units = units.ok_or_else(|| ProviderError::Refused(PRICE_INVALID.into()))?;
        let mut form =
            vec![("payment_intent".to_string(), intent_id.to_string()), ("amount".into(), units.to_string())];
        form.extend(refund.tag.metadata().into_iter().map(|(key, value)| (format!("metadata[{key}]"), value)));
        let request = self.request(Method::POST, "/v1/refunds").header("idempotency-key", key).form(&form);
        let response = self.send(Endpoint::Refund, request).await?;
        if response.is_key_conflict() {
            return Ok(Submission::KeyUsed);
        }
        let mut made: RefundBody = response.read_about_one_charge()?;
        if response.is_repeated {
            // Stripe replays its first response, so only the refund itself has its current state.
            made = self.get(&format!("/v1/refunds/{}", path_part(&made.id)?)).await?;
        }
        Ok(Submission::Made(made.listed(refund.currency.code())))
    }
}
