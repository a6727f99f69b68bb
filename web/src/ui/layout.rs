//! The parts of `base.html` that are the same on every page.
//!
//! Askama compiles a base template into each page that extends it. These parts are templates of their own, so they are
//! compiled once.

use askama::Template;

use super::chrome::Chrome;

#[derive(Template)]
#[template(path = "layout/head.html")]
struct Head<'a> {
    chrome: &'a Chrome,
}

#[derive(Template)]
#[template(path = "layout/header.html")]
struct Header<'a> {
    chrome: &'a Chrome,
}

#[derive(Template)]
#[template(path = "layout/footer.html")]
struct Footer<'a> {
    chrome: &'a Chrome,
}

impl Chrome {
    pub fn head(&self) -> askama::Result<String> {
        Head { chrome: self }.render()
    }

    pub fn header(&self) -> askama::Result<String> {
        Header { chrome: self }.render()
    }

    pub fn footer(&self) -> askama::Result<String> {
        Footer { chrome: self }.render()
    }
}
