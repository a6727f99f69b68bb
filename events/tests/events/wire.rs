//! Tests of messages as consumers read them.

use std::collections::BTreeMap;

use holdfast_events::wire::{self, Body, Malformed, Message, header};
use holdfast_ledger::entities::{
    CancelReason, Fence, Holding, LeftReason, NamedPrice, OfferEnd, OrderStatus, PaymentStatus, PaymentStep,
    PlaceStatus, RefundAnswer, ResaleStatus, ShowStatus, TransferStatus,
};
use holdfast_ledger::event::{Event, EventBody, EventType, More};
use holdfast_ledger::id::{CategoryId, Id, OrderId, PaymentId, PlaceId, RequestId, ShowId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::storage::codec;
use serde_json::{Value, json};

const CLUSTER: &str = "c1";

fn id(ordinal: u32) -> Id {
    Id::mint(0, 7, ordinal)
}

fn event(event_type: EventType, entity: Id, body: EventBody) -> Event {
    Event {
        seq: 12,
        lineage: 0,
        index: 99,
        time_ms: 1_700_000_000_000,
        event_type,
        entity,
        version: 3,
        body,
        more: More::Nothing,
    }
}

fn ticket_event(event_type: EventType) -> Event {
    let body = EventBody::Ticket {
        title: "Dodgers <3".into(),
        price_minor: 1999,
        price_version: 3,
        currency: Currency::USD,
        user: UserId(id(1)),
        holding: Holding::Locked { order: OrderId(id(3)) },
        withdrawn: false,
    };
    event(event_type, id(2), body)
}

fn order_event(event_type: EventType, status: OrderStatus) -> Event {
    let body = EventBody::Order {
        user: UserId(id(1)),
        status,
        deadline_ms: 1_700_000_900_000,
        currency: Currency::USD,
        tickets: vec![(TicketId(id(2)), 1999)],
        reason: match status {
            OrderStatus::Cancelled(reason) => Some(reason),
            _ => None,
        },
    };
    event(event_type, id(3), body)
}

fn show_event(event_type: EventType) -> Event {
    let body = EventBody::Show {
        organiser: UserId(id(1)),
        status: ShowStatus::Published,
        name: "Winter Gala".into(),
        venue: "Town Hall".into(),
        zone: Some("Europe/London".into()),
        starts_ms: 1_800_000_000_000,
        sale_starts_ms: None,
        sale_ends_ms: 1_800_000_000_000,
        currency: Currency::USD,
    };
    event(event_type, id(7), body)
}

fn transfer_event(event_type: EventType, status: TransferStatus) -> Event {
    let (sender, tickets, ends_ms) = (UserId(id(1)), vec![(TicketId(id(2)), 1)], 1_700_000_900_000);
    event(event_type, id(10), EventBody::Transfer { sender, tickets, status, ends_ms, by_email: false })
}

fn resale_event(event_type: EventType, status: ResaleStatus) -> Event {
    let (reseller, order, ticket, listing) = (UserId(id(1)), OrderId(id(3)), TicketId(id(2)), TicketId(id(12)));
    let (price_minor, currency, ends_ms) = (1500, Currency::USD, 1_700_000_900_000);
    let body = EventBody::Resale { reseller, order, ticket, listing, price_minor, currency, status, ends_ms };
    event(event_type, id(11), body)
}

fn refund_event(event_type: EventType) -> Event {
    use holdfast_ledger::entities::{RefundLine, RefundReason, RefundStatus};
    let body = EventBody::Refund {
        order: OrderId(id(2)),
        payment: Some(PaymentId(id(3))),
        user: UserId(id(4)),
        reason: RefundReason::Request,
        status: RefundStatus::Failed,
        lines: vec![RefundLine { ticket: TicketId(id(1)), show: Some(ShowId(id(7))), amount_minor: 1999 }],
        currency: Currency::USD,
        attempt: 0,
        failure: Some("lost_or_stolen_card".into()),
    };
    event(event_type, id(80), body)
}

fn notice_event() -> Event {
    use holdfast_ledger::entities::{JobKind, Recipient};
    let (tickets, refunds) = (vec![TicketId(id(2))], vec![(Currency::USD, 1999)]);
    let recipient = Recipient { order: Some(OrderId(id(3))), is_paid: true, held: 1, tickets, refunds };
    let (show, job, user) = (ShowId(id(7)), holdfast_ledger::id::JobId(id(20)), UserId(id(1)));
    let body = EventBody::Notice { show, job, kind: JobKind::Cancellation, user, recipient };
    event(EventType::NoticeCreated, id(21), body)
}

fn category_event(event_type: EventType) -> Event {
    let body = EventBody::Category {
        show: ShowId(id(7)),
        name: "Floor".into(),
        price_minor: 1999,
        prices: vec![NamedPrice { name: "Child".into(), price_minor: 0 }],
        currency: Currency::USD,
        capacity: Some(400),
    };
    event(event_type, id(8), body)
}

#[test]
fn a_ticket_names_its_show_and_category() {
    let (show, category) = (ShowId(id(7)), Some(CategoryId(id(8))));
    let timing = Default::default();
    let more = More::ShowTicket { starts_ms: Some(0), timing, details_version: 3, refunded: false, show, category };
    let ticket = body(&Event { more, ..ticket_event(EventType::TicketUpdated) });
    assert_eq!((&ticket["showId"], &ticket["categoryId"]), (&json!(show), &json!(category)));
    assert_eq!(ticket["detailsVersion"], 3);
}

#[test]
fn a_category_names_its_slot_and_its_sets() {
    let slot = Some(holdfast_ledger::entities::Slot { after: 60, minutes: 30, is_closed: true });
    let more = More::TimedCategory { slot, sets: vec![Some(4)], more: Box::new(More::Nothing) };
    let category = body(&Event { more, ..category_event(EventType::CategoryUpdated) });
    assert_eq!((&category["entry"], &category["closed"]), (&json!({"after": 60, "minutes": 30}), &json!(true)));
    assert_eq!(category["prices"][0]["setOf"], 4);
}

#[test]
fn a_category_names_its_days_and_a_show_its_capacity() {
    let more = More::CategoryDays(holdfast_ledger::entities::Days::of([3, 1]).unwrap());
    assert_eq!(body(&Event { more, ..category_event(EventType::CategoryUpdated) })["days"], json!([1, 3]));
    let show = samples().into_iter().find(|event| matches!(event.body, EventBody::Show { .. })).unwrap();
    let more = More::ShowCapacity { capacity: 300, more: Box::new(show.more.clone()) };
    let mut expected = body(&show);
    expected["capacity"] = json!(300);
    assert_eq!(body(&Event { more, ..show }), expected);
}

#[test]
fn an_order_names_its_bank_transfer() {
    let order = samples().into_iter().find(|event| matches!(event.body, EventBody::Order { .. })).unwrap();
    let step = Some(holdfast_ledger::entities::BankStep::MoneyRecorded);
    let more = More::BankTransfer { pay_by_ms: 86_400_000, due_minor: 1_250, step, more: Box::new(order.more.clone()) };
    let mut expected = body(&order);
    expected["bankTransfer"] = json!({
        "reference": holdfast_events::bank_reference::reference(holdfast_ledger::id::OrderId(order.entity)),
        "payBy": "1970-01-02T00:00:00.000Z", "repaymentDue": 12.5, "step": "money_recorded",
    });
    assert_eq!(body(&Event { more, ..order }), expected);
}

/// Returns one event of every type.
pub fn samples() -> Vec<Event> {
    let payment = |status, next| EventBody::Payment {
        payment: PaymentId(id(4)),
        order: OrderId(id(3)),
        user: UserId(id(1)),
        attempt: 1,
        fence: Fence { index: 7, ordinal: 3 },
        failure: None,
        status,
        next,
        amount_minor: 1999,
        currency: Currency::USD,
        intent_id: Some("pi_1".into()),
    };
    let user = |banned| EventBody::User { user: UserId(id(1)), banned, erased: false, verified: true, epoch: 2 };
    let request =
        || EventBody::UserRequest { user: UserId(id(1)), request: RequestId(id(5)), expires_ms: 1_700_000_900_000 };
    let place =
        |status| EventBody::Place { place: PlaceId(id(6)), ticket: TicketId(id(2)), user: UserId(id(1)), status };
    let order = OrderId(id(3));
    let one = |event_type: &EventType| match event_type {
        EventType::TicketCreated | EventType::TicketUpdated => ticket_event(*event_type),
        EventType::OrderCreated => order_event(*event_type, OrderStatus::Created),
        EventType::OrderUpdated => order_event(*event_type, OrderStatus::AwaitingPayment),
        EventType::OrderCompleted | EventType::OrderReinstated | EventType::OrderExchanged => {
            order_event(*event_type, OrderStatus::Complete)
        }
        EventType::OrderRefunded => order_event(*event_type, OrderStatus::Refunded),
        EventType::OrderCancelled => order_event(*event_type, OrderStatus::Cancelled(CancelReason::Expired)),
        EventType::ExpirationComplete => event(*event_type, id(3), EventBody::Expiration { order: OrderId(id(3)) }),
        EventType::PaymentRequested => {
            event(*event_type, id(4), payment(PaymentStatus::Requested, Some(PaymentStep::Authorize)))
        }
        EventType::PaymentCreated => {
            event(*event_type, id(4), payment(PaymentStatus::Authorized, Some(PaymentStep::Capture)))
        }
        EventType::PaymentUpdated => event(*event_type, id(4), payment(PaymentStatus::Captured, None)),
        EventType::UserCreated
        | EventType::UserUpdated
        | EventType::UserApiKeyCreated
        | EventType::UserTicketsMoved
        | EventType::UserResaleOffered
        | EventType::UserNotified
        | EventType::UserTicketsRequested => event(*event_type, id(1), user(false)),
        EventType::UserSalesSummarised => event(*event_type, id(1), user(false)),
        EventType::UserBanned => event(*event_type, id(1), user(true)),
        EventType::UserResetRequested | EventType::UserVerificationRequested => event(*event_type, id(1), request()),
        EventType::UserStaffInvited | EventType::UserContactRequested | EventType::UserTestEmailRequested => {
            event(*event_type, id(1), request())
        }
        EventType::LineJoined => event(*event_type, id(6), place(PlaceStatus::Waiting)),
        EventType::LineOffered => {
            event(*event_type, id(6), place(PlaceStatus::Offered { deadline_ms: 1_700_000_900_000 }))
        }
        EventType::RefundRequested | EventType::RefundUpdated | EventType::RefundRecorded => refund_event(*event_type),
        EventType::LineTaken => event(*event_type, id(6), place(PlaceStatus::Taken { order })),
        EventType::LineLeft => event(*event_type, id(6), place(PlaceStatus::Left(LeftReason::Closed))),
        EventType::LinePassed => event(*event_type, id(6), place(PlaceStatus::Passed)),
        EventType::ShowCreated | EventType::ShowUpdated | EventType::ShowMoved => show_event(*event_type),
        EventType::ShowCancelled | EventType::ShowDeleted => show_event(*event_type),
        EventType::NoticeCreated => notice_event(),
        EventType::CategoryCreated | EventType::CategoryUpdated | EventType::CategoryDeleted => {
            category_event(*event_type)
        }
        EventType::TransferOffered => transfer_event(*event_type, TransferStatus::Offered),
        EventType::TransferAccepted | EventType::TransferVoided => {
            transfer_event(*event_type, TransferStatus::Accepted { by: UserId(id(9)) })
        }
        EventType::TransferCancelled => transfer_event(*event_type, TransferStatus::Cancelled(OfferEnd::Expired)),
        EventType::ResaleListed => resale_event(*event_type, ResaleStatus::Listed),
        EventType::ResaleSold => resale_event(*event_type, ResaleStatus::Sold { refund_minor: 1500 }),
        EventType::ResaleEnded => resale_event(*event_type, ResaleStatus::Ended(OfferEnd::NotCaptured)),
    };
    wire::ALL.iter().map(one).collect()
}

fn headers(message: &wire::Published) -> BTreeMap<&str, &str> {
    message.headers.iter().map(|(name, value)| (*name, value.as_str())).collect()
}

fn read(message: &wire::Published) -> Result<Message, Malformed> {
    let headers = headers(message);
    Message::read(|name| headers.get(name).copied(), &message.body)
}

pub fn body(event: &Event) -> Value {
    serde_json::from_slice(&wire::publish(event, CLUSTER).body).expect("JSON")
}

/// The list of types equals the ledger's, whose encoding counts them.
#[test]
fn no_type_of_event_is_missing() {
    let of_ledger: Vec<EventType> = (0u32..).map_while(|number| codec::decode(&codec::encode(&number)).ok()).collect();
    assert!(of_ledger.len() >= 14);
    let mut listed = wire::ALL.to_vec();
    listed.sort();
    assert_eq!(listed, of_ledger);
}

#[test]
fn headers_have_cloudevents_and_ledger_fields() {
    let message = wire::publish(&ticket_event(EventType::TicketUpdated), CLUSTER);
    let entity = id(2).to_string();
    let traceparent = wire::trace::Context::of_entry(CLUSTER, 0, 99).traceparent();
    let expected = [
        (header::CE_SPECVERSION, "1.0"),
        (header::CE_ID, "c1:0:12"),
        (header::CE_SOURCE, "urn:holdfast:c1"),
        (header::CE_TYPE, "ticket:updated"),
        (header::CE_SUBJECT, &entity),
        (header::CE_TIME, "2023-11-14T22:13:20.000Z"),
        (header::CE_DATASCHEMA, "urn:holdfast:schema:ticket:updated:1"),
        (header::CE_DATACONTENTTYPE, "application/json"),
        (header::CONTENT_TYPE, "application/json"),
        (header::SEQ, "12"),
        (header::VERSION, "3"),
        (header::LINEAGE, "0"),
        (header::LOG_INDEX, "99"),
        (header::TRACEPARENT, &traceparent),
    ];
    assert_eq!(headers(&message), BTreeMap::from(expected));
    assert_eq!(message.seq, 12);
}

#[test]
fn a_subject_names_aggregate_part_and_event() {
    let subject = wire::subject(EventType::TicketUpdated, id(2));
    let parts: Vec<&str> = subject.split('.').collect();
    assert_eq!((&parts[..3], parts[4]), (&["ledger", "v1", "ticket"][..], "updated"));
    assert!(parts[3].len() == 2 && parts[3].parse::<u64>().expect("a number") < wire::PARTITIONS, "{subject}");
    assert_eq!(wire::subject(EventType::TicketCreated, id(2)).split('.').nth(3), Some(parts[3]), "one part an entity");
    let used: std::collections::BTreeSet<String> =
        (0..500).map(|ordinal| wire::subject(EventType::TicketCreated, id(ordinal))).collect();
    assert_eq!(used.len() as u64, wire::PARTITIONS, "all parts are used");
    assert_eq!(wire::filter("ticket"), "ledger.v1.ticket.>");
    assert_eq!(wire::filter_of(EventType::TicketCreated), "ledger.v1.ticket.*.created");
}

/// The first six types have the fields that the original application's listeners read.
#[test]
fn the_originals_events_carry_the_originals_fields() {
    let has = |event: &Event, wanted: Value| {
        let body = body(event);
        for (name, value) in wanted.as_object().expect("an object") {
            assert_eq!(&body[name], value, "{} in {body}", event.event_type.name());
        }
    };
    let (user, ticket, order) = (id(1).to_string(), id(2).to_string(), id(3).to_string());
    for event_type in [EventType::TicketCreated, EventType::TicketUpdated] {
        has(
            &ticket_event(event_type),
            json!({ "id": ticket, "version": 3, "title": "Dodgers <3", "price": 19.99, "userId": user, "orderId": order }),
        );
    }
    has(
        &order_event(EventType::OrderCreated, OrderStatus::Created),
        json!({
            "id": order, "version": 3, "status": "created", "userId": user, "expiresAt": "2023-11-14T22:28:20.000Z",
            "ticket": { "id": ticket, "price": 19.99 },
        }),
    );
    let cancelled = order_event(EventType::OrderCancelled, OrderStatus::Cancelled(CancelReason::Buyer));
    has(&cancelled, json!({ "id": order, "version": 3 }));
    assert_eq!(body(&cancelled)["ticket"]["id"], json!(ticket));
    for event in samples() {
        match event.event_type {
            EventType::ExpirationComplete => has(&event, json!({ "orderId": order })),
            EventType::PaymentCreated => {
                has(&event, json!({ "id": id(4).to_string(), "orderId": order, "stripeId": "pi_1" }));
            }
            _ => {}
        }
    }
}

#[test]
fn an_order_of_several_tickets_lists_them_and_has_no_single_one() {
    let mut event = order_event(EventType::OrderCreated, OrderStatus::Created);
    if let EventBody::Order { tickets, .. } = &mut event.body {
        tickets.push((TicketId(id(9)), 2000));
    }
    let body = body(&event);
    assert_eq!(body.get("ticket"), None);
    assert_eq!(body["tickets"][1], json!({ "id": id(9).to_string(), "price": 20 }));
}

#[test]
fn a_request_for_a_refund_is_reported_with_its_response() {
    let told = |answer: Option<RefundAnswer>| {
        let event = order_event(EventType::OrderUpdated, OrderStatus::Complete);
        let more = More::RefundRequest { refunded_minor: 500, asked_ms: event.time_ms, answer };
        let body = body(&Event { more, ..event });
        assert_eq!(body["refunded"], json!(5));
        body["refundRequest"].clone()
    };
    let asked_at = "2023-11-14T22:13:20.000Z";
    let rejected = RefundAnswer::Refused { reason: "It takes place".into(), answered_ms: 1_700_000_000_000 };
    assert_eq!(told(None), json!({ "askedAt": asked_at }));
    assert_eq!(told(Some(RefundAnswer::Granted)), json!({ "askedAt": asked_at, "answer": "granted" }));
    // The reason is erased with the buyer's account, and events stay.
    assert_eq!(told(Some(rejected)), json!({ "askedAt": asked_at, "answer": "refused" }));
}

#[test]
fn every_event_is_read_back_unchanged() {
    for event in samples() {
        let message = wire::publish(&event, CLUSTER);
        assert_eq!(message, wire::publish(&event, CLUSTER), "the same bytes every time");
        let read = read(&message).unwrap_or_else(|error| panic!("{}: {error}", event.event_type.name()));
        assert_eq!(read.envelope.event_type, event.event_type);
        assert_eq!((read.envelope.entity, read.envelope.version), (event.entity, event.version));
        assert_eq!((read.envelope.seq, read.envelope.index, read.envelope.time_ms), (12, 99, event.time_ms));
        assert_eq!(read.envelope.is_change(), event.event_type != EventType::ExpirationComplete);
        let told = serde_json::to_value(wire::structured(&event, CLUSTER)).expect("JSON");
        assert_eq!(told["data"], serde_json::to_value(&read.body).expect("JSON"));
        assert_eq!((&told["type"], &told["seq"]), (&json!(event.event_type.name()), &json!("12")));
    }
}

#[test]
fn malformed_messages_have_a_reason() {
    let message = wire::publish(&ticket_event(EventType::TicketCreated), CLUSTER);
    let with = |name: &'static str, value: &str| {
        let mut message = message.clone();
        message.headers.retain(|(header, _)| *header != name);
        message.headers.extend((!value.is_empty()).then(|| (name, value.to_string())));
        read(&message)
    };
    for name in [header::CE_ID, header::CE_TYPE, header::CE_SUBJECT, header::CE_TIME, header::SEQ, header::VERSION] {
        assert_eq!(with(name, ""), Err(Malformed::Header(name)));
    }
    assert_eq!(with(header::SEQ, "-1"), Err(Malformed::Header(header::SEQ)));
    assert_eq!(with(header::CE_TYPE, "ticket:eaten"), Err(Malformed::UnknownType("ticket:eaten".into())));
    let other = id(77);
    assert_eq!(with(header::CE_SUBJECT, &other.to_string()), Err(Malformed::Entity { body: id(2), headers: other }));
    for body in ["", "{", "[]", "{\"id\":1}"] {
        let message = wire::Published { body: body.into(), ..message.clone() };
        assert!(matches!(read(&message), Err(Malformed::Body(_))), "{body}");
    }
}

#[test]
fn a_reader_ignores_fields_that_it_does_not_know() {
    let message = wire::publish(&ticket_event(EventType::TicketCreated), CLUSTER);
    let mut body: Value = serde_json::from_slice(&message.body).expect("JSON");
    body["colour"] = json!("blue");
    let newer = wire::Published { body: body.to_string().into(), ..message.clone() };
    assert!(matches!(read(&newer).map(|message| message.body), Ok(Body::Ticket(_))));
}
