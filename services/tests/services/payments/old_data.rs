//! Payments that a cluster below the served version has left half done, and the service's response to such a cluster.

use std::sync::Arc;

use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::command::{Actor, Command, NewTicket, Seen, Service, Submitted, Wanted};
use holdfast_ledger::entities::{self, SignedIn};
use holdfast_ledger::id::{OrderId, PaymentId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::version::{SERVED_MIN, Version};
use holdfast_raft::disk::SimDisk;
use holdfast_raft::node::{Options, Start};
use holdfast_services::payments::PaymentProgress;
use holdfast_services::payments::provider::{ChargeStatus, Dispute, ProviderError};
use holdfast_services::payments::reconcile::reconcile;
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_testkit::{node, read_until};
use serde_json::Value;

use super::provider::Scripted;
use super::restores::{captured, lost_charges, lost_id};
use super::world::{World, key, usual};

/// A payment of 20 dollars that has begun at an older version. No service runs.
struct Old {
    world: World,
    disk: Arc<SimDisk>,
    bank: Arc<Sandbox>,
    order: OrderId,
    payment: PaymentId,
}

impl Old {
    /// Sends commands, because the routes serve no such version.
    async fn begun_at(version: Version) -> Old {
        let disk = Arc::new(SimDisk::new(1));
        let world = World::with_options(usual(), Options { disk: disk.clone(), ..node::options(version) }).await;
        let propose = async |actor, command| {
            let response = world.node.propose(Submitted { actor, idempotency: None, command }).await;
            response.unwrap().outcome.settled.unwrap()
        };
        let person = async |email: &str| {
            let sign_up = Command::SignUp { email: email.into(), password_hash: "hash".into(), agent: String::new() };
            let Reply::SignedIn { user, session, epoch } = propose(Actor::Anonymous, sign_up).await else { panic!() };
            Actor::User(SignedIn { user, session, epoch })
        };
        let (seller, buyer) = (person("seller@example.org").await, person("buyer@example.org").await);
        let listing = Command::CreateTicket(NewTicket {
            title: "Cup final".into(),
            price: "20".parse().unwrap(),
            currency: Currency::USD,
            external_id: None,
            details: Default::default(),
        });
        let Reply::Ticket { ticket, .. } = propose(seller, listing).await else { panic!() };
        let ordering = Command::PlaceOrder { tickets: vec![Wanted { ticket, seen: Seen::Nothing }] };
        let Reply::Order { order, .. } = propose(buyer.clone(), ordering).await else { panic!() };
        let paying = Command::BeginPayment { order, token: "tok_visa".into() };
        let Reply::Payment { payment, .. } = propose(buyer, paying).await else { panic!() };
        Old { world, disk, bank: Arc::default(), order, payment }
    }

    /// Captures the payment, requests the refund of the whole order, and returns the charge.
    async fn request_refund(&self) -> String {
        let Old { world, bank, order, payment, .. } = self;
        let (order, payment) = (*order, *payment);
        let charge = captured(bank, order, payment).await;
        let fence = world.node.read_now(|state| query::payment(state, payment)).unwrap().unwrap().fence;
        world.as_system(Command::RecordIntent { payment, intent_id: charge.clone() }).await;
        world.as_system(Command::RecordAuthorized { payment, fence }).await;
        world.as_system(Command::RecordCaptured { payment }).await;
        world.as_system(Command::RequestRefund { order }).await;
        charge
    }

    /// Restarts the node with a newer build, and raises it to the served version.
    async fn raised(self) -> Old {
        self.world.node.shutdown().await;
        let options = Options { disk: self.disk.clone(), start: Start::Continue, ..node::options(SERVED_MIN) };
        let world = World::with_options(usual(), options).await;
        world.as_system(Command::RaiseVersion { to: SERVED_MIN, certificate: None }).await;
        Old { world, ..self }
    }

    /// Takes the payment's steps, checks that the books agree with the provider, and returns the payment.
    async fn finish(&self) -> Value {
        assert_eq!(self.world.saga(self.bank.clone()).drive(self.payment).await, PaymentProgress::Done);
        assert_eq!(reconcile(&self.world.signed(Service::Payments), &*self.bank).await.unwrap().differences, []);
        self.world.payment(&self.payment.to_string()).await
    }
}

#[tokio::test(start_paused = true)]
async fn below_the_served_version_no_money_moves_and_the_error_says_why() {
    let (new, refunded) = (Old::begun_at(SERVED_MIN - 1).await, Old::begun_at(6).await);
    let charge = refunded.request_refund().await;
    for old in [&new, &refunded] {
        let progress = old.world.saga(old.bank.clone()).drive(old.payment).await;
        assert!(format!("{progress:?}").contains("needs 11: upgrade the nodes"), "{progress:?}");
    }
    assert_eq!((new.bank.charges(), refunded.bank.refunds_of(&charge)), (Vec::new(), Vec::new()));
}

#[tokio::test(start_paused = true)]
async fn a_refund_without_an_id_is_paid_once_whether_or_not_it_was_sent() {
    for (version, was_sent) in [(1, false), (1, true), (6, false), (6, true)] {
        let old = Old::begun_at(version).await;
        let charge = old.request_refund().await;
        if was_sent {
            old.bank.give_back(&charge, None).unwrap();
        }
        let old = old.raised().await;
        assert_eq!(old.finish().await["orderStatus"], "refunded");
        assert_eq!(old.bank.refunds_of(&charge).len(), 1);
    }
}

/// Below version 4, a lost dispute does not end its order, and the migration gives such an order no refunds.
#[tokio::test(start_paused = true)]
async fn a_refund_that_the_migration_leaves_out_ends_with_its_lost_dispute() {
    let old = Old::begun_at(3).await;
    let charge = old.request_refund().await;
    old.bank.dispute(&charge, Dispute { status: DisputeStatus::Lost, amount_minor: 2_000 }).unwrap();
    old.world.as_system(Command::RecordDispute { payment: old.payment, status: entities::Dispute::Lost }).await;
    let old = old.raised().await;
    let payment = old.finish().await;
    assert_eq!([&payment["balance"]["returnedMinor"], &payment["balance"]["owedMinor"]], [2_000, 0], "{payment}");
    assert_eq!(old.bank.refunds_of(&charge), []);
}

#[tokio::test(start_paused = true)]
async fn a_payment_without_a_scope_keeps_the_idempotency_keys_of_its_release() {
    let (old, provider) = (Old::begun_at(9).await.raised().await, Arc::new(Scripted::default()));
    provider.refuses(Some(ProviderError::Unreachable("timeout".into())));
    old.world.saga(provider.clone()).drive(old.payment).await;
    let keys = provider.confirmation_keys();
    assert!(keys[0].contains(key(Service::Payments).key_id()), "{keys:?}");
}

/// Below version 6, the ledger has no record that a restore needs a reconciliation.
#[tokio::test(start_paused = true)]
async fn a_restore_without_a_record_is_reconciled_after_the_raise() {
    let old = Old::begun_at(5).await;
    let own = captured(&old.bank, old.order, old.payment).await;
    let lost = captured(&old.bank, OrderId(lost_id()), PaymentId(lost_id())).await;
    old.world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    let Old { world, bank, payment, .. } = old.raised().await;
    world.start(bank.clone());
    assert_eq!(world.payment_until(&payment.to_string(), |it| it["status"] == "captured").await["intentId"], own);
    let listed = read_until("it is listed", async || lost_charges(&world).await, |it| !it.is_empty()).await;
    assert_eq!([&listed[0]["intentId"], &listed[0]["status"]], [lost.as_str(), "open"]);
    assert!(bank.charges().iter().all(|it| (it.standing, it.captures) == (ChargeStatus::Captured, 1)));
}
