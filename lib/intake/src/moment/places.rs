//! Maps cities to time zones. Only names of a single large city are listed. Any other venue needs an explicit zone.

use icu_normalizer::DecomposingNormalizerBorrowed;

/// Zones, each with its cities: lower-case words without accents.
const CITIES: [(&str, &str); 61] = [
    (
        "America/New_York",
        "new york|new york city|nyc|brooklyn|manhattan|boston|miami|fort lauderdale|orlando|tampa|jacksonville|atlanta|charlotte|raleigh|\
         philadelphia|pittsburgh|baltimore|washington dc|washington d c|cleveland|cincinnati|buffalo|newark|east rutherford|\
         jersey city",
    ),
    ("America/Detroit", "detroit"),
    ("America/Indiana/Indianapolis", "indianapolis"),
    ("America/Toronto", "toronto|ottawa|montreal"),
    (
        "America/Chicago",
        "chicago|houston|dallas|austin|san antonio|fort worth|minneapolis|milwaukee|nashville|memphis|new orleans|st louis|\
         kansas city|oklahoma city|omaha",
    ),
    ("America/Denver", "denver|salt lake city|albuquerque"),
    ("America/Phoenix", "phoenix|tucson|scottsdale"),
    (
        "America/Los_Angeles",
        "los angeles|hollywood|inglewood|anaheim|san francisco|oakland|sacramento|san diego|las vegas|seattle",
    ),
    ("America/Vancouver", "vancouver"),
    ("America/Edmonton", "edmonton|calgary"),
    ("America/Winnipeg", "winnipeg"),
    ("Pacific/Honolulu", "honolulu"),
    ("America/Mexico_City", "mexico city|ciudad de mexico|guadalajara"),
    ("America/Monterrey", "monterrey"),
    ("America/Bogota", "bogota|medellin"),
    ("America/Lima", "lima"),
    ("America/Santiago", "santiago de chile"),
    ("America/Argentina/Buenos_Aires", "buenos aires"),
    ("America/Montevideo", "montevideo"),
    ("America/Sao_Paulo", "sao paulo|rio de janeiro|brasilia|belo horizonte|porto alegre|curitiba"),
    (
        "Europe/London",
        "london|manchester|liverpool|birmingham|leeds|glasgow|edinburgh|cardiff|bristol|belfast|sheffield",
    ),
    ("Europe/Dublin", "dublin"),
    ("Europe/Lisbon", "lisbon|lisboa|porto"),
    ("Europe/Madrid", "madrid|barcelona|valencia|sevilla|seville|bilbao|malaga|zaragoza"),
    ("Europe/Paris", "paris|lyon|marseille|lille|bordeaux|toulouse|nantes|strasbourg"),
    ("Europe/Brussels", "brussels|bruxelles|brussel|antwerp|antwerpen|ghent"),
    ("Europe/Amsterdam", "amsterdam|rotterdam|utrecht|den haag|eindhoven"),
    ("Europe/Luxembourg", "luxembourg|luxemburg"),
    (
        "Europe/Berlin",
        "berlin|hamburg|munchen|muenchen|munich|koln|koeln|cologne|frankfurt|frankfurt am main|stuttgart|dusseldorf|duesseldorf|\
         leipzig|dresden|hannover|nurnberg|nuernberg|nuremberg|bremen|dortmund|essen|bonn|mannheim|karlsruhe",
    ),
    ("Europe/Zurich", "zurich|zuerich|basel|bern|genf|geneva|geneve|lausanne|luzern"),
    ("Europe/Vienna", "wien|vienna|graz|salzburg|linz|innsbruck"),
    ("Europe/Rome", "rome|roma|milan|milano|turin|torino|naples|napoli|florence|firenze|bologna|venice|venezia"),
    ("Europe/Copenhagen", "copenhagen|københavn|aarhus"),
    ("Europe/Oslo", "oslo|bergen"),
    ("Europe/Stockholm", "stockholm|goteborg|gothenburg|malmo"),
    ("Europe/Helsinki", "helsinki"),
    ("Europe/Warsaw", "warsaw|warszawa|krakow|gdansk|wrocław|poznan"),
    ("Europe/Prague", "prague|praha|brno"),
    ("Europe/Budapest", "budapest"),
    ("Europe/Bucharest", "bucharest|bucuresti"),
    ("Europe/Athens", "athens|athina"),
    ("Europe/Istanbul", "istanbul|ankara|izmir|antalya|bursa"),
    ("Europe/Kyiv", "kyiv|kiev"),
    ("Asia/Tokyo", "tokyo|osaka|kyoto|nagoya|yokohama|sapporo|fukuoka"),
    ("Asia/Seoul", "seoul|busan"),
    ("Asia/Shanghai", "shanghai|beijing|guangzhou|shenzhen"),
    ("Asia/Hong_Kong", "hong kong"),
    ("Asia/Taipei", "taipei"),
    ("Asia/Singapore", "singapore"),
    ("Asia/Bangkok", "bangkok"),
    ("Asia/Jakarta", "jakarta"),
    ("Asia/Manila", "manila|quezon city"),
    ("Asia/Kolkata", "kolkata|mumbai|delhi|new delhi|bangalore|bengaluru|chennai|hyderabad"),
    ("Asia/Dubai", "dubai|abu dhabi"),
    ("Australia/Sydney", "sydney|canberra"),
    ("Australia/Melbourne", "melbourne"),
    ("Australia/Brisbane", "brisbane"),
    ("Australia/Adelaide", "adelaide"),
    ("Pacific/Auckland", "auckland|wellington|christchurch"),
    ("Africa/Johannesburg", "johannesburg|cape town|durban|pretoria"),
    ("Africa/Cairo", "cairo"),
];

