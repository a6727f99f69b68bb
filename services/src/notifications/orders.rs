//! Orders and tickets as emails describe them, read from the ledger when an email is written.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;

use holdfast_events::consumer::HandlerError;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::Rfc3339;
use holdfast_events::wire::types::OrderStatus;
use holdfast_language::t;
use holdfast_ledger::id::{OrderId, ShowId, TicketId, UserId};
use holdfast_model::amounts::price;
use holdfast_model::labels::in_one_line;
use holdfast_model::listings::remarks_label;
use holdfast_model::orders::OrderView;
use holdfast_model::orders::lines::when_of;
use holdfast_model::tickets::TicketView;
use holdfast_model::times::ms;

use super::content::{EmailLine, Group, Purchase};
use super::format::Details;
use super::lookup::found;
use crate::client::Signed;

/// An order with the current descriptions of its tickets. Its own titles and prices are those of the lock.
pub(super) struct Order {
    view: OrderView<'static>,
    tickets: Vec<Ticket>,
}

impl Deref for Order {
    type Target = OrderView<'static>;

    fn deref(&self) -> &OrderView<'static> {
        &self.view
    }
}

/// A ticket of an order.
struct Ticket {
    id: TicketId,
    details_version: u64,
    /// `None` if the ledger does not have the ticket any more, as after a restore.
    seller: Option<UserId>,
    details: Details,
    price: Price,
    sending: Option<Sending>,
}

/// The state of a ticket that its seller sends.
#[derive(Clone, Copy)]
pub(super) struct Sending {
    pub(super) deadline: Rfc3339,
    pub(super) is_sent: bool,
    /// Its money goes back, or was never captured.
    pub(super) is_off: bool,
}

fn is_same_show(one: &Details, other: &Details) -> bool {
    let (seat, others) = (&one.seat, &other.seat);
    (one.event(), seat.show_id, seat.starts_at, &seat.time_zone, &seat.venue)
        == (other.event(), others.show_id, others.starts_at, &others.time_zone, &others.venue)
}

/// Lists tickets with the texts of their price, and of their note and face value. Each show is named once.
fn listed<'a>(tickets: impl Iterator<Item = (TicketId, &'a Details, String, String)>) -> Purchase {
    let (mut groups, mut first) = (Vec::<Group>::new(), None);
    let mut seats = Vec::new();
    let mut first_of_groups: Vec<&Details> = Vec::new();
    for (id, details, price, remarks) in tickets {
        seats.push(&details.seat);
        first.get_or_insert_with(|| details.event_and_day());
        let code_of = (!details.seat.is_sent_by_seller()).then_some(id);
        let line = EmailLine { title: in_one_line(&[details.short_name(), remarks]), price, code_of };
        let at = first_of_groups.iter().position(|first| is_same_show(first, details)).unwrap_or_else(|| {
            first_of_groups.push(details);
            groups.push(Group::of(details));
            groups.len() - 1
        });
        groups[at].add(line, details);
    }
    for group in &mut groups {
        if let Some(days) = group.own_days() {
            group.starts = days;
        }
        let own = Vec::from_iter(seats.iter().copied().filter(|seat| seat.show_id == group.show));
        if own.iter().any(|seat| seat.admits.entry.is_some()) {
            group.starts = when_of(&own).map(|when| when.text).unwrap_or_default();
        }
    }
    let event = match (first, groups.len()) {
        (None, _) => t!("your-order").to_string(),
        (Some(event), 1) => event,
        (Some(event), shows) => t!("email-event-and-count-more", event, count = shows - 1),
    };
    Purchase { order: None, event, groups, total: String::new(), is_free: false, sellers: Default::default() }
}

/// Returns the current descriptions of tickets, without prices; `None` if the ledger has none of them.
pub(super) async fn unpriced(api: &Signed, ids: &[TicketId]) -> Result<Option<Purchase>, HandlerError> {
    let mut views = Vec::with_capacity(ids.len());
    for id in ids {
        views.extend(read_ticket(api, *id).await?.map(|view| (*id, view.details(), view)));
    }
    let is_free = views.iter().all(|(.., view)| view.price.minor(view.currency) == Some(0));
    let purchase = listed(views.iter().map(|(id, details, _)| (*id, details, String::new(), String::new())));
    let sellers = views.iter().map(|(.., view)| view.user_id).collect();
    Ok((!views.is_empty()).then_some(Purchase { is_free, sellers, ..purchase }))
}

impl Order {
    /// Returns the sent or the unsent tickets that concern the buyer or a seller, with their first deadline.
    pub(super) fn deliveries(&self, reader: UserId, wanted: impl Fn(Sending) -> bool) -> Option<(Purchase, String)> {
        let own = self.tickets.iter().filter(|ticket| reader == self.user_id || ticket.seller == Some(reader));
        let tickets: Vec<_> = own.filter(|it| it.sending.is_some_and(&wanted)).collect();
        let first = tickets.iter().min_by_key(|ticket| ticket.sending.map(|it| ms(it.deadline)))?;
        let ids: Vec<_> = tickets.iter().map(|ticket| ticket.id).collect();
        Some((self.purchase_of(&ids), first.details.seat.at_venue(&first.sending?.deadline).text))
    }

