// Types of Holdfast's events. Generated from events/src/wire/types.rs by a test; do not edit.

/** A ticket was put on sale. */
export interface TicketCreated {
  /** The ticket's category, if its show has an organiser. */
  categoryId?: string;
  currency: string;
  /** The version of the change that last corrected the ticket's details while a buyer had it. Equal to `version` if this event is that change. */
  detailsVersion?: number;
  id: string;
  /** The order that has locked or bought it. */
  orderId?: string;
  price: number;
  /** The version of the change that set the price. Equal to `version` if this event is that change. */
  priceVersion: number;
  /** Present and true after a refund took the ticket back from its buyer, until it is on sale again. */
  refunded?: boolean;
  /** The ticket's show. A show without an organiser has no events of its own. */
  showId?: string;
  /** The time at which the event begins. */
  startsAt?: string;
  /** The status of a ticket. */
  status: 'available' | 'locked' | 'offered' | 'sold' | 'withdrawn';
  /** The IANA name of the venue's time zone. */
  timeZone?: string;
  title: string;
  /** The seller. */
  userId: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** A ticket changed: its listing, its buyer or its lock, or it was withdrawn. */
export interface TicketUpdated {
  /** The ticket's category, if its show has an organiser. */
  categoryId?: string;
  currency: string;
  /** The version of the change that last corrected the ticket's details while a buyer had it. Equal to `version` if this event is that change. */
  detailsVersion?: number;
  id: string;
  /** The order that has locked or bought it. */
  orderId?: string;
  price: number;
  /** The version of the change that set the price. Equal to `version` if this event is that change. */
  priceVersion: number;
  /** Present and true after a refund took the ticket back from its buyer, until it is on sale again. */
  refunded?: boolean;
  /** The ticket's show. A show without an organiser has no events of its own. */
  showId?: string;
  /** The time at which the event begins. */
  startsAt?: string;
  /** The status of a ticket. */
  status: 'available' | 'locked' | 'offered' | 'sold' | 'withdrawn';
  /** The IANA name of the venue's time zone. */
  timeZone?: string;
  title: string;
  /** The seller. */
  userId: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** A buyer locked tickets. */
export interface OrderCreated {
  /** Present once a bank transfer was requested for the order. */
  bankTransfer?: {
    payBy: string;
    /** The creditor reference (ISO 11649) that the buyer gives their bank. */
    reference: string;
    /** The money that has arrived and bought nothing, until staff have repaid it. */
    repaymentDue?: number;
    /** Present if this event is a change of the transfer itself. */
    step?: 'requested' | 'rescheduled' | 'overdue' | 'money_recorded' | 'repaid';
  };
  currency: string;
  /** The expiry time of the lock, in ledger time. */
  expiresAt: string;
  /** The organiser's own id of the order, if they have given one. */
  externalId?: string;
  /** In `order:created`, whether the ledger has placed the order for a party on a waiting list. */
  fromWaitingList?: boolean;
  /** Present and true if staff have placed the order as a hold. */
  hold?: boolean;
  id: string;
  /** Present from `order:completed` on, if the box office has issued the order. It then has no payment. */
  method?: 'complimentary' | 'cash' | 'terminal' | 'invoice' | 'external';
  /** The reason, if the order is cancelled. */
  reason?: 'buyer' | 'expired' | 'payment_failed' | 'banned' | 'withdrawn' | 'operator';
  /** In `order:refunded`, the refund that has caused it. */
  refund?: {
    /** How the money travels: `ledger` at our request, `provider` by a refund made there, `dispute` by a chargeback, `manual` in another way, and `box_office` from the organiser's staff. */
    channel: 'ledger' | 'provider' | 'dispute' | 'manual' | 'box_office';
    id: string;
    /** Why money goes back. With `operator`, `request`, `cancellation` and `move`, the tickets go back too. */
    reason: 'operator' | 'request' | 'resale' | 'cancellation' | 'move' | 'amount' | 'provider';
  };
  /** Present if this event is the buyer's request for a refund, or the decision on it. */
  refundRequest?: {
    /** The decision on a buyer's refund request. */
    answer?: 'granted' | 'refused';
    askedAt: string;
  };
  /** The money returned so far. In a complete order it is a part of the price. */
  refunded?: number;
  /** Present for a season ticket. */
  seasonId?: string;
  /** Present and true if an import has made the change, and the buyer is not told of it. */
  silent?: boolean;
  /** The status of an order. */
  status: 'created' | 'awaiting:payment' | 'complete' | 'cancelled' | 'refunded';
  /** The ticket, if the order has exactly one. */
  ticket?: {
    id: string;
    price: number;
    /** The ticket's organised show. Older events lack it. */
    showId?: string;
  };
  tickets: Array<{
    id: string;
    price: number;
    /** The ticket's organised show. Older events lack it. */
    showId?: string;
  }>;
  /** The buyer. */
  userId: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** An order ended without a sale. Its tickets are free again. */
export interface OrderCancelled {
  /** Present once a bank transfer was requested for the order. */
  bankTransfer?: {
    payBy: string;
    /** The creditor reference (ISO 11649) that the buyer gives their bank. */
    reference: string;
    /** The money that has arrived and bought nothing, until staff have repaid it. */
    repaymentDue?: number;
    /** Present if this event is a change of the transfer itself. */
    step?: 'requested' | 'rescheduled' | 'overdue' | 'money_recorded' | 'repaid';
  };
  currency: string;
  /** The expiry time of the lock, in ledger time. */
  expiresAt: string;
  /** The organiser's own id of the order, if they have given one. */
  externalId?: string;
  /** In `order:created`, whether the ledger has placed the order for a party on a waiting list. */
  fromWaitingList?: boolean;
  /** Present and true if staff have placed the order as a hold. */
  hold?: boolean;
  id: string;
  /** Present from `order:completed` on, if the box office has issued the order. It then has no payment. */
  method?: 'complimentary' | 'cash' | 'terminal' | 'invoice' | 'external';
  /** The reason, if the order is cancelled. */
  reason?: 'buyer' | 'expired' | 'payment_failed' | 'banned' | 'withdrawn' | 'operator';
  /** In `order:refunded`, the refund that has caused it. */
  refund?: {
    /** How the money travels: `ledger` at our request, `provider` by a refund made there, `dispute` by a chargeback, `manual` in another way, and `box_office` from the organiser's staff. */
    channel: 'ledger' | 'provider' | 'dispute' | 'manual' | 'box_office';
    id: string;
    /** Why money goes back. With `operator`, `request`, `cancellation` and `move`, the tickets go back too. */
    reason: 'operator' | 'request' | 'resale' | 'cancellation' | 'move' | 'amount' | 'provider';
  };
  /** Present if this event is the buyer's request for a refund, or the decision on it. */
  refundRequest?: {
    /** The decision on a buyer's refund request. */
    answer?: 'granted' | 'refused';
    askedAt: string;
  };
  /** The money returned so far. In a complete order it is a part of the price. */
  refunded?: number;
  /** Present for a season ticket. */
  seasonId?: string;
  /** Present and true if an import has made the change, and the buyer is not told of it. */
  silent?: boolean;
  /** The status of an order. */
  status: 'created' | 'awaiting:payment' | 'complete' | 'cancelled' | 'refunded';
  /** The ticket, if the order has exactly one. */
  ticket?: {
    id: string;
    price: number;
    /** The ticket's organised show. Older events lack it. */
    showId?: string;
  };
  tickets: Array<{
    id: string;
    price: number;
    /** The ticket's organised show. Older events lack it. */
    showId?: string;
  }>;
  /** The buyer. */
  userId: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** A lock expired. Accompanies order:cancelled, with its version. */
export interface ExpirationComplete {
  orderId: string;
}

/** A payment was authorised and completed its order. The money is captured next. */
export interface PaymentCreated {
  amount: number;
  /** The number of the attempt, from 1. 0: a restore has lost the payment, and its money goes back. */
  attempt: number;
  currency: string;
  /** The status of a dispute (chargeback). If it is lost, the card issuer has returned the money to the buyer. */
  dispute?: 'opened' | 'won' | 'lost';
  /** The provider's code of a decline or a failed capture. */
  failure?: string;
  /** Why the provider rejects the request, if an operator has to fix the cause. */
  fault?: string;
  id: string;
  /** The next step of the payments service. */
  next?: 'authorize' | 'capture' | 'void' | 'refund';
  orderId: string;
  /** The status of a requested refund that is not complete. */
  refund?: 'pending' | 'failed';
  /** The provider's code of a failed refund. */
  refundFailure?: string;
  /** The money returned so far. */
  refunded?: number;
  /** The status of a payment at the provider. */
  status: 'requested' | 'authorized' | 'captured' | 'capture_failed' | 'declined' | 'voided' | 'refunded';
  /** The provider's id of the charge, for every provider. The name comes from the original application. */
  stripeId?: string;
  /** The buyer. */
  userId: string;
  /** Rises by one with every change. 0 when requested. */
  version: number;
}

/** An order changed: it has a new deadline or new codes, its payment has begun, or its buyer has asked for a refund. */
export interface OrderUpdated {
  /** Present once a bank transfer was requested for the order. */
  bankTransfer?: {
    payBy: string;
    /** The creditor reference (ISO 11649) that the buyer gives their bank. */
    reference: string;
    /** The money that has arrived and bought nothing, until staff have repaid it. */
    repaymentDue?: number;
    /** Present if this event is a change of the transfer itself. */
    step?: 'requested' | 'rescheduled' | 'overdue' | 'money_recorded' | 'repaid';
  };
  currency: string;
  /** The expiry time of the lock, in ledger time. */
  expiresAt: string;
  /** The organiser's own id of the order, if they have given one. */
  externalId?: string;
  /** In `order:created`, whether the ledger has placed the order for a party on a waiting list. */
  fromWaitingList?: boolean;
  /** Present and true if staff have placed the order as a hold. */
  hold?: boolean;
  id: string;
  /** Present from `order:completed` on, if the box office has issued the order. It then has no payment. */
  method?: 'complimentary' | 'cash' | 'terminal' | 'invoice' | 'external';
  /** The reason, if the order is cancelled. */
  reason?: 'buyer' | 'expired' | 'payment_failed' | 'banned' | 'withdrawn' | 'operator';
  /** In `order:refunded`, the refund that has caused it. */
  refund?: {
    /** How the money travels: `ledger` at our request, `provider` by a refund made there, `dispute` by a chargeback, `manual` in another way, and `box_office` from the organiser's staff. */
    channel: 'ledger' | 'provider' | 'dispute' | 'manual' | 'box_office';
    id: string;
    /** Why money goes back. With `operator`, `request`, `cancellation` and `move`, the tickets go back too. */
    reason: 'operator' | 'request' | 'resale' | 'cancellation' | 'move' | 'amount' | 'provider';
  };
  /** Present if this event is the buyer's request for a refund, or the decision on it. */
  refundRequest?: {
    /** The decision on a buyer's refund request. */
    answer?: 'granted' | 'refused';
    askedAt: string;
  };
  /** The money returned so far. In a complete order it is a part of the price. */
  refunded?: number;
  /** Present for a season ticket. */
  seasonId?: string;
  /** Present and true if an import has made the change, and the buyer is not told of it. */
  silent?: boolean;
  /** The status of an order. */
  status: 'created' | 'awaiting:payment' | 'complete' | 'cancelled' | 'refunded';
  /** The ticket, if the order has exactly one. */
  ticket?: {
    id: string;
    price: number;
    /** The ticket's organised show. Older events lack it. */
    showId?: string;
  };
  tickets: Array<{
    id: string;
    price: number;
    /** The ticket's organised show. Older events lack it. */
    showId?: string;
  }>;
  /** The buyer. */
  userId: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** An order was paid. Its tickets are sold. */
export interface OrderCompleted {
  /** Present once a bank transfer was requested for the order. */
  bankTransfer?: {
    payBy: string;
    /** The creditor reference (ISO 11649) that the buyer gives their bank. */
    reference: string;
    /** The money that has arrived and bought nothing, until staff have repaid it. */
    repaymentDue?: number;
    /** Present if this event is a change of the transfer itself. */
    step?: 'requested' | 'rescheduled' | 'overdue' | 'money_recorded' | 'repaid';
  };
  currency: string;
  /** The expiry time of the lock, in ledger time. */
  expiresAt: string;
  /** The organiser's own id of the order, if they have given one. */
  externalId?: string;
  /** In `order:created`, whether the ledger has placed the order for a party on a waiting list. */
  fromWaitingList?: boolean;
  /** Present and true if staff have placed the order as a hold. */
  hold?: boolean;
  id: string;
  /** Present from `order:completed` on, if the box office has issued the order. It then has no payment. */
  method?: 'complimentary' | 'cash' | 'terminal' | 'invoice' | 'external';
  /** The reason, if the order is cancelled. */
  reason?: 'buyer' | 'expired' | 'payment_failed' | 'banned' | 'withdrawn' | 'operator';
  /** In `order:refunded`, the refund that has caused it. */
  refund?: {
    /** How the money travels: `ledger` at our request, `provider` by a refund made there, `dispute` by a chargeback, `manual` in another way, and `box_office` from the organiser's staff. */
    channel: 'ledger' | 'provider' | 'dispute' | 'manual' | 'box_office';
    id: string;
    /** Why money goes back. With `operator`, `request`, `cancellation` and `move`, the tickets go back too. */
    reason: 'operator' | 'request' | 'resale' | 'cancellation' | 'move' | 'amount' | 'provider';
  };
  /** Present if this event is the buyer's request for a refund, or the decision on it. */
  refundRequest?: {
    /** The decision on a buyer's refund request. */
    answer?: 'granted' | 'refused';
    askedAt: string;
  };
  /** The money returned so far. In a complete order it is a part of the price. */
  refunded?: number;
  /** Present for a season ticket. */
  seasonId?: string;
  /** Present and true if an import has made the change, and the buyer is not told of it. */
  silent?: boolean;
  /** The status of an order. */
  status: 'created' | 'awaiting:payment' | 'complete' | 'cancelled' | 'refunded';
  /** The ticket, if the order has exactly one. */
  ticket?: {
    id: string;
    price: number;
    /** The ticket's organised show. Older events lack it. */
    showId?: string;
  };
  tickets: Array<{
    id: string;
    price: number;
    /** The ticket's organised show. Older events lack it. */
    showId?: string;
  }>;
  /** The buyer. */
  userId: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** An expired order is complete after all: a late payment found its tickets still free. */
export interface OrderReinstated {
  /** Present once a bank transfer was requested for the order. */
  bankTransfer?: {
    payBy: string;
    /** The creditor reference (ISO 11649) that the buyer gives their bank. */
    reference: string;
    /** The money that has arrived and bought nothing, until staff have repaid it. */
    repaymentDue?: number;
    /** Present if this event is a change of the transfer itself. */
    step?: 'requested' | 'rescheduled' | 'overdue' | 'money_recorded' | 'repaid';
  };
  currency: string;
  /** The expiry time of the lock, in ledger time. */
  expiresAt: string;
  /** The organiser's own id of the order, if they have given one. */
  externalId?: string;
  /** In `order:created`, whether the ledger has placed the order for a party on a waiting list. */
  fromWaitingList?: boolean;
  /** Present and true if staff have placed the order as a hold. */
  hold?: boolean;
  id: string;
  /** Present from `order:completed` on, if the box office has issued the order. It then has no payment. */
  method?: 'complimentary' | 'cash' | 'terminal' | 'invoice' | 'external';
  /** The reason, if the order is cancelled. */
  reason?: 'buyer' | 'expired' | 'payment_failed' | 'banned' | 'withdrawn' | 'operator';
  /** In `order:refunded`, the refund that has caused it. */
  refund?: {
    /** How the money travels: `ledger` at our request, `provider` by a refund made there, `dispute` by a chargeback, `manual` in another way, and `box_office` from the organiser's staff. */
    channel: 'ledger' | 'provider' | 'dispute' | 'manual' | 'box_office';
    id: string;
    /** Why money goes back. With `operator`, `request`, `cancellation` and `move`, the tickets go back too. */
    reason: 'operator' | 'request' | 'resale' | 'cancellation' | 'move' | 'amount' | 'provider';
  };
  /** Present if this event is the buyer's request for a refund, or the decision on it. */
  refundRequest?: {
    /** The decision on a buyer's refund request. */
    answer?: 'granted' | 'refused';
    askedAt: string;
  };
  /** The money returned so far. In a complete order it is a part of the price. */
  refunded?: number;
  /** Present for a season ticket. */
  seasonId?: string;
  /** Present and true if an import has made the change, and the buyer is not told of it. */
  silent?: boolean;
  /** The status of an order. */
  status: 'created' | 'awaiting:payment' | 'complete' | 'cancelled' | 'refunded';
  /** The ticket, if the order has exactly one. */
  ticket?: {
    id: string;
    price: number;
    /** The ticket's organised show. Older events lack it. */
    showId?: string;
  };
  tickets: Array<{
    id: string;
    price: number;
    /** The ticket's organised show. Older events lack it. */
    showId?: string;
  }>;
  /** The buyer. */
  userId: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** A buyer asked to pay. */
export interface PaymentRequested {
  amount: number;
  /** The number of the attempt, from 1. 0: a restore has lost the payment, and its money goes back. */
  attempt: number;
  currency: string;
  /** The status of a dispute (chargeback). If it is lost, the card issuer has returned the money to the buyer. */
  dispute?: 'opened' | 'won' | 'lost';
  /** The provider's code of a decline or a failed capture. */
  failure?: string;
  /** Why the provider rejects the request, if an operator has to fix the cause. */
  fault?: string;
  id: string;
  /** The next step of the payments service. */
  next?: 'authorize' | 'capture' | 'void' | 'refund';
  orderId: string;
  /** The status of a requested refund that is not complete. */
  refund?: 'pending' | 'failed';
  /** The provider's code of a failed refund. */
  refundFailure?: string;
  /** The money returned so far. */
  refunded?: number;
  /** The status of a payment at the provider. */
  status: 'requested' | 'authorized' | 'captured' | 'capture_failed' | 'declined' | 'voided' | 'refunded';
  /** The provider's id of the charge, for every provider. The name comes from the original application. */
  stripeId?: string;
  /** The buyer. */
  userId: string;
  /** Rises by one with every change. 0 when requested. */
  version: number;
}

/** A payment changed its status. */
export interface PaymentUpdated {
  amount: number;
  /** The number of the attempt, from 1. 0: a restore has lost the payment, and its money goes back. */
  attempt: number;
  currency: string;
  /** The status of a dispute (chargeback). If it is lost, the card issuer has returned the money to the buyer. */
  dispute?: 'opened' | 'won' | 'lost';
  /** The provider's code of a decline or a failed capture. */
  failure?: string;
  /** Why the provider rejects the request, if an operator has to fix the cause. */
  fault?: string;
  id: string;
  /** The next step of the payments service. */
  next?: 'authorize' | 'capture' | 'void' | 'refund';
  orderId: string;
  /** The status of a requested refund that is not complete. */
  refund?: 'pending' | 'failed';
  /** The provider's code of a failed refund. */
  refundFailure?: string;
  /** The money returned so far. */
  refunded?: number;
  /** The status of a payment at the provider. */
  status: 'requested' | 'authorized' | 'captured' | 'capture_failed' | 'declined' | 'voided' | 'refunded';
  /** The provider's id of the charge, for every provider. The name comes from the original application. */
  stripeId?: string;
  /** The buyer. */
  userId: string;
  /** Rises by one with every change. 0 when requested. */
  version: number;
}

/** A user signed up. */
export interface UserCreated {
  banned: boolean;
  /** Tokens with a lower epoch are no longer valid. */
  epoch: number;
  /** The account's personal data was erased. */
  erased: boolean;
  id: string;
  /** In `user:notified`. */
  news?: {
    amount?: number;
    currency?: string;
    kind: 'payout_account_created' | 'payout_account_restricted' | 'payout_requested' | 'paid_out' | 'delivery_awaited' | 'delivery_reminder' | 'delivery_sent' | 'delivery_missed' | 'delivery_readdressed' | 'delivery_stopped' | 'delivery_disputed' | 'delivery_dispute_closed' | 'delivery_postponed' | 'payout_by_hand' | 'bank_account_changed' | 'order_resent' | 'delivery_merged' | 'tickets_withdrawn' | 'tickets_allowed';
    orderId?: string;
    payoutId?: string;
    ticketId?: string;
  };
  /** In `user:tickets_moved`: the order, if only one has moved. */
  orderId?: string;
  /** In `user:resale_offered`: the show for which the user waits. */
  showId?: string;
  /** The address was verified. */
  verified: boolean;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** An account changed. */
export interface UserUpdated {
  banned: boolean;
  /** Tokens with a lower epoch are no longer valid. */
  epoch: number;
  /** The account's personal data was erased. */
  erased: boolean;
  id: string;
  /** In `user:notified`. */
  news?: {
    amount?: number;
    currency?: string;
    kind: 'payout_account_created' | 'payout_account_restricted' | 'payout_requested' | 'paid_out' | 'delivery_awaited' | 'delivery_reminder' | 'delivery_sent' | 'delivery_missed' | 'delivery_readdressed' | 'delivery_stopped' | 'delivery_disputed' | 'delivery_dispute_closed' | 'delivery_postponed' | 'payout_by_hand' | 'bank_account_changed' | 'order_resent' | 'delivery_merged' | 'tickets_withdrawn' | 'tickets_allowed';
    orderId?: string;
    payoutId?: string;
    ticketId?: string;
  };
  /** In `user:tickets_moved`: the order, if only one has moved. */
  orderId?: string;
  /** In `user:resale_offered`: the show for which the user waits. */
  showId?: string;
  /** The address was verified. */
  verified: boolean;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** An account was banned. Its tokens are no longer valid. */
export interface UserBanned {
  banned: boolean;
  /** Tokens with a lower epoch are no longer valid. */
  epoch: number;
  /** The account's personal data was erased. */
  erased: boolean;
  id: string;
  /** In `user:notified`. */
  news?: {
    amount?: number;
    currency?: string;
    kind: 'payout_account_created' | 'payout_account_restricted' | 'payout_requested' | 'paid_out' | 'delivery_awaited' | 'delivery_reminder' | 'delivery_sent' | 'delivery_missed' | 'delivery_readdressed' | 'delivery_stopped' | 'delivery_disputed' | 'delivery_dispute_closed' | 'delivery_postponed' | 'payout_by_hand' | 'bank_account_changed' | 'order_resent' | 'delivery_merged' | 'tickets_withdrawn' | 'tickets_allowed';
    orderId?: string;
    payoutId?: string;
    ticketId?: string;
  };
  /** In `user:tickets_moved`: the order, if only one has moved. */
  orderId?: string;
  /** In `user:resale_offered`: the show for which the user waits. */
  showId?: string;
  /** The address was verified. */
  verified: boolean;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** A user asked for a link to choose a new password. */
export interface UserResetRequested {
  /** The expiry time of the request, in ledger time. */
  expiresAt: string;
  /** The account. */
  id: string;
  requestId: string;
  /** The version of the account, which the request raises by one. */
  version: number;
}

/** A user asked for a link to confirm their address. */
export interface UserVerificationRequested {
  /** The expiry time of the request, in ledger time. */
  expiresAt: string;
  /** The account. */
  id: string;
  requestId: string;
  /** The version of the account, which the request raises by one. */
  version: number;
}

/** A buyer joined the line for a ticket that another buyer has. */
export interface LineJoined {
  id: string;
  /** The expiry time of the offer, in ledger time, if there is one. */
  offeredUntil?: string;
  /** The order that locked the ticket, if the place was taken. */
  orderId?: string;
  /** The reason, if the place was left. */
  reason?: 'user' | 'banned' | 'erased' | 'closed';
  /** The status of a place in a line. */
  status: 'waiting' | 'offered' | 'taken' | 'left' | 'passed';
  ticketId: string;
  /** The waiting buyer. */
  userId: string;
  /** Rises by one with every change. 0 when joined. */
  version: number;
}

/** The ticket is free again, and offered to the next buyer in line. */
export interface LineOffered {
  id: string;
  /** The expiry time of the offer, in ledger time, if there is one. */
  offeredUntil?: string;
  /** The order that locked the ticket, if the place was taken. */
  orderId?: string;
  /** The reason, if the place was left. */
  reason?: 'user' | 'banned' | 'erased' | 'closed';
  /** The status of a place in a line. */
  status: 'waiting' | 'offered' | 'taken' | 'left' | 'passed';
  ticketId: string;
  /** The waiting buyer. */
  userId: string;
  /** Rises by one with every change. 0 when joined. */
  version: number;
}

/** The buyer with the offer has locked the ticket. */
export interface LineTaken {
  id: string;
  /** The expiry time of the offer, in ledger time, if there is one. */
  offeredUntil?: string;
  /** The order that locked the ticket, if the place was taken. */
  orderId?: string;
  /** The reason, if the place was left. */
  reason?: 'user' | 'banned' | 'erased' | 'closed';
  /** The status of a place in a line. */
  status: 'waiting' | 'offered' | 'taken' | 'left' | 'passed';
  ticketId: string;
  /** The waiting buyer. */
  userId: string;
  /** Rises by one with every change. 0 when joined. */
  version: number;
}

/** A place in the line ended: the buyer left, or the ticket is no longer for sale. */
export interface LineLeft {
  id: string;
  /** The expiry time of the offer, in ledger time, if there is one. */
  offeredUntil?: string;
  /** The order that locked the ticket, if the place was taken. */
  orderId?: string;
  /** The reason, if the place was left. */
  reason?: 'user' | 'banned' | 'erased' | 'closed';
  /** The status of a place in a line. */
  status: 'waiting' | 'offered' | 'taken' | 'left' | 'passed';
  ticketId: string;
  /** The waiting buyer. */
  userId: string;
  /** Rises by one with every change. 0 when joined. */
  version: number;
}

/** An offer expired, and the next buyer in line gets it. */
export interface LinePassed {
  id: string;
  /** The expiry time of the offer, in ledger time, if there is one. */
  offeredUntil?: string;
  /** The order that locked the ticket, if the place was taken. */
  orderId?: string;
  /** The reason, if the place was left. */
  reason?: 'user' | 'banned' | 'erased' | 'closed';
  /** The status of a place in a line. */
  status: 'waiting' | 'offered' | 'taken' | 'left' | 'passed';
  ticketId: string;
  /** The waiting buyer. */
  userId: string;
  /** Rises by one with every change. 0 when joined. */
  version: number;
}

/** Money of an order was returned: all of it, or a part while the order stays complete. */
export interface OrderRefunded {
  /** Present once a bank transfer was requested for the order. */
  bankTransfer?: {
    payBy: string;
    /** The creditor reference (ISO 11649) that the buyer gives their bank. */
    reference: string;
    /** The money that has arrived and bought nothing, until staff have repaid it. */
    repaymentDue?: number;
    /** Present if this event is a change of the transfer itself. */
    step?: 'requested' | 'rescheduled' | 'overdue' | 'money_recorded' | 'repaid';
  };
  currency: string;
  /** The expiry time of the lock, in ledger time. */
  expiresAt: string;
  /** The organiser's own id of the order, if they have given one. */
  externalId?: string;
  /** In `order:created`, whether the ledger has placed the order for a party on a waiting list. */
  fromWaitingList?: boolean;
  /** Present and true if staff have placed the order as a hold. */
  hold?: boolean;
  id: string;
  /** Present from `order:completed` on, if the box office has issued the order. It then has no payment. */
  method?: 'complimentary' | 'cash' | 'terminal' | 'invoice' | 'external';
  /** The reason, if the order is cancelled. */
  reason?: 'buyer' | 'expired' | 'payment_failed' | 'banned' | 'withdrawn' | 'operator';
  /** In `order:refunded`, the refund that has caused it. */
  refund?: {
    /** How the money travels: `ledger` at our request, `provider` by a refund made there, `dispute` by a chargeback, `manual` in another way, and `box_office` from the organiser's staff. */
    channel: 'ledger' | 'provider' | 'dispute' | 'manual' | 'box_office';
    id: string;
    /** Why money goes back. With `operator`, `request`, `cancellation` and `move`, the tickets go back too. */
    reason: 'operator' | 'request' | 'resale' | 'cancellation' | 'move' | 'amount' | 'provider';
  };
  /** Present if this event is the buyer's request for a refund, or the decision on it. */
  refundRequest?: {
    /** The decision on a buyer's refund request. */
    answer?: 'granted' | 'refused';
    askedAt: string;
  };
  /** The money returned so far. In a complete order it is a part of the price. */
  refunded?: number;
  /** Present for a season ticket. */
  seasonId?: string;
  /** Present and true if an import has made the change, and the buyer is not told of it. */
  silent?: boolean;
  /** The status of an order. */
  status: 'created' | 'awaiting:payment' | 'complete' | 'cancelled' | 'refunded';
  /** The ticket, if the order has exactly one. */
  ticket?: {
    id: string;
    price: number;
    /** The ticket's organised show. Older events lack it. */
    showId?: string;
  };
  tickets: Array<{
    id: string;
    price: number;
    /** The ticket's organised show. Older events lack it. */
    showId?: string;
  }>;
  /** The buyer. */
  userId: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** An API key was created for an account. */
export interface UserApiKeyCreated {
  banned: boolean;
  /** Tokens with a lower epoch are no longer valid. */
  epoch: number;
  /** The account's personal data was erased. */
  erased: boolean;
  id: string;
  /** In `user:notified`. */
  news?: {
    amount?: number;
    currency?: string;
    kind: 'payout_account_created' | 'payout_account_restricted' | 'payout_requested' | 'paid_out' | 'delivery_awaited' | 'delivery_reminder' | 'delivery_sent' | 'delivery_missed' | 'delivery_readdressed' | 'delivery_stopped' | 'delivery_disputed' | 'delivery_dispute_closed' | 'delivery_postponed' | 'payout_by_hand' | 'bank_account_changed' | 'order_resent' | 'delivery_merged' | 'tickets_withdrawn' | 'tickets_allowed';
    orderId?: string;
    payoutId?: string;
    ticketId?: string;
  };
  /** In `user:tickets_moved`: the order, if only one has moved. */
  orderId?: string;
  /** In `user:resale_offered`: the show for which the user waits. */
  showId?: string;
  /** The address was verified. */
  verified: boolean;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** An organiser drafted a show. */
export interface ShowCreated {
  /** The street address of the venue. */
  address?: string;
  /** The most standing tickets on each day, in all categories together. */
  capacity?: number;
  city?: string;
  currency: string;
  endsAt?: string;
  id: string;
  name: string;
  /** The dates of one production share it. Absent below version 7 of the cluster, like `city`. */
  productionId?: string;
  saleEndsAt: string;
  /** Absent if the sale starts when the show is published. */
  saleStartsAt?: string;
  startsAt: string;
  /** The status of a show. */
  status: 'draft' | 'published' | 'cancelled';
  /** The IANA name of the venue's time zone. */
  timeZone?: string;
  /** The organiser. */
  userId: string;
  venue: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** A show was published, or its details or picture changed. */
export interface ShowUpdated {
  /** The street address of the venue. */
  address?: string;
  /** The most standing tickets on each day, in all categories together. */
  capacity?: number;
  city?: string;
  currency: string;
  endsAt?: string;
  id: string;
  name: string;
  /** The dates of one production share it. Absent below version 7 of the cluster, like `city`. */
  productionId?: string;
  saleEndsAt: string;
  /** Absent if the sale starts when the show is published. */
  saleStartsAt?: string;
  startsAt: string;
  /** The status of a show. */
  status: 'draft' | 'published' | 'cancelled';
  /** The IANA name of the venue's time zone. */
  timeZone?: string;
  /** The organiser. */
  userId: string;
  venue: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** A published show has a new start or place, or is another event. Each sold ticket is updated next. */
export interface ShowMoved {
  /** The street address of the venue. */
  address?: string;
  /** The most standing tickets on each day, in all categories together. */
  capacity?: number;
  city?: string;
  currency: string;
  endsAt?: string;
  id: string;
  name: string;
  /** The dates of one production share it. Absent below version 7 of the cluster, like `city`. */
  productionId?: string;
  saleEndsAt: string;
  /** Absent if the sale starts when the show is published. */
  saleStartsAt?: string;
  startsAt: string;
  /** The status of a show. */
  status: 'draft' | 'published' | 'cancelled';
  /** The IANA name of the venue's time zone. */
  timeZone?: string;
  /** The organiser. */
  userId: string;
  venue: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** A show has a new category of seats or standing tickets. */
export interface CategoryCreated {
  /** Present for a standing category. */
  capacity?: number;
  /** Present and true if that time sells nothing. */
  closed?: boolean;
  currency: string;
  /** The days of the show on which it admits, counted from 1. Absent for all days, and empty for an add-on. */
  days?: Array<number>;
  /** Present if its tickets admit at one time of the day. */
  entry?: {
    /** The minutes from the start of the show, by the venue's clocks. */
    after: number;
    minutes: number;
  };
  id: string;
  name: string;
  /** The standard price, which each ticket takes when it is locked. */
  price: number;
  prices: Array<{
    name: string;
    price: number;
    /** Present if it is sold only for this many tickets at a time. `price` is that of one. */
    setOf?: number;
  }>;
  showId: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** The name, prices, capacity, days or entry of a category changed. */
export interface CategoryUpdated {
  /** Present for a standing category. */
  capacity?: number;
  /** Present and true if that time sells nothing. */
  closed?: boolean;
  currency: string;
  /** The days of the show on which it admits, counted from 1. Absent for all days, and empty for an add-on. */
  days?: Array<number>;
  /** Present if its tickets admit at one time of the day. */
  entry?: {
    /** The minutes from the start of the show, by the venue's clocks. */
    after: number;
    minutes: number;
  };
  id: string;
  name: string;
  /** The standard price, which each ticket takes when it is locked. */
  price: number;
  prices: Array<{
    name: string;
    price: number;
    /** Present if it is sold only for this many tickets at a time. `price` is that of one. */
    setOf?: number;
  }>;
  showId: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** A holder offered tickets to whoever has the transfer's link. */
export interface TransferOffered {
  /** Whether the link of an open transfer is sent by email. */
  byEmail: boolean;
  expiresAt: string;
  id: string;
  /** The reason, if the transfer was cancelled. */
  reason?: 'withdrawn' | 'expired' | 'revoked' | 'not_captured';
  /** The new holder, if the transfer was accepted. */
  recipientId?: string;
  senderId: string;
  /** The status of a transfer. */
  status: 'offered' | 'accepted' | 'cancelled';
  tickets: Array<{
    id: string;
    /** The issue of its valid code after this event. An accepted transfer raises it. */
    issue: number;
  }>;
  /** Rises by one with every event. 0 when offered. */
  version: number;
}

/** The tickets have a new holder and new codes. The old codes are void. */
export interface TransferAccepted {
  /** Whether the link of an open transfer is sent by email. */
  byEmail: boolean;
  expiresAt: string;
  id: string;
  /** The reason, if the transfer was cancelled. */
  reason?: 'withdrawn' | 'expired' | 'revoked' | 'not_captured';
  /** The new holder, if the transfer was accepted. */
  recipientId?: string;
  senderId: string;
  /** The status of a transfer. */
  status: 'offered' | 'accepted' | 'cancelled';
  tickets: Array<{
    id: string;
    /** The issue of its valid code after this event. An accepted transfer raises it. */
    issue: number;
  }>;
  /** Rises by one with every event. 0 when offered. */
  version: number;
}

/** A transfer ended without a new holder. The sender's codes are unchanged. */
export interface TransferCancelled {
  /** Whether the link of an open transfer is sent by email. */
  byEmail: boolean;
  expiresAt: string;
  id: string;
  /** The reason, if the transfer was cancelled. */
  reason?: 'withdrawn' | 'expired' | 'revoked' | 'not_captured';
  /** The new holder, if the transfer was accepted. */
  recipientId?: string;
  senderId: string;
  /** The status of a transfer. */
  status: 'offered' | 'accepted' | 'cancelled';
  tickets: Array<{
    id: string;
    /** The issue of its valid code after this event. An accepted transfer raises it. */
    issue: number;
  }>;
  /** Rises by one with every event. 0 when offered. */
  version: number;
}

/** The named ticket was taken from its recipient, because its payer got the money back. */
export interface TransferVoided {
  /** Whether the link of an open transfer is sent by email. */
  byEmail: boolean;
  expiresAt: string;
  id: string;
  /** The reason, if the transfer was cancelled. */
  reason?: 'withdrawn' | 'expired' | 'revoked' | 'not_captured';
  /** The new holder, if the transfer was accepted. */
  recipientId?: string;
  senderId: string;
  /** The status of a transfer. */
  status: 'offered' | 'accepted' | 'cancelled';
  tickets: Array<{
    id: string;
    /** The issue of its valid code after this event. An accepted transfer raises it. */
    issue: number;
  }>;
  /** Rises by one with every event. 0 when offered. */
  version: number;
}

/** A payer listed a ticket for resale, as a new ticket. The old code is suspended. */
export interface ResaleListed {
  currency: string;
  expiresAt: string;
  id: string;
  /** The new ticket, which buyers order. */
  listingId: string;
  /** The reseller's order. */
  orderId: string;
  price: number;
  /** The reason, if the resale has ended without a sale. */
  reason?: 'withdrawn' | 'expired' | 'revoked' | 'not_captured';
  /** The refund that the reseller is owed for the sale. Absent if other refunds return all that they have paid. */
  refund?: number;
  /** The status of a resale. */
  status: 'listed' | 'sold' | 'ended';
  /** The reseller's ticket. */
  ticketId: string;
  /** The reseller. */
  userId: string;
  /** 0 when listed, and 1 when it has ended. */
  version: number;
}

/** The listing has the seat. The old ticket is retired, and its payer is refunded. */
export interface ResaleSold {
  currency: string;
  expiresAt: string;
  id: string;
  /** The new ticket, which buyers order. */
  listingId: string;
  /** The reseller's order. */
  orderId: string;
  price: number;
  /** The reason, if the resale has ended without a sale. */
  reason?: 'withdrawn' | 'expired' | 'revoked' | 'not_captured';
  /** The refund that the reseller is owed for the sale. Absent if other refunds return all that they have paid. */
  refund?: number;
  /** The status of a resale. */
  status: 'listed' | 'sold' | 'ended';
  /** The reseller's ticket. */
  ticketId: string;
  /** The reseller. */
  userId: string;
  /** 0 when listed, and 1 when it has ended. */
  version: number;
}

/** A resale ended without a sale. The old code is no longer suspended. */
export interface ResaleEnded {
  currency: string;
  expiresAt: string;
  id: string;
  /** The new ticket, which buyers order. */
  listingId: string;
  /** The reseller's order. */
  orderId: string;
  price: number;
  /** The reason, if the resale has ended without a sale. */
  reason?: 'withdrawn' | 'expired' | 'revoked' | 'not_captured';
  /** The refund that the reseller is owed for the sale. Absent if other refunds return all that they have paid. */
  refund?: number;
  /** The status of a resale. */
  status: 'listed' | 'sold' | 'ended';
  /** The reseller's ticket. */
  ticketId: string;
  /** The reseller. */
  userId: string;
  /** 0 when listed, and 1 when it has ended. */
  version: number;
}

/** A payer is owed money for tickets or an amount. A free ticket's refund is done. */
export interface RefundRequested {
  /** It shrinks if the money reaches the payer in another way first. */
  amount: number;
  /** Counts from 0, and rises with each retry under a new idempotency key. */
  attempt: number;
  /** Absent for `ledger`. */
  channel?: 'ledger' | 'provider' | 'dispute' | 'manual' | 'box_office';
  currency: string;
  /** The provider's code, if the refund has failed. */
  failure?: string;
  id: string;
  orderId: string;
  /** Absent for an order that cost nothing, or that the box office issued. */
  paymentId?: string;
  /** Why money goes back. With `operator`, `request`, `cancellation` and `move`, the tickets go back too. */
  reason: 'operator' | 'request' | 'resale' | 'cancellation' | 'move' | 'amount' | 'provider';
  /** Present and true if an import has made the change, and the buyer is not told of it. */
  silent?: boolean;
  /** `owed` waits for its turn, `requested` for the payments service, and `pending` for the card issuer. */
  status: 'owed' | 'requested' | 'pending' | 'done' | 'failed';
  tickets: Array<{
    amount: number;
    id: string;
    showId?: string;
  }>;
  /** Present and true if it undoes an import, so that no money has moved. */
  undoesImport?: boolean;
  /** Present and true if it cancels an invoice that was never paid, so that no money has moved. */
  unpaid?: boolean;
  /** The payer. */
  userId: string;
  /** Rises by one with every change. 0 when it is first owed. */
  version: number;
}

/** A refund changed its status, or its amount shrank. */
export interface RefundUpdated {
  /** It shrinks if the money reaches the payer in another way first. */
  amount: number;
  /** Counts from 0, and rises with each retry under a new idempotency key. */
  attempt: number;
  /** Absent for `ledger`. */
  channel?: 'ledger' | 'provider' | 'dispute' | 'manual' | 'box_office';
  currency: string;
  /** The provider's code, if the refund has failed. */
  failure?: string;
  id: string;
  orderId: string;
  /** Absent for an order that cost nothing, or that the box office issued. */
  paymentId?: string;
  /** Why money goes back. With `operator`, `request`, `cancellation` and `move`, the tickets go back too. */
  reason: 'operator' | 'request' | 'resale' | 'cancellation' | 'move' | 'amount' | 'provider';
  /** Present and true if an import has made the change, and the buyer is not told of it. */
  silent?: boolean;
  /** `owed` waits for its turn, `requested` for the payments service, and `pending` for the card issuer. */
  status: 'owed' | 'requested' | 'pending' | 'done' | 'failed';
  tickets: Array<{
    amount: number;
    id: string;
    showId?: string;
  }>;
  /** Present and true if it undoes an import, so that no money has moved. */
  undoesImport?: boolean;
  /** Present and true if it cancels an invoice that was never paid, so that no money has moved. */
  unpaid?: boolean;
  /** The payer. */
  userId: string;
  /** Rises by one with every change. 0 when it is first owed. */
  version: number;
}

/** A seller's daily summary of sales is complete. */
export interface UserSalesSummarised {
  banned: boolean;
  /** Tokens with a lower epoch are no longer valid. */
  epoch: number;
  /** The account's personal data was erased. */
  erased: boolean;
  id: string;
  /** In `user:notified`. */
  news?: {
    amount?: number;
    currency?: string;
    kind: 'payout_account_created' | 'payout_account_restricted' | 'payout_requested' | 'paid_out' | 'delivery_awaited' | 'delivery_reminder' | 'delivery_sent' | 'delivery_missed' | 'delivery_readdressed' | 'delivery_stopped' | 'delivery_disputed' | 'delivery_dispute_closed' | 'delivery_postponed' | 'payout_by_hand' | 'bank_account_changed' | 'order_resent' | 'delivery_merged' | 'tickets_withdrawn' | 'tickets_allowed';
    orderId?: string;
    payoutId?: string;
    ticketId?: string;
  };
  /** In `user:tickets_moved`: the order, if only one has moved. */
  orderId?: string;
  /** In `user:resale_offered`: the show for which the user waits. */
  showId?: string;
  /** The address was verified. */
  verified: boolean;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** A show was cancelled for good. Its locks are ended and its payers refunded next. */
export interface ShowCancelled {
  /** The street address of the venue. */
  address?: string;
  /** The most standing tickets on each day, in all categories together. */
  capacity?: number;
  city?: string;
  currency: string;
  endsAt?: string;
  id: string;
  name: string;
  /** The dates of one production share it. Absent below version 7 of the cluster, like `city`. */
  productionId?: string;
  saleEndsAt: string;
  /** Absent if the sale starts when the show is published. */
  saleStartsAt?: string;
  startsAt: string;
  /** The status of a show. */
  status: 'draft' | 'published' | 'cancelled';
  /** The IANA name of the venue's time zone. */
  timeZone?: string;
  /** The organiser. */
  userId: string;
  venue: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** A payer or holder is told of a cancellation, a move, a message or a reminder. */
export interface NoticeCreated {
  /** Present and true if `orderId` is not paid yet, and awaits a bank transfer. Each such order has a notice of its own. */
  awaitsBankTransfer?: boolean;
  /** Whether all orders behind the user's tickets cost nothing. */
  free: boolean;
  id: string;
  jobId: string;
  /** The cause of a notice. */
  kind: 'cancellation' | 'move' | 'message' | 'reminder';
  /** One of the orders that the user has paid for. Absent if they only hold tickets, and in a reminder. */
  orderId?: string;
  /** What a cancellation owes the user, for all their orders. */
  refunds: Array<{
    amount: number;
    currency: string;
  }>;
  showId: string;
  /** The first 20 of these. */
  ticketIds: Array<string>;
  /** The number of the show's tickets that the user holds. */
  ticketsHeld: number;
  userId: string;
  /** Always 0, because a notice never changes. */
  version: number;
}

/** A user's tickets are to be sent to their address again. */
export interface UserTicketsRequested {
  banned: boolean;
  /** Tokens with a lower epoch are no longer valid. */
  epoch: number;
  /** The account's personal data was erased. */
  erased: boolean;
  id: string;
  /** In `user:notified`. */
  news?: {
    amount?: number;
    currency?: string;
    kind: 'payout_account_created' | 'payout_account_restricted' | 'payout_requested' | 'paid_out' | 'delivery_awaited' | 'delivery_reminder' | 'delivery_sent' | 'delivery_missed' | 'delivery_readdressed' | 'delivery_stopped' | 'delivery_disputed' | 'delivery_dispute_closed' | 'delivery_postponed' | 'payout_by_hand' | 'bank_account_changed' | 'order_resent' | 'delivery_merged' | 'tickets_withdrawn' | 'tickets_allowed';
    orderId?: string;
    payoutId?: string;
    ticketId?: string;
  };
  /** In `user:tickets_moved`: the order, if only one has moved. */
  orderId?: string;
  /** In `user:resale_offered`: the show for which the user waits. */
  showId?: string;
  /** The address was verified. */
  verified: boolean;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** A refund that began at the provider, or before cluster version 7, has its record. */
export interface RefundRecorded {
  /** It shrinks if the money reaches the payer in another way first. */
  amount: number;
  /** Counts from 0, and rises with each retry under a new idempotency key. */
  attempt: number;
  /** Absent for `ledger`. */
  channel?: 'ledger' | 'provider' | 'dispute' | 'manual' | 'box_office';
  currency: string;
  /** The provider's code, if the refund has failed. */
  failure?: string;
  id: string;
  orderId: string;
  /** Absent for an order that cost nothing, or that the box office issued. */
  paymentId?: string;
  /** Why money goes back. With `operator`, `request`, `cancellation` and `move`, the tickets go back too. */
  reason: 'operator' | 'request' | 'resale' | 'cancellation' | 'move' | 'amount' | 'provider';
  /** Present and true if an import has made the change, and the buyer is not told of it. */
  silent?: boolean;
  /** `owed` waits for its turn, `requested` for the payments service, and `pending` for the card issuer. */
  status: 'owed' | 'requested' | 'pending' | 'done' | 'failed';
  tickets: Array<{
    amount: number;
    id: string;
    showId?: string;
  }>;
  /** Present and true if it undoes an import, so that no money has moved. */
  undoesImport?: boolean;
  /** Present and true if it cancels an invoice that was never paid, so that no money has moved. */
  unpaid?: boolean;
  /** The payer. */
  userId: string;
  /** Rises by one with every change. 0 when it is first owed. */
  version: number;
}

/** An organiser invited an address to their staff. */
export interface UserStaffInvited {
  /** The expiry time of the request, in ledger time. */
  expiresAt: string;
  /** The account. */
  id: string;
  requestId: string;
  /** The version of the account, which the request raises by one. */
  version: number;
}

/** An organiser's contact address is to be confirmed by a link. */
export interface UserContactRequested {
  /** The expiry time of the request, in ledger time. */
  expiresAt: string;
  /** The account. */
  id: string;
  requestId: string;
  /** The version of the account, which the request raises by one. */
  version: number;
}

/** An operator asked for an email that tests the mail server. */
export interface UserTestEmailRequested {
  /** The expiry time of the request, in ledger time. */
  expiresAt: string;
  /** The account. */
  id: string;
  requestId: string;
  /** The version of the account, which the request raises by one. */
  version: number;
}

/** A draft was deleted, with its categories and tickets. */
export interface ShowDeleted {
  /** The street address of the venue. */
  address?: string;
  /** The most standing tickets on each day, in all categories together. */
  capacity?: number;
  city?: string;
  currency: string;
  endsAt?: string;
  id: string;
  name: string;
  /** The dates of one production share it. Absent below version 7 of the cluster, like `city`. */
  productionId?: string;
  saleEndsAt: string;
  /** Absent if the sale starts when the show is published. */
  saleStartsAt?: string;
  startsAt: string;
  /** The status of a show. */
  status: 'draft' | 'published' | 'cancelled';
  /** The IANA name of the venue's time zone. */
  timeZone?: string;
  /** The organiser. */
  userId: string;
  venue: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** A category without sales was deleted, with its tickets. */
export interface CategoryDeleted {
  /** Present for a standing category. */
  capacity?: number;
  /** Present and true if that time sells nothing. */
  closed?: boolean;
  currency: string;
  /** The days of the show on which it admits, counted from 1. Absent for all days, and empty for an add-on. */
  days?: Array<number>;
  /** Present if its tickets admit at one time of the day. */
  entry?: {
    /** The minutes from the start of the show, by the venue's clocks. */
    after: number;
    minutes: number;
  };
  id: string;
  name: string;
  /** The standard price, which each ticket takes when it is locked. */
  price: number;
  prices: Array<{
    name: string;
    price: number;
    /** Present if it is sold only for this many tickets at a time. `price` is that of one. */
    setOf?: number;
  }>;
  showId: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** A correction has moved tickets from this user's address to another. */
export interface UserTicketsMoved {
  banned: boolean;
  /** Tokens with a lower epoch are no longer valid. */
  epoch: number;
  /** The account's personal data was erased. */
  erased: boolean;
  id: string;
  /** In `user:notified`. */
  news?: {
    amount?: number;
    currency?: string;
    kind: 'payout_account_created' | 'payout_account_restricted' | 'payout_requested' | 'paid_out' | 'delivery_awaited' | 'delivery_reminder' | 'delivery_sent' | 'delivery_missed' | 'delivery_readdressed' | 'delivery_stopped' | 'delivery_disputed' | 'delivery_dispute_closed' | 'delivery_postponed' | 'payout_by_hand' | 'bank_account_changed' | 'order_resent' | 'delivery_merged' | 'tickets_withdrawn' | 'tickets_allowed';
    orderId?: string;
    payoutId?: string;
    ticketId?: string;
  };
  /** In `user:tickets_moved`: the order, if only one has moved. */
  orderId?: string;
  /** In `user:resale_offered`: the show for which the user waits. */
  showId?: string;
  /** The address was verified. */
  verified: boolean;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** Enough tickets are listed for resale in a category for which the user waits. */
export interface UserResaleOffered {
  banned: boolean;
  /** Tokens with a lower epoch are no longer valid. */
  epoch: number;
  /** The account's personal data was erased. */
  erased: boolean;
  id: string;
  /** In `user:notified`. */
  news?: {
    amount?: number;
    currency?: string;
    kind: 'payout_account_created' | 'payout_account_restricted' | 'payout_requested' | 'paid_out' | 'delivery_awaited' | 'delivery_reminder' | 'delivery_sent' | 'delivery_missed' | 'delivery_readdressed' | 'delivery_stopped' | 'delivery_disputed' | 'delivery_dispute_closed' | 'delivery_postponed' | 'payout_by_hand' | 'bank_account_changed' | 'order_resent' | 'delivery_merged' | 'tickets_withdrawn' | 'tickets_allowed';
    orderId?: string;
    payoutId?: string;
    ticketId?: string;
  };
  /** In `user:tickets_moved`: the order, if only one has moved. */
  orderId?: string;
  /** In `user:resale_offered`: the show for which the user waits. */
  showId?: string;
  /** The address was verified. */
  verified: boolean;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** Staff have replaced tickets of a paid order with others, at the same prices. */
export interface OrderExchanged {
  /** Present once a bank transfer was requested for the order. */
  bankTransfer?: {
    payBy: string;
    /** The creditor reference (ISO 11649) that the buyer gives their bank. */
    reference: string;
    /** The money that has arrived and bought nothing, until staff have repaid it. */
    repaymentDue?: number;
    /** Present if this event is a change of the transfer itself. */
    step?: 'requested' | 'rescheduled' | 'overdue' | 'money_recorded' | 'repaid';
  };
  currency: string;
  /** The expiry time of the lock, in ledger time. */
  expiresAt: string;
  /** The organiser's own id of the order, if they have given one. */
  externalId?: string;
  /** In `order:created`, whether the ledger has placed the order for a party on a waiting list. */
  fromWaitingList?: boolean;
  /** Present and true if staff have placed the order as a hold. */
  hold?: boolean;
  id: string;
  /** Present from `order:completed` on, if the box office has issued the order. It then has no payment. */
  method?: 'complimentary' | 'cash' | 'terminal' | 'invoice' | 'external';
  /** The reason, if the order is cancelled. */
  reason?: 'buyer' | 'expired' | 'payment_failed' | 'banned' | 'withdrawn' | 'operator';
  /** In `order:refunded`, the refund that has caused it. */
  refund?: {
    /** How the money travels: `ledger` at our request, `provider` by a refund made there, `dispute` by a chargeback, `manual` in another way, and `box_office` from the organiser's staff. */
    channel: 'ledger' | 'provider' | 'dispute' | 'manual' | 'box_office';
    id: string;
    /** Why money goes back. With `operator`, `request`, `cancellation` and `move`, the tickets go back too. */
    reason: 'operator' | 'request' | 'resale' | 'cancellation' | 'move' | 'amount' | 'provider';
  };
  /** Present if this event is the buyer's request for a refund, or the decision on it. */
  refundRequest?: {
    /** The decision on a buyer's refund request. */
    answer?: 'granted' | 'refused';
    askedAt: string;
  };
  /** The money returned so far. In a complete order it is a part of the price. */
  refunded?: number;
  /** Present for a season ticket. */
  seasonId?: string;
  /** Present and true if an import has made the change, and the buyer is not told of it. */
  silent?: boolean;
  /** The status of an order. */
  status: 'created' | 'awaiting:payment' | 'complete' | 'cancelled' | 'refunded';
  /** The ticket, if the order has exactly one. */
  ticket?: {
    id: string;
    price: number;
    /** The ticket's organised show. Older events lack it. */
    showId?: string;
  };
  tickets: Array<{
    id: string;
    price: number;
    /** The ticket's organised show. Older events lack it. */
    showId?: string;
  }>;
  /** The buyer. */
  userId: string;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** There is news about the user's payouts or bank account, or about tickets that a seller sends. */
export interface UserNotified {
  banned: boolean;
  /** Tokens with a lower epoch are no longer valid. */
  epoch: number;
  /** The account's personal data was erased. */
  erased: boolean;
  id: string;
  /** In `user:notified`. */
  news?: {
    amount?: number;
    currency?: string;
    kind: 'payout_account_created' | 'payout_account_restricted' | 'payout_requested' | 'paid_out' | 'delivery_awaited' | 'delivery_reminder' | 'delivery_sent' | 'delivery_missed' | 'delivery_readdressed' | 'delivery_stopped' | 'delivery_disputed' | 'delivery_dispute_closed' | 'delivery_postponed' | 'payout_by_hand' | 'bank_account_changed' | 'order_resent' | 'delivery_merged' | 'tickets_withdrawn' | 'tickets_allowed';
    orderId?: string;
    payoutId?: string;
    ticketId?: string;
  };
  /** In `user:tickets_moved`: the order, if only one has moved. */
  orderId?: string;
  /** In `user:resale_offered`: the show for which the user waits. */
  showId?: string;
  /** The address was verified. */
  verified: boolean;
  /** Rises by one with every change. 0 when created. */
  version: number;
}

/** The body of each type of event, by the header `ce-type`. */
export interface Events {
  'ticket:created': TicketCreated;
  'ticket:updated': TicketUpdated;
  'order:created': OrderCreated;
  'order:cancelled': OrderCancelled;
  'expiration:complete': ExpirationComplete;
  'payment:created': PaymentCreated;
  'order:updated': OrderUpdated;
  'order:completed': OrderCompleted;
  'order:reinstated': OrderReinstated;
  'payment:requested': PaymentRequested;
  'payment:updated': PaymentUpdated;
  'user:created': UserCreated;
  'user:updated': UserUpdated;
  'user:banned': UserBanned;
  'user:reset_requested': UserResetRequested;
  'user:verification_requested': UserVerificationRequested;
  'line:joined': LineJoined;
  'line:offered': LineOffered;
  'line:taken': LineTaken;
  'line:left': LineLeft;
  'line:passed': LinePassed;
  'order:refunded': OrderRefunded;
  'user:api_key_created': UserApiKeyCreated;
  'show:created': ShowCreated;
  'show:updated': ShowUpdated;
  'show:moved': ShowMoved;
  'category:created': CategoryCreated;
  'category:updated': CategoryUpdated;
  'transfer:offered': TransferOffered;
  'transfer:accepted': TransferAccepted;
  'transfer:cancelled': TransferCancelled;
  'transfer:voided': TransferVoided;
  'resale:listed': ResaleListed;
  'resale:sold': ResaleSold;
  'resale:ended': ResaleEnded;
  'refund:requested': RefundRequested;
  'refund:updated': RefundUpdated;
  'user:sales_summarised': UserSalesSummarised;
  'show:cancelled': ShowCancelled;
  'notice:created': NoticeCreated;
  'user:tickets_requested': UserTicketsRequested;
  'refund:recorded': RefundRecorded;
  'user:staff_invited': UserStaffInvited;
  'user:contact_requested': UserContactRequested;
  'user:test_email_requested': UserTestEmailRequested;
  'show:deleted': ShowDeleted;
  'category:deleted': CategoryDeleted;
  'user:tickets_moved': UserTicketsMoved;
  'user:resale_offered': UserResaleOffered;
  'order:exchanged': OrderExchanged;
  'user:notified': UserNotified;
}

export type EventType = keyof Events;

/** The headers of every message; 64-bit numbers are decimal digits. */
export interface EventHeaders {
  'ce-type': EventType;
  'ce-specversion': string;
  'ce-id': string;
  'ce-source': string;
  'ce-subject': string;
  'ce-time': string;
  'ce-dataschema': string;
  'ce-datacontenttype': string;
  'content-type': string;
  'holdfast-seq': string;
  'holdfast-version': string;
  'holdfast-lineage': string;
  'holdfast-log-index': string;
  'traceparent': string;
}
