//! `ListResale`: offers a bought ticket to other buyers, as a new ticket. By its payer, while they hold it. Since
//! version 6 of the cluster.
//!
//! - The price is at most what is left of the price paid, because it goes back as a refund of the payer's charge. That
//!   charge must be captured, undisputed and younger than 180 days.
//! - The ticket must be one that could be transferred, and its show must allow resale.
//! - The old code is suspended until the listing is withdrawn or expires. Since version 12, that of a day ticket expires
//!   with its last day.
//!
//! Stories: "a seat is resold", "a resale is rejected with its reason", "a resale ends with its last day".

use crate::entry::{Caller, Decided, Entry};
use crate::id::TicketId;
use crate::money::Decimal;
use crate::outcome::{Refusal, Reply, TransferRefusal};
use crate::storage::store::Write;
use crate::validate::price_minor;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: TicketId, price: Decimal) -> Decided {
    let user = caller.user()?;
    let sold = entry.purchase(id)?;
    let terms = sold.check_resale(entry.state, user, entry.now_ms(), entry.state.refundable(sold.order_id, id)?);
    let terms = terms.map_err(|why| Refusal::of_ticket(id, why))?;
    let (currency, max_minor) = (sold.ticket.currency, terms.price_max_minor);
    let price_minor = price_minor(price, currency)?;
    if price_minor > max_minor {
        return Err(Refusal::Transfer(TransferRefusal::PriceTooHigh { max_minor, currency }).into());
    }
    if !entry.user_required(sold.ticket.seller)?.in_good_standing() {
        return Err(Refusal::SellerBanned { ticket: id }.into());
    }
    entry.check_open_offers(user, id)?;
    Ok(Reply::Ticket { ticket: entry.create_resale(sold, price_minor, terms.ends_ms)?, version: 0 })
}
