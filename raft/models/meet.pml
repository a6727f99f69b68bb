/* The operator's word: `holdfast cluster meet --old-processes-stopped`.
 *
 * All members move. Member 0 does so by a copy of its disk, which is taken before or after its process stops. The word
 * reaches each process at any time, or never. A voter that does not respond to the command may still run.
 *
 * Each of these flags takes out one condition. The code ensures the first, and the operator the others.
 *   WORD_DESPITE_ALL     The word has an effect although all voters respond.
 *   WORD_FOR_OLD_COPY    A voter is missing, and the copy is from before its process stopped.
 *   ORIGINAL_RETURNS     The old process starts again.
 */

#define COPIES 1
#define MOVERS (MEMBERS - 1)
#define FIRST_LEADERS (only(0) | only(1))
#define ORIGINAL 0
#define COPY MEMBERS

#include "cluster.inc"

bool has_original_stopped;
bool is_copy_current;

/* Goals. */
#define commits_without_a_voter (is_copy(self) && me.term_at[me.commit] == me.term && node[2].term == 1)
#define old_copy_records_a_move (is_copy(self) && me.role == leader && has(me.committed, 1) && !is_copy_current)

#ifdef WORD_DESPITE_ALL
#define has_effect(do_all_respond) true
#else
#define has_effect(do_all_respond) (!do_all_respond)
#endif

#ifdef WORD_FOR_OLD_COPY
#define may_give_word(do_all_respond) has_original_stopped
#else
#define may_give_word(do_all_respond) (has_original_stopped && (do_all_respond || is_copy_current))
#endif

/* node/start.rs::stop */
inline stop_original() {
    d_step {
        self == ORIGINAL && running != 0 && !has_original_stopped ->
        printf("%d stops\n", self);
        restart(self);
        running = running & ~only(self);
        has_original_stopped = true;
        is_copy_current = !has(running, COPY)
    }
}

/* node/start.rs::start */
inline start_original() {
    d_step {
        self == ORIGINAL && !has(running, self) && has(running, COPY) ->
        printf("%d starts again\n", self);
        add(running, self)
    }
}

/* node/addresses.rs::vouch_for_addresses */
inline meet(do_all_respond) {
    d_step {
        self != ORIGINAL && have_moved && has(running, COPY) && !me.has_word &&
        may_give_word(do_all_respond) && has_effect(do_all_respond) ->
        printf("%d takes the operator's word\n", self);
        me.has_word = true;
        count_acknowledgements()
    }
}

active [PROCESSES] proctype holdfast() {
    do
    :: reach(GOAL)
    :: d_step { may_start_copy -> start_copy() }
    :: stop_original()
#ifdef ORIGINAL_RETURNS
    :: start_original()
#endif
    :: meet(true)
    :: meet(false)
    :: cluster_step()
    od
}
