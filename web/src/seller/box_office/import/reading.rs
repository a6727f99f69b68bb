//! How the page reads a list of sales: what each column is, and what its words mean. The form holds these choices, and
//! a scanned barcode or an accepted proposal changes them.

use std::collections::BTreeMap;

use holdfast_intake::ParseError;
use holdfast_intake::file::Limits;
use holdfast_intake::file::columns::Column;
use holdfast_intake::sales::{Field, OTHER_WORDS, Options, Status, Table, Topic};
use holdfast_ledger::identity::normalised;
use holdfast_ledger::money::Currency;
use holdfast_model::imports::ImportProposal;
use serde_json::{Value, json};
use xxhash_rust::xxh3::xxh3_64;

use crate::seller::import::columns::{ColumnShown, FILTER, field_of};
use crate::seller::import::posted_file;
use crate::ui::form::{FILE, Form};

/// A posted form, in bytes: it has the largest file in base64.
const FORM_BYTES_MAX: usize = 7 << 20;
/// The meaning of a word whose lines give no ticket. Others are the name of a state, or the id of a category or a date.
const LEAVE_OUT: &str = "out";
const CATEGORY: Field = Field::Shared(Column::Category);
const DATE: Field = Field::Shared(Column::StartsAt);
const EVENT: Field = Field::Shared(Column::EventName);

pub type ImportForm = Form<FORM_BYTES_MAX>;

/// Returns the scanned barcode, or else a mark if the tickets have none. Empty without an answer.
pub fn barcode_answer(form: &ImportForm) -> &str {
    if form.get("sampleBarcode").is_empty() { form.get("noBarcodes") } else { form.get("sampleBarcode") }
}

/// The id and the name of each category of the date, and of each date of its production.
pub struct Names {
    pub categories: Vec<(String, String)>,
    pub dates: Vec<(String, String)>,
}

/// Something that the user has said about the whole list, and can take back.
pub struct Statement {
    pub field: String,
    pub label: String,
}

/// Returns the form's field for a topic that the user has confirmed.
fn sure_field(topic: Topic) -> String {
    format!("sure-{}", topic.name())
}

/// A column whose words each have a choice.
pub struct WordsShown {
    pub column: String,
    pub words: Vec<WordShown>,
    pub has_dates: bool,
}

impl WordsShown {
    /// Returns whether the page shows it although the list has no faults. Dates that can be read need no choice.
    pub fn is_needed(&self) -> bool {
        !self.has_dates || self.words.iter().any(|word| !word.chosen.is_empty())
    }
}

pub struct WordShown {
    pub label: String,
    /// Its number of lines, in words. Empty if they were not counted.
    pub lines: String,
    pub field: String,
    /// Each with its value in the form, and its label. The value is empty for what applies without a choice.
    pub options: Vec<(String, String)>,
    pub chosen: String,
}

#[derive(Default)]
pub struct Reading {
    pub columns: Vec<ColumnShown>,
    pub words: Vec<WordsShown>,
    /// Identifies the columns, so that choices for one sheet or header are not applied to another.
    pub shape: String,
    pub sheet: String,
    pub sheets: Vec<String>,
    pub header_line: u64,
    /// The numbers of the lines that are left out, as the form has them.
    pub lines: String,
    /// The column that has the scanned barcode.
    pub sample_column: Option<String>,
    /// The column that is read as barcodes.
    pub barcode_column: Option<String>,
    pub has_names: bool,
    pub barcode_prefix: String,
    pub statements: Vec<Statement>,
    /// The members of the API's request that say all this.
    pub members: Value,
}

/// The user's choices for the columns of a table.
#[derive(Default)]
struct Choices {
    fields: Vec<Option<Field>>,
    /// The unread columns whose words decide which lines count.
    filters: Vec<usize>,
    /// By column and word. The dates have a number of their own, because their column can name categories too.
    meanings: BTreeMap<(usize, String), String>,
    lines: String,
    is_in_cents: bool,
    barcode_prefix: String,
    confirmed: Vec<Topic>,
}

