//! Related data that responses include with an order: the current state of its tickets, their admissions, the buyer's
//! refund request, and a chargeback. The order itself stores only the titles and prices that its tickets had when they
//! were locked.

use std::borrow::Cow;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::{
    Admission, Holding, Listing, Order, OrderStatus, Payment, RefundAnswer, RefundRequest, Sale, Ticket, TicketAnswer,
};
use holdfast_ledger::id::{OrderId, TicketId, UserId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query::{self, OrderRows};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::bank_transfers::BankAccountView;
use holdfast_model::days::DaysView;
use holdfast_model::line_category::LineCategory;
use holdfast_model::refunds::RefundRequestView;
use holdfast_model::seat::SeatView;
use holdfast_raft::node::Consistency;
use xxhash_rust::xxh3::xxh3_64;

use super::line_category::read_line_category;
use super::shows::days::days_of_sale;
use crate::app::{App, Ledger};
use crate::routes::charge_back::has_lost_dispute;
use crate::routes::line_changes::LineChange;
use crate::routes::refunds::MoneyBack;

pub fn refund_request_view<'a>(request: &'a RefundRequest) -> RefundRequestView<'a> {
    let given = |text: &'a str| Some(text).filter(|text| !text.is_empty());
    let (answer, answer_reason) = match &request.answer {
        None => (None, None),
        Some(RefundAnswer::Granted) => (Some("granted"), None),
        Some(RefundAnswer::Refused { reason, .. }) => (Some("refused"), given(reason)),
    };
    let tickets =
        |is: fn(TicketAnswer) -> bool| request.tickets.iter().filter(|it| is(it.answer)).map(|it| it.ticket).collect();
    RefundRequestView {
        asked_at: rfc3339(request.asked_ms),
        reason: given(&request.reason).map(Cow::from),
        answer: answer.map(Cow::from),
        answer_reason: answer_reason.map(Cow::from),
        open_ticket_ids: tickets(|answer| answer == TicketAnswer::Open),
        refused_ticket_ids: tickets(TicketAnswer::is_refused),
    }
}

/// The tickets, admissions, refund requests and chargebacks of a set of orders.
#[derive(Default)]
pub struct OrderDetails {
    tickets: BTreeMap<TicketId, Ticket>,
    /// The titles of lines whose show or slot was renamed since their lock.
    pub titles: BTreeMap<(OrderId, TicketId), String>,
    /// The categories of the lines of organised shows.
    pub categories: BTreeMap<(OrderId, TicketId), LineCategory>,
    /// Locked tickets as their buyers last saw them, if they have changed since.
    unseen: BTreeMap<(OrderId, TicketId), Listing>,
    /// The sales of loose tickets that have changed since.
    pub bought_as: BTreeMap<(OrderId, TicketId), Sale>,
    changes: BTreeMap<(OrderId, TicketId), LineChange>,
    admissions: BTreeMap<TicketId, Admission>,
    requests: BTreeMap<OrderId, RefundRequest>,
    /// The times from which refused tickets can be asked for again.
    pub refusal_ends_ms: BTreeMap<(OrderId, TicketId), u64>,
    pub money_back: BTreeMap<OrderId, MoneyBack>,
    charged_back: BTreeSet<OrderId>,
    /// Live orders that the ledger has placed for a party on a waiting list.
    pub from_waiting_list: BTreeSet<OrderId>,
    /// Cancelled orders with a payment that is open, or has taken money.
    pub may_be_charged: BTreeSet<OrderId>,
    /// The accounts to which awaited bank transfers go.
    pub bank_accounts: BTreeMap<OrderId, BankAccountView>,
    /// The unsent tickets of sellers who are banned or erased.
    pub stranded: BTreeSet<(OrderId, TicketId)>,
    /// The names of the buyers.
    pub names: BTreeMap<OrderId, String>,
    /// The names on tickets, each with the user who has given it.
    pub holder_names: BTreeMap<(OrderId, TicketId), (UserId, String)>,
    /// The days of each of the [`exchanged_sales`].
    pub exchanged_days: BTreeMap<OrderId, Vec<DaysView>>,
}

/// Returns the tickets that an order has exchanged and not got back, each once.
pub fn exchanged_sales(order: &Order) -> impl Iterator<Item = (TicketId, &Sale)> {
    let mut seen: BTreeSet<_> = order.lines.iter().map(|line| line.ticket).collect();
    order.exchanged().iter().filter(move |old| seen.insert(old.ticket)).map(|old| (old.ticket, &old.sale))
}

