//! The pages of a search for orders, and its cost as the number of rows that are read. `--nocapture` prints the figures.

use std::cell::Cell;
use std::ops::Range;

use bytes::Bytes;
use holdfast_ledger::command::{
    Command, Import, ImportStock, ImportedOrder, ImportedTicket, Issue, IssueItem, IssueStock, StaffOrder,
};
use holdfast_ledger::entities::{Door, ImportKey, IssueMethod};
use holdfast_ledger::limits::STEP_SCAN_MAX;
use holdfast_ledger::query::{self, Cursor, Dates, EmailPart, GuestSearch, OrderSearch, Page};
use holdfast_ledger::state::State;
use holdfast_ledger::storage::store::{MemoryStore, Order, Read, StoreError};
use holdfast_ledger::storage::tables::Table;

use super::Shop;

const PAGE_ROWS: usize = 50;
/// Each search with the number of orders on its first page.
const SEARCHES: [(&str, usize); 6] =
    [("guest01234", 1), ("anna guest01234", 1), ("fan01234@", 1), ("nobody", 0), ("anna", PAGE_ROWS), ("", PAGE_ROWS)];

/// Counts the rows that are read. A read that finds nothing counts as one.
struct CountingStore<'a> {
    store: &'a MemoryStore,
    rows: Cell<usize>,
}

impl Read for CountingStore<'_> {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        self.rows.set(self.rows.get() + 1);
        self.store.get(table, key)
    }

    fn range(
        &self,
        table: Table,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Result<Vec<(Bytes, Bytes)>, StoreError> {
        let rows = self.store.range(table, from, to, order, limit)?;
        self.rows.set(self.rows.get() + rows.len().max(1));
        Ok(rows)
    }
}

fn prepared<S: Read>(state: &State<S>, dates: impl Into<Dates>, text: &str) -> OrderSearch {
    let mut search = OrderSearch::new(dates, text);
    while !search.prepare(state).expect("a store in memory") {}
    search
}

fn prepared_in_shop<S: Read>(state: &State<S>, text: &str) -> query::ShopSearch {
    let mut search = query::ShopSearch::new(text);
    while !search.prepare(state).expect("a store in memory") {}
    search
}

fn prepared_at_door<S: Read>(state: &State<S>, door: Door, text: &str) -> GuestSearch {
    let mut search = GuestSearch::new(door, text);
    while !search.prepare(state).expect("a store in memory") {}
    search
}

/// Returns the number of rows that all steps find, and the most rows that one of them reads.
fn all_steps<T>(
    state: &State<CountingStore>,
    step: impl Fn(Option<&Cursor>) -> Result<Page<T>, StoreError>,
) -> (usize, usize) {
    let mut found = 0;
    let mut read_max = 0;
    let mut after = None;
    loop {
        state.store().rows.set(0);
        let page = step(after.as_ref()).expect("a store in memory");
        found += page.rows.len();
        read_max = read_max.max(state.store().rows.get());
        after = page.next;
        if after.is_none() {
            return (found, read_max);
        }
    }
}

impl Shop {
    fn issue_to_guests(&mut self, numbers: Range<u32>) {
        for first in numbers.step_by(100) {
            let issue = |number: u32| {
                let item =
                    IssueItem { stock: IssueStock::Best(Some(self.standing)), price_name: None, price_seen: None };
                let (name, email) = (format!("Anna Guest{number:05}"), Some(format!("fan{number:05}@x.io")));
                let issue = Issue { show: self.show, items: vec![item], method: IssueMethod::Cash, name, email };
                (self.seller.clone(), Command::IssueTickets(Box::new(issue)))
            };
            let commands = (first..first + 100).map(issue).collect();
            for settled in self.apply(commands) {
                settled.expect("the ticket is issued");
            }
        }
    }

