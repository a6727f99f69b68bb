/* Whose responses count. This is part of cluster.inc.
 *
 * Each of these flags takes out one condition:
 *   ANY_RESPONDER      Rule 1 does not need a confirmed responder.
 *   ANY_COUNTER        Rule 1 does not need the counting process to be confirmed.
 *   NEWEST_ONLY        The newest membership confirms an address alone.
 *   COMMITTED_ONLY     The committed membership confirms an address alone.
 *   MAJORITY_AGREES    Rule 2 needs only a majority.
 *   NO_OWN_SYNC        Rule 2 does not wait for the leader's disk.
 * NO_RULE_2 deletes rule 2. That is safe, but a cluster does not come back once most of its members have moved.
 */

/* network/counting.rs::is_confirmed_by_log */
#define records(membership, process) (has(membership, member(process)) == is_at_new_address(process))
#define is_learner(process) (!has(voters(me.newest) | voters(me.committed), member(process)))
#if defined(NEWEST_ONLY)
#define is_recorded(process) records(me.newest, process)
#elif defined(COMMITTED_ONLY)
#define is_recorded(process) records(me.committed, process)
#else
#define is_recorded(process) (records(me.newest, process) && records(me.committed, process))
#endif

/* network/moved.rs::is_vouched */
#define is_vouched(process) (me.has_word && is_at_new_address(process) && !records(me.committed, process))

/* network/counting.rs::is_confirmed */
#define is_confirmed(process) (is_recorded(process) || is_learner(process) || is_vouched(process))

#if defined(ANY_RESPONDER)
#define rule_1(responder) is_confirmed(self)
#elif defined(ANY_COUNTER)
#define rule_1(responder) is_confirmed(responder)
#else
#define rule_1(responder) (is_confirmed(responder) && is_confirmed(self))
#endif

/* network/counting.rs::agrees and network/counting.rs::await_own_sync */
#define are_all_voters(set) (((set) & voters(me.newest)) == voters(me.newest))
#if defined(NO_RULE_2)
#define rule_2(set, is_synced) false
#elif defined(MAJORITY_AGREES)
#define rule_2(set, is_synced) (is_quorum(set) && (is_synced))
#elif defined(NO_OWN_SYNC)
#define rule_2(set, is_synced) are_all_voters(set)
#else
#define rule_2(set, is_synced) (are_all_voters(set) && (is_synced))
#endif

hidden byte responder, agreeing;

/* network/counting.rs::count
 * The set `processes` has made one promise. Adds the members that openraft learns of to the set `result`. */
inline count(processes, is_synced, result) {
    agreeing = 0;
    for (responder : 0 .. PROCESSES - 1) {
        if
        :: has(processes, responder) ->
            add(agreeing, member(responder));
            result = result | (rule_1(responder) -> only(member(responder)) : 0)
        :: else
        fi
    }
    result = result | (rule_2(agreeing | only(member(self)), is_synced) -> agreeing : 0)
}
