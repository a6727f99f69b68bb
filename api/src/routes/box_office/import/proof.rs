//! Compares a list of sales with the two facts that its organiser knows: the number of tickets, and one barcode.

use holdfast_intake::sales::{Explanations, Proposal};
use holdfast_model::imports::{ImportProof, ImportProposal};
use http::StatusCode;

use crate::wire::error::{ApiError, FieldError};

/// The most columns that a message names.
const NAMED_MAX: usize = 12;

pub fn proposal(
    Proposal { text, columns, states, leave_out, left_out_lines, is_in_cents, barcode_prefix, confirmed, .. }: Proposal,
) -> ImportProposal {
    ImportProposal {
        text,
        columns: columns.into_iter().map(|(field, header)| (field.name().to_string(), header)).collect(),
        states: states.into_iter().map(|(word, status)| (word, status.name().to_string())).collect(),
        leave_out: leave_out.into_iter().collect(),
        leave_out_lines: left_out_lines,
        barcode_prefix,
        cents: is_in_cents.then_some(true),
        confirm: confirmed.into_iter().map(|topic| topic.name().to_string()).collect(),
    }
}

/// `tickets` is `None` for a list with faults. Returns `None` if the request has stated neither fact.
pub fn of(
    (tickets, add_ons): (Option<usize>, usize),
    expected: Option<usize>,
    Explanations { proposals, columns }: Explanations,
    sample: Option<Result<u64, String>>,
) -> Option<ImportProof> {
    if expected.is_none() && sample.is_none() {
        return None;
    }
    let fits = tickets.zip(expected).is_some_and(|(found, expected)| [found, found + add_ons].contains(&expected));
    let count_error = tickets.zip(expected).filter(|_| !fits).map(|(found, expected)| {
        let columns = columns[..columns.len().min(NAMED_MAX)].join("”, “");
        let hint = if columns.is_empty() { columns } else { format!(". These unread columns could explain that: “{columns}”") };
        format!("The number of valid tickets is {found} as the file is read here, and {expected} in your former system{hint}")
    });
    let proposals = proposals.into_iter().filter(|_| !fits).map(proposal).collect();
    // The barcode may be on a line with a fault.
    let sample = sample.filter(|sample| tickets.is_some() || sample.is_ok());
    let (barcode_line, barcode_error) = (sample.clone().and_then(Result::ok), sample.and_then(Result::err));
    Some(ImportProof { tickets, add_ons, count_error, proposals, barcode_line, barcode_error })
}

/// Returns 400 unless both facts fit.
pub fn check(proof: &ImportProof) -> Result<(), ApiError> {
    let count = proof.count_error.clone().map(|message| FieldError::on("expectedTickets", "count_differs", message));
    let barcode =
        proof.barcode_error.clone().map(|message| FieldError::on("sampleBarcode", "barcode_differs", message));
    let errors: Vec<FieldError> = count.into_iter().chain(barcode).collect();
    if errors.is_empty() { Ok(()) } else { Err(ApiError::new(StatusCode::BAD_REQUEST, errors)) }
}
