//! The schemas of statuses. They are taken from the schemas of events, which have the same values.

use holdfast_events::wire::definitions;
use holdfast_ledger::event::EventType;
use utoipa::openapi::schema::{ObjectBuilder, Type};
use utoipa::openapi::{RefOr, Schema};
use utoipa::{PartialSchema, ToSchema};

macro_rules! statuses {
    ($($name:ident = $event:ident . $member:ident,)+) => {$(
        pub struct $name;

        impl PartialSchema for $name {
            fn schema() -> RefOr<Schema> {
                of_member(EventType::$event, stringify!($member))
            }
        }

        impl ToSchema for $name {}
    )+};
}

statuses! {
    TicketStatus = TicketUpdated.status,
    OrderStatus = OrderUpdated.status,
    CancelReason = OrderUpdated.reason,
    PaymentStatus = PaymentUpdated.status,
    RefundStatus = PaymentUpdated.refund,
    DisputeStatus = PaymentUpdated.dispute,
}

fn of_member(event_type: EventType, member: &str) -> RefOr<Schema> {
    let schema = &definitions::schema(event_type)["properties"][member];
    let values = schema["enum"].as_array().expect("the member is an enumeration").iter().cloned();
    ObjectBuilder::new()
        .schema_type(Type::String)
        .description(schema["description"].as_str())
        .enum_values(Some(values))
        .into()
}
