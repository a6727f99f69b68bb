//! The commands of the stories, and their notation.
//!
//! | line | meaning |
//! |---|---|
//! | `bob: signup [email=…]`, `bob: signin [user=…] [epoch=N]`, `bob: signout` | creates an account, opens another session (also under another name), ends it |
//! | `bob: refresh`, `bob: revoke carol` | extends their session, ends the one called carol |
//! | `bob: email bob@example.org`, `bob: password [hash=…]`, `bob: verify` | change an account, request an email that verifies its address |
//! | `nobody: forgot bob` | requests an email for a lost password |
//! | `nobody: reset bob r1 [hash=…]`, `nobody: verified bob r2` | use the emailed links |
//! | `bootstrap 7`, `force_token 7`, `bob: claim 7` | the token of an operator, with one byte for its hash |
//! | `ban bob`, `unban bob`, `erase bob`, `roles bob seller operator_admin`, `release o1` | commands of operators |
//! | `operation remove\|removed\|not_removed\|token [node=2] [certificate=7]` | an operation on the cluster |
//! | `service_key payments k1 [byte=7]`, `revoke_key k1`, `retire_key k1` | keys of services and nodes |
//! | `webhook https://… [id=w1] [secret=…] [types=ticket:created,…]`, `remove_webhook w1` | addresses to which events are posted |
//! | `bob: watch t1`, `bob: unwatch t1` | begins and ends the messages about a price |
//! | `bob: join t1`, `bob: leave t1` | the line for a ticket |
//! | `alice: sell "title" price=20.00 [currency=EUR] [external=…] [seat=…] [sale_ends="14:00:00"]` | a ticket |
//! | `alice: import "first" "second" price=20.00` | several tickets, each with its title as the seller's own id |
//! | `alice: edit t1 [title=…] price=25.00 [version=N]`, `alice: schedule t1 [price=25.00]`, `alice: withdraw t1` | changes of a ticket |
//! | `bob: order t1 t2 [price=…] [max=…] [version=N]` | a lock; `price`, `max` and `version` are what the buyer saw of every ticket |
//! | `bob: cancel o1 [version=N]`, `bob: extend o1` | changes of an order |
//! | `bob: pay o1 [token=…]` | begins a payment |
//! | `payments: intent p1 id=…`, `authorized p1 [fence=p2]`, `declined p1 [failure=…]` | the provider's results; `fence` is that of another payment |
//! | `payments: captured p1`, `capture_failed p1`, `voided p1`, `refunded p1`; `refund o1` | the end of a payment |
//! | `alice: list "title" price=20.00 [venue=…] [starts="20:00:00"] [zone=Europe/Berlin] [sells_on=true]` | a ticket, since version 2 |
//! | `alice: revise t1 [title=…] [price=…] [venue=…] [starts=…] [zone=…] [version=N]`, `alice: relist t1 [price=…]` | since version 2 |
//! | `payments: refund_pending p1`, `refund_failed p1`, `external_refund p1 500`, `dispute p1 opened\|won\|lost` | the return of money |
//! | `payments: authorization_cancelled p1`, `fault p1 [reason=…]`, `retry_capture p1` | a stuck charge |
//! | `correct_email bob b@example.org`, `bob: api_key "name" read sell buy`, `bob: revoke_api_key k1`, `bob: pin_api_key k1 ["0.3"]` | accounts; `k1:` acts by that key |
//! | `bob: ask_refund o1 [reason=…]`, `refuse_refund o1 [reason=…]`, `alice: admit t1 o1 [gate=…]` | since version 3 |
//! | `disable_webhook w1 [reason=…]`, `enable_webhook w1` | stop and continue the events to an address |
//! | `tick`, `ack 5`, `lineage 2`, `node_key k1`, `policy lock_ttl=10m locks_per_user=2 …` | commands of the cluster |
//!
//! [`super::shows`] has the commands about shows and guests.
//! Every line may have an idempotency key: `key=… [request=N]`. Another `request` stands for another body.
//! An action on money may name what its caller saw: `[saw=20] [saw_tickets="t1 t2"] [saw_count=N]`.

