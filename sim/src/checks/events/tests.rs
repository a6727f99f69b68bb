//! Each check of events notices the evidence that breaks its promise.

use super::*;
use crate::checks::evidence::{EventEvidence, SentEmail, Stage, Subject};
use crate::checks::judge;

fn row(seq: u64, kind: &str, entity: &str, version: u64, detail: &str) -> Row {
    let (kind, entity, detail) = (kind.into(), entity.into(), detail.into());
    let (id, user) = (format!("c:1:{seq}"), "ua".into());
    Row { seq, index: seq, time_ms: 1_000 + seq, id, kind, entity, version, user, detail, subject: Subject::Other }
}

fn heard(row: &Row) -> HeardEvent {
    let Row { seq, id, kind, entity, version, .. } = row.clone();
    HeardEvent { id, seq, kind, entity, version, body: format!("body {seq}") }
}

fn mail(name: &str) -> SentEmail {
    SentEmail { name: name.into(), reader: "a@example.com".into(), text: format!("text of {name}") }
}

/// Returns evidence with a ticket that was locked until the lock expired.
fn good() -> Evidence {
    let rows = vec![
        row(1, "user:created", "ua", 0, ""),
        row(2, "ticket:created", "t1", 0, ""),
        row(3, "ticket:updated", "t1", 1, "price"),
        row(4, "order:created", "o1", 0, ""),
        row(5, "ticket:updated", "t1", 2, ""),
        row(6, "order:cancelled", "o1", 1, "expired"),
        row(7, BESIDE, "o1", 1, ""),
        row(8, "ticket:updated", "t1", 3, ""),
    ];
    let ticket = CopiedTicket { version: 3, price_minor: 500, status: "available".into() };
    let events = EventEvidence {
        at_rest: true,
        absent: Vec::new(),
        archived: Vec::new(),
        lost: Vec::new(),
        lineage: 1,
        earlier: BTreeSet::new(),
        gone: 0,
        first_kept: None,
        dead_letters: Vec::new(),
        copy_lineage: 1,
        stream: rows.iter().map(|row| (row.seq, heard(row))).collect(),
        heard: rows.iter().map(heard).collect(),
        mails: vec![mail("locked.o1.0"), mail("expired.o1.1"), mail("locked.o1.0"), mail("price-changed.t1.1.ub")],
        addresses: BTreeMap::from([("ua".into(), "a@example.com".into())]),
        copy: BTreeMap::from([("t1".into(), ticket.clone())]),
        tickets: BTreeMap::from([("t1".into(), ticket)]),
        rows,
    };
    Evidence { events, ..Evidence::default() }
}

/// Returns the names of the checks that fail after a change of the evidence.
fn objections(change: impl FnOnce(&mut EventEvidence)) -> Vec<String> {
    let mut evidence = good();
    change(&mut evidence.events);
    let mut names: Vec<String> = judge(&evidence).iter().map(|finding| finding.source().to_string()).collect();
    names.dedup();
    names
}

#[test]
fn a_complete_run_passes() {
    assert_eq!(judge(&good()), []);
}

#[test]
fn events_in_flight_are_not_missing() {
    let halted = |seen: &mut EventEvidence| {
        seen.at_rest = false;
        seen.stream.truncate(5);
        seen.heard.truncate(4);
        seen.mails.truncate(1);
        seen.copy.clear();
    };
    assert_eq!(objections(halted), Vec::<String>::new());
}

#[test]
fn a_list_with_a_gap_is_seen() {
    assert!(objections(|seen| _ = seen.rows.remove(4)).contains(&"events".into()));
    assert!(objections(|seen| seen.rows[4].version = 1).contains(&"events".into()));
    assert!(objections(|seen| seen.rows.swap(5, 6)).contains(&"events".into()));
}

#[test]
fn a_changed_event_is_noticed() {
    assert_eq!(objections(|seen| seen.archived = seen.rows.clone()), Vec::<String>::new());
    let another = |seen: &mut EventEvidence| {
        seen.archived = seen.rows.clone();
        seen.archived[3].entity = "o2".into();
    };
    assert_eq!(objections(another), ["events"]);
}

#[test]
fn a_change_without_an_event_is_seen() {
    let silent = |seen: &mut EventEvidence| {
        seen.tickets.get_mut("t1").unwrap().version = 4;
        seen.copy.get_mut("t1").unwrap().version = 4;
    };
    assert_eq!(objections(silent), ["events"]);
}

