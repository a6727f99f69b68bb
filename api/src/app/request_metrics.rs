//! The metrics of requests. A metric is looked up by its name and labels once, and its handle is kept.

use std::collections::HashMap;
use std::sync::RwLock;
use std::time::Duration;

use foldhash::fast::RandomState;
use metrics::{Counter, Histogram};

/// The handles of all routes. Routes, methods and statuses are few, so the handles are too.
///
/// The recorder must be installed before the first request, because a handle belongs to the recorder that made it.
#[derive(Default)]
pub struct RequestMetrics(RwLock<HashMap<String, RouteHandles, RandomState>>);

/// The handles of one route, by method and status.
type RouteHandles = HashMap<(&'static str, u16), Handles, RandomState>;

struct Handles {
    seconds: Histogram,
    requests: Counter,
}

impl Handles {
    fn new(method: &'static str, route: &str, status: u16) -> Handles {
        let (route, status) = (route.to_string(), status.to_string());
        Handles {
            seconds: metrics::histogram!("holdfast_http_request_seconds", "route" => route.clone()),
            requests: metrics::counter!(
                "holdfast_http_requests_total", "method" => method, "route" => route, "status" => status
            ),
        }
    }

    fn count(&self, taken: Duration) {
        self.seconds.record(taken.as_secs_f64());
        self.requests.increment(1);
    }
}

impl RequestMetrics {
    /// Initialises a route's failure counters to 0, so that an alert sees the first failure as an increase.
    pub fn begin(method: &'static str, route: &str) {
        for status in ["500", "503"] {
            metrics::counter!(
                "holdfast_http_requests_total", "method" => method, "route" => route.to_string(), "status" => status
            )
            .increment(0);
        }
    }

    /// Counts a completed request. `route` is a pattern, because the number of paths is unbounded.
    pub fn count(&self, method: &'static str, route: &str, status: u16, taken: Duration) {
        let routes = self.0.read().expect("no panic while the handles are held");
        if let Some(handles) = routes.get(route).and_then(|of_route| of_route.get(&(method, status))) {
            handles.count(taken);
            return;
        }
        drop(routes);
        let handles = Handles::new(method, route, status);
        handles.count(taken);
        let mut routes = self.0.write().expect("no panic while the handles are held");
        routes.entry(route.to_string()).or_default().insert((method, status), handles);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_handle_is_made_once_for_each_kind_of_answer() {
        let metrics = RequestMetrics::default();
        for (method, status) in [("GET", 200), ("GET", 200), ("GET", 404), ("POST", 200)] {
            metrics.count(method, "/api/tickets", status, Duration::from_millis(1));
        }
        metrics.count("GET", "/livez", 200, Duration::from_millis(1));
        let routes = metrics.0.read().unwrap();
        assert_eq!((routes.len(), routes["/api/tickets"].len()), (2, 3));
    }
}
