//! Draws a run as one self-contained page, with time across, and nodes and clients down.
//!
//! The page is made from the run's trace and its calls. For each node it shows when the node was up, when it led, and
//! how far it had applied. It also shows the messages between nodes and their fate, the active faults, and the calls
//! with their responses. Calls about entities that a finding names are marked, because they lead to its cause.
//!
//! With very many messages, the page shows a part of them and reports how many are left out.

mod scene;
mod transcript;

pub use scene::{Scene, scene};
pub use transcript::transcript;

use crate::report::Report;
use crate::schedule::Schedule;

const PAGE: &str = include_str!("page.html");
/// The placeholder in the page for its data.
const PLACE: &str = "/*SCENE*/null";

/// Returns the page of a run whose trace was kept.
pub fn page(schedule: &Schedule, report: &Report) -> String {
    let scene = serde_json::to_string(&scene(schedule, report)).expect("a scene has a JSON form");
    // Inside a script element, `<` could end the element.
    let scene = scene.replace('<', "\\u003c");
    assert!(PAGE.contains(PLACE), "the page has a place for the scene");
    PAGE.replacen(PLACE, &scene, 1)
}
