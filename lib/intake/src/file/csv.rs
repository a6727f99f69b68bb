//! Parses delimited text (CSV), and detects its delimiter.

use ::csv::{ReaderBuilder, StringRecord};

use super::budget::{Budget, CELL_CHARS_MAX, COLUMNS_MAX, too_wide};
use super::columns::Column;
use super::sheet::{Cell, Row, Sheet};
use crate::ParseError;
use crate::text::clipped;

/// The supported delimiters. The comma comes last, because it also occurs in prices.
const MARKS: [u8; 4] = *b";\t|,";
/// The number of lines that are sampled to detect the delimiter.
const SAMPLE_LINES: usize = 40;

pub(super) fn read(text: &str, mut budget: Budget) -> Result<Sheet, ParseError> {
    let mut text = text.replace("\r\n", "\n").replace('\r', "\n");
    let mark = match named_mark(&text) {
        Some((mark, length)) => {
            // The line stays, empty, so that those after it keep their number.
            text.replace_range(..length, "");
            mark
        }
        None => likely_mark(&text),
    };
    let text = without_gaps(&text, mark);
    let mut kept = Vec::new();
    for (row, is_too_wide) in rows(&text, mark) {
        if is_too_wide {
            return Err(too_wide(row.line));
        }
        budget.charge_cells(row.cells.len())?;
        if !row.is_empty() {
            budget.check_rows(kept.len() + 1)?;
            row.cells.iter().try_for_each(|cell| budget.charge_text(row.line, cell.text()))?;
            kept.push(row);
        }
    }
    Ok(Sheet { is_split_by_commas: mark == b',', ..Sheet::new(kept, budget) })
}

/// Returns the delimiter that a first line such as `sep=;` names, and that line's length. Excel writes and reads it.
fn named_mark(text: &str) -> Option<(u8, usize)> {
    let first = text.lines().next()?;
    let named =
        first.trim_matches('"').strip_prefix("sep=").or_else(|| first.trim_matches('"').strip_prefix("SEP="))?;
    match named.as_bytes() {
        [mark] if mark.is_ascii_punctuation() || *mark == b'\t' => Some((*mark, first.len())),
        _ => None,
    }
}

/// Returns the delimiter with which the most columns are recognised. Ties go to the one that gives all lines the same
/// number of columns, and then to the one that gives the most columns.
fn likely_mark(text: &str) -> u8 {
    let end = text.match_indices('\n').nth(SAMPLE_LINES).map_or(text.len(), |(at, _)| at);
    let score = |mark: u8| {
        let rows: Vec<Row> = rows(&text[..end], mark).take(SAMPLE_LINES).map(|(row, _)| row).collect();
        let known = |row: &Row| row.cells.iter().filter(|cell| Column::of_header(cell.text()).is_some()).count();
        let widths = || rows.iter().map(|row| row.cells.len());
        let is_even = widths().max() > Some(1) && widths().max() == widths().min();
        (rows.iter().map(known).max(), is_even, widths().max())
    };
    // The first wins a tie.
    MARKS.into_iter().rev().max_by_key(|mark| score(*mark)).unwrap_or(b',')
}

/// Returns `text` without the spaces before a quoted field: `a, "b, c"` has two fields.
fn without_gaps(text: &str, mark: u8) -> String {
    let ends = ['\n', char::from(mark)];
    let (mut kept, mut rest) = (String::with_capacity(text.len()), text);
    loop {
        let field = rest.trim_start_matches(' ');
        let mut begun = quoted_length(rest);
        if let Some(length) = quoted_length(field).filter(|_| field.len() < rest.len()) {
            let after = field[length..].trim_start_matches(' ');
            if after.is_empty() || after.starts_with(ends) {
                (rest, begun) = (field, Some(length));
            }
        }
        let begun = begun.unwrap_or(0);
        let Some(end) = rest[begun..].find(ends) else {
            kept.push_str(rest);
            return kept;
        };
        // Both ends are one byte long.
        let (field, next) = rest.split_at(begun + end + 1);
        kept.push_str(field);
        rest = next;
    }
}

