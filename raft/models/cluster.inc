/* Raft with logs, memberships and copies of members. moves.pml, meet.pml and voters.pml add their scenarios to it.
 *
 * A request arrives in the step that sends it, or never. Its response counts as soon as the rules allow, and the
 * commit follows at any later time. Only a leader has unsynced entries; disks.pml has the other slow writes.
 *
 * A process grants one vote in a term, and a rejection only deposes; votes.pml has the code that ensures both. So a
 * vote is just a term here. Any voter may campaign for any later term at any time, which covers rejections, pre-votes,
 * leadership transfers and elections on evidence.
 *
 * Each of these flags takes out one condition, as do those of counting.inc:
 *   UNCOUNTED_CONFIRMS   A heartbeat, a conflict or a snapshot confirms the leadership without being counted.
 *   SNAPSHOT_DROPS_LOG   Matching entries are deleted before the snapshot that replaces them is stored.
 *   COMMITS_OLD_TERM     A leader commits an entry of an earlier term by counting its copies. That fails in term 4.
 *   NO_BARRIER           A leader changes the membership before it has committed an entry of its term.
 */

#include "common.inc"

/* The bounds are MEMBERS, COPIES, TERMS and ENTRIES. The members below COPIES can be copied, once each. */
#define PROCESSES (MEMBERS + COPIES)
#define ALL_MEMBERS (only(MEMBERS) - 1)
#if MEMBERS < 2 || MEMBERS > 5 || PROCESSES > 6 || ENTRIES > 3 || TERMS > 7
#error The bounds exceed what the model can represent.
#endif

/* The last MOVERS members can restart together at new addresses, with their own disks. */
#ifndef MOVERS
#define MOVERS 0
#endif

#define member(process) ((process) % MEMBERS)
#define is_copy(process) ((process) >= MEMBERS)
#define is_mover(process) (!is_copy(process) && (process) >= MEMBERS - MOVERS)
#define is_at_new_address(process) (is_copy(process) || have_moved && is_mover(process))

/* A membership is the set of members that it records at their new address, plus the stage of a change of the voters. */
#define OLD 0
#define JOINT 32
#define NEW 64
#define stage(membership) ((membership) & (JOINT | NEW))
#define moved(membership) ((membership) & ALL_MEMBERS)
#ifndef OLD_VOTERS
#define OLD_VOTERS ALL_MEMBERS
#define NEW_VOTERS ALL_MEMBERS
#endif
#ifndef START
#define START OLD
#endif
#define voters(membership) ((stage(membership) == NEW -> 0 : OLD_VOTERS) | (stage(membership) == OLD -> 0 : NEW_VOTERS))
#define is_quorum(set) ( \
    (stage(me.newest) == NEW || is_majority(set, OLD_VOTERS)) && \
    (stage(me.newest) == OLD || is_majority(set, NEW_VOTERS)))

/* Entry 0 is the first entry of term 1. It is committed, and every member has it. */
typedef Node {
    mtype role = follower;
    byte term = 1;
    byte last;                              /* The index of the last entry. */
    byte synced;                            /* The index of the last entry on disk. */
    byte commit;                            /* The commit index of a leader or a candidate. */
    byte term_at[ENTRIES + 1];
    byte membership_at[ENTRIES + 1] = START;
    byte newest = START;                    /* openraft's effective membership. */
    byte committed = START;                 /* openraft's committed membership. */
    byte responded[ENTRIES + 1];            /* The processes that have acknowledged each entry. */
    byte counted[ENTRIES + 1];              /* The members that count for each entry. */
    bool has_word                           /* An operator has vouched for the new addresses. */
}

/* A candidate keeps its votes in the place of the acknowledgements of entry 0. */
#define VOTES 0

Node node[PROCESSES];
byte running;
bool have_moved;

/* The history that the properties are about. */
byte led_terms;
byte committed_term_at[ENTRIES + 1];
byte last_committing_term;

hidden byte one_leader_per_term, commits_stay, reads_are_current;
hidden byte at, slot, other, followers, confirming;

#include "counting.inc"

