//! Formats the ledger's outcomes, events and rows for a story.

use std::fmt::Write as _;

use holdfast_ledger::State;
use holdfast_ledger::entities::{
    Admission, AuditAction, AuditActor, AuditRow, AuditSubject, Dispute, Holding, Order, OrderStatus, Payment, Place,
    PlaceStatus, Refund, RefundAnswer, RefundRequest, Ticket, Timing, User, Webhook,
};
use holdfast_ledger::event::{Event, EventBody, More};
use holdfast_ledger::id::{Id, OrderId, TicketId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::{BankRefusal, Outcome, Refusal, Reply};
use holdfast_ledger::query;
use holdfast_ledger::storage::forms::Versioned;
use holdfast_ledger::storage::store::{self, Read};
use holdfast_ledger::storage::tables::Table;

use super::names::Names;
use super::{DAY_MS, Fallible};

/// Formats a time: `12:15:00` on the story's day, `+1d 12:15:00` on a later one, with milliseconds if there are any.
pub fn time(ms: u64) -> String {
    let Some(since) = ms.checked_sub(DAY_MS) else { return format!("{ms} ms") };
    let (days, ms) = (since / 86_400_000, since % 86_400_000);
    let day = if days > 0 { format!("+{days}d ") } else { String::new() };
    let fraction = if ms % 1000 > 0 { format!(".{:03}", ms % 1000) } else { String::new() };
    format!("{day}{:02}:{:02}:{:02}{fraction}", ms / 3_600_000, ms / 60_000 % 60, ms / 1000 % 60)
}

/// Formats an amount with all decimals of the currency: `20.00 USD`.
pub fn money(minor: u64, currency: Currency) -> String {
    format!("{} {currency}", currency.display(minor))
}

/// Converts a name of the code to the story's notation: `CaptureFailed` → `capture_failed`.
pub fn words(name: impl std::fmt::Debug) -> String {
    let mut words = String::new();
    for letter in format!("{name:?}").chars() {
        if letter.is_ascii_uppercase() && words.ends_with(|last: char| last.is_ascii_lowercase()) {
            words.push('_');
        }
        words.push(letter.to_ascii_lowercase());
    }
    words
}

/// Formats a payment's refunds, dispute and fault. Empty if there are none.
fn trouble(
    minor: u64,
    currency: Currency,
    refund: &Option<Refund>,
    dispute: Option<Dispute>,
    fault: &Option<String>,
) -> String {
    let refund = refund.as_ref().map(|refund| match refund {
        Refund::Pending => "pending".to_string(),
        Refund::Failed { reason } => format!("failed ({reason})"),
    });
    optional(", gave back", (minor > 0).then(|| money(minor, currency)))
        + &optional(", refund", refund)
        + &optional(", dispute", dispute.map(words))
        + &optional(", fault", fault.as_ref())
}

/// Formats a request for a refund, without the buyer's reason.
fn asked(asked_ms: u64, answer: &Option<RefundAnswer>) -> String {
    let answer = match answer {
        None => String::new(),
        Some(RefundAnswer::Granted) => ", granted".into(),
        Some(RefundAnswer::Refused { reason, answered_ms }) => {
            format!(", refused at {} ({reason})", time(*answered_ms))
        }
    };
    format!(", refund asked at {}{answer}", time(asked_ms))
}

/// Formats the rules of a ticket's times. Empty for the default.
fn timing(timing: &Timing) -> String {
    let sells_on = if timing.sells_after_start { ", sells after the start" } else { "" };
    optional(", in", timing.zone.as_ref()) + sells_on
}

/// Formats ` label value`, or `, label value` for a label that begins so. Empty without a value.
pub fn optional(label: &str, value: Option<impl std::fmt::Display>) -> String {
    let space = if label.starts_with(',') { "" } else { " " };
    value.map_or_else(String::new, |value| format!("{space}{label} {value}"))
}

impl Names {
    /// Formats an outcome in one line: `ok` and the new entities, or `refused` and the reason.
    pub fn outcome(&self, outcome: &Outcome) -> String {
        let again = if outcome.replayed { " (the remembered answer)" } else { "" };
        match &outcome.settled {
            Ok(reply) => format!("ok{}{again}", self.reply(reply)),
            Err(refusal) => format!("refused: {}{again}", self.refusal(refusal)),
        }
    }

    fn reply(&self, reply: &Reply) -> String {
        match reply {
            Reply::Payout { amount_minor, .. } => format!(" payout {amount_minor}"),
            Reply::Done => String::new(),
            Reply::Unchanged => ", unchanged".into(),
            Reply::SignedIn { user, epoch, .. } => format!(" {} epoch {epoch}", self.of(user.0)),
            Reply::Ticket { ticket, version } => format!(" {} v{version}", self.of(ticket.0)),
            Reply::Order { order, version } => format!(" {} v{version}", self.of(order.0)),
            Reply::Payment { payment, order } => format!(" {} for {}", self.of(payment.0), self.of(order.0)),
            Reply::Request { user, request, expires_ms } => {
                format!(" {} for {} until {}", self.of(request.0), self.of(user.0), time(*expires_ms))
            }
            Reply::Webhook { webhook } => format!(" {}", self.of(webhook.0)),
            Reply::Place { place, ticket, version } => {
                format!(" {} for {} v{version}", self.of(place.0), self.of(ticket.0))
            }
            Reply::ApiKey { key } => format!(" {}", self.of(key.0)),
            Reply::Transfer { transfer } => format!(" {}", self.of(transfer.0)),
            Reply::Refund { refund, order } => format!(" {} for {}", self.of(refund.0), self.of(order.0)),
            Reply::Organiser { organiser } => format!(" for {}", self.of(organiser.0)),
            Reply::KeptDates { reply, dates } => {
                dates.iter().fold(self.reply(reply) + ", kept by", |told, date| format!("{told} {}", self.of(date.0)))
            }
            Reply::Holder { user } => format!(" with {}", self.of(user.0)),
            Reply::Discount { discount, .. } => format!(" {}", self.of(discount.0)),
            Reply::Gate { gate } => format!(" {}", self.of(gate.0)),
            Reply::Conflicts(conflicts) => conflicts.iter().fold(String::new(), |told, conflict| match conflict {
                None => told + " [in]",
                Some(refusal) => told + &format!(" [{}]", self.refusal(refusal)),
            }),
            Reply::ShowJob { show, version, .. } => format!(" {} v{version}", self.of(show.0)),
            Reply::Show { show, version } => format!(" {} v{version}", self.of(show.0)),
            Reply::Season { season, version } => format!(" {} v{version}", self.of(season.0)),
            Reply::Category { category, version } => format!(" {} v{version}", self.of(category.0)),
            Reply::Seats { added, existing } => format!(" {added} added, {existing} existing"),
            Reply::Tickets(tickets) => tickets.iter().fold(String::new(), |told, ticket| match ticket {
                Ok((ticket, true)) => told + &format!(" {}", self.of(ticket.0)),
                Ok((ticket, false)) => told + &format!(" {} (there already)", self.of(ticket.0)),
                Err(refusal) => told + &format!(" [{}]", self.refusal(refusal)),
            }),
        }
    }

    fn refusal(&self, refusal: &Refusal) -> String {
        use Refusal::*;
        let ticket = |ticket: &TicketId| self.of(ticket.0);
        let order = |order: &OrderId| self.of(order.0);
        let details = match refusal {
            Bank(BankRefusal::NotAvailable(obstacle)) => words(obstacle),
            Listing(refusal) => self.listing_refusal(refusal),
            Bank(BankRefusal::Invalid(field)) => words(field),
            TicketNotFound { ticket: t } | TicketSold { ticket: t } | TicketWithdrawn { ticket: t } => ticket(t),
            SaleEnded { ticket: t } | SellerBanned { ticket: t } | OwnTicket { ticket: t } => ticket(t),
            TicketNotEditable { ticket: t } | TicketAvailable { ticket: t } | LineClosed { ticket: t } => ticket(t),
            TicketReserved { ticket: t, deadline_ms } => format!("{} until {}", ticket(t), time(*deadline_ms)),
            TicketReservedByYou { ticket: t, order: o } => format!("{} by {}", ticket(t), order(o)),
            PriceChanged { ticket: t, seen_minor, price_minor, currency, version } => {
                let seen = optional("seen", seen_minor.map(|minor| money(minor, *currency)));
                format!("{}{seen} is {} v{version}", ticket(t), money(*price_minor, *currency))
            }
            Invalid { field } => words(field),
            VersionMismatch { version } => format!("it is v{version}"),
            TooManyTickets { max } | TooManyLocks { max } | ExtensionsUsedUp { max } => format!("at most {max}"),
            AttemptsUsedUp { max } | TooManyIdempotencyKeys { max } | TooMany { max, .. } => format!("at most {max}"),
            CoolingDown { until_ms } => format!("until {}", time(*until_ms)),
            OrderExpired { order: o } | OrderCancelled { order: o } | OrderComplete { order: o } => order(o),
            PaymentInProgress { order: o } | NotRefundable { order: o } | OrderRefunded { order: o } => order(o),
            TicketNotWithdrawn { ticket: t } => ticket(t),
            VersionTooLow { needs, version } => format!("needs version {needs}, is at {version}"),
            NotSignedIn | Banned | Forbidden | NotOwner | OrderNotFound | PaymentNotFound | UserNotFound => {
                String::new()
            }
            EmailInUse | CurrenciesDiffer | StaleFence | PaymentConflict | IdempotencyKeyReused => String::new(),
            OutboxFull | EntryTooLarge | BootstrapClaimed | BootstrapRefused | LastAdministrator => String::new(),
            RequestNotFound | KeyNotFound | WebhookNotFound | PlaceNotFound => String::new(),
            RefundAsked | RefundRefused | RefundNotAsked | RefundNotFailed => String::new(),
            DisputeOpen | RefundSent | NotOnInvoice | NothingToCorrect | RefundsOwed => String::new(),
            AddressNotCorrectable => String::new(),
            CounterPriceChanged { price_minor, currency } => format!("to {}", money(*price_minor, *currency)),
            NotAsExpected { amount, ticket_count } => {
                let parts =
                    [amount.map(|(minor, of)| money(minor, of)), ticket_count.map(|it| format!("{it} tickets"))];
                Vec::from_iter(parts.into_iter().flatten()).join(", ")
            }
            RefundTooLarge { left_minor, currency } => format!("{} left", money(*left_minor, *currency)),
            AlreadyRefunded { ticket: t } | RefundDeadlinePassed { ticket: t, .. } => ticket(t),
            RefundFailed { refund } => self.of(refund.0),
            AlreadyAdmitted { ticket: t, admitted_ms, gate } => {
                format!("{} at {}, gate {gate:?}", ticket(t), time(*admitted_ms))
            }
            Season(refusal) => self.season_refusal(refusal),
            about_shows => self.show_refusal(about_shows),
        };
        format!("{} {details}", refusal.code()).trim_end().into()
    }

    /// Formats an event in one line: its type, entity, version and body.
    pub fn event(&self, event: &Event) -> String {
        let body = match &event.body {
            EventBody::Ticket { price_minor, currency, holding, withdrawn, .. } => {
                let withdrawn = if *withdrawn { " withdrawn" } else { "" };
                format!("v{} {} {}{withdrawn}", event.version, money(*price_minor, *currency), self.holding(holding))
            }
            EventBody::Order { user, status, deadline_ms, currency, tickets, .. } => {
                let lines = tickets.iter().map(|(ticket, minor)| (self.of(ticket.0), *minor));
                let order = self.order_line(self.of(user.0), status, lines.collect(), *currency, *deadline_ms);
                format!("v{} {order}", event.version)
            }
            EventBody::Expiration { .. } => String::new(),
            EventBody::Refund { reason, status, lines, .. } => {
                format!("v{} {}", event.version, self.refund_line(*reason, *status, lines))
            }
            EventBody::Payment { order, status, next, amount_minor, currency, intent_id, .. } => format!(
                "v{} for {} {}{} {}{}",
                event.version,
                self.of(order.0),
                words(status),
                optional("next", next.map(words)),
                money(*amount_minor, *currency),
                optional("intent", intent_id.as_ref()),
            ),
            EventBody::User { banned, erased, verified, epoch, .. } => {
                let said = [(*banned, " banned"), (*erased, " erased"), (*verified, " verified")];
                let said: String = said.into_iter().filter(|(is, _)| *is).map(|(_, said)| said).collect();
                match event.more {
                    More::News(news) => {
                        words(format_args!("{}", format!("{news:?}").split([' ', '(']).next().unwrap_or_default()))
                    }
                    _ => format!("v{} epoch {epoch}{said}", event.version),
                }
            }
            EventBody::UserRequest { request, expires_ms, .. } => {
                format!("v{} {} until {}", event.version, self.of(request.0), time(*expires_ms))
            }
            EventBody::Show { status, name, starts_ms, sale_ends_ms, .. } => {
                let (starts, ends) = (time(*starts_ms), time(*sale_ends_ms));
                format!("v{} {name:?} {}, starts {starts}, sale ends {ends}", event.version, words(status))
            }
            EventBody::Transfer { .. } | EventBody::Resale { .. } => {
                format!("v{} {}", event.version, self.offer(event))
            }
            EventBody::Notice { show, kind, user, recipient, .. } => {
                let owed = recipient.refunds.iter().map(|(currency, minor)| money(*minor, *currency));
                let owed = optional(", is owed", owed.reduce(|all, next| format!("{all} and {next}")));
                let paid = optional(
                    if event.more == More::UnpaidNotice { ", has to pay" } else { ", paid" },
                    recipient.order.map(|order| self.of(order.0)),
                );
                format!(
                    "{} of {}: {} holds {}{paid}{owed}",
                    words(kind),
                    self.of(show.0),
                    self.of(user.0),
                    recipient.held
                )
            }
            EventBody::Category { name, price_minor, currency, capacity, .. } => {
                format!(
                    "v{} {name:?} {}{}",
                    event.version,
                    money(*price_minor, *currency),
                    optional(", capacity", *capacity)
                )
            }
            EventBody::Place { ticket, user, status, .. } => {
                format!(
                    "v{} {} for {}, {}",
                    event.version,
                    self.of(user.0),
                    self.of(ticket.0),
                    self.place_status(status)
                )
            }
        };
        let (more, silent) =
            if let More::Silent(more) = &event.more { (&**more, ", silent") } else { (&event.more, "") };
        let more = if let More::LineShows { more, .. } = more { more } else { more };
        let more = if let More::Season { more, .. } = more { more } else { more };
        let (more, by_transfer) = match more {
            More::BankTransfer { pay_by_ms, due_minor, step, more } => {
                let due = optional(", to repay", Some(due_minor).filter(|minor| **minor > 0));
                (&**more, format!(", transfer by {}{due}{}", time(*pay_by_ms), optional(",", step.map(words))))
            }
            more => (more, String::new()),
        };
        let (more, of_staff) = match more {
            More::StaffOrder { is_hold, external_id, more } => {
                (&**more, format!("{}{}", if *is_hold { ", hold" } else { "" }, optional(", id", external_id.as_ref())))
            }
            more => (more, String::new()),
        };
        let of_staff = of_staff + &by_transfer + silent;
        let more = match (more, &event.body) {
            (
                More::Ticket { details_version, refunded, timing: rules, .. }
                | More::ShowTicket { details_version, refunded, timing: rules, .. },
                _,
            ) => {
                let corrected = if *details_version == event.version && event.version > 0 { ", corrected" } else { "" };
                let refunded = if *refunded { ", refunded" } else { "" };
                format!("{}{corrected}{refunded}", timing(rules))
            }
            (
                More::Order { refunded_minor } | More::RefundedOrder { refunded_minor, .. },
                EventBody::Order { currency, .. },
            ) => trouble(*refunded_minor, *currency, &None, None, &None),
            (More::IssuedOrder { refunded_minor, issued }, EventBody::Order { currency, .. }) => {
                format!(", {}{}", issued.method.name(), trouble(*refunded_minor, *currency, &None, None, &None))
            }
            (More::RefundWithoutMoney { is_unpaid, undoes_import, .. }, _) => {
                let unpaid = if *is_unpaid { ", unpaid" } else { "" };
                format!("{unpaid}{}", if *undoes_import { ", undoes an import" } else { "" })
            }
            (More::Lock { from_waiting_list: true }, _) => ", from the waiting list".into(),
            (More::RefundRequest { asked_ms, answer, .. }, _) => asked(*asked_ms, answer),
            (More::Payment { refunded_minor, refund, dispute, fault }, EventBody::Payment { currency, .. }) => {
                trouble(*refunded_minor, *currency, refund, *dispute, fault)
            }
            _ => String::new(),
        };
        format!("{} {} {body}{more}{of_staff}", event.event_type.name(), self.of(event.entity)).trim_end().into()
    }

    fn holding(&self, holding: &Holding) -> String {
        match holding {
            Holding::Free => "free".into(),
            Holding::Locked { order } => format!("locked by {}", self.of(order.0)),
            Holding::Sold { order } => format!("sold to {}", self.of(order.0)),
            Holding::Offered { user, deadline_ms, .. } => {
                format!("offered to {} until {}", self.of(user.0), time(*deadline_ms))
            }
        }
    }

    fn order_line(
        &self,
        user: String,
        status: &OrderStatus,
        lines: Vec<(String, u64)>,
        currency: Currency,
        deadline_ms: u64,
    ) -> String {
        let status = match status {
            OrderStatus::Created => format!("created until {}", time(deadline_ms)),
            OrderStatus::AwaitingPayment => format!("awaiting:payment until {}", time(deadline_ms)),
            OrderStatus::Complete => "complete".into(),
            OrderStatus::Cancelled(reason) => format!("cancelled ({})", words(reason)),
            OrderStatus::Refunded => "refunded".into(),
        };
        let lines: Vec<_> =
            lines.iter().map(|(ticket, minor)| format!("{ticket} {}", money(*minor, currency))).collect();
        format!("{user} {status}, {}", lines.join(", "))
    }

    /// Returns the title of the ticket `id`, or an empty text if there is none.
    pub fn title(&self, store: &impl Read, id: Id) -> Fallible<String> {
        let row = store.get(Table::Tickets, id.as_bytes())?;
        Ok(row.map(|row| Ticket::read(&row)).transpose()?.map_or_else(String::new, |ticket| ticket.title))
    }

    /// Describes the entity called `name`.
    pub fn show(&self, store: &impl Read, name: &str) -> Fallible<String> {
        let id = self.id(name)?;
        let row = |table| store.get(table, id.as_bytes());
        let told = if let Some(row) = row(Table::Tickets)? {
            let admission = store.get(Table::Admissions, id.as_bytes())?;
            let admission = admission.map(|row| Admission::read(&row)).transpose()?;
            let told = |admitted_ms, gate: &str| format!("{}, gate {gate:?}", time(admitted_ms));
            let admitted = admission.map(|row| match row.tagged.days {
                Some(days) => days.iter().map(|it| told(it.admitted_ms, &it.gate)).collect::<Vec<_>>().join(" and "),
                None => told(row.admitted_ms, &row.gate),
            });
            self.ticket(&Versioned::read(&row)?) + &optional(", admitted at", admitted)
        } else if let Some(row) = row(Table::Orders)? {
            let order = Order::read(&row)?;
            let request = store.get(Table::RefundRequests, &[*order.user.as_bytes(), *id.as_bytes()].concat())?;
            let request = request.map(|row| RefundRequest::read(&row)).transpose()?;
            let request = request.map(|row| format!("{} ({})", asked(row.asked_ms, &row.answer), row.reason));
            self.order(&order) + &request.unwrap_or_default()
        } else if let Some(row) = row(Table::Payments)? {
            self.payment(&Versioned::read(&row)?)
        } else if let Some(row) = row(Table::Places)? {
            let place: Place = Versioned::read(&row)?;
            let status = self.place_status(&place.status);
            format!("v{} {} for {}, {status}", place.version, self.of(place.user.0), self.of(place.ticket.0))
        } else if let Some(row) = row(Table::Webhooks)? {
            let webhook: Webhook = Versioned::read(&row)?;
            let disabled = webhook.disabled.map(|disabled| format!("{} ({})", time(disabled.at_ms), disabled.reason));
            let previous = webhook.previous.map(|previous| time(previous.until_ms));
            format!(
                "{}{}{}",
                webhook.url,
                optional(", disabled at", disabled),
                optional(", old secret until", previous)
            )
        } else if let Some(row) = row(Table::Users)? {
            self.user(&Versioned::read(&row)?)
        } else {
            "is nowhere".into()
        };
        Ok(format!("{name} {told}"))
    }

    fn ticket(&self, ticket: &Ticket) -> String {
        let mut told = format!(
            "v{} {:?} of {}, {} since v{}, {}",
            ticket.version,
            ticket.title,
            self.of(ticket.seller.0),
            money(ticket.price_minor, ticket.currency),
            ticket.price_version,
            self.holding(&ticket.holding),
        );
        told += &optional(", next price", ticket.price_next_minor.map(|minor| money(minor, ticket.currency)));
        told += if ticket.withdrawn { ", withdrawn" } else { "" };
        told += &optional(", waiting", (ticket.waiting > 0).then_some(ticket.waiting));
        told += &optional(", watchers", (ticket.watchers > 0).then_some(ticket.watchers));
        told += if ticket.closing { ", line closing" } else { "" };
        told += if ticket.withdraw_at_release { ", to be withdrawn at release" } else { "" };
        told += &optional(", seat", ticket.details.seat.as_ref());
        told += &optional(", show", ticket.show.map(|show| self.of(show.0)));
        told += &optional(", venue", ticket.details.venue.as_ref());
        told += &optional(", starts", ticket.details.starts_ms.map(time));
        told += &timing(&ticket.timing);
        told +=
            &optional(", corrected in", (ticket.details_version > 0).then(|| format!("v{}", ticket.details_version)));
        told += &optional(", refunded of", ticket.refunded.map(|order| self.of(order.0)));
        told + &optional(", sale ends", ticket.details.sale_ends_ms.map(time))
    }

    fn order(&self, order: &Order) -> String {
        let lines = order.lines.iter().map(|line| (self.of(line.ticket.0), line.price_minor)).collect();
        let told = self.order_line(self.of(order.user.0), &order.status, lines, order.currency, order.deadline_ms);
        let payments: Vec<_> = order.attempts().iter().map(|payment| self.of(payment.0)).collect();
        let payments = if payments.is_empty() { String::new() } else { format!(", payments {}", payments.join(" ")) };
        let refunded = trouble(order.refunded_minor, order.currency, &None, None, &None);
        format!("v{} {told}{payments}{refunded}", order.version)
    }

    fn payment(&self, payment: &Payment) -> String {
        format!(
            "v{} for {}, attempt {}, {}{} {}, token {}{}{}{}{}{}{}",
            payment.version,
            self.of(payment.order.0),
            payment.attempt,
            words(payment.status),
            optional("next", payment.next.map(words)),
            money(payment.amount_minor, payment.currency),
            payment.token.as_deref().unwrap_or("erased"),
            optional(", intent", payment.intent_id.as_ref()),
            optional(", asked at", payment.action_url.as_ref()),
            optional(", returns to", payment.tagged.return_url.as_ref()),
            optional(", failure", payment.failure.as_ref()),
            optional(", try", (payment.tries > 0).then_some(payment.tries + 1)),
            trouble(payment.refunded_minor, payment.currency, &payment.refund, payment.dispute, &payment.fault),
        )
    }

    fn place_status(&self, status: &PlaceStatus) -> String {
        match status {
            PlaceStatus::Offered { deadline_ms } => format!("offered until {}", time(*deadline_ms)),
            PlaceStatus::Taken { order } => format!("taken by {}", self.of(order.0)),
            PlaceStatus::Left(reason) => format!("left ({})", words(reason)),
            other => words(other),
        }
    }

    fn user(&self, user: &User) -> String {
        let mut told =
            format!("v{} epoch {}, sessions {}, locks {}", user.version, user.epoch, user.sessions, user.locks_live);
        let mut say = |said: bool, what: String| told += if said { &what } else { "" };
        say(user.expiries_in_row > 0, format!(", {} locks ran out in a row", user.expiries_in_row));
        say(user.cooldown_until_ms > 0, format!(", cools down until {}", time(user.cooldown_until_ms)));
        say(user.banned, ", banned".into());
        say(user.erased, ", erased".into());
        say(user.verified, ", verified".into());
        say(user.requests > 0, format!(", requests {}", user.requests));
        say(user.watches > 0, format!(", watches {}", user.watches));
        say(user.places > 0, format!(", places {}", user.places));
        say(!user.companions().is_empty(), format!(", companions {}", user.companions().len()));
        told += &optional(", reads", user.tagged.language.map(String::from));
        told
    }

    /// Describes the changes of the entity called `name`: one line a change.
    pub fn history(&self, state: &State<impl Read>, name: &str) -> Fallible<String> {
        let mut told = String::new();
        for (version, change) in query::history(state, self.id(name)?, None, PAGE_ROWS_MAX)?.rows {
            let order = optional("for", change.order.map(|order| self.of(order.0)));
            writeln!(told, "v{version} {} {}{order}", time(change.time_ms), change.event_type.name())?;
        }
        Ok(told)
    }

    /// Lists the tickets that can be bought now.
    pub fn available(&self, store: &impl Read) -> Fallible<String> {
        self.keys(store, Table::TicketsAvailable)
    }

    /// Lists the payments with a step for the payments service.
    pub fn open_payments(&self, store: &impl Read) -> Fallible<String> {
        self.keys(store, Table::PaymentsOpen)
    }

    /// Lists the payments that an operator has to look at.
    pub fn troubled(&self, store: &impl Read) -> Fallible<String> {
        self.keys(store, Table::PaymentsTroubled)
    }

    /// Describes the audit: one line a row.
    pub fn audit(&self, store: &impl Read) -> Fallible<String> {
        let mut told = String::new();
        for (key, row) in store.range(Table::Audit, &[], None, store::Order::Ascending, usize::MAX)? {
            let row: AuditRow = Versioned::read(&row)?;
            let actor = match row.actor {
                AuditActor::Cluster => "the cluster".into(),
                AuditActor::User(user) => self.of(user.0),
                AuditActor::Gate(gate) => self.of(gate.0),
                AuditActor::Service(service) => words(service),
                AuditActor::Certificate(hash) => format!("certificate {:02x}", hash[0]),
            };
            let subject = match &row.subject {
                AuditSubject::Cluster => "the cluster".into(),
                AuditSubject::User(user) => self.of(user.0),
                AuditSubject::Order(order) => self.of(order.0),
                AuditSubject::Ticket(ticket) => self.of(ticket.0),
                AuditSubject::Webhook(webhook) => self.of(webhook.0),
                AuditSubject::Key(key_id) => key_id.clone(),
                AuditSubject::Node(node) => format!("node {node}"),
                AuditSubject::Show(show) => self.of(show.0),
            };
            let seq = u64::from_be_bytes(key[..].try_into()?);
            let values = match row.action {
                AuditAction::RolesSet(roles) => format!(", {roles:?}"),
                AuditAction::MergeShows(into) => format!(", into {}", self.of(into.0)),
                action @ AuditAction::OrganiserSet { .. } => format!(", {action:?}"),
                AuditAction::Refunded(minor, currency) | AuditAction::Repaid(minor, currency) => {
                    format!(", {}", money(minor, currency))
                }
                _ => String::new(),
            };
            writeln!(told, "{seq} {} {actor}: {} {subject}{values}", time(row.time_ms), row.action.name())?;
        }
        Ok(told)
    }

    fn keys(&self, store: &impl Read, table: Table) -> Fallible<String> {
        let mut names = Vec::new();
        for (key, _) in store.range(table, &[], None, store::Order::Ascending, usize::MAX)? {
            names.push(self.of(Id::from_bytes(key[..].try_into()?)));
        }
        Ok(if names.is_empty() { "none".into() } else { names.join(" ") })
    }
}
