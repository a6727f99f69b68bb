//! The errands of roamers: every command of the ledger, most of them in a state in which it has an effect.
//!
//! No errand may leave work that never ends, in any order of its steps. So shows with waiting lists end their sale
//! `$soon`, which keeps their offers short.

pub(super) const SCRIPT: &str = r#"# An account.
ann POST /users/refresh
ann POST /users/me/verification
ann mail verification
nobody POST /users/verify {"token": "$token"}
nobody POST /users/verify {"token": "$token"} -> /rejected=link_invalid
ann GET /users/me -> /verified=true
ann POST /users/me/guest-orders
ann PUT /users/me/emails {"dailySalesSummary": true} -> /dailySalesSummary=true
ann POST /users/me/keys {"name": "Robot", "scopes": ["read"], "password": "password"} -> key=/id
ann DELETE /users/me/keys/$key
ann GET /users/me/keys -> /0=null
nobody POST /users/find-tickets {"email": "ann-$n@example.com"}
nobody POST /users/reset {"email": "ann-$n@example.com"}
ann mail reset
ann POST /users/reset/confirm {"token": "$token", "password": "password"}
nobody POST /users/reset/confirm {"token": "$token", "password": "password"} -> /rejected=link_invalid
bob PUT /users/me/password {"password": "password", "newPassword": "another password"}
nobody POST /users/signin {"email": "bob-$n@example.com", "password": "password"} -> /rejected=invalid_credentials
joe PUT /users/me/email {"email": "joseph-$n@example.com", "password": "password"} -> /email=joseph-$n@example.com /verified=false
kim DELETE /users/me {"password": "password"}
nobody POST /users/signin {"email": "kim-$n@example.com", "password": "password"} -> /rejected=invalid_credentials
eve propose {"SignIn": {"user": "$eve", "epoch": 0, "agent": ""}}
eve propose "RefreshSession"
eve POST /users/signout

# An operator's corrections and settings.
system propose {"SetBootstrapToken": {"token_hash": [167,147,123,100,184,202,165,143,3,114,27,182,186,207,92,120,203,35,95,235,224,231,11,27,132,205,153,84,20,97,160,142]}} -> /rejected=*
ann POST /users/claim-operator {"token": "first"} -> /rejected=*
bob GET /users/me
operator PUT /operator/users/$bob/email {"email": "robert-$n@example.com"} -> /email=robert-$n@example.com
operator PUT /operator/users/$bob/organiser {"approved": true, "showsMax": 5} -> /approved=true /showsMax=5
operator POST /operator/users/$bob/resend-tickets
operator POST /operator/users/$bob/ban -> /banned=true /sessions=0
operator POST /operator/users/$bob/unban -> /banned=false
operator PUT /operator/branding {"name": "Shop $n"}
operator PUT /operator/show-policy {"approvalRequired": false, "showsPerOrganiserMax": 1000}
operator PUT /operator/show-policy {"approvalRequired": false, "showsPerOrganiserMax": 999, "sellers": "anybody"}
operator PUT /operator/room-ceiling {"passesPerSecond": 1000} -> /passesPerSecond=1000
operator PUT /operator/deployment {"relaysEvents": true} -> /relaysEvents=true
operator POST /operator/test-email
operator POST /operator/webhooks {"url": "https://hooks.example.org/$n"} -> webhook=/id
notifications propose {"DisableWebhook": {"webhook": "$webhook", "reason": "It fails"}}
operator POST /operator/webhooks/$webhook/enable
operator DELETE /operator/webhooks/$webhook

