//! The types of events, and their names on the wire.

use serde::{Deserialize, Serialize};

use crate::version::{FIRST, Feature, Version};

macro_rules! event_types {
    ($($name:ident = $wire:literal $(since $feature:ident)?),+ $(,)?) => {
        /// The types of events. The first six are the original application's.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        pub enum EventType {
            $($name),+
        }

        impl EventType {
            /// All types.
            pub const ALL: &'static [EventType] = &[$(EventType::$name),+];

            /// Returns the name on the wire.
            pub fn name(&self) -> &'static str {
                match self {
                    $(EventType::$name => $wire),+
                }
            }

            /// Returns the lowest cluster version whose nodes can decode the type.
            pub fn since(&self) -> Version {
                match self {
                    $(EventType::$name => FIRST $(.max(Feature::$feature.since()))?),+
                }
            }

            /// Returns the type with this name.
            pub fn from_name(name: &str) -> Option<EventType> {
                EventType::ALL.iter().copied().find(|kind| kind.name() == name)
            }
        }
    };
}

event_types! {
    TicketCreated = "ticket:created",
    TicketUpdated = "ticket:updated",
    OrderCreated = "order:created",
    OrderCancelled = "order:cancelled",
    ExpirationComplete = "expiration:complete",
    PaymentCreated = "payment:created",
    OrderUpdated = "order:updated",
    OrderCompleted = "order:completed",
    OrderReinstated = "order:reinstated",
    PaymentRequested = "payment:requested",
    PaymentUpdated = "payment:updated",
    UserCreated = "user:created",
    UserUpdated = "user:updated",
    UserBanned = "user:banned",
    UserResetRequested = "user:reset_requested",
    UserVerificationRequested = "user:verification_requested",
    LineJoined = "line:joined",
    LineOffered = "line:offered",
    LineTaken = "line:taken",
    LineLeft = "line:left",
    LinePassed = "line:passed",
    OrderRefunded = "order:refunded" since OrderRefunds,
    UserApiKeyCreated = "user:api_key_created" since RightsEnd,
    ShowCreated = "show:created" since Shows,
    ShowUpdated = "show:updated" since Shows,
    ShowMoved = "show:moved" since Shows,
    CategoryCreated = "category:created" since Shows,
    CategoryUpdated = "category:updated" since Shows,
    TransferOffered = "transfer:offered" since Transfers,
    TransferAccepted = "transfer:accepted" since Transfers,
    TransferCancelled = "transfer:cancelled" since Transfers,
    TransferVoided = "transfer:voided" since Transfers,
    ResaleListed = "resale:listed" since Transfers,
    ResaleSold = "resale:sold" since Transfers,
    ResaleEnded = "resale:ended" since Transfers,
    RefundRequested = "refund:requested" since LineRefunds,
    RefundUpdated = "refund:updated" since LineRefunds,
    UserSalesSummarised = "user:sales_summarised" since SalesSummaries,
    ShowCancelled = "show:cancelled" since Shows,
    NoticeCreated = "notice:created" since Shows,
    UserTicketsRequested = "user:tickets_requested" since GuestAddresses,
    RefundRecorded = "refund:recorded" since RefundRecords,
    UserStaffInvited = "user:staff_invited" since Organisers,
    UserContactRequested = "user:contact_requested" since Organisers,
    UserTestEmailRequested = "user:test_email_requested" since Organisers,
    ShowDeleted = "show:deleted" since Productions,
    CategoryDeleted = "category:deleted" since Productions,
    UserTicketsMoved = "user:tickets_moved" since OrderAddresses,
    UserResaleOffered = "user:resale_offered" since WaitingNews,
    OrderExchanged = "order:exchanged" since Exchanges,
    UserNotified = "user:notified" since Payouts,
}

impl EventType {
    /// Returns whether an organiser's webhook can get the type. The others concern accounts, or charges that may pay
    /// several sellers.
    pub fn is_for_organisers(self) -> bool {
        matches!(self.name().split_once(':'), Some(("ticket" | "order" | "refund" | "show" | "category", _)))
    }
}
