//! `--fonts`: the fonts of the PDFs that a node or the notifications service makes.

use std::path::PathBuf;

use holdfast_printing::Fonts;

use crate::failure::Failure;

/// Returns the fonts at these paths, and the system's.
pub fn open(paths: &[PathBuf]) -> Result<Fonts, Failure> {
    Fonts::new(paths).map_err(|error| Failure::usage(format!("--fonts {error}")))
}

/// Makes them the fonts of this process.
pub fn install(paths: &[PathBuf]) -> Result<(), Failure> {
    open(paths).map(Fonts::install)
}
