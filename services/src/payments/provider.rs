//! A payment provider as payments need it. It authorises a charge and then captures or voids it, unless the buyer's
//! method takes the money at once. Each step can be repeated by its key.

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::wire::refunds::RepaymentState;
use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::entities::PaymentMethod;
use holdfast_ledger::id::{OrderId, PaymentId};
use holdfast_ledger::limits::PROVIDER_TEXT_BYTES_MAX;
use holdfast_ledger::money::Currency;

use super::payout_provider::PayoutProvider;

pub use holdfast_events::wire::payments::deployment::ProviderKind;

pub use super::refund_tag::RefundTag;

/// How far ledger time or the service's clock may be ahead of the provider's clock, in seconds. It exceeds the hour by
/// which a lone node follows a step of its clock.
pub(super) const CLOCK_MARGIN_S: u64 = 75 * 60;

/// Returns whether a token comes from a form that has offered the order's methods. Any other token is a card's.
pub fn is_confirmation_token(token: &str) -> bool {
    token.starts_with("ctoken_")
}

/// Shortens a provider's code to the length that the ledger stores.
pub(super) fn cut(code: &str) -> &str {
    if code.is_empty() { "declined" } else { &code[..code.floor_char_boundary(PROVIDER_TEXT_BYTES_MAX)] }
}

/// Why a step was not taken.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ProviderError {
    /// The issuer declined the card, with its code; or the buyer has to enter it again.
    #[error("declined: {0}")]
    Declined(String),
    /// The state of the charge does not allow the step, or the provider rejects it. The caller has to read the charge.
    #[error("refused: {0}")]
    Refused(String),
    /// The request itself is wrong: an address, a key, a price. An operator or a seller has to correct it.
    #[error("the provider does not accept our request: {0}")]
    Fault(String),
    /// No response: the step may or may not have been done. Read the charge before a retry.
    #[error("unreachable: {0}")]
    Unreachable(String),
}

/// The sum to be paid, and the buyer's means of payment.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Charge {
    pub payment: PaymentId,
    pub order: OrderId,
    /// Names this ledger among others that charge through the same account.
    pub ledger: String,
    pub amount_minor: u64,
    pub currency: Currency,
    /// The provider's token for the buyer's means of payment.
    pub token: String,
    /// The methods that the token may have.
    pub methods: Vec<PaymentMethod>,
    /// A guest gives their address with the payment, so a restore that loses the payment loses the address too.
    pub guest_email: Option<String>,
}

/// The result of an authorisation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Authorization {
    /// The money is reserved.
    Held,
    /// The method cannot hold money, and has taken it.
    Taken,
    /// The authorisation is pending, for example during a 3-D Secure challenge. Poll again.
    Waits {
        /// The page that the buyer has to visit, if there is one.
        action_url: Option<String>,
    },
}

/// The state of a refund.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Refund {
    /// The money is with the issuer.
    Arrived,
    /// The provider has taken the refund on, and waits for the issuer or for the account's balance.
    Pending,
    /// The money came back to the account: the issuer did not take it. The provider's reason.
    Failed(String),
}

impl Refund {
    /// Returns the state as the ledger names it.
    pub(super) fn reported(&self) -> RepaymentState {
        match self {
            Refund::Arrived => RepaymentState::Done,
            Refund::Pending => RepaymentState::Pending,
            Refund::Failed(_) => RepaymentState::Failed,
        }
    }

    /// Returns the provider's code of a failure, short enough for the ledger.
    pub(super) fn failure(&self) -> Option<&str> {
        if let Refund::Failed(why) = self { Some(cut(why)) } else { None }
    }
}

/// A refund of a part of a charge.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewRefund {
    pub tag: RefundTag,
    pub amount_minor: u64,
    pub currency: Currency,
}

/// The provider's response to a [`NewRefund`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Submission {
    Made(ProviderRefund),
    /// The key replays an error, or was used with another amount. The next attempt needs another key.
    KeyUsed,
}

/// A refund, as the provider knows it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProviderRefund {
    /// The provider's id.
    pub id: String,
    /// `None` for a refund of a whole charge, and for one that was made without the ledger.
    pub tag: Option<RefundTag>,
    /// In the ledger's minor units.
    pub amount_minor: u64,
    pub state: Refund,
    /// Whether it is pending until the shop adds money to its balance.
    pub awaits_balance: bool,
    /// The times of its creation and its failure, in seconds since the Unix epoch. 0 if unknown.
    pub created_s: u64,
    pub failed_s: u64,
}

impl ProviderRefund {
    /// Returns a refund of a provider that has no balance, and reports no times.
    pub fn new(id: String, tag: Option<RefundTag>, amount_minor: u64, state: Refund) -> ProviderRefund {
        ProviderRefund { id, tag, amount_minor, state, awaits_balance: false, created_s: 0, failed_s: 0 }
    }

