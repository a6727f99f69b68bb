//! The overview of a seat map: its sections as tiles in arcs around the stage. A plan has no coordinates, so the arcs
//! follow its order, and a new one begins where the price class changes.

use super::legend::Legend;
use super::plan_cache::SectionStock;
use crate::ui::money::Count;

/// The most sections on one page.
pub const SECTIONS_MAX: usize = 300;
/// With more sections, the arcs reach around the stage.
const NARROW_SECTIONS_MAX: usize = 9;
/// The depth of a tile and the gap between tiles, in pixels at full size.
const DEPTH: f64 = 52.0;
const GAP: f64 = 5.0;
/// The width of a character of a tile's name, and the least number of them that fits.
const CHARACTER_WIDTH: f64 = 8.5;
const CHARACTERS_MIN: usize = 8;
const CHARACTERS_MAX: usize = 22;
/// The drawing is at least this large on a phone, so that a tile is a target of 32 pixels.
const SCALE_MIN: f64 = 0.62;

/// A section in the drawing.
pub struct Tile {
    pub name: String,
    /// The name, shortened to fit.
    pub caption: String,
    /// `B · £34.00`, `from £34.00` or `Sold out`.
    pub detail: String,
    /// For screen readers: `from £34.00, 120 free`.
    pub summary: String,
    /// `None` if no seat is free.
    pub colour: Option<usize>,
    pub outline: String,
    /// The transform that moves and rotates a label to the tile's centre.
    pub transform: String,
}

pub struct Overview {
    pub tiles: Vec<Tile>,
    pub view_box: String,
    pub width: i32,
    pub height: i32,
    pub stage_outline: String,
    pub stage_y: i32,
}

/// The shape of all arcs. Angles are in radians, from straight down.
struct Fan {
    /// The radius of the stage's front edge.
    radius: f64,
    half_angle: f64,
}

/// Rounds a number for the drawing. A stadium has hundreds, and formatting them as floats is ten times slower.
fn whole(number: f64) -> i32 {
    number.round() as i32
}

fn point(radius: f64, angle: f64) -> String {
    format!("{} {}", whole(radius * angle.sin()), whole(radius * angle.cos()))
}

/// Returns the path around a part of a ring.
fn outline(inner: f64, outer: f64, from: f64, to: f64) -> String {
    let [near_from, near_to] = [from + GAP / 2.0 / inner, to - GAP / 2.0 / inner].map(|angle| point(inner, angle));
    let [far_from, far_to] = [from + GAP / 2.0 / outer, to - GAP / 2.0 / outer].map(|angle| point(outer, angle));
    let [inner, outer] = [inner, outer].map(whole);
    format!("M{near_from}A{inner} {inner} 0 0 0 {near_to}L{far_to}A{outer} {outer} 0 0 1 {far_from}Z")
}

fn caption(name: &str) -> String {
    match name.chars().count() {
        0 => "Other seats".into(),
        1..=CHARACTERS_MAX => name.into(),
        _ => name.chars().take(CHARACTERS_MAX - 1).chain(['…']).collect(),
    }
}

impl Tile {
    fn new(section: &SectionStock, legend: &Legend, inner: f64, from: f64, to: f64) -> Tile {
        let free = section.categories.iter().filter(|stock| stock.free > 0);
        let count = Count(free.clone().map(|stock| stock.free).sum());
        let classes: Vec<_> = free.filter_map(|stock| Some((stock.free, legend.class(&stock.id)?))).collect();
        let main = classes.iter().max_by_key(|(free, _)| *free).map(|(_, class)| *class);
        let lowest = classes.iter().map(|(_, (class, _))| *class).min_by_key(|class| class.minor);
        let middle = (from + to) / 2.0;
        Tile {
            name: section.name.clone(),
            caption: caption(&section.name),
            detail: match (main, lowest) {
                (Some((class, swatch)), _) if classes.len() == 1 => format!("{} · {}", swatch.letter, class.price),
                (_, Some(class)) => format!("from {}", class.price),
                _ => "Sold out".into(),
            },
            summary: lowest.map_or("sold out".into(), |class| format!("from {}, {count} free", class.price)),
            colour: main.map(|(_, swatch)| swatch.colour),
            outline: outline(inner, inner + DEPTH, from, to),
            transform: format!(
                "translate({})rotate({})",
                point(inner + DEPTH / 2.0, middle),
                whole(-middle.to_degrees())
            ),
        }
    }
}

impl Overview {
    pub fn new(sections: &[SectionStock], legend: &Legend) -> Overview {
        let fan = match sections.len() {
            0..=NARROW_SECTIONS_MAX => Fan { radius: 400.0, half_angle: 0.3 },
            _ => Fan { radius: 110.0, half_angle: 1.2 },
        };
        let swatch = |section: &SectionStock| Some(legend.class(&section.categories.first()?.id)?.0.swatch);
        let (mut tiles, mut inner) = (Vec::new(), fan.radius + 3.0 * GAP);
        for mut tier in sections.chunk_by(|one, other| swatch(one) == swatch(other)) {
            let longest = tier.iter().map(|section| caption(&section.name).chars().count()).max().unwrap_or_default();
            let width = (longest.max(CHARACTERS_MIN) + 1) as f64 * CHARACTER_WIDTH;
            while !tier.is_empty() {
                let room = ((inner + DEPTH / 2.0) * 2.0 * fan.half_angle / width).max(1.0) as usize;
                // The arcs of a tier are about equally full.
                let (arc, rest) = tier.split_at(tier.len() / tier.len().div_ceil(room));
                let step = 2.0 * fan.half_angle / arc.len() as f64;
                for (at, section) in arc.iter().enumerate() {
                    let from = at as f64 * step - fan.half_angle;
                    tiles.push(Tile::new(section, legend, inner, from, from + step));
                }
                (tier, inner) = (rest, inner + DEPTH + GAP);
            }
        }
        let stage_inner = fan.radius - DEPTH;
        let (half, top) = (inner * fan.half_angle.sin(), stage_inner * fan.half_angle.cos() - GAP);
        Overview {
            tiles,
            view_box: format!("{:.0} {top:.0} {:.0} {:.0}", -half, 2.0 * half, inner - top),
            width: (2.0 * half * SCALE_MIN) as i32,
            height: ((inner - top) * SCALE_MIN) as i32,
            stage_outline: outline(stage_inner, fan.radius, -fan.half_angle, fan.half_angle),
            stage_y: (fan.radius - DEPTH / 2.0) as i32,
        }
    }
}
