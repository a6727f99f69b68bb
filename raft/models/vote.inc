/* openraft's votes, for votes.pml and disks.pml.
 *
 * A vote names a term and a member. It is committed if that member has won the term. All three are packed into a byte.
 */

#define COMMITTED 4
#define vote_for(term, member) (8 * (term) + (member))
#define term_of(vote) ((vote) / 8)
#define member_of(vote) ((vote) % COMMITTED)
#define is_committed(vote) (((vote) & COMMITTED) != 0)
#define uncommitted(vote) ((vote) & ~COMMITTED)

/* The order is partial: two candidates of one term are not comparable. */
#define is_higher(vote, other) \
    (term_of(vote) > term_of(other) || term_of(vote) == term_of(other) && is_committed(vote) && !is_committed(other))

/* openraft's update_vote */
#define accepts_my_vote(peer) (me.vote == node[peer].vote || is_higher(me.vote, node[peer].vote))

/* network/message.rs::rejecting_vote. The members are 0, 1 and 2. */
#define NOBODY 3
#define rejecting_vote(own, vote) (member_of(vote) == (own) -> vote_for(term_of(vote), NOBODY) : (vote))
