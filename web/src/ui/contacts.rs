//! The people behind the site: where buyers get help, and the terms of the sale. Operators set both.

use holdfast_api::app::shop::Shop;
use holdfast_intake::email;
use holdfast_language::t;

use crate::client::api::encoded;

/// The addresses that an operator has set.
#[derive(Clone, Default)]
pub struct Contacts {
    /// An email address or the URL of a page.
    help_address: Option<String>,
    terms_url: Option<String>,
    privacy_url: Option<String>,
}

impl Contacts {
    pub fn of(shop: &Shop) -> Contacts {
        Contacts {
            help_address: shop.help_address.clone(),
            terms_url: shop.terms_url.clone(),
            privacy_url: shop.privacy_url.clone(),
        }
    }

    /// Returns the link to a person who helps.
    pub fn help(&self) -> Option<String> {
        let address = self.help_address.as_ref()?;
        Some(match mailbox(address) {
            // Some characters that are valid in a mailbox would end the address in a `mailto:` link.
            Some((local, domain)) => format!("mailto:{}@{domain}", encoded(local)),
            None => address.clone(),
        })
    }

    /// Returns the same link for an order. An email that it opens names the order.
    pub fn help_with(&self, order_number: &str) -> Option<String> {
        let link = self.help()?;
        let is_mail = link.starts_with("mailto:");
        Some(if is_mail {
            format!("{link}?subject={}", encoded(&t!("order-number", number = order_number)))
        } else {
            link
        })
    }

    /// Returns the address of help as people read it; empty if there is none.
    pub fn help_message(&self) -> String {
        let address = self.help_address.as_deref().unwrap_or_default();
        email::shown(address.trim_start_matches("https://"))
    }

    pub fn terms(&self) -> Option<&str> {
        self.terms_url.as_deref()
    }

    pub fn privacy(&self) -> Option<&str> {
        self.privacy_url.as_deref()
    }

    /// Returns the contacts of an organiser who helps at this email address.
    pub fn of_organiser(address: &str) -> Contacts {
        Contacts { help_address: Some(address.into()), ..Contacts::default() }
    }
}

/// Returns the two parts of an email address; `None` for a page.
fn mailbox(address: &str) -> Option<(&str, &str)> {
    if address.starts_with("https://") { None } else { address.rsplit_once('@') }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_email_about_an_order_names_it() {
        let contacts = |address: &str| Contacts { help_address: Some(address.into()), ..Contacts::default() };
        let email = contacts("help+me@tickets.example");
        assert_eq!(email.help().as_deref(), Some("mailto:help%2Bme@tickets.example"));
        assert_eq!(
            email.help_with("00F3K9-4").as_deref(),
            Some("mailto:help%2Bme@tickets.example?subject=Order%2000F3K9-4")
        );
        assert_eq!(email.help_message(), "help+me@tickets.example");
        let page = contacts("https://tickets.example/@help");
        assert_eq!(page.help_with("00F3K9").as_deref(), Some("https://tickets.example/@help"));
        assert_eq!(page.help_message(), "tickets.example/@help");
        assert_eq!(Contacts::default().help_with("00F3K9"), None);
    }
}
