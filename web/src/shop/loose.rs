//! The first tickets that belong to no show, which the front page lists after the shows.
//!
//! They have no index: the API finds them by scanning. So a node caches them.

use crate::client::api::{Api, query};
use crate::client::error::PageError;
use crate::ui::views::Ticket;

/// Tickets on the front page.
const TICKETS_MAX: usize = 16;
/// Requests for one list. Each scans a bounded number of tickets.
const REQUESTS_MAX: usize = 40;

pub struct LooseTickets {
    pub tickets: Vec<Ticket>,
    /// The cursor from which more may be found.
    pub cursor: Option<String>,
    /// The log index of the first response.
    pub index: Option<u64>,
}

impl LooseTickets {
    pub async fn read(api: Api) -> Result<LooseTickets, PageError> {
        let (mut tickets, mut cursor): (Vec<Ticket>, Option<String>) = (Vec::new(), None);
        let mut index = None;
        for _ in 0..REQUESTS_MAX {
            let (limit, after) = ((TICKETS_MAX - tickets.len()).to_string(), cursor.unwrap_or_default());
            let asked = query(&[("show", "none"), ("limit", &limit), ("cursor", &after)]);
            let response = api.get(format!("/api/tickets{asked}")).uncounted().send().await?;
            tickets.extend(response.json::<Vec<Ticket>>()?);
            cursor = response.next_cursor();
            index = index.or(response.log_index());
            if cursor.is_none() || tickets.len() >= TICKETS_MAX {
                break;
            }
        }
        Ok(LooseTickets { tickets, cursor, index })
    }
}
