/* The voters change through a joint configuration, which any leader may resume or undo.
 *
 * A run chooses REMOVE, ADD or REPLACE. A member that is no voter is a learner. With START=JOINT, the joint
 * configuration is already committed, which saves an entry.
 *
 * ONE_STEP takes out the joint configuration, as openraft does for a single voter. NO_BARRIER is in cluster.inc.
 */

#if defined(REMOVE)
#define MEMBERS 3
#define OLD_VOTERS (only(0) | only(1) | only(2))
#define NEW_VOTERS (only(0) | only(1))
#define FIRST_LEADERS OLD_VOTERS
#elif defined(ADD)
/* The new voter is the member that can be copied. */
#define MEMBERS 3
#define OLD_VOTERS (only(1) | only(2))
#define NEW_VOTERS (only(0) | only(1) | only(2))
#define FIRST_LEADERS only(1)
#elif defined(REPLACE)
#define MEMBERS 4
#define OLD_VOTERS (only(0) | only(1) | only(2))
#define NEW_VOTERS (only(0) | only(1) | only(3))
#define FIRST_LEADERS (only(0) | only(2))
#endif

#include "cluster.inc"

/* Goals, for START=JOINT. */
#define has_committed_own(new_stage) (me.term > 1 && me.term_at[me.commit] == me.term && \
    is_change(self, me.commit) && stage(me.committed) == new_stage)
#define successor_resumes has_committed_own(NEW)
#define successor_undoes has_committed_own(OLD)

/* node/membership.rs::write and types/membership_step.rs::apply */
inline change_voters(from, to) {
    d_step {
        may_change_membership && stage(me.newest) == from ->
        if
        :: to == OLD -> printf("%d appends entry %d with the old voters\n", self, me.last + 1)
        :: to == JOINT -> printf("%d appends entry %d with the joint configuration\n", self, me.last + 1)
        :: to == NEW -> printf("%d appends entry %d with the new voters\n", self, me.last + 1)
        fi;
        append(moved(me.newest) | to)
    }
}

active [PROCESSES] proctype holdfast() {
    do
    :: reach(GOAL)
    :: d_step { may_start_copy -> start_copy() }
#ifdef ONE_STEP
    :: change_voters(OLD, NEW)
#else
    :: change_voters(OLD, JOINT)
    :: change_voters(JOINT, NEW)    /* The second step, or `--resume`. */
    :: change_voters(JOINT, OLD)    /* `--undo` */
#endif
    :: cluster_step()
    od
}
