//! How the state is stored: tables, keys, the formats of rows, and the traits that a storage engine implements.

mod category_row;
pub mod codec;
pub mod forms;
pub mod store;
pub mod tables;
pub mod tagged;

pub(crate) mod event_row;
pub(crate) mod keys;
pub(crate) mod row_cache;
pub(crate) mod row_chunks;
pub(crate) mod rows;
pub(crate) mod show_rows;
