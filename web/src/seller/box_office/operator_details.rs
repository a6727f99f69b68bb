//! The parts of an order's page that only operators see: its payment, and the accounts of its buyer and sellers.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::id::UserId;
use holdfast_model::operator::accounts::AccountView;

use crate::client::error::PageError;
use crate::ui::views::Order;
use crate::ui::views::open_payment::Payment;
use crate::ui::visit::Visit;

#[derive(Default)]
pub struct OperatorDetails {
    /// The visitor may act, and not only read.
    pub is_admin: bool,
    /// The addresses of the buyer, and of the sellers who send its tickets.
    pub addresses: BTreeMap<UserId, String>,
    /// The order's last payment.
    pub payment: Option<Payment>,
}

impl OperatorDetails {
    pub async fn read(visit: &Visit, order: &Order) -> Result<OperatorDetails, PageError> {
        let mut details = OperatorDetails { is_admin: visit.signed_in()?.is_admin(), ..OperatorDetails::default() };
        if let Some(payment) = &order.payment_id {
            details.payment = visit.api.get(format!("/api/operator/payments/{payment}")).json().await.ok();
        }
        let users: BTreeSet<_> = order.tickets.iter().filter_map(|it| it.seller_id).chain([order.user_id]).collect();
        for id in users {
            let user = visit.api.get(format!("/api/operator/users/{id}")).uncounted();
            let email = user.json::<AccountView<'static>>().await.ok().and_then(|user| user.email);
            details.addresses.extend(email.filter(|email| !email.is_empty()).map(|email| (id, email.to_string())));
        }
        Ok(details)
    }

    /// Returns a user's address, or else their id.
    pub fn name(&self, user: &UserId) -> String {
        self.addresses.get(user).cloned().unwrap_or_else(|| user.to_string())
    }

    pub fn is_disputed(&self) -> bool {
        self.payment.as_ref().is_some_and(Payment::is_disputed)
    }
}
