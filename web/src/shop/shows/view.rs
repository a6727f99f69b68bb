//! The part of a seat map that a visitor looks at, and the choice that they bring along from other parts.

use axum::extract::{Path, Query};
use axum::response::Response;
use holdfast_ledger::limits::ORDER_TICKETS_MAX;
use http::Uri;
use serde::Deserialize;

use super::groups::lines_of;
use super::kinds::is_number;
use super::seat_prices::PRICE;
use super::times::TIME;
use crate::client::api::encoded;
use crate::ui::form::Form;
use crate::ui::visit::go;

/// The longest value of a field of the choice, in bytes.
const VALUE_BYTES_MAX: usize = 300;

#[derive(Clone, Default, Deserialize)]
#[serde(from = "Vec<(String, String)>")]
pub struct View {
    /// Seats without a section have the empty name.
    pub section: Option<String>,
    /// Counts the pages of a very large section, or of very many sections, from 0.
    pub part: usize,
    /// The fields of the order form with the ticked seats, their prices, the time of entry and the numbers of other
    /// tickets.
    pub choice: Vec<(String, String)>,
}

impl From<Vec<(String, String)>> for View {
    fn from(fields: Vec<(String, String)>) -> View {
        let value = |wanted: &str| fields.iter().find(|(name, _)| name == wanted).map(|(_, value)| value.clone());
        let (section, part) = (value("section"), value("part").and_then(|part| part.parse().ok()).unwrap_or(0));
        let is_choice = |(name, value): &(String, String)| {
            let is_counted = is_number(name) && value.trim().parse::<usize>().is_ok_and(|number| number > 0);
            let is_known = name == "seat" || name == TIME || name.starts_with(PRICE) || is_counted;
            is_known && name.len() + value.len() <= VALUE_BYTES_MAX
        };
        View { section, part, choice: fields.into_iter().filter(is_choice).take(3 * ORDER_TICKETS_MAX).collect() }
    }
}

impl View {
    /// Returns the query of this part, without the choice.
    pub fn query(&self) -> String {
        self.query_with(&[])
    }

    pub fn query_with(&self, choice: &[(String, String)]) -> String {
        let section = self.section.as_ref().map(|name| format!("section={}", encoded(name)));
        let choice = choice.iter().map(|(name, value)| format!("{}={}", encoded(name), encoded(value)));
        let pairs: Vec<String> =
            section.into_iter().chain((self.part > 0).then(|| format!("part={}", self.part))).chain(choice).collect();
        if pairs.is_empty() { String::new() } else { format!("?{}", pairs.join("&")) }
    }

    /// Returns the ids of the tickets in its choice.
    pub fn tickets(&self) -> Vec<String> {
        let seats = self.choice.iter().filter(|(name, _)| name == "seat").flat_map(|(_, seat)| lines_of(seat));
        seats.map(|(ticket, _)| ticket.to_string()).collect()
    }
}

/// `POST /shows/{id}/seats/go`: leads to the part in the query, with the seats that the form has ticked.
pub async fn go_with_choice(Path(id): Path<String>, uri: Uri, form: Form) -> Response {
    let Query(view) = Query::<View>::try_from_uri(&uri).unwrap_or_default();
    let choice = View::from(form.fields().to_vec()).choice;
    go(&format!("/shows/{}/seats{}", encoded(&id), view.query_with(&choice)))
}