use holdfast_ledger::command::{Command, Expected, MoneyAction, NewTicket, Seen, Service, Wanted};
use holdfast_ledger::entities::{
    ApiVersion, Dispute, Fence, Operation, Payment, Policy, Roles, Scopes, Step, TicketDetails,
};
use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{ApiKeyId, OrderId, PaymentId, RequestId, TicketId, UserId, WebhookId};
use holdfast_ledger::money::Decimal;
use holdfast_ledger::storage::forms::Versioned;
use holdfast_ledger::storage::store::Write;
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::Versions;

use super::arguments::{Arguments, certificate, currency, details, duration, number, subject, timing};
use super::{Fallible, Story};

/// The stored password hash, where the story does not need a specific one.
pub const PASSWORD_HASH: &str = "$argon2id$v=19$m=8,t=1,p=1$c2FsdA$aGFzaA";

/// One line of a story with a command to the ledger.
pub struct StoryLine {
    /// The name of the command in the story.
    pub name: String,
    pub command: Command,
    /// The idempotency key, and the request's hash if the line names one.
    pub key: Option<(String, Option<u128>)>,
}

/// Reads one line. `who` is its prefix.
pub fn parse<S: Write>(line: &goldenscript::Command, who: Option<&str>, story: &Story<S>) -> Fallible<StoryLine> {
    let mut arguments = line.consume_args();
    let request = arguments.take_key("request").map(str::parse).transpose()?;
    let key = arguments.take_key("key").map(|key| (key.to_string(), request));
    let expected = expected(&mut arguments, story)?;
    let command = match line.name.as_str() {
        "signup" | "signin" | "signout" | "roles" | "ban" | "unban" | "erase" => {
            user(line, who, &mut arguments, story)?
        }
        "refresh" | "revoke" | "email" | "password" | "verify" | "forgot" | "reset" | "verified" | "bootstrap"
        | "force_token" | "claim" | "correct_email" | "api_key" | "revoke_api_key" | "pin_api_key" => {
            account(line, &mut arguments, story)?
        }
        "service_key" | "revoke_key" | "retire_key" | "operation" | "webhook" | "remove_webhook"
        | "disable_webhook" | "enable_webhook" => service(line, &mut arguments, story)?,
        "sell" | "import" | "edit" | "schedule" | "withdraw" | "watch" | "unwatch" | "join" | "leave" | "list"
        | "revise" | "relist" | "admit" => ticket(line, &mut arguments, story)?,
        "order" | "cancel" | "extend" | "pay" | "refund" | "release" | "ask_refund" | "refuse_refund" => {
            order(line, &mut arguments, story)?
        }
        "shop" => super::branding::settings(&mut arguments),
        "brand" | "logo" => super::branding::parse(&line.name, &mut arguments)?,
        "provider" | "provider_rate" | "emailed" | "quota" | "invitations" | "withhold" | "reject_email"
        | "reconciled" | "lost_address" | "lost_charge" | "settle" | "prefer" => {
            super::deployment::parse(&line.name, &mut arguments, story)?
        }
        "send" | "accept" | "take_back" | "resell" | "unlist" => {
            super::transfers::parse(&line.name, &mut arguments, story)?
        }
        name if super::payouts::COMMANDS.contains(&name) => super::payouts::parse(name, &mut arguments, story)?,
        name if super::journal::COMMANDS.contains(&name) => super::journal::parse(name, &mut arguments, story)?,
        name if super::refunds::COMMANDS.contains(&name) => super::refunds::parse(name, &mut arguments, story)?,
        name if super::productions::COMMANDS.contains(&name) => super::productions::parse(name, &mut arguments, story)?,
        name if super::receipts::COMMANDS.contains(&name) => super::receipts::parse(name, &mut arguments, story)?,
        name if super::discounts::COMMANDS.contains(&name) => super::discounts::parse(name, &mut arguments, story)?,
        name if super::rooms::COMMANDS.contains(&name) => super::rooms::parse(name, &mut arguments, story)?,
        name if super::organisers::COMMANDS.contains(&name) => super::organisers::parse(name, &mut arguments, story)?,
        name if super::imports::COMMANDS.contains(&name) => super::imports::parse(name, &mut arguments, story)?,
        name if super::box_office::COMMANDS.contains(&name) => super::box_office::parse(name, &mut arguments, story)?,
        name if super::bank_transfers::COMMANDS.contains(&name) => {
            super::bank_transfers::parse(name, &mut arguments, story)?
        }
        name if super::checkout::COMMANDS.contains(&name) => super::checkout::parse(name, &mut arguments, story)?,
        name if super::edits::COMMANDS.contains(&name) => super::edits::parse(name, &mut arguments, story)?,
        name if super::listings::COMMANDS.contains(&name) => super::listings::parse(name, &mut arguments, story)?,
        name if super::seasons::COMMANDS.contains(&name) => super::seasons::parse(name, &mut arguments, story)?,
        "tick" => Command::Tick,
        "ack" => Command::AckOutbox {
            upto: arguments.next_pos().ok_or("up to what?")?.parse()?,
            losses: arguments.take_key("losses").unwrap_or("0").parse()?,
        },
        "lineage" => Command::RaiseLineage { lineage: arguments.next_pos().ok_or("which?")?.parse()? },
        "version" => Command::RaiseVersion {
            to: match arguments.next_pos().ok_or("which?")? {
                "newest" => Versions::SHIPPED.max,
                number => number.parse()?,
            },
            certificate: certificate(&mut arguments)?,
        },
        "node_key" => Command::RegisterNodeKey {
            key_id: arguments.next_pos().ok_or("which?")?.into(),
            public_key: vec![
                arguments.take_key("byte").unwrap_or("7").parse()?;
                arguments.take_key("bytes").unwrap_or("32").parse()?
            ],
        },
        "gate" | "revoke_gate" | "replace_gate" | "scan" | "undo" | "upload" => {
            super::door::command(&line.name, &mut arguments, story)?
        }
        "policy" => Command::SetPolicy(policy(story.state().meta().policy.clone(), &mut arguments)?),
        name => match super::shows::command(name, &mut arguments, story)? {
            Some(command) => command,
            None => payment(line, &mut arguments, story)?,
        },
    };
    arguments.reject_next()?;
    let command = match expected == Expected::default() {
        true => command,
        false => MoneyAction::of(command).ok_or("the command compares nothing")?.expecting(expected),
    };
    Ok(StoryLine { name: line.to_string(), command, key })
}

