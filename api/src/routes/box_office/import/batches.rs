//! Groups the changes of one date into orders, and these into the commands that make them.

use std::collections::HashMap;

use holdfast_ledger::command::{Command, Import, ImportFields, ImportStock, ImportedOrder, ImportedTicket, LatePrice};
use holdfast_ledger::id::ShowId;
use holdfast_ledger::limits::ORDER_TICKETS_MAX;

use super::compare::{Changes, NewTicket};

/// A command has about this many tickets. It is below the ledger's limit, so that a buyer's command waits less for one.
pub const BATCH_TICKETS: usize = 200;

/// A command, with what it does.
pub struct Batch {
    pub command: Command,
    /// The number of tickets that it changes.
    pub size: usize,
    pub emails: usize,
}

/// Returns the number of tickets that a command issues or voids.
fn size(import: &Import) -> usize {
    import.voided.len() + import.orders.iter().map(|order| order.tickets.len()).sum::<usize>()
}

/// Returns the orders. Tickets with different names get different orders, so that the door finds each. Assigned seats
/// come last, so that none of them is one that a later line names.
fn orders(mut tickets: Vec<NewTicket>) -> Vec<ImportedOrder> {
    tickets.sort_by_key(|ticket| (ticket.is_assigned, ticket.sale.line));
    let (mut orders, mut open) = (Vec::<ImportedOrder>::new(), HashMap::new());
    for NewTicket { sale, key, stock, is_assigned, .. } in tickets {
        let is_nameless = sale.order.is_none() && sale.name.is_empty() && sale.email.is_none();
        let buyer = (sale.order.clone(), sale.name.clone(), sale.email.clone());
        let at = open.entry((buyer, is_nameless.then_some(sale.line), is_assigned)).or_insert(usize::MAX);
        if orders.get(*at).is_none_or(|order| order.tickets.len() == ORDER_TICKETS_MAX) {
            *at = orders.len();
            orders.push(ImportedOrder {
                external_id: sale.order,
                name: sale.name,
                email: sale.email,
                tickets: Vec::new(),
            });
        }
        orders[*at].tickets.push(ImportedTicket { key, stock, price_minor: sale.price_minor });
    }
    orders
}

/// Returns the commands for one date.
pub fn of(show: ShowId, mut changes: Changes, notify: bool, fields: &ImportFields) -> Vec<Batch> {
    let batch = |import: Import, tagged: ImportFields| Batch {
        size: size(&import) + tagged.barcodes.as_ref().map_or(0, Vec::len) + tagged.prices.as_ref().map_or(0, Vec::len),
        emails: import.orders.iter().filter(|order| import.notify && order.email.is_some()).count(),
        command: Command::ImportOrders { show, import: Box::new(import), tagged },
    };
    let barcodes = std::mem::take(&mut changes.barcodes);
    let late = barcodes
        .chunks(BATCH_TICKETS)
        .map(|some| ImportFields { barcodes: Some(some.to_vec()), ..ImportFields::default() });
    let prices = std::mem::take(&mut changes.prices);
    let priced = |some: &[LatePrice]| ImportFields { prices: Some(some.to_vec()), ..ImportFields::default() };
    let late = late.chain(prices.chunks(BATCH_TICKETS).map(priced));
    let imports = imports(changes, notify).into_iter().map(|import| batch(import, fields.clone()));
    late.map(|tagged| batch(Import::default(), tagged)).chain(imports).collect()
}

/// Returns the commands' arguments. A seat that is cancelled and sold again changes hands in one command, so that it is
/// never on sale. Other cancelled tickets end first.
fn imports(Changes { new, mut voided, .. }: Changes, notify: bool) -> Vec<Import> {
    let mut batches: Vec<Import> = Vec::new();
    for order in orders(new) {
        let seats = order.tickets.iter().filter_map(|ticket| match ticket.stock {
            ImportStock::Seat(seat) => voided.remove(&seat),
            ImportStock::Category(_) => None,
        });
        let ended: Vec<_> = seats.collect();
        match batches.last_mut().filter(|batch| size(batch) < BATCH_TICKETS) {
            Some(batch) => {
                batch.voided.extend(ended);
                batch.orders.push(order);
            }
            None => batches.push(Import { voided: ended, orders: vec![order], notify }),
        }
    }
    let mut others: Vec<_> = voided.into_values().collect();
    others.sort_unstable();
    let voids = others.chunks(BATCH_TICKETS).map(|keys| Import { voided: keys.to_vec(), ..Import::default() });
    voids.chain(batches).collect()
}
