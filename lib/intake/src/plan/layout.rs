//! Where the seats of a plan are drawn: at their own points, or else in the order of their labels.
//!
//! By labels, rows lie one behind the other, centred, with an aisle between their segments, and room for the numbers
//! that they skip. Sections lie one below the other, unless all have points in one plane. Ranks play no part.

use std::collections::{HashMap, HashSet};
use std::hash::Hash;

use holdfast_ledger::entities::Point;
use holdfast_ledger::identity::normalised;

use super::segment::Segment;
use crate::seats::{rows_in_order, segments_in_order};

/// The distance between rows, the width of an aisle, and the distance between sections, in the units of [`Point`].
const ROW: i32 = 106;
const AISLE: i32 = 67;
const BETWEEN_SECTIONS: i32 = 217;
/// Seats whose centres are nearer than this cover each other.
const DISTANCE_MIN: i32 = 60;
/// A longer row without points continues on the next line.
const LINE_SEATS_MAX: usize = 256;

/// The segments of one row from left to right: the index of each, and the point of each of its seats.
pub type Line = Vec<(usize, Vec<Point>)>;

/// The drawing of a plan. Its points may be negative.
pub struct Layout {
    /// Section by section, from the front to the back.
    pub lines: Vec<Line>,
    /// Whether every seat is at its own point, so that the drawing has the shape of the venue.
    pub is_true_shape: bool,
}

/// The smallest rectangle around some points.
#[derive(Debug, Clone, Copy, Default)]
pub struct Bounds {
    pub min: Point,
    pub max: Point,
}

impl Bounds {
    pub fn of(points: impl Iterator<Item = Point>) -> Bounds {
        let around = |one: Bounds, other: Bounds| Bounds {
            min: Point { x: one.min.x.min(other.min.x), y: one.min.y.min(other.min.y) },
            max: Point { x: one.max.x.max(other.max.x), y: one.max.y.max(other.max.y) },
        };
        points.map(|point| Bounds { min: point, max: point }).reduce(around).unwrap_or_default()
    }

    pub fn of_lines(lines: &[Line]) -> Bounds {
        Bounds::of(lines.iter().flatten().flat_map(|(_, points)| points).copied())
    }

    pub fn centre(self) -> Point {
        Point { x: (self.min.x + self.max.x) / 2, y: (self.min.y + self.max.y) / 2 }
    }
}

/// Groups indexes by a key, in the order in which the keys first occur.
pub(super) fn grouped<K: Hash + Eq>(indexes: impl Iterator<Item = usize>, key: impl Fn(usize) -> K) -> Vec<Vec<usize>> {
    let (mut groups, mut places) = (Vec::<Vec<usize>>::new(), HashMap::new());
    for at in indexes {
        let place = *places.entry(key(at)).or_insert(groups.len());
        if place == groups.len() {
            groups.push(Vec::new());
        }
        groups[place].push(at);
    }
    groups
}

/// Returns the indexes of segments by section and by row, as they are listed.
pub(super) fn sections(segments: &[Segment]) -> Vec<Vec<Vec<usize>>> {
    let rows = |section: Vec<usize>| grouped(section.into_iter(), |at| normalised(&segments[at].row));
    grouped(0..segments.len(), |at| segments[at].section.as_str()).into_iter().map(rows).collect()
}

/// Returns the segment and the position of a seat that covers an earlier one among these segments.
pub(super) fn covering(segments: &[Segment], among: impl Iterator<Item = usize>) -> Option<(usize, usize)> {
    let mut cells: HashMap<(i32, i32), Vec<Point>> = HashMap::new();
    for at in among {
        for (position, point) in segments[at].points.iter().enumerate() {
            let (x, y) = (point.x.div_euclid(DISTANCE_MIN), point.y.div_euclid(DISTANCE_MIN));
            let around = (x - 1..=x + 1).flat_map(|x| (y - 1..=y + 1).map(move |y| (x, y)));
            let covers = |other: &Point| (other.x - point.x).pow(2) + (other.y - point.y).pow(2) < DISTANCE_MIN.pow(2);
            if around.filter_map(|cell| cells.get(&cell)).flatten().any(covers) {
                return Some((at, position));
            }
            cells.entry((x, y)).or_default().push(*point);
        }
    }
    None
}

impl Layout {
    pub fn of(segments: &[Segment]) -> Layout {
        let (mut drawn, mut is_true_shape) = (Vec::new(), !segments.is_empty());
        for rows in sections(segments) {
            let all = || rows.iter().flatten().copied();
            let has_points = all().all(|at| segments[at].has_points()) && covering(segments, all()).is_none();
            is_true_shape &= has_points;
            drawn.push(if has_points { by_points(segments, &rows) } else { by_labels(segments, &rows) });
        }
        // The floors of a venue can have points in the same part of the plane.
        if !is_true_shape || (drawn.len() > 1 && covering(segments, 0..segments.len()).is_some()) {
            return Layout::stacked(drawn);
        }
        drawn.sort_by_cached_key(|lines| Bounds::of_lines(lines).min.y);
        Layout { lines: drawn.into_iter().flatten().collect(), is_true_shape }
    }

