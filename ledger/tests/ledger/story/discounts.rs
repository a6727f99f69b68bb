//! Discounts in stories. Orders give a code as `code=`.
//!
//! | line | meaning |
//! |---|---|
//! | `ann: discount "Friends" A B percent=20\|amount=5 [currency=…] [limit=N] [until=…] [of=s1] [in=Stalls]` | a discount with its codes; `of` names a date of its production |
//! | `ann: change_discount d1 [limit=N\|none] [until=…\|none]` | changes what is given |
//! | `uses d1`, `discounted o1` | prints the tickets of each code, and the lines of an order |

use holdfast_ledger::command::{Command, DiscountChange};
use holdfast_ledger::entities::{Discount, Reduction};
use holdfast_ledger::id::{DiscountId, OrderId, ShowId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, clock, currency, number, subject};
use super::shows::text;
use super::{DAY_MS, Fallible, Story};

pub const COMMANDS: &[&str] = &["discount", "change_discount"];

pub fn parse<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let limit = arguments.take_key("limit").map(|limit| limit.parse().ok());
    let until_ms = arguments.take_key("until").map(|time| clock(time).ok().map(|ms| DAY_MS + ms));
    let tagged = Default::default();
    if name == "change_discount" {
        let discount = DiscountId(subject(arguments, story)?);
        return Ok(Command::ChangeDiscount { discount, change: DiscountChange { limit, until_ms }, tagged });
    }
    let reduction = match number(arguments, "amount")? {
        Some(amount) => Reduction::Amount { minor: amount * 100, currency: currency(arguments)? },
        None => Reduction::Percent { thousandths: number(arguments, "percent")?.ok_or("how much?")? as u32 * 1_000 },
    };
    let production = match arguments.take_key("of") {
        Some(show) => query::show(story.state(), ShowId(story.names.id(show)?))?.and_then(|show| show.production()),
        None => None,
    };
    let discount = Box::new(Discount {
        name: text(arguments)?,
        reduction,
        limit: limit.flatten(),
        until_ms: until_ms.flatten(),
        production,
        categories: Vec::from_iter(arguments.take_key("in").map(String::from)),
        tagged: Default::default(),
    });
    let codes = std::iter::from_fn(|| arguments.next_pos()).map(Into::into).collect();
    Ok(Command::CreateDiscount { discount, codes, tagged })
}

impl<S: Write> Story<S> {
    pub(super) fn printed_discounts(&self, name: &str, arguments: &mut Arguments) -> Fallible<String> {
        let (state, id) = (self.state(), subject(arguments, self)?);
        let mut printed = Vec::new();
        if name == "uses" {
            let codes = query::discount_codes(state, DiscountId(id))?;
            printed.extend(codes.iter().map(|it| format!("{} has {}", it.code.0, it.taken)));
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
