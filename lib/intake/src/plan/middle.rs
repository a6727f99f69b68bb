//! The best seats of a row are in its middle, whichever segment they are in.

use holdfast_ledger::entities::Point;

use super::layout::{Bounds, Layout};
use super::segment::Segment;

/// Gives the segments from `first` on the middle of their row, and to those of one row and category one rank. The
/// earlier ones are the show's, and the next that it adds has the number `number`. A copied segment stays as it is.
pub(super) fn centre(segments: &mut [Segment], first: usize, number: u32) {
    let is_new = |segment: &Segment| segment.best.is_none();
    for line in Layout::of(segments).lines {
        let middle = Bounds::of_lines(std::slice::from_ref(&line)).centre();
        for (at, points) in line {
            if at >= first && is_new(&segments[at]) {
                segments[at].middle = Some(seats_to(middle, &points));
            }
        }
    }
    let mut number = number;
    for row in segments[first..].chunk_by_mut(|left, right| (&left.section, &left.row) == (&right.section, &right.row))
    {
        let mut ranks = std::collections::HashMap::new();
        for segment in row {
            if let Some(middle) = segment.middle.filter(|_| is_new(segment)) {
                let rank = *ranks.entry(segment.offer.category.clone()).or_insert(number);
                segment.offer.rank.get_or_insert(rank);
                segment.best = Some(middle.clamp(0, segment.seats.len() as i16 - 1) as u32);
            }
            number += 1;
        }
    }
}

/// Returns how many seats from the first of these points `target` is, along their row.
fn seats_to(target: Point, points: &[Point]) -> i16 {
    let seats =
        |from: Point, to: Point| f64::from(to.x - from.x).hypot(f64::from(to.y - from.y)) / f64::from(Point::SEAT);
    let distances = points.iter().map(|point| seats(*point, target)).enumerate();
    // Of two seats that are equally near but for rounding, the first counts.
    let nearest = distances.reduce(|best, next| if next.1 < best.1 - 0.02 { next } else { best });
    let (at, distance) = nearest.unwrap_or_default();
    let beyond = (distance + 0.48).min(1_000.0) as i16;
    match at {
        0 => -beyond,
        _ if at == points.len() - 1 => at as i16 + beyond,
        _ => at as i16,
    }
}
