//! Reports of services that the network holds back until newer ones have arrived.

use super::rpc::HttpCall;

/// The reports that wait, each with the number of newer ones that still come first.
#[derive(Default)]
pub struct LateReports(Vec<(HttpCall, u32)>);

impl LateReports {
    /// Holds a report back until `newer` reports about the same thing have overtaken it.
    pub fn hold(&mut self, report: HttpCall, newer: u32) {
        self.0.push((report, newer));
    }

    /// Counts a report that has arrived, and returns those that are due after it.
    pub fn overtake(&mut self, report: &HttpCall) -> Vec<HttpCall> {
        let is_due = |(late, newer): &mut (HttpCall, u32)| {
            *newer -= u32::from(subject(late).eq(subject(report)));
            *newer == 0
        };
        self.0.extract_if(.., is_due).map(|(late, _)| late).collect()
    }
}

/// Returns the part of a report's path that names its payment, its charge or its kind.
fn subject(call: &HttpCall) -> impl Iterator<Item = &str> {
    call.path.split('/').take(5)
}
