//! `PutSeason` and `DeleteSeason`: create, change or delete a season. By its organiser.
//!
//! - Its dates have one organiser and one currency, and may be drafts. They are fixed while an order is live or paid.
//! - Each coming date has the category of each price. A total divides into shares that cards can be charged.
//! - A price is recognised by its category and its name, and then keeps its count of seats. Sold lines keep their price.
//! - A renewal cannot begin while a seat of its holders is taken, and cannot change once it has ended.
//!
//! Stories: "an organiser makes a season", "holders renew their seats".

use crate::card_amounts;
use crate::command::NewSeason;
use crate::commands::shows::category_prices::check_rules;
use crate::commands::shows::create_show::own_show;
use crate::entities::{Holders, Permission, Renews, Season, SeasonCategory, SeasonPrice, ShowSeason, StockClass};
use crate::entry::seasons::renewals::OpenRenewals;
use crate::entry::seasons::rows::price_key;
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::event::EventType;
use crate::id::{SeasonId, ShowId, TicketId};
use crate::identity::normalised;
use crate::limits::{
    PAGE_SCAN_MAX, PRICE_NAME_CHARS_MAX, SEASON_DATES_MAX, SEASON_NAME_CHARS_MAX, SEASON_PRICES_MAX,
    SEASONS_PER_SHOW_MAX, TIME_MS_MAX,
};
use crate::money::PRICE_MINOR_MAX;
use crate::outcome::{Refusal, Reply, SeasonField, SeasonRefusal};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::validate::{has_duplicates, is_name};

fn invalid(field: SeasonField) -> Stop {
    SeasonRefusal::Invalid(field).into()
}

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    (id, version): (Option<SeasonId>, Option<u64>),
    new: &NewSeason,
) -> Decided {
    caller.seller()?;
    let old = id.map(|id| own_season(entry, caller, id, version)).transpose()?;
    if !is_name(&new.name, SEASON_NAME_CHARS_MAX) {
        return Err(invalid(SeasonField::Name));
    }
    let mut season = with_dates(entry, caller, id.zip(old.as_ref()), new)?;
    add_prices(entry, &mut season, id.zip(old.as_ref()), new)?;
    check_renews(entry, &season, id.zip(old.as_ref()))?;
    if let Some(id) = id.filter(|_| old.as_ref() == Some(&season)) {
        return Ok(Reply::Season { season: id, version: season.version });
    }
    let id = id.unwrap_or_else(|| SeasonId(entry.mint()));
    season.version = old.as_ref().map_or(0, |old| entry.next_version(id.0, old.version));
    entry.state.put(Table::Seasons, id.as_bytes(), &season)?;
    follow(entry, id, old.as_ref(), Some(&season))?;
    Ok(Reply::Season { season: id, version: season.version })
}

pub(crate) fn delete<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: SeasonId, version: Option<u64>) -> Decided {
    caller.seller()?;
    let season = own_season(entry, caller, id, version)?;
    check_unused(entry, id)?;
    entry.state.remove(Table::Seasons, id.as_bytes())?;
    follow(entry, id, Some(&season), None)?;
    Ok(Reply::Done)
}

fn own_season<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: SeasonId,
    version: Option<u64>,
) -> Result<Season, Stop> {
    let season = entry.permitted_season(caller, id, Permission::Shows)?;
    if version.is_some_and(|version| version != season.version) {
        return Err(Refusal::VersionMismatch { version: season.version }.into());
    }
    Ok(season)
}

fn check_unused<S: Write>(entry: &Entry<S>, id: SeasonId) -> Result<(), Stop> {
    if entry.state.season_is_in_use(id)? { Err(SeasonRefusal::InUse.into()) } else { Ok(()) }
}

