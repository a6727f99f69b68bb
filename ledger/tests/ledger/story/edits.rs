//! Edits in stories. An omitted argument keeps its field, and `none` removes it.
//!
//! | line | edits |
//! |---|---|
//! | `ann: edit_category s1 c1 "Early price=10 limit=none" [name=…] [price=…] [capacity=N] [days=2+3\|none\|all] [per_buyer=N] [sale_ends=N] [version=N] [dates=all\|overwritten]` | a category; `sale_ends` is in hours after the start. A price also takes `code=`, `concession=` and `was=`. |
//! | `ann: edit_ticket t1 [title=…] [price=…] [event=…] [venue=…] [seat=…] [zone=…] [version=N]`, `ann: edit_next_price t1` | a loose ticket |
//! | `ann: edit_profile [name=…] [terms=…] [tax_note=…]` | a profile |
//! | `edit_brand [name=…] [grey=128]` | the branding |
//! | `edit_webhook w1 [url=…] [type=…] [own=true]` | a webhook; `own` is an organiser's |
//! | `ann: edit_room s1 [before="12:00:00"]` | a waiting room for accounts |
//! | `ann: edit_cut_off s1 [before="12:00:00"]` | only the cut-off of such a room |
//! | `ann: edit_account [holder=…] [iban=…]` | a bank account |
//! | `edit_show_policy [approval=true] [shows=N]`, `edit_organiser ann [approved=true] [shows=N]` | who may organise |
//! | `stored profile\|account\|organiser\|keys ann`, `stored brand\|show_policy\|webhooks`, `stored room s1` | prints them |

use std::str::FromStr;

use holdfast_ledger::command::{
    BankAccountEdit, BrandingEdit, CategoryEdit, Command, Dates, DetailsEdit, Edit, PriceEdit, ProfileEdit, RoomEdit,
    TicketEdit, TimingEdit, WebhookEdit,
};
use holdfast_ledger::entities::{RoomMode, RoomSecrets};
use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{CategoryId, ShowId, TicketId, UserId, WebhookId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, clock, subject};
use super::describe::{optional, time};
use super::shows::{flag, text};
use super::{DAY_MS, Fallible, Story};

pub const COMMANDS: &[&str] = &[
    "edit_category",
    "edit_ticket",
    "edit_next_price",
    "edit_profile",
    "edit_brand",
    "edit_webhook",
    "edit_room",
    "edit_cut_off",
    "edit_account",
    "edit_show_policy",
    "edit_organiser",
];

fn parsed<T: FromStr>(text: &str) -> Fallible<T> {
    text.parse().map_err(|_| format!("invalid value: {text}").into())
}

fn parsed_or_none<T: FromStr>(text: &str) -> Fallible<Option<T>> {
    (text != "none").then(|| parsed(text)).transpose()
}

pub fn value<T: FromStr>(arguments: &mut Arguments, key: &str) -> Fallible<Option<T>> {
    arguments.take_key(key).map(parsed).transpose()
}

pub fn removable<T: FromStr>(arguments: &mut Arguments, key: &str) -> Fallible<Option<Option<T>>> {
    arguments.take_key(key).map(parsed_or_none).transpose()
}

pub fn parse<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let edit = match name {
        "edit_category" => category(arguments, story)?,
        "edit_ticket" => Edit::Ticket(ticket(TicketId(subject(arguments, story)?), arguments)?),
        "edit_next_price" => Edit::NextPrice(TicketId(subject(arguments, story)?)),
        "edit_profile" => Edit::Profile(ProfileEdit {
            name: value(arguments, "name")?,
            terms_url: value(arguments, "terms")?,
            tax_note: value(arguments, "tax_note")?,
            ..ProfileEdit::default()
        }),
        "edit_brand" => Edit::Branding(BrandingEdit {
            name: removable(arguments, "name")?,
            colour: removable::<u8>(arguments, "grey")?.map(|grey| grey.map(|grey| [grey; 3])),
            languages: None,
            legal_notice_url: None,
        }),
        "edit_webhook" => Edit::Webhook(WebhookEdit {
            webhook: WebhookId(subject(arguments, story)?),
            is_for_organiser: flag(arguments, "own"),
            url: arguments.take_key("url").map(Into::into),
            secret: None,
            event_types: arguments
                .take_key("type")
                .map(|name| EventType::ALL.iter().copied().filter(|it| it.name() == name).collect()),
        }),
        "edit_room" => {
            let created_before_ms = arguments.take_key("before").map(clock).transpose()?.map(|ms| DAY_MS + ms);
            Edit::Room(RoomEdit {
                show: ShowId(subject(arguments, story)?),
                mode: RoomMode::Account { created_before_ms },
                keeps_cut_off: created_before_ms.is_none(),
                secrets: RoomSecrets { lottery: [1; 32], mailbox_key: [2; 16] },
            })
        }
        "edit_cut_off" => Edit::RoomCutOff {
            show: ShowId(subject(arguments, story)?),
            created_before_ms: arguments.take_key("before").map(clock).transpose()?.map(|ms| DAY_MS + ms),
        },
        "edit_account" => Edit::BankAccount(BankAccountEdit {
            holder: value(arguments, "holder")?,
            iban: value(arguments, "iban")?,
            note: None,
        }),
        "edit_show_policy" => Edit::ShowPolicy {
            approval_required: value(arguments, "approval")?,
            shows_per_organiser_max: value(arguments, "shows")?,
            sellers: None,
        },
        _ => Edit::Organiser {
            user: UserId(subject(arguments, story)?),
            approved: value(arguments, "approved")?,
            shows_max: removable(arguments, "shows")?,
            bank_transfers: None,
        },
    };
    Ok(edit.into_command())
}

