//! Orders and payments, as the API returns them.

use holdfast_model::orders::{LineView, OrderView};
use holdfast_model::payments::PaymentView;
use holdfast_model::seen_ticket::SeenTicket;

/// One ticket of an order, as it was locked.
pub type Line = LineView<'static>;

/// A ticket before a change.
pub type Unchanged = SeenTicket<'static>;

/// An order.
pub type Order = OrderView<'static>;

/// A payment.
pub type Payment = PaymentView<'static>;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ui::views::sample;
    use serde_json::json;

    #[test]
    fn refunds_change_the_state_and_the_rest() {
        let read = |status: &str, refunded: Option<f64>| -> Order {
            let time = "2026-11-02T16:25:07.123Z";
            let order = json!({
                "id": "o", "userId": "u", "status": status, "version": 3, "expiresAt": time, "createdAt": time, "tickets": [],
                "total": 1250, "currency": "USD", "refunded": refunded, "expiresInSeconds": 0, "extensionsLeft": 0,
            });
            sample::response(order)
        };
        for (status, refunded, state, left) in [
            ("complete", None, "Paid", "$1,250.00"),
            ("complete", Some(5.5), "Partly refunded", "$1,244.50"),
            ("refunded", Some(1250.0), "Refunded", "$0.00"),
        ] {
            let order = read(status, refunded);
            assert_eq!((order.state(), order.left().as_str()), (state, left), "{status}");
        }
        assert_eq!(read("complete", Some(5.5)).refunded().as_deref(), Some("$5.50"));
        for status in ["complete", "refunded"] {
            let order = Order { charged_back: true, ..read(status, None) };
            assert_eq!((order.state(), order.tone()), ("Refunded by the bank", "off"), "{status}");
            assert!(order.is_refunded() && !order.is_complete(), "{status}");
        }
    }

    #[test]
    fn a_bank_is_late_after_half_a_minute_unless_it_asks_the_buyer() {
        let order = json!({
            "id": "o", "userId": "u", "status": "awaiting:payment", "version": 1, "tickets": [], "total": 20,
            "currency": "USD", "expiresInSeconds": 600, "extensionsLeft": 0, "createdAt": "2026-11-02T16:20:00.000Z",
            "expiresAt": "2026-11-02T16:35:00.000Z", "serverTime": "2026-11-02T16:25:00.000Z",
        });
        let order: Order = sample::response(order);
        for (asked_at, action, left_s) in [
            ("2026-11-02T16:25:00.000Z", json!(null), 30),
            ("2026-11-02T16:24:31.000Z", json!(null), 1),
            ("2026-11-02T16:24:30.000Z", json!(null), 0),
            ("2026-11-02T16:21:00.000Z", json!(null), 0),
            ("2026-11-02T16:21:00.000Z", json!({"url": "https://bank.example/"}), 30),
        ] {
            let payment = json!({"status": "requested", "createdAt": asked_at, "nextAction": action});
            let payment: Payment = sample::response(payment);
            assert_eq!(order.bank_has_s(Some(&payment)), left_s, "{asked_at}");
        }
    }

    #[test]
    fn a_category_is_named_only_where_it_adds_something() {
        let read = |lines: &[(&str, &str)]| -> Order {
            let line = |(category, seat): &(&str, &str)| {
                json!({
                    "id": "00000000000000070000000a", "title": format!("Hamlet, {category}"), "price": 32,
                    "eventName": "Hamlet", "section": "Stalls", "row": "E", "seat": seat,
                })
            };
            let time = "2026-11-02T16:25:07.123Z";
            sample::response(json!({
                "id": "o", "userId": "u", "status": "complete", "version": 3, "expiresAt": time, "createdAt": time,
                "tickets": lines.iter().map(line).collect::<Vec<_>>(), "total": 32, "currency": "GBP",
                "expiresInSeconds": 0, "extensionsLeft": 0,
            }))
        };
        let party = read(&[("Stalls A-F", "9"), ("Stalls A-F", "10"), ("Stalls A-F (Reduced)", "11")]);
        assert_eq!(party.places(), "Stalls, row E, seats 9–10; Stalls, row E, seat 11 · Reduced");
        let titles =
            ["Stalls A-F", "Stalls (Reduced)", "Stalls Premium"].map(|category| read(&[(category, "9")]).title());
        assert_eq!(titles, ["Hamlet", "Hamlet, Reduced", "Hamlet, Stalls Premium"]);
    }
}