fn expected<S: Write>(arguments: &mut Arguments, story: &Story<S>) -> Fallible<Expected> {
    let tickets = |names: &str| -> Fallible<Vec<TicketId>> {
        names.split_whitespace().map(|name| story.names.id(name).map(TicketId)).collect()
    };
    Ok(Expected {
        amount: arguments.take_key("saw").map(str::parse).transpose()?,
        tickets: arguments.take_key("saw_tickets").map(tickets).transpose()?,
        ticket_count: arguments.take_key("saw_count").map(str::parse).transpose()?,
    })
}

fn user<S: Write>(
    line: &goldenscript::Command,
    who: Option<&str>,
    arguments: &mut Arguments,
    story: &Story<S>,
) -> Fallible<Command> {
    let named = |arguments: &mut Arguments| Fallible::Ok(UserId(subject(arguments, story)?));
    Ok(match line.name.as_str() {
        "signup" => Command::SignUp {
            email: arguments
                .take_key("email")
                .map_or_else(|| format!("{}@example.com", who.unwrap_or("x")), String::from),
            password_hash: arguments.take_key("hash").unwrap_or(PASSWORD_HASH).into(),
            agent: arguments.take_key("agent").unwrap_or("").into(),
        },
        "signin" => {
            let name = arguments.take_key("user").or(who).ok_or("who signs in?")?;
            let user = UserId(story.names.id(name)?);
            let epoch = arguments.take_key("epoch").map(str::parse).transpose()?;
            let agent = arguments.take_key("agent").unwrap_or("").into();
            Command::SignIn { user, epoch: epoch.map_or_else(|| story.epoch(user), Ok)?, agent }
        }
        "signout" => Command::SignOut { session: story.names.signed_in(who.ok_or("who?")?)?.session },
        "ban" => Command::BanUser { user: named(arguments)? },
        "unban" => Command::UnbanUser { user: named(arguments)? },
        "erase" => Command::EraseUser { user: named(arguments)? },
        _ => {
            let user = named(arguments)?;
            let mut roles = Roles { seller: false, operator_read: false, operator_admin: false };
            while let Some(role) = arguments.next_pos() {
                match role {
                    "seller" => roles.seller = true,
                    "operator_read" => roles.operator_read = true,
                    "operator_admin" => roles.operator_admin = true,
                    _ => return Err(format!("no role {role}").into()),
                }
            }
            Command::SetRoles { user, roles }
        }
    })
}

