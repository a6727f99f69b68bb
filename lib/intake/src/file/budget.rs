//! The resource budget of one file. File size is a poor measure of cost: a workbook is compressed and stores a string
//! once for any number of cells, and one line can expand to many seats. So parsers charge a [`Budget`] before they keep
//! anything, and stop at the first line, cell or byte over the limit.

use crate::ParseError;

/// The maximum number of columns in a line. Excel allows 16,384, and one cell in the last of them makes every line that
/// wide.
pub const COLUMNS_MAX: usize = 256;
/// The maximum length of a cell in characters, as in Excel.
pub const CELL_CHARS_MAX: usize = 32_767;
/// Memory for a cell without its text, including the allocator's overhead.
const CELL_BYTES: usize = 48;
/// The number of lines that are searched for the header. Titles and notes can be above it.
pub(crate) const HEADER_ROWS: usize = 30;

/// The limits of one file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limits {
    pub file_bytes: usize,
    /// Lines below the header, and tickets or seats after ranges are expanded.
    pub lines: usize,
    /// Cells of all sheets that are read, including empty ones.
    pub cells: usize,
    /// Memory for the file's content. A workbook may unpack to half of it.
    pub memory_bytes: usize,
}

impl Limits {
    /// A list of tickets that is sent to a node.
    pub const TICKET_UPLOAD: Limits =
        Limits { file_bytes: 2 << 20, lines: 10_000, cells: 500_000, memory_bytes: 64 << 20 };
    /// A seating plan that is sent to a node.
    pub const PLAN_UPLOAD: Limits =
        Limits { file_bytes: 5 << 20, lines: 100_000, cells: 1_000_000, memory_bytes: 96 << 20 };
    /// A file that `holdfast import` reads on the seller's own machine.
    pub const LOCAL: Limits =
        Limits { file_bytes: 256 << 20, lines: 1_000_000, cells: 32_000_000, memory_bytes: 2 << 30 };

    pub(crate) fn check_file(&self, bytes: &[u8]) -> Result<(), ParseError> {
        if bytes.len() <= self.file_bytes {
            return Ok(());
        }
        let (size, limit) = (bytes.len().div_ceil(1 << 20), self.file_bytes.div_ceil(1 << 20));
        Err(ParseError::too_large(format!("The file has {size} MB, and at most {limit} MB are read")))
    }
}

/// What a file has cost so far.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Budget {
    pub(crate) limits: Limits,
    cells: usize,
    memory_bytes: usize,
    seats: usize,
}

impl Budget {
    pub(crate) fn new(limits: Limits) -> Budget {
        Budget { limits, cells: 0, memory_bytes: 0, seats: 0 }
    }

    pub(crate) fn charge_memory(&mut self, bytes: usize) -> Result<(), ParseError> {
        self.memory_bytes = self.memory_bytes.saturating_add(bytes);
        if self.memory_bytes <= self.limits.memory_bytes {
            return Ok(());
        }
        let limit = self.limits.memory_bytes >> 20;
        Err(ParseError::too_large(format!("The content of the file takes more than {limit} MB. Split it into several")))
    }

    /// Charges cells without their texts.
    pub(super) fn charge_cells(&mut self, count: usize) -> Result<(), ParseError> {
        self.cells = self.cells.saturating_add(count);
        if self.cells > self.limits.cells {
            let limit = self.limits.cells;
            return Err(ParseError::too_large(format!(
                "The file has more than {limit} cells. Delete the columns that are not needed, or split it into several"
            )));
        }
        self.charge_memory(count * CELL_BYTES)
    }

    /// Charges the text of one cell.
    pub(super) fn charge_text(&mut self, line: u64, text: &str) -> Result<(), ParseError> {
        if text.len() > CELL_CHARS_MAX && text.chars().count() > CELL_CHARS_MAX {
            return Err(ParseError::too_large(format!(
                "Line {line} has a cell of more than {CELL_CHARS_MAX} characters"
            )));
        }
        self.charge_memory(text.len())
    }

    /// Charges the tickets or seats of one line, each of which keeps `bytes_each` in memory.
    pub(crate) fn charge_seats(&mut self, line: u64, count: usize, bytes_each: usize) -> Result<(), ParseError> {
        self.seats = self.seats.saturating_add(count);
        if self.seats > self.limits.lines {
            let limit = self.limits.lines;
            return Err(ParseError::too_large(format!(
                "With line {line} the file has more than {limit} seats or tickets, and at most {limit} are read at once"
            )));
        }
        self.charge_memory(count.saturating_mul(bytes_each))
    }

    /// Checks the number of rows of a sheet whose header is not known yet.
    pub(super) fn check_rows(&self, rows: usize) -> Result<(), ParseError> {
        self.check_lines(rows.saturating_sub(HEADER_ROWS))
    }

    /// Checks the number of lines below the header.
    pub(crate) fn check_lines(&self, lines: usize) -> Result<(), ParseError> {
        let limit = self.limits.lines;
        if lines <= limit {
            return Ok(());
        }
        Err(ParseError::too_large(format!(
            "The file has more than {limit} lines, and at most {limit} are read at once"
        )))
    }
}

pub(super) fn too_wide(line: u64) -> ParseError {
    ParseError::too_large(format!("Line {line} has more than {COLUMNS_MAX} columns"))
}
