//! A show in a list, and at the top of its page: a picture or a poster, name, date, venue and the lowest price.

use holdfast_language::t;
use holdfast_model::shows::PicturePaths;
use holdfast_model::times::VenueTime;
use xxhash_rust::xxh3::xxh3_64;

use super::show::Show;

/// The colour schemes of posters in the stylesheet, and as many motifs.
const POSTERS: u64 = 8;

/// A state that buyers should know of.
#[derive(Clone)]
pub struct Tag {
    /// The style class of its colour.
    pub tone: &'static str,
    pub words: String,
}

#[derive(Clone)]
pub struct Card {
    pub path: String,
    pub name: String,
    pub starts: VenueTime,
    pub venue: String,
    pub picture: Option<PicturePaths>,
    /// `from $45.00`; empty if no ticket is free.
    pub price: String,
    pub tag: Option<Tag>,
    /// Additional dates of the same production.
    pub dates: Vec<Card>,
    /// The number of dates beyond those.
    pub more_dates: usize,
    /// The page with those of its dates that a search has found. `None` without a search.
    pub found_dates: Option<String>,
}

impl Card {
    pub fn of(show: &Show) -> Card {
        let off = show.closed_label().or_else(|| show.counts().shortage().map(str::to_string));
        let scarce = show.counts().is_scarce().then(|| Tag { tone: "wait", words: t!("few-left").into() });
        Card {
            path: show.path(),
            name: show.name.to_string(),
            starts: show.starts(),
            venue: show.place(),
            picture: show.picture.clone(),
            price: show.price_from(),
            tag: off.map(|words| Tag { tone: "off", words }).or(scarce),
            dates: Vec::new(),
            more_dates: 0,
            found_dates: None,
        }
    }

    /// Returns the page with all its dates. That keeps a code in the query of its path.
    pub fn all_dates(&self) -> String {
        let (page, query) = self.path.split_at(self.path.find('?').unwrap_or(self.path.len()));
        format!("{page}/dates{query}")
    }

    /// Returns whether its dates start at different times of day, so that each has to name its own.
    pub fn has_several_times(&self) -> bool {
        self.dates.iter().any(|date| date.starts.clock != self.starts.clock)
    }

    /// Returns the style classes of its poster's colours and motif, which are the same for all dates.
    pub fn poster(&self) -> String {
        let hash = xxh3_64(self.name.as_bytes());
        format!("p{} m{}", (hash >> 3) % POSTERS, hash % POSTERS)
    }
}
