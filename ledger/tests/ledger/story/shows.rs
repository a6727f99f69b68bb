//! The commands about shows and guests in stories.
//!
//! | line | meaning |
//! |---|---|
//! | `ann: create_show "Gala" [venue=…] [starts="20:00:00"] [sale_starts=…] [sale_ends=…] [refunds_end=…] [transfers_end=…] [limit=N] [verified=true]` | a draft |
//! | `ann: revise_show s1 [name=…] [resale=false] [version=N] …`, `ann: publish s1`, `ann: picture s1 [bytes=N]` | changes of a show |
//! | `ann: move_show s1 [until=…] [message=…] …`, `ann: cancel_show s1 [message=…]`, `ann: message s1 "Hello"` | jobs |
//! | `postpone s1 "200:00:00"` | an operator's later start for an open show |
//! | `ann: category s1 "Stalls" price=20 [id=c1] [capacity=N] [named="Child:5"] [by_name=true]` | a new or changed category |
//! | `ann: seats s1 c1 "A:1 2 3" "A:4 5" [rank=N] [best=N]` | segments, each with its row and labels |
//! | `bob: best s1 2 [in=c1] [cheapest=true] [max=20] [named=Child]`, `bob: seat t1 "t2 Child" [named=Child] [price=20]` | locks |
//! | `bob: confirm o1`, `bob: wait c1 2`, `bob: unwait c1` | a free order; the waiting list |
//! | `unsubscribe bob t1` | the link in an email about a price |
//! | `gus: guest`, `gus: guest_email g@example.com`, `phone: resume gus g@example.com`, `phone: claim_guest [password=true]` | guests |
//! | `pal: open_orders g@example.com o1 o2`, then `pal_as_gus: …` | the link in an email about orders |
//! | `nobody: find_tickets gus`, `resend gus`, `bob: collect` | sends tickets again; takes the guest orders of an address |
//! | `ann: daily_summary true` | one email a day about sales |
//! | `show_policy [approval=true] [shows=N]`, `organiser ann [approved=true] [shows=N]` | who may organise |

use holdfast_ledger::command::{
    Command, NewCategory, NewPicture, NewSegment, Party, Preference, Seen, Wanted, WantedSeat,
};
use holdfast_ledger::entities::{Picture, ShowDetails, ShowPolicy};
use holdfast_ledger::id::{CategoryId, OrderId, ShowId, TicketId, UserId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, clock, currency, number, subject};
use super::command::PASSWORD_HASH;
use super::{DAY_MS, Fallible, Story};

