//! Reads shows and the visitor's places on their waiting lists.

use std::collections::BTreeMap;

use holdfast_language::t;
use holdfast_model::prices::NamedPriceView;
use holdfast_model::shows::{CategoryView, PartyView, SaleClosed, ShowView};
use serde_json::json;

use crate::client::api::{Api, encoded, read_or_stale};
use crate::client::error::PageError;
use crate::ui::money::{Amount, AmountExt};

pub type Show = ShowView<'static>;
pub type Category = CategoryView<'static>;
pub type NamedPrice = NamedPriceView<'static>;
pub type Closed = SaleClosed;
pub type Waiting = PartyView;

impl Api {
    /// Reads a show, which may be stale while the cluster is unavailable.
    pub async fn show(&self, id: impl ToString) -> Result<Show, PageError> {
        read_or_stale(self, &format!("/api/shows/{}", encoded(&id.to_string())), &[]).await?.json()
    }

    /// Reads a show for a page about something else, without counting towards the visitor's rate limit.
    pub async fn show_uncounted(&self, id: impl ToString) -> Result<Show, PageError> {
        self.get(format!("/api/shows/{}", encoded(&id.to_string()))).uncounted().json().await
    }

    /// Returns the visitor's places on waiting lists, or none if they cannot be read.
    pub async fn waiting_places(&self) -> Vec<Waiting> {
        self.get("/api/users/me/waiting-list").uncounted().json_or_default().await
    }
}

/// One page of a list of shows.
pub struct ShowList {
    pub shows: Vec<Show>,
    pub next: Option<String>,
}

impl ShowList {
    pub async fn read(api: &Api, pairs: &[(&str, &str)]) -> Result<ShowList, PageError> {
        let response = read_or_stale(api, "/api/shows", pairs).await?;
        Ok(ShowList { shows: response.json()?, next: response.next_cursor() })
    }
}

/// Returns the price of a whole set: `€30.00 for 4 people`. `None` for any other price.
pub fn set_label(show: &Show, named: &NamedPrice) -> Option<String> {
    let (total, count) = named.set_price.zip(named.set_of)?;
    Some(t!("event-set-price-for-people", price = show.price(&total), count))
}

/// Returns a named price as its organiser has entered it.
pub fn price_label(show: &Show, named: &NamedPrice) -> String {
    set_label(show, named).unwrap_or_else(|| show.price(&named.price))
}

/// Returns each category's price with the visitor's code, so that a change since the buyer saw them is noticed.
pub fn discounted_prices(show: &Show) -> String {
    let price = |it: &Category| Some(format!("{}={},", it.id, it.discounted_price?.plain(show.currency.code())));
    show.categories().iter().filter_map(price).collect()
}

/// Returns what the visitor's code takes off, as `picker.js` reads it. `None` without a discount that can be used.
pub fn discount_json(show: &Show) -> Option<String> {
    let discount = show.open_discount()?;
    let mut lowered = BTreeMap::new();
    for category in show.categories().iter().filter(|category| category.sells_standard()) {
        let current = category.price_steps().map(|current| (current.price, current.discounted_price));
        for (before, after) in current.chain([(category.price, category.discounted_price)]) {
            let minor = |price: Amount| price.minor(show.currency).unwrap_or_default();
            lowered.extend(after.map(|after| (format!("{} {}", category.id, minor(before)), minor(after))));
        }
    }
    Some(json!({ "name": discount.name, "left": discount.left, "lowered": lowered }).to_string())
}
