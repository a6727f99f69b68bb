//! Generates commands without regard to the state of the ledger, many of them hostile.

mod bank_transfers;
mod checkout;
mod discounts;
mod edits;
mod holds;
mod listings;
mod seasons;

use holdfast_ledger::command::{
    Actor, Batch, Command, IdempotencyKey, NewCategory, NewPicture, NewSegment, NewTicket, Party, Preference,
    PriceTerms, PricedCategory, Seen, Service, Submitted, Wanted, WantedSeat,
};
use holdfast_ledger::entities::{
    ApiVersion, ConsumerId, Dispute, Fence, KeyHolder, Language, LostChargeStatus, Operation, Picture, Policy,
    PriceRules, Progress, Provider, Quotas, Roles, Scopes, ShowDetails, ShowPolicy, SignedIn, Step, TaxRate,
    TicketDetails, Timing,
};
use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{
    ApiKeyId, CategoryId, ID_BYTES, Id, OrderId, PaymentId, RequestId, SessionId, ShowId, TicketId, UserId, WebhookId,
};
use holdfast_ledger::money::{Currency, Decimal};
use holdfast_ledger::secret::Secret;
use proptest::collection::vec;
use proptest::prelude::*;

use crate::walk::NOON_MS;

/// The entry that creates the show of a [`crate::shows::Shop`]. The next two create its categories.
pub const SHOW_INDEX: u64 = 4;

/// Generates ids that often exist: entries and ordinals of short walks. Others are arbitrary.
fn id() -> impl Strategy<Value = Id> {
    prop_oneof![
        8 => (1u64..24, 0u32..9).prop_map(|(index, ordinal)| Id::mint(0, index, ordinal)),
        1 => any::<[u8; ID_BYTES]>().prop_map(Id::from_bytes),
    ]
}

fn user() -> impl Strategy<Value = UserId> {
    id().prop_map(UserId)
}

fn ticket() -> impl Strategy<Value = TicketId> {
    id().prop_map(TicketId)
}

fn order() -> impl Strategy<Value = OrderId> {
    id().prop_map(OrderId)
}

fn payment() -> impl Strategy<Value = PaymentId> {
    id().prop_map(PaymentId)
}

fn webhook() -> impl Strategy<Value = WebhookId> {
    id().prop_map(WebhookId)
}

fn number() -> impl Strategy<Value = u64> {
    prop_oneof![0u64..4, Just(u64::MAX), Just(u64::MAX - 1), Just(i64::MAX as u64), Just(NOON_MS), any::<u64>()]
}

fn small() -> impl Strategy<Value = u32> {
    prop_oneof![0u32..4, Just(u32::MAX), any::<u32>()]
}

/// Generates texts. Boxed, like the larger strategies: by value, they overflow the stack of an unoptimised build.
fn text() -> BoxedStrategy<String> {
    prop_oneof![
        Just(String::new()),
        Just("a@example.com".into()),
        Just("A@EXAMPLE.com".into()),
        Just("\0".into()),
        Just("İ@ﬁ.ẞ".into()),
        Just("\u{202e}\u{feff}\u{10ffff}".into()),
        Just(" \t\n".into()),
        (0usize..400).prop_map(|length| "ä".repeat(length)),
        Just("x".repeat(70_000)),
        any::<String>(),
    ]
    .boxed()
}

/// Generates texts that are often valid, and often equal.
fn name() -> BoxedStrategy<String> {
    prop_oneof![3 => (0..4u8).prop_map(|number| number.to_string()), 1 => text()].boxed()
}

fn url() -> impl Strategy<Value = String> {
    prop_oneof![Just("https://receiver.example/hook".into()), Just("https://".into()), text()]
}

fn secret(text: impl Strategy<Value = String> + 'static) -> BoxedStrategy<Secret> {
    text.prop_map(Secret).boxed()
}

fn token_hash() -> impl Strategy<Value = Secret<Vec<u8>>> {
    prop_oneof![3 => Just(vec![7; 32]), 1 => vec(any::<u8>(), 0..40)].prop_map(Secret)
}

fn maybe<T: std::fmt::Debug + Clone + 'static>(
    of: impl Strategy<Value = T> + 'static,
) -> impl Strategy<Value = Option<T>> {
    prop::option::of(of)
}

fn decimal() -> impl Strategy<Value = Decimal> {
    let decimals = prop_oneof![Just(0u8), Just(2), 0u8..10, Just(u8::MAX)];
    (number(), decimals).prop_map(|(digits, decimals)| Decimal { digits, decimals })
}

fn currency() -> impl Strategy<Value = Currency> {
    prop_oneof![Just("USD"), Just("EUR"), Just("JPY"), Just("KWD")].prop_map(|code| code.parse().expect("a currency"))
}

fn details() -> BoxedStrategy<TicketDetails> {
    (maybe(name()), maybe(text()), maybe(name()), maybe(name()), maybe(number()), maybe(number()))
        .prop_map(|(event_name, venue, row, seat, starts_ms, sale_ends_ms)| TicketDetails {
            event_name,
            row,
            venue,
            seat,
            starts_ms,
            sale_ends_ms,
            ..TicketDetails::default()
        })
        .boxed()
}

fn new_ticket() -> BoxedStrategy<NewTicket> {
    (text(), decimal(), currency(), maybe(text()), details())
        .prop_map(|(title, price, currency, external_id, details)| NewTicket {
            title,
            price,
            currency,
            external_id,
            details,
        })
        .boxed()
}

fn seen() -> impl Strategy<Value = Seen> {
    prop_oneof![
        Just(Seen::Nothing),
        decimal().prop_map(Seen::Price),
        decimal().prop_map(Seen::PriceMax),
        number().prop_map(Seen::Version),
    ]
}

/// Generates policies with an operator's mistakes.
fn hostile_policy() -> BoxedStrategy<Policy> {
    (vec(number(), 14), vec(small(), 11))
        .prop_map(|(long, short)| Policy {
            lock_ttl_ms: long[0],
            lock_extension_ms: long[1],
            lock_extensions_max: short[0],
            payment_grace_ms: long[2],
            payment_attempts_max: short[1],
            locks_per_user_max: short[2],
            tickets_per_order_max: short[3],
            cooldown_after_expiries: short[4],
            cooldown_ms: long[3],
            session_ttl_ms: long[4],
            sessions_per_user_max: short[5],
            idempotency_ttl_ms: long[5],
            idempotency_keys_per_user_max: short[6],
            idempotency_records_max: long[6],
            sweep_entries_max: short[0],
            history_per_entity_max: long[7],
            outbox_retention_ms: long[8],
            outbox_events_soft_max: long[9],
            outbox_events_hard_max: long[10],
            offer_ttl_ms: long[11],
            line_places_per_ticket_max: short[7],
            line_places_per_user_max: short[8],
            watchers_per_ticket_max: short[9],
            watches_per_user_max: short[10],
            request_ttl_ms: long[12],
            audit_rows_max: long[13],
        })
        .boxed()
}

