//! A sign that a list of sales is misread, and the choices that answer it.

use super::fields::Field;
use super::status::Status;

/// The subject of a doubt. A user who has checked it confirms it by its name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Topic {
    /// Only the expected number of tickets settles it.
    Count,
    Barcode,
    Name,
    Date,
    Seat,
    Category,
    Price,
    /// Whether lines without a price were free.
    Free,
    /// Whether amounts are in cents.
    Unit,
    /// Columns that would give errors, or a table with other columns, which are not read.
    Columns,
    /// Whether new tickets are those of an earlier import.
    New,
}

/// Each topic with its name, the field of a request that settles it, and what its confirmation says.
const TOPICS: [(Topic, &str, &str, &str); 11] = [
    (Topic::Count, "count", "expectedTickets", ""),
    (Topic::Barcode, "barcode", "sampleBarcode", "The printed tickets have no other barcodes."),
    (Topic::Name, "name", "columns.name", "No other column names the holders."),
    (Topic::Date, "date", "columns.starts_at", "No other column names the dates."),
    (Topic::Seat, "seat", "columns.seat", "The list names no other seats."),
    (Topic::Category, "category", "columns.category", "No other column names the categories."),
    (Topic::Price, "price", "columns.price", "The prices are right as they are read."),
    (Topic::Free, "free", "confirm", "The tickets without a price were free."),
    (Topic::Unit, "unit", "cents", "The amounts are not in cents."),
    (Topic::Columns, "columns", "confirm", "The list is right without the part that is not read."),
    (Topic::New, "new", "confirm", "The new tickets are others than those that were imported before."),
];

impl Topic {
    /// Returns those that a user can confirm.
    pub fn all() -> impl Iterator<Item = Topic> {
        TOPICS.iter().map(|(topic, ..)| *topic).filter(|topic| *topic != Topic::Count)
    }

    pub fn of_name(name: &str) -> Option<Topic> {
        Topic::all().find(|topic| topic.name() == name)
    }

    pub fn name(self) -> &'static str {
        TOPICS[self as usize].1
    }

    /// Returns the field of a request that settles a doubt.
    pub fn field(self) -> &'static str {
        TOPICS[self as usize].2
    }

    /// Returns what a user says by confirming it.
    pub fn statement(self) -> &'static str {
        TOPICS[self as usize].3
    }
}

/// Choices to add to those by which a list is read.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Proposal {
    /// What it assumes, in sentences.
    pub text: String,
    pub columns: Vec<(Field, String)>,
    pub states: Vec<(String, Status)>,
    pub leave_out: Vec<(String, Vec<String>)>,
    pub left_out_lines: Vec<u64>,
    pub is_in_cents: bool,
    pub barcode_prefix: Option<String>,
    pub confirmed: Vec<Topic>,
    /// Higher for a less likely one.
    pub(super) cost: usize,
}

impl Proposal {
    pub(super) fn reading(text: String, columns: Vec<(Field, String)>) -> Proposal {
        Proposal { text, columns, ..Proposal::default() }
    }
}

/// The result of a search for readings with the expected number of tickets.
#[derive(Debug, Default)]
pub struct Explanations {
    /// The likeliest first.
    pub proposals: Vec<Proposal>,
    /// The unread columns that could change the number.
    pub columns: Vec<String>,
}

/// A question that stops an import until it is answered.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Doubt {
    pub topic: Topic,
    pub text: String,
    /// Each settles it. The likeliest is first, and the last changes nothing. Empty for [`Topic::Count`].
    pub answers: Vec<Proposal>,
}

impl Doubt {
    pub fn new(topic: Topic, text: String, mut answers: Vec<Proposal>) -> Doubt {
        answers.extend((topic != Topic::Count).then(|| Proposal::reading(topic.statement().into(), Vec::new())));
        answers.iter_mut().for_each(|answer| answer.confirmed = vec![topic]);
        Doubt { topic, text, answers }
    }
}
