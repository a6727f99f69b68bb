//! The requests of a venue, its staff and its patrons, and their routes.

use holdfast_events::wire::time::rfc3339;
use serde::Serialize;
use serde_json::{Value, json};

use super::wire::{SHOW_PRICE_MINOR, Wire, price};

/// The code of the venue's discount.
pub(super) const DISCOUNT_CODE: &str = "Friend";
/// What the discount takes off a ticket, in minor units. All prices are whole dollars, so an order's event shows it.
const DISCOUNT_MINOR: u64 = 101;

/// Returns a locked price before the discount, or `None` if it has none.
pub fn before_discount(price_minor: u64) -> Option<u64> {
    Some(price_minor + DISCOUNT_MINOR).filter(|before_minor| before_minor.is_multiple_of(100))
}

/// A named price with its rules. No two prices of a category have the same amount, so an order's event identifies them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct RuledPrice {
    pub name: &'static str,
    pub price_minor: u64,
    pub from_ms: Option<u64>,
    pub until_ms: Option<u64>,
    pub limit: Option<u32>,
    pub code: Option<&'static str>,
}

/// Tickets of one category, at its current price or at a named one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Part {
    pub category: String,
    pub quantity: u32,
    pub price: Option<&'static str>,
}

/// The tickets that a clerk issues.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Issued {
    Best(Part),
    Seat(String),
}

/// A request about the venue.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Office {
    /// Requests of the owner.
    PutProfile,
    CreatePricedCategory {
        show: String,
        capacity: Option<u32>,
        prices: Vec<RuledPrice>,
        /// The days of a festival on which it admits. `None` means all, and an add-on has none.
        #[serde(skip_serializing_if = "Option::is_none")]
        days: Option<&'static [u32]>,
    },
    CreateDiscount {
        limit: u32,
    },
    InviteStaff {
        email: String,
    },
    RemoveStaff {
        invitation: String,
    },
    /// Requests of the staff.
    AcceptInvitation {
        invitation: String,
        token: String,
    },
    Issue {
        show: String,
        tickets: Issued,
        method: &'static str,
    },
    /// The customer has an address, so that an email about the hold would be sent.
    Hold {
        show: String,
        tickets: Issued,
        email: String,
    },
    ConfirmHold {
        show: String,
        order: String,
    },
    ReleaseHold {
        order: String,
    },
    RefundShowOrder {
        show: String,
        order: String,
    },
    RecordRepaid {
        show: String,
        order: String,
    },
    /// Requests of patrons.
    PlaceParts {
        show: String,
        parts: Vec<Part>,
        code: Option<&'static str>,
    },
    ReadReceipts {
        order: String,
    },
}

impl RuledPrice {
    fn body(&self) -> Value {
        json!({
            "name": self.name, "price": price(self.price_minor), "from": self.from_ms.map(rfc3339),
            "until": self.until_ms.map(rfc3339), "limit": self.limit, "code": self.code,
        })
    }
}

impl Part {
    fn body(&self) -> Value {
        json!({"categoryId": self.category, "quantity": self.quantity, "priceName": self.price})
    }
}

impl Issued {
    fn body(&self) -> Value {
        match self {
            Issued::Best(part) => part.body(),
            Issued::Seat(ticket) => json!({"ticketIds": [ticket]}),
        }
    }
}