#define reaches(peer) (has(running, peer) && member(peer) != member(self))
#define is_followed_by(peer) (me.role == leader && reaches(peer) && node[peer].term <= me.term)
#define last_log_id(process) (node[process].term_at[node[process].last] * (ENTRIES + 1) + node[process].last)
#define differs(peer, index) (node[peer].term_at[index] != me.term_at[index])
#define is_change(process, index) (node[process].membership_at[index] != node[process].membership_at[index - 1])

/* openraft's MembershipState takes every membership but the newest as committed. */
inline update_memberships(process) {
    node[process].committed = node[process].membership_at[node[process].commit];
    for (slot : node[process].commit + 1 .. node[process].last) {
        if
        :: is_change(process, slot) -> node[process].committed = node[process].membership_at[slot - 1]
        :: else
        fi
    }
    node[process].newest = node[process].membership_at[node[process].last]
}

inline become(process, new_role) {
    for (slot : 0 .. ENTRIES) {
        node[process].responded[slot] = 0;
        node[process].counted[slot] = 0
    }
    node[process].role = new_role
}

/* log_store/writer.rs::truncate */
inline truncate_after(process, index) {
    for (slot : index + 1 .. ENTRIES) {
        node[process].term_at[slot] = 0;
        node[process].membership_at[slot] = START
    }
    node[process].last = index
}

/* Storing a vote syncs the entries before it. A follower's commit index is chosen when it campaigns. */
inline follow(process, new_term) {
    become(process, follower);
    node[process].term = new_term;
    node[process].synced = node[process].last;
    node[process].commit = 0;
    update_memberships(process)
}

/* node/start.rs::start */
inline restart(starter) {
    truncate_after(starter, node[starter].synced);
    follow(starter, node[starter].term);
    node[starter].has_word = false
}

/* openraft's establish_leader */
inline lead() {
    printf("%d leads term %d\n", self, me.term);
    require(one_leader_per_term, !has(led_terms, me.term));
    add(led_terms, me.term);
    become(self, leader)
}

/* network/pipeline.rs::take
 * A response may be delayed, so it is judged again whenever the leader's state changes. */
inline count_acknowledgements() {
    for (at : me.commit + 1 .. me.last) {
        count(me.responded[at], me.synced >= at, me.counted[at])
    }
    skip
}

inline append(membership) {
    me.last++;
    me.term_at[me.last] = me.term;
    me.membership_at[me.last] = membership;
    update_memberships(self);
    count_acknowledgements()
}

/* node/start.rs::begin
 * One of FIRST_LEADERS leads term 1. A scenario leaves out the members that are symmetric to those. */
inline begin() {
    d_step {
        running == 0 && has(FIRST_LEADERS, self) ->
        running = ALL_MEMBERS;
        lead()
    }
}

/* node/start.rs::start, on a copy of a member's disk. */
#define may_start_copy (is_copy(self) && running != 0 && !has(running, self))
inline start_copy() {
    printf("%d starts from a copy of the disk of %d\n", self, member(self));
    for (at : 1 .. ENTRIES) {
        me.term_at[at] = node[member(self)].term_at[at];
        me.membership_at[at] = node[member(self)].membership_at[at]
    }
    me.term = node[member(self)].term;
    me.synced = node[member(self)].synced;
    restart(self);
    add(running, self)
}

/* node/start.rs::start, at new addresses. */
inline move() {
    d_step {
        MOVERS > 0 && self == 0 && running != 0 && !have_moved ->
        for (other : MEMBERS - MOVERS .. MEMBERS - 1) {
            printf("%d restarts at a new address\n", other);
            restart(other)
        }
        have_moved = true
    }
}

/* node/start.rs::start, after a power loss. Only a leader has entries to lose. */
inline lose_power() {
    d_step {
        me.role == leader ->
        printf("%d restarts with its log up to entry %d\n", self, me.synced);
        restart(self)
    }
}

/* node/failover.rs::campaign, node/serve.rs::transfer_leader, and openraft's election timeout.
 * The candidate may or may not have learned that a membership in its log is committed. */
