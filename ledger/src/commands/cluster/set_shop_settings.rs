//! `SetShopSettings`: changes some of the settings that buyers see. Since version 9 of the cluster.
//!
//! An operator sets or removes any of them. A node sends its flags, which fill only those that were never set. So
//! nodes with different flags do not take turns, and an old flag does not undo an operator's decision.
//!
//! Story: "flags fill the settings of the shop".

use crate::entities::{ShopSetting, ShopSettings};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, changes: &ShopSettings) -> Decided {
    caller.operator()?;
    let is_operator = caller.user().is_ok();
    let before = entry.state.shop_settings()?;
    let mut after = before.clone();
    for (&setting, value) in &changes.0 {
        if !value.is_empty() && !setting.accepts(value) {
            let field = if setting == ShopSetting::PublishableKey { Field::PublicKey } else { Field::Url };
            return Err(Refusal::Invalid { field }.into());
        }
        let applies = if before.0.contains_key(&setting) { is_operator } else { !value.is_empty() };
        if applies {
            after.0.insert(setting, value.clone());
        }
    }
    if after == before {
        return unchanged();
    }
    entry.state.put(Table::ShopSettings, &[], &after)?;
    Ok(Reply::Done)
}
