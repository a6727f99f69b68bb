//! The commands about the rules of prices in stories.
//!
//! | line | meaning |
//! |---|---|
//! | `ann: priced s1 "Floor" "Early:10 limit=2" price=20 [id=c1] [capacity=N] [days=2+3\|none] [entry="60+30"] [tax=N] [code_only=true] [all=true] [later="s2:60"]` | a new or changed category. A price also takes `from=`, `until=`, `code=`, `concession=`, `follows=`, `set=` and `was=`; the tax is in thousandths of a percent. |
//! | `prices s1` | prints the categories, with times in hours |
//! | `slots s1` | prints the times of the slots, and the end of the sale |
//! | `bob: parties s1 "c1 Early -" "c2 -" [code=…]` | one order: each category, and a price for each ticket; `-` names none |
//! | `bob: coded_seat t1 named=Fans code=…` | a seat at a price with a code |

use holdfast_ledger::command::{
    Command, Dates, NewCategory, Party, Preference, PriceTerms, PricedCategory, Seen, Wanted, WantedSeat,
};
use holdfast_ledger::entities::{Days, Slot, TaxRate};
use holdfast_ledger::id::{CategoryId, ShowId, TicketId};
use holdfast_ledger::money::Decimal;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::Write;
use holdfast_ledger::version::Feature;

use super::arguments::{Arguments, clock, subject};
use super::describe::time;
use super::shows::text;
use super::{DAY_MS, Fallible, Story};

/// Reads a command about the rules of prices; `None` for any other.
pub fn command<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Option<Command>> {
    Ok(Some(match name {
        "priced" => {
            let category = arguments.take_key("id").map(|name| story.names.id(name)).transpose()?.map(CategoryId);
            let show = ShowId(subject(arguments, story)?);
            let dates = if arguments.take_key("all").is_some() { Dates::All } else { Dates::One };
            let mut command = priced(arguments)?.command(show, category, dates, Feature::PriceRules.since());
            if let Command::PutTaggedCategory { tagged, .. } = &mut command
                && let Some((date, minutes)) = arguments.take_key("later").and_then(|it| it.split_once(':'))
            {
                tagged.later_starts = Some([(ShowId(story.names.id(date)?), minutes.parse()?)].into());
            }
            command
        }
        "parties" => {
            let (show, mut parties) = (ShowId(subject(arguments, story)?), Vec::new());
            while let Some(words) = arguments.next_pos() {
                parties.push(party(show, words, story)?);
            }
            Command::PlaceParties { parties, code: arguments.take_key("code").map(Into::into) }
        }
        "coded_seat" => {
            let wanted = Wanted { ticket: TicketId(subject(arguments, story)?), seen: Seen::Nothing };
            let seats = vec![WantedSeat { wanted, price_name: arguments.take_key("named").map(String::from) }];
            Command::PlaceCodedSeats { seats, code: arguments.take_key("code").ok_or("with which code?")?.into() }
        }
        _ => return Ok(None),
    }))
}

fn priced(arguments: &mut Arguments) -> Fallible<PricedCategory> {
    let (name, mut prices, mut terms) = (text(arguments)?, Vec::new(), Vec::new());
    while let Some(words) = arguments.next_pos() {
        let (named, its_terms) = price(words)?;
        prices.push(named);
        terms.push(its_terms);
    }
    let price = arguments.take_key("price").ok_or("at which price?")?.parse()?;
    let capacity = arguments.take_key("capacity").map(str::parse).transpose()?;
    let times = arguments.take_key("entry").map(entry).transpose()?.flatten();
    Ok(PricedCategory {
        new: NewCategory { name, price, prices, capacity, by_name_only: false },
        tax_rate: TaxRate(arguments.take_key("tax").unwrap_or("0").parse()?),
        code_only: arguments.take_key("code_only") == Some("true"),
        terms,
        days: arguments.take_key("days").map(days).transpose()?.flatten(),
        add_on: Default::default(),
        slot: times.map(|(after, minutes)| Slot { after, minutes, is_closed: false }),
    })
}

