//! The parsers that are fuzzed. Besides not panicking, each target asserts what must hold for an accepted input.

mod manifests;
mod peers;
mod plans;
mod tickets;
mod typed;

/// Whether an input was accepted, or why it was rejected.
pub type Outcome = Result<(), String>;

#[derive(Clone, Copy)]
pub struct Target {
    pub name: &'static str,
    /// Returns valid inputs.
    pub seeds: fn() -> Vec<Vec<u8>>,
    /// Words of the format, with `¦` between them.
    pub tokens: &'static str,
    pub run: fn(&[u8]) -> Outcome,
}

pub const TARGETS: [Target; 10] = [
    tickets::CSV,
    tickets::WORKBOOK,
    plans::PLAN,
    typed::PRICE,
    typed::DATE,
    typed::TICKET_CODE,
    peers::PEER_FRAME,
    peers::LOG_ENTRY,
    manifests::SNAPSHOT,
    manifests::BACKUP,
];

/// Tokens for binary formats: lengths, flags and tags.
const BINARY: &str = "\0¦\u{1}¦\0\0\0\0¦\u{1}\0\0\0¦\u{1}\0\0\0\0\0\0\0a¦\u{2}\0\0\0\0\0\0\0..¦/¦é";

fn bytes_of(texts: &[&str]) -> Vec<Vec<u8>> {
    texts.iter().map(|text| text.as_bytes().to_vec()).collect()
}

fn reason(error: impl ToString) -> String {
    error.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_target_accepts_its_seeds_and_rejects_an_empty_input() {
        for Target { name, seeds, run, .. } in TARGETS {
            let seeds = seeds();
            assert!(!seeds.is_empty() && run(&[]).is_err(), "{name}");
            for (number, seed) in seeds.iter().enumerate() {
                assert_eq!(run(seed), Ok(()), "seed {number} of {name}");
            }
        }
    }
}
