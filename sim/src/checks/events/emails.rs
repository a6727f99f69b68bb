//! The check of emails against the events that cause them. An email's name is `template.entity.version`.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::entities::RefundChannel;

use crate::checks::evidence::{Cause, Evidence, Row, SentEmail, Stage, Subject};
use crate::checks::lineages;
use crate::checks::trading::Model;
use crate::clients::history::Call;
use crate::clients::request::Request;
use crate::schedule::Program;

/// Returns the templates of the emails that an event requires, each with its reader. [`Context::excuses`] has the
/// exceptions.
pub(super) fn required(row: &Row) -> Vec<(&'static str, &str)> {
    let template = match (row.kind.as_str(), row.detail.as_str(), &row.subject) {
        ("order:completed" | "order:reinstated", ..) => "confirmed",
        ("order:cancelled", "expired", _) => "expired",
        ("payment:updated", "refunded", _) => "refunded",
        ("refund:recorded", ..) | (_, "undecided", _) => return Vec::new(),
        (.., Subject::Refund(refund)) if refund.has_failed => "refund-failed",
        (.., Subject::Refund(refund)) if refund.is_done && refund.amount_minor() > 0 => match refund.cause {
            // The order's event reports it.
            Cause::Provider if refund.channel.is_some_and(|channel| channel.is_providers_own()) => return Vec::new(),
            // Its notice has named the sum.
            Cause::Cancellation => return Vec::new(),
            Cause::Amount => "partly-refunded",
            Cause::Tickets | Cause::Resale | Cause::Provider => "refunded",
        },
        (.., Subject::Transfer { recipient, .. }) => {
            return vec![("transfer-accepted", &row.user), ("transfer-received", recipient)];
        }
        ("resale:listed", ..) => "resale-listed",
        ("resale:sold", "refunded", _) => "resale-sold",
        ("notice:created", "cancellation", _) => "show-cancelled",
        ("notice:created", "move", _) => "show-moved",
        _ => return Vec::new(),
    };
    vec![(template, &row.user)]
}

/// Returns the templates of the emails that may follow from an event, depending on when it is handled.
fn optional(row: &Row) -> &'static [&'static str] {
    match (row.kind.as_str(), row.detail.as_str()) {
        ("order:created", _) => &["locked", "turn"],
        ("order:completed" | "order:reinstated", _) => &["sale"],
        ("order:refunded", _) => &["sale-refunded"],
        ("refund:updated", _) => &["sale-refunded", "credit-note"],
        // A refund without money is done at once, and still returns its tickets.
        ("refund:requested", _) => &["refunded", "refund-waits", "sale-refunded", "credit-note"],
        ("order:cancelled", _) => &["unavailable", "credit-note"],
        ("order:updated", _) => &["refund-asked", "refund-refused"],
        ("payment:updated", _) => &["refund-failed"],
        ("transfer:voided", _) => &["transfer-voided"],
        ("resale:ended", _) => &["resale-ended"],
        ("line:offered", _) => &["offer"],
        ("line:left", _) => &["line-closed"],
        ("ticket:updated", "price") => &["price-changed"],
        ("user:resale_offered", _) => &["resale-offered"],
        ("user:notified", _) => &["payout", "delivery", "listing"],
        ("user:staff_invited", _) => &["staff-invited"],
        ("user:reset_requested", _) => &["reset"],
        ("user:verification_requested", _) => &["verification"],
        _ => &[],
    }
}

/// The facts of a run that decide whether an email is due, and whether its text may change.
struct Context<'a> {
    evidence: &'a Evidence,
    sales: Model<'a>,
    /// The buyers at the box office. Only those of holds give an address.
    at_counter: BTreeSet<&'a str>,
    /// The loose tickets and the shows that somebody has tried to move.
    moved: BTreeSet<&'a str>,
}

