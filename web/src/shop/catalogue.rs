//! All shows that the front page can list. Counts, filters and the dates of a production are exact because they come
//! from the whole list. A short list is always current: visitors share its reads, and it is not read again while the
//! ledger stays the same. A long one is cached.

use std::borrow::Cow;
use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use holdfast_intake::moment::Zone;
use holdfast_ledger::identity::normalised;
use holdfast_ledger::show_times::lasts_several_days;
use tokio::time::Instant;

use super::production::Production;
use crate::client::api::{Api, query};
use crate::client::error::PageError;
use crate::ui::cache::{Cached, KeyedCache};
use crate::ui::views::{Show, ShowList};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

/// Pages of 100 shows that a list has at most. The front page says if there are more.
const PAGES_MAX: usize = 200;
/// How long a list serves while the ledger stays the same. Sales also start and end by the clock.
const UNCHANGED_LIFETIME: Duration = Duration::from_millis(100);

/// Organisers whose long lists are cached.
const ORGANISERS_MAX: usize = 32;

/// A show, with what the filters compare.
pub struct Entry {
    pub show: Arc<Show>,
    /// `2027-07-25`, in the venue's time zone.
    pub day: String,
    /// The day of its end, if it lasts more than 24 hours. Otherwise empty.
    last_day: String,
    /// Without case and accents.
    city: String,
    /// The id of its production. Open shows have none, and are grouped among themselves by name and venue.
    production: String,
}

impl Entry {
    fn new(show: Show) -> Entry {
        let starts = show.as_seat().starts_plain().unwrap_or_default();
        Entry {
            last_day: last_day(&show).unwrap_or_default(),
            day: starts.split(' ').next().unwrap_or_default().to_string(),
            city: normalised(show.city()),
            production: show.production_id.map_or_else(
                || format!("{}\n{}", normalised(&show.name), normalised(show.venue())),
                |id| id.to_string(),
            ),
            show: Arc::new(show.without_long_texts()),
        }
    }
}

fn last_day(show: &Show) -> Option<String> {
    let starts_ms = show.starts_at.ms()?;
    let ends_ms = show.ends_at?.ms().filter(|ends_ms| lasts_several_days(starts_ms, *ends_ms))?;
    Zone::read(show.time_zone.as_deref()?).ok()?.field(ends_ms - 1)?.split('T').next().map(String::from)
}

pub struct Catalogue {
    /// The soonest first.
    pub entries: Vec<Entry>,
    /// All entries, grouped. Most visitors set no filter, and their page costs the same for any number of shows.
    productions: Vec<Production>,
    /// The cities of the shows in alphabetical order, each once.
    pub cities: Vec<String>,
    /// There are more shows than these.
    pub is_cut: bool,
    /// The list may be stale, because the cluster is unavailable.
    pub paused: bool,
}

/// The latest list of all shows.
#[derive(Default)]
struct Latest(Mutex<Option<Dated>>);

/// A list, with the log index and the time before it was read.
struct Dated {
    index: u64,
    at: Instant,
    catalogue: Arc<Catalogue>,
}

impl Latest {
    fn dated(&self) -> MutexGuard<'_, Option<Dated>> {
        self.0.lock().expect("no panic while the list is locked")
    }

    /// Returns the list if it includes the entry `index`.
    fn including(&self, index: u64) -> Option<Arc<Catalogue>> {
        let is_current = |dated: &&Dated| index <= dated.index && dated.at.elapsed() < UNCHANGED_LIFETIME;
        self.dated().as_ref().filter(is_current).map(|dated| dated.catalogue.clone())
    }
}

impl Catalogue {
    /// Returns the shows that the API finds for `search`.
    pub async fn of(visit: &Visit, search: &[(&str, &str)]) -> Result<Arc<Catalogue>, PageError> {
        let key = query(search);
        let found = if key.is_empty() {
            if let Some(cached) = visit.pages.cache::<Cached<Catalogue>>().current() {
                return Ok(cached);
            }
            visit.shared(&key, Catalogue::all(visit)).await?
        } else {
            visit.shared(&key, Catalogue::found(&visit.public_api(), search)).await?
        };
        Ok(Arc::clone(&*found))
    }

