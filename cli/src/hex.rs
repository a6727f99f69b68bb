//! Reads and writes bytes as hex digits: ids of clusters and data directories, checksums, and public keys.

use data_encoding::HEXLOWER_PERMISSIVE;

/// Returns two hex digits for each byte.
pub fn hex(bytes: &[u8]) -> String {
    HEXLOWER_PERMISSIVE.encode(bytes)
}

/// Reads `count` bytes from their hex digits.
pub fn parse_bytes(text: &str, count: usize) -> Option<Vec<u8>> {
    HEXLOWER_PERMISSIVE.decode(text.as_bytes()).ok().filter(|bytes| bytes.len() == count)
}

/// Reads a 128-bit id from its 32 hex digits.
pub fn parse_hex(text: &str) -> Option<u128> {
    Some(u128::from_be_bytes(parse_bytes(text, 16)?.try_into().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_32_hex_digits() {
        assert_eq!(parse_hex("000000000000000000000000000000ff"), Some(255));
        for bad in ["", "ff", "+00000000000000000000000000000ff", "000000000000000000000000000000fg"] {
            assert_eq!(parse_hex(bad), None, "{bad}");
        }
    }

    #[test]
    fn bytes_are_read_as_they_were_written() {
        let bytes = [0, 15, 16, 255];
        assert_eq!(hex(&bytes), "000f10ff");
        assert_eq!(parse_bytes("000f10ff", 4).as_deref(), Some(&bytes[..]));
        for bad in ["", "000f10", "000f10fg", "000f10\u{e9}", "+00f10ff"] {
            assert_eq!(parse_bytes(bad, 4), None, "{bad}");
        }
    }
}
