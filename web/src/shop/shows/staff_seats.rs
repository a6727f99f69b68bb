//! What the seat map has for the box office besides what buyers see.

use std::collections::{BTreeMap, BTreeSet};

use axum::extract::Query;
use http::Uri;

use super::plan::Seat;
use super::view::View;
use crate::client::error::PageError;
use crate::ui::form::Form;
use crate::ui::steps;
use crate::ui::views::{Show, Ticket};
use crate::ui::visit::Visit;

/// The parameter and the field that say that staff choose on the map.
const ON_MAP: &str = "seats";
pub const RENEWABLE_HINT: &str = "A pale seat can still be renewed by its holder.";

#[derive(Hash)]
pub struct StaffSeats {
    /// The tickets of the seats that are kept back.
    kept: BTreeSet<String>,
    /// The tickets of the order that is exchanged.
    own: Vec<String>,
    /// The [amounts](steps::amounts) of each category's next tickets.
    amounts: BTreeMap<String, String>,
}

impl StaffSeats {
    pub async fn read(visit: &Visit, show: &Show, own: Vec<String>) -> Result<StaffSeats, PageError> {
        let path = format!("/api{}/tickets", show.path());
        let kept = visit.api.all_rows::<Ticket>(&path, &[("status", "withdrawn")]).await?;
        let amounts = show.categories().iter().map(|it| (it.id.to_string(), steps::amounts(show, it))).collect();
        Ok(StaffSeats { kept: kept.into_iter().map(|ticket| ticket.id).collect(), own, amounts })
    }

    /// Returns why staff can tick a seat that is not free, or why they should spare a free one.
    pub fn note(&self, seat: &Seat) -> Option<&'static str> {
        if seat.free {
            seat.renewable.then_some("can still be renewed")
        } else if self.own.contains(&seat.ticket_id) {
            Some("in this order")
        } else {
            self.kept.contains(&seat.ticket_id).then_some("kept back")
        }
    }

    pub fn hint(&self) -> String {
        "A hollow seat is not on sale to buyers, and you can choose it.".into()
    }

    pub fn amounts(&self, category: &str) -> &str {
        self.amounts.get(category).map_or("", String::as_str)
    }
}

/// Returns the part of the map that a query or a form asks for, if it asks for the map. Its links stay on the map, and
/// keep the ticked seats.
pub fn view_of(fields: &[(String, String)]) -> Option<View> {
    let is_on_map = fields.iter().any(|(name, _)| name == ON_MAP || name == "section");
    is_on_map.then(|| with_seats(View::from(fields.to_vec()), fields))
}

/// Returns the part of the map to which a form's button leads, with the form's seats. The button `go` has the value
/// `map`, followed by the query of the part.
pub fn destination(form: &Form) -> Option<View> {
    let uri: Uri = format!("/{}", form.get("go").strip_prefix("map")?).parse().ok()?;
    let Query(view) = Query::<View>::try_from_uri(&uri).ok()?;
    Some(with_seats(view, form.fields()))
}

fn with_seats(view: View, fields: &[(String, String)]) -> View {
    let seats = fields.iter().filter(|(name, _)| name == "seat").cloned();
    View { choice: [(ON_MAP.into(), "yes".into())].into_iter().chain(seats).collect(), ..view }
}

/// Returns the tickets of the seats in a view of the staff. Their values are `TICKET:CATEGORY`.
pub fn ticked(view: &View) -> Vec<String> {
    let seats = view.choice.iter().filter(|(name, _)| name == "seat");
    seats.filter_map(|(_, value)| Some(value.split_once(':')?.0.to_string())).collect()
}