/// Generates policies with one mistake, so that some pass a check of the whole.
fn slipped_policy() -> impl Strategy<Value = Policy> {
    (hostile_policy(), 0u8..12).prop_map(|(hostile, which)| {
        let mut policy = Policy::default();
        match which {
            0 => policy.lock_ttl_ms = hostile.lock_ttl_ms,
            1 => policy.payment_grace_ms = hostile.payment_grace_ms,
            2 => policy.cooldown_ms = hostile.cooldown_ms,
            3 => policy.session_ttl_ms = hostile.session_ttl_ms,
            4 => policy.idempotency_ttl_ms = hostile.idempotency_ttl_ms,
            5 => policy.history_per_entity_max = hostile.history_per_entity_max,
            6 => policy.sweep_entries_max = hostile.sweep_entries_max,
            7 => policy.offer_ttl_ms = hostile.offer_ttl_ms,
            8 => policy.line_places_per_ticket_max = hostile.line_places_per_ticket_max,
            9 => policy.watches_per_user_max = hostile.watches_per_user_max,
            10 => policy.request_ttl_ms = hostile.request_ttl_ms,
            _ => policy.payment_attempts_max = hostile.payment_attempts_max,
        }
        policy
    })
}

/// Generates commands of version 2 of the cluster.
fn since_version_2() -> BoxedStrategy<Command> {
    let timing =
        || (maybe(text()), any::<bool>()).prop_map(|(zone, sells_after_start)| Timing { zone, sells_after_start });
    let second_tickets = prop_oneof![
        (new_ticket(), timing()).prop_map(|(new, timing)| Command::ListTicket { new, timing }),
        vec((new_ticket(), timing()), 0..4).prop_map(Command::ListTickets),
        (ticket(), maybe(text()), maybe(decimal()), maybe(details()), maybe(timing()), maybe(number())).prop_map(
            |(ticket, title, price, details, timing, version)| {
                Command::ReviseTicket { ticket, title, price, details, timing, version }
            }
        ),
        (ticket(), maybe(decimal())).prop_map(|(ticket, price)| Command::RelistTicket { ticket, price }),
        (user(), text()).prop_map(|(user, email)| Command::CorrectEmail { user, email }),
        (text(), any::<bool>()).prop_map(|(name, sell)| Command::CreateApiKey {
            name,
            scopes: Scopes { sell, ..Scopes::default() },
            token_hash: Secret([7; 32])
        }),
        id().prop_map(|key| Command::RevokeApiKey { key: ApiKeyId(key) }),
        (id(), maybe(Just(ApiVersion::V0_3))).prop_map(|(key, version)| Command::PinApiKey {
            key: ApiKeyId(key),
            version,
            tagged: Default::default()
        }),
        (webhook(), text()).prop_map(|(webhook, reason)| Command::DisableWebhook { webhook, reason }),
        webhook().prop_map(|webhook| Command::EnableWebhook { webhook }),
    ];
    let dispute = prop_oneof![Just(Dispute::Opened), Just(Dispute::Won), Just(Dispute::Lost)];
    let second_bank = prop_oneof![
        payment().prop_map(|payment| Command::RecordRefundPending { payment }),
        (payment(), text()).prop_map(|(payment, failure)| Command::RecordRefundFailed { payment, failure }),
        (payment(), prop_oneof![Just(1_000), Just(2_000), number()]).prop_map(|(payment, amount_refunded_minor)| {
            Command::RecordExternalRefund { payment, amount_refunded_minor }
        }),
        (payment(), dispute).prop_map(|(payment, status)| Command::RecordDispute { payment, status }),
        payment().prop_map(|payment| Command::RecordAuthorizationCancelled { payment }),
        (payment(), text()).prop_map(|(payment, reason)| Command::RecordFault { payment, reason }),
        payment().prop_map(|payment| Command::RetryCapture { payment }),
    ];
    prop_oneof![second_tickets.boxed(), second_bank.boxed()].boxed()
}

/// Generates commands of version 3 of the cluster.
fn since_version_3() -> BoxedStrategy<Command> {
    prop_oneof![
        (order(), text()).prop_map(|(order, reason)| Command::AskRefund { order, reason }),
        (order(), text()).prop_map(|(order, reason)| Command::RefuseRefund { order, reason }),
        (ticket(), order(), text()).prop_map(|(ticket, order, gate)| Command::AdmitTicket { ticket, order, gate }),
    ]
    .boxed()
}

fn at_the_box_office() -> BoxedStrategy<Command> {
    use holdfast_ledger::command::{Issue, IssueItem, IssueStock, RefundPart};
    use holdfast_ledger::entities::IssueMethod;
    let show = || prop_oneof![3 => Just(Id::mint(0, SHOW_INDEX, 0)), 1 => id()].prop_map(ShowId);
    let stock =
        prop_oneof![maybe(id().prop_map(CategoryId)).prop_map(IssueStock::Best), ticket().prop_map(IssueStock::Seat)];
    let item = (stock, maybe(name()), maybe(decimal())).prop_map(|(stock, price_name, price_seen)| IssueItem {
        stock,
        price_name,
        price_seen,
    });
    let issue = (show(), vec(item, 0..3), prop::sample::select(IssueMethod::ALL.to_vec()), name(), maybe(text()))
        .prop_map(|(show, items, method, name, email)| Box::new(Issue { show, items, method, name, email }));
    let part = prop_oneof![
        Just(RefundPart::All),
        vec(ticket(), 0..3).prop_map(RefundPart::Tickets),
        decimal().prop_map(RefundPart::Amount),
    ];
    prop_oneof![
        issue.prop_map(Command::IssueTickets).boxed(),
        (order(), name()).prop_map(|(order, name)| Command::SetBuyerName { order, name }),
        (show(), order(), part).prop_map(|(show, order, part)| Command::RefundShowOrder { show, order, part }),
        (show(), order()).prop_map(|(show, order)| Command::RecordRepaid { show, order }),
        (show(), order(), vec(ticket(), 0..3)).prop_map(|(show, order, tickets)| Command::RelistRefunded {
            show,
            order,
            tickets
        }),
        (show(), order(), text()).prop_map(|(show, order, email)| Command::CorrectBuyerEmail { show, order, email }),
        (show(), order()).prop_map(|(show, order)| Command::ResendOrder { show, order }),
    ]
    .boxed()
}

/// Generates commands at the door.
fn at_the_door() -> BoxedStrategy<Command> {
    use holdfast_ledger::command::{OfflineScan, Scanner};
    use holdfast_ledger::entities::GateSecret;
    use holdfast_ledger::id::GateId;
    use holdfast_ledger::validity::Code;
    let show = || prop_oneof![Just(Id::mint(0, SHOW_INDEX, 0)), id()].prop_map(ShowId);
    let account = (maybe(show()), name()).prop_map(|(show, gate)| Scanner::Account { show, gate });
    let scanner = prop_oneof![id().prop_map(|gate| Scanner::Gate(GateId(gate))), account].boxed();
    let code = || (ticket(), order(), small()).prop_map(|(ticket, order, issue)| Code { ticket, order, issue });
    let offline = (number(), code(), number()).prop_map(|(id, code, scanned_ms)| OfflineScan { id, code, scanned_ms });
    prop_oneof![
        (show(), name()).prop_map(|(show, name)| Command::CreateGate { show, name, secret: GateSecret([7; 16]) }),
        (show(), id()).prop_map(|(show, gate)| Command::ReplaceGate {
            show,
            gate: GateId(gate),
            secret: GateSecret([8; 16]),
            tagged: Default::default()
        }),
        (show(), name(), maybe(vec(id().prop_map(CategoryId), 0..3))).prop_map(|(show, name, categories)| {
            let tagged = holdfast_ledger::entities::GateFields { categories, successor: None };
            Command::CreateTaggedGate { show, name, secret: GateSecret([7; 16]), tagged }
        }),
        (show(), id()).prop_map(|(show, gate)| Command::RevokeGate { show, gate: GateId(gate) }),
        (scanner.clone(), code(), maybe(number())).prop_map(|(scanner, code, scan)| Command::AdmitIssue {
            scanner,
            code,
            scan
        }),
        (scanner.clone(), vec(offline, 0..4)).prop_map(|(scanner, scans)| Command::UploadScans { scanner, scans }),
        (scanner, ticket(), maybe(number())).prop_map(|(scanner, ticket, scan)| Command::UndoAdmission {
            scanner,
            ticket,
            scan
        }),
    ]
    .boxed()
}

