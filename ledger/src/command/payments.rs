//! The arguments of commands about payments.

use super::Command;
use super::arguments::NewAnswer;
use crate::id::OrderId;
use crate::secret::Secret;
use crate::storage::tagged::{TaggedFields, tagged_fields};
use crate::version::Feature;

tagged_fields! {
    /// The tagged fields of an attempt to pay.
    pub struct PaymentFields {
        /// The page to which the buyer returns after a 3-D Secure challenge. `None`: the order's page in the shop.
        1 => return_url: Secret, since Feature::ReturnUrls.since();
        /// They are set first, unless the order has a payment in progress.
        2 => answers: Vec<NewAnswer>, since Feature::Questions.since();
    }
}

impl Command {
    /// Returns the oldest command that begins this payment, so that its hash under an idempotency key stays the same.
    pub fn begin_payment(order: OrderId, token: Secret, tagged: PaymentFields) -> Command {
        match tagged.needs() {
            None => Command::BeginPayment { order, token },
            Some(_) => Command::BeginTaggedPayment { order, token, tagged },
        }
    }

    /// Returns the oldest command that completes a free order with these answers.
    pub fn confirm_order(order: OrderId, answers: Option<Vec<NewAnswer>>) -> Command {
        match answers {
            None => Command::ConfirmOrder { order },
            Some(answers) => Command::ConfirmAnsweredOrder { order, answers, tagged: Default::default() },
        }
    }
}
