//! Money that went back, as the pages for its buyer, for operators and for the door show it.

use holdfast_ledger::command::{ChargeReport, Command, ListedDispute};
use holdfast_ledger::entities::Dispute;
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use holdfast_testkit::client::Client;
use holdfast_testkit::world::World;
use serde_json::json;

use crate::browser::{Browser, a_ticket};

#[tokio::test(start_paused = true)]
async fn everybody_sees_a_refund_at_once() {
    const STATE: &str = "<span class=\"tag off\">Refunded</span>";
    let ticket = a_ticket("Given back").await;
    let here = format!("/tickets/{ticket}");
    let (buyer, _) = Browser::signed_up().await;
    let order = buyer.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    buyer.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa")]).await.is(303);
    let pass = buyer.get(&format!("{order}/tickets/{ticket}")).await.is(200);
    let token = pass.html.split("<code id=\"token\">").nth(1).unwrap().split('<').next().unwrap();
    let id = order.trim_start_matches("/orders/");
    World::shared().await.refund(id).await;
    let mut anybody = Client::new().await;
    anybody.until(&format!("/api/tickets/{ticket}"), |response| response.body["status"] == "withdrawn").await;

    let shown = buyer.get(&order).await.is(200).has("<h2>Refunded</h2>").has("$20.00 went back the way that you paid");
    shown.has_not("class=\"qr\"").has_not("Ask for your money back").has_not("tickets.pdf");
    buyer.get("/orders").await.is(200).has(STATE);
    let operator = Browser::operator().await;
    let desk = format!("/operator{order}");
    operator.get(&desk).await.is(200).has(STATE).has_not(&format!("{desk}/refund"));
    operator.get(&format!("/operator/orders?q={id}")).await.is(200).has(STATE);
    let door = Browser::new().submit("/verify", "/verify", &[("token", token)]).await.is(200);
    door.has("This ticket is not valid");
}

#[tokio::test(start_paused = true)]
async fn money_is_asked_back_at_the_order_and_answered_there() {
    let here = format!("/tickets/{}", a_ticket("Asked back").await);
    let (buyer, _) = Browser::signed_up().await;
    let order = buyer.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    buyer.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa")]).await.is(303);
    let ask = format!("{order}/refund-request");
    let card = [("reason", "Back to 4242 4242 4242 4242")];
    let rejected = buyer.submit(&order, &ask, &card).await.is(400).has_not("4242");
    rejected.has("id=\"reason-error\">Leave the card number out");
    assert_eq!(buyer.submit(&order, &ask, &[("reason", "I fell <ill>")]).await.is(303).location, order);
    buyer
        .get(&order)
        .await
        .is(200)
        .has("You asked for your money back")
        .has_not("id=\"money-back\"")
        .has("class=\"qr\"");

    buyer.get("/orders").await.is(200).has(">Paid<").has("Refund asked for");

    let operator = Browser::operator().await;
    let (id, desk) = (order.trim_start_matches("/orders/"), format!("/operator{order}"));
    let found = format!("/operator/orders?q={id}");
    operator.get(&found).await.is(200).has("Refund asked for");
    operator.get("/operator").await.is(200).has("for their money back.</a>");
    operator.get("/operator/refunds").await.is(200).has(&format!("href=\"{desk}\"")).has("I fell &#60;ill&#62;");
    let refuse = format!("{desk}/refuse-refund");
    operator.submit(&desk, &refuse, &[("reason", " ")]).await.is(400).has("Give the buyer a reason");
    let done = operator.submit(&desk, &refuse, &[("reason", "The game is today")]).await.is(303).location;
    operator.get(&done).await.is(200).has("The request is refused").has("The game is today").has_not(&refuse);
    let answered = buyer.get(&order).await.is(200).has("You do not get your money back");
    answered.has("“The game is today”").has_not(&ask).has("class=\"qr\"");
    buyer.get("/orders").await.is(200).has_not("Refund asked for");
    operator.get(&found).await.is(200).has_not("Refund asked for");
}

#[tokio::test(start_paused = true)]
async fn operators_see_admissions_before_they_refund() {
    let (mut seller, mut buyer) = (Client::new().await, Client::new().await);
    let ticket = seller.ticket("20.00").await;
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    let (operator, desk) = (Browser::operator().await, format!("/operator/orders/{order}"));
    operator.get(&desk).await.is(200).has("Not let in yet");
    let at_gate = json!({ "orderId": order, "gate": "Gate B" });
    let admitted = seller.post(&format!("/api/tickets/{ticket}/admit"), at_gate).await.is(201).body;
    let time = admitted["admittedAt"].as_str().expect("a time");
    let shown = operator.get(&desk).await.is(200).has("Let in on").has("at Gate B");
    shown.has(&format!("datetime=\"{time}\"")).has_not("Not let in yet");
}

