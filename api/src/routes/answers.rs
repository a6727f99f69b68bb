//! The answers of an order to its show's questions.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_intake::text::tidy;
use holdfast_ledger::command::{Command, NewAnswer};
use holdfast_ledger::entities::{Permission, TICKED};
use holdfast_ledger::id::{OrderId, UserId};
use holdfast_ledger::limits::ANSWERS_MAX;
use holdfast_ledger::query::{self, AnsweredSlot};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::questions::{AnswerValue, AnswerView, AnsweredTicket};
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde_json::value::RawValue;

use crate::app::{App, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::holder::Holder;
use crate::extract::session::Caller;
use crate::extract::{Fresh, PathText, ReadQuery, idempotency};
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, path_id, request};
use crate::wire::headers::{json, marked};
use crate::wire::shapes::{EntityId, IdempotencyParam, Problem};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(list_answers), Need::SellOrRead, Load::Exempt)
        .route(routes!(set_answers), Need::BuyOrSell, Load::Exempt)
        .errors(&["answers_closed answers_required order_cancelled order_expired"])
}

request! {
    /// An answer to one question.
    #[schema(as = NewAnswer, example = json!({"questionId": "meal", "ticketId": "000000000000000100000000", "value": "Fish"}))]
    #[serde(rename_all = "camelCase")]
    pub struct AnswerBody<'a> {
        /// `name` always means the question for the buyer's name.
        question_id: Required<String>,
        /// For a question that is asked for each ticket.
        ticket_id: Option<EntityId>,
        /// `null`, `false` or an empty string removes the answer.
        value: Option<AnswerValue>,
    }
    READ_ONLY = ["answeredAt", "wording", "closed", "isBuyerName", "question", "ticket"];
}

impl AnswerBody<'_> {
    fn read(self, errors: &mut FieldErrors) -> Option<NewAnswer> {
        let question = errors.require(fields::text(self.question_id), "questionId", "Must be the id of a question");
        let ticket = errors.optional(self.ticket_id, fields::id, "ticketId", "Must be the id of a ticket");
        let value = match self.value.map(RawValue::get) {
            None | Some("false") => Some(String::new()),
            Some("true") => Some(TICKED.into()),
            Some(_) => {
                errors.require(fields::scalar(self.value).map(|text| tidy(&text)), "value", "Must be a string, or true")
            }
        };
        Some(NewAnswer { question: question?.into_owned(), ticket, value: value?.into() })
    }
}

/// Reads the elements of a list of answers; `None` stands for anything else, and for a list that is too long.
pub fn read_answers(elements: Option<Vec<&RawValue>>, errors: &mut FieldErrors) -> Vec<NewAnswer> {
    let elements = errors.require(elements, "answers", "Must be a list of at most 1,000 answers").unwrap_or_default();
    let elements = elements.into_iter().enumerate();
    elements.filter_map(|(at, raw)| errors.element("answers", at, raw, AnswerBody::read)).collect()
}

/// Returns the questions that an order asks `reader`, or all of them for staff, who are `None`.
pub fn views(
    state: &Ledger,
    rows: &query::OrderRows,
    reader: Option<UserId>,
    now_ms: u64,
) -> Result<Vec<AnswerView>, StoreError> {
    let mut views = Vec::new();
    for AnsweredSlot { slot, value, answered_ms, wording } in query::answered_slots_in(state, rows)? {
        if reader.is_some_and(|reader| reader != slot.user) {
            continue;
        }
        let ticket = slot.ticket.map_or(Ok(None), |ticket| rows.ticket(state, ticket))?;
        views.push(AnswerView {
            question_id: slot.question.id.clone(),
            ticket_id: slot.ticket,
            value: value.map(|value| AnswerValue::new(&slot.question, value)),
            answered_at: answered_ms.map(rfc3339),
            wording,
            closed: reader.is_some() && slot.closes_ms.is_some_and(|closes_ms| now_ms >= closes_ms),
            is_buyer_name: slot.is_buyer_name,
            question: (&slot.question).into(),
            ticket: ticket.map(|ticket| AnsweredTicket {
                title: ticket.title,
                section: ticket.details.section,
                row: ticket.details.row,
                seat: ticket.details.seat,
                days: ticket.tagged.days.map(|days| days.numbers().collect()),
            }),
        });
    }
    Ok(views)
}