/// Checks the dates, and returns the season without its prices.
fn with_dates<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    old: Option<(SeasonId, &Season)>,
    new: &NewSeason,
) -> Result<Season, Stop> {
    if !(1..=SEASON_DATES_MAX).contains(&new.dates.len()) || has_duplicates(&new.dates) {
        return Err(invalid(SeasonField::Dates));
    }
    let before = old.map_or(&[][..], |(_, old)| &old.dates[..]);
    let (mut owner, mut starts) = (old.map(|(_, old)| (old.organiser, old.currency)), Vec::new());
    for &date in &new.dates {
        let show = own_show(entry, caller, date)?;
        let own = (show.organiser.unwrap_or_default(), show.currency);
        if *owner.get_or_insert(own) != own || (show.is_cancelled() && !before.contains(&date)) {
            return Err(invalid(SeasonField::Dates));
        }
        if !before.contains(&date) && show.seasons().len() >= SEASONS_PER_SHOW_MAX {
            return Err(SeasonRefusal::TooManySeasons { max: SEASONS_PER_SHOW_MAX as u32 }.into());
        }
        starts.push((show.details.starts_ms, date));
    }
    starts.sort_unstable();
    let (organiser, currency) = owner.expect("a season has a date");
    let is_same = before.len() == new.dates.len() && new.dates.iter().all(|date| before.contains(date));
    if !is_same {
        entry.check_may_sell(organiser)?;
        old.map_or(Ok(()), |(id, _)| check_unused(entry, id))?;
    }
    Ok(Season {
        version: old.map_or(0, |(_, old)| old.version),
        organiser,
        name: new.name.clone(),
        currency,
        dates: if is_same { before.to_vec() } else { starts.into_iter().map(|(_, date)| date).collect() },
        categories: Vec::new(),
        prices: Vec::new(),
        prices_minted: old.map_or(0, |(_, old)| old.prices_minted),
        renews: new.renews,
        tagged: Default::default(),
    })
}

fn add_prices<S: Write>(
    entry: &mut Entry<S>,
    season: &mut Season,
    old: Option<(SeasonId, &Season)>,
    new: &NewSeason,
) -> Result<(), Stop> {
    if !(1..=SEASON_PRICES_MAX).contains(&new.prices.len()) {
        return Err(invalid(SeasonField::Prices));
    }
    for (at, new) in (0..).zip(&new.prices) {
        let category = category_named(entry, season, &new.category)?.ok_or(invalid(SeasonField::Category { at }))?;
        let is_namesake = |price: &&SeasonPrice| normalised(&price.name) == normalised(&new.name);
        let is_repeated = season.prices.iter().filter(is_namesake).any(|price| price.category == category);
        if is_repeated || !is_name(&new.name, PRICE_NAME_CHARS_MAX) {
            return Err(invalid(SeasonField::PriceName { at }));
        }
        let before = old.and_then(|(id, old)| {
            let own = &season.categories[category];
            let mut ids = own.ids.iter().flatten();
            let was = ids.find_map(|id| old.category_of(*id))?;
            Some((id, old.prices.iter().filter(is_namesake).find(|price| price.category == was)?.id))
        });
        let before = before.filter(|(_, id)| season.prices.iter().all(|other| other.id != *id));
        let total_minor = new.total.to_minor(season.currency).ok().filter(|minor| *minor <= PRICE_MINOR_MAX);
        let price = SeasonPrice {
            id: before.map_or(season.prices_minted, |(_, id)| id),
            category,
            name: new.name.clone(),
            total_minor: total_minor.ok_or(invalid(SeasonField::Total { at }))?,
            rules: new.rules.clone(),
        };
        let is_chargeable = |date| card_amounts::check(season.currency, season.share_minor(&price, date)).is_ok();
        if price.total_minor > 0 && !(0..season.dates.len()).all(is_chargeable) {
            return Err(invalid(SeasonField::Total { at }));
        }
        let taken = before.map_or(Ok(None), |(of, id)| entry.state.row(Table::SeasonPrices, &price_key(of, id)))?;
        check_rules(at, &price.named(taken.unwrap_or(0))).map_err(Refusal::Price)?;
        season.prices_minted = season.prices_minted.wrapping_add(before.is_none().into());
        season.prices.push(price);
    }
    Ok(())
}

