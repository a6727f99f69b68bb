//! The code of a ticket: its signature in a short form, for QR codes.
//!
//! A phone reads a QR code with few modules from further away and in poor light. So this form has only the ids of the
//! order and the ticket, the issue, and a signature. The ledger has the rest. It is encoded in base32 (RFC 4648), which
//! fits a QR code's compact alphanumeric mode.
//!
//! Its bytes, in this order:
//! - 3: a prefix of the id of the key that has signed it.
//! - 64: the Ed25519 signature of the issuer, the two ids and the issue.
//! - 3: one bit for each byte of the two ids, set if the byte is not zero.
//! - those bytes that are not zero.
//! - the issue, big-endian without leading zeros. So issue 0 adds nothing, and codes from before transfers have it.

use data_encoding::BASE32_NOPAD_NOCASE as BASE32;
use holdfast_ledger::id::{ID_BYTES, Id, OrderId, TicketId};
use holdfast_ledger::validity::Code;
use jsonwebtoken::{Algorithm, DecodingKey, crypto};

use crate::app::signing_key::{SigningKey, base64url_decode, base64url_encode};

/// The length of the key id's prefix, in base64url characters, which is 3 bytes.
const KEY_LETTERS: usize = 4;
/// The length of that prefix and the signature, in bytes.
const SEAL_BYTES: usize = 3 + 64;
/// The length of the two ids, in bytes.
const IDS_BYTES: usize = 2 * ID_BYTES;
/// The length of the longest code, in characters.
const CHARS_MAX: usize = ((SEAL_BYTES + 3 + IDS_BYTES + size_of::<u32>()) * 8).div_ceil(5);

/// A code that was read. Its signature is not checked yet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TicketCode {
    pub order: OrderId,
    pub ticket: TicketId,
    pub issue: u32,
    /// The prefix of the key's id, and the signature, in base64url.
    seal: String,
}

/// Returns the code of a ticket that an order has bought. The same key gives the same code each time.
pub fn sign(key: &SigningKey, issuer: &str, code: Code) -> String {
    let mut bytes = base64url_decode(&key.key_id()[..KEY_LETTERS]).expect("a thumbprint is base64url");
    bytes.extend(key.sign(&signed_text(issuer, code)));
    bytes.extend(packed(&ids(code.order, code.ticket)));
    bytes.extend(issue_bytes(code.issue));
    BASE32.encode(&bytes)
}

impl TicketCode {
    /// Parses a code, ignoring case; `None` if the string is not one.
    pub fn read(text: &str) -> Option<TicketCode> {
        if text.len() > CHARS_MAX {
            return None;
        }
        let bytes = BASE32.decode(text.as_bytes()).ok()?;
        let (seal, rest) = bytes.split_at_checked(SEAL_BYTES)?;
        let (ids, rest) = unpacked(rest)?;
        let issue = rest.iter().fold(0_u32, |issue, byte| (issue << 8) | u32::from(*byte));
        if issue_bytes(issue) != rest {
            return None;
        }
        let (order, ticket) = ids.split_first_chunk::<ID_BYTES>()?;
        Some(TicketCode {
            order: OrderId(Id::from_bytes(*order)),
            ticket: TicketId(Id::from_bytes(*ticket.first_chunk::<ID_BYTES>()?)),
            issue,
            seal: base64url_encode(seal),
        })
    }

    /// Returns what the code claims to sign.
    pub fn code(&self) -> Code {
        Code { ticket: self.ticket, order: self.order, issue: self.issue }
    }

    /// Returns whether the key with this id may have signed it.
    pub fn names(&self, key_id: &str) -> bool {
        key_id.starts_with(&self.seal[..KEY_LETTERS])
    }

    /// Returns whether this key has signed it for this issuer.
    pub fn is_signed_by(&self, public_key: &[u8], issuer: &str) -> bool {
        let text = signed_text(issuer, self.code());
        let key = DecodingKey::from_ed_der(public_key);
        crypto::verify(&self.seal[KEY_LETTERS..], &text, &key, Algorithm::EdDSA).unwrap_or(false)
    }
}

/// Returns the signed message. No JWT contains a NUL, so a token's signature is never valid for a code.
fn signed_text(issuer: &str, Code { ticket, order, issue }: Code) -> Vec<u8> {
    [b"holdfast ticket code\0".as_slice(), issuer.as_bytes(), b"\0", &ids(order, ticket), &issue_bytes(issue)].concat()
}

