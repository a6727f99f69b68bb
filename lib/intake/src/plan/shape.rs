//! The shape of a venue whose seats have points: where its front is, and the outlines of its sections.

use std::str::FromStr;

use holdfast_ledger::entities::Point;

use super::layout::{Bounds, sections};
use super::segment::Segment;
use crate::ParseError;
use crate::seats::rows_in_order;

/// The rows of a venue face one way if the sum of their directions is at least this long, as a part of their number.
const AGREEMENT_MIN: f64 = 0.5;

/// The side of a drawing on which the stage is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Front {
    Top,
    Bottom,
    Left,
    Right,
    /// The seats lie around it, as in an arena.
    Middle,
}

impl Front {
    pub const ALL: [Front; 5] = [Front::Top, Front::Bottom, Front::Left, Front::Right, Front::Middle];

    pub fn name(self) -> &'static str {
        match self {
            Front::Top => "top",
            Front::Bottom => "bottom",
            Front::Left => "left",
            Front::Right => "right",
            Front::Middle => "middle",
        }
    }

    /// Returns the side in this direction from the centre.
    pub(super) fn towards(x: f64, y: f64) -> Front {
        match (y.abs() >= x.abs(), x < 0.0, y <= 0.0) {
            (true, _, true) => Front::Top,
            (true, _, false) => Front::Bottom,
            (false, true, _) => Front::Left,
            (false, false, _) => Front::Right,
        }
    }

    /// Returns the side that the rows face, if their labels count from the front. `None` if no labels say so.
    pub fn of_rows(segments: &[Segment]) -> Option<Front> {
        let (mut x, mut y, mut total) = (0.0, 0.0, 0.0);
        for rows in sections(segments) {
            let names: Vec<&str> = rows.iter().map(|row| segments[row[0]].row.as_str()).collect();
            let (order, is_decided) = rows_in_order(&names);
            let bounds = |at: usize| Bounds::of(rows[at].iter().flat_map(|at| &segments[*at].points).copied());
            let (across, down) = direction(bounds(order[order.len() - 1]), bounds(order[0]));
            if is_decided && across.hypot(down) > 0.0 {
                let seats = rows.iter().flatten().map(|at| segments[*at].seats.len()).sum::<usize>() as f64;
                let weight = seats / across.hypot(down);
                (x, y, total) = (x + weight * across, y + weight * down, total + seats);
            }
        }
        (total > 0.0)
            .then(|| if f64::hypot(x, y) < AGREEMENT_MIN * total { Front::Middle } else { Front::towards(x, y) })
    }

    /// Turns a point so that this side comes to the top.
    pub fn turned(self, Point { x, y }: Point) -> Point {
        match self {
            Front::Top | Front::Middle => Point { x, y },
            Front::Bottom => Point { x: -x, y: -y },
            Front::Left => Point { x: -y, y: x },
            Front::Right => Point { x: y, y: -x },
        }
    }
}

/// Returns the direction from one row to another. A shift along the rows does not count: they can differ in length.
fn direction(from: Bounds, to: Bounds) -> (f64, f64) {
    let width = from.max.x - from.min.x + to.max.x - to.min.x;
    let height = from.max.y - from.min.y + to.max.y - to.min.y;
    let across = if width > 2 * height { 0 } else { to.centre().x - from.centre().x };
    let down = if height > 2 * width { 0 } else { to.centre().y - from.centre().y };
    (across.into(), down.into())
}

impl FromStr for Front {
    type Err = ParseError;

    fn from_str(text: &str) -> Result<Front, ParseError> {
        let found = Front::ALL.into_iter().find(|front| front.name().eq_ignore_ascii_case(text.trim()));
        found.ok_or_else(|| ParseError::invalid(format!("“{text}” is no side. Use top, bottom, left, right or middle")))
    }
}

/// Returns each section with the corners of the convex outline around its seats.
pub fn outlines(segments: &[Segment]) -> Vec<(String, Vec<Point>)> {
    let half = Point::SEAT / 2;
    let corners = |Point { x, y }: Point| {
        [(-half, -half), (half, -half), (half, half), (-half, half)].map(|(dx, dy)| Point { x: x + dx, y: y + dy })
    };
    let outline = |rows: Vec<Vec<usize>>| {
        let seats = hull(rows.iter().flatten().flat_map(|at| &segments[*at].points).copied().collect());
        (segments[rows[0][0]].section.clone(), hull(seats.into_iter().flat_map(corners).collect()))
    };
    sections(segments).into_iter().map(outline).collect()
}

/// Returns the convex hull, by Andrew's monotone chain.
fn hull(mut points: Vec<Point>) -> Vec<Point> {
    points.sort_unstable();
    points.dedup();
    if points.len() < 3 {
        return points;
    }
    let turn = |a: Point, b: Point, c: Point| {
        i64::from(b.x - a.x) * i64::from(c.y - a.y) - i64::from(b.y - a.y) * i64::from(c.x - a.x)
    };
    let mut all = Vec::new();
    for _ in 0..2 {
        let mut chain: Vec<Point> = Vec::new();
        for point in &points {
            while matches!(chain[..], [.., a, b] if turn(a, b, *point) <= 0) {
                chain.pop();
            }
            chain.push(*point);
        }
        chain.pop();
        all.append(&mut chain);
        points.reverse();
    }
    all
}
