//! Sums and averages below the tickets of a list, or of an event in it.

use super::line::{Line, Ticket};

/// Names of such lines in lower case, as spreadsheets and people write them.
const TOTALS: &[&str] = &[
    "average",
    "total",
    "totals",
    "grand total",
    "total result",
    "subtotal",
    "sub-total",
    "sum",
    "durchschnitt",
    "mittelwert",
    "summe",
    "zwischensumme",
    "ergebnis",
    "gesamtergebnis",
    "gesamt",
    "gesamtsumme",
    "gesamtbetrag",
    "insgesamt",
    "suma",
    "importe total",
    "total general",
    "promedio",
    "total général",
    "sous-total",
    "somme",
    "moyenne",
    "toplam",
    "genel toplam",
    "ara toplam",
    "ortalama",
    "totale",
    "total geral",
    "totaal",
    "eindtotaal",
];

/// Lines above a sum among which its event is searched. They can be other sums.
const LINES_ABOVE: usize = 8;

/// Returns whether a line is a sum. Notes can follow it. A ticket with an id can have such a title, and is not a sum.
pub(super) fn is_total(ticket: &Ticket, above: &[Line], is_last: bool) -> bool {
    (is_named(&ticket.title) || is_of_event(ticket, above)) && (is_last || ticket.external_id.is_none())
}

pub(crate) fn is_named(text: &str) -> bool {
    let text = text.to_lowercase();
    TOTALS.contains(&text.trim_matches(|character: char| !character.is_alphanumeric()))
}

/// Returns whether a line is the sum of the event above it, which spreadsheets call `Gala Total` or `Total Gala`. It has
/// no other details. If another column names the event, such a title is that of a ticket for all days.
fn is_of_event(ticket: &Ticket, above: &[Line]) -> bool {
    let Ticket { title, event_name, venue, section, row, seat, starts_ms, .. } = ticket;
    let has_details = [venue, section, row, seat].into_iter().any(Option::is_some) || starts_ms.is_some();
    if has_details || event_name.as_ref().is_some_and(|event| event != title) {
        return false;
    }
    let above = above.iter().rev().take(LINES_ABOVE).find_map(|line| line.ticket.as_ref().ok());
    let names = above.into_iter().flat_map(|above| [Some(&above.title), above.event_name.as_ref()]);
    names.flatten().any(|name| {
        let rests = [title.strip_prefix(name.as_str()), title.strip_suffix(name.as_str())];
        rests.into_iter().flatten().any(is_named)
    })
}
