//! A bank transfer through its days, with a mail server. The test sets the clock of the node and the service.

use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::cluster::Plan;
use holdfast_cli::testbed::deployment::{Deployment, DeploymentPlan};
use holdfast_cli::testbed::tools;
use serde_json::{Value, json};

use crate::clocks::with_own_clock;
use crate::members::done;
use crate::support::mail::SmtpServer;
use crate::support::people::People;
use crate::support::{TestDir, plan, program, until};

async fn as_seller(people: &People, request: ApiRequest<'_>) -> Value {
    let reply = people.as_seller(request).await;
    assert!(reply.status < 300, "{}", reply.body);
    reply.body
}

/// Returns the path of a show whose buyers have one day to pay.
async fn show_with_transfers(people: &People) -> String {
    let seller = as_seller(people, ApiRequest::get("/api/users/me")).await;
    let rights = format!("/api/operator/users/{}/organiser", seller["id"].as_str().expect("an id"));
    let permit = ApiRequest::put(rights, json!({ "approved": true, "bankTransfers": true }));
    people.as_operator(permit).await.expect(200, "the permission").unwrap();
    let account = json!({ "holder": "Players", "iban": "DE89370400440532013000" });
    as_seller(people, ApiRequest::put("/api/organisers/me/bank-account", account)).await;
    let show = json!({
        "name": "Gala", "venue": "Hall", "timeZone": "UTC", "startsAt": "2099-02-03T19:00", "currency": "EUR",
        "bankTransfer": { "daysToPay": 1 },
    });
    let show = as_seller(people, ApiRequest::post("/api/shows", show)).await;
    let path = format!("/api/shows/{}", show["id"].as_str().expect("an id"));
    let category = json!({ "name": "Floor", "price": 20, "capacity": 40 });
    as_seller(people, ApiRequest::post(format!("{path}/categories"), category)).await;
    as_seller(people, ApiRequest::post(format!("{path}/publish"), json!({}))).await;
    path
}

#[tokio::test(flavor = "multi_thread")]
async fn an_overdue_transfer_gets_a_reminder_and_keeps_its_tickets_for_three_days() {
    let dir = TestDir::new();
    let ((installed, set_clock), smtp) = (with_own_clock(dir.path()), SmtpServer::start(dir.path(), 0, 0).await);
    let deployment = Deployment::start(DeploymentPlan {
        nodes: Plan { program: installed, ..plan(dir.path(), 1) },
        broker: tools::find("nats-server", &program()).expect("the test tools"),
        payments: (0, Vec::new()),
        notifications: (1, ["--smtp", &smtp.url, "--from", "tickets@shop.example"].map(str::to_string).into()),
    });
    let deployment = deployment.await.expect("everything starts");
    let people = People::sign_up(&deployment.cluster).await;
    let show = show_with_transfers(&people).await;
    let order = async |email: &str| {
        let hold = json!({ "quantity": 1, "hold": true, "name": "School", "email": email });
        let held = as_seller(&people, ApiRequest::post(format!("{show}/issue"), hold)).await;
        let id = held["id"].as_str().expect("an id").to_string();
        as_seller(&people, ApiRequest::post(format!("/api/orders/{id}/bank-transfer"), json!({}))).await;
        id
    };
    let status =
        async |id: &str| as_seller(&people, ApiRequest::get(format!("{show}/orders/{id}"))).await["status"].take();
    let emails = |id: &str| {
        let names = smtp.taken().into_iter().flat_map(|(name, times)| vec![name; times as usize]);
        let of_order =
            names.filter_map(|name| Some(name.split_once(&format!(".{id}."))?.0.trim_start_matches('<').to_string()));
        Vec::from_iter(of_order)
    };
    let emailed =
        async |id: &str, template: &str| until(template, async || emails(id).iter().any(|it| it == template)).await;
    let pass = async |ahead: &str| {
        set_clock(ahead);
        until("the clock is accepted", async || {
            done(&deployment.cluster, 0, &["accept-clock"])["accepted"].is_object()
        })
        .await;
    };

    let (paid, unpaid) = (order("paid@school.example").await, order("unpaid@school.example").await);
    emailed(&unpaid, "bank-requested").await;
    pass("+25h").await;
    emailed(&unpaid, "bank-overdue").await;
    emailed(&unpaid, "bank-sale-overdue").await;

    // In the last hour of the grace, an entry ends no order.
    pass("+95h").await;
    let confirmation = json!({ "orderId": paid, "method": "external", "total": 20 });
    as_seller(&people, ApiRequest::post(format!("{show}/issue"), confirmation)).await;
    assert_eq!(status(&unpaid).await, "created");
    emailed(&paid, "confirmed").await;

    pass("+97h").await;
    emailed(&unpaid, "bank-ended").await;
    assert_eq!([status(&paid).await, status(&unpaid).await], ["complete", "cancelled"]);
    assert_eq!(emails(&unpaid), ["bank-ended", "bank-overdue", "bank-requested", "bank-sale-overdue"]);
    assert!(!emails(&paid).contains(&"bank-ended".into()));
}
