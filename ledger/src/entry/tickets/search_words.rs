//! The words by which a search finds a ticket.
//!
//! In version 1 of the cluster they are runs of letters and digits in lower case. Since version 2, accents and widths
//! are ignored too, and `AC/DC` is also one word. In scripts without blanks between words, a search may begin at any
//! letter.
//!
//! After the raise to version 2 the sweep rewrites the words of existing tickets, a few in each entry. Until then a
//! search finds them by their old words. With each ticket, the sweep also lists its failed payment, because version 1
//! has no such list.

use crate::entities::{Holding, ShowDetails, Ticket, TicketDetails};
use crate::entry::Entry;
use crate::entry::changes::is_listed;
use crate::folding::folded;
use crate::id::TicketId;
use crate::limits::{
    FOLDED_PER_ENTRY_MAX, SECTION_WORD_BYTES_MIN, WORD_BYTES_MAX, WORDS_PER_NAME_MAX, WORDS_PER_SECTION_MAX,
    WORDS_PER_TICKET_MAX, WORDS_PER_TITLE_MAX,
};
use crate::meta::WordIndex;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::{corrupt, decode};
use crate::storage::store::{Order, StoreError, Write};
use crate::storage::tables::Table;
use crate::unicode;

impl<S> State<S> {
    /// Returns the words under which a ticket is indexed now. A ticket of an organised show has none.
    pub(crate) fn ticket_words(&self, id: TicketId, ticket: &Ticket) -> Vec<String> {
        if ticket.allocation.is_some() {
            return Vec::new();
        }
        let is_folded = match self.meta.words {
            WordIndex::Plain => false,
            WordIndex::Folding { upto } => id <= upto,
            WordIndex::Folded => true,
        };
        let words = if is_folded { folded_ticket_words } else { ticket_words };
        words(&ticket.title, &ticket.details)
    }

    /// Returns the words of a search, at most `max`.
    pub(crate) fn searched_words(&self, text: &str, max: usize) -> Vec<String> {
        if self.meta.words == WordIndex::Plain { words(text, max) } else { folded_words(text, max) }
    }

    /// Returns whether tickets wait for their new words.
    pub(crate) fn words_are_due(&self) -> bool {
        matches!(self.meta.words, WordIndex::Folding { .. })
    }
}

impl<S: Write> Entry<'_, S> {
    /// Rewrites the words of the next tickets, at most `max`.
    pub fn sweep_words(&mut self, max: usize) -> Result<(), StoreError> {
        let WordIndex::Folding { upto } = self.state.meta.words else { return Ok(()) };
        let (from, limit) = ([upto.as_bytes(), &[0][..]].concat(), max.min(FOLDED_PER_ENTRY_MAX));
        let rows = self.state.store.range(Table::Tickets, &from, None, Order::Ascending, limit)?;
        for (key, row) in &rows {
            let id = TicketId(keys::id_at(key, 0).ok_or_else(|| corrupt(Table::Tickets, key, "short key"))?);
            let ticket: Ticket = decode(Table::Tickets, key, row)?;
            if is_listed(&ticket) && ticket.allocation.is_none() {
                let before = ticket_words(&ticket.title, &ticket.details);
                self.change_words(id, &before, &folded_ticket_words(&ticket.title, &ticket.details))?;
            }
            if let Holding::Sold { order } = ticket.holding {
                self.list_old_trouble(order)?;
            }
            self.meta().words = WordIndex::Folding { upto: id };
        }
        if rows.len() < limit {
            self.meta().words = WordIndex::Folded;
        }
        Ok(())
    }

    /// Adds the words of a ticket that is listed again, or removes those of one that is no longer listed.
    pub fn list_words(&mut self, id: TicketId, ticket: &Ticket, is_listed: bool) -> Result<(), StoreError> {
        // All builds have indexed these words alike, so a sale need not read their rows.
        let is_ascii = indexed_texts(&ticket.title, &ticket.details).all(str::is_ascii);
        for word in self.state.ticket_words(id, ticket) {
            let key = keys::word(&word, id.0);
            if is_ascii && !is_listed {
                self.state.unmark(Table::TicketsByWord, &key)?;
            } else {
                self.state.set_mark(Table::TicketsByWord, &key, is_listed)?;
            }
        }
        Ok(())
    }

    /// Replaces the indexed words of a ticket.
    pub fn change_words(&mut self, id: TicketId, before: &[String], after: &[String]) -> Result<(), StoreError> {
        for word in before.iter().filter(|word| !after.contains(word)) {
            self.state.set_mark(Table::TicketsByWord, &keys::word(word, id.0), false)?;
        }
        // A build with other tables of Unicode may not have indexed a word that stays.
        for word in after.iter().filter(|_| before != after) {
            self.state.set_mark(Table::TicketsByWord, &keys::word(word, id.0), true)?;
        }
        Ok(())
    }
}

