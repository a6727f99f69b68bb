//! What the service shows to an operator's monitoring.

use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::command::{Command, RefundPart, Service};
use holdfast_ledger::entities::BALANCE_INSUFFICIENT;
use holdfast_ledger::id::{OrderId, PaymentId};
use holdfast_services::payments::Settings;
use holdfast_services::payments::provider::ProviderError;
use holdfast_services::payments::reconcile::reconcile;
use metrics_exporter_prometheus::PrometheusBuilder;
use tokio::time::sleep;

use super::late_money::late_payment;
use super::provider::Scripted;
use super::restores::{captured, lost_id};
use super::world::{World, usual};

const WHILE: Duration = Duration::from_secs(5);

#[tokio::test(start_paused = true)]
async fn the_metrics_count_steps_unknown_tokens_held_refunds_and_lost_charges() {
    let recorder = PrometheusBuilder::new().build_recorder();
    let _recording = metrics::set_default_local_recorder(&recorder);
    let shown = async || {
        sleep(WHILE).await;
        let page = recorder.handle().render();
        let captures = r#"steps_total{step="capture",outcome="recorded"}"#;
        [captures, "unknown_tokens_total", "refunds_held", "lost_charges"].map(|name| {
            page.lines().find_map(|line| line.strip_prefix(&format!("holdfast_payments_{name} "))?.parse::<u32>().ok())
        })
    };
    let (world, provider) = (World::new(usual()).await, Arc::new(Scripted::default()));
    provider.refunds(Err(ProviderError::Refused(BALANCE_INSUFFICIENT.into())));
    world.start_with(provider.clone(), Settings::default());
    assert_eq!(shown().await[..3], [Some(0); 3], "a first fault has to be an increase");

    let (_, order, _) = world.paid_with("tok_visa").await;
    world.paid_with("tok_chargeDeclined").await;
    world.paid_with("tok_unknown").await;
    assert_eq!(shown().await[..3], [1, 1, 0].map(Some));

    late_payment(&world, &provider.bank).await;
    assert_eq!(shown().await[2..], [1, 0].map(Some), "late money on its way back is routine");
    let part = RefundPart::Amount("5".parse().unwrap());
    world.as_system(Command::RefundLines { order: order.parse().unwrap(), part }).await;
    captured(&provider.bank, OrderId(lost_id()), PaymentId(lost_id())).await;
    world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    assert_eq!(shown().await[3], Some(1));
    assert_eq!(reconcile(&world.signed(Service::Payments), &*provider).await.unwrap().money.refunds_held, 2);
}

#[tokio::test(start_paused = true)]
async fn the_service_knows_whether_the_cluster_responds_and_retries_at_its_usual_pace() {
    let world = World::new(usual()).await;
    let (saga, link) = world.start_with(Arc::new(Scripted::default()), Settings::default());
    for is_down in [false, true, false] {
        link.set_down(is_down);
        sleep(WHILE).await;
        assert_eq!(saga.is_cluster_reachable(), !is_down);
        assert_eq!(link.take_count("/lost-charges"), 0, "the shop has none");
        assert!(link.take_count("/") <= 15, "a sweep and a heartbeat each second, and the deployment every other");
    }
}
