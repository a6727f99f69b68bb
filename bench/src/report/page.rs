//! The page with the figures: a run replaces what stands between its command's markers.

use std::fs;
use std::path::{Path, PathBuf};

use super::{Results, plot, table};
use crate::Outcome;

/// The directory of the plots, next to the page.
const PLOTS: &str = "performance";

pub struct Page {
    path: PathBuf,
    /// The line before the figures.
    begin: String,
    /// The line after them.
    end: String,
}

impl Page {
    /// Finds the markers of a command in a page.
    pub fn open(path: &Path, command: &str) -> Outcome<Page> {
        let [begin, end] = ["begin", "end"].map(|place| format!("<!-- {command}: {place} -->"));
        let page = Page { path: path.to_path_buf(), begin: begin + "\n", end };
        page.around()?;
        Ok(page)
    }

    /// Replaces the text between the markers.
    pub fn put(&self, text: &str) -> Outcome<()> {
        // The page is read again: people may have changed the rest of it during the run.
        let [before, after] = self.around()?;
        fs::write(&self.path, format!("{before}{text}{after}"))?;
        Ok(())
    }

    /// Puts the tables and the plots of a run into the page.
    pub fn write(&self, results: &Results) -> Outcome<()> {
        let directory = self.path.parent().unwrap_or(Path::new("")).join(PLOTS);
        fs::create_dir_all(&directory)?;
        fs::write(directory.join("rates.svg"), plot::rates(results))?;
        fs::write(directory.join("latencies.svg"), plot::latencies(results))?;
        let plots = format!(
            "\n![Locks a second, by system]({PLOTS}/rates.svg)\n\n![Latencies at half of the highest rate, by system]({PLOTS}/latencies.svg)\n"
        );
        self.put(&(table::all(results) + &plots))
    }

    /// Returns the text up to the first marker, and from the second one on.
    fn around(&self) -> Outcome<[String; 2]> {
        let text =
            fs::read_to_string(&self.path).map_err(|error| format!("--write {}: {error}", self.path.display()))?;
        let (begin, end) = (self.begin.as_str(), self.end.as_str());
        let cut = text.split_once(begin).and_then(|(before, rest)| Some((before, rest.split_once(end)?.1)));
        match cut {
            Some((before, after)) => Ok([format!("{before}{begin}"), format!("{end}{after}")]),
            None => {
                let page = self.path.display();
                Err(format!("--write {page}: it has no line {:?} before {end:?}", begin.trim()).into())
            }
        }
    }
}

#[cfg(test)]
mod tests {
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
            Page::open(&path, COMMAND).unwrap().write(&sample()).unwrap();
            let text = fs::read_to_string(&path).unwrap();
            assert!(
                text.starts_with("# Title\n") && text.ends_with("\nlast line\n") && !text.contains("an earlier run"),
                "{text}"
            );
            assert_eq!((text.matches("### One lock a request").count(), text.matches(BEGIN).count()), (1, 1));
        }
        assert!(dir.path().join("performance/rates.svg").exists());
        assert!(Page::open(&path, "another command").is_err());
        fs::write(&path, END.to_string() + BEGIN).unwrap();
        assert!(Page::open(&path, COMMAND).is_err());
    }

    #[test]
    fn a_change_during_the_run_stays() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("page.md");
        fs::write(&path, format!("old\n{BEGIN}{END}\n")).unwrap();
        let page = Page::open(&path, COMMAND).unwrap();
        fs::write(&path, format!("new\n{BEGIN}{END}\n")).unwrap();
        page.put("figures\n").unwrap();
        assert_eq!(fs::read_to_string(&path).unwrap(), format!("new\n{BEGIN}figures\n{END}\n"));
    }
}
