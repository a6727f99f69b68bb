//! Nodes, services and operators run the cluster and the shop.

use holdfast_ledger::command::Command::*;
use holdfast_ledger::command::{self, Actor, BrandingEdit, Service, WebhookEdit};
use holdfast_ledger::entities::{
    BrandingChange, ConsumerId, Language, OrderStatus, PaymentMethod, Picture, Progress, Provider, Quotas, ShopSetting,
    TestEmailResult, VisitorQuotas,
};
use holdfast_ledger::id::WebhookId;
use holdfast_ledger::query;
use holdfast_ledger::storage::tables::Table;

use super::super::plan::{Topic, step};
use super::super::provider::PAYMENTS;
use super::none;
use super::sale::set_policy;

pub const URL: &str = "https://receiver.example/hook";
pub const SECRET: &str = "a-secret-of-at-least-32-characters";
const NOTIFICATIONS: Actor = Actor::Service(Service::Notifications);

pub const CLUSTER: Topic = Topic {
    name: "cluster",
    steps: &[
        step("SetPolicy", 1, set_policy),
        step("SetQuotas SetVisitorQuotas PreferLeaders RecordPaymentsElsewhere", 1, |w| {
            let commands = [
                SetQuotas(Quotas { tickets_per_seller_max: w.maybe(12), locks_per_address_max: w.maybe(4) }),
                SetVisitorQuotas(VisitorQuotas { invitations_per_sender_max: w.maybe(1), ..none() }),
                PreferLeaders { nodes: Vec::from_iter(w.maybe(2)), tagged: none() },
                RecordPaymentsElsewhere,
            ];
            w.one_of(Actor::System, commands)
        }),
        step("RegisterNodeKey RetireNodeKey RegisterServiceKey RevokeServiceKey", 2, |w| {
            let commands = [
                RegisterNodeKey { key_id: "node".into(), public_key: vec![1; 32] },
                RetireNodeKey { key_id: "node".into() },
                RegisterServiceKey { service: Service::Payments, key_id: "service".into(), public_key: vec![2; 32] },
                RevokeServiceKey { key_id: "service".into() },
            ];
            w.one_of(Actor::System, commands)
        }),
        step("SetBootstrapToken ClaimOperator", 2, |w| match query::bootstrap(&w.state).unwrap() {
            Some(token) if token.claimed_by.is_none() => {
                Some((w.account()?, ClaimOperator { token_hash: vec![7; 32].into() }))
            }
            _ => Some((Actor::System, SetBootstrapToken { token_hash: vec![7; 32].into() })),
        }),
        step("ForceClaimToken ClaimOperator", 1, |w| match w.one_in(2) {
            true => Some((Actor::System, ForceClaimToken { token_hash: vec![8; 32].into(), tagged: none() })),
            false => Some((w.account()?, ClaimOperator { token_hash: vec![8; 32].into() })),
        }),
        step("PutWebhook", 1, |w| {
            let webhook = w.key(Table::Webhooks).map(|key| WebhookId(key.last())).filter(|_| w.one_in(2));
            Some((
                w.operator(),
                PutWebhook { webhook, url: URL.into(), secret: Some(SECRET.into()), event_types: none() },
            ))
        }),
        step("RemoveWebhook DisableWebhook EnableWebhook Edit", 2, |w| {
            let webhook = WebhookId(w.key(Table::Webhooks)?.last());
            let url = Some(format!("{URL}/2").into());
            let edit = WebhookEdit { webhook, is_for_organiser: false, url, secret: None, event_types: None };
            let commands = [
                RemoveWebhook { webhook },
                DisableWebhook { webhook, reason: "Gone".into() },
                EnableWebhook { webhook },
                Edit { edit: Box::new(command::Edit::Webhook(edit)), tagged: none() },
            ];
            w.one_of(w.operator(), commands)
        }),
        step("RecordProgress", 1, |w| {
            let meta = w.state.meta();
            let webhook = w.key(Table::Webhooks).map(|key| ConsumerId::Webhook(WebhookId(key.last())));
            let consumer = webhook.filter(|_| w.one_in(2)).unwrap_or(ConsumerId::Emails);
            let reports = vec![(consumer, Progress::of_events(1, meta.event_seq))];
            Some((NOTIFICATIONS, RecordProgress { lineage: meta.lineage, reports, tagged: none() }))
        }),
        step("RecordEmailWithheld", 2, |w| {
            Some((NOTIFICATIONS, RecordEmailWithheld { order: w.order(|it| it.status == OrderStatus::Complete)?.0 }))
        }),
        step("RecordEmailRejected", 1, |w| {
            let (order, row) = w.order(|it| it.status == OrderStatus::Complete)?;
            Some((NOTIFICATIONS, RecordEmailRejected { order, user: row.user, tagged: none() }))
        }),
        step("RecordNewsWithheld", 1, |w| {
            let (order, _) = w.order(|it| matches!(it.status, OrderStatus::Complete | OrderStatus::Refunded))?;
            let news = w.any(holdfast_ledger::entities::OrderNews::ALL);
            Some((NOTIFICATIONS, RecordNewsWithheld { order, news, tagged: none() }))
        }),
        step("RequestTestEmail RecordTestEmail", 1, |w| match query::test_email(&w.state).unwrap() {
            Some(test) if test.result.is_none() => {
                Some((NOTIFICATIONS, RecordTestEmail { request: test.id, result: TestEmailResult::Accepted }))
            }
            _ => Some((w.operator(), RequestTestEmail)),
        }),
        step("SetDeployment RecordProviderRate", 1, |w| {
            let deployment = SetDeployment { provider: w.maybe(Provider::StripeTest), relays_events: w.maybe(true) };
            w.one_of(PAYMENTS, [deployment, RecordProviderRate { payments_per_s: w.any([0, 20]) }])
        }),
        step("SetBranding SetShopSettings SetPaymentMethods Edit", 2, |w| {
            let languages = Some(["en", "de"].into_iter().filter_map(Language::parse).collect());
            let edit = Box::new(command::Edit::Branding(BrandingEdit { languages, ..none() }));
            let methods = Some(vec![PaymentMethod::Card, PaymentMethod::Ideal]);
            let commands = [
                SetBranding(BrandingChange::Logo { picture: Picture(vec![1]), width: 4, height: 3 }),
                SetShopSettings { changes: [(ShopSetting::PublicUrl, "https://shop.example")].into(), tagged: none() },
                SetPaymentMethods { methods, days_ahead_max: None, tagged: none() },
                Edit { edit, tagged: none() },
            ];
            w.one_of(w.operator(), commands)
        }),
    ],
};
