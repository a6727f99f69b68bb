//! The JSON representation of shows. `price_codes.rs` has that of their categories.

use std::borrow::Cow;

use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::{BankTerms, Show, ShowStatus, Stock};
use holdfast_ledger::id::{ShowId, UserId};
use holdfast_ledger::outcome::Closed;
use holdfast_ledger::query::{self, Availability};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::bank_transfers::BankTermsView;
use holdfast_model::seasons::SeasonName;
use holdfast_model::shows::{MoveView, OwnStock, PicturePaths, SaleClosed, ShowKind, ShowView, StatusView};

use crate::app::{App, Ledger};

/// A show with its stock, read from one state.
pub struct StockedShow {
    pub id: ShowId,
    pub show: Show,
    pub availability: Availability,
    /// The caller's own tickets in an open show, if they were requested.
    pub own: Option<Stock>,
    /// The version of its own picture, or of the one that it is lent.
    picture: Option<u64>,
}

impl StockedShow {
    pub fn new(state: &Ledger, id: ShowId, show: Show, availability: Availability) -> Result<StockedShow, StoreError> {
        let picture = query::picture_source(state, id, &show)?.map(|(_, version)| version);
        Ok(StockedShow { id, show, availability, own: None, picture })
    }

    pub fn read(app: &App, state: &Ledger, id: ShowId, show: Show) -> Result<StockedShow, StoreError> {
        let availability = query::availability(state, id, &show, app.time_of(state).now_ms)?;
        StockedShow::new(state, id, show, availability)
    }

    /// Reads a show for its seller. An organiser also sees the categories that sell only by code.
    pub fn of_seller(app: &App, state: &Ledger, id: ShowId, show: Show, seller: UserId) -> Result<Self, StoreError> {
        if show.organiser.is_none() {
            let own = Some(query::stock_of_seller(state, id, seller)?);
            return Ok(StockedShow { own, ..StockedShow::read(app, state, id, show)? });
        }
        let (categories, now_ms) = (query::categories(state, &show)?, app.time_of(state).now_ms);
        let mut availability = query::availability_of_categories(state, &show, &categories, now_ms)?;
        let all = categories.iter().map(|(_, category)| category);
        availability.stock.free = show.stock_of(all, |it| !show.is_after(it, now_ms)).free;
        StockedShow::new(state, id, show, availability)
    }
}

pub fn show_view<'a>(stocked: &'a StockedShow) -> ShowView<'a> {
    let StockedShow { id, show, availability: Availability { stock, lowest, closed }, own, picture } = stocked;
    let details = &show.details;
    let given = |text: &'a String| Some(text.as_str()).filter(|text| !text.is_empty());
    ShowView {
        id: *id,
        kind: if show.organiser.is_some() { ShowKind::Organised } else { ShowKind::Open },
        status: status_view(show.status),
        version: show.version,
        production_id: show.production(),
        name: Cow::from(&details.name),
        venue: given(&details.venue).map(Cow::from),
        city: given(&details.city).map(Cow::from),
        address: given(&show.extras.address).map(Cow::from),
        time_zone: details.zone.as_deref().map(Cow::from),
        starts_at: rfc3339(details.starts_ms),
        ends_at: show.extras.ends_ms.map(rfc3339),
        day_times: Vec::new(),
        capacity: show.capacity(),
        bank_transfer: show
            .bank_terms()
            .map(|BankTerms { days_to_pay, percent_max }| BankTermsView { days_to_pay, percent_max }),
        bank_obstacle: None,
        doors_at: details.doors_ms.map(rfc3339),
        sale_starts_at: details.sale_starts_ms.map(rfc3339),
        sale_ends_at: details.sale_ends_ms.map(rfc3339),
        last_entry_ends_at: show.last_entry_ends_ms().map(rfc3339),
        closed: closed.map(sale_closed),
        waiting_room: show.room_active,
        accepts_codes: false,
        discount: None,
        currency: lowest.map_or(show.currency, |(_, currency)| currency),
        lowest_price: lowest.map(|(minor, currency)| Price::new(minor, currency)),
        free: stock.free,
        locked: stock.locked,
        sold: stock.sold,
        own: own.map(|Stock { free, locked, sold, withdrawn }| OwnStock { free, locked, sold, withdrawn }),
        organiser_id: show.organiser,
        organiser_name: given(&details.organiser_name).map(Cow::from),
        seller: None,
        description: given(&details.description).map(Cow::from),
        refund_rule: given(&details.refund_rule).map(Cow::from),
        refunds_end_at: details.refunds_end_ms.map(rfc3339),
        transfers_end_at: details.transfers_end_ms.map(rfc3339),
        resale_allowed: !details.resale_forbidden,
        moved: show.moved.as_ref().map(|moved| MoveView {
            name: Cow::from(&moved.name),
            venue: Cow::from(&moved.venue),
            city: show.past.city.as_ref().and_then(given).map(Cow::from),
            starts_at: rfc3339(moved.starts_ms),
            refunds_end_at: rfc3339(moved.refunds_end_ms),
        }),
        tickets_per_buyer_max: show.organiser.map(|_| show.tickets_per_buyer_max()),
        requires_verified_account: details.verified_only.then_some(true),
        asks_name: show.extras.asks_name,
        questions: Vec::new(),
        hidden_questions: Vec::new(),
        picture: picture.map(|version| picture_paths(*id, version)),
        successor_id: show.successor,
        merged_into_id: show.tagged.merged_into,
        categories: None,
        sections: None,
        other_dates: None,
        resale_offers: None,
        tax_rate: show.tagged.tax_rate.map(|rate| rate.to_string()),
        kept_dates: Vec::new(),
        seasons: show.seasons().iter().map(|it| SeasonName { id: it.id, name: it.name.clone() }).collect(),
        renewals_until: match *closed {
            Some(Closed::NotStarted { sale_starts_ms: ms }) => show.renewals_end_ms(ms.saturating_sub(1)).map(rfc3339),
            _ => None,
        },
    }
}

pub fn status_view(status: ShowStatus) -> StatusView {
    match status {
        ShowStatus::Draft => StatusView::Draft,
        ShowStatus::Published => StatusView::Published,
        ShowStatus::Cancelled => StatusView::Cancelled,
    }
}

pub fn sale_closed(closed: Closed) -> SaleClosed {
    match closed {
        Closed::Draft => SaleClosed::Draft,
        Closed::NotStarted { .. } => SaleClosed::NotStarted,
        Closed::Ended => SaleClosed::Ended,
        Closed::Organiser => SaleClosed::SellerGone,
        Closed::Cancelled => SaleClosed::Cancelled,
        Closed::Suspended => SaleClosed::Suspended,
    }
}

fn picture_paths(show: ShowId, version: u64) -> PicturePaths {
    let path = |size: &str| format!("/api/shows/{show}/picture/{size}?v={version}");
    PicturePaths { small: path("small"), large: path("large") }
}