/// Returns the length of a quoted field, up to its closing quote. A doubled quote is an escaped one.
fn quoted_length(text: &str) -> Option<usize> {
    let mut at = usize::from(text.starts_with('"'));
    while at > 0 {
        let closing = at + text[at..].find('"')?;
        if !text[closing + 1..].starts_with('"') {
            return Some(closing + 1);
        }
        at = closing + 2;
    }
    None
}

/// Returns the rows one by one, each with its first [`COLUMNS_MAX`] cells and with whether it has a value after them.
fn rows(text: &str, mark: u8) -> impl Iterator<Item = (Row, bool)> {
    let mut reader =
        ReaderBuilder::new().has_headers(false).flexible(true).delimiter(mark).from_reader(text.as_bytes());
    let (mut record, mut line, mut counted, mut widest) = (StringRecord::new(), 1, 0, None);
    std::iter::from_fn(move || {
        let start = byte(reader.position());
        // The text is UTF-8 and in memory, so reading it cannot fail.
        if !reader.read_record(&mut record).unwrap_or(false) {
            return None;
        }
        // The reader skips empty lines before a record, and includes them in its position.
        let skipped = text[start..].bytes().take_while(|byte| *byte == b'\n').count();
        line += lines(&text[counted..start + skipped]);
        counted = start + skipped;
        let end = byte(reader.position());
        let width = record.len().min(widest.unwrap_or(usize::MAX));
        widest = widest.max(Some(record.len()));
        let broken = unclosed(&record, mark, width, &text[counted..end], line);
        // An unclosed quote turns the rest of the file into one field. The row reports that cause, not the length.
        let cell = |field: &str| if broken.is_some() { clipped(field, CELL_CHARS_MAX - 1) } else { field.to_string() };
        let cells = record.iter().take(COLUMNS_MAX).map(cell).map(Cell::Text).collect();
        let is_too_wide = record.iter().skip(COLUMNS_MAX).any(|field| !field.trim().is_empty());
        Some((Row { line, cells, broken }, is_too_wide))
    })
}

fn byte(position: &::csv::Position) -> usize {
    usize::try_from(position.byte()).expect("the text is in memory")
}

fn lines(text: &str) -> u64 {
    text.bytes().filter(|byte| *byte == b'\n').count() as u64
}

/// Returns a note if a quotation mark is not closed in its line, and so turns several lines into one field.
///
/// A second stray mark can close the first. Then text follows it, or both their lines have the `width` of a whole row.
fn unclosed(record: &StringRecord, mark: u8, width: usize, raw: &str, line: u64) -> Option<String> {
    let mark = char::from(mark);
    let ends_field =
        |after: &str| after.trim_start_matches(' ').chars().next().is_none_or(|it| it == mark || it == '\n');
    let spans = |(_, field): &(usize, &str)| field.trim_end().contains('\n') && field.contains(mark);
    let joins_rows = |(at, field): (usize, &str)| {
        let marks = |part: Option<&str>| part.unwrap_or_default().matches(mark).count();
        let (first, last) = (marks(field.split('\n').next()), marks(field.rsplit('\n').next()));
        at + 1 + first >= width && last + record.len() - at >= width
    };
    let spanning = || record.iter().enumerate().filter(spans);
    let swallows = spanning().next().is_some()
        && (spanning().any(joins_rows) || !raw.split('"').step_by(2).skip(1).all(ends_field));
    let is_odd =
        raw.contains('\n') && raw.matches('"').count() % 2 == 1 && record.iter().any(|field| field.contains('\n'));
    let last = line + lines(raw.trim_end());
    (is_odd || swallows)
        .then(|| format!("A quotation mark is not closed, so the lines {line} to {last} cannot be told apart"))
}

#[cfg(test)]
mod tests {
    use super::super::budget::Limits;
    use super::*;

