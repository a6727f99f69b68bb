//! Checks that the searches find the same with their indexes as by passing over all rows.

use std::collections::BTreeSet;

use holdfast_ledger::entities::{Discount, Order, RefundStatus, Show, User};
use holdfast_ledger::id::{OrderId, ShowId, UserId};
use holdfast_ledger::identity::words;
use holdfast_ledger::query::{self, Cursor, OrderSearch, Page, SellerFilter, ShopSearch};
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::storage::tables::Table;

use super::checks::{Checked, ensure};
use super::world::World;

/// Returns the ids on all pages, which are small.
fn all<I, T>(page: impl Fn(Option<&Cursor>, usize) -> Result<Page<(I, T)>, StoreError>) -> Vec<I> {
    let page = |after: Option<&Cursor>| page(after, 3).unwrap();
    let pages = std::iter::successors(Some(page(None)), |last| last.next.as_ref().map(|next| page(Some(next))));
    pages.flat_map(|page| page.rows).map(|(id, _)| id).collect()
}

pub fn check(world: &World) -> Checked {
    check_orders(world)?;
    check_shows(world)?;
    for (key, _) in world.rows::<User>(Table::Users) {
        let organiser = UserId(key.last());
        let found = |text: &str| all(|after, limit| query::discounts(&world.state, organiser, text, after, limit));
        for id in found("") {
            let Discount { name, .. } = query::discount(&world.state, organiser, id).unwrap().unwrap();
            ensure!(words(&name).is_empty() || found(&name).contains(&id), "a search misses the discount {name:?}");
        }
    }
    Ok(())
}

fn check_orders(world: &World) -> Checked {
    let mut texts = Vec::from_iter(world.rows::<String>(Table::BuyerNames).into_iter().map(|(_, name)| name));
    for (_, order) in world.rows::<Order>(Table::Orders) {
        texts.extend(order.lines.into_iter().map(|line| line.title).chain(order.tagged.external_id));
    }
    for word in BTreeSet::from_iter(texts.iter().flat_map(|text| words(text))) {
        let found =
            |search: &ShopSearch| all(|after, limit| query::orders_by_words(&world.state, search, after, limit));
        let mut search = ShopSearch::new(&word);
        let passed = found(&search);
        while !search.prepare(&world.state).unwrap() {}
        ensure!(found(&search) == passed, "a search of the shop for {word:?} misses some of {passed:?}");
    }
    Ok(())
}

fn check_shows(world: &World) -> Checked {
    let state = &world.state;
    for (key, _) in world.rows::<Show>(Table::Shows) {
        let id = ShowId(key.last());
        let Some(show) = query::show(state, id).unwrap() else { continue };
        let Some(organiser) = show.organiser else { continue };
        for word in words(&show.details.name) {
            let Some(shows) = query::shows_with_word(state, &word).unwrap() else { continue };
            let own = (organiser, &SellerFilter::default());
            let found = all(|after, limit| query::shows_of_seller_among(state, own, &shows, after, limit));
            ensure!(found.contains(&id), "a search of its organiser for {word:?} misses show {id}");
        }
        let has_failed = |order: &OrderId| {
            let refunds = query::refunds_of_order(state, *order, &query::order(state, *order).unwrap().unwrap());
            refunds.unwrap().iter().any(|(_, it)| it.status == RefundStatus::Failed && it.concerns(id))
        };
        let failed = |search: &OrderSearch| {
            let orders = all(|after, limit| query::orders_of_show(state, search, after, limit));
            Vec::from_iter(orders.into_iter().filter(has_failed))
        };
        let mut search = OrderSearch::new(id, "");
        let passed = failed(&search);
        search.among_failed_refunds(state, id).unwrap();
        ensure!(failed(&search) == passed, "a search for failed refunds misses some of {passed:?}");
    }
    Ok(())
}
