//! Queries about bookings: the receipts of an order, and a seller's sales and refunds in a period.

use super::order_rows::OrderRows;
use super::pages::{Cursor, List, Page, page_between};
use crate::entities::{
    Booking, BookingMethod, Category, Customer, CustomerLine, IssueMethod, Issuer, LineTerms, Order, Payment, Question,
    Sale, Show, Ticket,
};
use crate::id::{OrderId, TicketId, UserId};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::{corrupt, decode};
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;
use crate::version::Feature;

/// A booking with the descriptions of its lines.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BookingRecord {
    pub order: OrderId,
    pub booking: Booking,
    /// For each line of the booking, the ticket as it was sold and its terms.
    pub sales: Vec<(Sale, LineTerms)>,
    /// For each line of the booking, the name of its discount.
    pub discounts: Vec<Option<String>>,
    /// For each line of the booking, the name of its season and the position of its seat.
    pub seasons: Vec<Option<(String, usize)>>,
    /// The provider's id of the order's charge.
    pub intent_id: Option<String>,
    /// The organiser's own id of the order.
    pub external_id: Option<String>,
}

impl<S: Read> State<S> {
    /// Returns the bookings of an order, oldest first.
    pub(crate) fn bookings_of(&self, order: OrderId) -> Result<Vec<Booking>, StoreError> {
        let (from, to) = (order.as_bytes(), prefix_end(order.as_bytes()));
        let rows = self.store().range(Table::Bookings, from, to.as_deref(), Direction::Ascending, usize::MAX)?;
        rows.iter().map(|(key, row)| decode(Table::Bookings, key, row)).collect()
    }
}

/// Returns whether every sale is booked. Before, the cluster is below version 7 or still migrating.
pub fn bookings_are_complete<S: Read>(state: &State<S>) -> bool {
    Feature::Receipts.enabled(state.meta().version) && state.fronts.refunds_upto.is_none()
}

/// Returns the bookings of an order, oldest first.
pub fn bookings_of_order<S: Read>(state: &State<S>, order: OrderId) -> Result<Vec<Booking>, StoreError> {
    state.bookings_of(order)
}

/// Returns a seller's bookings with `from_ms <= time < until_ms`, by their time and then by their number.
pub fn bookings_of_seller<S: Read>(
    state: &State<S>,
    seller: UserId,
    (from_ms, until_ms): (u64, u64),
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Booking)>, StoreError> {
    let [from, to] = [from_ms, until_ms.max(from_ms)].map(|time_ms| keys::change(seller.0, time_ms));
    let list = List { table: Table::BookingsByTime, prefix: seller.as_bytes(), order: Direction::Ascending };
    page_between(state, &list, (&from[..], Some(&to[..])), after, limit, |key| {
        let (order, row_key) = keys::booking_at_end(key).ok_or_else(|| corrupt(list.table, key, "short key"))?;
        Ok(Some((order, state.row_required(Table::Bookings, row_key)?)))
    })
}

/// Adds the descriptions to a booking of an order.
pub fn booking_record<S: Read>(state: &State<S>, id: OrderId, booking: Booking) -> Result<BookingRecord, StoreError> {
    let order: Order = state.row_required(Table::Orders, id.as_bytes())?;
    record_of(state, (id, &order), state.last_payment(&order)?.as_ref(), booking)
}

fn record_of<S: Read>(
    state: &State<S>,
    (id, order): (OrderId, &Order),
    last_payment: Option<&Payment>,
    booking: Booking,
) -> Result<BookingRecord, StoreError> {
    let intent_id = last_payment.and_then(|payment| payment.intent_id.clone());
    let mut sales = Vec::with_capacity(booking.lines.len());
    for line in &booking.lines {
        let sale: Sale = state.row_required(Table::Sales, &keys::sale(booking.seller, id, line.ticket))?;
        let frozen = order.lines.iter().zip(&order.terms).find(|(sold, _)| sold.ticket == line.ticket);
        let terms = match frozen {
            Some((_, terms)) => terms.clone(),
            None if order.shows.is_empty() => LineTerms::default(),
            None => earlier_terms(state, line.ticket)?,
        };
        sales.push((sale, terms));
    }
    let discounts = booking.lines.iter().map(|line| order.discount_of(line.ticket).map(|it| it.name.clone())).collect();
    let season_of = |ticket| {
        let season = order.season()?;
        Some((season.name.clone(), season.seat_of(order.lines.iter().position(|line| line.ticket == ticket)?)))
    };
    let seasons = booking.lines.iter().map(|line| season_of(line.ticket)).collect();
    Ok(BookingRecord {
        order: id,
        booking,
        sales,
        discounts,
        seasons,
        intent_id,
        external_id: order.tagged.external_id.clone(),
    })
}

