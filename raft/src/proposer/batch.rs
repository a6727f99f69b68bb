//! Proposals in their encoded form: groups of commands, and the entry that carries several groups.

use bytes::{Buf, BufMut, Bytes, BytesMut};
use holdfast_ledger::command::Submitted;
use holdfast_ledger::limits::ENTRY_COMMANDS_MAX;
use holdfast_ledger::storage::codec;
use holdfast_ledger::version::{FIRST, Version, Versions};

use crate::network::message::MessageError;
use crate::types::Payload;

/// Size of the header before the commands of an encoded batch, in bytes: version, stamp and number of commands.
const BATCH_HEADER_BYTES: usize = 17;
/// Size of the length before each command and each group of a forwarded message, in bytes.
const LENGTH_BYTES: usize = 4;

/// Commands that share one entry, in this order. Each is encoded once, on the node where it was proposed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Group {
    commands: Vec<Bytes>,
    bytes: usize,
    /// Whether all commands [begin](holdfast_ledger::command::Properties::begins) something new.
    begins: bool,
    /// Whether the ledger applies each command at most once, however often it is proposed.
    is_idempotent: bool,
}

impl Group {
    pub fn encode(commands: &[Submitted]) -> Group {
        let encoded = commands.iter().map(|submitted| {
            let mut bytes = Vec::with_capacity(128);
            codec::encode_as(&mut bytes, submitted.needs(), submitted);
            Bytes::from(bytes)
        });
        // The ledger records idempotency keys for users only.
        let has_key = |it: &Submitted| it.idempotency.is_some() && it.actor.signed_in().is_some();
        let group =
            Group::of(encoded.collect(), commands.iter().all(|submitted| submitted.command.properties().begins));
        Group { is_idempotent: commands.iter().all(has_key), ..group }
    }

    fn of(commands: Vec<Bytes>, begins: bool) -> Group {
        let bytes = commands.iter().map(Bytes::len).sum();
        Group { commands, bytes, begins, is_idempotent: false }
    }

    pub fn commands(&self) -> usize {
        self.commands.len()
    }

    /// Returns the length of all commands, in bytes.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns whether an overloaded node sheds the group first.
    pub fn begins(&self) -> bool {
        self.begins
    }

    /// Returns whether the group may be proposed again after an unknown outcome. A forwarded group never may: only the
    /// node where it was first proposed retries it.
    pub fn is_idempotent(&self) -> bool {
        self.is_idempotent
    }

    /// Returns the lowest version of a cluster that knows all commands. The first byte of each contains its version.
    pub fn needs(&self) -> Version {
        self.commands.iter().filter_map(|command| command.first()).copied().max().unwrap_or(FIRST)
    }

    /// Returns whether the group fits into one entry at all.
    pub fn fits(&self, entry_bytes_max: usize) -> bool {
        self.commands.len() <= ENTRY_COMMANDS_MAX && self.bytes <= entry_bytes_max
    }
}

/// Encodes a [`Batch`](holdfast_ledger::command::Batch) of all commands of `groups` with this stamp, for a cluster at
/// `version`. The bytes are the same as if the batch had been built and encoded as a whole.
pub fn payload<'a>(version: Version, time_ms: u64, groups: impl Iterator<Item = &'a Group> + Clone) -> Payload {
    let (count, bytes) =
        groups.clone().fold((0, 0), |(count, bytes), group| (count + group.commands.len(), bytes + group.bytes));
    let mut out = BytesMut::with_capacity(BATCH_HEADER_BYTES + bytes);
    out.put_u8(version);
    out.put_u64_le(time_ms);
    out.put_u64_le(count as u64);
    for command in groups.flat_map(|group| &group.commands) {
        // The command's own version byte is left out, because the batch has one.
        out.put_slice(&command[1..]);
    }
    Payload(out.freeze())
}

/// Returns the stamp of a [`payload`] without decoding its commands; `None` if it is too short.
pub fn stamp(Payload(bytes): &Payload) -> Option<u64> {
    Some(u64::from_le_bytes(*bytes.get(1..)?.first_chunk()?))
}

/// Encodes the message that forwards `groups` to the leader.
pub fn encode_groups<'a>(groups: impl ExactSizeIterator<Item = &'a Group> + Clone) -> Bytes {
    let bytes: usize = groups.clone().map(|group| LENGTH_BYTES * (1 + group.commands.len()) + group.bytes).sum();
    let mut out = BytesMut::with_capacity(LENGTH_BYTES + bytes);
    out.put_u32_le(groups.len() as u32);
    for group in groups {
        out.put_u32_le(group.commands.len() as u32);
        for command in &group.commands {
            out.put_u32_le(command.len() as u32);
            out.put_slice(command);
        }
    }
    out.freeze()
}

/// Decodes the output of [`encode_groups`]. Also checks that this node can decode each command, because it must be able
/// to decode everything in the log.
pub fn decode_groups(mut from: Bytes, known: Versions) -> Result<Vec<Group>, MessageError> {
    let count = from.try_get_u32_le()? as usize;
    let mut groups = Vec::new();
    for _ in 0..count {
        let (mut commands, mut begins) = (Vec::new(), true);
        for _ in 0..from.try_get_u32_le()? {
            let length = from.try_get_u32_le()? as usize;
            if from.len() < length {
                return Err(MessageError::Short);
            }
            let command = from.split_to(length);
            let submitted = known.read::<Submitted>(&command).map_err(crate::format::FormatError::from)?;
            begins &= submitted.command.properties().begins;
            commands.push(command);
        }
        groups.push(Group::of(commands, begins));
    }
    if !from.is_empty() {
        return Err(MessageError::Leftover(from.len()));
    }
    Ok(groups)
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::command::{Batch, Command};

    use holdfast_ledger::command::Actor;

    use super::*;

    fn submitted(upto: u64) -> Submitted {
        Submitted { actor: Actor::System, idempotency: None, command: Command::AckOutbox { upto, losses: 0 } }
    }

    #[test]
    fn an_entry_is_the_encoded_batch_byte_for_byte() {
        let groups = [Group::encode(&[submitted(1), submitted(2)]), Group::encode(&[submitted(3)])];
        let batch = Batch { time_ms: 77, commands: vec![submitted(1), submitted(2), submitted(3)] };
        assert_eq!(payload(1, 77, groups.iter()).0, codec::encode(&batch));
        assert_eq!(stamp(&payload(1, 77, groups.iter())), Some(77));
        assert_eq!(codec::decode::<Batch>(&payload(1, 77, groups.iter()).0), Ok(batch));
    }

    #[test]
    fn forwarded_groups_survive_encoding() {
        let groups = vec![Group::encode(&[submitted(1), submitted(2)]), Group::encode(&[submitted(3)])];
        let message = encode_groups(groups.iter());
        assert_eq!(decode_groups(message.clone(), Versions::SHIPPED), Ok(groups));
        for length in 0..message.len() {
            assert!(decode_groups(message.slice(..length), Versions::SHIPPED).is_err(), "cut at {length}");
        }
    }

    #[test]
    fn a_command_that_cannot_be_decoded_is_not_taken() {
        let group = Group::of(vec![Bytes::from_static(b"\x01nonsense")], false);
        assert!(matches!(
            decode_groups(encode_groups([group].iter()), Versions::SHIPPED),
            Err(MessageError::Format(_))
        ));
    }
}
