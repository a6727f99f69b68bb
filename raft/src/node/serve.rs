//! The receiving side: passes the requests of accepted peers to Raft and to the node.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use futures_util::future::{BoxFuture, FutureExt};
use holdfast_ledger::State;
use openraft::raft::{TransferLeaderError, VoteRequest};
use openraft::type_config::TypeConfigExt;

use super::core::Core;
use super::grants::ConnectionId;
use super::receive_snapshot::Incoming;
use super::validate;
use crate::failure_detector::Contact;
use crate::format::{self, VoteRecord};
use crate::membership_plan::Change;
use crate::network::message::{
    self, Addresses, AppendReply, ManageMessage, ResponsesWithRows, TransferMessage, TransferRefusal, VoteMessage,
    VoteReply, method,
};
use crate::network::pieces::Assembly;
use crate::proposer::{GroupResult, batch};
use crate::raise::RaiseMessage;
use crate::session::{Handler, Hello, PeerFailure, PeerResponse};
use crate::state::StateStore;
use crate::types::{NodeId, TypeConfig};

/// Serves the requests of one session.
pub struct Requests {
    core: Arc<Core>,
    /// The node that sends the requests.
    peer: NodeId,
    connection: ConnectionId,
    /// The long append that this session is sending.
    pieces: Assembly,
    /// The snapshot that this session is sending.
    incoming: Arc<Incoming>,
}

impl Requests {
    pub fn new(core: Arc<Core>, hello: &Hello) -> Requests {
        let peer = hello.node_id;
        Requests {
            connection: core.grants.next_connection(),
            core,
            peer,
            pieces: Assembly::default(),
            incoming: Incoming::new(peer),
        }
    }
}

impl Drop for Requests {
    fn drop(&mut self) {
        self.incoming.session_ended();
        self.core.detector.note_disconnect(self.peer);
    }
}

fn malformed(error: impl std::fmt::Display) -> PeerFailure {
    PeerFailure::Malformed(error.to_string())
}

fn stopped(error: impl std::fmt::Display) -> PeerFailure {
    PeerFailure::Stopped(error.to_string())
}

impl Handler for Requests {
    fn handle(&mut self, method: u8, body: Bytes) -> BoxFuture<'static, PeerResponse> {
        let core = self.core.clone();
        // Replication has separate rules. All other requests are for members only.
        let is_replication = matches!(
            method,
            method::APPEND
                | method::APPEND_PIECE
                | method::VOTE
                | method::PRE_VOTE
                | method::TRANSFER_LEADER
                | method::SNAPSHOT_RESUME
                | method::SNAPSHOT_CHUNK
                | method::SNAPSHOT_END
        );
        if !is_replication && core.has_removed(self.peer) {
            if method == method::ADDRESSES {
                core.note_former_member(self.peer, format::decode(&body).unwrap_or_default());
            }
            return async { Err(PeerFailure::Removed) }.boxed();
        }
        match method {
            method::APPEND => append(core, self.peer, body).boxed(),
            method::APPEND_PIECE => match self.pieces.add(body) {
                Ok(Some(whole)) => append(core, self.peer, whole).boxed(),
                added => std::future::ready(added.map(|_| Bytes::new()).map_err(malformed)).boxed(),
            },
            method::VOTE => vote(core, self.peer, self.connection, body).boxed(),
            method::PRE_VOTE => pre_vote(core, self.peer, body).boxed(),
            method::TRANSFER_LEADER => transfer_leader(core, body).boxed(),
            method::READ_INDEX => async move { Ok(format::encode(&core.reads().index(true).await)) }.boxed(),
            method::CLOCK => async move { Ok(format::encode(&core.guard.wall_ms())) }.boxed(),
            method::PROPOSE_SHOWN => propose(core, body).boxed(),
            method::ADDRESSES => addresses(core, self.peer, body).boxed(),
            method::LOCATE => locate(core, self.peer, body).boxed(),
            method::ATTEND => attend(core, body).boxed(),
            method::ATTEND_STANDBY => attend_standby(core, body).boxed(),
            method::MANAGE => manage(core, body).boxed(),
            method::PROGRESS => async move { Ok(format::encode(&core.progress_here().await)) }.boxed(),
            method::PLAN => plan(core, body).boxed(),
            method::RAISE => raise(core, body).boxed(),
            method::PROBLEMS => async move { Ok(format::encode(&(core.problems(), core.fitness()))) }.boxed(),
            method::SILENCES => async move { Ok(format::encode(&core.silences_ms())) }.boxed(),
            method::REACHES => reaches(core, body).boxed(),
            method::HAS_BACKUP_STORE => {
                async move { Ok(format::encode(&core.has_backup_store.load(Ordering::Relaxed))) }.boxed()
            }
            method::TRIALS => async move { Ok(format::encode(&core.own_trials())) }.boxed(),
            method::DRAIN => async move { Ok(format::encode(&core.drain())) }.boxed(),
            method::SNAPSHOT_RESUME => self.incoming.clone().begin(core, body).boxed(),
            method::SNAPSHOT_CHUNK => self.incoming.clone().chunk(core, body).boxed(),
            method::SNAPSHOT_END => self.incoming.clone().end(core, body).boxed(),
            unknown => async move { Err(PeerFailure::UnknownMethod(unknown)) }.boxed(),
        }
    }
}