/// Returns the position of a category in the season, which gets it if it is new. `None` unless all dates have one kind
/// of category with this name. A date that has begun or is cancelled may lack it.
fn category_named<S: Write>(
    entry: &mut Entry<S>,
    season: &mut Season,
    name: &str,
) -> Result<Option<usize>, StoreError> {
    if let Some(at) = season.categories.iter().position(|it| normalised(&it.name) == normalised(name)) {
        return Ok(Some(at));
    }
    let (mut ids, mut first) = (Vec::new(), None);
    for date in &season.dates {
        let show = entry.show_required(*date)?.clone();
        let id = entry.category_named(&show, name)?;
        if let Some(id) = id {
            let category = entry.category_required(id)?;
            let is_seated = category.capacity().is_none();
            if category.is_add_on() || first.get_or_insert_with(|| (category.name.clone(), is_seated)).1 != is_seated {
                return Ok(None);
            }
        } else if show.coming_ms(entry.now_ms()).is_some() {
            return Ok(None);
        }
        ids.push(id);
    }
    let Some((name, is_seated)) = first else { return Ok(None) };
    season.categories.push(SeasonCategory { name, is_seated, ids });
    Ok(Some(season.categories.len() - 1))
}

fn check_renews<S: Write>(entry: &mut Entry<S>, season: &Season, old: Option<(SeasonId, &Season)>) -> Result<(), Stop> {
    let Some(Renews { holders, until_ms }) = season.renews else { return Ok(()) };
    let (now_ms, before) = (entry.now_ms(), old.and_then(|(_, old)| old.renews));
    if before.is_some_and(|before| before.until_ms <= now_ms) {
        return if before == season.renews { Ok(()) } else { Err(SeasonRefusal::RenewalOver.into()) };
    }
    let organiser = match holders {
        Holders::OfSeason(id) if old.is_some_and(|(own, _)| own == id) => None,
        Holders::OfDate(id) if season.dates.contains(&id) => None,
        Holders::OfSeason(id) => entry.season(id)?.map(|earlier| earlier.organiser),
        Holders::OfDate(id) => entry.show(id)?.and_then(|show| show.organiser),
    };
    if organiser != Some(season.organiser) || !(now_ms + 1..=TIME_MS_MAX).contains(&until_ms) {
        return Err(invalid(SeasonField::Renews));
    }
    if before.is_some_and(|before| before.holders == holders) && old.is_some_and(|(_, old)| old.dates == season.dates) {
        return Ok(());
    }
    let mut taken = Vec::new();
    for date in entry.coming_dates(season)? {
        for class in [StockClass::Locked, StockClass::Sold] {
            let (prefix, limit) = (keys::show_tickets(season.dates[date], class), PAGE_SCAN_MAX + 1 - taken.len());
            taken.extend(entry.state.ids_under(Table::TicketsByShow, &prefix, limit)?.into_iter().map(TicketId));
            if taken.len() > PAGE_SCAN_MAX {
                return Err(SeasonRefusal::TooManyTaken { max: PAGE_SCAN_MAX as u32 }.into());
            }
        }
    }
    let open = OpenRenewals::from([(old.map(|(id, _)| id).unwrap_or_default(), holders)]);
    let seats = entry.renewable_among(&open, &taken)?;
    if seats.is_empty() { Ok(()) } else { Err(SeasonRefusal::RenewableTaken { seats }.into()) }
}

/// Updates the index of seasons, and what each old or new date knows of this one.
fn follow<S: Write>(
    entry: &mut Entry<S>,
    id: SeasonId,
    old: Option<&Season>,
    new: Option<&Season>,
) -> Result<(), StoreError> {
    for (season, is_listed) in [(old, false), (new, true)] {
        for owner in season.into_iter().flat_map(Season::owners) {
            entry.state.set_mark(Table::SeasonsByOwner, &keys::pair(owner, id.0), is_listed)?;
        }
    }
    let dates: Vec<ShowId> = old.into_iter().chain(new).flat_map(|season| season.dates.clone()).collect();
    for date in dates {
        let before = entry.show_required(date)?.seasons();
        let mut after: Vec<ShowSeason> = before.iter().filter(|other| other.id != id).cloned().collect();
        after.extend(new.filter(|season| season.dates.contains(&date)).map(|season| season.for_date(id)));
        after.sort_by_key(|season| season.id);
        if after != before {
            let joins_or_leaves = after.is_empty() != before.is_empty();
            let seasons = Some(after).filter(|after| !after.is_empty());
            entry.update_show(date, EventType::ShowUpdated, |show| show.tagged.seasons = seasons)?;
            if joins_or_leaves {
                entry.reset_blocks(date, 0)?;
            }
        }
    }
    Ok(())
}
