//! The seats of a seat map in pixels, page by page. [`Layout`] decides where they are.

use std::hash::{Hash, Hasher};
use std::sync::atomic::{AtomicU64, Ordering};

use holdfast_intake::plan::Front;
use holdfast_intake::plan::layout::{Bounds, Layout, Line};
use holdfast_ledger::entities::Point;
use holdfast_model::seat_maps::PositionView;
use serde::Deserialize;
use xxhash_rust::xxh3::Xxh3;

/// The distance between the centres of adjacent seats, in pixels at full size. It is also the size of a seat's target.
const PITCH: i32 = 36;
/// The room for a row's name at each of its ends, and the distance of the name from the last seat.
const MARGIN: i32 = 44;
const NAME_DISTANCE: i32 = 40;
/// The room above the first row, for the stage and a heading, and below the last.
const TOP: i32 = 104;
const BOTTOM: i32 = 44;
/// The width of a character of a heading.
const HEADING_CHARACTER: i32 = 10;
const WIDTH_MIN: i32 = 320;
/// The most seats on one page, and the segments of a row that are kept together on one.
const PART_SEATS_MAX: usize = 1_200;
const LINE_SEATS_MAX: usize = 256;

static PARTS_SO_FAR: AtomicU64 = AtomicU64::new(0);

/// Physically adjacent seats, as the API returns them.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Segment {
    pub section: String,
    pub row: String,
    /// The key of their price class.
    pub category_id: String,
    pub seats: Vec<Seat>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Seat {
    pub label: String,
    pub ticket_id: String,
    pub free: bool,
    /// Only staff are told.
    #[serde(default)]
    pub renewable: bool,
    pub position: Option<PositionView>,
    /// The left edge. The middle of the drawing is 0.
    #[serde(skip)]
    pub x: i32,
    /// The top edge, from that of its row.
    #[serde(skip)]
    pub y: i32,
}

pub struct Row {
    pub name: String,
    /// The top edge of its first seat.
    pub y: i32,
    /// The centres of its name at the ends that have room for it, with `y` counted from the row's.
    pub ends: Vec<Point>,
    pub segments: Vec<Segment>,
}

pub struct Section {
    pub name: String,
    /// The middle of its heading's baseline, unless other seats are there.
    pub heading: Option<Point>,
    pub rows: Vec<Row>,
}

/// The seats on one page.
#[derive(Default)]
pub struct Part {
    /// No other part of this process has it.
    number: u64,
    pub sections: Vec<Section>,
    pub width: i32,
    pub height: i32,
    /// Whether all rows are straight and one below the other, because they are drawn by their labels.
    pub is_grid: bool,
    /// Identifies the seats and their order.
    pub fingerprint: String,
    /// `1` for each free seat and `0` for each other, in the order of the drawing.
    pub free: String,
}

/// A part never changes, so its number stands for all of its seats.
impl Hash for Part {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.number.hash(hasher);
    }
}

/// Adjacent seats in a row.
pub struct Block<'a> {
    pub row: &'a Row,
    pub segment: &'a Segment,
    pub seats: &'a [Seat],
}

/// All seats of a section, or of a small show.
pub struct Plan {
    pub parts: Vec<Part>,
    /// Whether sections lie as they do in the venue, and not one below the other.
    pub is_true_shape: bool,
    /// Whether it is a section of an arena that is turned to have the field at its top.
    pub is_turned: bool,
}

impl Segment {
    /// Returns what decides where it is drawn.
    pub fn outline(&self) -> holdfast_intake::plan::Segment {
        holdfast_intake::plan::Segment {
            section: self.section.clone(),
            row: self.row.clone(),
            seats: self.seats.iter().map(|seat| seat.label.clone()).collect(),
            points: self.seats.iter().filter_map(|seat| seat.position.map(Point::from)).collect(),
            ..Default::default()
        }
    }
}

fn seats_in(line: &[(usize, Vec<Point>)]) -> usize {
    line.iter().map(|(_, points)| points.len()).sum()
}

/// Groups items in their order, so that no group has more than `max` seats.
fn within<T>(items: impl IntoIterator<Item = T>, max: usize, seats: impl Fn(&T) -> usize) -> Vec<Vec<T>> {
    let (mut groups, mut count) = (Vec::<Vec<T>>::new(), 0);
    for item in items {
        count += seats(&item);
        match groups.last_mut().filter(|_| count <= max) {
            Some(group) => group.push(item),
            None => {
                count = seats(&item);
                groups.push(vec![item]);
            }
        }
    }
    groups
}

