//! A profile of this node's CPU time, sampled while the caller waits.

use std::time::Duration;

use axum::extract::Query;
use axum::extract::rejection::QueryRejection;
use axum::http::{StatusCode, header};
use axum::response::IntoResponse;
use prost::Message;
use serde::Deserialize;

use super::error_response::ErrorResponse;
use crate::node::pprof::{Profile, SECONDS_MAX};

/// Samples per second. The number is not round, so that the samples do not coincide with timers.
const SAMPLES_PER_S: i32 = 99;
/// Stacks that begin in these libraries are not sampled, because the sampler itself uses them.
const NOT_WALKED: [&str; 4] = ["libc.", "libgcc", "libpthread", "vdso"];

/// The duration of a profile.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProfileQuery {
    #[serde(default = "ten")]
    seconds: u64,
}

fn ten() -> u64 {
    10
}

/// `GET /debug/profile?seconds=N`: returns the CPU profile of the next N seconds, at most 60, in pprof's format. There
/// is one at a time.
pub async fn profile(asked: Result<Query<ProfileQuery>, QueryRejection>) -> Result<impl IntoResponse, ErrorResponse> {
    let bad = |message: String| ErrorResponse(StatusCode::BAD_REQUEST, message);
    let Query(asked) = asked.map_err(|rejection| bad(rejection.body_text()))?;
    if !(1..=SECONDS_MAX).contains(&asked.seconds) {
        return Err(bad(format!("seconds: 1 to {SECONDS_MAX}")));
    }
    let sampler = pprof::ProfilerGuardBuilder::default().frequency(SAMPLES_PER_S).blocklist(&NOT_WALKED);
    let guard = sampler.build().map_err(|error| match error {
        pprof::Error::Running => {
            ErrorResponse(StatusCode::CONFLICT, "a profile is taken here already: wait until it has ended".into())
        }
        error => ErrorResponse(StatusCode::SERVICE_UNAVAILABLE, format!("no profile can be taken here: {error}")),
    })?;
    tokio::time::sleep(Duration::from_secs(asked.seconds)).await;
    // Symbols are resolved from the binary, which takes a while. Their tables are large, and are not kept.
    let shaped = tokio::task::spawn_blocking(move || {
        let profile = guard.report().build().map(|report| Profile::of(&report));
        backtrace::clear_symbol_cache();
        profile
    });
    let failed =
        |error: &dyn std::fmt::Display| ErrorResponse(StatusCode::SERVICE_UNAVAILABLE, format!("the profile: {error}"));
    let profile = shaped.await.map_err(|error| failed(&error))?.map_err(|error| failed(&error))?;
    let headers = [
        (header::CONTENT_TYPE, "application/octet-stream"),
        (header::CONTENT_DISPOSITION, "attachment; filename=\"profile.pb\""),
    ];
    Ok((headers, profile.encode_to_vec()))
}