#define is_committed_change(index) \
    (index <= me.last && is_change(self, index) && committed_term_at[index] == me.term_at[index])
inline campaign(peer) {
    d_step {
        me.term = (me.term > node[peer].term -> me.term : node[peer].term) + 1;
        follow(self, me.term);
        me.role = candidate
    }
    do
    :: break
    :: me.term < TERMS -> me.term++
    od;
    if
    :: me.commit = 0
    :: is_committed_change(1) -> me.commit = 1
    :: is_committed_change(2) -> me.commit = 2
    :: is_committed_change(3) -> me.commit = 3
    fi;
    printf("%d campaigns in term %d with commit index %d\n", self, me.term, me.commit)
}

/* network/mod.rs::request_vote and node/serve.rs::vote
 * To save states, a campaign begins in the step in which it gets its first vote. */
#define may_campaign (me.term < TERMS && has(running, self) && !is_learner(self))
#define may_vote(peer) (reaches(peer) && has(voters(me.newest), member(peer)) && last_log_id(self) >= last_log_id(peer))
inline request_vote(peer) {
    atomic {
        if
        :: me.role == candidate && node[peer].term < me.term && may_vote(peer)
        :: may_campaign && node[peer].term < TERMS && may_vote(peer) -> campaign(peer)
        fi;
        d_step {
            printf("%d votes for %d\n", peer, self);
            follow(peer, me.term);
            update_memberships(self);
            add(me.responded[VOTES], peer);
            count(me.responded[VOTES], true, me.counted[VOTES]);
            if
            :: is_quorum(me.counted[VOTES] | only(member(self))) -> lead()
            :: else
            fi
        }
    }
}

/* node/core.rs::propose, or a new leader's blank entry. */
#define may_append (me.role == leader && me.last < ENTRIES)
inline propose() {
    d_step {
        may_append ->
        printf("%d appends entry %d\n", self, me.last + 1);
        append(me.newest)
    }
}

/* openraft's ensure_committed and ensure_leader_log_committed.
 * Where the voters never change, a move does not wait for the latter, so that more histories fit into a short log. */
#if defined(NO_BARRIER) || OLD_VOTERS == NEW_VOTERS
#define has_passed_barrier true
#else
#define has_passed_barrier (me.term == 1 || me.term_at[me.commit] == me.term)
#endif
#define may_change_membership (may_append && me.newest == me.committed && has_passed_barrier)

/* node/membership.rs::admit_here
 * node/addresses.rs::check_move never finds the other process here, so a member can also move back. */
inline record_address(peer) {
    d_step {
        may_change_membership && stage(me.newest) != JOINT && (reaches(peer) || peer == self) &&
        !records(me.newest, peer) ->
        printf("%d appends entry %d, which moves member %d to process %d\n", self, me.last + 1, member(peer), peer);
        append(me.newest ^ only(member(peer)))
    }
}

/* log_store/writer.rs::write */
inline sync() {
    d_step {
        me.synced < me.last ->
        me.synced++;
        printf("%d syncs entry %d\n", self, me.synced);
        count_acknowledgements()
    }
}

/* network/pipeline.rs::send_frame and node/serve.rs::append
 * Up to the commit index, this is also network/snapshot.rs::send and node/receive_snapshot.rs::end. The acknowledgement
 * of a committed entry commits nothing, however it is counted. */
#define is_awaited(peer, index) (index > me.commit && !has(me.responded[index], peer))
inline replicate(peer, index) {
    d_step {
        is_followed_by(peer) && index <= me.last && (differs(peer, index) || is_awaited(peer, index)) ->
        printf("%d stores the log of %d up to entry %d\n", peer, self, index);
        for (at : 1 .. index) {
            if
            :: differs(peer, at) ->
                truncate_after(peer, at);
                node[peer].term_at[at] = me.term_at[at];
                node[peer].membership_at[at] = me.membership_at[at]
            :: else
            fi;
            if
            :: at > me.commit -> add(me.responded[at], peer)
            :: else
            fi
        }
        follow(peer, me.term);
        count_acknowledgements()
    }
}

