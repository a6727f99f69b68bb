//! Pipelined appends to one follower.

use std::collections::VecDeque;
use std::time::Duration;

use futures_util::Stream;
use futures_util::stream::{self, BoxStream, StreamExt};
use holdfast_ledger::planted::{self, Bug, at_work};
use openraft::RPCTypes;
use openraft::entry::RaftEntry;
use openraft::errors::{RPCError, Unreachable};
use openraft::network::RPCOption;
use openraft::raft::{AppendEntriesRequest, AppendEntriesResponse, StreamAppendError, StreamAppendResult};
use openraft::type_config::TypeConfigExt;
use openraft::type_config::alias::InstantOf;

use super::message::{self, method};
use super::{LinkError, Peer};
use crate::format;
use crate::session::{Call, Lane, OpenError, Session};
use crate::types::{Entry, LogId, TypeConfig};

type AppendResult = Result<StreamAppendResult<TypeConfig>, RPCError<TypeConfig>>;

/// One append that is in flight: a request of openraft, or a part of one that is too long for one frame.
struct Sent {
    call: Call,
    /// The term in which this node leads.
    term: u64,
    prev: Option<LogId>,
    last: Option<LogId>,
    commit: Option<LogId>,
    deadline: InstantOf<TypeConfig>,
    ends_request: bool,
}

struct Pipeline<'s, S> {
    peer: &'s Peer,
    session: Option<Session>,
    input: Option<S>,
    in_flight: VecDeque<Sent>,
    timeout: Duration,
}

/// The next step of the pipeline.
enum Step {
    Send(AppendEntriesRequest<TypeConfig>),
    InputEnded,
    Responded(Sent, Result<bytes::Bytes, LinkError>),
}

/// Streams the responses to the appends in `input`. The session is opened with the first append, not before. This is
/// because openraft waits out its back-off inside `input`. If a stream fails before it has read an append, openraft
/// calls it again at once.
pub(super) fn responses<'s, S>(peer: &'s Peer, input: S, option: RPCOption) -> BoxStream<'s, AppendResult>
where
    S: Stream<Item = AppendEntriesRequest<TypeConfig>> + Send + Unpin + 'static,
{
    // openraft abandons a heartbeat after one interval. This timeout ends just before, to notice a silent session. A
    // follower with a busy disk may need longer for a batch of entries.
    let timeout = match peer.lane {
        Lane::Control => option.hard_ttl() * 49 / 50,
        _ => peer.links.settings.append_timeout().max(option.soft_ttl()),
    };
    let pipeline = Pipeline { peer, session: None, input: Some(input), in_flight: VecDeque::new(), timeout };
    Box::pin(stream::unfold(Some(pipeline), |pipeline| async {
        let mut pipeline = pipeline?;
        let response = pipeline.next_response().await?;
        let goes_on = matches!(response, Ok(Ok(_)));
        Some((response, goes_on.then_some(pipeline)))
    }))
}

