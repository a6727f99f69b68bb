//! The record of what buyers have paid.

pub(crate) mod sales;
pub(crate) mod sales_summaries;
