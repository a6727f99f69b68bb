/* Shared read rounds. A read's index must include every entry that was committed before the read began.
 *
 * There are three voters without copies, TERMS terms, and ENTRIES commits. An election and a commit are one step each,
 * and nobody has a lease. The model watches one read. Rounds also begin at any other time, for the reads that it does
 * not watch. A follower's round is one read in the queue of its leader, so a read can share two rounds.
 *
 * Each of these flags takes out one condition:
 *   READ_JOINS       A read joins the round that is running.
 *   FOLLOWER_JOINS   A follower's request joins the round that is running on the leader.
 *   TRUSTS_LEASE     A leader needs no heartbeat that it has sent after the round began.
 */

#include "common.inc"

#define MEMBERS 3

/* The watched read is on this node. Any node can lead any term, so the others are symmetric. */
#define READER 0

/* The phases of a round. */
mtype = { idle, begun, confirming, forwarded, completed };

/* `queue` and `round` are sets of reads. A node's own id is the watched read, and another is a follower's request. */
typedef Node {
    mtype role = follower;
    byte term;
    byte commit;
    byte queue;
    byte round;
    mtype phase = idle;
    byte read_index
}

Node node[MEMBERS];
byte last_term;
byte last_commit;
bool has_read_begun;
byte commit_before_read;

hidden byte reads_are_current;
hidden byte other;

/* Goals. */
#define followers_share_a_round (self != READER && me.phase == completed && size(me.round) == 2 && \
    has(node[READER].round, READER) && commit_before_read > 0)

#define is_followed_by(peer) (me.role == leader && peer != self && node[peer].term <= me.term)

/* openraft fails the pending reads of a leader that steps down. The round then tries again. */
inline follow(process, new_term) {
    node[process].role = follower;
    node[process].term = new_term;
    node[process].commit = 0;
    if
    :: node[process].phase == confirming ->
        node[process].phase = begun;
        node[process].read_index = 0
    :: else
    fi
}

/* network/mod.rs::request_vote
 * openraft's read index is never below the leader's blank entry, so it includes the commits of earlier terms. */
inline elect(peer) {
    d_step {
        peer != self && last_term < TERMS ->
        last_term++;
        printf("%d leads term %d with the vote of %d\n", self, last_term, peer);
        follow(peer, last_term);
        follow(self, last_term);
        me.role = leader;
        me.commit = last_commit
    }
}

/* network/pipeline.rs::take */
inline commit_with(peer) {
    d_step {
        is_followed_by(peer) && last_commit < ENTRIES ->
        last_commit++;
        printf("%d commits entry %d with %d\n", self, last_commit, peer);
        follow(peer, me.term);
        me.commit = last_commit
    }
}

/* reads.rs::index */
inline begin_read() {
    d_step {
        self == READER && !has_read_begun ->
        printf("%d gets the watched read, which must see entry %d\n", self, last_commit);
        has_read_begun = true;
        commit_before_read = last_commit;
#ifdef READ_JOINS
        add(me.round, self)
#else
        add(me.queue, self)
#endif
    }
}

/* reads.rs::run
 * Rounds overlap, and share no state. So the model follows one on each node, and may leave it for a later one. */
inline begin_round() {
    d_step {
        me.phase != forwarded ->
        printf("%d begins a round\n", self);
        me.round = me.queue;
        me.queue = 0;
        me.read_index = 0;
        me.phase = begun
    }
}

/* node/core.rs::confirm */
inline confirm() {
    d_step {
        me.phase == begun && me.role == leader ->
        printf("%d takes the read index %d\n", self, me.commit);
        me.read_index = me.commit;
#ifdef TRUSTS_LEASE
        me.phase = completed
#else
        me.phase = confirming
#endif
    }
}

/* node/serve.rs::append. With the leader, one follower is a majority. */
inline heartbeat(peer) {
    d_step {
        me.phase == confirming && is_followed_by(peer) ->
        printf("%d confirms that %d leads\n", peer, self);
        follow(peer, me.term);
        me.phase = completed
    }
}

/* reads.rs::request_index and node/serve.rs::handle
 * The peer may not lead. The requests of other nodes are not forwarded again. */
inline request_index(peer) {
    d_step {
        me.phase == begun && me.role == follower && peer != self ->
        printf("%d requests a read index from %d\n", self, peer);
        me.round = me.round & only(self);
        me.phase = forwarded;
#ifdef FOLLOWER_JOINS
        add(node[peer].round, self)
#else
        add(node[peer].queue, self)
#endif
    }
}

/* reads.rs::round. A request fails or times out, and a late response to it is dropped. */
inline retry() {
    d_step {
        me.phase == forwarded ->
        printf("%d gives up its request\n", self);
        for (other : 0 .. MEMBERS - 1) {
            if
            :: other != self ->
                node[other].queue = node[other].queue & ~only(self);
                node[other].round = node[other].round & ~only(self)
            :: else
            fi
        }
        me.phase = begun
    }
}

/* reads.rs::respond */
inline respond() {
    d_step {
        me.phase == completed ->
        printf("%d ends its round with the index %d\n", self, me.read_index);
        require(reads_are_current, !has(me.round, self) || me.read_index >= commit_before_read);
        for (other : 0 .. MEMBERS - 1) {
            if
            :: other != self && has(me.round, other) ->
                node[other].read_index = me.read_index;
                node[other].phase = completed
            :: else
            fi
        }
        me.round = 0;
        me.read_index = 0;
        me.phase = idle
    }
}

inline step_with(peer) {
    if
    :: elect(peer)
    :: commit_with(peer)
    :: heartbeat(peer)
    :: request_index(peer)
    fi
}

active [MEMBERS] proctype holdfast() {
    do
    :: reach(GOAL)
    :: begin_read()
    :: begin_round()
    :: confirm()
    :: retry()
    :: respond()
    :: step_with(0)
    :: step_with(1)
    :: step_with(2)
    od
}