impl Choices {
    fn of(form: &ImportForm, table: &Table, is_posted: bool) -> Choices {
        let (usual, lines) = (table.usual(), form.get("lines").to_string());
        if !is_posted {
            return Choices { fields: usual, lines, ..Choices::default() };
        }
        let meaning = |(name, value): &(String, String)| {
            let at = name.strip_prefix("word")?.split_once('-')?.0.parse().ok()?;
            value.split_once(':').map(|(meaning, word)| ((at, word.to_string()), meaning.to_string()))
        };
        Choices {
            fields: (0..usual.len()).map(|at| Field::of_name(form.get(&field_of(at)))).collect(),
            filters: (0..usual.len()).filter(|at| form.get(&field_of(*at)) == FILTER).collect(),
            meanings: form.fields().iter().filter_map(meaning).collect(),
            lines,
            barcode_prefix: form.get("barcodePrefix").to_string(),
            is_in_cents: !form.get("cents").is_empty(),
            confirmed: Topic::all().filter(|topic| !form.get(&sure_field(*topic)).is_empty()).collect(),
        }
    }

    fn at(&self, field: Field) -> Option<usize> {
        self.fields.iter().position(|other| other.is_some_and(|it| it.is(field)))
    }

    /// Reads a field from one column, or from none.
    fn set(&mut self, field: Field, column: Option<usize>) {
        for (at, own) in self.fields.iter_mut().enumerate() {
            *own = if column == Some(at) { Some(field) } else { own.filter(|other| *other != field) };
        }
    }

    fn accept(&mut self, table: &Table, proposal: ImportProposal) {
        for (field, header) in
            proposal.columns.iter().filter_map(|(name, header)| Some((Field::of_name(name)?, header)))
        {
            self.set(field, table.position(header).filter(|_| !header.is_empty()));
        }
        for at in [self.at(Field::Status), self.at(Field::Cancelled)].into_iter().flatten() {
            self.meanings.extend(proposal.states.iter().map(|(word, state)| ((at, word.clone()), state.clone())));
        }
        if let Some(prefix) = &proposal.barcode_prefix {
            self.barcode_prefix.clone_from(prefix);
        }
        self.is_in_cents |= proposal.cents == Some(true);
        self.confirmed.extend(proposal.confirm.iter().filter_map(|name| Topic::of_name(name)));
        for (at, words) in
            proposal.leave_out.into_iter().filter_map(|(header, words)| Some((table.position(&header)?, words)))
        {
            self.filters.push(at);
            self.meanings.extend(words.into_iter().map(|word| ((at, word), LEAVE_OUT.to_string())));
        }
        let lines = proposal.leave_out_lines.iter().map(u64::to_string);
        self.lines =
            Vec::from_iter(Some(self.lines.clone()).filter(|it| !it.is_empty()).into_iter().chain(lines)).join(", ");
    }

    /// Returns what the user has confirmed: the columns from which a topic is read, or that it has none.
    fn statement(&self, table: &Table, topic: Topic) -> String {
        let family = match topic {
            Topic::Barcode => Field::Barcode,
            Topic::Name => Field::Name,
            Topic::Date => DATE,
            Topic::Seat => Field::Shared(Column::Seat),
            Topic::Category => CATEGORY,
            Topic::Price => Field::Shared(Column::Price),
            _ => return topic.statement().into(),
        };
        let is_of = |field: &Field| field.family().is(family) || (topic == Topic::Price && *field == Field::Deduction);
        let column = |(at, field): (usize, &Option<Field>)| {
            field.filter(is_of).map(|field| format!("{}: “{}”.", field.label(), table.reference(at)))
        };
        let columns: Vec<String> = self.fields.iter().enumerate().filter_map(column).collect();
        if columns.is_empty() { topic.statement().into() } else { columns.join(" ") }
    }

