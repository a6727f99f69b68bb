//! openraft's network over sessions: the requests of a leader, a candidate or a snapshot's sender to a peer.
//!
//! Appends are pipelined: they are sent as openraft makes them, several at once. The responses are returned in the
//! order of the requests. The receiver processes appends independently, in the order of arrival. So the appends after a
//! lost one conflict, and are never applied.
//!
//! Each of a follower's clients (entries, heartbeats, snapshots) has a separate connection.

mod floors;
mod handshake;
mod links;
pub mod message;
mod moved;
mod pipeline;
pub mod snapshot;

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use futures_util::Stream;
use futures_util::future::BoxFuture;
use futures_util::stream::{self, BoxStream, StreamExt};
use openraft::RPCTypes;
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Timeout, Unreachable};
use openraft::network::{RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, SnapshotResponse, StreamAppendError, StreamAppendResult,
    TransferLeaderError, TransferLeaderRequest, TransferLeaderResponse, VoteRequest, VoteResponse,
};

pub use links::{LinkError, Links};

use crate::format;
use crate::session::{Lane, RequestError};
use crate::snapshot::SnapshotFiles;
use crate::types::{NodeId, NodeRecord, TypeConfig, Vote};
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
    /// Sends one urgent request, and waits for its response within `soft_ttl`.
    async fn call_urgent(
        &self,
        action: RPCTypes,
        method: u8,
        body: &[u8],
        option: &RPCOption,
    ) -> Result<bytes::Bytes, RPCError<TypeConfig>> {
        let response = self.links.call(self.target, &self.record, Lane::Control, method, body, option.soft_ttl()).await;
        response.map_err(|error| self.rpc_error(action, error))
    }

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
        option: RPCOption,
    ) -> Result<VoteReply, RPCError<TypeConfig>> {
        let body = format::encode(&VoteMessage::from(&request));
        let response = self.call_urgent(RPCTypes::Vote, method, &body, &option).await?;
        Ok(format::decode(&response).map_err(|error| self.malformed(error))?)
    }
}

impl RaftNetworkV2<TypeConfig> for Peer {
    type SnapshotData = SnapshotFiles;

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<AppendEntriesResponse<TypeConfig>, RPCError<TypeConfig>> {
        let input = Box::pin(stream::once(async { request }));
        let mut responses = RaftNetworkV2::stream_append(self, input, option).await?;
        match responses.next().await {
            Some(response) => Ok(match response? {
                Ok(_) => AppendEntriesResponse::Success,
                Err(StreamAppendError::Conflict(_)) => AppendEntriesResponse::Conflict,
                Err(StreamAppendError::HigherVote(vote)) => AppendEntriesResponse::HigherVote(vote),
            }),
            None => Err(NetworkError::new(&RequestError::Lost).into()),
        }
    }

    fn stream_append<'s, S>(
        &'s mut self,
        input: S,
        option: RPCOption,
    ) -> BoxFuture<
        's,
        Result<BoxStream<'s, Result<StreamAppendResult<TypeConfig>, RPCError<TypeConfig>>>, RPCError<TypeConfig>>,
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
        let response = self.request_vote(method::VOTE, request, option).await?;
        self.links.floors.voted(self.target, response.vote);
        Ok(response.into())
    }

    async fn pre_vote(
        &mut self,
        request: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        // The peer stores nothing for this request. So the vote in its response, which may be hypothetical, is no
        // floor.
        Ok(self.request_vote(method::PRE_VOTE, request, option).await?.into())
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
        let response = self.call_urgent(RPCTypes::TransferLeader, method::TRANSFER_LEADER, &body, &option).await?;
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
