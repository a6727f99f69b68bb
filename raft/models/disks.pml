/* What does not wait for the disk: the winner of an election, and the response to a heartbeat.
 *
 * There are three voters without copies, TERMS terms, and one log index. Votes and entries reach the disk in order, at
 * any later time, and a power loss drops the rest. A request arrives in the step that sends it, or never. A response
 * that waits for the disk is a later step. Nobody has a lease.
 *
 * Each of these flags takes out one condition:
 *   REQUESTS_EARLY       A candidate requests votes before its own vote is stored.
 *   ADOPTS_VICTORY       A process takes its own committed vote from a response.
 *   RESUMES_TERM         A process that restarts with its own committed vote leads that term again.
 *   HEARTBEAT_ACKS       The response to a heartbeat acknowledges entries.
 */

#include "common.inc"
#include "vote.inc"

#define MEMBERS 3
#define ALL_MEMBERS (only(MEMBERS) - 1)

typedef Node {
    mtype role = follower;
    byte vote;
    byte entry;             /* The term of the entry, or 0. */
    byte stored_vote;
    byte stored_entry;
    bool has_grant;         /* With its own vote, one grant gives a candidate a majority. */
    byte acknowledged       /* The members that have acknowledged a leader's entry. */
}

Node node[MEMBERS];

/* The history that the properties are about. */
byte winners[TERMS + 1];
byte committed_entry;

hidden byte one_leader_per_term, entry_ids_are_unique, commits_stay;

#define my_term term_of(me.vote)
#define is_vote_stored(process) (node[process].stored_vote == node[process].vote)
#define may_vote(peer) (me.role == candidate && peer != self && accepts_my_vote(peer) && me.entry >= node[peer].entry)
#define is_followed_by(peer) (me.role == leader && peer != self && accepts_my_vote(peer))

/* Goals. */
#define commits_before_victory_is_stored (me.role == leader && committed_entry == my_term && !is_vote_stored(self))

inline become(process, new_role) {
    node[process].role = new_role;
    node[process].has_grant = false;
    node[process].acknowledged = 0
}

inline take_my_vote(peer) {
    node[peer].vote = me.vote;
    become(peer, follower)
}

/* A leader with an empty log appends an entry. No other entry may have the same term and index. */
inline lead() {
    printf("%d leads term %d\n", self, my_term);
    add(winners[my_term], self);
    require(one_leader_per_term, winners[my_term] == only(self));
    require(commits_stay, committed_entry == 0 || my_term <= committed_entry || me.entry == committed_entry);
    if
    :: me.entry == 0 ->
        printf("%d appends a new entry\n", self);
        require(entry_ids_are_unique, node[0].entry != my_term && node[1].entry != my_term && node[2].entry != my_term);
        me.entry = my_term
    :: else
    fi;
    me.vote = me.vote | COMMITTED;
    become(self, leader)
}

/* node/failover.rs::campaign, node/serve.rs::transfer_leader, and openraft's election timeout. */
inline campaign() {
    d_step {
        my_term < TERMS ->
        me.vote = vote_for(my_term + 1, self);
        printf("%d campaigns in term %d\n", self, my_term);
        become(self, candidate)
    }
}

#ifdef REQUESTS_EARLY
#define may_request true
#else
#define may_request is_vote_stored(self)
#endif

/* network/mod.rs::request_vote and node/serve.rs::vote. The voter responds once it has stored the vote. */
inline request_vote(peer) {
    d_step {
        may_vote(peer) && may_request ->
        printf("%d requests the vote of %d\n", self, peer);
        take_my_vote(peer);
        me.has_grant = me.has_grant || is_vote_stored(peer)
    }
}

/* log_store/mod.rs::save_victory. The winner leads before its committed vote is stored. */
inline win() {
    d_step {
        me.has_grant ->
        lead()
    }
}

#ifdef ADOPTS_VICTORY
#define vote_in_rejection(peer) node[peer].vote
#else
#define vote_in_rejection(peer) rejecting_vote(self, node[peer].vote)
#endif

/* network/pipeline.rs::take, network/snapshot.rs::send and network/mod.rs::request_vote
 * A process in any role gets rejections, if only of pre-votes. Their vote may be its own, which it has lost. */
#define received(peer, is_election) (is_election -> uncommitted(vote_in_rejection(peer)) : vote_in_rejection(peer))
inline reject(peer, is_election) {
    d_step {
        is_higher(received(peer, is_election), me.vote) ->
        me.vote = received(peer, is_election);
        printf("%d rejects a request of %d with its vote for %d in term %d\n",
            peer, self, member_of(node[peer].vote), my_term);
        if
        :: member_of(me.vote) == self && is_committed(me.vote) -> lead()
        :: else -> become(self, follower)
        fi
    }
}

/* node/serve.rs::append, without entries. The response comes from memory, and acknowledges nothing. */
inline heartbeat(peer) {
    d_step {
        is_followed_by(peer) ->
        printf("%d responds to a heartbeat of %d\n", peer, self);
        take_my_vote(peer);
#ifdef HEARTBEAT_ACKS
        me.acknowledged = me.acknowledged | (node[peer].entry == my_term -> only(peer) : 0)
#endif
    }
}

/* node/serve.rs::append and node/receive_snapshot.rs::end */
inline replicate(peer) {
    d_step {
        is_followed_by(peer) ->
        printf("%d receives the entry of %d\n", peer, self);
        take_my_vote(peer);
        node[peer].entry = me.entry
    }
}

/* network/pipeline.rs::take, on the log's lane. The leader's own disk acknowledges in the same way. */
inline acknowledge(peer) {
    d_step {
        me.role == leader && node[peer].vote == me.vote && node[peer].stored_entry == my_term ->
        printf("%d acknowledges the entry of %d\n", peer, self);
        add(me.acknowledged, peer)
    }
}

/* openraft's try_commit_quorum_accepted */
inline commit() {
    d_step {
        is_majority(me.acknowledged, ALL_MEMBERS) ->
        printf("%d commits the entry of term %d\n", self, my_term);
        require(commits_stay, committed_entry == 0 || committed_entry == my_term);
        committed_entry = my_term
    }
}

/* log_store/writer.rs::write */
inline sync() {
    d_step {
        if
        :: !is_vote_stored(self) ->
            printf("%d syncs its vote\n", self);
            me.stored_vote = me.vote
        :: is_vote_stored(self) && me.stored_entry != me.entry ->
            printf("%d syncs its entry\n", self);
            me.stored_entry = me.entry
        fi
    }
}

/* node/start.rs::start, and openraft's startup with the options of settings.rs::raft_config. */
inline lose_power() {
    d_step {
        printf("%d loses power and restarts\n", self);
        me.vote = me.stored_vote;
        me.entry = me.stored_entry;
        become(self, follower);
        if
        :: member_of(me.vote) == self && is_committed(me.vote) ->
#ifdef RESUMES_TERM
            lead()
#else
            me.vote = uncommitted(me.vote)
#endif
        :: else
        fi
    }
}

inline step_with(peer) {
    if
    :: request_vote(peer)
    :: reject(peer, false)
    :: reject(peer, true)   /* openraft's handle_vote_resp and handle_pre_vote_resp */
    :: heartbeat(peer)
    :: replicate(peer)
    :: acknowledge(peer)
    fi
}

active [MEMBERS] proctype holdfast() {
    do
    :: reach(GOAL)
    :: campaign()
    :: win()
    :: commit()
    :: sync()
    :: step_with(0)
    :: step_with(1)
    :: step_with(2)
    :: lose_power()
    od
}