    fn meaning(&self, at: usize, word: &str) -> &str {
        let of = |word: &str| self.meanings.get(&(at, word.to_string()));
        of(word).or_else(|| of(OTHER_WORDS).filter(|_| !word.is_empty())).map_or("", String::as_str)
    }
}

/// Returns what a word can mean, each meaning with its label. An empty meaning applies without a choice.
fn meanings(field: Option<Field>, header: &str, word: &str, names: &Names) -> Vec<(String, String)> {
    let categories = &names.categories;
    let pair = |meaning: &str, label: &str| (meaning.to_string(), label.to_string());
    match field {
        Some(field @ (Field::Status | Field::Cancelled)) => {
            let usual = Status::of_value(word, field, header);
            let states = Status::ALL.iter().filter(|(status, ..)| word.is_empty() || *status != Status::OfOrder);
            let states =
                states.map(|(status, name, label)| pair(if usual == Some(*status) { "" } else { name }, label));
            usual.is_none().then(|| pair("", "Choose …")).into_iter().chain(states).collect()
        }
        Some(CATEGORY) => {
            let named =
                categories.iter().find(|(_, name)| categories.len() == 1 || normalised(name) == normalised(word));
            let all = categories.iter().map(|it| pair(if named == Some(it) { "" } else { &it.0 }, &it.1));
            let usual = named.is_none().then(|| pair("", "Not chosen"));
            usual.into_iter().chain(all).chain([pair(LEAVE_OUT, "No ticket: leave out")]).collect()
        }
        Some(DATE) => {
            let dates = names.dates.iter().cloned();
            [pair("", "As it is written")]
                .into_iter()
                .chain(dates)
                .chain([pair(LEAVE_OUT, "No ticket: leave out")])
                .collect()
        }
        _ => vec![pair("", "Import"), pair(LEAVE_OUT, "Leave out")],
    }
}

impl Reading {
    /// The API says why a file cannot be read.
    pub fn of(form: &ImportForm, currency: Currency, names: &Names) -> Reading {
        let given = |name: &str| Some(form.get(name).to_string()).filter(|value| !value.is_empty());
        let options = Options {
            // Pasted lines are Unicode already.
            encoding: given("encoding").filter(|_| !form.get(FILE).is_empty()),
            sheet: given("sheet"),
            header_line: form.get("headerLine").parse().ok(),
            sample_barcode: given("sampleBarcode"),
            ..Options::default()
        };
        let table = posted_file(form).and_then(|bytes| Table::open(&bytes, currency, &options, Limits::PLAN_UPLOAD));
        table.and_then(|table| Reading::of_table(form, &table, names)).unwrap_or_else(|_| Reading {
            members: json!({ "sheet": options.sheet, "headerLine": options.header_line }),
            ..Reading::default()
        })
    }