/// Generates commands about waiting rooms, mostly that of a [`crate::shows::Shop`].
pub fn about_rooms() -> BoxedStrategy<Command> {
    use holdfast_ledger::entities::{Rank, RoomMode, RoomPace, RoomSecrets, RoomToken, TokenSpan};
    let show = || prop_oneof![9 => Just(Id::mint(0, SHOW_INDEX, 0)), 1 => id()].prop_map(ShowId);
    let time = || prop_oneof![2 => NOON_MS..NOON_MS + 2_000_000, 1 => number()];
    let rank = || (time(), number()).prop_map(|(time_ms, lot)| Rank { time_ms, lot });
    let account = maybe(number()).prop_map(|created_before_ms| RoomMode::Account { created_before_ms });
    let mode = prop_oneof![3 => Just(RoomMode::Anonymous), 1 => account];
    let secrets = RoomSecrets { lottery: [7; 32], mailbox_key: [7; 16] };
    let span =
        (time(), time(), small()).prop_map(|(first_ms, last_ms, tokens)| TokenSpan { first_ms, last_ms, tokens });
    let pace = (small(), small()).prop_map(|(passes_per_s, unused_max)| RoomPace { passes_per_s, unused_max });
    let token = (0..4u8, time()).prop_map(|(byte, issued_ms)| RoomToken { subject: [byte; 16], issued_ms });
    prop_oneof![
        2 => (show(), mode).prop_map(move |(show, mode)| Command::PutRoom { show, mode, secrets }),
        1 => show().prop_map(|show| Command::CloseRoom { show }),
        3 => (show(), vec(span, 0..3)).prop_map(|(show, spans)| Command::CountTokens { show, spans }),
        4 => (show(), rank(), rank(), pace).prop_map(|(show, from, to, pace)| Command::AdvanceRoom { show, from, to, pace }),
        10 => (show(), token, text(), maybe(0..2u128))
            .prop_map(|(show, token, agent, retry)| Command::EnterRoom { show, token, agent, retry }),
        1 => small().prop_map(|passes_per_s| Command::SetRoomCeiling { passes_per_s }),
        1 => small().prop_map(|payments_per_s| Command::RecordProviderRate { payments_per_s }),
        1 => Just(Command::RecordPaymentsElsewhere),
        1 => (0..9u64, 0..30u64).prop_map(|(first, last)| Command::RecordProgress {
            lineage: 0,
            reports: vec![(ConsumerId::Emails, Progress::of_events(first, last))],
            tagged: Default::default(),
        }),
    ]
    .boxed()
}

/// Generates commands of users and operators about accounts.
fn accounts() -> BoxedStrategy<Command> {
    let roles = any::<(bool, bool, bool)>().prop_map(|(seller, operator_read, operator_admin)| Roles {
        seller,
        operator_read,
        operator_admin,
    });
    let users = prop_oneof![
        (text(), secret(text()), text()).prop_map(|(email, password_hash, agent)| Command::SignUp {
            email,
            password_hash,
            agent
        }),
        (user(), small(), text()).prop_map(|(user, epoch, agent)| Command::SignIn { user, epoch, agent }),
        id().prop_map(|id| Command::SignOut { session: SessionId(id) }),
        (user(), roles).prop_map(|(user, roles)| Command::SetRoles { user, roles }),
        user().prop_map(|user| Command::BanUser { user }),
        user().prop_map(|user| Command::UnbanUser { user }),
        user().prop_map(|user| Command::EraseUser { user }),
    ];
    let request = || id().prop_map(RequestId);
    let own = prop_oneof![
        Just(Command::RefreshSession),
        text().prop_map(|email| Command::ChangeEmail { email }),
        secret(text()).prop_map(|password_hash| Command::ChangePassword { password_hash }),
        user().prop_map(|user| Command::RequestReset { user }),
        (user(), request(), secret(text())).prop_map(|(user, request, password_hash)| Command::ResetPassword {
            user,
            request,
            password_hash
        }),
        Just(Command::RequestVerification),
        (user(), request()).prop_map(|(user, request)| Command::VerifyEmail { user, request }),
        token_hash().prop_map(|token_hash| Command::ClaimOperator { token_hash }),
    ];
    // Each is boxed: unions of unions by value overflow the stack of an unoptimised build.
    prop_oneof![users.boxed(), own.boxed()].boxed()
}

fn tickets() -> BoxedStrategy<Command> {
    prop_oneof![
        new_ticket().prop_map(Command::CreateTicket),
        vec(new_ticket(), 0..4).prop_map(Command::CreateTickets),
        (ticket(), text(), decimal(), maybe(number()), maybe(details())).prop_map(
            |(ticket, title, price, version, details)| {
                Command::EditTicket { ticket, title, price, version, details }
            }
        ),
        (ticket(), maybe(decimal())).prop_map(|(ticket, price)| Command::SchedulePrice { ticket, price }),
        ticket().prop_map(|ticket| Command::WithdrawTicket { ticket }),
    ]
    .boxed()
}

fn orders() -> BoxedStrategy<Command> {
    let wanted = || (ticket(), seen()).prop_map(|(ticket, seen)| Wanted { ticket, seen });
    prop_oneof![
        3 => vec(wanted(), 0..4).prop_map(|tickets| Command::PlaceOrder { tickets }),
        1 => (wanted(), 0usize..300).prop_map(|(wanted, many)| Command::PlaceOrder { tickets: vec![wanted; many] }),
        1 => (order(), maybe(number())).prop_map(|(order, version)| Command::CancelOrder { order, version }),
        1 => order().prop_map(|order| Command::ExtendLock { order }),
        2 => (order(), secret(text())).prop_map(|(order, token)| Command::BeginPayment { order, token }),
        1 => (order(), secret(text()), maybe(secret(prop_oneof![text(), Just("https://shop.example/thanks".to_string())])))
            .prop_map(|(order, token, return_url)| {
                let tagged = holdfast_ledger::command::PaymentFields { return_url, answers: None };
                Command::BeginTaggedPayment { order, token, tagged }
            }),
        1 => order().prop_map(|order| Command::RequestRefund { order }),
        1 => order().prop_map(|order| Command::ReleaseLock { order }),
        1 => ticket().prop_map(|ticket| Command::WatchTicket { ticket }),
        1 => ticket().prop_map(|ticket| Command::UnwatchTicket { ticket }),
        2 => ticket().prop_map(|ticket| Command::JoinLine { ticket }),
        1 => ticket().prop_map(|ticket| Command::LeaveLine { ticket }),
    ]
    .boxed()
}

