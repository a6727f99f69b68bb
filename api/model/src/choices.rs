//! The schemas of request members and query parameters that take one of a few words. The test
//! `the_document_describes_what_handlers_take` sends each word.

use holdfast_ledger::event::EventType;
use utoipa::openapi::schema::{ObjectBuilder, Type};
use utoipa::openapi::{RefOr, Schema};
use utoipa::{PartialSchema, ToSchema};

macro_rules! choices {
    ($($name:ident = $words:expr;)+) => {$(
        pub struct $name;

        impl $name {
            pub const WORDS: [&'static str; $words.len()] = $words;
        }

        impl PartialSchema for $name {
            fn schema() -> RefOr<Schema> {
                ObjectBuilder::new().schema_type(Type::String).enum_values(Some($name::WORDS)).into()
            }
        }

        impl ToSchema for $name {}
    )+};
}

choices! {
    AccountRole = ["seller", "operator-read", "operator-admin"];
    HolderGroup = ["holders", "renewals"];
    IssueMethod = ["complimentary", "cash", "terminal", "invoice", "external"];
    KeyScope = ["read", "sell", "buy"];
    PayoutByProvider = ["provider"];
    SeatNumbering = ["consecutive", "odd-even", "centre", "listed"];
    ServedVersion = ["0.4"];
    StageSide = ["top", "bottom", "left", "right", "middle"];

    NoShow = ["none"];
    OwnSeller = ["me"];
    PictureSize = ["small", "large"];
    ReadConsistency = ["linearizable", "stale"];
    RepaymentDue = ["due"];
    StateAll = ["all"];
    StateOfPayments = ["open", "troubled"];
    StateTroubled = ["troubled"];
    StockStatus = ["available", "locked", "sold", "withdrawn", "kept_sold"];
    DoubtTopic = ["barcode", "name", "date", "seat", "category", "price", "free", "unit", "columns", "new"];
    DateOrder = ["day", "month"];
    DecimalMark = ["point", "comma"];
}

pub struct EventTypeName;

impl PartialSchema for EventTypeName {
    fn schema() -> RefOr<Schema> {
        let names = EventType::ALL.iter().map(EventType::name);
        ObjectBuilder::new().schema_type(Type::String).enum_values(Some(names)).into()
    }
}

impl ToSchema for EventTypeName {}
