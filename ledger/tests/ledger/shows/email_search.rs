//! The search by a part of an email address, compared with a scan of the addresses.

use holdfast_ledger::command::{Actor, Command};
use holdfast_ledger::id::UserId;
use holdfast_ledger::limits::{EMAILS_INDEXED_PER_ENTRY_MAX, PAGE_SCAN_MAX};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query::{self, Cursor, EmailPart, Page};
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::{Feature, Versions};

use super::{Shop, signed_in};
use crate::hash_store::rows;

fn search(part: &str) -> EmailPart<'_> {
    EmailPart { part, shown: |address| address.replace("xn--mller-kva", "müller") }
}

/// Returns the rows of all pages, and the number of pages.
fn all<T>(page: impl Fn(Option<&Cursor>) -> Page<T>) -> (Vec<T>, usize) {
    let (mut rows, mut after) = (Vec::new(), None);
    for pages in 1.. {
        let Page { rows: more, next } = page(after.as_ref());
        rows.extend(more);
        let Some(next) = next else { return (rows, pages) };
        after = Some(next.to_string().parse().expect("a cursor survives its URL"));
    }
    unreachable!("a list ends")
}

impl Shop {
    fn user_at(&mut self, email: &str) -> Actor {
        let (email, password_hash, agent) = (email.into(), "$argon2id$".into(), String::new());
        signed_in(&self.must(&Actor::Anonymous, Command::SignUp { email, password_hash, agent }))
    }

    fn guest_at(&mut self, email: &str) -> Actor {
        let guest = signed_in(&self.must(&Actor::Anonymous, Command::BeginGuest { agent: String::new() }));
        self.must(&guest, Command::SetGuestEmail { email: email.into() });
        guest
    }

    /// Returns the sorted addresses that a search finds, and the number of its pages.
    fn addresses(&self, part: &str, limit: usize) -> (Vec<String>, usize) {
        let (found, pages) = all(|after| query::users_by_email_part(&self.state, search(part), after, limit).unwrap());
        let mut addresses: Vec<String> = found.into_iter().map(|(.., personal)| personal.email).collect();
        addresses.sort();
        (addresses, pages)
    }
}

fn id_of(actor: &Actor) -> UserId {
    actor.user().expect("a user")
}

#[test]
fn every_part_finds_exactly_the_addresses_that_have_it() {
    let mut addresses = [
        "Anna.Banana@example.com",
        "aaaaaaaaaaaaaaaaaaaaa+a_b@aaaa.example",
        "bo@example.com",
        "example@Example.com",
        "hannah@xn--mller-kva.example",
        "johanna@xn--mller-kva.example",
        "müller@example.org",
        "zoë.anna@annals.example",
    ];
    addresses.sort_unstable();
    let [unindexed, dense, sparse] =
        [Feature::EmailIndex, Feature::SparseEmailIndex, Feature::SharedDomains].map(|feature| feature.since() - 1);
    let newest = Versions::SHIPPED.max;
    for (version, is_raised) in [(unindexed, false), (dense, false), (sparse, false), (sparse, true), (newest, false)] {
        let mut shop = Shop::at(version);
        shop.must(&Actor::System, Command::EraseUser { user: id_of(&shop.seller) });
        for (number, address) in addresses.into_iter().enumerate() {
            if is_raised && number == 2 {
                shop.must(&Actor::System, Command::RaiseVersion { to: newest, certificate: None });
            }
            shop.user_at(address);
        }
        shop.check();
        let forms = |address: &str| [address.to_lowercase(), (search("").shown)(address).to_lowercase()];
        for form in addresses.iter().flat_map(|address| forms(address)) {
            let characters: Vec<char> = form.chars().collect();
            for part in (1..=characters.len()).flat_map(|length| characters.windows(length)) {
                let part = String::from_iter(part);
                let has_part = |address: &&str| forms(address).iter().any(|form| form.contains(&part));
                let expected: Vec<&str> = addresses.into_iter().filter(has_part).collect();
                assert_eq!(shop.addresses(&part.to_uppercase(), 1).0, expected, "{part} at version {version}");
            }
        }
    }
}

#[test]
fn a_rare_part_takes_one_page_among_more_users_than_a_page_scans() {
    let mut shop = Shop::at(Versions::SHIPPED.max);
    shop.guest_at("ada.lovelace@example.com");
    for number in 0..=PAGE_SCAN_MAX {
        shop.user_at(&format!("u{number}@x.io"));
    }
    assert_eq!(shop.addresses("velac", 50), (vec!["ada.lovelace@example.com".to_string()], 1));
}

