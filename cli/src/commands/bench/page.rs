//! A page with the figures of a benchmark. A run replaces the text between the markers of its command.

use std::fs;
use std::path::{Path, PathBuf};

use crate::failure::Failure;

pub struct Page {
    path: PathBuf,
    /// The line before the figures.
    begin: String,
    /// The line after them.
    end: String,
}

impl Page {
    /// Finds the markers of `command`. A page without them is rejected before the run, not after it.
    pub fn open(path: &Path, command: &str) -> Result<Page, Failure> {
        let [begin, end] = ["begin", "end"].map(|place| format!("<!-- {command}: {place} -->"));
        let page = Page { path: path.to_path_buf(), begin: begin + "\n", end };
        page.around()?;
        Ok(page)
    }

    /// Replaces the text between the markers.
    pub fn put(&self, text: &str) -> Result<(), Failure> {
        // The page is read again, because people may have changed the rest of it during the run.
        let [before, after] = self.around()?;
        let written = fs::write(&self.path, format!("{before}{text}{after}"));
        written.map_err(|error| Failure::failed(format!("--write {}: {error}", self.path.display())))
    }

    /// Writes a chart into the directory `performance` next to the page. Returns the Markdown that shows it.
    pub fn put_chart(&self, name: &str, title: &str, svg: &str) -> Result<String, Failure> {
        let relative = format!("performance/{name}.svg");
        let file = self.path.with_file_name(&relative);
        let written = file.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(&file, svg));
        written.map_err(|error| Failure::failed(format!("--write {}: {error}", file.display())))?;
        Ok(format!("\n![{title}]({relative})\n"))
    }

    /// Returns the text up to the first marker, and from the second one on.
    fn around(&self) -> Result<[String; 2], Failure> {
        let refused = |why: String| Failure::usage(format!("--write {}: {why}", self.path.display()));
        let text = fs::read_to_string(&self.path).map_err(|error| refused(error.to_string()))?;
        let (begin, end) = (self.begin.as_str(), self.end.as_str());
        let cut = text.split_once(begin).and_then(|(before, rest)| Some((before, rest.split_once(end)?.1)));
        let (before, after) =
            cut.ok_or_else(|| refused(format!("it has no line {:?} before {end:?}", begin.trim_end())))?;
        Ok([format!("{before}{begin}"), format!("{end}{after}")])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_text_between_the_markers_changes() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("page.md");
        fs::write(&path, "# Title\n<!-- a run: begin -->\nold\n<!-- a run: end -->\nlast\n").unwrap();
        let page = Page::open(&path, "a run").unwrap();
        page.put("new\n").unwrap();
        let text = fs::read_to_string(&path).unwrap();
        assert_eq!(text, "# Title\n<!-- a run: begin -->\nnew\n<!-- a run: end -->\nlast\n");
        assert!(Page::open(&path, "another run").is_err());
    }
}