/// Reads a command about shows or guests; `None` for any other.
pub fn command<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Option<Command>> {
    let show = |arguments: &mut Arguments| subject(arguments, story).map(ShowId);
    let category = |arguments: &mut Arguments| subject(arguments, story).map(CategoryId);
    Ok(Some(match name {
        "create_show" => {
            let (name, starts_ms) = (text(arguments)?, DAY_MS + clock("20:00:00")?);
            let draft = ShowDetails { name, venue: "Hall".into(), starts_ms, ..ShowDetails::default() };
            Command::CreateShow { details: details(draft, arguments)?, currency: currency(arguments)? }
        }
        "revise_show" => {
            let show = show(arguments)?;
            let before = query::show(story.state(), show)?.map(|show| show.details).unwrap_or_default();
            Command::ReviseShow { show, details: details(before, arguments)?, version: number(arguments, "version")? }
        }
        "move_show" => {
            let (show, message) = (show(arguments)?, arguments.take_key("message").unwrap_or_default().into());
            let refunds_end_ms = arguments.take_key("until").map(clock).transpose()?.map(|ms| DAY_MS + ms);
            let before = query::show(story.state(), show)?.map(|show| show.details).unwrap_or_default();
            Command::MoveShow { show, details: details(before, arguments)?, version: None, refunds_end_ms, message }
        }
        "cancel_show" => Command::CancelShow {
            show: show(arguments)?,
            message: arguments.take_key("message").unwrap_or_default().into(),
        },
        "postpone" => Command::PostponeOpenShow {
            show: show(arguments)?,
            starts_ms: DAY_MS + clock(&text(arguments)?)?,
            tagged: Default::default(),
        },
        "message" => Command::MessageBuyers { show: show(arguments)?, message: text(arguments)? },
        "publish" => Command::PublishShow { show: show(arguments)? },
        "picture" => {
            let picture = number(arguments, "bytes")?.map(|bytes| Picture(vec![7; bytes as usize]));
            let picture = picture.map(|picture| NewPicture { large: picture.clone(), small: picture });
            Command::PutPicture { show: show(arguments)?, picture }
        }
        "category" => {
            let category = arguments.take_key("id").map(|name| story.names.id(name)).transpose()?.map(CategoryId);
            Command::PutCategory { show: show(arguments)?, category, new: new_category(arguments)? }
        }
        "seats" => Command::AddSeats { show: show(arguments)?, segments: segments(category(arguments)?, arguments)? },
        "planned" => {
            let (show, category) = (show(arguments)?, category(arguments)?);
            super::seat_maps::planned(show, segments(category, arguments)?, arguments)?
        }
        "place" => super::seat_maps::place(show(arguments)?, arguments)?,
        "venue_picture" => super::seat_maps::venue_picture(show(arguments)?, arguments)?,
        "best" => Command::PlaceBestOrder(party(arguments, story)?),
        "seat" => {
            let seen = arguments.take_key("price").map(str::parse).transpose()?.map_or(Seen::Nothing, Seen::Price);
            let (named, mut seats) = (arguments.take_key("named"), Vec::new());
            while let Some(words) = arguments.next_pos() {
                let (seat, price_name) = with_price(words, named);
                seats.push(WantedSeat { wanted: Wanted { ticket: TicketId(story.names.id(seat)?), seen }, price_name });
            }
            Command::PlaceSeatOrder { seats }
        }
        "confirm" => Command::ConfirmOrder { order: OrderId(subject(arguments, story)?) },
        "wait" => Command::JoinWaitingList { category: category(arguments)?, quantity: text(arguments)?.parse()? },
        "unwait" => Command::LeaveWaitingList { category: category(arguments)? },
        _ => return about_users(name, arguments, story),
    }))
}

fn about_users<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Option<Command>> {
    let user = |arguments: &mut Arguments| subject(arguments, story).map(UserId);
    Ok(Some(match name {
        "daily_summary" => Command::SetSalesSummary { daily: text(arguments)?.parse()? },
        "unsubscribe" => {
            Command::UnwatchByLink { user: user(arguments)?, ticket: TicketId(subject(arguments, story)?) }
        }
        "guest" => Command::BeginGuest { agent: String::new() },
        "guest_email" => Command::SetGuestEmail { email: text(arguments)? },
        "resume" => Command::ResumeGuest { user: user(arguments)?, email: text(arguments)?, agent: String::new() },
        "open_orders" => {
            let (email, mut orders) = (text(arguments)?, Vec::new());
            while let Some(name) = arguments.next_pos() {
                orders.push(OrderId(story.names.id(name)?));
            }
            Command::OpenOrders { email, orders, agent: String::new(), tagged: Default::default() }
        }
        "find_tickets" => Command::RequestTickets { user: user(arguments)? },
        "resend" => Command::ResendTickets { user: user(arguments)? },
        "collect" => Command::CollectGuestOrders,
        "claim_guest" => {
            Command::ClaimGuest { password_hash: flag(arguments, "password").then(|| PASSWORD_HASH.into()) }
        }
        "show_policy" => Command::SetShowPolicy(ShowPolicy {
            approval_required: flag(arguments, "approval"),
            shows_per_organiser_max: count(arguments, "shows")?.unwrap_or(10),
        }),
        "organiser" => Command::SetOrganiser {
            user: user(arguments)?,
            approved: flag(arguments, "approved"),
            shows_max: count(arguments, "shows")?,
        },
        _ => return super::prices::command(name, arguments, story),
    }))
}