# The operator's listener of a node, and the services.
system propose {"SetQuotas": {"tickets_per_seller_max": 100000}}
system propose {"SetVisitorQuotas": {"invitations_per_sender_max": 1000}}
system propose {"NoteOperation": {"operation": "TakeBackup", "step": "Done"}}
system propose {"RegisterNodeKey": {"key_id": "node-$n", "public_key": [88,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102]}}
system propose {"RetireNodeKey": {"key_id": "node-$n"}}
system propose {"RegisterServiceKey": {"service": "Notifications", "key_id": "service-$n", "public_key": [88,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102,102]}}
operator DELETE /operator/service-keys/service-$n
system propose {"RaiseVersion": {"to": 1}} -> /rejected=invalid
system propose {"RaiseLineage": {"lineage": 0}} -> /rejected=invalid
system propose "RecordPaymentsElsewhere"
notifications propose {"RecordProgress": {"lineage": 65535, "reports": [], "tagged": []}} -> /rejected=invalid
payments propose {"RecordProviderRate": {"payments_per_s": 1000}}
payments propose {"RecordReconciled": {"lineage": 0}} -> /rejected=*
payments propose {"RecordLostAddress": {"order": "$nothing", "email": "lost@example.com", "tagged": []}}
payments propose {"RecordLostCharge": {"intent_id": "pi_$n", "order": "$nothing", "amount_minor": 900, "currency": "USD"}}
payments propose {"ReportLostCharge": {"intent_id": "pi_$n", "report": {"refunds": [], "dispute": "Opened", "disputed_minor": 0}}}
payments propose {"RecordLostMovements": {"intent_id": "pi_$n", "report": {"refunds": [], "tagged": []}}}
operator POST /operator/lost-charges/pi_$n/keep -> /status=kept /dispute=opened /balance/keptMinor=900

# A loose ticket, its watchers and its line.
ann POST /tickets {"title": "Spare", "price": "9.00", "startsAt": "2030-07-01T19:00:00Z", "timeZone": "UTC"} -> ticket=/id
bob POST /tickets/$ticket/watch
ann PUT /tickets/$ticket {"title": "Spare", "price": "8.00"} -> /price=8
bob POST /orders {"ticketId": "$ticket"} -> order=/id /total=8
ann PUT /tickets/$ticket {"title": "Spare seat", "price": "8.00"} -> /status=locked
ann PUT /tickets/$ticket/next-price {"price": "7.00"} -> /price=8 /nextPrice=7
eve POST /tickets/$ticket/line -> /position=1
joe POST /tickets/$ticket/line -> /position=2
bob POST /orders/$order/extend
operator POST /operator/orders/$order/release -> /status=cancelled /reason=operator
eve DELETE /tickets/$ticket/line -> /rejected=*
joe DELETE /tickets/$ticket/line -> /rejected=*
nobody propose {"UnwatchByLink": {"user": "$bob", "ticket": "$ticket"}}
eve POST /tickets/$ticket/watch
eve DELETE /tickets/$ticket/watch
ann DELETE /tickets/$ticket -> /status=withdrawn /price=7 /lineLength=0
ann POST /tickets/$ticket/relist {"price": "6.00"} -> /status=available /price=6
ann POST /tickets/bulk [{"title": "Spare", "price": "9.00", "startsAt": "2030-07-01T19:00:00Z", "timeZone": "UTC"}] -> /0/created=true

