//! The figures of a show on its organiser's page that the show itself does not have: admissions and money.

use holdfast_api::model::takings::ShowMoneyView;
use serde::Deserialize;

use super::chart::Chart;
use crate::client::api::Api;
use crate::ui::money::Count;
use crate::ui::views::takings::Takings;
use crate::ui::views::{SeatExt, Show};

/// Pages of 100 hours with sales that the chart reads: more than a year of them.
const HOUR_PAGES_MAX: usize = 100;

/// Each figure is left out while it cannot be read, so that the page still leads to the show's forms.
#[derive(Default)]
pub struct SalesStats {
    pub admitted: Option<Count>,
    pub totals: Vec<Takings>,
    pub chart: Option<Chart>,
    /// The chart lacks the latest sales.
    pub is_cut: bool,
}

#[derive(Deserialize)]
struct Door {
    admitted: Count,
}

impl SalesStats {
    pub async fn read(api: &Api, show: &Show) -> SalesStats {
        if show.is_draft() {
            return SalesStats::default();
        }
        let path = format!("/api{}", show.path());
        let door = api.get(format!("{path}/door")).uncounted().json::<Door>().await;
        let money = api.get(format!("{path}/takings")).uncounted().json::<ShowMoneyView>().await;
        let hours = api.rows(&format!("{path}/takings/hours"), &[("consistency", "stale")], HOUR_PAGES_MAX).await;
        let (hours, is_whole) = hours.unwrap_or((Vec::new(), true));
        SalesStats {
            admitted: door.ok().map(|door| door.admitted),
            totals: money.map(|money| money.totals).unwrap_or_default(),
            chart: Chart::of(&hours, &show.as_seat().zone()),
            is_cut: !is_whole,
        }
    }
}