impl<'a> Context<'a> {
    fn of(evidence: &'a Evidence) -> Context<'a> {
        let moved = evidence.calls.iter().chain(&evidence.lost).filter_map(|call| call.request.moves()).collect();
        let issued = evidence.venue.issued.keys().filter_map(|order| evidence.orders.get(order));
        let at_counter = issued.map(|end| end.user.as_str()).collect();
        Context { evidence, sales: Model::of(evidence), at_counter, moved }
    }

    /// Returns the tickets that an event's emails describe.
    fn tickets(&self, row: &'a Row) -> &'a [String] {
        let of_order = |order: &String| self.evidence.orders.get(order).map_or(&[][..], |end| &end.tickets);
        match &row.subject {
            Subject::Order { tickets, .. } | Subject::Transfer { tickets, .. } => tickets,
            Subject::Payment { order, .. } => of_order(order),
            Subject::Refund(refund) => of_order(&refund.order),
            Subject::Resale(resale) => std::slice::from_ref(&resale.ticket),
            _ => &[],
        }
    }

    fn has_moved(&self, ticket: &str) -> bool {
        self.moved.iter().any(|moved| self.evidence.shows.is_part_of(ticket, moved))
    }

    /// Returns whether a repeated email may differ, because it describes the seats and the show as they are by then.
    fn may_vary(&self, row: &'a Row) -> bool {
        let is_moved_show = matches!(&row.subject, Subject::Notice { show } if self.moved.contains(show.as_str()));
        // The email about an order's end says whether its payment is still open.
        let is_paid_for = |call: &Call| matches!(&call.request, Request::Pay { order, .. } if *order == row.entity);
        let may_be_charged =
            row.kind == "order:cancelled" && self.evidence.calls.iter().chain(&self.evidence.lost).any(is_paid_for);
        is_moved_show || may_be_charged || self.tickets(row).iter().any(|ticket| self.has_moved(ticket))
    }

    /// Returns whether an email may be missing.
    fn excuses(&self, template: &str, row: &'a Row) -> bool {
        let is_cancelled = |ticket: &String| self.sales.cancellation_of(self.evidence, ticket).is_some();
        let is_change = |it: &&Row| it.seq > row.seq && matches!(it.kind.as_str(), "show:moved" | "show:cancelled");
        let is_paid_later =
            |it: &Row| it.entity == row.entity && matches!(it.kind.as_str(), "order:completed" | "order:reinstated");
        let is_confirmed_hold = template == "confirmed" && self.evidence.venue.holds.contains(&row.entity);
        match (template, &row.subject) {
            _ if self.at_counter.contains(row.user.as_str()) && !is_confirmed_hold => true,
            ("expired", _) if self.evidence.events.rows.iter().any(is_paid_later) => true,
            // A guest who has not paid may have no address. A waiting room creates guests too.
            ("expired", _) => !self.evidence.events.addresses.contains_key(&row.user),
            // A restore may have lost a guest's address with their payment.
            ("refunded", Subject::Payment { order, .. }) => {
                self.has_lost_charge(order)
                    && !self.evidence.ended_lineages.is_empty()
                    && !self.evidence.events.addresses.contains_key(&row.user)
            }
            // The notice of the cancellation, or of a later move, has to stay the newest email.
            ("confirmed", Subject::Order { tickets, .. }) => tickets.iter().all(is_cancelled),
            ("show-moved", Subject::Notice { show }) => {
                self.evidence.events.rows.iter().filter(is_change).any(|later| later.entity == *show)
            }
            _ => false,
        }
    }

    /// Returns whether money of an order has ever gone back at the provider, or before version 7. Such a refund changes
    /// its channel if it fails later. Older versions have no event for it, and a restore may have lost the event.
    fn has_outside_money(&self, order: &str) -> bool {
        let is_before_restore = |at_ns| lineages::is_before(&self.evidence.ended_lineages, at_ns);
        let mut refunds =
            self.evidence.charges.values().filter(|line| line.order == order).flat_map(|line| &line.refunds);
        refunds.any(|refund| {
            refund.tag.as_ref().is_none_or(|tag| self.evidence.is_lost(&tag.id.to_string()))
                || is_before_restore(refund.at_ns)
        }) || self.evidence.events.rows.iter().any(|row| match &row.subject {
            Subject::Refund(it) => it.order == order && it.channel.is_some_and(|channel| channel.is_providers_own()),
            _ => false,
        })
    }

    fn has_lost_charge(&self, order: &str) -> bool {
        let mut lost = self.evidence.returned_charges.union(&self.evidence.reported_charges);
        lost.any(|intent| self.evidence.charges.get(intent).is_some_and(|line| line.order == order))
    }

    /// Returns whether the event is about a payment whose refunds have emails of their own.
    fn is_itemised(&self, row: &Row) -> bool {
        matches!(&row.subject, Subject::Payment { order, .. } if self.sales.itemised.contains_key(order.as_str()))
    }
}

/// An email that an event causes.
struct Expected<'a> {
    reader: &'a str,
    is_due: bool,
    may_vary: bool,
}

/// Returns the emails with a known reader by name, and the names of the others that may be sent.
fn expected(evidence: &Evidence) -> (BTreeMap<String, Expected<'_>>, BTreeSet<String>) {
    let (seen, context) = (&evidence.events, Context::of(evidence));
    let name = |template: &str, row: &Row| format!("{template}.{}.{}", row.entity, row.version);
    let (mut known, mut possible) = (BTreeMap::new(), BTreeSet::new());
    // The customer of a hold gets no email about it until it is confirmed.
    let may_cause_email = |row: &&Row| {
        let is_unsold = matches!(row.subject, Subject::Order { stage: Stage::Locked | Stage::Released, .. });
        !(is_unsold && evidence.venue.holds.contains(&row.entity))
    };
    for row in seen.rows.iter().filter(may_cause_email).filter(|row| !context.is_itemised(row)) {
        for (template, reader) in required(row) {
            // No consumer may have received the event: a restore or a broker has lost it for good.
            let is_due = seen.owes_emails(row) && !context.excuses(template, row);
            known.insert(name(template, row), Expected { reader, is_due, may_vary: context.may_vary(row) });
        }
    }
    for row in seen.rows.iter().filter(may_cause_email).chain(&seen.lost) {
        possible.extend(optional(row).iter().map(|template| name(template, row)));
        match &row.subject {
            // Its refund got an id only at the raise to version 7, perhaps before the email was written.
            Subject::Payment { order, .. } if context.is_itemised(row) && !context.sales.is_itemised(order, row) => {
                possible.insert(name("refunded", row));
            }
            // Late money has its own email, whatever refunds a second payment of the order has.
            Subject::Payment { order, .. } if context.is_itemised(row) && context.has_lost_charge(order) => {
                possible.insert(name("refunded", row));
            }
            Subject::Order { .. } if row.kind == "order:refunded" && context.has_outside_money(&row.entity) => {
                possible.extend(["refunded", "partly-refunded"].map(|template| name(template, row)));
            }
            // The buyer has an address only if the order was a hold.
            Subject::Refund(refund) if refund.channel == Some(RefundChannel::BoxOffice) => {
                possible.insert(name(if refund.is_done { "repaid" } else { "repayment-due" }, row));
            }
            _ => {}
        }
        // After a restore, another payment of the order may have taken the charge over.
        if let Subject::Payment { order, .. } = &row.subject
            && evidence.charges.values().any(|line| line.dispute.is_some() && line.order == *order)
        {
            possible.insert(format!("charged-back.{}", row.entity));
        }
        if matches!(row.subject, Subject::Order { .. }) && context.may_vary(row) {
            possible.insert(format!("corrected.{}", row.entity));
        }
    }
    for row in &seen.lost {
        // A lost event has happened, and may happen again with other content.
        possible.extend(required(row).into_iter().map(|(template, _)| name(template, row)));
    }
    (known, possible)
}

/// Checks that every required email was sent to the right reader, and no other email was sent. Repeated emails must be
/// identical.
pub fn mails(evidence: &Evidence) -> Vec<String> {
    let seen = &evidence.events;
    if seen.absent.contains(&Program::Notifications) {
        return Vec::new();
    }
    let (known, possible) = expected(evidence);
    let mut wrong = Vec::new();
    let mut sent: BTreeMap<&str, &SentEmail> = BTreeMap::new();
    for mail in &seen.mails {
        let first = *sent.entry(&mail.name).or_insert(mail);
        match known.get(&mail.name) {
            Some(Expected { reader, may_vary, .. }) => {
                if *mail != *first && !may_vary && !possible.contains(&mail.name) {
                    let lines = first.text.lines().zip(mail.text.lines()).find(|(one, other)| one != other);
                    let lines = lines.map(|(one, other)| format!(": {one:?} and {other:?}")).unwrap_or_default();
                    wrong.push(format!("email {} was sent with two texts{lines}", mail.name));
                }
                if seen.addresses.get(*reader).is_some_and(|address| *address != mail.reader) {
                    wrong.push(format!("email {} went to {}", mail.name, mail.reader));
                }
            }
            None if possible.contains(&mail.name) => {}
            // The name of an email with several readers ends with the reader, that of a correction with a hash.
            None if mail.name.rsplit_once('.').is_some_and(|(event, _)| possible.contains(event)) => {}
            None => wrong.push(format!("email {} was sent without a cause", mail.name)),
        }
    }
    let banned: BTreeSet<&str> =
        seen.rows.iter().filter(|row| row.kind == "user:banned").map(|row| row.user.as_str()).collect();
    let due = known.iter().filter(|(_, email)| seen.at_rest && email.is_due && !banned.contains(email.reader));
    let missing = due.filter(|(name, _)| !sent.contains_key(name.as_str()));
    wrong.extend(missing.map(|(name, _)| format!("email {name} was never sent")));
    wrong
}
