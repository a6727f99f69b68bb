//! One type for all handlers.

use std::sync::Arc;

use axum::extract::Request;
use axum::handler::Handler;
use axum::response::Response;
use futures_util::future::BoxFuture;

/// The future of every `async fn` handler. Axum boxes it already.
pub type ResponseFuture = BoxFuture<'static, Response>;

/// A handler whose own type is hidden, so that axum's services and routes are compiled once, and not for each handler.
#[derive(Clone)]
pub struct AnyHandler<S>(Arc<dyn Fn(Request, S) -> ResponseFuture + Send + Sync>);

impl<S> AnyHandler<S> {
    pub fn new<T>(handler: impl Handler<T, S, Future = ResponseFuture>) -> AnyHandler<S> {
        AnyHandler::from_fn(move |request, state| handler.clone().call(request, state))
    }

    pub fn from_fn(handler: impl Fn(Request, S) -> ResponseFuture + Send + Sync + 'static) -> AnyHandler<S> {
        AnyHandler(Arc::new(handler))
    }
}

impl<S: Clone + 'static> Handler<(), S> for AnyHandler<S> {
    type Future = ResponseFuture;

    fn call(self, request: Request, state: S) -> ResponseFuture {
        (self.0)(request, state)
    }
}