impl OrderDetails {
    /// Reads the related data of `orders` from this node's state. If that fails, the response is sent without it.
    pub async fn of(app: &App, orders: &[(OrderId, &Order)]) -> OrderDetails {
        let mut details = OrderDetails::default();
        // One read per page, so that a long read does not delay applying entries.
        for page in orders.chunks(PAGE_ROWS_MAX) {
            let read =
                app.node.read(Consistency::Stale, |state| OrderDetails::read(state, page)).await.unwrap_or_default();
            details.tickets.extend(read.tickets);
            details.titles.extend(read.titles);
            details.categories.extend(read.categories);
            details.unseen.extend(read.unseen);
            details.bought_as.extend(read.bought_as);
            details.changes.extend(read.changes);
            details.admissions.extend(read.admissions);
            details.requests.extend(read.requests);
            details.refusal_ends_ms.extend(read.refusal_ends_ms);
            details.money_back.extend(read.money_back);
            details.charged_back.extend(read.charged_back);
            details.from_waiting_list.extend(read.from_waiting_list);
            details.names.extend(read.names);
            details.stranded.extend(read.stranded);
            details.bank_accounts.extend(read.bank_accounts);
            details.holder_names.extend(read.holder_names);
            details.may_be_charged.extend(read.may_be_charged);
            details.exchanged_days.extend(read.exchanged_days);
        }
        details
    }

    pub fn read(state: &Ledger, orders: &[(OrderId, &Order)]) -> Result<OrderDetails, StoreError> {
        OrderDetails::read_after(state, query::LastShow::default(), orders)
    }

    /// Like [`OrderDetails::read`], for a caller who has read a show already.
    pub fn read_after(
        state: &Ledger,
        mut shows: query::LastShow,
        orders: &[(OrderId, &Order)],
    ) -> Result<OrderDetails, StoreError> {
        let mut details = OrderDetails::default();
        for (id, order) in orders {
            details.add(state, OrderRows::read_after(state, &mut shows, *id, order)?)?;
        }
        details.may_be_charged.extend(ended_with_lost_charge(state, orders)?);
        Ok(details)
    }

    /// Like [`OrderDetails::read`], for a caller who has read the rows of one order.
    pub fn of_rows(state: &Ledger, rows: OrderRows) -> Result<OrderDetails, StoreError> {
        let mut details = OrderDetails::default();
        details.may_be_charged.extend(ended_with_lost_charge(state, &[(rows.id, rows.order)])?);
        details.add(state, rows)?;
        Ok(details)
    }

    fn add(&mut self, state: &Ledger, rows: OrderRows) -> Result<(), StoreError> {
        let OrderRows { id, order, .. } = rows;
        for (ticket, sale) in exchanged_sales(order) {
            self.exchanged_days.entry(id).or_default().push(days_of_sale(rows.ticket(state, ticket)?, sale));
        }
        for line in &order.lines {
            let Some(ticket) = rows.tickets.get(&line.ticket) else { continue };
            let key = (id, line.ticket);
            if let Some(show) = ticket.show.filter(|_| ticket.title != line.title) {
                let title = query::present_title(state, &*rows.show(state, show)?, ticket, &line.title, Some(key))?;
                self.titles.extend(title.map(|title| (key, title)));
            }
            if ticket.allocation.is_some() {
                self.categories.insert(key, read_line_category(state, order, line.ticket, ticket)?);
            }
        }
        self.names.extend(query::buyer_name(state, id, order)?.map(|name| (id, name)));
        self.read_holder_names(state, &rows)?;
        // An order that still holds its tickets by a lock is not paid, so it has no request.
        if order.status.holds_tickets() {
            self.read_live(state, &rows)?
        } else {
            self.read_ended(state, &rows)?
        }
        self.tickets.extend(rows.tickets);
        self.admissions.extend(rows.admissions);
        Ok(())
    }

    fn read_live(&mut self, state: &Ledger, rows: &OrderRows) -> Result<(), StoreError> {
        let OrderRows { id, order, .. } = *rows;
        if !order.shows.is_empty() && !order.is_hold() && query::is_from_waiting_list(state, id)? {
            self.from_waiting_list.insert(id);
        }
        self.bank_accounts.extend(query::account_to_pay(state, order)?.map(|it| (id, it.into())));
        let changes = query::unseen_changes(state, rows)?.into_iter();
        self.unseen.extend(changes.map(|change| ((id, change.ticket), change.before)));
        Ok(())
    }

