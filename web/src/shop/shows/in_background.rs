//! The responses to a seat map's form that its script has sent. Most visitors of an on-sale lose, and their page needs
//! only the seats that have changed. The script shows them as it shows those of a poll.

use axum::Json;
use axum::extract::Query;
use axum::response::{IntoResponse, Response};
use http::{StatusCode, Uri, header};
use serde_json::json;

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

/// Turns a redirect into its target, because the script would load that page once for itself and once for the buyer.
pub fn without_redirect(response: Response) -> Response {
    let next = response.headers().get(header::LOCATION).and_then(|next| next.to_str().ok());
    let Some(body) = next.map(|next| json!({ "next": next })) else { return response };
    let (mut parts, _) = response.into_parts();
    parts.status = StatusCode::OK;
    parts.headers.remove(header::LOCATION);
    parts.headers.remove(header::CONTENT_LENGTH);
    (parts, Json(body)).into_response()
}

/// Returns what differs on a loser's map of the show `id`, unless their page has other seats. Like a poll, it needs
/// only the cached plan.
pub async fn changes(visit: &Visit, id: &str, uri: &Uri, form: &Form, loss: &Loss) -> Option<Response> {
    let show = id.parse().ok().filter(|_| is_sent(form))?;
    let Query(view) = Query::<View>::try_from_uri(uri).unwrap_or_default();
    let cache = visit.pages.cache::<PlanCache>();
    let mut plan = cache.plan(&visit.public_api(), Seating::Show(show), view.section.as_deref()).await.ok()?;
    let Suggestion { ticked, alert } = loss.in_cached(visit, (show, &view), &mut plan).await.ok()?;
    let part = plan.parts.get(view.part).filter(|part| part.fingerprint == form.get(PLAN))?;
    // The visitor may have become a guest, whose session has another token.
    let token = (!visit.is_anonymous()).then(|| Chrome::new(visit, "home").token().to_string());
    let changes = json!({ "alert": alert, "free": part.free, "ticked": ticked, "key": fresh_key(), "csrf": token });
    Some(Json(changes).into_response())
}