fn category<S: Write>(arguments: &mut Arguments, story: &Story<S>) -> Fallible<Edit> {
    let show = ShowId(subject(arguments, story)?);
    let category = CategoryId(subject(arguments, story)?);
    let prices: Vec<_> = std::iter::from_fn(|| arguments.next_pos()).map(price).collect::<Fallible<_>>()?;
    let edit = CategoryEdit {
        name: value(arguments, "name")?,
        price: value(arguments, "price")?,
        capacity: removable(arguments, "capacity")?,
        days: arguments.take_key("days").map(super::prices::days).transpose()?,
        per_buyer_max: removable(arguments, "per_buyer")?,
        sale_end_offset_ms: removable::<i64>(arguments, "sale_ends")?.map(|hours| hours.map(|it| it * 3_600_000)),
        slot: arguments.take_key("entry").map(super::prices::entry).transpose()?,
        is_closed: value(arguments, "closed")?,
        prices: Some(prices).filter(|prices| !prices.is_empty()),
        ..CategoryEdit::default()
    };
    let dates = match arguments.take_key("dates") {
        None => Dates::One,
        Some("all") => Dates::All,
        Some(_) => Dates::Overwritten,
    };
    Ok(Edit::Category { show, category, version: value(arguments, "version")?, dates, edit })
}

fn price(words: &str) -> Fallible<PriceEdit> {
    let mut words = words.split(' ');
    let mut edit = PriceEdit { name: words.next().map(String::from), ..PriceEdit::default() };
    for word in words {
        match word.split_once('=') {
            Some(("price", price)) => edit.price = Some(parsed(price)?),
            Some(("limit", limit)) => edit.limit = Some(parsed_or_none(limit)?),
            Some(("code", code)) => edit.code = Some(parsed_or_none::<String>(code)?.map(Into::into)),
            Some(("concession", is_set)) => edit.by_name_only = Some(parsed(is_set)?),
            Some(("set", of)) => edit.set_of = Some(parsed_or_none(of)?),
            Some(("was", name)) => edit.previous_name = Some(name.into()),
            _ => return Err(format!("no field of a price: {word}").into()),
        }
    }
    Ok(edit)
}

fn ticket(ticket: TicketId, arguments: &mut Arguments) -> Fallible<TicketEdit> {
    Ok(TicketEdit {
        ticket,
        version: value(arguments, "version")?,
        title: value(arguments, "title")?,
        price: value(arguments, "price")?,
        details: DetailsEdit {
            event_name: removable(arguments, "event")?,
            venue: removable(arguments, "venue")?,
            seat: removable(arguments, "seat")?,
            ..DetailsEdit::default()
        },
        timing: TimingEdit { zone: removable(arguments, "zone")?, ..TimingEdit::default() },
        ..TicketEdit::default()
    })
}

impl<S: Write> Story<S> {
    pub(super) fn printed_stored(&self, arguments: &mut Arguments) -> Fallible<String> {
        let state = self.state();
        Ok(match text(arguments)?.as_str() {
            "profile" => {
                let profile = query::profile(state, UserId(subject(arguments, self)?))?.ok_or("no profile")?;
                let tax_note = optional(", tax note", profile.tagged.tax_note);
                format!("{:?}, terms {:?}{tax_note}", profile.details.name, profile.details.terms_url)
            }
            "account" => {
                let account = state.bank_access(UserId(subject(arguments, self)?))?.account.ok_or("no account")?;
                format!("{:?}, {}", account.holder, account.iban)
            }
            "organiser" => format!("{:?}", query::organiser(state, UserId(subject(arguments, self)?))?),
            "keys" => {
                let keys = query::api_keys_of_user(state, UserId(subject(arguments, self)?))?.into_iter();
                keys.map(|(id, key)| format!("{} {:?}\n", self.names.of(id.0), key.tagged.api_version)).collect()
            }
            "brand" => {
                let branding = query::branding(state)?;
                format!("{:?}, {:?}", branding.name, branding.colour)
            }
            "show_policy" => format!("{:?}", state.meta().shows.policy),
            "webhooks" => {
                let webhooks = query::webhooks(state)?.into_iter();
                webhooks.map(|(id, it)| format!("{} {} {:?}\n", self.names.of(id.0), it.url, it.event_types)).collect()
            }
            _ => match query::room(state, ShowId(subject(arguments, self)?))?.ok_or("no room")?.mode {
                RoomMode::Anonymous => "for anybody".into(),
                RoomMode::Account { created_before_ms } => {
                    format!("for accounts{}", optional("from before", created_before_ms.map(time)))
                }
            },
        })
    }
}
