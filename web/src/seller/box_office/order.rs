//! The page of an order, for its show's staff and for operators. At both of its addresses, the visitor's roles
//! decide what it shows and offers.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_events::wire::refunds::{RefundChannel, RefundHold};
use holdfast_language::Locale;
use holdfast_ledger::id::OrderId;
use holdfast_model::deliveries::DeliveryHoldName;
use holdfast_model::refunds::RefundView;
use holdfast_model::seasons::RenewalView;
use http::Uri;

use super::operator_details::OperatorDetails;
use super::order_notice::notice;
use super::order_path::{Ids, OrderPath, path};
use super::order_reading::VisibleOrder;
use super::order_stakes::Stakes;
use crate::client::api::query;
use crate::client::error::PageError;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::held::Held;
use crate::ui::money::AmountExt;
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Line, Order, Show};
use crate::ui::visit::{Visit, go};
use crate::ui::when::MomentExt;
use crate::wallet::my_tickets::pdf_of;

/// Returns the saved value of the form that corrects the `name` or the `email`.
pub(super) fn saved(order: &Order, field: &str) -> FormState {
    let value = if field == "name" { order.name.as_deref() } else { order.email.as_deref() };
    FormState::of(&[(field, value.unwrap_or_default())])
}

impl OrderPath {
    /// Leads to the order's page, which reports what was `done`, or shows it with the reason why it was not.
    pub async fn respond(
        &self,
        visit: &Visit,
        form: &Form,
        done: Result<&str, PageError>,
    ) -> Result<Response, PageError> {
        match done {
            Ok(done) => Ok(go(&format!("{}?done={done}", self.page()))),
            Err(error) if error.is_correctable() => {
                let (form_state, alert) = (form.refused(&error), refusal_message(&error));
                page(error.status, &OrderPage { form_state, alert, ..OrderPage::read(visit, self).await? })
            }
            Err(error) => Err(error),
        }
    }
}

/// Responds to a form of the staff, as [`OrderPath::respond`] does.
pub(super) async fn settled(
    visit: &Visit,
    (show, order): &Ids,
    form: &Form,
    done: Result<&str, PageError>,
) -> Result<Response, PageError> {
    OrderPath { show: Some(show.clone()), order: order.clone() }.respond(visit, form, done).await
}

/// Returns why staff should think twice before they refund a ticket.
pub fn warning(line: &Line) -> Option<&'static str> {
    match line.custody.as_deref() {
        Some("resold") => Some("Resold: its new buyer keeps their ticket"),
        _ if line.admitted_at.is_some() => Some("Already used"),
        Some("transferred") => Some("Transferred: its new holder loses it"),
        Some(_) => Some("Listed for resale"),
        None => None,
    }
}

#[derive(Template)]
#[template(path = "box_order.html")]
struct OrderPage {
    chrome: Chrome,
    order: Order,
    /// These three are those of [`VisibleOrder`].
    all_dates: Option<Order>,
    show: Option<Show>,
    operator: Option<OperatorDetails>,
    /// The seasons in which staff can renew it.
    renewals: Vec<RenewalView>,
    /// The visitor has come as an operator, or is nothing else here.
    as_operator: bool,
    /// The link to this page asks for the form of a refund.
    opens_refund: bool,
    form_state: FormState,
    key: String,
    notice: String,
    alert: String,
}

impl OrderPage {
    async fn read(visit: &Visit, at: &OrderPath) -> Result<OrderPage, PageError> {
        let VisibleOrder { order, all_dates, show, operator } = VisibleOrder::read(visit, at).await?;
        let as_operator = at.show.is_none() || show.is_none();
        let chrome = Chrome::new(visit, if as_operator { "operator" } else { back_office::ORDERS });
        let (opens_refund, form_state, notice, alert) = Default::default();
        let key = fresh_key();
        let renewals = match show.is_some() && visit.is_raised && (order.season.is_some() || order.imported) {
            true => visit.api.get(format!("/api/orders/{}/renewals", order.id)).uncounted().json_or_default().await,
            false => Vec::new(),
        };
        Ok(OrderPage {
            chrome,
            order,
            all_dates,
            show,
            operator,
            renewals,
            as_operator,
            opens_refund,
            form_state,
            key,
            notice,
            alert,
        })
    }

