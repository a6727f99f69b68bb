//! A page with the figures of a benchmark. A run replaces the text between the markers of its command.

use std::path::{Path, PathBuf};
use std::{fs, io};

/// Why the page that `--write` names cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum PageError {
    #[error("--write {}: {reason}", path.display())]
    Unusable { path: PathBuf, reason: String },
    #[error("--write {}: {source}", path.display())]
    NotWritten { path: PathBuf, source: io::Error },
}

pub struct Page {
    path: PathBuf,
    /// The line before the figures.
    begin: String,
    /// The line after them.
    end: String,
}

impl Page {
    /// Finds the markers of `command`. A page without them is rejected before the run, not after it.
    pub fn open(path: &Path, command: &str) -> Result<Page, PageError> {
        let [begin, end] = ["begin", "end"].map(|place| format!("<!-- {command}: {place} -->"));
        let page = Page { path: path.to_path_buf(), begin: begin + "\n", end };
        page.around()?;
        Ok(page)
    }

    /// Replaces the text between the markers.
    pub fn put(&self, text: &str) -> Result<(), PageError> {
        // The page is read again, because people may have changed the rest of it during the run.
        let [before, after] = self.around()?;
        let written = fs::write(&self.path, format!("{before}{text}{after}"));
        written.map_err(|source| PageError::NotWritten { path: self.path.clone(), source })
    }

    /// Writes a chart into the directory `performance` next to the page. Returns the Markdown that shows it.
    pub fn put_chart(&self, name: &str, title: &str, svg: &str) -> Result<String, PageError> {
        let relative = format!("performance/{name}.svg");
        let file = self.path.with_file_name(&relative);
        let written = file.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(&file, svg));
        written.map_err(|source| PageError::NotWritten { path: file, source })?;
        Ok(format!("\n![{title}]({relative})\n"))
    }

    /// Returns the text up to the first marker, and from the second one on.
    fn around(&self) -> Result<[String; 2], PageError> {
        let unusable = |reason: String| PageError::Unusable { path: self.path.clone(), reason };
        let text = fs::read_to_string(&self.path).map_err(|error| unusable(error.to_string()))?;
        let (begin, end) = (self.begin.as_str(), self.end.as_str());
        let cut = text.split_once(begin).and_then(|(before, rest)| Some((before, rest.split_once(end)?.1)));
        let (before, after) =
            cut.ok_or_else(|| unusable(format!("it has no line {:?} before {end:?}", begin.trim_end())))?;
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

    #[test]
    fn a_change_during_the_run_stays() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("page.md");
        fs::write(&path, "old\n<!-- a run: begin -->\n<!-- a run: end -->\n").unwrap();
        let page = Page::open(&path, "a run").unwrap();
        fs::write(&path, "new\n<!-- a run: begin -->\n<!-- a run: end -->\n").unwrap();
        page.put("figures\n").unwrap();
        assert_eq!(fs::read_to_string(&path).unwrap(), "new\n<!-- a run: begin -->\nfigures\n<!-- a run: end -->\n");
    }
}
