//! The body of a refund, by an operator or by an organiser.

use holdfast_ledger::command::{Expected, RefundPart};

use crate::extract::body::JsonBody;
use crate::routes::expected::{ExpectedBody, read_expected};
use crate::routes::refund_requests::ticket_ids;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, request};
use crate::wire::shapes::{Amount, EntityId};

request! {
    /// The part of an order to refund. Without `ticketIds` and `amount`, all that is left is refunded.
    #[schema(as = RefundPart)]
    #[serde(rename_all = "camelCase")]
    pub struct RefundBody<'a> {
        /// Refunds what is left of these tickets' prices, and takes them back.
        ticket_ids: Change<Vec<EntityId>>,
        /// Refunds this amount. The tickets stay valid, unless it is all that is left.
        amount: Change<Amount>,
        expected: Option<ExpectedBody>,
    }
}

impl RefundBody<'_> {
    pub fn read(body: &JsonBody) -> Result<(RefundPart, Expected), ApiError> {
        let sent = body.parse_known::<RefundBody>()?;
        Ok((sent.part()?, read_expected(sent.expected)?))
    }

    /// A member that is `null` or empty is rejected, because leaving it out refunds everything.
    fn part(&self) -> Result<RefundPart, ApiError> {
        let invalid = |message| ApiError::bad_field("amount", "invalid", message);
        match (ticket_ids(self.ticket_ids)?, self.amount) {
            (None, None) => Ok(RefundPart::All),
            (Some(tickets), None) => Ok(RefundPart::Tickets(tickets)),
            (Some(_), Some(_)) => Err(invalid("Name tickets or an amount, not both")),
            (None, amount) => {
                let amount = fields::decimal(amount).filter(|amount| amount.digits > 0);
                amount
                    .map(RefundPart::Amount)
                    .ok_or_else(|| invalid("The amount must be a number above 0, such as 10.50"))
            }
        }
    }
}