    fn read_ended(&mut self, state: &Ledger, rows: &OrderRows) -> Result<(), StoreError> {
        let OrderRows { id, order, .. } = *rows;
        for (ticket, row) in &rows.tickets {
            if row.allocation.is_none() && is_changed_after_sale(id, row) {
                let sale = query::sale(state, row.seller, id, *ticket)?;
                self.bought_as.extend(sale.map(|sale| ((id, *ticket), sale)));
            }
            let Some(show) = row.show else { continue };
            let change = LineChange::of(state, (id, order), (*ticket, row), &*rows.show(state, show)?)?;
            self.changes.extend(change.map(|change| ((id, *ticket), change)));
        }
        if matches!(order.status, OrderStatus::Cancelled(_)) {
            let is_charged = |payment: Payment| payment.next.is_some() || payment.tagged.late_money.is_some();
            for payment in order.all_payments() {
                self.may_be_charged.extend(rows.payment(state, payment)?.is_some_and(is_charged).then_some(id));
            }
        }
        for delivery in order.awaited_deliveries() {
            let is_gone = query::user(state, delivery.seller)?.is_none_or(|seller| !seller.in_good_standing());
            self.stranded.extend(is_gone.then_some((id, delivery.ticket)));
        }
        if let Some(request) = query::refund_request(state, id, order)? {
            for it in request.tickets.iter().filter(|it| it.answer.is_refused()) {
                let ticket = rows.tickets.get(&it.ticket);
                let ends_ms = ticket.and_then(|ticket| state.refusal_ends_ms(order, &request, it.ticket, ticket));
                self.refusal_ends_ms.extend(ends_ms.map(|ends_ms| ((id, it.ticket), ends_ms)));
            }
            self.requests.insert(id, request);
        }
        self.money_back.extend(MoneyBack::read(state, id, order)?.map(|back| (id, back)));
        if has_lost_dispute(order, rows.last_payment.as_ref()) {
            self.charged_back.insert(id);
        }
        Ok(())
    }

    /// Reads nothing for an order whose shows ask nothing.
    fn read_holder_names(&mut self, state: &Ledger, rows: &OrderRows) -> Result<(), StoreError> {
        let OrderRows { id, order, .. } = *rows;
        let mut of_holders = BTreeMap::new();
        for (at, line) in (0..).zip(&order.lines) {
            let Some(ticket) = rows.tickets.get(&line.ticket).filter(|it| it.allocation.is_some()) else { continue };
            let Some(show) = ticket.show else { continue };
            if rows.show(state, show)?.tagged.questions.is_none() {
                continue;
            }
            let holder = ticket.custody.holder.filter(|_| ticket.bought_by() == Some(id)).unwrap_or(order.user);
            let answers = match of_holders.entry(holder) {
                Entry::Occupied(row) => row.into_mut(),
                Entry::Vacant(row) => row.insert(query::answers_of(state, holder, id)?),
            };
            self.holder_names.extend(answers.name_of(at).map(|name| ((id, line.ticket), (holder, name))));
        }
        Ok(())
    }

    pub fn ticket(&self, id: TicketId) -> Option<&Ticket> {
        self.tickets.get(&id)
    }