fn pixels(units: i32) -> i32 {
    (i64::from(units) * i64::from(PITCH)).div_euclid(Point::SEAT.into()) as i32
}

impl Plan {
    /// `is_planned`: whether the segments are those of a seating plan. Others follow each other as listed, without a gap.
    pub fn new(mut segments: Vec<Segment>, is_planned: bool) -> Plan {
        let outlines: Vec<_> = segments.iter().map(Segment::outline).collect();
        let Layout { lines, is_true_shape } =
            if is_planned { Layout::of(&outlines) } else { Layout::as_listed(&outlines) };
        let lines = lines.into_iter().flat_map(|line| within(line, LINE_SEATS_MAX, |(_, points)| points.len()));
        let pages = within(lines, PART_SEATS_MAX, |line| seats_in(line));
        let parts = pages.into_iter().map(|lines| Part::new(lines, &mut segments)).collect();
        Plan { parts, is_true_shape, is_turned: false }
    }

    /// Returns one section of an arena as its spectators see it, with its first row at the top.
    pub fn facing_field(mut segments: Vec<Segment>) -> Plan {
        let front = Front::of_rows(&segments.iter().map(Segment::outline).collect::<Vec<_>>());
        for seat in segments.iter_mut().flat_map(|segment| &mut segment.seats) {
            seat.position = seat.position.map(|position| front.unwrap_or(Front::Top).turned(position.into()).into());
        }
        Plan { is_turned: front.is_some(), ..Plan::new(segments, true) }
    }
}

impl Row {
    /// Takes the segments of a line. `corner` returns the top left corner of a seat in the drawing.
    fn new(line: Line, all: &mut [Segment], corner: impl Fn(Point) -> Point) -> Row {
        let (y, mut segments) = (line[0].1.first().map_or(0, |point| corner(*point).y), Vec::new());
        for (at, points) in line {
            let mut segment = std::mem::take(&mut all[at]);
            for (seat, point) in segment.seats.iter_mut().zip(points) {
                (seat.x, seat.y) = (corner(point).x, corner(point).y - y);
            }
            // The arrow keys follow the order of the document.
            if segment.seats.first().map(|seat| seat.x) > segment.seats.last().map(|seat| seat.x) {
                segment.seats.reverse();
            }
            segments.push(segment);
        }
        let mut row = Row { name: segments[0].row.clone(), y, ends: Vec::new(), segments };
        let Bounds { min, max } = Bounds::of(row.centres());
        let (across, down) = if max.x - min.x >= max.y - min.y { (1, 0) } else { (0, 1) };
        let end = |sign: i32| {
            let last = row.centres().max_by_key(|seat| sign * (across * seat.x + down * seat.y))?;
            Some(Point { x: last.x + sign * across * NAME_DISTANCE, y: last.y - y + sign * down * NAME_DISTANCE })
        };
        let ends = [-1, 1].into_iter().filter_map(end).collect();
        row.ends = ends;
        row
    }

    /// Returns the centres of its seats in the drawing.
    fn centres(&self) -> impl Iterator<Item = Point> {
        let seats = self.segments.iter().flat_map(|segment| &segment.seats);
        seats.map(move |seat| Point { x: seat.x + PITCH / 2, y: self.y + seat.y + PITCH / 2 })
    }
}

impl Part {
    fn new(lines: Vec<Line>, segments: &mut [Segment]) -> Part {
        let bounds = Bounds::of_lines(&lines);
        let corner = |point: Point| Point {
            x: pixels(point.x - bounds.centre().x) - PITCH / 2,
            y: pixels(point.y - bounds.min.y) + TOP,
        };
        let mut part = Part {
            number: PARTS_SO_FAR.fetch_add(1, Ordering::Relaxed),
            width: (pixels(bounds.max.x - bounds.min.x) + PITCH + 2 * MARGIN).max(WIDTH_MIN),
            height: corner(bounds.max).y + PITCH + BOTTOM,
            ..Part::default()
        };
        for line in lines {
            let row = Row::new(line, segments, corner);
            match part.sections.last_mut().filter(|section| section.name == row.segments[0].section) {
                Some(section) => section.rows.push(row),
                None => part.sections.push(Section {
                    name: row.segments[0].section.clone(),
                    heading: None,
                    rows: vec![row],
                }),
            }
        }
        let (mut hasher, mut free, mut is_grid) = (Xxh3::new(), String::new(), true);
        for seat in part.blocks().flat_map(|block| block.seats) {
            hasher.update(seat.ticket_id.as_bytes());
            free.push(if seat.free { '1' } else { '0' });
            is_grid &= seat.position.is_none();
        }
        (part.fingerprint, part.free, part.is_grid) = (format!("{:x}", hasher.digest()), free, is_grid);
        part.place_names();
        part
    }

