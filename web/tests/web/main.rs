//! The pages, as a browser without JavaScript meets them: cookies, forms, 303.
#![cfg(not(madsim))]

mod account;
mod browser;
mod door;
mod growth;
mod operator;
mod seller;
mod shop;
mod site;
mod wallet;

use holdfast_web::router;

holdfast_testkit::submit!(holdfast_testkit::network::Routes(router));
