//! Reads as much of an order as the visitor's roles allow.

use super::operator_details::OperatorDetails;
use super::order_path::{Ids, OrderPath, path};
use super::shows::read_show;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::views::{Order, Show};
use crate::ui::visit::Visit;

pub struct VisibleOrder {
    pub order: Order,
    /// The issued order or the season order with all its dates, if it has others.
    pub all_dates: Option<Order>,
    /// `None` unless the visitor is on the staff of this show, and the page has only its tickets.
    pub show: Option<Show>,
    /// `None` unless the visitor is an operator, and the page has all tickets of the order.
    pub operator: Option<OperatorDetails>,
}

impl VisibleOrder {
    pub async fn read(visit: &Visit, at: &OrderPath) -> Result<VisibleOrder, PageError> {
        let (show, mut order, operator) = match (&at.show, visit.signed_in()?.is_operator()) {
            (_, true) => read_for_operator(visit, at).await?,
            (Some(show), false) => {
                let (show, order) = read_for_staff(visit, &(show.clone(), at.order.clone())).await?;
                (Some(show), order, None)
            }
            (None, false) => return Err(PageError::forbidden()),
        };
        let all_dates = read_all_dates(visit, &mut order, show.is_some()).await?;
        Ok(VisibleOrder { order, all_dates, show, operator })
    }
}

/// Reads the order for an operator, who may be on the staff of its show too.
async fn read_for_operator(
    visit: &Visit,
    at: &OrderPath,
) -> Result<(Option<Show>, Order, Option<OperatorDetails>), PageError> {
    let whole: Order = visit.api.get(format!("/api/operator/orders/{}", encoded(&at.order))).json().await?;
    let show = at.show.clone().or_else(|| Some(whole.tickets.first()?.seat.show_id?.to_string()));
    let of_staff = match show {
        Some(show) => match read_for_staff(visit, &(show, at.order.clone())).await {
            Err(error) if error.status.is_client_error() && !error.is_transient() => None,
            read => Some(read?),
        },
        None => None,
    };
    let (show, order) = match of_staff {
        Some((show, part)) if part.tickets.len() == whole.tickets.len() => (Some(show), part),
        Some((show, part)) if at.show.is_some() => return Ok((Some(show), part, None)),
        _ => (None, whole),
    };
    let details = OperatorDetails::read(visit, &order).await?;
    Ok((show, order, Some(details)))
}

async fn read_for_staff(visit: &Visit, ids: &Ids) -> Result<(Show, Order), PageError> {
    let show = read_show(visit, &ids.0).await?;
    Ok((show, visit.api.get(format!("/api{}", path(ids))).json().await?))
}

/// Reads all dates of a season order, or of an issued order that an exchange may have spread over several. A repayment
/// settles whole refunds, so those that `part` is owed get their whole amounts.
async fn read_all_dates(visit: &Visit, part: &mut Order, is_staff: bool) -> Result<Option<Order>, PageError> {
    let is_spread = part.method.is_some() && !part.exchanged.is_empty() && part.may_refund;
    let is_season = is_staff && part.season.is_some() && (part.is_complete() || part.is_refunded());
    if !is_spread && !is_season {
        return Ok(None);
    }
    let whole: Order = visit.api.get(format!("/api/orders/{}", part.id)).uncounted().json().await?;
    for refund in part.refunds.iter_mut().filter(|refund| refund.can_be_withdrawn()) {
        if let Some(all) = whole.refunds.iter().find(|all| all.id == refund.id) {
            refund.amount_minor = all.amount_minor;
        }
    }
    Ok(Some(whole).filter(|whole| whole.tickets.len() > part.tickets.len()))
}
