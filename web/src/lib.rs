//! The pages: what buyers, sellers and operators see in a browser.
//!
//! A page is an in-process client of the API. Its handler sends requests to the same router that API clients use, with
//! the visitor's cookie, and renders the JSON responses. So a page has exactly the API's permissions and rejections.
//! Forms post to page routes, which respond with 303, or show the form again with each error next to its field. A `GET`
//! of a form's action URL redirects to the form's page.
//!
//! Every page works without JavaScript. The script adds countdowns, live updates and dialogs; `assets/holdfast.js`
//! lists the markers by which it finds elements in the templates.
//!
//! No page reads the ledger directly.
//!
//! The layers, from the bottom up: `client` calls the API, and `ui` has what all pages share. Above them is one
//! directory for each audience: `shop`, `wallet`, `seller`, `door`, `account` and `operator`. Each imports only from
//! those before it.

#![cfg(not(madsim))]

mod account;
mod client;
mod door;
mod operator;
mod router;
mod seller;
mod shop;
mod ui;
mod wallet;

// Templates name them by this path.
use holdfast_language::{full_stop, message, sentence, text as t};
pub use router::router;