    fn of_table(form: &ImportForm, table: &Table, names: &Names) -> Result<Reading, ParseError> {
        let (sheet, sheets) = table.sheets();
        let shape =
            format!("{:x}", xxh3_64(format!("{sheet}/{}/{}", table.header_line(), table.usual().len()).as_bytes()));
        let is_posted = form.get("columns") == shape;
        let mut choices = Choices::of(form, table, is_posted);
        if let Ok(proposal) = serde_json::from_str(form.get("proposal")) {
            choices.accept(table, proposal);
        }
        let sample = Some(form.get("sampleBarcode")).filter(|sample| !sample.is_empty());
        let found = sample
            .and_then(|sample| table.barcode_column(&choices.fields, &format!("{}{sample}", choices.barcode_prefix)));
        // An answer changes the columns once, so that the user can overrule it.
        let is_new = !is_posted || form.get("answered") != barcode_answer(form);
        if is_new && (found.is_some() || (sample.is_none() && !barcode_answer(form).is_empty())) {
            for field in [Field::Barcode, Field::Barcodes] {
                choices.set(field, found.filter(|(_, own)| *own == field).map(|(at, _)| at));
            }
        }
        let (fields, mut options) = table.choose(&choices.fields)?;
        choices.fields = fields;
        choices.filters.retain(|at| choices.fields[*at].is_none());
        // Otherwise the API would take the column that the user has overruled.
        if found.is_some_and(|(at, field)| choices.at(field) != Some(at)) {
            options.columns.retain(|(field, _)| *field != Field::Barcode);
            options
                .columns
                .push((Field::Barcode, choices.at(Field::Barcode).map(|at| table.reference(at)).unwrap_or_default()));
        }
        let column = |(at, field): (usize, &Option<Field>)| {
            let values = table.values(at);
            let is_shown = !table.name(at).is_empty() || !values.is_empty();
            is_shown
                .then(|| ColumnShown::of_sales(at, table.reference(at), &values, *field, choices.filters.contains(&at)))
        };
        let mut reading = Reading {
            columns: choices.fields.iter().enumerate().filter_map(column).collect(),
            shape,
            sheet: sheet.into(),
            sheets: sheets.to_vec(),
            header_line: table.header_line(),
            lines: choices.lines.clone(),
            barcode_prefix: choices.barcode_prefix.clone(),
            sample_column: found.map(|(at, _)| table.reference(at)),
            barcode_column: choices.at(Field::Barcodes).or(choices.at(Field::Barcode)).map(|at| table.reference(at)),
            has_names: choices.fields.iter().flatten().any(|field| field.family() == Field::Name),
            ..Reading::default()
        };
        let lines = choices.lines.split([',', ';', ' ']).filter(|line| !line.is_empty());
        let columns: Value = options.columns.iter().map(|(field, header)| (field.name(), header.as_str())).collect();
        reading.members = json!({
            "columns": columns, "sheet": options.sheet, "headerLine": options.header_line, "leaveOutLines": Vec::from_iter(lines),
        });
        reading.add_words(table, &choices, names);
        reading.add_statements(table, &choices);
        Ok(reading)
    }

    fn add_statements(&mut self, table: &Table, choices: &Choices) {
        let confirmed: Vec<Topic> = Topic::all().filter(|topic| choices.confirmed.contains(topic)).collect();
        self.members["confirm"] = confirmed.iter().map(|topic| topic.name()).collect();
        self.members["cents"] = choices.is_in_cents.into();
        self.members["barcodePrefix"] = json!(Some(&choices.barcode_prefix).filter(|it| !it.is_empty()));
        let statement = |topic: Topic| match topic {
            Topic::Unit if choices.is_in_cents => {
                Statement { field: "cents".into(), label: "The amounts are in cents.".into() }
            }
            topic => Statement { field: sure_field(topic), label: choices.statement(table, topic) },
        };
        let has_unit = confirmed.contains(&Topic::Unit);
        let topics = confirmed.into_iter().chain((choices.is_in_cents && !has_unit).then_some(Topic::Unit));
        self.statements = topics.map(statement).collect();
    }

