//! The choice of the best available tickets, as functions of counters and bitmaps. `entry/shows/runs.rs` keeps the index.
//!
//! A *run* is a maximal stretch of free seats in a segment. A party of N takes the best-ranked run of exactly N seats,
//! or of N + 2 and more. Only if there is none does it take a run of N + 1, which leaves a single seat.
//! In a row whose middle is known, it takes the run nearest to the middle among those of equal rank.

use std::cmp::Reverse;

use crate::command::{Party, Preference};
use crate::entities::{Category, CategoryKind, Placement, PriceAccess, Segment, SegmentSeats, Show};
use crate::id::CategoryId;
use crate::limits::{PARTY_MAX, PREFERRED_CATEGORIES_MAX, RUN_CLASSES};
use crate::outcome::{Closed, Field, PriceRefusal, Refusal, Unavailable};

/// The number of following segments among which the rest of a row is looked for.
const ROW_LOOKAHEAD: u32 = 4;

/// A stretch of free seats.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Run {
    pub start: u8,
    pub length: u8,
}

impl Run {
    /// Returns the run's length class, counted from 0.
    pub fn class(&self) -> usize {
        usize::from(self.length).min(RUN_CLASSES) - 1
    }

    /// Returns the first position of the `quantity` seats that are nearest to `best`. They leave no single seat on
    /// either side, if the run allows that. Of two equally near windows, one that leaves even numbers on both sides wins:
    /// most parties are pairs, and they would strand a seat in each odd part.
    pub fn window(&self, quantity: u8, best: i16) -> u8 {
        let spare = self.length - quantity;
        let offsets = (0..=spare).filter(|left| spare == 1 || (*left != 1 && spare - left != 1));
        let distance = |left: u8| distance(self.start + left, quantity, best);
        let odd_parts = |left: u8| left % 2 + (spare - left) % 2;
        self.start
            + offsets
                .min_by_key(|left| (distance(*left), odd_parts(*left)))
                .expect("a party fits at one end of its run")
    }
}

/// Returns how far the centre of a party is from the position `best`, in half seats.
fn distance(first: u8, quantity: u8, best: i16) -> u32 {
    (2 * i32::from(first) + i32::from(quantity) - 1).abs_diff(2 * i32::from(best))
}

/// Returns the runs of a segment's bitmap, in the order of their positions.
pub(crate) fn runs(mut free: u128) -> impl Iterator<Item = Run> {
    std::iter::from_fn(move || {
        let start = free.trailing_zeros();
        let length = free.checked_shr(start)?.trailing_ones();
        free &= u128::MAX.checked_shl(start + length).unwrap_or(0);
        Some(Run { start: start as u8, length: length as u8 })
    })
}

/// Returns the place of the run that a party takes. `first_run` returns the best place in a length class.
pub(crate) fn choose_run<P: Ord, E>(
    quantity: usize,
    mut first_run: impl FnMut(usize) -> Result<Option<P>, E>,
) -> Result<Option<P>, E> {
    let mut firsts = Vec::new();
    for length in std::iter::once(quantity).chain(quantity + 2..=RUN_CLASSES) {
        firsts.extend(first_run(length - 1)?);
    }
    match firsts.into_iter().min() {
        Some(best) => Ok(Some(best)),
        None => first_run(quantity),
    }
}

/// Returns the seats of a party whose best run begins at `start` in the segment `number`, as a part of their segment.
/// `None` if there is no such run. `segment_at` and `seats_at` read the show's segments by number.
pub(crate) fn party_seats<Label, E>(
    (number, start): (u32, u8),
    quantity: u8,
    mut segment_at: impl FnMut(u32) -> Result<Option<Segment>, E>,
    seats_at: impl Fn(u32) -> Result<SegmentSeats<Label>, E>,
) -> Result<Option<SegmentSeats<Label>>, E> {
    let Some(segment) = segment_at(number)? else { return Ok(None) };
    let Some(run) = runs(segment.free).find(|run| run.start == start && run.length >= quantity) else {
        return Ok(None);
    };
    let leaves_single = |run: &Run| run.length == quantity + 1;
    let nearest = |segment: &Segment, seats: &SegmentSeats<Label>| {
        let middle = seats.placement.middle?;
        let fitting =
            runs(segment.free).filter(|other| other.length >= quantity && leaves_single(other) == leaves_single(&run));
        fitting.map(|run| run.window(quantity, middle)).map(|first| (distance(first, quantity, middle), first)).min()
    };
    let mut seats = seats_at(number)?;
    let mut first = run.window(quantity, segment.best.into());
    if let Some(mut best) = nearest(&segment, &seats) {
        for next in number + 1..=number + ROW_LOOKAHEAD {
            let is_equal = |other: &Segment| (other.category, other.rank) == (segment.category, segment.rank);
            let Some(other) = segment_at(next)?.filter(is_equal) else { continue };
            let theirs = seats_at(next)?;
            let is_same_row = (&theirs.section, &theirs.row) == (&seats.section, &seats.row);
            if let Some(nearer) = nearest(&other, &theirs).filter(|found| is_same_row && found.0 < best.0) {
                (best, seats) = (nearer, theirs);
            }
        }
        first = best.1;
    }
    let chosen = seats.seats.into_iter().skip(first.into()).take(quantity.into()).collect();
    Ok(Some(SegmentSeats { section: seats.section, row: seats.row, seats: chosen, placement: Placement::default() }))
}

