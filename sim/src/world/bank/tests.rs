//! The bank punishes a careless retry of a partial refund as a real provider does.

use holdfast_events::wire::refunds::RefundReason;
use holdfast_ledger::id::{OrderId, PaymentId, RefundId};
use holdfast_services::payments::provider::RefundTag;

use super::*;

#[test]
fn a_request_outlives_its_caller_and_an_expired_key_pays_again() {
    madsim::runtime::Runtime::new().block_on(async {
        madsim::runtime::Handle::current().create_node().name("operator").build();
        let provider = SimProvider::new(1, 0, 0, Arc::default(), Arc::default());
        provider.heal();
        let currency = "USD".parse().expect("a currency");
        let (payment, order, token) = (PaymentId::default(), OrderId::default(), GOOD_TOKEN.into());
        let charge = Charge {
            payment,
            order,
            ledger: "key".into(),
            amount_minor: 500,
            currency,
            token,
            methods: vec![holdfast_ledger::entities::PaymentMethod::Card],
            guest_email: None,
        };
        let intent = provider.create_intent("create", &charge).await.expect("a charge");
        provider.authorize("authorize", &intent, GOOD_TOKEN, None).await.expect("a good card");
        provider.capture("capture", &intent).await.expect("the money is reserved");
        let tag = RefundTag {
            id: RefundId::default(),
            attempt: 0,
            reason: RefundReason::Resale,
            amounts: Vec::new(),
            show: None,
        };
        let refund = NewRefund { tag, amount_minor: 200, currency };
        let send = async || {
            let made = provider.refund_part("refund", &intent, &refund).await.is_ok();
            (made, provider.lines()[&intent].refunded_minor())
        };
        assert!(send().now_or_never().is_none(), "its caller is gone at once");
        sleep(Duration::from_millis(STEP_MS_MAX)).await;
        assert_eq!(provider.lines()[&intent].refunded_minor(), 200, "the request outlives its caller");
        assert_eq!(send().await, (true, 200), "the key is still known");
        sleep(REFUND_KEY_TTL).await;
        assert_eq!(send().await, (true, 400));
        sleep(REFUND_KEY_TTL).await;
        assert_eq!(send().await, (false, 400));
        assert_eq!(provider.lines()[&intent].excess_refunds, 1);
    });
}