    /// Adds the columns whose words the user can give a meaning.
    fn add_words(&mut self, table: &Table, choices: &Choices, names: &Names) {
        let categories = &names.categories;
        let any_word = || vec![(String::new(), 0), (OTHER_WORDS.into(), 0)];
        for (at, field) in choices.fields.iter().copied().enumerate() {
            let field = field.map(|field| if field.is(CATEGORY) { CATEGORY } else { field });
            if !matches!(field, Some(Field::Status | Field::Cancelled | CATEGORY | EVENT))
                && !choices.filters.contains(&at)
            {
                continue;
            }
            let mut words = table.words(at, None).unwrap_or_else(any_word);
            // A yes, a no or a day needs no choice.
            words.retain(|(word, _)| {
                let is_chosen = word.is_empty() && !choices.meaning(at, word).is_empty();
                field != Some(Field::Cancelled) || is_chosen || Status::of_value(word, Field::Cancelled, "").is_none()
            });
            let is_plain =
                words.len() == 1 && (field == Some(EVENT) || (field == Some(CATEGORY) && categories.len() == 1));
            if !words.is_empty() && !is_plain {
                self.add_column((at, field), table.reference(at), words, choices, names);
            }
        }
        let time = choices.at(Field::Shared(Column::StartsTime));
        if let Some((at, words)) = choices.at(DATE).and_then(|at| Some((at, table.words(at, time)?))) {
            self.add_column((choices.fields.len() + 1, Some(DATE)), table.reference(at), words, choices, names);
        }
        let is_place = |field: &Field| field.is(CATEGORY) || field.family() == Field::Shared(Column::Seat);
        let has_place = choices.fields.iter().flatten().any(is_place);
        if !has_place && categories.len() > 1 {
            let place = (choices.fields.len(), Some(CATEGORY));
            self.add_column(place, String::new(), vec![(String::new(), 0)], choices, names);
        }
    }

    /// An empty `column` stands for the category of a list that names none.
    fn add_column(
        &mut self,
        (at, field): (usize, Option<Field>),
        column: String,
        words: Vec<(String, usize)>,
        choices: &Choices,
        names: &Names,
    ) {
        let (mut shown, has_dates) = (Vec::new(), field == Some(DATE));
        // A day with its time is in no single column.
        let is_one_column =
            !column.is_empty() && !(has_dates && choices.at(Field::Shared(Column::StartsTime)).is_some());
        for (index, (word, lines)) in words.into_iter().enumerate() {
            let mut options = meanings(field, &column, &word, names);
            options.retain(|(meaning, _)| meaning != LEAVE_OUT || is_one_column);
            let chosen = Some(choices.meaning(at, &word)).filter(|it| options.iter().any(|(meaning, _)| meaning == it));
            let chosen = chosen.unwrap_or_default();
            match (chosen, names.categories.iter().find(|(id, _)| id == chosen)) {
                ("", _) => {}
                (LEAVE_OUT, _) => {
                    let words = &mut self.members["leaveOut"][&column];
                    *words = words.as_array().into_iter().flatten().cloned().chain([json!(word)]).collect();
                }
                (id, _) if has_dates => self.members["dates"][&word] = json!(id),
                (_, Some((_, name))) => self.members["categories"][&word] = json!(name),
                (state, None) => self.members["states"][&word] = json!(state),
            }
            let value = |meaning: &str| if meaning.is_empty() { String::new() } else { format!("{meaning}:{word}") };
            shown.push(WordShown {
                label: match word.as_str() {
                    "" if column.is_empty() => "All lines".into(),
                    "" => "(empty)".into(),
                    OTHER_WORDS if lines == 0 => "(any other value)".into(),
                    word => word.into(),
                },
                lines: match lines {
                    0 => String::new(),
                    1 => "1 line".into(),
                    lines => format!("{lines} lines"),
                },
                field: format!("word{at}-{index}"),
                chosen: value(chosen),
                options: options.into_iter().map(|(meaning, label)| (value(&meaning), label)).collect(),
            });
        }
        self.words.push(WordsShown { column, words: shown, has_dates });
    }

    /// Returns the fields that the form sends if the user changes nothing.
    pub fn fields(&self) -> impl Iterator<Item = (&str, &str)> {
        let columns = self.columns.iter().map(|column| (column.field.as_str(), column.chosen()));
        let words = self.words.iter().flat_map(|column| &column.words);
        columns
            .chain(words.map(|word| (word.field.as_str(), word.chosen.as_str())))
            .chain(self.statements.iter().map(|it| (it.field.as_str(), "yes")))
            .chain([("lines", self.lines.as_str()), ("barcodePrefix", self.barcode_prefix.as_str())])
    }
}
