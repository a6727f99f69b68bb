//! The charges of a ledger from which an operator has gone back to this one.

use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::command::{Command, Service};
use holdfast_ledger::id::{Id, OrderId, PaymentId};
use holdfast_services::payments::Settings;
use holdfast_services::payments::provider::{Charge, ChargeStatus, PaymentProvider, ProviderKind};
use holdfast_testkit::clock;
use serde_json::json;
use tokio::time::sleep;

use super::provider::Scripted;
use super::restores::{captured, charge, created, lost_charges};
use super::world::{World, usual};

const WHILE: Duration = Duration::from_secs(5);

/// Returns a provider whose charges are new, and have this name.
fn account(world: &World, name: String) -> Arc<Scripted> {
    let created_s = Some(world.signed(Service::Payments).now_s() + 1);
    Arc::new(Scripted { kind: ProviderKind::StripeTest, ledger: Some(name), created_s, ..Scripted::default() })
}

fn id(lineage: u16, number: u32) -> Id {
    Id::mint(lineage, 1_000_000, number)
}

#[tokio::test(start_paused = true)]
async fn they_are_listed_and_only_an_operator_refunds_them() {
    let world = World::new(usual()).await;
    let (provider, (mut buyer, order)) = (account(&world, world.shop_name()), world.order().await);
    let paid = captured(&provider.bank, order.parse().unwrap(), PaymentId(id(1, 0))).await;
    let open = created(&provider.bank, OrderId(id(1, 1)), PaymentId(id(1, 1))).await;
    let slow = Charge { token: "tok_bank_10000".into(), ..charge(OrderId(id(1, 2)), PaymentId(id(1, 2))) };
    let slow_id = provider.create_intent("slow:1", &slow).await.unwrap();
    provider.authorize("", &slow_id, &slow.token, None).await.unwrap();
    world.start(provider.clone());
    sleep(WHILE).await;
    assert_eq!(lost_charges(&world).await.iter().filter(|it| it["inTransit"] == true).count(), 1);
    sleep(4 * WHILE).await;

    let lost = lost_charges(&world).await;
    assert!(lost.len() == 2 && lost.iter().all(|it| it["status"] == "open" && it["inTransit"] != true), "{lost:?}");
    let standing = |id: &String| provider.bank.known(id).unwrap().standing;
    assert_eq!(
        [&paid, &slow_id, &open].map(standing),
        [ChargeStatus::Captured, ChargeStatus::Captured, ChargeStatus::Created]
    );
    assert_eq!(buyer.order_status(&order).await, "created");

    let path = format!("/api/operator/lost-charges/{paid}/refund");
    assert!(world.operator().await.send("POST", &path, Some(json!({}))).await.status < 300);
    sleep(WHILE).await;
    assert_eq!(standing(&paid), ChargeStatus::Refunded);
}

#[tokio::test(start_paused = true)]
async fn a_restored_ledger_lists_what_the_former_one_has_charged_since_although_ledger_time_is_ahead() {
    let world = World::new(usual()).await;
    world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    world.as_system(Command::RecordReconciled { lineage: 1 }).await;
    let provider = Arc::into_inner(account(&world, world.shop_name())).unwrap();
    let provider = Arc::new(Scripted { created_s: provider.created_s.map(|now_s| now_s - 3_600), ..provider });
    let paid = captured(&provider.bank, OrderId(id(0, 0)), PaymentId(id(0, 0))).await;
    world.start(provider);
    sleep(WHILE).await;
    assert_eq!(lost_charges(&world).await[0]["intentId"], paid);
}

#[tokio::test(start_paused = true)]
async fn those_of_another_shop_are_not_listed() {
    let world = World::new(usual()).await;
    let provider = account(&world, "shop-1".into());
    captured(&provider.bank, OrderId(id(1, 0)), PaymentId(id(1, 0))).await;
    world.start(provider);
    sleep(WHILE).await;
    assert!(lost_charges(&world).await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn the_search_is_hourly_and_sooner_after_an_outage_a_failure_or_a_restore() {
    let world = World::new(usual()).await;
    let provider = account(&world, world.shop_name());
    let (_, link) = world.start_with(provider.clone(), Settings::default());
    let searches_in = async |seconds| {
        clock::advance(Duration::from_secs(seconds)).await;
        sleep(WHILE).await;
        provider.take_count("list")
    };
    assert_eq!([searches_in(0).await, searches_in(3_000).await, searches_in(600).await], [1, 0, 1]);
    link.set_down(true);
    assert_eq!(searches_in(0).await, 0);
    link.set_down(false);
    assert_eq!(searches_in(0).await, 1, "another ledger may have sold meanwhile");
    provider.set_down(true);
    assert_eq!([searches_in(3_600).await, searches_in(30).await], [1, 0]);
    provider.set_down(false);
    assert_eq!(searches_in(30).await, 1);
    world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    assert_eq!([searches_in(0).await, searches_in(60).await], [2, 1], "the reconciliation lists the charges too");
}

#[tokio::test(start_paused = true)]
async fn a_search_ends_at_old_charges_unless_one_may_still_be_paid() {
    // The lineage of three charges, whether they are paid, their age, and the pages that two searches read.
    for (lineage, is_paid, hours, pages) in [
        (0, false, 2, [4, 1]),
        (0, true, 48, [1, 1]),
        (1, false, 2, [4, 4]),
        (1, true, 2, [4, 1]),
        (1, false, 48, [4, 1]),
        (1, true, 2_400, [1, 1]),
    ] {
        let world = World::new(usual()).await;
        let provider = Arc::into_inner(account(&world, world.shop_name())).unwrap();
        let created_s = provider.created_s.map(|now_s| now_s - hours * 3_600);
        let provider = Arc::new(Scripted { created_s, page_rows: Some(1), ..provider });
        for id in (0..3).map(|number| id(lineage, number)) {
            match is_paid {
                true => captured(&provider.bank, OrderId(id), PaymentId(id)).await,
                false => created(&provider.bank, OrderId(id), PaymentId(id)).await,
            };
        }
        let saga = world.saga(provider.clone());
        let searches = async {
            for pages in pages {
                sleep(Duration::from_secs(1)).await;
                assert_eq!(provider.take_count("list"), pages, "{lineage} {is_paid} {hours}");
                tokio::time::advance(Duration::from_secs(3_600)).await;
            }
        };
        saga.run(searches).await;
    }
}