# The commands of older versions.
ann propose {"SignIn": {"user": "$ann", "epoch": 0, "agent": ""}}
ann propose {"CreateTickets": [{"title": "Old", "price": {"digits": 9, "decimals": 0}, "currency": "USD", "details": {}}]}
ann propose {"CreateTicket": {"title": "Old", "price": {"digits": 9, "decimals": 0}, "currency": "USD", "details": {}}} -> ticket=/Ticket/ticket
ann propose {"EditTicket": {"ticket": "$ticket", "title": "Older", "price": {"digits": 8, "decimals": 0}}}
bob propose {"SignIn": {"user": "$bob", "epoch": 0, "agent": ""}}
bob POST /orders {"ticketId": "$ticket"} -> order=/id /total=8 /tickets/0/title=Older
bob POST /payments {"orderId": "$order", "token": "tok_visa"} -> /orderStatus=complete
bob propose {"AskRefund": {"order": "$order", "reason": "Ill"}}
system propose {"RefuseRefund": {"order": "$order", "reason": "Too late"}}
bob GET /orders/$order -> /refundRequest/answer=refused
ann propose {"AdmitTicket": {"ticket": "$ticket", "order": "$order", "gate": "North"}}
system propose {"RequestRefund": {"order": "$order"}}
ann POST /shows {"name": "Old $n", "venue": "Barn", "timeZone": "UTC", "startsAt": "2030-07-01T19:00:00Z", "currency": "USD"} -> show=/id
ann propose {"PutCategory": {"show": "$show", "new": {"name": "Floor", "price": {"digits": 9, "decimals": 0}, "prices": [], "capacity": 5, "by_name_only": false}}}
ann propose {"ReviseShow": {"show": "$show", "details": {"name": "Older $n", "starts_ms": 1909162800000, "venue": "Barn", "city": "", "organiser_name": "", "zone": "UTC", "description": "", "refund_rule": "", "resale_forbidden": false, "verified_only": false}}}
ann POST /shows/$show/publish
ann propose {"MoveShow": {"show": "$show", "message": "", "details": {"name": "Older $n", "starts_ms": 1909249200000, "venue": "Barn", "city": "", "organiser_name": "", "zone": "UTC", "description": "", "refund_rule": "", "resale_forbidden": false, "verified_only": false}}}
bob GET /shows/$show -> /startsAt=2030-07-02T19:00:00.000Z /free=5

# Late reports of a payments service about a declined payment.
ann POST /tickets {"title": "Spare", "price": "9.00"} -> ticket=/id
bob POST /orders {"ticketId": "$ticket"} -> order=/id
bob POST /payments {"orderId": "$order", "token": "tok_chargeDeclined"} -> /rejected=payment_declined
operator GET /operator/orders/$order -> payment=/paymentId
payments propose {"RecordAction": {"payment": "$payment", "url": "https://bank.example.org/confirm"}} -> /rejected=payment_conflict
payments propose {"RecordFault": {"payment": "$payment", "reason": "No key"}} -> /rejected=payment_conflict
payments propose {"RecordCaptureFailed": {"payment": "$payment", "failure": "expired"}} -> /rejected=payment_conflict
operator POST /operator/payments/$payment/capture -> /rejected=payment_conflict
payments propose {"RecordAuthorizationCancelled": {"payment": "$payment"}} -> /rejected=payment_conflict
payments propose {"RecordVoided": {"payment": "$payment"}} -> /rejected=payment_conflict
payments propose {"RecordRefundPending": {"payment": "$payment"}} -> /rejected=payment_conflict
payments propose {"RecordRefundFailed": {"payment": "$payment", "failure": "closed"}} -> /rejected=payment_conflict
payments propose {"RecordRefunded": {"payment": "$payment"}} -> /rejected=payment_conflict
payments propose {"RecordExternalRefund": {"payment": "$payment", "amount_refunded_minor": 100}} -> /rejected=payment_conflict
payments propose {"RecordDispute": {"payment": "$payment", "status": "Opened"}} -> /rejected=payment_conflict
payments propose {"RecordLostRefund": {"payment": "$payment", "refund": "$nothing", "reason": "Amount", "amounts": [100]}} -> /rejected=payment_conflict
payments propose {"RecordOutsideRefunds": {"payment": "$payment", "version": 3, "outside_minor": 100}} -> /rejected=payment_conflict
payments propose {"RecordProviderRefunds": {"payment": "$payment", "version": 3, "refunds": []}} -> /rejected=payment_conflict
operator POST /operator/orders/$order/refunds/$nothing/retry -> /rejected=refund_not_found
operator POST /operator/orders/$order/refunds/$nothing/paid -> /rejected=refund_not_found
operator POST /operator/orders/$order/settle-overpayment
payments propose {"RecordAuthorized": {"payment": "$payment", "fence": {"index": 0, "ordinal": 0}}} -> /rejected=payment_conflict
payments propose {"RecordRefundResult": {"payment": "$payment", "refund": "$nothing", "attempt": 0, "result": "Done"}} -> /rejected=refund_not_found

