/* Members move, and copies of their disks start at any time while the originals run on. The voters do not change.
 *
 * The rules are in counting.inc, and the steps in cluster.inc. Fewer than half of the voters may run twice.
 */

#define FIRST_LEADERS (only(0) | only(MEMBERS - 1))

#include "cluster.inc"

/* Goals. */
#define copy_commits (is_copy(self) && me.role == leader && me.term_at[me.commit] == me.term)
#define copy_counts_in_majority (me.commit == 2 && node[0].last == 0 && node[1].last == 1)
#define all_moves_commit (me.role == leader && size(moved(me.committed)) == MOVERS)

active [PROCESSES] proctype holdfast() {
    do
    :: reach(GOAL)
    :: d_step { may_start_copy -> start_copy() }
    :: cluster_step()
    od
}
