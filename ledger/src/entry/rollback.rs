//! Undoes a rejected command whose checks depend on its own first writes. All others check first, and need none of this.

use super::{Decided, Entry, Stop};
use crate::storage::store::Write;

impl<S: Write> Entry<'_, S> {
    /// Runs `change`. If it is rejected, the store and the entry are afterwards as they were before.
    pub fn all_or_nothing(&mut self, change: impl FnOnce(&mut Self) -> Decided) -> Decided {
        if self.state.replaced_rows.is_some() {
            // The outer change passes the refusal on, and undoes both.
            return change(self);
        }
        let of_state = (self.state.meta.clone(), self.state.fronts);
        let rows = (self.users.clone(), self.cached.clone(), self.events.clone());
        let of_entry = (self.ids_minted, self.touched.clone());
        self.state.replaced_rows = Some(Vec::new());
        let decided = change(self);
        let replaced_rows = self.state.replaced_rows.take().unwrap_or_default();
        if let Err(Stop::Refused(_)) = decided {
            for (table, key, row) in replaced_rows.into_iter().rev() {
                self.state.store_row(table, &key, row)?;
            }
            (self.state.meta, self.state.fronts) = of_state;
            (self.users, self.cached, self.events) = rows;
            (self.ids_minted, self.touched) = of_entry;
        }
        decided
    }
}
