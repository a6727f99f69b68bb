//! `PutCategoryOnDates`: creates or changes a category on all coming dates of a production, or on none. By its
//! organiser. Since version 7 of the cluster.
//!
//! - The category of another date is the one with the same name before the change, or else after it. A date without
//!   one gets a new category only if the named show does.
//! - `other_dates.rs` has what they get. At version 7, and for a change that `overwrites`, that is the whole category,
//!   but the capacity only if it changes.
//! - A new slot has the same time on the clock on all dates. A date that starts after it does not get it.
//!
//! Story: "all coming dates change or none".

use std::collections::BTreeMap;

use super::create_show::own_show;
use super::other_dates::OtherDate;
use super::put_category::{CategoryPut, check, write};
use crate::command::{Dates, PricedCategory};
use crate::entities::{Category, Shift};
use crate::entry::shows::productions::on_date;
use crate::entry::{Caller, Decided, Entry};
use crate::id::{CategoryId, ShowId};
use crate::outcome::Refusal;
use crate::storage::store::Write;
use crate::version::Feature;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    show_id: ShowId,
    id: Option<CategoryId>,
    priced: &PricedCategory,
    dates: Dates,
    later_starts: Option<&BTreeMap<ShowId, i16>>,
) -> Decided {
    let show = own_show(entry, caller, show_id)?;
    let own = check(entry, caller, show_id, id, &priced.new, Some(priced))?;
    let old = id.map(|id| entry.category_required(id).cloned()).transpose()?;
    let keeps_capacity = old.as_ref().is_some_and(|old| old.capacity() == priced.new.capacity);
    let (mut puts, mut kept) = (Vec::new(), Vec::new());
    for (other_id, other) in entry.other_dates(show_id, &show, dates != Dates::One)? {
        let by_old_name = old.as_ref().map(|old| entry.category_named(&other, &old.name)).transpose()?.flatten();
        let namesake = by_old_name.or(entry.category_named(&other, &priced.new.name)?);
        let theirs = namesake.map(|id| entry.category_required(id).cloned()).transpose()?;
        let mut target = OtherDate::new(&show, &other, entry.state.meta.version);
        let copy = match (&old, &own, theirs) {
            (Some(_), _, None) => None,
            (.., theirs) if !entry.has(Feature::DateChanges) || dates == Dates::Overwritten => {
                let mut copy = priced.clone().moved(show.shifts_to(&other).0, Shift::default());
                if let Some(theirs) = theirs.as_ref().filter(|_| dates == Dates::Overwritten) {
                    keep_meanings(&mut copy, theirs);
                }
                copy.new.capacity = theirs.filter(|_| keeps_capacity).map_or(copy.new.capacity, |it| it.capacity());
                Some(copy)
            }
            (None, _, None) => {
                target.new_category(priced, later_starts.and_then(|all| all.get(&other_id).copied()).unwrap_or(0))
            }
            (Some(old), CategoryPut::Change(_, new), Some(theirs)) => Some(target.category(old, new, &theirs)),
            (_, own, Some(_)) => {
                target.has_kept = matches!(own, CategoryPut::Create(_));
                None
            }
        };
        kept.extend(target.has_kept.then_some(other_id));
        let Some(copy) = copy else { continue };
        let checked = match other.currency == show.currency {
            true => check(entry, caller, other_id, namesake, &copy.new, Some(&copy)),
            false => Err(Refusal::CurrenciesDiffer.into()),
        };
        puts.push(on_date(other_id, &other, checked)?);
    }
    let reply = write(entry, own)?;
    puts.into_iter().try_for_each(|put| write(entry, put).map(drop))?;
    Ok(reply.with_kept(kept))
}

/// Lets the prices of an overwritten category keep their tagged fields, which version 7 did not have.
fn keep_meanings(copy: &mut PricedCategory, own: &Category) {
    for ((name, _), terms) in copy.new.prices.iter().zip(&mut copy.terms) {
        if let Some(price) = own.named_price(terms.previous_name.as_deref().unwrap_or(name)) {
            terms.rules.tagged = price.rules.tagged.clone();
        }
    }
}
