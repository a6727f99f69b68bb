//! An experiment: one schedule under each value of one setting, with the figures as CSV and as a chart.

use std::error::Error;
use std::path::{Path, PathBuf};
use std::str::FromStr;

use clap::{Args, value_parser};
use plotters::prelude::*;
use toml::{Table, Value};

use super::{pool, read, run};
use crate::finding::Class;
use crate::report::Figures;
use crate::schedule::Schedule;

/// The figures of the chart, each with its title.
type Panel = (&'static str, fn(&Figures) -> f64);
const PANELS: [Panel; 4] = [
    ("longest time without a leader (ms)", |it| it.leaderless_max_ms as f64),
    ("elections", |it| it.elections as f64),
    ("all time without a leader (ms)", |it| it.leaderless_ms as f64),
    ("p99 of the calls (ms)", |it| it.latency_p99_ms),
];

/// A path in a schedule, with one or several values.
#[derive(Debug, Clone)]
pub struct Setting {
    path: String,
    values: Vec<Value>,
}

impl FromStr for Setting {
    type Err = &'static str;

    /// Reads the values as TOML, and otherwise as words without quotes.
    fn from_str(text: &str) -> Result<Setting, Self::Err> {
        let (path, list) = text.split_once('=').filter(|(_, list)| !list.is_empty()).ok_or("write PATH=VALUE")?;
        let parsed = format!("list = [{list}]").parse().ok().and_then(|mut table: Table| table.remove("list"));
        let values = match parsed {
            Some(Value::Array(values)) if !values.is_empty() => values,
            _ => list.split(',').map(Value::from).collect(),
        };
        Ok(Setting { path: path.into(), values })
    }
}

/// Applies settings that have one value each.
pub fn apply(settings: &[Setting], schedule: Schedule) -> Result<Schedule, String> {
    settings.iter().try_fold(schedule, |schedule, Setting { path, values }| match &values[..] {
        [value] => schedule.with(path, value.clone()).map_err(|invalid| invalid.to_string()),
        _ => Err(format!("{path}: only the first --set of a sweep takes several values")),
    })
}

/// The schedule, and what to vary.
#[derive(Args)]
pub struct Sweep {
    file: PathBuf,
    /// The setting to vary, such as `cluster.heartbeat_ms=50,100,200`. Further ones replace one value each.
    #[arg(long, value_name = "PATH=A,B,C", required = true)]
    set: Vec<Setting>,
    /// Number of seeds for each value, from the schedule's own on.
    #[arg(long, default_value_t = 10, value_parser = value_parser!(u64).range(1..=100_000))]
    seeds: u64,
    #[arg(long, default_value_t = 2, value_parser = value_parser!(u32).range(1..=256))]
    jobs: u32,
    /// The CSV file, next to which the chart is written; default: the schedule's name, in this directory.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

impl Sweep {
    /// Runs all values under the same seeds, and returns the worst class.
    pub fn run(&self) -> Result<Class, String> {
        let (Setting { path, values }, others) = self.set.split_first().expect("clap requires a setting");
        let base = apply(others, read(&self.file)?)?;
        let schedules: Result<Vec<Schedule>, _> = values.iter().map(|value| base.with(path, value.clone())).collect();
        let schedules = schedules.map_err(|invalid| invalid.to_string())?;
        let out = self.out.clone().unwrap_or_else(|| self.file.file_name().unwrap_or_default().into());
        let (table, chart) = (out.with_extension("csv"), out.with_extension("svg"));
        let mut csv = csv::Writer::from_path(&table).map_err(|error| format!("{}: {error}", table.display()))?;
        let work = (0..values.len()).flat_map(|at| (0..self.seeds).map(move |by| (at, base.seed.wrapping_add(by))));
        let mut results: Vec<(String, Vec<Figures>)> =
            values.iter().map(|value| (value.as_str().map_or(value.to_string(), String::from), Vec::new())).collect();
        let (mut progress, mut worst) = (pool::Progress::new(values.len() as u64 * self.seeds), Class::Passed);
        let one = |(at, seed): &(usize, u64)| run(&Schedule { seed: *seed, ..schedules[*at].clone() }, false);
        pool::each(self.jobs, work, one, |(at, seed), report| {
            progress.count(&format!("{path}={}, seed {seed}", results[at].0), report.findings.first());
            worst = worst.max(report.class);
            results[at].1.push(report.figures(seed));
        });
        drop(progress);
        #[derive(serde::Serialize)]
        struct Varied<'a> {
            value: &'a str,
        }
        println!("| {path} | {} |\n|---|---|---|---|---|", PANELS.map(|(title, _)| title).join(" | "));
        for (value, runs) in &mut results {
            runs.sort_by_key(|figures| figures.seed);
            let written = runs.iter().try_for_each(|figures| csv.serialize((Varied { value }, figures)));
            written.and_then(|()| Ok(csv.flush()?)).map_err(|error| format!("{}: {error}", table.display()))?;
            let cells = PANELS
                .map(|(_, of)| spread(runs, of))
                .map(|(min, mean, max)| format!("{mean:.1} ({min:.0} to {max:.0})"));
            println!("| {value} | {} |", cells.join(" | "));
        }
        draw(&chart, path, &results).map_err(|error| format!("{}: {error}", chart.display()))?;
        println!("\nwritten: {}\nwritten: {}\nverdict: {}", table.display(), chart.display(), worst.name());
        Ok(worst)
    }
}

/// Returns the least, the mean and the greatest value of a figure.
fn spread(runs: &[Figures], of: fn(&Figures) -> f64) -> (f64, f64, f64) {
    let values = || runs.iter().map(of);
    (values().fold(f64::MAX, f64::min), values().sum::<f64>() / runs.len() as f64, values().fold(0.0, f64::max))
}

/// Draws each figure's mean as a line, and its range as a bar at each value.
fn draw(file: &Path, path: &str, results: &[(String, Vec<Figures>)]) -> Result<(), Box<dyn Error>> {
    let page = SVGBackend::new(file, (880, 600)).into_drawing_area();
    page.fill(&WHITE)?;
    for (area, (title, of)) in page.split_evenly((2, 2)).iter().zip(PANELS) {
        let points: Vec<_> = (0..).zip(results).map(|(at, (_, runs))| (at, spread(runs, of))).collect();
        let top = points.iter().map(|(_, (.., max))| max * 1.05).fold(1.0, f64::max);
        let mut builder = ChartBuilder::on(area);
        builder.caption(title, ("sans-serif", 20)).margin(12).x_label_area_size(44).y_label_area_size(52);
        let mut chart = builder.build_cartesian_2d(-1..points.len() as i32, 0.0..top)?;
        let value = |at: &i32| results.get(*at as usize).map_or(String::new(), |(value, _)| value.clone());
        let mut mesh = chart.configure_mesh();
        mesh.disable_x_mesh().y_max_light_lines(0).y_labels(6).label_style(("sans-serif", 16)).x_desc(path);
        mesh.x_labels(points.len() + 2).x_label_formatter(&value).y_label_formatter(&|y| format!("{y}")).draw()?;
        chart
            .draw_series(LineSeries::new(points.iter().map(|(at, (_, mean, _))| (*at, *mean)), BLUE.stroke_width(2)))?;
        let bar = |&(at, (min, mean, max)): &(i32, _)| ErrorBar::new_vertical(at, min, mean, max, BLUE.filled(), 8);
        chart.draw_series(points.iter().map(bar))?;
    }
    Ok(page.present()?)
}
