//! Converts finished work to spans of OpenTelemetry's SDK.

use std::time::{Duration, SystemTime};

use holdfast_events::wire::trace::Context;
use opentelemetry::trace::{Link, SpanContext, SpanId, SpanKind, Status, TraceFlags, TraceId, TraceState};
use opentelemetry::{InstrumentationScope, KeyValue};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::resource::EnvResourceDetector;
use opentelemetry_sdk::trace::{SpanData, SpanEvents, SpanLinks};

use super::layer::FinishedWork;

/// The stages of an entry, in their order.
const STAGES: [(&str, &str); 5] = [
    ("queue", "queue_us"),
    ("append", "append_us"),
    ("sync", "sync_us"),
    ("commit", "commit_us"),
    ("apply", "apply_us"),
];

/// The attributes by which operators search for spans, with their fields.
const IDS: [(&str, &str); 2] = [("holdfast.order_id", "order"), ("holdfast.request_id", "request_id")];

/// Describes this process to a collector. `instance` distinguishes it from others of its kind. The variables
/// `OTEL_SERVICE_NAME` and `OTEL_RESOURCE_ATTRIBUTES` take precedence.
pub fn resource(instance: Option<String>) -> Resource {
    let host = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default().trim().to_string();
    let pid = std::process::id();
    let attributes = [
        KeyValue::new("service.instance.id", instance.unwrap_or_else(|| format!("{host}/{pid}"))),
        KeyValue::new("service.version", env!("CARGO_PKG_VERSION")),
        KeyValue::new("process.pid", i64::from(pid)),
        KeyValue::new("host.name", host),
    ];
    let ours = Resource::builder_empty().with_service_name("holdfast").with_attributes(attributes);
    let told = ours.with_detector(Box::new(EnvResourceDetector::new()));
    match std::env::var("OTEL_SERVICE_NAME") {
        Ok(name) if !name.is_empty() => told.with_service_name(name).build(),
        _ => told.build(),
    }
}

/// Returns the spans of finished work, or none if its trace is unknown. `entry` returns the root of an entry's trace.
pub fn spans(happened: &FinishedWork, entry: impl Fn(u64) -> Option<Context>) -> Vec<SpanData> {
    let mut spans = match happened.text("span") {
        "entry" => entry(happened.number("index")).map(|root| of_entry(happened, root)).unwrap_or_default(),
        "http" => vec![of_request(happened, entry)],
        "consume" => of_event(happened).into_iter().collect(),
        "provider" => vec![of_provider_call(happened)],
        _ => Vec::new(),
    };
    for (attribute, field) in IDS.into_iter().filter(|(_, field)| !happened.text(field).is_empty()) {
        let id = KeyValue::new(attribute, happened.text(field).to_string());
        spans.iter_mut().for_each(|span| span.attributes.push(id.clone()));
    }
    spans
}

fn of_entry(happened: &FinishedWork, root: Context) -> Vec<SpanData> {
    let total = micros(happened, "total_us");
    let begun = happened.at - total;
    let entry = Span { context: root, parent: None, kind: SpanKind::Internal, begun, took: total };
    let attributes = vec![
        number("holdfast.log_index", happened.number("index")),
        number("holdfast.commands", happened.number("commands")),
    ];
    let mut spans = vec![entry.named("log entry", attributes)];
    let mut at = begun;
    for (name, field) in STAGES {
        let took = micros(happened, field);
        let stage = Span { context: new_in(root), parent: Some(root), kind: SpanKind::Internal, begun: at, took };
        spans.push(stage.named(name, Vec::new()));
        at += took;
    }
    spans
}

