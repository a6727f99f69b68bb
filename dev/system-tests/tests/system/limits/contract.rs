//! Schemathesis generates valid and invalid requests from the OpenAPI document, and compares each response with it.

use std::process::Command;

use holdfast_cli::client::{ApiRequest, Client};
use holdfast_cli::testbed::tools;
use serde_json::json;

use crate::support::{TestDir, WAIT, cluster, program, text};

const SEED: &str = "27";
const CHECKS: &str = "not_a_server_error,status_code_conformance,content_type_conformance,\
                      response_headers_conformance,response_schema_conformance";
/// Streams never end. The other operations would end the session, or store generated URLs as webhooks.
const EXCLUDED: &str = "^(GET /api/(tickets|orders|operator/cluster|users/me/waiting-list)(/.id.)?/events\
                        |POST /api/users/signout|DELETE /api/users/me/sessions.*\
                        |(POST|PUT) /api/organisers/me/webhooks.*\
                        |(POST|PUT) /api/operator/(webhooks|users/.id./(ban|roles)).*)$";

#[tokio::test(flavor = "multi_thread")]
async fn generated_requests_get_the_described_responses() {
    let dir = TestDir::new();
    let node = cluster(dir.path(), 1).await;
    let (url, client) = (node.urls().remove(0), Client::new(&node.urls(), WAIT).expect("a client"));
    let operator = client.account("operator@test.example", "long password", 0).await.expect("an account");
    let claim = json!({ "token": node.operator_token().await.expect("the token") });
    let show = json!({"name": "Hamlet", "venue": "Globe", "timeZone": "UTC", "startsAt": "2099-01-01T19:00Z", "currency": "GBP"});
    let ticket = json!({"title": "Seat", "price": 20, "eventName": "Lear", "startsAt": "2099-01-02T19:00:00Z"});
    for (path, body, status) in
        [("/api/users/claim-operator", claim, 200), ("/api/shows", show, 201), ("/api/tickets", ticket, 201)]
    {
        client
            .send(ApiRequest::post(path, body).by(&operator))
            .await
            .expect("a response")
            .expect(status, path)
            .expect(path);
    }

    let schemathesis = tools::find("schemathesis/bin/schemathesis", &program()).expect("the test tools");
    let output = Command::new(schemathesis)
        .args(["run", &format!("{url}/api/openapi.json"), "--header", &format!("Cookie: {}", operator.cookie())])
        .args(["--seed", SEED, "--phases", "examples,fuzzing", "--max-examples", "5", "--no-shrink"])
        .args(["--checks", CHECKS, "--exclude-name-regex", EXCLUDED, "--generation-with-security-parameters", "false"])
        .args(["--generation-database", "none", "--suppress-health-check", "all", "--max-redirects", "0"])
        .args(["--request-timeout", "60", "--warnings", "off", "--no-color"])
        .env("NO_PROXY", "127.0.0.1")
        .current_dir(dir.path())
        .output()
        .expect("schemathesis starts");
    assert!(output.status.success(), "{}{}", text(&output.stdout), text(&output.stderr));
    let current = client.send(ApiRequest::get("/api/operator/users").by(&operator)).await.expect("a response");
    current.expect(200, "the session lasted through the run").expect("still an operator");
}
