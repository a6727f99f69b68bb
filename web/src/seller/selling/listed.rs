//! The shows that a seller organises or has tickets in, in pages.

use axum::extract::Query;
use futures_util::future::join_all;
use holdfast_api::model::takings::ShowMoneyView;
use holdfast_intake::moment;
use http::Uri;
use serde::Deserialize;

use crate::client::api::query;
use crate::client::error::PageError;
use crate::shop::derived::overview::Overview;
use crate::ui::views::takings::TakingsExt;
use crate::ui::views::{Card, Counts, Show, ShowList, Ticket};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

/// Shows on one page.
const ROWS: &str = "50";
/// A show counts as current for this long after its end, or else its start, in milliseconds.
const CURRENT_MS: u64 = 24 * 3_600_000;
/// Shows that started longer ago than this are not searched for one that still runs.
const LONGEST_MS: u64 = 400 * CURRENT_MS;
/// Pages of 100 tickets from which a cluster without shows derives the list.
const DERIVED_PAGES_MAX: usize = 20;

/// One show of the seller.
pub struct ListedShow {
    pub card: Card,
    /// The seller's own tickets.
    pub counts: Counts,
    /// The page on which they manage it.
    pub path: String,
    /// The seller's takings less refunds. `None` before the first sale, or if they cannot be read.
    pub earned: Option<String>,
}

impl ListedShow {
    async fn read(visit: &Visit, show: &Show) -> ListedShow {
        let takings = visit.api.get(format!("/api{}/takings?consistency=stale", show.path())).uncounted();
        let totals = takings.json::<ShowMoneyView>().await.map(|money| money.totals).unwrap_or_default();
        let earned: Vec<String> = totals.iter().map(TakingsExt::earned).collect();
        let page = if show.is_organised() { "" } else { "/tickets" };
        ListedShow {
            card: Card::of(show),
            counts: show.own.unwrap_or(show.counts),
            path: format!("/sell{}{page}", show.path()),
            earned: (!earned.is_empty()).then(|| earned.join(" and ")),
        }
    }

    fn derived(event: &Overview) -> Option<ListedShow> {
        let card = Card::of_seat(&event.seat, event.price())?;
        Some(ListedShow { path: format!("/sell{}", card.path), card, counts: event.counts, earned: None })
    }
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Position {
    shows: String,
    /// The list starts at the seller's first show, not at the current ones.
    past: bool,
}

#[derive(Default)]
pub struct Listed {
    pub shows: Vec<ListedShow>,
    pub next: Option<String>,
    /// This is not the first page of the current shows.
    pub is_further: bool,
    /// The seller has shows that are over.
    pub has_past: bool,
    /// The list is derived from only some of the seller's tickets.
    pub is_cut: bool,
}

impl Listed {
    pub async fn read(visit: &Visit, uri: &Uri) -> Result<Listed, PageError> {
        let Query(at) = Query::<Position>::try_from_uri(uri).unwrap_or_default();
        let ago = |ms| moment::rfc3339(visit.now_ms().saturating_sub(ms)).filter(|_| !at.past).unwrap_or_default();
        let (from, ends_from) = (ago(LONGEST_MS), ago(CURRENT_MS));
        let asked =
            [("seller", "me"), ("from", &from), ("endsFrom", &ends_from), ("limit", ROWS), ("cursor", &at.shows)];
        let Some(list) = ShowList::read(&visit.api, &asked).await? else { return Listed::derived(visit).await };
        let first = ShowList::read(&visit.api, &[("seller", "me"), ("limit", "1")]).await?;
        let first_ms =
            first.and_then(|first| first.shows.first().and_then(|it| it.ends_at.unwrap_or(it.starts_at).ms()));
        let past = if at.past { "true" } else { "" };
        Ok(Listed {
            shows: join_all(list.shows.iter().map(|show| ListedShow::read(visit, show))).await,
            next: list
                .next
                .map(|cursor| visit.named(&format!("/sell{}", query(&[("past", past), ("shows", &cursor)])))),
            is_further: at.past || !at.shows.is_empty(),
            has_past: !at.past && first_ms.is_some_and(|ms| ms + CURRENT_MS < visit.now_ms()),
            is_cut: false,
        })
    }

    async fn derived(visit: &Visit) -> Result<Listed, PageError> {
        let asked = [("seller", "me"), ("consistency", "stale")];
        let (tickets, is_whole) = visit.api.rows::<Ticket>("/api/tickets", &asked, DERIVED_PAGES_MAX).await?;
        let shows = Overview::all(tickets.iter()).iter().filter_map(ListedShow::derived).collect();
        Ok(Listed { shows, is_cut: !is_whole, ..Listed::default() })
    }
}
