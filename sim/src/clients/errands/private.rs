//! The errands of private sellers: they send tickets or fail to, and are paid.

pub(super) const SCRIPT: &str = r#"# A sent ticket is paid out through the provider. The operator keeps trying, also after a restore.
operator PUT /operator/payout-policy {"enabled": true, "feePercent": "10", "delayDays": 0, "paused": false}
ann POST /tickets {"title": "Final $n", "price": 20, "delivery": "seller"} -> ticket=/id
bob POST /orders {"ticketId": "$ticket"} -> order=/id
bob POST /payments {"orderId": "$order", "token": "tok_visa"}
ann ?POST /sales/payout-account {"country": "DE"}
ann POST /orders/$order/sent
ann ?GET /sales/payout-account -> /status=ready
ann ?GET /sales/balance -> /0/due=18
operator ?POST /operator/payouts {"sellerId": "$ann", "currency": "USD", "channel": "provider"} -> /amount=18
ann wait
operator PUT /operator/payout-policy {"paused": false}
ann wait
operator ?POST /operator/payouts {"sellerId": "$ann", "currency": "USD", "channel": "provider"}

# One ticket is not sent in time, and its seller refunds another.
operator PUT /operator/payout-policy {"enabled": true, "feePercent": "10", "delayDays": 0, "paused": false}
ann POST /tickets/bulk [{"title": "Cup $n", "price": 20, "delivery": "seller"}, {"title": "Bus $n", "price": 5}] -> ticket=/0/id other=/1/id
ann PUT /tickets/$other {"title": "Bus $n", "price": 5, "delivery": "seller"} -> /delivery=seller
bob POST /orders {"ticketId": "$ticket"} -> order=/id
bob POST /payments {"orderId": "$order", "token": "tok_visa"}
eve POST /orders {"ticketId": "$other"} -> second=/id
eve POST /payments {"orderId": "$second", "token": "tok_visa"}
ann PUT /tickets/$ticket {"title": "Cup $n", "price": 20, "startsAt": "2020-01-01T19:00:00Z"}
ann POST /orders/$order/sent -> /rejected=delivery_missed
operator POST /operator/adjustments {"sellerId": "$ann", "currency": "USD", "amount": 3, "reason": "Postage"} -> /0/due=3
operator ?POST /operator/payouts {"sellerId": "$ann", "currency": "USD", "amount": 3, "reference": "Bank"}
ann POST /sales/orders/$second/refund

# A seller never sends the ticket.
operator PUT /operator/payout-policy {"paused": false}
ann POST /tickets {"title": "Gig $n", "price": 20, "delivery": "seller"} -> ticket=/id
bob POST /orders {"ticketId": "$ticket"} -> order=/id
bob POST /payments {"orderId": "$order", "token": "tok_visa"}
ann PUT /tickets/$ticket {"title": "Gig $n", "price": 20, "startsAt": "2020-01-01T19:00:00Z"}
"#;