fn account<S: Write>(line: &goldenscript::Command, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let named = |arguments: &mut Arguments| Fallible::Ok(UserId(subject(arguments, story)?));
    let request = |arguments: &mut Arguments| Fallible::Ok(RequestId(subject(arguments, story)?));
    let hash = |arguments: &mut Arguments| arguments.take_key("hash").unwrap_or(PASSWORD_HASH).to_string();
    let byte = |arguments: &mut Arguments| {
        let length = number(arguments, "bytes")?.unwrap_or(32) as usize;
        Fallible::Ok(vec![arguments.next_pos().ok_or("which?")?.parse()?; length])
    };
    Ok(match line.name.as_str() {
        "refresh" => Command::RefreshSession,
        "revoke" => Command::SignOut { session: story.names.signed_in(arguments.next_pos().ok_or("whose?")?)?.session },
        "email" => Command::ChangeEmail { email: arguments.next_pos().ok_or("which?")?.into() },
        "password" => Command::ChangePassword { password_hash: hash(arguments).into() },
        "verify" => Command::RequestVerification,
        "forgot" => Command::RequestReset { user: named(arguments)? },
        "reset" => {
            let (user, request) = (named(arguments)?, request(arguments)?);
            Command::ResetPassword { user, request, password_hash: hash(arguments).into() }
        }
        "verified" => Command::VerifyEmail { user: named(arguments)?, request: request(arguments)? },
        "correct_email" => {
            Command::CorrectEmail { user: named(arguments)?, email: arguments.next_pos().ok_or("which?")?.into() }
        }
        "api_key" => {
            let name = arguments.next_pos().ok_or("which name?")?.to_string();
            let mut scopes = Scopes::default();
            while let Some(scope) = arguments.next_pos() {
                match scope {
                    "read" => scopes.read = true,
                    "sell" => scopes.sell = true,
                    "buy" => scopes.buy = true,
                    _ => return Err(format!("no scope {scope}").into()),
                }
            }
            Command::CreateApiKey { name, scopes, token_hash: [7; 32].into() }
        }
        "revoke_api_key" => Command::RevokeApiKey { key: ApiKeyId(subject(arguments, story)?) },
        "pin_api_key" => {
            let key = ApiKeyId(subject(arguments, story)?);
            let version = arguments.next_pos().map(|it| if it == "0.3" { ApiVersion::V0_3 } else { ApiVersion::V0_4 });
            Command::PinApiKey { key, version, tagged: Default::default() }
        }
        "bootstrap" => Command::SetBootstrapToken { token_hash: byte(arguments)?.into() },
        "force_token" => Command::ForceClaimToken { token_hash: byte(arguments)?.into(), tagged: Default::default() },
        _ => Command::ClaimOperator { token_hash: byte(arguments)?.into() },
    })
}