async fn append(core: Arc<Core>, peer: NodeId, body: Bytes) -> PeerResponse {
    let bytes = body.len() as u64;
    let request = message::get_append(body).map_err(malformed)?;
    core.stop_if_diverged(peer, validate::append(&core.context(peer), &request)).map_err(malformed)?;
    core.detector.note_append(Contact { vote: request.vote, at: TypeConfig::now() });
    if !request.entries.is_empty() {
        core.logged_bytes.fetch_add(bytes, Ordering::Relaxed);
    }
    let response = core.raft.append_entries(request).await.map_err(stopped)?.into();
    if !matches!(response, AppendReply::HigherVote(_)) {
        core.heard_ms.store(core.guard.monotonic_ms().max(1), Ordering::Relaxed);
        core.links.elections.note_leader();
    }
    Ok(message::encode_appended(&response))
}

async fn vote(core: Arc<Core>, peer: NodeId, connection: ConnectionId, body: Bytes) -> PeerResponse {
    let request: VoteMessage = format::decode(&body).map_err(malformed)?;
    validate::vote(&core.context(peer), request.vote, false).map_err(malformed)?;
    let mut converted = VoteRequest::from(request);
    if request.leadership_transfer {
        // The message does not name the leader that transfers, but a term has only one.
        let own = core.raft.with_raft_state(|state| *state.vote_ref()).await.map_err(stopped)?;
        converted.leadership_transfer_from = (own.leader_id.term + 1 == request.vote.term).then_some(own);
    }
    let mut response = core.raft.vote(converted).await.map_err(stopped)?;
    response.vote_granted = response.vote_granted && core.grants.admit(request.vote.term, connection);
    Ok(format::encode(&VoteReply::from(response)))
}

async fn pre_vote(core: Arc<Core>, peer: NodeId, body: Bytes) -> PeerResponse {
    let request: VoteMessage = format::decode(&body).map_err(malformed)?;
    validate::vote(&core.context(peer), request.vote, false).map_err(malformed)?;
    let request: VoteRequest<TypeConfig> = request.into();
    let last_log_id = request.last_log_id;
    let mut response = core.raft.pre_vote(request).await.map_err(stopped)?;
    response.vote_granted = response.vote_granted && core.confirms_pre_vote(peer, last_log_id, &response);
    Ok(format::encode(&VoteReply::from(response)))
}

async fn attend(core: Arc<Core>, body: Bytes) -> PeerResponse {
    Ok(format::encode(&core.attend_here(format::decode(&body).map_err(malformed)?, false).map(|it| it.position)))
}

async fn attend_standby(core: Arc<Core>, body: Bytes) -> PeerResponse {
    Ok(format::encode(&core.attend_here(format::decode(&body).map_err(malformed)?, true)))
}

async fn transfer_leader(core: Arc<Core>, body: Bytes) -> PeerResponse {
    let request: TransferMessage = format::decode(&body).map_err(malformed)?;
    core.transfer_ms.store(core.guard.monotonic_ms().max(1), Ordering::Relaxed);
    let response = core.raft.handle_transfer_leader(request.into()).await.map_err(stopped)?;
    let refusal = response.err().map(|error| match error {
        TransferLeaderError::VoteChanged { expected, actual } => {
            TransferRefusal::VoteChanged { expected: VoteRecord::from(expected), actual: VoteRecord::from(actual) }
        }
        TransferLeaderError::LogNotFlushed { expected, actual } => {
            TransferRefusal::LogNotFlushed { expected: expected.map(Into::into), actual: actual.map(Into::into) }
        }
    });
    Ok(format::encode(&refusal))
}

/// Proposes the groups that another node forwards. Responds to each, with the entity that each command left behind.
async fn propose(core: Arc<Core>, body: Bytes) -> PeerResponse {
    let responses = proposed(&core, body).await?;
    let shown = match core.state() {
        Ok(state) => state.with_state(|state| ResponsesWithRows::new(responses, Some(state))),
        Err(_) => ResponsesWithRows::new(responses, None::<&State<StateStore>>),
    };
    Ok(format::encode(&shown))
}

async fn proposed(core: &Core, body: Bytes) -> Result<Vec<GroupResult>, PeerFailure> {
    let groups = batch::decode_groups(body, core.versions).map_err(malformed)?;
    let _responding = core.responding.read().await;
    let responses = groups.into_iter().map(|group| core.propose(group, true));
    Ok(futures_util::future::join_all(responses).await)
}

/// Records the addresses of members that have moved, and returns the known ones.
async fn addresses(core: Arc<Core>, peer: NodeId, body: Bytes) -> PeerResponse {
    let learned: Addresses = format::decode(&body).map_err(malformed)?;
    let known = core.addresses();
    core.learn_addresses(Some(peer), learned);
    Ok(format::encode(&known))
}

async fn locate(core: Arc<Core>, peer: NodeId, body: Bytes) -> PeerResponse {
    Ok(format::encode(&core.locate(peer, format::decode(&body).map_err(malformed)?).await))
}

async fn reaches(core: Arc<Core>, body: Bytes) -> PeerResponse {
    let id = format::decode(&body).map_err(malformed)?;
    Ok(format::encode(&core.reaches(id).await))
}

async fn plan(core: Arc<Core>, body: Bytes) -> PeerResponse {
    let change: Option<Change> = format::decode(&body).map_err(malformed)?;
    Ok(format::encode(&core.plan_here(change).await))
}

async fn raise(core: Arc<Core>, body: Bytes) -> PeerResponse {
    let message: RaiseMessage = format::decode(&body).map_err(malformed)?;
    Ok(format::encode(&core.raise_here(message).await))
}

async fn manage(core: Arc<Core>, body: Bytes) -> PeerResponse {
    let request: ManageMessage = format::decode(&body).map_err(malformed)?;
    Ok(format::encode(&core.manage_here(request).await))
}