/// Returns whether a refusal is about the stock or the rules of a price, and so may not hold for a retry.
pub(crate) fn is_shortage(refusal: &Refusal) -> bool {
    use Refusal::{AboveMaxPrice, AllHeld, NoAdjacentSeats, SoldOut};
    matches!(refusal, AllHeld { .. } | SoldOut { .. } | NoAdjacentSeats { .. } | AboveMaxPrice { .. })
        || matches!(refusal, Refusal::Price(PriceRefusal::NotAvailable(_)))
}

pub(crate) fn check_quantity(quantity: u32) -> Result<(), Refusal> {
    (1..=PARTY_MAX as u32).contains(&quantity).ok_or(Refusal::Invalid { field: Field::Quantity })
}

/// A category with the prices that a party would get in it.
struct Quote<'a> {
    id: CategoryId,
    category: &'a Category,
    /// The name of each ticket's price; `None` for the standard one.
    names: Vec<Option<String>>,
    highest_minor: u64,
    total_minor: u64,
}

impl<'a> Quote<'a> {
    /// Returns `None` if the category lacks one of the party's named prices.
    fn new(id: CategoryId, category: &'a Category, names: Vec<Option<String>>) -> Option<Quote<'a>> {
        let (mut highest_minor, mut total_minor) = (0, 0);
        for name in &names {
            let price_minor = category.price_of(name.as_deref())?;
            highest_minor = price_minor.max(highest_minor);
            total_minor += price_minor;
        }
        Some(Quote { id, category, names, highest_minor, total_minor })
    }
}

/// Returns the first preferred category, among all that its preference concerns, that offers the party its prices and seats it
/// within its highest price. The second value has the name of each ticket's price.
pub(crate) fn choose_category(
    party: &Party,
    show: &Show,
    categories: &[(CategoryId, &Category)],
    access: PriceAccess,
    has_current: bool,
) -> Result<(CategoryId, Vec<Option<String>>), Refusal> {
    check_quantity(party.quantity)?;
    let currency = show.currency;
    let (over, preferred): (Vec<_>, Vec<_>) = preferred(&party.preference, categories)?
        .into_iter()
        .partition(|(_, category)| show.has_stopped_selling(category, access.now_ms()));
    if preferred.is_empty() && !over.is_empty() {
        let is_closed = over.iter().all(|(_, category)| category.is_closed());
        let ended = Refusal::NotOnSale { show: party.show, reason: Closed::Ended };
        return Err(if is_closed { Refusal::SlotClosed } else { ended });
    }
    let names = |category| price_names(category, party.quantity, &party.price_names, access.now_ms(), has_current);
    let mut quotes: Vec<_> =
        preferred.iter().filter_map(|(id, category)| Quote::new(*id, category, names(category))).collect();
    if party.price_names.len() > party.quantity as usize || (quotes.is_empty() && !preferred.is_empty()) {
        return Err(Refusal::Invalid { field: Field::PriceName });
    }
    let is_by_total = party.preference == Preference::Cheapest && party.price_names.is_empty();
    if is_by_total && has_current {
        quotes.sort_by_key(|quote| quote.total_minor);
    }
    // A missing code is the reason only if no category has another one.
    let mut unavailable: Option<Unavailable> = None;
    quotes.retain(|quote| {
        let reason = quote.category.check_prices(&quote.names, access).err();
        unavailable = unavailable.filter(|first| *first != Unavailable::Code).or(reason).or(unavailable);
        reason.is_none()
    });
    if let Some(reason) = unavailable.filter(|_| quotes.is_empty()) {
        return Err(reason.into());
    }
    let split = quotes.iter().find_map(|quote| quote.category.check_sets(&quote.names).err());
    quotes.retain(|quote| quote.category.check_sets(&quote.names).is_ok());
    if let Some(split) = split.filter(|_| quotes.is_empty()) {
        return Err(Refusal::Price(split));
    }
    let is_within =
        |quote: &Quote| party.price_max.is_none_or(|max| max.compared_with(quote.highest_minor, currency).is_ge());
    let fits = |quote: &Quote| offered(quote.category) >= party.quantity;
    if let Some(at) = quotes.iter().position(|quote| is_within(quote) && fits(quote)) {
        let Quote { id, names, .. } = quotes.swap_remove(at);
        return Ok((id, names));
    }
    let shortage = shortage(party.quantity, quotes.iter().filter(|quote| is_within(quote)).map(|it| it.category));
    Err(match (shortage, quotes.iter().filter(|quote| fits(quote)).map(|quote| quote.highest_minor).min()) {
        (Refusal::SoldOut { .. }, Some(price_minor)) => Refusal::AboveMaxPrice { price_minor, currency },
        (shortage, _) => shortage,
    })
}

/// Returns the largest party that a category offers to buyers who are not on its waiting list.
fn offered(category: &Category) -> u32 {
    if category.is_promised() { 0 } else { category.largest_party() }
}

/// Returns why none of these categories seats a party.
pub(crate) fn shortage<'a>(quantity: u32, mut categories: impl Iterator<Item = &'a Category> + Clone) -> Refusal {
    let largest = categories.clone().map(offered).max().unwrap_or(0);
    if categories.clone().next().is_some() && categories.clone().all(Category::is_closed) {
        Refusal::SlotClosed
    } else if categories.clone().any(|category| category.stock.free >= quantity && !category.is_promised()) {
        Refusal::NoAdjacentSeats { largest }
    } else if categories.any(|category| category.unsold() >= quantity && !category.is_closed()) {
        Refusal::AllHeld { largest }
    } else {
        Refusal::SoldOut { largest }
    }
}

