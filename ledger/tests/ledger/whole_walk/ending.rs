//! The end of every walk: the provider settles, all shows are cancelled, the provider settles again, and everybody is
//! erased. The money has to add up after each settlement.

use holdfast_ledger::command::{Actor, Command};
use holdfast_ledger::entities::{
    Dispute, OrderRefund, OrderStatus, Payment, PaymentStatus, Policy, RefundChannel, RefundReason, Show, ShowStatus,
    Ticket, User,
};
use holdfast_ledger::id::{OrderId, PaymentId, RefundId, ShowId, TicketId, UserId};
use holdfast_ledger::query;
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::{Feature, Versions};

use super::checks::{Checked, check_raise, ensure};
use super::frozen::Remainders;
use super::provider::{self, PAYMENTS};
use super::steps::{none, reconcile};
use super::walk::Walk;
use super::world::World;

const ROUNDS_MAX: usize = 40;

impl Walk<'_> {
    pub fn end(&mut self) -> Checked {
        self.world.provider.borrow_mut().end_disputes();
        let policy = Policy { sweep_entries_max: 1_000, ..self.world.state.meta().policy.clone() };
        self.send_all(vec![(Actor::System, Command::SetPolicy(policy))])?;
        self.settle()?;
        let to = Versions::SHIPPED.max;
        if self.world.state.meta().version < to {
            check_raise(&self.world, to)?;
            self.send_all(vec![(Actor::System, Command::RaiseVersion { to, certificate: None })])?;
            self.settle()?;
        }
        self.history.personal.check(&self.world)?;
        super::searches::check(&self.world)?;

        let shows = self.world.rows::<Show>(Table::Shows).into_iter();
        let published = shows.filter(|(_, show)| show.status == ShowStatus::Published);
        let cancel = |show| (Actor::System, Command::CancelShow { show, message: String::new() });
        self.send_all(published.map(|(key, _)| cancel(ShowId(key.last()))).collect())?;
        self.settle()?;
        check_cancelled(&self.world, &self.history.remainders)?;

        let users = self.world.rows::<User>(Table::Users).into_iter().filter(|(_, user)| !user.erased);
        self.send_all(
            users.map(|(key, _)| (Actor::System, Command::EraseUser { user: UserId(key.last()) })).collect(),
        )?;
        self.history.personal.check(&self.world)
    }

    /// Lets the provider, the staff and the sweep do all that is open.
    fn settle(&mut self) -> Checked {
        for _ in 0..ROUNDS_MAX {
            let mut commands = open_work(&self.world);
            if commands.is_empty() && !self.world.state.has_due() {
                return check_charges(&self.world);
            }
            commands.push((Actor::System, Command::Tick));
            self.send_all(commands)?;
        }
        Err(format!("the work never ends: {:?}", open_work(&self.world)))
    }
}

fn open_work(world: &World) -> Vec<(Actor, Command)> {
    // The refund of a lost resale can wait for the end of the reconciliation.
    let mut commands = Vec::from_iter(reconcile(world));
    for (key, row) in world.rows::<Payment>(Table::Payments) {
        let payment = PaymentId(key.last());
        let command = match provider::serve(world, payment, &row, false) {
            None if row.status == PaymentStatus::CaptureFailed && world.has(Feature::OrderRefunds) => {
                Some(Command::RetryCapture { payment })
            }
            None if provider::is_unfunded(world, &row) => {
                Some(Command::RetryUnfundedRefund { payment, tagged: none() })
            }
            None => provider::last_report(world, payment, &row),
            command => command,
        };
        commands.extend(command.map(|command| (PAYMENTS, command)));
    }
    for (key, refund) in world.rows::<OrderRefund>(Table::Refunds) {
        if refund.is_uncovered() {
            let (order, refund) = (OrderId(key.first()), RefundId(key.last()));
            commands.push((Actor::System, Command::RetryRefund { order, refund }));
        }
    }
    commands
}

