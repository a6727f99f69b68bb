//! The price classes of a seat map. Each has a colour and a shape, so that nobody depends on the colour alone.

use std::collections::{BTreeMap, BTreeSet};

use super::plan::Part;
use crate::ui::money;
use crate::ui::views::{Category, Show};

/// The price colours in the stylesheet.
const COLOURS: usize = 7;
/// A square, a circle, a hexagon, a shield, a leaf and an arch. With the colours, they tell 42 categories apart.
const SHAPES: [&str; 6] = [
    "M3 3h30v30H3z",
    "M2 18a16 16 0 0 1 32 0a16 16 0 0 1-32 0",
    "M1 18l8-15h18l8 15l-8 15H9z",
    "M3 3h30v21L18 35L3 24z",
    "M3 3h14q16 0 16 16v14H19Q3 33 3 17z",
    "M3 33V18a15 15 0 0 1 30 0v15z",
];
const RANGES_MAX: usize = 5;
/// A plan marks seats by their category alone, so these words in its name select the marks.
const RESTRICTED: [&str; 6] =
    ["restricted", "obstructed", "limited view", "partial view", "eingeschränkt", "visibilidad reducida"];

/// One line of the legend.
#[derive(Hash)]
pub struct Swatch {
    pub name: String,
    pub price: String,
    /// The price with the buyer's code. Empty unless that lowers it.
    pub discounted: String,
    /// The outline of a seat, as an SVG path.
    pub shape: &'static str,
    pub colour: usize,
    pub is_wheelchair: bool,
    pub is_restricted: bool,
}

/// Seats at one price.
#[derive(Hash)]
pub struct PriceClass {
    /// Its position in the legend.
    pub swatch: usize,
    /// With the buyer's discount, like `paid_minor`.
    pub price: String,
    pub paid_minor: u64,
    /// The price for a form. It is before any discount, like `minor`.
    pub plain: String,
    pub minor: u64,
}

#[derive(Default, Hash)]
pub struct Legend {
    pub swatches: Vec<Swatch>,
    classes: BTreeMap<String, PriceClass>,
}

impl Legend {
    /// Returns the legend of an organised show. The keys are the ids of its seated categories.
    pub fn of_categories(show: &Show) -> Legend {
        Legend::of(show, show.categories().iter().filter(|category| category.capacity > 0))
    }

    /// Returns the same with the categories whose seats are all kept back. They come last, so the colours stay.
    pub fn for_staff(show: &Show) -> Legend {
        let with = |has_seats: bool| show.categories().iter().filter(move |it| (it.capacity > 0) == has_seats);
        Legend::of(show, with(true).chain(with(false)))
    }

    fn of<'a>(show: &Show, categories: impl Iterator<Item = &'a Category>) -> Legend {
        let mut legend = Legend::default();
        for category in categories.filter(|category| category.seated) {
            let minor = category.current_amount().minor(show.currency).unwrap_or_default();
            legend.add_class(category.id.to_string(), minor, show.currency.code());
            legend.add_swatch(&category.name, show.price(category.current_amount()));
            if let Some(discounted) = category.discounted_amount() {
                legend.lower(
                    &category.id.to_string(),
                    discounted.minor(show.currency).unwrap_or_default(),
                    show.currency.code(),
                );
            }
        }
        legend
    }

    /// Returns the legend of categories that do not exist yet, each with its price in minor units. The keys are the names.
    pub fn of_names(prices: &[(String, u64)], currency: &str) -> Legend {
        Legend::of_classes(prices.iter().map(|(name, minor)| (name.clone(), name.as_str(), *minor)), currency)
    }

    /// Returns the legend of classes, each with its key, its name and its price in minor units.
    pub fn of_classes<'a>(classes: impl Iterator<Item = (String, &'a str, u64)>, currency: &str) -> Legend {
        let mut legend = Legend::default();
        for (key, name, minor) in classes {
            legend.add_class(key, minor, currency);
            legend.add_swatch(name, money::price(minor, currency));
        }
        legend
    }

    /// Returns a legend of at most five ranges of prices, the dearest first. The keys are the prices in minor units.
    pub fn of_prices(prices: &BTreeSet<u64>, currency: &str) -> Legend {
        let (mut legend, prices) = (Legend::default(), prices.iter().rev().copied().collect::<Vec<_>>());
        for range in prices.chunks(prices.len().div_ceil(RANGES_MAX).max(1)) {
            range.iter().for_each(|minor| legend.add_class(minor.to_string(), *minor, currency));
            legend.add_swatch("", money::ranges(range.iter().map(|minor| (currency, *minor))));
        }
        legend
    }

    /// Adds a class to the swatch that is added next.
    fn add_class(&mut self, key: String, minor: u64, currency: &str) {
        let (price, plain) = (money::price(minor, currency), money::digits(minor, currency));
        self.classes.insert(key, PriceClass { swatch: self.swatches.len(), price, paid_minor: minor, plain, minor });
    }

    fn lower(&mut self, key: &str, paid_minor: u64, currency: &str) {
        let Some(class) = self.classes.get_mut(key) else { return };
        (class.price, class.paid_minor) = (money::price(paid_minor, currency), paid_minor);
        self.swatches[class.swatch].discounted.clone_from(&class.price);
    }

    fn add_swatch(&mut self, name: &str, price: String) {
        let has = |words: &[&str]| words.iter().any(|word| name.to_lowercase().contains(word));
        self.swatches.push(Swatch {
            name: name.to_string(),
            price,
            discounted: String::new(),
            shape: SHAPES[self.swatches.len() % SHAPES.len()],
            colour: self.swatches.len() % COLOURS,
            is_wheelchair: holdfast_model::display::names_wheelchair_spaces(name),
            is_restricted: has(&RESTRICTED),
        });
    }

    /// Returns the swatches of the seats on a page, with their positions.
    pub fn swatches_on(&self, part: &Part) -> Vec<(usize, &Swatch)> {
        let classes = part.blocks().filter_map(|block| self.classes.get(&block.segment.category_id));
        let used: BTreeSet<usize> = classes.map(|class| class.swatch).collect();
        used.into_iter().map(|at| (at, &self.swatches[at])).collect()
    }

    /// Returns a class with its swatch. `None` for a category that was added after the show was read.
    pub fn class(&self, key: &str) -> Option<(&PriceClass, &Swatch)> {
        self.classes.get(key).map(|class| (class, &self.swatches[class.swatch]))
    }
}
