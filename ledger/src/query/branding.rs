//! Queries about the shop's name, colour and logo.

use crate::entities::{Branding, Picture};
use crate::state::State;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

/// Returns the branding, which is empty until an operator sets it.
pub fn branding<S: Read>(state: &State<S>) -> Result<Branding, StoreError> {
    Ok(state.row(Table::Branding, &[])?.unwrap_or_default())
}

pub fn logo<S: Read>(state: &State<S>) -> Result<Option<Picture>, StoreError> {
    state.row(Table::Logo, &[])
}
