//! Detects prices that an unquoted comma has split in two: `Gala,46,19` below `title,price,seat`.
//!
//! Such a line has as many fields as the header, and looks valid. It is rejected if the second part can only be the end
//! of a price. If the second part is `00`, or the seats of all lines look like cents, it is rejected as ambiguous, with
//! both readings. So is a file without a header in which every line looks like that. If the other lines only make a
//! split price likely, a note gives both readings.

use std::fmt;

use super::columns::Column;
use super::header::Named;
use super::line::{Fault, Line};
use super::report::Shared;
use super::sheet::Row;

/// Units that people write after a price with a comma.
const UNITS: [&str; 6] = ["€", "EUR", "CHF", "kr", "zł", "Kč"];

/// The usual ends of prices, which are rarely the seats of all lines.
const CENTS: [&str; 4] = ["50", "90", "95", "99"];

/// Two fields that may be one price: the field below the price, and the one below the next column.
struct Cut<'r> {
    whole: &'r str,
    rest: &'r str,
    is_certain: bool,
}

impl<'r> Cut<'r> {
    /// Returns the two fields, unless they cannot be one price.
    fn of(row: &'r Row, price: usize) -> Option<Cut<'r>> {
        let is_digit = |character: char| character.is_ascii_digit();
        let (whole, rest) = (row.cell(price).text().trim(), row.cell(price + 1).text().trim());
        if whole.contains(['.', ',']) || !whole.ends_with(is_digit) {
            return None;
        }
        let thousands = whole.chars().filter(char::is_ascii_digit).count();
        let unit = rest.trim_start_matches(is_digit);
        let is_certain = match (rest.len() - unit.len(), unit) {
            (2, "") => false,
            // Prices of ten thousand and more are rarer than seats with three digits.
            (3, "") if thousands == 1 => false,
            (2, unit) if UNITS.contains(&unit.trim()) => true,
            (3, unit) if thousands <= 3 && is_cents(unit) => true,
            _ => return None,
        };
        Some(Cut { whole, rest, is_certain })
    }

    fn fault(&self) -> Fault {
        let message = format!("The comma in “{self}” has cut the price in two. Put it in quotation marks");
        Fault { column: Some(Column::Price), code: "fields", message }
    }

    /// Returns the error for an ambiguous line. `next` is the name of the column after the price.
    fn doubt(&self, next: &str) -> Fault {
        let Cut { whole, rest, .. } = self;
        let message = format!(
            "“{self}” can be one price, or the price {whole} and “{next}” {rest}. Put it in quotation marks for the first. \
             For the second, write {whole}.00, or say that decimals come after a point"
        );
        Fault { column: Some(Column::Price), code: "ambiguous", message }
    }

    /// Returns whether the second part is `00`, which is not a seat.
    fn is_round(&self) -> bool {
        self.rest.bytes().all(|byte| byte == b'0')
    }
}

impl fmt::Display for Cut<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{},{}", self.whole, self.rest)
    }
}

/// Returns whether a string is the end of a price, such as `.00`. No seat or row ends like this.
fn is_cents(text: &str) -> bool {
    text.strip_prefix('.').is_some_and(|cents| cents.len() == 2 && cents.bytes().all(|byte| byte.is_ascii_digit()))
}

/// Facts about a file that decide whether a comma has cut its prices.
pub(super) struct CutEvidence {
    /// A line names the columns, and so shows that one follows the price.
    pub has_header: bool,
    /// Two lines are for the same seat.
    pub has_doubles: bool,
    /// The user has chosen the decimal point, so a comma always begins a new column.
    pub has_points: bool,
}

/// Rejects the lines whose price was certainly cut, and those with two readings. Names the price where a line has too
/// many fields. Returns a note on the lines whose price was probably cut.
pub(super) fn check(columns: &[Named], rows: &[Row], lines: &mut [Line], signs: &CutEvidence) -> Option<String> {
    let price = columns.iter().position(|(_, column)| *column == Some(Column::Price))?;
    let (mut doubtful, mut others, mut is_habit) = (Vec::new(), Vec::new(), false);
    for (at, (row, line)) in rows.iter().zip(lines.iter_mut()).enumerate() {
        let Some(cut) = Cut::of(row, price) else {
            if line.ticket.is_ok() {
                others.push(row);
            }
            continue;
        };
        let is_wide = row.cells.len() > columns.len();
        match &mut line.ticket {
            Ok(_) if !cut.is_certain => doubtful.push((at, cut)),
            Ok(_) => line.ticket = Err(vec![cut.fault()]),
            Err(faults) => {
                for fault in faults.iter_mut().filter(|fault| is_wide && fault.code == "fields") {
                    fault.message.push_str(&format!(", such as “{cut}”"));
                    is_habit = true;
                }
            }
        }
    }
    if doubtful.is_empty() || signs.has_points {
        return None;
    }
    let (next, column) = columns.get(price + 1)?;
    let is_likely = is_habit
        || doubtful.iter().any(|(_, cut)| cut.is_round())
        || have_cents(&others, price)
        || are_no_numbers(&others, price + 1);
    let next = if signs.has_header { next.clone() } else { format!("column {next}") };
    let are_seats_cents = *column == Some(Column::Seat) && repeat(&doubtful, signs);
    let is_everywhere = others.is_empty() && (are_seats_cents || !signs.has_header);
    let (rejected, noted): (Vec<_>, Vec<_>) =
        doubtful.into_iter().partition(|(_, cut)| is_everywhere || cut.is_round());
    for (at, cut) in rejected {
        lines[at].ticket = Err(vec![cut.doubt(&next)]);
    }
    let (_, Cut { whole, rest, .. }) = noted.first().filter(|_| is_likely)?;
    let place = Shared { lines: noted.iter().map(|(at, _)| lines[*at].number).collect(), ..Shared::default() }.place();
    Some(format!(
        "Look at {place}: “{whole},{rest}” was read as the price {whole} and “{next}” {rest}. If it is one price, put it in \
         quotation marks"
    ))
}

/// Returns whether the seats of all lines look like cents: one seat is there twice, or all are usual ends of prices.
fn repeat(doubtful: &[(usize, Cut<'_>)], signs: &CutEvidence) -> bool {
    let all = |is: fn(&str) -> bool| doubtful.iter().all(|(_, cut)| is(cut.rest));
    all(|rest| rest.len() == 2) && (signs.has_doubles || (doubtful.len() > 1 && all(|rest| CENTS.contains(&rest))))
}

/// Returns whether every other price has two decimals.
fn have_cents(others: &[&Row], price: usize) -> bool {
    let has_cents = |row: &&Row| {
        let number = row.cell(price).text().trim_end_matches(|character: char| !character.is_ascii_digit());
        number.rsplit_once(['.', ',']).is_some_and(|(_, cents)| cents.len() == 2)
    };
    !others.is_empty() && others.iter().all(has_cents)
}

/// Returns whether a column is empty or non-numeric in all other lines.
fn are_no_numbers(others: &[&Row], column: usize) -> bool {
    let is_no_number =
        |row: &&Row| row.cell(column).is_empty() || row.cell(column).text().contains(char::is_alphabetic);
    others.len() > 1 && others.iter().all(is_no_number)
}
