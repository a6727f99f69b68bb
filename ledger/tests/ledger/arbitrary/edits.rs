//! Generates edits of each kind.

use holdfast_ledger::command::{
    BankAccountEdit, BrandingEdit, CategoryEdit, Command, Dates, DetailsEdit, Edit, PriceEdit, ProfileEdit, RoomEdit,
    TicketEdit, TimingEdit, WebhookEdit,
};
use holdfast_ledger::entities::{
    ClockChange, Days, Language, NewClock, RoomMode, RoomSecrets, Sellers, Slot, TaxRate, TicketFields,
};
use holdfast_ledger::id::{CategoryId, Id, ShowId};
use proptest::collection::vec;
use proptest::prelude::*;

use super::{SHOW_INDEX, decimal, details, id, maybe, name, number, secret, small, text, ticket, url, user, webhook};

fn command(edit: Edit) -> Command {
    let command = edit.into_command();
    assert!(matches!(command, Command::Edit { .. }), "{command:?}");
    command
}

pub fn days() -> impl Strategy<Value = Days> {
    vec(1..3u32, 0..3).prop_map(|numbers| Days::of(numbers).expect("valid days"))
}

/// Generates a field that an edit mostly omits, so that some edits are valid as a whole.
fn field<T: std::fmt::Debug + Clone + 'static>(of: impl Strategy<Value = T> + 'static) -> BoxedStrategy<Option<T>> {
    prop::option::weighted(0.3, of).boxed()
}

fn minutes() -> impl Strategy<Value = u32> {
    prop_oneof![4 => 0..800u32, 1 => any::<u32>()]
}

pub fn slot() -> BoxedStrategy<Option<Slot>> {
    field((minutes(), minutes(), any::<bool>()).prop_map(|(after, minutes, is_closed)| Slot {
        after,
        minutes,
        is_closed,
    }))
}

pub fn clock() -> BoxedStrategy<Option<NewClock>> {
    let change = (number(), any::<i16>()).prop_map(|(at_ms, forward_minutes)| ClockChange { at_ms, forward_minutes });
    field((any::<[i16; 2]>(), maybe(change)).prop_map(|(offsets_minutes, change)| NewClock { offsets_minutes, change }))
}

fn show() -> impl Strategy<Value = ShowId> {
    prop_oneof![4 => Just(Id::mint(0, SHOW_INDEX, 0)), 1 => id()].prop_map(ShowId)
}

fn price() -> BoxedStrategy<PriceEdit> {
    let any_name = || prop_oneof![Just("Free".to_string()), name()];
    let names = (maybe(any_name()), field(any_name()), maybe(decimal()));
    let period = (field(maybe(number())), field(maybe(number())), field(any::<Option<bool>>()));
    let rules = (field(any::<bool>()), field(maybe(small())), field(maybe(secret(name()))), field(maybe(0..12u32)));
    (names, period, rules)
        .prop_map(
            |(
                (name, previous_name, price),
                (from_ms, until_ms, follows_start),
                (by_name_only, limit, code, set_of),
            )| {
                let from_follows_start = follows_start;
                PriceEdit {
                    name,
                    previous_name,
                    price,
                    from_ms,
                    until_ms,
                    follows_start,
                    from_follows_start,
                    by_name_only,
                    limit,
                    code,
                    set_of,
                }
            },
        )
        .boxed()
}

/// Generates edits of categories, mostly those of a [`crate::shows::Shop`].
pub fn of_categories() -> BoxedStrategy<Command> {
    let category = prop_oneof![4 => (1..3u64).prop_map(|entry| Id::mint(0, SHOW_INDEX + entry, 0)), 1 => id()];
    let dates = prop::sample::select(vec![Dates::One, Dates::All, Dates::Overwritten]);
    let values = (field(name()), field(decimal()), field(maybe(small())), field(small().prop_map(TaxRate)));
    let rules =
        (field(maybe(small())), field(maybe(any::<i64>())), field(maybe((minutes(), minutes()))), field(any::<bool>()));
    let edit =
        (values, field(any::<bool>()), field(any::<bool>()), field(vec(price(), 0..3)), field(maybe(days())), rules)
            .prop_map(|((name, price, capacity, tax_rate), by_name_only, code_only, prices, days, rules)| {
                CategoryEdit {
                    name,
                    price,
                    capacity,
                    by_name_only,
                    tax_rate,
                    code_only,
                    prices,
                    days,
                    per_buyer_max: rules.0,
                    sale_end_offset_ms: rules.1,
                    slot: rules.2,
                    is_closed: rules.3,
                }
            });
    (show(), category.prop_map(CategoryId), field(number()), dates, edit)
        .prop_map(|(show, category, version, dates, edit)| {
            command(Edit::Category { show, category, version, dates, edit })
        })
        .boxed()
}

