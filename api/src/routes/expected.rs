//! The member `expected` of an action on money or tickets. The ledger compares it.

use holdfast_ledger::command::Expected;
use holdfast_ledger::id::TicketId;
use holdfast_ledger::limits::ORDER_TICKETS_MAX;

use crate::extract::body::JsonBody;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, request};
use crate::wire::shapes::{Amount, EntityId};

request! {
    /// The tickets and the money that the caller saw before an action. If a member differs now, or the action has no such
    /// value, the response is 409 `not_as_expected`, and nothing changes. Requires cluster version 12.
    #[schema(as = Expected)]
    #[serde(rename_all = "camelCase")]
    pub struct ExpectedBody<'a> {
        /// For an action on tickets, the sum of their `refundable`. Otherwise the money that is owed, due or recorded.
        amount: Option<Amount>,
        /// The tickets that the action concerns and that have no `refund`, in any order.
        ticket_ids: Option<Vec<EntityId>>,
        /// Their number. For a cancellation, `soldTickets` of its dry run.
        ticket_count: Option<u32>,
    }
}

fn ids(raw: Raw<'_>) -> Option<Vec<TicketId>> {
    fields::array(raw, ORDER_TICKETS_MAX)?.into_iter().map(|id| fields::id(Some(id))).collect()
}

fn read_members(body: ExpectedBody, errors: &mut FieldErrors) -> Option<Expected> {
    Some(Expected {
        amount: errors.optional(body.amount, fields::decimal, "amount", "Must be an amount such as 10.50"),
        tickets: errors.optional(body.ticket_ids, ids, "ticketIds", "Must be up to 100 ids of tickets"),
        ticket_count: body.ticket_count.and_then(|_| errors.number(body.ticket_count, "ticketCount", 0..=u32::MAX)),
    })
}

/// Reads the member `expected`. Without it, nothing is expected.
pub fn read_expected(raw: Raw<'_>) -> Result<Expected, ApiError> {
    let Some(raw) = raw else { return Ok(Expected::default()) };
    let mut errors = FieldErrors::default();
    let expected = errors.object("expected", raw, read_members);
    errors.settle(expected)
}

request! {
    /// The body of an action that has no other member.
    #[schema(as = Action)]
    pub struct ActionBody<'a> {
        expected: Option<ExpectedBody>,
    }
}

impl ActionBody<'_> {
    pub fn read(body: &JsonBody) -> Result<Expected, ApiError> {
        read_expected(body.parse_known::<ActionBody>()?.expected)
    }
}
