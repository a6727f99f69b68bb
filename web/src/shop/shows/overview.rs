//! The overview of a seat map: a list of its sections. A drawing is added only if the plan says where they are.

use std::collections::BTreeMap;

use holdfast_intake::plan::layout::Bounds;
use holdfast_language::t;
use holdfast_ledger::entities::Point;
use holdfast_model::seat_maps::OutlineView;

use super::legend::Legend;
use super::plan_cache::SectionStock;
use crate::ui::money::Count;

/// The most sections on one page.
pub const SECTIONS_MAX: usize = 300;
/// More sections with coordinates are listed by name. Their own order is by their distance from the front.
const UNSORTED_MAX: usize = 8;
/// The longer side of the drawing, in its own units. Whole numbers of them are exact enough.
const SIDE: i64 = 1_000;
/// The room for the stage above the sections.
const STAGE_HEIGHT: i32 = 90;
/// The sizes of a section's name in the drawing. A name that does not fit at the smallest is left to the list.
const FONT_SIZE_MIN: i32 = 14;
const FONT_SIZE_MAX: i32 = 44;
/// The room around an arena's field, and its least size, in percent of the drawing.
const FIELD_MARGIN: i32 = 3;
const FIELD_SIZE_MIN: i32 = 20;

/// A section in the list.
pub struct Tile {
    pub name: String,
    /// `£34.00`, `from £34.00`, or why nothing can be bought.
    pub price: String,
    pub free: Count,
    /// The lowest price of a free seat, in minor units and as it is shown.
    lowest: Option<(u64, String)>,
    /// The colour of most of its free seats. `None` if no seat is free.
    pub colour: Option<usize>,
}

/// A section in the drawing.
pub struct Shape {
    pub name: String,
    pub colour: Option<usize>,
    /// The corners, as the attribute `points` of a polygon.
    pub corners: String,
    pub centre: Point,
    /// Its name, or only the number at the end of a name that does not fit.
    pub label: String,
    /// `None` if its label does not fit.
    pub font_size: Option<i32>,
}

pub struct Drawing {
    pub shapes: Vec<Shape>,
    pub width: i32,
    pub height: i32,
    pub has_stage: bool,
    pub field: Option<Field>,
}

/// The free middle of an arena.
pub struct Field {
    pub corner: Point,
    pub width: i32,
    pub height: i32,
    /// The name of each stand, at the edge that is nearest to it.
    pub stands: Vec<(String, Point)>,
}

impl Field {
    /// Returns the largest rectangle in the middle of a drawing that has none of the sections' `corners`, unless it is small.
    fn between(corners: impl Iterator<Item = Point>, shapes: &[Shape], centre: Point) -> Option<Field> {
        // A point's distance from the centre, where the drawing's edges are at 100.
        let reach = |at: Point| {
            ((at.x - centre.x).abs() * 100 / centre.x.max(1)).max((at.y - centre.y).abs() * 100 / centre.y.max(1))
        };
        let size = corners.chain(shapes.iter().map(|shape| shape.centre)).map(reach).min()? - FIELD_MARGIN;
        let mut stands = BTreeMap::<&str, Vec<Point>>::new();
        for shape in shapes.iter().filter(|shape| shape.label != shape.name) {
            stands.entry(split_number(&shape.name).0.trim_end_matches([' ', '-'])).or_default().push(shape.centre);
        }
        let named = stands.into_iter().filter_map(|(name, centres)| {
            let middle = Bounds::of(centres.into_iter()).centre();
            // A tier that goes all the way round has no side.
            let far = Some(reach(middle)).filter(|far| *far > size.max(0))?;
            let inside = |at: i32, centre: i32| centre + (at - centre) * size * 7 / (far * 10);
            Some((name.to_string(), Point { x: inside(middle.x, centre.x), y: inside(middle.y, centre.y) }))
        });
        let half = Point { x: centre.x * size / 100, y: centre.y * size / 100 };
        (size >= FIELD_SIZE_MIN).then(|| Field {
            corner: Point { x: centre.x - half.x, y: centre.y - half.y },
            width: 2 * half.x,
            height: 2 * half.y,
            stands: named.take(UNSORTED_MAX).collect(),
        })
    }
}

pub struct Overview {
    pub tiles: Vec<Tile>,
    pub drawing: Option<Drawing>,
}

/// Returns a name without the digits at its end, and these.
fn split_number(name: &str) -> (&str, &str) {
    name.split_at(name.trim_end_matches(|character: char| character.is_ascii_digit()).len())
}

/// Returns the sections in the order of their list. `outlines` are those of all sections, or none.
pub fn in_list_order<'a>(sections: &'a [SectionStock], outlines: &[OutlineView]) -> Vec<&'a SectionStock> {
    let mut listed: Vec<&'a SectionStock> = sections.iter().collect();
    if outlines.len() > UNSORTED_MAX {
        listed.sort_by_cached_key(|section| {
            let (words, number) = split_number(&section.name);
            (words.to_lowercase(), number.parse::<u64>().ok())
        });
    }
    listed
}

