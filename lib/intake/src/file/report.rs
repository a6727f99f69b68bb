//! The result of an import, or of its check, line by line. A fault that many lines share is reported once.

use serde_json::Value;

/// Up to this many lines with one fault are listed one by one.
const SINGLE_MAX: usize = 3;

/// Details by which people tell tickets apart, besides the title.
const DETAILS: [&str; 7] = ["price", "eventName", "venue", "section", "row", "seat", "startsAt"];

/// A fault of one line.
#[derive(Debug, Clone)]
pub struct Wrong {
    pub line: u64,
    /// The column or field, if the fault is of one.
    pub field: String,
    pub code: String,
    pub message: String,
}

/// The results of a file's lines, counted.
#[derive(Debug, Default)]
pub struct Report {
    /// New on sale.
    pub created: u64,
    /// Known already, and changed to what the file has.
    pub changed: u64,
    /// Known already with other details, and left as they are.
    pub differing: u64,
    /// Known already, with all that the file has.
    pub unchanged: u64,
    /// Of those that are known already with other details, those that seem to be other tickets with the same id.
    pub replaced: u64,
    /// Of those that are known already, off sale. They stay so.
    pub off_sale: u64,
    /// Of all that are not rejected, those whose sale has ended: nobody can buy them.
    pub ended: u64,
    pub wrong: Vec<Wrong>,
}

impl Report {
    /// Adds the response of `POST /api/tickets/bulk` for one line.
    pub fn add(&mut self, line: u64, response: &Value) {
        let is = |name: &str| response[name].as_bool() == Some(true);
        if let Some(errors) = response["errors"].as_array() {
            let text = |error: &Value, name: &str| error[name].as_str().unwrap_or_default().to_string();
            self.wrong.extend(errors.iter().map(|error| Wrong {
                line,
                field: text(error, "field").replace("faceValue", "face value"),
                code: text(error, "code"),
                message: text(error, "message"),
            }));
            return;
        }
        let is_known = response["id"].is_string() && !is("created");
        let changes: Vec<&str> =
            response["changes"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
        match (is_known, !changes.is_empty()) {
            (false, _) => self.created += 1,
            (true, false) => self.unchanged += 1,
            (true, true) if is("updated") => self.changed += 1,
            (true, true) => self.differing += 1,
        }
        let details = changes.iter().filter(|change| DETAILS.contains(*change)).count();
        self.replaced += u64::from(is_known && changes.contains(&"title") && details > 1);
        self.off_sale += u64::from(is_known && response["status"] == "withdrawn");
        self.ended += u64::from(is("saleEnded"));
    }

    /// Returns a warning if tickets of an earlier file seem to have the ids of this one.
    pub fn warning(&self) -> Option<String> {
        let message = format!(
            "Known tickets that differ from their lines in title and place: {}. If they are others, the lines need new ids",
            self.replaced
        );
        (self.replaced > 0).then_some(message)
    }

    /// Lines that were rejected.
    pub fn refused(&self) -> u64 {
        let mut lines: Vec<u64> = self.wrong.iter().map(|wrong| wrong.line).collect();
        lines.sort_unstable();
        lines.dedup();
        lines.len() as u64
    }
}

/// A fault, and the lines that have it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Shared {
    pub lines: Vec<u64>,
    pub code: String,
    /// Of the first of these lines.
    pub message: String,
}