/// Generates the reports of the payment service.
fn bank() -> BoxedStrategy<Command> {
    let fence = (number(), small()).prop_map(|(index, ordinal)| Fence { index, ordinal });
    prop_oneof![
        (payment(), text()).prop_map(|(payment, intent_id)| Command::RecordIntent { payment, intent_id }),
        (payment(), text())
            .prop_map(|(payment, text)| Command::RecordAction { payment, url: format!("https://{text}").into() }),
        (payment(), fence).prop_map(|(payment, fence)| Command::RecordAuthorized { payment, fence }),
        (payment(), text()).prop_map(|(payment, failure)| Command::RecordDeclined { payment, failure }),
        payment().prop_map(|payment| Command::RecordCaptured { payment }),
        (payment(), text()).prop_map(|(payment, failure)| Command::RecordCaptureFailed { payment, failure }),
        payment().prop_map(|payment| Command::RecordVoided { payment }),
        payment().prop_map(|payment| Command::RecordRefunded { payment }),
    ]
    .boxed()
}

fn cluster() -> BoxedStrategy<Command> {
    prop_oneof![
        Just(Command::Tick),
        hostile_policy().prop_map(Command::SetPolicy),
        slipped_policy().prop_map(Command::SetPolicy),
        (text(), vec(any::<u8>(), 0..40))
            .prop_map(|(key_id, public_key)| Command::RegisterNodeKey { key_id, public_key }),
        (number(), 0..3_u32).prop_map(|(upto, losses)| Command::AckOutbox { upto, losses }),
        token_hash().prop_map(|token_hash| Command::SetBootstrapToken { token_hash }),
        token_hash().prop_map(|token_hash| Command::ForceClaimToken { token_hash, tagged: Default::default() }),
        text().prop_map(|key_id| Command::RetireNodeKey { key_id }),
        any::<u16>().prop_map(|lineage| Command::RaiseLineage { lineage }),
        (maybe(any::<u64>()), maybe(any::<[u8; 32]>())).prop_map(|(node, certificate)| {
            Command::NoteOperation { operation: Operation::RemoveMember, step: Step::Asked, node, certificate }
        }),
        (any::<u8>(), maybe(any::<[u8; 32]>())).prop_map(|(to, certificate)| Command::RaiseVersion { to, certificate }),
    ]
    .boxed()
}

/// Generates commands of operators about services and webhooks.
fn services() -> BoxedStrategy<Command> {
    let event_types = vec((0..EventType::ALL.len()).prop_map(|at| EventType::ALL[at]), 0..4);
    prop_oneof![
        (any::<bool>(), text(), vec(any::<u8>(), 31..34)).prop_map(|(payments, key_id, public_key)| {
            let service = if payments { Service::Payments } else { Service::Notifications };
            Command::RegisterServiceKey { service, key_id, public_key }
        }),
        text().prop_map(|key_id| Command::RevokeServiceKey { key_id }),
        (maybe(webhook()), secret(url()), maybe(secret(text())), event_types)
            .prop_map(|(webhook, url, secret, event_types)| Command::PutWebhook { webhook, url, secret, event_types }),
        webhook().prop_map(|webhook| Command::RemoveWebhook { webhook }),
        (maybe(webhook()), secret(url()), maybe(secret(text()))).prop_map(|(webhook, url, secret)| {
            Command::PutOrganiserWebhook { webhook, url, secret, event_types: Vec::new() }
        }),
        webhook().prop_map(|webhook| Command::RemoveOrganiserWebhook { webhook }),
    ]
    .boxed()
}

fn show_details() -> BoxedStrategy<Box<ShowDetails>> {
    let times = vec(prop::option::weighted(0.2, number()), 3);
    let starts_ms = prop_oneof![3 => Just(2 * NOON_MS), 1 => number()];
    (vec(name(), 4), starts_ms, times, prop::option::weighted(0.2, small()), any::<bool>())
        .prop_map(|(texts, starts_ms, times, tickets_per_buyer_max, verified_only)| {
            let [name, venue, description, refund_rule] = texts.try_into().expect("four texts");
            let [doors_ms, sale_starts_ms, sale_ends_ms] = times.try_into().expect("three times");
            Box::new(ShowDetails {
                name,
                venue,
                zone: None,
                starts_ms,
                doors_ms,
                sale_starts_ms,
                sale_ends_ms,
                description,
                refund_rule,
                city: String::new(),
                organiser_name: String::new(),
                refunds_end_ms: doors_ms,
                transfers_end_ms: sale_ends_ms,
                resale_forbidden: verified_only,
                tickets_per_buyer_max,
                verified_only,
            })
        })
        .boxed()
}

fn new_category() -> BoxedStrategy<NewCategory> {
    (name(), decimal(), vec((name(), decimal()), 0..3), maybe(small()), any::<bool>())
        .prop_map(|(name, price, prices, capacity, by_name_only)| NewCategory {
            name,
            price,
            prices,
            capacity,
            by_name_only,
        })
        .boxed()
}

fn priced_category() -> BoxedStrategy<Box<PricedCategory>> {
    let rules = (maybe(number()), maybe(number()), maybe(small()), maybe(secret(name()))).prop_map(
        |(from_ms, until_ms, limit, code)| PriceRules { from_ms, until_ms, limit, code, ..Default::default() },
    );
    let terms = (rules, maybe(name())).prop_map(|(rules, previous_name)| PriceTerms { rules, previous_name });
    (new_category(), small(), any::<bool>(), vec(terms, 2..4), prop::bool::weighted(0.9))
        .prop_map(|(new, rate, code_only, mut terms, fits)| {
            terms.truncate(if fits { new.prices.len() } else { 3 });
            Box::new(PricedCategory {
                new,
                tax_rate: TaxRate(rate),
                code_only,
                terms,
                days: None,
                add_on: Default::default(),
                slot: None,
            })
        })
        .boxed()
}