/// Parts of the United States and Canada that can follow a city: `Paris, TX` is not in France.
const AMERICAN: &str = "al|ak|az|ar|ca|co|ct|de|fl|ga|hi|id|il|in|ia|ks|ky|la|me|md|ma|mi|mn|ms|mo|mt|ne|nv|nh|nj|nm|ny|nc|nd|oh|ok|or|pa|ri|\
    sc|sd|tn|tx|ut|vt|va|wa|wv|wi|wy|on|qc|bc|ab|mb|ns|nb|alabama|alaska|arizona|arkansas|california|colorado|connecticut|delaware|florida|\
    georgia|hawaii|idaho|illinois|indiana|iowa|kansas|kentucky|louisiana|maine|maryland|massachusetts|michigan|minnesota|mississippi|\
    missouri|montana|nebraska|nevada|new hampshire|new jersey|new mexico|new york|north carolina|north dakota|ohio|oklahoma|oregon|\
    pennsylvania|rhode island|south carolina|south dakota|tennessee|texas|utah|vermont|virginia|washington|west virginia|wisconsin|\
    wyoming|ontario|quebec|british columbia|alberta|manitoba|saskatchewan|nova scotia|new brunswick|newfoundland|\
    prince edward island|usa|united states|canada";

/// Longer venue names, in bytes, are ignored.
const VENUE_BYTES_MAX: usize = 1_000;
/// Words of the longest name of a city.
const CITY_WORDS_MAX: usize = 3;

/// Returns the time zone of a city, or `None` if it is not in the list.
pub(super) fn zone_of_city(name: &str) -> Option<&'static str> {
    of_words(&words(name))
}

/// Returns the time zone of the city in a venue's name. The city is a separate part, or the end of one:
/// `Dodger Stadium, Los Angeles`, `Olympiastadion Berlin`. The last such part wins.
pub(super) fn zone_of_venue(venue: &str) -> Option<&'static str> {
    if venue.len() > VENUE_BYTES_MAX {
        return None;
    }
    let is_edge = |character: char| ",;()[]|/–—·".contains(character);
    let venue = venue.replace(" - ", ",");
    let parts: Vec<String> = venue.split(is_edge).map(words).filter(|part| !part.is_empty()).collect();
    let (at, zone) = parts.iter().enumerate().rev().find_map(|(at, part)| Some((at, at_end(part)?)))?;
    let is_american = parts[at + 1..].iter().any(|part| AMERICAN.split('|').any(|known| known == part));
    (!is_american || zone.starts_with("America/") || zone == "Pacific/Honolulu").then_some(zone)
}

/// Returns the time zone of the city at the end of a text. If several names match, the longest one wins.
fn at_end(words: &str) -> Option<&'static str> {
    let from_the_end = words.rmatch_indices(' ').map(|(at, _)| at + 1).chain([0]).take(CITY_WORDS_MAX);
    let mut starts: Vec<usize> = from_the_end.collect();
    starts.reverse();
    starts.into_iter().find_map(|start| of_words(&words[start..]))
}

fn of_words(words: &str) -> Option<&'static str> {
    CITIES.iter().find(|(_, cities)| cities.split('|').any(|city| city == words)).map(|(zone, _)| *zone)
}

/// Returns the words of a text in lower case and without accents. Words with digits, such as postcodes, are left out.
fn words(text: &str) -> String {
    let plain = DecomposingNormalizerBorrowed::new_nfkd().normalize(text).to_lowercase();
    let is_accent = |character: &char| ('\u{300}'..='\u{36f}').contains(character);
    let blank = |character: char| if character.is_alphanumeric() { character } else { ' ' };
    let plain: String = plain.chars().filter(|character| !is_accent(character)).map(blank).collect();
    let has_digit = |word: &&str| word.contains(|character: char| character.is_ascii_digit());
    plain.split_whitespace().filter(|word| !has_digit(word)).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_city_has_one_zone_that_exists() {
        let cities = || CITIES.iter().flat_map(|(_, cities)| cities.split('|'));
        for (zone, _) in CITIES {
            assert!(jiff::tz::db().get(zone).is_ok(), "{zone}");
        }
        for city in cities() {
            assert_eq!((words(city).as_str(), cities().filter(|other| *other == city).count()), (city, 1));
            assert!(city.split(' ').count() <= CITY_WORDS_MAX, "{city}");
        }
    }

    #[test]
    fn a_venue_names_its_city_or_none() {
        for (venue, zone) in [
            ("Dodger Stadium, Los Angeles", "America/Los_Angeles"),
            ("Dodger Stadium, Los Angeles, CA 90012", "America/Los_Angeles"),
            ("Berlin, Waldbühne", "Europe/Berlin"),
            ("Olympiahalle München", "Europe/Berlin"),
            ("10115 Berlin", "Europe/Berlin"),
            ("Stade de France, Paris (France)", "Europe/Paris"),
            ("Paris Las Vegas", "America/Los_Angeles"),
            ("Ullevi - Göteborg", "Europe/Stockholm"),
            ("Madison Square Garden, New York, New York", "America/New_York"),
        ] {
            assert_eq!(zone_of_venue(venue), Some(zone), "{venue}");
        }
        // Each of these is the end of a zone's name, or a city somewhere else.
        for venue in [
            "Barclays Center",
            "Victoria Hall",
            "Davis Hall",
            "MetLife Stadium, New Jersey",
            "Reunion Arena",
            "Phoenix Theatre",
            "Berliner Platz",
            "Paris, TX",
            "Birmingham, Alabama",
            "Vienna, Virginia",
            "Seattle Hall, Washington State",
            "",
        ] {
            assert_eq!(zone_of_venue(venue), None, "{venue}");
        }
    }
}
