//! The chart of sales over time (SVG): one line for each load.

use super::tally::Tally;

pub const TITLE: &str = "Purchases per second, by load";
/// The edges of the plot.
const LEFT: f64 = 60.0;
const RIGHT: f64 = 700.0;
const TOP: f64 = 50.0;
const BOTTOM: f64 = 320.0;
/// Each line has its own dashes too, for readers who cannot tell the colours apart.
const STYLES: [(&str, &str); 4] = [("#2563eb", "none"), ("#b45309", "8 3"), ("#047857", "2 3"), ("#6b7280", "8 3 2 3")];
/// Intervals of an axis, at most.
const TICKS_MAX: u64 = 8;

pub fn sales(loads: &[Tally]) -> String {
    let seconds = Axis::up_to(loads.iter().map(|tally| tally.sales.len() as u64).max().unwrap_or(0));
    let sales = Axis::up_to(loads.iter().flat_map(|tally| &tally.sales).copied().max().unwrap_or(0));
    let x = |second: f64| LEFT + (RIGHT - LEFT) * second / seconds.end as f64;
    let y = |count: u64| BOTTOM - (BOTTOM - TOP) * count as f64 / sales.end as f64;
    let mut svg = format!(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 860 370' font-family='sans-serif' font-size='13'>\n\
         <title>{TITLE}</title>\n<rect width='100%' height='100%' fill='white'/>\n\
         <text x='16' y='28' font-size='15' font-weight='bold'>{TITLE}</text>\n\
         <text x='380' y='360' text-anchor='middle'>seconds since the first arrival</text>\n"
    );
    for count in sales.ticks() {
        let y = y(count);
        svg += &format!("<path d='M{LEFT} {y:.0}H{RIGHT}' stroke='#e5e7eb'/>");
        svg += &format!("<text x='52' y='{:.0}' text-anchor='end'>{count}</text>\n", y + 4.0);
    }
    for second in seconds.ticks() {
        svg += &format!("<text x='{:.0}' y='340' text-anchor='middle'>{second}</text>\n", x(second as f64));
    }
    for (number, tally) in loads.iter().enumerate() {
        let (colour, dashes) = STYLES[number % STYLES.len()];
        let style = format!("fill='none' stroke='{colour}' stroke-width='2' stroke-dasharray='{dashes}'");
        let point = |(second, count): (usize, &u64)| format!("{:.1},{:.1}", x(second as f64 + 0.5), y(*count));
        let points: Vec<String> = tally.sales.iter().enumerate().map(point).collect();
        let (row, load) = (60 + 22 * number, tally.load.unwrap_or_default());
        svg += &format!("<polyline points='{}' {style}/>\n<path d='M712 {row}h30' {style}/>", points.join(" "));
        svg += &format!("<text x='750' y='{}'>{load} × capacity</text>\n", row + 4);
    }
    svg + "</svg>\n"
}

/// An axis from 0, with ticks at round numbers.
struct Axis {
    step: u64,
    end: u64,
}

impl Axis {
    fn up_to(max: u64) -> Axis {
        let mut steps = (0..).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u64.pow(power)));
        let step = steps.find(|step| max.div_ceil(*step) <= TICKS_MAX).expect("one of them is large enough");
        Axis { step, end: max.div_ceil(step).max(1) * step }
    }

    fn ticks(&self) -> impl Iterator<Item = u64> {
        (0..=self.end).step_by(self.step as usize)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_load_has_a_line_on_shared_axes() {
        let tally = |load, counts: &[u64]| Tally { load: Some(load), sales: counts.to_vec(), ..Tally::default() };
        let svg = sales(&[tally(1, &[0, 40]), tally(10, &[20])]);
        assert!(svg.contains("points='220.0,320.0 540.0,50.0'") && svg.contains("points='220.0,185.0'"), "{svg}");
        assert!(svg.contains(">10 × capacity<"), "{svg}");
        assert_eq!([0, 8, 9, 137].map(|max| Axis::up_to(max).end), [1, 8, 10, 140]);
    }
}
