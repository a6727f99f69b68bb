//! Reads the visitor's tickets for a page or a file.

use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::held::{Group, Held, read_all};
use crate::ui::next_shows::NextShows;
use crate::ui::visit::Visit;

/// The tickets that the visitor holds.
pub struct Wallet {
    pub groups: Vec<Group>,
    /// `false` if the visitor has older orders than were read.
    pub is_whole: bool,
}

impl Wallet {
    pub async fn read(visit: &Visit) -> Result<Wallet, PageError> {
        let user = &visit.buyer()?.id;
        let (tickets, is_whole) = match read_all(&visit.api, &[], true).await {
            Err(error) if error.is_unavailable() => {
                visit.api.pause();
                read_all(&visit.api, &[], false).await?
            }
            found => found?,
        };
        let groups = Group::all(tickets);
        visit.pages.cache::<NextShows>().note(user, &groups, visit.now_ms());
        Ok(Wallet { groups, is_whole })
    }

    /// Returns the tickets of a show, of an order, or the one ticket that `id` names. An order or a ticket is found
    /// however old it is.
    pub async fn named(&self, visit: &Visit, id: &str) -> Vec<Held> {
        let all = self.groups.iter().flat_map(|group| &group.tickets);
        let found: Vec<Held> = all.filter(|ticket| ticket.is_named_by(id)).cloned().collect();
        if !found.is_empty() || self.is_whole {
            return found;
        }
        if let Ok(tickets) = visit.api.get(format!("/api/orders/{}/tickets", encoded(id))).json().await {
            return tickets;
        }
        visit.api.get(format!("/api/users/me/tickets/{}", encoded(id))).json::<Held>().await.into_iter().collect()
    }
}
