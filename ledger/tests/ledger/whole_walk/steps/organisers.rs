//! Organisers have a profile and staff, ask their buyers questions, and put a waiting room before a sale.

use holdfast_ledger::command::Command::*;
use holdfast_ledger::command::{self, Actor, ChangeFields, NewAnswer, NewLogo, ProfileEdit, RoomEdit};
use holdfast_ledger::entities::{
    Language, Order, Personal, Picture, Profile, ProfileDetails, ProfileFields, Question, QuestionFields, QuestionKind,
    QuestionScope, Rank, Room, RoomMode, RoomPace, RoomSecrets, RoomToken, Sellers, ShowPolicy, StaffMember, StaffRole,
    StaffStatus, TICKED, TokenSpan,
};
use holdfast_ledger::id::{ID_BYTES, Id, OrderId, RequestId, ShowId, UserId, WebhookId};
use holdfast_ledger::query;
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::Feature;

use super::super::plan::{Sent, Topic, opening, step};
use super::super::world::World;
use super::cluster::{SECRET, URL};
use super::shows::unchanged;
use super::{none, only_if};

pub const STAFF: Topic = Topic {
    name: "staff",
    steps: &[
        step("PutProfile PutTaggedProfile Edit", 3, put_profile),
        step("ConfirmContact", 2, |w| {
            let (key, profile) = w.pick(Table::Profiles, |it: &Profile| it.confirmation.is_some())?;
            Some((
                Actor::Anonymous,
                ConfirmContact { organiser: UserId(key.last()), request: profile.confirmation?.id },
            ))
        }),
        step("PutOrganiserLogo", 1, |w| {
            let logo = w.maybe(NewLogo { picture: Picture(vec![1]), width: 4, height: 3 });
            Some((organiser(w)?, PutOrganiserLogo { logo, tagged: none() }))
        }),
        step("InviteStaff", 3, |w| {
            let email = w.email_of(w.user(|_| true)?.0)?;
            Some((organiser(w)?, InviteStaff { email, role: w.any([StaffRole::Manager, StaffRole::BoxOffice]) }))
        }),
        step("AcceptInvitation", 5, |w| {
            let (key, member) =
                w.pick(Table::Staff, |it: &StaffMember| matches!(it.status, StaffStatus::Invited { .. }))?;
            let StaffStatus::Invited { email, .. } = member.status else { return None };
            let (user, _) = w.pick(Table::Personal, |it: &Personal| it.email == email)?;
            let accept = AcceptInvitation { organiser: UserId(key.first()), invitation: RequestId(key.last()) };
            Some((w.actor(UserId(user.last()))?, accept))
        }),
        step("RemoveStaff", 1, |w| {
            let key = w.key(Table::Staff)?;
            let organiser = UserId(key.first());
            Some((
                w.staff(organiser)?,
                RemoveStaff { organiser: w.maybe(organiser), invitation: RequestId(key.last()) },
            ))
        }),
        step("ChooseWorkplace", 1, |w| {
            let key = w.key(Table::Memberships)?;
            let organiser = UserId(w.any([key.first(), key.last()]));
            Some((w.actor(UserId(key.first()))?, ChooseWorkplace { organiser }))
        }),
        step("PutOrganiserWebhook RemoveOrganiserWebhook", 2, |w| {
            let webhook = w.key(Table::Webhooks).map(|key| WebhookId(key.last())).filter(|_| w.one_in(2));
            let put =
                PutOrganiserWebhook { webhook, url: URL.into(), secret: Some(SECRET.into()), event_types: none() };
            Some((
                organiser(w)?,
                webhook.filter(|_| w.one_in(2)).map_or(put, |webhook| RemoveOrganiserWebhook { webhook }),
            ))
        }),
        step("SetShowPolicy SetSellerPolicy RequireApprovedSellers SetOrganiser Edit", 2, |w| {
            if w.one_in(8) {
                return Some((Actor::System, RequireApprovedSellers { tagged: none() }));
            }
            let policy = ShowPolicy { approval_required: w.one_in(4), ..none() };
            let sellers = if w.one_in(4) { Sellers::Approved } else { Sellers::Anybody };
            let (user, _) = w.user(|it| it.guest.is_none())?;
            let edit = w.any([
                command::Edit::Organiser { user, approved: Some(true), shows_max: None, bank_transfers: None },
                command::Edit::ShowPolicy {
                    approval_required: Some(false),
                    shows_per_organiser_max: None,
                    sellers: None,
                },
            ]);
            let commands = [
                SetShowPolicy(policy),
                SetSellerPolicy { policy, sellers },
                SetOrganiser { user, approved: !w.one_in(4), shows_max: w.maybe(3) },
                Edit { edit: Box::new(edit), tagged: none() },
            ];
            w.one_of(w.operator(), commands)
        }),
    ],
};

