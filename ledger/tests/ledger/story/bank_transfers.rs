//! Bank transfers in stories. `change_show` takes `transfer=DAYS/PERCENT` or `transfer=none`.
//!
//! | line | meaning |
//! |---|---|
//! | `permit_transfers ann [false]` | an operator's permission |
//! | `ann: bank_account ["IBAN"] [holder=…]` | sets or removes the account |
//! | `bob: by_transfer o1 [name=…] [email=…] [by="200:00:00"]` | the request of a buyer or of staff |
//! | `ann: received s1 o1 "40" [large=true]` | money for an ended order |
//! | `pay_to o1`, `find_transfers ann ["words"]` | prints an order's account, and the open or the matching transfers |

use holdfast_ledger::command::{BankMoneyFields, BankRequest, Command, Edit};
use holdfast_ledger::entities::{BankAccount, BankTerms};
use holdfast_ledger::id::{OrderId, ShowId, UserId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, clock, subject};
use super::shows::text;
use super::{DAY_MS, Fallible, Story};

pub const COMMANDS: &[&str] = &["permit_transfers", "bank_account", "by_transfer", "received"];

pub fn parse<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let tagged = Default::default();
    if name == "bank_account" {
        let holder = arguments.take_key("holder").unwrap_or("Ann's Club").to_string();
        let account = arguments.next_pos().map(|iban| BankAccount { holder, iban: iban.into(), note: String::new() });
        return Ok(Command::SetBankAccount { account: account.map(Box::new), tagged });
    }
    let id = subject(arguments, story)?;
    Ok(match name {
        "permit_transfers" => {
            let bank_transfers = Some(arguments.next_pos() != Some("false"));
            Edit::Organiser { user: UserId(id), approved: None, shows_max: None, bank_transfers }.into_command()
        }
        "by_transfer" => {
            let request = BankRequest {
                name: arguments.take_key("name").unwrap_or_default().into(),
                answers: Vec::new(),
                email: arguments.take_key("email").map(String::from),
                pay_by_ms: arguments.take_key("by").map(clock).transpose()?.map(|ms| DAY_MS + ms),
            };
            Command::RequestBankTransfer { order: OrderId(id), request: Box::new(request), tagged }
        }
        _ => {
            let order = OrderId(subject(arguments, story)?);
            let tagged = BankMoneyFields { large: arguments.take_key("large").map(|_| ()) };
            Command::RecordBankMoney { show: ShowId(id), order, amount: text(arguments)?.parse()?, tagged }
        }
    })
}

/// Reads `7/25`. Any other text is `None`.
pub fn terms(text: &str) -> Option<BankTerms> {
    let (days, percent) = text.split_once('/')?;
    Some(BankTerms { days_to_pay: days.parse().ok()?, percent_max: percent.parse().ok()? })
}

impl<S: Write> Story<S> {
    pub(super) fn printed_bank_transfers(&self, name: &str, arguments: &mut Arguments) -> Fallible<String> {
        let (state, id) = (self.state(), subject(arguments, self)?);
        if name == "pay_to" {
            let order = query::order(state, OrderId(id))?.ok_or("no such order")?;
            return Ok(query::account_to_pay(state, &order)?.map_or("no account".into(), |account| account.iban));
        }
        let found = match arguments.next_pos() {
            Some(words) => {
                let mut search = query::OrderSearch::new(UserId(id), words);
                while !search.prepare(state)? {}
                query::bank_transfers(state, &search, None, 100)?
            }
            None => query::open_bank_transfers(state, UserId(id), None, 100)?,
        };
        let names: Vec<_> = found.rows.iter().map(|(id, _)| self.names.of(id.0)).collect();
        Ok(if names.is_empty() { "none".into() } else { names.join("; ") })
    }
}
