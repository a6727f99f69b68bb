//! Seasons in stories. They are called `season1`, `season2` …
//!
//! | line | meaning |
//! |---|---|
//! | `ann: season "2027" "s1 s2" "Main Adult 100 [limit=N] [code=X]" … [id=season1] [version=N] [renews=season1\|s1 until="30:00:00"]` | a new or changed season |
//! | `ann: delete_season season1` | its deletion |
//! | `bob: season_order season1 t1 "c2 Child" [total=…] [code=…] [replace=true] [renews=o1]` | seats and standing places, by default at the price Adult |
//! | `ann: issue_season season1 cash t1 [email=…] [renews=o1] [despite="t1 t2"]` | the same at the counter. `issue`, `exchange` and `import_orders` also take `despite` |
//! | `bob: new_card o1 [seat=N]`, `ann: message_holders season1 "Hello" [invite=true]` | a card; a message |
//! | `season_map season1`, `holders season1 [of=renewals]`, `renewals o1` | prints the state |
//! | `cards o1` | prints what each card that the order ever had does at each date's door |

use holdfast_ledger::command::{Command, NewSeason, NewSeasonPrice, SeasonIssue, SeasonOrder, SeasonPlace};
use holdfast_ledger::entities::{BLOCK_SEGMENTS, Holders, PriceRules, Renews};
use holdfast_ledger::id::{CategoryId, OrderId, SeasonId, ShowId, TicketId};
use holdfast_ledger::outcome::SeasonRefusal;
use holdfast_ledger::query::{self, HeldSeat};
use holdfast_ledger::secret::Secret;
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, clock, number, subject};
use super::box_office::method;
use super::describe::{money, optional, time, words};
use super::names::Names;
use super::show_views::{joined, row_of_seats};
use super::shows::{flag, text, with_price};
use super::{DAY_MS, Fallible, Story};

pub const COMMANDS: &[&str] =
    &["season", "delete_season", "season_order", "issue_season", "new_card", "message_holders"];

pub fn parse<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let (tagged, version) = (Default::default(), number(arguments, "version")?);
    if name == "season" {
        let season = arguments.take_key("id").map(|name| story.names.id(name)).transpose()?.map(SeasonId);
        return Ok(Command::PutSeason { season, version, new: Box::new(new_season(arguments, story)?), tagged });
    }
    let id = subject(arguments, story)?;
    let season = SeasonId(id);
    Ok(match name {
        "delete_season" => Command::DeleteSeason { season, version, tagged },
        "new_card" => Command::ReplaceCard {
            order: OrderId(id),
            seat: number(arguments, "seat")?.unwrap_or(1) as u32 - 1,
            tagged,
        },
        "message_holders" => {
            Command::MessageHolders { season, invites: flag(arguments, "invite"), message: text(arguments)?, tagged }
        }
        "season_order" => {
            let (code, replaces) = (arguments.take_key("code").map(Into::into), flag(arguments, "replace"));
            Command::PlaceSeasonOrder { order: order(season, arguments, story)?, code, replaces, tagged }
        }
        _ => {
            let issue = SeasonIssue {
                email: arguments.take_key("email").map(String::from),
                despite_renewal: despite(arguments, story)?.unwrap_or_default(),
                method: method(arguments)?,
                name: String::new(),
            };
            Command::IssueSeason { order: order(season, arguments, story)?, issue: Box::new(issue), tagged }
        }
    })
}

/// Reads the seats that staff take from holders who can still renew them.
pub fn despite<S: Write>(arguments: &mut Arguments, story: &Story<S>) -> Fallible<Option<Vec<TicketId>>> {
    let ids = |names: &str| names.split(' ').map(|name| story.names.id(name).map(TicketId)).collect();
    arguments.take_key("despite").map(ids).transpose()
}

fn new_season<S: Write>(arguments: &mut Arguments, story: &Story<S>) -> Fallible<NewSeason> {
    let renews = match arguments.take_key("renews").zip(arguments.take_key("until")) {
        Some((name, until)) => {
            let id = story.names.id(name)?;
            let holders =
                if name.starts_with("season") { Holders::OfSeason(SeasonId(id)) } else { Holders::OfDate(ShowId(id)) };
            Some(Renews { holders, until_ms: DAY_MS + clock(until)? })
        }
        None => None,
    };
    let name = text(arguments)?;
    let dates =
        text(arguments)?.split_whitespace().map(|name| story.names.id(name).map(ShowId)).collect::<Fallible<_>>()?;
    let prices = std::iter::from_fn(|| arguments.next_pos()).map(price).collect::<Fallible<_>>()?;
    Ok(NewSeason { name, dates, prices, renews })
}

fn price(words: &str) -> Fallible<NewSeasonPrice> {
    let [category, name, total, rules @ ..] = &Vec::from_iter(words.split(' '))[..] else {
        return Err("no price".into());
    };
    let rule = |key: &str| rules.iter().find_map(|rule| rule.strip_prefix(key));
    let (limit, code) = (rule("limit=").map(str::parse).transpose()?, rule("code=").map(Into::into));
    let rules = PriceRules { limit, code, ..PriceRules::default() };
    Ok(NewSeasonPrice { category: category.to_string(), name: name.to_string(), total: total.parse()?, rules })
}