    /// Returns whether it comes from the box office, and has no payment.
    pub(super) fn is_issued(&self) -> bool {
        self.method.is_some()
    }

    /// Returns the tickets that their sellers send.
    pub(super) fn sent_by_sellers(&self) -> Vec<TicketId> {
        self.tickets.iter().filter(|ticket| ticket.sending.is_some()).map(|ticket| ticket.id).collect()
    }

    pub(super) fn has_loose_ticket_of(&self, seller: UserId) -> bool {
        self.tickets.iter().any(|ticket| ticket.seller == Some(seller) && ticket.details.seat.delivery.is_some())
    }

    /// Returns the whole order, for its buyer.
    pub(super) fn purchase(&self) -> Purchase {
        let mut purchase = self.priced(&self.tickets.iter().collect::<Vec<_>>(), self.total);
        for line in purchase.groups.iter_mut().flat_map(|group| &mut group.lines) {
            let Some(ticket) = self.view.tickets.iter().find(|ticket| line.code_of == Some(ticket.id)) else {
                continue;
            };
            let discount = ticket.discount.as_ref().map(|name| t!("discount-name", name));
            let parts = [ticket.holder_name.as_deref().map(String::from), Some(line.title.clone()), discount];
            line.title = parts.into_iter().flatten().collect::<Vec<_>>().join(" · ");
        }
        purchase
    }

    /// Returns some of the order's tickets, with the sum of their prices.
    pub(super) fn purchase_of(&self, ids: &[TicketId]) -> Purchase {
        let tickets: Vec<&Ticket> = self.tickets.iter().filter(|ticket| ids.contains(&ticket.id)).collect();
        let minor = tickets.iter().filter_map(|ticket| ticket.price.minor(self.currency)).sum();
        self.priced(&tickets, Price::new(minor, self.currency))
    }

    fn priced(&self, tickets: &[&Ticket], total: Price) -> Purchase {
        let remarks = |id| self.view.tickets.iter().find(|line| line.id == id).map(|line| self.line_remarks(line));
        let lines = tickets
            .iter()
            .map(|it| (it.id, &it.details, price(it.price, self.currency), remarks(it.id).unwrap_or_default()));
        let (is_free, total) = (self.is_issued() || total.minor(self.currency) == Some(0), price(total, self.currency));
        // A refund of money may name no tickets.
        let of_sellers =
            self.tickets.iter().filter(|it| tickets.is_empty() || tickets.iter().any(|own| own.id == it.id));
        let sellers = of_sellers.filter_map(|ticket| ticket.seller).collect();
        let purchase = Purchase { order: Some(self.id), total, is_free, sellers, ..listed(lines) };
        match self.season.as_ref().filter(|_| tickets.len() == self.tickets.len()) {
            Some(season) => purchase.of_season(season, self.period(), self.currency),
            None => purchase,
        }
    }

    pub(super) fn sellers(&self) -> BTreeSet<UserId> {
        self.tickets.iter().filter_map(|ticket| ticket.seller).collect()
    }

    /// Returns whether the buyer has paid the shop for a ticket of this seller.
    pub(super) fn pays(&self, seller: UserId) -> bool {
        let has_price = |ticket: &Ticket| ticket.price.minor(self.currency).is_some_and(|minor| minor > 0);
        !self.is_issued() && self.tickets.iter().any(|ticket| ticket.seller == Some(seller) && has_price(ticket))
    }

    /// Returns the part of the order that each seller has sold.
    pub(super) fn sales(&self) -> BTreeMap<UserId, Purchase> {
        self.sales_of(&self.ticket_ids())
    }

    /// Returns the part of some tickets that each seller has sold.
    pub(super) fn sales_of(&self, ids: &[TicketId]) -> BTreeMap<UserId, Purchase> {
        let mut sold: BTreeMap<UserId, Vec<TicketId>> = BTreeMap::new();
        for ticket in self.tickets.iter().filter(|ticket| ids.contains(&ticket.id)) {
            if let Some(seller) = ticket.seller {
                sold.entry(seller).or_default().push(ticket.id);
            }
        }
        sold.into_iter().map(|(seller, tickets)| (seller, self.purchase_of(&tickets))).collect()
    }

    /// Formats a time in the time zone of the first ticket's venue.
    pub(super) fn time_at_venue(&self, time: Rfc3339) -> String {
        self.tickets.first().map(|ticket| ticket.details.seat.at_venue(&time).text).unwrap_or_default()
    }

    pub(super) fn has_date(&self) -> bool {
        self.tickets.iter().any(|ticket| ticket.details.seat.starts_at.is_some())
    }

    pub(super) fn ticket_ids(&self) -> Vec<TicketId> {
        self.tickets.iter().map(|ticket| ticket.id).collect()
    }

