//! The state that all handlers of pages share.

use std::collections::BTreeMap;
use std::sync::{Arc, RwLock};

use axum::Router;
use holdfast_api::App;
use http::Extensions;

/// The state of every page's handler: the API that it is a client of.
#[derive(Clone)]
pub struct Pages {
    /// All routes of the API, as a client outside would see them.
    pub api: Router,
    pub app: App,
    /// The route of the page that each route belongs to.
    pub form_pages: Arc<BTreeMap<String, &'static str>>,
    /// What this node has read for all visitors, by type. So this file need not know the features that cache.
    caches: Arc<RwLock<Extensions>>,
}

impl Pages {
    pub fn new(api: Router, app: App, form_pages: BTreeMap<String, &'static str>) -> Pages {
        Pages { api, app, form_pages: Arc::new(form_pages), caches: Arc::default() }
    }

    /// Returns this node's cache of type `C`, which is created on first use.
    pub fn cache<C: Default + Send + Sync + 'static>(&self) -> Arc<C> {
        const POISONED: &str = "no panic while the caches are locked";
        let found = self.caches.read().expect(POISONED).get::<Arc<C>>().cloned();
        found.unwrap_or_else(|| self.caches.write().expect(POISONED).get_or_insert_default::<Arc<C>>().clone())
    }
}