impl Tile {
    fn new(section: &SectionStock, legend: &Legend) -> Tile {
        let known = section.categories.iter().filter_map(|stock| Some((stock.free, legend.class(&stock.id)?)));
        let known: Vec<_> = known.collect();
        let free = || known.iter().filter(|(free, _)| *free > 0);
        let has_ordinary_seats = free().any(|(_, (_, swatch))| !swatch.is_wheelchair);
        let ordinary = || free().filter(move |(_, (_, swatch))| !(has_ordinary_seats && swatch.is_wheelchair));
        let prices = || ordinary().map(|(_, (class, _))| *class);
        Tile {
            name: section.name.clone(),
            price: match prices().min_by_key(|class| class.paid_minor) {
                Some(lowest) if prices().all(|class| class.paid_minor == lowest.paid_minor) => lowest.price.clone(),
                Some(lowest) => t!("from-price", price = lowest.price),
                None if known.is_empty() => t!("event-not-on-sale").into(),
                None => t!("sold-out").into(),
            },
            lowest: prices().map(|class| (class.paid_minor, class.price.clone())).min(),
            free: Count(free().map(|(free, _)| *free).sum()),
            colour: free().max_by_key(|(free, _)| *free).map(|(_, (_, swatch))| swatch.colour),
        }
    }

    pub fn caption(&self) -> &str {
        if self.name.is_empty() { t!("other-seats") } else { &self.name }
    }
}

impl Drawing {
    fn new(outlines: &[OutlineView], tiles: &[Tile], has_stage: bool) -> Drawing {
        let Bounds { min, max } = Bounds::of(outlines.iter().flat_map(|it| &it.corners).map(|it| Point::from(*it)));
        let (longer, top) = (i64::from((max.x - min.x).max(max.y - min.y).max(1)), i32::from(has_stage) * STAGE_HEIGHT);
        let scaled = |units: i32| (i64::from(units) * SIDE / longer) as i32;
        let shape = |outline: &OutlineView| {
            let corners =
                outline.corners.iter().map(|it| Point { x: scaled(it.x - min.x), y: scaled(it.y - min.y) + top });
            let bounds = Bounds::of(corners.clone());
            let size_of = |label: &str| {
                let letters = label.chars().count() as i32 + 1;
                ((bounds.max.x - bounds.min.x) * 3 / 2 / letters).min((bounds.max.y - bounds.min.y) * 2 / 3)
            };
            let (name, (_, number)) = (outline.section.as_str(), split_number(&outline.section));
            let label = if size_of(name) >= FONT_SIZE_MIN || number.is_empty() { name } else { number };
            let fitting = size_of(label);
            Shape {
                name: outline.section.clone(),
                colour: tiles.iter().find(|tile| tile.name == outline.section).and_then(|tile| tile.colour),
                corners: corners.map(|it| format!("{},{}", it.x, it.y)).collect::<Vec<_>>().join(" "),
                centre: bounds.centre(),
                label: label.to_string(),
                font_size: (fitting >= FONT_SIZE_MIN).then_some(fitting.min(FONT_SIZE_MAX)),
            }
        };
        let (width, height) = (scaled(max.x - min.x), scaled(max.y - min.y) + top);
        let shapes: Vec<Shape> = outlines.iter().map(shape).collect();
        let corners = outlines
            .iter()
            .flat_map(|it| &it.corners)
            .map(|it| Point { x: scaled(it.x - min.x), y: scaled(it.y - min.y) });
        let field = Field::between(corners, &shapes, Point { x: width / 2, y: height / 2 }).filter(|_| !has_stage);
        Drawing { shapes, width, height, has_stage, field }
    }
}

impl Overview {
    /// `outlines` are those of all sections, or none. They are drawn if the page lists them all.
    pub fn new(sections: &[&SectionStock], legend: &Legend, outlines: &[OutlineView], has_stage: bool) -> Overview {
        let tiles: Vec<Tile> = sections.iter().map(|section| Tile::new(section, legend)).collect();
        let drawing = (outlines.len() == tiles.len()).then(|| Drawing::new(outlines, &tiles, has_stage));
        Overview { tiles, drawing }
    }

    /// Groups many sections by their stand: `West 136` is in `West`, and `136` in `100s`. A single group has no name.
    pub fn stands(&self) -> Vec<(String, Vec<&Tile>)> {
        let mut stands: Vec<(String, Vec<&Tile>)> = Vec::new();
        for tile in &self.tiles {
            let name = match split_number(tile.caption()) {
                ("", number) if number.len() > 2 => format!("{}00s", &number[..number.len() - 2]),
                (words, "") => words.rsplit_once(' ').map_or(words, |(stand, _)| stand).into(),
                (words, _) => words.trim_end_matches([' ', '-']).into(),
            };
            match stands.iter_mut().find(|(other, _)| *other == name) {
                Some((_, tiles)) => tiles.push(tile),
                None => stands.push((name, vec![tile])),
            }
        }
        let helps = self.tiles.len() > 2 * UNSORTED_MAX && (2..=self.tiles.len() / 2).contains(&stands.len());
        if helps { stands } else { vec![(String::new(), self.tiles.iter().collect())] }
    }

    /// `4,800 free, from £34.00`
    pub fn summary(tiles: &[&Tile]) -> String {
        match tiles.iter().filter_map(|tile| tile.lowest.as_ref()).min() {
            Some((_, price)) => {
                t!("event-count-free-from-price", count = Count(tiles.iter().map(|tile| tile.free.0).sum()), price)
            }
            None => t!("sold-out").into(),
        }
    }
}