    /// Returns whether the money has arrived or is pending.
    pub fn is_live(&self) -> bool {
        !matches!(self.state, Refund::Failed(_))
    }
}

/// The state of a charge at the provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChargeStatus {
    /// Announced, not confirmed.
    Created,
    /// The buyer has to act.
    Waits,
    /// The buyer has paid, and their bank has not reported the result. The charge cannot be cancelled.
    Processing,
    /// The money is reserved.
    Held,
    Declined,
    Captured,
    Voided,
    Refunded,
}

/// A charge, as the provider knows it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Intent {
    pub id: String,
    /// The payment that the charge was announced for. `None` for a charge that is not ours.
    pub payment: Option<PaymentId>,
    pub order: Option<OrderId>,
    /// The ledger that created the charge: [`Charge::ledger`]. `None` for charges of releases that did not record it.
    pub ledger: Option<String>,
    /// See [`Charge::guest_email`].
    pub guest_email: Option<String>,
    /// The time of its creation, in seconds since the Unix epoch, if the provider reports it.
    pub created_s: Option<u64>,
    /// In the ledger's minor units.
    pub amount_minor: u64,
    /// The refunded part of `amount_minor`, including refunds without the ledger.
    pub refunded_minor: u64,
    /// The buyer has disputed the charge.
    pub disputed: bool,
    /// The ISO 4217 code, in upper case.
    pub currency: String,
    pub standing: ChargeStatus,
    pub failure: Option<String>,
    /// The charge waits for a challenge that has no URL, and that only the provider's script could show.
    pub needs_script: bool,
    pub action_url: Option<String>,
}

/// A buyer's dispute of a charge with the issuer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Dispute {
    pub status: DisputeStatus,
    /// The disputed money, in the ledger's minor units. It may exceed the price.
    pub amount_minor: u64,
}

impl Dispute {
    /// Gives the dispute an id, where the provider shows at most one for each charge.
    pub fn only_of(self, intent_id: &str) -> (String, Dispute) {
        (format!("du_{intent_id}"), self)
    }
}

/// Money of a charge that went back, also without the ledger.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MoneyBack {
    /// The sum of the refunds that have arrived and of disputes that have cost a part of the price, in the ledger's
    /// minor units.
    pub refunded_minor: u64,
    /// The refunds that were added up, the newest first.
    pub refunds: Vec<ProviderRefund>,
    /// Each with the provider's id.
    pub disputes: Vec<(String, Dispute)>,
    /// The key may not read the charge's disputes, so they count as one that is open.
    pub are_disputes_hidden: bool,
}

impl MoneyBack {
    /// Adds up the refunds of a charge, the newest first, and its disputes.
    ///
    /// A payment without a journal has a lost dispute about a part as a refund of that part. If less than a tenth of the
    /// price is left, it has the whole price as lost, because exchange rates change the amounts of disputes.
    pub fn of(
        price_minor: u64,
        refunds: Vec<ProviderRefund>,
        disputes: impl IntoIterator<Item = (String, Dispute)>,
    ) -> MoneyBack {
        let disputes: Vec<_> = disputes.into_iter().collect();
        let arrived = refunds.iter().filter(|it| it.state == Refund::Arrived);
        let arrived_minor = arrived.map(|it| it.amount_minor).fold(0, u64::saturating_add);
        let lost = disputes.iter().filter(|(_, it)| it.status == DisputeStatus::Lost);
        let returned_minor = lost.map(|(_, it)| it.amount_minor).fold(arrived_minor, u64::saturating_add);
        let is_all_lost = price_minor.saturating_sub(returned_minor).saturating_mul(10) < price_minor;
        let refunded_minor = if is_all_lost { arrived_minor } else { returned_minor };
        MoneyBack { refunded_minor, refunds, disputes, are_disputes_hidden: false }
    }
}

/// An event of the account about a refund or a dispute.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MoneyBackEvent {
    pub id: String,
    pub intent_id: String,
}

