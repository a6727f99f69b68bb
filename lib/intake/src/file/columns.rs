//! The columns of a file, by their usual names in English, German, Spanish, French and Turkish.

use std::collections::HashMap;
use std::fmt;
use std::sync::LazyLock;

use icu_normalizer::DecomposingNormalizerBorrowed;

use crate::currency;

/// A column that is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Column {
    ExternalId,
    Title,
    Price,
    Currency,
    EventName,
    Venue,
    Section,
    Row,
    Seat,
    StartsAt,
    /// The time of day, if the date has a separate column.
    StartsTime,
    TimeZone,
    SaleEndsAt,
    /// Whether it stays on sale after its event has begun.
    SellsAfterStart,
    /// Buyers see this and the next, and a file may have them for its owner's eyes. So they are read only if chosen.
    FaceValue,
    Note,
    /// The number of tickets in the line.
    Quantity,
    /// The first and the last of the line's seats.
    SeatFrom,
    SeatThru,
    /// Only seating plans have this column and those after it.
    Category,
    Rank,
    Numbering,
    /// Whether an aisle follows the line's seat.
    AisleAfter,
}

/// The maximum length of a column name, in characters. Longer names are truncated; no recognised name is that long.
pub(super) const NAME_CHARS_MAX: usize = 200;

/// Name, label, and the names by which a column is recognised, the most usual first: lower-case letters and digits
/// alone, without accents.
type Named = (Column, &'static str, &'static str, &'static str);

const COLUMNS: [Named; 23] = [
    (
        Column::ExternalId,
        "external_id",
        "Your own id",
        "externalid id ticketid ticketno ticketnumber listingid sku ticketnummer ticketnr kennung referencia identificador reference \
         biletno nummer nr",
    ),
    (
        Column::Title,
        "title",
        "Title",
        "title name ticket description titel bezeichnung beschreibung titulo nombre descripcion titre intitule billet baslik baslık",
    ),
    (
        Column::Price,
        "price",
        "Price",
        "price ticketprice priceeach pricepereach priceperticket unitprice sellingprice preis ticketpreis einzelpreis verkaufspreis \
         preisproticket precio preciounitario prix prixunitaire fiyat biletfiyatı biletfiyati",
    ),
    (
        Column::Currency,
        "currency",
        "Currency",
        "currency currencycode wahrung waehrung moneda divisa devise monnaie parabirimi",
    ),
    (
        Column::EventName,
        "event_name",
        "Event",
        "eventname event eventtitle show game match concert veranstaltung veranstaltungsname konzert spiel evento nombredelevento \
         concierto partido evenement spectacle etkinlik konser",
    ),
    (
        Column::Venue,
        "venue",
        "Venue",
        "venue venuename location stadium arena ort spielort veranstaltungsort halle stadion recinto lugar estadio lieu salle mekan salon",
    ),
    (
        Column::Section,
        "section",
        "Section",
        "section sec block bereich sektor seccion sector zona bloque tribune secteur bloc bolum blok",
    ),
    (Column::Row, "row", "Row", "row rows reihe reihen fila filas rang rangee sıra sira"),
    (
        Column::Seat,
        "seat",
        "Seat",
        "seat seats seatnumber seatnumbers seatno platz platze plaetze sitz sitzplatz platznummer platznr sitznr asiento asientos butaca siege sieges fauteuil koltuk koltukno",
    ),
    (
        Column::StartsAt,
        "starts_at",
        "Starts",
        "startsat starts start startdate eventdate date datetime dateandtime datetimelocal datum beginn termin veranstaltungsdatum fecha \
         fechayhora inicio debut dateetheure tarih baslangıc baslangic",
    ),
    (
        Column::StartsTime,
        "starts_time",
        "Time of day",
        "startstime time starttime eventtime uhrzeit zeit anfangszeit hora horadeinicio heure saat",
    ),
    (Column::TimeZone, "time_zone", "Time zone", "timezone tz zeitzone zonahoraria fuseauhoraire saatdilimi"),
    (
        Column::SaleEndsAt,
        "sale_ends_at",
        "Sale ends",
        "saleendsat saleends saleend endofsale onsaleuntil verkaufsende verkaufbis findeventa ventahasta findevente satısbitisi satisbitisi",
    ),
    (
        Column::SellsAfterStart,
        "sells_after_start",
        "On sale after the start",
        "sellsafterstart sellafterstart onsaleafterthestart verkaufnachbeginn ventatraselinicio",
    ),
    (Column::FaceValue, "face_value", "Face value", ""),
    (Column::Note, "note", "Note for buyers", ""),
    (
        Column::Quantity,
        "quantity",
        "Number of tickets",
        "quantity qty numberoftickets nooftickets count pieces pcs anzahl anzahltickets anzahlkarten stuck stk menge stuckzahl cantidad quantite nombredeplaces adet",
    ),
    (
        Column::SeatFrom,
        "seat_from",
        "First seat",
        "seatfrom fromseat firstseat lowseat seatlow startseat seatstart platzvon vonplatz",
    ),
    (
        Column::SeatThru,
        "seat_thru",
        "Last seat",
        "seatthru seatthrough seatto toseat lastseat highseat seathigh endseat seatend platzbis bisplatz",
    ),
    (
        Column::Category,
        "category",
        "Category",
        "category pricecategory pricelevel priceband kategorie preiskategorie preisgruppe categoria categorie kategori",
    ),
    (Column::Rank, "rank", "Rank", "rank"),
    (Column::Numbering, "numbering", "Numbering", "numbering nummerierung numeracion numerotation"),
    (Column::AisleAfter, "aisle_after", "Aisle after the seat", "aisleafter gangdanach"),
];

static BY_NAME: LazyLock<HashMap<&str, Column>> = LazyLock::new(|| {
    COLUMNS.iter().flat_map(|(column, .., names)| names.split_whitespace().map(|name| (name, *column))).collect()
});

impl Column {
    pub fn all() -> impl Iterator<Item = Column> {
        COLUMNS.iter().map(|(column, ..)| *column)
    }

    /// Returns the columns of a list of tickets.
    pub fn of_tickets() -> impl Iterator<Item = Column> {
        Column::all().filter(|column| *column < Column::Category)
    }

    fn entry(self) -> &'static Named {
        COLUMNS.iter().find(|(column, ..)| *column == self).expect("every column is listed")
    }

    /// Returns the name in files that follow the manual: `external_id`.
    pub fn name(self) -> &'static str {
        self.entry().1
    }

    /// Returns the name that people read: `Your own id`.
    pub fn label(self) -> &'static str {
        self.entry().2
    }

    pub fn of_name(name: &str) -> Option<Column> {
        Column::all().find(|column| column.name() == name)
    }

    /// Returns the position of a header among the usual names, or the highest number if it has more words.
    pub(super) fn rank(self, header: &str) -> usize {
        let key = key(header);
        self.entry().3.split_whitespace().position(|name| name == key).unwrap_or(usize::MAX)
    }

    /// Returns the column with this header, and the currency that the header names: `Price (EUR)`.
    pub fn of_header(header: &str) -> Option<(Column, Option<String>)> {
        let header = Some(header.trim()).filter(|header| header.len() <= NAME_CHARS_MAX)?;
        let named = |key: &str| BY_NAME.get(key).copied();
        let is_between = |character: char| character.is_whitespace() || "()[]_-/:".contains(character);
        if let Some((rest, unit)) = header.trim_end_matches(is_between).rsplit_once(is_between) {
            let rest = key(rest.trim_end_matches(is_between).trim_end_matches(" in"));
            if named(&rest) == Some(Column::Price) && !currency::candidates(unit).is_empty() {
                return Some((Column::Price, Some(unit.to_string())));
            }
        }
        named(&key(header)).map(|column| (column, None))
    }
}