impl<S> Pipeline<'_, S>
where
    S: Stream<Item = AppendEntriesRequest<TypeConfig>> + Send + Unpin,
{
    /// Returns the next response, in the order of the requests; `None` when no request is pending and no more will
    /// come.
    async fn next_response(&mut self) -> Option<AppendResult> {
        loop {
            match self.step().await? {
                Step::Send(request) => {
                    let last = request.entries.last().map(|entry| entry.log_id()).or(request.prev_log_id);
                    if let Err(error) = self.send(request).await {
                        if self.counts_a_removed_node() {
                            return Some(Ok(Ok(last)));
                        }
                        return Some(Err(self.peer.rpc_error(RPCTypes::AppendEntries, error)));
                    }
                }
                Step::InputEnded => self.input = None,
                Step::Responded(sent, response) => {
                    if let Some(response) = self.take(sent, response) {
                        return Some(response);
                    }
                }
            }
        }
    }

    async fn step(&mut self) -> Option<Step> {
        let may_send = self.in_flight.len() < self.peer.links.settings.appends_in_flight_max;
        let input = self.input.as_mut().filter(|_| may_send);
        let oldest = self.in_flight.front_mut();
        let response = match (input, oldest) {
            (None, None) => return None,
            (Some(input), None) => return Some(input.next().await.map_or(Step::InputEnded, Step::Send)),
            (None, Some(oldest)) => TypeConfig::timeout_at(oldest.deadline, &mut oldest.call).await,
            (Some(input), Some(oldest)) => tokio::select! {
                biased;
                response = TypeConfig::timeout_at(oldest.deadline, &mut oldest.call) => response,
                request = input.next() => return Some(request.map_or(Step::InputEnded, Step::Send)),
            },
        };
        let sent = self.in_flight.pop_front().expect("it was there");
        let response = match response {
            Ok(response) => response.map_err(LinkError::Call),
            Err(_) => Err(self.timed_out()),
        };
        Some(Step::Responded(sent, response))
    }

    /// Returns the session, and opens it if necessary.
    async fn session(&mut self) -> Result<Session, LinkError> {
        if let Some(session) = &self.session {
            return Ok(session.clone());
        }
        let Peer { links, target, record, lane } = self.peer;
        let session = match TypeConfig::timeout(self.timeout, links.session(*target, record, *lane)).await {
            Ok(session) => session?,
            Err(_) => return Err(OpenError::TimedOut(self.timeout).into()),
        };
        self.session = Some(session.clone());
        Ok(session)
    }

    /// Reports that a request timed out.
    fn timed_out(&self) -> LinkError {
        if let Some(session) = &self.session {
            self.peer.links.suspect(session);
        }
        LinkError::TimedOut(self.timeout)
    }

    /// Sends one request, in parts of at most `append_bytes_max` each.
    async fn send(&mut self, request: AppendEntriesRequest<TypeConfig>) -> Result<(), LinkError> {
        let session = self.session().await?;
        let bytes_max = self.peer.links.settings.append_bytes_max;
        let (term, commit) = (request.vote.leader_id.term, message::own_commit(&request.vote, request.leader_commit));
        let mut prev = request.prev_log_id;
        let mut rest = &request.entries[..];
        loop {
            let (part, later) = rest.split_at(entries_within(rest, bytes_max));
            let last = part.last().map(|entry| entry.log_id()).or(prev);
            let start = session.start(method::APPEND, message::append_bytes(part), |frame| {
                message::put_append(frame, &request.vote, prev, commit, part)
            });
            let deadline = TypeConfig::now() + self.timeout;
            let call = match TypeConfig::timeout_at(deadline, start).await {
                Ok(call) => call?,
                Err(_) => return Err(self.timed_out()),
            };
            self.in_flight.push_back(Sent { call, term, prev, last, commit, deadline, ends_request: later.is_empty() });
            if later.is_empty() {
                return Ok(());
            }
            (prev, rest) = (last, later);
        }
    }

    fn counts_a_removed_node(&self) -> bool {
        planted::counts_a_removed_node(self.peer.links.member_id.node_id)
    }

    /// Converts a response for openraft; `None` if it belongs to a part of a request with more parts.
    fn take(&self, sent: Sent, response: Result<bytes::Bytes, LinkError>) -> Option<AppendResult> {
        let peer = self.peer;
        let body = match response {
            Ok(body) => body,
            Err(_) if self.counts_a_removed_node() => return Some(Ok(Ok(sent.last))),
            Err(error) => return Some(Err(peer.rpc_error(RPCTypes::AppendEntries, error))),
        };
        let matched = match message::decode_appended(body) {
            Ok(AppendEntriesResponse::Success) => sent.last,
            Ok(AppendEntriesResponse::PartialSuccess(upto)) if (sent.prev..=sent.last).contains(&upto) => upto,
            Ok(AppendEntriesResponse::PartialSuccess(_)) => {
                return Some(Err(peer.malformed("it acknowledges entries that were not sent").into()));
            }
            Ok(AppendEntriesResponse::Conflict) => match sent.prev {
                Some(prev) => return Some(self.conflict(&sent, prev)),
                None => return Some(Err(peer.malformed("the beginning of the log conflicts").into())),
            },
            Ok(AppendEntriesResponse::HigherVote(vote)) => {
                return Some(Ok(Err(StreamAppendError::HigherVote(vote))));
            }
            Err(error) => return Some(Err(peer.malformed(error).into())),
        };
        peer.links.floors.acknowledged(peer.target, matched, sent.commit);
        peer.links.floors.note_matched(peer.target, sent.term, matched);
        sent.ends_request.then_some(Ok(Ok(matched)))
    }

    /// Reports that the follower lacks the entry `prev`. If it has acknowledged that entry, its disk went back or another
    /// process has taken its place. openraft would panic on that, so it only learns that the follower is unreachable.
    fn conflict(&self, sent: &Sent, prev: LogId) -> AppendResult {
        let Peer { links, target, .. } = self.peer;
        let matched = links.floors.matched(*target, sent.term);
        if matched.is_none_or(|matched| matched.index() < prev.index()) || at_work(Bug::AcceptSecondProcess) {
            return Ok(Err(StreamAppendError::Conflict(prev)));
        }
        tracing::error!(node_id = target, index = prev.index(), "a peer has lost an entry that it had acknowledged");
        // The next handshake compares the peer with its floor.
        links.floors.acknowledged(*target, matched, sent.commit);
        self.session.iter().for_each(Session::close);
        Err(Unreachable::from_string(format!("node {target} has lost entry {}", prev.index())).into())
    }
}

/// Returns how many of `entries` are sent together: as many as fit into `bytes_max`, and at least one.
fn entries_within(entries: &[Entry], bytes_max: usize) -> usize {
    let mut bytes = 0;
    let fitting = entries.iter().take_while(|entry| {
        bytes += format::entry_bytes(entry);
        bytes <= bytes_max
    });
    fitting.count().max(1).min(entries.len())
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use openraft::EntryPayload;

    use super::*;
    use crate::types::Payload;

    #[test]
    fn appends_are_split_by_size_and_a_large_entry_is_sent_alone() {
        let entry = |bytes: usize| Entry {
            log_id: LogId::new_term_index(1, 1),
            payload: EntryPayload::Normal(Payload(Bytes::from(vec![0; bytes]))),
        };
        assert_eq!(entries_within(&[], 100), 0, "a heartbeat");
        assert_eq!(entries_within(&[entry(500), entry(1)], 100), 1);
        assert_eq!(entries_within(&[entry(10), entry(10), entry(10), entry(10)], 100), 3);
    }
}
