//! Checks whether cards can be charged the price of a ticket.
//!
//! Otherwise a buyer would lock a ticket that they cannot pay. So the price is rejected when the seller sets it.

use holdfast_ledger::card_amounts;
use holdfast_ledger::money::{Currency, Decimal};

use super::body::NewListing;
use crate::app::App;
use crate::wire::error::{ApiError, FieldError};
use crate::wire::fields::FieldErrors;

/// Rejects a new ticket whose price cards cannot be charged.
pub(super) fn new_listing(app: &App, listing: NewListing) -> Result<NewListing, FieldErrors> {
    match field_error(app, listing.new.price, listing.new.currency) {
        Some(field_error) => Err(FieldErrors::one(field_error)),
        None => Ok(listing),
    }
}

/// Rejects a new price for an existing ticket if cards cannot be charged it.
pub(super) fn new_price(app: &App, price: Option<Decimal>, currency: Option<Currency>) -> Result<(), ApiError> {
    // Without a currency the ticket does not exist, and the ledger rejects the request.
    let field_error = price.zip(currency).and_then(|(price, currency)| field_error(app, price, currency));
    field_error.map_or(Ok(()), |field_error| Err(FieldErrors::one(field_error).into_error()))
}

pub fn field_error(app: &App, price: Decimal, currency: Currency) -> Option<FieldError> {
    // The ledger rejects a price that its currency cannot represent.
    let minor =
        price.to_minor(currency).ok().filter(|_| app.settings.charges_cards || app.shop().card_form.is_some())?;
    let reason = card_amounts::check(currency, minor).err()?;
    let field = if matches!(reason, card_amounts::NotChargeable::Currency(_)) { "currency" } else { "price" };
    Some(FieldError::on(field, reason.code(), reason.to_string()))
}
