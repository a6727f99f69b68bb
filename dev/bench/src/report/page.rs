//! Puts the tables and plots of a comparison into the page with the figures.

use holdfast_measure::page::Page;

use super::{Results, curve, plot, table};
use crate::Outcome;
use crate::work::Work;

/// Replaces the page's tables and plots by those of a run.
pub fn write(page: &Page, results: &Results) -> Outcome<()> {
    let rates = page.put_chart("rates", "Locks a second, by system", &plot::rates(results))?;
    let title = "Latencies at half of the highest rate, by system";
    let latencies = page.put_chart("latencies", title, &plot::latencies(results))?;
    let mut text = table::all(results) + &rates + &latencies;
    for work in Work::CURVES.into_iter().filter(|work| results.points(*work).next().is_some()) {
        let name = format!("curve-{work:?}").to_lowercase();
        text += &page.put_chart(&name, &curve::title(work), &curve::plot(results, work))?;
    }
    Ok(page.put(&text)?)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::super::sample;
    use super::*;

    const COMMAND: &str = "make bench";
    const BEGIN: &str = "<!-- make bench: begin -->\n";
    const END: &str = "<!-- make bench: end -->";

    #[test]
    fn a_run_replaces_the_one_before_and_nothing_else() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("page.md");
        fs::write(&path, format!("# Title\n{BEGIN}an earlier run\n{END}\nlast line\n")).unwrap();
        for _ in 0..2 {
            write(&Page::open(&path, COMMAND).unwrap(), &sample()).unwrap();
            let text = fs::read_to_string(&path).unwrap();
            assert!(
                text.starts_with("# Title\n") && text.ends_with("\nlast line\n") && !text.contains("an earlier run"),
                "{text}"
            );
            assert_eq!((text.matches("### One lock a request").count(), text.matches(BEGIN).count()), (1, 1));
        }
        assert!(dir.path().join("performance/rates.svg").exists());
        assert!(dir.path().join("performance/curve-lock.svg").exists());
        assert!(Page::open(&path, "another command").is_err());
        fs::write(&path, END.to_string() + BEGIN).unwrap();
        assert!(Page::open(&path, COMMAND).is_err());
    }
}