pub const NAMES: Topic = Topic {
    name: "names and answers",
    steps: &[
        opening("ChangeTaggedShow", 1, ask_questions),
        opening("PutProfile PutTaggedProfile Edit", 0, put_profile),
        step("SetBuyerName", 5, |w| {
            let (order, row) = w.order(has_questions)?;
            let name = w.all_but_one_in(5, w.name()).unwrap_or_default();
            let staff = w.staff(w.ticket_of(row.lines[0].ticket).seller);
            Some((w.any([w.actor(row.user), staff])?, SetBuyerName { order, name }))
        }),
        step("SetAnswers", 6, |w| {
            let (order, row) = w.order(has_questions)?;
            let ticket = w.ticket_of(w.among(&row.lines)?.ticket);
            let user = w.any([Some(row.user), Some(ticket.holder(&row)), None]);
            let mut answers = answers(w, order, user);
            answers.retain(|_| !w.one_in(3));
            answers.iter_mut().filter(|_| w.one_in(5)).for_each(|answer| answer.value.0.clear());
            let caller = user.map_or_else(|| w.staff(ticket.seller), |user| w.actor(user))?;
            Some((caller, SetAnswers { order, answers, tagged: none() }))
        }),
        step("CorrectReceipts", 4, |w| {
            let named = w.key(Table::ReceiptCustomers).filter(|_| !w.one_in(4));
            let order = match named {
                Some(key) => OrderId(Id::from_bytes(*key.0[ID_BYTES..].first_chunk()?)),
                None => w.order(Order::is_sold)?.0,
            };
            let seller = w.ticket_of(w.order_of(order).lines[0].ticket).seller;
            Some((w.staff(seller)?, CorrectReceipts { order, tagged: none() }))
        }),
    ],
};

pub const ROOMS: Topic = Topic {
    name: "waiting rooms",
    steps: &[
        step("PutRoom Edit", 1, |w| {
            let (staff, show, _) = w.own_show(|_| true)?;
            let mode = w.any([RoomMode::Anonymous, RoomMode::Anonymous, RoomMode::Account { created_before_ms: None }]);
            let secrets = RoomSecrets { lottery: [1; 32], mailbox_key: [2; 16] };
            let edit = Box::new(command::Edit::Room(RoomEdit { show, mode, keeps_cut_off: true, secrets }));
            let cut_off = command::Edit::RoomCutOff { show, created_before_ms: None }.into_command();
            w.one_of(staff, [PutRoom { show, mode, secrets }, Edit { edit, tagged: none() }, cut_off])
        }),
        step("CloseRoom", 1, |w| Some((w.operator(), CloseRoom { show: room(w)?.0 }))),
        step("CountTokens", 1, |w| {
            let spans = vec![TokenSpan { first_ms: w.now_ms() - 900, last_ms: w.now_ms(), tokens: 2 }];
            Some((Actor::System, CountTokens { show: room(w)?.0, spans }))
        }),
        step("AdvanceRoom", 4, |w| {
            let (show, room) = room(w)?;
            let pace = RoomPace { passes_per_s: 10, unused_max: w.any([2, 10]) };
            Some((Actor::System, AdvanceRoom { show, from: room.queue.frontier, to: Rank::at(w.now_ms()), pace }))
        }),
        step("EnterRoom", 8, |w| {
            let (show, room) = room(w)?;
            let actor = w.person(|_, _| true).filter(|_| !w.one_in(6)).map_or(Actor::Anonymous, |(actor, _)| actor);
            let subject = query::token_subject(&w.state, &room, actor.user()).unwrap().ok().flatten();
            let subject = subject.unwrap_or(u128::from(w.roll()).to_be_bytes());
            let issued_ms = room.queue.frontier.time_ms.checked_sub(1 + w.below(900) as u64)?;
            Some((actor, EnterRoom { show, token: RoomToken { subject, issued_ms }, agent: none(), retry: Some(1) }))
        }),
        step("SetRoomCeiling", 1, |w| Some((w.operator(), SetRoomCeiling { passes_per_s: w.any([0, 50]) }))),
    ],
};

