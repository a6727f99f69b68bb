//! Who may read a season, and who may act for its organiser.

use holdfast_ledger::entities::{Permission, ShowStatus};
use holdfast_ledger::id::SeasonId;
use holdfast_ledger::outcome::{Refusal, SeasonRefusal};
use holdfast_ledger::query::{self, SeasonDates};
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;

use crate::app::{App, Ledger, Reading};
use crate::extract::Limited;
use crate::extract::session::Caller;
use crate::routes::price_codes::take_guess;
use crate::wire::error::{ApiError, refused};

pub fn may(state: &Ledger, reader: Option<&Caller>, dates: &SeasonDates, what: Permission) -> Result<bool, StoreError> {
    reader.map_or(Ok(false), |reader| query::may(state, reader.principal(), dates.season.organiser, what))
}

pub fn sees_codes(state: &Ledger, reader: Option<&Caller>, dates: &SeasonDates) -> Result<bool, StoreError> {
    may(state, reader.filter(|reader| reader.sees_codes()), dates, Permission::Shows)
}

/// Returns a season, unless all its dates are somebody else's drafts.
pub fn visible(
    app: &App,
    state: &Ledger,
    id: SeasonId,
    reader: Option<&Caller>,
) -> Result<Option<SeasonDates>, StoreError> {
    let Some(dates) = query::season(state, id, app.time_of(state).now_ms)? else { return Ok(None) };
    let is_public = dates.shows.iter().any(|show| show.status != ShowStatus::Draft);
    Ok((is_public || may(state, reader, &dates, Permission::View)?).then_some(dates))
}

pub fn found<T>(seen: Reading<Option<T>>) -> Result<(T, u64), ApiError> {
    let missing = || refused(&Refusal::Season(SeasonRefusal::NotFound), 0).log_index(seen.index);
    Ok((seen.value.ok_or_else(missing)?, seen.index))
}

/// Returns a season, if the caller may do this for its organiser. Only a linearizable read is sure to see a removal from
/// the staff.
pub async fn permitted(app: &App, caller: &Caller, id: SeasonId, what: Permission) -> Result<SeasonDates, ApiError> {
    let check = |state: &Ledger| {
        let Some(dates) = visible(app, state, id, Some(caller))? else { return Ok(None) };
        Ok(Some(query::permit(state, caller.principal(), dates.season.organiser, what)?.map(|()| dates)))
    };
    let (dates, index) = found(app.read(Consistency::Linearizable, check).await?)?;
    dates.map_err(|refusal| refused(&refusal, 0).log_index(index))
}

/// Counts a code against the address if none of the season's prices has it.
pub async fn check_code(
    app: &App,
    (reader, Limited(peer)): (Option<&Caller>, Limited),
    id: SeasonId,
    code: Option<&str>,
) -> Result<(), ApiError> {
    let Some((peer, code)) = peer.zip(code) else { return Ok(()) };
    let is_wrong = |state: &Ledger| {
        let Some(dates) = query::season(state, id, 0)? else { return Ok(Some(true)) };
        let is_wrong = !dates.season.prices.iter().any(|price| price.named(0).has_code(Some(code)));
        Ok((!sees_codes(state, reader, &dates)?).then_some(is_wrong))
    };
    let is_wrong = app.read(Consistency::Stale, is_wrong).await?.value;
    is_wrong.map_or(Ok(()), |is_wrong| take_guess(app, peer, is_wrong.then_some((id, code))))
}
