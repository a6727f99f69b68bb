//! Who may read a show's orders, and an order as the show's staff see it: with its buyer, and without the lines of
//! other shows. By its id alone, staff read an issued order with all its dates.

use std::borrow::Cow;
use std::collections::BTreeMap;

use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_events::wire::refunds::RefundState;
use holdfast_ledger::entities::{Order, Permission, Principal, Show};
use holdfast_ledger::id::{OrderId, ShowId, TicketId, UserId};
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query::{self, LastShow};
use holdfast_ledger::storage::codec;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::orders::{EmailKind, OrderView};
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode, header};
use xxhash_rust::xxh3::xxh3_64;

use crate::app::clock::ReadTime;
use crate::app::{App, Done, Ledger, Reading};
use crate::extract::session::Caller;
use crate::routes::order_details::OrderDetails;
use crate::routes::order_email::withheld_emails;
use crate::routes::orders::view::order_view;
use crate::wire::error::{ApiError, refused};
use crate::wire::headers::{Tag, json, marked};

/// Returns a show, if the caller may do this for its organiser. The read is linearizable, so later reads of the request
/// need not contact the leader.
pub async fn permitted(app: &App, caller: &Caller, id: ShowId, permission: Permission) -> Result<Show, ApiError> {
    read_permitted(app, caller, id, permission, Consistency::Linearizable).await
}

/// Checks a permission that the ledger checks again with the caller's command. So only a rejection contacts the leader.
pub async fn precheck(app: &App, caller: &Caller, id: ShowId, permission: Permission) -> Result<Show, ApiError> {
    if app.is_ready()
        && let Ok(show) = read_permitted(app, caller, id, permission, Consistency::Stale).await
    {
        return Ok(show);
    }
    permitted(app, caller, id, permission).await
}

async fn read_permitted(
    app: &App,
    caller: &Caller,
    id: ShowId,
    permission: Permission,
    consistency: Consistency,
) -> Result<Show, ApiError> {
    let check = |state: &Ledger| {
        let Some(show) = crate::routes::shows::visible(state, id, Some(caller))? else {
            return Ok(Err(Refusal::ShowNotFound));
        };
        let Some(organiser) = show.organiser else { return Ok(Err(Refusal::NotOwner)) };
        Ok(query::permit(state, caller.principal(), organiser, permission)?.map(|()| show))
    };
    let seen = app.read(consistency, check).await?;
    seen.value.map_err(|refusal| refused(&refusal, seen.now_ms).log_index(seen.index))
}

/// Checks that the indexes and counts of version 12 cover all older data.
pub async fn check_indexed(app: &App) -> Result<(), ApiError> {
    let seen = app.read(Consistency::Stale, |state| Ok(state.is_filled())).await?;
    let message = "This needs cluster version 12, and its indexes to be complete; ask each date instead";
    seen.value.ok_or_else(|| ApiError::conflict("not_indexed", message).log_index(seen.index))
}

/// A member of staff who reads the orders of a show.
#[derive(Clone, Copy)]
pub struct Reader {
    pub show: ShowId,
    pub principal: Principal,
}

impl Reader {
    pub fn new(show: ShowId, caller: &Caller) -> Reader {
        Reader { show, principal: caller.principal() }
    }
}

/// The lines of an order that staff get.
#[derive(Clone, Copy)]
enum Lines {
    OfShow(ShowId),
    /// Those of all the organiser's shows.
    OfOrganiser(UserId),
}

/// An order, with what a show's staff see beside it.
pub struct ShowOrder {
    id: OrderId,
    order: Order,
    details: OrderDetails,
    /// The tickets of the show, and whether a refund has left or will leave each off sale.
    own: Vec<(TicketId, bool)>,
    /// The discount code of each ticket that has one. Empty unless the reader may list the organiser's codes.
    codes: BTreeMap<TicketId, String>,
    email: Option<String>,
    issued_by: Option<String>,
    may_refund: bool,
    awaits_capture: bool,
    withheld_emails: Vec<EmailKind>,
    email_rejected: bool,
    /// Whether the reader has left the staff.
    hides_people: bool,
}

impl ShowOrder {
    pub fn read(state: &Ledger, reader: Reader, order: (OrderId, Order)) -> Result<ShowOrder, StoreError> {
        ShowOrder::read_after(state, LastShow::default(), reader.principal, Lines::OfShow(reader.show), order)
    }

