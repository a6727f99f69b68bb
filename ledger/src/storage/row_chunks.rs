//! Memory for encoded rows: many in one allocation, because one lock writes about a dozen small ones on every node.
//!
//! A chunk is freed when its last row is dropped.

use bytes::{Bytes, BytesMut};

use crate::storage::codec::FORMAT_VERSION;

/// Size of a chunk, in bytes. One row that is kept keeps its whole chunk, so chunks are small.
const CHUNK_BYTES: usize = 2 << 10;
/// The length of the longest row that goes into a chunk, in bytes.
const ROW_BYTES_MAX: usize = CHUNK_BYTES / 4;
/// The encoding of an index row, which is empty.
const MARK: &[u8] = &[FORMAT_VERSION];

/// The chunk that is being filled.
#[derive(Default)]
pub(crate) struct RowChunks(BytesMut);

impl RowChunks {
    /// Returns a copy of an encoded row.
    pub fn copy(&mut self, row: &[u8]) -> Bytes {
        if row == MARK {
            return Bytes::from_static(MARK);
        }
        if row.len() > ROW_BYTES_MAX {
            return Bytes::copy_from_slice(row);
        }
        if self.0.capacity() < row.len() {
            self.0 = BytesMut::with_capacity(CHUNK_BYTES);
        }
        self.0.extend_from_slice(row);
        self.0.split().freeze()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_of_any_length_stay_as_they_were() {
        let mut chunks = RowChunks::default();
        let rows: Vec<Vec<u8>> = (0..2_000usize).map(|number| vec![number as u8; number * 7 % 900]).collect();
        let copies: Vec<Bytes> = rows.iter().map(|row| chunks.copy(row)).collect();
        assert!(copies.iter().zip(&rows).all(|(copy, row)| copy[..] == row[..]));
        assert_eq!(chunks.copy(MARK), crate::storage::codec::encode(&()));
    }
}
