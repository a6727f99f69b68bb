//! The words in the names of organisers. They have no index, so a node reads them once and remembers them. A search of
//! shows then knows without a scan that a word is none of them.

use std::collections::BTreeSet;

use holdfast_ledger::identity::words;
use holdfast_ledger::query::{self, NamesIn};
use holdfast_raft::node::{Consistency, Node, Unavailable};
use tokio::sync::Mutex;

/// With more words than these, every word counts as one of them.
const WORDS_MAX: usize = 10_000;

#[derive(Default)]
pub struct OrganiserWords(Mutex<Option<Stored>>);

struct Stored {
    /// The start of the state's [new words](holdfast_ledger::state::NewWords), which complete these.
    since: u64,
    words: BTreeSet<String>,
}

impl OrganiserWords {
    /// Returns `false` only if no word of an organiser's name in this node's state `fits`.
    pub async fn may_have(&self, node: &Node, fits: impl Fn(&str) -> bool + Send + Sync) -> Result<bool, Unavailable> {
        let any = |words: &BTreeSet<String>| words.len() > WORDS_MAX || words.iter().any(|word| fits(word));
        let mut known = self.0.lock().await;
        let (since, is_new) = node.read_now(|state| {
            let new = query::new_organiser_words(state);
            Ok((new.since, any(&new.words)))
        })?;
        if !is_new && known.as_ref().is_none_or(|stored| stored.since != since) {
            *known = Some(Stored { since, words: stored_words(node).await? });
        }
        Ok(is_new || known.as_ref().is_some_and(|stored| any(&stored.words)))
    }
}

async fn stored_words(node: &Node) -> Result<BTreeSet<String>, Unavailable> {
    let mut found = BTreeSet::new();
    for rows in [NamesIn::Profiles, NamesIn::Shows] {
        let mut after = None;
        while found.len() <= WORDS_MAX {
            let page =
                node.read(Consistency::Stale, |state| query::organiser_names(state, rows, after.as_ref())).await?;
            found.extend(page.rows.iter().flat_map(|name| words(name)));
            after = page.next;
            if after.is_none() {
                break;
            }
            tokio::task::yield_now().await;
        }
    }
    Ok(found)
}
