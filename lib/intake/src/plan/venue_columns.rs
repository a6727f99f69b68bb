//! The columns that only seating plans have: coordinates, marks of blocked seats, and venues' own names for the others.

use holdfast_ledger::identity::normalised;

use super::builder::Position;
use crate::file::columns::{Column, key};
use crate::file::header::Named;
use crate::file::tickets::Fault;
use crate::file::{Row, cells};
use crate::text::{clipped, tidy};
use crate::{digits, seats, yes_no};

/// Further names of columns, written as [`key`] returns them. In a list of tickets they can mean something else.
const NAMES: [(Column, &str); 4] = [
    (
        Column::Section,
        "sectionname sectionlabel seatsection sections zone zonename seatzone area areaname blockname stand sect",
    ),
    (Column::Row, "seatrow rowname rownumber rownum rowno rownr rowlabel rowletter sitzreihe reihennummer"),
    (Column::Seat, "seatlabel seatname seatnum seatnr seatnos seatrange sitznummer sitze sitzplatze"),
    (Column::Category, "categoryname seatcategory seattype pricezone pricetier priceclass band cat"),
];
/// Names of the column of seats in a table that has a column of rows.
const NUMBERS: &str = "number no nr num nummer numero";
/// Names of the column of seats that can also head the number of seats.
const PLURALS: &str = "seats platze plaetze sitze sitzplatze asientos sieges";
/// Names of the column that begins the name of the section.
const LEVELS: &str = "level floor ebene etage nivel niveau";
const X: &str = "x posx xpos positionx xposition seatx xcoordinate xcoord";
const Y: &str = "y posy ypos positiony yposition seaty ycoordinate ycoord";
/// Names of columns with a yes for blocked seats, with a no for them, and with a state.
const BLOCKED: &str = "blocked isblocked seatblocked kept keptback held hold onhold killed reserved gesperrt bloqueado";
const ON_SALE: &str = "available onsale forsale sellable verfugbar";
const STATES: &str = "status state seatstatus availability zustand estado statut etat durum";
/// States of seats that are kept back.
const KEPT: &str = "blocked kept keptback held hold onhold house houseseat reserved killed kill closed unavailable \
    notavailable notforsale offsale gesperrt reserviert bloqueado reservado bloque reserve";
/// Names of categories whose seats are kept back. “Reserved” is also a name of seats that are on sale.
const KEPT_CATEGORIES: &str =
    "blocked keptback killed kill unavailable notavailable notforsale offsale gesperrt bloqueado bloque";
/// States of seats that are on sale.
const FREE: &str = "available free open ok active onsale forsale unsold notsold notyetsold frei verfugbar offen libre \
    disponible";
/// The maximum number of characters of a cell that a message quotes.
const QUOTED_CHARS_MAX: usize = 40;

fn is_in(names: &str, text: &str) -> bool {
    let key = key(text);
    names.split_whitespace().any(|name| name == key)
}

/// Gives unread columns the meaning of their names in plans, unless another column has it.
pub(super) fn recognise(columns: &mut [Named]) {
    for (column, names) in NAMES {
        let is_open = columns.iter().all(|(_, other)| *other != Some(column));
        if let Some(found) = columns.iter_mut().find(|(name, taken)| is_open && taken.is_none() && is_in(names, name)) {
            found.1 = Some(column);
        }
    }
    let has = |wanted| columns.iter().any(|(_, column)| *column == Some(wanted));
    if has(Column::Row)
        && !has(Column::Seat)
        && !has(Column::SeatFrom)
        && let Some(found) = columns.iter_mut().find(|(name, taken)| taken.is_none() && is_in(NUMBERS, name))
    {
        found.1 = Some(Column::Seat);
    }
}

/// Returns the name of a section on a level: `Circle Left`.
pub(crate) fn section_in(level: &str, section: &str) -> String {
    let is_named =
        level.is_empty() || format!("{} ", normalised(section)).starts_with(&format!("{} ", normalised(level)));
    if is_named { section.to_string() } else { format!("{level} {section}").trim_end().to_string() }
}

pub(super) fn is_kept_category(name: &str) -> bool {
    is_in(KEPT_CATEGORIES, name)
}

/// Returns whether the column of seats can have their number.
pub(super) fn may_count_seats(columns: &[Named]) -> bool {
    let has_other =
        |column: &Option<Column>| matches!(column, Some(Column::Quantity | Column::SeatFrom | Column::SeatThru));
    columns.iter().any(|(name, column)| *column == Some(Column::Seat) && is_in(PLURALS, name))
        && !columns.iter().any(|(_, column)| has_other(column))
}

/// Returns whether a mark groups thousands: three digits always follow it, and a number has decimals after them, or has
/// hundreds without it. So `1,022` is a thousand beside `980`, and about one beside `0,511`.
fn groups_thousands(mark: char, numbers: &[&str]) -> bool {
    let digits = |part: &str| part.bytes().take_while(u8::is_ascii_digit).count();
    let is_grouped = |number: &&str| {
        let Some((first, rest)) = number.trim().trim_start_matches(['-', '−']).split_once(mark) else { return true };
        (1..=3).contains(&first.len()) && first != "0" && rest.split(mark).all(|part| digits(part) == 3)
    };
    let is_proof = |number: &&str| match number.rsplit_once(mark) {
        Some((_, rest)) => rest.contains([',', '.']),
        None => digits(number.trim()) == 3,
    };
    numbers.iter().any(|number| number.contains(mark)) && numbers.iter().all(is_grouped) && numbers.iter().any(is_proof)
}