/// Generates commands about shows. They often name the show and the categories that [`crate::shows::Shop`] begins with.
pub fn about_shows() -> BoxedStrategy<Command> {
    let show = || prop_oneof![4 => Just(ShowId(Id::mint(0, SHOW_INDEX, 0))), 1 => id().prop_map(ShowId)];
    let category = || prop_oneof![2 => Just(CategoryId(Id::mint(0, SHOW_INDEX + 1, 0))), 2 => Just(CategoryId(Id::mint(0, SHOW_INDEX + 2, 0))), 1 => id().prop_map(CategoryId)];
    let segment =
        (category(), name(), name(), vec(name(), 0..4), maybe(small()), prop::option::weighted(0.2, small())).prop_map(
            |(category, section, row, seats, rank, best)| NewSegment { category, section, row, seats, rank, best },
        );
    let preference = prop_oneof![
        Just(Preference::Best),
        Just(Preference::Cheapest),
        vec(category(), 0..10).prop_map(Preference::Categories)
    ];
    let party = (show(), small(), preference, maybe(decimal()), vec(name(), 0..2)).prop_map(
        |(show, quantity, preference, price_max, price_names)| Party {
            show,
            quantity,
            preference,
            price_max,
            price_names,
        },
    );
    let picture = || vec(any::<u8>(), 0..3).prop_map(Picture);
    let picture = (picture(), picture()).prop_map(|(large, small)| NewPicture { large, small });
    let seat = (ticket(), seen(), maybe(name()))
        .prop_map(|(ticket, seen, price_name)| WantedSeat { wanted: Wanted { ticket, seen }, price_name });
    let (party, seat) = (party.boxed(), seat.boxed());
    prop_oneof![
        (show(), maybe(category()), priced_category())
            .prop_map(|(show, category, priced)| Command::PutPricedCategory { show, category, priced }),
        (vec(party.clone(), 0..3), maybe(secret(name())))
            .prop_map(|(parties, code)| Command::PlaceParties { parties, code }),
        (vec(seat.clone(), 0..3), secret(name())).prop_map(|(seats, code)| Command::PlaceCodedSeats { seats, code }),
        (show_details(), currency()).prop_map(|(details, currency)| Command::CreateShow { details, currency }),
        (show(), show_details(), maybe(number())).prop_map(|(show, details, version)| Command::ReviseShow {
            show,
            details,
            version
        }),
        (show(), show_details(), maybe(number()), name()).prop_map(|(show, details, refunds_end_ms, message)| {
            Command::MoveShow { show, details, version: None, refunds_end_ms, message }
        }),
        (show(), name()).prop_map(|(show, message)| Command::CancelShow { show, message }),
        (show(), number()).prop_map(|(show, starts_ms)| Command::PostponeOpenShow {
            show,
            starts_ms,
            tagged: Default::default()
        }),
        (show(), name()).prop_map(|(show, message)| Command::MessageBuyers { show, message }),
        show().prop_map(|show| Command::PublishShow { show }),
        (show(), maybe(picture)).prop_map(|(show, picture)| Command::PutPicture { show, picture }),
        (show(), maybe(category()), new_category()).prop_map(|(show, category, new)| Command::PutCategory {
            show,
            category,
            new
        }),
        (show(), vec(segment.boxed(), 0..3)).prop_map(|(show, segments)| Command::AddSeats { show, segments }),
        about_seat_maps(),
        about_productions(),
        holds::commands(),
        seasons::commands(),
        bank_transfers::commands(),
        discounts::commands(),
        edits::of_categories(),
        party.prop_map(Command::PlaceBestOrder).boxed(),
        vec(seat, 0..3).prop_map(|seats| Command::PlaceSeatOrder { seats }),
        order().prop_map(|order| Command::ConfirmOrder { order }),
        (category(), small()).prop_map(|(category, quantity)| Command::JoinWaitingList { category, quantity }),
        category().prop_map(|category| Command::LeaveWaitingList { category }),
    ]
    .boxed()
}

fn about_productions() -> BoxedStrategy<Command> {
    use holdfast_ledger::command::{
        CategoryFields, ChangeFields, DateDetails, Exchange, ExchangeStock, MoveTerms, ShowChange,
    };
    use holdfast_ledger::entities::{PriceFields, ShowExtras, ShowFields};
    use holdfast_ledger::id::ProductionId;
    let first = |entry: u64| prop_oneof![4 => Just(Id::mint(0, SHOW_INDEX + entry, 0)), 1 => id()];
    let (show, category) = (|| first(0).prop_map(ShowId), || first(1).prop_map(CategoryId));
    let date = || {
        let ends_ms = maybe(prop_oneof![Just(9 * NOON_MS), number()]);
        (show_details(), name(), ends_ms, number(), maybe(first(0).prop_map(ProductionId))).prop_map(
            |(details, address, ends_ms, day_break_ms, production)| {
                let extras = ShowExtras { address, ends_ms, day_break_ms, asks_name: ends_ms.is_some() };
                DateDetails { details: *details, extras, production }
            },
        )
    };
    let terms = (maybe(number()), name()).prop_map(|(refunds_end_ms, message)| MoveTerms { refunds_end_ms, message });
    let change = (date(), any::<bool>(), maybe(terms))
        .prop_map(|(date, is_other_event, terms)| Box::new(ShowChange { date, is_other_event, terms }))
        .boxed();
    let (rate, flag) = (|| maybe((0..120_000u32).prop_map(TaxRate)), || maybe(Just(())));
    let times = maybe(proptest::collection::btree_map(number(), number(), 0..3));
    let fields =
        (rate(), flag(), times, flag(), maybe(checkout::questions()), flag(), maybe(maybe(small())), edits::clock())
            .prop_map(
                |(
                    tax_rate,
                    is_correction,
                    times_in_zone,
                    overwrites,
                    questions,
                    sale_has_followed,
                    capacity,
                    clock,
                )| ChangeFields {
                    tax_rate,
                    is_correction,
                    times_in_zone,
                    overwrites,
                    questions,
                    sale_has_followed,
                    capacity,
                    bank_transfer: None,
                    clock,
                },
            );
    let price = (flag(), any::<[Option<bool>; 2]>(), prop::option::weighted(0.2, 0..12u32)).prop_map(
        |(by_name_only, [follows_start, from_follows_start], set_of)| PriceFields {
            by_name_only,
            follows_start,
            from_follows_start,
            set_of,
        },
    );
    let tickets = || vec(id().prop_map(TicketId), 0..3);
    let stock = prop_oneof![tickets().prop_map(ExchangeStock::Seats), category().prop_map(ExchangeStock::Best)];
    let exchange = (tickets(), show(), stock).prop_map(|(tickets, to, stock)| Exchange { tickets, to, stock });
    prop_oneof![
        (date(), currency(), rate(), maybe(small()))
            .prop_map(|(date, currency, tax_rate, capacity)| Command::CreateTaggedDate {
                date: Box::new(date),
                currency,
                tagged: ShowFields { tax_rate, questions: None, capacity, ..Default::default() }
            })
            .boxed(),
        (show(), change.clone(), any::<bool>(), fields)
            .prop_map(|(show, change, all_dates, tagged)| Command::ChangeTaggedShow {
                show,
                version: None,
                change,
                all_dates,
                tagged
            })
            .boxed(),
        (
            show(),
            maybe(category()),
            priced_category(),
            vec(price, 0..3),
            any::<bool>(),
            flag(),
            maybe(edits::days()),
            edits::slot()
        )
            .prop_map(|(show, category, priced, prices, all_dates, overwrites, days, slot)| {
                Command::PutTaggedCategory {
                    show,
                    category,
                    priced,
                    prices,
                    all_dates,
                    tagged: CategoryFields { overwrites, days, slot, ..Default::default() },
                }
            })
            .boxed(),
        (show(), category(), vec(0..3u32, 0..3))
            .prop_map(|(show, category, segments)| Command::MoveSeats {
                show,
                category,
                segments,
                tagged: Default::default()
            })
            .boxed(),
        (show(), id().prop_map(OrderId), exchange)
            .prop_map(|(show, order, exchange)| Command::ExchangeTickets {
                show,
                order,
                exchange,
                tagged: Default::default()
            })
            .boxed(),
        (date(), currency())
            .prop_map(|(date, currency)| Command::CreateDate { date: Box::new(date), currency })
            .boxed(),
        (show(), change, any::<bool>())
            .prop_map(|(show, change, all_dates)| Command::ChangeShow { show, version: None, change, all_dates })
            .boxed(),
        (show(), maybe(category()), priced_category())
            .prop_map(|(show, category, priced)| Command::PutCategoryOnDates { show, category, priced }),
        show().prop_map(|show| Command::DeleteShow { show }),
        (show(), category(), any::<bool>()).prop_map(|(show, category, all_dates)| Command::DeleteCategory {
            show,
            category,
            all_dates
        }),
    ]
    .boxed()
}

