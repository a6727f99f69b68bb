//! The tickets and the money that the forms of an order act on, as values of their field `shown`.

use holdfast_model::refunds::RefundView;

use super::order_path::OrderPath;
use super::order_reading::VisibleOrder;
use crate::client::error::PageError;
use crate::ui::shown;
use crate::ui::views::{Line, Order};
use crate::ui::visit::Visit;

/// The tickets or the money that a form acts on.
pub(super) enum Stake<'a> {
    Left,
    Request,
    Whole,
    Due,
    Refund(&'a str),
}

impl Stake<'_> {
    /// Returns the value that the form would have now.
    pub async fn read(self, visit: &Visit, at: &OrderPath) -> Result<String, PageError> {
        let VisibleOrder { order, all_dates, .. } = VisibleOrder::read(visit, at).await?;
        let stakes = Stakes { order: &order, all_dates: all_dates.as_ref() };
        Ok(match self {
            Stake::Left => stakes.left(),
            Stake::Request if order.open_request().is_none() => String::new(),
            Stake::Request => stakes.request(),
            Stake::Whole => stakes.whole(),
            Stake::Due => stakes.due(),
            Stake::Refund(id) => {
                let refund = order.refunds.iter().find(|refund| refund.id.to_string() == id);
                refund.map(|refund| stakes.refund(refund)).unwrap_or_default()
            }
        })
    }
}

pub struct Stakes<'a> {
    pub order: &'a Order,
    /// The issued order with all its dates, if it has others.
    pub all_dates: Option<&'a Order>,
}

impl<'a> Stakes<'a> {
    pub fn refundable_minor(&self, line: &Line) -> u64 {
        line.refundable.unwrap_or(line.price).minor(self.order.currency).unwrap_or_default()
    }

    /// Returns the tickets of the undecided refund request. An old request names none, and is for all.
    pub fn requested(&self) -> Vec<&'a Line> {
        let ids = self.order.open_request().map(|request| request.open_ticket_ids.as_slice()).unwrap_or_default();
        self.order.tickets.iter().filter(|line| ids.is_empty() || ids.contains(&line.id)).collect()
    }

    /// Returns the order as `/unpaid` ends it: on all its dates.
    pub fn whole_order(&self) -> &'a Order {
        self.all_dates.unwrap_or(self.order)
    }

    fn tickets(&self, lines: &[&Line]) -> String {
        shown::tickets(lines.iter().map(|line| (line.id, self.refundable_minor(line))), self.order.currency)
    }

    pub fn request(&self) -> String {
        self.tickets(&self.requested())
    }

    pub fn left(&self) -> String {
        self.tickets(&self.order.unrefunded_tickets())
    }

    pub fn whole(&self) -> String {
        self.tickets(&self.whole_order().unrefunded_tickets())
    }

    pub fn due(&self) -> String {
        shown::amount(self.order.due_minor(), self.order.currency)
    }

    pub fn refund(&self, refund: &RefundView) -> String {
        shown::amount(refund.amount_minor, self.order.currency)
    }
}
