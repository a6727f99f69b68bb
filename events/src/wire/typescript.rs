//! TypeScript types of the events, generated from their JSON Schemas.
//!
//! This file supports only the kinds of schema that our own types have, and panics on any other. The test that writes
//! the file would notice, and nothing calls it at run time.

use std::fmt::Write;

use serde_json::Value;

use super::definitions::{description, schema, type_name};
use super::{ALL, header};

const HEAD: &str = "// Types of Holdfast's events. Generated from events/src/wire/types.rs by a test; do not edit.\n\n";

/// Returns the file of declarations: one interface for each type of event, and a map from name to interface.
pub(super) fn declarations() -> String {
    let mut text = String::from(HEAD);
    for event_type in ALL {
        let schema = schema(*event_type);
        comment(&mut text, "", description(*event_type));
        let _ = write!(text, "export interface {} ", type_name(*event_type));
        object(&mut text, &schema, 0);
        text.push_str("\n\n");
    }
    text.push_str("/** The body of each type of event, by the header `ce-type`. */\nexport interface Events {\n");
    for event_type in ALL {
        let _ = writeln!(text, "  '{}': {};", event_type.name(), type_name(*event_type));
    }
    text.push_str("}\n\nexport type EventType = keyof Events;\n\n");
    text.push_str(
        "/** The headers of every message; 64-bit numbers are decimal digits. */\nexport interface EventHeaders {\n",
    );
    let plain = [
        header::CE_SPECVERSION,
        header::CE_ID,
        header::CE_SOURCE,
        header::CE_SUBJECT,
        header::CE_TIME,
        header::CE_DATASCHEMA,
        header::CE_DATACONTENTTYPE,
        header::CONTENT_TYPE,
        header::SEQ,
        header::VERSION,
        header::LINEAGE,
        header::LOG_INDEX,
        header::TRACEPARENT,
    ];
    let _ = writeln!(text, "  '{}': EventType;", header::CE_TYPE);
    for name in plain {
        let _ = writeln!(text, "  '{name}': string;");
    }
    text.push_str("}\n");
    text
}

fn comment(text: &mut String, indent: &str, says: &str) {
    let _ = writeln!(text, "{indent}/** {} */", says.replace('\n', " "));
}

fn object(text: &mut String, schema: &Value, depth: usize) {
    let indent = "  ".repeat(depth + 1);
    let required: Vec<&str> =
        schema["required"].as_array().map(|names| names.iter().filter_map(Value::as_str).collect()).unwrap_or_default();
    text.push_str("{\n");
    for (name, property) in schema["properties"].as_object().expect("an object's schema lists its properties") {
        if let Some(says) = property["description"].as_str() {
            comment(text, &indent, says);
        }
        let mark = if required.contains(&name.as_str()) { "" } else { "?" };
        let _ = write!(text, "{indent}{name}{mark}: ");
        kind(text, property, depth + 1);
        text.push_str(";\n");
    }
    text.push_str(&"  ".repeat(depth));
    text.push('}');
}

fn kind(text: &mut String, schema: &Value, depth: usize) {
    if let Some(values) = schema["enum"].as_array() {
        let values: Vec<String> = values.iter().map(|value| value.to_string().replace('"', "'")).collect();
        text.push_str(&values.join(" | "));
        return;
    }
    match schema["type"].as_str() {
        Some("string") => text.push_str("string"),
        Some("number" | "integer") => text.push_str("number"),
        Some("boolean") => text.push_str("boolean"),
        Some("object") => object(text, schema, depth),
        Some("array") => {
            text.push_str("Array<");
            kind(text, &schema["items"], depth);
            text.push('>');
        }
        _ => panic!("no TypeScript is known for the schema {schema}"),
    }
}