fn about_seat_maps() -> BoxedStrategy<Command> {
    use holdfast_ledger::command::{PlannedSegment, SegmentPoints};
    use holdfast_ledger::entities::{Placement, Point, VenuePicture};
    let show = || prop_oneof![4 => Just(ShowId(Id::mint(0, SHOW_INDEX, 0))), 1 => id().prop_map(ShowId)];
    let coordinate = || prop_oneof![8 => 0..1_000_i32, 1 => any::<i32>()];
    let points = || vec((coordinate(), coordinate()).prop_map(|(x, y)| Point { x, y }), 0..3);
    let planned = (name(), vec(name(), 0..3), points(), any::<Option<i16>>(), any::<u128>()).prop_map(
        |(row, seats, points, middle, kept)| {
            let category = CategoryId(Id::mint(0, SHOW_INDEX + 1, 0));
            let segment = NewSegment { category, section: String::new(), row, seats, rank: Some(0), best: None };
            PlannedSegment { segment, placement: Placement { points, middle }, kept }
        },
    );
    let placed = (small(), points()).prop_map(|(number, points)| SegmentPoints { number, points });
    let picture = (vec(any::<u8>(), 0..3), small(), small()).prop_map(|(bytes, width, height)| VenuePicture {
        picture: Picture(bytes),
        width,
        height,
    });
    prop_oneof![
        (show(), vec(planned.boxed(), 0..3)).prop_map(|(show, segments)| Command::AddPlannedSeats { show, segments }),
        (show(), vec(placed.boxed(), 0..3)).prop_map(|(show, segments)| Command::PlaceSeats { show, segments }),
        (show(), maybe(picture)).prop_map(|(show, picture)| Command::PutVenuePicture { show, picture }),
    ]
    .boxed()
}

fn about_transfers() -> BoxedStrategy<Command> {
    let transfer = || id().prop_map(holdfast_ledger::id::TransferId);
    prop_oneof![
        (vec(ticket(), 0..3), maybe(text())).prop_map(|(tickets, email)| Command::OfferTransfer { tickets, email }),
        transfer().prop_map(|transfer| Command::AcceptTransfer { transfer }),
        transfer().prop_map(|transfer| Command::CancelTransfer { transfer }),
        (ticket(), decimal()).prop_map(|(ticket, price)| Command::ListResale { ticket, price }),
        ticket().prop_map(|ticket| Command::WithdrawResale { ticket }),
    ]
    .boxed()
}

fn about_guests() -> BoxedStrategy<Command> {
    prop_oneof![
        any::<bool>().prop_map(|daily| Command::SetSalesSummary { daily }),
        (user(), ticket()).prop_map(|(user, ticket)| Command::UnwatchByLink { user, ticket }),
        text().prop_map(|agent| Command::BeginGuest { agent }),
        text().prop_map(|email| Command::SetGuestEmail { email }),
        (user(), text(), text()).prop_map(|(user, email, agent)| Command::ResumeGuest { user, email, agent }),
        (text(), vec(order(), 0..3), text()).prop_map(|(email, orders, agent)| Command::OpenOrders {
            email,
            orders,
            agent,
            tagged: Default::default()
        }),
        maybe(secret(text())).prop_map(|password_hash| Command::ClaimGuest { password_hash }),
        user().prop_map(|user| Command::RequestTickets { user }),
        user().prop_map(|user| Command::ResendTickets { user }),
        user().prop_map(|user| Command::EraseGuest { user }),
        Just(Command::CollectGuestOrders),
    ]
    .boxed()
}

fn about_organisers() -> BoxedStrategy<Command> {
    use holdfast_ledger::entities::{ProfileDetails, Sellers, StaffRole};
    let request = || id().prop_map(RequestId);
    let role = prop::sample::select(vec![StaffRole::Manager, StaffRole::BoxOffice]);
    prop_oneof![
        prop::sample::select(vec![Sellers::Anybody, Sellers::Approved])
            .prop_map(|sellers| Command::SetSellerPolicy { policy: ShowPolicy::default(), sellers }),
        (text(), text(), maybe(text())).prop_map(|(name, contact_email, terms_url)| {
            let terms_url = terms_url.unwrap_or_default();
            Command::PutProfile(Box::new(ProfileDetails { name, contact_email, terms_url, ..Default::default() }))
        }),
        (user(), request()).prop_map(|(organiser, request)| Command::ConfirmContact { organiser, request }),
        (text(), role).prop_map(|(email, role)| Command::InviteStaff { email, role }),
        (user(), request()).prop_map(|(organiser, invitation)| Command::AcceptInvitation { organiser, invitation }),
        (maybe(user()), request()).prop_map(|(organiser, invitation)| Command::RemoveStaff { organiser, invitation }),
        Just(Command::RequestTestEmail),
        Just(Command::RequireApprovedSellers { tagged: Default::default() }),
        (request(), text()).prop_map(|(request, why)| Command::RecordTestEmail {
            request,
            result: holdfast_ledger::entities::TestEmailResult::Failed(why)
        }),
        user().prop_map(|organiser| Command::ChooseWorkplace { organiser }),
    ]
    .boxed()
}

fn about_branding() -> BoxedStrategy<Command> {
    use holdfast_ledger::entities::BrandingChange::{Logo, NameAndColour, RemoveLogo, WithLanguages};
    let picture = vec(any::<u8>(), 0..3).prop_map(Picture);
    prop_oneof![
        (maybe(text()), maybe(any::<[u8; 3]>())).prop_map(|(name, colour)| NameAndColour { name, colour }),
        (picture, small(), small()).prop_map(|(picture, width, height)| Logo { picture, width, height }),
        Just(RemoveLogo),
        vec(Just(Language::parse("de").unwrap()), 0..2).prop_map(|languages| WithLanguages {
            name: None,
            colour: None,
            languages
        }),
    ]
    .prop_map(Command::SetBranding)
    .boxed()
}

fn about_shop_settings() -> BoxedStrategy<Command> {
    use holdfast_ledger::entities::{ShopSetting, ShopSettings};
    let setting = proptest::sample::select(ShopSetting::ALL.to_vec());
    let value = prop_oneof![text(), Just("https://shop.example".to_string())];
    let settings = proptest::collection::btree_map(setting, value, 0..3)
        .prop_map(|values| Command::SetShopSettings { changes: ShopSettings(values), tagged: Default::default() });
    let leaders = proptest::collection::vec(0..3u64, 0..3)
        .prop_map(|nodes| Command::PreferLeaders { nodes, tagged: Default::default() });
    prop_oneof![3 => settings, 1 => leaders].boxed()
}