# An organiser's profile, staff and webhooks.
ann PUT /organisers/me {"name": "Ann $n", "contactEmail": "bob-$n@example.com"} -> /contactConfirmed=false
bob mail confirm-contact
nobody POST /organisers/contact/confirm {"token": "$token"}
ann GET /organisers/me -> /contactConfirmed=true
ann POST /organisers/me/staff {"email": "bob-$n@example.com", "role": "manager"} -> invitation=/id link=/token /status=invited
bob POST /organisers/staff/accept {"token": "$link"} -> /role=manager /current=true
bob PUT /users/me/workplace {"organiserId": "$bob"}
bob PUT /users/me/workplace {"organiserId": "$ann"}
bob POST /organisers/me/webhooks {"url": "https://hooks.example.org/$n"} -> webhook=/id
ann GET /organisers/me/webhooks -> /0/id=$webhook
ann DELETE /organisers/me/webhooks/$webhook
ann DELETE /organisers/me/staff/$invitation
ann GET /organisers/me/staff -> /0=null

# A draft with a plan and dates.
ann POST /shows {"name": "Draft $n", "address": "1 Lane", "venue": "Barn", "timeZone": "UTC", "startsAt": "2030-07-01T19:00:00Z", "currency": "USD"} -> show=/id
ann POST /shows/$show/plan {"text": "section,row,seat,category,price,x,y\nStalls,A,1,Stalls,9,1,1\nStalls,A,2,Stalls,9,2,1", "createCategories": true} -> /added=2
ann DELETE /shows/$show/map/positions
ann DELETE /shows/$show/map/picture
ann DELETE /shows/$show/picture
ann PATCH /shows/$show {"description": "Soon"} -> /description=Soon /closed=draft
ann POST /shows/$show/categories?allDates=true {"name": "Floor", "price": "9.00", "capacity": 5}
ann POST /shows/$show/categories {"name": "Lawn", "price": "9.00", "capacity": 5} -> category=/id
ann DELETE /shows/$show/categories/$category
ann GET /shows/$show -> /free=7 /categories/2=null
ann DELETE /shows/$show
ann GET /shows/$show -> /rejected=show_not_found

# Seats at named prices, which change hands.
ann POST /shows {"name": "Seats $n", "venue": "Barn", "timeZone": "UTC", "startsAt": "2030-07-01T19:00:00Z", "currency": "USD"} -> show=/id
ann POST /shows/$show/categories {"name": "Stalls", "price": "9.00", "prices": [{"name": "Child", "price": "5.00"}, {"name": "Club", "price": "4.00", "code": "CLUB1234"}]} -> category=/id
ann POST /shows/$show/seats {"segments": [{"categoryId": "$category", "row": "A", "seats": ["1", "2", "3", "4", "5"]}]}
ann POST /shows/$show/publish
bob GET /shows/$show/tickets -> ticket=/0/id other=/1/id
bob POST /orders {"ticketId": "$other", "priceName": "Club", "code": "CLUB1234"} -> coded=/id /total=4
bob DELETE /orders/$coded
bob POST /orders {"ticketId": "$ticket", "priceName": "Child"} -> order=/id /total=5
bob PUT /orders/$order/name {"name": "Bob"}
bob POST /payments {"orderId": "$order", "token": "tok_visa"} -> /amount=5 /orderStatus=complete
notifications propose {"RecordEmailWithheld": {"order": "$order"}}
bob wait
bob POST /tickets/$ticket/resale {"price": "5.00"} -> /price=5 /resaleOf=$ticket
bob DELETE /tickets/$ticket/resale -> /status=ended
bob POST /transfers {"ticketIds": ["$ticket"]} -> transfer=/id /status=offered
bob DELETE /transfers/$transfer -> /status=cancelled
bob POST /orders/$order/refund-request {"reason": "Ill", "ticketIds": ["$ticket"]} -> /name=Bob /refundRequest/openTicketIds/0=$ticket
ann POST /refund-requests/$order/refuse {"reason": "Too late"}
operator POST /operator/orders/$order/refund {"amount": "1.00"} -> /refundRequest/answer=refused /refundRequest/refusedTicketIds/0=$ticket
bob POST /transfers {"ticketIds": ["$ticket"]} -> link=/token
eve POST /transfers/accept {"token": "$link"} -> /status=accepted
ann POST /shows/$show/messages {"message": "Bring a coat"}
operator POST /operator/suspended-shows/$show/resume
ann POST /shows/$show/cancel {}

