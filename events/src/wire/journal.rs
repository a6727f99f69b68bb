//! The journal of a charge and the provider's report about it, as nodes and the payments service exchange them.

use holdfast_ledger::command::{self, ReportedState};
use holdfast_ledger::entities::{self, ProviderRequest};
use holdfast_ledger::id::{RefundId, ShowId};
use serde::{Deserialize, Serialize};

use super::refunds::{MovementKind, RefundReason, RepaymentState};
use super::types::DisputeStatus;

/// What the ledger has recorded of a charge's money.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Journal {
    /// Oldest first.
    pub movements: Vec<Movement>,
    /// The refunds at the provider, with those that have moved no money.
    pub refunds: Vec<KnownRefund>,
    /// The amount of the open disputes.
    pub disputed_minor: u64,
    /// The amount of a refund that the provider has rejected for lack of balance, and that waits for a retry.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unfunded_minor: Option<u64>,
}

impl Journal {
    /// Returns the number of refunds that wait for the shop's balance.
    pub fn refunds_held(&self) -> usize {
        self.refunds.iter().filter(|refund| refund.awaits_balance).count() + usize::from(self.unfunded_minor.is_some())
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Movement {
    pub kind: MovementKind,
    /// The provider's id.
    pub id: Option<String>,
    pub amount_minor: u64,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct KnownRefund {
    pub id: String,
    pub state: RepaymentState,
    pub awaits_balance: bool,
}

impl From<&entities::Journal> for Journal {
    fn from(journal: &entities::Journal) -> Journal {
        let movement = |it: &entities::Movement| Movement {
            kind: it.kind.into(),
            id: it.reference.clone(),
            amount_minor: it.amount_minor,
        };
        let refund = |it: &entities::Repayment| {
            let id = it.reference.clone().filter(|_| it.channel != entities::RefundChannel::Dispute)?;
            Some(KnownRefund { id, state: it.state.into(), awaits_balance: it.awaits_balance })
        };
        Journal {
            movements: journal.movements.iter().map(movement).collect(),
            refunds: journal.repayments.iter().filter_map(refund).collect(),
            disputed_minor: journal.disputed_minor,
            unfunded_minor: journal.tagged.unfunded.map(|(_, amount_minor)| amount_minor),
        }
    }
}

/// The JSON form of [`command::ChargeReport`], which describes the fields of these types.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ChargeReport {
    pub refunds: Vec<ListedRefund>,
    pub disputes: Option<Vec<ListedDispute>>,
    pub rejected: Option<Rejection>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ListedRefund {
    pub id: String,
    pub amount_minor: u64,
    pub state: RepaymentState,
    pub failure: Option<String>,
    #[serde(default)]
    pub awaits_balance: bool,
    pub request: Option<Request>,
    #[serde(default)]
    pub created_s: u64,
    #[serde(default)]
    pub failed_s: u64,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Request {
    pub refund_id: RefundId,
    pub attempt: u32,
    pub reason: RefundReason,
    pub amounts: Vec<Option<u64>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub show_id: Option<ShowId>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ListedDispute {
    pub id: String,
    pub amount_minor: u64,
    pub status: DisputeStatus,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Rejection {
    pub refund_id: RefundId,
    pub attempt: u32,
    pub failure: Option<String>,
}

impl ChargeReport {
    /// Returns the fields that only a payment's report has.
    pub fn tagged(&self) -> command::ReportFields {
        let requests = self.refunds.iter().filter_map(|refund| refund.request.as_ref());
        let cancelled: Vec<_> = requests.filter_map(|it| Some((it.refund_id, it.show_id?))).collect();
        command::ReportFields { cancelled: Some(cancelled).filter(|it| !it.is_empty()) }
    }
}

impl From<ChargeReport> for command::ChargeReport {
    fn from(ChargeReport { refunds, disputes, rejected }: ChargeReport) -> command::ChargeReport {
        command::ChargeReport {
            refunds: refunds.into_iter().map(Into::into).collect(),
            disputes: disputes.map(|disputes| disputes.into_iter().map(Into::into).collect()),
            rejected: rejected.map(|it| command::Rejection {
                claim: it.refund_id,
                attempt: it.attempt,
                failure: it.failure,
            }),
            tagged: Default::default(),
        }
    }
}

impl From<ListedRefund> for command::ListedRefund {
    fn from(refund: ListedRefund) -> command::ListedRefund {
        let ListedRefund { id, amount_minor, state, failure, awaits_balance, request, created_s, failed_s } = refund;
        let state = match state {
            RepaymentState::Pending => ReportedState::Pending,
            RepaymentState::Done => ReportedState::Done,
            RepaymentState::Failed => ReportedState::Failed(failure.unwrap_or_default()),
        };
        let request = request.map(|Request { refund_id: claim, attempt, reason, amounts, .. }| {
            (ProviderRequest { claim, attempt, amounts }, reason.into())
        });
        command::ListedRefund { id, amount_minor, state, awaits_balance, request, created_s, failed_s }
    }
}

impl From<ListedDispute> for command::ListedDispute {
    fn from(ListedDispute { id, amount_minor, status }: ListedDispute) -> command::ListedDispute {
        command::ListedDispute { id, amount_minor, status: status.into() }
    }
}
