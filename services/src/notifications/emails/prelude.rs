//! The names that the files of emails share.

pub(super) use holdfast_events::consumer::{HandlerError, Received};
pub(super) use holdfast_events::wire::Body;
pub(super) use holdfast_language::t;
pub(super) use holdfast_ledger::event::EventType;
pub(super) use holdfast_ledger::id::{OrderId, TicketId, UserId};
pub(super) use holdfast_model::amounts::money;

pub(super) use crate::notifications::content::{
    About, BUYER, EmailContent, Opens, Purchase, SELLER, Template, ToBuyer, Unsubscribe,
};
pub(super) use crate::notifications::format::duration;
pub(super) use crate::notifications::lookup::found;
pub(super) use crate::notifications::mailer::{Kind, Mailer, debounce};
pub(super) use crate::notifications::orders::{Order, read_order, read_ticket};