    fn is_admin(&self) -> bool {
        self.operator.as_ref().is_some_and(|operator| operator.is_admin)
    }

    fn operator_sees_address(&self) -> bool {
        self.operator.as_ref().is_some_and(|operator| operator.addresses.contains_key(&self.order.user_id))
    }

    /// Returns the address of the staff's forms. Empty for other visitors.
    fn staff_path(&self) -> String {
        self.show.as_ref().map(|show| format!("/sell{}/orders/{}", show.path(), self.order.id)).unwrap_or_default()
    }

    fn renewal_path(&self, renewal: &RenewalView) -> String {
        let [name, email] = [&self.order.name, &self.order.email].map(|text| text.as_deref().unwrap_or_default());
        let asked = query(&[("renews", &self.order.id.to_string()), ("name", name), ("email", email)]);
        format!("/sell/seasons/{}/box-office{asked}", renewal.season_id)
    }

    fn operator_path(&self) -> String {
        format!("/operator/orders/{}", self.order.id)
    }

    fn refunds_as_staff(&self) -> bool {
        self.order.may_refund && !(self.as_operator && self.is_admin())
    }

    /// Returns the address of the forms that both roles have. `None` if the visitor may not refund.
    fn refund_path(&self) -> Option<String> {
        if self.refunds_as_staff() { Some(self.staff_path()) } else { self.is_admin().then(|| self.operator_path()) }
    }

    fn is_cancelled(&self) -> bool {
        self.order.is_for_cancelled_shows() || self.show.as_ref().is_some_and(Show::is_cancelled)
    }

    fn has_valid_tickets(&self) -> bool {
        self.order.has_valid_tickets() && !self.is_cancelled()
    }

    fn opened(&self, field: &str) -> String {
        saved(&self.order, field).opened()
    }

    /// Returns the number of seats that a refund takes off sale, and that its form offers to sell again.
    fn seats(&self) -> usize {
        let is_unused_seat = |line: &&Line| line.seat.seat.is_some() && line.admitted_at.is_none();
        self.order.unrefunded_tickets().into_iter().filter(is_unused_seat).count()
    }

    /// Only the one ticket of an order is ticked in advance.
    fn is_ticked(&self, line: &Line) -> bool {
        self.order.tickets.len() == 1 || self.form_state.has("ticket", &line.id.to_string())
    }

    /// Returns whether a form's box for its seats is ticked.
    fn relists(&self, part: &str) -> bool {
        !self.form_state.is("part", part) || self.form_state.is("relist", "yes")
    }

    /// Returns the reason that was typed into a form which has come back.
    fn reason(&self, part: &str) -> &str {
        if self.form_state.is("part", part) { self.form_state.value("reason") } else { "" }
    }

