//! The columns of a list of sales, by their usual names, and the line that has them.

use crate::ParseError;
use crate::file::columns::{Column, key};
use crate::file::header::Named;
use crate::file::{HEADER_ROWS, Row};
use crate::moment;
use crate::text::{clipped, tidy};

/// The longest header that is kept, in characters.
const HEADER_CHARS_MAX: usize = 200;

/// A column of a list of sales.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Field {
    Order,
    Barcode,
    Name,
    FirstName,
    LastName,
    Email,
    Status,
    /// The price of all tickets of a line.
    Total,
    /// The price of all tickets of an order, which each of its lines may repeat.
    OrderTotal,
    /// The beginning of the section's name.
    Level,
    /// One that lists of tickets and seating plans have too.
    Shared(Column),
}

/// Each field with its name, and the headers by which it is recognised, the most telling first, written as [`key`]
/// returns them. A shared column is also recognised by its usual names.
const FIELDS: [(Field, &str, &str); 22] = [
    (
        Field::Order,
        "order",
        "order orderid ordernumber orderno ordercode orderreference orderref bookingid bookingreference bookingref \
         bookingnumber bookingno booking confirmationnumber confirmation reservationid transactionid bestellung \
         bestellnummer bestellnr auftragsnummer auftrag buchungsnummer pedido numerodepedido localizador reference \
         cartnumber purchase purchasenumber purchaseid",
    ),
    (
        Field::Barcode,
        "barcode",
        "barcode barcodenumber barcodeno ticketbarcode ticketsecret secret qrcode ticketcode strichcode codigodebarras \
         ticketnumber ticketno ticketid ticketnummer ticketnr",
    ),
    (
        Field::Name,
        "name",
        "attendeename name fullname customername buyername guestname patronname customer patron guest buyer attendee \
         kundenname kunde gast nombrecompleto nombre cliente",
    ),
    (
        Field::FirstName,
        "first_name",
        "firstname first givenname forename attendeefirstname attendeefname pickupfirstname buyerfirstname \
         purchaserfirstname vorname",
    ),
    (
        Field::LastName,
        "last_name",
        "lastname last surname familyname attendeelastname attendeelname pickuplastname buyerlastname \
         purchaserlastname nachname familienname apellidos apellido",
    ),
    (
        Field::Email,
        "email",
        "email emailaddress mail customeremail buyeremail attendeeemail emailadresse correo correoelectronico",
    ),
    (Field::Status, "status", "ticketstatus attendeestatus status orderstatus bookingstatus paymentstatus estado"),
    (
        Field::Total,
        "total",
        "total linetotal totalpaid totalprice amountpaid amount subtotal summe gesamt gesamtpreis betrag importe",
    ),
    (Field::OrderTotal, "order_total", "ordertotal bookingtotal orderamount bestellsumme totaldelpedido"),
    (Field::Level, "level", "level ebene nivel"),
    (
        Field::Shared(Column::StartsAt),
        "starts_at",
        "startsat eventdate showdate performancedate eventstart eventstartdate showtime veranstaltungsdatum performance \
         vorstellung funcion",
    ),
    (Field::Shared(Column::StartsTime), "starts_time", "startstime eventtime eventstarttime performancetime timenote"),
    (Field::Shared(Column::EventName), "event_name", "eventname showname production"),
    (
        Field::Shared(Column::Category),
        "category",
        "category pricecategory pricelevel priceband kategorie tickettype ticketname ticketcategory product ticketart \
         tipodeentrada admissionlevel offer ticket item",
    ),
    (Field::Shared(Column::Section), "section", "section sectionname actualsection seatzone seatsection area zone"),
    (Field::Shared(Column::Row), "row", "row seatrow rowname rownumber sitzreihe"),
    (Field::Shared(Column::Seat), "seat", "seat seatnumber seats seatlabel sitznummer"),
    (Field::Shared(Column::SeatFrom), "seat_from", ""),
    (Field::Shared(Column::SeatThru), "seat_thru", ""),
    (
        Field::Shared(Column::Quantity),
        "quantity",
        "quantity qty tickets ticketquantity ofseats numberofseats partysize karten entradas",
    ),
    (Field::Shared(Column::Price), "price", "price pricepaid ticketprice facevalue"),
    (Field::Shared(Column::Currency), "currency", ""),
];

/// A list needs one of these, by which a ticket is found.
const IDENTIFYING: [Field; 7] = [
    Field::Order,
    Field::Barcode,
    Field::Name,
    Field::FirstName,
    Field::LastName,
    Field::Email,
    Field::Shared(Column::Seat),
];

impl Field {
    pub fn all() -> impl Iterator<Item = Field> {
        FIELDS.iter().map(|(field, ..)| *field)
    }