    /// Puts a heading above each section, and leaves out the headings and names of rows that would cover a seat.
    /// The name of a row also yields to its section's heading.
    fn place_names(&mut self) {
        let rows = self.sections.iter().flat_map(|section| &section.rows);
        let seats: Vec<Point> = if self.is_grid { Vec::new() } else { rows.flat_map(Row::centres).collect() };
        let has_room = |x: i32, y: i32, half_width: i32| {
            seats.iter().all(|seat| (seat.x - x).abs() >= half_width + PITCH / 2 || (seat.y - y).abs() >= PITCH * 2 / 3)
        };
        for section in &mut self.sections {
            let bounds = Bounds::of(section.rows.iter().flat_map(Row::centres));
            let heading = Point { x: bounds.centre().x, y: bounds.min.y - PITCH + 6 };
            let half_width = section.name.chars().count() as i32 * HEADING_CHARACTER / 2;
            section.heading = has_room(heading.x, heading.y - 6, half_width).then_some(heading);
            let has_heading = section.heading.is_some();
            let is_in_heading = |x: i32, y: i32| {
                has_heading && (x - heading.x).abs() < half_width + PITCH / 2 && (y - heading.y + 6).abs() < PITCH / 2
            };
            for Row { y, ends, .. } in &mut section.rows {
                ends.retain(|end| has_room(end.x, end.y + *y, PITCH / 4) && !is_in_heading(end.x, end.y + *y));
            }
        }
    }

    /// Returns all segments, in the order of the drawing.
    pub fn blocks(&self) -> impl Iterator<Item = Block<'_>> {
        let rows = self.sections.iter().flat_map(|section| &section.rows);
        rows.flat_map(|row| row.segments.iter().map(move |segment| Block { row, segment, seats: &segment.seats }))
    }

    /// Returns the adjacent free seats that are nearest to the `wanted` ones, as many and in the same price class. `None`
    /// if there are none, or if the wanted ones are in several classes. The wanted seat `lost` is not free, whatever the
    /// plan says.
    pub fn nearest(&self, wanted: &[String], lost: &str) -> Option<Block<'_>> {
        let (mut places, mut lost_seat) = (Vec::new(), None);
        for Block { row, segment, seats } in self.blocks() {
            for seat in seats.iter().filter(|seat| wanted.contains(&seat.ticket_id)) {
                places.push((&segment.category_id, seat.x, row.y + seat.y));
                lost_seat = lost_seat.or((seat.ticket_id == lost).then_some(seat));
            }
            if places.len() == wanted.len() {
                break;
            }
        }
        let (class, ..) = *places.first()?;
        if places.len() != wanted.len() || places.iter().any(|(other, ..)| *other != class) {
            return None;
        }
        let (x, y) = places.iter().fold((0, 0), |(xs, ys), (_, x, y)| (xs + x, ys + y));
        let distance = |block: &Block| {
            let across = block.seats.iter().map(|seat| seat.x).sum::<i32>() - x;
            let down = block.seats.iter().map(|seat| block.row.y + seat.y).sum::<i32>() - y;
            i64::from(across).pow(2) + i64::from(down).pow(2)
        };
        let in_class = self.blocks().filter(|block| block.segment.category_id == *class);
        let windows = in_class.flat_map(|Block { row, segment, seats }| {
            seats.windows(wanted.len()).map(move |seats| Block { row, segment, seats })
        });
        let is_free = |seat: &Seat| seat.free && lost_seat.is_none_or(|lost| !std::ptr::eq(lost, seat));
        windows.filter(|block| block.seats.iter().all(is_free)).min_by_key(distance)
    }
}
