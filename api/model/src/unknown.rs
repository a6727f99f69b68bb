//! Reads a value that a newer node has added to an enum as a known one, so that the rest of a body stays readable.

use holdfast_events::wire::{named, refunds, types};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer};

pub trait Tolerant: DeserializeOwned {
    /// The value for which an unknown one is taken. Services do nothing particular about it.
    const STAND_IN: Self;
}

macro_rules! stand_ins {
    ($($type:ty => $variant:ident,)+) => {$(
        impl Tolerant for $type {
            const STAND_IN: Self = Self::$variant;
        }
    )+};
}

stand_ins! {
    crate::bank_transfers::BankObstacleName => NotOffered,
    crate::bookings::MethodView => Unknown,
    crate::bookings::ReceiptKind => Receipt,
    crate::deliveries::DeliveryHoldName => Capture,
    crate::listings::SplitName => Any,
    crate::orders::EmailKind => Message,
    crate::organisers::RoleName => BoxOffice,
    crate::organisers::SellersName => Approved,
    crate::payouts::DeliveryName => Code,
    crate::prices::PriceClosed => Ended,
    crate::questions::KindName => Text,
    crate::questions::ScopeName => Order,
    crate::refunds::TicketRefund => InProgress,
    crate::sales::CauseView => Refund,
    crate::shows::SaleClosed => Ended,
    crate::shows::ShowKind => Organised,
    crate::shows::StatusView => Published,
    refunds::IssueMethod => External,
    refunds::RefundChannel => Manual,
    refunds::RefundHold => Balance,
    refunds::RefundReason => Operator,
    refunds::RefundState => Pending,
    types::CancelReason => Operator,
    types::TicketStatus => Withdrawn,
}

fn known<T: Tolerant>(name: String) -> T {
    named(&name).unwrap_or(T::STAND_IN)
}

pub fn value<'de, D: Deserializer<'de>, T: Tolerant>(from: D) -> Result<T, D::Error> {
    String::deserialize(from).map(known)
}

pub fn option<'de, D: Deserializer<'de>, T: Tolerant>(from: D) -> Result<Option<T>, D::Error> {
    Ok(Option::deserialize(from)?.map(known))
}

pub fn list<'de, D: Deserializer<'de>, T: Tolerant>(from: D) -> Result<Vec<T>, D::Error> {
    Ok(Vec::deserialize(from)?.into_iter().map(known).collect())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::orders::OrderView;
    use crate::shows::ShowView;

    const ID: &str = "000000000000000100000000";
    const TIME: &str = "2031-02-03T19:00:00.000Z";

    #[test]
    fn an_order_and_a_show_with_unknown_values_stay_readable() {
        let refund = json!({
            "id": ID, "version": 0, "status": "new", "reason": "new", "channel": "new", "waitsFor": "new", "amount": 1,
            "amountMinor": 100, "tickets": [], "createdAt": TIME,
        });
        let line =
            json!({ "id": ID, "title": "", "price": 1, "version": 0, "refund": "new", "deliveryWaitsFor": "new" });
        let order = json!({
            "id": ID, "userId": ID, "status": "complete", "version": 0, "total": 1, "currency": "USD", "createdAt": TIME,
            "expiresAt": TIME, "serverTime": TIME, "expiresInSeconds": 0, "extensionsLeft": 0, "tickets": [line],
            "refunds": [refund], "reason": "new", "method": "new", "withheldEmails": ["new"],
        });
        assert!(serde_json::from_value::<OrderView>(order).unwrap().method.is_some());
        let show = json!({
            "id": ID, "kind": "new", "status": "new", "closed": "new", "bankObstacle": "new", "version": 0, "name": "",
            "startsAt": TIME, "currency": "USD", "free": 1, "locked": 0, "sold": 0, "resaleAllowed": true,
        });
        let show: ShowView = serde_json::from_value(show).unwrap();
        assert!(!show.is_cancelled() && !show.is_on_sale());
    }
}