# A box office and its door.
ann POST /shows {"name": "Door $n", "venue": "Barn", "timeZone": "UTC", "startsAt": "2030-07-01T19:00:00Z", "currency": "USD"} -> show=/id
ann POST /shows/$show/categories {"name": "Stalls", "price": "9.00"} -> category=/id
ann POST /shows/$show/seats {"segments": [{"categoryId": "$category", "row": "A", "seats": ["1", "2", "3", "4", "5"]}]}
ann POST /shows/$show/publish
ann POST /shows/$show/issue {"categoryId": "$category", "quantity": 2, "method": "cash", "email": "walk-in-$n@example.com"} -> order=/id ticket=/tickets/0/id /status=complete /total=18
ann POST /shows/$show/orders/$order/resend
ann POST /shows/$show/gates {"name": "North"} -> gate=/id
ann POST /shows/$show/scans {"scanId": "1", "ticketId": "$ticket", "orderId": "$order", "anyDay": true} -> /admitted=true /admittedCount=1 /expectedCount=2
ann POST /shows/$show/scans/undo {"ticketId": "$ticket"}
ann GET /shows/$show/door -> /admitted=0
ann POST /shows/$show/scans/offline {"scans": [{"scanId": "2", "ticketId": "$ticket", "orderId": "$order", "scannedAt": "$soon"}]}
ann GET /shows/$show/door -> /admitted=1
ann DELETE /tickets/$ticket/admit
ann GET /shows/$show/door -> /admitted=0
ann DELETE /shows/$show/gates/$gate
ann PUT /shows/$show/orders/$order/email {"email": "walked-in-$n@example.com"} -> /email=walked-in-$n@example.com
ann POST /shows/$show/orders/$order/refund {"ticketIds": ["$ticket"]} -> /refunded=9
operator POST /operator/orders/$order/refund -> /refunded=9
ann POST /shows/$show/orders/$order/repaid -> /refunded=18 /status=refunded
ann POST /shows/$show/orders/$order/relist {"ticketIds": ["$ticket"]}
ann GET /shows/$show -> /free=4 /sold=0
ann POST /shows/$show/issue {"categoryId": "$category", "quantity": 1, "method": "complimentary"} -> /total=0
ann POST /shows/$show/issue {"categoryId": "$category", "quantity": 1, "method": "invoice"} -> order=/id
operator POST /operator/orders/$order/refund
ann POST /shows/$show/orders/$order/withdraw-refunds {"reason": "Wrong"} -> /refunds/0/withdrawn/amountMinor=900
ann POST /shows/$show/orders/$order/unpaid -> /status=refunded /refunds/1/unpaid=true
ann PATCH /shows/$show {"startsAt": "2020-07-01T19:00:00Z"} -> /rejected=invalid