/// Checks that no refund is on its way, and that the ledger's account of each charge equals the provider's.
fn check_charges(world: &World) -> Checked {
    for (key, payment) in world.rows::<Payment>(Table::Payments) {
        let order = world.order_of(payment.order);
        let Some(account) = query::charge_account(&world.state, &payment, &order).unwrap() else { continue };
        let refunds = world.refunds_of(payment.order);
        let held_minor = provider::held_minor(world, PaymentId(key.last()), &payment);
        // Nobody ends a refund that an invented report has begun at the provider.
        let has_end = |it: &OrderRefund| held_minor.is_some() || it.channel != RefundChannel::Provider;
        let is_waiting = refunds.iter().any(|(_, it)| it.status.is_in_progress() && has_end(it));
        ensure!(!is_waiting, "a refund waits for nobody: {payment:?} with {refunds:?}");
        let Some(held_minor) = held_minor else { continue };
        let kept_minor = account.kept_minor + account.owed_minor + account.manual_minor;
        ensure!(
            kept_minor as i64 - account.overpaid_minor as i64 == held_minor,
            "the provider holds another sum than the ledger: {held_minor} for {payment:?} with {account:?}"
        );
    }
    Ok(())
}

/// Checks that no code of a show is valid, and that every payer has their money back, unless a failed refund reserves
/// it or staff have withdrawn the claim.
fn check_cancelled(world: &World, remainders: &Remainders) -> Checked {
    let is_cancelled =
        |ticket: &Ticket| ticket.show.and_then(|id| world.show_of(id)).is_some_and(|it| it.is_cancelled());
    for (key, ticket) in world.rows::<Ticket>(Table::Tickets) {
        let code = query::valid_code(&world.state, TicketId(key.last())).unwrap();
        ensure!(code.is_none() || !is_cancelled(&ticket), "a code outlives its cancelled show: {code:?}");
    }
    for (key, payment) in world.rows::<Payment>(Table::Payments).iter().filter(|(_, it)| it.is_captured()) {
        let order = world.order_of(payment.order);
        let refunds = world.refunds_of(payment.order);
        // A restore that has lost a resale takes the ticket back, so the cancellation does not find its line.
        let mut lost_resales = Vec::new();
        for (id, refund) in refunds.iter().filter(|(_, it)| it.reason == RefundReason::Resale) {
            let unsold = refund.lines.iter().map(|line| line.ticket).filter(|it| !world.ticket_of(*it).is_resold());
            let unsold: Vec<_> = unsold.collect();
            let may_be_lost = id.0.lineage() < world.state.meta().lineage;
            ensure!(may_be_lost || unsold.is_empty(), "a resale was refunded without a sale: {refund:?}");
            lost_resales.extend(unsold);
        }
        // An invented report can take a ticket back, and then deny the money for it.
        let is_invented = provider::held_minor(world, PaymentId(key.last()), payment).is_none();
        let is_gone = |ticket| is_invented && (order.status == OrderStatus::Refunded || order.has_returned(ticket));
        let is_kept = |it| lost_resales.contains(&it) || is_gone(it) || !is_cancelled(&world.ticket_of(it));
        let kept = order.lines.iter().map(|line| match is_kept(line.ticket) {
            true => line.price_minor,
            false => remainders.of(payment.order, line.ticket),
        });
        let withdrawn = refunds.iter().filter_map(|(_, it)| Some(it.tagged.withdrawal.as_ref()?.amount_minor));
        let kept_minor = query::charge_account(&world.state, payment, &order).unwrap().map_or(0, |it| it.kept_minor);
        let allowed_minor = kept.chain(withdrawn).chain(remainders.of_dispute(payment.order)).sum();
        ensure!(
            kept_minor <= allowed_minor || payment.dispute == Some(Dispute::Lost),
            "a cancelled show keeps a payer's money: {payment:?} with {refunds:?}"
        );
    }
    Ok(())
}