/// The answers that a caller sees.
struct Seen {
    views: Vec<AnswerView>,
    is_staff: bool,
    /// Whether they have bought the order, or are asked about one of its tickets.
    is_own: bool,
}

impl Seen {
    fn read(app: &App, state: &Ledger, caller: &Caller, id: OrderId) -> Result<Option<Seen>, StoreError> {
        let Some(order) = query::order(state, id)? else { return Ok(None) };
        let mut is_staff = order.is_sold() && !order.shows.is_empty();
        for show in &order.shows {
            let organiser = query::show(state, *show)?.and_then(|show| show.organiser).unwrap_or_default();
            is_staff = is_staff && query::may(state, caller.principal(), organiser, Permission::FindOrders)?;
        }
        let (user, now_ms) = (caller.signed_in.user, app.time_of(state).now_ms);
        let views = views(state, &query::OrderRows::read(state, id, &order)?, (!is_staff).then_some(user), now_ms)?;
        Ok(Some(Seen { is_own: !is_staff && (order.user == user || !views.is_empty()), views, is_staff }))
    }

    /// Returns the answers, if the caller may see them. A key needs the scope `own` unless it works as staff.
    fn allowed(seen: Reading<Option<Seen>>, caller: &Caller, own: Need) -> Result<Vec<AnswerView>, ApiError> {
        let found = seen.value.ok_or_else(|| ApiError::not_found("order_not_found").log_index(seen.index))?;
        if !found.is_own && !found.is_staff {
            return Err(ApiError::not_owner().log_index(seen.index));
        }
        caller.check_scope(if found.is_staff { Need::Sell } else { own })?;
        Ok(found.views)
    }
}

/// `GET /api/orders/:id/answers`: returns the questions that an order asks the caller, with their answers. Its buyer gets
/// those of the order and of their tickets, and the holder of a transferred ticket those of that ticket. Staff who may
/// find orders get all of a sold one.
#[utoipa::path(
    get, path = "/api/orders/{id}/answers", tag = "orders", security(("session" = [])), params(ReadQuery),
    responses((status = 200, description = "The order's questions first, then each ticket's", body = Vec<AnswerView>))
)]
async fn list_answers(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "orderId")?;
    let seen = app.read(freshness, |state| Seen::read(&app, state, &caller, id)).await?;
    let index = seen.index;
    Ok(json(StatusCode::OK, &Seen::allowed(seen, &caller, Need::Read)?, index))
}

/// `PUT /api/orders/:id/answers`: sets the answers that are sent, and keeps the others. A buyer or holder can do so until
/// the show's transfers end, and can always take back an optional tick. Staff can at any time.
#[utoipa::path(
    put, path = "/api/orders/{id}/answers", tag = "orders", security(("session" = [])), params(IdempotencyParam),
    request_body = Vec<AnswerBody>,
    responses(
        (status = 200, description = "The caller's questions, with their answers", body = Vec<AnswerView>),
        (status = 409, description = "The order has ended, or the answer can no longer change", body = Problem),
    )
)]
async fn set_answers(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (order, mut errors) = (path_id(&id, "orderId")?, FieldErrors::default());
    let answers = read_answers(body.parse_array(ANSWERS_MAX)?, &mut errors);
    let command = Command::SetAnswers { order, answers: errors.settle(Some(answers))?, tagged: Default::default() };
    let read = |state: &Ledger| Seen::read(&app, state, &caller, order);
    if caller.is_program() {
        Seen::allowed(app.read(Consistency::Linearizable, read).await?, &caller, Need::Buy)?;
    }
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    let seen = app.read_own(done.index, read).await?;
    let views = seen.value.map(|seen| seen.views).unwrap_or_default();
    Ok(marked(json(StatusCode::OK, &views, seen.index), done.replayed))
}