/// Generates the settings of version 6, and the reconciliation of a restored ledger.
fn about_refunds() -> BoxedStrategy<Command> {
    use holdfast_ledger::command::{LostChargeReport, RefundPart, RefundResult, ReportedRefund, ReportedState};
    use holdfast_ledger::entities::RefundReason;
    let refund = || id().prop_map(holdfast_ledger::id::RefundId);
    let part = prop_oneof![
        Just(RefundPart::All),
        vec(ticket(), 0..3).prop_map(RefundPart::Tickets),
        (number(), any::<u8>()).prop_map(|(digits, decimals)| RefundPart::Amount(Decimal { digits, decimals })),
    ];
    let result = prop_oneof![
        prop::sample::select(vec![RefundResult::Pending, RefundResult::Done, RefundResult::KeyUsed]),
        text().prop_map(RefundResult::Failed),
    ];
    let reported = || {
        let known = prop::sample::select(vec![ReportedState::Pending, ReportedState::Done]);
        let refund = (name(), number(), prop_oneof![known, text().prop_map(ReportedState::Failed)]);
        vec(refund.prop_map(|(id, amount_minor, state)| ReportedRefund { id, amount_minor, state }), 0..3)
    };
    let dispute = maybe(prop::sample::select(vec![Dispute::Opened, Dispute::Won, Dispute::Lost]));
    let report = (maybe((order(), number(), currency())), reported(), dispute, number(), maybe((refund(), text())));
    let since_version_7 = prop_oneof![
        (payment(), small(), reported(), maybe(number())).prop_map(|(payment, version, refunds, disputed_minor)| {
            Command::RecordProviderRefunds { payment, version: version.into(), refunds, disputed_minor }
        }),
        (name(), report).prop_map(|(intent_id, (found, refunds, dispute, disputed_minor, rejected))| {
            let report = Box::new(LostChargeReport { found, refunds, dispute, disputed_minor, rejected });
            Command::ReportLostCharge { intent_id, report }
        }),
        (order(), refund()).prop_map(|(order, refund)| Command::RecordManualRefund { order, refund }),
        id().prop_map(|show| Command::ResumeSale { show: holdfast_ledger::id::ShowId(show) }),
    ];
    let since_version_6 =
        prop_oneof![
            (order(), part).prop_map(|(order, part)| Command::RefundLines { order, part }),
            (order(), refund()).prop_map(|(order, refund)| Command::RetryRefund { order, refund }),
            (order(), maybe(vec(ticket(), 0..3)), text())
                .prop_map(|(order, tickets, reason)| Command::AskTicketRefund { order, tickets, reason }),
            (order(), any::<bool>(), text()).prop_map(|(order, grant, reason)| Command::AnswerRefundRequest {
                order,
                grant,
                reason
            }),
            (payment(), refund(), small(), result).prop_map(|(payment, refund, attempt, result)| {
                Command::RecordRefundResult { payment, refund, attempt, result }
            }),
            (payment(), refund(), vec(maybe(number()), 0..3)).prop_map(|(payment, refund, amounts)| {
                Command::RecordLostRefund { payment, refund, reason: RefundReason::Operator, amounts }
            }),
            (payment(), number(), number(), maybe(text())).prop_map(|(payment, version, outside_minor, failure)| {
                Command::RecordOutsideRefunds { payment, version, outside_minor, failure }
            }),
        ];
    prop_oneof![2 => since_version_6, 1 => since_version_7, 1 => about_journals()].boxed()
}

fn about_journals() -> BoxedStrategy<Command> {
    use holdfast_ledger::command::{ChargeReport, Claims, ListedDispute, ListedRefund, Rejection, ReportedState};
    use holdfast_ledger::entities::{ProfileDetails, ProfileFields, ProviderRequest, RefundReason};
    use holdfast_ledger::id::RefundId;
    use holdfast_ledger::storage::tagged::NoFields;

    let state =
        prop_oneof![Just(ReportedState::Pending), Just(ReportedState::Done), text().prop_map(ReportedState::Failed)];
    let request = (id(), small(), vec(maybe(number()), 0..3)).prop_map(|(claim, attempt, amounts)| {
        (ProviderRequest { claim: RefundId(claim), attempt, amounts }, RefundReason::Operator)
    });
    let refund = (name(), number(), state, any::<bool>(), maybe(request), number(), number()).prop_map(
        |(id, amount_minor, state, awaits_balance, request, created_s, failed_s)| ListedRefund {
            id,
            amount_minor,
            state,
            awaits_balance,
            request,
            created_s,
            failed_s,
        },
    );
    let status = prop::sample::select(vec![Dispute::Opened, Dispute::Won, Dispute::Lost]);
    let dispute =
        (name(), number(), status).prop_map(|(id, amount_minor, status)| ListedDispute { id, amount_minor, status });
    let rejection = (id(), small(), maybe(text())).prop_map(|(claim, attempt, failure)| Rejection {
        claim: RefundId(claim),
        attempt,
        failure,
    });
    let report = (vec(refund, 0..3), maybe(vec(dispute, 0..2)), maybe(rejection))
        .prop_map(|(refunds, disputes, rejected)| {
            Box::new(ChargeReport { refunds, disputes, rejected, ..Default::default() })
        })
        .boxed();
    let claims =
        prop_oneof![id().prop_map(RefundId).prop_map(Claims::One), id().prop_map(ShowId).prop_map(Claims::OfBoxOffice)];
    let none = || Just(NoFields::default());
    prop_oneof![
        (payment(), number(), small(), name(), none()).prop_map(|(payment, index, ordinal, intent_id, tagged)| {
            Command::RecordAuthorizedCharge { payment, fence: Fence { index, ordinal }, intent_id, tagged }
        }),
        (payment(), 0..6u64, report.clone()).prop_map(|(payment, version, report)| Command::RecordMovements {
            payment,
            version,
            report
        }),
        (name(), maybe((order(), number(), currency())), report)
            .prop_map(|(intent_id, found, report)| Command::RecordLostMovements { intent_id, found, report }),
        (order(), claims, text(), none()).prop_map(|(order, claims, reason, tagged)| Command::WithdrawClaim {
            order,
            claims,
            reason,
            tagged
        }),
        (id().prop_map(ShowId), order(), none()).prop_map(|(show, order, tagged)| Command::RecordUnpaid {
            show,
            order,
            tagged
        }),
        (order(), text(), none()).prop_map(|(order, email, tagged)| Command::SetOrderEmail { order, email, tagged }),
        (id().prop_map(holdfast_ledger::id::TransferId), text(), none())
            .prop_map(|(transfer, email, tagged)| Command::AcceptTransferAt { transfer, email, tagged }),
        (order(), none()).prop_map(|(order, tagged)| Command::SettleOverpayment { order, tagged }),
        (name(), maybe(text())).prop_map(|(name, tax_note)| Command::PutTaggedProfile {
            details: Box::new(ProfileDetails { name, ..Default::default() }),
            tagged: ProfileFields { tax_note, language: None, says_online: None }
        }),
    ]
    .boxed()
}