fn organiser(w: &World) -> Option<Actor> {
    w.own_show(|_| true).map(|(staff, ..)| staff).or_else(|| w.account())
}

fn room(w: &World) -> Option<(ShowId, Room)> {
    let show = ShowId(w.key(Table::RoomsActive)?.last());
    Some((show, query::room(&w.state, show).unwrap()?))
}

fn put_profile(w: &World) -> Sent {
    let (legal_name, address, contact_email) = (w.name(), w.name(), w.email());
    let details = Box::new(ProfileDetails { name: "Theatre".into(), legal_name, address, contact_email, ..none() });
    let tagged =
        ProfileFields { tax_note: w.maybe("No VAT".into()), language: Language::parse("es"), says_online: None };
    let edit = Box::new(command::Edit::Profile(ProfileEdit { legal_name: Some(w.name()), ..none() }));
    let commands = [PutProfile(details.clone()), PutTaggedProfile { details, tagged }, Edit { edit, tagged: none() }];
    w.one_of(organiser(w)?, commands)
}

fn has_questions(order: &Order) -> bool {
    !order.shows.is_empty() && (order.is_sold() || order.status.holds_tickets())
}

fn ask_questions(w: &World) -> Sent {
    let (staff, show, row) = w.own_show(|_| true)?;
    only_if(row.stored_questions().is_empty() || w.one_in(2))?;
    let kinds = [
        ("name", QuestionKind::Name, QuestionScope::Order),
        ("guest", QuestionKind::Name, QuestionScope::Ticket),
        ("diet", QuestionKind::Text, QuestionScope::Ticket),
        ("news", QuestionKind::Tick, QuestionScope::Order),
        ("firm", QuestionKind::Text, QuestionScope::Order),
    ];
    let question = |(id, kind, scope): (&str, _, _)| Question {
        id: id.into(),
        label: id.into(),
        kind,
        scope,
        is_required: w.one_in(3),
        categories: Vec::from_iter(w.one_in(5).then(|| "Stalls".into())),
        tagged: QuestionFields { on_receipt: (id == "firm" && w.has(Feature::ReceiptCustomers)).then_some(()) },
        ..Question::implied()
    };
    let questions = Some(kinds.into_iter().filter(|_| !w.one_in(4)).map(question).collect());
    let tagged = ChangeFields { questions, ..none() };
    Some((staff, ChangeTaggedShow { show, version: None, change: Box::new(unchanged(&row)), all_dates: false, tagged }))
}

/// Returns an answer to each of the order's questions for this user, or to all of them.
pub fn answers(w: &World, order: OrderId, user: Option<UserId>) -> Vec<NewAnswer> {
    let slots = query::answered_slots(&w.state, order, &w.order_of(order)).unwrap().into_iter().map(|it| it.slot);
    let answer = |slot: query::Slot| {
        let value = if slot.question.kind == QuestionKind::Tick { TICKED.into() } else { w.name() };
        NewAnswer { question: slot.question.id, ticket: slot.ticket, value: value.into() }
    };
    slots.filter(|slot| !slot.question.is_hidden && user.is_none_or(|user| user == slot.user)).map(answer).collect()
}
