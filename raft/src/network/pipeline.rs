//! Pipelined appends to one follower.
//!
//! A request of openraft is sent in frames of the link's [size](super::pace), and an entry that exceeds it in
//! [pieces](super::pieces). The timeout runs from the last response, so it ends only a transfer without progress.
//!
//! After each commit, openraft sends an append without entries to announce it. That one is left out if proposals are
//! waiting, because their entry follows at once and carries the commit too. If none comes, the next heartbeat does.

use std::collections::VecDeque;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use futures_util::Stream;
use futures_util::stream::{self, BoxStream, StreamExt};
use holdfast_ledger::planted::{self, Bug, at_work};
use openraft::errors::{RPCError, Unreachable};
use openraft::network::RPCOption;
use openraft::raft::{AppendEntriesRequest, AppendError};
use openraft::type_config::TypeConfigExt;
use openraft::type_config::alias::InstantOf;
use openraft::{EntryPayload, RPCTypes};

use super::counting::Promise;
use super::message::{self, AppendReply, method};
use super::pace::Delivered;
use super::pieces::Pieces;
use super::{LinkError, Peer};
use crate::format;
use crate::session::{Call, Lane, Session};
use crate::types::{Entry, LogId, TypeConfig, Vote};

type AppendResult = Result<openraft::raft::AppendResult<TypeConfig>, RPCError<TypeConfig>>;

/// A request of openraft that is partly sent.
struct Outgoing {
    request: AppendEntriesRequest<TypeConfig>,
    /// Number of its entries that are sent.
    sent: usize,
    /// The rest of the next entry, if that is sent in pieces.
    pieces: Option<Pieces>,
}

/// One frame that is in flight.
struct Sent {
    call: Call,
    vote: Vote,
    prev: Option<LogId>,
    last: Option<LogId>,
    commit: Option<LogId>,
    at: InstantOf<TypeConfig>,
    bytes: usize,
    /// For a piece that is not its entry's last: the bytes of that entry up to its end.
    piece_end: Option<usize>,
    ends_request: bool,
}

struct Pipeline<'s, S> {
    peer: &'s Peer,
    session: Option<Session>,
    input: Option<S>,
    outgoing: Option<Outgoing>,
    in_flight: VecDeque<Sent>,
    responded_at: InstantOf<TypeConfig>,
    timeout: Duration,
}