fn about_settings() -> BoxedStrategy<Command> {
    use LostChargeStatus::{Open, Refunded, Refunding};
    let provider = prop::sample::select(vec![Provider::Sandbox, Provider::StripeTest, Provider::StripeLive]);
    let amount_minor = prop_oneof![(1..4u64).prop_map(|tens| tens * 1_000), number()];
    prop_oneof![
        (any::<bool>(), small()).prop_map(|(approval_required, shows_per_organiser_max)| {
            Command::SetShowPolicy(ShowPolicy { approval_required, shows_per_organiser_max })
        }),
        (user(), any::<bool>(), maybe(small())).prop_map(|(user, approved, shows_max)| Command::SetOrganiser {
            user,
            approved,
            shows_max
        }),
        (maybe(number()), maybe(small())).prop_map(|(tickets_per_seller_max, locks_per_address_max)| {
            Command::SetQuotas(Quotas { tickets_per_seller_max, locks_per_address_max })
        }),
        (maybe(small()), maybe(small()), maybe(small())).prop_map(|(percent, invitations, emails)| {
            Command::SetVisitorQuotas(holdfast_ledger::entities::VisitorQuotas {
                show_percent_per_address_max: percent,
                invitations_per_sender_max: invitations,
                emails_per_address_max: emails,
            })
        }),
        order().prop_map(|order| Command::RecordEmailWithheld { order }),
        order().prop_map(|order| Command::ResendAnyOrder { order, tagged: Default::default() }),
        (order(), user()).prop_map(|(order, user)| Command::RecordEmailRejected {
            order,
            user,
            tagged: Default::default()
        }),
        (order(), proptest::sample::select(holdfast_ledger::entities::OrderNews::ALL.to_vec()))
            .prop_map(|(order, news)| Command::RecordNewsWithheld { order, news, tagged: Default::default() }),
        order().prop_map(|order| Command::RecordLostAddress {
            order,
            email: "lost@example.com".into(),
            tagged: Default::default()
        }),
        (maybe(provider), maybe(any::<bool>()))
            .prop_map(|(provider, relays_events)| Command::SetDeployment { provider, relays_events }),
        (0..3u16).prop_map(|lineage| Command::RecordReconciled { lineage }),
        about_branding(),
        about_shop_settings(),
        (name(), order(), amount_minor, currency()).prop_map(|(intent_id, order, amount_minor, currency)| {
            Command::RecordLostCharge { intent_id, order, amount_minor, currency }
        }),
        (name(), prop::sample::select(vec![Open, Refunding, Refunded]))
            .prop_map(|(intent_id, status)| Command::SettleLostCharge { intent_id, status }),
    ]
    .boxed()
}

pub fn command() -> BoxedStrategy<Command> {
    let cluster = prop_oneof![2 => cluster(), 1 => services()];
    prop_oneof![
        3 => since_version_2(),
        1 => since_version_3(),
        1 => about_refunds(),
        1 => at_the_door(),
        1 => at_the_box_office(),
        1 => prop_oneof![holds::commands(), edits::commands(), checkout::commands(), discounts::commands(), bank_transfers::commands()].boxed(),
        1 => prop_oneof![listings::commands(), seasons::commands()].boxed(),
        1 => about_rooms(),
        2 => about_shows(),
        2 => prop_oneof![about_guests(), about_transfers()].boxed(),
        1 => prop_oneof![about_settings(), about_payouts()].boxed(),
        1 => about_organisers(),
        3 => accounts(),
        3 => tickets(),
        4 => orders(),
        3 => bank(),
        2 => cluster.boxed(),
    ]
    .boxed()
}

fn actor() -> BoxedStrategy<Actor> {
    let signed_in = (id(), id(), prop_oneof![8 => Just(0u32), 1 => small()])
        .prop_map(|(user, session, epoch)| SignedIn { user: UserId(user), session: SessionId(session), epoch });
    // The first four people of a walk, in the sessions of their sign-ups.
    let known = (0u32..4).prop_map(|number| SignedIn {
        user: UserId(Id::mint(0, 1, 2 * number)),
        session: SessionId(Id::mint(0, 1, 2 * number + 1)),
        epoch: 0,
    });
    prop_oneof![
        3 => Just(Actor::System),
        1 => Just(Actor::Anonymous),
        6 => known.prop_map(Actor::User),
        2 => signed_in.prop_map(Actor::User),
        1 => (id(), id()).prop_map(|(user, key)| Actor::ApiKey(KeyHolder { user: UserId(user), key: ApiKeyId(key) })),
        1 => Just(Actor::Service(Service::Payments)),
        1 => Just(Actor::Service(Service::Notifications)),
    ]
    .boxed()
}

/// Generates an entry of a few commands, which need not make sense.
pub fn batch() -> BoxedStrategy<Batch> {
    let idempotency =
        maybe((text(), any::<u128>()).prop_map(|(key, request_hash)| IdempotencyKey { key, request_hash }));
    let submitted = (actor(), idempotency, command()).prop_map(|(actor, idempotency, command)| Submitted {
        actor,
        idempotency,
        command,
    });
    let time_ms = prop_oneof![4 => NOON_MS..NOON_MS + 100_000_000, 1 => number()];
    (time_ms, vec(submitted, 1..4)).prop_map(|(time_ms, commands)| Batch { time_ms, commands }).boxed()
}

fn about_payouts() -> BoxedStrategy<Command> {
    use holdfast_ledger::command::{
        PayoutPolicyChange, PayoutPolicyFields, PayoutReport, RefundPart, ReportedTransfer,
    };
    use holdfast_ledger::entities::{ProviderTransfer, TaxRate, TicketFields};
    let command = |(kind, (seller, currency), amount_minor, text, (order, ticket, new), flag): (
        u8,
        _,
        u64,
        String,
        (_, _, NewTicket),
        bool,
    )| {
        let (timing, fields) =
            (Timing::default(), TicketFields { sent_by_seller: flag.then_some(()), ..Default::default() });
        let tagged = Default::default();
        match kind {
            0 => Command::RecordPayout { seller, currency, amount_minor, reference: text, tagged },
            1 => Command::AdjustBalance { seller, currency, amount_minor: amount_minor as i64, reason: text, tagged },
            2 => Command::RequestPayout { seller, currency, tagged },
            3 => Command::ConnectPayoutAccount { country: text, tagged },
            4 => Command::MarkSent { order, tagged },
            5 => Command::RefundSale { order, part: RefundPart::All, tagged },
            6 => Command::ListTaggedTickets(vec![(new, timing, fields)]),
            7 => Command::ListTaggedTicket { new: new.into(), timing, tagged: fields },
            8 => Command::ReviseTaggedTicket {
                ticket,
                title: Some(text),
                price: None,
                details: None,
                timing: None,
                version: None,
                tagged: fields,
            },
            9 => Command::CheckPayoutAccount { tagged },
            10 => {
                let transfer =
                    ProviderTransfer { id: text, seller, payout: Default::default(), currency, amount_minor };
                Command::RecordPayoutReport {
                    provider: Default::default(),
                    report: PayoutReport::Transfer(transfer).into(),
                    tagged,
                }
            }
            11 => Command::ApproveRefunds { seller, tagged: Default::default() },
            12 => {
                let transfer = ReportedTransfer {
                    id: text.clone(),
                    account: text,
                    currency,
                    amount_minor,
                    created_s: amount_minor,
                    reversed_minor: amount_minor / 2,
                    reversals: vec![(0, amount_minor), (amount_minor, amount_minor)],
                    request: flag.then_some((seller, Default::default())),
                };
                let report = PayoutReport::Listed(vec![transfer]).into();
                Command::RecordPayoutReport { provider: Default::default(), report, tagged }
            }
            _ => {
                let (fee, delay_days) = (Some(TaxRate(amount_minor as u32)), Some(amount_minor as u32));
                Command::SetPayoutPolicy {
                    change: PayoutPolicyChange {
                        enabled: Some(true),
                        fee,
                        delay_days,
                        own_sellers: None,
                        paused: Some(flag),
                    },
                    tagged: PayoutPolicyFields { refunds_need_cover: (kind == 14).then_some(flag) },
                }
            }
        }
    };
    (0..15u8, (user(), currency()), number(), text(), (order(), ticket(), new_ticket()), any::<bool>())
        .prop_map(command)
        .boxed()
}
