//! Countries with their time zones and currencies, so that a form can suggest both.

/// A country in which events are often sold.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Country {
    /// ISO 3166-1, as in the language tag `en-GB`.
    code: &'static str,
    /// What people call it, in lower case, separated by `|`.
    names: &'static str,
    /// Its zones, separated by `|`.
    zones: &'static str,
    /// ISO 4217.
    pub currency: &'static str,
}

const fn country(code: &'static str, names: &'static str, zones: &'static str, currency: &'static str) -> Country {
    Country { code, names, zones, currency }
}

const COUNTRIES: &[Country] = &[
    country("AT", "austria|österreich", "Europe/Vienna", "EUR"),
    country(
        "AU",
        "",
        "Australia/Sydney|Australia/Melbourne|Australia/Brisbane|Australia/Perth|Australia/Adelaide",
        "AUD",
    ),
    country("BE", "belgium", "Europe/Brussels", "EUR"),
    country("BR", "", "America/Sao_Paulo|America/Manaus", "BRL"),
    country("CA", "", "America/Toronto|America/Vancouver|America/Edmonton|America/Winnipeg|America/Halifax", "CAD"),
    country("CH", "switzerland|schweiz", "Europe/Zurich", "CHF"),
    country("CZ", "czechia|czech republic", "Europe/Prague", "CZK"),
    country("DE", "germany|deutschland", "Europe/Berlin", "EUR"),
    country("DK", "denmark", "Europe/Copenhagen", "DKK"),
    country("ES", "spain|españa", "Europe/Madrid", "EUR"),
    country("FI", "finland", "Europe/Helsinki", "EUR"),
    country("FR", "france", "Europe/Paris", "EUR"),
    country("GB", "uk|uk time|united kingdom|great britain|britain|england|scotland|wales", "Europe/London", "GBP"),
    country("GR", "greece", "Europe/Athens", "EUR"),
    country("HU", "hungary", "Europe/Budapest", "HUF"),
    country("IE", "ireland", "Europe/Dublin", "EUR"),
    country("IN", "india", "Asia/Kolkata", "INR"),
    country("IT", "italy|italia", "Europe/Rome", "EUR"),
    country("JP", "japan", "Asia/Tokyo", "JPY"),
    country("KR", "south korea", "Asia/Seoul", "KRW"),
    country("MX", "", "America/Mexico_City|America/Monterrey|America/Tijuana", "MXN"),
    country("NL", "netherlands|the netherlands", "Europe/Amsterdam", "EUR"),
    country("NO", "norway", "Europe/Oslo", "NOK"),
    country("NZ", "new zealand", "Pacific/Auckland", "NZD"),
    country("PL", "poland", "Europe/Warsaw", "PLN"),
    country("PT", "portugal", "Europe/Lisbon", "EUR"),
    country("SE", "sweden", "Europe/Stockholm", "SEK"),
    country("SG", "", "Asia/Singapore", "SGD"),
    country(
        "US",
        "",
        "America/New_York|America/Chicago|America/Denver|America/Los_Angeles|America/Phoenix|America/Detroit|\
         America/Indiana/Indianapolis|America/Anchorage|Pacific/Honolulu",
        "USD",
    ),
    country("ZA", "south africa", "Africa/Johannesburg", "ZAR"),
];

impl Country {
    /// Returns the country of a language tag's region, such as `GB`.
    pub fn of_region(code: &str) -> Option<Country> {
        COUNTRIES.iter().copied().find(|country| country.code.eq_ignore_ascii_case(code))
    }

    /// Returns the country that has the zone of this IANA name.
    pub fn of_zone(name: &str) -> Option<Country> {
        COUNTRIES.iter().copied().find(|country| country.zones.split('|').any(|zone| zone == name))
    }

    pub(super) fn named(text: &str) -> Option<Country> {
        let text = text.to_lowercase();
        COUNTRIES.iter().copied().find(|country| !text.is_empty() && country.names.split('|').any(|name| name == text))
    }

    /// Returns the name of its time zone, unless it has several.
    pub fn zone(self) -> Option<&'static str> {
        Some(self.zones).filter(|zones| !zones.contains('|'))
    }
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::money::Currency;

    use super::*;
    use crate::moment::Zone;

    #[test]
    fn every_country_has_zones_and_a_currency_that_exist() {
        for country in COUNTRIES {
            assert!(country.currency.parse::<Currency>().is_ok(), "{country:?}");
            assert!(
                country.zones.split('|').all(|name| Zone::read(name).is_ok_and(|zone| zone.name() == name)),
                "{country:?}"
            );
            assert!(country.names.is_empty() || country.zone().is_some(), "{country:?}");
        }
        assert_eq!(Zone::read("UK").map(|zone| zone.name().to_string()).ok().as_deref(), Some("Europe/London"));
    }
}
