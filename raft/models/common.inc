/* What all models share. */

mtype = { follower, candidate, leader };

/* Each Promela process is one process of Holdfast. In every step, `self` acts and `peer` responds. */
#define self _pid
#define me node[self]

/* A set of members or of processes is a bit mask. */
#define only(element) (1 << (element))
#define has(set, element) (((set) >> (element)) & 1)
#define add(set, element) set = set | only(element)
#define size(set) (has(set, 0) + has(set, 1) + has(set, 2) + has(set, 3) + has(set, 4))
#define is_majority(set, voters) (2 * size((set) & (voters)) > size(voters))

/* Each property has a variable, so that the verifier reports a violation by its name. */
inline require(property, condition) {
    property = (condition);
    assert(property)
}

/* A run with GOAL=name searches for a state in which the macro `name` is true for some process. */
#ifndef GOAL
#define GOAL false
#endif

hidden byte goal_is_unreachable;

inline reach(goal) {
    d_step {
        goal ->
        printf("%d reaches the goal\n", self);
        require(goal_is_unreachable, false)
    }
}
