//! The record of what buyers have paid.

mod disputes;
pub(crate) mod sales;
pub(crate) mod sales_summaries;
mod voids;
