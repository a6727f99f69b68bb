//! Tickets that a list shows as sold, such as those in the file of a seller's sales. They must not be on sale again.

use super::cells;
use super::columns::key;
use super::header::Named;
use super::line::Fault;
use super::sheet::Row;
use crate::text::clipped;
use crate::yes_no;

/// The maximum number of characters of a status that are read.
const STATE_CHARS_MAX: usize = 200;
/// Names of columns with the state of a ticket or of its order, written as [`key`] returns them.
const STATES: &str =
    "state status ticketstatus orderstatus listingstatus availability zustand estado statut etat durum";
/// Names of columns that are filled in once a ticket is sold: with yes, a day or a buyer.
const SALES: &str =
    "sold issold soldat soldon soldto datesold verkauft verkauftam verkauftan vendido vendida vendu satıldı satildi";
/// Words in such a column for a ticket that is not sold, besides a no.
const UNSOLD: &str = "unsold notsold notyet notyetsold available free open na unverkauft nichtverkauft nochnicht frei \
    offen verfugbar novendido disponible libre invendu nonvendu disponivel satılmadı satilmadi";
/// States of sold tickets.
const SOLD: &str = "sold soldout resold verkauft ausverkauft vendido vendida vendu vendue satıldı satildi";
/// Words shortly before one of those that negate it: `not yet sold`, `to be sold`.
const NEGATIONS: &str = "not no never un be nicht wird non pas sin nao";

/// A column that shows which tickets are sold.
pub(crate) struct SaleColumn<'a> {
    at: usize,
    name: &'a str,
    has_state: bool,
}

impl<'a> SaleColumn<'a> {
    /// Finds these columns among those that are not read.
    pub fn all(columns: &'a [Named]) -> Vec<SaleColumn<'a>> {
        let unread = columns.iter().enumerate().filter(|(_, (_, column))| column.is_none());
        let found = unread.filter_map(|(at, (name, _))| {
            let has_state = is_in(STATES, name);
            (has_state || is_in(SALES, name)).then_some(SaleColumn { at, name, has_state })
        });
        found.collect()
    }

    pub fn position(&self) -> usize {
        self.at
    }

    /// Returns the fault of a line whose ticket is sold.
    pub fn fault(&self, row: &Row) -> Option<Fault> {
        let text = cells::place(&clipped(row.cell(self.at).text(), STATE_CHARS_MAX));
        let is_sold = if self.has_state { is_sold_state(&text) } else { is_sale(&text) };
        let message =
            || format!("This ticket is sold: “{}” is “{text}”. If it is for sale again, empty that cell", self.name);
        is_sold.then(|| Fault { column: None, code: "sold", message: message() })
    }
}

/// Returns whether a state says that the ticket is sold, also among other words: `Sold - paid`.
fn is_sold_state(text: &str) -> bool {
    text.split([',', ';', '(', '/', ':', '–']).flat_map(|clause| clause.split(" - ")).any(|clause| {
        let words: Vec<&str> =
            clause.split(|character: char| !character.is_alphabetic()).filter(|word| !word.is_empty()).collect();
        let is_negated = |at: usize| words[..at].iter().rev().take(2).any(|word| is_in(NEGATIONS, word));
        (0..words.len()).any(|at| is_in(SOLD, words[at]) && !is_negated(at))
    })
}

/// Returns whether a cell in a column of sales has a yes, a day or a buyer.
fn is_sale(text: &str) -> bool {
    yes_no::read(text).unwrap_or_else(|_| {
        // `--` and `0,00 €` stand for no sale.
        let has_value = text.contains(|character: char| character.is_alphanumeric() && character != '0');
        // Lists of whole events have the number of sold tickets there.
        let is_count = text.bytes().all(|byte| byte.is_ascii_digit());
        has_value && !is_count && !cells::is_nothing(text) && !is_in(UNSOLD, text)
    })
}

fn is_in(names: &str, text: &str) -> bool {
    let key = key(text);
    names.split(' ').any(|name| name == key)
}
