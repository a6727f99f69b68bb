//! Checks of the structure of the repository. They start no process but cargo.

#![cfg(not(madsim))]

mod architecture;
mod documents;
mod imports;
