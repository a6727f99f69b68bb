//! The requests that follow a sale, and their routes.

use serde::Serialize;
use serde_json::{Value, json};

use super::wire::{Wire, price};

/// What a ticket's code signs.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Code {
    pub ticket: String,
    pub order: String,
    /// The number of transfers since the sale.
    pub issue: u32,
}

impl Code {
    /// Reads a row of the tickets that a user holds. A listed ticket has no code.
    pub(super) fn of(row: &Value) -> Option<Code> {
        let text = |name: &str| Some(row[name].as_str()?.to_string());
        let issue = row["issue"].as_u64().unwrap_or(0) as u32;
        text("code").and(Some(Code { ticket: text("ticketId")?, order: text("orderId")?, issue }))
    }
}

/// A gate of a show's door.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Gate {
    pub show: String,
    pub token: String,
}

/// A request about sold tickets.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Trade {
    /// Requests of holders.
    ListHeld,
    OfferTransfer {
        ticket: String,
    },
    /// A guest gives an address.
    AcceptTransfer {
        transfer: String,
        token: String,
        email: Option<String>,
    },
    CancelTransfer {
        transfer: String,
    },
    ListResale {
        ticket: String,
        price_minor: u64,
    },
    WithdrawResale {
        ticket: String,
    },
    AskTicketRefund {
        order: String,
        ticket: String,
    },
    ListFreeSeats {
        show: String,
    },
    /// Requests of the organiser.
    CreateGate {
        show: String,
    },
    /// Moves the show to this day of its month.
    MoveShow {
        show: String,
        day: u32,
    },
    /// Tries to put a ticket on sale again that its buyer has resold.
    Relist {
        ticket: String,
    },
    /// Requests of gates. `text` is the signed code, and `number` identifies the scan in its retries.
    Scan {
        gate: Gate,
        number: u64,
        code: Code,
        text: String,
    },
    /// Requests of operators. This one admits a ticket that has no gate.
    Admit {
        code: Code,
    },
    RefundTicket {
        order: String,
        ticket: String,
    },
    RefundAmount {
        order: String,
        amount_minor: u64,
    },
    CancelShow {
        show: String,
    },
}

impl Trade {
    /// Returns the ids in the request.
    pub fn names(&self) -> Vec<&str> {
        match self {
            Trade::ListHeld => Vec::new(),
            Trade::OfferTransfer { ticket: id }
            | Trade::AcceptTransfer { transfer: id, .. }
            | Trade::CancelTransfer { transfer: id }
            | Trade::ListResale { ticket: id, .. }
            | Trade::WithdrawResale { ticket: id }
            | Trade::ListFreeSeats { show: id }
            | Trade::CreateGate { show: id }
            | Trade::MoveShow { show: id, .. }
            | Trade::Relist { ticket: id }
            | Trade::RefundAmount { order: id, .. }
            | Trade::CancelShow { show: id } => vec![id],
            Trade::AskTicketRefund { order, ticket }
            | Trade::RefundTicket { order, ticket }
            | Trade::Admit { code: Code { ticket, order, .. } } => vec![ticket.as_str(), order.as_str()],
            Trade::Scan { gate, code, .. } => vec![code.ticket.as_str(), code.order.as_str(), gate.show.as_str()],
        }
    }

    pub(super) fn wire(&self) -> Wire {
        let get = |path: String| Wire { method: "GET", path, body: Value::Null, keyed: false };
        let post = |path: String, body| Wire { method: "POST", path, body, keyed: true };
        let delete = |path: String| Wire { method: "DELETE", path, body: Value::Null, keyed: true };
        let refund = |order: &str, body| post(format!("/api/operator/orders/{order}/refund"), body);
        match self {
            Trade::ListHeld => get("/api/users/me/tickets?limit=4".into()),
            Trade::OfferTransfer { ticket } => post("/api/transfers".into(), json!({"ticketIds": [ticket]})),
            Trade::AcceptTransfer { token, email, .. } => {
                post("/api/transfers/accept".into(), json!({"token": token, "email": email}))
            }
            Trade::CancelTransfer { transfer } => delete(format!("/api/transfers/{transfer}")),
            Trade::ListResale { ticket, price_minor } => {
                post(format!("/api/tickets/{ticket}/resale"), json!({"price": price(*price_minor)}))
            }
            Trade::WithdrawResale { ticket } => delete(format!("/api/tickets/{ticket}/resale")),
            Trade::AskTicketRefund { order, ticket } => {
                let body = json!({"reason": "One of us cannot come", "ticketIds": [ticket]});
                post(format!("/api/orders/{order}/refund-request"), body)
            }
            Trade::ListFreeSeats { show } => get(format!("/api/shows/{show}/tickets?limit=5")),
            Trade::CreateGate { show } => post(format!("/api/shows/{show}/gates"), json!({"name": "Main entrance"})),
            Trade::MoveShow { show, day } => {
                post(format!("/api/shows/{show}/move"), json!({"startsAt": format!("2030-06-{day:02}T19:00:00Z")}))
            }
            Trade::Relist { ticket } => post(format!("/api/tickets/{ticket}/relist"), json!({})),
            Trade::Scan { gate, number, text, .. } => {
                let body = json!({"scanId": number.to_string(), "code": text, "anyDay": true});
                Wire { keyed: false, ..post(format!("/api/shows/{}/scans", gate.show), body) }
            }
            Trade::Admit { code: Code { ticket, order, issue } } => {
                post(format!("/api/tickets/{ticket}/admit"), json!({"orderId": order, "issue": issue}))
            }
            Trade::RefundTicket { order, ticket } => refund(order, json!({"ticketIds": [ticket]})),
            Trade::RefundAmount { order, amount_minor } => refund(order, json!({"amount": price(*amount_minor)})),
            Trade::CancelShow { show } => post(format!("/api/shows/{show}/cancel"), Value::Null),
        }
    }
}