/// Returns the name of the price of each of a party's tickets: first those that it has `named`, and then the current ones.
/// Without `has_current`, the rest have the standard price.
pub(crate) fn price_names(
    category: &Category,
    quantity: u32,
    named: &[String],
    now_ms: u64,
    has_current: bool,
) -> Vec<Option<String>> {
    let mut names: Vec<_> = named.iter().take(quantity as usize).cloned().map(Some).collect();
    while names.len() < quantity as usize {
        names.push(if has_current { category.current_price(now_ms, None, &names) } else { None });
    }
    names
}

impl Preference {
    /// Returns whether the choice depends on this category.
    pub fn concerns(&self, id: &CategoryId) -> bool {
        match self {
            Preference::Categories(named) => named.contains(id),
            Preference::Best | Preference::Cheapest => true,
        }
    }
}

pub(crate) fn preferred<'a>(
    preference: &Preference,
    categories: &[(CategoryId, &'a Category)],
) -> Result<Vec<(CategoryId, &'a Category)>, Refusal> {
    let mut open: Vec<_> = categories.iter().copied().filter(|(_, it)| !it.by_name_only && !it.is_add_on()).collect();
    let rank = |category: &Category| match category.kind {
        CategoryKind::Seated { best_rank, .. } => u64::from(best_rank),
        CategoryKind::Standing { .. } => u64::MAX,
    };
    match preference {
        Preference::Best => open.sort_by_key(|(_, category)| (rank(category), Reverse(category.price_minor))),
        Preference::Cheapest => open.sort_by_key(|(_, category)| (category.price_minor, rank(category))),
        Preference::Categories(named) if (1..=PREFERRED_CATEGORIES_MAX).contains(&named.len()) => {
            let find = |id: &CategoryId| categories.iter().copied().find(|(other, _)| other == id);
            return named.iter().map(|id| find(id).ok_or(Refusal::CategoryNotFound)).collect();
        }
        Preference::Categories(_) => return Err(Refusal::Invalid { field: Field::Categories }),
    }
    Ok(open)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn runs_reach_both_ends_of_a_bitmap() {
        let found = |free| runs(free).map(|run| (run.start, run.length)).collect::<Vec<_>>();
        assert_eq!(found(0), []);
        assert_eq!(found(u128::MAX), [(0, 128)]);
        assert_eq!(found(0b1101 | 1 << 127), [(0, 1), (2, 2), (127, 1)]);
    }

    #[test]
    fn a_window_leaves_no_single_seat_if_it_can() {
        let window = |length, best| Run { start: 10, length }.window(2, best);
        assert_eq!(window(6, 12), 12, "two seats on each side");
        assert_eq!(window(5, 12), 10, "the middle would leave one");
        assert_eq!(window(5, 13), 13);
        assert_eq!((window(3, 0), window(3, 100)), (10, 11), "one seat is left either way");
    }

    #[test]
    fn pairs_fill_an_even_row_wherever_its_best_seat_is() {
        for (length, best) in (2..=128u8).step_by(2).flat_map(|length| (0..length).map(move |best| (length, best))) {
            let mut free = u128::MAX >> (128 - length);
            while let Some(run) = runs(free).find(|run| run.length >= 2) {
                free &= !(0b11 << run.window(2, best.into()));
            }
            assert_eq!(free, 0, "{length} seats, the best at {best}");
        }
    }
}
