//! The figures as pictures (SVG): a row for each system.

use super::{Results, Series};
use crate::report::cells::grouped;
use crate::systems::Lane;
use crate::work::Work;

const WIDTH: f64 = 820.0;
/// Where the names end and the figures begin.
const LEFT: f64 = 290.0;
/// Where the figures end; text may stand behind it.
const RIGHT: f64 = 740.0;
const TOP: f64 = 48.0;
const ROW: f64 = 30.0;
const OURS: &str = "#2563eb";
const OTHER_BUILDS: &str = "#d97706";
const OTHERS: &str = "#8b95a3";
/// The shortest latency on the axis, in microseconds.
const SHORTEST_US: f64 = 100.0;

/// Locks a second: a bar for the median, and a line from the lowest to the highest round.
pub fn rates(results: &Results) -> String {
    let highest = results.of(Work::Lock).map(|series| series.spread().1).fold(1.0, f64::max);
    let x = |rate: f64| LEFT + (RIGHT - LEFT) * rate / highest;
    picture("One lock a request: locks a second", results, Work::Lock, |series, y| {
        let rate = series.median(|round| round.per_second);
        let (from, to) = series.spread();
        let (width, top, colour) = (x(rate) - LEFT, y - 8.0, colour(series));
        format!(
            "<rect x='{LEFT}' y='{top:.0}' width='{width:.1}' height='16' fill='{colour}'/>\
             <path d='M{:.1} {y:.0}H{:.1}' stroke='#111' stroke-width='2'/>\
             <text x='{:.1}' y='{:.0}'>{}</text>\n",
            x(from),
            x(to),
            x(to) + 8.0,
            y + 5.0,
            grouped(rate)
        )
    })
}

/// Latencies at half of the highest rate, on a logarithmic axis: p50, p99 and p99.9.
pub fn latencies(results: &Results) -> String {
    let slowest = results.of(Work::HalfRate).map(|series| series.median(|round| round.p999_us));
    let decades = (slowest.fold(10.0 * SHORTEST_US, f64::max) / SHORTEST_US).log10();
    let x = |us: f64| LEFT + (RIGHT - LEFT) * (us.max(SHORTEST_US) / SHORTEST_US).log10() / decades;
    let title = "At half of the highest rate: p50, p99 and p99.9 in milliseconds, on a logarithmic axis";
    picture(title, results, Work::HalfRate, |series, y| {
        let times_us = [
            series.median(|round| round.p50_us),
            series.median(|round| round.p99_us),
            series.median(|round| round.p999_us),
        ];
        let colour = colour(series);
        let line = format!("<path d='M{:.1} {y:.0}H{:.1}' stroke='{colour}'/>", x(times_us[0]), x(times_us[2]));
        // p99.9 is often so close to p99 that both labels do not fit below their dots.
        let (below, beside) = ((0.0, 15.0, "middle"), (8.0, 4.0, "start"));
        let marks = times_us.into_iter().zip([below, below, beside]).map(|(us, (right, down, anchor))| {
            let (at, ms) = (x(us), us / 1_000.0);
            let text = if ms < 10.0 { format!("{ms:.1}") } else { format!("{ms:.0}") };
            format!(
                "<circle cx='{at:.1}' cy='{y:.0}' r='4' fill='{colour}'/>\
                 <text x='{:.1}' y='{:.0}' text-anchor='{anchor}' font-size='10'>{text}</text>",
                at + right,
                y + down
            )
        });
        format!("{line}{}\n", marks.collect::<String>())
    })
}

pub(super) fn colour(series: &Series) -> &'static str {
    match series.lane {
        Lane::Holdfast(_) => OURS,
        Lane::OtherBuild(_) => OTHER_BUILDS,
        _ => OTHERS,
    }
}

/// Draws one row a system: its name, and what `draw` makes of it at the height `y`.
fn picture(title: &str, results: &Results, work: Work, draw: impl Fn(&Series, f64) -> String) -> String {
    let mut rows = String::new();
    let mut y = TOP + ROW / 2.0;
    for series in results.of(work) {
        rows += &format!("<text x='{}' y='{:.0}' text-anchor='end'>{}</text>", LEFT - 10.0, y + 5.0, series.system);
        rows += &draw(series, y);
        y += ROW;
    }
    frame(title, y, &rows)
}

/// Returns a picture with a title above its `content`.
pub(super) fn frame(title: &str, height: f64, content: &str) -> String {
    format!(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 {WIDTH} {height:.0}' font-family='sans-serif' font-size='13'>\n\
         <title>{title}</title>\n<rect width='100%' height='100%' fill='white'/>\n\
         <text x='16' y='28' font-size='15' font-weight='bold'>{title}</text>\n{content}</svg>\n"
    )
}

#[cfg(test)]
mod tests {
    use super::super::sample;
    use super::*;

    #[test]
    fn every_system_has_its_row_within_the_picture() {
        let results = sample();
        for (picture, work) in [(rates(&results), Work::Lock), (latencies(&results), Work::HalfRate)] {
            for series in results.of(work) {
                assert!(picture.contains(&format!(">{}</text>", series.system)), "{picture}");
            }
            let places = picture.split(" x='").skip(1).filter_map(|rest| rest.split('\'').next()?.parse().ok());
            let places: Vec<f64> = places.collect();
            assert!(places.len() > 2 && places.iter().all(|x| (0.0..WIDTH).contains(x)), "{picture}");
        }
        assert!(rates(&results).contains("width='405.0'"), "9,000 of 10,000");
    }
}
