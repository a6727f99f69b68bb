//! The addresses of an order. Its page has two, because an order may have no show, or several.

use serde::Deserialize;

use crate::client::api::encoded;

pub const FOR_STAFF: &str = "/sell/shows/{id}/orders/{order}";
pub const FOR_OPERATORS: &str = "/operator/orders/{order}";

/// The ids of the show and the order.
pub type Ids = (String, String);

/// Returns the path of an order, below `/api` and `/sell`.
pub fn path((show, order): &Ids) -> String {
    format!("/shows/{}/orders/{}", encoded(show), encoded(order))
}

/// The parameters of either address. A form that is sent to one acts in its role.
#[derive(Deserialize)]
pub struct OrderPath {
    /// `None` at the operators' address.
    #[serde(rename = "id")]
    pub show: Option<String>,
    pub order: String,
}

impl OrderPath {
    fn below(&self, staff_prefix: &str, operators_prefix: &str) -> String {
        match &self.show {
            Some(show) => format!("{staff_prefix}{}", path(&(show.clone(), self.order.clone()))),
            None => format!("{operators_prefix}/operator/orders/{}", encoded(&self.order)),
        }
    }

    pub fn api(&self) -> String {
        self.below("/api", "/api")
    }

    pub fn page(&self) -> String {
        self.below("/sell", "")
    }
}