fn issue_bytes(issue: u32) -> Vec<u8> {
    issue.to_be_bytes().into_iter().skip_while(|byte| *byte == 0).collect()
}

fn ids(order: OrderId, ticket: TicketId) -> [u8; IDS_BYTES] {
    let mut ids = [0; IDS_BYTES];
    ids[..ID_BYTES].copy_from_slice(order.as_bytes());
    ids[ID_BYTES..].copy_from_slice(ticket.as_bytes());
    ids
}

/// Leaves out the bytes that are zero, which most bytes of an id are.
fn packed(ids: &[u8; IDS_BYTES]) -> Vec<u8> {
    let present = ids.iter().fold(0_u32, |present, byte| (present << 1) | u32::from(*byte != 0));
    let kept = ids.iter().copied().filter(|byte| *byte != 0);
    present.to_be_bytes()[1..].iter().copied().chain(kept).collect()
}

/// Returns the ids, and the bytes after them.
fn unpacked(packed: &[u8]) -> Option<([u8; IDS_BYTES], &[u8])> {
    let ([high, middle, low], mut kept) = packed.split_first_chunk::<3>()?;
    let present = u32::from_be_bytes([0, *high, *middle, *low]);
    let mut ids = [0; IDS_BYTES];
    for (at, byte) in ids.iter_mut().enumerate() {
        if (present >> (IDS_BYTES - 1 - at)) & 1 == 1 {
            let (first, rest) = kept.split_first()?;
            *byte = *first;
            kept = rest;
        }
    }
    Some((ids, kept))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bought() -> (OrderId, TicketId) {
        (OrderId(Id::mint(1, 12_345_678, 0)), TicketId(Id::mint(1, 1_234_567, 399)))
    }

    #[test]
    fn a_code_is_valid_for_its_order_ticket_and_key_only() {
        let (key, other) = (SigningKey::from_seed(&[1; 32]), SigningKey::from_seed(&[2; 32]));
        let (order, ticket) = bought();
        let text = sign(&key, "holdfast", Code { ticket, order, issue: 0 });
        assert_eq!(text, sign(&key, "holdfast", Code { ticket, order, issue: 0 }), "the same ticket is the same text");
        assert!(text.bytes().all(|letter| matches!(letter, b'A'..=b'Z' | b'2'..=b'7')), "{text}");
        let code = TicketCode::read(&text).expect("our own code");
        assert_eq!((code.order, code.ticket), (order, ticket));
        assert_eq!(TicketCode::read(&text.to_lowercase()), Some(code.clone()));
        assert!(code.names(key.key_id()) && code.is_signed_by(&key.public_key, "holdfast"));
        assert!(!code.names(other.key_id()) && !code.is_signed_by(&other.public_key, "holdfast"));
        assert!(!code.is_signed_by(&key.public_key, "elsewhere"));
        let another = TicketCode { ticket: TicketId(Id::mint(1, 1_234_567, 400)), ..code };
        assert!(!another.is_signed_by(&key.public_key, "holdfast"), "the signature is for one ticket");
    }

    #[test]
    fn a_code_signs_its_issue() {
        let (key, (order, ticket)) = (SigningKey::from_seed(&[1; 32]), bought());
        for issue in [1, 100, 256, u32::MAX] {
            let code = TicketCode::read(&sign(&key, "holdfast", Code { ticket, order, issue })).expect("our own code");
            assert!(code.issue == issue && code.is_signed_by(&key.public_key, "holdfast"));
            assert!(!TicketCode { issue: issue - 1, ..code }.is_signed_by(&key.public_key, "holdfast"));
        }
    }

    #[test]
    fn other_texts_are_no_codes() {
        let (order, ticket) = bought();
        let text = sign(&SigningKey::from_seed(&[1; 32]), "holdfast", Code { ticket, order, issue: 0 });
        let long = "A".repeat(CHARS_MAX + 1);
        for other in ["", "x", "a.b.c", "Row 4, seat 7", "NOTICKET", &text[..text.len() - 8], long.as_str()] {
            assert_eq!(TicketCode::read(other), None, "{other}");
        }
    }

    #[test]
    fn every_id_comes_back() {
        let full = [0xff; IDS_BYTES];
        let (order, ticket) = bought();
        for whole in [[0; IDS_BYTES], full, ids(order, ticket)] {
            assert_eq!(unpacked(&packed(&whole)), Some((whole, &[][..])));
        }
        assert_eq!(BASE32.encode(&[0; SEAL_BYTES + 3 + IDS_BYTES + 4]).len(), CHARS_MAX);
    }
}