    fn read(text: &str) -> Sheet {
        super::read(text, Budget::new(Limits::TICKET_UPLOAD)).unwrap()
    }

    fn texts(text: &str) -> Vec<(u64, Vec<String>)> {
        let cells = |row: Row| row.cells.iter().map(|cell| cell.text().to_string()).collect();
        read(text).rows.into_iter().map(|row| (row.line, cells(row))).collect()
    }

    #[test]
    fn the_mark_between_columns_is_found() {
        for text in [
            "title,price\n\"A, B\",5\n",
            "title;price\n\"A, B\";5\n",
            "title\tprice\nA, B\t5\n",
            "sep=;\ntitle;price\nA, B;5\n",
            "sep=|\r\ntitle|price\r\nA, B|5",
        ] {
            let rows = texts(text);
            assert_eq!(rows.last().unwrap().1, ["A, B", "5"], "{text}");
        }
        assert_eq!(texts("Konzert;46,19;EUR\nOper;12,50;EUR\n")[0].1, ["Konzert", "46,19", "EUR"]);
    }

    #[test]
    fn blanks_between_fields_do_no_harm() {
        assert_eq!(texts("title, price\n \"A, B\" , 5\n")[1].1, ["A, B ", " 5"]);
        assert_eq!(texts("title, price\na \"b\", \"c\" d\n")[1].1, ["a \"b\"", " \"c\" d"]);
        let nested = "id, title, price\n1, \"Say \"\"hi\"\", twice\", 5\n2, \"open, 6\n";
        assert_eq!(texts(nested)[1].1, ["1", "Say \"hi\", twice", " 5"]);
        assert_eq!(texts(nested)[2].1, ["2", " \"open", " 6"]);
    }

    #[test]
    fn lines_have_the_numbers_of_an_editor() {
        for end in ["\n", "\r\n", "\r"] {
            let text = "sep=,\n\ntitle,price\n\n\n\"a\nb\",1\nc,2\n,\n\nd,3".replace('\n', end);
            let rows = texts(&text);
            assert_eq!(rows.iter().map(|(line, _)| *line).collect::<Vec<_>>(), [3, 6, 8, 11], "{end:?}");
        }
    }

    #[test]
    fn an_open_quotation_mark_is_no_title() {
        let broken = |text: &str| read(text).rows.iter().filter_map(|row| row.broken.clone()).collect::<Vec<_>>();
        assert_eq!(broken("id,title,price\na1,\"Row 1,20\na2,Row 2\",20\n").len(), 1);
        assert!(broken("id,title,price\na1,\"Row 1,20\na2,Row 2,20\na3,Row 3,5\n")[0].contains("2 to 4"));
        assert!(broken("title,price\n\"Two\nlines\",5\n5\" vinyl,6\n").is_empty());
        for lines in [
            "a1,Pit,\"20\na2,Box,30\"\n",
            "a1,Pit,\"20,5\n\"a2,Box,30\n",
            "a1,\"Pit,20\na2\",,\n",
            "a1,\"Pit,20\na2,Box,30\na3,Box,5\"\n",
        ] {
            assert_eq!(broken(&format!("id,title,price\n{lines}")).len(), 1, "{lines}");
        }
    }

    #[test]
    fn a_quoted_cell_can_have_commas_and_line_breaks() {
        for note in ["Step-free, please\nThanks", "One, two, three\n\nSay \"hi\", please"] {
            for at in 0..5 {
                let mut cells = ["1", "2", "3", "4", "5"].map(String::from);
                cells[at] = format!("\"{}\"", note.replace('"', "\"\""));
                let rows = read(&format!("id,title,price,row,seat\r\n{}\r\n6,7,8,9,10\r\n", cells.join(","))).rows;
                assert_eq!((rows.len(), &rows[1].broken, rows[1].cell(at).text()), (3, &None, note), "{at}");
            }
        }
    }
}
