//! Checks of sold tickets: their codes, their admissions, their refunds, and cancelled shows. They compare the ledger,
//! the responses and the provider with a [model](model).

pub(super) mod balances;
pub(super) mod cancellations;
pub(super) mod codes;
mod model;
pub(super) mod refunds;
#[cfg(test)]
mod tests;

pub(super) use model::Model;