    /// Returns the show that all tickets are for.
    pub(super) fn show(&self) -> Option<ShowId> {
        let show = self.tickets.first()?.details.seat.show_id?;
        self.tickets.iter().all(|ticket| ticket.details.seat.show_id == Some(show)).then_some(show)
    }

    /// Returns everything that distinguishes the tickets from others, a line for each.
    pub(super) fn description(&self) -> String {
        self.tickets.iter().map(|ticket| format!("{}\n", ticket.details.whole())).collect()
    }

    /// Returns the version at which the ticket's details were last corrected.
    pub(super) fn details_version(&self, id: TicketId) -> u64 {
        self.tickets.iter().find(|ticket| ticket.id == id).map_or(0, |ticket| ticket.details_version)
    }

    /// Returns a number that rises with every correction of one of the tickets.
    pub(super) fn revision(&self) -> u64 {
        self.tickets.iter().fold(0, |sum, ticket| sum.wrapping_add(ticket.details_version))
    }

    /// Returns an order with the current descriptions of its tickets; `None` if the ledger does not have it.
    pub(super) async fn read(api: &Signed, id: OrderId) -> Result<Option<Order>, HandlerError> {
        Order::read_if(api, id, |_| true).await
    }

    /// Like [`Order::read`], but `None` once the buyer has paid, has chosen a bank transfer, or their time is over.
    pub(super) async fn read_live(api: &Signed, id: OrderId) -> Result<Option<Order>, HandlerError> {
        let is_live = |view: &OrderView| {
            view.bank_transfer.is_none() && matches!(view.status, OrderStatus::Created | OrderStatus::AwaitingPayment)
        };
        Order::read_if(api, id, is_live).await
    }

    /// Like [`Order::read`], but `None` once it is sold, as late money does to an expired order.
    pub(super) async fn read_unsold(api: &Signed, id: OrderId) -> Result<Option<Order>, HandlerError> {
        Order::read_if(api, id, |view| !matches!(view.status, OrderStatus::Complete | OrderStatus::Refunded)).await
    }

    /// Like [`Order::read`], but `None` unless a seller sends one of its tickets.
    pub(super) async fn read_if_sent(api: &Signed, id: OrderId) -> Result<Option<Order>, HandlerError> {
        Order::read_if(api, id, |view| view.tickets.iter().any(|line| line.send_by.is_some())).await
    }

    async fn read_if(api: &Signed, id: OrderId, wanted: fn(&OrderView) -> bool) -> Result<Option<Order>, HandlerError> {
        let Some(view) = read_order(api, id).await?.filter(wanted) else { return Ok(None) };
        let mut tickets = Vec::with_capacity(view.tickets.len());
        let has_ended = matches!(view.status, OrderStatus::Cancelled | OrderStatus::Refunded);
        for line in &view.tickets {
            let is_emptied =
                line.refundable.is_some_and(|left| left != line.price && left.minor(view.currency) == Some(0));
            let is_off = has_ended || line.refund.is_some() || is_emptied;
            let sending = line.send_by.map(|deadline| Sending { deadline, is_sent: line.sent_at.is_some(), is_off });
            let (seller, details_version, details) = match read_ticket(api, line.id).await? {
                Some(ticket) => (Some(ticket.user_id), ticket.details_version, as_ordered(&ticket, &line.title)),
                None => (None, 0, Details { title: line.title.clone(), ..Details::default() }),
            };
            tickets.push(Ticket { id: line.id, details_version, seller, details, price: line.price, sending });
        }
        Ok(Some(Order { view, tickets }))
    }
}

/// Returns the description with the title of an order's line, because a show's ticket takes the price name of each
/// new buyer. The current title stays once the show has another name.
fn as_ordered(ticket: &TicketView<'static>, title: &str) -> Details {
    let details = ticket.details();
    let has_name = title.strip_prefix(details.event()).is_some_and(|rest| rest.starts_with(", "));
    if ticket.category_id.is_some() && has_name {
        Details { title: title.to_string().into(), ..details }
    } else {
        details
    }
}

/// Returns tickets with their prices, for a recipient who has not ordered them.
pub(super) fn offered(tickets: &[&TicketView<'static>]) -> Purchase {
    let details: Vec<Details> = tickets.iter().map(|ticket| ticket.details()).collect();
    listed(tickets.iter().zip(&details).map(|(it, details)| {
        let remarks = remarks_label(it.note.as_deref(), it.face_value, it.currency);
        (it.id, details, price(it.price, it.currency), remarks)
    }))
}

pub(super) async fn read_ticket(api: &Signed, id: TicketId) -> Result<Option<TicketView<'static>>, HandlerError> {
    found(api.get(&format!("/api/tickets/{id}")).await)
}

/// Reads an order alone, without a request for each of its tickets.
pub(super) async fn read_order(api: &Signed, id: OrderId) -> Result<Option<OrderView<'static>>, HandlerError> {
    found(api.get(&format!("/api/services/orders/{id}")).await)
}