/// Returns the first words of a text, each once, at most `max`.
fn words(text: &str, max: usize) -> Vec<String> {
    let mut words = Vec::new();
    collect(&mut words, text, max);
    words
}

fn indexed_texts<'a>(title: &'a str, details: &'a TicketDetails) -> impl Iterator<Item = &'a str> {
    [Some(title), details.event_name.as_deref(), details.venue.as_deref()].into_iter().flatten()
}

/// Returns the words under which a ticket is indexed in version 1: those of its title, event and venue.
fn ticket_words(title: &str, details: &TicketDetails) -> Vec<String> {
    let mut words = Vec::new();
    for text in indexed_texts(title, details) {
        collect(&mut words, text, WORDS_PER_TICKET_MAX);
    }
    words
}

fn collect(words: &mut Vec<String>, text: &str, max: usize) {
    for part in text.split(|c: char| !unicode::is_alphanumeric(c)).filter(|part| !part.is_empty()) {
        if words.len() >= max {
            return;
        }
        add(words, unicode::lowercase(part));
    }
}

/// Adds a word unless it is there already. A long one is truncated.
fn add(words: &mut Vec<String>, mut word: String) {
    word.truncate(word.floor_char_boundary(WORD_BYTES_MAX));
    if !words.contains(&word) {
        words.push(word);
    }
}

/// Returns whether this is a letter, a digit, or a mark that belongs to one.
fn is_of_word(c: char) -> bool {
    unicode::is_alphanumeric(c) || unicode::is_combining_mark(c)
}

/// Returns whether the script of this letter has no blanks between words: Thai to Burmese, Khmer, kana, and Chinese
/// characters.
fn is_unspaced(c: char) -> bool {
    matches!(c, '\u{e00}'..='\u{eff}' | '\u{1000}'..='\u{109f}' | '\u{1780}'..='\u{17ff}' | '\u{3040}'..='\u{30ff}'
        | '\u{3400}'..='\u{4dbf}' | '\u{4e00}'..='\u{9fff}' | '\u{f900}'..='\u{faff}' | '\u{20000}'..='\u{3ffff}')
}

/// Returns the first folded words of a text, each once, at most `max`.
pub(crate) fn folded_words(text: &str, max: usize) -> Vec<String> {
    let mut words = Vec::new();
    for part in folded(text).split(|c| !is_of_word(c)).filter(|part| !part.is_empty()) {
        if words.len() >= max {
            break;
        }
        add(&mut words, part.to_string());
    }
    words
}

/// Returns the words under which a ticket is indexed since version 2: those of its title, event and venue.
fn folded_ticket_words(title: &str, details: &TicketDetails) -> Vec<String> {
    let names = [details.event_name.as_deref(), details.venue.as_deref()].into_iter().flatten();
    let mut words = Vec::new();
    for (text, max) in std::iter::once((title, WORDS_PER_TITLE_MAX)).chain(names.map(|name| (name, WORDS_PER_NAME_MAX)))
    {
        let max = words.len() + max;
        for token in unicode::split_whitespace(&folded(text)) {
            index_token(&mut words, token, max);
        }
    }
    words
}

/// Returns the words under which a show is indexed: those of its name, venue and city.
pub(crate) fn show_index_words(details: &ShowDetails) -> Vec<String> {
    folded_ticket_words(
        &details.name,
        &TicketDetails { venue: Some(format!("{} {}", details.venue, details.city)), ..TicketDetails::default() },
    )
}

/// Returns the words under which the name of a section or a category is indexed.
pub(crate) fn section_index_words(name: &str) -> Vec<String> {
    let mut words = folded_ticket_words(name, &TicketDetails::default());
    words.retain(|word| word.len() >= SECTION_WORD_BYTES_MIN);
    words.truncate(WORDS_PER_SECTION_MAX);
    words
}

