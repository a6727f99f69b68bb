//! Statistics from the server: consumer states, and message counts by subject.

use std::collections::BTreeMap;

use async_nats::jetstream::ErrorCode;
use serde::Deserialize;
use serde_json::json;

use super::{ApiResponse, NatsConnection};
use crate::broker::{BrokerError, ConsumerState};

/// The number of consumers that are read: the server lists this many at once.
const CONSUMERS_MAX: usize = 256;

#[derive(Deserialize)]
struct Listed {
    /// `null` if there are none.
    consumers: Option<Vec<Consumer>>,
}

/// The fields of a consumer's state that are shown.
#[derive(Deserialize)]
struct Consumer {
    name: String,
    config: Durable,
    delivered: Position,
    ack_floor: Position,
    num_ack_pending: u64,
    num_redelivered: u64,
    num_pending: u64,
}

#[derive(Deserialize)]
struct Durable {
    durable_name: Option<String>,
}

#[derive(Deserialize)]
struct Position {
    stream_seq: u64,
}

#[derive(Deserialize)]
struct Info {
    state: Subjects,
}

#[derive(Deserialize)]
struct Subjects {
    /// Absent if there are none.
    #[serde(default)]
    subjects: BTreeMap<String, u64>,
}

impl NatsConnection {
    pub(super) async fn durable_consumers(&self, stream: &str) -> Result<Vec<ConsumerState>, BrokerError> {
        let first = json!({ "offset": 0 });
        let listed = match self.api_request::<Listed>(format!("CONSUMER.LIST.{stream}"), Some(&first)).await? {
            ApiResponse::Good(listed) => listed.consumers.unwrap_or_default(),
            ApiResponse::Code(ErrorCode::STREAM_NOT_FOUND, _) => Vec::new(),
            ApiResponse::Code(_, error) => return Err(error),
        };
        let durable = listed.into_iter().filter(|consumer| consumer.config.durable_name.is_some());
        let mut consumers: Vec<ConsumerState> = durable.take(CONSUMERS_MAX).map(Consumer::state).collect();
        consumers.sort_by(|one, other| one.name.cmp(&other.name));
        Ok(consumers)
    }

    pub(super) async fn held_by_subject(
        &self,
        stream: &str,
        filter: &str,
    ) -> Result<BTreeMap<String, u64>, BrokerError> {
        let wanted = json!({ "subjects_filter": filter });
        match self.api_request::<Info>(format!("STREAM.INFO.{stream}"), Some(&wanted)).await? {
            ApiResponse::Good(info) => Ok(info.state.subjects),
            ApiResponse::Code(ErrorCode::STREAM_NOT_FOUND, _) => Ok(BTreeMap::new()),
            ApiResponse::Code(_, error) => Err(error),
        }
    }
}

impl Consumer {
    fn state(self) -> ConsumerState {
        ConsumerState {
            name: self.name,
            pending: self.num_pending,
            ack_pending: self.num_ack_pending,
            redelivered: self.num_redelivered,
            delivered: self.delivered.stream_seq,
            ack_floor: self.ack_floor.stream_seq,
        }
    }
}