    /// Returns the rows that each search reads in the show's orders, in the organiser's, in the shop's, and at the door.
    fn rows_read_by_searches(&self) -> [[usize; 4]; SEARCHES.len()] {
        let state = State::open(CountingStore { store: self.state.store(), rows: Cell::new(0) }).expect("a store");
        let door = Door { show: self.show, seller: self.seller.user().expect("a user") };
        SEARCHES.map(|(search, found)| {
            let [of_show, of_all] = [Dates::Show(door.show), Dates::Organiser(door.seller)].map(|dates| {
                state.store().rows.set(0);
                let page = query::orders_of_show(&state, &prepared(&state, dates, search), None, PAGE_ROWS).unwrap();
                assert_eq!(page.rows.len(), found, "{search:?}");
                state.store().rows.take()
            });
            let page = query::orders_by_words(&state, &prepared_in_shop(&state, search), None, PAGE_ROWS).unwrap();
            assert_eq!(page.rows.len(), found, "{search:?}");
            let of_shop = state.store().rows.take();
            let page = query::guests(&state, &prepared_at_door(&state, door, search), None, PAGE_ROWS).unwrap();
            assert_eq!(page.rows.len(), found, "{search:?}");
            [of_show, of_all, of_shop, state.store().rows.get()]
        })
    }
}

#[test]
fn finding_an_order_reads_as_many_rows_among_30_000_as_among_3_000() {
    let mut shop = Shop::with_show(10, 30_000);
    shop.issue_to_guests(0..3_000);
    let among_few = shop.rows_read_by_searches();
    shop.issue_to_guests(3_000..30_000);
    let among_many = shop.rows_read_by_searches();
    for (at, (search, _)) in SEARCHES.iter().enumerate() {
        println!("{search:?} reads {:?} rows among 3,000 orders, and {:?} among 30,000", among_few[at], among_many[at]);
    }
    assert_eq!(among_few, among_many);
}

#[test]
fn an_order_is_found_by_a_part_of_its_domain() {
    let mut shop = Shop::with_show(10, 100);
    shop.issue_to_guests(0..100);
    let page = query::orders_of_show(&shop.state, &prepared(&shop.state, shop.show, ".io"), None, PAGE_ROWS);
    assert_eq!(page.unwrap().rows.len(), PAGE_ROWS);
}

#[test]
fn a_name_with_signs_is_found_as_it_was_entered() {
    let mut shop = Shop::with_show(10, 10);
    let names = ["Müller & Söhne GmbH", "Grundschule am Park - Klasse 4b"];
    for name in names {
        let item = IssueItem { stock: IssueStock::Best(Some(shop.standing)), price_name: None, price_seen: None };
        let issue =
            Issue { show: shop.show, items: vec![item], method: IssueMethod::Cash, name: name.into(), email: None };
        let command = (shop.seller.clone(), Command::IssueTickets(Box::new(issue)));
        shop.apply(vec![command]).remove(0).expect("the ticket is issued");
    }
    for (text, count) in [(names[0], 1), (names[1], 1), ("&", 0)] {
        let in_show = query::orders_of_show(&shop.state, &prepared(&shop.state, shop.show, text), None, PAGE_ROWS);
        let in_shop = query::orders_by_words(&shop.state, &prepared_in_shop(&shop.state, text), None, PAGE_ROWS);
        assert_eq!([in_show, in_shop].map(|page| page.unwrap().rows.len()), [count; 2], "{text}");
    }
}

#[test]
fn the_shops_search_finds_sold_and_held_orders_by_their_show() {
    let mut shop = Shop::with_show(10, 10);
    for method in [Some(IssueMethod::Cash), None] {
        let item = IssueItem { stock: IssueStock::Best(Some(shop.standing)), price_name: None, price_seen: None };
        let order = StaffOrder { show: shop.show, items: vec![item], method, name: "Ada".into(), email: None };
        shop.sell(Command::IssueOrHold { order: Box::new(order), tagged: Default::default() });
    }
    let name = query::show(&shop.state, shop.show).unwrap().expect("the show").details.name;
    let found = query::orders_by_words(&shop.state, &prepared_in_shop(&shop.state, &name), None, PAGE_ROWS);
    assert_eq!(found.unwrap().rows.len(), 2);
}

#[test]
fn the_shops_search_finds_a_seat_as_that_of_its_show_does() {
    let mut shop = Shop::with_show(10, 10);
    shop.sell(Command::AddSeats { show: shop.show, segments: vec![shop.segment(7, 1, None, None)] });
    let item = IssueItem { stock: IssueStock::Best(Some(shop.seated)), price_name: None, price_seen: None };
    let issue =
        Issue { show: shop.show, items: vec![item], method: IssueMethod::Cash, name: "Ada".into(), email: None };
    shop.sell(Command::IssueTickets(Box::new(issue)));
    for (text, count) in [("7/1", 1), ("stall row 7, seat 01", 1), ("7/2", 0), ("Circle 7/1", 0)] {
        let in_show = query::orders_at_seat(&shop.state, shop.show, text).unwrap();
        let in_shop =
            query::orders_by_words(&shop.state, &prepared_in_shop(&shop.state, text), None, PAGE_ROWS).unwrap().rows;
        assert_eq!([in_show.len(), in_shop.len()], [count; 2], "{text}");
    }
}

