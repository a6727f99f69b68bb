//! Keeps the fetched events of each entity in order, while those of different entities run concurrently.

use std::collections::BTreeMap;

use tokio::sync::oneshot::{self, error::TryRecvError};

use crate::broker::Delivery;
use crate::wire::header::CE_SUBJECT;

/// The end of each entity's last turn.
#[derive(Default)]
pub(super) struct Turns(BTreeMap<String, oneshot::Receiver<()>>);

/// An event's place among those of its entity. It ends when it is dropped.
pub(super) struct Turn {
    previous: Option<oneshot::Receiver<()>>,
    _end: oneshot::Sender<()>,
}

impl Turns {
    /// Gives each delivery the next turn of its entity, in stream order.
    pub(super) fn assign(&mut self, mut deliveries: Vec<Delivery>) -> Vec<(Delivery, Turn)> {
        self.0.retain(|_, ended| ended.try_recv() == Err(TryRecvError::Empty));
        deliveries.sort_by_key(|delivery| delivery.seq);
        let with_turn = |delivery: Delivery| {
            let entity = delivery.message.header(CE_SUBJECT).unwrap_or_default().to_string();
            let (end, ended) = oneshot::channel();
            (delivery, Turn { previous: self.0.insert(entity, ended), _end: end })
        };
        deliveries.into_iter().map(with_turn).collect()
    }
}

impl Turn {
    /// Waits until the entity's previous turn has ended.
    pub(super) async fn wait(&mut self) {
        if let Some(previous) = self.previous.take() {
            let _ = previous.await;
        }
    }
}
