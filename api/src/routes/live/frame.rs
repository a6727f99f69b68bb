//! One server-sent event as bytes (WHATWG HTML, "Server-sent events").

use bytes::Bytes;
use serde::Serialize;

/// One event, as it is sent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Frame(pub Bytes);

impl Frame {
    /// `index` is the log index up to which the client is current after this event; `None` in the middle of an entry.
    pub fn new(name: &'static str, index: Option<u64>, data: &impl Serialize) -> Frame {
        let id = index.map(|index| format!("id: {index}\n")).unwrap_or_default();
        let data = serde_json::to_string(data).expect("our views have a JSON form");
        Frame(format!("{id}event: {name}\ndata: {data}\n\n").into())
    }
}

pub fn encode(frames: &[Frame]) -> Bytes {
    frames.iter().map(|Frame(bytes)| &bytes[..]).collect::<Vec<_>>().concat().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn events_are_always_one_block() {
        let frames = [Frame::new("ticket", Some(7), &"a\nb"), Frame::new("end", None, &1)];
        assert_eq!(encode(&frames), "id: 7\nevent: ticket\ndata: \"a\\nb\"\n\nevent: end\ndata: 1\n\n");
    }
}
