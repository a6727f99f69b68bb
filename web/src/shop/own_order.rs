//! Reads an order for its buyer. The API also returns an issued order to its staff, who must not get the buyer's pages.

use crate::client::api::{encoded, read_or_stale};
use crate::client::error::PageError;
use crate::ui::views::Order;
use crate::ui::visit::Visit;

/// Returns an order if the visitor has bought it.
pub async fn own_order(visit: &Visit, id: &str) -> Result<Order, PageError> {
    let path = format!("/api/orders/{}", encoded(id));
    let order: Order = read_or_stale(&visit.api, &path, &[]).await?.json()?;
    if order.method.is_some() || order.hold || order.bank_transfer.is_some() {
        // Only the buyer gets this one.
        read_or_stale(&visit.api, &format!("{path}/email"), &[]).await?;
    }
    Ok(order)
}
