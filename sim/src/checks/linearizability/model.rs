//! The model of a ticket that is sold step by step, and the search for an order of its steps.

use std::cell::Cell;

use todc_utils::linearizability::WGLChecker;
use todc_utils::linearizability::history::{Action, History};
use todc_utils::specifications::Specification;

/// The number of steps in the search for one ticket.
pub const STEPS_MAX: u32 = 50_000;

/// One call about one ticket, with the known parts of its response. Numbers stand for the orders' ids, because the
/// search copies states often.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Step {
    Create {
        price: u64,
    },
    ChangePrice {
        price: u64,
    },
    /// `None` if no client received the order's id.
    Place {
        price: u64,
        made: Option<Made>,
    },
    RefusedAsSold,
    Extend {
        order: u32,
        expires_ms: Option<u64>,
    },
    /// The order was cancelled, declined by the provider, released by an operator, or its buyer was banned.
    GiveUp {
        order: u32,
    },
    /// A payment that began at this time of the run, and was decided before this ledger time.
    Pay {
        order: u32,
        begun_ns: u64,
        before_ms: u64,
    },
    /// A step that may or may not have happened. It takes effect if the ticket's state at that moment allows it, and is
    /// skipped otherwise.
    Perhaps(Box<Step>),
}

/// A lock, with the data that its buyer knows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Made {
    pub order: u32,
    /// The beginning and the end of the lock, in milliseconds of ledger time.
    pub created_ms: u64,
    pub expires_ms: u64,
    /// The time of the response, since the run began.
    pub told_ns: u64,
}

/// A ticket.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
enum Ticket {
    Unknown,
    Free {
        price: u64,
        /// The previous lock.
        last: Option<Made>,
    },
    Locked {
        price: u64,
        made: Made,
    },
    /// Locked by an order whose id no client received. The previous lock had ended by then.
    LockedUnseen {
        price: u64,
        over_ms: u64,
    },
    Sold {
        order: u32,
    },
}

thread_local! {
    static STEPS_LEFT: Cell<u32> = const { Cell::new(0) };
}

struct OneTicket;

impl Specification for OneTicket {
    type State = Ticket;
    type Operation = Step;

    fn init() -> Ticket {
        Ticket::Unknown
    }

    fn apply(step: &Step, ticket: &Ticket) -> (bool, Ticket) {
        let left = STEPS_LEFT.get();
        if left == 0 {
            // From here on every step is rejected, so the search ends soon.
            return (false, ticket.clone());
        }
        STEPS_LEFT.set(left - 1);
        match step {
            Step::Perhaps(step) => (true, after(step, ticket).unwrap_or_else(|| ticket.clone())),
            step => match after(step, ticket) {
                Some(after) => (true, after),
                None => (false, ticket.clone()),
            },
        }
    }
}

/// Returns the ticket after a step, or `None` if the step is impossible.
fn after(step: &Step, ticket: &Ticket) -> Option<Ticket> {
    use Ticket::{Free, Locked, LockedUnseen, Sold, Unknown};
    match (step, ticket) {
        (Step::Create { price }, Unknown) => Some(Free { price: *price, last: None }),
        // The model does not see a lock expire. A changed price shows that the lock has ended.
        (Step::ChangePrice { price }, Free { last, .. }) => Some(Free { price: *price, last: *last }),
        (Step::ChangePrice { price }, Locked { made, .. }) => Some(Free { price: *price, last: Some(*made) }),
        (Step::ChangePrice { price }, LockedUnseen { .. }) => Some(Free { price: *price, last: None }),
        (Step::Place { price, made }, Free { price: asked, .. }) => (price == asked).then(|| locked(*price, *made, 0)),
        (Step::Place { price, made }, LockedUnseen { price: asked, over_ms }) => {
            let fits = made.is_none_or(|made| made.created_ms >= *over_ms);
            (price == asked && fits).then(|| locked(*price, *made, *over_ms))
        }
        (Step::Place { price, made }, Locked { price: asked, made: before }) => {
            let fits = made.is_none_or(|made| made.created_ms >= before.expires_ms);
            (price == asked && fits).then(|| locked(*price, *made, before.expires_ms))
        }
        (Step::RefusedAsSold, Sold { .. }) => Some(ticket.clone()),
        (Step::Extend { order, expires_ms }, Locked { price, made }) if *order == made.order => {
            let expires_ms = expires_ms.unwrap_or(made.expires_ms).max(made.expires_ms);
            Some(Locked { price: *price, made: Made { expires_ms, ..*made } })
        }
        (Step::GiveUp { order }, Locked { price, made }) if *order == made.order => {
            Some(Free { price: *price, last: Some(*made) })
        }
        // The lock had already ended.
        (Step::GiveUp { .. }, Free { .. } | Locked { .. } | LockedUnseen { .. } | Sold { .. }) => Some(ticket.clone()),
        (Step::Pay { order, .. }, Sold { order: holder }) if order == holder => Some(Sold { order: *order }),
        (Step::Pay { order, .. }, Locked { made, .. }) if *order == made.order => Some(Sold { order: *order }),
        // A payment that began in time may come after its own lock and others, if the ticket is free at that moment.
        (Step::Pay { order, before_ms, begun_ns }, Locked { made, .. }) => {
            (*begun_ns < made.told_ns && *before_ms >= made.expires_ms).then_some(Sold { order: *order })
        }
        (Step::Pay { order, begun_ns, .. }, Free { last: Some(last), .. }) => {
            (*order == last.order || *begun_ns < last.told_ns).then_some(Sold { order: *order })
        }
        (Step::Pay { order, .. }, Free { last: None, .. } | LockedUnseen { .. }) => Some(Sold { order: *order }),
        _ => None,
    }
}