fn of_tickets() -> BoxedStrategy<Edit> {
    let timing = (field(maybe(text())), field(any::<bool>()), field(text()))
        .prop_map(|(zone, sells_after_start, implied)| TimingEdit { zone, sells_after_start, implied });
    let details = field(details()).prop_map(|details| details.map(DetailsEdit::from).unwrap_or_default());
    let tagged =
        field(maybe(Just(())).prop_map(|sent_by_seller| TicketFields { sent_by_seller, ..Default::default() }));
    (
        ticket(),
        field(number()),
        field(name()),
        field(decimal()),
        details,
        timing,
        tagged,
        (field(maybe(name())), field(maybe(number()))),
    )
        .prop_map(|(ticket, version, title, price, details, timing, tagged, (note, face_value_minor))| {
            Edit::Ticket(TicketEdit { ticket, version, title, price, details, timing, tagged, note, face_value_minor })
        })
        .boxed()
}

fn of_settings() -> BoxedStrategy<Edit> {
    let german = || Just(Language::parse("de").expect("a language"));
    let secrets = RoomSecrets { lottery: [7; 32], mailbox_key: [7; 16] };
    let mode = prop_oneof![
        Just(RoomMode::Anonymous),
        maybe(number()).prop_map(|created_before_ms| RoomMode::Account { created_before_ms }),
    ];
    let sellers = prop::sample::select(vec![Sellers::Anybody, Sellers::Approved]);
    prop_oneof![
        (maybe(name()), field(text()), field(text()), field(maybe(german()))).prop_map(
            |(name, contact_email, tax_note, language)| {
                Edit::Profile(ProfileEdit { name, contact_email, tax_note, language, ..ProfileEdit::default() })
            }
        ),
        (field(maybe(name())), field(any::<Option<[u8; 3]>>()), field(vec(german(), 0..2)), field(maybe(url())))
            .prop_map(|(name, colour, languages, legal_notice_url)| Edit::Branding(BrandingEdit {
                name,
                colour,
                languages,
                legal_notice_url
            })),
        (webhook(), any::<bool>(), field(secret(url())), field(secret(text()))).prop_map(
            |(webhook, is_for_organiser, url, secret)| {
                Edit::Webhook(WebhookEdit { webhook, is_for_organiser, url, secret, event_types: None })
            }
        ),
        (show(), mode, any::<bool>()).prop_map(move |(show, mode, keeps_cut_off)| Edit::Room(RoomEdit {
            show,
            mode,
            keeps_cut_off,
            secrets
        })),
        (field(any::<bool>()), field(small()), field(sellers)).prop_map(
            |(approval_required, shows_per_organiser_max, sellers)| {
                Edit::ShowPolicy { approval_required, shows_per_organiser_max, sellers }
            }
        ),
        (user(), field(any::<bool>()), field(maybe(small()))).prop_map(|(user, approved, shows_max)| Edit::Organiser {
            user,
            approved,
            shows_max,
            bank_transfers: None
        }),
    ]
    .boxed()
}

fn of_accounts_and_rooms() -> BoxedStrategy<Edit> {
    prop_oneof![
        (maybe(name()), maybe(text()), field(text()))
            .prop_map(|(holder, iban, note)| Edit::BankAccount(BankAccountEdit { holder, iban, note })),
        (show(), maybe(number())).prop_map(|(show, created_before_ms)| Edit::RoomCutOff { show, created_before_ms }),
    ]
    .boxed()
}

pub fn commands() -> BoxedStrategy<Command> {
    let others = prop_oneof![2 => of_tickets(), 1 => ticket().prop_map(Edit::NextPrice).boxed(), 4 => of_settings(), 1 => of_accounts_and_rooms()];
    prop_oneof![1 => of_categories(), 4 => others.prop_map(command).boxed()].boxed()
}
