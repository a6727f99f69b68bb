//! The holders' pages: their tickets, and passing them on.

pub mod my_tickets;
mod transfers;

use crate::ui::routes::PageRoutes;

pub fn routes() -> PageRoutes {
    my_tickets::routes().merge(transfers::routes())
}