fn locked(price: u64, made: Option<Made>, over_ms: u64) -> Ticket {
    match made {
        Some(made) => Ticket::Locked { price, made },
        None => Ticket::LockedUnseen { price, over_ms },
    }
}

/// The result of the search for one ticket.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SearchResult {
    Fits,
    FitsNowhere,
    /// The budget was used up.
    Undecided,
}

/// The time at which each call began, the time at which it ended, and its step.
pub(super) type Steps = Vec<((u64, u64), Step)>;

/// Searches for an order of the steps that the model allows, with at most `steps_max` steps of the search.
pub(super) fn opinion(steps: &Steps, steps_max: u32) -> SearchResult {
    let mut moments = Vec::new();
    for (process, ((begun, ended), step)) in steps.iter().enumerate() {
        // A call that ends as another begins overlaps it.
        moments.push(((*begun, false), process, Action::Call(step.clone())));
        moments.push(((*ended, true), process, Action::Response(step.clone())));
    }
    if moments.is_empty() {
        return SearchResult::Fits;
    }
    moments.sort_by_key(|(moment, process, _)| (*moment, *process));
    let actions = moments.into_iter().map(|(_, process, action)| (process, action)).collect();
    STEPS_LEFT.set(steps_max);
    let fits = WGLChecker::<OneTicket>::is_linearizable(History::from_actions(actions));
    match (fits, STEPS_LEFT.get()) {
        (true, _) => SearchResult::Fits,
        (false, 0) => SearchResult::Undecided,
        (false, _) => SearchResult::FitsNowhere,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn made(order: u32, created_ms: u64) -> Made {
        Made { order, created_ms, expires_ms: created_ms + 1_000, told_ns: 25 }
    }

    fn place(order: u32, created_ms: u64) -> Step {
        Step::Place { price: 500, made: Some(made(order, created_ms)) }
    }

    /// Returns a payment that began after all others had ended, and was decided long after.
    fn pay(order: u32) -> Step {
        Step::Pay { order, begun_ns: 1_000, before_ms: 1_000_000 }
    }

    /// Returns steps that follow each other without an overlap.
    fn in_turn(steps: &[Step]) -> Steps {
        let create = std::iter::once(Step::Create { price: 500 });
        create.chain(steps.iter().cloned()).zip(0..).map(|(step, at)| ((at * 10, at * 10 + 5), step)).collect()
    }

    fn of(steps: &[Step]) -> SearchResult {
        opinion(&in_turn(steps), STEPS_MAX)
    }

    #[test]
    fn a_sale_fits() {
        let extend = Step::Extend { order: 1, expires_ms: Some(5_000) };
        assert_eq!(of(&[place(1, 100), extend.clone(), pay(1), Step::RefusedAsSold]), SearchResult::Fits);
        assert_eq!(of(&[place(1, 100), place(2, 1_100), pay(2)]), SearchResult::Fits, "the first lock expired");
        assert_eq!(of(&[place(1, 100), Step::GiveUp { order: 1 }, place(2, 200)]), SearchResult::Fits);
        assert_eq!(of(&[]), SearchResult::Fits);
    }

    #[test]
    fn impossible_histories_are_rejected() {
        for (steps, why) in [
            (vec![place(1, 100), place(2, 200)], "two locks at a time"),
            (vec![place(1, 100), pay(1), place(2, 9_000)], "sold, and locked again"),
            (vec![place(1, 100), place(2, 1_100), pay(1)], "paid after another had it"),
            (vec![place(1, 100), pay(1), pay(2)], "sold twice"),
            (vec![Step::RefusedAsSold, place(1, 100)], "refused as sold, and was not"),
            (vec![Step::ChangePrice { price: 700 }, place(1, 100)], "at the old price"),
            (
                vec![place(1, 100), Step::Extend { order: 1, expires_ms: Some(5_000) }, place(2, 1_100)],
                "before the extended lock was over",
            ),
        ] {
            assert_eq!(of(&steps), SearchResult::FitsNowhere, "{why}");
        }
    }

    #[test]
    fn a_payment_begun_in_time_may_follow_other_locks() {
        let late = |begun_ns, before_ms| Step::Pay { order: 1, begun_ns, before_ms };
        let steps = |pay: Step| of(&[place(1, 100), place(2, 1_100), pay]);
        assert_eq!(steps(late(20, 2_100)), SearchResult::Fits, "the second lock expired too");
        assert_eq!(steps(late(20, 2_099)), SearchResult::FitsNowhere, "it cannot have expired");
        assert_eq!(steps(late(25, 2_100)), SearchResult::FitsNowhere, "begun when another had it already");
        let given_up = |pay: Step| of(&[place(1, 100), place(2, 1_100), Step::GiveUp { order: 2 }, pay]);
        assert_eq!(given_up(late(20, 0)), SearchResult::Fits);
        assert_eq!(given_up(late(25, 0)), SearchResult::FitsNowhere);
    }

    #[test]
    fn an_unknown_order_does_not_end_the_lock_before_it() {
        let unseen = Step::Perhaps(Box::new(Step::Place { price: 500, made: None }));
        let with = |created_ms| {
            let mut steps = in_turn(&[place(1, 100), unseen.clone(), place(2, created_ms)]);
            steps[2].0.1 = u64::MAX;
            opinion(&steps, STEPS_MAX)
        };
        assert_eq!(with(1_100), SearchResult::Fits);
        assert_eq!(with(1_099), SearchResult::FitsNowhere);
    }

    #[test]
    fn calls_that_overlap_may_have_come_in_either_order() {
        let mut steps = in_turn(&[place(1, 100), Step::RefusedAsSold, pay(1)]);
        assert_eq!(opinion(&steps, STEPS_MAX), SearchResult::FitsNowhere);
        steps[2].0.1 = 35;
        assert_eq!(opinion(&steps, STEPS_MAX), SearchResult::Fits, "the payment came while the other asked");
    }

    #[test]
    fn a_call_without_a_response_may_have_happened_or_not() {
        let perhaps = |step| Step::Perhaps(Box::new(step));
        let unanswered = |step| {
            let mut steps = in_turn(&[place(1, 100), perhaps(step), Step::RefusedAsSold]);
            steps[2].0.1 = u64::MAX;
            opinion(&steps, STEPS_MAX)
        };
        assert_eq!(unanswered(pay(1)), SearchResult::Fits);
        assert_eq!(unanswered(Step::GiveUp { order: 1 }), SearchResult::FitsNowhere);
        let mut never = in_turn(&[perhaps(Step::ChangePrice { price: 700 }), place(1, 100)]);
        never[1].0.1 = u64::MAX;
        assert_eq!(opinion(&never, STEPS_MAX), SearchResult::Fits);
    }

    #[test]
    fn a_search_without_end_is_given_up() {
        let many: Vec<Step> = (0..12).map(|at| Step::ChangePrice { price: 600 + at }).collect();
        let mut steps = in_turn(&many);
        steps.iter_mut().skip(1).for_each(|(span, _)| *span = (10, 500));
        steps.push(((600, 610), place(1, 100)));
        assert_eq!(opinion(&steps, 1_000), SearchResult::Undecided);
    }
}
