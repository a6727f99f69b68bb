//! What buyers are still owed, and the shows whose cancellation a restore has undone. The page of payments lists both.

use holdfast_model::refunds::{OwedRefund, SuspendedShow};

use super::desk::ROWS;
use crate::client::api::Api;
use crate::client::error::PageError;

pub struct Owed {
    pub refunds: Vec<OwedRefund>,
    /// The cursor of the next refunds.
    pub next: Option<String>,
    pub suspended: Vec<SuspendedShow<'static>>,
}

impl Owed {
    pub async fn read(api: &Api, cursor: &str) -> Result<Owed, PageError> {
        let paging = crate::client::api::query(&[("limit", ROWS), ("cursor", cursor)]);
        let listed = api.get(format!("/api/operator/refunds-owed{paging}")).send().await?;
        let suspended = api.get(format!("/api/operator/suspended-shows?limit={ROWS}")).json().await?;
        Ok(Owed { refunds: listed.json()?, next: listed.next_cursor(), suspended })
    }
}
