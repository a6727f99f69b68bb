//! The request of a joining node to be admitted.

use std::time::{Duration, Instant};

use holdfast_raft::transport::tls::Tls;
use reqwest::{Method, StatusCode};

use super::views::{Join, Joined};
use crate::failure::{Exit, Failure};
use crate::operator_client::Operators;
use crate::tls;

/// How long a joining node retries before it gives up.
const JOIN_TIMEOUT: Duration = Duration::from_secs(60);
const JOIN_TRY_TIMEOUT: Duration = Duration::from_secs(10);
const JOIN_INTERVAL: Duration = Duration::from_millis(300);

/// Tries each operator address in turn, for a limited time, because the cluster may still be forming.
pub async fn request_join(addresses: &[String], join: &Join, tls: Option<&Tls>) -> Result<Joined, Failure> {
    let operators = Operators::over(tls::client(tls, JOIN_TRY_TIMEOUT)?, addresses);
    let started = Instant::now();
    let mut last = String::new();
    while started.elapsed() < JOIN_TIMEOUT {
        for address in &operators.addresses {
            match operators.exchange(Method::POST, address, "/cluster/join", Some(join)).await {
                Ok((status, body)) if status.is_success() => {
                    return serde_json::from_value(body)
                        .map_err(|error| Failure::unreachable(format!("--join {address}: {error}")));
                }
                Ok((status, body)) => {
                    last = format!("{address}: {}", body["error"].as_str().unwrap_or("refused"));
                    match status {
                        // This build does not know the cluster's version. `super` has the other side.
                        StatusCode::CONFLICT => return Err(Failure::new(Exit::Newer, format!("--join {last}"))),
                        status if status.is_client_error() => {
                            return Err(Failure::new(Exit::Refused, format!("--join {last}")));
                        }
                        _ => {}
                    }
                }
                Err(problem) => last = problem.message.trim_start_matches("--operator ").to_string(),
            }
        }
        tokio::time::sleep(JOIN_INTERVAL).await;
    }
    Err(Failure::unreachable(format!("--join: not admitted within {JOIN_TIMEOUT:?}; last, {last}")))
}
