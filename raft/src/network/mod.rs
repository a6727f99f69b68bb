//! openraft's network over sessions: the requests of a leader, a candidate or a snapshot's sender to a peer.
//!
//! Appends are pipelined: they are sent as openraft makes them, several at once. The responses are returned in the
//! order of the requests. The receiver processes appends independently, in the order of arrival. So the appends after a
//! lost one conflict, and are never applied.
//!
//! Each of a follower's clients (entries, heartbeats, snapshots) has a separate connection.

mod counting;
mod dialer;
mod elections;
mod floors;
mod handshake;
mod links;
pub mod message;
mod moved;
mod pace;
pub mod pieces;
mod pipeline;
pub mod snapshot;

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use futures_util::Stream;
use futures_util::future::BoxFuture;
use futures_util::stream::{self, BoxStream, StreamExt};
use holdfast_ledger::planted::{Bug, at_work};
use openraft::RPCTypes;
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Timeout, Unreachable};
use openraft::network::{RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::raft::{
    AppendEntriesRequest, AppendResult, SnapshotResponse, TransferLeaderError, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};

pub use elections::ElectingLog;
pub use links::{LinkError, Links};

use crate::format::{self, LogIdRecord};
use crate::session::{Lane, RequestError};
use crate::snapshot::SnapshotFiles;
use crate::types::{NodeId, NodeRecord, TypeConfig, Vote};
use crate::witness::{self, Step};
use counting::Promise;
use message::{TransferMessage, TransferRefusal, VoteMessage, VoteReply, method};

/// Makes openraft's clients.
#[derive(Clone)]
pub struct Network {
    links: Arc<Links>,
}

impl Network {
    pub fn new(links: Arc<Links>) -> Network {
        Network { links }
    }

    fn client(&self, target: NodeId, record: &NodeRecord, lane: Lane) -> Peer {
        Peer { links: self.links.clone(), target, record: record.clone(), lane }
    }
}

impl RaftNetworkFactory<TypeConfig> for Network {
    type Network = Peer;

    async fn new_client(&mut self, target: NodeId, node: &NodeRecord) -> Peer {
        self.client(target, node, Lane::Log)
    }

    async fn new_heartbeat_client(&mut self, target: NodeId, node: &NodeRecord) -> Peer {
        self.client(target, node, Lane::Control)
    }

    async fn new_snapshot_client(&mut self, target: NodeId, node: &NodeRecord) -> Peer {
        self.client(target, node, Lane::Snapshot)
    }
}

/// A client of one peer, on one lane.
pub struct Peer {
    links: Arc<Links>,
    target: NodeId,
    record: NodeRecord,
    lane: Lane,
}

impl Peer {
    fn rpc_error(&self, action: RPCTypes, error: LinkError) -> RPCError<TypeConfig> {
        match error {
            LinkError::TimedOut(timeout) => self.timed_out(action, timeout).into(),
            // The connection broke. The next attempt opens another one, or fails to.
            LinkError::Call(RequestError::NotSent | RequestError::Lost) => NetworkError::new(&error).into(),
            _ => Unreachable::new(&error).into(),
        }
    }

    fn timed_out(&self, action: RPCTypes, timeout: Duration) -> Timeout<TypeConfig> {
        Timeout { action, id: self.links.member_id.node_id, target: self.target, timeout }
    }

    /// Reports a malformed response: this peer's build is incompatible.
    fn malformed(&self, error: impl std::fmt::Display) -> Unreachable<TypeConfig> {
        Unreachable::from_string(format!("the response of node {} cannot be read: {error}", self.target))
    }

    async fn request_vote(
        &self,
        method: u8,
        request: VoteRequest<TypeConfig>,
        timeout: Duration,
    ) -> Result<VoteReply, RPCError<TypeConfig>> {
        let links = &self.links;
        let body = format::encode(&VoteMessage::from(&request));
        let failed = |error: LinkError| self.rpc_error(RPCTypes::Vote, error);
        let session = links.session_within(self.target, &self.record, Lane::Control, timeout).await;
        let session = session.map_err(|error| failed(error.into()))?;
        let response = links.within(&session, timeout, session.call(method, &body)).await.map_err(failed)?;
        let reply: VoteReply = format::decode(&response).map_err(|error| self.malformed(error))?;
        if !reply.granted {
            let vote = message::rejecting_vote(links.member_id.node_id, reply.vote.into());
            return Ok(VoteReply { vote: vote.into(), ..reply });
        }
        if method == method::VOTE {
            let term = request.vote.leader_id.term;
            witness::report(Step::Granted { voter: self.target, addr: session.addr(), term });
            links.metrics_reach(move |metrics| metrics.vote.leader_id.term >= term).await;
        }
        let counted = links.count(self.target, &session, Promise::Grants { method, request: &body }, timeout).await;
        counted.map_err(|error| Unreachable::new(&error))?;
        Ok(reply)
    }
}

impl RaftNetworkV2<TypeConfig> for Peer {
    type SnapshotData = SnapshotFiles;

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<AppendResult<TypeConfig>, RPCError<TypeConfig>> {
        let input = Box::pin(stream::once(async { request }));
        let mut responses = RaftNetworkV2::stream_append(self, input, option).await?;
        responses.next().await.unwrap_or_else(|| Err(NetworkError::new(&RequestError::Lost).into()))
    }

    fn stream_append<'s, S>(
        &'s mut self,
        input: S,
        option: RPCOption,
    ) -> BoxFuture<
        's,
        Result<BoxStream<'s, Result<AppendResult<TypeConfig>, RPCError<TypeConfig>>>, RPCError<TypeConfig>>,
    >
    where
        S: Stream<Item = AppendEntriesRequest<TypeConfig>> + Send + Unpin + 'static,
    {
        Box::pin(std::future::ready(Ok(pipeline::responses(self, input, option))))
    }

    async fn vote(
        &mut self,
        request: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        let (vote, last_log_id) = (request.vote, request.last_log_id.map(LogIdRecord::from));
        let elections = &self.links.elections;
        // The next term may begin before this request ends.
        elections.note_response(self.target, "did not respond in time: check its disk and the network".into());
        let timeout = if at_work(Bug::DropLateVotes) { option.soft_ttl() } else { self.links.vote_timeout() };
        let response = self.request_vote(method::VOTE, request, timeout).await;
        match &response {
            Ok(reply) if reply.granted => elections.note_response(self.target, "granted its vote".into()),
            Ok(reply) if reply.last_log_id > last_log_id => {
                elections.note_response(self.target, "has a newer log".into())
            }
            Ok(reply) if reply.vote.node == message::NOBODY => {
                elections.note_response(self.target, "has already voted in this term".into())
            }
            Ok(reply) if reply.vote.term < vote.leader_id.term => {
                elections.note_response(self.target, format!("still follows node {}", reply.vote.node))
            }
            Ok(reply) => elections.note_response(self.target, format!("voted for node {}", reply.vote.node)),
            Err(RPCError::Timeout(_)) => {}
            Err(error) => elections.note_response(self.target, format!("gave no vote that counts ({error})")),
        }
        let response = response?;
        self.links.floors.voted(self.target, response.vote);
        Ok(response.into())
    }

    async fn pre_vote(
        &mut self,
        request: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        if self.links.elections.abstains() || self.links.awaited_winner().is_some() {
            return Err(Unreachable::from_string("this node does not campaign at the moment").into());
        }
        // The peer stores nothing for this request. So the vote in its response, which may be hypothetical, is no
        // floor.
        Ok(self.request_vote(method::PRE_VOTE, request, option.soft_ttl()).await?.into())
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: snapshot::Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + Send + 'static,
        _option: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        tokio::select! {
            biased;
            closed = cancel => Err(closed.into()),
            sent = snapshot::send(self, vote, snapshot) => sent,
        }
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<TypeConfig>, RPCError<TypeConfig>> {
        let body = format::encode(&TransferMessage::from(&request));
        let (method, timeout) = (method::TRANSFER_LEADER, option.soft_ttl());
        let response = self.links.call(self.target, &self.record, Lane::Control, method, &body, timeout).await;
        let response = response.map_err(|error| self.rpc_error(RPCTypes::TransferLeader, error))?;
        let refusal: Option<TransferRefusal> = format::decode(&response).map_err(|error| self.malformed(error))?;
        Ok(match refusal {
            None => Ok(()),
            Some(TransferRefusal::VoteChanged { expected, actual }) => {
                Err(TransferLeaderError::VoteChanged { expected: expected.into(), actual: actual.into() })
            }
            Some(TransferRefusal::LogNotFlushed { expected, actual }) => Err(TransferLeaderError::LogNotFlushed {
                expected: expected.map(Into::into),
                actual: actual.map(Into::into),
            }),
        })
    }
}
