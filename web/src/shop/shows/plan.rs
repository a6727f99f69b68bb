//! The seats of a seat map and their positions. A plan has no coordinates, so rows lie one behind the other, centred on
//! the stage, with an aisle between their segments.

use std::collections::HashMap;

use serde::Deserialize;
use xxhash_rust::xxh3::Xxh3;

/// The distance between the centres of adjacent seats, in pixels at full size. It is also the size of a seat's target.
const PITCH: i32 = 36;
const ROW_PITCH: i32 = 38;
const AISLE: i32 = 24;
/// The room for a row's name at each of its ends.
const MARGIN: i32 = 44;
const STAGE_HEIGHT: i32 = 64;
const HEADING_HEIGHT: i32 = 40;
const WIDTH_MIN: i32 = 320;
/// A wider drawing would have targets below 24 pixels if it were scaled to the column of a large screen.
const SCALED_WIDTH_MAX: i32 = 1_120;
/// A longer row continues on the next line.
const LINE_SEATS_MAX: usize = 256;
/// The most seats on one page.
const PART_SEATS_MAX: usize = 1_200;

/// Physically adjacent seats, as the API returns them.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Segment {
    pub section: String,
    pub row: String,
    /// The key of their price class.
    pub category_id: String,
    pub seats: Vec<Seat>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Seat {
    pub label: String,
    pub ticket_id: String,
    pub free: bool,
    /// The left edge. The middle of the stage is 0.
    #[serde(skip)]
    pub x: i32,
}

pub struct Row {
    pub name: String,
    /// The top edge.
    pub y: i32,
    /// The distance from the middle to the centre of its name at each end.
    pub reach: i32,
    pub segments: Vec<Segment>,
}

pub struct Section {
    pub name: String,
    /// The baseline of its heading.
    pub y: i32,
    pub rows: Vec<Row>,
}

/// The seats on one page.
#[derive(Default)]
pub struct Part {
    pub sections: Vec<Section>,
    pub width: i32,
    pub height: i32,
    /// Identifies the seats and their order.
    pub fingerprint: String,
    /// `1` for each free seat and `0` for each other, in the order of the drawing.
    pub free: String,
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
}

fn seats_in(line: &[Segment]) -> usize {
    line.iter().map(|segment| segment.seats.len()).sum()
}

/// Returns the segments by section and row, both in the order in which the plan first names them.
fn lines(mut segments: Vec<Segment>) -> Vec<Vec<Segment>> {
    let (mut sections, mut rows) = (HashMap::new(), HashMap::new());
    for (at, segment) in segments.iter().enumerate() {
        sections.entry(segment.section.clone()).or_insert(at);
        rows.entry((segment.section.clone(), segment.row.clone())).or_insert(at);
    }
    segments.sort_by_cached_key(|it| (sections[&it.section], rows[&(it.section.clone(), it.row.clone())]));
    let mut lines: Vec<Vec<Segment>> = Vec::new();
    for segment in segments {
        let is_its_line = |line: &&mut Vec<Segment>| {
            (&line[0].section, &line[0].row) == (&segment.section, &segment.row)
                && seats_in(line) + segment.seats.len() <= LINE_SEATS_MAX
        };
        match lines.last_mut().filter(is_its_line) {
            Some(line) => line.push(segment),
            None => lines.push(vec![segment]),
        }
    }
    lines
}

impl Plan {
    /// `has_aisles`: whether a segment ends at an aisle. Otherwise segments follow each other without a gap.
    pub fn new(segments: Vec<Segment>, has_aisles: bool) -> Plan {
        let mut parts: Vec<Part> = Vec::new();
        for line in lines(segments) {
            if parts.last().is_none_or(|part| part.free.len() + seats_in(&line) > PART_SEATS_MAX) {
                parts.push(Part { width: WIDTH_MIN, height: STAGE_HEIGHT, ..Part::default() });
            }
            parts.last_mut().expect("one was added").add(line, if has_aisles { AISLE } else { 0 });
        }
        for part in &mut parts {
            let mut hasher = Xxh3::new();
            part.blocks().flat_map(|block| block.seats).for_each(|seat| hasher.update(seat.ticket_id.as_bytes()));
            part.fingerprint = format!("{:x}", hasher.digest());
            part.height += AISLE;
        }
        Plan { parts }
    }
}

impl Part {
    /// Adds a line of seats behind the others.
    fn add(&mut self, mut segments: Vec<Segment>, aisle: i32) {
        if self.sections.last().is_none_or(|section| section.name != segments[0].section) {
            self.height += HEADING_HEIGHT;
            self.sections.push(Section { name: segments[0].section.clone(), y: self.height - 12, rows: Vec::new() });
        }
        let width = seats_in(&segments) as i32 * PITCH + (segments.len() as i32 - 1) * aisle;
        let mut x = -width / 2;
        for segment in &mut segments {
            for seat in &mut segment.seats {
                (seat.x, x) = (x, x + PITCH);
                self.free.push(if seat.free { '1' } else { '0' });
            }
            x += aisle;
        }
        let row = Row { name: segments[0].row.clone(), y: self.height, reach: (width + MARGIN) / 2, segments };
        self.sections.last_mut().expect("one was added").rows.push(row);
        self.height += ROW_PITCH;
        self.width = self.width.max(width + 2 * MARGIN);
    }

    /// Returns whether a large screen may scale it to its column.
    pub fn is_scalable(&self) -> bool {
        self.width <= SCALED_WIDTH_MAX
    }

    /// Returns all segments, in the order of the drawing.
    pub fn blocks(&self) -> impl Iterator<Item = Block<'_>> {
        let rows = self.sections.iter().flat_map(|section| &section.rows);
        rows.flat_map(|row| row.segments.iter().map(move |segment| Block { row, segment, seats: &segment.seats }))
    }

    /// Returns the adjacent free seats that are nearest to the `wanted` ones, as many and in the same price class. `None`
    /// if there are none, or if the wanted ones are in several classes. The seat `lost` is not free, whatever the plan
    /// says.
    pub fn nearest(&self, wanted: &[String], lost: &str) -> Option<Block<'_>> {
        let mut places = Vec::new();
        for Block { row, segment, seats } in self.blocks() {
            let seats = seats.iter().filter(|seat| wanted.contains(&seat.ticket_id));
            places.extend(seats.map(|seat| (&segment.category_id, seat.x, row.y)));
        }
        let (class, ..) = *places.first()?;
        if places.len() != wanted.len() || places.iter().any(|(other, ..)| *other != class) {
            return None;
        }
        let count = places.len() as i32;
        let (x, y) = places.iter().fold((0, 0), |(xs, ys), (_, x, y)| (xs + x, ys + y));
        let distance = |block: &Block| {
            let across = block.seats.iter().map(|seat| seat.x).sum::<i32>() - x;
            i64::from(across).pow(2) + i64::from(block.row.y * count - y).pow(2)
        };
        let in_class = self.blocks().filter(|block| block.segment.category_id == *class);
        let windows = in_class.flat_map(|Block { row, segment, seats }| {
            seats.windows(wanted.len()).map(move |seats| Block { row, segment, seats })
        });
        windows.filter(|block| block.seats.iter().all(|seat| seat.free && seat.ticket_id != lost)).min_by_key(distance)
    }
}