    /// Returns the shows of an organiser.
    pub async fn of_organiser(visit: &Visit, id: &str) -> Result<Arc<Catalogue>, PageError> {
        let cached = visit.pages.cache::<KeyedCache<Catalogue, ORGANISERS_MAX>>().entry(id);
        if let Some(catalogue) = cached.current() {
            return Ok(catalogue);
        }
        let (api, search) = (visit.public_api(), [("organiser", id)]);
        let read = async {
            let first = page(&api, &search, "").await?;
            match first.next {
                Some(_) => cached.get(|_| Catalogue::complete(&api, &search, first)).await,
                None => Catalogue::complete(&api, &search, first).await.map(Arc::new),
            }
        };
        Ok(Arc::clone(&*visit.shared(&query(&search), read).await?))
    }

    async fn all(visit: &Visit) -> Result<Arc<Catalogue>, PageError> {
        let api = visit.public_api();
        let latest = visit.pages.cache::<Latest>();
        let index = visit.sharing_index().await;
        if let Some(unchanged) = index.and_then(|index| latest.including(index)) {
            return Ok(unchanged);
        }
        let at = Instant::now();
        let first = page(&api, &[], "").await?;
        if first.next.is_some() {
            let cache = visit.pages.cache::<Cached<Catalogue>>();
            return cache.get(|_| Catalogue::complete(&api, &[], first)).await;
        }
        let catalogue = Arc::new(Catalogue::complete(&api, &[], first).await?);
        *latest.dated() = index.map(|index| Dated { index, at, catalogue: catalogue.clone() });
        Ok(catalogue)
    }

    async fn found(api: &Api, search: &[(&str, &str)]) -> Result<Arc<Catalogue>, PageError> {
        let first = page(api, search, "").await?;
        Ok(Arc::new(Catalogue::complete(api, search, first).await?))
    }

    /// Reads the pages that follow `list`.
    async fn complete(api: &Api, search: &[(&str, &str)], mut list: ShowList) -> Result<Catalogue, PageError> {
        for _ in 1..PAGES_MAX {
            let Some(cursor) = &list.next else { break };
            let more = page(api, search, cursor).await?;
            list.shows.extend(more.shows);
            list.next = more.next;
        }
        list.shows.sort_by(|one, other| one.starts_at.iso().cmp(other.starts_at.iso()));
        let entries: Vec<Entry> = list.shows.into_iter().map(Entry::new).collect();
        let (productions, cities) = (productions_of(entries.iter()), cities_of(&entries));
        Ok(Catalogue { entries, productions, cities, is_cut: list.next.is_some(), paused: api.is_paused() })
    }

    /// Returns the shows in a city and within days, as the dates of their productions. An empty filter allows all.
    pub fn productions(&self, city: &str, first_day: &str, last_day: &str) -> Cow<'_, [Production]> {
        if [city, first_day, last_day] == [""; 3] {
            return Cow::Borrowed(&self.productions);
        }
        let city = normalised(city);
        let is_wanted = |entry: &&Entry| {
            (city.is_empty() || entry.city == city)
                && first_day <= entry.day.as_str().max(&entry.last_day)
                && (last_day.is_empty() || entry.day.as_str() <= last_day)
        };
        Cow::Owned(productions_of(self.entries.iter().filter(is_wanted)))
    }
}

fn cities_of(entries: &[Entry]) -> Vec<String> {
    let mut seen = BTreeSet::new();
    let mut firsts: Vec<&Entry> = entries.iter().filter(|it| !it.city.is_empty() && seen.insert(&it.city)).collect();
    firsts.sort_by_key(|entry| &entry.city);
    firsts.into_iter().map(|entry| entry.show.city().to_string()).collect()
}

fn productions_of<'a>(entries: impl Iterator<Item = &'a Entry>) -> Vec<Production> {
    let (mut productions, mut positions) = (Vec::<Vec<Arc<Show>>>::new(), HashMap::new());
    for entry in entries {
        let at = *positions.entry(&entry.production).or_insert(productions.len());
        match productions.get_mut(at) {
            Some(dates) => dates.push(entry.show.clone()),
            None => productions.push(vec![entry.show.clone()]),
        }
    }
    productions.into_iter().filter_map(Production::new).collect()
}

async fn page(api: &Api, search: &[(&str, &str)], cursor: &str) -> Result<ShowList, PageError> {
    ShowList::read(api, &[search, &[("limit", "100"), ("cursor", cursor)]].concat()).await
}
