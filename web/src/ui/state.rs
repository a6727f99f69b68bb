//! The state that all handlers of pages share.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, RwLock};

use axum::Router;
use axum::extract::MatchedPath;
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
    /// The pages of sellers and operators, which stay English.
    back_office: Arc<BTreeSet<&'static str>>,
    /// What this node has read for all visitors, by type. So this file need not know the features that cache.
    caches: Arc<RwLock<Extensions>>,
}

impl Pages {
    pub fn new(
        api: Router,
        app: App,
        form_pages: BTreeMap<String, &'static str>,
        back_office: BTreeSet<&'static str>,
    ) -> Pages {
        Pages { api, app, form_pages: Arc::new(form_pages), back_office: Arc::new(back_office), caches: Arc::default() }
    }

    pub fn is_back_office(&self, request: &Extensions) -> bool {
        let page = request.get::<MatchedPath>().and_then(|route| self.form_pages.get(route.as_str()));
        page.is_some_and(|page| self.back_office.contains(page))
    }

    /// Returns this node's cache of type `C`, which is created on first use.
    pub fn cache<C: Default + Send + Sync + 'static>(&self) -> Arc<C> {
        const POISONED: &str = "no panic while the caches are locked";
        let found = self.caches.read().expect(POISONED).get::<Arc<C>>().cloned();
        found.unwrap_or_else(|| self.caches.write().expect(POISONED).get_or_insert_default::<Arc<C>>().clone())
    }
}