/// Like [`booking_record`], with the tickets that the order had when it got its booking with this number.
pub fn receipt_record<S: Read>(
    state: &State<S>,
    rows: &OrderRows,
    number: usize,
    booking: Booking,
) -> Result<BookingRecord, StoreError> {
    let order = rows.order;
    let mut record = record_of(state, (rows.id, order), rows.last_payment.as_ref(), booking)?;
    for (line, (sale, _)) in record.booking.lines.iter_mut().zip(&mut record.sales) {
        let at = order.lines.iter().position(|it| it.ticket == line.ticket);
        if let Some(old) =
            order.exchanged().iter().find(|it| Some(it.line as usize) == at && number < it.bookings as usize)
        {
            (line.ticket, *sale) = (old.ticket, old.sale.clone());
        }
    }
    Ok(record)
}

/// Returns what is known of a line that was locked before version 7: the present name of its category.
fn earlier_terms<S: Read>(state: &State<S>, ticket: TicketId) -> Result<LineTerms, StoreError> {
    let ticket: Ticket = state.row_required(Table::Tickets, ticket.as_bytes())?;
    let category = ticket.allocation.map(|it| state.row::<Category>(Table::Categories, it.category.as_bytes()));
    Ok(LineTerms { category: category.transpose()?.flatten().map(|category| category.name), ..LineTerms::default() })
}

/// Returns the seller as a booking's receipt names them. `None` without a receipt, and after the seller's erasure.
pub fn issuer<S: Read>(state: &State<S>, booking: &Booking) -> Result<Option<Issuer>, StoreError> {
    state.row(Table::Issuers, &keys::issuer(booking.seller, booking.issuer))
}

/// Returns the customer on a booking's receipt. One from before version 10 has the present name of an order on invoice.
pub fn receipt_customer<S: Read>(
    state: &State<S>,
    id: OrderId,
    order: &Order,
    booking: &Booking,
) -> Result<Option<Customer>, StoreError> {
    let is_invoice = order.issued.is_some_and(|issued| issued.method == IssueMethod::Invoice);
    match state.row(Table::ReceiptCustomers, &keys::customer(order.user, id, booking.seller))? {
        None if is_invoice => {
            Ok(state.shown_name(order.user, id)?.map(|text| Customer { text, ..Customer::default() }))
        }
        stored => Ok(stored),
    }
}

/// Returns whether `CorrectReceipts` has a customer to add to the receipt of a sale.
pub fn has_present_customer<S: Read>(state: &State<S>, rows: &OrderRows, sale: &Booking) -> Result<bool, StoreError> {
    let shows = rows.order.shows.iter().map(|show| rows.show(state, *show)).collect::<Result<Vec<_>, _>>()?;
    let own =
        shows.iter().map(|show| &**show).filter(|show| !show.past.is_deleted && show.organiser == Some(sale.seller));
    Ok(!customer_lines(state, (rows.id, rows.order), own, names_its_buyer(rows.order, sale))?.is_empty())
}

/// Returns whether the order's name is the customer of a sale that has no answers for the receipt.
pub(crate) fn names_its_buyer(order: &Order, sale: &Booking) -> bool {
    sale.method == BookingMethod::Invoice || order.bank_transfer().is_some()
}

/// Gives a sale the present name, start and venue of its organised show, which may have changed since.
pub fn follow_moves<S: Read>(state: &State<S>, sale: &mut Sale) -> Result<(), StoreError> {
    let show = sale.show.map(|id| state.row::<Show>(Table::Shows, id.as_bytes())).transpose()?.flatten();
    if let Some(show) = show.filter(|show| show.organiser.is_some()) {
        if let Some(title) = show.retitled(&sale.title) {
            sale.title = title;
        }
        let details = show.details;
        sale.details.event_name = Some(details.name);
        (sale.details.starts_ms, sale.details.venue) = (Some(details.starts_ms), Some(details.venue));
        sale.zone = details.zone;
    }
    Ok(())
}

/// Returns the answers to the questions of these shows for the receipt, in the order of the questions. Without any, it
/// returns the order's name if the document `uses_name`.
pub(crate) fn customer_lines<'a, S: Read>(
    state: &State<S>,
    (id, order): (OrderId, &Order),
    shows: impl IntoIterator<Item = &'a Show>,
    uses_name: bool,
) -> Result<Vec<CustomerLine>, StoreError> {
    let mut asked: Vec<&Question> = Vec::new();
    for question in shows.into_iter().flat_map(Show::stored_questions) {
        if question.tagged.on_receipt.is_some() && asked.iter().all(|other| other.id != question.id) {
            asked.push(question);
        }
    }
    let mut lines = Vec::new();
    if !asked.is_empty() {
        let answers = state.answers(order.user, id)?;
        lines.extend(asked.into_iter().filter_map(|question| {
            let value = answers.get(&question.id, None)?.value.clone();
            Some(CustomerLine { label: Some(question.label.clone()), value })
        }));
    }
    if lines.is_empty() && uses_name {
        lines.extend(state.buyer_name(order.user, id)?.map(|value| CustomerLine { label: None, value }));
    }
    Ok(lines)
}

/// Returns the customer of an order of an organised show, as a payment request names them.
pub(super) fn customer<S: Read>(state: &State<S>, id: OrderId, order: &Order) -> Result<Vec<CustomerLine>, StoreError> {
    let shows = Vec::from_iter(super::shows::show(state, order.shows[0])?);
    customer_lines(state, (id, order), &shows, true)
}
