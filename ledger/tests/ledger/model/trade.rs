//! The model of paid orders at the newest version: who may use each ticket, and where each charge's money is.
//!
//! It covers refunds of every origin, disputes, transfers and resale. It has no rows, indexes, queue or events, and
//! shares no code with the ledger. People, orders, tickets and refunds are positions in lists.

/// Why money goes back, as far as it matters for the tickets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    Tickets,
    Resale,
    Money,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    /// The ledger has to pay it.
    Due,
    /// It was made in the provider's dashboard, and has not arrived.
    Pending,
    Arrived,
    ChargedBack,
    PaidByHand,
    Failed,
}

#[derive(Debug, Clone)]
pub struct Refund {
    pub purpose: Purpose,
    pub stage: Stage,
    /// For each ticket of the order; `None` if the refund does not concern it.
    amounts: Vec<Option<u64>>,
    /// The number of the refund in the dashboard that was made for it.
    pub dashboard: Option<usize>,
    /// Whether that refund is the one that moves the money now.
    pub is_dashboards: bool,
}

impl Refund {
    pub fn amount(&self) -> u64 {
        self.amounts.iter().flatten().sum()
    }

    pub fn is_done(&self) -> bool {
        matches!(self.stage, Stage::Arrived | Stage::ChargedBack | Stage::PaidByHand)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Offer {
    Transfer,
    /// With its price.
    Resale(u64),
}

#[derive(Debug, Clone)]
pub struct Ticket {
    price: u64,
    pub holder: usize,
    pub offer: Option<Offer>,
    is_resold: bool,
    pub is_returned: bool,
}

/// A paid order.
#[derive(Debug, Clone)]
pub struct Charge {
    pub payer: usize,
    pub tickets: Vec<Ticket>,
    pub refunds: Vec<Refund>,
    pub is_charged_back: bool,
    is_cancelled: bool,
    /// The amount that had gone back after the last change.
    returned: u64,
}

/// Divides an amount in proportion to weights. Each rounding error is carried to the next share.
fn divide(amount: u64, weights: &[u64]) -> Vec<u64> {
    let upto = |end: usize| amount * weights[..end].iter().sum::<u64>() / weights.iter().sum::<u64>().max(1);
    (0..weights.len()).map(|at| upto(at + 1) - upto(at)).collect()
}

impl Charge {
    pub fn new(payer: usize, prices: &[u64]) -> Charge {
        let ticket =
            |price: &u64| Ticket { price: *price, holder: payer, offer: None, is_resold: false, is_returned: false };
        let tickets = prices.iter().map(ticket).collect();
        Charge { payer, tickets, refunds: Vec::new(), is_charged_back: false, is_cancelled: false, returned: 0 }
    }

    pub fn captured(&self) -> u64 {
        self.tickets.iter().map(|ticket| ticket.price).sum()
    }

    pub fn sum(&self, counts: impl Fn(&Refund) -> bool) -> u64 {
        self.refunds.iter().filter(|refund| counts(refund)).map(Refund::amount).sum()
    }

    pub fn left(&self, ticket: usize) -> u64 {
        self.tickets[ticket].price - self.refunds.iter().filter_map(|refund| refund.amounts[ticket]).sum::<u64>()
    }

    pub fn kept(&self) -> u64 {
        self.lefts().iter().sum()
    }

    fn lefts(&self) -> Vec<u64> {
        (0..self.tickets.len()).map(|ticket| self.left(ticket)).collect()
    }

    fn has(&self, ticket: usize, is: impl Fn(&Refund) -> bool) -> bool {
        self.refunds.iter().any(|refund| refund.amounts[ticket].is_some() && is(refund))
    }

    /// Returns whether a ticket is back with its seller, or a refund is about to take it there.
    fn is_going(&self, ticket: usize) -> bool {
        let takes = |it: &Refund| it.purpose == Purpose::Tickets && matches!(it.stage, Stage::Due | Stage::Pending);
        self.tickets[ticket].is_returned || self.has(ticket, takes)
    }

    /// Returns whom the ticket's current code admits.
    pub fn admits(&self, at: usize) -> Option<usize> {
        let ticket = &self.tickets[at];
        let is_listed = matches!(ticket.offer, Some(Offer::Resale(_)));
        (!self.is_cancelled && !self.is_going(at) && !ticket.is_resold && !is_listed).then_some(ticket.holder)
    }

    /// Opens a transfer or a resale. Like the other requests, it returns whether the ledger must accept it.
    pub fn offer(&mut self, user: usize, at: usize, offer: Offer) -> bool {
        let may_resell = |price| user == self.payer && price <= self.left(at);
        let is_allowed = self.admits(at) == Some(user)
            && self.tickets[at].offer.is_none()
            && !matches!(offer, Offer::Resale(price) if !may_resell(price));
        if is_allowed {
            self.tickets[at].offer = Some(offer);
        }
        is_allowed
    }

    pub fn sell_listing(&mut self, at: usize, price: u64) {
        (self.tickets[at].offer, self.tickets[at].is_resold) = (None, true);
        let amount = price.min(self.left(at));
        self.add(
            Purpose::Resale,
            Stage::Due,
            (0..self.tickets.len()).map(|it| (it == at && amount > 0).then_some(amount)),
        );
    }

    fn add(&mut self, purpose: Purpose, stage: Stage, amounts: impl Iterator<Item = Option<u64>>) {
        let amounts: Vec<_> = amounts.collect();
        if amounts.iter().any(Option::is_some) {
            self.refunds.push(Refund { purpose, stage, amounts, dashboard: None, is_dashboards: false });
        }
    }

    fn refund_rest(&mut self, is_named: impl Fn(&Charge, usize) -> bool) {
        let is_due = |at: usize| is_named(self, at) && (self.left(at) > 0 || !self.is_going(at));
        let amounts: Vec<_> = (0..self.tickets.len()).map(|at| is_due(at).then(|| self.left(at))).collect();
        self.add(Purpose::Tickets, Stage::Due, amounts.into_iter());
    }

    pub fn refund_ticket(&mut self, at: usize) -> bool {
        let has_failed = |it: &Refund| it.stage == Stage::Failed && it.amounts[at].is_some();
        let is_alone = |it: &Refund| it.amounts.iter().flatten().count() == 1;
        let is_retried = self.has(at, |it| has_failed(it) && is_alone(it));
        let is_part_of_more = self.has(at, |it| has_failed(it) && !is_alone(it) && it.purpose == Purpose::Tickets);
        if self.is_charged_back || is_part_of_more || (self.is_going(at) && !is_retried && self.left(at) == 0) {
            return false;
        }
        self.refunds.iter_mut().filter(|it| has_failed(it) && is_alone(it)).for_each(|it| it.stage = Stage::Due);
        self.refund_rest(|_, ticket| ticket == at);
        true
    }

    pub fn refund_amount(&mut self, amount: u64) -> bool {
        if self.is_charged_back || amount == 0 || amount > self.kept() {
            return false;
        }
        match amount == self.kept() {
            true => self.refund_rest(|_, _| true),
            false => self.add(Purpose::Money, Stage::Due, divide(amount, &self.lefts()).into_iter().map(positive)),
        }
        true
    }

    pub fn cancel(&mut self) {
        self.is_cancelled = true;
        self.tickets.iter_mut().for_each(|ticket| ticket.offer = None);
        let has_stake = |it: &Charge, at: usize| !it.tickets[at].is_resold || it.left(at) > 0;
        self.refund_rest(|charge, at| !charge.tickets[at].is_returned && has_stake(charge, at));
    }

    /// Takes money from failed refunds, from what is left, and from the refunds in `last`, in that order.
    fn take(&mut self, amount: u64, last: &[Stage]) -> Vec<u64> {
        let (left, mut taken) = (self.lefts(), vec![0; self.tickets.len()]);
        let mut take = |weights: Vec<u64>| {
            let shares = divide((amount - taken.iter().sum::<u64>()).min(weights.iter().sum()), &weights);
            (0..shares.len()).for_each(|at| taken[at] += shares[at]);
            shares
        };
        for stages in [Some(&[Stage::Failed][..]), None, Some(last)] {
            let Some(stages) = stages else {
                take(left.clone());
                continue;
            };
            for refund in self.refunds.iter_mut().filter(|it| stages.contains(&it.stage)) {
                let shares = take(refund.amounts.iter().map(|amount| amount.unwrap_or(0)).collect());
                refund.amounts.iter_mut().zip(shares).for_each(|(own, share)| *own = own.map(|own| own - share));
            }
        }
        taken
    }

    pub fn refund_in_dashboard(&mut self, number: usize, amount: u64, stage: Stage) {
        let is_repaid = |it: &Refund| it.stage == Stage::Failed && it.amount() == amount && it.dashboard.is_none();
        let at = self.refunds.iter().position(is_repaid).unwrap_or_else(|| {
            let taken = self.take(amount, &[Stage::Due]);
            let is_empty = taken.iter().all(|share| *share == 0);
            let amounts =
                taken.into_iter().enumerate().map(|(at, it)| positive(it).or((is_empty && at == 0).then_some(0)));
            self.add(Purpose::Money, stage, amounts);
            self.refunds.len() - 1
        });
        let refund = &mut self.refunds[at];
        (refund.stage, refund.dashboard, refund.is_dashboards) = (stage, Some(number), true);
    }

    pub fn fail(&mut self, at: usize) {
        (self.refunds[at].stage, self.refunds[at].is_dashboards) = (Stage::Failed, false);
    }

    pub fn decide_dispute(&mut self, is_lost: bool) {
        self.is_charged_back = is_lost;
        let reversed = self.refunds.iter_mut().filter(|it| !is_lost && it.stage == Stage::ChargedBack);
        reversed.for_each(|refund| refund.stage = Stage::Failed);
    }

    /// Lets the tickets follow the money, after every change.
    pub fn settle(&mut self) {
        if self.is_charged_back {
            let rest = self.take(u64::MAX, &[Stage::Due, Stage::Pending]);
            self.add(Purpose::Money, Stage::ChargedBack, rest.into_iter().map(positive));
        }
        self.refunds.iter_mut().filter(|it| it.amount() == 0).for_each(|it| it.stage = Stage::Arrived);
        let is_refunded = |at: usize| {
            let back = self.refunds.iter().filter(|it| it.is_done()).filter_map(|it| it.amounts[at]).sum::<u64>();
            let takes =
                |purpose| purpose == Purpose::Tickets || purpose == Purpose::Resale && back == self.tickets[at].price;
            self.has(at, |it| it.is_done() && takes(it.purpose))
        };
        let refunded: Vec<bool> = (0..self.tickets.len()).map(is_refunded).collect();
        let returned = self.sum(Refund::is_done);
        let ends = self.is_charged_back || returned == self.captured() && returned > self.returned;
        self.returned = returned;
        for (at, is_refunded) in refunded.into_iter().enumerate() {
            self.tickets[at].is_returned |= ends || is_refunded;
            if self.is_going(at) {
                self.tickets[at].offer = None;
            }
        }
    }
}

fn positive(amount: u64) -> Option<u64> {
    (amount > 0).then_some(amount)
}
