//! The stylesheet, the script and the icon, embedded in the binary. Their URLs contain content hashes, so a browser may
//! cache them for ever.
//!
//! During a rolling upgrade, a page of one build may request its files from a node of another build, which does not
//! have them. That node sends its own stylesheet with a marker, and a script that retries; neither may be cached. Both
//! lead to the files of the page's own build as soon as a node that has them responds.

use std::sync::OnceLock;

use axum::Router;
use axum::body::Body;
use axum::extract::Path;
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use holdfast_language::Locale;
use http::{StatusCode, header};
use xxhash_rust::xxh3::xxh3_64;

use super::script_texts::{self, PerLanguage};

/// The parts of the stylesheet. Later ones take precedence.
#[rustfmt::skip]
const STYLESHEET: &[&str] = &[
    include_str!("../../assets/holdfast.css"),
    include_str!("../../assets/tickets.css"),
    include_str!("../../assets/office.css"),
    include_str!("../../assets/shows.css"),
    include_str!("../../assets/counter.css"),
];
/// The parts of the script, in the order in which they run. Together they are one module, so no two may declare the
/// same name.
const SCRIPT: &[&str] = &[
    include_str!("../../assets/texts.js"),
    include_str!("../../assets/clocks.js"),
    include_str!("../../assets/exchange.js"),
    include_str!("../../assets/live.js"),
    include_str!("../../assets/answers.js"),
    include_str!("../../assets/draft.js"),
    include_str!("../../assets/errors.js"),
    include_str!("../../assets/forms.js"),
    include_str!("../../assets/card-form.js"),
    include_str!("../../assets/seats.js"),
    include_str!("../../assets/choice.js"),
    include_str!("../../assets/picker.js"),
    include_str!("../../assets/zoom.js"),
    include_str!("../../assets/styles.js"),
    include_str!("../../assets/tickets.js"),
    include_str!("../../assets/holdfast.js"),
    include_str!("../../assets/import.js"),
    include_str!("../../assets/room.js"),
];
/// The script that is sent in place of another build's, and the placeholder in it for the URL of this build's script.
const AGAIN: &str = include_str!("../../assets/again.js");
const OWN: &str = "/assets/own.js";
/// The expression in `texts.js` that the messages replace.
const TEXTS: &str = r#"JSON.parse(document.getElementById("texts")?.dataset.json ?? "{}")"#;
/// The marker in a stylesheet that was sent in place of one of another build.
const MARK: &str = ":root{--other-build:1}";

/// The display font, under the licence in `assets/fonts/OFL.txt`. The stylesheet names it, so another font needs another
/// name.
const FONT_NAME: &str = "bricolage-grotesque-700.woff2";
const FONT: &[u8] = include_bytes!("../../assets/fonts/bricolage-grotesque-700.woff2");

const CSS: &str = "text/css; charset=utf-8";
pub const JS: &str = "text/javascript; charset=utf-8";
const SVG: &str = "image/svg+xml";

const FOR_EVER: &str = "public, max-age=31536000, immutable";
const NEVER: &str = "no-store";

/// A file of this build.
pub struct Asset {
    pub path: &'static str,
    content: &'static str,
    content_type: &'static str,
}

impl Asset {
    fn new(content: String, extension: &str, content_type: &'static str) -> Asset {
        let path = format!("/assets/{:016x}.{extension}", xxh3_64(content.as_bytes()));
        // Created once per process, and never freed.
        Asset { path: path.leak(), content: content.leak(), content_type }
    }
}

pub fn stylesheet() -> &'static Asset {
    static ASSET: OnceLock<Asset> = OnceLock::new();
    ASSET.get_or_init(|| Asset::new(small_css(&STYLESHEET.concat()), "css", CSS))
}

/// Returns the script with the messages of the current language, so each language has its own URL.
pub fn script() -> &'static Asset {
    static ASSET: PerLanguage<Asset> = PerLanguage::new();
    ASSET.current(|| {
        Asset::new(without_comments(SCRIPT).replace(TEXTS, &script_texts::json(SCRIPT.iter().copied())), "js", JS)
    })
}

pub fn icon() -> &'static Asset {
    static ASSET: OnceLock<Asset> = OnceLock::new();
    ASSET.get_or_init(|| Asset::new(include_str!("../../assets/icon.svg").to_string(), "svg", SVG))
}

pub fn routes() -> Router {
    Router::new().route("/assets/{name}", get(|Path(name): Path<String>| async move { file(&name) }))
}

