//! Discounts in stories. Orders give a code as `code=`.
//!
//! | line | meaning |
//! |---|---|
//! | `ann: discount "Friends" A B percent=20\|amount=5 [currency=…] [limit=N] [until=…] [of=s1] [in=Stalls]` | a discount with its codes; `of` names a date of its production |
//! | `ann: change_discount d1 [limit=N\|none] [until=…\|none] [name=…] [percent=…\|amount=…] [of=s1\|all] [in=…\|all]` | changes what is given |
//! | `ann: add_codes d1 A B`, `ann: end_codes d1 A B` | adds or ends codes |
//! | `uses d1`, `discounted o1` | prints the tickets of each code, and the lines of an order |

use holdfast_ledger::command::{CodeChange, Command, DiscountChange, DiscountFields};
use holdfast_ledger::entities::{Discount, Reduction};
use holdfast_ledger::id::{DiscountId, OrderId, ShowId};
use holdfast_ledger::query;
use holdfast_ledger::secret::Secret;
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, clock, currency, number, subject};
use super::shows::text;
use super::{DAY_MS, Fallible, Story};

pub const COMMANDS: &[&str] = &["discount", "change_discount", "add_codes", "end_codes"];

pub fn parse<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let limit = arguments.take_key("limit").map(|limit| limit.parse().ok());
    let until_ms = arguments.take_key("until").map(|time| clock(time).ok().map(|ms| DAY_MS + ms));
    let reduction = match number(arguments, "amount")? {
        Some(amount) => Some(Reduction::Amount { minor: amount * 100, currency: currency(arguments)? }),
        None => number(arguments, "percent")?.map(|percent| Reduction::Percent { thousandths: percent as u32 * 1_000 }),
    };
    let production = match arguments.take_key("of") {
        Some("all") => Some(None),
        Some(show) => Some(query::show(story.state(), ShowId(story.names.id(show)?))?.and_then(|it| it.production())),
        None => None,
    };
    let categories = arguments.take_key("in").map(|name| Vec::from_iter((name != "all").then(|| name.to_string())));
    if name != "discount" {
        let discount = DiscountId(subject(arguments, story)?);
        let codes = match name {
            "add_codes" => Some(CodeChange::Add(codes(arguments))),
            "end_codes" => Some(CodeChange::End(codes(arguments))),
            _ => None,
        };
        let name = arguments.take_key("name").map(String::from);
        let tagged = DiscountFields { name, reduction, production, categories, codes };
        return Ok(Command::ChangeDiscount { discount, change: DiscountChange { limit, until_ms }, tagged });
    }
    let discount = Box::new(Discount {
        name: text(arguments)?,
        reduction: reduction.ok_or("how much?")?,
        limit: limit.flatten(),
        until_ms: until_ms.flatten(),
        production: production.flatten(),
        categories: categories.unwrap_or_default(),
        tagged: Default::default(),
    });
    Ok(Command::CreateDiscount { discount, codes: codes(arguments), tagged: Default::default() })
}

fn codes(arguments: &mut Arguments) -> Vec<Secret> {
    std::iter::from_fn(|| arguments.next_pos()).map(Into::into).collect()
}

impl<S: Write> Story<S> {
    pub(super) fn printed_discounts(&self, name: &str, arguments: &mut Arguments) -> Fallible<String> {
        let (state, id) = (self.state(), subject(arguments, self)?);
        let mut printed = Vec::new();
        if name == "uses" {
            let codes = query::discount_codes(state, DiscountId(id))?;
            for code in codes {
                let ended = if code.tagged.ended.is_some() { " (ended)" } else { "" };
                printed.push(format!("{} has {}{ended}", code.code.0, code.taken));
            }
            return Ok(printed.join(", "));
        }
        let order = query::order(state, OrderId(id))?.ok_or("no such order")?;
        for line in &order.lines {
            let discount =
                order.discount_of(line.ticket).map(|it| format!(" for {} ({})", it.price_before_minor, it.name));
            printed.push(format!(
                "{} {}{}",
                self.names.of(line.ticket.0),
                line.price_minor,
                discount.unwrap_or_default()
            ));
        }
        Ok(format!("{:?}: {}", order.status, printed.join(", ")))
    }
}