# Two dates, and an exchange between them.
ann POST /shows {"name": "Dates $n", "taxRate": "10", "venue": "Barn", "timeZone": "UTC", "startsAt": "2030-07-01T19:00:00Z", "currency": "USD"} -> show=/id
ann POST /shows {"name": "Dates $n", "productionId": "$show", "venue": "Barn", "timeZone": "UTC", "startsAt": "2030-07-02T19:00:00Z", "currency": "USD"} -> later=/id
ann POST /shows/$show/plan {"text": "section,row,seat,category,price\nStalls,A,1-3,Stalls,9", "createCategories": true}
ann POST /shows/$show/categories {"name": "Front", "price": "11.00", "prices": [{"name": "Young", "price": "5.00", "limit": 1, "byNameOnly": true}]} -> category=/id /taxRate=10
ann POST /shows/$show/seats/move {"categoryId": "$category", "section": "Stalls"} -> /moved=3
ann POST /shows/$later/categories {"name": "Floor", "price": "4.00", "capacity": 1} -> floor=/id
ann PATCH /shows/$show?allDates=true {"taxRate": "20"} -> /keptDates/0=$later
ann POST /shows/$show/publish -> /lowestPrice=11
ann POST /shows/$later/publish
bob POST /shows/$show/orders {"quantity": 2} -> order=/id ticket=/tickets/0/id other=/tickets/1/id
bob POST /payments {"orderId": "$order", "token": "tok_visa"} -> /orderStatus=complete
bob !POST /shows/$show/orders/$order/exchange {"ticketIds": ["$ticket"], "to": {"showId": "$later", "categoryId": "$floor"}}
ann !POST /shows/$show/orders/$order/exchange {"ticketIds": ["$ticket", "$other"], "to": {"showId": "$later", "categoryId": "$floor"}}
ann POST /shows/$show/orders/$order/exchange {"ticketIds": ["$ticket"], "to": {"showId": "$later", "categoryId": "$floor"}} -> new=/tickets/0/id /total=11
ann POST /shows/$show/scans {"scanId": "1", "ticketId": "$ticket", "orderId": "$order", "anyDay": true} -> /admitted=false
ann GET /shows/$show -> /free=2 /sold=1
ann GET /shows/$later/takings -> /totals/0/earned=11
ann POST /shows/$later/cancel {}
ann ?GET /shows/$later/jobs -> /jobs/0/status=done
bob GET /orders/$order -> /refunds/0/amount=11 /refunds/0/tickets/0/ticketId=$new

# Guests with free tickets.
ann POST /shows {"name": "Free $n", "venue": "Barn", "timeZone": "UTC", "startsAt": "2030-07-01T19:00:00Z", "currency": "USD"} -> show=/id
ann POST /shows/$show/categories {"name": "Floor", "price": "0", "capacity": 9} -> category=/id
ann POST /shows/$show/publish
guest POST /users/guest -> visitor=/id
guest POST /shows/$show/orders {"parties": [{"categoryId": "$category", "quantity": 1}], "code": "NONE1234"} -> first=/id
guest DELETE /orders/$first
guest POST /shows/$show/orders {"quantity": $party} -> order=/id
guest POST /payments {"orderId": "$order", "email": "guest-$n@example.com"} -> /status=complete
guest POST /shows/$show/orders {"quantity": 1} -> gift=/id
guest PUT /orders/$gift/email {"email": "gift-$n@example.com"} -> /email=gift-$n@example.com
guest GET /orders/$order/email -> /email=guest-$n@example.com
bob POST /shows/$show/orders {"quantity": 1} -> ticket=/tickets/0/id
bob POST /transfers {"ticketIds": ["$ticket"]} -> link=/token
guest POST /transfers/accept {"token": "$link", "email": "friend-$n@example.com"} -> /status=accepted
guest PUT /users/me/email {"email": "guests-$n@example.com"}
guest propose {"ResumeGuest": {"user": "$visitor", "email": "guests-$n@example.com", "agent": ""}}
guest propose {"ClaimGuest": {"password_hash": "none"}}
nobody POST /users/guest -> stranger=/id
operator DELETE /operator/users/$stranger -> /erased=true

