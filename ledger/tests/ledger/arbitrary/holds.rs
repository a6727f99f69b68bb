//! Generates holds with their confirmations and releases, and imports, mostly for the show of a [`crate::shows::Shop`].

use holdfast_ledger::command::{
    Command, Confirmation, Import, ImportFields, ImportStock, ImportedOrder, ImportedTicket, IssueFields, IssueItem,
    IssueStock, LateBarcode, LatePrice, NewLogo, StaffOrder,
};
use holdfast_ledger::entities::{ImportFile, ImportKey, IssueMethod, Language, Picture};
use holdfast_ledger::id::{CategoryId, Id, ShowId};
use proptest::collection::vec;
use proptest::option::weighted;
use proptest::prelude::*;

use super::{SHOW_INDEX, decimal, id, maybe, name, number, order, secret, text, ticket};

pub fn commands() -> BoxedStrategy<Command> {
    let show = || prop_oneof![4 => Just(Id::mint(0, SHOW_INDEX, 0)), 1 => id()].prop_map(ShowId);
    let method = || prop::sample::select(IssueMethod::ALL.to_vec());
    let fields = || {
        let code = weighted(0.2, secret(name()));
        let flags = (weighted(0.2, Just(())), weighted(0.2, Just(())), weighted(0.2, Just("de")));
        (maybe(name()), code, weighted(0.1, decimal()), flags).prop_map(|(external_id, code, total, flags)| {
            let (replaces, standard_prices, tag) = flags;
            let (language, paid_again) = (tag.and_then(Language::parse), standard_prices);
            IssueFields {
                external_id,
                code,
                total,
                replaces,
                standard_prices,
                language,
                paid_again,
                despite_renewal: None,
            }
        })
    };
    let buyer = || (name(), weighted(0.3, text()), fields());
    let stock = prop_oneof![
        3 => weighted(0.2, id().prop_map(CategoryId)).prop_map(IssueStock::Best),
        1 => ticket().prop_map(IssueStock::Seat),
    ];
    let item = (stock, weighted(0.2, name()), weighted(0.2, decimal()))
        .prop_map(|(stock, price_name, price_seen)| IssueItem { stock, price_name, price_seen });
    let hold = (show(), vec(item, 0..3), maybe(method()), buyer()).prop_map(|(show, items, method, buyer)| {
        let (name, email, tagged) = buyer;
        Command::IssueOrHold { order: Box::new(StaffOrder { show, items, method, name, email }), tagged }
    });
    let confirm = (show(), order(), method(), buyer()).prop_map(|(show, order, method, (name, email, tagged))| {
        Command::ConfirmHold { confirmation: Box::new(Confirmation { show, order, method, name, email }), tagged }
    });
    let release = (order(), maybe(number())).prop_map(|(order, version)| Command::ReleaseHold {
        order,
        version,
        tagged: Default::default(),
    });
    let extend = order().prop_map(|order| Command::ExtendHold { order, tagged: Default::default() });
    let file = || (0..2_u8).prop_map(|byte| ImportFile([byte; 16]));
    let late = (key(), key()).prop_map(|(known, barcode)| LateBarcode { known, barcode });
    let price = (key(), number()).prop_map(|(known, price_minor)| LatePrice { known, price_minor });
    let fields = (maybe(file()), weighted(0.2, vec(late, 0..2)), weighted(0.2, vec(price, 0..2)))
        .prop_map(|(file, barcodes, prices)| ImportFields { file, barcodes, prices, despite_renewal: None });
    let import =
        (show(), import(), fields).prop_map(|(show, import, tagged)| Command::ImportOrders { show, import, tagged });
    let undo = (show(), file(), vec(key(), 0..3)).prop_map(|(show, file, keys)| Command::UndoImport {
        show,
        file,
        keys,
        tagged: Default::default(),
    });
    let keep = ticket().prop_map(|ticket| Command::KeepSeat { ticket, tagged: Default::default() });
    let logo = maybe(vec(any::<u8>(), 0..3)).prop_map(|bytes| Command::PutOrganiserLogo {
        logo: bytes.map(|bytes| NewLogo { picture: Picture(bytes), width: 1, height: 1 }),
        tagged: Default::default(),
    });
    prop_oneof![
        hold.boxed(),
        confirm.boxed(),
        release.boxed(),
        extend.boxed(),
        import.boxed(),
        undo.boxed(),
        keep.boxed(),
        logo.boxed()
    ]
    .boxed()
}

fn key() -> impl Strategy<Value = ImportKey> {
    (0..4_u8)
        .prop_map(|byte| if byte < 2 { ImportKey::Barcode([byte; 16].into()) } else { ImportKey::Line([byte; 16]) })
}

fn import() -> BoxedStrategy<Box<Import>> {
    let stock =
        prop_oneof![ticket().prop_map(ImportStock::Seat), id().prop_map(|id| ImportStock::Category(CategoryId(id)))];
    let ticket =
        (key(), stock, number()).prop_map(|(key, stock, price_minor)| ImportedTicket { key, stock, price_minor });
    let order = (maybe(name()), name(), weighted(0.3, text()), vec(ticket, 0..3))
        .prop_map(|(external_id, name, email, tickets)| ImportedOrder { external_id, name, email, tickets });
    (vec(key(), 0..2), vec(order, 0..3), any::<bool>())
        .prop_map(|(voided, orders, notify)| Box::new(Import { voided, orders, notify }))
        .boxed()
}