/// A payment provider with manual capture.
///
/// A key is `{order}:{attempt}:{step}:{ledger}`. If a failed capture or refund is retried, its step has a number, such
/// as `capture-1`. A repeated key gets the first response again and has no further effect. Callers read the charge with
/// [`inspect`](PaymentProvider::inspect) before they repeat a step.
pub trait PaymentProvider: Send + Sync + 'static {
    /// Returns the side of the provider that pays sellers, if it has one.
    fn payouts(&self) -> Option<&dyn PayoutProvider> {
        None
    }

    /// Returns which provider this is.
    fn kind(&self) -> ProviderKind {
        ProviderKind::Sandbox
    }

    /// Returns how many payments per second the limits now allow all who share them; 0 if there are none.
    fn payments_per_s(&self) -> u32 {
        0
    }

    /// Returns whether this client works, and can have the whole of the limits that all instances share.
    fn can_serve_alone(&self) -> bool {
        false
    }

    /// Divides the account's rate limit by the number of instances of the service that are alive.
    fn share_rate(&self, _instances: usize) {}

    /// Announces a charge, unconfirmed, and returns its id at the provider. No money is held yet.
    fn create_intent<'a>(&'a self, key: &'a str, charge: &'a Charge) -> BoxFuture<'a, Result<String, ProviderError>>;

    /// Confirms the charge, which reserves or takes the money. From their bank's page the buyer goes to `return_url`, or
    /// without one to the order's page in the shop.
    fn authorize<'a>(
        &'a self,
        key: &'a str,
        intent_id: &'a str,
        token: &'a str,
        return_url: Option<&'a str>,
    ) -> BoxFuture<'a, Result<Authorization, ProviderError>>;

    /// Takes the reserved money.
    fn capture<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<(), ProviderError>>;

    /// Releases the reserved money, or cancels a charge that never reserved any.
    fn void<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<(), ProviderError>>;

    /// Refunds all captured money that was not refunded yet. A repeated call returns the state of the refund.
    fn refund<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<Refund, ProviderError>>;

    /// Refunds a part of a charge. Under a new or forgotten key it pays again, so callers read
    /// [`refunds`](PaymentProvider::refunds) first. [`ProviderError::Refused`] concerns only this charge.
    fn refund_part<'a>(
        &'a self,
        key: &'a str,
        intent_id: &'a str,
        refund: &'a NewRefund,
    ) -> BoxFuture<'a, Result<Submission, ProviderError>>;

    /// Returns all refunds of a charge in `currency`, the newest first.
    fn refunds<'a>(
        &'a self,
        intent_id: &'a str,
        currency: &'a str,
    ) -> BoxFuture<'a, Result<Vec<ProviderRefund>, ProviderError>>;

    /// Returns the current state of a charge.
    fn inspect<'a>(&'a self, intent_id: &'a str) -> BoxFuture<'a, Result<Intent, ProviderError>>;

    /// Returns a page of all charges after the one named, in the provider's own order. An empty page is the end.
    fn list<'a>(&'a self, after: Option<&'a str>) -> BoxFuture<'a, Result<Vec<Intent>, ProviderError>>;

    /// Returns the refunds and disputes of a charge.
    fn money_back<'a>(&'a self, intent: &'a Intent) -> BoxFuture<'a, Result<MoneyBack, ProviderError>> {
        let dispute =
            intent.disputed.then_some(Dispute { status: DisputeStatus::Opened, amount_minor: intent.amount_minor });
        let back = move |refunds| MoneyBack::of(intent.amount_minor, refunds, dispute.map(|it| it.only_of(&intent.id)));
        self.refunds(&intent.id, &intent.currency).map(move |refunds| refunds.map(back)).boxed()
    }

    /// Returns the events about money that went back since `since_s` (seconds since the Unix epoch), also without the
    /// ledger.
    fn given_back(&self, _since_s: u64) -> BoxFuture<'_, Result<Vec<MoneyBackEvent>, ProviderError>> {
        std::future::ready(Ok(Vec::new())).boxed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lost_dispute_about_a_part_is_a_refund_of_that_part() {
        use DisputeStatus::{Lost, Opened, Won};
        for (refunded_minor, disputes, expected) in [
            (0, vec![], 0),
            (0, vec![(Opened, 500)], 0),
            (0, vec![(Won, 500)], 0),
            (0, vec![(Lost, 500)], 500),
            (300, vec![(Lost, 500)], 800),
            (0, vec![(Lost, 500), (Opened, 500)], 500),
            // Nine of ten tickets.
            (0, vec![(Lost, 900), (Lost, 900)], 1_800),
            (0, vec![(Lost, 2_000)], 0),
            // The rate of the buyer's currency has changed since the purchase.
            (0, vec![(Lost, 1_912)], 0),
            (0, vec![(Lost, 2_130)], 0),
            // The rest of a price of which a part was refunded, and the whole price in spite of that refund.
            (500, vec![(Lost, 1_500)], 500),
            (500, vec![(Lost, 2_000)], 500),
        ] {
            let refunds = vec![ProviderRefund::new("re_1".into(), None, refunded_minor, Refund::Arrived)];
            let named = disputes.iter().map(|&(status, amount_minor)| Dispute { status, amount_minor }.only_of("pi_1"));
            assert_eq!(MoneyBack::of(2_000, refunds, named).refunded_minor, expected, "{refunded_minor} {disputes:?}");
        }
    }
}
