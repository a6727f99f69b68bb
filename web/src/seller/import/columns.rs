//! The table of a file's columns, which both imports show: each with its first values, and what it is read as.

use holdfast_intake::file::columns::Column;
use holdfast_intake::file::tickets::Header;
use holdfast_intake::sales::Field;

/// The choice for a column of a list of sales whose words decide which lines count.
pub const FILTER: &str = "filter";

/// A column of the file, with all that it can be read as.
pub struct ColumnShown {
    pub name: String,
    /// Its first values.
    pub values: String,
    /// The form's field that selects the meaning of the column.
    pub field: String,
    pub options: Vec<ColumnOption>,
}

pub struct ColumnOption {
    pub name: &'static str,
    pub label: &'static str,
    pub is_chosen: bool,
}

/// Returns the form's field for the column at a position.
pub fn field_of(at: usize) -> String {
    format!("column{at}")
}

impl ColumnShown {
    pub fn of_tickets(at: usize, header: Header, has_remarks: bool) -> ColumnShown {
        let option =
            |it: Column| ColumnOption { name: it.name(), label: it.label(), is_chosen: header.column == Some(it) };
        let is_offered = |it: &Column| has_remarks || !matches!(it, Column::FaceValue | Column::Note);
        let options = Column::of_tickets().filter(is_offered).map(option).collect();
        ColumnShown { name: header.name, values: header.values.join(" · "), field: field_of(at), options }
    }

    pub fn of_sales(at: usize, name: String, values: &[String], field: Option<Field>, is_filter: bool) -> ColumnShown {
        let option = |it: Field| ColumnOption { name: it.name(), label: it.label(), is_chosen: field == Some(it) };
        let filter = ColumnOption { name: FILTER, label: "Decides which lines count", is_chosen: is_filter };
        let options = Field::all().map(option).chain([filter]).collect();
        ColumnShown { name, values: values.join(" · "), field: field_of(at), options }
    }

    pub fn chosen(&self) -> &str {
        self.options.iter().find(|option| option.is_chosen).map_or("", |option| option.name)
    }
}
