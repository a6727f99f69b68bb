//! The organiser's page on one machine, from the Debian package to a paid ticket with its receipt. `first_sale.sh` has
//! the steps that the page takes in a browser.

use super::hosting::{Hosting, read};
use super::inside;
use crate::operating::blocks;

const MACHINE: &str = "shop";

/// The commands of the page.
pub struct FirstSale {
    /// The page's settings, followed by those for the test doubles.
    pub settings: String,
    pub install: String,
    /// The commands from the installed programs to the open shop.
    pub open: String,
    pub checks: String,
    upgrade: String,
}

impl FirstSale {
    pub fn read(hosting: &Hosting) -> FirstSale {
        let blocks = blocks(&read("../../docs/selling/FIRST-SALE.md"));
        let [settings, install, open @ .., checks, upgrade] = blocks.as_slice() else { panic!("too few commands") };
        FirstSale {
            settings: format!("{settings}{}", hosting.settings()),
            install: install.clone(),
            open: open.concat(),
            checks: checks.clone(),
            upgrade: upgrade.clone(),
        }
    }

    /// Returns the commands from an empty machine to a paid ticket.
    pub fn up_to_a_sale(&self) -> String {
        format!("{}{}{}sell_a_ticket\n", self.settings, self.install, self.open)
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_organisers_page_leads_to_a_paid_ticket() {
    let test = "namespaces::first_sale::the_organisers_page_leads_to_a_paid_ticket";
    let Some(directory) = inside::directory(test) else { return };
    let Some(mut hosting) = Hosting::start(directory).await else { return };
    let address = hosting.add_machine(MACHINE);
    hosting.add_record(address);
    let page = FirstSale::read(&hosting);
    let FirstSale { checks, upgrade, .. } = &page;
    hosting.run(MACHINE, &format!("{}{checks}before_upgrade\n{upgrade}after_upgrade", page.up_to_a_sale()));
    assert_eq!(hosting.provider.charges().await.len(), 1);
}
