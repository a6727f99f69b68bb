//! Whether a node's public listener accepts requests.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// True from the time when the cluster knows the node's key until the node is asked to stop. Clones share the value.
#[derive(Debug, Clone, Default)]
pub struct Serving(Arc<AtomicBool>);

impl Serving {
    pub fn set(&self, serves: bool) {
        self.0.store(serves, Ordering::Relaxed);
    }

    pub fn get(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }
}
