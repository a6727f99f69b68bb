//! What a person should know about lines whose tickets the ledger has already, or that give none.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_intake::sales::left_out_but_known;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Remark {
    AddOn,
    Refunded,
    /// This and those after it are warnings.
    KeepsSeat,
    OtherEmail,
    OtherPrice,
    BarcodeNotAdded,
    PriceName,
    OtherCategory,
}

impl Remark {
    fn words(self, line: u64) -> String {
        match self {
            Remark::AddOn => format!("Add-ons are left out unless a category has their name, as on line {line}"),
            Remark::Refunded => format!("Tickets that were refunded or voided here stay void, as that of line {line}"),
            Remark::KeepsSeat => format!(
                "The ticket of line {line} was imported for another place, and keeps that. Exchange it at the box office"
            ),
            Remark::OtherEmail => format!(
                "The ticket of line {line} has another email address here, and keeps that. To change it, open its order and \
                 choose “Correct the address”"
            ),
            Remark::OtherPrice => format!(
                "The ticket of line {line} was imported with another price, and keeps that. It admits all the same, and the \
                 price only limits what you can refund"
            ),
            Remark::PriceName => format!(
                "The names of prices are not imported, as on line {line}. Such a ticket keeps what was paid, but shows only its \
                 category, and counts against no limit of that price"
            ),
            Remark::OtherCategory => {
                format!("A seat keeps the category that it has in the plan, although line {line} names another")
            }
            Remark::BarcodeNotAdded => {
                format!(
                    "The ticket of line {line} was imported without this barcode, which does not admit. The door finds it by name. \
                     To give it the barcode, undo the earlier import first"
                )
            }
        }
    }
}

/// Each remark with the first line that it applies to.
#[derive(Default)]
pub struct Remarks {
    first_lines: BTreeMap<Remark, u64>,
    /// The first known line that has another buyer, with its name and that of its ticket.
    other_buyer: Option<(u64, String, String)>,
    other_buyer_lines: BTreeSet<u64>,
    /// The lines that are left out, and whose imported tickets stay valid.
    pub left_out_lines: BTreeSet<u64>,
}

impl Remarks {
    pub fn add_if(&mut self, applies: bool, remark: Remark, line: u64) {
        if applies {
            self.first_lines.entry(remark).and_modify(|first| *first = line.min(*first)).or_insert(line);
        }
    }

    pub fn add_other_buyer(&mut self, line: u64, name: &str, before: &str) {
        self.other_buyer_lines.insert(line);
        if self.other_buyer.as_ref().is_none_or(|(first, ..)| line < *first) {
            self.other_buyer = Some((line, name.into(), before.into()));
        }
    }

    /// Adds the remarks about another date.
    pub fn merge(&mut self, other: &Remarks) {
        other.first_lines.iter().for_each(|(remark, line)| self.add_if(true, *remark, *line));
        self.left_out_lines.extend(&other.left_out_lines);
        self.other_buyer_lines.extend(&other.other_buyer_lines);
        if let Some((line, name, before)) = &other.other_buyer {
            self.add_other_buyer(*line, name, before);
        }
    }

    pub fn notes(&self) -> impl Iterator<Item = String> {
        self.first_lines.range(..Remark::KeepsSeat).map(|(remark, line)| remark.words(*line))
    }

    pub fn warnings(&self) -> impl Iterator<Item = String> {
        let other_buyer = self.other_buyer.as_ref().map(|(line, name, before)| {
            let more = match self.other_buyer_lines.len() - 1 {
                0 => String::new(),
                1 => " One more line differs so.".into(),
                more => format!(" {more} more lines differ so."),
            };
            format!(
                "Line {line} is for “{name}”, and counts as a ticket that was imported for “{before}”.{more} If this list \
                 numbers its orders by itself, name its source"
            )
        });
        let others = self.first_lines.range(Remark::KeepsSeat..).map(|(remark, line)| remark.words(*line));
        other_buyer.into_iter().chain(left_out_but_known(&self.left_out_lines)).chain(others)
    }
}
