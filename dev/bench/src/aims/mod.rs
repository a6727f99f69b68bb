//! `holdfast-bench aims`: a ledger with ten million tickets, and a million locks that expire in the same second.
//!
//! Filling a ledger takes too long for `make bench`. Both parts have separate clusters, one after the other, so that
//! neither takes memory or CPU time from the other. A step that takes longer than planned is cut short, and the table
//! names the size that was reached.

mod expiry;
mod size;

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, value_parser};
use holdfast_measure::page::Page;
use tokio::time::timeout;

use crate::Outcome;
use crate::machine::{WorkDir, disk, output_of, processors, whole_path};

/// How long each part may take, if one of its requests has no response. Both usually need half of it.
const SIZE_MAX: Duration = Duration::from_secs(1_800);
const EXPIRY_MAX: Duration = Duration::from_secs(900);
/// Bytes on the disk for each ticket, with the log, a snapshot, and files that are being compacted.
const TICKET_BYTES: u64 = 2_500;

/// Measure a ledger with many tickets, and many locks that expire at once
#[derive(Debug, Args)]
pub struct AimsArgs {
    /// The program `holdfast`
    #[arg(long, value_name = "FILE")]
    holdfast: PathBuf,
    /// Nodes of each cluster
    #[arg(long, default_value_t = 1, value_name = "N", value_parser = value_parser!(u32).range(1..=3))]
    nodes: u32,
    /// Tickets of the large ledger; the small one has 10,000
    #[arg(long, default_value_t = 10_000_000, value_name = "N", value_parser = value_parser!(u32).range(1_000..=40_000_000))]
    tickets: u32,
    /// Turns of the small and of the large ledger
    #[arg(long, default_value_t = 5, value_name = "N", value_parser = value_parser!(u32).range(1..=8))]
    rounds: u32,
    /// Locks that expire in the same second
    #[arg(long, default_value_t = 1_000_000, value_name = "N", value_parser = value_parser!(u32).range(100..=1_500_000))]
    locks: u32,
    /// Directory for the data, on a disk; it is removed afterwards
    #[arg(long, default_value = "/var/tmp", value_name = "DIR")]
    dir: PathBuf,
    /// Put the table between the markers of this page
    #[arg(long, value_name = "FILE")]
    write: Option<PathBuf>,
}

/// The table. It is written with each new figure, because the next one may take minutes and the run may be stopped.
struct Rows {
    /// How the figures are measured.
    head: String,
    rows: Vec<[String; 2]>,
    page: Option<Page>,
}

impl Rows {
    /// Adds a figure, or replaces an earlier one with the same name.
    fn add(&mut self, what: String, figure: String) {
        eprintln!("{what}: {figure}");
        let row = [what, figure];
        match self.rows.iter_mut().find(|known| known[0] == row[0]) {
            Some(known) => *known = row,
            None => self.rows.push(row),
        }
        let written = self.write("\nThe run has not come to its end.\n");
        written.unwrap_or_else(|error| eprintln!("the page is not up to date: {error}"));
    }

    fn write(&self, remark: &str) -> Outcome<()> {
        self.page.as_ref().map_or(Ok(()), |page| Ok(page.put(&(self.text() + remark))?))
    }

    fn text(&self) -> String {
        let rows = self.rows.iter().map(|row| format!("| {} |\n", row.join(" | ")));
        format!("{}\n\n| what | figure |\n|---|---|\n{}", self.head, rows.collect::<String>())
    }
}

pub async fn run(mut args: AimsArgs) -> Outcome<()> {
    args.holdfast = whole_path("--holdfast", &args.holdfast)?;
    let page = args.write.as_deref().map(|path| Page::open(path, "holdfast-bench aims")).transpose()?;
    let version = output_of(&args.holdfast, &["--version"])?;
    disk::check_room(&args.dir, u64::from(args.tickets.max(args.locks)) * TICKET_BYTES)?;
    let directory = WorkDir::make(&args.dir)?;
    let mut rows = Rows { head: head(args.nodes, &version), rows: Vec::new(), page };
    let ended = directory.keep_logs_of(measure(&args, directory.path(), &mut rows)).await;
    if !rows.rows.is_empty() {
        println!("{}", rows.text());
    }
    ended?;
    rows.write("")
}

fn head(nodes: u32, version: &str) -> String {
    let nodes = if nodes == 1 { "one node".to_string() } else { format!("{nodes} nodes") };
    let (processors, model) = processors();
    format!("Measured with {nodes} of {version} on {processors} CPUs ({model}).")
}

/// Measures both parts. A failure of the first does not cost the figures of the second.
async fn measure(args: &AimsArgs, dir: &Path, rows: &mut Rows) -> Outcome<()> {
    let size = within(SIZE_MAX, size::measure(args, dir, rows)).await;
    if let Err(error) = &size {
        eprintln!("many tickets: {error}");
    }
    let expiry = within(EXPIRY_MAX, expiry::measure(args, dir, rows)).await;
    match (size, expiry) {
        (Err(size), Err(expiry)) => Err(format!("{size}; {expiry}").into()),
        (size, expiry) => size.and(expiry),
    }
}

/// Ends a part that hangs, and its nodes with it.
async fn within(limit: Duration, part: impl Future<Output = Outcome<()>>) -> Outcome<()> {
    timeout(limit, part).await.unwrap_or_else(|_| Err(format!("no end after {limit:?}").into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_figure_is_on_the_page_at_once() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("page.md");
        std::fs::write(&path, "<!-- a run: begin -->\n<!-- a run: end -->\n").unwrap();
        let page = Some(Page::open(&path, "a run").unwrap());
        let mut rows = Rows { head: "Measured.".into(), rows: Vec::new(), page };
        let text = || std::fs::read_to_string(&path).unwrap();
        rows.add("restart".into(), "27.0 s".into());
        assert!(text().contains("| restart | 27.0 s |\n\nThe run has not"), "{}", text());
        rows.add("restart".into(), "7.0 s".into());
        rows.write("").unwrap();
        let table = "Measured.\n\n| what | figure |\n|---|---|\n| restart | 7.0 s |\n";
        assert_eq!(text(), format!("<!-- a run: begin -->\n{table}<!-- a run: end -->\n"));
    }
}
