//! Enums that have the same variants on the wire as in the ledger.

/// Implements the conversions between two enums with the same variants.
#[macro_export]
macro_rules! same_variants {
    ($wire:ty, $ledger:ty: $($variant:ident),+) => {
        $crate::same_variants!($wire => $ledger: $($variant),+);
        $crate::same_variants!($ledger => $wire: $($variant),+);
    };
    ($from:ty => $to:ty: $($variant:ident),+) => {
        impl From<$from> for $to {
            fn from(value: $from) -> $to {
                type Source = $from;
                match value {
                    $(Source::$variant => Self::$variant),+
                }
            }
        }
    };
}

/// Defines an enum with the variants of one of the ledger's, and the conversions between them.
macro_rules! mirrored {
    ($(#[$doc:meta])* $name:ident of $ledger:ident { $($variant:ident),+ }) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
        #[serde(rename_all = "snake_case")]
        pub enum $name {
            $($variant),+
        }

        $crate::same_variants!($name, holdfast_ledger::entities::$ledger: $($variant),+);
    };
}

pub(super) use mirrored;
