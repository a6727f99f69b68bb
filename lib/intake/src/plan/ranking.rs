//! Without ranks or coordinates, the order of a table's lines says which seats are best. A table that was sorted for
//! another purpose says that by accident.

use holdfast_ledger::identity::normalised;

use super::layout::grouped;
use super::segment::Segment;
use crate::seats::rows_in_order;

/// Returns a note if a row is offered before a row in front of it, in the same section and category.
pub(super) fn note(segments: &[Segment]) -> Option<String> {
    let unranked = (0..segments.len()).filter(|at| segments[*at].offer.rank.is_none() && !segments[*at].has_points());
    let groups = grouped(unranked, |at| (&segments[at].section, &segments[at].offer.category));
    groups.into_iter().find_map(|group| {
        let rows = grouped(group.into_iter(), |at| normalised(&segments[at].row));
        let rows: Vec<&Segment> = rows.iter().map(|row| &segments[row[0]]).collect();
        let names: Vec<&str> = rows.iter().map(|first| first.row.as_str()).collect();
        let (order, is_decided) = rows_in_order(&names);
        let price = |at: usize| rows[at].offer.price_minor;
        let pair = order.windows(2).find(|pair| is_decided && pair[0] > pair[1] && price(pair[0]) == price(pair[1]))?;
        Some(format!(
            "Seats are offered in the order of the lines, so {} is offered before row {}. To change that, sort the lines \
             or add a column “rank”",
            rows[pair[1]].place(),
            names[pair[0]]
        ))
    })
}