fn service<S: Write>(line: &goldenscript::Command, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let key_id = |arguments: &mut Arguments| Fallible::Ok(arguments.next_pos().ok_or("which key?")?.to_string());
    Ok(match line.name.as_str() {
        "service_key" => {
            let service = match arguments.next_pos() {
                Some("payments") => Service::Payments,
                Some("notifications") => Service::Notifications,
                _ => return Err("which service?".into()),
            };
            let public_key = vec![arguments.take_key("byte").unwrap_or("7").parse()?; 32];
            Command::RegisterServiceKey { service, key_id: key_id(arguments)?, public_key }
        }
        "revoke_key" => Command::RevokeServiceKey { key_id: key_id(arguments)? },
        "retire_key" => Command::RetireNodeKey { key_id: key_id(arguments)? },
        "operation" => {
            let (operation, step) = match arguments.next_pos() {
                Some("remove") => (Operation::RemoveMember, Step::Asked),
                Some("removed") => (Operation::RemoveMember, Step::Done),
                Some("not_removed") => (Operation::RemoveMember, Step::Failed),
                Some("token") => (Operation::GiveJoinToken, Step::Done),
                _ => return Err("which operation?".into()),
            };
            let node = arguments.take_key("node").map(str::parse).transpose()?;
            Command::NoteOperation { operation, step, node, certificate: certificate(arguments)? }
        }
        "webhook" => {
            let id = arguments.take_key("id").map(|name| story.names.id(name)).transpose()?;
            let types = arguments.take_key("types").map_or(Vec::new(), |types| types.split(',').collect());
            Command::PutWebhook {
                webhook: id.map(WebhookId),
                url: arguments.next_pos().ok_or("where?")?.into(),
                secret: arguments.take_key("secret").map(Into::into),
                event_types: types
                    .into_iter()
                    .map(EventType::from_name)
                    .collect::<Option<_>>()
                    .ok_or("no such event")?,
            }
        }
        "disable_webhook" => Command::DisableWebhook {
            webhook: WebhookId(subject(arguments, story)?),
            reason: arguments.take_key("reason").unwrap_or("gone").into(),
        },
        "enable_webhook" => Command::EnableWebhook { webhook: WebhookId(subject(arguments, story)?) },
        _ => Command::RemoveWebhook { webhook: WebhookId(subject(arguments, story)?) },
    })
}

fn ticket<S: Write>(line: &goldenscript::Command, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let price = |arguments: &mut Arguments| arguments.take_key("price").map(str::parse::<Decimal>).transpose();
    let wants_price = |arguments: &mut Arguments| Fallible::Ok(price(arguments)?.ok_or("at which price?")?);
    Ok(match line.name.as_str() {
        "sell" => {
            let title = arguments.next_pos().ok_or("what?")?.to_string();
            let external_id = arguments.take_key("external").map(String::from);
            Command::CreateTicket(NewTicket {
                title,
                price: wants_price(arguments)?,
                currency: currency(arguments)?,
                external_id,
                details: details(arguments)?.unwrap_or_default(),
            })
        }
        "list" => {
            let new = NewTicket {
                title: arguments.next_pos().ok_or("what?")?.to_string(),
                price: wants_price(arguments)?,
                currency: currency(arguments)?,
                external_id: None,
                details: details(arguments)?.unwrap_or_default(),
            };
            Command::ListTicket { new, timing: timing(arguments)?.unwrap_or_default() }
        }
        "revise" => Command::ReviseTicket {
            ticket: TicketId(subject(arguments, story)?),
            title: arguments.take_key("title").map(String::from),
            price: price(arguments)?,
            details: details(arguments)?,
            timing: timing(arguments)?,
            version: number(arguments, "version")?,
        },
        "relist" => Command::RelistTicket { ticket: TicketId(subject(arguments, story)?), price: price(arguments)? },
        "admit" => Command::AdmitTicket {
            ticket: TicketId(subject(arguments, story)?),
            order: OrderId(subject(arguments, story)?),
            gate: arguments.take_key("gate").unwrap_or_default().into(),
        },
        "import" => {
            let (price, currency) = (wants_price(arguments)?, currency(arguments)?);
            let titles = std::iter::from_fn(|| arguments.next_pos());
            let new = |title: &str| NewTicket {
                title: title.into(),
                price,
                currency,
                external_id: Some(title.into()),
                details: TicketDetails::default(),
            };
            Command::CreateTickets(titles.map(new).collect())
        }
        "edit" => {
            let id = subject(arguments, story)?;
            let title = match arguments.take_key("title") {
                Some(title) => title.to_string(),
                None => story.names.title(story.state().store(), id)?,
            };
            Command::EditTicket {
                ticket: TicketId(id),
                title,
                price: wants_price(arguments)?,
                version: number(arguments, "version")?,
                details: details(arguments)?,
            }
        }
        "schedule" => Command::SchedulePrice { ticket: TicketId(subject(arguments, story)?), price: price(arguments)? },
        "watch" => Command::WatchTicket { ticket: TicketId(subject(arguments, story)?) },
        "join" => Command::JoinLine { ticket: TicketId(subject(arguments, story)?) },
        "leave" => Command::LeaveLine { ticket: TicketId(subject(arguments, story)?) },
        "unwatch" => Command::UnwatchTicket { ticket: TicketId(subject(arguments, story)?) },
        _ => Command::WithdrawTicket { ticket: TicketId(subject(arguments, story)?) },
    })
}

