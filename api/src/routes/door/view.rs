//! The representation of a ticket in all door responses.

use holdfast_events::order_number::order_number;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::entities::{Admission, Ticket};
use holdfast_ledger::id::{OrderId, TicketId};
use holdfast_ledger::validity::Code;
use serde::Serialize;
use utoipa::ToSchema;

use crate::routes::admission;
use crate::wire::shapes::{EntityId, Time};

/// A ticket at the door.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DoorTicket {
    #[schema(value_type = EntityId)]
    ticket_id: TicketId,
    #[schema(value_type = EntityId)]
    order_id: OrderId,
    order_number: String,
    /// Increases with each transfer. Only the code with the current issue is valid.
    issue: u32,
    title: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    section: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    row: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    seat: Option<String>,
    /// When the holder was admitted, if they were.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Time>)]
    admitted_at: Option<Rfc3339>,
    /// The gate that admitted the holder, if it has a name.
    #[serde(skip_serializing_if = "Option::is_none")]
    gate: Option<String>,
}

impl DoorTicket {
    pub fn new(code: Code, ticket: Ticket, admission: Option<&Admission>) -> DoorTicket {
        // After a refund, the same ticket may belong to another order.
        let admission = admission.filter(|admission| admission.order == code.order);
        DoorTicket {
            ticket_id: code.ticket,
            order_id: code.order,
            order_number: order_number(&code.order.to_string()),
            issue: code.issue,
            title: ticket.title,
            section: ticket.details.section,
            row: ticket.details.row,
            seat: ticket.details.seat,
            admitted_at: admission.map(|admission| rfc3339(admission.admitted_ms)),
            gate: admission.and_then(admission::gate).map(String::from),
        }
    }
}
