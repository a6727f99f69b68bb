//! Whether a line of a list of sales still stands.

use crate::ParseError;
use crate::file::columns::key;

/// States, written as [`key`] returns them.
const VALID: &str = "paid charged sold valid ok active complete completed confirmed issued booked printed sent attending \
    checkedin notcheckedin scanned used free comp complimentary partiallyrefunded bezahlt verkauft gultig gebucht \
    bestatigt aktiv abgeschlossen pagado pagada vendido vendida valido valida confirmado confirmada completado";
const UNPAID: &str = "pending unpaid reserved held open awaitingpayment paymentpending invoiced reserviert offen \
    ausstehend unbezahlt pendiente reservado reservada";
const CANCELLED: &str = "cancelled canceled refunded fullyrefunded void voided invalid expired deleted returned \
    exchanged failed notattending storniert storno erstattet ungultig abgelaufen umgetauscht cancelado cancelada \
    anulado anulada reembolsado reembolsada devuelto caducado";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Status {
    Valid,
    /// It is not paid yet, but its place is taken.
    Unpaid,
    Cancelled,
}

pub(super) fn read(text: &str) -> Result<Status, ParseError> {
    let key = key(text);
    let known = [(VALID, Status::Valid), (UNPAID, Status::Unpaid), (CANCELLED, Status::Cancelled)];
    let found = known.into_iter().find(|(words, _)| words.split_whitespace().any(|word| word == key));
    found.map(|(_, status)| status).ok_or_else(|| {
        ParseError::invalid(format!(
            "The state “{text}” is not known. Write paid or cancelled, or leave the column out"
        ))
    })
}
