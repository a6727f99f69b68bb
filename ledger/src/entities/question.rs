//! The questions that a show asks its buyers. Since version 9 of the cluster.
//!
//! The first question for the name of an order's buyer is the one that [`asks_name`](super::ShowExtras::asks_name)
//! stands for, and its answer is the order's name. A show that only has that flag asks for the name, and sells without.

use serde::{Deserialize, Serialize};

use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// Names the question for the buyer's name in any show, whatever its own id is.
pub const BUYER_NAME_ID: &str = "name";

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum QuestionKind {
    /// Staff and gates find an order by it, and a ticket's name is printed on it.
    Name,
    Text,
    Choice,
    /// A consent. It is stored with its time and wording.
    Tick,
}

/// What has one answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum QuestionScope {
    Order,
    Ticket,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    /// Unique in its show. The dates of a production share it, so an exchange keeps the answers.
    pub id: String,
    /// It may have links. Only that of a name may be empty, and is then in the reader's language.
    pub label: String,
    pub kind: QuestionKind,
    pub scope: QuestionScope,
    pub is_required: bool,
    /// Those of a choice.
    pub options: Vec<String>,
    /// The names of the categories whose tickets it concerns. Empty: all but add-ons.
    pub categories: Vec<String>,
    /// Whether gates see the answer.
    pub is_at_door: bool,
    /// The organiser has removed it from a published show. It stays for its answers.
    pub is_hidden: bool,
    pub tagged: QuestionFields,
}

tagged_fields! {
    pub struct QuestionFields {
        /// Its answer is a part of the customer on the order's receipts. Only a text for the whole order has it.
        1 => on_receipt: (), since Feature::ReceiptCustomers.since();
    }
}

impl Question {
    /// Returns the question of a show that has only the flag.
    pub fn implied() -> Question {
        Question {
            id: BUYER_NAME_ID.into(),
            label: String::new(),
            kind: QuestionKind::Name,
            scope: QuestionScope::Order,
            is_required: false,
            options: Vec::new(),
            categories: Vec::new(),
            is_at_door: false,
            is_hidden: false,
            tagged: QuestionFields::default(),
        }
    }

    /// Returns whether it asks for the name of the order's buyer.
    pub fn asks_buyer_name(&self) -> bool {
        (self.kind, self.scope, self.is_hidden) == (QuestionKind::Name, QuestionScope::Order, false)
    }
}
