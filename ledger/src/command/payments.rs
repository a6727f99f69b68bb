//! The arguments of commands about payments.

use super::Command;
use crate::id::OrderId;
use crate::storage::tagged::{TaggedFields, tagged_fields};
use crate::version::Feature;

tagged_fields! {
    /// The tagged fields of an attempt to pay.
    pub struct PaymentFields {
        /// The page to which the buyer returns after a 3-D Secure challenge. `None`: the order's page in the shop.
        1 => return_url: String, since Feature::ReturnUrls.since();
    }
}

impl Command {
    /// Returns the oldest command that begins this payment, so that its hash under an idempotency key stays the same.
    pub fn begin_payment(order: OrderId, token: String, tagged: PaymentFields) -> Command {
        match tagged.needs() {
            None => Command::BeginPayment { order, token },
            Some(_) => Command::BeginTaggedPayment { order, token, tagged },
        }
    }
}
