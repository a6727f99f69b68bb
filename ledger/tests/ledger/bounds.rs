//! Each limit admits its own value, and rejects the next one. The lines are those of [stories](crate::story).

use std::ops::RangeInclusive;

use holdfast_ledger::limits::*;
use holdfast_ledger::money::PRICE_MINOR_MAX;
use holdfast_ledger::storage::store::{MemoryStore, Order, Read};
use holdfast_ledger::storage::tables::Table;

use crate::story::{DAY_MS, Story};

/// Ann sells the loose ticket `t1` and the show `s1`, and Bob has paid `o1` for one of its standing tickets.
const SHOP: &str = r#"version 8
ann: signup
bob: signup
ann: sell "Cup" price=20
ann: create_show "Gala" starts="2400:00:00" limit=100
ann: category s1 "Floor" price=20 capacity=500
ann: publish s1
bob: best s1 1
bob: pay o1
payments: intent p1
payments: authorized p1
payments: captured p1"#;

fn shop() -> Story<MemoryStore> {
    let mut story = Story::new(MemoryStore::default());
    assert_accepted(&mut story, SHOP);
    story
}

fn run(story: &mut Story<MemoryStore>, lines: &str) -> String {
    let told = goldenscript::generate(story, &format!("{lines}\n---\n")).unwrap_or_else(|error| panic!("{error}"));
    told.split_once("\n---\n").expect("a result").1.into()
}

fn assert_accepted(story: &mut Story<MemoryStore>, lines: &str) {
    let result = run(story, lines);
    assert!(!result.contains("refused"), "{lines:.200}: {result}");
}

fn assert_rejected(story: &mut Story<MemoryStore>, lines: &str, code: &str) {
    let result = run(story, lines);
    assert!(result.contains(&format!("refused: {code}")), "{lines:.200}: {result:.200}");
}

/// Asserts that each line is rejected with `code` if its `#` is one above the limit, and accepted at the limit.
fn assert_limits(value: impl Fn(usize) -> String, code: &str, lines: &[(&str, usize)]) {
    for (line, max) in lines {
        let story = &mut shop();
        assert_rejected(story, &line.replace('#', &value(max + 1)), code);
        assert_accepted(story, &line.replace('#', &value(*max)));
    }
}

