//! Enums that have the same variants on the wire as in the ledger.

/// Defines an enum with the variants of one of the ledger's, and the conversions between them.
macro_rules! mirrored {
    ($(#[$doc:meta])* $name:ident of $ledger:ident { $($variant:ident),+ }) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
        #[serde(rename_all = "snake_case")]
        pub enum $name {
            $($variant),+
        }

        impl From<holdfast_ledger::entities::$ledger> for $name {
            fn from(value: holdfast_ledger::entities::$ledger) -> $name {
                match value {
                    $(holdfast_ledger::entities::$ledger::$variant => $name::$variant),+
                }
            }
        }

        impl From<$name> for holdfast_ledger::entities::$ledger {
            fn from(value: $name) -> holdfast_ledger::entities::$ledger {
                match value {
                    $($name::$variant => holdfast_ledger::entities::$ledger::$variant),+
                }
            }
        }
    };
}

pub(super) use mirrored;