    fn read_after(
        state: &Ledger,
        last_show: LastShow,
        principal: Principal,
        lines: Lines,
        (id, order): (OrderId, Order),
    ) -> Result<ShowOrder, StoreError> {
        let address = |user: UserId| -> Result<Option<String>, StoreError> {
            Ok(query::personal(state, user)?.map(|personal| personal.email).filter(|email| !email.is_empty()))
        };
        let (mut own, mut organiser) = (Vec::new(), None);
        let mut codes = BTreeMap::new();
        let details = OrderDetails::read_after(state, last_show, &[(id, &order)])?;
        for line in &order.lines {
            let Some(ticket) = details.ticket(line.ticket) else { continue };
            let is_own = match lines {
                Lines::OfShow(show) => {
                    ticket.show == Some(show)
                        && (ticket.allocation.is_some() || ticket.seller == query::workplace(state, principal)?)
                }
                Lines::OfOrganiser(organiser) => ticket.allocation.is_some() && ticket.seller == organiser,
            };
            if !is_own {
                continue;
            }
            organiser = Some(ticket.seller);
            if let Some(discount) = order.discount_of(line.ticket)
                && query::may(state, principal, ticket.seller, Permission::Shows)?
            {
                codes.extend(query::code_text(state, discount.code)?.map(|code| (line.ticket, code)));
            }
            let is_leaving = order.refunds.refunding.contains(&line.ticket) && !order.relist.contains(&line.ticket);
            let is_seat = ticket.is_in_stock() && !ticket.is_standing();
            own.push((line.ticket, is_seat && (is_leaving || ticket.refunded == Some(id))));
        }
        let email = address(order.user)?;
        let issued_by = order.issued.map_or(Ok(None), |issued| address(issued.staff))?;
        let may_refund = organiser.map_or(Ok(false), |it| query::may(state, principal, it, Permission::Refunds))?;
        let payment = order.payments.last().map_or(Ok(None), |id| query::payment(state, *id))?;
        let awaits_capture = payment.is_some_and(|payment| !payment.is_captured());
        Ok(ShowOrder {
            withheld_emails: withheld_emails(state, id)?,
            email_rejected: query::is_email_rejected(state, id, &order)?,
            id,
            order,
            details,
            own,
            codes,
            email,
            issued_by,
            may_refund,
            awaits_capture,
            hides_people: false,
        })
    }

    /// Returns `None` unless the order is sold, a hold or a bank transfer, and has tickets of the show.
    pub fn find(state: &Ledger, reader: Reader, id: OrderId) -> Result<Option<ShowOrder>, StoreError> {
        let order = query::order_of_show(state, reader.show, id)?;
        order.map(|order| ShowOrder::read(state, reader, (id, order))).transpose()
    }

    /// Returns an issued order or a hold with all its dates. `None` unless the caller is on the staff that may find it.
    fn on_all_dates(state: &Ledger, principal: Principal, id: OrderId) -> Result<Option<ShowOrder>, StoreError> {
        let Some(order) = query::order(state, id)?.filter(is_of_box_office) else { return Ok(None) };
        // Tickets are exchanged only within a production, so all dates have one organiser.
        let show = order.shows.first().map_or(Ok(None), |show| query::show(state, *show))?;
        let Some(organiser) = show.and_then(|show| show.organiser) else { return Ok(None) };
        if !query::may(state, principal, organiser, Permission::FindOrders)? {
            return Ok(None);
        }
        ShowOrder::of_organiser(state, principal, organiser, (id, order)).map(Some)
    }

    /// Returns an order with the lines of all the organiser's shows.
    pub fn of_organiser(
        state: &Ledger,
        principal: Principal,
        organiser: UserId,
        order: (OrderId, Order),
    ) -> Result<ShowOrder, StoreError> {
        ShowOrder::read_after(state, LastShow::default(), principal, Lines::OfOrganiser(organiser), order)
    }

