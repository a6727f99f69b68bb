//! The refusals about the answers to a show's questions. Since version 9 of the cluster.

use serde::{Deserialize, Serialize};

use crate::id::TicketId;

/// `at` counts the request's answers from 0.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AnswerRefusal {
    /// These required questions have no answer, each for a ticket or for the order.
    Required { missing: Vec<(String, Option<TicketId>)> },
    /// The caller is not asked this question, or not for this ticket.
    NotAsked { at: u32 },
    /// The value is too long, has hidden characters, or is none of the question's options.
    InvalidValue { at: u32 },
    /// The order's answers together are too long.
    TooLong,
    /// Transfers have ended, so only staff can change the answer.
    Closed { at: u32 },
}
