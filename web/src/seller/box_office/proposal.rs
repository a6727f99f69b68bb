//! The seats that the counter proposes for a number of tickets, so that staff see them before they take the money.

use super::choice;
use super::seats::{Row, Seat, Section};
use crate::client::error::PageError;
use crate::shop::shows::offer::BestSeats;
use crate::shop::shows::plan_cache::read_sections;
use crate::ui::form::Form;
use crate::ui::views::{Category, Show, seats_label};
use crate::ui::visit::Visit;

/// The most rows over which a party is spread.
const ROWS_MAX: usize = 50;
/// The most parts of a row, between aisles, that are tried.
const BLOCKS_MAX: usize = 8;

/// Seats in one row.
pub struct Proposed {
    pub place: String,
    /// The values of the field `ticket`.
    pub values: Vec<String>,
}

/// Returns the ledger's best seats for each seated category of a form, or else seats in neighbouring rows.
pub async fn seats_for(visit: &Visit, show: &Show, form: &Form) -> Result<Vec<Proposed>, PageError> {
    let (counts, mut all) = (choice::counts(form)?, Vec::new());
    for category in show.categories.iter().filter(|category| category.seated) {
        let own = counts.iter().filter(|(id, ..)| *id == category.id);
        match own.map(|(.., count)| *count).fold(0, usize::saturating_add) {
            0 => {}
            count => match side_by_side(visit, show, &category.id, count).await {
                Some(best) => all.push(best),
                None => all.extend(in_rows(visit, show, category, count).await?),
            },
        }
    }
    Ok(all)
}

async fn side_by_side(visit: &Visit, show: &Show, category: &str, count: usize) -> Option<Proposed> {
    let offers =
        visit.api.get(format!("/api{}/offers?quantity={count}", show.path())).uncounted().json::<Vec<BestSeats>>();
    let best = offers.await.ok()?.into_iter().find(|best| best.category_id == category)?;
    let place = seats_label(&best.section, &best.row, &best.seats.iter().map(String::as_str).collect::<Vec<_>>());
    Some(Proposed { place, values: best.ticket_ids.iter().map(|id| format!("{id}:{category}")).collect() })
}

async fn in_rows(visit: &Visit, show: &Show, category: &Category, count: usize) -> Result<Vec<Proposed>, PageError> {
    let no_room = || {
        PageError::bad(
            "no_adjacent_seats",
            &format!("No section has {count} free seats in “{}”. Sell them in parts", category.name),
        )
    };
    let sections = read_sections(&visit.api, &show.id).await?;
    let roomy = sections
        .iter()
        .find(|it| it.categories.iter().any(|stock| stock.id == category.id && stock.free >= count as u64));
    let section = Section::read(&visit.api, show, &roomy.ok_or_else(no_room)?.name).await?;
    let rows: Vec<&Row> = section.rows.iter().filter(|row| row.category == category.id).collect();
    let proposed = |(row, seats): (&Row, Vec<&Seat>)| Proposed {
        place: seats_label(
            &section.name,
            &row.label,
            &seats.iter().map(|seat| seat.label.as_str()).collect::<Vec<_>>(),
        ),
        values: seats.iter().map(|seat| seat.value.clone()).collect(),
    };
    Ok(neighbours(&rows, count).ok_or_else(no_room)?.into_iter().map(proposed).collect())
}

/// Returns free seats in the fewest rows that follow one another. It takes each row's longest run between the same two
/// aisles, if those suffice.
fn neighbours<'a>(rows: &[&'a Row], count: usize) -> Option<Vec<(&'a Row, Vec<&'a Seat>)>> {
    let is_free = |seat: &Seat| !seat.is_taken && !seat.is_kept;
    let longest = |row: &'a Row, block: usize| {
        let seats = row.seats.chunk_by(|_, next| !next.follows_gap).nth(block).unwrap_or_default();
        (
            row,
            seats
                .rsplit(|seat| !is_free(seat))
                .max_by_key(|run| run.len())
                .unwrap_or_default()
                .iter()
                .collect::<Vec<_>>(),
        )
    };
    let any = |row: &&'a Row| (*row, row.seats.iter().filter(|seat| is_free(seat)).collect());
    let blocks: Vec<Vec<_>> =
        (0..BLOCKS_MAX).map(|block| rows.iter().map(|row| longest(row, block)).collect()).collect();
    let scattered: Vec<_> = rows.iter().map(any).collect();
    let together = (1..=ROWS_MAX).flat_map(|size| blocks.iter().flat_map(move |free| free.windows(size)));
    let mut windows = together.chain((1..=ROWS_MAX).flat_map(|size| scattered.windows(size)));
    let mut found = windows.find(|rows| rows.iter().map(|(_, seats)| seats.len()).sum::<usize>() >= count)?.to_vec();
    let mut left = count;
    for (_, seats) in &mut found {
        seats.truncate(left);
        left -= seats.len();
    }
    found.retain(|(_, seats)| !seats.is_empty());
    Some(found)
}