#[tokio::test(start_paused = true)]
async fn an_operator_refunds_or_keeps_a_charge_that_a_restore_has_lost() {
    let operator = Browser::operator().await;
    for (charge, decision, notice) in
        [("pi_a", "refund", "The refund is in progress"), ("pi_b", "keep", "The money is kept")]
    {
        let (order, currency) = (holdfast_testkit::client::NO_SUCH_ID.parse().unwrap(), "USD".parse().unwrap());
        let lost = Command::RecordLostCharge { intent_id: charge.into(), order, amount_minor: 4_250, currency };
        World::shared().await.as_system(lost).await;
        let action = format!("/operator/payments/lost/{charge}/{decision}");
        let listed = operator.get("/operator/payments").await.is(200).has("Charges without an order").has("$42.50");
        let done = operator.answer(listed, &action, &[]).await.is(303).location;
        operator.get(&done).await.is(200).has(notice).has_not(&action);
    }
}

#[tokio::test(start_paused = true)]
async fn an_operator_refunds_a_ticket_and_an_amount_on_the_orders_page() {
    let mut sale = holdfast_testkit::refunds::TwoSellers::paid().await;
    let (operator, desk) = (Browser::operator().await, format!("/operator/orders/{}", sale.order));
    let (tickets, amount) = (format!("{desk}/refund"), format!("{desk}/refund-amount"));
    operator.submit(&desk, &tickets, &[]).await.is(400).has("Tick at least one ticket");
    operator.submit(&desk, &tickets, &[("ticket", sale.tickets[0].as_str())]).await.is(303);
    operator
        .submit(&desk, &amount, &[("amount", "41")])
        .await
        .is(409)
        .has("more than what is left")
        .has("$40.00 is left");
    // A double click sends one form twice.
    let form = operator.get(&desk).await.form(&amount);
    for _ in 0..2 {
        operator.post(&amount, &crate::browser::filled(&form, &[("amount", "12,00")])).await.is(303);
    }
    assert_eq!(sale.refunded(62).await["refunds"].as_array().unwrap().len(), 2);
    operator.get(&desk).await.is(200).has("A part of the price").has("$12.00").has("$28.00 is left");
}

/// Reports a dispute about an order's charge, as the payments service does.
async fn dispute(order: &str, amount_minor: u64, status: Dispute) {
    let world = World::shared().await;
    let read = world.node.read(Consistency::Linearizable, |state| {
        let payment = query::order(state, order.parse().unwrap())?.unwrap().payments[0];
        Ok((payment, query::payment(state, payment)?.unwrap().version))
    });
    let (payment, version) = read.await.unwrap();
    let disputes = Some(vec![ListedDispute { id: "du_1".into(), amount_minor, status }]);
    let report = Box::new(ChargeReport { disputes, ..ChargeReport::default() });
    world.as_system(Command::RecordMovements { payment, version, report }).await;
}

#[tokio::test(start_paused = true)]
async fn an_operator_follows_a_dispute_and_keeps_the_money_when_it_is_won_after_all() {
    let (mut seller, mut buyer, operator) = (Client::new().await, Client::new().await, Browser::operator().await);
    seller.put("/api/organisers/me", json!({"name": "Corn Hall"})).await.is(200);
    let order =
        buyer.order(&seller.post("/api/tickets", json!({"title": "Seat", "price": 80})).await.is(201).id()).await;
    holdfast_testkit::refunds::capture(&mut buyer, &order).await;
    let desk = format!("/operator/orders/{order}");

    dispute(&order, 8_300, Dispute::Opened).await;
    operator.get("/operator/payments").await.has("<strong>$83.00</strong>").has("refunds wait").has_not("stay valid");
    dispute(&order, 8_300, Dispute::Lost).await;
    let listed = operator.get("/operator/payments").await.has("paid twice").has("<strong>$3.00</strong>");
    operator.answer(listed, &format!("{desk}/settle-overpayment"), &[]).await.is(303);
    operator.get("/operator/payments").await.has("All is well");

    dispute(&order, 8_300, Dispute::Won).await;
    operator.get("/operator/payments").await.has("won after all").has_not("Refund again");
    let documents = buyer.get(&format!("/api/orders/{order}/receipts")).await.body;
    assert_eq!((&documents[1]["gross"], &documents[2]["cancels"]), (&json!(80), &documents[1]["label"]));
    let withdraw = format!("{desk}/refunds/{}/withdraw", documents[1]["refundId"].as_str().unwrap());
    operator.submit(&desk, &withdraw, &[("reason", "You saw the show")]).await.is(303);
    operator.get(&desk).await.has("Withdrawn").has("You saw the show");
    operator.get("/operator/payments").await.has("All is well");
}