    fn stakes(&self) -> Stakes<'_> {
        Stakes { order: &self.order, all_dates: self.all_dates.as_ref() }
    }

    fn requested_amount(&self) -> String {
        self.order.refundable(&self.stakes().requested())
    }

    /// Returns the valid tickets that have a warning.
    fn warned(&self) -> Vec<&Line> {
        self.order.unrefunded_tickets().into_iter().filter(|line| warning(line).is_some()).collect()
    }

    fn warning_of(&self, line: &Line) -> Option<&'static str> {
        warning(line)
    }

    /// Returns whether transferred money has to go back. That is no refund, so it cannot be withdrawn.
    fn has_transferred_money(&self) -> bool {
        self.order.bank_transfer.as_ref().is_some_and(|transfer| transfer.repayment_due.is_some())
    }

    /// Returns whether the staff's form withdraws exactly this refund.
    fn is_all_that_is_due(&self, refund: &RefundView) -> bool {
        self.order.may_refund
            && (refund.channel, refund.amount_minor) == (RefundChannel::BoxOffice, self.order.due_minor())
    }

    fn can_relist(&self, line: &Line) -> bool {
        line.off_sale && self.order.may_refund && !self.is_cancelled()
    }

    fn refund_state(&self, refund: &RefundView) -> &'static str {
        match refund.waits_for {
            _ if refund.unpaid && self.order.is_voided() => "Confirmation voided",
            Some(RefundHold::Cover) => refund.state_at_desk(),
            _ if self.operator.is_some() => refund.state_at_desk(),
            _ => refund.state(),
        }
    }

    /// Returns why the seller of a line is not asked to send it.
    fn delivery_hold(&self, line: &Line) -> Option<&'static str> {
        line.delivery_waits_for.map(|hold| match hold {
            DeliveryHoldName::Capture => "Not sent. The seller waits for the capture.",
            DeliveryHoldName::Dispute => "Not sent. The seller waits for the end of the dispute.",
        })
    }

    /// Returns the label of the operator's button that refunds all, or `None` if there is nothing to refund. If the
    /// payment cannot be read, the order decides.
    fn whole_refund(&self) -> Option<String> {
        let order = &self.order;
        let words = match &self.operator.as_ref().filter(|operator| operator.is_admin)?.payment {
            Some(payment) if order.refunds.is_empty() => payment.is_refundable().then(|| payment.refund_label()),
            // Failed refunds of single tickets have their own button.
            _ => (order.is_complete() && !order.is_all_refunding()).then_some("Refund"),
        }?;
        Some(format!("{words} {}", if order.is_complete() { order.refundable_total() } else { order.left() }))
    }
}

/// `GET /sell/shows/{id}/orders/{order}` and `GET /operator/orders/{order}`
pub async fn show(visit: Visit, Path(at): Path<OrderPath>, uri: Uri) -> Result<Response, PageError> {
    let order = OrderPage::read(&visit, &at).await?;
    let done = uri.query().and_then(|query| query.strip_prefix("done=")).unwrap_or_default();
    let opens_refund = uri.query() == Some("open=refund");
    ok(&OrderPage { notice: notice(&order.order, done), opens_refund, ..order })
}

/// Returns one line for each date of an order, the earliest first.
fn first_lines(order: &Order) -> Vec<&Line> {
    let mut lines = Vec::from_iter(&order.tickets);
    lines.sort_by_key(|line| (line.seat.starts_ms(), line.seat.show_id));
    lines.dedup_by_key(|line| line.seat.show_id);
    lines
}

/// Returns the valid tickets of an issued order on all its dates.
async fn on_all_dates(visit: &Visit, id: OrderId) -> Result<Vec<Held>, PageError> {
    let order: Order = visit.api.get(format!("/api/orders/{id}")).uncounted().json().await?;
    let mut tickets = Vec::new();
    for line in first_lines(&order) {
        if let Some(show) = line.seat.show_id.filter(|_| !line.show_cancelled) {
            let path = format!("/api/shows/{show}/orders/{id}/tickets");
            tickets.extend(visit.api.get(path).uncounted().json::<Vec<Held>>().await?);
        }
    }
    Ok(tickets)
}

/// `GET /sell/shows/{id}/orders/{order}/tickets.pdf`: the tickets in their order's language.
pub async fn pdf(visit: Visit, Path(ids): Path<Ids>) -> Result<Response, PageError> {
    visit.signed_in()?;
    let mut tickets: Vec<Held> = visit.api.get(format!("/api{}/tickets", path(&ids))).json().await?;
    let order: Order = visit.api.get(format!("/api{}", path(&ids))).uncounted().json().await?;
    if order.season.is_some() {
        tickets = on_all_dates(&visit, order.id).await?;
    }
    tickets.retain(|ticket| ticket.token.is_some());
    let language = order.language.as_ref().or(visit.brand.languages().first());
    Locale::of(language.map_or("en", String::as_str)).scope(pdf_of(&visit, tickets)).await
}