#[test]
fn a_stream_with_a_gap_a_double_or_another_order_is_seen() {
    assert_eq!(objections(|seen| _ = seen.stream.remove(3)), ["stream"]);
    assert_eq!(objections(|seen| _ = seen.stream.pop()), ["stream"]);
    assert_eq!(objections(|seen| seen.stream[4].1 = seen.stream[3].1.clone()), ["stream"]);
    let swapped = |seen: &mut EventEvidence| {
        let first = seen.stream[3].1.clone();
        seen.stream[3].1 = std::mem::replace(&mut seen.stream[4].1, first);
    };
    assert_eq!(objections(swapped), ["stream"]);
}

#[test]
fn a_foreign_message_is_noticed() {
    let ahead = |seen: &mut EventEvidence| {
        let made_up = row(9, "ticket:updated", "t1", 4, "");
        seen.stream.push((9, heard(&made_up)));
    };
    assert_eq!(objections(ahead), ["stream"]);
}

#[test]
fn invented_events_are_seen_after_retention() {
    let ghost = |seen: &mut EventEvidence| seen.heard.push(heard(&row(9, "order:created", "o2", 0, "")));
    assert_eq!(objections(ghost), ["listeners"]);
}

#[test]
fn one_event_in_two_wordings_or_under_two_ids_is_seen() {
    let reworded = |seen: &mut EventEvidence| {
        let other = HeardEvent { body: "another".into(), ..seen.heard[3].clone() };
        seen.heard.push(other);
    };
    assert_eq!(objections(reworded), ["listeners"]);
    let renamed = |seen: &mut EventEvidence| {
        let other = HeardEvent { id: "c:1:90".into(), ..seen.heard[3].clone() };
        seen.heard.push(other);
    };
    assert_eq!(objections(renamed), ["listeners"]);
}

#[test]
fn an_event_without_a_listener_is_noticed() {
    assert_eq!(objections(|seen| _ = seen.heard.remove(2)), ["listeners"]);
}

#[test]
fn a_stream_is_empty_only_until_the_first_event_after_a_restore() {
    let findings = |lineage| {
        let mut evidence = good();
        (evidence.events.stream, evidence.events.lineage) = (Vec::new(), lineage);
        stream(&evidence).len()
    };
    assert_eq!([1, 2].map(findings), [1, 0]);
}

#[test]
fn events_that_a_broker_lost_for_good_may_be_missing() {
    let lost = |gone: u64| {
        move |seen: &mut EventEvidence| {
            seen.gone = gone;
            seen.stream.drain(..4);
            seen.heard.drain(..4);
            seen.mails.remove(0);
        }
    };
    assert_eq!(objections(lost(4)), Vec::<String>::new());
    assert_eq!(objections(lost(3)), ["listeners"]);
}

#[test]
fn a_restored_ledger_owes_the_emails_of_the_events_in_its_outbox() {
    let unsent = |first_kept| {
        let mut evidence = good();
        (evidence.events.lineage, evidence.events.first_kept) = (2, Some(first_kept));
        evidence.events.mails.remove(1);
        mails(&evidence).len()
    };
    assert_eq!([6, 7].map(unsent), [1, 0]);
}

#[test]
fn a_dead_letter_is_seen() {
    assert_eq!(objections(|seen| seen.dead_letters.push("notifications has given up".into())), ["dead letters"]);
}

#[test]
fn wrong_emails_are_seen() {
    assert_eq!(objections(|seen| _ = seen.mails.remove(1)), ["mails"]);
    assert_eq!(objections(|seen| seen.mails.push(mail("confirmed.o1.1"))), ["mails"]);
    assert_eq!(objections(|seen| seen.mails[1].reader = "b@example.com".into()), ["mails"]);
    let again = |seen: &mut EventEvidence| {
        seen.mails.push(SentEmail { text: "other words".into(), ..mail("expired.o1.1") });
    };
    assert_eq!(objections(again), ["mails"]);
    assert_eq!(objections(|seen| seen.mails.push(mail("locked.o1.0"))), Vec::<String>::new());
}

/// Returns whether the emails are right after these further events.
fn are_right(rows: &[Row], sent: &[SentEmail]) -> bool {
    let mut evidence = good();
    evidence.events.addresses.insert("ub".into(), "b@example.com".into());
    evidence.events.rows.extend_from_slice(rows);
    evidence.events.mails.extend_from_slice(sent);
    mails(&evidence).is_empty()
}