fn order<S: Write>(line: &goldenscript::Command, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let named = |arguments: &mut Arguments| Fallible::Ok(OrderId(subject(arguments, story)?));
    let reason = |arguments: &mut Arguments| arguments.take_key("reason").unwrap_or_default().to_string();
    Ok(match line.name.as_str() {
        "order" => {
            let seen = if let Some(price) = arguments.take_key("price") {
                Seen::Price(price.parse()?)
            } else if let Some(price) = arguments.take_key("max") {
                Seen::PriceMax(price.parse()?)
            } else {
                number(arguments, "version")?.map_or(Seen::Nothing, Seen::Version)
            };
            let names: Vec<&str> = std::iter::from_fn(|| arguments.next_pos()).collect();
            let wanted = |name: &&str| Ok(Wanted { ticket: TicketId(story.names.id(name)?), seen });
            Command::PlaceOrder { tickets: names.iter().map(wanted).collect::<Fallible<_>>()? }
        }
        "cancel" => Command::CancelOrder { order: named(arguments)?, version: number(arguments, "version")? },
        "extend" => Command::ExtendLock { order: named(arguments)? },
        "refund" => Command::RequestRefund { order: named(arguments)? },
        "ask_refund" => Command::AskRefund { order: named(arguments)?, reason: reason(arguments) },
        "refuse_refund" => Command::RefuseRefund { order: named(arguments)?, reason: reason(arguments) },
        "release" => Command::ReleaseLock { order: named(arguments)? },
        _ => {
            let token = arguments.take_key("token").unwrap_or("tok_visa").into();
            let return_url = arguments.take_key("return_url").map(Into::into);
            Command::begin_payment(
                named(arguments)?,
                token,
                holdfast_ledger::command::PaymentFields { return_url, answers: None },
            )
        }
    })
}

