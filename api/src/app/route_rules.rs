//! What each route declares about itself. The middleware finds it by the route that the router has matched.

use std::collections::BTreeMap;
use std::sync::RwLock;

use axum::extract::MatchedPath;
use http::Method;
use http::request::Parts;

use super::arrivals::Arrival;

const POISONED: &str = "nothing panics while it holds the routes";

/// The scope that a request needs, if it is sent with an API key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Need {
    /// Any key may send it.
    Nothing,
    /// The scope `read`.
    Read,
    /// The scopes `read` and `buy`: the response contains codes that are valid at the door.
    DoorCodes,
    /// The scope `sell`.
    Sell,
    /// The scope `sell` or `read`. Only `sell` gets presale codes and buyers' addresses.
    SellOrRead,
    /// The scope `buy`.
    Buy,
    /// The scope `buy` for an order of the key's user, or `sell` for one of their box office. The handler checks which.
    BuyOrSell,
    /// No API key may send it: it needs a session or a service token.
    SignIn,
}

/// A route's class for load shedding: a kind of [`Arrival`], or none.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Load {
    Stream,
    Look,
    Begin,
    /// It starts no new work, and always passes.
    Exempt,
}

/// The declaration of one method of one route.
#[derive(Debug, Clone, Copy)]
pub struct RouteRules {
    pub need: Need,
    pub load: Load,
    /// It returns `not_owner` with 401, as the original application did. Other routes return 403.
    pub is_original: bool,
    /// It checks a password, sends an email or creates a user, and so has a lower rate limit.
    pub takes_credentials: bool,
    /// It can confirm or release a hold. So its handler applies an approved organiser's rate limits, as an `Overdraft`.
    pub ends_holds: bool,
    /// Scripts of all sites may read its response, which is the same for everybody and mostly cached. The middleware
    /// neither looks up a session nor counts the request, so the handler must count what it reads.
    pub is_for_all_sites: bool,
}

impl RouteRules {
    pub fn new(need: Need, load: Load) -> RouteRules {
        RouteRules {
            need,
            load,
            is_original: false,
            takes_credentials: false,
            ends_holds: false,
            is_for_all_sites: false,
        }
    }

    pub fn arrival(self) -> Option<Arrival> {
        match self.load {
            Load::Stream => Some(Arrival::Stream),
            Load::Look => Some(Arrival::Look),
            Load::Begin => Some(Arrival::Begin),
            Load::Exempt => None,
        }
    }
}

/// The rules of all routes that this node serves.
#[derive(Default)]
pub struct RouteTable(RwLock<BTreeMap<String, Vec<(Method, RouteRules)>>>);

impl RouteTable {
    pub fn declare(&self, method: Method, route: &str, rules: RouteRules) {
        self.0.write().expect(POISONED).entry(route.into()).or_default().push((method, rules));
    }

    /// Returns the method and the path of each route.
    pub fn all(&self) -> Vec<(Method, String)> {
        let routes = self.0.read().expect(POISONED);
        routes.iter().flat_map(|(route, all)| all.iter().map(|(method, _)| (method.clone(), route.clone()))).collect()
    }

    /// Returns the rules of a request's route. Static files and unknown routes accept no key, and are never shed.
    pub fn of(&self, parts: &Parts) -> RouteRules {
        let method = if parts.method == Method::HEAD { &Method::GET } else { &parts.method };
        let routes = self.0.read().expect(POISONED);
        let methods = parts.extensions.get::<MatchedPath>().and_then(|route| routes.get(route.as_str()));
        let found = methods.into_iter().flatten().find(|(declared, _)| declared == method);
        found.map_or(RouteRules::new(Need::SignIn, Load::Exempt), |(_, rules)| *rules)
    }
}