impl Office {
    pub(super) fn wire(&self) -> Wire {
        let (method, path, body, keyed) = match self {
            Office::PutProfile => ("PUT", "organisers/me".into(), json!({"name": "The Venue"}), false),
            Office::CreatePricedCategory { show, capacity, prices, days } => {
                let (name, rate) = if capacity.is_some() { ("Standing", "7.7") } else { ("Seated", "19") };
                let prices: Vec<Value> = prices.iter().map(RuledPrice::body).collect();
                let mut body = json!({
                    "name": name, "price": price(SHOW_PRICE_MINOR), "capacity": capacity, "taxRate": rate,
                    "prices": prices,
                });
                if let Some(days) = days {
                    body["name"] = json!(format!("Days {days:?}"));
                    body["days"] = json!(days);
                }
                ("POST", format!("shows/{show}/categories"), body, true)
            }
            Office::CreateDiscount { limit } => {
                let body = json!({
                    "name": "Friends", "amount": price(DISCOUNT_MINOR), "currency": "USD", "codes": [DISCOUNT_CODE],
                    "limit": limit,
                });
                ("POST", "organisers/me/discounts".into(), body, true)
            }
            Office::InviteStaff { email } => {
                ("POST", "organisers/me/staff".into(), json!({"email": email, "role": "manager"}), true)
            }
            Office::RemoveStaff { invitation } => {
                ("DELETE", format!("organisers/me/staff/{invitation}"), Value::Null, false)
            }
            Office::AcceptInvitation { token, .. } => {
                ("POST", "organisers/staff/accept".into(), json!({"token": token}), false)
            }
            Office::Issue { show, tickets, method } => {
                let mut body = tickets.body();
                body["method"] = json!(method);
                ("POST", format!("shows/{show}/issue"), body, true)
            }
            Office::Hold { show, tickets, email } => {
                let mut body = tickets.body();
                body["hold"] = json!(true);
                body["email"] = json!(email);
                ("POST", format!("shows/{show}/issue"), body, true)
            }
            Office::ConfirmHold { show, order } => {
                let body = json!({"orderId": order, "method": "external", "externalId": order});
                ("POST", format!("shows/{show}/issue"), body, true)
            }
            Office::ReleaseHold { order } => ("DELETE", format!("orders/{order}"), Value::Null, true),
            Office::RefundShowOrder { show, order } => {
                ("POST", format!("shows/{show}/orders/{order}/refund"), Value::Null, true)
            }
            Office::RecordRepaid { show, order } => {
                ("POST", format!("shows/{show}/orders/{order}/repaid"), Value::Null, true)
            }
            Office::PlaceParts { show, parts, code } => {
                let parties: Vec<Value> = parts.iter().map(Part::body).collect();
                ("POST", format!("shows/{show}/orders"), json!({"parties": parties, "code": code}), true)
            }
            Office::ReadReceipts { order } => ("GET", format!("orders/{order}/receipts"), Value::Null, false),
        };
        Wire { method, path: format!("/api/{path}"), body, keyed }
    }

    /// Returns the ids in the request.
    pub(super) fn names(&self) -> Vec<&str> {
        match self {
            Office::PutProfile | Office::CreateDiscount { .. } | Office::InviteStaff { .. } => Vec::new(),
            Office::CreatePricedCategory { show: id, .. }
            | Office::RemoveStaff { invitation: id }
            | Office::AcceptInvitation { invitation: id, .. }
            | Office::ReleaseHold { order: id }
            | Office::ReadReceipts { order: id } => vec![id],
            Office::Issue { show, tickets, .. } | Office::Hold { show, tickets, .. } => {
                let (Issued::Seat(id) | Issued::Best(Part { category: id, .. })) = tickets;
                vec![show, id]
            }
            Office::PlaceParts { show, parts, .. } => {
                parts.iter().map(|part| &*part.category).chain([show.as_str()]).collect()
            }
            Office::ConfirmHold { show, order }
            | Office::RefundShowOrder { show, order }
            | Office::RecordRepaid { show, order } => vec![show.as_str(), order.as_str()],
        }
    }

    /// Returns the statuses that are possible. A clerk who is not on the staff gets 403, and the check `staff` judges
    /// their successes.
    pub fn statuses(&self) -> &'static [u16] {
        match self {
            Office::PutProfile => &[200],
            Office::CreatePricedCategory { .. } => &[201],
            // Its code is taken from the second show on.
            Office::CreateDiscount { .. } => &[201, 409],
            Office::InviteStaff { .. } => &[201, 409],
            Office::RemoveStaff { .. } => &[204, 404],
            Office::AcceptInvitation { .. } => &[200, 404, 409, 410],
            Office::Issue { .. } | Office::Hold { .. } => &[201, 400, 403, 409],
            Office::ConfirmHold { .. } => &[200, 403, 409],
            // This route of the original application rejects a stranger with 401.
            Office::ReleaseHold { .. } => &[204, 401, 409],
            Office::RefundShowOrder { .. } => &[202, 403, 409],
            Office::RecordRepaid { .. } => &[200, 403],
            Office::PlaceParts { .. } => &[201, 409],
            Office::ReadReceipts { .. } => &[200],
        }
    }
}