pub fn text(arguments: &mut Arguments) -> Fallible<String> {
    Ok(arguments.next_pos().ok_or("an argument is missing")?.to_string())
}

/// Splits `t1 Child` into the ticket and the name of its price, which is `named` unless it has its own.
pub fn with_price<'a>(words: &'a str, named: Option<&str>) -> (&'a str, Option<String>) {
    match words.split_once(' ') {
        Some((ticket, own)) => (ticket, Some(own.into())),
        None => (words, named.map(String::from)),
    }
}

pub fn flag(arguments: &mut Arguments, key: &str) -> bool {
    arguments.take_key(key) == Some("true")
}

fn count(arguments: &mut Arguments, key: &str) -> Fallible<Option<u32>> {
    Ok(arguments.take_key(key).map(str::parse).transpose()?)
}

/// Returns a show's details with the changes of the line.
pub fn details(mut show: ShowDetails, arguments: &mut Arguments) -> Fallible<Box<ShowDetails>> {
    let mut time = |key| Fallible::Ok(arguments.take_key(key).map(clock).transpose()?.map(|ms| DAY_MS + ms));
    show.starts_ms = time("starts")?.unwrap_or(show.starts_ms);
    show.sale_starts_ms = time("sale_starts")?.or(show.sale_starts_ms);
    show.sale_ends_ms = time("sale_ends")?.or(show.sale_ends_ms);
    show.refunds_end_ms = time("refunds_end")?.or(show.refunds_end_ms);
    show.transfers_end_ms = time("transfers_end")?.or(show.transfers_end_ms);
    show.name = arguments.take_key("name").map_or(show.name, String::from);
    show.venue = arguments.take_key("venue").map_or(show.venue, String::from);
    show.city = arguments.take_key("city").map_or(show.city, String::from);
    show.tickets_per_buyer_max = count(arguments, "limit")?.or(show.tickets_per_buyer_max);
    show.verified_only |= flag(arguments, "verified");
    show.resale_forbidden = arguments.take_key("resale").map_or(show.resale_forbidden, |allowed| allowed == "false");
    Ok(Box::new(show))
}

pub fn new_category(arguments: &mut Arguments) -> Fallible<NewCategory> {
    let named = arguments.take_key("named").and_then(|named| named.split_once(':'));
    let prices = named.map(|(name, price)| price.parse().map(|price| (name.to_string(), price))).transpose()?;
    Ok(NewCategory {
        name: text(arguments)?,
        price: arguments.take_key("price").ok_or("at which price?")?.parse()?,
        prices: prices.into_iter().collect(),
        capacity: count(arguments, "capacity")?,
        by_name_only: flag(arguments, "by_name"),
    })
}

fn segments(category: CategoryId, arguments: &mut Arguments) -> Fallible<Vec<NewSegment>> {
    let (rank, best) = (count(arguments, "rank")?, count(arguments, "best")?);
    let segment = |segment: &str| {
        let (row, seats) = segment.split_once(':').ok_or("a segment is ROW:SEATS")?;
        let seats = seats.split_whitespace().map(String::from).collect();
        Ok(NewSegment { category, section: String::new(), row: row.into(), seats, rank, best })
    };
    std::iter::from_fn(|| arguments.next_pos()).map(segment).collect()
}

pub fn party<S: Write>(arguments: &mut Arguments, story: &Story<S>) -> Fallible<Party> {
    let preference = match arguments.take_key("in") {
        Some(name) => Preference::Categories(vec![CategoryId(story.names.id(name)?)]),
        None if flag(arguments, "cheapest") => Preference::Cheapest,
        None => Preference::Best,
    };
    Ok(Party {
        show: ShowId(subject(arguments, story)?),
        quantity: text(arguments)?.parse()?,
        preference,
        price_max: arguments.take_key("max").map(str::parse).transpose()?,
        price_names: arguments.take_key("named").map(String::from).into_iter().collect(),
    })
}
