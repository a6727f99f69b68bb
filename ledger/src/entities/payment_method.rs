//! The ways in which buyers can pay. Since version 9 of the cluster.

use serde::{Deserialize, Serialize};

use crate::storage::tagged::NoFields;

const DAY_MS: u64 = 24 * 60 * 60 * 1_000;
/// Most methods refund for 180 days, and a show may be cancelled until it starts.
const DAYS_AHEAD_DEFAULT: u32 = 150;

macro_rules! methods {
    ($($method:ident = $name:literal, $title:literal, holds: $can_hold:literal;)+) => {
        /// A method that reports its result at once, and allows partial refunds. Its position is stored, so a new one
        /// goes to the end. The source of each is `https://docs.stripe.com/payments/NAME`.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        pub enum PaymentMethod {
            $($method,)+
        }

        impl PaymentMethod {
            pub const ALL: &'static [PaymentMethod] = &[$(PaymentMethod::$method,)+];

            /// Returns its name in the API, which is also Stripe's.
            pub fn name(self) -> &'static str {
                match self {
                    $(PaymentMethod::$method => $name,)+
                }
            }

            /// Returns the name that people know it by.
            pub fn title(self) -> &'static str {
                match self {
                    $(PaymentMethod::$method => $title,)+
                }
            }

            /// Returns whether it holds the money until a capture. The others take it at once.
            pub fn can_hold(self) -> bool {
                match self {
                    $(PaymentMethod::$method => $can_hold,)+
                }
            }
        }
    };
}

methods! {
    Card = "card", "Cards and their wallets", holds: true;
    Paypal = "paypal", "PayPal", holds: true;
    Klarna = "klarna", "Klarna", holds: true;
    RevolutPay = "revolut_pay", "Revolut Pay", holds: true;
    Satispay = "satispay", "Satispay", holds: true;
    Mobilepay = "mobilepay", "MobilePay", holds: true;
    Ideal = "ideal", "iDEAL", holds: false;
    Bancontact = "bancontact", "Bancontact", holds: false;
    Eps = "eps", "EPS", holds: false;
    P24 = "p24", "Przelewy24", holds: false;
    Twint = "twint", "TWINT", holds: false;
    Wero = "wero", "Wero", holds: false;
    Bizum = "bizum", "Bizum", holds: false;
    MbWay = "mb_way", "MB WAY", holds: false;
}

impl PaymentMethod {
    pub fn named(name: &str) -> Option<PaymentMethod> {
        PaymentMethod::ALL.iter().copied().find(|method| method.name() == name)
    }
}

/// The methods that a shop offers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PaymentMethods {
    /// Cards are among them.
    pub methods: Vec<PaymentMethod>,
    /// An order that is placed earlier than this before a show takes only cards, so that a cancellation can still refund
    /// it. `None`: no limit.
    pub days_ahead_max: Option<u32>,
    pub tagged: NoFields,
}

impl Default for PaymentMethods {
    fn default() -> PaymentMethods {
        PaymentMethods {
            methods: vec![PaymentMethod::Card],
            days_ahead_max: Some(DAYS_AHEAD_DEFAULT),
            tagged: NoFields::default(),
        }
    }
}

impl PaymentMethods {
    /// Returns whether an order that was placed at `placed_ms` is too early for other methods than cards.
    pub fn is_too_early(&self, placed_ms: u64, starts_ms: u64) -> bool {
        self.days_ahead_max.is_some_and(|days| starts_ms > placed_ms + u64::from(days) * DAY_MS)
    }
}