fn payment<S: Write>(line: &goldenscript::Command, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let fence = arguments.take_key("fence").map(|name| story.names.id(name)).transpose()?;
    let text = |arguments: &mut Arguments, key, default: &str| arguments.take_key(key).unwrap_or(default).to_string();
    let known = [
        "intent",
        "action",
        "authorized",
        "declined",
        "captured",
        "capture_failed",
        "voided",
        "refunded",
        "refund_pending",
        "refund_failed",
        "external_refund",
        "dispute",
        "authorization_cancelled",
        "fault",
        "retry_capture",
    ];
    if !known.contains(&line.name.as_str()) {
        return Err(format!("no command {}", line.name).into());
    }
    let payment = PaymentId(subject(arguments, story)?);
    Ok(match line.name.as_str() {
        "intent" => Command::RecordIntent { payment, intent_id: text(arguments, "id", "pi_1") },
        "action" => Command::RecordAction { payment, url: text(arguments, "url", "https://bank.example/1").into() },
        "authorized" => {
            let of = fence.unwrap_or(payment.0);
            let row = story.state().store().get(Table::Payments, of.as_bytes())?;
            let fence = match row {
                Some(row) => Payment::read(&row)?.fence,
                None => Fence { index: 0, ordinal: 0 },
            };
            Command::RecordAuthorized { payment, fence }
        }
        "declined" => Command::RecordDeclined { payment, failure: text(arguments, "failure", "card_declined") },
        "captured" => Command::RecordCaptured { payment },
        "capture_failed" => Command::RecordCaptureFailed { payment, failure: text(arguments, "failure", "bank_error") },
        "refund_pending" => Command::RecordRefundPending { payment },
        "refund_failed" => {
            Command::RecordRefundFailed { payment, failure: text(arguments, "failure", "lost_or_stolen_card") }
        }
        "external_refund" => Command::RecordExternalRefund {
            payment,
            amount_refunded_minor: arguments.next_pos().ok_or("how much?")?.parse()?,
        },
        "dispute" => {
            let status = match arguments.next_pos() {
                Some("opened") => Dispute::Opened,
                Some("won") => Dispute::Won,
                Some("lost") => Dispute::Lost,
                _ => return Err("opened, won or lost?".into()),
            };
            Command::RecordDispute { payment, status }
        }
        "authorization_cancelled" => Command::RecordAuthorizationCancelled { payment },
        "fault" => Command::RecordFault { payment, reason: text(arguments, "reason", "key_of_other_mode") },
        "retry_capture" => Command::RetryCapture { payment },
        "voided" => Command::RecordVoided { payment },
        _ => Command::RecordRefunded { payment },
    })
}

/// Returns the present policy with the changes of the line.
fn policy(mut policy: Policy, arguments: &mut Arguments) -> Fallible<Policy> {
    while let Some((key, value)) = arguments.next_key() {
        match key {
            "lock_ttl" => policy.lock_ttl_ms = duration(value)?,
            "extension" => policy.lock_extension_ms = duration(value)?,
            "extensions" => policy.lock_extensions_max = value.parse()?,
            "grace" => policy.payment_grace_ms = duration(value)?,
            "attempts" => policy.payment_attempts_max = value.parse()?,
            "locks_per_user" => policy.locks_per_user_max = value.parse()?,
            "tickets_per_order" => policy.tickets_per_order_max = value.parse()?,
            "cooldown_after" => policy.cooldown_after_expiries = value.parse()?,
            "cooldown" => policy.cooldown_ms = duration(value)?,
            "session_ttl" => policy.session_ttl_ms = duration(value)?,
            "sessions_per_user" => policy.sessions_per_user_max = value.parse()?,
            "keys_ttl" => policy.idempotency_ttl_ms = duration(value)?,
            "keys_per_user" => policy.idempotency_keys_per_user_max = value.parse()?,
            "keys" => policy.idempotency_records_max = value.parse()?,
            "sweep" => policy.sweep_entries_max = value.parse()?,
            "history" => policy.history_per_entity_max = value.parse()?,
            "outbox_retention" => policy.outbox_retention_ms = duration(value)?,
            "outbox_soft" => policy.outbox_events_soft_max = value.parse()?,
            "outbox_hard" => policy.outbox_events_hard_max = value.parse()?,
            "offer_ttl" => policy.offer_ttl_ms = duration(value)?,
            "line" => policy.line_places_per_ticket_max = value.parse()?,
            "places_per_user" => policy.line_places_per_user_max = value.parse()?,
            "watchers" => policy.watchers_per_ticket_max = value.parse()?,
            "watches_per_user" => policy.watches_per_user_max = value.parse()?,
            "request_ttl" => policy.request_ttl_ms = duration(value)?,
            "audit_rows" => policy.audit_rows_max = value.parse()?,
            _ => return Err(format!("no rule {key}").into()),
        }
    }
    Ok(policy)
}
