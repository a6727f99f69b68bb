//! The door of a stadium.

use holdfast_ledger::command::{Actor, Command, OfflineScan, Scanner};
use holdfast_ledger::entities::{Door, GateSecret};
use holdfast_ledger::invariants::check_invariants;
use holdfast_ledger::limits::{CONFLICTS_PER_DOOR_MAX, GATES_PER_DOOR_MAX, SCANS_PER_UPLOAD_MAX};
use holdfast_ledger::outcome::{Bound, Refusal, Reply};
use holdfast_ledger::query::{self, DoorGuest};
use holdfast_ledger::state::State;
use holdfast_ledger::storage::store::{Order, Read, Write};
use holdfast_ledger::storage::tables::Table;

use super::{Shop, signed_in};

impl Shop {
    fn door(&self) -> Door {
        Door { show: self.show, seller: self.seller.user().expect("a user") }
    }

    /// Lets each of the numbered fans take ten free standing tickets.
    fn fill(&mut self, fans: std::ops::Range<u32>) {
        let sign_up = |fan| {
            let (email, password_hash) = (format!("fan.{fan}.smith@example.com"), "$argon2id$".into());
            (Actor::Anonymous, Command::SignUp { email, password_hash, agent: String::new() })
        };
        let fans = self.apply(fans.map(sign_up).collect());
        let fans: Vec<Actor> = fans.iter().map(|fan| signed_in(fan.as_ref().expect("an account"))).collect();
        let mut party = self.party(self.standing, 10);
        party.price_names = vec!["Free".into(); 10];
        let orders = self.apply(fans.iter().map(|fan| (fan.clone(), Command::PlaceBestOrder(party.clone()))).collect());
        let confirm = |(fan, settled)| match settled {
            Ok(Reply::Order { order, .. }) => (fan, Command::ConfirmOrder { order }),
            other => panic!("{other:?}"),
        };
        assert!(self.apply(fans.into_iter().zip(orders).map(confirm).collect()).iter().all(Result::is_ok));
    }

    /// Returns all guests that a lookup finds, and the number of its pages.
    fn look_up(&self, search: &str) -> (Vec<DoorGuest>, usize) {
        let (mut guests, mut after, mut pages) = (Vec::new(), None, 0);
        let mut search = query::GuestSearch::new(self.door(), search);
        while !search.prepare(&self.state).unwrap() {}
        while pages == 0 || after.is_some() {
            let page = query::guests(&self.state, &search, after.as_ref(), 100).unwrap();
            guests.extend(page.rows);
            (after, pages) = (page.next, pages + 1);
        }
        (guests, pages)
    }
}

#[test]
fn the_last_guest_of_80_000_is_found_and_counted() {
    let mut shop = Shop::with_show(10, 80_000);
    (0..8).for_each(|thousand| shop.fill(thousand * 1_000..(thousand + 1) * 1_000));
    let (guests, pages) = shop.look_up("SMITH .7999.");
    assert_eq!((guests.len(), pages), (10, 1));
    let code = guests[9].code;
    assert_eq!(query::guests_of_order(&shop.state, shop.door(), code.order).unwrap(), guests);
    let scanner = Scanner::Account { show: Some(shop.show), gate: String::new() };
    shop.sell(Command::AdmitIssue { scanner, code, scan: None });
    let show = query::show(&shop.state, shop.show).unwrap().expect("a show");
    let (counts, sold) = query::door_counts(&shop.state, shop.door(), &show).unwrap();
    assert_eq!((counts.admitted, sold), (1, 80_000));
}

#[test]
fn gates_uploads_and_conflicts_are_bounded() {
    let mut shop = Shop::with_show(10, 10);
    shop.fill(0..1);
    let create = Command::CreateGate { show: shop.show, name: "North".into(), secret: GateSecret([7; 16]) };
    let mut gates = shop.apply(vec![(shop.seller.clone(), create); GATES_PER_DOOR_MAX as usize + 1]);
    assert_eq!(gates.pop(), Some(Err(Refusal::TooMany { what: Bound::Gates, max: GATES_PER_DOOR_MAX })));
    let Some(Ok(Reply::Gate { gate })) = gates.pop() else { panic!("no gate") };

    let code = shop.look_up("").0[0].code;
    let upload = |ids: std::ops::Range<u64>| Command::UploadScans {
        scanner: Scanner::Gate(gate),
        scans: ids.map(|id| OfflineScan { id, code, scanned_ms: 0 }).collect(),
    };
    let max = SCANS_PER_UPLOAD_MAX as u64;
    assert_eq!(shop.ask(&Actor::Anonymous, upload(0..max + 1)), Err(Refusal::TooManyTickets { max: max as u32 }));
    let uploads =
        shop.apply((0..102).map(|batch| (Actor::Anonymous, upload(batch * max..(batch + 1) * max))).collect());
    let Some(Ok(Reply::Conflicts(last))) = uploads.last() else { panic!("no upload") };
    assert!(last.iter().all(Option::is_some), "the gate is told of conflicts that are not stored");
    let show = query::show(&shop.state, shop.show).unwrap().expect("a show");
    let (counts, _) = query::door_counts(&shop.state, shop.door(), &show).unwrap();
    assert_eq!((counts.admitted, counts.conflicts), (1, CONFLICTS_PER_DOOR_MAX));
    shop.check();
}

/// A row of each table is deleted behind the ledger's back, and the full scan must name it.
#[test]
fn the_full_scan_recounts_a_door() {
    let mut shop = Shop::with_show(10, 10);
    shop.fill(0..1);
    let create = Command::CreateGate { show: shop.show, name: "North".into(), secret: GateSecret([7; 16]) };
    let Reply::Gate { gate } = shop.sell(create) else { panic!("no gate") };
    let code = shop.look_up("").0[0].code;
    let scans = (1..3).map(|id| OfflineScan { id, code, scanned_ms: 0 }).collect();
    shop.sell(Command::UploadScans { scanner: Scanner::Gate(gate), scans });
    shop.check();
    for (table, named) in [
        (Table::GuestLists, "of GuestLists"),
        (Table::GatesByDoor, "of GatesByDoor"),
        (Table::Admissions, "of Doors"),
        (Table::Conflicts, "of Doors"),
        (Table::LastScans, "a scan counts 0 admissions"),
    ] {
        let mut store = shop.state.store().clone();
        let (key, _) = store.range(table, &[], None, Order::Ascending, 1).unwrap().remove(0);
        store.delete(table, &key).unwrap();
        let violations = check_invariants(&State::open(store).unwrap()).unwrap_err();
        assert!(violations.iter().any(|violation| violation.contains(named)), "{table:?}: {violations:?}");
    }
}
