//! Seats with coordinates, from a pretix plan or from the columns x and y. The coordinates decide which seats are
//! neighbours, where they are drawn, and their rank.
//!
//! A file may have any unit and origin. It is scaled to its usual distance between seats, and turned so that the front
//! is at the top.

use holdfast_ledger::entities::Point;

use super::builder::{Builder, Position, Seat};
use super::layout::{Bounds, covering, sections};
use super::segment::{Plan, Segment, place};
use super::shape::Front;
use crate::file::tickets::Fault;
use crate::seats::{Numbering, arrange};

/// Two seats have a gap between them if they are this many times the usual distance apart.
const GAP_FACTOR: f64 = 1.5;
/// Seats that a row needs to have a usual distance of its own, and how much wider than the plan's that may be.
const OWN_SPACING_SEATS: usize = 4;
const OWN_SPACING_FACTOR: f64 = 1.25;
/// A file whose usual distance is this near to 1 counts in seats, and is not scaled.
const UNIT_TOLERANCE: f64 = 0.05;

/// The seats of a row, or of its part between two marked aisles, in the order of the file.
pub(super) struct PlacedRow {
    pub section: String,
    pub row: String,
    pub seats: Vec<(Seat, Position)>,
}

/// Adds all rows of a file. `stage` is where the file has one, and `chosen` the user's answer about the front.
pub(super) fn add(mut rows: Vec<PlacedRow>, stage: Option<Position>, chosen: Option<Front>, builder: &mut Builder) {
    rows.iter_mut().for_each(|row| sort_physically(&mut row.seats));
    let all = || rows.iter().flat_map(|row| &row.seats).map(|(_, position)| *position);
    // Aisles can be half of all distances, so the lower quartile is taken.
    let within_rows = quantile(rows.iter().flat_map(|row| distances(&row.seats)).filter(|gap| *gap > 0.0), 4);
    let between_rows = || quantile(all().zip(all().skip(1)).map(|(a, b)| a.distance(b)).filter(|gap| *gap > 0.0), 4);
    let spacing = within_rows.or_else(between_rows).filter(|gap| (gap - 1.0).abs() > UNIT_TOLERANCE).unwrap_or(1.0);
    let [x, y] = [quantile(all().map(|it| it.x), 2), quantile(all().map(|it| it.y), 2)].map(Option::unwrap_or_default);
    let point = |position: Position| {
        let [x, y] = [position.x - x, position.y - y].map(|value| (value / spacing * f64::from(Point::SEAT)).round());
        let fits = [x, y].iter().all(|value| value.abs() <= f64::from(Point::SIDE / 2));
        fits.then_some(Point { x: x as i32, y: y as i32 })
    };
    for PlacedRow { section, row, mut seats } in rows {
        seats.iter_mut().for_each(|(seat, position)| seat.point = point(*position));
        if let Some((seat, position)) = seats.iter().find(|(seat, _)| seat.point.is_none()) {
            let reason = format!("it is more than {} seats away from the others", Point::SIDE / 2 / Point::SEAT);
            builder.plan.faults.push(outside(&section, &row, &seat.label, *position, &reason).on(seat.line));
            continue;
        }
        let own = quantile(distances(&seats), 2).filter(|_| seats.len() >= OWN_SPACING_SEATS);
        let gap = GAP_FACTOR * own.map_or(spacing, |own| own.min(OWN_SPACING_FACTOR * spacing));
        for neighbours in seats.chunk_by(|(_, left), (_, right)| left.distance(*right) <= gap) {
            builder.add(&section, &row, &neighbours.iter().map(|(seat, _)| seat).collect::<Vec<_>>());
        }
    }
    if builder.plan.faults.is_empty() && !builder.plan.segments.is_empty() && are_apart(&mut builder.plan) {
        let front = chosen.unwrap_or_else(|| front_of(&mut builder.plan, stage.and_then(point)));
        face(&mut builder.plan.segments, front);
    }
}

/// Returns the fault of a seat that is outside its plan.
pub(super) fn outside(section: &str, row: &str, label: &str, position: Position, reason: &str) -> Fault {
    let (place, [x, y]) = (place(section, row), [position.x, position.y].map(|value| value.clamp(-1e12, 1e12)));
    let message = format!("Seat {label} of {place}, at x {x:.1} and y {y:.1}, is outside the plan: {reason}");
    Fault { column: None, code: "outside_plan", message }
}

/// Returns whether no seat covers another of its section. Otherwise it drops all points, with a note.
fn are_apart(plan: &mut Plan) -> bool {
    let covered = |rows: &Vec<Vec<usize>>| covering(&plan.segments, rows.iter().flatten().copied());
    let Some((at, position)) = sections(&plan.segments).iter().find_map(covered) else { return true };
    let (label, place) = (&plan.segments[at].seats[position], plan.segments[at].place());
    plan.notes.push(format!("Seat {label} of {place} lies on another seat, so the file's positions are not drawn"));
    plan.segments.iter_mut().for_each(|segment| segment.points.clear());
    false
}

