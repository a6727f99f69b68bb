//! The rows and cells of a file, whatever its format.

use super::budget::Budget;

/// A file's rows, without blank ones.
#[derive(Debug, PartialEq, Eq)]
pub struct Sheet {
    pub rows: Vec<Row>,
    /// Its name in a workbook, and those of all visible sheets. A text file has none.
    pub name: String,
    pub names: Vec<String>,
    /// Decisions of the parser that the user should see.
    pub notes: Vec<String>,
    /// Columns that a workbook hides, counted from 0.
    pub hidden_columns: Vec<usize>,
    /// The file is comma-separated, so an unquoted comma may have split a price in two.
    pub is_split_by_commas: bool,
    /// What the file has cost so far.
    pub budget: Budget,
}

impl Sheet {
    pub(super) fn new(rows: Vec<Row>, budget: Budget) -> Sheet {
        let (name, names) = Default::default();
        Sheet { rows, name, names, notes: Vec::new(), hidden_columns: Vec::new(), is_split_by_commas: false, budget }
    }
}

#[derive(Debug, PartialEq, Eq)]
pub struct Row {
    /// The line that an editor or a spreadsheet shows, from 1.
    pub line: u64,
    pub cells: Vec<Cell>,
    /// Why the whole row cannot be read.
    pub broken: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Cell {
    Text(String),
    /// A number of a workbook, with a point before its decimals.
    Number(String),
    /// A number of a workbook with a number format.
    Formatted(Box<Formatted>),
    /// A date of a workbook, in ISO 8601; without a time of day if that is midnight.
    Date(String),
}

/// A number, and what its format makes of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Formatted {
    /// The stored value, with a point before its decimals.
    pub number: String,
    /// The text that a spreadsheet displays, without thousands separators. `None` if the format is not supported.
    pub displayed: Option<String>,
    /// The displayed digits are the stored value, and not a rounded one.
    pub is_exact: bool,
    /// The text around the digits, or the code of the currency that the format's locale determines.
    pub unit: String,
    /// The unit is a symbol of several currencies, and the format ties it to an unknown country.
    pub is_foreign: bool,
}

impl Cell {
    /// Returns the stored value.
    pub fn text(&self) -> &str {
        match self {
            Cell::Text(text) | Cell::Number(text) | Cell::Date(text) => text,
            Cell::Formatted(formatted) => &formatted.number,
        }
    }

    /// Returns the memory that the cell takes besides its stored value, in bytes.
    pub(super) fn format_bytes(&self) -> usize {
        let Cell::Formatted(formatted) = self else { return 0 };
        size_of::<Formatted>() + formatted.unit.len() + formatted.displayed.as_ref().map_or(0, String::len)
    }

    pub fn is_empty(&self) -> bool {
        self.text().trim().is_empty()
    }
}

impl Row {
    /// Returns the cell of a column, or an empty one if the row is shorter.
    pub fn cell(&self, column: usize) -> &Cell {
        static EMPTY: Cell = Cell::Text(String::new());
        self.cells.get(column).unwrap_or(&EMPTY)
    }

    pub fn is_empty(&self) -> bool {
        self.broken.is_none() && self.cells.iter().all(Cell::is_empty)
    }
}
