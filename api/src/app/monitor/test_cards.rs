//! Finds out whether the sandbox's test cards buy tickets in a shop whose tickets are real.

use holdfast_ledger::command::Service;
use holdfast_ledger::entities::Provider;
use holdfast_ledger::query::{self, Cursor};
use tokio::time::Instant;

use crate::app::observations::REPORT_TTL;
use crate::app::{App, Ledger};

/// The search for an order from another system, which shows that the shop is real. Each check reads one page.
pub(super) struct TestCards {
    began: Instant,
    cursor: Option<Cursor>,
    is_real_shop: bool,
}

impl TestCards {
    pub fn new() -> TestCards {
        TestCards { began: Instant::now(), cursor: None, is_real_shop: false }
    }

    /// Returns the problem's message, if there is one.
    pub fn check(&mut self, app: &App) -> Option<String> {
        let remedy = self.remedy(app)?;
        if !self.is_real_shop {
            let page = app.node.read_now(|state| query::external_sales(state, self.cursor.as_ref())).ok()?;
            self.is_real_shop = !page.rows.is_empty();
            self.cursor = page.next;
        }
        self.is_real_shop.then(|| {
            format!(
                "Anybody can get real tickets with a test card at node {}: the shop has orders from another system, \
                 but its payments go to the sandbox. {remedy} Then refund the orders that were paid by card. To keep \
                 the sandbox, pass --payments beside.",
                app.node.status().node_id
            )
        })
    }

    /// Returns how to turn the sandbox off, if it takes this node's payments without the operator's choice.
    fn remedy(&self, app: &App) -> Option<&'static str> {
        if !app.settings.takes_payments || app.settings.is_sandbox_chosen {
            return None;
        }
        let deployment = app.node.read_now(Ledger::deployment).ok().filter(|it| it.provider == Provider::Sandbox)?;
        if !deployment.payments_elsewhere {
            return Some("Restart the node with --payments none, or set up Stripe.");
        }
        // A node counts its own start as a call.
        let has_service = app.node.silence_of(Service::Payments) < REPORT_TTL.min(self.began.elapsed() / 2);
        has_service.then_some("Restart the node with --payments none, or give holdfast payments --provider stripe.")
    }
}