impl fmt::Display for Column {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// Returns a header's letters and digits, in lower case and without accents.
pub(crate) fn key(header: &str) -> String {
    if header.is_ascii() {
        return header.chars().filter(char::is_ascii_alphanumeric).map(|letter| letter.to_ascii_lowercase()).collect();
    }
    let decomposed = DecomposingNormalizerBorrowed::new_nfkd().normalize(header).into_owned();
    decomposed.to_lowercase().chars().filter(|character| character.is_alphanumeric()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_by_their_usual_names() {
        for (header, column) in [
            ("external_id", Column::ExternalId),
            ("Title", Column::Title),
            ("Ticket price:", Column::Price),
            ("PREIS", Column::Price),
            ("Währung", Column::Currency),
            ("Veranstaltung", Column::EventName),
            ("Sección", Column::Section),
            ("startsAt", Column::StartsAt),
            ("sale-ends-at", Column::SaleEndsAt),
            ("Stückzahl", Column::Quantity),
            ("BAŞLIK", Column::Title),
            ("Sıra", Column::Row),
            ("Para Birimi", Column::Currency),
            ("Siège", Column::Seat),
            ("Ｐｒｉｃｅ", Column::Price),
        ] {
            assert_eq!(Column::of_header(header), Some((column, None)), "{header}");
        }
        for (header, unit) in [
            ("Price (EUR)", "EUR"),
            ("Preis in €", "€"),
            ("price_usd", "usd"),
            ("Precio [$]", "$"),
            ("Fiyat (TL)", "TL"),
        ] {
            assert_eq!(Column::of_header(header), Some((Column::Price, Some(unit.into()))), "{header}");
        }
        for other in ["", "cost", "Face value", "Price (cents)", "Price all", "Total price", "46,19", "€"] {
            assert_eq!(Column::of_header(other), None, "{other}");
        }
    }

    #[test]
    fn no_name_stands_for_two_columns() {
        let names: Vec<&str> = COLUMNS.iter().flat_map(|(.., names)| names.split_whitespace()).collect();
        for (at, name) in names.iter().enumerate() {
            assert!(!names[..at].contains(name), "{name}");
            assert_eq!(key(name), *name);
        }
    }
}
