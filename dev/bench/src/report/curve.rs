//! Latency against throughput, with a point for each number of clients: as a table, and as a picture (SVG).

use super::cells::grouped;
use super::plot::{colour, frame};
use super::table::{milliseconds, ratio};
use super::{Results, Series};
use crate::systems::Lane;
use crate::work::Work;

/// The edges of the area between the axes.
const LEFT: f64 = 70.0;
const RIGHT: f64 = 580.0;
const TOP: f64 = 56.0;
const BOTTOM: f64 = 376.0;
const HEIGHT: f64 = 430.0;
/// The most steps on the axis of the throughput.
const STEPS_MAX: f64 = 6.0;

fn rate(point: &Series) -> f64 {
    point.median(|round| round.per_second)
}

fn p50_us(point: &Series) -> f64 {
    point.median(|round| round.p50_us)
}

fn p99_us(point: &Series) -> f64 {
    point.median(|round| round.p99_us)
}

/// Returns the table of one kind of work, or nothing if it has no curves.
pub fn table(results: &Results, work: Work) -> String {
    let mut points: Vec<&Series> = results.points(work).collect();
    if points.is_empty() {
        return String::new();
    }
    points.sort_by_key(|point| point.clients);
    let mut text = String::from(
        "\n| clients | system | requests/s | to replicated PostgreSQL | p50 | p99 | CPU per request | … of the busiest server |\n\
         |---|---|---|---|---|---|---|---|\n",
    );
    for point in &points {
        let postgres = points.iter().find(|other| other.lane == Lane::Replicated && other.clients == point.clients);
        let cells = [
            point.clients.to_string(),
            point.system.clone(),
            grouped(rate(point)),
            postgres.filter(|it| it.lane != point.lane).map_or("–".into(), |it| ratio(&point.ratios(it))),
            milliseconds(p50_us(point)),
            milliseconds(p99_us(point)),
            format!("{:.0} µs", point.median(|round| round.processor_us)),
            format!("{:.0} µs", point.median(|round| round.busiest_us)),
        ];
        text += &format!("| {} |\n", cells.join(" | "));
    }
    text
}

pub fn title(work: Work) -> String {
    format!("{}: latency against throughput", work.title())
}

/// Draws each system's median and p99 on a logarithmic axis. A point's label is its number of clients.
pub fn plot(results: &Results, work: Work) -> String {
    let points: Vec<&Series> = results.points(work).collect();
    let highest = points.iter().map(|point| rate(point)).fold(STEPS_MAX, f64::max);
    let magnitude = 10_f64.powf((highest / STEPS_MAX).log10().floor());
    let step = (highest / STEPS_MAX / magnitude).ceil() * magnitude;
    let steps = (highest / step).ceil();
    let decade = |us: f64| us.max(1.0).log10();
    let first = points.iter().map(|point| decade(p50_us(point))).fold(3.0, f64::min).floor();
    let last = points.iter().map(|point| decade(p99_us(point))).fold(4.0, f64::max).ceil();
    let x = |rate: f64| LEFT + (RIGHT - LEFT) * rate / (steps * step);
    let y = |us: f64| BOTTOM - (BOTTOM - TOP) * (decade(us) - first) / (last - first);

    let mut svg = String::new();
    for rate in (0..=steps as u32).map(|number| f64::from(number) * step) {
        svg += &format!("<path d='M{:.1} {TOP}V{BOTTOM}' stroke='#e5e7eb'/>", x(rate));
        svg += &label(x(rate), BOTTOM + 18.0, "middle", "#111", &grouped(rate));
    }
    for us in (first as i32..=last as i32).map(|power| 10_f64.powi(power)) {
        svg += &format!("<path d='M{LEFT} {:.1}H{RIGHT}' stroke='#e5e7eb'/>", y(us));
        svg += &label(LEFT - 8.0, y(us) + 4.0, "end", "#111", &format!("{} ms", us / 1_000.0));
    }
    svg += &label(f64::midpoint(LEFT, RIGHT), BOTTOM + 40.0, "middle", "#111", "requests a second");

    let legend_x = RIGHT + 30.0;
    let mut legend_y = TOP + 10.0;
    for system in points.chunk_by(|one, other| one.lane == other.lane) {
        let colour = colour(system[0]);
        for (latency, style) in [(p50_us as fn(&Series) -> f64, "stroke-width='2'"), (p99_us, "stroke-dasharray='4'")] {
            let line: Vec<_> = system.iter().map(|it| format!("{:.1},{:.1}", x(rate(it)), y(latency(it)))).collect();
            svg += &format!("<polyline points='{}' fill='none' stroke='{colour}' {style}/>\n", line.join(" "));
        }
        for point in system {
            let (x, y) = (x(rate(point)), y(p50_us(point)));
            svg += &format!("<circle cx='{x:.1}' cy='{y:.1}' r='4' fill='{colour}'/>");
            svg += &label(x + 6.0, y + 14.0, "start", colour, &point.clients.to_string());
        }
        svg += &label(legend_x, legend_y, "start", colour, &system[0].system);
        legend_y += 20.0;
    }
    for line in ["solid: median", "dashed: p99", "numbers: clients"] {
        legend_y += 20.0;
        svg += &label(legend_x, legend_y, "start", "#111", line);
    }
    frame(&title(work), HEIGHT, &svg)
}

fn label(x: f64, y: f64, anchor: &str, colour: &str, text: &str) -> String {
    format!("<text x='{x:.1}' y='{y:.1}' text-anchor='{anchor}' fill='{colour}'>{text}</text>\n")
}

#[cfg(test)]
mod tests {
    use super::super::sample;
    use super::*;

    #[test]
    fn each_point_is_compared_with_postgresql_at_the_same_number_of_clients() {
        let text = table(&sample(), Work::Lock);
        let row = "| 1 | Holdfast, 3 nodes | 600 | 0.60 (0.50 to 0.70) | 1.50 ms | 12 ms | 190 µs | 80 µs |\n";
        assert!(text.contains(row) && text.contains("| 16 | PostgreSQL, replicated | 3,000 | – |"), "{text}");
        assert_eq!(table(&sample(), Work::Hot), "");
    }

    #[test]
    fn every_point_is_between_the_axes() {
        let picture = plot(&sample(), Work::Lock);
        let numbers = |name: &str| -> Vec<f64> {
            picture.split(name).skip(1).filter_map(|rest| rest.split('\'').next()?.parse().ok()).collect()
        };
        assert_eq!((numbers(" cx='").len(), picture.matches("<polyline").count()), (4, 4));
        assert!(numbers(" cx='").iter().all(|x| (LEFT..=RIGHT).contains(x)), "{picture}");
        assert!(numbers(" cy='").iter().all(|y| (TOP..=BOTTOM).contains(y)), "{picture}");
    }
}