    /// Returns the name in files that follow the manual: `starts_at`.
    pub fn name(self) -> &'static str {
        FIELDS.iter().find(|(field, ..)| *field == self).map_or("", |(_, name, _)| name)
    }

    pub fn of_name(name: &str) -> Option<Field> {
        Field::all().find(|field| field.name() == name)
    }

    /// Returns the field that a header usually means, and a number that is lower for a more telling header.
    fn of_header(header: &str) -> Option<(Field, usize)> {
        let key = key(header.split('(').next().unwrap_or_default());
        let own = |(field, _, names): &(Field, &str, &str)| {
            Some((*field, names.split_whitespace().position(|name| name == key)?))
        };
        let shared = || Some(Field::Shared(Column::of_header(header)?.0)).filter(|field| !field.name().is_empty());
        FIELDS.iter().find_map(own).or_else(|| Some((shared()?, usize::MAX)))
    }
}

/// The cells of the line that names the columns, each with its meaning.
pub(super) struct Header(pub Vec<(String, Option<Field>)>);

impl Header {
    /// Returns the header and the rows below it. In `chosen`, an empty name means that the field is not read.
    pub fn find<'r>(rows: &'r [Row], chosen: &[(Field, String)]) -> Result<(Header, &'r [Row]), ParseError> {
        let headers = (0..rows.len().min(HEADER_ROWS)).map(|at| (Header::of(&rows[at], &rows[at + 1..], chosen), at));
        let best = headers.rev().max_by_key(|(header, _)| header.fields().count());
        let (header, at) = best.ok_or(ParseError { code: "empty", message: "The file has no lines".into() })?;
        if let Some((_, name)) = chosen.iter().find(|(field, name)| !name.is_empty() && header.at(*field).is_none()) {
            return Err(ParseError::invalid(format!("There is no column “{}”", clipped(name, HEADER_CHARS_MAX))));
        }
        if IDENTIFYING.iter().all(|field| header.at(*field).is_none()) {
            let message = "There is no column “order”, “barcode”, “name” or “seat”. Name the columns in the first line";
            return Err(ParseError { code: "no_column", message: message.into() });
        }
        Ok((header, &rows[at + 1..]))
    }

    fn of(row: &Row, below: &[Row], chosen: &[(Field, String)]) -> Header {
        let width = row.cells.iter().rposition(|cell| !cell.is_empty()).map_or(0, |last| last + 1);
        let names = row.cells[..width].iter().map(|cell| tidy(&clipped(cell.text(), HEADER_CHARS_MAX)));
        let mut header = Header(names.map(|name| (name, None)).collect());
        for (field, wanted) in chosen.iter().filter(|(_, wanted)| !wanted.is_empty()) {
            let is_wanted = |name: &String| name.to_lowercase() == tidy(wanted).to_lowercase();
            if let Some(column) = header.0.iter_mut().find(|(name, _)| is_wanted(name)) {
                column.1 = Some(*field);
            }
        }
        let meaning = |at: usize, name: &str| {
            let (field, rank) = Field::of_header(name)?;
            // “Beginn” next to “Datum” is the time of day.
            let has_time = below.first().is_some_and(|row| moment::is_time_of_day(row.cell(at).text()));
            let is_time = field == Field::Shared(Column::StartsAt) && has_time;
            Some((rank, at, if is_time { Field::Shared(Column::StartsTime) } else { field }))
        };
        let mut usual: Vec<_> = header.0.iter().enumerate().filter_map(|(at, (name, _))| meaning(at, name)).collect();
        usual.sort_by_key(|(rank, at, _)| (*rank, *at));
        for (_, at, field) in usual {
            let is_open = header.at(field).is_none() && chosen.iter().all(|(other, _)| *other != field);
            if is_open && header.0[at].1.is_none() {
                header.0[at].1 = Some(field);
            }
        }
        // After the row, “Start” and “End” are its seats.
        if let Some(row) =
            header.at(Field::Shared(Column::Row)).filter(|_| header.at(Field::Shared(Column::Seat)).is_none())
            && let [(start, from @ None), (end, thru @ None), ..] = &mut header.0[row + 1..]
            && key(start) == "start"
            && key(end) == "end"
        {
            (*from, *thru) = (Some(Field::Shared(Column::SeatFrom)), Some(Field::Shared(Column::SeatThru)));
        }
        header
    }

    /// Returns the fields that are read, each with its header.
    pub fn fields(&self) -> impl Iterator<Item = (Field, &str)> {
        self.0.iter().filter_map(|(name, field)| Some(((*field)?, name.as_str())))
    }

    pub fn at(&self, wanted: Field) -> Option<usize> {
        self.0.iter().position(|(_, field)| *field == Some(wanted))
    }

    /// Returns the columns as the readers of cells take them, with `price` as the column of prices.
    pub fn named(&self, price: Option<Field>) -> Vec<Named> {
        let column = |field: Option<Field>| match field? {
            field if Some(field) == price => Some(Column::Price),
            Field::Shared(column) => Some(column),
            _ => None,
        };
        self.0.iter().map(|(name, field)| (name.clone(), column(*field))).collect()
    }
}