/// Returns the span of a request: in the trace of the entry that decided it, else in its caller's trace, else in a new
/// one.
fn of_request(happened: &FinishedWork, entry: impl Fn(u64) -> Option<Context>) -> SpanData {
    let caller = Context::parse(happened.text("traceparent"));
    let root = happened.numbers.get("index").and_then(|index| entry(*index));
    let parent = root.or(caller);
    let context = parent.map_or_else(new_trace, new_in);
    let took = micros(happened, "duration_us");
    let (method, route) = (happened.text("method"), happened.text("route"));
    let attributes = vec![
        KeyValue::new("http.request.method", method.to_string()),
        KeyValue::new("http.route", route.to_string()),
        number("http.response.status_code", happened.number("status")),
    ];
    let request = Span { context, parent, kind: SpanKind::Server, begun: happened.at - took, took };
    let mut span = request.named(&format!("{method} {route}"), attributes);
    let others = caller.filter(|caller| Some(*caller) != parent);
    span.links.links.extend(others.map(|caller| Link::with_context(context_of(caller))));
    if happened.number("status") >= 500 {
        span.status = Status::error("");
    }
    span
}

fn of_event(happened: &FinishedWork) -> Option<SpanData> {
    let parent = Context::parse(happened.text("traceparent"))?;
    let took = micros(happened, "duration_us");
    let (consumer, event) = (happened.text("consumer"), happened.text("event"));
    let attributes = vec![
        KeyValue::new("messaging.system", "nats"),
        KeyValue::new("messaging.consumer.group.name", consumer.to_string()),
        KeyValue::new("messaging.destination.name", event.to_string()),
    ];
    let (context, begun) = (new_in(parent), happened.at - took);
    let span = Span { context, parent: Some(parent), kind: SpanKind::Consumer, begun, took };
    Some(span.named(&format!("{consumer} {event}"), attributes))
}

/// Returns the span of a call to the payment provider. No log entry carries it, so it has its own trace.
fn of_provider_call(happened: &FinishedWork) -> SpanData {
    let took = micros(happened, "duration_us");
    let status = happened.numbers.get("status").copied();
    let mut attributes = vec![number("holdfast.rate_limit_wait_us", happened.number("waited_us"))];
    attributes.extend(status.map(|status| number("http.response.status_code", status)));
    let call = Span { context: new_trace(), parent: None, kind: SpanKind::Client, begun: happened.at - took, took };
    let mut span = call.named(&format!("provider {}", happened.text("endpoint").to_lowercase()), attributes);
    if status.is_none_or(|status| status >= 500) {
        span.status = Status::error("");
    }
    span
}

fn micros(happened: &FinishedWork, name: &str) -> Duration {
    Duration::from_micros(happened.number(name))
}

fn number(name: &'static str, value: u64) -> KeyValue {
    KeyValue::new(name, i64::try_from(value).unwrap_or(i64::MAX))
}

fn new_trace() -> Context {
    Context { trace_id: rand::random::<u128>().max(1), span_id: rand::random::<u64>().max(1) }
}

/// Returns a new span in the trace of another.
fn new_in(other: Context) -> Context {
    Context { span_id: rand::random::<u64>().max(1), ..other }
}

fn context_of(context: Context) -> SpanContext {
    let (trace, span) = (TraceId::from(context.trace_id), SpanId::from(context.span_id));
    SpanContext::new(trace, span, TraceFlags::SAMPLED, false, TraceState::NONE)
}

struct Span {
    context: Context,
    parent: Option<Context>,
    kind: SpanKind,
    begun: SystemTime,
    took: Duration,
}

impl Span {
    fn named(self, name: &str, attributes: Vec<KeyValue>) -> SpanData {
        SpanData {
            span_context: context_of(self.context),
            parent_span_id: self.parent.map_or(SpanId::INVALID, |parent| SpanId::from(parent.span_id)),
            // A stage and its entry are in this process. The cause of a request or an event was elsewhere.
            parent_span_is_remote: self.parent.is_some() && self.kind != SpanKind::Internal,
            span_kind: self.kind,
            name: name.to_string().into(),
            start_time: self.begun,
            end_time: self.begun + self.took,
            attributes,
            dropped_attributes_count: 0,
            events: SpanEvents::default(),
            links: SpanLinks::default(),
            status: Status::Unset,
            instrumentation_scope: InstrumentationScope::builder("holdfast").build(),
        }
    }
}
