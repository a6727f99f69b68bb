//! The commands about productions in stories. They also take the details of `create_show`, and `city=…`.
//!
//! | line | meaning |
//! |---|---|
//! | `ann: add_date s1 starts="21:00:00" [hours=N]` | a draft like `s1` in its production; `hours` is its length |
//! | `ann: change_show s1 [all=true] [other=true] [correction=true] [overwrites=true] [address=…] [rate=N] [capacity=N\|none] [clocks="26:00:00 60"] [hours=N] …` | new details; `other`: buyers get something else |
//! | `ann: category_on_dates s1 "Stalls" price=20 [id=c1] …` | `category` for all coming dates |
//! | `ann: move_seats s1 c2 "0" "1"` | moves these segments |
//! | `ann: delete_show s1`, `ann: delete_category s1 c1 [all=true]` | deletions |

use holdfast_ledger::command::{ChangeFields, Command, DateDetails, PricedCategory, ShowChange};
use holdfast_ledger::entities::{ClockChange, NewClock, Show};
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, clock, number, subject};
use super::shows::{details, flag, new_category};
use super::{DAY_MS, Fallible, Story};

pub const COMMANDS: &[&str] =
    &["add_date", "change_show", "category_on_dates", "delete_show", "delete_category", "move_seats"];

pub fn parse<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let (show, all_dates) = (ShowId(subject(arguments, story)?), flag(arguments, "all"));
    let row = query::show(story.state(), show)?.ok_or("no such show");
    Ok(match name {
        "add_date" => {
            let row = row?;
            let date = DateDetails { production: row.production(), ..date(&row, arguments)? };
            Command::CreateDate { date: Box::new(date), currency: row.currency }
        }
        "change_show" => {
            let change =
                ShowChange { date: date(&row?, arguments)?, is_other_event: flag(arguments, "other"), terms: None };
            let (change, tax_rate) = (Box::new(change), arguments.take_key("rate").map(str::parse).transpose()?);
            match (ChangeFields {
                tax_rate,
                is_correction: flag(arguments, "correction").then_some(()),
                times_in_zone: None,
                questions: None,
                overwrites: flag(arguments, "overwrites").then_some(()),
                sale_has_followed: None,
                capacity: arguments.take_key("capacity").map(|number| number.parse().ok()),
                bank_transfer: arguments.take_key("transfer").map(super::bank_transfers::terms),
                clock: arguments.take_key("clocks").map(clock_change).transpose()?,
            }) {
                tagged if tagged == ChangeFields::default() => {
                    Command::ChangeShow { show, version: None, change, all_dates }
                }
                tagged => Command::ChangeTaggedShow { show, version: None, change, all_dates, tagged },
            }
        }
        "category_on_dates" => {
            let category = arguments.take_key("id").map(|name| story.names.id(name)).transpose()?.map(CategoryId);
            let priced = Box::new(PricedCategory::plain(new_category(arguments)?));
            Command::PutCategoryOnDates { show, category, priced }
        }
        "move_seats" => {
            let category = CategoryId(subject(arguments, story)?);
            let segments = std::iter::from_fn(|| arguments.next_pos()).map(str::parse).collect::<Result<_, _>>()?;
            Command::MoveSeats { show, category, segments, tagged: Default::default() }
        }
        "delete_show" => Command::DeleteShow { show },
        _ => Command::DeleteCategory { show, category: CategoryId(subject(arguments, story)?), all_dates },
    })
}

/// Reads the time at which the venue's clocks change, and the minutes by which they go forward.
fn clock_change(text: &str) -> Fallible<NewClock> {
    let (at, minutes) = text.split_once(' ').ok_or("when, and by how much?")?;
    let change = ClockChange { at_ms: DAY_MS + clock(at)?, forward_minutes: minutes.parse()? };
    Ok(NewClock { change: Some(change), ..NewClock::default() })
}

fn date(show: &Show, arguments: &mut Arguments) -> Fallible<DateDetails> {
    let (details, mut extras) = (*details(show.details.clone(), arguments)?, show.extras.clone());
    extras.ends_ms = number(arguments, "hours")?.map(|hours| details.starts_ms + hours * 3_600_000).or(extras.ends_ms);
    extras.address = arguments.take_key("address").map_or(extras.address, String::from);
    Ok(DateDetails { details, extras, production: None })
}
