//! Checks that no row keeps the name or the address of an erased person.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use bytes::Bytes;
use holdfast_ledger::entities::{Answers, BankAccess, Customer, Personal, Profile, User};
use holdfast_ledger::id::UserId;
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::Feature;

use super::checks::{Checked, ensure};
use super::world::{Key, World};

/// The tables with addresses that somebody else has typed, and that last only while that person's invitation does.
const INVITATIONS: [Table; 2] = [Table::Staff, Table::Transfers];

/// The tables in which a seller's payouts keep their address, because they are the operator's books.
const BOOKS: [Table; 2] = [Table::Balances, Table::Statements];

type Rows = BTreeSet<(Table, Bytes, Bytes)>;

#[derive(Clone, Default)]
pub struct PersonalData {
    /// Every name and address, with the users who ever had it.
    owners: BTreeMap<String, BTreeSet<UserId>>,
    /// The rows after the last entry of a version that could name an erased buyer.
    older_rows: Rc<Rows>,
}

fn all_rows(world: &World) -> impl Iterator<Item = (Table, Bytes, Bytes)> {
    Table::ALL.iter().flat_map(|table| world.raw_rows(*table).into_iter().map(|(key, row)| (*table, key, row)))
}

impl PersonalData {
    pub fn learn(&mut self, world: &World) {
        let mut note = |key: &Key, text: &str| {
            if text.starts_with("lee") || text.contains('@') {
                self.owners.entry(text.into()).or_default().insert(UserId(key.first()));
            }
        };
        world.rows::<Personal>(Table::Personal).iter().for_each(|(key, it)| note(key, &it.email));
        world.rows::<String>(Table::BuyerNames).iter().for_each(|(key, name)| note(key, name));
        for (key, answers) in world.rows::<Answers>(Table::Answers) {
            answers.given.iter().for_each(|answer| note(&key, &answer.value));
        }
        // A receipt keeps its customer when the answers change, and follows its order into an account.
        for (key, customer) in world.rows::<Customer>(Table::ReceiptCustomers) {
            customer.text.split(", ").for_each(|part| note(&key, part));
            customer.tagged.correction.iter().flat_map(|it| &it.lines).for_each(|line| note(&key, &line.value));
        }
        for (key, Profile { details, .. }) in world.rows(Table::Profiles) {
            [details.legal_name, details.address, details.contact_email].iter().for_each(|text| note(&key, text));
        }
        for (key, access) in world.rows::<BankAccess>(Table::BankAccounts) {
            access.account.iter().for_each(|account| note(&key, &account.holder));
        }
        if !world.has(Feature::ErasedNames) {
            self.older_rows = Rc::new(all_rows(world).collect());
        }
    }

    pub fn check(&self, world: &World) -> Checked {
        let users = world.rows::<User>(Table::Users).into_iter().filter(|(_, user)| !user.erased);
        let remaining: BTreeSet<_> = users.map(|(key, _)| UserId(key.last())).collect();
        let erased: Vec<_> = self.owners.iter().filter(|(_, owners)| owners.is_disjoint(&remaining)).collect();
        for (table, key, row) in all_rows(world).filter(|row| !BOOKS.contains(&row.0) && !self.older_rows.contains(row))
        {
            let content = String::from_utf8_lossy(&[key, row].concat()).into_owned();
            let kept = erased.iter().find(|(text, _)| content.contains(*text));
            let is_invitation = INVITATIONS.contains(&table) && !remaining.is_empty();
            ensure!(kept.is_none() || is_invitation, "{table:?} keeps the data of an erased person: {kept:?}");
        }
        Ok(())
    }
}
