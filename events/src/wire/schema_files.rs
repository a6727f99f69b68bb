//! The files in `events/schemas/`, which define the events for other languages. They are a JSON Schema for each type,
//! one AsyncAPI document, and TypeScript types. A test compares them with the directory.

use serde_json::Value;

use super::definitions::{schema, schema_file};
use super::{ALL, asyncapi, typescript};

/// Returns every file of `events/schemas/`: name and content.
pub fn files() -> Vec<(String, String)> {
    let mut files: Vec<_> =
        ALL.iter().map(|event_type| (schema_file(*event_type), pretty(&schema(*event_type)))).collect();
    files.push(("asyncapi.json".into(), pretty(&asyncapi::document())));
    files.push(("events.d.ts".into(), typescript::declarations()));
    files
}

fn pretty(value: &Value) -> String {
    let mut sorted = value.clone();
    sorted.sort_all_objects();
    let mut text = serde_json::to_string_pretty(&sorted).expect("a value is JSON");
    text.push('\n');
    text
}
