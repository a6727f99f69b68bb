//! A shared pointer for state that many futures hold.

use std::borrow::Borrow;
use std::sync::Arc;

/// An `Arc<T>` that hides the fields of `T` from the compiler.
///
/// To prove a future `Send`, the compiler walks every type that the future holds, and does so again for each handler.
/// A trait object ends that walk. An access costs one indirect call.
pub struct OpaqueArc<T>(Arc<dyn Borrow<T> + Send + Sync>);

impl<T: Send + Sync + 'static> OpaqueArc<T> {
    pub fn new(value: T) -> OpaqueArc<T> {
        OpaqueArc(Arc::new(value))
    }
}

impl<T> Clone for OpaqueArc<T> {
    fn clone(&self) -> OpaqueArc<T> {
        OpaqueArc(Arc::clone(&self.0))
    }
}

impl<T> std::ops::Deref for OpaqueArc<T> {
    type Target = T;

    fn deref(&self) -> &T {
        (*self.0).borrow()
    }
}
