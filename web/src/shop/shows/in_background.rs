//! The responses to a seat map's form that its script has sent. Most visitors of an on-sale lose, and their page needs
//! only the seats that have changed. The script shows them as it shows those of a poll.

use axum::Json;
use axum::extract::Query;
use axum::response::{IntoResponse, Response};
use http::{StatusCode, Uri, header};
use serde_json::json;

use super::code::BuyersShow;
use super::loss::{Loss, Suggestion};
use super::plan_cache::{PlanCache, Seating};
use super::view::View;
use crate::ui::chrome::Chrome;
use crate::ui::form::{Form, fresh_key};
use crate::ui::visit::Visit;

/// The field that the script adds: the fingerprint of the seats on its page.
const PLAN: &str = "plan";

pub fn is_sent(form: &Form) -> bool {
    !form.get(PLAN).is_empty()
}

/// Adds the token for the page's forms, because the visitor may have become a guest, whose session has another one.
fn with_token(mut response: Response) -> Response {
    let visit = response.extensions().get::<Visit>().filter(|visit| !visit.is_anonymous());
    if let Some(token) = visit.and_then(|visit| Chrome::new(visit, "home").token().parse().ok()) {
        response.headers_mut().insert("form-token", token);
    }
    response
}

/// Turns a redirect into its target, because the script would load that page once for itself and once for the buyer.
pub fn for_script(response: Response) -> Response {
    let next = response.headers().get(header::LOCATION).and_then(|next| next.to_str().ok());
    let Some(body) = next.map(|next| json!({ "next": next })) else { return with_token(response) };
    let (mut parts, _) = response.into_parts();
    parts.status = StatusCode::OK;
    parts.headers.remove(header::LOCATION);
    parts.headers.remove(header::CONTENT_LENGTH);
    (parts, Json(body)).into_response()
}

/// Returns what differs on a loser's map of the show `id`, unless the sale has closed or their page has other seats.
pub async fn changes(visit: &Visit, id: &str, uri: &Uri, form: &Form, loss: &Loss) -> Option<Response> {
    let show = id.parse().ok().filter(|_| is_sent(form))?;
    BuyersShow::read(visit, id).await.ok().filter(|read| read.show.closed.is_none())?;
    let Query(view) = Query::<View>::try_from_uri(uri).unwrap_or_default();
    let cache = visit.pages.cache::<PlanCache>();
    let mut plan = cache.plan(&visit.public_api(), Seating::Show(show), view.section.as_deref()).await.ok()?;
    let Suggestion { ticked, alert } = loss.in_cached(visit, (show, &view), &mut plan).await.ok()?;
    let part = plan.parts.get(view.part).filter(|part| part.fingerprint == form.get(PLAN))?;
    Some(Json(json!({ "alert": alert, "free": part.free, "ticked": ticked, "key": fresh_key() })).into_response())
}
