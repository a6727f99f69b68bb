//! An append that is too long for its link is sent in pieces. Each piece is acknowledged, so the sender can tell a slow
//! link from one that delivers nothing.
//!
//! ```text
//! crc32c of the whole append (4) | its length (4) | the piece's offset (4) | bytes
//! ```

use bytes::{Buf, BufMut, Bytes, BytesMut};

use crate::transport::FRAME_BYTES_MAX;

const HEADER_BYTES: usize = 12;

/// The part of an encoded append that is still to be sent.
pub(super) struct Pieces {
    checksum: u32,
    bytes: usize,
    rest: Bytes,
}

impl Pieces {
    pub fn new(append: Bytes) -> Pieces {
        Pieces { checksum: crc32c::crc32c(&append), bytes: append.len(), rest: append }
    }

    /// Returns the next piece, with at most `bytes_max` of the append.
    pub fn next(&mut self, bytes_max: usize) -> Bytes {
        let length = bytes_max.min(self.rest.len());
        let mut piece = BytesMut::with_capacity(HEADER_BYTES + length);
        piece.put_u32_le(self.checksum);
        piece.put_u32_le(self.bytes as u32);
        piece.put_u32_le(self.sent_bytes() as u32);
        piece.put(self.rest.split_to(length));
        piece.freeze()
    }

    pub fn sent_bytes(&self) -> usize {
        self.bytes - self.rest.len()
    }

    pub fn is_sent(&self) -> bool {
        self.rest.is_empty()
    }
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("a piece of an append does not continue the ones before it")]
pub struct StrayPiece;

/// The pieces that a session has received of its current append.
#[derive(Default)]
pub struct Assembly(BytesMut);

impl Assembly {
    /// Adds a piece, and returns the append if that was its last.
    pub fn add(&mut self, mut piece: Bytes) -> Result<Option<Bytes>, StrayPiece> {
        let mut number = || piece.try_get_u32_le().map_err(|_| StrayPiece);
        let (checksum, bytes, offset) = (number()?, number()? as usize, number()? as usize);
        let mut append = std::mem::take(&mut self.0);
        if offset == 0 {
            append.clear();
        }
        if offset != append.len() || offset + piece.len() > bytes || bytes > FRAME_BYTES_MAX {
            return Err(StrayPiece);
        }
        append.reserve(bytes - offset);
        append.put(piece);
        if append.len() < bytes {
            self.0 = append;
            return Ok(None);
        }
        if crc32c::crc32c(&append) == checksum { Ok(Some(append.freeze())) } else { Err(StrayPiece) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pieces(append: &'static [u8]) -> [Bytes; 3] {
        let mut pieces = Pieces::new(Bytes::from_static(append));
        let all = [(); 3].map(|()| pieces.next(3));
        assert!(pieces.is_sent());
        all
    }

    #[test]
    fn only_the_pieces_of_one_append_in_their_order_are_joined() {
        let ([a, b, c], [_, other, _]) = (pieces(b"abcdefgh"), pieces(b"12345678"));
        let last = |order: &[&Bytes]| {
            let mut assembly = Assembly::default();
            order.iter().map(|piece| assembly.add((*piece).clone())).collect::<Vec<_>>().pop().expect("a piece")
        };
        let whole = Ok(Some(Bytes::from_static(b"abcdefgh")));
        assert_eq!(last(&[&a, &b, &c]), whole);
        assert_eq!(last(&[&a, &b, &a, &b, &c]), whole, "the sender has begun again");
        assert_eq!(last(&[&a, &b]), Ok(None));
        assert_eq!(last(&[&a, &c]), Err(StrayPiece));
        assert_eq!(last(&[&a, &other, &c]), Err(StrayPiece));
        assert_eq!(last(&[&a.slice(..HEADER_BYTES - 1)]), Err(StrayPiece));
    }
}