#[test]
fn the_pages_of_a_search_have_each_order_once() {
    let mut shop = Shop::with_show(10, 100);
    shop.issue_to_guests(0..100);
    let search = prepared(&shop.state, shop.show, "guest0001");
    let page = |after, limit| query::orders_of_show(&shop.state, &search, after, limit).unwrap();
    let (whole, first) = (page(None, PAGE_ROWS), page(None, 6));
    let second = page(first.next.as_ref(), 6);
    assert_eq!((whole.rows.len(), &second.next), (10, &None));
    assert_eq!([first.rows.clone(), second.rows].concat(), whole.rows);
}

#[test]
fn the_pages_of_all_dates_have_sold_and_imported_orders_in_turn() {
    let mut shop = Shop::with_show(10, 1_000);
    for first in [0, 200] {
        shop.issue_to_guests(first..first + 200);
        for batch in [first, first + 60] {
            let order = |number: u32| {
                let key = ImportKey::of_barcode(shop.show, &number.to_string());
                let ticket = ImportedTicket { key, stock: ImportStock::Category(shop.standing), price_minor: 0 };
                ImportedOrder { external_id: None, name: "Anna".into(), email: None, tickets: vec![ticket] }
            };
            let orders = (batch..batch + 60).map(order).collect();
            let import = Box::new(Import { orders, voided: Vec::new(), notify: false });
            shop.sell(Command::ImportOrders { show: shop.show, import, tagged: Default::default() });
        }
    }
    let ids = |dates: Dates, limit| {
        let search = OrderSearch::new(dates, "anna");
        let page = |after: Option<&Cursor>| query::orders_of_show(&shop.state, &search, after, limit).unwrap();
        let pages = std::iter::successors(Some(page(None)), |last| last.next.as_ref().map(|next| page(Some(next))));
        Vec::from_iter(pages.flat_map(|page| page.rows).map(|(id, _)| id))
    };
    let of_show = ids(shop.show.into(), 100);
    assert_eq!(of_show.len(), 640);
    for limit in [7, 100] {
        assert_eq!(ids(shop.seller.user().expect("a user").into(), limit), of_show);
    }
}

#[test]
fn no_step_of_a_search_reads_more_than_a_few_rows_for_each_of_its_keys() {
    let mut shop = Shop::with_show(10, 2_200);
    shop.issue_to_guests(0..2_200);
    let state = State::open(CountingStore { store: shop.state.store(), rows: Cell::new(0) }).expect("a store");
    let door = Door { show: shop.show, seller: shop.seller.user().expect("a user") };
    let orders = |text| {
        let search = prepared(&state, shop.show, text);
        all_steps(&state, |after| query::orders_of_show(&state, &search, after, PAGE_ROWS))
    };
    let guests = |text| {
        let search = prepared_at_door(&state, door, text);
        all_steps(&state, |after| query::guests(&state, &search, after, PAGE_ROWS))
    };
    let addresses = EmailPart { part: "zz", shown: str::to_string };
    let searches = [
        ("a guest", 1, guests("guest02199")),
        ("a guest by a part within their name", 1, guests("uest02199")),
        ("guests by a rare name", 1_000, guests("guest01")),
        ("orders by a rare name", 1_000, orders("guest01")),
        ("orders by a rare address", 1_000, orders("fan01")),
        ("orders by two terms", 0, orders("guest01 fan00")),
        ("orders without an index", 0, orders("王")),
        ("addresses", 0, all_steps(&state, |after| query::users_by_email_part(&state, addresses, after, PAGE_ROWS))),
        ("all orders", 0, all_steps(&state, |after| query::orders(&state, |_| false, after, PAGE_ROWS))),
    ];
    for (name, expected, (found, read_max)) in searches {
        println!("a step of the search for {name} reads at most {read_max} rows");
        assert_eq!(found, expected, "{name}");
        assert!(read_max <= 8 * STEP_SCAN_MAX, "{name}: {read_max}");
    }
}
