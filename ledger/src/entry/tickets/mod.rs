//! The rules that the commands of tickets share.

pub(crate) mod search_words;
pub(crate) mod ticket_changes;
pub(crate) mod ticket_line;
pub(crate) mod watches;