/// The seats of a line that are kept back.
pub(super) enum Kept {
    None,
    All,
    Labels(Vec<String>),
    /// The line has this state, whose meaning is not known.
    Unknown(String),
}

/// The positions of these columns in a table.
pub(super) struct VenueColumns {
    coordinates: Option<[usize; 2]>,
    /// The mark that groups the digits of the coordinates.
    grouping: Option<char>,
    blocked: Option<usize>,
    on_sale: Option<usize>,
    state: Option<usize>,
    level: Option<usize>,
}

impl VenueColumns {
    pub fn find(columns: &[Named]) -> VenueColumns {
        let find = |names| columns.iter().position(|(name, column)| column.is_none() && is_in(names, name));
        let coordinates = find(X).zip(find(Y)).map(|(x, y)| [x, y]);
        VenueColumns {
            coordinates,
            grouping: None,
            blocked: find(BLOCKED),
            on_sale: find(ON_SALE),
            state: find(STATES),
            level: find(LEVELS).filter(|_| columns.iter().any(|(_, column)| *column == Some(Column::Section))),
        }
    }

    pub fn has_coordinates(&self) -> bool {
        self.coordinates.is_some()
    }

    pub fn reads(&self, at: usize) -> bool {
        self.coordinates.is_some_and(|both| both.contains(&at))
            || [self.blocked, self.on_sale, self.state, self.level].contains(&Some(at))
    }

    /// Returns the level that a line names.
    pub fn level(&self, row: &Row) -> Option<String> {
        let text = cells::place(&clipped(row.cell(self.level?).text(), 200));
        Some(text).filter(|text| !text.is_empty() && !cells::is_nothing(text))
    }

    /// Ignores the columns x and y if they are empty, and finds out how they write thousands.
    pub fn fitted_to(self, rows: &[Row]) -> VenueColumns {
        let is_used = |both: &[usize; 2]| rows.iter().any(|row| both.iter().any(|at| !row.cell(*at).is_empty()));
        let coordinates = self.coordinates.filter(is_used);
        let numbers: Vec<&str> =
            coordinates.into_iter().flatten().flat_map(|at| rows.iter().map(move |row| row.cell(at).text())).collect();
        let grouping = [',', '.'].into_iter().find(|mark| groups_thousands(*mark, &numbers));
        VenueColumns { coordinates, grouping, ..self }
    }

    /// Returns the coordinates of a line for this number of seats.
    pub fn position(&self, row: &Row, seats: usize) -> Result<Option<Position>, Fault> {
        let Some([x, y]) = self.coordinates else { return Ok(None) };
        let fault = |message: String| Fault { column: None, code: "position", message };
        if seats > 1 {
            return Err(fault(format!("The line names {seats} seats. With x and y, each seat needs its own line")));
        }
        let number = |at: usize, name: &str| {
            let text = digits::ascii(&tidy(&clipped(row.cell(at).text(), QUOTED_CHARS_MAX)));
            let plain =
                text.replace(|it: char| it.is_whitespace() || "'’".contains(it) || Some(it) == self.grouping, "");
            let value = plain.replace(',', ".").replace('−', "-").parse::<f64>().ok().filter(|value| value.is_finite());
            value.ok_or_else(|| match text.as_str() {
                "" => fault(format!("The seat has no {name}. Give every seat a position, or none")),
                text => fault(format!("“{text}” in the column {name} is no number")),
            })
        };
        Ok(Some(Position { x: number(x, "x")?, y: number(y, "y")? }))
    }

    /// Returns which of a line's seats are kept back. `labels` are the seats of each of its rows.
    pub fn kept(&self, row: &Row, labels: &[&String], category: Option<&str>) -> Result<Kept, Fault> {
        let text = |at: Option<usize>| {
            let cell = row.cell(at?);
            Some(cells::place(&clipped(cell.text(), 200))).filter(|text| !text.is_empty() && !cells::is_nothing(text))
        };
        let on_sale = text(self.on_sale);
        let is_off_sale = on_sale.as_ref().is_some_and(|text| yes_no::read(text) == Ok(false))
            || category.is_some_and(is_kept_category);
        // A column such as “available” can have a state in place of yes or no.
        let states = [text(self.state), on_sale.filter(|text| yes_no::read(text).is_err())];
        if is_off_sale || states.iter().flatten().any(|state| is_in(KEPT, state)) {
            return Ok(Kept::All);
        }
        let otherwise = match states.into_iter().flatten().find(|state| !is_in(FREE, state)) {
            Some(state) => Kept::Unknown(clipped(&state, QUOTED_CHARS_MAX)),
            None => Kept::None,
        };
        let Some(mark) = text(self.blocked) else { return Ok(otherwise) };
        let fault = |message: String| Fault { column: None, code: "blocked", message };
        let names_seats = labels.len() > 1 && mark.contains(|character: char| character.is_ascii_digit());
        match yes_no::read(&mark) {
            Ok(false) => Ok(otherwise),
            Err(_) if is_in(FREE, &mark) => Ok(otherwise),
            // Any other word is the reason, such as “camera”.
            _ if !names_seats => Ok(Kept::All),
            Ok(true) => {
                Err(fault("“1” can mean that all these seats are blocked, or seat 1. Write yes, or 1-1".into()))
            }
            Err(_) => {
                let named = seats::labels(&mark, None).ok().filter(|all| all.iter().all(|it| labels.contains(&it)));
                let message = || format!("The blocked seats “{mark}” are not among the seats of the line");
                named.map(Kept::Labels).ok_or_else(|| fault(message()))
            }
        }
    }
}