fn order<S: Write>(season: SeasonId, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Box<SeasonOrder>> {
    let renews = arguments.take_key("renews").map(|name| story.names.id(name)).transpose()?.map(OrderId);
    let total = arguments.take_key("total").map(str::parse).transpose()?;
    let seat = |words| -> Fallible<_> {
        let (name, price_name) = with_price(words, Some("Adult"));
        let id = story.names.id(name)?;
        let place =
            if name.starts_with('c') { SeasonPlace::Standing(CategoryId(id)) } else { SeasonPlace::Seat(TicketId(id)) };
        Ok((place, price_name.unwrap_or_default()))
    };
    let seats = std::iter::from_fn(|| arguments.next_pos()).map(seat).collect::<Fallible<_>>()?;
    Ok(Box::new(SeasonOrder { season, seats, total, renews, seed: Secret([7; 16]) }))
}

impl<S: Write> Story<S> {
    pub(super) fn printed_season(&self, name: &str, arguments: &mut Arguments) -> Fallible<String> {
        let (state, id) = (self.state(), subject(arguments, self)?);
        let now_ms = state.meta().now_ms;
        if name == "cards" {
            return self.cards(OrderId(id));
        }
        if name == "renewals" {
            let order = query::order(state, OrderId(id))?.ok_or("no such order")?;
            let lines = query::renewals(state, (OrderId(id), &order), now_ms)?.into_iter().map(|renewal| {
                let seats = renewal.seats.iter().map(|(seat, ticket, category)| {
                    let place = ticket.map(|id| id.0).or(category.map(|id| id.0));
                    self.held_seat(seat) + &optional("is", place.map(|id| self.names.of(id)))
                });
                format!("{} until {}: {}", self.names.of(renewal.season.0), time(renewal.until_ms), joined(seats, ", "))
            });
            return Ok(joined(lines, "\n"));
        }
        let dates = query::season(state, SeasonId(id), now_ms)?.ok_or("no such season")?;
        if name == "holders" {
            let earlier = arguments.take_key("of").and(dates.season.renews).map(|renews| renews.holders);
            let page =
                query::season_holders(state, dates.id, earlier.unwrap_or(Holders::OfSeason(dates.id)), None, 100)?;
            let lines = page.rows.iter().map(|(id, _, seats)| {
                format!("{}: {}", self.names.of(id.0), joined(seats.iter().map(|seat| self.held_seat(seat)), ", "))
            });
            return Ok(joined(lines, "; "));
        }
        let (first, _) = dates.coming_shows().next().ok_or("no date is coming")?;
        let differences = dates.coming[1..].iter().map(|date| query::plan_differences(state, &dates, *date, 0));
        let differences = differences.collect::<Result<Vec<_>, _>>()?;
        let mut rows = query::segments(state, first, None, None, BLOCK_SEGMENTS as usize)?.rows;
        let mut segments = Vec::from_iter(rows.iter().map(|row| (row.number, row.segment)));
        query::SeasonMap::new(&dates, &differences).keep_free(state, &mut segments)?;
        rows.iter_mut().zip(segments).for_each(|(row, (_, segment))| row.segment = segment);
        Ok(joined(rows.iter().map(row_of_seats), " | "))
    }

    fn held_seat(&self, seat: &HeldSeat) -> String {
        let place = seat.labels.as_ref().map_or(seat.category.clone(), |labels| labels.concat());
        place + &optional("renewed by", seat.renewed_by.map(|order| self.names.of(order.0)))
    }

    fn cards(&self, id: OrderId) -> Fallible<String> {
        let (state, mut lines) = (self.state(), Vec::new());
        let order = query::order(state, id)?.ok_or("no such order")?;
        let season = order.season().ok_or("no season order")?;
        for (number, seat) in (1..).zip(&season.seats) {
            for (draw, card) in (1..).zip(&seat.cards) {
                let mut doors = Vec::new();
                for date in &season.dates {
                    let code = query::code_of_card(state, *date, &card.text())?.ok_or("a card is unknown")?;
                    let told = query::validity(state, code)?.map_or_else(words, |_| self.names.of(code.ticket.0));
                    doors.push(format!("{} {told}", self.names.of(date.0)));
                }
                lines.push(format!("seat {number}, card {draw}: {}", doors.join(", ")));
            }
        }
        Ok(joined(lines.into_iter(), "\n"))
    }
}

impl Names {
    pub(super) fn season_refusal(&self, refusal: &SeasonRefusal) -> String {
        use SeasonRefusal::*;
        match refusal {
            TotalChanged { total_minor, currency } => format!("to {}", money(*total_minor, *currency)),
            SeatNotInSeason { ticket } => self.of(ticket.0),
            RenewalsOnly { until_ms } => format!("until {}", time(*until_ms)),
            Renewable { seats } | RenewableTaken { seats } => joined(seats.iter().map(|it| self.of(it.ticket.0)), " "),
            Invalid(field) => format!("{field:?}"),
            _ => String::new(),
        }
    }
}
