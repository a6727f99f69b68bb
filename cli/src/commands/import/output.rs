//! What an import prints. Strings from a file pass through [`printable`], so that none of them can inject terminal
//! control codes.

use comfy_table::{Table, presets};
use holdfast_intake::file::report::{Wrong, shared};
use holdfast_intake::text::printable;
use indicatif::{ProgressBar, ProgressStyle};

pub fn note(text: &str) {
    say_aside!("{}", printable(text));
}

/// Prints errors by line. One that many lines share is printed once.
pub fn print_faults(faults: &[Wrong]) {
    let mut faults = faults.to_vec();
    faults.sort_by_key(|fault| fault.line);
    for fault in shared(&faults) {
        note(&format!("{}: {}", fault.place(), fault.message));
    }
}

pub fn print_table(rows: impl Iterator<Item = (String, String)>) {
    let mut table = Table::new();
    table.load_style(presets::UTF8_FULL_CONDENSED);
    for (name, value) in rows {
        table.add_row([printable(&name), printable(&value)]);
    }
    say!("{table}");
}

pub fn progress_bar(total: usize) -> ProgressBar {
    let style = ProgressStyle::with_template("{bar:40} {pos}/{len} {eta}").expect("the template is valid");
    ProgressBar::new(total as u64).with_style(style)
}
