//! `CountTokens`: reports the tokens that one node has issued since its last report. By the cluster. Since version 6 of
//! the cluster.
//!
//! Story: "a waiting room calls by lot and then by time".

use crate::entities::TokenSpan;
use crate::entry::{Caller, Decided, Entry};
use crate::id::ShowId;
use crate::limits::ROOM_SPANS_MAX;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: ShowId, spans: &[TokenSpan]) -> Decided {
    caller.system()?;
    entry.active_room(id)?;
    if spans.len() > ROOM_SPANS_MAX || spans.iter().any(|span| span.first_ms > span.last_ms) {
        return Err(Refusal::Invalid { field: Field::Token }.into());
    }
    let now_ms = entry.now_ms();
    entry.change_room(id, |room| {
        for span in spans {
            room.counts.tokens = room.counts.tokens.saturating_add(u64::from(span.tokens));
            // The node's clock may be a little ahead of the leader's.
            let (first_ms, last_ms) = (span.first_ms.min(now_ms), span.last_ms.min(now_ms));
            room.queue.count(TokenSpan { first_ms, last_ms, tokens: span.tokens });
        }
    })?;
    Ok(Reply::Done)
}