# More than a show's rules allow.
ann POST /shows {"name": "Strict $n", "ticketsPerBuyerMax": 2, "resaleAllowed": false, "venue": "Barn", "timeZone": "UTC", "startsAt": "2030-07-01T19:00:00Z", "currency": "USD"} -> show=/id
ann POST /shows/$show/categories {"name": "Floor", "price": "9.00", "capacity": 3, "prices": [{"name": "Club", "price": "4.00", "code": "CLUB1234"}, {"name": "Early", "price": "5.00", "limit": 1}, {"name": "Late", "price": "6.00", "from": "2030-06-30T19:00:00Z"}]} -> category=/id
ann POST /shows/$show/publish
bob !POST /shows/$show/orders {"quantity": 3} -> /rejected=buyer_limit
bob !POST /shows/$show/waiting-list {"categoryId": "$category", "quantity": 4} -> /rejected=buyer_limit
bob !POST /shows/$show/orders {"quantity": 1, "priceName": "Club"} -> /rejected=price_not_available
bob !POST /shows/$show/orders {"quantity": 1, "priceName": "Club", "code": "CLUB4321"} -> /rejected=price_not_available
bob !POST /shows/$show/orders {"quantity": 2, "priceName": "Early"} -> /rejected=price_not_available
bob !POST /shows/$show/orders {"quantity": 1, "priceName": "Late"} -> /rejected=price_not_available
bob !POST /shows/$show/orders {"quantity": 1, "maxPrice": "3.99"} -> /rejected=above_max_price
ann !POST /shows/$show/issue {"categoryId": "$category", "quantity": 4, "method": "cash"} -> /rejected=sold_out
bob POST /shows/$show/orders {"quantity": 2} -> order=/id ticket=/tickets/0/id
bob POST /payments {"orderId": "$order", "token": "tok_visa"} -> /amount=18
bob !POST /tickets/$ticket/resale {"price": "5.00"} -> /rejected=resale_forbidden
ann !POST /shows/$show/orders/$order/refund {"amount": "18.01"}
ann !POST /shows/$show/orders/$order/refund {"ticketIds": ["$nothing"]}
bob !POST /shows/$show/orders/$order/refund {}
bob !POST /shows/$show/scans {"scanId": "1", "ticketId": "$ticket", "orderId": "$order", "anyDay": true}
ann POST /organisers/me/staff {"email": "eve-$n@example.com", "role": "box_office"} -> link=/token
joe !POST /organisers/staff/accept {"token": "$link"} -> /rejected=invitation_for_other
eve POST /organisers/staff/accept {"token": "$link"}
eve !PATCH /shows/$show {"description": "Mine"} -> /rejected=role_too_low
eve !POST /shows/$show/cancel {}
eve !POST /shows/$show/orders/$order/refund {}

# A show that is not on sale yet.
ann POST /shows {"name": "Later $n", "saleStartsAt": "2030-06-30T19:00:00Z", "venue": "Barn", "timeZone": "UTC", "startsAt": "2030-07-01T19:00:00Z", "currency": "USD"} -> show=/id
ann POST /shows/$show/categories {"name": "Floor", "price": "9.00", "capacity": 3}
bob !POST /shows/$show/orders {"quantity": 1} -> /rejected=show_not_found
bob !POST /shows/$show/publish
ann POST /shows/$show/publish
bob !POST /shows/$show/orders {"quantity": 1} -> /rejected=sale_not_started

# A waiting room.
ann POST /shows {"name": "Room $n", "venue": "Barn", "timeZone": "UTC", "startsAt": "2030-07-01T19:00:00Z", "currency": "USD"} -> show=/id
ann POST /shows/$show/categories {"name": "Floor", "price": "9.00", "capacity": 9}
ann POST /shows/$show/publish
ann PUT /shows/$show/room {"mode": "anonymous"}
bob POST /shows/$show/room/tokens -> place=/token
bob wait
bob POST /shows/$show/room/passes {"token": "$place"} -> /rejected=*
ann DELETE /shows/$show/room
eve POST /shows/$show/orders {"quantity": 1}

# A waiting list for standing tickets.
ann POST /shows {"name": "Full $n", "saleEndsAt": "$soon", "venue": "Barn", "timeZone": "UTC", "startsAt": "2030-07-01T19:00:00Z", "currency": "USD"} -> show=/id
ann POST /shows/$show/categories {"name": "Floor", "price": "9.00", "capacity": 5} -> category=/id
ann POST /shows/$show/publish
bob POST /shows/$show/orders {"quantity": 5} -> order=/id
eve POST /shows/$show/waiting-list {"categoryId": "$category", "quantity": $party}
joe POST /shows/$show/waiting-list {"categoryId": "$category", "quantity": $party}
kim POST /shows/$show/waiting-list {"categoryId": "$category", "quantity": $party}
bob POST /shows/$show/waiting-list {"categoryId": "$category", "quantity": 1}
bob DELETE /shows/$show/waiting-list
bob DELETE /orders/$order
eve GET /orders -> /0/ticket/showId=$show
bob POST /shows/$show/orders {"quantity": $party} -> /rejected=*

