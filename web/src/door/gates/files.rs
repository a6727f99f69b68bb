//! The scripts and the stylesheet that only the door's pages load, and the service worker of gates.
//!
//! They share a directory whose name is a hash of all of them, so that modules import each other by relative paths. A
//! page of another build gets this build's files, which no browser may cache.

use std::sync::LazyLock;

use axum::Router;
use axum::extract::Path;
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use http::{StatusCode, header};
use xxhash_rust::xxh3::Xxh3;

use crate::ui::script_texts::{self, PerLanguage};

macro_rules! files {
    ($($name:literal),+ $(,)?) => {
        [$(($name, include_str!(concat!("../../../assets/", $name)))),+]
    };
}

const FILES: [(&str, &str); 14] = files![
    "door.css",
    "verify.js",
    "gate.js",
    "gate-closed.js",
    "gate-codes.js",
    "gate-lookup.js",
    "gate-result.js",
    "gate-scanner.js",
    "gate-store.js",
    "gate-sync.js",
    "camera.js",
    "texts.js",
    "vendor/qr/decode.js",
    "vendor/qr/index.js",
];
const WORKER: &str = include_str!("../../../assets/gate-worker.js");

static HASH: LazyLock<String> = LazyLock::new(|| {
    let mut hasher = Xxh3::new();
    FILES.iter().for_each(|(_, content)| hasher.update(content.as_bytes()));
    format!("{:016x}", hasher.digest())
});

/// Returns the URL of a file.
pub fn path(name: &str) -> String {
    format!("/assets/door/{}/{name}", *HASH)
}

/// Returns the URLes of the modules that the gate's page needs, so that it can save them for offline use.
pub fn gate_modules() -> Vec<String> {
    let is_needed = |name: &&str| name.ends_with(".js") && !["verify.js", "gate-closed.js"].contains(name);
    FILES.iter().map(|(name, _)| *name).filter(is_needed).map(path).collect()
}

/// Returns the messages of these scripts in the current language.
pub fn texts() -> &'static str {
    static TEXTS: PerLanguage<String> = PerLanguage::new();
    let own = FILES.iter().filter(|(name, _)| name.ends_with(".js") && !name.starts_with("vendor/"));
    TEXTS.current(|| script_texts::json(own.map(|(_, script)| *script)))
}

pub fn routes() -> Router {
    Router::new()
        .route("/assets/door/{hash}/{*name}", get(file))
        .route("/gates/worker.js", get(|| async { respond("worker.js", "no-cache", WORKER) }))
}

async fn file(Path((hash, name)): Path<(String, String)>) -> Response {
    let caching = if hash == *HASH { "public, max-age=31536000, immutable" } else { "no-store" };
    match FILES.iter().find(|(known, _)| *known == name) {
        Some((_, content)) => respond(&name, caching, content),
        None => (StatusCode::NOT_FOUND, [(header::CACHE_CONTROL, "no-store")]).into_response(),
    }
}

fn respond(name: &str, caching: &'static str, content: &'static str) -> Response {
    let kind = if name.ends_with(".css") { "text/css; charset=utf-8" } else { "text/javascript; charset=utf-8" };
    let headers =
        [(header::CONTENT_TYPE, kind), (header::CACHE_CONTROL, caching), (header::X_CONTENT_TYPE_OPTIONS, "nosniff")];
    (headers, content).into_response()
}
