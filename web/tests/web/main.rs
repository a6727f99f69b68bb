//! The pages, as a browser without JavaScript meets them: cookies, forms, 303.
#![cfg(not(madsim))]

mod account;
mod browser;
mod door;
#[path = "../../../api/tests/harness/mod.rs"]
mod harness;
mod operator;
mod seller;
mod shop;
mod site;
mod wallet;

use holdfast_web::router;

use self::harness::{client, server};
