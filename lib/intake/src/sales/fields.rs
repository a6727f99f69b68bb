//! The columns of a list of sales, by their usual names.

use crate::file::columns::{Column, key};

/// A column of a list of sales.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Field {
    Order,
    Barcode,
    /// Lists the barcodes of all tickets of its line.
    Barcodes,
    /// A number of tickets besides the quantity, such as companions or children.
    MoreTickets,
    Name,
    FirstName,
    LastName,
    Email,
    Status,
    /// Says yes, or has a date, if the line is cancelled.
    Cancelled,
    /// Has a value if the line is an extra of another one, such as a T-shirt.
    AddOn,
    /// This and the next three are for lines that do not name the ticket's holder.
    BuyerName,
    BuyerFirstName,
    BuyerLastName,
    BuyerEmail,
    /// The price of all tickets of a line.
    Total,
    /// The price of all tickets of an order, which each of its lines may repeat.
    OrderTotal,
    /// An amount that lowers the price of its line, such as a discount or a fee.
    Deduction,
    /// Names both the category and the date, as in “Adult, Sun 4 Feb”.
    DatedCategory,
    /// The beginning of the section's name.
    Level,
    /// One that lists of tickets and seating plans have too.
    Shared(Column),
}

/// Each field with its name, and the headers by which it is recognised, the most telling first, written as [`key`]
/// returns them. A shared column is also recognised by its usual names.
///
/// The keys of imported tickets depend on these headers, so they never change. Users name other columns.
const FIELDS: [(Field, &str, &str); 32] = [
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
    (Field::Cancelled, "cancelled", ""),
    (Field::AddOn, "add_on", ""),
    (Field::BuyerName, "buyer_name", ""),
    (Field::BuyerFirstName, "buyer_first_name", ""),
    (Field::BuyerLastName, "buyer_last_name", ""),
    (Field::BuyerEmail, "buyer_email", ""),
    (Field::Barcodes, "barcodes", ""),
    (Field::MoreTickets, "more_tickets", ""),
    (Field::Deduction, "deduction", ""),
    (Field::DatedCategory, "category_and_date", ""),
];

/// The headers that release 0.5.0 did not know. Such a column is only read if all its values fit. A header that is
/// listed twice has its second meaning if another column has the first.
const ADDED: [(Field, &str); 19] = [
    (
        Field::Order,
        "bestellcode codigodepedido codigodelpedido commande numerodecommande ndecommande nodecommande ordernummer \
         bestelnummer ordine numeroordine referencecommande",
    ),
    (Field::Barcode, "publicid codebarre codebarres codeqr codigoqr codiceabarre streepjescode"),
    (Field::Name, "ticketfullname ticketholder teilnehmername namedesteilnehmers nom nomcomplet naam nome"),
    (Field::FirstName, "ticketfirstname prenom prenomparticipant voornaam"),
    (Field::LastName, "ticketlastname attendeesurname buyersurname nomdefamille nomparticipant achternaam cognome"),
    (Field::Email, "ticketemail adresseemail courriel emailadres"),
    (
        Field::Status,
        "approvalstatus registrationstatus rsvp rsvpstatus bestellstatus zahlungsstatus statut \
         statutdelacommande stato",
    ),
    (
        Field::Cancelled,
        "cancelled canceled ordercancelled ordercanceled ticketcancelled iscancelled iscanceled cancelledat canceledat \
         void voided voidstatus voidedat refunded isrefunded storniert storniertam cancelado anulado annule geannuleerd",
    ),
    (Field::AddOn, "addontopositionid addonto zusatzproduktzupositionsid"),
    (
        Field::Shared(Column::Quantity),
        "ticketspurchased ticketssold ticketcount totaltickets numerodeentradas nombredebillets aantal aantaltickets \
         quantita quantidade",
    ),
    (Field::Shared(Column::Category), "produkt tickettyp typedebillet tarif"),
    (Field::Shared(Column::Price), "montanttarif prijs prezzo preco"),
    (Field::Shared(Column::Section), "seatinglocation1"),
    (Field::Shared(Column::Row), "seatinglocation2"),
    (Field::Shared(Column::Seat), "seatinglocation3"),
    (Field::BuyerName, "buyername customername purchasername ordername invoiceaddressname billingname name"),
    (
        Field::BuyerFirstName,
        "buyerfirstname purchaserfirstname orderfirstname billingfirstname bookingfirstname prenompayeur",
    ),
    (
        Field::BuyerLastName,
        "buyerlastname buyersurname purchaserlastname orderlastname billinglastname bookinglastname nompayeur",
    ),
    (Field::BuyerEmail, "orderemail purchaseremail billingemail bookingemail emailpayeur"),
];

