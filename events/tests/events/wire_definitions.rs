//! Tests of the definitions for other languages: schemas, the AsyncAPI document, and the table of the documentation.

use std::collections::BTreeMap;
use std::path::Path;

use holdfast_events::wire::{self, definitions, schema_files};
use serde_json::{Value, json};

use crate::wire::{body, samples};

/// Compares the files in `events/schemas/` with the types. `UPDATE_GOLDENFILES=1` writes them.
#[test]
fn the_schemas_match_the_types() {
    let dir = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/schemas"));
    let files = schema_files::files();
    if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
        std::fs::create_dir_all(dir).expect("a directory");
        for (name, content) in &files {
            std::fs::write(dir.join(name), content).expect("a file");
        }
    }
    for (name, content) in &files {
        let kept = std::fs::read_to_string(dir.join(name)).unwrap_or_default();
        assert!(
            kept == *content,
            "events/schemas/{name} differs: run this test with UPDATE_GOLDENFILES=1 and look at it"
        );
    }
    let mut kept: Vec<String> = std::fs::read_dir(dir)
        .expect("events/schemas")
        .map(|entry| entry.expect("an entry").file_name().to_string_lossy().into_owned())
        .collect();
    let mut made: Vec<String> = files.into_iter().map(|(name, _)| name).collect();
    kept.sort();
    made.sort();
    assert_eq!(kept, made, "no file of a removed type");
}

/// Compares the table of types in `docs/api/EVENTS.md` with the types. `UPDATE_GOLDENFILES=1` writes it.
#[test]
fn the_document_lists_all_types() {
    let path = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/api/EVENTS.md"));
    let document = std::fs::read_to_string(path).expect("docs/api/EVENTS.md");
    let (begin, end) = ("<!-- types: made by a test -->\n", "<!-- end of types -->");
    let (before, rest) = document.split_once(begin).expect("where the table begins");
    let (kept, after) = rest.split_once(end).expect("where the table ends");
    let table = definitions::table();
    if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
        std::fs::write(path, format!("{before}{begin}{table}{end}{after}")).expect("a file");
    } else {
        assert!(kept == table, "docs/api/EVENTS.md: run this test with UPDATE_GOLDENFILES=1 and look at the table");
    }
}

/// Every message matches its schema, and the schema rejects one that lacks a field or has one of another type.
#[test]
fn messages_fit_their_schemas() {
    for event in samples() {
        let schema = definitions::schema(event.event_type);
        let body = body(&event);
        assert_eq!(fits(&schema, &body), Ok(()), "{}", event.event_type.name());
        for name in schema["required"].as_array().expect("required fields") {
            let mut lacking = body.clone();
            lacking.as_object_mut().expect("an object").remove(name.as_str().expect("a name"));
            assert!(fits(&schema, &lacking).is_err(), "{} without {name}", event.event_type.name());
            lacking[name.as_str().expect("a name")] = json!({ "of": "another kind" });
            assert!(fits(&schema, &lacking).is_err(), "{} with an odd {name}", event.event_type.name());
        }
    }
}

/// Checks a value against the part of JSON Schema that our schemas use. An unknown keyword fails, so that nothing is
/// left unchecked.
fn fits(schema: &Value, value: &Value) -> Result<(), String> {
    let complain = |what: &str| Err(format!("{value}: {what} of {schema}"));
    for (keyword, says) in schema.as_object().ok_or("a schema is an object")? {
        match keyword.as_str() {
            "$schema" | "$id" | "title" | "description" | "properties" | "format" => {}
            "type" => {
                let is = match says.as_str() {
                    Some("object") => value.is_object(),
                    Some("array") => value.is_array(),
                    Some("string") => value.is_string(),
                    Some("number") => value.is_number(),
                    Some("integer") => value.is_u64() || value.is_i64(),
                    Some("boolean") => value.is_boolean(),
                    _ => false,
                };
                if !is {
                    return complain("type");
                }
            }
            "required" => {
                let names = says.as_array().ok_or("required is a list")?;
                if !names.iter().all(|name| value.get(name.as_str().unwrap_or_default()).is_some()) {
                    return complain("required");
                }
            }
            "enum" if !says.as_array().ok_or("enum is a list")?.contains(value) => return complain("enum"),
            "enum" => {}
            "minimum" if value.as_f64() < says.as_f64() => return complain("minimum"),
            "minimum" | "maximum" => {}
            "pattern" => {
                let text = value.as_str().unwrap_or_default();
                let of = |length: usize, allowed: fn(u8) -> bool| text.len() == length && text.bytes().all(allowed);
                let matches = match says.as_str() {
                    Some("^[0-9a-f]{24}$") => of(24, |byte| byte.is_ascii_digit() || (b'a'..=b'f').contains(&byte)),
                    Some("^[A-Z]{3}$") => of(3, |byte| byte.is_ascii_uppercase()),
                    _ => false,
                };
                if !matches {
                    return complain("pattern");
                }
            }
            "items" => value.as_array().into_iter().flatten().try_for_each(|item| fits(says, item))?,
            unknown => return Err(format!("the keyword {unknown} is not checked here")),
        }
    }
    for (name, property) in schema["properties"].as_object().into_iter().flatten() {
        value.get(name).map_or(Ok(()), |value| fits(property, value))?;
    }
    Ok(())
}

/// Every channel has its address, parameters, messages and operation, and every reference exists.
#[test]
fn the_asyncapi_document_is_complete() {
    let files: BTreeMap<String, String> = schema_files::files().into_iter().collect();
    let document: Value = serde_json::from_str(&files["asyncapi.json"]).expect("JSON");
    assert_eq!(document["asyncapi"], "3.0.0");
    assert!(document["info"]["title"].is_string() && document["info"]["version"].is_string());
    let channels = document["channels"].as_object().expect("channels");
    let operations = document["operations"].as_object().expect("operations");
    assert_eq!((channels.len(), operations.len()), (wire::ALL.len(), wire::ALL.len()));
    for event in samples() {
        let (aggregate, happened) = event.event_type.name().split_once(':').expect("a name");
        let channel = &channels[&format!("{aggregate}-{happened}")];
        let address = channel["address"].as_str().expect("an address");
        let part = wire::subject(event.event_type, event.entity);
        assert_eq!(address.replace("{partition}", part.split('.').nth(3).expect("a part")), part);
        assert!(channel["parameters"].get("partition").is_some(), "{address}: the parameter is declared");
        let operation = &operations[&format!("send-{aggregate}-{happened}")];
        assert_eq!(operation["action"], "send");
    }
    let mut references = Vec::new();
    collect(&document, &mut references);
    assert!(references.len() >= 3 * wire::ALL.len());
    for reference in references {
        let pointer = reference.strip_prefix('#').expect("a reference into the document");
        assert!(document.pointer(pointer).is_some(), "{reference} leads nowhere");
    }
}

fn collect(value: &Value, references: &mut Vec<String>) {
    match value {
        Value::Object(members) => {
            references.extend(members.get("$ref").and_then(Value::as_str).map(String::from));
            members.values().for_each(|value| collect(value, references));
        }
        Value::Array(items) => items.iter().for_each(|value| collect(value, references)),
        _ => {}
    }
}
