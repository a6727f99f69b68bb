//! The read-only view of a database that was never created.

use bytes::Bytes;

use super::{Batch, Durability, Engine, EngineError, Order, TableNumber};

/// An engine without rows, which rejects all changes.
#[derive(Debug)]
pub struct EmptyEngine;

fn read_only(doing: &'static str) -> Result<(), EngineError> {
    Err(EngineError::Io { doing, reason: "the database is open read-only".to_string() })
}

impl Engine for EmptyEngine {
    fn write(&self, _batch: Batch, _durability: Durability) -> Result<(), EngineError> {
        read_only("writing")
    }

    fn get(&self, _table: TableNumber, _key: &[u8]) -> Result<Option<Bytes>, EngineError> {
        Ok(None)
    }

    fn range(
        &self,
        _table: TableNumber,
        _from: &[u8],
        _to: Option<&[u8]>,
        _order: Order,
        _limit: usize,
    ) -> Result<Vec<(Bytes, Bytes)>, EngineError> {
        Ok(Vec::new())
    }

    fn sync(&self) -> Result<(), EngineError> {
        read_only("syncing")
    }

    fn checkpoint(&self, _path: &str) -> Result<(), EngineError> {
        read_only("making a checkpoint")
    }
}
