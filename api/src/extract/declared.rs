//! Registers a handler together with its description, its scope and its class for load shedding.

use http::Method;
use utoipa_axum::router::{OpenApiRouter, UtoipaMethodRouter};

use crate::app::App;
use crate::app::route_rules::RouteRules;
pub use crate::app::route_rules::{Load, Need};

/// The method, path and rules of each route.
pub type Declarations = Vec<(Method, String, RouteRules)>;

/// Routes of the API.
#[derive(Default)]
pub struct ApiRoutes {
    handlers: Vec<UtoipaMethodRouter<App>>,
    declared: Declarations,
}

impl ApiRoutes {
    /// Adds one handler, as `routes!(handler)`.
    pub fn route(mut self, handler: UtoipaMethodRouter<App>, need: Need, load: Load) -> ApiRoutes {
        for (path, item) in &handler.1.paths {
            let methods = [
                (Method::GET, &item.get),
                (Method::PUT, &item.put),
                (Method::POST, &item.post),
                (Method::DELETE, &item.delete),
                (Method::PATCH, &item.patch),
            ];
            let present = methods.into_iter().filter(|(_, operation)| operation.is_some());
            self.declared.extend(present.map(|(method, _)| (method, path.clone(), RouteRules::new(need, load))));
        }
        self.handlers.push(handler);
        self
    }

    /// Sets [`RouteRules::is_original`] for the last route.
    pub fn original(mut self) -> ApiRoutes {
        self.last().is_original = true;
        self
    }

    /// Sets [`RouteRules::takes_credentials`] for the last route.
    pub fn takes_credentials(mut self) -> ApiRoutes {
        self.last().takes_credentials = true;
        self
    }

    pub fn merge(mut self, other: ApiRoutes) -> ApiRoutes {
        self.handlers.extend(other.handlers);
        self.declared.extend(other.declared);
        self
    }

    pub fn finish(self) -> (OpenApiRouter<App>, Declarations) {
        (self.handlers.into_iter().fold(OpenApiRouter::new(), OpenApiRouter::routes), self.declared)
    }

    fn last(&mut self) -> &mut RouteRules {
        &mut self.declared.last_mut().expect("a route comes first").2
    }
}