/// Adds the words of a text without blanks: its parts, and all parts as one word. If the script of a part has no
/// blanks, each end of the part is a word too.
fn index_token(words: &mut Vec<String>, token: &str, max: usize) {
    let parts: Vec<&str> = token.split(|c| !is_of_word(c)).filter(|part| !part.is_empty()).collect();
    let whole = (parts.len() > 1).then(|| parts.concat());
    let ends = |part: &&str| {
        let part = part.to_string();
        let starts: Vec<usize> =
            part.char_indices().filter(|(at, c)| *at == 0 || is_unspaced(*c)).map(|(at, _)| at).collect();
        starts.into_iter().map(move |at| part[at..].to_string())
    };
    for word in parts.iter().flat_map(ends).chain(whole) {
        if words.len() >= max {
            return;
        }
        add(words, word);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::Command;
    use crate::invariants::check_invariants;
    use crate::market::Market;
    use crate::outcome::Reply;

    #[test]
    fn words_are_lower_case_cut_bounded_and_listed_once() {
        assert_eq!(words("Dodgers @ Giants: DODGERS, Row 7!", 9), ["dodgers", "giants", "row", "7"]);
        assert_eq!(words("one two three", 2), ["one", "two"]);
        assert_eq!(words("Ça ça ЩИ", 9), ["ça", "щи"]);
        assert_eq!(words(&"ä".repeat(100), 9), ["ä".repeat(WORD_BYTES_MAX / 2)]);
        assert_eq!(words(" \0-", 9), Vec::<String>::new());
    }

    #[test]
    fn a_ticket_is_found_by_title_event_and_venue() {
        let details = TicketDetails {
            event_name: Some("Opening Night".into()),
            venue: Some("Arena".into()),
            ..TicketDetails::default()
        };
        assert_eq!(ticket_words("Floor", &details), ["floor", "opening", "night", "arena"]);
    }

    #[test]
    fn accents_widths_and_punctuation_are_ignored() {
        let words = |text: &str| folded_ticket_words(text, &TicketDetails::default());
        assert_eq!(words("Beyoncé, Row 4"), ["beyonce", "row", "4"]);
        assert_eq!(words("AC/DC"), ["ac", "dc", "acdc"]);
        assert_eq!(words("Ｓtraße ŁÓDŹ"), ["strasse", "lodz"]);
        assert_eq!(words("İstanbul"), words("istanbul"));
        assert_eq!(words("ﾄﾞｰﾑ"), words("ドーム"));
        assert!(words("東京ドーム公演").contains(&"ドーム公演".to_string()));
        assert_eq!(folded_words("東京ドーム", 5), ["東京ドーム"]);
        assert_eq!(words(&"a b c d ".repeat(20)), ["a", "b", "c", "d"]);
    }

    #[test]
    fn a_letter_that_an_earlier_build_did_not_know_corrupts_nothing() {
        const NEW_IN_UNICODE_17: &str = "\u{323b0}";
        let mut market = Market::newest();
        let seller = market.seller.clone();
        let mut new = Market::seat(NEW_IN_UNICODE_17, 9);
        new.details.event_name = Some(NEW_IN_UNICODE_17.into());
        new.details.section = Some(NEW_IN_UNICODE_17.into());
        new.details.venue = Some("Arena".into());
        new.details.starts_ms = Some(market.state.meta.now_ms + 86_400_000);
        let Reply::Ticket { ticket, .. } = market.ask(&seller, Command::CreateTicket(new)) else { panic!("no ticket") };

        // With Unicode 16, this letter is no word.
        for table in [Table::TicketsByWord, Table::ShowsByWord, Table::SectionWords, Table::ShowsBySection] {
            let mut keys = market.state.keys(table, &[], 100).unwrap();
            keys.retain(|key| String::from_utf8_lossy(key).contains(NEW_IN_UNICODE_17));
            assert_eq!(keys.len(), 1, "{table:?}");
            market.state.remove(table, &keys[0]).unwrap();
        }
        market.ask(&seller, Command::WithdrawTicket { ticket });
        assert_eq!(check_invariants(&market.state), Ok(()));
    }

    #[test]
    fn an_edit_indexes_the_words_that_an_earlier_build_has_missed() {
        let mut market = Market::newest();
        let seller = market.seller.clone();
        let ticket = market.sell(&seller, "ij kl", 9);
        market.state.remove(Table::TicketsByWord, &keys::word("ij", ticket.0)).unwrap();
        let edit = Command::EditTicket {
            ticket,
            version: None,
            title: "ij mn".into(),
            price: crate::money::Decimal { digits: 20, decimals: 0 },
            details: None,
        };
        market.ask(&seller, edit);
        assert_eq!(check_invariants(&market.state), Ok(()));
    }

    #[test]
    fn a_long_title_leaves_room_for_the_event() {
        let title: String = (0..100).map(|number| format!("word{number} ")).collect();
        let details = TicketDetails { event_name: Some("Eurovision".into()), ..TicketDetails::default() };
        let words = folded_ticket_words(&title, &details);
        assert_eq!(words.len(), WORDS_PER_TITLE_MAX + 1);
        assert_eq!(words.last().map(String::as_str), Some("eurovision"));
    }
}