    /// Draws rows and segments in their listed order, without aisles.
    pub fn as_listed(segments: &[Segment]) -> Layout {
        let forwards =
            |row: Vec<usize>| row.into_iter().map(|at| Step { at, is_reversed: false, skipped: 0 }).collect::<Vec<_>>();
        let section = |rows: Vec<Vec<usize>>| in_lines(segments, rows.into_iter().map(forwards), 0);
        Layout::stacked(sections(segments).into_iter().map(section).collect())
    }

    fn stacked(sections: Vec<Vec<Line>>) -> Layout {
        let (mut all, mut top) = (Vec::new(), 0);
        for mut lines in sections {
            let bounds = Bounds::of_lines(&lines);
            for point in lines.iter_mut().flatten().flat_map(|(_, points)| points) {
                *point = Point { x: point.x - bounds.centre().x, y: point.y - bounds.min.y + top };
            }
            top += bounds.max.y - bounds.min.y + BETWEEN_SECTIONS;
            all.append(&mut lines);
        }
        Layout { lines: all, is_true_shape: false }
    }
}

fn by_points(segments: &[Segment], rows: &[Vec<usize>]) -> Vec<Line> {
    let line = |row: &Vec<usize>| {
        let mut line: Line = row.iter().map(|at| (*at, segments[*at].points.clone())).collect();
        line.sort_by_key(|(_, points)| points.iter().min().copied());
        line
    };
    let mut lines: Vec<Line> = rows.iter().map(line).collect();
    lines.sort_by_cached_key(|line| Bounds::of_lines(std::slice::from_ref(line)).centre().y);
    lines
}

fn by_labels(segments: &[Segment], rows: &[Vec<usize>]) -> Vec<Line> {
    let names: Vec<&str> = rows.iter().map(|row| segments[row[0]].row.as_str()).collect();
    let of_section = seat_numbers(segments, &rows.concat());
    let ordered = rows_in_order(&names).0.into_iter().map(|at| steps(segments, &rows[at], &of_section));
    in_lines(segments, ordered, AISLE)
}

/// A segment in its row.
struct Step {
    at: usize,
    /// Its last seat is on the left.
    is_reversed: bool,
    /// The number of seats for which room is left before it.
    skipped: usize,
}

fn seat_numbers(segments: &[Segment], among: &[usize]) -> HashSet<u32> {
    among.iter().flat_map(|at| &segments[*at].seats).filter_map(|label| label.parse().ok()).collect()
}

/// Returns the segments of a row from left to right. It leaves room for skipped numbers if other rows have them all, so
/// that `1-2 | 19-20` is at both ends of a hall, and `1-9 | 101-109` is not torn apart.
fn steps(segments: &[Segment], row: &[usize], of_section: &HashSet<u32>) -> Vec<Step> {
    let labels: Vec<&[String]> = row.iter().map(|at| segments[*at].seats.as_slice()).collect();
    let (own, mut previous, mut steps) = (seat_numbers(segments, row), None::<u32>, Vec::new());
    for (at, is_reversed) in segments_in_order(&labels) {
        let [first, last] = [labels[at].first(), labels[at].last()].map(|label| label?.parse::<u32>().ok());
        let (left, right) = if is_reversed { (last, first) } else { (first, last) };
        let between = previous.zip(left).map_or(0..0, |(one, other)| one.min(other).saturating_add(1)..one.max(other));
        let is_skipped = between.len() < LINE_SEATS_MAX
            && between.clone().all(|number| of_section.contains(&number) && !own.contains(&number));
        steps.push(Step { at: row[at], is_reversed, skipped: if is_skipped { between.len() } else { 0 } });
        previous = right;
    }
    steps
}

/// Places rows one behind the other.
fn in_lines(segments: &[Segment], rows: impl Iterator<Item = Vec<Step>>, aisle: i32) -> Vec<Line> {
    let mut lines: Vec<Line> = Vec::new();
    for row in rows {
        let (mut seats, mut x) = (LINE_SEATS_MAX + 1, 0);
        for Step { at, is_reversed, skipped } in row {
            let count = segments[at].seats.len();
            (seats, x) = (seats + skipped, x + skipped as i32 * Point::SEAT);
            if seats + count > LINE_SEATS_MAX {
                lines.push(Line::new());
                (seats, x) = (0, 0);
            }
            let y = (lines.len() as i32 - 1) * ROW;
            let mut points: Vec<Point> = (0..count as i32).map(|seat| Point { x: x + seat * Point::SEAT, y }).collect();
            if is_reversed {
                points.reverse();
            }
            lines.last_mut().expect("a row begins a line").push((at, points));
            (seats, x) = (seats + count, x + count as i32 * Point::SEAT + aisle);
        }
    }
    for line in &mut lines {
        let middle = Bounds::of_lines(std::slice::from_ref(line)).centre().x;
        line.iter_mut().flat_map(|(_, points)| points).for_each(|point| point.x -= middle);
    }
    lines
}
