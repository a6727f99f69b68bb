//! Tests of traces: they lead from the request through the log entry and the broker to the services.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use axum::Router;
use axum::body::Bytes;
use axum::routing::post;
use holdfast_api::server;
use holdfast_cli::client::{ApiRequest, Client};
use holdfast_cli::testbed::deployment::{Deployment, DeploymentPlan};
use holdfast_cli::testbed::tools;
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::common::v1::any_value;
use opentelemetry_proto::tonic::trace::v1::Span;
use prost::Message;
use serde_json::json;
use tokio::net::TcpListener;

use crate::support::{TIMEOUT, TestDir, WAIT, holdfast, plan, program};

/// A collector that accepts everything at `/v1/traces`.
#[derive(Clone, Default)]
struct Collector {
    spans: Arc<Mutex<Vec<Span>>>,
    /// The attributes with which the senders describe themselves, as `name=value`.
    resources: Arc<Mutex<BTreeSet<String>>>,
}

impl Collector {
    async fn start() -> (Collector, String) {
        let collector = Collector::default();
        let kept = collector.clone();
        let take = move |body: Bytes| {
            let request = ExportTraceServiceRequest::decode(body).expect("the protocol");
            for attribute in
                request.resource_spans.iter().filter_map(|spans| spans.resource.as_ref()).flat_map(|of| &of.attributes)
            {
                let value = attribute.value.as_ref().and_then(|value| value.value.clone());
                if let Some(any_value::Value::StringValue(value)) = value {
                    kept.resources.lock().expect("no panic").insert(format!("{}={value}", attribute.key));
                }
            }
            let resources = request.resource_spans.into_iter();
            let spans = resources.flat_map(|resource| resource.scope_spans).flat_map(|scope| scope.spans);
            kept.spans.lock().expect("no panic").extend(spans);
            async {}
        };
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let url = format!("http://{}", listener.local_addr().expect("its address"));
        let routes = Router::new().route("/v1/traces", post(take));
        tokio::spawn(server::serve(listener, routes, std::future::pending()));
        (collector, url)
    }