#[test]
fn a_change_or_an_erasure_leaves_nothing_of_the_address() {
    let mut shop = Shop::at(Feature::SparseEmailIndex.since() - 1);
    let account = shop.user_at("quokka@example.com");
    shop.must(&Actor::System, Command::RaiseVersion { to: Versions::SHIPPED.max, certificate: None });
    let guest = shop.guest_at("quokka@example.org");
    let rows_of = |user: &Actor| {
        let is_own = |key: &[u8]| key.ends_with(id_of(user).as_bytes());
        rows(shop.state.store())
            .iter()
            .filter(|(table, key, _)| *table == Table::UsersByEmailPart && is_own(key))
            .count()
    };
    assert_eq!([rows_of(&account), rows_of(&guest)], [16, 3]);
    assert_eq!(shop.addresses("uokka", 1).0.len(), 2);
    shop.check();
    shop.must(&account, Command::ChangeEmail { email: "wombat@example.com".into() });
    shop.must(&guest, Command::SetGuestEmail { email: "wombat@example.org".into() });
    assert_eq!((shop.addresses("quokka", 50).0.len(), shop.addresses("ombat", 50).0.len()), (0, 2));
    for user in [id_of(&account), id_of(&guest), id_of(&shop.seller)] {
        shop.must(&Actor::System, Command::EraseUser { user });
    }
    let tables = [Table::UsersByEmailPart, Table::DomainsByPart];
    assert!(rows(shop.state.store()).iter().all(|(table, ..)| !tables.contains(table)));
}

#[test]
fn a_domain_is_found_until_its_last_address_leaves() {
    let mut shop = Shop::at(Versions::SHIPPED.max);
    let users = ["ann@wombat.example", "bo@wombat.example"].map(|address| shop.user_at(address));
    for (user, left) in users.iter().zip([1, 0]) {
        shop.must(user, Command::ChangeEmail { email: format!("moved{left}@quokka.example") });
        shop.check();
        assert_eq!(["ombat", "uokka"].map(|part| shop.addresses(part, 1).0.len()), [left, 2 - left]);
    }
}

#[test]
fn older_users_are_found_while_and_after_the_sweep_indexes_them() {
    let mut shop = Shop::at(Feature::EmailIndex.since() - 1);
    let count = 4 * EMAILS_INDEXED_PER_ENTRY_MAX;
    let users: Vec<Actor> = (0..count).map(|number| shop.user_at(&format!("old{number}@example.com"))).collect();
    shop.must(&Actor::System, Command::RaiseVersion { to: Versions::SHIPPED.max, certificate: None });
    shop.must(&users[0], Command::ChangeEmail { email: "first@example.com".into() });
    shop.must(&users[count - 1], Command::ChangeEmail { email: "last@example.com".into() });
    assert!(shop.state.has_due());
    while shop.state.has_due() {
        shop.check();
        assert_eq!((shop.addresses("old", 100).0.len(), shop.addresses("st@", 100).0.len()), (count - 2, 2));
        shop.must(&Actor::System, Command::Tick);
    }
    shop.check();
    assert_eq!((shop.addresses("old", 100).0.len(), shop.addresses("st@", 100).0.len()), (count - 2, 2));
}

#[test]
fn the_orders_of_all_matching_users_are_found_once() {
    let mut shop = Shop::with_show(8, 100);
    let buyers =
        [shop.user_at("ann.lee@example.com"), shop.guest_at("lee@example.org"), shop.user_at("bo@example.com")];
    shop.user_at("leeloo@example.com");
    let mut expected = Vec::new();
    for buyer in [0, 0, 0, 1, 2] {
        let party = shop.party(shop.standing, 1);
        let Reply::Order { order, .. } = shop.must(&buyers[buyer], Command::PlaceBestOrder(party)) else { panic!() };
        expected.extend((buyer < 2).then_some(order));
    }
    for limit in [1, 2, 100] {
        let (found, _) = all(|after| query::orders_by_email_part(&shop.state, search("lee"), after, limit).unwrap());
        let mut found: Vec<_> = found.into_iter().map(|(id, _)| id).collect();
        found.sort();
        assert_eq!(found, expected);
    }
}