# A waiting list for seats.
ann POST /shows {"name": "Full $n", "saleEndsAt": "$soon", "venue": "Barn", "timeZone": "UTC", "startsAt": "2030-07-01T19:00:00Z", "currency": "USD"} -> show=/id
ann POST /shows/$show/categories {"name": "Stalls", "price": "9.00"} -> category=/id
ann POST /shows/$show/seats {"segments": [{"categoryId": "$category", "row": "A", "seats": ["1", "2", "3", "4", "5"]}]}
ann POST /shows/$show/publish
bob POST /shows/$show/orders {"quantity": 5} -> order=/id
eve POST /shows/$show/waiting-list {"categoryId": "$category", "quantity": $party}
joe POST /shows/$show/waiting-list {"categoryId": "$category", "quantity": $party}
kim POST /shows/$show/waiting-list {"categoryId": "$category", "quantity": $party}
bob DELETE /orders/$order
eve GET /orders -> /0/ticket/showId=$show
bob POST /shows/$show/orders {"quantity": $party} -> /rejected=*

# A sale with a tax, as its buyer and its organiser see it, and the refund of one ticket.
ann PUT /organisers/me {"name": "Ann $n", "taxNote": "Exempt"} -> /taxNote=Exempt
ann POST /shows {"name": "Books $n", "venue": "Barn", "timeZone": "UTC", "startsAt": "2030-07-01T19:00:00Z", "currency": "USD"} -> show=/id
ann POST /shows/$show/categories {"name": "Stalls", "price": "11.00", "taxRate": "10"} -> category=/id
ann POST /shows/$show/seats {"segments": [{"categoryId": "$category", "section": "Left", "row": "A", "seats": ["1", "2", "3", "4"]}]} -> /added=4
ann POST /shows/$show/publish -> /lowestPrice=11
bob GET /shows?name=Books+$n&startsAt=2030-07-01T19:00:00Z -> /0/id=$show
bob POST /shows/$show/orders {"quantity": 2} -> order=/id ticket=/tickets/0/id other=/tickets/1/id /total=22 /ticket/venue=Barn /ticket/section=Left
bob POST /payments {"orderId": "$order", "token": "tok_visa"} -> payment=/id /orderStatus=complete
bob wait
bob ?GET /payments/$payment -> /status=captured
bob GET /shows/$show/sections -> /0/categories/0/free=2
bob GET /users/me/tickets -> /1/state=valid /1/resalePriceMax=11
bob GET /orders/$order/receipts -> /0/number=1 /0/net=20 /0/tax=2
ann GET /shows/$show/orders -> /0/id=$order
ann GET /shows/$show/takings -> /totals/0/earned=22
ann GET /sales/totals -> /0/sales=2
ann GET /sales/shows -> /0/sold=22
operator POST /operator/orders/$order/refund {"ticketIds": ["$ticket"]} -> /refunds/0/amount=11 /tickets/1/refundable=11
bob wait
bob ?GET /orders/$order -> /refunded=11
ann POST /shows/$show/messages {"message": "Bring a coat"}
bob GET /users/me/tickets -> /0/ticketId=$other /1=null
bob GET /orders/$order/receipts -> /1/kind=credit_note /1/number=2 /1/gross=11
ann GET /shows/$show/takings -> /totals/0/earned=11 /refunds/0/done/amount=11
ann GET /sales/totals -> /0/salesRefunded=1
ann GET /shows/$show/door -> /expected=1
ann GET /shows/$show -> /free=2 /sold=1 /sections/0=Left
ann ?GET /shows/$show/jobs -> /jobs/0/status=done
ann GET /shows/$show/jobs -> /jobs/0/ticketsDone=1 /jobs/0/notices=1
"#;
