//! A show's questions, and the answers of its orders. Since version 9 of the cluster.

pub(crate) mod answer_rows;
pub(crate) mod answering;
pub(crate) mod counts;
pub(crate) mod lists;
pub(crate) mod slots;