/* node/serve.rs::append and node/receive_snapshot.rs::truncate_conflict
 * The peer deletes an entry that conflicts with an append or a snapshot, but stores nothing in its place: it responds
 * with a conflict, or loses power. Empty appends precede a snapshot, so that the earlier entries stay.
 *
 * Each of them is this step, or deletes nothing. The first names the snapshot's last entry, which the leader has. The
 * second deletes from an earlier index, at which the peer has a later term than that entry. Terms never fall along the
 * leader's log, so differs() holds there too. */
inline conflict(peer, index) {
    d_step {
        is_followed_by(peer) && index <= me.last && index <= node[peer].last && differs(peer, index) ->
        printf("%d deletes entry %d, which conflicts with the log of %d\n", peer, index, self);
        truncate_after(peer, index - 1);
#ifdef SNAPSHOT_DROPS_LOG
        /* openraft's install_full_snapshot deletes all that the peer does not know to be committed. */
        if
        :: index <= me.commit ->
            printf("%d deletes its whole log for a snapshot, and loses power before that is stored\n", peer);
            truncate_after(peer, 0)
        :: else
        fi;
#endif
        follow(peer, me.term)
    }
}

/* openraft's try_commit_quorum_accepted */
#define acknowledgers(index) (me.counted[index] | (me.synced >= index -> only(member(self)) : 0))
#ifdef COMMITS_OLD_TERM
#define may_commit(index) (index <= me.last)
#else
#define may_commit(index) (me.term_at[index] == me.term)
#endif
inline commit_up_to(index) {
    d_step {
        me.role == leader && index > me.commit && may_commit(index) && is_quorum(acknowledgers(index)) ->
        printf("%d commits entry %d in term %d\n", self, index, me.term);
        for (at : 1 .. index) {
            require(commits_stay, committed_term_at[at] == 0 || committed_term_at[at] == me.term_at[at]);
            committed_term_at[at] = me.term_at[at];
            me.responded[at] = 0;
            me.counted[at] = 0
        }
        last_committing_term = (me.term > last_committing_term -> me.term : last_committing_term);
        me.commit = index;
        update_memberships(self);
        count_acknowledgements()
    }
}

/* node/core.rs::confirm, with the responses that network/pipeline.rs::take and network/snapshot.rs::run pass on.
 * Once a later leader has committed, all processes that would still follow this one must not count as a quorum. */
inline confirm_leadership() {
    d_step {
        me.role == leader && me.term < last_committing_term ->
        printf("%d tries to confirm for a read that it leads term %d\n", self, me.term);
        followers = 0;
        for (other : 0 .. PROCESSES - 1) {
            followers = followers | (is_followed_by(other) -> only(other) : 0)
        }
        confirming = only(member(self));
        count(followers, true, confirming);
#ifdef UNCOUNTED_CONFIRMS
        confirming = confirming | agreeing;
#endif
        require(reads_are_current, !is_quorum(confirming))
    }
}

inline step_with(peer) {
    if
    :: request_vote(peer)
    :: record_address(peer)
    :: replicate(peer, 1)
    :: conflict(peer, 1)
#if ENTRIES > 1
    :: replicate(peer, 2)
    :: conflict(peer, 2)
#endif
#if ENTRIES > 2
    :: replicate(peer, 3)
    :: conflict(peer, 3)
#endif
    fi
}

inline cluster_step() {
    if
    :: begin()
    :: confirm_leadership()
    :: commit_up_to(1)
#if ENTRIES > 1
    :: commit_up_to(2)
#endif
#if ENTRIES > 2
    :: commit_up_to(3)
#endif
    :: move()
    :: propose()
    :: sync()
    :: step_with(0)
    :: step_with(1)
#if PROCESSES > 2
    :: step_with(2)
#endif
#if PROCESSES > 3
    :: step_with(3)
#endif
#if PROCESSES > 4
    :: step_with(4)
#endif
#if PROCESSES > 5
    :: step_with(5)
#endif
    :: lose_power()
    fi
}
