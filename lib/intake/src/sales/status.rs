//! Whether a line of a list of sales still stands.

use super::fields::Field;
use crate::file::cells;
use crate::file::columns::key;
use crate::{ParseError, yes_no};

/// States, written as [`key`] returns them. Users say what other words mean, so these lists do not grow.
const VALID: &str = "paid charged sold valid ok active complete completed confirmed issued booked printed sent attending \
    checkedin notcheckedin scanned used free comp complimentary partiallyrefunded bezahlt verkauft gultig gebucht \
    bestatigt aktiv abgeschlossen pagado pagada vendido vendida valido valida confirmado confirmada completado \
    approved accepted registered going placed succeeded notcancelled notrefunded notvoid teilnehmend eingecheckt paye \
    unrefunded payee valide validee confirme confirmee betaald geldig pagato confermato pago";
const UNPAID: &str = "pending unpaid reserved held open awaitingpayment paymentpending invoiced reserviert offen \
    ausstehend unbezahlt pendiente reservado reservada enattente openstaand inattesa";
const CANCELLED: &str = "cancelled canceled refunded fullyrefunded void voided invalid expired deleted returned \
    exchanged failed notattending storniert storno erstattet ungultig abgelaufen umgetauscht cancelado cancelada \
    anulado anulada reembolsado reembolsada devuelto caducado \
    declined denied rejected notgoing abandoned abgelehnt abgesagt rechazado annule annulee rembourse remboursee \
    refuse expire geannuleerd terugbetaald verlopen annullato rimborsato";
const WAITING: &str = "waitlist waitlisted waitinglist onwaitlist invited pendingapproval approvalpending \
    awaitingapproval requiresapproval warteliste eingeladen listadeespera listedattente wachtlijst";

/// Parts of headers above a yes for a line that no longer stands.
const ENDED_HEADERS: &str = "cancel void refund storn erstatt annul anulad reembols rembours rimbors terugbet";
/// Headers above a no for a line that no longer stands.
const VALID_HEADERS: &str =
    "valid isvalid active isactive attending going approved confirmed rsvp gultig valido valide";
/// Headers above a no for a line that is not paid yet.
const PAID_HEADERS: &str = "paid ispaid bezahlt pagado paye betaald";
/// Parts of other headers of states.
const STATUS_HEADERS: &str = "status statut stato estado zustand";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Status {
    Valid,
    /// It is not paid yet, but its place is taken.
    Unpaid,
    /// The person waits for a place, or was only invited.
    Waiting,
    Cancelled,
    /// The line has the state of the first line of its order. Only a user says so.
    OfOrder,
}

impl Status {
    /// Each with its name in requests, and the words that people read.
    pub const ALL: [(Status, &'static str, &'static str); 5] = [
        (Status::Valid, "paid", "Valid"),
        (Status::Unpaid, "unpaid", "Valid, not paid yet"),
        (Status::Waiting, "waiting", "No ticket yet"),
        (Status::Cancelled, "cancelled", "Cancelled"),
        (Status::OfOrder, "order", "As its order’s first line"),
    ];

    pub fn of_name(name: &str) -> Option<Status> {
        Status::ALL.iter().find(|(_, known, _)| *known == name).map(|(status, ..)| *status)
    }

    pub fn name(self) -> &'static str {
        Status::ALL.iter().find(|(status, ..)| *status == self).map_or("", |(_, name, _)| name)
    }

    /// Returns what a word means in a column that is read as `field`, unless the user says otherwise.
    pub fn of_value(word: &str, field: Field, header: &str) -> Option<Status> {
        match (word, field) {
            ("", _) => Some(Status::Valid),
            (word, Field::Cancelled) => read_cancelled(word).ok(),
            (word, _) => usual(word, header),
        }
    }

    pub(super) fn has_ticket(self) -> bool {
        matches!(self, Status::Valid | Status::Unpaid)
    }
}

/// Returns the meaning of a word that is known in a column of states.
pub(super) fn usual(text: &str, header: &str) -> Option<Status> {
    read(text, header).ok()
}

fn of_word(text: &str) -> Option<Status> {
    let known =
        [(VALID, Status::Valid), (UNPAID, Status::Unpaid), (WAITING, Status::Waiting), (CANCELLED, Status::Cancelled)];
    let key = key(text);
    known.into_iter().find(|(words, _)| is_in(words, &key)).map(|(_, status)| status)
}

fn is_in(words: &str, key: &str) -> bool {
    words.split_whitespace().any(|word| word == key)
}

fn has_part(parts: &str, header: &str) -> bool {
    let key = key(header);
    parts.split_whitespace().any(|part| key.contains(part))
}

/// Returns whether a header speaks of a state, a cancellation or a refund.
pub(super) fn is_header(header: &str) -> bool {
    has_part(ENDED_HEADERS, header) || has_part(STATUS_HEADERS, header)
}

/// Reads a state. The column's header says what a yes or a no means.
pub(super) fn read(text: &str, header: &str) -> Result<Status, ParseError> {
    if let Some(status) = of_word(text) {
        return Ok(status);
    }
    if has_part(ENDED_HEADERS, header) {
        return read_cancelled(text);
    }
    let key = key(header);
    match (yes_no::read(&cells::place(text)), is_in(VALID_HEADERS, &key), is_in(PAID_HEADERS, &key)) {
        (Ok(true), true, _) | (Ok(true), _, true) => Ok(Status::Valid),
        (Ok(false), true, _) => Ok(Status::Cancelled),
        (Ok(false), _, true) => Ok(Status::Unpaid),
        _ => Err(ParseError::invalid(format!(
            "The state “{text}” is not known. Say whether it means paid, unpaid, waiting or cancelled in “{header}”"
        ))),
    }
}

/// Reads a cell that says whether a line is cancelled: with a yes or a no, a state, or the day.
pub(super) fn read_cancelled(text: &str) -> Result<Status, ParseError> {
    match (yes_no::read(&cells::place(text)), of_word(text)) {
        (Ok(is_cancelled), _) => Ok(if is_cancelled { Status::Cancelled } else { Status::Valid }),
        (_, Some(status)) => Ok(status),
        _ if has_day(text) => Ok(Status::Cancelled),
        (Err(error), None) => Err(error),
    }
}

/// Returns whether a text has three numbers of which none is 0, as a day has and an amount has not.
pub(super) fn has_day(text: &str) -> bool {
    let numbers = text.split(|character: char| !character.is_ascii_digit()).filter(|digits| !digits.is_empty());
    numbers.take(3).filter(|digits| digits.bytes().any(|digit| digit != b'0')).count() == 3
}
