//! The functions that rewritten code calls. This file becomes the module `holdfast_ledger::switches` of the copy.
//!
//! `HOLDFAST_MUTATION` is the number of the mutation that is switched on. `HOLDFAST_REACHED` names a file that gets the
//! number of each site when the process first reaches it. A mutation is reached where it would have an effect.

use std::fs::File;
use std::io::Write;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicBool, Ordering};

/// All numbers of sites are below this.
const SITES_MAX: usize = 1 << 21;

static REACHED: [AtomicBool; SITES_MAX] = [const { AtomicBool::new(false) }; SITES_MAX];
static CHOSEN: LazyLock<Option<u32>> =
    LazyLock::new(|| Some(std::env::var("HOLDFAST_MUTATION").ok()?.parse().expect("HOLDFAST_MUTATION is a number")));
static RECORD: LazyLock<Option<File>> = LazyLock::new(|| {
    let path = std::env::var_os("HOLDFAST_REACHED")?;
    Some(File::options().create(true).append(true).open(path).expect("HOLDFAST_REACHED is writable"))
});

/// Notes that a site is reached.
fn reach(site: u32) {
    let reached = &REACHED[site as usize];
    if !reached.load(Ordering::Relaxed) {
        reached.store(true, Ordering::Relaxed);
        if let Some(mut file) = RECORD.as_ref() {
            file.write_all(format!("{site}\n").as_bytes()).expect("HOLDFAST_REACHED has room");
        }
    }
}

/// Returns whether this mutation is switched on.
#[inline(never)]
pub fn is_on(site: u32) -> bool {
    reach(site);
    *CHOSEN == Some(site)
}

/// Returns a condition's value, unless it is fixed: `site` makes it never true, and the next site always.
#[inline(never)]
pub fn condition(site: u32, value: bool) -> bool {
    value != is_on(if value { site } else { site + 1 })
}
