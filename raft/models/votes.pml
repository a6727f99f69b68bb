/* A vote names a member, not a process. This model has every message that carries a vote, while a member runs twice.
 *
 * There are three voters. Member 0 leads term 1, and a copy of its disk starts at any time. The move is never recorded,
 * so the copy counts only by rule 2. All logs are equal, votes are stored at once, and nobody has a lease. Every
 * process campaigns, up to the term TERMS.
 *
 * A connection is identified with its process. A process that connects again can only get fewer grants.
 *
 * Each of these flags takes out one condition:
 *   ANY_CONNECTION       A grant is repeated on another connection.
 *   EARLIER_TERM         A grant is sent after one for a later term.
 *   RESTART_FORGETS      A grant is sent for the term that was stored when the process started.
 *   STEP_DOWN_GRANTS     The vote that a leader stores to step down counts as a grant for its successor.
 *   UNCHANGED=request    The vote in a rejection of that request reaches openraft as it is.
 *   KEEPS_OWN_NAME       The vote in a rejection becomes uncommitted, but may still name the member that receives it.
 */

#include "common.inc"
#include "vote.inc"

#define MEMBERS 3
#define COPY 3
#define NONE 4
#define member(process) ((process) % MEMBERS)
#define members_of(processes) ((processes) & ~only(COPY) | (has(processes, COPY) -> only(0) : 0))

/* The requests. A heartbeat is an append, and a ballot is the request for a vote. */
mtype = { append, snapshot, ballot, pre_vote };

typedef Node {
    mtype role = follower;
    byte vote = vote_for(1, 0) + COMMITTED;
    byte granted_term = 1;      /* The last term with a grant, or the stored term when the process started. */
    byte grantee = NONE;        /* The connection that got that grant. */
    byte awaited;               /* The processes whose openraft has granted this candidacy, before the grant is sent. */
    byte grants                 /* The processes whose grant has arrived. */
}

Node node[MEMBERS + 1];
byte running;
byte led_terms;

hidden byte one_leader_per_term, later_term_deposes;
hidden byte received, other;

/* Goals. */
#define copy_deposes_original \
    (self == 0 && me.role == follower && me.granted_term == 1 && term_of(me.vote) == 2 && node[COPY].role == leader)
#define stores_unrequested_vote \
    (me.role == follower && member_of(me.vote) == 1 && term_of(me.vote) > term_of(node[1].vote))

#define reaches(peer) (has(running, self) && has(running, peer) && member(peer) != member(self))

inline become(process, new_role) {
    node[process].role = new_role;
    node[process].awaited = 0;
    node[process].grants = 0
}

/* openraft's establish_leader and become_leader */
inline lead() {
    printf("%d leads term %d\n", self, term_of(me.vote));
    require(one_leader_per_term, !has(led_terms, term_of(me.vote)));
    add(led_terms, term_of(me.vote));
    me.vote = me.vote | COMMITTED;
    become(self, leader)
}

/* node/start.rs::begin */
inline begin() {
    d_step {
        self == 0 && running == 0 ->
        running = only(MEMBERS) - 1;
        lead()
    }
}

/* node/start.rs::start. The copy first starts from the disk of member 0. */
inline start() {
    d_step {
        running != 0 ->
        if
        :: has(running, self) ->
            printf("%d restarts\n", self)
        :: else ->
            printf("%d starts from a copy of the disk of 0\n", self);
            me.vote = node[0].vote;
            add(running, self)
        fi;
        for (other : 0 .. COPY) {
            node[other].awaited = node[other].awaited & ~only(self)
        }
        /* openraft's startup */
        me.vote = (member_of(me.vote) == member(self) -> uncommitted(me.vote) : me.vote);
        become(self, follower);
        me.grantee = NONE;
#ifdef RESTART_FORGETS
        me.granted_term = 1
#else
        me.granted_term = term_of(me.vote)
#endif
    }
}

/* node/failover.rs::campaign, node/serve.rs::transfer_leader, and openraft's election timeout.
 * A granted pre-vote stores nothing, and a transfer needs none, so this step has no condition. A transfer may reach
 * both processes of a member, and a leader campaigns itself once its transfer has expired. */
inline campaign() {
    d_step {
        has(running, self) && term_of(me.vote) < TERMS ->
        me.vote = vote_for(term_of(me.vote) + 1, member(self));
        printf("%d campaigns in term %d\n", self, term_of(me.vote));
        become(self, candidate)
    }
}

