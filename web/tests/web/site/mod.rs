//! What concerns all pages.

mod basics;
mod contacts;
mod crowds;
mod edits;
mod forms;
mod lagging;
pub mod languages;
mod overload;
mod priority;
mod proxies;
mod pseudo_language;
mod work;