/// Reads `60+30`, the minutes from the start of the show and the length of a slot, or `none`.
pub fn entry(text: &str) -> Fallible<Option<(u32, u32)>> {
    let Some((after, minutes)) = text.split_once('+') else { return Ok(None) };
    Ok(Some((after.parse()?, minutes.parse()?)))
}

/// Reads `2+3`, `none` for an add-on, or `all`.
pub fn days(text: &str) -> Fallible<Option<Days>> {
    Ok(match text {
        "all" => None,
        "none" => Some(Days::NONE),
        _ => Some(Days::of(text.split('+').map(str::parse).collect::<Result<Vec<_>, _>>()?).ok_or("no such day")?),
    })
}

fn price(words: &str) -> Fallible<((String, Decimal), PriceTerms)> {
    let mut words = words.split(' ');
    let (name, amount) = words.next().and_then(|first| first.split_once(':')).ok_or("a price is NAME:AMOUNT")?;
    let mut terms = PriceTerms::default();
    for word in words {
        match word.split_once('=') {
            Some(("from", time)) => terms.rules.from_ms = Some(DAY_MS + clock(time)?),
            Some(("until", time)) => terms.rules.until_ms = Some(DAY_MS + clock(time)?),
            Some(("limit", limit)) => terms.rules.limit = Some(limit.parse()?),
            Some(("code", code)) => terms.rules.code = Some(code.into()),
            Some(("concession", _)) => terms.rules.tagged.by_name_only = Some(()),
            Some(("from_follows", follows)) => terms.rules.tagged.from_follows_start = Some(follows.parse()?),
            Some(("follows", follows)) => terms.rules.tagged.follows_start = Some(follows.parse()?),
            Some(("set", of)) => terms.rules.tagged.set_of = Some(of.parse()?),
            Some(("was", name)) => terms.previous_name = Some(name.into()),
            _ => return Err(format!("no rule of a price: {word}").into()),
        }
    }
    Ok(((name.into(), amount.parse()?), terms))
}

fn party<S: Write>(show: ShowId, words: &str, story: &Story<S>) -> Fallible<Party> {
    let (category, prices) = words.split_once(' ').ok_or("a party is a category and its prices")?;
    Ok(Party {
        show,
        quantity: prices.split(' ').count() as u32,
        preference: Preference::Categories(vec![CategoryId(story.names.id(category)?)]),
        price_max: None,
        price_names: prices.split(' ').filter(|name| *name != "-").map(String::from).collect(),
    })
}

impl<S: Write> Story<S> {
    pub(super) fn printed_slots(&self, arguments: &mut Arguments) -> Fallible<String> {
        let show = query::show(self.state(), ShowId(subject(arguments, self)?))?.ok_or("no such show")?;
        let mut lines = Vec::new();
        for (_, category) in query::categories(self.state(), &show)? {
            let Some(span) = category.slot.map(|slot| show.slot_span(slot)) else { continue };
            let stock = if category.is_closed() { "closed".into() } else { format!("{} free", category.stock.free) };
            lines.push(format!("{}: {} to {}, {stock}", category.name, time(span.start), time(span.end)));
        }
        lines.push(format!("the sale ends at {}", time(show.sale_ends_ms())));
        Ok(lines.join("\n"))
    }

    pub(super) fn printed_prices(&self, arguments: &mut Arguments) -> Fallible<String> {
        let show = query::show(self.state(), ShowId(subject(arguments, self)?))?.ok_or("no such show")?;
        let mut lines = Vec::new();
        for (_, category) in query::categories(self.state(), &show)? {
            let mut line = format!("{} {}, tax {}", category.name, category.price_minor, category.tax_rate);
            for price in category.prices {
                let until = price.rules.until_ms.map(|ms| format!(" until {}", (ms - DAY_MS) / 3_600_000));
                line += &format!(
                    "; {} {}{}, {} taken",
                    price.name,
                    price.price_minor,
                    until.unwrap_or_default(),
                    price.taken
                );
            }
            lines.push(line);
        }
        Ok(lines.join("\n"))
    }
}
