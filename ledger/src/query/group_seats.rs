//! The seats of a group that no row seats side by side.

use super::seating::SegmentView;
use crate::entities::{Placement, SegmentSeats};
use crate::id::TicketId;

/// The most rows over which a group is spread.
const ROWS_MAX: usize = 50;
/// The most parts of a row, between aisles, that are tried.
const BLOCKS_MAX: usize = 8;

type Seat<'a> = &'a (String, TicketId);

/// Returns `count` free seats, row by row, in the first section that has enough. `segments` are those of one category,
/// in the order of their numbers.
pub fn group_seats(segments: &[SegmentView], count: usize) -> Option<Vec<SegmentSeats>> {
    let mut sections: Vec<Vec<&SegmentView>> = Vec::new();
    for segment in segments {
        match sections.iter_mut().rev().find(|section| section[0].seats.section == segment.seats.section) {
            Some(section) => section.push(segment),
            None => sections.push(vec![segment]),
        }
    }
    let free = |section: &[&SegmentView]| section.iter().map(|it| it.segment.free.count_ones() as usize).sum::<usize>();
    sections.iter().filter(|section| free(section) >= count).find_map(|section| in_section(section, count))
}

/// Returns free seats in the fewest rows that follow one another. It takes each row's longest run between the same two
/// aisles, if those suffice.
fn in_section(section: &[&SegmentView], count: usize) -> Option<Vec<SegmentSeats>> {
    let rows: Vec<&[&SegmentView]> = section.chunk_by(|one, next| one.seats.row == next.seats.row).collect();
    let in_block = |block: usize| -> Vec<Vec<Seat>> {
        let runs = rows.iter().map(|row| row.get(block).map(|segment| free_runs(segment)).unwrap_or_default());
        runs.map(|runs| runs.into_iter().rev().max_by_key(Vec::len).unwrap_or_default()).collect()
    };
    let blocks: Vec<_> = (0..BLOCKS_MAX).map(in_block).collect();
    let scattered = [rows.iter().map(|row| row.iter().flat_map(|it| free_runs(it)).flatten().collect()).collect()];
    let (first, window) = fewest_rows(&blocks, count).or_else(|| fewest_rows(&scattered, count))?;
    let (mut left, mut found) = (count, Vec::new());
    for (row, seats) in rows[first..].iter().zip(window).filter(|(_, seats)| !seats.is_empty()) {
        let seats: Vec<_> = seats.iter().take(left).map(|seat| (*seat).clone()).collect();
        left -= seats.len();
        let SegmentSeats { section, row, .. } = &row[0].seats;
        found.push(SegmentSeats { section: section.clone(), row: row.clone(), seats, placement: Placement::default() });
    }
    Some(found)
}

/// Returns the fewest adjacent rows of a block that have `count` seats, with the position of the first.
fn fewest_rows<'a, 'b>(blocks: &'a [Vec<Vec<Seat<'b>>>], count: usize) -> Option<(usize, &'a [Vec<Seat<'b>>])> {
    let mut windows =
        (1..=ROWS_MAX).flat_map(|size| blocks.iter().flat_map(move |rows| rows.windows(size).enumerate()));
    windows.find(|(_, rows)| rows.iter().map(Vec::len).sum::<usize>() >= count)
}

fn free_runs(view: &SegmentView) -> Vec<Vec<Seat<'_>>> {
    let seats = &view.seats.seats;
    let runs = crate::best_available::runs(view.segment.free);
    runs.map(|run| seats.iter().skip(run.start.into()).take(run.length.into()).collect()).collect()
}