    /// Returns the spans of the trace that has all of these names, once there is one.
    async fn trace(&self, names: &[&str]) -> Vec<Span> {
        let started = Instant::now();
        loop {
            let spans = self.spans.lock().expect("no panic").clone();
            let traces: BTreeSet<&[u8]> = spans.iter().map(|span| span.trace_id.as_slice()).collect();
            for trace in traces {
                let own: Vec<Span> = spans.iter().filter(|span| span.trace_id == trace).cloned().collect();
                if names.iter().all(|name| own.iter().any(|span| span.name == *name)) {
                    return own;
                }
            }
            let known: BTreeSet<&str> = spans.iter().map(|span| span.name.as_str()).collect();
            assert!(started.elapsed() < WAIT, "no trace has {names:?}: {known:?}");
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_orders_id_finds_a_purchase_from_the_request_to_the_services() {
    let dir = TestDir::new();
    let (collector, url) = Collector::start().await;
    let otlp = vec!["--otlp".to_string(), url];
    let mut nodes = plan(dir.path(), 3);
    nodes.flags.extend(otlp.clone());
    let outbox = ["--outbox".to_string(), dir.path().join("mail").display().to_string()];
    let deployment = DeploymentPlan {
        nodes,
        broker: tools::find("nats-server", &program()).expect("the test tools"),
        payments: (1, otlp.clone()),
        notifications: (1, [otlp, outbox.to_vec()].concat()),
    };
    let mut deployment = Deployment::start(deployment).await.expect("everything starts");
    let client = Client::new(&deployment.cluster.urls(), TIMEOUT).expect("a client");
    let seller = client.account("seller@test.example", "password", 0).await.expect("an account");
    let buyer = client.account("buyer@test.example", "password", 1).await.expect("an account");
    let ticket = ApiRequest::post("/api/tickets", json!({ "title": "Traced", "price": "20.00" })).by(&seller);
    let ticket = client.send(ticket).await.expect("a response").expect(201, "a ticket").expect("a ticket");
    // The request goes to a node that does not lead, so two processes measure the request and its entry.
    let leader = deployment.cluster.wait_for_leader().await.expect("a leader");
    let order =
        ApiRequest::post("/api/orders", json!({ "ticketId": ticket["id"] })).by(&buyer).at(leader + 1).key("traced");
    let order = client.send(order).await.expect("a response").expect(201, "an order").expect("an order");
    let pay = json!({ "orderId": order["id"], "token": "tok_visa" });
    let paid = client.send(ApiRequest::post("/api/payments", pay).by(&buyer).at(leader + 1)).await.expect("a response");
    assert!(matches!(paid.status, 201 | 202), "{}", paid.body);

    let stages = ["log entry", "queue", "append", "sync", "commit", "apply"];
    let placed = collector.trace(&[&stages[..], &["POST /api/orders", "notifications order:created"]].concat()).await;
    let root = placed.iter().find(|span| span.name == "log entry").expect("the root");
    assert!(root.parent_span_id.is_empty());
    let others = placed.iter().filter(|span| span.name != "log entry");
    for span in others {
        assert_eq!(span.parent_span_id, root.span_id, "{span:?}");
    }
    // The response to a payment waits for its outcome, which is in a later entry than the request to the provider.
    collector.trace(&["log entry", "POST /api/payments"]).await;
    let asked = collector.trace(&["log entry", "payments payment:requested"]).await;
    assert!(asked.iter().all(|span| span.start_time_unix_nano <= span.end_time_unix_nano));

    let attribute =
        |span: &Span, key: &str| match span.attributes.iter().find(|it| it.key == key)?.value.clone()?.value? {
            any_value::Value::StringValue(value) => Some(value),
            _ => None,
        };
    for name in ["POST /api/orders", "POST /api/payments", "payments payment:requested"] {
        let trace = collector.trace(&[name]).await;
        let span = trace.iter().find(|span| span.name == name).expect("the span");
        assert_eq!(attribute(span, "holdfast.order_id").as_deref(), order["id"].as_str(), "{name}");
        assert_eq!(attribute(span, "holdfast.request_id").is_some(), name.starts_with("POST"), "{name}");
    }
    deployment.stop();
}

#[tokio::test(flavor = "multi_thread")]
async fn traces_name_their_node_and_follow_the_usual_variables() {
    let dir = TestDir::new();
    let (collector, url) = Collector::start().await;
    let port = holdfast_measure::ports::free_port().and_then(|listener| listener.local_addr()).expect("a port").port();
    let http = format!("127.0.0.1:{port}");
    let mut node = tokio::process::Command::new(program());
    node.args(["dev", "--http", &http, "--data"]).arg(dir.path()).kill_on_drop(true);
    node.env("OTEL_EXPORTER_OTLP_ENDPOINT", url).env("OTEL_SERVICE_NAME", "tickets");
    let _node =
        node.env("OTEL_RESOURCE_ATTRIBUTES", "deployment.environment=test").spawn().expect("the program starts");
    let started = Instant::now();
    let output = loop {
        // Each check is a request, and so a span.
        let _ = tokio::task::spawn_blocking({
            let http = http.clone();
            move || holdfast(&["health", "--http", &http])
        })
        .await;
        let output = collector.resources.lock().expect("no panic").clone();
        let names_node = |text: &String| text.starts_with("service.instance.id=") && text.ends_with("/1");
        if output.iter().any(names_node) {
            break output;
        }
        assert!(started.elapsed() < WAIT, "no node is named: {output:?}");
        tokio::time::sleep(Duration::from_millis(200)).await;
    };
    for wanted in ["service.name=tickets", "deployment.environment=test"] {
        assert!(output.contains(wanted), "{output:?}");
    }
}