/// An added header comes after all others of its field.
const ADDED_RANK: usize = usize::MAX;
/// An added header of barcodes comes before “Ticket number” and “Ticket ID”, which can be those of a type of ticket.
const ADDED_BARCODE_RANK: usize = 8;

/// The headers by which a file is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Edition {
    /// Those of release 0.5.0, whose tickets a later file must recognise.
    First,
    Current,
}

/// A field that a header can mean.
#[derive(Debug, Clone, Copy)]
pub(super) struct Meaning {
    pub field: Field,
    /// Lower for a more telling header.
    pub rank: usize,
    pub is_added: bool,
}

/// A list needs one of these, by which a ticket is found.
pub(super) const IDENTIFYING: [Field; 11] = [
    Field::Order,
    Field::Barcode,
    Field::Barcodes,
    Field::Name,
    Field::FirstName,
    Field::LastName,
    Field::Email,
    Field::BuyerName,
    Field::BuyerLastName,
    Field::BuyerEmail,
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

    /// Returns the name that people read.
    pub fn label(self) -> &'static str {
        match self {
            Field::Order => "Order number",
            Field::Barcode => "Barcode",
            Field::Barcodes => "Several barcodes in one cell",
            Field::MoreTickets => "Number of further tickets",
            Field::Name => "Name",
            Field::FirstName => "First name",
            Field::LastName => "Last name",
            Field::Email => "Email",
            Field::Status => "Status",
            Field::Cancelled => "Cancelled: yes or no",
            Field::AddOn => "Add-on to another line",
            Field::BuyerName => "Buyer’s name",
            Field::BuyerFirstName => "Buyer’s first name",
            Field::BuyerLastName => "Buyer’s last name",
            Field::BuyerEmail => "Buyer’s email",
            Field::Total => "Total of the line",
            Field::OrderTotal => "Total of the order",
            Field::Deduction => "Amount to subtract from the line",
            Field::DatedCategory => "Category and date",
            Field::Level => "Level",
            Field::Shared(Column::StartsAt) => "Date of the event",
            Field::Shared(Column::Price) => "Price of one ticket",
            Field::Shared(column) => column.label(),
        }
    }

    /// Returns whether its column gives a field.
    pub fn is(self, other: Field) -> bool {
        let is_part = matches!(other, Field::Shared(Column::Category | Column::StartsAt));
        self == other || (self == Field::DatedCategory && is_part)
    }

    /// Returns the field that stands for all that give the same detail, such as the parts of a name.
    pub fn family(self) -> Field {
        match self {
            Field::FirstName | Field::LastName => Field::Name,
            Field::BuyerName | Field::BuyerFirstName | Field::BuyerLastName => Field::Name,
            Field::BuyerEmail => Field::Email,
            Field::Barcodes => Field::Barcode,
            Field::MoreTickets => Field::Shared(Column::Quantity),
            Field::Cancelled => Field::Status,
            Field::Total | Field::OrderTotal => Field::Shared(Column::Price),
            Field::Shared(Column::Section | Column::Row) => Field::Shared(Column::Seat),
            field => field,
        }
    }

    /// Returns the fields that a header can mean.
    pub(super) fn meanings(header: &str, edition: Edition) -> Vec<Meaning> {
        let key = header_key(header);
        let position = |names: &str| names.split_whitespace().position(|name| name == key);
        let own = FIELDS.iter().find_map(|(field, _, names)| Some((*field, position(names)?)));
        let shared = || Some(Field::Shared(Column::of_header(header)?.0)).filter(|field| !field.name().is_empty());
        let first = own.or_else(|| Some((shared()?, usize::MAX)));
        let added = ADDED.iter().filter(|(_, names)| edition == Edition::Current && position(names).is_some());
        let added = added.map(|(field, _)| Meaning {
            field: *field,
            rank: if *field == Field::Barcode { ADDED_BARCODE_RANK } else { ADDED_RANK },
            is_added: true,
        });
        first.map(|(field, rank)| Meaning { field, rank, is_added: false }).into_iter().chain(added).collect()
    }
}

fn header_key(header: &str) -> String {
    key(header.split('(').next().unwrap_or_default())
}

/// Returns whether a header names orders, buyers or barcodes, as lists of tickets that are for sale do not.
pub fn shows_sales(header: &str) -> bool {
    /// Lists of tickets that are for sale have these too.
    const NEUTRAL: &str = "reference ticketnumber ticketno ticketid ticketnummer ticketnr publicid name nombre nom naam \
        nome first last guest gast";
    let is_of_sale = |meaning: &Meaning| {
        matches!(meaning.field.family(), Field::Order | Field::Barcode | Field::Name | Field::Email)
    };
    let key = header_key(header);
    Field::meanings(header, Edition::Current).iter().any(is_of_sale) && !NEUTRAL.split_whitespace().any(|it| it == key)
}