    /// Returns the seat of a ticket; an empty one if the ticket is not known here.
    pub fn seat(&self, ticket: TicketId) -> SeatView<'_> {
        self.tickets.get(&ticket).map(SeatView::new).unwrap_or_default()
    }

    /// Returns whether a ticket was listed by a reseller.
    pub fn is_resale(&self, ticket: TicketId) -> bool {
        self.tickets.get(&ticket).is_some_and(|it| it.resale_of.is_some())
    }

    /// Returns a locked ticket as its buyer last saw it, if it has changed since.
    pub fn unseen(&self, order: OrderId, ticket: TicketId) -> Option<&Listing> {
        self.unseen.get(&(order, ticket))
    }

    /// Returns whether the show, date or seat of a ticket has changed since this order bought it.
    pub fn is_changed_after_sale(&self, order: OrderId, ticket: TicketId) -> bool {
        self.tickets.get(&ticket).is_some_and(|it| is_changed_after_sale(order, it))
    }

    /// Returns whether the payer has transferred, listed or resold a ticket of the order.
    pub fn custody(&self, order: OrderId, payer: UserId, ticket: TicketId) -> Option<&'static str> {
        let custody = self.tickets.get(&ticket).filter(|it| it.bought_by() == Some(order))?.custody;
        match custody.offer {
            _ if custody.resold_as.is_some() => Some("resold"),
            Some(holdfast_ledger::entities::Offer::Resale(_)) => Some("listed"),
            _ => custody.holder.filter(|holder| *holder != payer).map(|_| "transferred"),
        }
    }

    /// Returns what has happened to the show of a line, unless the order is still locked.
    pub fn change(&self, order: OrderId, ticket: TicketId) -> Option<LineChange> {
        self.changes.get(&(order, ticket)).copied()
    }

    /// Returns the admission of one of this order's tickets, if there is one.
    pub fn admission(&self, order: OrderId, ticket: TicketId) -> Option<&Admission> {
        self.admissions.get(&ticket).filter(|admission| admission.order == order)
    }

    /// Returns the order's refund request, if there is one.
    pub fn refund_request(&self, order: OrderId) -> Option<RefundRequestView<'_>> {
        self.requests.get(&order).map(refund_request_view)
    }

    /// Returns whether the order was charged back.
    pub fn is_charged_back(&self, order: OrderId) -> bool {
        self.charged_back.contains(&order)
    }

    /// Returns a hash of the data that responses include. It is the same on all nodes.
    pub fn digest(&self) -> u64 {
        let seats: Vec<SeatView> = self.tickets.values().map(SeatView::new).collect();
        let mut shown = serde_json::to_vec(&seats).expect("our views have a JSON form");
        for remarks in self.tickets.values().map(|it| it.tagged.remarks()).filter(|it| *it != Default::default()) {
            shown.extend(holdfast_ledger::storage::codec::encode(&remarks));
        }
        for category in self.categories.values() {
            serde_json::to_writer(&mut shown, category).expect("our views have a JSON form");
        }
        for request in self.requests.values().map(refund_request_view) {
            serde_json::to_writer(&mut shown, &request).expect("our views have a JSON form");
        }
        for back in self.money_back.values() {
            serde_json::to_writer(&mut shown, back).expect("our views have a JSON form");
        }
        for account in self.bank_accounts.values() {
            serde_json::to_writer(&mut shown, account).expect("our views have a JSON form");
        }
        for admission in self.admissions.values() {
            let told = (admission.admitted_ms, &admission.gate);
            serde_json::to_writer(&mut shown, &told).expect("our views have a JSON form");
        }
        for custody in self.tickets.values().map(|ticket| ticket.custody).filter(|custody| custody.offers > 0) {
            shown.extend(holdfast_ledger::storage::codec::encode(&custody));
        }
        for ((_, ticket), change) in &self.changes {
            serde_json::to_writer(&mut shown, &(ticket, change)).expect("our views have a JSON form");
        }
        for order in self.charged_back.iter().chain(&self.may_be_charged) {
            shown.extend_from_slice(order.as_bytes());
        }
        for (_, ticket) in self.unseen.keys().chain(&self.stranded) {
            shown.extend_from_slice(ticket.as_bytes());
        }
        shown.extend(self.refusal_ends_ms.values().flat_map(|ends_ms| ends_ms.to_be_bytes()));
        shown.extend(self.names.values().flat_map(|name| name.bytes()));
        shown.extend(self.holder_names.values().flat_map(|(_, name)| name.bytes()));
        xxh3_64(&shown)
    }
}

fn is_changed_after_sale(order: OrderId, ticket: &Ticket) -> bool {
    ticket.changed_after_sale && ticket.holding == Holding::Sold { order }
}

/// Returns the cancelled orders that have an unsettled charge whose payment a restore has lost. Such a charge has no
/// payment while it is in transit, or if it was found below cluster version 11.
fn ended_with_lost_charge(state: &Ledger, orders: &[(OrderId, &Order)]) -> Result<Vec<OrderId>, StoreError> {
    let cancelled = orders.iter().filter(|(_, order)| matches!(order.status, OrderStatus::Cancelled(_)));
    let mut restored: Vec<_> =
        cancelled.map(|(id, _)| *id).filter(|id| id.0.lineage() < state.meta().lineage).collect();
    if !restored.is_empty() {
        let lost = query::watched_lost_charges(state)?;
        restored.retain(|id| lost.iter().any(|charge| charge.order == *id));
    }
    Ok(restored)
}