    pub fn view(&self, time: ReadTime, extensions_max: u32) -> OrderView<'_> {
        let mut view = order_view(self.id, &self.order, time, extensions_max, &self.details);
        view.email = self.email.as_deref().map(Cow::from);
        view.issued_by = self.issued_by.as_deref().map(Cow::from);
        view.may_refund = self.may_refund;
        view.awaits_capture = self.awaits_capture;
        view.withheld_emails.clone_from(&self.withheld_emails);
        view.email_rejected = self.email_rejected;
        if self.hides_people {
            (view.name, view.email, view.issued_by, view.refund_request) = (None, None, None, None);
        }
        if self.own.len() < self.order.lines.len() {
            self.leave_out_others(&mut view);
        }
        for line in &mut view.tickets {
            line.discount_code = self.codes.get(&line.id).map(Cow::from);
            line.off_sale = self.own.contains(&(line.id, true));
            let named = self.details.holder_names.get(&(self.id, line.id)).filter(|_| !self.hides_people);
            line.holder_name = named.map(|(_, name)| Cow::from(name));
        }
        view.ticket = view.tickets.first().cloned();
        view
    }

    /// Removes the lines of other shows, with their money. The buyer's request may be about them.
    fn leave_out_others(&self, view: &mut OrderView) {
        let is_own = |ticket: TicketId| self.own.iter().any(|(own, _)| *own == ticket);
        let price = |minor: u64| Price::new(minor, self.order.currency);
        view.tickets.retain(|line| is_own(line.id));
        view.total = price(self.order.lines.iter().filter(|it| is_own(it.ticket)).map(|it| it.price_minor).sum());
        let organiser_of =
            |id: TicketId| self.details.ticket(id).filter(|it| it.allocation.is_some()).map(|it| it.seller);
        if let Some(organiser) = self.own.iter().find_map(|(id, _)| organiser_of(*id)) {
            let others =
                self.order.lines.iter().filter(|it| !is_own(it.ticket) && organiser_of(it.ticket) == Some(organiser));
            view.other_shows_total = others.map(|it| it.price_minor).reduce(|sum, minor| sum + minor).map(price);
        }
        for refund in &mut view.refunds {
            refund.tickets.retain(|line| is_own(line.ticket_id));
            refund.amount_minor = refund.tickets.iter().map(|line| line.amount_minor).sum();
            refund.amount = price(refund.amount_minor);
        }
        view.refunds.retain(|refund| !refund.tickets.is_empty());
        let done = view.refunds.iter().filter(|refund| refund.status == RefundState::Done);
        view.refunded = Some(done.map(|refund| refund.amount_minor).sum()).filter(|minor: &u64| *minor > 0).map(price);
        view.refund_request = None;
    }
}

pub fn respond(status: StatusCode, seen: &Reading<Option<ShowOrder>>) -> Result<Response, ApiError> {
    let order = seen.value.as_ref().ok_or_else(|| ApiError::not_found("order_not_found").log_index(seen.index))?;
    Ok(json(status, &order.view(seen.time, seen.extensions_max), seen.index))
}

/// Returns whether staff have issued an order, it waits for them, or it is a sold season ticket.
pub fn is_of_box_office(order: &Order) -> bool {
    order.issued.is_some() || order.waits_for_staff() || (order.season().is_some() && order.is_sold())
}

/// Responds with an issued order or a hold on all its dates. `None` unless the caller may see it as a member of staff.
pub async fn respond_to_staff(
    app: &App,
    caller: &Caller,
    id: OrderId,
    headers: &HeaderMap,
) -> Result<Option<Response>, ApiError> {
    if !caller.sees_buyers() {
        return Ok(None);
    }
    // Only a linearizable read is sure to see a removal from the staff.
    let seen =
        app.read(Consistency::Linearizable, |state| ShowOrder::on_all_dates(state, caller.principal(), id)).await?;
    let Some(found) = &seen.value else { return Ok(None) };
    let ShowOrder { own, codes, email, issued_by, may_refund, withheld_emails, email_rejected, .. } = found;
    let for_staff = codec::encode(&(own, codes, email, issued_by, may_refund, withheld_emails, email_rejected));
    let parts = [found.order.deadline_ms, found.details.digest(), seen.extensions_max.into(), xxh3_64(&for_staff)];
    let tag = Tag::of(found.order.version).with(&parts).weak();
    if let Some(response) = tag.not_modified(headers, seen.index) {
        return Ok(Some(response));
    }
    let mut response = respond(StatusCode::OK, &seen)?;
    response.headers_mut().insert(header::ETAG, tag.value());
    Ok(Some(response))
}

/// Responds with the order that a command has issued or changed.
pub async fn respond_to_command(
    app: &App,
    status: StatusCode,
    (reader, id): (Reader, OrderId),
    done: &Done,
) -> Result<Response, ApiError> {
    // The ledger replays a command for its key, also to a member who has been removed since. They learn that it
    // was done, but not who has the order now.
    let read = |state: &Ledger| {
        let show = query::show(state, reader.show)?;
        let organiser = show.as_ref().and_then(|show| show.organiser);
        let is_staff =
            organiser.map_or(Ok(false), |it| query::may(state, reader.principal, it, Permission::FindOrders))?;
        let Some(order) = query::order(state, id)? else { return Ok(None) };
        let lines = match organiser {
            // An exchange has moved all tickets to other dates since the command was first sent.
            Some(organiser) if !order.shows.contains(&reader.show) => Lines::OfOrganiser(organiser),
            _ => Lines::OfShow(reader.show),
        };
        let last_show = show.map(|show| LastShow::new(reader.show, show)).unwrap_or_default();
        let order = ShowOrder::read_after(state, last_show, reader.principal, lines, (id, order))?;
        Ok(Some(ShowOrder { hides_people: !is_staff, ..order }))
    };
    let seen = app.read_own(done.index, read).await?;
    Ok(marked(respond(status, &seen)?, done.replayed))
}
