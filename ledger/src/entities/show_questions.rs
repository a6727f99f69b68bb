//! The questions of a show, with the one that its flag for the buyer's name stands for.

use std::borrow::Cow;

use super::question::{BUYER_NAME_ID, Question};
use super::show::Show;

impl Show {
    /// Returns the questions that the organiser has written, with the hidden ones last.
    pub fn stored_questions(&self) -> &[Question] {
        self.tagged.questions.as_deref().unwrap_or_default()
    }

    /// Returns all questions, with the one that the flag alone stands for.
    pub fn all_questions(&self) -> Cow<'_, [Question]> {
        let stored = self.stored_questions();
        match self.extras.asks_name && !stored.iter().any(Question::asks_buyer_name) {
            true => {
                let others = stored.iter().filter(|question| question.id != BUYER_NAME_ID).cloned();
                [Question::implied()].into_iter().chain(others).collect()
            }
            false => stored.into(),
        }
    }

    /// Returns the questions that buyers get.
    pub fn questions(&self) -> Vec<Question> {
        self.all_questions().iter().filter(|question| !question.is_hidden).cloned().collect()
    }
}
