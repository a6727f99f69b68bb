//! The navigation of the back office. A page names its section when it makes its [`Chrome`].

use holdfast_ledger::entities::Permission;

use crate::ui::chrome::Chrome;

pub const EVENTS: &str = "sell";
pub const ORDERS: &str = "sell:orders";
pub const BOX_OFFICE: &str = "sell:box-office";
pub const REPORTS: &str = "sell:reports";
pub const SETTINGS: &str = "sell:settings";
const SECTIONS: [(&str, &str); 5] =
    [(EVENTS, "Events"), (ORDERS, "Orders"), (BOX_OFFICE, "Box office"), (REPORTS, "Reports"), (SETTINGS, "Settings")];

pub struct Tab {
    pub name: &'static str,
    pub path: String,
    pub is_current: bool,
}

impl Chrome {
    /// Returns the pages of a section that the visitor can use.
    fn pages_of(&self, wanted: &str) -> impl Iterator<Item = Tab> {
        let manages = self.manages();
        let has_counter = self.visit.may_here(Permission::Issue);
        let pages = [
            (EVENTS, "Events", "/sell", true),
            (ORDERS, "Find an order", "/sell/orders", has_counter),
            (ORDERS, "Bank transfers", "/sell/bank-transfers", has_counter),
            (ORDERS, "Refund requests", "/refund-requests", manages),
            (BOX_OFFICE, "Sell", "/sell/box-office", has_counter),
            (BOX_OFFICE, "Totals", "/sell/box-office/totals", has_counter),
            (REPORTS, "Sales", "/sell/sales", manages),
            (REPORTS, "Payouts", "/sell/payouts", manages),
            (REPORTS, "Accounts", "/sell/accounts", manages),
            (SETTINGS, "Profile", "/sell/profile", manages),
            (SETTINGS, "Bank account", "/sell/bank-account", manages),
            (SETTINGS, "Staff", "/sell/staff", manages),
            (SETTINGS, "Webhooks", "/sell/webhooks", manages),
            (SETTINGS, "For developers", "/api/docs", manages),
        ];
        let usable = pages.into_iter().filter(move |(section, .., is_usable)| *section == wanted && *is_usable);
        usable.map(|(_, name, path, _)| Tab { name, path: self.visit.named(path), is_current: path == self.path() })
    }

    /// Returns none outside the back office.
    pub fn sections(&self) -> Vec<Tab> {
        let tab =
            |(section, name)| Some(Tab { name, is_current: self.is_here(section), ..self.pages_of(section).next()? });
        SECTIONS.into_iter().filter(|_| self.is_back_office()).filter_map(tab).collect()
    }

    /// Returns the pages of the current section, if this is one of several.
    pub fn section_pages(&self) -> Vec<Tab> {
        let here = SECTIONS.into_iter().filter(|(section, _)| self.is_here(section));
        let pages: Vec<Tab> = here.flat_map(|(section, _)| self.pages_of(section)).collect();
        if pages.len() > 1 && pages.iter().any(|page| page.is_current) { pages } else { Vec::new() }
    }
}