#[test]
fn texts_have_a_length() {
    let lines = [
        (r##"ann: sell "#" price=1"##, TITLE_CHARS_MAX),
        (r##"ann: revise t1 title="#""##, TITLE_CHARS_MAX),
        (r#"ann: sell "Cup" price=1 venue=#"#, TEXT_CHARS_MAX),
        (r#"ann: sell "Cup" price=1 external=#"#, EXTERNAL_ID_CHARS_MAX),
        (r#"ann: sell "Cup" price=1 key=#"#, IDEMPOTENCY_KEY_BYTES_MAX),
        (r#"ann: list "Cup" price=1 zone=#"#, ZONE_BYTES_MAX),
        ("ann: change_show s1 address=#", TEXT_CHARS_MAX),
        ("ann: category s1 # price=1", CATEGORY_NAME_CHARS_MAX),
        (r##"ann: category s1 "Box" price=1 named="#:1""##, PRICE_NAME_CHARS_MAX),
        ("ann: message s1 #", MESSAGE_CHARS_MAX),
        ("ann: api_key # read", KEY_NAME_CHARS_MAX),
        (r#"ann: profile "Hall" terms="https://#""#, URL_BYTES_MAX - "https://".len()),
        ("ann: gate s1 #", GATE_CHARS_MAX),
        ("bob: password hash=#", PASSWORD_HASH_BYTES_MAX),
        ("bob: buyer_name o1 #", BUYER_NAME_CHARS_MAX),
        ("bob: ask_refund o1 reason=#", REASON_CHARS_MAX),
        ("node_key #", KEY_ID_BYTES_MAX),
        ("service_key payments #", KEY_ID_BYTES_MAX),
        ("payments: lost_charge # o1 2000", PROVIDER_TEXT_BYTES_MAX),
        (r##"payments: report_lost pi_9 "# 5 done" found=2000"##, PROVIDER_TEXT_BYTES_MAX),
        (r##"payments: movements p1 "# 5 done""##, PROVIDER_TEXT_BYTES_MAX),
        ("brand #", SHOP_NAME_CHARS_MAX),
        (r#"webhook "https://#" secret=0123456789abcdef"#, URL_BYTES_MAX - "https://".len()),
    ];
    assert_limits(|length| "x".repeat(length), "invalid", &lines);
    let story = &mut shop();
    assert_accepted(story, "bob: order t1");
    for (line, max) in [
        ("bob: pay o2 token=#", PROVIDER_TEXT_BYTES_MAX),
        ("payments: intent p2 id=#", PROVIDER_TEXT_BYTES_MAX),
        (r#"payments: action p2 url="https://#""#, ACTION_URL_BYTES_MAX - "https://".len()),
    ] {
        assert_rejected(story, &line.replace('#', &"x".repeat(max + 1)), "invalid");
        assert_accepted(story, &line.replace('#', &"x".repeat(max)));
    }
}

#[test]
fn version_1_measures_texts_in_bytes() {
    for (line, max) in
        [(r##"ann: sell "#" price=1"##, TITLE_BYTES_MAX), (r##"ann: sell Cup price=1 row="#""##, TEXT_BYTES_MAX)]
    {
        let story = &mut Story::new(MemoryStore::default());
        assert_accepted(story, "version 1\nann: signup");
        assert_rejected(story, &line.replace('#', &("ä".repeat(max / 2) + "x")), "invalid");
        assert_accepted(story, &line.replace('#', &"ä".repeat(max / 2)));
    }
}

#[test]
fn times_end_with_the_year_9999() {
    let lines = [
        "ann: sell Cup price=1 starts=#",
        "ann: sell Cup price=1 sale_ends=#",
        "ann: create_show Gig starts=#",
        "ann: create_show Gig sale_ends=#",
    ];
    let last_s = ((TIME_MS_MAX - DAY_MS) / 1_000) as usize;
    assert_limits(|seconds| format!("\"0:0:{seconds}\""), "invalid", &lines.map(|line| (line, last_s)));
}

#[test]
fn numbers_have_a_maximum() {
    let (day, year) = (86_400_000, 366 * 86_400_000);
    let lines = [
        ("policy extension=#ms keys_ttl=3d", day),
        ("policy extensions=#", 100),
        ("policy cooldown=#ms", year),
        ("policy outbox_retention=#ms", year),
        ("policy outbox_hard=9 outbox_soft=#", 9),
        ("policy line=#", LINE_PLACES_MAX as usize),
        ("policy places_per_user=#", USER_INTERESTS_MAX as usize),
        ("policy watches_per_user=#", USER_INTERESTS_MAX as usize),
        ("bootstrap 1 bytes=#", TOKEN_HASH_BYTES),
        ("payouts days=#", PAYOUT_DELAY_DAYS_MAX as usize),
        ("ann: category s1 Box price=1 capacity=#", CAPACITY_MAX as usize),
        ("ann: priced s1 Box price=1 tax=#", 100_000),
    ];
    assert_limits(|number| number.to_string(), "invalid", &lines);
    let minimums = ["policy keys_per_user=#", "policy outbox_soft=0 outbox_hard=#", "policy audit_rows=#"];
    assert_limits(|below| (1 - below).to_string(), "invalid", &minimums.map(|line| (line, 0)));
}

#[test]
fn a_list_of_tickets_has_a_length() {
    for (line, max) in [("bob: order #", ORDER_TICKETS_MAX), ("bob: send #", TRANSFER_TICKETS_MAX)] {
        let (story, with) = (&mut shop(), |count| line.replace('#', &"missing ".repeat(count)));
        assert_rejected(story, &with(max + 1), "too_many_tickets");
        assert!(!run(story, &with(max)).contains("too_many_tickets"), "{line}");
    }
}

#[test]
fn rows_of_one_kind_are_counted() {
    let wait = "ann: category s1 Box# price=1 capacity=0\nbob: wait c#+ 1";
    let join = "org#: signup\norg#: invite \"bob@example.com\" manager\nbob: join_staff org# r#";
    for (lines, max, code) in [
        ("ann: api_key key# read", API_KEYS_PER_USER_MAX, "too_many_api_keys"),
        ("service_key payments key#", SERVICE_KEYS_MAX, "too_many_service_keys"),
        (r#"webhook "https://example.com/#" secret=0123456789abcdef"#, WEBHOOKS_MAX, "too_many_webhooks"),
        (
            r#"ann: own_webhook "https://example.com/#" secret=0123456789abcdef"#,
            WEBHOOKS_PER_ORGANISER_MAX,
            "too_many_webhooks",
        ),
        ("ann: category s1 Box# price=1", CATEGORIES_PER_SHOW_MAX - 1, "too_many_categories"),
        ("ann: change_show s1 name=Gala#", NAMES_PER_SHOW_MAX, "too_many_names"),
        (
            r##"ann: invite "staff#@example.com" manager"##,
            ORGANISER_EMAILS_PER_DAY_MAX as usize,
            "too_many_invitations",
        ),
        (
            "ann: create_show Gig city=Town#\nann: category s#+ Box price=1 capacity=1\nann: publish s#+",
            99,
            "show_exists",
        ),
        (join, MEMBERSHIPS_MAX as usize, "too_many_organisers"),
        (wait, WAITING_LISTS_PER_USER_MAX, "too_many_places"),
        ("bob: send t2\nbob: take_back x#", OFFERS_PER_TICKET_MAX as usize, "too_many_offers"),
        (
            "refund_lines o1 amount=\"0.01\"\npayments: result p1 f# done",
            REFUNDS_PER_ORDER_MAX as usize,
            "too_many_refunds",
        ),
    ] {
        let story = &mut shop();
        let nth = |number: usize| lines.replace("#+", &(number + 1).to_string()).replace('#', &number.to_string());
        (1..=max).for_each(|number| assert_accepted(story, &nth(number)));
        // The lines after a rejected one would name what it has not made.
        let next = nth(max + 1);
        assert!(next.lines().any(|line| run(story, line).contains(&format!("refused: {code}"))), "{next}");
    }
}

#[test]
fn an_order_has_a_limited_number_of_exchanges() {
    let story = &mut shop();
    assert_accepted(story, "ann: category s1 Pit price=20 capacity=500\nbob: best s1 10 in=c1");
    assert_accepted(story, "bob: pay o2\npayments: authorized p2\npayments: captured p2");
    let exchange = |round: usize, count: usize| {
        let tickets = String::from_iter((0..count).map(|at| format!("t{} ", 3 + round * 10 + at)));
        format!("ann: exchange s1 o2 {tickets} to=s1 for=c{}", 2 - round % 2)
    };
    let rounds = EXCHANGES_PER_ORDER_MAX / 10;
    (0..rounds).for_each(|round| assert_accepted(story, &exchange(round, 10)));
    assert_rejected(story, &exchange(rounds, 1), "too_many");
}

#[test]
fn a_lost_refund_has_a_possible_amount_for_each_line() {
    let story = &mut shop();
    assert_accepted(story, "lineage 1");
    let report = |amounts: &str| format!("payments: lost_refund p1 {amounts}");
    for amounts in ["none", "1 1", &(PRICE_MINOR_MAX + 1).to_string()] {
        assert_rejected(story, &report(amounts), "invalid");
    }
    assert_accepted(story, &report(&PRICE_MINOR_MAX.to_string()));
}

#[test]
fn a_charge_has_a_limited_number_of_refunds() {
    for command in ["report", "movements"] {
        let report = |numbers: RangeInclusive<usize>| {
            format!("payments: {command} p1 {}", String::from_iter(numbers.map(|it| format!("\"re_{it} 1 done\" "))))
        };
        let (story, max) = (&mut shop(), REFUNDS_PER_CHARGE_MAX);
        assert_rejected(story, &report(0..=max), "too_many_refunds");
        assert_accepted(story, &report(1..=max));
        assert_rejected(story, &report(0..=0), "too_many_refunds");

        // A refund that is still owed counts too.
        let story = &mut shop();
        assert_accepted(story, "refund_lines o1 amount=1");
        assert_rejected(story, &report(1..=max), "too_many_refunds");
        assert_accepted(story, &report(2..=max));
    }
}

#[test]
fn open_transfers_are_counted_also_when_a_guest_joins_an_account() {
    let story = &mut shop();
    assert_accepted(story, "ann: category s1 Free price=0 capacity=99\nbob: verify\nnobody: verified bob r1");
    let offer = |who: &str, number: usize| {
        let (order, ticket) = (number + 1, number + 2);
        format!(
            "{who}: best s1 1 in=c2\n{who}: order_email o{order} \"bob@example.com\"\n{who}: confirm o{order}\n{who}: send t{ticket}"
        )
    };
    let own = |number| offer("bob", number).lines().filter(|line| !line.contains('@')).collect::<Vec<_>>().join("\n");
    (1..=OFFERS_PER_USER_MAX).for_each(|number| assert_accepted(story, &own(number)));
    assert_rejected(story, "bob: send t2", "too_many_offers");
    assert_accepted(story, &format!("gus: guest\n{}", offer("gus", OFFERS_PER_USER_MAX + 1)));
    assert!(run(story, "bob: collect").contains("unchanged"));
    assert!(!run(story, "bob: take_back x1\nbob: collect").contains("unchanged"));
}

#[test]
fn a_guests_session_forgets_its_oldest_companion() {
    let story = &mut shop();
    assert_accepted(story, "ann: category s1 Free price=0 capacity=99\ngus: guest");
    for order in 2..COMPANIONS_MAX + 4 {
        let address = format!("gus: order_email o{order} \"friend{order}@example.com\"");
        assert_accepted(story, &format!("gus: best s1 1 in=c2\n{address}"));
        let buyer = if order == 2 { "gus".into() } else { format!("gus_as_buyer{}", order - 2) };
        assert_accepted(story, &format!("{buyer}: confirm o{order}"));
    }
    assert!(run(story, "show gus").contains(&format!("companions {COMPANIONS_MAX}\n")));
}

#[test]
fn the_oldest_key_of_a_node_makes_room() {
    let story = &mut shop();
    (0..=NODE_KEYS_MAX).for_each(|number| assert_accepted(story, &format!("advance 1s\nnode_key key{number}")));
    assert_rejected(story, "retire_key key0", "key_not_found");
    assert_accepted(story, "retire_key key1");
}

#[test]
fn an_expired_invitation_makes_room() {
    let story = &mut shop();
    let invite = |number| format!("ann: invite \"staff{number}@example.com\" manager");
    (0..STAFF_MAX).for_each(|number| assert_accepted(story, &format!("advance 30m\n{}", invite(number))));
    let left_ms = INVITATION_TTL_MS - u64::from(STAFF_MAX - 1) * 30 * 60_000;
    assert_rejected(story, &format!("advance {}ms\n{}", left_ms - 1, invite(STAFF_MAX)), "too_many_staff");
    assert_accepted(story, &format!("advance 1ms\n{}", invite(STAFF_MAX)));
    assert_rejected(story, "ann: remove_staff r1", "invitation_not_found");
}

#[test]
fn only_the_name_in_an_order_for_a_past_show_makes_room() {
    let story = &mut shop();
    assert_accepted(
        story,
        r#"version newest
policy cooldown_after=0
ann: create_show "Soon" starts="20:00:00"
ann: category s2 "Floor" price=0 capacity=1
ann: publish s2
ann: create_show "Free" starts="2400:00:00" limit=1000
ann: category s3 "Floor" price=0 capacity=1000
ann: publish s3
bob: buyer_name o1 Bob"#,
    );
    let buy = |story: &mut Story<MemoryStore>, show: &str, order: usize| {
        assert_accepted(story, &format!("bob: best {show} 1\nbob: confirm o{order}\nbob: buyer_name o{order} Bob"));
        story.state().store().range(Table::BuyerNames, &[], None, Order::Ascending, usize::MAX).unwrap()
    };
    buy(story, "s2", 2);
    let names = (3..=NAMED_ORDERS_PER_USER_MAX + 1).map(|order| buy(story, "s3", order)).last().unwrap();
    assert_eq!(names.len(), NAMED_ORDERS_PER_USER_MAX + 1);

    assert_accepted(story, "advance 24h");
    let later = buy(story, "s3", NAMED_ORDERS_PER_USER_MAX + 2);
    assert_eq!((later.len(), &later[0], &later[1]), (names.len(), &names[0], &names[2]));
    assert_accepted(story, "bob: erase bob");
    assert_eq!(story.state().store().range(Table::BuyerNames, &[], None, Order::Ascending, 1).unwrap(), []);
}