/* node/stalls.rs::step_down. A leader stores a vote that nobody has requested, and sends no grant for it. */
inline step_down(peer) {
    d_step {
        me.role == leader && reaches(peer) && term_of(me.vote) < TERMS ->
        me.vote = vote_for(term_of(me.vote) + 1, member(peer));
        printf("%d steps down with a vote for member %d in term %d\n", self, member(peer), term_of(me.vote));
#ifdef STEP_DOWN_GRANTS
        if
        :: node[peer].role == candidate && node[peer].vote == me.vote -> add(node[peer].grants, self)
        :: else
        fi;
#endif
        become(self, follower)
    }
}

/* node/serve.rs::vote. openraft grants an equal vote again, whichever process requests it. */
inline request_vote(peer) {
    d_step {
        me.role == candidate && reaches(peer) && accepts_my_vote(peer) && !has(me.grants, peer) ->
        printf("%d stores the vote that %d requests\n", peer, self);
        node[peer].vote = me.vote;
        become(peer, follower);
        add(me.awaited, peer)
    }
}

#ifdef ANY_CONNECTION
#define is_grantee(peer) (node[peer].grantee != NONE)
#else
#define is_grantee(peer) (node[peer].grantee == self)
#endif

#ifdef EARLIER_TERM
#define is_first_grant(peer) (term_of(me.vote) != node[peer].granted_term)
#else
#define is_first_grant(peer) (term_of(me.vote) > node[peer].granted_term)
#endif

/* node/grants.rs::admit. Each connection has its own task, so other requests can overtake this one. */
inline send_grant(peer) {
    d_step {
        has(me.awaited, peer) &&
        (is_first_grant(peer) || term_of(me.vote) == node[peer].granted_term && is_grantee(peer)) ->
        printf("%d sends its grant for term %d to %d\n", peer, term_of(me.vote), self);
        node[peer].granted_term = term_of(me.vote);
        node[peer].grantee = self;
        me.awaited = me.awaited & ~only(peer);
        add(me.grants, peer)
    }
}

/* network/mod.rs::request_vote and network/counting.rs::count */
#define rule_1 (self != COPY && (me.grants & ~only(COPY)) != 0)
#define rule_2 (size(members_of(me.grants)) == MEMBERS - 1)
inline win() {
    d_step {
        rule_1 || rule_2 ->
        lead()
    }
}

/* node/serve.rs::append and node/receive_snapshot.rs::end */
inline replicate(peer) {
    d_step {
        me.role == leader && reaches(peer) && is_higher(me.vote, node[peer].vote) ->
        printf("%d follows %d\n", peer, self);
        node[peer].vote = me.vote;
        become(peer, follower)
    }
}

#ifndef UNCHANGED
#define UNCHANGED 0
#endif

#ifdef KEEPS_OWN_NAME
#define passed_on(vote) uncommitted(vote)
#else
#define passed_on(vote) rejecting_vote(member(self), vote)
#endif

/* The peer rejects a request with its vote of a later term. */
inline reject(peer, request, may_send) {
    d_step {
        may_send && reaches(peer) && term_of(node[peer].vote) > term_of(me.vote) ->
        received = (request == UNCHANGED -> node[peer].vote : passed_on(node[peer].vote));
        /* openraft's handle_vote_resp and handle_pre_vote_resp never take a vote as committed. */
        me.vote = (request == ballot || request == pre_vote -> uncommitted(received) : received);
        printf("%d rejects the %e of %d with its vote for member %d in term %d\n",
            peer, request, self, member_of(node[peer].vote), term_of(me.vote));
        /* openraft's update_internal_server_state keeps the role if an uncommitted vote names its own member. */
        if
        :: member_of(me.vote) != member(self) -> become(self, follower)
        :: member_of(me.vote) == member(self) && is_committed(me.vote) -> lead()
        :: else -> require(later_term_deposes, me.role == follower)
        fi
    }
}

inline step_with(peer) {
    if
    :: request_vote(peer)
    :: send_grant(peer)
    :: replicate(peer)
    :: step_down(peer)
    :: reject(peer, append, me.role == leader)      /* network/pipeline.rs::take */
    :: reject(peer, snapshot, me.role == leader)    /* network/snapshot.rs::send */
    :: reject(peer, ballot, me.role == candidate)   /* network/mod.rs::vote */
    :: reject(peer, pre_vote, true)                 /* network/mod.rs::pre_vote */
    fi
}

active [MEMBERS + 1] proctype holdfast() {
    do
    :: reach(GOAL)
    :: begin()
    :: campaign()
    :: win()
    :: step_with(0)
    :: step_with(1)
    :: step_with(2)
    :: step_with(COPY)
    :: start()
    od
}