/// Returns the file of this name, or what a page of another build gets in its place.
fn file(name: &str) -> Response {
    let is_own = |asset: &&Asset| asset.path.strip_prefix("/assets/") == Some(name);
    let scripts = Locale::tags().filter(|_| name.ends_with(".js")).map(|tag| Locale::of(tag).with(script));
    if let Some(asset) = [stylesheet(), script(), icon()].into_iter().chain(scripts).find(is_own) {
        return answer(asset.content_type, FOR_EVER, asset.content);
    }
    if name == FONT_NAME {
        return answer("font/woff2", FOR_EVER, FONT);
    }
    let (hash, extension) = name.split_once('.').unwrap_or_default();
    let is_hash = hash.len() == 16 && hash.bytes().all(|byte| byte.is_ascii_hexdigit());
    match extension {
        "css" if is_hash => answer(CSS, NEVER, format!("{}{MARK}", stylesheet().content)),
        "js" if is_hash => answer(JS, NEVER, without_comments(&[AGAIN]).replace(OWN, script().path)),
        "svg" if is_hash => answer(SVG, NEVER, icon().content),
        _ => (StatusCode::NOT_FOUND, [(header::CACHE_CONTROL, NEVER)]).into_response(),
    }
}

pub fn answer(content_type: &'static str, caching: &'static str, content: impl Into<Body>) -> Response {
    let headers = [
        (header::CONTENT_TYPE, content_type),
        (header::CACHE_CONTROL, caching),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    let body: Body = content.into();
    (headers, body).into_response()
}

/// Joins parts of a script or stylesheet, without comments and indentation. The imports between the parts are for
/// editors and linters alone.
pub fn without_comments(parts: &[&str]) -> String {
    let mut whole = String::new();
    for line in parts.iter().flat_map(|part| part.lines()) {
        let line = without_types(line.trim());
        let is_comment = ["//", "/*", "* ", "*/"].iter().any(|start| line.starts_with(start)) || line == "*";
        if line.is_empty() || is_comment || line.starts_with("import ") {
            continue;
        }
        whole.push_str(line.trim_prefix("export "));
        whole.push('\n');
    }
    whole
}

/// Removes the comments within a line, which name types.
fn without_types(line: &str) -> String {
    let mut left = line.to_string();
    while let Some(start) = left.find("/**")
        && let Some(length) = left[start..].find("*/")
    {
        left.replace_range(start..start + length + 2, "");
    }
    left.trim().to_string()
}

/// Returns a stylesheet without comments and unneeded whitespace.
fn small_css(css: &str) -> String {
    let mut small = without_comments(&[css]);
    let blanks =
        [("; ", ";"), (": ", ":"), (", ", ","), (" {", "{"), ("{ ", "{"), (" }", "}"), ("\n", ""), (";}", "}")];
    for (long, short) in blanks {
        small = small.replace(long, short);
    }
    small
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn the_parts_of_the_script_are_one_module() {
        let mut names = BTreeSet::new();
        for line in SCRIPT.iter().flat_map(|part| part.lines()) {
            let line = line.trim_prefix("export ");
            let line = line.trim_prefix("async ");
            let declared = ["const ", "let ", "function ", "class "].iter().find_map(|word| line.strip_prefix(word));
            if let Some(declared) = declared {
                let name = declared.split(|character: char| !character.is_alphanumeric() && character != '_').next();
                assert!(names.insert(name), "two parts declare the same name: {line}");
            }
        }
        assert!(names.contains(&Some("keepLive")), "{names:?}");
        for line in script().content.lines() {
            let is_left = ["import", "export", "//", "/*", "*"].iter().any(|start| line.starts_with(start));
            assert!(!is_left && !line.contains("/**"), "{line}");
        }
    }

    #[test]
    fn comments_are_left_out_and_rules_stay() {
        let css = "/* The look */\n*, ::after { margin: 0; }\n@media (min-width: 4rem) {\n  a:hover, b { top: 0 }\n}\n";
        assert_eq!(small_css(css), "*,::after{margin:0}@media (min-width:4rem){a:hover,b{top:0}}");
        let script =
            "// Head\nimport { b } from \"./b.js\";\n/**\n * Text\n */\nexport const a = /** @type {any} */ (b);\n";
        assert_eq!(without_comments(&[script]), "const a =  (b);\n");
    }

    #[test]
    fn assets_of_another_build_are_not_cached() {
        let caching = |name: &str| {
            let answer = file(name);
            (answer.status().as_u16(), answer.headers()[header::CACHE_CONTROL].to_str().unwrap().to_string())
        };
        let own = script().path.trim_start_matches("/assets/");
        assert_eq!(caching(own), (200, FOR_EVER.to_string()));
        for other in ["0123456789abcdef.css", "0123456789abcdef.js", "0123456789abcdef.svg"] {
            assert_eq!(caching(other), (200, NEVER.to_string()), "{other}");
        }
        for unknown in ["x.js", "0123456789abcdef.txt", "own.js"] {
            assert_eq!(caching(unknown), (404, NEVER.to_string()), "{unknown}");
        }
        assert!(AGAIN.contains(OWN));
    }
}