#[test]
fn a_hold_gets_no_email_before_its_confirmation() {
    let mut evidence = good();
    evidence.venue.holds.insert("o1".into());
    for (at, stage) in [(3, Stage::Locked), (5, Stage::Released)] {
        let subject = Subject::Order { tickets: Vec::new(), prices_minor: Vec::new(), stage, refunded_minor: 0 };
        evidence.events.rows[at].subject = subject;
    }
    for (sent, findings) in [(None, 0), (Some("locked.o1.0"), 1), (Some("expired.o1.1"), 1)] {
        evidence.events.mails = sent.map(mail).into_iter().collect();
        assert_eq!(mails(&evidence).len(), findings, "{sent:?}");
    }
}

#[test]
fn a_transfer_needs_an_email_to_each_side() {
    let subject = Subject::Transfer { tickets: vec!["t1".into()], issues: vec![1], recipient: "ub".into() };
    let accepted = [Row { subject, ..row(9, "transfer:accepted", "x", 1, "") }];
    let to_recipient = SentEmail { reader: "b@example.com".into(), ..mail("transfer-received.x.1") };
    assert!(are_right(&accepted, &[mail("transfer-accepted.x.1"), to_recipient.clone()]));
    assert!(!are_right(&accepted, &[to_recipient]));
    assert!(
        !are_right(&accepted, &[mail("transfer-accepted.x.1"), mail("transfer-received.x.1")]),
        "the sender got it"
    );
}

#[test]
fn only_a_later_change_excuses_the_email_about_a_move() {
    let notice = |kind| Row { subject: Subject::Notice { show: "s".into() }, ..row(9, "notice:created", "n", 0, kind) };
    assert!(are_right(&[notice("move")], &[mail("show-moved.n.0")]));
    assert!(!are_right(&[notice("move")], &[]));
    assert!(are_right(&[notice("move"), row(10, "show:cancelled", "s", 2, "")], &[]));
    assert!(!are_right(&[notice("move"), row(10, "show:cancelled", "other", 2, "")], &[]));
    assert!(!are_right(&[notice("cancellation")], &[]));
}

#[test]
fn banned_users_need_no_email() {
    let banned = |seen: &mut EventEvidence| {
        seen.mails.remove(1);
        let row = row(9, "user:banned", "ua", 1, "");
        seen.stream.push((9, heard(&row)));
        seen.heard.push(heard(&row));
        seen.rows.push(row);
    };
    assert_eq!(objections(banned), Vec::<String>::new());
}

#[test]
fn purchases_by_banned_users_are_seen() {
    let tell = |seen: &mut EventEvidence, rows: &[Row]| {
        for row in rows {
            let seq = seen.rows.len() as u64 + 1;
            let row = Row { seq, id: format!("c:1:{seq}"), ..row.clone() };
            seen.stream.push((seq, heard(&row)));
            seen.heard.push(heard(&row));
            let names =
                emails::required(&row).into_iter().map(|(it, _)| format!("{it}.{}.{}", row.entity, row.version));
            seen.mails.extend(names.map(|name| mail(&name)));
            seen.rows.push(row);
        }
    };
    let (ban, lift) = (row(9, "user:banned", "ua", 1, "banned"), row(10, "user:updated", "ua", 2, ""));
    let order = row(11, "order:created", "o2", 0, "");
    assert_eq!(objections(|seen| tell(seen, &[ban.clone(), lift.clone(), order.clone()])), Vec::<String>::new());
    assert_eq!(objections(|seen| tell(seen, &[ban.clone(), order.clone()])), ["bans"]);
    let renamed = Row { detail: "banned".into(), ..lift };
    assert_eq!(objections(|seen| tell(seen, &[ban, renamed, order])), ["bans"]);
}

#[test]
fn a_wrong_copy_of_the_tickets_is_seen() {
    assert_eq!(objections(|seen| seen.copy.clear()), ["mirror"]);
    assert_eq!(objections(|seen| seen.copy.get_mut("t1").unwrap().version = 2), ["mirror"]);
    assert_eq!(objections(|seen| seen.copy.get_mut("t1").unwrap().price_minor = 501), ["mirror"]);
    assert_eq!(objections(|seen| seen.copy.get_mut("t1").unwrap().version = 4), ["mirror"]);
}