/// Returns the likely front, and asks about it unless the file has a stage, or its rows count down from the top.
fn front_of(plan: &mut Plan, stage: Option<Point>) -> Front {
    let Bounds { min, max } = Bounds::of(plan.segments.iter().flat_map(|segment| &segment.points).copied());
    let by_rows = Front::of_rows(&plan.segments);
    if let Some(Point { x, y }) = stage {
        let beyond = |value: i32, min: i32, max: i32| f64::from(value - value.clamp(min, max));
        let is_among_seats = (min.x..=max.x).contains(&x) && (min.y..=max.y).contains(&y);
        match by_rows {
            _ if !is_among_seats => return Front::towards(beyond(x, min.x, max.x), beyond(y, min.y, max.y)),
            Some(Front::Middle) => return Front::Middle,
            _ => {}
        }
    }
    let front = by_rows.unwrap_or(Front::Top);
    if by_rows != Some(Front::Top) && max.y - min.y >= Point::SEAT {
        let side = front.name();
        let message = format!("The file does not say where the stage is. Read as: at the {side} of its drawing");
        plan.questions.push(Fault { column: None, code: "ambiguous_front", message }.on(plan.segments[0].line));
    }
    front
}

/// Turns the front to the top, moves the seats to the corner of the plan, and lists the rows from the front.
fn face(segments: &mut Vec<Segment>, front: Front) {
    segments.iter_mut().flat_map(|segment| &mut segment.points).for_each(|point| *point = front.turned(*point));
    let bounds = Bounds::of(segments.iter().flat_map(|segment| &segment.points).copied());
    let mut ordered = sections(segments);
    let distance = |row: &Vec<usize>| {
        let centre = Bounds::of(row.iter().flat_map(|at| &segments[*at].points).copied()).centre();
        let (x, y) = (i64::from(centre.x - bounds.centre().x), i64::from(centre.y - bounds.centre().y));
        if front == Front::Middle { x * x + y * y } else { y }
    };
    for rows in &mut ordered {
        rows.iter_mut().for_each(|row| row.sort_by_key(|at| segments[*at].points.iter().min().copied()));
        rows.sort_by_cached_key(distance);
    }
    ordered.sort_by_cached_key(|rows| distance(&rows[0]));
    *segments = ordered.into_iter().flatten().flatten().map(|at| std::mem::take(&mut segments[at])).collect();
    for point in segments.iter_mut().flat_map(|segment| &mut segment.points) {
        *point = Point { x: point.x - bounds.min.x, y: point.y - bounds.min.y };
    }
}

/// Sorts a row's seats from one end to the other. A file can list them in any order, and neither axis follows a
/// horseshoe or a round table. So the shortest path wins: as listed, along an axis, or by the labels.
fn sort_physically(seats: &mut Vec<(Seat, Position)>) {
    let listed = || (0..seats.len()).collect::<Vec<usize>>();
    let along = |axis: fn(Position) -> f64| {
        let mut order = listed();
        order.sort_by(|left, right| axis(seats[*left].1).total_cmp(&axis(seats[*right].1)));
        order
    };
    let labels: Vec<&str> = seats.iter().map(|(seat, _)| seat.label.as_str()).collect();
    let by_labels = |numbering: Numbering| arrange(&labels, numbering).concat();
    let length =
        |order: &[usize]| order.windows(2).map(|pair| seats[pair[0]].1.distance(seats[pair[1]].1)).sum::<f64>();
    let others = [along(|it| it.x), along(|it| it.y), by_labels(Numbering::Consecutive), by_labels(Numbering::Centre)];
    // The same path from its other end differs only by rounding.
    let shorter =
        |best: Vec<usize>, other: Vec<usize>| if length(&other) < 0.999 * length(&best) { other } else { best };
    let sorted = others.into_iter().fold(listed(), shorter).into_iter().map(|at| seats[at].clone()).collect();
    *seats = sorted;
}

fn distances(seats: &[(Seat, Position)]) -> impl Iterator<Item = f64> {
    seats.windows(2).map(|pair| pair[0].1.distance(pair[1].1))
}

/// Returns the value that ends the first of so many equal parts: the lower median for 2.
fn quantile(values: impl Iterator<Item = f64>, parts: usize) -> Option<f64> {
    let mut values: Vec<f64> = values.collect();
    values.sort_by(f64::total_cmp);
    values.get(values.len().saturating_sub(1) / parts).copied()
}
