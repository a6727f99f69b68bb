//! The settings of the shop as they apply on this node: its own flags, and the ledger's values for the rest.
//!
//! Every request needs them, so the node keeps a copy, which is at most a second behind its state.

use std::sync::{Arc, RwLock};
use std::time::Duration;

use holdfast_intake::shop::origin_of;
use holdfast_ledger::command::{Actor, Command};
use holdfast_ledger::entities::{ShopSetting, ShopSettings, is_return_url};
use tokio::time::sleep;

use super::card_form::CardForm;
use super::{App, Settings};

pub(super) const REFRESH_INTERVAL: Duration = Duration::from_secs(1);

/// The settings that buyers see.
pub struct Shop {
    /// The URL at which browsers reach this cluster, without a slash at its end. With `https`, cookies are `Secure`.
    pub public_url: String,
    /// `false`: `public_url` is only the node's own address.
    pub(super) has_public_url: bool,
    /// Origins of other sites whose scripts may use the API with the caller's cookie, such as `https://shop.example`.
    pub cors_origins: Vec<String>,
    /// An email address, or the `https://` URL of a page, where buyers reach a person.
    pub help_address: Option<String>,
    pub terms_url: Option<String>,
    pub privacy_url: Option<String>,
    /// The provider's own card form, on the order's page; `None`: the sandbox's cards.
    pub card_form: Option<CardForm>,
    /// The ledger's values.
    stored: ShopSettings,
}

impl Shop {
    fn new(settings: &Settings, stored: ShopSettings) -> Shop {
        let mut applied = stored.clone();
        applied.0.extend(settings.flags.0.clone().into_iter().filter(|(_, flag)| !flag.is_empty()));
        let value = |setting| applied.get(setting);
        Shop {
            public_url: value(ShopSetting::PublicUrl).unwrap_or(&settings.own_url).trim_end_matches('/').into(),
            has_public_url: value(ShopSetting::PublicUrl).is_some(),
            cors_origins: applied.cors_origins(),
            help_address: value(ShopSetting::HelpAddress).map(Into::into),
            terms_url: value(ShopSetting::TermsUrl).map(Into::into),
            privacy_url: value(ShopSetting::PrivacyUrl).map(Into::into),
            card_form: value(ShopSetting::PublishableKey)
                .and_then(|key| CardForm::new(key, &settings.card_script).ok()),
            stored,
        }
    }

    /// Returns whether a payment may send its buyer to this URL: its origin is the shop's own, or an allowed one.
    pub fn allows_return_to(&self, url: &str) -> bool {
        let is_allowed = |origin| self.cors_origins.contains(&origin) || Some(origin) == origin_of(&self.public_url);
        is_return_url(url) && origin_of(url).is_some_and(is_allowed)
    }
}

/// The node's copy of the settings, and the log index at which they were last read.
pub struct CurrentShop(RwLock<(Arc<Shop>, u64)>);

impl CurrentShop {
    pub(super) fn new(settings: &Settings) -> CurrentShop {
        CurrentShop(RwLock::new((Arc::new(Shop::new(settings, ShopSettings::default())), 0)))
    }
}

impl App {
    /// Returns the settings of the shop. It does not read the state, so a query may call it.
    pub fn shop(&self) -> Arc<Shop> {
        self.current_shop.0.read().expect("nothing panics while it holds the settings").0.clone()
    }

    /// Takes the settings from this node's state. A node that is stopping keeps those that it has.
    pub fn refresh_shop(&self) {
        let Ok((stored, index)) = self.node.read_now(|state| Ok((state.shop_settings()?, state.meta().index))) else {
            return;
        };
        let mut current = self.current_shop.0.write().expect("nothing panics while it holds the settings");
        let (shop, read_at) = &mut *current;
        if index >= *read_at && stored != shop.stored {
            *shop = Arc::new(Shop::new(&self.settings, stored));
        }
        *read_at = index.max(*read_at);
    }

    /// Returns the names of this node's flags that differ from the shop's settings.
    pub(crate) fn differing_flags(&self) -> Vec<&'static str> {
        let shop = self.shop();
        let differs =
            |(setting, flag): &(&ShopSetting, &String)| shop.stored.0.get(*setting).is_some_and(|it| it != *flag);
        self.settings.flags.0.iter().filter(differs).map(|(setting, _)| setting.flag()).collect()
    }

    /// Fills the settings that were never set from this node's flags.
    pub async fn fill_shop(self) {
        let mut changes = self.settings.flags.clone();
        changes.0.retain(|setting, value| setting.accepts(value));
        loop {
            let shop = self.shop();
            changes.0.retain(|setting, _| !shop.stored.0.contains_key(setting));
            if changes.0.is_empty() {
                return;
            }
            let command = Command::SetShopSettings { changes: changes.clone(), tagged: Default::default() };
            // Without a quorum, the next round retries.
            let _ = self.propose(Actor::System, None, command).await;
            sleep(REFRESH_INTERVAL).await;
        }
    }
}
