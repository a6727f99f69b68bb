use holdfast_ledger::outcome::SeasonRefusal;

use super::names::Names;

impl Names {
    pub(super) fn season_refusal(&self, refusal: &SeasonRefusal) -> String {
        format!("{refusal:?}")
    }
}
