//! Shrinks a failed walk, and prints it with the names that a story would use.

use std::fmt::Write as _;

use holdfast_ledger::command::{Actor, Submitted};
use holdfast_ledger::outcome::Settled;
use holdfast_ledger::storage::tables::Table;

use super::plan::{Manner, Move, Plan};
use super::tally::Tally;
use super::walk::{START_MS, Walk};
use super::world::{Key, World};

/// A command that a walk has sent.
pub struct Line {
    index: u64,
    time_ms: u64,
    pub submitted: Submitted,
    /// `None` if the ledger has not finished its entry.
    pub settled: Option<Settled>,
}

impl Line {
    pub fn new(index: u64, time_ms: u64, submitted: &Submitted) -> Line {
        Line { index, time_ms, submitted: submitted.clone(), settled: None }
    }
}

pub struct Failure {
    pub message: String,
    /// The index of the last move that was played.
    pub index: u64,
    pub lines: Vec<Line>,
    pub world: Box<World>,
}

impl Failure {
    /// Returns the first words of the message, without ids and numbers.
    pub fn kind(&self) -> String {
        let words = self.message.split_whitespace().filter(|word| !word.contains(|it: char| it.is_ascii_digit()));
        words.take(6).collect::<Vec<_>>().join(" ")
    }

    /// Leaves out ever shorter runs of moves while the walk fails in the same way, and returns its transcript.
    pub fn shrunk(self, plan: &Plan) -> String {
        let kind = self.kind();
        let fails =
            |moves: &[Move]| Walk::new(plan, &mut Tally::default()).run(moves).err().filter(|it| it.kind() == kind);
        let mut moves: Vec<Move> = plan.moves.iter().copied().filter(|it| it.index <= self.index).collect();
        let mut failure = self;
        let mut length = moves.len().div_ceil(2);
        while length > 0 {
            let before = moves.len();
            for start in (0..moves.len()).step_by(length).rev() {
                let rest = [&moves[..start], &moves[moves.len().min(start + length)..]].concat();
                if let Some(shorter) = fails(&rest) {
                    (moves, failure) = (rest, shorter);
                }
            }
            if length > 1 || moves.len() == before {
                length /= 2;
            }
        }
        for at in 0..moves.len() {
            let mut plainer = moves.clone();
            plainer[at].manner = Manner::Plain;
            if let Some(simpler) = fails(&plainer) {
                (moves, failure) = (plainer, simpler);
            }
        }
        format!("# Topics: {}\n{}", plan.topics.join(", "), failure.transcript())
    }

    fn transcript(&self) -> String {
        let mut text = String::new();
        let (mut index, mut time_ms) = (0, START_MS);
        for line in &self.lines {
            if line.time_ms > time_ms + 1_000 {
                writeln!(text, "advance {}s", (line.time_ms - time_ms) / 1_000).unwrap();
            }
            let caller = match (&line.submitted.actor, line.submitted.actor.user()) {
                (_, Some(user)) => format!("{user}: "),
                (Actor::System, _) => String::new(),
                (Actor::Service(service), _) => format!("{service:?}: ").to_lowercase(),
                _ => "nobody: ".into(),
            };
            let outcome = match &line.settled {
                Some(Ok(reply)) => format!("{reply:?}"),
                Some(Err(refusal)) => format!("refused: {}", refusal.code()),
                None => "no outcome".into(),
            };
            let joint = if line.index == index { "  and " } else { "" };
            writeln!(
                text,
                "{joint}{caller}{}  # {outcome}",
                without_defaults(&format!("{:?}", line.submitted.command))
            )
            .unwrap();
            (index, time_ms) = (line.index, line.time_ms);
        }
        self.with_names(text + &self.message)
    }

    fn with_names(&self, mut text: String) -> String {
        let prefixes = [
            (Table::Users, "u"),
            (Table::Shows, "s"),
            (Table::Categories, "c"),
            (Table::Tickets, "t"),
            (Table::Orders, "o"),
            (Table::Payments, "p"),
            (Table::Refunds, "f"),
            (Table::Transfers, "x"),
            (Table::Resales, "y"),
            (Table::Gates, "g"),
        ];
        for (table, prefix) in prefixes {
            for (number, (key, _)) in (1..).zip(self.world.raw_rows(table)) {
                text = text.replace(&Key(key).last().to_string(), &format!("{prefix}{number}"));
            }
        }
        text
    }
}

/// Removes the fields without a value from a printed command.
fn without_defaults(command: &str) -> String {
    let is_empty = |field: &&str| [": None", ": \"\"", ": []", ": false"].iter().any(|end| field.ends_with(end));
    let fields: Vec<_> = command.split(", ").filter(|field| field.contains('{') || !is_empty(field)).collect();
    fields.join(", ").replace(", tagged: NoFields([])", "")
}
