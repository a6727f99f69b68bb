//! Sold tickets that their sellers have not sent, and about which an operator decides.

use holdfast_model::deliveries::DeliveriesView;

use crate::client::api::Api;
use crate::client::error::PageError;

/// Orders that a list shows.
const ORDERS_MAX: usize = 500;

pub struct Unsent {
    /// The name in the list's route, and its anchor on the page.
    pub name: &'static str,
    pub heading: &'static str,
    pub advice: &'static str,
    pub orders: Vec<DeliveriesView<'static>>,
    pub is_cut: bool,
}

impl Unsent {
    /// Reads the tickets that the end of a restore's pause refunds.
    pub async fn overdue(api: &Api) -> Result<Unsent, PageError> {
        let advice = "The end of the pause refunds these buyers. The restore may have lost that their tickets were sent, \
            so ask the sellers first.";
        Unsent::read(api, "overdue", "Overdue tickets", advice).await
    }

    /// Reads the tickets of sellers who are banned or erased.
    pub async fn stranded(api: &Api) -> Result<Unsent, PageError> {
        let advice = "Their sellers are banned or erased. Open an order to refund it now. Otherwise it is refunded \
            at its deadline.";
        Unsent::read(api, "stranded", "Tickets that nobody will send", advice).await
    }

    async fn read(
        api: &Api,
        name: &'static str,
        heading: &'static str,
        advice: &'static str,
    ) -> Result<Unsent, PageError> {
        let (path, mut is_cut) = (format!("/api/operator/{name}-deliveries"), false);
        let orders = api.rows(&path, &[], "", ORDERS_MAX).await?.noting(&mut is_cut);
        Ok(Unsent { name, heading, advice, orders, is_cut })
    }
}