/// Groups faults by kind, in the order of their first lines.
pub fn shared(wrong: &[Wrong]) -> Vec<Shared> {
    let mut kinds: Vec<Vec<&Wrong>> = Vec::new();
    let mut places = std::collections::HashMap::new();
    for fault in wrong {
        let place = *places.entry((&fault.field, &fault.code)).or_insert(kinds.len());
        if place == kinds.len() {
            kinds.push(Vec::new());
        }
        // The seats of one line often share its fault.
        if kinds[place].last().is_none_or(|last| (last.line, &last.message) != (fault.line, &fault.message)) {
            kinds[place].push(fault);
        }
    }
    let message = |fault: &Wrong| match fault.field.as_str() {
        "" => fault.message.clone(),
        field => format!("{field}: {}", fault.message),
    };
    let mut told: Vec<Shared> = Vec::new();
    for faults in kinds {
        let code = || faults[0].code.clone();
        if faults.len() > SINGLE_MAX {
            told.push(Shared {
                lines: faults.iter().map(|fault| fault.line).collect(),
                code: code(),
                message: message(faults[0]),
            });
        } else {
            told.extend(faults.iter().map(|fault| Shared {
                lines: vec![fault.line],
                code: code(),
                message: message(fault),
            }));
        }
    }
    told.sort_by_key(|shared| shared.lines[0]);
    told
}

impl Shared {
    /// Returns the lines in words: `line 3`, `lines 2 to 501`, `lines 2, 5, 9 and 40 more`.
    pub fn place(&self) -> String {
        const NAMED: usize = 5;
        let mut lines = self.lines.clone();
        lines.sort_unstable();
        lines.dedup();
        let (first, last) = (lines[0], lines[lines.len() - 1]);
        let is_run = last - first == lines.len() as u64 - 1;
        match lines.len() {
            1 => format!("line {first}"),
            _ if is_run => format!("lines {first} to {last}"),
            count => {
                let named: Vec<String> = lines.iter().take(NAMED).map(u64::to_string).collect();
                let more = if count > NAMED { format!(" and {} more", count - NAMED) } else { String::new() };
                format!("lines {}{more}", named.join(", "))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn each_line_is_counted_by_its_response() {
        let mut report = Report::default();
        for (line, response) in [
            json!({"id": "1", "created": true, "saleEnded": true}),
            json!({"checked": true}),
            json!({"id": "2", "created": false}),
            json!({"id": "2", "created": false, "status": "withdrawn"}),
            json!({"id": "3", "created": false, "changes": ["price"]}),
            json!({"id": "3", "created": false, "changes": ["price"], "updated": true}),
            json!({"errors": [{"message": "no", "field": "title"}, {"message": "no", "field": "price"}]}),
        ]
        .iter()
        .enumerate()
        {
            report.add(line as u64, response);
        }
        let counts =
            [report.created, report.unchanged, report.off_sale, report.differing, report.changed, report.refused()];
        assert_eq!((counts, report.ended), ([2, 2, 1, 1, 1, 1], 1));
        assert_eq!(report.warning(), None);
    }

    #[test]
    fn a_ticket_of_another_file_with_the_same_id_is_noticed() {
        let warned = |changes: &[&str]| {
            let mut report = Report::default();
            report.add(2, &json!({"id": "1", "created": false, "changes": changes}));
            report.warning().is_some()
        };
        assert!(warned(&["title", "price", "startsAt"]) && warned(&["title", "row", "seat"]));
        for corrected in [&["price"][..], &["title", "eventName"], &["row", "seat"], &["title", "startsAt", "timeZone"]]
        {
            assert!(!warned(corrected), "{corrected:?}");
        }
    }

    #[test]
    fn a_shared_fault_is_told_once() {
        let wrong = |line: u64, code: &str| Wrong {
            line,
            field: "price".into(),
            code: code.into(),
            message: format!("bad on {line}"),
        };
        let mut all: Vec<Wrong> = (2..=501).map(|line| wrong(line, "invalid")).collect();
        all.extend([wrong(502, "too_large"), wrong(502, "too_large")]);
        let told = shared(&all);
        assert_eq!(told.len(), 2);
        assert_eq!((told[0].place().as_str(), told[0].message.as_str()), ("lines 2 to 501", "price: bad on 2"));
        assert_eq!(told[1].place(), "line 502");
        assert_eq!(
            Shared { lines: vec![2, 4, 6, 8, 10, 12], ..Shared::default() }.place(),
            "lines 2, 4, 6, 8, 10 and 1 more"
        );
    }
}
