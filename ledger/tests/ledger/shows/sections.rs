//! The index of sections follows loose tickets and categories.

use holdfast_ledger::command::{Actor, Command, NewCategory, NewTicket};
use holdfast_ledger::entities::{ShowDetails, TicketDetails};
use holdfast_ledger::id::{ShowId, TicketId};
use holdfast_ledger::limits::{MIGRATED_PER_ENTRY_MAX, PAGE_SCAN_MAX};
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query::{self, ShowFilter};
use holdfast_ledger::version::{Feature, Versions};

use super::{STARTS_MS, Shop, category, dollars, gala};

fn details(name: &str, section: &str) -> TicketDetails {
    let (event_name, section) = (Some(name.to_string()), Some(section.to_string()));
    TicketDetails { event_name, section, starts_ms: Some(STARTS_MS), ..TicketDetails::default() }
}

/// Lists `count` equal tickets, and returns the last.
fn list(shop: &mut Shop, name: &str, section: &str, count: usize) -> TicketId {
    let details = details(name, section);
    let ticket =
        NewTicket { title: "Seat".into(), price: dollars(5), currency: Currency::USD, external_id: None, details };
    let Reply::Tickets(mut created) = shop.sell(Command::CreateTickets(vec![ticket; count])) else { panic!() };
    created.pop().expect("a result").expect("a new ticket").0
}

/// Returns the names of the shows that have the word in a section. They must fit one page.
fn found(shop: &Shop, word: &str, from_ms: u64) -> Vec<String> {
    shop.check();
    let filter = ShowFilter { search: Some(word.into()), from_ms, ..ShowFilter::default() };
    let page = query::shows_by_section(&shop.state, &filter, None, 100).unwrap();
    assert_eq!(page.next, None);
    page.rows.into_iter().map(|(_, show)| show.details.name).collect()
}

fn show_of(shop: &Shop, ticket: TicketId) -> ShowId {
    query::ticket(&shop.state, ticket).unwrap().expect("a ticket").show.expect("a show")
}

#[test]
fn a_section_is_found_until_its_last_ticket_is_withdrawn_or_edited() {
    let mut shop = Shop::at(Versions::SHIPPED.max);
    list(&mut shop, "Cubs", "Pavilion", 1);
    let [first, second] = ["Lóge 101", "LOGE Logen"].map(|section| list(&mut shop, "Cubs", section, 1));
    assert_eq!(found(&shop, "loge", 0), ["Cubs"]);
    assert!(query::has_section(&shop.state, show_of(&shop, first), "101").unwrap());

    shop.sell(Command::WithdrawTicket { ticket: second });
    assert_eq!(found(&shop, "loge", 0), ["Cubs"]);
    shop.sell(Command::WithdrawTicket { ticket: first });
    assert!(found(&shop, "loge", 0).is_empty());
    shop.sell(Command::RelistTicket { ticket: first, price: None });
    assert_eq!(found(&shop, "loge", 0), ["Cubs"]);

    let edit = |name: &str, section: &str| Command::EditTicket {
        ticket: first,
        title: "Seat".into(),
        price: dollars(5),
        version: None,
        details: Some(details(name, section)),
    };
    shop.sell(edit("Mets", "Loge"));
    assert_eq!(found(&shop, "loge", 0), ["Mets"]);
    shop.sell(edit("Mets", "Field"));
    assert_eq!(found(&shop, "field", 0), ["Mets"]);
    assert!(!query::is_section_word(&shop.state, "loge").unwrap());
}

#[test]
fn a_stadium_is_one_row_of_a_search_for_its_section() {
    let mut shop = Shop::at(Versions::SHIPPED.max);
    for _ in 0..=PAGE_SCAN_MAX / 1_000 {
        list(&mut shop, "Cubs", "Loge", 1_000);
    }
    list(&mut shop, "Mets", "Loge", 1);
    list(&mut shop, "Loge Night", "Loge", 1);
    assert_eq!(found(&shop, "loge", 0), ["Cubs", "Mets"], "the third is found by its name");
}

#[test]
fn the_sections_of_migrated_tickets_are_found() {
    let mut shop = Shop::at(Feature::Shows.since() - 1);
    list(&mut shop, "Cubs", "Loge", MIGRATED_PER_ENTRY_MAX + 1);
    list(&mut shop, "Mets", "Loge", 1);
    assert!(!query::is_section_word(&shop.state, "loge").unwrap(), "older versions have no such rows");
    shop.must(&Actor::System, Command::RaiseVersion { to: Feature::Shows.since(), certificate: None });
    assert_eq!(found(&shop, "loge", 0), ["Cubs"]);
    shop.must(&Actor::System, Command::Tick);
    assert_eq!(found(&shop, "loge", 0), ["Cubs", "Mets"]);
}

#[test]
fn a_category_is_found_after_a_new_name_and_a_move() {
    let mut shop = Shop::with_show(8, 10);
    assert_eq!(found(&shop, "floor", 0), ["Gala"]);
    let (show, new) = (shop.show, NewCategory { name: "Loge".into(), ..category(Some(10), 20) });
    shop.sell(Command::PutCategory { show, category: Some(shop.standing), new });
    assert!(found(&shop, "floor", 0).is_empty());

    let starts_ms = STARTS_MS + 86_400_000;
    assert!(found(&shop, "loge", starts_ms).is_empty());
    let details = Box::new(ShowDetails { starts_ms, ..*gala(8) });
    shop.sell(Command::ReviseShow { show, details, version: None });
    assert_eq!(found(&shop, "loge", starts_ms), ["Gala"]);
}
