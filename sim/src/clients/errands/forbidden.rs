//! The errands of rule breakers. They change nothing that other clients see, so the history need not have them.

pub(super) const SCRIPT: &str = r#"# Another seller's ticket.
ann GET /tickets?limit=1 -> ticket=/0/id
ann !POST /orders {"ticketId": "$ticket", "price": "99999.99"}
ann !POST /orders {"tickets": [{"ticketId": "$ticket"}, {"ticketId": "$ticket"}]}
ann !POST /orders {"tickets": [{"ticketId": "$ticket"}, {"ticketId": "$nothing"}]}
ann !POST /orders {"tickets": []}
ann !PUT /tickets/$ticket {"title": "mine", "price": "1.00"}
ann !PUT /tickets/$ticket/next-price {"price": "1.00"}
ann !DELETE /tickets/$ticket
ann !POST /tickets/$ticket/relist {}
ann !POST /tickets/$ticket/resale {"price": "1.00"}
ann !POST /transfers {"ticketIds": ["$ticket"]}
nobody !POST /orders {"ticketId": "$ticket"}

# Another buyer's order.
operator GET /operator/orders?limit=1 -> order=/0/id user=/0/userId
ann !GET /orders/$order
ann !DELETE /orders/$order
ann !POST /orders/$order/extend
ann !POST /payments {"orderId": "$order", "token": "tok_visa"}
ann !POST /orders/$order/refund-request {"reason": "Not mine"}
ann !PUT /orders/$order/name {"name": "Ann"}
ann !POST /refund-requests/$order/grant
ann !POST /operator/orders/$order/release
ann !POST /operator/orders/$order/refund
ann !POST /operator/users/$user/ban
ann !PUT /operator/users/$ann/roles {"roles": ["operator-admin"]}
ann !POST /services/payments/$nothing/captured {}
operator !POST /operator/orders/$order/refund {"amount": "99999.99"}

# Another organiser's show.
ann GET /shows?limit=1 -> show=/0/id
ann !POST /shows/$show/orders {"quantity": 0}
ann !POST /shows/$show/orders {"quantity": 1000}
ann !POST /shows/$show/orders {"quantity": 1, "categoryId": "$nothing"}
ann !POST /shows/$show/waiting-list {"quantity": 1000}
ann !POST /shows/$show/categories {"name": "Mine", "price": "1.00", "capacity": 5}
ann !POST /shows/$show/issue {"quantity": 1, "method": "cash"}
ann !POST /shows/$show/gates {"name": "Mine"}
ann !POST /shows/$show/cancel {}
ann !PUT /shows/$show/room {"mode": "anonymous"}
ann !DELETE /shows/$show

# One key for several requests.
ann GET /tickets?limit=1 -> ticket=/0/id
ann @POST /tickets/$ticket/watch
ann @DELETE /tickets/$ticket/watch
ann @!POST /orders {"ticketId": "$ticket", "price": "99999.99"}
ann @PUT /users/me/emails {"dailySalesSummary": true}
ann @POST /tickets/$ticket/watch
ann DELETE /tickets/$ticket/watch
bob @!DELETE /orders/$nothing
bob @PUT /users/me/emails {"dailySalesSummary": true}
bob @PUT /users/me/emails {"dailySalesSummary": false}
"#;
