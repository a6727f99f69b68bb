//! The indexes of words that the searches of staff and operators read. Since version 12 of the cluster.
//!
//! Story: "the raise fills the indexes of organisers".

use std::collections::BTreeSet;

use crate::entities::{Profile, Show, Ticket};
use crate::entry::Entry;
use crate::entry::box_office::buyer_names::name_words;
use crate::folding::words;
use crate::id::{ID_BYTES, Id, ShowId, TicketId, UserId};
use crate::limits::{WORD_BYTES_MAX, WORDS_PER_TITLE_MAX};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::id_in;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;

/// Returns the part of a word that an index has.
pub(crate) fn cut(word: &str) -> &[u8] {
    &word.as_bytes()[..word.len().min(WORD_BYTES_MAX)]
}

/// Returns the words of a text, as the search of shows divides it, and as that of names does.
pub(crate) fn any_words(text: &str) -> BTreeSet<Vec<u8>> {
    let mut all = name_words(text);
    all.extend(words(text).iter().take(WORDS_PER_TITLE_MAX).map(|word| cut(word).to_vec()));
    all
}

/// Returns the keys of `OrganisersByWord` for the name in a profile or a show.
pub(crate) fn organiser_keys(owner: Id, name: &str) -> Vec<Vec<u8>> {
    any_words(name).iter().map(|word| [&word[..], &[0], owner.as_bytes()].concat()).collect()
}

/// Returns a show's rows in these indexes. A deleted show has none.
pub(crate) fn show_rows(id: ShowId, show: &Show) -> Vec<(Table, Vec<u8>)> {
    if show.past.is_deleted {
        return Vec::new();
    }
    let details = &show.details;
    let texts = [&details.name, &details.venue, &details.city, &details.organiser_name];
    let all: BTreeSet<Vec<u8>> = texts.into_iter().flat_map(|text| any_words(text)).collect();
    let of_show = all.iter().map(|word| (Table::ShowsByAnyWord, keys::show_word(word, details.starts_ms, id)));
    let of_organiser = organiser_keys(id.0, &details.organiser_name);
    of_show.chain(of_organiser.into_iter().map(|key| (Table::OrganisersByWord, key))).collect()
}

/// Returns the keys of `TitleWords` for a loose ticket.
pub(crate) fn title_words(ticket: &Ticket) -> BTreeSet<Vec<u8>> {
    ticket.details.event_name.iter().chain([&ticket.title]).flat_map(|text| any_words(text)).collect()
}

impl<S: Read> State<S> {
    /// Returns whether an index row of a show is left to the fill.
    pub(crate) fn awaits_fill(&self, table: Table, key: &[u8]) -> Result<bool, StoreError> {
        let show = &key[key.len().saturating_sub(ID_BYTES)..];
        Ok(matches!(table, Table::ShowsByAnyWord | Table::OrganisersByWord) && !self.is_indexed(Table::Shows, show)?)
    }
}

impl<S: Write> Entry<'_, S> {
    /// Replaces the words of an organiser's profile by those of `name`. The caller then writes or deletes the profile.
    pub fn index_profile(&mut self, organiser: UserId, name: &str) -> Result<(), StoreError> {
        if !self.state.is_indexed(Table::Profiles, organiser.as_bytes())? {
            return Ok(());
        }
        let before = self.state.profile(organiser)?.map(|profile| profile.details.name).unwrap_or_default();
        if before != name {
            organiser_keys(organiser.0, &before)
                .iter()
                .try_for_each(|key| self.state.unmark(Table::OrganisersByWord, key))?;
            organiser_keys(organiser.0, name)
                .iter()
                .try_for_each(|key| self.state.mark(Table::OrganisersByWord, key))?;
        }
        Ok(())
    }

    /// Indexes a new loose ticket, or one whose title, event or show may have changed.
    pub fn index_loose(&mut self, id: TicketId, ticket: &Ticket) -> Result<(), StoreError> {
        if ticket.allocation.is_none() && self.state.is_indexed(Table::Tickets, id.as_bytes())? {
            self.fill_ticket(id.as_bytes(), ticket)?;
        }
        Ok(())
    }

    pub(super) fn fill_ticket(&mut self, key: &[u8], ticket: &Ticket) -> Result<usize, StoreError> {
        let id = id_in(Table::Tickets, key, 0)?;
        if ticket.allocation.is_some() {
            return self.unlist_free_seat(TicketId(id), ticket).map(|()| 1);
        }
        let of_seller = keys::pair(ticket.seller.0, id);
        self.state.set_mark(Table::TicketsWithoutShow, &of_seller, ticket.show.is_none())?;
        let words = title_words(ticket);
        words.iter().try_for_each(|word| self.state.set_mark(Table::TitleWords, word, true).map(drop))?;
        Ok(words.len())
    }

    pub(super) fn fill_show(&mut self, key: &[u8], show: &Show) -> Result<usize, StoreError> {
        let rows = show_rows(ShowId(id_in(Table::Shows, key, 0)?), show);
        rows.iter().try_for_each(|(table, key)| self.state.mark(*table, key))?;
        Ok(rows.len())
    }

    pub(super) fn fill_profile(&mut self, key: &[u8], profile: &Profile) -> Result<usize, StoreError> {
        let keys = organiser_keys(id_in(Table::Profiles, key, 0)?, &profile.details.name);
        keys.iter().try_for_each(|key| self.state.mark(Table::OrganisersByWord, key))?;
        Ok(keys.len())
    }
}