/// The next step of the pipeline.
enum Step {
    Send(AppendEntriesRequest<TypeConfig>),
    InputEnded,
    Responded(Sent, Result<Bytes, LinkError>),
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
    let pipeline = Pipeline {
        peer,
        session: None,
        input: Some(input),
        outgoing: None,
        in_flight: VecDeque::new(),
        responded_at: TypeConfig::now(),
        timeout,
    };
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
            let has_room = self.in_flight.len() < self.peer.links.settings.appends_in_flight_max;
            if let Some(outgoing) = self.outgoing.take_if(|_| has_room) {
                let last = outgoing.request.entries.last().map(|entry| entry.log_id).or(outgoing.request.prev_log_id);
                match self.send_frame(outgoing).await {
                    Ok(()) => continue,
                    Err(_) if self.counts_a_removed_node() => return Some(Ok(Ok(last))),
                    Err(error) => return Some(Err(self.peer.rpc_error(RPCTypes::AppendEntries, error))),
                }
            }
            match self.step(has_room).await? {
                Step::Send(request) if self.is_superseded(&request) => {}
                Step::Send(request) => {
                    // openraft repeats a whole request after a failure, although a part of it may have arrived.
                    let matched = self.peer.links.floors.matched(self.peer.target, request.vote.leader_id.term);
                    let sent = request.entries.iter().position(|entry| Some(entry.log_id) == matched);
                    self.outgoing = Some(Outgoing { request, sent: sent.map_or(0, |at| at + 1), pieces: None });
                }
                Step::InputEnded => self.input = None,
                Step::Responded(sent, response) => {
                    if let Some(response) = self.take(sent, response).await {
                        return Some(response);
                    }
                }
            }
        }
    }

    /// Returns whether a request only announces a commit that the next entry will carry. It needs no response of its
    /// own, because openraft matches responses by their log ids. A stream's first request may be a probe or a heartbeat.
    fn is_superseded(&self, request: &AppendEntriesRequest<TypeConfig>) -> bool {
        request.entries.is_empty() && self.session.is_some() && self.peer.links.expects_entry.load(Ordering::Relaxed)
    }

    async fn step(&mut self, has_room: bool) -> Option<Step> {
        let input = self.input.as_mut().filter(|_| has_room);
        let responded_at = self.responded_at;
        let timeout = self.timeout;
        let oldest = self.in_flight.front_mut().map(|oldest| {
            let since = if at_work(Bug::FixedAppends) { oldest.at } else { oldest.at.max(responded_at) };
            TypeConfig::timeout_at(since + timeout, &mut oldest.call)
        });
        let response = match (input, oldest) {
            (None, None) => return None,
            (Some(input), None) => return Some(input.next().await.map_or(Step::InputEnded, Step::Send)),
            (None, Some(oldest)) => oldest.await,
            (Some(input), Some(oldest)) => tokio::select! {
                biased;
                response = oldest => response,
                request = input.next() => return Some(request.map_or(Step::InputEnded, Step::Send)),
            },
        };
        let sent = self.in_flight.pop_front().expect("it was there");
        self.responded_at = TypeConfig::now();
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
        let session = links.session_within(*target, record, *lane, self.timeout).await?;
        self.session = Some(session.clone());
        Ok(session)
    }

    /// Reports that a request timed out.
    fn timed_out(&self) -> LinkError {
        let Peer { links, target, lane, .. } = self.peer;
        self.session.iter().for_each(|session| links.suspect(session));
        if *lane == Lane::Log {
            links.pace.note_timeout(*target);
        }
        LinkError::TimedOut(self.timeout)
    }

    /// Sends the next frame of a request, and keeps the rest.
    async fn send_frame(&mut self, mut outgoing: Outgoing) -> Result<(), LinkError> {
        let session = self.session().await?;
        let Peer { links, target, .. } = self.peer;
        let AppendEntriesRequest { vote, prev_log_id, entries, leader_commit } = &outgoing.request;
        let (vote, commit) = (*vote, *leader_commit);
        let (before, rest) = entries.split_at(outgoing.sent);
        let adapts = !at_work(Bug::FixedAppends);
        let link_bytes = if adapts { links.pace.append_bytes(*target) } else { usize::MAX };
        let bytes_max = link_bytes.min(links.settings.append_bytes_max);
        let part = &rest[..if outgoing.pieces.is_some() { 1 } else { entries_within(rest, bytes_max) }];
        let prev = before.last().map(|entry| entry.log_id).or(*prev_log_id);
        let last = part.last().map(|entry| entry.log_id).or(prev);
        let membership = part.iter().rfind(|entry| matches!(entry.payload, EntryPayload::Membership(_)));
        let membership = membership.map(|entry| entry.log_id);

        let mut bytes = message::append_bytes(part);
        let encode = |frame: &mut BytesMut| message::put_append(frame, &vote, prev, commit, part);
        if adapts && outgoing.pieces.is_none() && part.len() == 1 && bytes > bytes_max {
            let mut append = BytesMut::with_capacity(bytes);
            encode(&mut append);
            outgoing.pieces = Some(Pieces::new(append.freeze()));
        }
        let piece = outgoing.pieces.as_mut().map(|pieces| pieces.next(bytes_max));
        bytes = piece.as_ref().map_or(bytes, Bytes::len);
        let start = async {
            if membership.is_some() {
                links.metrics_reach(move |metrics| *metrics.membership_config.log_id() >= membership).await;
            }
            match &piece {
                Some(piece) => session.start(method::APPEND_PIECE, bytes, |frame| frame.extend_from_slice(piece)).await,
                None => session.start(method::APPEND, bytes, encode).await,
            }
        };
        let Ok(call) = TypeConfig::timeout(self.timeout, start).await else { return Err(self.timed_out()) };

        outgoing.pieces.take_if(|pieces| pieces.is_sent());
        let piece_end = outgoing.pieces.as_ref().map(Pieces::sent_bytes);
        outgoing.sent += if piece_end.is_none() { part.len() } else { 0 };
        let (at, ends_request) = (TypeConfig::now(), outgoing.sent == entries.len());
        let sent = Sent { call: call?, vote, prev, last, commit, at, bytes, piece_end, ends_request };
        self.in_flight.push_back(sent);
        self.outgoing = (!ends_request).then_some(outgoing);
        Ok(())
    }

    fn counts_a_removed_node(&self) -> bool {
        planted::counts_a_removed_node(self.peer.links.member_id.node_id)
    }

    /// Converts a response for openraft; `None` if a later response takes its place.
    async fn take(&mut self, sent: Sent, response: Result<Bytes, LinkError>) -> Option<AppendResult> {
        let (peer, term) = (self.peer, sent.vote.leader_id.term);
        let Peer { links, target, lane, .. } = peer;
        let body = match response {
            Ok(body) => body,
            Err(_) if self.counts_a_removed_node() => return Some(Ok(Ok(sent.last))),
            Err(error) => return Some(Err(peer.rpc_error(RPCTypes::AppendEntries, error))),
        };
        let (sent_bytes, took, timeout) = (sent.bytes, TypeConfig::now() - sent.at, self.timeout);
        let note_delivery = |whole: Option<LogId>, bytes| {
            let delivered = Delivered { term, entries: whole.map_or(0, |id| id.index() + 1), bytes };
            links.pace.note_append(*target, delivered, sent_bytes, took, timeout);
        };
        if let Some(piece_end) = sent.piece_end {
            note_delivery(sent.prev, piece_end);
            return None;
        }
        let outcome = match message::decode_appended(body) {
            Ok(AppendReply::Success) => Ok(sent.last),
            Ok(AppendReply::PartialSuccess(upto)) if (sent.prev..=sent.last).contains(&upto) => Ok(upto),
            Ok(AppendReply::PartialSuccess(_)) => {
                return Some(Err(peer.malformed("it acknowledges entries that were not sent").into()));
            }
            Ok(AppendReply::Conflict) => match sent.prev {
                Some(prev) => Err(prev),
                None => return Some(Err(peer.malformed("the beginning of the log conflicts").into())),
            },
            Ok(AppendReply::HigherVote(vote)) => {
                let vote = message::rejecting_vote(links.member_id.node_id, vote);
                return Some(Ok(Err(AppendError::HigherVote(vote))));
            }
            Err(error) => return Some(Err(peer.malformed(error).into())),
        };
        // openraft takes a conflict as a confirmation of its leadership too. A heartbeat acknowledges no entry.
        let stored = outcome.ok().flatten().filter(|_| *lane == Lane::Log);
        let session = self.session.as_ref().expect("the response came on it");
        let promise = Promise::Follows { leader: sent.vote, stored };
        if let Err(uncounted) = links.count(*target, session, promise, self.timeout).await {
            return Some(Err(Unreachable::new(&uncounted).into()));
        }
        let matched = match outcome {
            Ok(matched) => matched,
            Err(prev) => return Some(self.conflict(&sent, prev)),
        };
        links.floors.acknowledged(*target, matched, sent.commit);
        links.floors.note_matched(*target, term, matched);
        if *lane == Lane::Log {
            note_delivery(matched, 0);
        }
        sent.ends_request.then_some(Ok(Ok(matched)))
    }

    /// Reports that the follower lacks the entry `prev`. If it has acknowledged that entry, its disk went back or another
    /// process has taken its place. openraft would panic on that, so it only learns that the follower is unreachable.
    fn conflict(&self, sent: &Sent, prev: LogId) -> AppendResult {
        let Peer { links, target, .. } = self.peer;
        let matched = links.floors.matched(*target, sent.vote.leader_id.term);
        if matched.is_none_or(|matched| matched.index() < prev.index()) || at_work(Bug::AcceptSecondProcess) {
            return Ok(Err(AppendError::Conflict { log_id: prev, hint: None }));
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
