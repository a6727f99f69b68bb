//! Orders and tickets as emails describe them, read from the ledger when an email is written.

use std::collections::BTreeMap;

use holdfast_events::consumer::HandlerError;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::Rfc3339;
use holdfast_events::wire::types::OrderStatus;
use holdfast_language::t;
use holdfast_ledger::id::{CategoryId, OrderId, ShowId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use holdfast_model::amounts::price;
use holdfast_model::bank_transfers::BankTransferView;
use holdfast_model::times::ms;
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::content::{EmailLine, Group, Purchase};
use super::format::Details;
use super::lookup::found;
use crate::client::Signed;

/// The parts of an order that emails need. Its titles and prices are those of the lock.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct OrderView {
    user_id: UserId,
    status: Option<OrderStatus>,
    tickets: Vec<LineView>,
    total: Price,
    currency: Currency,
    refund_request: Option<RefundRequestView>,
    #[serde(default)]
    from_waiting_list: bool,
    #[serde(default)]
    may_be_charged: bool,
    method: Option<String>,
    bank_transfer: Option<BankTransferView>,
    #[serde(default)]
    exchanged: Vec<Details>,
    language: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct RefundRequestView {
    /// The operator's message to the buyer. `None` if they gave no reason.
    answer_reason: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct LineView {
    id: TicketId,
    title: String,
    price: Price,
    discount: Option<String>,
    holder_name: Option<String>,
    send_by: Option<Rfc3339>,
    sent_at: Option<Rfc3339>,
    refund: Option<IgnoredAny>,
    refundable: Option<Price>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct TicketView {
    /// The seller.
    user_id: UserId,
    /// `None` for a loose ticket.
    category_id: Option<CategoryId>,
    pub(super) price: Price,
    pub(super) currency: Currency,
    #[serde(default)]
    pub(super) version: u64,
    #[serde(default)]
    pub(super) price_version: u64,
    #[serde(default)]
    pub(super) details_version: u64,
    #[serde(flatten)]
    pub(super) details: Details,
}

/// An order with the descriptions of its tickets.
pub(super) struct Order {
    pub(super) id: OrderId,
    pub(super) buyer: UserId,
    pub(super) language: Option<String>,
    /// The ledger has placed it for a party on a waiting list.
    pub(super) is_from_waiting_list: bool,
    /// It comes from the box office, and has no payment.
    pub(super) is_issued: bool,
    /// It is cancelled, but its payment is open or has taken money.
    pub(super) may_be_charged: bool,
    pub(super) status: Option<OrderStatus>,
    pub(super) bank_transfer: Option<BankTransferView>,
    pub(super) currency: Currency,
    total: Price,
    tickets: Vec<Ticket>,
    /// Why the buyer does not get a refund, in the operator's words.
    pub(super) refusal: Option<String>,
    /// The tickets that it has given up in exchanges, oldest first.
    pub(super) exchanged: Vec<Details>,
}

/// A ticket of an order.
struct Ticket {
    id: TicketId,
    details_version: u64,
    /// `None` if the ledger does not have the ticket any more, as after a restore.
    seller: Option<UserId>,
    details: Details,
    price: Price,
    discount: Option<String>,
    /// Its own name, while the buyer holds it.
    holder_name: Option<String>,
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

/// Lists tickets with the text of their price. Each show is named once.
fn listed<'a>(tickets: impl Iterator<Item = (TicketId, &'a Details, String)>) -> Purchase {
    let (mut groups, mut first) = (Vec::<Group>::new(), None);
    for (id, details, price) in tickets {
        first.get_or_insert_with(|| details.event_and_day());
        let code_of = (!details.seat.is_sent_by_seller()).then_some(id);
        let line = EmailLine { title: details.short_name(), price, code_of };
        let mut own = Group::of(details);
        match groups.iter_mut().find(|group| group.is_same_show(&own)) {
            Some(group) => group.add(line, details),
            None => {
                own.add(line, details);
                groups.push(own);
            }
        }
    }
    for group in &mut groups {
        if let Some(days) = group.own_days() {
            group.starts = days;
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
        views.extend(TicketView::read(api, *id).await?.map(|view| (*id, view)));
    }
    let is_free = views.iter().all(|(_, view)| view.price.minor(view.currency) == Some(0));
    let purchase = listed(views.iter().map(|(id, view)| (*id, &view.details, String::new())));
    let sellers = views.iter().map(|(_, view)| view.user_id).collect();
    Ok((!views.is_empty()).then_some(Purchase { is_free, sellers, ..purchase }))
}

impl Order {
    /// Returns the sent or the unsent tickets that concern the buyer or a seller, with their first deadline.
    pub(super) fn deliveries(&self, reader: UserId, wanted: impl Fn(Sending) -> bool) -> Option<(Purchase, String)> {
        let own = self.tickets.iter().filter(|ticket| reader == self.buyer || ticket.seller == Some(reader));
        let tickets: Vec<_> = own.filter(|it| it.sending.is_some_and(&wanted)).collect();
        let first = tickets.iter().min_by_key(|ticket| ticket.sending.map(|it| ms(it.deadline)))?;
        let ids: Vec<_> = tickets.iter().map(|ticket| ticket.id).collect();
        Some((self.purchase_of(&ids), first.details.seat.at_venue(&first.sending?.deadline).text))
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
            let Some(ticket) = self.tickets.iter().find(|ticket| line.code_of == Some(ticket.id)) else { continue };
            let discount = ticket.discount.as_ref().map(|name| t!("discount-name", name));
            let parts = [ticket.holder_name.clone(), Some(line.title.clone()), discount];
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
        let lines = tickets.iter().map(|ticket| (ticket.id, &ticket.details, price(ticket.price, self.currency)));
        let (is_free, total) = (self.is_issued || total.minor(self.currency) == Some(0), price(total, self.currency));
        // A refund of money may name no tickets.
        let of_sellers =
            self.tickets.iter().filter(|it| tickets.is_empty() || tickets.iter().any(|own| own.id == it.id));
        let sellers = of_sellers.filter_map(|ticket| ticket.seller).collect();
        Purchase { order: Some(self.id), total, is_free, sellers, ..listed(lines) }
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
            view.bank_transfer.is_none()
                && matches!(view.status, None | Some(OrderStatus::Created | OrderStatus::AwaitingPayment))
        };
        Order::read_if(api, id, is_live).await
    }

    /// Like [`Order::read`], but `None` once it is sold, as late money does to an expired order.
    pub(super) async fn read_unsold(api: &Signed, id: OrderId) -> Result<Option<Order>, HandlerError> {
        Order::read_if(api, id, |view| !matches!(view.status, Some(OrderStatus::Complete | OrderStatus::Refunded)))
            .await
    }

    /// Like [`Order::read`], but `None` unless a seller sends one of its tickets.
    pub(super) async fn read_if_sent(api: &Signed, id: OrderId) -> Result<Option<Order>, HandlerError> {
        Order::read_if(api, id, |view| view.tickets.iter().any(|line| line.send_by.is_some())).await
    }

    async fn read_if(api: &Signed, id: OrderId, wanted: fn(&OrderView) -> bool) -> Result<Option<Order>, HandlerError> {
        let view = found(api.get::<OrderView>(&format!("/api/services/orders/{id}")).await)?;
        let Some(view) = view.filter(wanted) else { return Ok(None) };
        let OrderView { user_id: buyer, tickets: lines, total, currency, refund_request, .. } = view;
        let mut tickets = Vec::with_capacity(lines.len());
        let has_ended = matches!(view.status, Some(OrderStatus::Cancelled | OrderStatus::Refunded));
        for LineView { id, title, price, discount, holder_name, send_by, sent_at, refund, refundable } in lines {
            let is_emptied = refundable.is_some_and(|left| left != price && left.minor(currency) == Some(0));
            let is_off = has_ended || refund.is_some() || is_emptied;
            let (seller, details_version, details) = match TicketView::read(api, id).await? {
                Some(view) => (Some(view.user_id), view.details_version, view.into_ordered(title)),
                None => (None, 0, Details { title: title.into(), ..Details::default() }),
            };
            tickets.push(Ticket {
                id,
                details_version,
                seller,
                details,
                price,
                discount,
                holder_name,
                sending: send_by.map(|deadline| Sending { deadline, is_sent: sent_at.is_some(), is_off }),
            });
        }
        let refusal = refund_request.and_then(|request| request.answer_reason);
        let (is_from_waiting_list, is_issued) = (view.from_waiting_list, view.method.is_some());
        Ok(Some(Order {
            id,
            buyer,
            language: view.language,
            exchanged: view.exchanged,
            is_from_waiting_list,
            is_issued,
            may_be_charged: view.may_be_charged,
            status: view.status,
            bank_transfer: view.bank_transfer,
            currency,
            total,
            tickets,
            refusal,
        }))
    }
}

impl TicketView {
    /// Returns the description with the title of an order's line, because a show's ticket takes the price name of each
    /// new buyer. The current title stays once the show has another name.
    fn into_ordered(self, title: String) -> Details {
        let has_name = title.strip_prefix(self.details.event()).is_some_and(|rest| rest.starts_with(", "));
        if self.category_id.is_some() && has_name {
            Details { title: title.into(), ..self.details }
        } else {
            self.details
        }
    }

    /// Returns the ticket with its price, for a recipient who has not ordered it.
    pub(super) fn on_sale(&self, id: TicketId) -> Purchase {
        listed([(id, &self.details, price(self.price, self.currency))].into_iter())
    }

    pub(super) async fn read(api: &Signed, id: TicketId) -> Result<Option<TicketView>, HandlerError> {
        found(api.get::<TicketView>(&format!("/api/tickets/{id}")).await)
    }
}
